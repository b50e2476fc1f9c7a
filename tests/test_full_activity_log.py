"""A Primary has writes in flight to more extents than the activity log of a peer holds."""

import pytest
from conftest import DISKS
from test_control_plane import NET, disks, finish, long, start_fresh, view, wait_view

from drbdlab import MIB, Resource

PLACES, APART, SLOTS = 200, 4 * MIB, 67
DISK = "/dev/mapper/sparse"


def scatter(places):
    """A command that writes or verifies one block in each of so many extents."""
    return (f"fio --name=scatter --filename=/dev/drbd0 --rw=write:{APART - 4096} --bs=4k --size={places * APART} "
            f"--io_size={places * 4096} --verify=pattern --verify_pattern=%o --verify_state_save=0")


SCATTER = scatter(PLACES)


def bring_up(cluster, slots, net=None, options=None, places=PLACES):
    """Node N has an activity log of slots[N] extents, or no disk for None."""
    lab = cluster(len(slots), engine="9", disks=DISKS)
    diskful = [node for node in lab if slots[node.number]]
    size = (places + 1) * APART
    lab.parallel(lambda node: node.sh(
        f"truncate -s {size} /tmp/sparse && "
        f"echo 0 {size // 512} linear $(losetup -f --show /tmp/sparse) 0 | dmsetup create sparse"), diskful)
    resource = Resource(lab, volumes=((0, DISK),), diskless=[node for node in lab if node not in diskful],
                        options={"options": {"auto-promote": "no", **(options or {})}, "net": {**NET, **(net or {})}})
    start_fresh(resource, diskful)
    diskful[0].sh("drbdadm -- --clear-bitmap new-current-uuid r0/0")
    for node in diskful:
        disks(resource, node, "UpToDate")
        node.sh(f"drbdsetup disk-options 0 --al-extents={slots[node.number]}")
    for node in lab:
        wait_view(resource, node, lambda seen, me=node: all(
            seen[2][other.name][3] == ["UpToDate"] for other in diskful if other is not me), "no UpToDate peers")
    return lab, resource


def losses(node):
    """How many connections a node has lost."""
    return node.sh("dmesg").count("conn( Connected ->")


@pytest.mark.parametrize("slots, writer", [
    pytest.param((SLOTS, None), 1, id="diskless"),
    pytest.param((None, 1237, SLOTS), 0, id="diskless-two-peers"),
    pytest.param((1237, SLOTS), 0, id="larger-log", marks=long)])
def test_scattered_writes(cluster, slots, writer):
    """Buffered writes and fdatasync, as the first I/O after the promotion: no connection times out."""
    lab, resource = bring_up(cluster, slots, {"ko-count": "3"})
    writer = lab[writer]
    resource.primary(writer)
    writer.sh(f"{SCATTER} --do_verify=0 --end_fsync=1")
    assert not losses(writer)
    writer.sh(f"{SCATTER} --verify_only --direct=1")
    resource.secondary(writer)
    finish(lab, resource)


@long
def test_scattered_writes_fill_the_default_log(cluster):
    """The same with more extents than an activity log has by default."""
    places = 2000
    lab, resource = bring_up(cluster, (1237, None), places=places)
    writer = lab[1]
    resource.primary(writer)
    writer.sh(f"{scatter(places)} --do_verify=0 --end_fsync=1")
    assert not losses(writer)
    writer.sh(f"{scatter(places)} --verify_only --direct=1")
    resource.secondary(writer)
    finish(lab, resource)


@long
def test_hung_peer_fills_the_log_of_another(cluster):
    """Without the acks of the hung peer there are no peer acks for the good one; only the hung one is dropped."""
    lab, resource = bring_up(cluster, (SLOTS, 1237, None), {"ko-count": "2"})
    good, hung, writer = lab
    resource.primary(writer)
    writer.sh("dd if=/dev/zero of=/dev/drbd0 bs=4k count=1 oflag=direct conv=nocreat")
    hung.sh("dmsetup suspend --nolockfs sparse")
    writer.sh(f"{SCATTER} --do_verify=0 --end_fsync=1")
    assert view(resource, writer)[2][good.name][0] == "Connected" and losses(writer) == 1
    writer.sh(f"{SCATTER} --verify_only --direct=1")
    hung.sh("dmsetup resume sparse")
    resource.secondary(writer)
    finish(lab, resource)


def fill_the_log(lab, resource):
    """The second node hangs, so that writes of the third wait for room in the log of the first."""
    good, hung, writer = lab
    resource.primary(writer)
    writer.sh("dd if=/dev/zero of=/dev/drbd0 bs=4k count=1 oflag=direct conv=nocreat")
    hung.sh("dmsetup suspend --nolockfs sparse")
    load = writer.spawn(f"{SCATTER} --do_verify=0 --end_fsync=1")
    good.wait_until(f"awk 'NR > 1 && $3 > 0 {{ n++ }} END {{ exit n < {SLOTS} }}' "
                    "/sys/kernel/debug/drbd/resources/r0/volumes/0/act_log_extents")
    return load


@long
def test_detach_with_a_full_log(cluster):
    """Writes that wait for room do not keep the disk open."""
    lab, resource = bring_up(cluster, (SLOTS, 1237, 1237), {"ko-count": "0"})
    load = fill_the_log(lab, resource)
    lab[0].sh("drbdsetup detach 0 --force", timeout=120)
    lab[0].wait_until("dmsetup info -c --noheadings -o open sparse | grep -qw 0", timeout=120)
    lab[1].sh("dmsetup resume sparse")
    load.check(300)
    resource.secondary(lab[2])
    finish(lab, resource)


@long
def test_frozen_writes_fill_the_log_of_a_peer(cluster):
    """The Primary loses quorum with the hung peer. The good one is not dropped, and lets the other connect again."""
    lab, resource = bring_up(cluster, (SLOTS, 1237, 1237), {"ko-count": "2"},
                             {"quorum": "all", "on-no-quorum": "suspend-io"})
    load, writer = fill_the_log(lab, resource), lab[2]
    writer.wait_until("drbdsetup status r0 | grep -q suspended:quorum")
    lab[1].sh("dmsetup resume sparse")
    load.check(300)
    assert losses(writer) == 1
    writer.sh(f"{SCATTER} --verify_only --direct=1")
    resource.secondary(writer)
    finish(lab, resource)


def test_resize_under_load(cluster):
    """al-extents can be changed on a Primary and on a Secondary while the writes never pause."""
    lab, resource = bring_up(cluster, (SLOTS, SLOTS))
    resource.primary(lab[0])
    lab.shape(0, 1, delay_ms=20)
    load = lab[0].spawn(f"fio --name=load --filename=/dev/drbd0 --rw=randwrite --bs=4k --size={8 * APART} "
                        "--ioengine=libaio --iodepth=16 --direct=1 --time_based --runtime=600 & "
                        "echo $! > /run/load; wait")
    lab[0].wait_until("awk '{ exit $5 < 100 }' /sys/block/drbd0/stat")
    for slots in 300, SLOTS:
        for node in lab:
            node.sh(f"drbdsetup disk-options 0 --al-extents={slots}")
    lab[0].sh("kill $(cat /run/load)")
    load.check(120)
    assert not losses(lab[0])
    resource.secondary(lab[0])
    written = f"dd if={DISK} bs={APART} count=8 iflag=direct | md5sum"
    assert len(set(lab.all(written))) == 1
    finish(lab, resource)
