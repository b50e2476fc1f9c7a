"""Online verify, and resyncs that do not send all data: what differs is found and repaired, and nothing else."""

import random
import time

from test_control_plane import bring_up, established, finish, long, skip_initial_sync
from test_data_plane import FAST, assert_identical, in_sync
from test_quorum import quorate_cluster

from drbdlab import MIB
from drbdlab.workload import Fio

BLOCK = 4096
SECTORS = BLOCK // 512
ALGS = {"verify-alg": "crc32c", "csums-alg": "crc32c"}


def peer_device(resource, node, peer):
    """What a node says of a volume at a peer, with its counters."""
    return resource.peer_devices(node, peer)[0]


def out_of_sync(resource, a, b):
    """Blocks that two nodes hold to be different, which they have to agree on."""
    seen = {peer_device(resource, x, y)["out-of-sync"] for x, y in ((a, b), (b, a))}
    assert len(seen) == 1, f"{a.name} and {b.name} disagree: {seen} KiB"
    return seen.pop() * 1024 // BLOCK


def verify(resource, node, peer, *options):
    """Compare the volume of two nodes to the end."""
    node.sh(f"drbdadm {' '.join(('--', *options)) if options else ''} verify {resource.name}:{peer.name}/0")
    established(resource, [node, peer], [node, peer])


def damage(node, blocks):
    """Overwrite blocks of the backing disk, behind the driver's back."""
    for block in blocks:
        node.sh(f"dd if=/dev/urandom of=/dev/vda bs={BLOCK} seek={block} count=1 conv=notrunc oflag=direct "
                "status=none")


def ranges(blocks):
    """Sector and number of sectors of each range of adjacent blocks."""
    out = []
    for block in sorted(blocks):
        if out and out[-1][0] + out[-1][1] == block * SECTORS:
            out[-1][1] += SECTORS
        else:
            out.append([block * SECTORS, SECTORS])
    return out


def logged_ranges(node):
    """The ranges that a node has logged to be out of sync."""
    lines = node.run("dmesg | grep -o 'Out of sync: start=[0-9]*, size=[0-9]*'").out.splitlines()
    return [[int(field.split("=")[1]) for field in line.split(": ")[1].split(", ")] for line in lines]


def filled(cluster, nodes=3, **kwargs):
    """A resource whose disks have the same random data."""
    lab, resource = bring_up(cluster, nodes, net={**ALGS, **kwargs.pop("net", {})},
                             disk={**FAST, **kwargs.pop("disk", {})}, **kwargs)
    skip_initial_sync(lab, resource)
    resource.primary(lab[0])
    Fio(resource.device, 4 * MIB).write(lab[0])
    resource.secondary(lab[0])
    return lab, resource


def test_verify_finds_exactly_what_differs(cluster):
    """Blocks damaged on one disk are found, logged as ranges, and repaired; others are not touched."""
    lab, resource = filled(cluster)
    good, bad, third = lab
    for comparing, other in ((good, bad), (bad, good)):
        blocks = {3, 4, 5, 700, *random.sample(range(1000, 2000), 5)}
        damage(bad, blocks)
        lab.all("dmesg -C")
        verify(resource, comparing, other)
        assert out_of_sync(resource, good, bad) == len(blocks)
        assert logged_ranges(comparing) == logged_ranges(other) == ranges(blocks)
        verify(resource, good, third)
        assert out_of_sync(resource, good, third) == 0
        before = peer_device(resource, bad, good)["received"]
        bad.sh(f"drbdadm invalidate --reset-bitmap=no --sync-from-peer-node-id={good.number} {resource.name}")
        in_sync(lab, resource)
        assert peer_device(resource, bad, good)["received"] - before == len(blocks) * BLOCK // 1024
        assert out_of_sync(resource, good, bad) == 0
        assert out_of_sync(resource, bad, third) == 0, "the repaired disk could become the source of the third"
        assert_identical(resource)
    finish(lab, resource)


@long
def test_verify_while_applications_write(cluster):
    """A verify under load finds nothing, on the node that writes and on another one."""
    lab, resource = filled(cluster)
    resource.primary(lab[0])
    load = lab[0].spawn(f"fio --name=load --filename={resource.device} --rw=randwrite --bs=4k --size=8M --direct=1 "
                        "--ioengine=libaio --iodepth=16 --time_based --runtime=600 --thread")
    for _ in range(2):
        for a, b in ((lab[0], lab[1]), (lab[1], lab[0]), (lab[1], lab[2])):
            verify(resource, a, b)
            assert out_of_sync(resource, a, b) == 0, f"{a.name} and {b.name}"
    load.kill(15)
    load.done.wait(300)
    resource.secondary(lab[0])
    assert_identical(resource)
    finish(lab, resource)


@long
def test_verify_in_parts(cluster):
    """A verify stops where it is told to, and goes on from there; so it does after an interruption."""
    lab, resource = filled(cluster, 2)
    damage(lab[1], (10, 600, 1500))
    verify(resource, lab[0], lab[1], "--start=0", f"--stop={500 * SECTORS}")
    assert out_of_sync(resource, *lab) == 1
    verify(resource, lab[0], lab[1], f"--stop={1000 * SECTORS}")
    assert out_of_sync(resource, *lab) == 2

    # slow enough to be interrupted
    lab[0].sh(f"drbdsetup peer-device-options {resource.name} {lab[1].number} 0 --c-plan-ahead=0 --resync-rate=100")
    lab[0].sh(f"drbdadm verify {resource.name}")
    deadline = time.monotonic() + 300
    while peer_device(resource, lab[0], lab[1]).get("ov-position", 0) < 1100 * SECTORS:
        assert time.monotonic() < deadline, "the verify does not get on"
        time.sleep(0.2)
    lab[0].sh(f"drbdadm disconnect {resource.name}")
    resource.primary(lab[0], force=True)
    lab[0].sh(f"dd if=/dev/zero of={resource.device} bs=4k count=1 oflag=direct status=none")
    lab[0].sh(f"drbdadm connect {resource.name}")
    in_sync(lab, resource)          # with what the verify had found
    assert out_of_sync(resource, *lab) == 0
    lab[0].sh(f"drbdadm adjust {resource.name}")
    verify(resource, lab[0], lab[1])
    assert out_of_sync(resource, *lab) == 1, "it did not go on to the end"
    resource.secondary(lab[0])
    lab[0].sh(f"drbdadm invalidate-remote --reset-bitmap=no {resource.name}")
    in_sync(lab, resource)
    assert_identical(resource)
    finish(lab, resource)


def test_verify_source_loses_its_disk(cluster):
    """The other node does not take the aborted verify for a complete one."""
    lab, resource = bring_up(cluster, 2, net=ALGS, disk={"c-plan-ahead": "0", "resync-rate": "40k"})
    skip_initial_sync(lab, resource)
    lab[1].sh("dmesg -C")
    lab[0].sh(f"drbdadm verify {resource.name}")
    lab[1].wait_until(f"drbdsetup events2 --now {resource.name} | grep replication:VerifyT")
    time.sleep(1)
    lab[0].sh("drbdsetup detach 0 --force")
    lab[1].wait_until(f"drbdsetup events2 --now {resource.name} | grep peer-disk:Diskless")
    assert "Online verify done" not in lab[1].sh("dmesg")


def test_resync_does_not_wait_for_a_verify(cluster):
    """A disk misses a write of a diskless Primary while it is being compared with the only other one."""
    lab, resource, _ = quorate_cluster(cluster, 3, [2], net=ALGS)
    stale, good, client = lab
    resource.primary(client)
    good.sh(f"drbdsetup peer-device-options {resource.name} 0 0 --c-plan-ahead=0 --resync-rate=40k")
    good.sh(f"drbdadm verify {resource.name}:{stale.name}/0")
    client.sh(f"drbdsetup disconnect {resource.name} 0 --force")
    client.sh(f"dd if=/dev/urandom of={resource.device} bs={BLOCK} count=1 oflag=direct")
    stale.wait_until(f"drbdadm dstate {resource.name} | grep ^Outdated")
    client.sh(f"drbdsetup connect {resource.name} 0")
    stale.wait_until(f"drbdadm dstate {resource.name} | grep ^UpToDate")
    assert "aborting online verify" in stale.sh("dmesg") + good.sh("dmesg")
    assert len({node.sh(f"dd if=/dev/vda bs={BLOCK} count=1 iflag=direct status=none | md5sum") for node in (stale, good)}) == 1
    finish(lab, resource)


@long
def test_verify_is_refused(cluster):
    """Without an algorithm, or with two different ones, there is no verify; and why is said."""
    lab, resource = filled(cluster, 2, net={"verify-alg": '""'})
    refused = lab[0].run(f"drbdadm verify {resource.name}")
    assert refused.rc and "verify algorithm" in refused.out + refused.err
    refused = lab[0].run(f"drbdsetup net-options {resource.name} {lab[1].number} --verify-alg=nonsense")
    assert refused.rc and "nonsense" in refused.out + refused.err
    lab[0].sh(f"drbdsetup net-options {resource.name} {lab[1].number} --verify-alg=sha1")
    verify(resource, lab[1], lab[0])            # the peer has taken it over
    finish(lab, resource)


def test_order_of_refusals(cluster):
    """Without an algorithm: a peer without a disk is named first, a missing connection is not."""
    lab, resource = filled(cluster, 2, net={"verify-alg": '""'})
    lab[1].sh("drbdsetup detach 0")
    lab[0].wait_until("drbdsetup status r0 | grep -q peer-disk:Diskless")
    assert "(-5)" in lab[0].run("drbdsetup verify r0 1 0").err
    lab[0].sh("drbdsetup disconnect r0 1")
    assert "(-14)" in lab[0].run("drbdsetup verify r0 1 0").err
    lab[0].sh("drbdsetup net-options r0 1 --verify-alg=crc32c")
    assert "(-15)" in lab[0].run("drbdsetup verify r0 1 0").err
    resource.down()
    lab.all("modprobe -r drbd")


def test_checksum_based_resync(cluster):
    """A full resync with csums-alg sends only the blocks that differ."""
    lab, resource = filled(cluster, 2)
    blocks = (1, 2, 3, 900)
    damage(lab[1], blocks)
    before = peer_device(resource, lab[1], lab[0])["received"]
    lab[1].sh(f"drbdadm invalidate {resource.name}")
    in_sync(lab, resource)
    received = peer_device(resource, lab[1], lab[0])["received"] - before
    # requests are larger than a block
    assert len(blocks) * BLOCK // 1024 <= received <= 2 * 1024, f"{received} KiB"
    assert_identical(resource)
    finish(lab, resource)


@long
def test_thin_resync(cluster):
    """What is all zero at the source is discarded at the target, which need not store it then."""
    lab, resource = filled(cluster, 2, net={"csums-alg": '""'}, disk={"rs-discard-granularity": "65536"})
    resource.primary(lab[0])
    lab[0].sh(f"blkdiscard -f -z {resource.device}")
    Fio(resource.device, MIB, offset=2 * MIB).write(lab[0])
    resource.secondary(lab[0])
    lab[1].sh("dmesg -C")
    discarded = "awk '{print $14}' /sys/dev/block/$(stat -c %Hr:%Lr /dev/vda)/stat"
    before = int(lab[1].sh(discarded)), peer_device(resource, lab[1], lab[0])["received"]
    lab[1].sh(f"drbdadm invalidate {resource.name}")
    in_sync(lab, resource)
    after = int(lab[1].sh(discarded)), peer_device(resource, lab[1], lab[0])["received"]
    assert (after[0] - before[0]) * 512 >= 8 * MIB, "the target has not discarded"
    assert after[1] - before[1] <= 2 * 1024, "zeroes were sent"
    assert_identical(resource)
    finish(lab, resource)
