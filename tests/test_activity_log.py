"""What the activity log writes, and who has to wait for it."""

import re

from conftest import DISKS
from test_control_plane import NET, finish, long, skip_initial_sync, start_fresh
from test_options import EVENTS, status, write

from drbdlab import MIB, Resource

SLOTS, EXTENT = 67, 1024    # blocks of 4 KiB
SIZE = 3 * SLOTS * 4 * MIB


def bring_up(cluster, nodes):
    """The first node is Primary. The metadata is on a dm device of its own."""
    lab = cluster(nodes, engine="9", disks=DISKS)
    lab.parallel(lambda node: node.dm_create("meta", "/dev/vda"))
    lab.all(f"truncate -s {SIZE} /tmp/sparse && "
            f"echo 0 {SIZE // 512} linear $(losetup -f --show /tmp/sparse) 0 | dmsetup create sparse")
    if nodes == 1:
        lab[0].sh("set -e; modprobe drbd; drbdmeta --force 0 v09 /dev/mapper/meta flex-external create-md 1; "
                  "drbdsetup new-resource r0 0 --auto-promote=no; drbdsetup new-minor r0 0 0; "
                  f"drbdsetup attach 0 /dev/mapper/sparse /dev/mapper/meta flexible --al-extents={SLOTS}; "
                  "drbdsetup primary --force r0")
        return lab, None
    resource = Resource(lab, volumes=((0, "/dev/mapper/sparse", "/dev/mapper/meta"),),
                        options={"options": {"auto-promote": "no"}, "net": NET})
    start_fresh(resource)
    skip_initial_sync(lab, resource)
    resource.primary(lab[0])
    return lab, resource


@long
def test_hot_writes_pass_cold_ones(cluster):
    """One cold write waits for its transaction and one for the next. Hot ones complete, also across two extents."""
    lab, resource = bring_up(cluster, 2)
    node = lab[0]
    hot = (f"dd if=/dev/urandom of=/dev/drbd0 bs=8k count=3 seek={4 * MIB - 3 * 4096} "
           "oflag=direct,seek_bytes conv=fsync")
    node.sh(hot)
    node.sh("dmsetup suspend --nolockfs meta")
    cold = []
    for extent in 10, 20:
        cold.append(node.spawn(f"dd if=/dev/urandom of=/dev/drbd0 bs=4k count=1 seek={extent * EXTENT} oflag=direct"))
        node.wait_until(f"grep -qw {len(cold)} /sys/block/drbd0/inflight")
    node.sh(hot, timeout=120)
    assert node.sh("cat /sys/block/drbd0/inflight").split() == ["0", "2"]
    node.sh("dmsetup resume meta")
    for writer in cold:
        writer.check(120)
    resource.secondary(node)
    written = "for e in 0 1 10 20; do dd if=/dev/mapper/sparse bs=4M skip=$e count=1 iflag=direct; done | md5sum"
    assert len(set(lab.all(written))) == 1
    finish(lab, resource)


def test_hot_writes_pass_cold_ones_on_the_peer(cluster):
    """The Secondary has a volatile cache, and flushes the epochs of hot writes while a cold one waits there."""
    lab, resource = bring_up(cluster, 2)
    node, peer = lab
    assert peer.sh("cat /sys/block/drbd0/slaves/*/queue/write_cache").count("write back") == 2
    hot = "dd if=/dev/urandom of=/dev/drbd0 bs=4k count=5 oflag=direct"
    node.sh(hot)
    # The last close would wait for all barrier acks.
    holder = node.spawn("exec sleep infinity 3>/dev/drbd0")
    peer.sh("dmsetup suspend --nolockfs meta")
    cold = node.spawn(f"dd if=/dev/urandom of=/dev/drbd0 bs=4k count=1 seek={10 * EXTENT} oflag=direct")
    peer.wait_until("drbdsetup status --verbose --statistics r0 | grep -qw unacked:1")
    node.sh(hot, timeout=120)
    assert cold.rc is None
    peer.sh("dmsetup resume meta")
    cold.check(120)
    holder.kill()
    holder.wait()
    resource.secondary(node)
    written = "for e in 0 10; do dd if=/dev/mapper/sparse bs=4M skip=$e count=1 iflag=direct; done | md5sum"
    assert len(set(lab.all(written))) == 1
    finish(lab, resource)


@long
def test_transactions(cluster):
    """Only the first one and those that evict follow a flush, and a sequential writer needs few."""
    node = bring_up(cluster, 1)[0][0]
    write(node)
    node.sh(f"echo 1 > {EVENTS}/events/block/block_bio_queue/enable")
    meta = node.sh("dmsetup info -c --noheadings -o major,minor --separator , meta").strip()

    def blocks_for(extents):
        """Whether each transaction, which is written with FUA, follows a flush."""
        node.sh(f"echo > {EVENTS}/trace; for e in {' '.join(map(str, extents))}; do "
                f"dd if=/dev/zero of=/dev/drbd0 bs=4k count=1 seek=$((e * {EXTENT})) oflag=direct || exit; done")
        bios = re.findall(rf"block_bio_queue: {meta} (FW|WF)", node.sh(f"cat {EVENTS}/trace"))
        return [before == "FW" for before, bio in zip(["", *bios], bios) if bio == "WF"]

    assert blocks_for(range(2, 2 * SLOTS + 6, 2)) == [False] * (SLOTS - 1) + [True] * 3
    ahead = range(2 * SLOTS + 10, 3 * SLOTS)
    assert len(blocks_for(ahead)) < len(ahead) / 2


@long
def test_log_cannot_be_enabled(cluster):
    """If the bitmap cannot be written for that, the command fails, and so does the disk."""
    node = bring_up(cluster, 1)[0][0]
    node.sh("drbdsetup disk-options 0 --al-updates=no")
    write(node)
    node.dm_behave("meta", "/dev/vda", "error")
    assert node.run("drbdsetup disk-options 0 --al-updates=yes").rc
    assert status(node)["devices"][0]["disk-state"] in ("Failed", "Diskless")


def test_failed_bitmap_write_is_logged(cluster):
    """The log says once why the disk has failed."""
    node = bring_up(cluster, 1)[0][0]
    write(node)
    node.sh("drbdsetup secondary r0")
    node.dm_behave("meta", "/dev/vda", "error")
    assert node.run("drbdsetup new-current-uuid 0 --clear-bitmap").rc
    assert node.sh("dmesg").count("cannot write the bitmap: -5") == 1
