"""The bitmap of a large device: few and large requests, no more memory than its size, and nothing waits for all of it."""

import json

import pytest
from test_control_plane import long

from drbdlab import MIB, Resource

GIB = 1024 * MIB
SIZE, SLOTS = 256 * GIB, 7
BITMAP = SIZE // 4096 // 8 * SLOTS
HEAD = 72       # sectors of superblock and activity log, in front of the bitmap
DETACH = "drbdadm detach r0 && drbdadm apply-al r0"
ATTACH = "drbdsetup attach 0 /dev/mapper/data /dev/mapper/meta flexible"

pytestmark = long


def table(node, name, *lines):
    """Create a dm device, or change it."""
    text = "printf '%s\\n' " + " ".join(f"'{line}'" for line in lines)
    node.sh(f"if dmsetup info {name} >/dev/null 2>&1; then {text} | dmsetup load {name} && dmsetup resume {name}; "
            f"else {text} | dmsetup create {name}; fi")


def size_disks(node, size):
    """Data that take no room, and metadata whose bitmap is the dm device "bits"."""
    sectors = size // 4096 // 8 * SLOTS // 512
    table(node, "data", f"0 {size // 512} zero")
    table(node, "bits", f"0 {sectors} linear /dev/vda {HEAD}")
    table(node, "meta", f"0 {HEAD} linear /dev/vda 0", f"{HEAD} {sectors} linear /dev/mapper/bits 0")


def bring_up(cluster, size=SIZE):
    """The first of two nodes, attached for the first time."""
    lab = cluster(2, engine="9", disks=(BITMAP + MIB,), capture=False)
    size_disks(lab[0], size)
    resource = Resource(lab, volumes=((0, "/dev/mapper/data", "/dev/mapper/meta"),), options={"disk": {"al-extents": "67"}})
    resource.install([lab[0]])
    lab[0].sh(f"drbdadm --force --max-peers={SLOTS} create-md r0 && drbdadm up r0")
    return lab[0]


def bitmap_io(node):
    """Reads, bytes read, writes and bytes written so far."""
    stat = [int(n) for n in node.sh("cat /sys/block/$(dmsetup info -c --noheadings -o blkdevname bits)/stat").split()]
    return stat[0], stat[2] * 512, stat[4], stat[6] * 512


def io_of(node, command):
    """The same for a command."""
    before = bitmap_io(node)
    node.sh(command)
    return [b - a for a, b in zip(before, bitmap_io(node))]


def out_of_sync(node):
    """Bytes."""
    status = json.loads(node.sh("drbdsetup status r0 --json"))
    return status[0]["connections"][0]["peer_devices"][0]["out-of-sync"] * 1024


def free_memory(node):
    """Bytes, with those in the lists of each CPU."""
    return 4096 * int(node.sh("awk '/pages free/ { n += $3 } /count:/ { n += $2 } END { print n }' /proc/zoneinfo"))


def test_large_bitmap_io(cluster):
    """It is read and written once, in large requests."""
    node = bring_up(cluster)
    assert out_of_sync(node) == SIZE
    node.sh(DETACH)
    reads, read, _, written = io_of(node, ATTACH)
    assert (read, written) == (BITMAP, 0) and reads <= BITMAP // (MIB // 2)
    assert out_of_sync(node) == SIZE
    _, read, writes, written = io_of(node, "drbdsetup new-current-uuid 0 --clear-bitmap")
    assert (read, written) == (0, BITMAP) and writes <= BITMAP // (MIB // 2)
    node.sh(f"{DETACH} && echo 3 > /proc/sys/vm/drop_caches")
    before = free_memory(node)
    node.sh(f"{ATTACH} && echo 3 > /proc/sys/vm/drop_caches")
    assert before - free_memory(node) <= 1.05 * BITMAP
    assert out_of_sync(node) == 0


@pytest.mark.parametrize("how", ["disk-timeout", "detach", "signal"])
def test_large_bitmap_never_arrives(cluster, how):
    """The attach gives up, and does not keep other commands waiting."""
    node = bring_up(cluster, SIZE // 8)
    node.sh(f"{DETACH} && dmsetup suspend --nolockfs bits")
    attach = node.spawn(f"exec {ATTACH}" + (" --disk-timeout=30" if how == "disk-timeout" else ""))
    node.wait_until("dmesg | grep 'disk(' | tail -n 1 | grep -q -- '-> Attaching' || dmesg | grep -q 'timed out'", 60)
    if how == "detach":
        node.sh("rm /var/lock/drbd-147-0 && drbdsetup detach --force 0", 60)     # the other drbdsetup holds that lock
    elif how == "signal":
        attach.kill()
    node.wait_until("drbdsetup status r0 | grep -q disk:Diskless", 60)
    node.sh("drbdsetup resource-options r0 --auto-promote=no", 60)
    node.sh("dmsetup resume bits")
    assert attach.done.wait(60) and attach.rc
    node.wait_until(ATTACH, 60)
    assert out_of_sync(node) == SIZE // 8


def test_large_bitmap_lets_evictions_pass(cluster):
    """A write that evicts an extent ends while the whole bitmap is being written."""
    node = bring_up(cluster)
    write = "dd if=/dev/zero of=/dev/drbd0 bs=4k count=1 oflag=direct status=none seek=$((i * 1024))"
    node.sh(f"drbdadm primary --force r0 && for i in $(seq 67); do {write}; done")
    sectors = BITMAP // 512
    table(node, "bits", f"0 {sectors} delay /dev/vda {HEAD} 0 /dev/vda {HEAD} 2000")
    start = bitmap_io(node)[3]
    clearing = node.spawn("drbdsetup new-current-uuid 0 --clear-bitmap")
    for _ in node.polls(120, 0.5):
        if bitmap_io(node)[3] > start:
            break
    node.sh(f"i=100; {write}", 600)
    assert 0 < bitmap_io(node)[3] - start < BITMAP // 2
    table(node, "bits", f"0 {sectors} linear /dev/vda {HEAD}")
    clearing.check(300)


def test_large_bitmap_grows_in_place(cluster):
    """External metadata grow with the data, and the new bits are on disk."""
    node = bring_up(cluster, SIZE // 8)
    node.sh("drbdadm primary --force r0")
    size_disks(node, SIZE // 4)
    node.sh("drbdsetup resize 0 --assume-peer-has-space")
    node.sh(f"drbdadm secondary r0 && {DETACH} && {ATTACH}")
    assert out_of_sync(node) == SIZE // 4
