"""Resyncs that are interrupted, that wait for others, and that go from node to node; what a crash leaves to resync."""

import re
import time

import pytest
from test_control_plane import NET, bring_up, disks, finish, long, skip_initial_sync, start_fresh, wait_view
from test_data_plane import FAST, assert_identical, in_sync
from test_lost_primary import Load, assert_same, seeded

from drbdlab import MIB, Resource
from drbdlab.workload import Fio

SLOW = {"c-plan-ahead": "0", "resync-rate": "40k"}
TWO = ((0, "/dev/vda"), (1, "/dev/vdb"))


def set_speed(resource, node, peer, options, volume=0):
    """How fast a node asks a peer for blocks."""
    words = " ".join(f"--{key}={value}" for key, value in options.items())
    node.sh(f"drbdsetup peer-device-options {resource.name} {peer.number} {volume} --set-defaults {words}")


def replication(resource, node, peer, *states):
    """Wait until the volumes of a node are in these states towards a peer."""
    wait_view(resource, node, lambda seen: tuple(seen[2][peer.name][2]) == states, f"not {states} to {peer.name}")


class Log:
    """What a node's console says from now on. Much faster than asking the node."""

    def __init__(self, node):
        self.node, self.start = node, node.console.stat().st_size

    def find(self, pattern):
        """The first match, or None."""
        return re.search(pattern, self.node.console.read_bytes()[self.start:].decode(errors="replace"))

    def wait(self, pattern):
        """The first match."""
        deadline = time.monotonic() + 600
        while not (found := self.find(pattern)):
            assert time.monotonic() < deadline, f"{self.node.name} does not say {pattern}"
            time.sleep(0.01)
        return found


# Which of source and target says what when a stage begins; and what the source says when it is over.
STAGES = {
    "the bitmap of the source is on its way": (0, "-> WFBitMapS", "WFBitMapS -> SyncSource"),
    "the bitmap of the target is on its way": (1, "-> SyncTarget", "WFBitMapS -> SyncSource"),
    "running": (0, "-> SyncSource", "SyncSource -> Established"),
    "only the target knows that it is over": (1, "SyncTarget -> Established", "SyncSource -> Established"),
}


def interrupt(lab, resource, stage, how, data):
    """Node 1 misses data, and gets it by a resync that is interrupted. Returns whether that was in the stage."""
    source, target = lab
    who, begun, over = STAGES[stage]
    target.sh(f"drbdadm disconnect {resource.name}")
    resource.primary(source)
    data.write(source)
    resource.secondary(source)
    set_speed(resource, target, source, SLOW if stage == "running" else FAST)
    lab.shape(0, 1, delay_ms=300)       # so that stages last
    logs = [Log(node) for node in lab]
    target.sh(f"drbdadm connect {resource.name}")
    logs[who].wait(begun)
    if stage == "running":
        source.wait_until(f"drbdsetup status {resource.name} --statistics | grep -E 'out-of-sync:([1-4]?[0-9])?[0-9]\\b'")
    lab.cut(0, 1)
    hit = not logs[0].find(over)
    left = resource.out_of_sync(source)
    victim = {"link": None, "source": source, "target": target}[how]
    if victim:
        victim.kill()
        victim.start()
        resource.install([victim])
        resource.up([victim])
    lab.all(f"drbdadm disconnect --force {resource.name}")
    lab.shape(0, 1)
    lab.heal(0, 1)
    set_speed(resource, target, source, FAST)
    log = Log(target)
    lab.parallel(resource.reconnect)
    in_sync(lab, resource)
    again = log.find(r"will sync (\d+) KB")
    # It goes on where it was; a machine that died may not have written down how far that is.
    assert not again or int(again[1]) <= (data.fields["size"] // 1024 if victim else left)
    assert not resource.differences(lab.nodes)
    resource.primary(target)
    data.verify(target)
    resource.secondary(target)
    assert resource.out_of_sync(source) == resource.out_of_sync(target) == 0
    return hit


@long
@pytest.mark.parametrize("how", ["link", "source", "target"])
def test_interrupted_at_every_stage(cluster, how):
    """A link or a machine is lost in each stage of a resync: it is taken up again, in the same direction."""
    lab, resource = bring_up(cluster, 2, disk=FAST)
    skip_initial_sync(lab, resource)
    for number, stage in enumerate(STAGES):
        print(stage)
        tries = (Fio(resource.device, MIB // 2, offset=(4 * number + n) * MIB // 2, seed=n) for n in range(4))
        assert any(interrupt(lab, resource, stage, how, data) for data in tries), f"always too late: {stage}"
    finish(lab, resource)


@long
def test_chain(cluster):
    """Node 2 sees only node 1, which is being synced itself: the data gets there, with and without a Primary that writes."""
    lab, resource = bring_up(cluster, disk=FAST)
    skip_initial_sync(lab, resource)
    name = resource.name
    for writing in (False, True):
        resource.primary(lab[0])
        for node in lab[2], lab[1]:
            node.sh(f"drbdadm disconnect {name}")
        data = Fio(resource.device, 3 * MIB, offset=8 * MIB, seed=1 + writing)
        data.write(lab[0])
        load = Load(resource, lab[0], seeded()) if writing else resource.secondary(lab[0])
        set_speed(resource, lab[1], lab[0], SLOW)
        lab[1].sh(f"drbdadm connect {name}")
        replication(resource, lab[1], lab[0], "SyncTarget")
        lab[2].sh(f"drbdadm connect {name}:node1")
        wait_view(resource, lab[2], lambda seen: seen[2]["node1"][0] == "Connected", "not connected")
        set_speed(resource, lab[1], lab[0], FAST)
        disks(resource, lab[1], "UpToDate")
        if writing:
            load.wait(20)
            load.stop()
            resource.secondary(lab[0])
        in_sync(lab, resource, lab.nodes[1:])
        assert not resource.differences(lab.nodes)
        Fio("/dev/vda", 3 * MIB, offset=8 * MIB, seed=1 + writing).verify(lab[2])
        lab[2].sh(f"drbdadm connect {name}:node0")
        assert_same(lab, resource, lab.nodes)
    finish(lab, resource)


@long
def test_pauses_and_progress(cluster):
    """A resync waits for the administrator, for another volume, and for its turn; and it tells how far it is."""
    lab, resource = bring_up(cluster, 2, disk=SLOW, volumes=TWO)
    skip_initial_sync(lab, resource)
    source, target = lab
    name, limit = resource.name, "/sys/module/drbd/parameters/max_parallel_resyncs"
    for _, disk in TWO:
        target.sh(f"dd if=/dev/urandom of={disk} bs=1M count=1 seek=10 oflag=direct")
    events = target.spawn(f"exec drbdsetup events2 --statistics {name}")

    def runs(*volumes):
        replication(resource, target, source, *("SyncTarget" if v in volumes else "PausedSyncT" for v in (0, 1)))
        replication(resource, source, target, *("SyncSource" if v in volumes else "PausedSyncS" for v in (0, 1)))

    def left(volume):
        return resource.peer_devices(target, source)[volume]["out-of-sync"]

    def gets_on(volume):
        before, deadline = left(volume), time.monotonic() + 300
        while left(volume) > before - 100:
            assert time.monotonic() < deadline, f"volume {volume} does not get on"

    target.sh(f"echo 1 > {limit}")
    target.sh(f"drbdadm invalidate {name}/0")
    source.sh(f"drbdadm invalidate-remote {name}/1")
    replication(resource, target, source, "SyncTarget", "PausedSyncT")      # the peer is not told of that
    before = left(1)
    gets_on(0)
    assert left(1) == before
    target.sh(f"echo 0 > {limit}")
    runs(0, 1)
    source.sh(f"drbdadm pause-sync {name}/0")
    runs(1)
    gets_on(1)
    assert 0 < resource.progress(target) < 100
    assert "sync'ed:" in target.sh(f"cat /sys/kernel/debug/drbd/resources/{name}/connections/node0/1/proc_drbd")
    target.sh("drbdsetup disk-options 1 --resync-after=0")
    source.sh(f"drbdadm resume-sync {name}/0")
    runs(0)
    for volume in (1, 0):
        set_speed(resource, target, source, FAST, volume)
    in_sync(lab, resource)
    assert_identical(resource, 2)
    events.kill(15)
    events.done.wait(300)
    assert any(0 < float(done) < 100 for done in re.findall(r"^change peer-device .* done:([\d.]+)", events.out, re.M))
    finish(lab, resource)


def bits_on_disk(resource, node):
    """Blocks that drbdmeta finds in the first bitmap of a disk that is not attached, once it has applied the activity log."""
    text = node.sh(f"drbdadm apply-al {resource.name} && drbdadm dump-md {resource.name}")
    words = []
    for times, word in re.findall(r"(?:(\d+) times )?0x(\w{16});", re.search(r"bitmap\[0\] \{(.*?)\}", text, re.S)[1]):
        words += [int(word, 16)] * int(times or 1)
    return {64 * n + bit for n, word in enumerate(words) if word for bit in range(64) if word >> bit & 1}


@long
def test_crash_with_a_busy_activity_log(cluster):
    """A Primary writes to more extents than its log has, loses its peer and dies: each block that differs has its bit."""
    extents, size = 67, 800 * MIB
    lab = cluster(2, engine="9", disks=(size,), capture=False)
    resource = Resource(lab, options={"options": {"auto-promote": "no"}, "net": NET,
                                      "disk": {**FAST, "al-extents": extents}})
    start_fresh(resource)
    skip_initial_sync(lab, resource)
    resource.primary(lab[0])
    # More at a time than the log has room for.
    lab[0].spawn(f"fio --name=load --filename={resource.device} --rw=randwrite --bs=4k --direct=1 --thread "
                 f"--ioengine=libaio --iodepth=128 --randseed={seeded().randrange(1 << 20)}")

    def write_on(writes):
        count = "$(awk '{ print $5 }' /sys/block/drbd0/stat)"
        lab[0].wait_until(f"[ {count} -gt {int(lab[0].sh('echo ' + count)) + writes} ]", timeout=900)

    write_on(1000)
    lab[1].sh(f"drbdadm disconnect --force {resource.name}")
    write_on(1000)
    lab[0].kill()
    different = set(resource.differences([lab[1], lab[0]]))
    lab[0].start()
    resource.install([lab[0]])
    marked = bits_on_disk(resource, lab[0])
    print(f"{len(different)} blocks differ, {len(marked)} are marked")
    assert len({block // 1024 for block in different}) > 2 * extents
    assert not different - marked
    assert len(marked) < size // 4096 // 2, "the log is there so that not all has to be synced"
    resource.up([lab[0]])
    lab[1].sh(f"drbdadm connect {resource.name}")
    in_sync(lab, resource)
    assert not resource.differences(lab.nodes)
    finish(lab, resource)
