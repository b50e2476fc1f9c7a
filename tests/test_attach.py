"""Disks that go and come while a Primary writes: each write that one of them misses is synced later."""

import pytest
from test_control_plane import bring_up, disks, established, finish, long, skip_initial_sync, view, wait_view
from test_data_plane import FAST, assert_identical, in_sync
from test_verify import damage

from drbdlab import MIB

DELAY_MS = 700      # of a link: long enough for a command in between two packets
WRITE = "dd if=/dev/urandom of=/dev/drbd0 bs=4k count=1 oflag=direct"
FAILED_CONNECTS = "awk '/^Tcp: [0-9]/ { print $8 }' /proc/net/snmp"


def end_identical(lab, resource):
    """Without the delay, the disks find to the same data."""
    lab.shape(0, 1)
    in_sync(lab, resource)
    resource.secondary(lab[0])
    assert_identical(resource)
    finish(lab, resource)


def test_first_write_meets_attach(cluster):
    """The disks were compared and found equal, and the Primary has not heard yet that the other one is in use."""
    lab, resource = bring_up(cluster, 2, disk=FAST)
    skip_initial_sync(lab, resource)
    lab[1].sh("drbdadm detach r0")
    resource.primary(lab[0])
    lab.shape(0, 1, delay_ms=DELAY_MS)
    writer = lab[0].spawn(f"while drbdsetup status r0 | grep -q peer-disk:Diskless; do :; done; {WRITE}")
    lab[1].sh("drbdadm attach r0")
    writer.check(120)
    end_identical(lab, resource)


def test_first_write_meets_connect(cluster):
    """An Outdated disk has missed nothing, and is UpToDate as soon as it connects: before the Primary hears of that."""
    lab, resource = bring_up(cluster, 2, disk=FAST, net={"socket-check-timeout": "30"},
                             options={"quorum": "majority", "on-no-quorum": "suspend-io"})
    skip_initial_sync(lab, resource)
    resource.primary(lab[0])
    lab.all("drbdadm disconnect --force r0")
    lab[1].sh("drbdsetup outdate 0")
    writer = lab[0].spawn(WRITE)        # begins with the quorum
    resource.wait_held_back(lab[0])
    lab.shape(0, 1, delay_ms=DELAY_MS // 2)
    # Node 1 is refused first, so it is the Primary that opens the connection.
    before = lab[1].sh(FAILED_CONNECTS).strip()
    resource.reconnect(lab[1])
    lab[1].wait_until(f"[ $({FAILED_CONNECTS}) -gt {before} ]")
    resource.reconnect(lab[0])
    writer.check(300)
    end_identical(lab, resource)


def test_last_write_meets_detach(cluster):
    """A disk is gone, and the Primary has not heard of that yet; no request follows before the disk is back."""
    lab, resource = bring_up(cluster, 2, disk=FAST)
    skip_initial_sync(lab, resource)
    resource.primary(lab[0])
    lab[0].sh(WRITE)
    lab.shape(0, 1, delay_ms=DELAY_MS)
    lab[1].sh("drbdadm detach r0")
    lab[0].sh(WRITE)
    lab[1].sh("drbdadm attach r0")
    end_identical(lab, resource)


@long
def test_detach_while_frozen(cluster):
    """A Primary without quorum lets its disk go, whatever its writes wait for, and takes it back."""
    extents = 67
    lab, resource = bring_up(cluster, disks=(300 * MIB,), capture=False, net={"ping-timeout": "300"},
                             options={"quorum": "all", "on-no-quorum": "suspend-io"},
                             disk={**FAST, "al-extents": str(extents)})
    skip_initial_sync(lab, resource)
    node = lab[0]
    resource.primary(node)
    node.sh(WRITE)
    lab[2].kill()
    # One write waits for another one to the same place, and some for room in the activity log.
    fio = f"fio --name=w --filename={resource.device} --rw=write:4092k --bs=4k --thread --direct=1 --ioengine=libaio"
    writers, writes = [], 0
    for count in 1, extents + 3:
        writers.append(node.spawn(f"{fio} --io_size={4 * count}k --iodepth={count}"))
        writes += count
        node.wait_until(f"grep -qw {writes} /sys/block/drbd0/inflight")
    node.wait_until(f"drbdsetup status r0 --statistics | grep -qw written:{4 * (extents + 1)}")
    for other in lab[0], lab[1]:
        other.sh("drbdadm disconnect --force r0:node2 && drbdadm connect r0:node2")
    node.sh("drbdadm detach r0", timeout=120)
    node.sh("drbdadm attach r0")
    lab[2].start()
    resource.install([lab[2]])
    resource.up([lab[2]])
    for writer in writers:
        writer.check(300)
    in_sync(lab, resource)
    resource.secondary(node)
    assert not resource.differences(lab.nodes)
    finish(lab, resource)


def test_bitmap_of_another_disk_lacks_a_write(cluster):
    """Two disks stay behind in one generation, only one with its last write: its bitmap does not do for the other."""
    lab, resource = bring_up(cluster, 4, disk=FAST)
    skip_initial_sync(lab, resource)
    resource.primary(lab[0])
    lab[0].sh(WRITE)
    lab.cut(0, 3)
    writer = lab[0].spawn(f"{WRITE} seek=2")
    lab[2].wait_until("drbdsetup status r0 --statistics | grep -qw written:8")
    lab[2].sh("drbdadm detach r0")
    writer.check(300)
    lab[0].sh(f"{WRITE} seek=1")
    disks(resource, lab[3], "Outdated")
    resource.secondary(lab[0])
    in_sync(lab, resource, [lab[1], lab[3]])
    assert not resource.differences([lab[1], lab[3]])


def test_source_is_lost_during_attach(cluster):
    """A Primary went on without its disk. The peer that would bring that up to date goes: it must not be read from."""
    lab, resource = bring_up(cluster, 2, disk=FAST, options={"on-no-data-accessible": "suspend-io"})
    skip_initial_sync(lab, resource)
    resource.primary(lab[0])
    lab[0].sh(f"drbdadm detach r0 && {WRITE}")
    lab.cut(0, 1)
    assert lab[0].run("drbdadm attach r0", timeout=300).rc, "old data is in use"
    disks(resource, lab[0], "Diskless")
    lab.heal(0, 1)
    established(resource, lab.nodes)
    lab[0].sh("drbdadm attach r0")
    end_identical(lab, resource)


def test_detached_while_a_crashed_primary_returns(cluster):
    """The others are synced from it, and the generation stays: a disk that was away meanwhile has to follow."""
    lab, resource = bring_up(cluster, disk=FAST, capture=False)
    skip_initial_sync(lab, resource)
    resource.primary(lab[0])
    lab[0].sh(WRITE)
    damage(lab[0], [1])     # a last write, which no peer gets
    lab[0].kill()
    for node in lab[1], lab[2]:
        wait_view(resource, node, lambda seen: seen[2]["node0"][0] == "Connecting", "has not lost the Primary")
    in_sync(lab, resource, [lab[1], lab[2]])
    lab[2].sh("drbdadm detach r0")
    lab[0].start()
    resource.install([lab[0]])
    resource.up([lab[0]])
    established(resource, lab.nodes)
    lab[2].sh("drbdadm attach r0")
    in_sync(lab, resource)
    assert not resource.differences(lab.nodes)


def test_detached_node_meets_an_older_disk(cluster):
    """It refuses that disk, but keeps trying, as its own disk can resync it."""
    lab, resource = bring_up(cluster, 2, disk=FAST, capture=False)
    skip_initial_sync(lab, resource)
    resource.primary(lab[0])
    lab[1].sh("drbdadm disconnect --force r0")
    lab[0].sh(WRITE)
    resource.secondary(lab[0])
    lab[0].sh("drbdadm detach r0")
    lab[1].sh("drbdadm connect r0")
    lab[0].wait_until("dmesg | grep -q 'but we need'")
    lab[0].sh("drbdadm attach r0")
    in_sync(lab, resource)
    assert not resource.differences(lab.nodes)


def test_primary_is_resynced_while_a_node_is_away(cluster):
    """That node still has a bitmap UUID for the Primary, which must not pass for the missed end of a resync."""
    lab, resource = bring_up(cluster, disk=FAST, capture=False)
    skip_initial_sync(lab, resource)
    resource.primary(lab[0])
    lab[0].sh(f"drbdadm detach r0 && {WRITE}")
    lab[2].kill()
    for node in lab[0], lab[1]:
        wait_view(resource, node, lambda seen: seen[2]["node2"][0] == "Connecting", "has not lost node2")
    lab[0].sh("drbdadm attach r0")
    in_sync(lab, resource, [lab[0], lab[1]])
    lab[2].start()
    resource.install([lab[2]])
    resource.up([lab[2]])
    in_sync(lab, resource)
    assert not resource.differences(lab.nodes)


def test_outdated_disk_meets_newer_data(cluster):
    """The Primary attaches a disk that is as old, and gets it synced. That does not make the Outdated one good."""
    lab, resource = bring_up(cluster, disk=FAST)
    skip_initial_sync(lab, resource)
    lab[2].sh("drbdsetup outdate 0")
    lab[0].sh("drbdadm detach r0")
    resource.primary(lab[0])
    lab[0].sh(f"{WRITE} && drbdadm attach r0")
    in_sync(lab, resource, [lab[0], lab[1]])
    wait_view(resource, lab[2], lambda seen: seen[2]["node0"][3] == ["UpToDate"], "has not heard of the resync")
    assert view(resource, lab[2])[1] != ["UpToDate"] or not resource.differences(lab.nodes)
    lab[2].sh("drbdadm disconnect r0 && drbdadm connect r0")
    end_identical(lab, resource)


def test_write_reaches_no_good_disk(cluster):
    """A Primary is being synced, and its source goes under a write. The next resync must not take back a success."""
    lab, resource = bring_up(cluster, 2, disk=FAST, options={"on-no-data-accessible": "suspend-io"})
    skip_initial_sync(lab, resource)
    resource.primary(lab[0])
    lab[0].sh(f"drbdadm pause-sync r0 && drbdadm detach r0 && {WRITE} && drbdadm attach r0")
    wait_view(resource, lab[1], lambda seen: seen[2]["node0"][2] == ["PausedSyncS"], "is no source")
    lab.shape(0, 1, delay_ms=DELAY_MS)
    lab[1].sh("drbdsetup detach 0 --force")
    writer = lab[0].spawn("echo precious | dd of=/dev/drbd0 bs=4k conv=sync oflag=direct")
    wait_view(resource, lab[0], lambda seen: seen[2]["node1"][3] == ["Diskless"], "has not heard of the detach")
    lab[1].sh("drbdadm attach r0")
    lab[0].sh("drbdadm resume-sync r0")
    writer.check(300)
    end_identical(lab, resource)
    assert lab[0].disks[0].path.read_bytes()[:8] == b"precious"


def test_attach_raises_the_dagtag(cluster):
    """The metadata has the position of an earlier Primary. The source must not wait for this one to write that much."""
    lab, resource = bring_up(cluster, disk=FAST)
    skip_initial_sync(lab, resource)
    resource.primary(lab[1])
    lab[1].sh(f"{WRITE} count=16")
    lab[2].sh("drbdadm down r0")
    lab[1].sh(WRITE)
    resource.secondary(lab[1])
    lab[0].sh("drbdadm detach r0")
    resource.primary(lab[0])
    lab[0].sh(f"{WRITE} && drbdadm attach r0")
    in_sync(lab, resource, [lab[0], lab[1]])
    assert not resource.differences([lab[0], lab[1]])


@pytest.mark.parametrize("options, client", [("--force --diskless", "yes"), ("--force", "no"), ("--diskless", "yes")])
def test_detach_as_a_client(cluster, options, client):
    """--diskless makes a node an intentionally diskless one, with or without --force."""
    lab, resource = bring_up(cluster, 2)
    skip_initial_sync(lab, resource)
    lab[0].sh(f"drbdsetup detach 0 {options}")
    assert f" client:{client}" in lab[0].wait_until(f"drbdsetup status -v {resource.name} | grep ' disk:Diskless'")
    finish(lab, resource)
