"""Nodes that lose their Primary, or each other, find back to the same data by themselves."""

import os
import random
import time

import pytest
from test_attach import WRITE
from test_control_plane import bring_up, disks, finish, generations, long, skip_initial_sync, view, wait_view
from test_data_plane import FAST, in_sync

from drbdlab.workload import AckedWriter

ROUNDS = int(os.environ.get("ROUNDS", "12" if os.environ.get("ALL") else "2"))
# So that a cut link is noticed soon.
NET = {"ping-int": "3", "ping-timeout": "30", "timeout": "25", "connect-int": "3"}
LOAD = ("exec fio --name=load --filename={device} --rw=randwrite --bs=4k --size={size}k --offset=1m --direct=1 --thread "
        "--ioengine=psync --numjobs=16 --rate_iops={iops} --time_based --runtime=3600 --randseed={seed}")


def seeded():
    """Random numbers that can be had again."""
    seed = int(os.environ.get("SEED", random.randrange(1 << 32)))
    print(f"SEED={seed}")
    return random.Random(seed)


def assert_same(lab, resource, nodes):
    """All are UpToDate, and so are their backing devices: the same.

    Bits can be left between two of them, until they connect again: what third nodes hear of a resync (P_PEERS_IN_SYNC) is
    left out where applications write (spec/resync.md 3.11).
    """
    in_sync(lab, resource, nodes)
    sums = resource.data_checksums(nodes=nodes)
    assert len(set(sums)) == 1, f"different data: {sums}, blocks {resource.differences(nodes)}"


class Load:
    """Random writes that keep many blocks in flight, and a writer whose acknowledged blocks must stay."""

    def __init__(self, resource, node, rng, kib=6000, iops=0):
        self.writer = AckedWriter(resource.device, 0, 200)
        self.writer.begin(node)
        self.random = node.spawn(LOAD.format(device=resource.device, size=kib, iops=iops // 16, seed=rng.randrange(1 << 20)))

    def wait(self, blocks):
        """Wait until so many more blocks were acknowledged."""
        until, deadline = self.writer.acknowledged + blocks, time.monotonic() + 600
        while self.writer.acknowledged < until:
            assert not self.writer.command.done.is_set(), f"the writer has ended: {self.writer.command.err}"
            assert time.monotonic() < deadline, "the writer does not get on"
            time.sleep(0.05)

    def stop(self):
        """End both; they may be gone with their machine."""
        if not self.random.done.is_set():
            self.random.kill(9)
        self.random.done.wait(300)
        self.writer.stop()


@pytest.mark.parametrize("protocol", ["C", pytest.param("A", marks=long)])
def test_survivors_find_together(cluster, protocol):
    """The Primary dies in mid-write: the others get the same data, UpToDate, without it."""
    rng = seeded()
    lab, resource = bring_up(cluster, disk=FAST, net={**NET, "protocol": protocol})
    skip_initial_sync(lab, resource)
    for _ in range(ROUNDS):
        primary = rng.choice(lab.nodes)
        others = [n for n in lab if n is not primary]
        resource.primary(primary)
        load = Load(resource, primary, rng)
        load.wait(rng.randrange(20, 100))
        # One of them gets more of the last writes than the other.
        behind = rng.choice([None, *others])
        if behind:
            lab.cut(primary.number, behind.number)
            time.sleep(rng.random() / 2)
        primary.kill()
        load.stop()
        for node in others:
            node.wait_until(f"! drbdsetup status {resource.name} | grep '^  {primary.name} role:'")
        in_sync(lab, resource, others)
        assert_same(lab, resource, others)
        if behind:
            lab.heal(primary.number, behind.number)
        if protocol == "C":
            resource.primary(others[0])
            load.writer.check(others[0])
            resource.secondary(others[0])
        primary.start()
        resource.install([primary])
        resource.up([primary])
        in_sync(lab, resource)
        assert_same(lab, resource, lab.nodes)
    finish(lab, resource)


@pytest.mark.parametrize("quorum", [pytest.param("off", marks=long), "majority"])
def test_links_cut_under_load(cluster, quorum):
    """Links are cut and restored in any order while a Primary writes: all disks are equal in the end."""
    rng = seeded()
    # Peers ask for a resync that seems not to start.
    lab, resource = bring_up(cluster, disk=FAST, net=NET, handlers={"before-resync-target": '"sleep 2"'},
                             options={"quorum": quorum, "on-no-quorum": "suspend-io"})
    skip_initial_sync(lab, resource)
    for _ in range(ROUNDS):
        primary = rng.choice(lab.nodes)
        resource.primary(primary)
        load = Load(resource, primary, rng)
        load.wait(20)
        links, gone = [(0, 1), (0, 2), (1, 2)], set()
        for _ in range(rng.randrange(2, 7)):
            link = rng.choice(links)
            (lab.heal if link in gone else lab.cut)(*link)
            gone ^= {link}
            print("cut:", *sorted(gone))
            time.sleep(rng.choice([0.1, 1, 5, 10]))
        for link in rng.sample(sorted(gone), len(gone)):
            lab.heal(*link)
            time.sleep(rng.choice([0, 1, 4]))
        load.wait(20)
        if rng.random() < 0.5:
            in_sync(lab, resource)      # while it writes
        load.stop()
        in_sync(lab, resource)
        load.writer.check(primary)
        resource.secondary(primary)
        assert_same(lab, resource, lab.nodes)
    finish(lab, resource)


def test_no_generation_in_the_minority(cluster):
    """A Primary that is cut off loses its peers one by one; in between it must not take itself for the majority."""
    lab, resource = bring_up(cluster, disk=FAST, options={"quorum": "majority", "on-no-quorum": "suspend-io"})
    skip_initial_sync(lab, resource)
    node, write = lab[0], f"dd if=/dev/urandom of={resource.device} bs=4k count=1 oflag=direct"
    resource.primary(node)
    node.sh(write)
    before = generations(resource, node)
    for peer in 1, 2:
        lab.cut(0, peer)
    writers = [node.spawn(write)]
    node.wait_until("grep -qw 1 /sys/block/drbd0/inflight")
    leaving = node.spawn(f"drbdsetup disconnect {resource.name} 1 --force")
    wait_view(resource, node, lambda seen: seen[2]["node1"][0] != "Connected", "keeps the peer")
    writers.append(node.spawn(f"{write} seek=1"))
    node.wait_until(f"drbdsetup status {resource.name} | grep -q quorum:no")
    leaving.check(120)
    assert generations(resource, node) == before
    for peer in 1, 2:
        lab.heal(0, peer)
    node.sh(f"drbdadm connect {resource.name}:node1")
    for writer in writers:
        writer.check(300)
    resource.secondary(node)
    assert_same(lab, resource, lab.nodes)
    finish(lab, resource)


def test_promotion_meets_dead_peers(cluster):
    """Peers that are gone without a word count for nothing: there is quorum without one of two, and none without both."""
    # Left alone, it would notice them after two minutes, and a transaction would wait for one.
    lab, resource = bring_up(cluster, net={**NET, "ping-int": "120"},
                             options={"quorum": "majority", "twopc-timeout": "600"})
    skip_initial_sync(lab, resource)
    lab[2].kill()
    lab[0].sh("drbdadm primary r0", timeout=55)
    assert view(resource, lab[0])[2]["node2"][0] != "Connected"
    resource.secondary(lab[0])
    lab[1].kill()
    refused = lab[0].run("drbdadm primary r0")
    assert refused.rc and "No quorum" in refused.err


def test_primary_is_lost_by_one_after_the_other(cluster):
    """What the first survivor told of its loss, the second one had no use for then; it does not wait for it later."""
    lab, resource = bring_up(cluster, disk=FAST, net=NET)
    skip_initial_sync(lab, resource)
    resource.primary(lab[0])
    lab[0].sh(WRITE)
    lab.cut(0, 1)
    disks(resource, lab[1], "Outdated")
    lab[0].kill()
    wait_view(resource, lab[2], lambda seen: seen[2]["node0"][0] != "Connected", "keeps the Primary")
    assert_same(lab, resource, lab.nodes[1:])
    resource.primary(lab[2])


def test_lost_while_a_survivor_is_invalidated(cluster):
    """Also those that were not asked for the data know that disk to be bad, and do not try to reconcile it."""
    lab, resource = bring_up(cluster, 4, disk={"c-plan-ahead": "0", "resync-rate": "40k"}, net=NET)
    skip_initial_sync(lab, resource)
    resource.primary(lab[0])
    lab[3].sh("drbdadm invalidate --sync-from-peer-node-id=1 r0")
    for node in lab[0], lab[2]:
        node.wait_until("drbdsetup events2 --now r0 | grep -q 'conn-name:node3 .*peer-disk:Inconsistent'", timeout=120)
    lab[0].sh(WRITE)
    lab.cut(0, 3)
    lab[0].spawn(WRITE)
    lab[0].kill()
    for node in lab.nodes[1:]:
        wait_view(resource, node, lambda seen: seen[2]["node0"][0] != "Connected", "keeps the Primary")
    for peer in 1, 2:
        lab[3].sh(f"drbdsetup peer-device-options r0 {peer} 0 --resync-rate=100M")
        lab[peer].sh("drbdsetup peer-device-options r0 3 0 --resync-rate=100M")
    assert_same(lab, resource, lab.nodes[1:])


def test_source_loses_touch_with_the_primary(cluster):
    """A target meets a Primary that its source does not reach: what that source has is of no use any more."""
    lab, resource = bring_up(cluster, disk={"c-plan-ahead": "0", "resync-rate": "40k"}, net=NET)
    skip_initial_sync(lab, resource)
    lab[0].sh("drbdadm disconnect r0")
    lab[2].sh("drbdadm invalidate r0")
    wait_view(resource, lab[2], lambda seen: seen[2]["node1"][2] == ["SyncTarget"], "is not synced")
    resource.primary(lab[0])
    lab[0].sh(f"{WRITE} && drbdadm connect r0:node2")
    wait_view(resource, lab[2], lambda seen: seen[2]["node0"][2] == ["SyncTarget"] and
              seen[2]["node1"][2] != ["PausedSyncT"], "keeps its source", timeout=120)
    for node in lab:
        for peer in {0, 1, 2} - {node.number}:
            node.sh(f"drbdsetup peer-device-options r0 {peer} 0 --resync-rate=100M")
    lab[0].sh("drbdadm connect r0:node1")
    assert_same(lab, resource, lab.nodes)
    resource.secondary(lab[0])
    finish(lab, resource)
