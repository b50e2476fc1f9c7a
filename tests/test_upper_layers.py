"""Unusual but legal ways to use the device."""

from test_control_plane import bring_up, finish, skip_initial_sync
from test_data_plane import FAST
from test_open_close import python
from test_page_cache import pair


def test_remote_read_into_one_page_twice(cluster):
    """The second block overwrites the first, which is no fault of the network."""
    lab, resource = bring_up(cluster, nodes=2, net={"data-integrity-alg": "crc32c"}, disk=FAST)
    skip_initial_sync(lab, resource)
    resource.primary(lab[0])
    lab[0].sh("head -c 8k /dev/urandom >/tmp/data && dd if=/tmp/data of=/dev/drbd0 bs=8k oflag=direct && drbdadm detach r0")
    python(lab[0], """
        import mmap, os
        page = mmap.mmap(-1, 4096)
        assert os.preadv(os.open("/dev/drbd0", os.O_RDONLY | os.O_DIRECT), [page, page], 0) == 8192
        assert page[:] == open("/tmp/data", "rb").read()[4096:]""")
    finish(lab, resource)


def test_queue_freeze_below_a_plugging_driver(cluster):
    """A write to sysfs freezes the lower of two stacked devices, while a task has bios for both in its plug."""
    lab, resource = bring_up(cluster, nodes=2, disk=FAST)
    skip_initial_sync(lab, resource)
    node = lab[0]
    resource.primary(node)
    node.sh("drbdmeta --force 1 v09 /dev/vdb flex-external create-md 1 && drbdsetup new-resource top 0 && "
            "drbdsetup new-minor top 1 0 && drbdsetup attach 1 /dev/drbd0 /dev/vdb flexible && drbdsetup primary top --force")
    # Without the pause, the queue can be frozen again each time before the writer gets the CPU.
    freezer = node.spawn("until [ -e /tmp/stop ]; do echo 512 >/sys/block/drbd0/queue/max_sectors_kb || exit; sleep 0.01; done")
    node.sh("fio --name=batches --filename=/dev/drbd1 --direct=1 --ioengine=libaio --iodepth=40 --iodepth_batch=40 "
            "--iodepth_batch_complete=40 --rw=randwrite --size=4M --loops=20 && touch /tmp/stop", 120)
    freezer.check(60)
    node.sh("drbdsetup down top")
    finish(lab, resource)


def frozen(cluster):
    """A file system after suspend-io."""
    lab, resource = pair(cluster)
    resource.primary(lab[0])
    lab[0].sh("mkfs.ext4 -q -E nodiscard /dev/drbd0 4M && mount /dev/drbd0 /mnt && drbdsetup suspend-io 0")
    return lab, resource


def test_forced_demotion_thaws(cluster):
    """A writer on a frozen file system cannot be killed."""
    lab, resource = frozen(cluster)
    writer = lab[0].spawn("touch /mnt/file")
    lab[0].wait_until("grep -qsE 'percpu_rwsem_wait|mnt_want_write' /proc/[0-9]*/stack")
    lab[0].sh("drbdsetup secondary r0 --force")
    ended = writer.done.wait(60)
    lab[0].sh("drbdsetup resume-io 0")
    writer.done.wait(60)
    lab[0].sh("umount /mnt")
    assert ended
    finish(lab, resource)


def test_thawed_by_someone_else(cluster):
    """bdev_thaw() then fails, and the device cannot be mounted until it is repeated."""
    lab, resource = frozen(cluster)
    thaw = lab[0].spawn("fsfreeze -u /mnt")
    lab[0].wait_until("grep -qs thaw_super /proc/[0-9]*/stack")
    lab[0].sh("drbdsetup resume-io 0")
    thaw.check(60)
    lab[0].sh("umount /mnt && drbdsetup resume-io 0 && mount /dev/drbd0 /mnt && umount /mnt")
    finish(lab, resource)


def test_buffer_is_reused_after_a_disconnect(cluster):
    """The packets of a write are still in the qdisc when the connection is dropped. The peer must not store what comes next."""
    lab, resource = pair(cluster)
    resource.primary(lab[0])
    lab.disturbed = True    # a forced disconnect may cut off a packet
    python(lab[0], """
        import mmap, os, subprocess, time
        fd, data = os.open("/dev/drbd0", os.O_RDWR | os.O_DIRECT), mmap.mmap(-1, 8192)
        data[:] = b"good" * 2048
        os.pwrite(fd, data, 0)
        # Unlike "delay", this leaves the packets charged to their socket, as other qdiscs do.
        subprocess.run("tc qdisc add dev eth0 root netem slot 600ms", shell=True, check=True)
        disconnect = subprocess.Popen("sleep 0.1; drbdsetup disconnect r0 1 --force", shell=True)
        os.pwrite(fd, data, 0)
        data[:] = b"junk" * 2048
        assert disconnect.wait() == 0
        time.sleep(1)""")
    lab[0].sh("tc qdisc del dev eth0 root")
    assert lab[1].sh("dd if=/dev/vda bs=8k count=1 iflag=direct").count("good") == 2048
    finish(lab, resource)


def test_freeze_after_an_emergency_thaw(cluster):
    """SysRq-j has undone the first freeze. The next suspend-io must freeze again."""
    lab, resource = frozen(cluster)
    node = lab[0]
    node.sh("echo j >/proc/sysrq-trigger")
    node.wait_until("grep -qs thaw_super /proc/[0-9]*/stack")
    node.sh("drbdsetup resume-io 0")
    node.wait_until("dmesg | grep 'Emergency Thaw complete'")
    node.sh("echo after-the-thaw >/mnt/file && drbdsetup suspend-io 0")
    lost = node.run("dd if=/dev/vda bs=1M count=4 iflag=direct | grep -ac after-the-thaw").rc
    node.sh("drbdsetup resume-io 0 && umount /mnt")
    assert not lost
    finish(lab, resource)
