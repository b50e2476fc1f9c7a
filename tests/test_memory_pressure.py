"""Replication goes on without free memory."""

from conftest import DISKS
from test_control_plane import NET, finish, long, skip_initial_sync, start_fresh
from test_data_plane import FAST, assert_identical, in_sync

from drbdlab import MIB, Resource

pytestmark = long

FAILSLAB = "/sys/kernel/debug/failslab"


def bring_up(lab, primary, **arguments):
    resource = Resource(lab, options={"options": {"auto-promote": "no"}, "net": {**NET, "ko-count": 0}, "disk": FAST},
                        **arguments)
    start_fresh(resource)
    skip_initial_sync(lab, resource)
    resource.primary(primary)
    return resource


def test_epoch_is_larger_than_the_reserve(cluster):
    """No peer request can be allocated. The Primary's disk is held, so nothing completes and ends the epoch."""
    lab = cluster(2, engine="9", disks=DISKS)
    lower, _ = lab.parallel(lambda node: node.dm_create("lower", "/dev/vda"))
    resource = bring_up(lab, lab[0], volumes=((0, lower, "/dev/vdb"),))
    lab[0].sh("dd if=/dev/zero of=/dev/drbd0 bs=4k count=1 oflag=direct conv=fsync && dmsetup suspend --nolockfs lower")
    lab[1].sh(f"echo 1 > /sys/kernel/slab/drbd_peer_req/failslab && cd {FAILSLAB} && echo Y > cache-filter && "
              "echo N > ignore-gfp-wait && echo 0 > verbose && echo 1000000 > times && echo 100 > probability")
    writer = lab[0].spawn("fio --name=w --filename=/dev/drbd0 --size=800k --bs=4k --rw=write --direct=1 "
                          "--ioengine=libaio --iodepth=200")
    lab[0].wait_until("drbdsetup status r0 --json | grep -q 'upper-pending.: 200'")
    lab[0].sh("dmsetup resume lower")
    writer.check(180)
    assert int(lab[1].sh(f"echo 0 > {FAILSLAB}/probability; cat {FAILSLAB}/times")) <= 1000000 - 200
    assert "Connection closed" not in lab[1].sh("dmesg")
    resource.secondary(lab[0])
    assert_identical(resource)
    finish(lab, resource)


def test_writeback_in_both_directions(cluster):
    """Each node can only free memory by writing to the other one, and loses the connection meanwhile."""
    lab = cluster(2, engine="9", disks=(128 * MIB, 128 * MIB), capture=False)
    resources = [bring_up(lab, lab[n], name=f"r{n}", volumes=((n, f"/dev/vd{'ab'[n]}"),), port=7000 + n) for n in (0, 1)]
    for node, resource in zip(lab, resources):
        node.sh(f"mkfs.ext4 -q -E nodiscard {resource.device} && mount {resource.device} /mnt")
    lab.all("mkdir /tmp/ballast && mount -t tmpfs -o size=100% ballast /tmp/ballast && "
            "fallocate -l $(awk '/^MemAvailable/ { print $2 - 40000 }' /proc/meminfo)k /tmp/ballast/file && "
            "echo 100 > /proc/sys/vm/dirty_ratio && echo 99 > /proc/sys/vm/dirty_background_ratio")
    scanned = "awk '/^pgscan_(kswapd|direct) / { n += $2 } END { print n }' /proc/vmstat"
    before = lab.all(scanned)
    writers = [node.spawn("until [ -e /tmp/enough ]; do "
                          "yes $RANDOM | dd of=/mnt/file bs=1M count=80 iflag=fullblock status=none || exit; done; sync -f /mnt")
               for node in lab]
    for node, was in zip(lab, before):
        node.wait_until(f"[ $({scanned}) -gt {int(was)} ]")
    for node, resource in zip(lab, resources):
        node.sh(f"drbdadm disconnect --force {resource.name}")
        resource.reconnect(node)
        in_sync(lab, resource)
    lab.all("touch /tmp/enough")
    for writer in writers:
        writer.check(600)
    lab.all("umount /tmp/ballast /mnt && rmdir /tmp/ballast && rm /tmp/enough")
    for node, resource in zip(lab, resources):
        resource.secondary(node)
        assert_identical(resource)
    resources[1].down()
    finish(lab, resources[0])
