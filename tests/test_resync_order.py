"""What a resync sends, when and how fast; and what it leaves behind."""

import subprocess
import time

import pytest
from conftest import DISKS
from test_control_plane import NET, bring_up, disks, finish, long, skip_initial_sync, start_fresh, wait_view
from test_data_plane import FAST, assert_identical, in_sync
from test_resync import SLOW, TWO, replication, set_speed
from test_verify import damage, verify

from drbdlab import MIB, Resource
from drbdlab.capture import TRACE
from drbdlab.workload import Fio


def packets(capture):
    """Stop a capture; the lines of drbd-trace.py for it."""
    return subprocess.run(["/usr/bin/python3", TRACE, capture.stop()], text=True, capture_output=True,
                          check=True).stdout.splitlines()


def start(lab, volumes, net=None, disk=None, handlers=None):
    """A resource on devices that the scenario has made, Established everywhere."""
    resource = Resource(lab, volumes=volumes, options={
        "options": {"auto-promote": "no"}, "net": {**NET, **(net or {})}, "disk": disk or FAST,
        "handlers": handlers or {}})
    start_fresh(resource)
    return resource


def link(resource, verb, a, b):
    """drbdadm connect or disconnect, at both ends of one connection."""
    for node, peer in (a, b), (b, a):
        if verb == "connect":
            wait_view(resource, node, lambda seen, p=peer.name: seen[2][p][0] == "StandAlone", "not StandAlone")
        node.sh(f"drbdadm {verb} {resource.name}:{peer.name}")


def nothing_left(lab, resource):
    """Wait until all are UpToDate, without a bit and without a reason to suspend a resync."""
    in_sync(lab, resource)
    for node in lab:
        for _ in node.polls(120):
            left = [(v["out-of-sync"], v["resync-suspended"]) for v in resource.peer_devices(node)]
            if set(left) == {(0, "no")}:
                break
        else:
            raise AssertionError(f"{node.name}: out-of-sync and resync-suspended: {left}")


def exchanged(lab, resource, a, b):
    """KiB that two nodes have sent to each other, once all have come to rest."""
    lab.net.wait_quiet(1.2)
    in_sync(lab, resource)
    return sum(v["received"] for v in resource.peer_devices(a, b) + resource.peer_devices(b, a))


# ---- leftovers ----

@pytest.mark.parametrize("source, meshed", [(0, True), (1, False), pytest.param(2, True, marks=long)])
def test_initial_sync_of_two_targets(cluster, source, meshed):
    """Two nodes that are synced from a third one have nothing to resync between them."""
    lab, resource = bring_up(cluster, disk={"c-plan-ahead": "0", "resync-rate": "8M"})
    source = lab[source]
    b, c = (node for node in lab if node is not source)
    Fio("/dev/vda", 2 * MIB).write(source)
    if not meshed:
        link(resource, "disconnect", b, c)
    resource.primary(source, force=True)
    disks(resource, source, "UpToDate", [b, c])
    if not meshed:
        link(resource, "connect", b, c)
    nothing_left(lab, resource)
    resource.secondary(source)
    assert exchanged(lab, resource, b, c) == 0
    assert_identical(resource)
    finish(lab, resource)


@pytest.mark.parametrize("away, primary", [("all", None), pytest.param("source", None, marks=long),
                                           pytest.param("all", 0, marks=long), pytest.param("all", 2, marks=long)])
def test_full_sync_unseen_by_a_third_node(cluster, away, primary):
    """No P_PEERS_IN_SYNC covers a node that is not connected to the source. It needs no resync all the same."""
    lab, resource = bring_up(cluster, disk=FAST)
    skip_initial_sync(lab, resource)
    source, third, target = lab
    peers = [source, target] if away == "all" else [source]
    for peer in peers:
        link(resource, "disconnect", third, peer)
    if away == "source":    # or it might be the source
        third.sh(f"drbdadm pause-sync {resource.name}:{target.name}")
    target.sh(f"drbdsetup invalidate 0 --sync-from-peer-node-id={source.number}")
    in_sync(lab, resource, [source, target])
    if away == "source":
        third.sh(f"drbdadm resume-sync {resource.name}:{target.name}")
    if primary is not None:
        resource.primary(lab[primary])
    for peer in peers:
        link(resource, "connect", third, peer)
    nothing_left(lab, resource)
    assert exchanged(lab, resource, third, target) == 0
    finish(lab, resource)


def test_findings_of_a_verify_start_no_resync(cluster):
    """Which of two Secondaries has the good block is for the administrator to say."""
    lab, resource = bring_up(cluster, net={"verify-alg": "crc32c"}, disk=FAST)
    skip_initial_sync(lab, resource)
    bad, good, other = lab
    damage(bad, [5])
    verify(resource, bad, good)
    resource.primary(other)
    resource.secondary(other)
    lab.net.wait_quiet(1.2)
    in_sync(lab, resource)
    assert not resource.differences([good, other])
    assert resource.out_of_sync(bad, good) == resource.out_of_sync(good, bad) == 4
    bad.sh(f"drbdsetup invalidate 0 --reset-bitmap=no --sync-from-peer-node-id={good.number}")
    nothing_left(lab, resource)
    assert exchanged(lab, resource, bad, other) == 0
    assert_identical(resource)
    finish(lab, resource)


@long
@pytest.mark.parametrize("differs", [False, True])
def test_leftover_bits_are_rechecked(cluster, differs):
    """A Primary's disk comes back with its activity log marked. Only a real difference takes a resync."""
    lab, resource = bring_up(cluster, 2, disk=FAST)
    skip_initial_sync(lab, resource)
    primary, peer = lab
    resource.primary(primary)
    primary.sh(f"dd if=/dev/urandom of={resource.device} bs=4k count=1 oflag=direct")
    primary.sh(f"drbdadm detach {resource.name}")
    if differs:
        damage(peer, [5])
    primary.sh(f"drbdadm attach {resource.name}")
    nothing_left(lab, resource)
    assert (b"began resync" in peer.console.read_bytes()) == differs
    assert_identical(resource)
    resource.secondary(primary)
    finish(lab, resource)


def test_second_source_is_not_left_suspended(cluster):
    """The resync from one source makes the paused one from another unnecessary."""
    lab, resource = bring_up(cluster, disk=SLOW)
    skip_initial_sync(lab, resource)
    target = lab[2]
    target.sh(f"drbdadm disconnect {resource.name}")
    resource.primary(lab[0])
    Fio(resource.device, 4 * MIB).write(lab[0])
    resource.secondary(lab[0])
    resource.reconnect(target)
    wait_view(resource, target, lambda seen: sorted(peer[2] for peer in seen[2].values()) ==
              [["PausedSyncT"], ["SyncTarget"]], "has not two sources")
    for source in lab[0], lab[1]:
        set_speed(resource, target, source, FAST)
    nothing_left(lab, resource)
    finish(lab, resource)


def test_paused_at_both_ends(cluster):
    """resume-sync succeeds if it clears the flag. Only if there is none does it say who else has paused."""
    lab, resource = bring_up(cluster, 2, disk=FAST)
    skip_initial_sync(lab, resource)
    source, target = lab
    lab.all(f"drbdadm pause-sync {resource.name}")
    target.sh(f"drbdadm invalidate {resource.name}")
    replication(resource, source, target, "PausedSyncS")
    source.sh(f"drbdadm resume-sync {resource.name}")
    again = source.run(f"drbdadm resume-sync {resource.name}")
    assert again.rc and "(157)" in again.out + again.err
    target.sh(f"drbdadm resume-sync {resource.name}")
    nothing_left(lab, resource)
    finish(lab, resource)


def test_resync_after_a_deleted_peer(cluster):
    """A volume waits for one that is paused towards some peer, but only as long as that peer is configured."""
    lab, resource = bring_up(cluster, disk=FAST, volumes=TWO)
    skip_initial_sync(lab, resource)
    source, target, other = lab
    target.sh(f"drbdsetup disk-options 1 --resync-after=0 && drbdsetup pause-sync {resource.name} {other.number} 0")
    target.sh(f"drbdsetup invalidate 1 --sync-from-peer-node-id={source.number}")
    replication(resource, target, source, "Established", "PausedSyncT")
    other.sh(f"drbdadm disconnect {resource.name}")
    target.sh(f"drbdsetup del-peer {resource.name} {other.number}")
    replication(resource, target, source, "Established", "Established")


def test_invalidate_from_an_absent_peer(cluster):
    """The data is not fetched from another peer than the one that was named."""
    lab, resource = bring_up(cluster, disk=FAST)
    skip_initial_sync(lab, resource)
    link(resource, "disconnect", lab[0], lab[1])
    assert lab[0].run("drbdsetup invalidate 0 --sync-from-peer-node-id=1").rc
    assert resource.out_of_sync(lab[0]) == 0
    finish(lab, resource)


def test_survivors_decide_for_all_volumes(cluster):
    """A resync of one volume prevents the reconciliation of all, as with DRBD 9.3. The others get equal later."""
    lab, resource = bring_up(cluster, disk=FAST, volumes=TWO)
    skip_initial_sync(lab, resource)
    primary, ahead, behind = lab
    behind.sh(f"drbdadm pause-sync {resource.name}/1")
    behind.sh(f"drbdsetup invalidate 1 --sync-from-peer-node-id={ahead.number}")
    replication(resource, ahead, behind, "Established", "PausedSyncS")
    resource.primary(primary)
    write = f"dd if=/dev/urandom of={resource.device} bs=4k count=1 oflag=direct"
    primary.sh(write)
    capture = lab.capture(1, 2, name="survivors")
    lab.cut(0, 2)
    primary.spawn(write)
    for _ in ahead.polls(120, 0.1):
        if resource.differences([ahead, behind]):
            break
    else:
        raise AssertionError("the write does not arrive")
    lab.cut(0, 1)
    lab.parallel(lambda node: node.sh(f"drbdadm -- --force disconnect {resource.name}:{primary.name}"), [ahead, behind])
    for node, peer in (ahead, behind), (behind, ahead):
        node.wait_until(f"drbdsetup events2 --now --statistics {resource.name} | grep 'conn-name:{peer.name} volume:0 "
                        "replication:Established peer-disk:UpToDate.* out-of-sync:0 '")
    assert not resource.differences([ahead, behind])
    assert not [line for line in packets(capture) if " v0 " in line and "conn=SyncSource disk=Consistent" in line]
    primary.sh(f"drbdadm -- --force disconnect {resource.name}")
    lab.heal(0, 1)
    lab.heal(0, 2)


# ---- order of packets; every capture is checked for it ----

def test_state_changes_after_the_bitmap(cluster):
    """While before-resync-target runs, the target stays WFBitMapT. Its source hears of a pause afterwards."""
    handler = '"touch /tmp/called; until [ -e /tmp/go ]; do sleep 0.1; done"'
    lab, resource = bring_up(cluster, 2, disk=FAST, handlers={"before-resync-target": handler})
    skip_initial_sync(lab, resource)
    source, target = lab
    target.sh(f"drbdadm disconnect {resource.name}")
    resource.primary(source)
    Fio(resource.device, MIB).write(source)
    resource.reconnect(target)
    target.wait_until("[ -e /tmp/called ]")
    target.sh(f"drbdadm pause-sync {resource.name}")
    lab.net.wait_quiet(0.3)
    target.sh("touch /tmp/go")
    replication(resource, source, target, "PausedSyncS")
    target.sh(f"drbdadm resume-sync {resource.name}")
    nothing_left(lab, resource)
    finish(lab, resource)


def test_long_bitmaps_of_two_volumes(cluster):
    """No packet comes between those of one bitmap."""
    lab = cluster(2, engine="9", disks=DISKS)
    lab.all("for name in a b; do echo 0 $((16 << 21)) zero | dmsetup create $name || exit; done")
    resource = start(lab, ((0, "/dev/mapper/a", "/dev/vda"), (1, "/dev/mapper/b", "/dev/vdb")), net={"use-rle": "no"})
    skip_initial_sync(lab, resource)
    lab[1].sh(f"drbdadm disconnect {resource.name}")
    resource.primary(lab[0])
    lab[0].sh("for minor in 0 1; do dd if=/dev/zero of=/dev/drbd$minor bs=4k count=1 oflag=direct || exit; done")
    lab.shape(0, 1, delay_ms=20)    # so that the socket fills up
    resource.reconnect(lab[1])
    nothing_left(lab, resource)
    finish(lab, resource)


# ---- speed, and thin volumes ----

def test_source_throttles_under_writes(cluster):
    """Above c-min-rate, a busy source lets requests queue up; it does not just answer each a little later."""
    lab = cluster(2, engine="9", disks=DISKS)
    source, target = lab
    device = lab.parallel(lambda node: node.dm_create("data", "/dev/vda"))[0]
    resource = start(lab, ((0, device, "/dev/vdb"),), disk={"c-plan-ahead": "0", "resync-rate": "400k", "c-min-rate": "4k"})
    skip_initial_sync(lab, resource)
    target.sh(f"drbdadm disconnect {resource.name}")
    resource.primary(source)
    source.sh(f"fio --name=apart --filename={resource.device} --rw=write:12k --bs=4k --io_size=1200k --direct=1 --thread")
    source.dm_behave("data", "/dev/vda", "delay", write_ms=300)     # so that there is always a write in flight
    load = source.spawn(f"exec fio --name=load --filename={resource.device} --offset=10M --size=64k --rw=write --bs=4k "
                        "--direct=1 --thread --ioengine=libaio --iodepth=4 --time_based --runtime=900")
    source.wait_until(f"drbdsetup status {resource.name} --statistics --verbose | grep 'upper-pending:[1-9]'")
    capture = lab.capture(name="throttled")
    resource.reconnect(target)
    for _ in target.polls(120):
        if resource.peer_devices(target)[0]["received"] >= 400:
            break
    else:
        raise AssertionError("the resync does not get on")
    load.kill(15)
    load.done.wait(300)
    nothing_left(lab, resource)
    waiting = most = 0
    for line in packets(capture):
        waiting += (" P_RS_DAGTAG_REQ " in line) - (" P_RS_DATA_REPLY " in line or " P_RS_CANCEL " in line)
        most = max(most, waiting)
    assert most >= 60, "a turn has 10 requests"
    finish(lab, resource)


@long
def test_target_throttles_under_writes(cluster):
    """Above c-min-rate, a busy target stops asking. It is Primary, so its source does not throttle."""
    lab = cluster(2, engine="9", disks=DISKS)
    target = lab[1]
    device = lab.parallel(lambda node: node.dm_create("data", "/dev/vda"))[0]
    resource = start(lab, ((0, device, "/dev/vdb"),), disk={"c-plan-ahead": "0", "resync-rate": "1M", "c-min-rate": "4k"})
    skip_initial_sync(lab, resource)
    target.sh(f"drbdadm pause-sync {resource.name} && drbdadm invalidate {resource.name}")
    resource.primary(target)
    target.dm_behave("data", "/dev/vda", "delay", write_ms=300)     # so that there is always a write in flight
    load = target.spawn(f"exec fio --name=load --filename={resource.device} --offset=10M --size=64k --rw=write --bs=4k "
                        "--direct=1 --thread --ioengine=libaio --iodepth=4 --time_based --runtime=900")
    target.wait_until(f"drbdsetup status {resource.name} --statistics --verbose | grep 'upper-pending:[1-9]'")
    target.sh(f"drbdadm resume-sync {resource.name}")
    assert any(resource.peer_devices(target)[0]["received"] for _ in target.polls(120, 0.3)), "no resync"
    time.sleep(8)
    assert resource.peer_devices(target)[0]["received"] < 4096, "half of what resync-rate allows"
    load.kill(15)
    load.done.wait(300)
    target.dm_behave("data", "/dev/vda")
    nothing_left(lab, resource)
    resource.secondary(target)
    assert_identical(resource)
    finish(lab, resource)


def test_thin_target_stays_empty(cluster):
    """A discard that ends inside a chunk of a thin pool allocates the chunk, so none does."""
    chunk = 8192
    lab = cluster(2, engine="9", disks=(128 * MIB, 12 * MIB))
    lab.all(f"echo 0 {32 * chunk} thin-pool /dev/vdb /dev/vda {chunk} 0 | dmsetup create pool && "
            "dmsetup message pool 0 'create_thin 0' && "
            f"echo 0 {256 * chunk} thin /dev/mapper/pool 0 | dmsetup create thin")
    resource = start(lab, ((0, "/dev/mapper/thin"),), disk={**FAST, "rs-discard-granularity": "1048576"})
    resource.primary(lab[0], force=True)
    in_sync(lab, resource)
    mapped = [int(text.split()[3]) // chunk for text in lab.all("dmsetup status thin")]
    # That of the metadata; one more if the source has cancelled some, but not all of the first requests.
    assert mapped[0] == 1 and mapped[1] <= 2, mapped
    finish(lab, resource)


def test_thin_chunks_are_no_power_of_two(cluster):
    """dm-thin ignores a discard for a part of a chunk, so the driver must not split one."""
    lab = cluster(2, engine="9", disks=DISKS)
    lab.all("blkdiscard -f -z /dev/vdb && echo 0 23040 thin-pool /dev/vdb /dev/vda 384 0 | dmsetup create pool && "
            "dmsetup message pool 0 'create_thin 0' && echo 0 15360 thin /dev/mapper/pool 0 | dmsetup create thin")
    for node, size in zip(lab, ("384K", "6M")):
        node.sh(f"dd if=/dev/urandom of=/dev/mapper/thin bs={size} count=1 oflag=direct")
    resource = start(lab, ((0, "/dev/mapper/thin"),), disk={**FAST, "rs-discard-granularity": "196608"})
    resource.primary(lab[0], force=True)
    in_sync(lab, resource)
    assert_identical(resource)
    finish(lab, resource)
    lab.all("dmsetup remove thin pool")


def test_thin_resync_zeroes_what_is_not_discarded(cluster):
    """The target advertises discards, but refuses them, as RAID5 does. Here, its table is replaced while they are queued."""
    lab = cluster(2, engine="9", disks=DISKS)
    lab.all("truncate -s 8M /run/disk && losetup /dev/loop0 /run/disk && echo 0 16384 linear /dev/loop0 0 | dmsetup create lower")
    source, target = lab
    target.sh("mkdir /run/ram && mount -t ramfs none /run/ram && head -c 8M /dev/urandom >/run/ram/disk && "
              "losetup /dev/loop1 /run/ram/disk && echo 0 16384 linear /dev/loop1 0 | dmsetup load lower")
    resource = start(lab, ((0, "/dev/mapper/lower", "/dev/vdb"),),
                     disk={**FAST, "rs-discard-granularity": "65536", "disk-flushes": "no"})
    target.sh("dmsetup suspend --nolockfs lower")
    resource.primary(source, force=True)
    target.wait_until("grep -qs drbd_issue_discard /proc/[0-9]*/stack", 60)
    target.sh("dmsetup resume lower")
    in_sync(lab, resource)
    assert_identical(resource)
    finish(lab, resource)
    target.sh("umount -l /run/ram && rmdir /run/ram")


@pytest.mark.parametrize("primary", ["diskful", "diskless"])
def test_discard_frees_a_full_thin_pool(cluster, primary):
    """There is no room to zero the partial chunk at its start. The whole chunks behind that are freed all the same."""
    lab = cluster(2, engine="9", disks=DISKS)
    lab.all("blkdiscard -f -z /dev/vdb && echo 0 10240 thin-pool /dev/vdb /dev/vda 2048 0 1 error_if_no_space | dmsetup create pool && "
            "dmsetup message pool 0 'create_thin 0' && echo 0 16384 thin /dev/mapper/pool 0 | dmsetup create thin")
    resource = start(lab, ((0, "/dev/mapper/thin"),), disk=FAST)
    skip_initial_sync(lab, resource)
    resource.primary(lab[0])
    # A pool that is out of space fails each flush, unless the first chunk of the volume is mapped.
    lab[0].sh("dd if=/dev/urandom of=/dev/drbd0 bs=4k count=1 oflag=direct")
    lab[0].sh("dd if=/dev/urandom of=/dev/drbd0 bs=1M seek=2 count=3 oflag=direct && dmsetup status pool | grep ' 5/5 '")
    if primary == "diskful":
        # The block layer makes the partial chunk a request of its own, so a flush can come before the rest.
        lab[0].run("blkdiscard -f -o 1536K -l 512K /dev/drbd0")
        lab.all("dmsetup status pool | grep out_of_data_space")
        lab[0].sh("sync /dev/drbd0")
    else:
        lab[0].sh("drbdsetup detach 0")
        lab[0].wait_until("grep -x 512 /sys/block/drbd0/queue/discard_granularity")
    lab[0].run("blkdiscard -f -o 1536K -l 3584K /dev/drbd0")
    for node in lab.nodes if primary == "diskful" else [lab[1]]:
        # Only the first chunk and that of the metadata are left.
        assert int(node.sh("dmsetup status thin").split()[3]) == 4096
        assert resource.states(node)[2][0].startswith("UpToDate/")
    lab[1].sh("dmesg | grep 'peer discard failed: '")
    finish(lab, resource)
    lab.all("dmsetup remove thin pool")
