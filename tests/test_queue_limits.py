"""What the backing devices of all nodes mean for the queue of a device, and for requests that they reject."""

import itertools

import pytest
from conftest import DISKS
from test_control_plane import NET, disks, finish, long, skip_initial_sync, start_fresh, view
from test_data_plane import FAST, assert_identical, in_sync

from drbdlab import Resource

LOWER = "/dev/mapper/lower"
LOOP = "/dev/loop0"


def bring_up(cluster, device, make, nodes=2):
    """A resource over what make(node) creates, with external metadata, UpToDate everywhere."""
    lab = cluster(nodes, engine="9", disks=DISKS)
    lab.all("blkdiscard -f -z /dev/vda")
    lab.parallel(make)
    resource = Resource(lab, volumes=((0, device, "/dev/vdb"),),
                        options={"options": {"auto-promote": "no"}, "net": NET, "disk": FAST})
    start_fresh(resource)
    skip_initial_sync(lab, resource)
    return lab, resource


def limit(node, name, device="drbd0"):
    """A number in the queue directory of a block device."""
    return int(node.sh(f"cat /sys/block/{device}/queue/{name}"))


def test_limits_are_stacked(cluster):
    """The stripes of one backing device show on all nodes, and sysfs links a device with what is below it."""
    def make(node):
        table = "linear /dev/vda 0" if node.number else "striped 2 128 /dev/vda 0 /dev/vda 8192"
        node.sh(f"echo 0 16384 {table} | dmsetup create lower")

    lab, resource = bring_up(cluster, LOWER, make)
    assert [limit(node, "optimal_io_size") for node in lab] == [2 * 128 * 512] * 2
    assert limit(lab[0], "max_segments") == limit(lab[0], "max_segments", "dm-0")
    assert "dm-0" in lab[0].sh("ls /sys/block/drbd0/slaves").split()
    assert lab[0].sh("ls /sys/block/dm-0/holders").split() == ["drbd0"]
    lab[0].sh(f"drbdadm detach {resource.name}")
    assert not lab[0].sh("ls /sys/block/drbd0/slaves; ls /sys/block/dm-0/holders").split()
    lab[1].wait_until("grep -x 131072 /sys/block/drbd0/queue/optimal_io_size")
    finish(lab, resource)


def test_buffer_constraints_are_stacked(cluster):
    """What the backing device demands of buffers shows above it, and a misaligned buffer harms no disk."""
    def make(node):
        # dm-log-writes wants buffers aligned to its blocks. dm-ebs has eight sectors in a physical block.
        table = "ebs /dev/nullb0 0 1 8" if node.number else "log-writes /dev/nullb0 /dev/nullb1"
        node.sh("set -e; modprobe -a dm-log-writes dm-ebs; modprobe null_blk nr_devices=2 gb=1 bs=4096 virt_boundary=1; "
                f"echo 0 32768 {table} | dmsetup create below; "
                f"echo 0 16384 linear /dev/mapper/below {node.number} | dmsetup create lower")

    lab, resource = bring_up(cluster, LOWER, make)
    node = lab[0]
    assert [limit(node, name) for name in ("dma_alignment", "virt_boundary_mask")] == [4095] * 2
    assert limit(lab[1], "../alignment_offset") == 7 * 512
    resource.primary(node)
    write = f"fio --name=w --filename={resource.device} --direct=1 --rw=write --size=4k --iomem_align="
    node.sh(f"{write}4096")
    node.sh(f"{write}512 2>&1 | grep 'Invalid argument'")
    assert view(resource, node)[1] == ["UpToDate"]
    resource.down()
    lab.all("dmsetup remove lower below")


def test_unreadable_blocks_are_resynced(cluster):
    """Also one whose read fails when the disk is Failed already. No activity log covers a read."""
    whole = "echo 0 16384 linear /dev/vda 0 | dmsetup"
    lab, resource = bring_up(cluster, LOWER, lambda node: node.sh(f"{whole} create lower"))
    node = lab[0]
    resource.primary(node)
    # Only a resync brings these two blocks to the Primary.
    lab[1].sh("dd if=/dev/urandom of=/dev/vda bs=4k count=2 oflag=direct")
    node.sh("set -e; echo 0 8 error | dmsetup create late; "
            "printf '0 8 error\\n8 8 linear /dev/mapper/late 0\\n16 16368 linear /dev/vda 16\\n' | dmsetup load lower; "
            "dmsetup resume lower; dmsetup suspend --nolockfs late")
    read = f"dd if={resource.device} of=/dev/null bs=4k count=1 iflag=direct"
    late = node.spawn(f"{read} skip=1")
    node.wait_until("grep -E '^ *1 +0$' /sys/block/drbd0/inflight")
    node.sh(f"{read} && sleep 1 && dmsetup resume late")
    late.check(120)
    disks(resource, node, "Diskless")
    node.sh(f"{whole} load lower && dmsetup resume lower && dmsetup remove late")
    node.wait_until(f"drbdadm attach {resource.name}")
    in_sync(lab, resource)
    assert len(set(lab.all("dd if=/dev/vda bs=4k count=2 iflag=direct | md5sum"))) == 1
    finish(lab, resource)


def test_failed_requests_are_logged(cluster):
    """A read error, a request without good data and a write on a Secondary each say so, but do not flood the log."""
    lab, resource = bring_up(cluster, LOWER, lambda node: node.sh("echo 0 16384 linear /dev/vda 0 | dmsetup create lower"))
    lab.disturbed = True
    node = lab[0]
    resource.primary(node)
    node.sh(f"drbdadm disconnect {resource.name}")
    node.sh(f"exec 3<>{resource.device}; echo 0 16384 error | dmsetup load lower; dmsetup resume --nolockfs lower; "
            "for i in $(seq 40); do dd of=/dev/null bs=4k count=1 iflag=direct <&3; done; "
            f"drbdsetup secondary --force {resource.name}; ! dd if=/dev/zero bs=4k count=1 oflag=direct >&3")
    log = node.sh("dmesg")
    assert "local READ IO error" in log
    assert 0 < log.count("IO ERROR: neither local nor remote data") < 40
    assert "Rejected WRITE request, not in Primary role." in log
    resource.down()
    lab.all("dmsetup remove lower")


def test_rejected_requests(cluster):
    """BLK_STS_INVAL from the backing device goes to the caller, unless a peer has the write already."""
    def make(node):
        # With larger blocks in loop1, loop0 completes single sectors with BLK_STS_INVAL.
        node.sh(f"losetup /dev/loop1 /dev/vda && losetup --direct-io=on {LOOP} /dev/loop1")
        node.dm_create("lower", node.dm_create("gate", LOOP))

    lab, resource = bring_up(cluster, LOWER, make)
    node = lab[0]
    write = f"dd if=/dev/urandom of={resource.device} bs=512 count=1 seek=1 oflag=direct"
    resource.primary(node)
    node.sh(f"{write} && losetup -b 4096 /dev/loop1")
    assert "Invalid argument" in node.run(f"dd if={resource.device} of=/dev/null bs=512 count=1 iflag=direct").err
    assert view(resource, node)[1] == ["UpToDate"] and not resource.out_of_sync(node)

    # The first attempt waits in "gate" until "lower" is sure to hold the second one, which can then succeed.
    node.sh("dmsetup suspend --nolockfs gate")
    writing = node.spawn(write)
    node.wait_until("grep -E '^ *0 +1$' /sys/block/dm-1/inflight")
    suspending = node.spawn("dmsetup suspend --nolockfs lower")
    node.wait_until("grep -sl dm_suspend /proc/[0-9]*/stack | xargs -r grep -E 'io_schedule|dm_wait_for' | grep .")
    node.sh("dmsetup resume gate")
    suspending.check()
    node.sh("losetup -b 512 /dev/loop1 && dmsetup resume lower")
    writing.check()
    in_sync(lab, resource)
    assert_identical(resource)

    node.sh(f"drbdadm disconnect {resource.name} && losetup -b 4096 /dev/loop1")
    assert "Invalid argument" in node.run(write).err
    assert view(resource, node)[1] == ["UpToDate"]
    resource.reconnect(node)
    in_sync(lab, resource)

    # A disk that cannot take what its peer has written is not UpToDate any more.
    node.sh(write)
    disks(resource, node, "Diskless")
    resource.secondary(node)
    finish(lab, resource)


@pytest.mark.parametrize("mounter, how", [(0, "connect"), pytest.param(1, "connect", marks=long),
                                          pytest.param(0, "attach", marks=long)])
def test_larger_blocks_while_mounted(cluster, mounter, how):
    """A disk with larger logical blocks is refused while the device is open; one that was there can return."""
    lab, resource = bring_up(cluster, LOOP, lambda node: node.sh(f"losetup {LOOP} /dev/vda"))
    node, peer = lab[mounter], lab[1 - mounter]
    resource.primary(node)
    node.sh(f"mkfs.ext4 -q -b 1024 -E nodiscard {resource.device} 4M && mount {resource.device} /mnt")
    peer.sh(f"drbdadm {'down' if how == 'connect' else 'detach'} {resource.name} && losetup -b 4096 {LOOP}")
    peer.run(f"drbdadm {'up' if how == 'connect' else 'attach'} {resource.name}")
    node.wait_until("dmesg | grep 'logical block size is 4096.*open with 512'")
    for one in lab:
        resource.wait(one, cstate="StandAlone")
    assert limit(node, "logical_block_size") == 512
    node.sh("echo data > /mnt/file && sync /mnt/file && umount /mnt")

    lab.all(f"drbdadm adjust {resource.name}")
    in_sync(lab, resource)
    assert limit(node, "logical_block_size") == 4096
    node.sh(f"mkfs.ext4 -q -F -b 4096 -O ^has_journal -E nodiscard {resource.device} 4M && "
            f"mount {resource.device} /mnt")
    resource.down([peer])
    resource.up([peer])
    in_sync(lab, resource)
    node.sh("umount /mnt")
    resource.secondary(node)
    finish(lab, resource)


def test_mount_during_the_attach_of_larger_blocks(cluster):
    """The disk is also refused if the device is only opened while its metadata is being read."""
    lab, resource = bring_up(cluster, LOOP, lambda node: node.sh(f"losetup {LOOP} /dev/vda"))
    node = lab[0]
    resource.primary(node)
    node.sh(f"mkfs.ext4 -q -b 1024 -E nodiscard {resource.device} 4M")
    node.sh(f"drbdadm detach {resource.name} && drbdadm apply-al {resource.name} && losetup -b 4096 {LOOP}")
    meta = node.dm_create("meta", "/dev/vdb")
    node.sh("dmsetup suspend meta")
    attach = node.spawn(f"drbdsetup attach 0 {LOOP} {meta} flexible")
    node.wait_until("grep -qs drbd_md_io_wait /proc/[0-9]*/stack")
    node.sh(f"mount {resource.device} /mnt && dmsetup resume meta")
    assert "logical block size of 4096, but the device is open with 512" in attach.wait().err
    disks(resource, node, "Diskless")
    node.sh("echo data > /mnt/file && sync /mnt/file && umount /mnt")
    node.wait_until("dmsetup remove meta")
    node.sh(f"drbdadm attach {resource.name}")
    in_sync(lab, resource)
    resource.secondary(node)
    finish(lab, resource)


@long
def test_larger_blocks_behind_a_peer(cluster):
    """A Secondary accepts the disk that the diskless Primary refuses, and still serves the small reads of that."""
    lab, resource = bring_up(cluster, LOOP, lambda node: node.sh(f"losetup {LOOP} /dev/vda"), nodes=3)
    client, server, third = lab
    third.sh(f"drbdadm down {resource.name} && losetup -b 4096 {LOOP}")
    client.sh(f"drbdadm detach {resource.name}")
    resource.primary(client)
    client.sh(f"mkfs.ext4 -q -b 1024 -E nodiscard {resource.device} 4M && mount {resource.device} /mnt")
    resource.up([third])
    client.wait_until("dmesg | grep 'logical block size is 4096.*open with 512'")
    server.wait_until("grep -x 4096 /sys/block/drbd0/queue/logical_block_size")
    client.sh(f"dd if={resource.device} of=/dev/null bs=512 skip=1 count=1 iflag=direct")
    client.sh("echo data > /mnt/file && sync /mnt/file && umount /mnt")
    assert f"{server.name}: conn( Connected ->" not in client.sh("dmesg")
    resource.secondary(client)
    finish(lab, resource)


@long
def test_misaligned_buffer(cluster):
    """Direct I/O with a buffer at an odd address is either done or refused as invalid, and costs no disk."""
    lab, resource = bring_up(cluster, LOOP, lambda node: node.sh(f"losetup --direct-io=on {LOOP} /dev/vda"))
    resource.primary(lab[0])
    for call, size in itertools.product(("pwritev", "preadv"), (512, 65536)):
        done = lab[0].run(f"/usr/bin/python3 -I -c 'import mmap, os; data = mmap.mmap(-1, {size + 1}); "
                          f'data.write(os.urandom({size + 1})); fd = os.open("{resource.device}", os.O_RDWR | os.O_DIRECT); '
                          f"os.{call}(fd, [memoryview(data)[1:]], 0)'")
        assert not done.rc or "Invalid argument" in done.err, done.err
    resource.secondary(lab[0])
    assert [view(resource, node)[1] for node in lab] == [["UpToDate"]] * 2
    assert_identical(resource)
    finish(lab, resource)


@long
def test_own_larger_blocks_while_open(cluster):
    """The open device keeps its block size when the node itself is given a disk with larger blocks."""
    lab, resource = bring_up(cluster, LOOP, lambda node: node.sh(f"losetup {LOOP} /dev/vda"))
    node = lab[1]
    resource.primary(node)
    node.sh("mkfs.ext4 -q -b 1024 -E nodiscard /dev/drbd0 4M && mount /dev/drbd0 /mnt")
    node.sh(f"drbdadm detach r0 && losetup -b 4096 {LOOP}")
    assert node.run("drbdadm attach r0").rc
    assert limit(node, "logical_block_size") == 512
    node.sh("echo data > /mnt/file && sync /mnt/file && umount /mnt")
    resource.secondary(node)
    finish(lab, resource)


def test_discard_limit_below_the_granularity(cluster):
    """The block layer does not split a discard if the limit from sysfs is less than one granule. It must complete all the same."""
    lab, resource = bring_up(cluster, LOOP, lambda node: node.sh(f"losetup {LOOP} /dev/vda"))
    node = lab[0]
    node.sh("echo 512 > /sys/block/drbd0/queue/discard_max_bytes")
    node.sh(f"drbdadm detach r0 && cp /dev/vda /run/copy && losetup -d {LOOP}")
    node.wait_until(f"losetup {LOOP} /run/copy")
    node.sh("drbdadm attach r0")
    in_sync(lab, resource)
    assert limit(node, "discard_max_bytes") == 512 < limit(node, "discard_granularity")
    resource.primary(node)
    node.sh(f"blkdiscard -f -l 1M {resource.device}")
    # Also one that is too large for the activity log.
    node.sh(f"drbdadm disconnect r0 && truncate -s 200M /run/copy && losetup -c {LOOP}")
    resource.wait(node, cstate="StandAlone")
    node.sh("drbdsetup resize 0 --assume-peer-has-space")
    assert int(node.sh(f"blockdev --getsize64 {resource.device}")) > limit(node, "discard_max_hw_bytes")
    node.sh(f"blkdiscard -f {resource.device}", 180)
    resource.secondary(node)
    finish(lab, resource)


def test_attach_keeps_the_buffer_alignment(cluster):
    """A buffer that a device on top asks for is still good after an attach."""
    lab, resource = bring_up(cluster, LOWER, lambda node: node.sh(
        "set -e; modprobe dm-log-writes; modprobe null_blk nr_devices=2 gb=1 bs=4096; "
        "echo 0 16384 log-writes /dev/nullb0 /dev/nullb1 | dmsetup create lower"))
    node = lab[0]
    node.sh("drbdadm detach r0")
    resource.primary(node)
    upper = node.dm_create("upper", resource.device)
    read = (f"fio --name=r --filename={upper} --direct=1 --rw=read --size=4k "
            f"--iomem_align={limit(node, 'dma_alignment', 'dm-1') + 1}")
    node.sh(f"{read} && drbdadm attach r0")
    in_sync(lab, resource)
    node.sh(f"{read} && dmsetup remove upper")
    finish(lab, resource)
    lab.all("dmsetup remove lower")


def test_discard_alignment_below_the_block_size(cluster):
    """Our disk starts at an odd sector, and that of the peer has blocks of 4 KiB."""
    lab, resource = bring_up(cluster, LOWER, lambda node: node.sh(
        f"set -e; truncate -s 9M /run/disk; losetup -b {4096 if node.number else 512} {LOOP} /run/disk; "
        f"echo 0 16384 linear {LOOP} {0 if node.number else 63} | dmsetup create lower"))
    node = lab[0]
    resource.primary(node)
    node.sh("echo 1048576 > /sys/block/drbd0/queue/discard_max_bytes && blkdiscard -f -l 4M /dev/drbd0")
    resource.secondary(node)
    finish(lab, resource)
