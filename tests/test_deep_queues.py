"""Deep queues, and bitmaps that take long to send."""

import time

from test_congestion import slow
from test_control_plane import bring_up, established, finish, long, skip_initial_sync, view, wait_view
from test_full_activity_log import SCATTER, SLOTS, losses
from test_full_activity_log import bring_up as bring_up_logs
from test_large_bitmap import GIB, table

from drbdlab import MIB, Resource

FIO = "fio --name=w --filename=/dev/drbd0 --direct=1 --ioengine=libaio --thread --bs=4k"


def test_many_writes_to_one_block(cluster):
    """The cost of a completion must not grow with the square of the writes that wait for it."""
    lab, resource = bring_up(cluster, nodes=2)
    skip_initial_sync(lab, resource)
    resource.primary(lab[0])
    lab[0].sh("(echo fio version 2 iolog; echo /dev/drbd0 add; echo /dev/drbd0 open; "
              "for i in $(seq 2048); do echo /dev/drbd0 write 0 4096; done) > /tmp/log")
    lab[0].sh(f"{FIO} --read_iolog=/tmp/log --iodepth=2048 --iodepth_batch_submit=2048", 60)
    finish(lab, resource)


def sending_bitmap(cluster, nodes):
    """The Primary needs four minutes to send 8 MiB of bitmap to the last node."""
    lab = cluster(nodes, engine="9", disks=(20 * MIB,), capture=False)
    for node in lab:
        table(node, "data", f"0 {256 * GIB // 512} zero")
    resource = Resource(lab, volumes=((0, "/dev/mapper/data", "/dev/vda"),), options={
        "disk": {"al-extents": "67"},
        "net": {"protocol": "C", "use-rle": "no", "sndbuf-size": "128k", "timeout": "60", "ko-count": "3",
                "ping-timeout": "300"}})
    resource.install()
    lab.all("drbdadm --force --max-peers=2 create-md r0 && drbdadm up r0")
    established(resource, resource.members)
    skip_initial_sync(lab, resource)
    resource.primary(lab[0])
    lab.disturbed = True
    far = lab[nodes - 1]
    far.sh("drbdadm disconnect r0")
    resource.wait(far, cstate="StandAlone")
    lab[0].sh(f"{FIO} --rw=write --size=4k")
    lab.shape(0, far.number, delay_ms=1)
    lab[0].sh("tc qdisc change dev eth0 parent 1:2 netem limit 100000 rate 256kbit")
    # Not to the third node: with a second source, the target would ask for the writes, and those wait behind the bitmap.
    far.sh("drbdsetup connect r0 0")
    wait_view(resource, lab[0], lambda v: v[2][far.name][2] == ["WFBitMapS"], "sends no bitmap")
    time.sleep(2)
    return lab, resource


@long
def test_slow_bitmap_keeps_the_healthy_peer(cluster):
    """Its activity log is full because the Primary withholds the peer acks."""
    lab, resource = sending_bitmap(cluster, 3)
    writing = lab[0].spawn(f"{FIO} --rw=write:4092k --io_size=800k")
    time.sleep(25)
    assert "(timeout x ko-count)" not in lab[0].sh("dmesg")
    assert view(resource, lab[0])[2][lab[2].name][2] == ["WFBitMapS"]
    slow(lab[0])
    writing.check()
    finish(lab, resource)


@long
def test_slow_bitmap_bounds_the_transfer_log(cluster):
    """Each write that completes during the transfer keeps its request."""
    lab, resource = sending_bitmap(cluster, 2)
    writing = lab[0].spawn(f"{FIO} --rw=write --size=100M --loops=3 --iodepth=32 --iodepth_batch_submit=32")
    before, writes = -1, 0
    while writes != before or not writes:
        time.sleep(3)
        assert writing.rc is None, f"not held back: {writing.out}{writing.err}"
        before, writes = writes, int(lab[0].sh("cat /sys/block/drbd0/stat").split()[4])
    assert view(resource, lab[0])[2][lab[1].name][2] == ["WFBitMapS"]
    assert writes < 70000
    slow(lab[0])
    writing.check()
    finish(lab, resource)


@long
def test_resync_does_not_starve_another_volume(cluster):
    """The resync of volume 1 fills the link for a minute."""
    lab, resource = bring_up(cluster, nodes=2, disks=(20 * MIB, 64 * MIB),
                             volumes=((0, "/dev/vda"), (1, "/dev/vdb")),
                             disk={"c-plan-ahead": "0", "resync-rate": "40M"}, net={"sndbuf-size": "128k"})
    skip_initial_sync(lab, resource)
    resource.primary(lab[0])
    slow(lab[0], "8mbit")
    lab[1].sh("drbdadm invalidate r0/1")
    wait_view(resource, lab[0], lambda v: v[2][lab[1].name][2][1] == "SyncSource", "no resync")
    time.sleep(2)
    lab[0].sh(f"{FIO} --rw=write --size=4k")
    assert view(resource, lab[0])[2][lab[1].name][2][1] == "SyncSource"
    slow(lab[0])
    finish(lab, resource)


@long
def test_many_reads_keep_the_only_disk(cluster):
    """Twelve seconds of replies, with a limit of six."""
    lab, resource = bring_up_logs(cluster, (SLOTS, None), {"ko-count": "1", "sndbuf-size": "128k"})
    resource.primary(lab[1])
    slow(lab[0], "8mbit")
    lab[1].sh(f"{FIO} --rw=read --bs=128k --size=12M --iodepth=96")
    assert not losses(lab[1])
    slow(lab[0])
    finish(lab, resource)


@long
def test_own_slow_disk_keeps_the_peer(cluster):
    """Without peer acks, the smaller activity log of the peer fills up."""
    lab, resource = bring_up_logs(cluster, (1237, SLOTS), {"ko-count": "1"})
    resource.primary(lab[0])
    write = f"{SCATTER} --do_verify=0 --direct=1 --ioengine=libaio --iodepth=200"
    lab[0].sh(write)
    lab[0].sh("dmsetup suspend --nolockfs sparse")
    load = lab[0].spawn(write)
    time.sleep(12)
    lab[0].sh("dmsetup resume sparse")
    load.check()
    assert not losses(lab[0])
    finish(lab, resource)
