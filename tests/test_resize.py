"""Devices change their size while they are in use, and their metadata follow the end of the disk."""

import time

from test_control_plane import NET, disks, finish, long, skip_initial_sync, start_fresh
from test_data_plane import FAST, assert_identical, in_sync

from drbdlab import MIB, Resource
from drbdlab.workload import AckedWriter, Fio

SMALL, LARGE = 12, 20
DISK = "/dev/mapper/lower"
LAST_KNOWN = "/var/lib/drbd/drbd-minor-0.lkbd"


def lower(node, mib, create=False):
    """A disk of that size, or the one that there is gets it."""
    table = f"echo 0 {mib * 2048} linear /dev/vda 0"
    node.sh(f"{table} | dmsetup create lower" if create else
            f"{table} | dmsetup load lower && dmsetup resume lower")


def bring_up(cluster, nodes=3, capture=True, protocol=None, **options):
    """Nodes whose disks can grow, UpToDate everywhere."""
    lab = cluster(nodes, engine="9", disks=(2 * LARGE * MIB,), capture=capture)
    lab.parallel(lambda node: lower(node, SMALL, create=True))
    resource = Resource(lab, volumes=((0, DISK),), protocol=protocol,
                        options={"options": {"auto-promote": "no", **options}, "net": NET, "disk": FAST})
    start_fresh(resource)
    skip_initial_sync(lab, resource)
    return lab, resource


def size(node):
    """MiB of the device, rounded up: the metadata take less than one."""
    return -(-int(node.sh("cat /sys/block/drbd0/size")) // 2048)


def wait_size(nodes, mib):
    """All nodes have the new size."""
    deadline = time.monotonic() + 300
    while set(map(size, nodes)) != {mib}:
        assert time.monotonic() < deadline, f"sizes are {list(map(size, nodes))}, not {mib}"
        time.sleep(0.2)


def kill(node, resource, mib):
    """The machine dies, and comes back with a disk of that size: its metadata may be where that ended before."""
    known = node.sh(f"cat {LAST_KNOWN}")
    node.kill()
    yield
    node.start()
    lower(node, mib, create=True)
    resource.install([node])
    node.write_file(LAST_KNOWN, known)
    node.sh(f"drbdadm check-resize {resource.name}")
    resource.up([node])


@long
def test_grow_and_restripe(cluster):
    """One command takes all the space that a larger activity log leaves; without the space, nothing changes."""
    lab, resource = bring_up(cluster, nodes=2, capture=False)
    restripe = "drbdsetup resize 0 --al-stripes=4 --al-stripe-size-kB=512"
    resource.primary(lab[0])
    data = Fio(resource.device, 4 * MIB, offset=(SMALL - 5) * MIB)
    data.write(lab[0])
    assert "(169)" in lab[0].run(restripe).err
    assert set(map(size, lab)) == {SMALL}
    lab.parallel(lambda node: lower(node, LARGE))
    lab[0].sh(restripe)
    wait_size(lab, LARGE - 2)
    in_sync(lab, resource)
    data.verify(lab[0])
    resource.secondary(lab[0])
    resource.down()
    assert "al-stripes 4;" in lab[0].sh(f"drbdadm apply-al {resource.name} && drbdadm dump-md {resource.name}")


def test_grow_while_writing(cluster):
    """The disks grow, then the device, and the application writes all the time."""
    # drbd-trace.py does not follow a size that changes by a two-phase commit
    lab, resource = bring_up(cluster, capture=False)
    # The peers are through with the new part before the Primary has begun to be their source.
    lab[0].write_file("/run/helper", "#!/bin/sh\n[ $1 != before-resync-source ] || sleep 5\n")
    lab[0].sh("chmod +x /run/helper; echo /run/helper > /sys/module/drbd/parameters/usermode_helper")
    resource.primary(lab[0])
    writer = AckedWriter(resource.device, 0, 256)
    writer.begin(lab[0])
    lab.parallel(lambda node: lower(node, LARGE))
    assert set(map(size, lab)) == {SMALL}, "it grew by itself"
    lab[0].sh(f"drbdadm resize {resource.name}")
    wait_size(lab, LARGE)
    data = Fio(resource.device, 4 * MIB, offset=(SMALL + 2) * MIB)
    data.write(lab[0])
    in_sync(lab, resource)
    writer.stop()
    assert writer.check(lab[0]) > 0
    data.verify(lab[0])
    resource.secondary(lab[0])
    assert_identical(resource)
    # the metadata are where the tools look for them, and say the new size
    resource.down()
    resource.up()
    in_sync(lab, resource)
    assert set(map(size, lab)) == {LARGE}
    resource.primary(lab[1])
    data.verify(lab[1])
    resource.secondary(lab[1])
    finish(lab, resource)


def test_grow_under_a_diskless_primary(cluster):
    """The Primary stops replicating to the target of the new area before the source has heard of that resync."""
    lab, resource = bring_up(cluster, capture=False, **{"peer-ack-delay": "1"})
    client, servers = lab[2], lab.nodes[:2]
    client.sh(f"drbdadm detach {resource.name}")
    resource.primary(client)
    lab.parallel(lambda node: lower(node, LARGE))
    lab.shape(0, 1, delay_ms=500)
    # Each block is written once, so that no later write hides the loss of one.
    writer = client.spawn(f"for i in $(seq {(SMALL - 1) * 256}); do [ -e /run/stop ] && exec rm /run/stop; "
                          f"dd if=/dev/urandom of={resource.device} bs=4k seek=$i count=1 oflag=direct status=none || exit; "
                          "sleep 0.05; done")
    lab[0].sh(f"drbdadm resize {resource.name}")
    wait_size(lab, LARGE)
    lab[0].sh("until dmesg | grep -q 'began resync as source'; do sleep 0.2; done")
    client.sh("touch /run/stop")
    writer.wait(300)
    assert "stop" not in client.sh("ls /run").split(), "the writer has failed, or ended too early"
    in_sync(lab, resource, servers)
    sums = resource.data_checksums(nodes=servers)
    assert sums[0] == sums[1]
    resource.secondary(client)


@long
def test_grow_without_a_peer(cluster):
    """Only who knows that the peer has space lets the device grow; the peer follows when it is back."""
    lab, resource = bring_up(cluster)
    resource.primary(lab[0])
    resource.down([lab[2]])
    lab.parallel(lambda node: lower(node, LARGE))
    lab[0].sh(f"drbdadm resize {resource.name}")
    assert set(map(size, lab.nodes[:2])) == {SMALL}
    lab[0].sh(f"drbdadm -- --assume-peer-has-space resize {resource.name}")
    wait_size(lab.nodes[:2], LARGE)
    data = Fio(resource.device, 2 * MIB, offset=(SMALL + 1) * MIB)
    data.write(lab[0])
    resource.up([lab[2]])
    in_sync(lab, resource)
    wait_size(lab, LARGE)
    resource.secondary(lab[0])
    assert_identical(resource)
    resource.primary(lab[2])
    data.verify(lab[2])
    resource.secondary(lab[2])
    finish(lab, resource)


@long
def test_killed_while_growing(cluster):
    """Whichever node dies while the device grows finds its metadata, and gets in sync again."""
    # drbd-trace.py takes sizes from P_SIZES only, and complains about bitmaps after a resize
    lab, resource = bring_up(cluster, capture=False)
    mib = SMALL
    for round_, victim in enumerate((lab[1], lab[0], lab[2])):
        resource.primary(lab[0])
        data = Fio(resource.device, 4 * MIB, seed=round_)
        data.write(lab[0])
        mib += 4
        lab.parallel(lambda node, to=mib: lower(node, to))
        command = lab[0].spawn(f"drbdadm resize {resource.name}")
        time.sleep(0.03 * round_)
        death = kill(victim, resource, mib)
        next(death)
        command.done.wait(300)
        next(death, None)
        in_sync(lab, resource)
        if victim is not lab[0]:
            resource.secondary(lab[0])
        resource.primary(lab[1])
        lab[1].sh(f"drbdadm resize {resource.name}")
        wait_size(lab, mib)
        in_sync(lab, resource)
        data.verify(lab[1])
        resource.secondary(lab[1])
        assert_identical(resource)
        # The tools remember the size of a disk when they attach it, and look for metadata there.
        resource.down()
        resource.up()
        in_sync(lab, resource)
    finish(lab, resource)


@long
def test_sizes_on_command(cluster):
    """Shrink to a size, grow without a resync, and commands that make no sense."""
    lab, resource = bring_up(cluster, nodes=2)
    lab[1].sh("drbdsetup resize 0 --size=8M")
    wait_size(lab, 8)
    too_big = lab[0].run(f"drbdsetup resize 0 --size={LARGE}M")
    assert too_big.rc and "(111)" in too_big.err, too_big.out + too_big.err
    assert set(map(size, lab)) == {8}
    lab[0].sh("drbdsetup resize 0 --assume-clean")
    wait_size(lab, SMALL)
    for node in lab:
        disks(resource, node, "UpToDate", [p for p in lab if p is not node])
        assert resource.out_of_sync(node) == 0
    finish(lab, resource)


def test_attach_keeps_the_size(cluster):
    """A disk that has missed a shrink follows it, and the option "size" of an attach cannot truncate a device in use."""
    lab, resource = bring_up(cluster, nodes=2, capture=False)
    resource.primary(lab[0])
    data = Fio(resource.device, 6 * MIB, seed=1)
    lab[0].sh("drbdsetup detach 0")
    data.write(lab[0])
    lab[1].sh("drbdsetup resize 0 --size=8M")
    wait_size(lab, 8)
    lab[0].sh(f"drbdadm apply-al {resource.name}")
    attach = f"drbdsetup attach 0 {DISK} {DISK} internal"
    refused = lab[0].run(f"{attach} --size=4M")
    assert refused.rc and "8192 sectors is below the 16384" in refused.err, refused.out + refused.err
    lab[0].sh(attach)
    in_sync(lab, resource)
    assert set(map(size, lab)) == {8}
    data.verify(lab[0])
    finish(lab, resource)
