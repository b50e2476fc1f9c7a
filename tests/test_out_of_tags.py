"""A blk-mq backing device hangs. Unlike a suspended dm device, it blocks the callers of submit_bio() once it is out of tags."""

import pytest
from conftest import DISKS
from test_control_plane import NET, established, finish, skip_initial_sync, start_fresh
from test_data_plane import FAST, in_sync
from test_stuck_backing_device import RESUME, SUSPEND

from drbdlab import Resource

LOOP = "/dev/loop7"    # not used by others, as its settings last
FOUR_TAGS = (f"losetup --direct-io=on {LOOP} /dev/mapper/lower && "
             "echo 4 >/sys/block/loop7/queue/nr_requests && echo 2 >/sys/block/loop7/queue/nomerges")


def start(lab, **made):
    """A resource that is UpToDate everywhere."""
    resource = Resource(lab, options={"options": {"auto-promote": "no"}, "disk": FAST,
                                      "net": {**NET, "verify-alg": "crc32c", "ko-count": 0}}, **made)
    start_fresh(resource)
    skip_initial_sync(lab, resource)
    return resource


def bring_up(cluster):
    """Two nodes. SUSPEND stops the data of r0. Its metadata and r1 are on good disks."""
    lab = cluster(2, engine="9", disks=DISKS)
    lab.all(f"echo 0 131072 zero | dmsetup create lower && {FOUR_TAGS}")
    return lab, start(lab, volumes=((0, LOOP, "/dev/vdb"),)), start(lab, name="r1", port=7001, volumes=((1, "/dev/vda"),))


def wait_blocked(node):
    """Until some task waits for a tag."""
    node.wait_until("grep -qs blk_mq_get_tag /proc/[0-9]*/stack")


def test_blocked_verify_read_is_aborted(cluster):
    """After a forced detach, the connection does not depend on that disk."""
    lab, resource, other = bring_up(cluster)
    lab[1].sh(SUSPEND)
    lab[0].sh("drbdadm verify r0")
    wait_blocked(lab[1])
    lab.disturbed = True    # a forced disconnect may cut off a packet
    lab[1].sh("drbdsetup detach 0 --force && drbdsetup disconnect r0 0 --force", 60)
    lab[1].wait_until("drbdsetup connect r0 0", 60)
    established(resource, resource.members)
    lab[1].sh(RESUME)
    other.down()
    finish(lab, resource)


def test_blocked_resync_writes_leave_workers(cluster):
    """A target has thousands of small writes for the hung disk. Another resource can still resync."""
    lab, resource, other = bring_up(cluster)
    source, target = lab
    resource.primary(source)
    target.sh("drbdadm disconnect r0 && drbdsetup peer-device-options r0 0 0 --c-plan-ahead=0 --resync-rate=100M")
    source.sh("fio --name=gaps --filename=/dev/drbd0 --direct=1 --ioengine=libaio --iodepth=32 --bs=4k --rw=write:4k --io_size=8M")
    resource.secondary(source)
    target.sh(SUSPEND)
    # A source that is not ready cancels the first requests. The target then asks for no more until its writes have completed.
    target.sh("drbdsetup pause-sync r0 0 0")
    resource.reconnect(target)
    source.wait_until("drbdsetup status r0 | grep replication:PausedSyncS", 60)
    target.sh("drbdsetup resume-sync r0 0 0")
    wait_blocked(target)
    target.wait_until("drbdsetup status r0 --statistics --verbose | grep -E ' received:[5-9][0-9]{3} '", 90)
    target.sh("drbdadm invalidate r1")
    target.wait_until("dmesg | grep 'r1/0.* resync done as target'", 60)
    target.sh(RESUME)
    in_sync(lab, resource)
    other.down()
    finish(lab, resource)


@pytest.mark.parametrize("hung", [0, 1], ids=["primary", "secondary"])
def test_disk_timeout_without_tags(cluster, hung):
    """The writes go on with the other disk."""
    lab, resource, other = bring_up(cluster)
    resource.primary(lab[0])
    lab[hung].sh(f"drbdsetup disk-options 0 --disk-timeout=50 && {SUSPEND}")
    lab[0].sh("fio --name=random --filename=/dev/drbd0 --direct=1 --ioengine=libaio --iodepth=64 --rw=randwrite --io_size=1M", 60)
    wait_blocked(lab[hung])
    assert "conn( Connected ->" not in lab[0].sh("dmesg")
    lab[hung].sh(RESUME)
    other.down()
    finish(lab, resource)


def test_disk_timeout_of_metadata_without_tags(cluster):
    """Another reader has taken the tags. The only I/O of the driver is the activity log transaction."""
    lab = cluster(2, engine="9", disks=DISKS)
    lab.parallel(lambda node: node.dm_create("lower", "/dev/vda"))
    lab.all(FOUR_TAGS)
    resource = start(lab, volumes=((0, LOOP),))
    resource.primary(lab[0])
    lab[0].sh(f"dd if=/dev/zero of=/dev/drbd0 bs=4k count=1 oflag=direct && drbdsetup disk-options 0 --disk-timeout=50 && {SUSPEND}")
    reader = lab[0].spawn(f"fio --name=tags --filename={LOOP} --direct=1 --ioengine=libaio --iodepth=16 --rw=randread --io_size=64k")
    wait_blocked(lab[0])
    lab[0].sh("dd if=/dev/zero of=/dev/drbd0 bs=4k seek=2500 count=1 oflag=direct", 60)
    lab[0].sh(RESUME)
    reader.check(60)
    finish(lab, resource)
