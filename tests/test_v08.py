"""Disks with v08 metadata that go back and forth between the base kernel's 8.4 driver and ours."""

import re
import struct

import pytest
from conftest import DISKS

from drbdlab import MIB, Resource

OLD, NEW = "84", "9v1"
EXTENT = 4 * MIB
LAYOUTS = {"internal": "internal", "flexible": "/dev/vdb", "indexed": "/dev/loop0[1]"}
FAST = {"c-plan-ahead": "0", "resync-rate": "100M"}
# The last three of the flags that get-gi prints: full sync, peer outdated, crashed Primary.
CRASHED = -1


def pair(cluster, engine, volume=(0, "/dev/vda"), running=1, **options):
    """A resource of two nodes, the first `running` of which run `engine`. It has no metadata yet."""
    # drbd-trace.py does not follow nodes that change their driver.
    lab = cluster(2, engine="9", disks=DISKS, start=False, capture=False)
    lab.start(range(running))
    resource = Resource(lab, volumes=(volume,), options={"net": {"connect-int": "1", "ping-timeout": "100"}, **options})
    for node in lab:
        node.engine = engine
    lab.parallel(lambda node: node.load_engine(engine), lab.nodes[:running])
    resource.install(lab.nodes[:running])
    return lab, resource


def attach(node):
    """Bring up the disk alone."""
    node.sh("drbdsetup new-resource r0 && drbdsetup new-minor r0 0 0 && drbdadm attach r0")


def clean_disk(node):
    """Fresh metadata, UpToDate, with no bit set; attached and Secondary."""
    node.sh("drbdadm --force create-md r0")
    attach(node)
    node.sh("drbdadm primary --force r0 && drbdadm secondary r0 && drbdsetup new-current-uuid 0 --clear-bitmap")


def write(node, blocks):
    """Become Primary and write blocks of 4 KiB."""
    node.sh("drbdadm primary r0 && " + " && ".join(
        f"dd if=/dev/urandom of=/dev/drbd0 bs=4k count=1 seek={n} oflag=direct,dsync status=none" for n in blocks))


def seen(node):
    """What the driver says of an attached disk: disk states, KiB out of sync, sectors, UUIDs and flags."""
    proc, size, gi = node.sh("cat /proc/drbd; echo @; cat /sys/block/drbd0/size; echo @; drbdsetup get-gi 0").split("@")
    return {"ds": re.search(r"ds:(\S+)", proc)[1], "oos": int(re.search(r"oos:(\d+)", proc)[1]),
            "size": int(size), "gi": gi.strip().split(":")}


def change_driver(node, engine):
    """Down, and attach under another driver."""
    node.sh("drbdsetup down r0")
    node.load_engine(engine)
    attach(node)


def bits(node):
    """Numbers of the bits that drbdmeta finds in the bitmap of a disk that is not attached."""
    dump = node.sh("drbdadm apply-al r0 && drbdadm dump-md r0")
    words = [int(word, 16) for times, word in re.findall(r"(?:(\d+) times )?(0x\w{16});", dump.split("\nbm {")[1])
             for _ in range(int(times or 1))]
    return {64 * n + bit for n, word in enumerate(words) for bit in range(64) if word >> bit & 1}


def crash(nodes, engine):
    """Start over with another driver, from the disks as they are now."""
    images = [node.disks[0].path.read_bytes() for node in nodes]
    for node in nodes:
        node.sh("drbdsetup down r0")
        node.load_engine(engine)
    for node, image in zip(nodes, images):
        with open(node.disks[0].path, "r+b") as disk:
            disk.write(image)


@pytest.mark.parametrize("layout", ["internal", *(pytest.param(name, marks=pytest.mark.long) for name in list(LAYOUTS)[1:])])
def test_v08_round_trip(cluster, layout):
    """Each driver finds the size, the states, the UUIDs and the bits that the other one has left."""
    lab, _ = pair(cluster, OLD, (0, "/dev/vda", LAYOUTS[layout]))
    node = lab[0]
    if layout == "indexed":
        node.sh("truncate -s 256M /tmp/slots && losetup /dev/loop0 /tmp/slots")
    clean_disk(node)
    written = set()
    for engine, blocks in (NEW, {0, 63, 64, 1500}), (OLD, {1, 64, 2047, 2900}):
        write(node, blocks)
        node.sh("drbdadm secondary r0")
        written |= blocks
        before = seen(node)
        assert before["oos"] == 4 * len(written)
        change_driver(node, engine)
        assert seen(node) == before
    node.sh("drbdsetup down r0")
    # Beyond the end of the device, the 8.4 driver writes the uninitialized rest of its last page.
    assert {bit for bit in bits(node) if bit < before["size"] // 8} == written


@pytest.mark.parametrize("first, second", [(OLD, NEW), pytest.param(NEW, OLD, marks=pytest.mark.long)])
def test_v08_crashed_primary(cluster, first, second):
    """The other driver finds the active extents and knows of the crash, and hands both back."""
    lab, _ = pair(cluster, first)
    node = lab[0]
    clean_disk(node)
    write(node, [5, EXTENT // 4096 + 5])
    assert seen(node)["gi"][CRASHED] == "0"
    crash([node], second)
    attach(node)
    after = seen(node)
    assert (after["oos"], after["gi"][CRASHED]) == (2 * EXTENT // 1024, "1")
    change_driver(node, first)
    assert seen(node) == after


@pytest.mark.long
@pytest.mark.parametrize("first, second, primary", [(OLD, NEW, 0), (OLD, NEW, 1), (NEW, OLD, 0), (NEW, OLD, 1)])
def test_v08_power_failure(cluster, first, second, primary):
    """Both nodes crash, and a write has reached only the Primary's disk. The other driver sends it to the Secondary."""
    lab, resource = pair(cluster, first, running=2, disk=FAST)
    node = lab[primary]
    resource.create_md()
    resource.up()
    resource.wait(node, cstate="Connected")
    node.sh("drbdsetup new-current-uuid 0 --clear-bitmap")
    resource.wait_synced()
    write(node, [5])
    node.sh("yes in flight | dd of=/dev/vda bs=4k count=1 seek=6 iflag=fullblock oflag=direct status=none")
    crash([node, lab[1 - primary]], second)
    resource.up()
    resource.wait_synced()
    for each in lab:
        each.wait_until("grep -q oos:0 /proc/drbd")
        assert each.disks[0].path.read_bytes()[6 * 4096:].startswith(b"in flight")
    assert resource.differences(lab.nodes) == []


@pytest.mark.long
@pytest.mark.parametrize("change", ["true", "drbdadm outdate r0", "drbdadm invalidate r0"])
@pytest.mark.parametrize("fencing", ["dont-care", "resource-only"])
def test_v08_state_at_attach(cluster, fencing, change):
    """Both drivers make the same of the flags and of the fencing policy; neither grows without its peer."""
    lab, resource = pair(cluster, OLD, (0, "/dev/mapper/lower", "/dev/vdb"))
    node = lab[0]
    node.sh("echo 0 16384 linear /dev/vda 0 | dmsetup create lower")
    clean_disk(node)
    node.sh(f"drbdadm detach r0 && {change} && echo 0 20480 linear /dev/vda 0 | dmsetup load lower && dmsetup resume lower")
    resource.options["disk"] = {"fencing": fencing}
    resource.install([node])
    found = []
    for engine in NEW, OLD:
        metadata = node.disks[1].path.read_bytes()
        change_driver(node, engine)
        found.append(seen(node))
        node.sh("drbdsetup down r0")
        with open(node.disks[1].path, "r+b") as disk:
            disk.write(metadata)
    assert found[0] == found[1] and found[0]["size"] == 16384


@pytest.mark.long
def test_v08_resize(cluster):
    """Internal metadata that our driver has moved, and whose activity log it has striped, is taken back."""
    lab, _ = pair(cluster, NEW, (0, "/dev/mapper/lower"))
    node = lab[0]
    node.sh("truncate -s 300M /tmp/sparse && losetup /dev/loop0 /tmp/sparse && "
            "echo 0 16384 linear /dev/loop0 0 | dmsetup create lower")
    clean_disk(node)
    write(node, [7])
    small = seen(node)["size"]
    # A multiple of 256 KiB, so that the last word of the bitmap is full.
    node.sh("echo 0 614400 linear /dev/loop0 0 | dmsetup load lower && dmsetup resume lower && "
            "drbdsetup resize 0 --size=286720K --assume-peer-has-space --al-stripes=4 --al-stripe-size-kB=64 && "
            "drbdadm secondary r0")
    before = seen(node)
    assert before["size"] == 2 * 286720 and before["oos"] == 4 + (before["size"] - small) // 2
    change_driver(node, OLD)
    assert seen(node) == before
    node.sh("drbdsetup down r0")
    assert bits(node) >= {7, small // 8, before["size"] // 8 - 1}
    assert "al-stripes 4;" in node.sh("drbdadm dump-md r0")


# Offset in the superblock, format, value
DAMAGE = {"no magic": (0x3c, ">I", 0), "v07": (0x3c, ">I", 0x8374026a), "unclean": (0x3c, ">I", 0x8374026c),
          "log not applied": (0x38, ">I", 0x11), "md_size_sect": (0x40, ">I", 1 << 30), "al_offset": (0x44, ">i", 8),
          "bm_offset": (0x4c, ">i", -(1 << 30)), "bytes per bit": (0x50, ">I", 8192), "stripes": (0x58, ">I", 1 << 31),
          "stripe size": (0x5c, ">I", 0), "size": (0, ">Q", 1 << 60)}


@pytest.mark.long
def test_v08_damaged(cluster):
    """Both drivers refuse a damaged superblock with the same code, and write nothing; DRBD 9 resources refuse any."""
    lab, _ = pair(cluster, OLD)
    node, path = lab[0], lab[0].disks[0].path
    clean_disk(node)
    node.sh("drbdsetup down r0 && drbdadm apply-al r0")
    good = path.read_bytes()
    codes = {}
    for engine in OLD, NEW:
        node.load_engine(engine)
        node.sh("drbdsetup new-resource r0 && drbdsetup new-minor r0 0 0")
        for name, (offset, form, value) in DAMAGE.items():
            image = bytearray(good)
            struct.pack_into(form, image, len(good) - 4096 + offset, value)
            with open(path, "r+b") as disk:
                disk.write(image)
            done = node.run("drbdsetup attach 0 /dev/vda /dev/vda internal")
            assert done.rc and path.read_bytes() == image, (engine, name)
            codes.setdefault(name, set()).add(re.search(r"Failure: \((\d+)\)", done.err)[1])
        node.sh("drbdsetup down r0")
    assert all(len(both) == 1 for both in codes.values()), codes

    with open(path, "r+b") as disk:
        disk.write(good)
    node.load_engine("9")
    done = node.run("drbdsetup new-resource r0 0 && drbdsetup new-minor r0 0 0 && drbdsetup attach 0 /dev/vda /dev/vda internal")
    assert "(119)" in done.err and "old meta data" in done.err and path.read_bytes() == good
