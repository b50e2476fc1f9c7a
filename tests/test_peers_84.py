"""Pairs that speak the protocol of DRBD 8.4: connecting, states, data generations, resync.

Node 0 runs the new engine and node 1, as a rule, the base kernel's 8.4 driver. Each scenario does what
it does from both sides.
"""

import os
import re
import shlex

import pytest
from conftest import DISKS
from test_control_plane import long, view

from drbdlab import Resource
from drbdlab.workload import AckedWriter

ENGINES = {"v09": ("9", "84"), "v08": ("9v1", "84"), "own": ("9v1", "9v1")}
KINDS = os.environ.get("PAIRS", ",".join(ENGINES)).split(",")
# timeout > ping-timeout: the 8.4 driver pings anew whenever a send times out, and would never miss the answer.
NET = {"protocol": "C", "ping-timeout": "30", "ping-int": "2", "timeout": "40", "ko-count": "0", "connect-int": "2"}
FAST = {"c-plan-ahead": "0", "resync-rate": "100M", "c-min-rate": "0"}
SYNCED = "Connected .* UpToDate/UpToDate"


class Pair(Resource):
    """A resource on two nodes, each with the configuration and the words of its own tools."""

    def config_of(self, node):
        """The resource file for a node; options are given as for DRBD 9."""
        text = self.config()
        if node.engine == "9":
            return text.replace("{\n", "{\n  options { auto-promote no; }\n", 1)
        text = re.sub(r" *(node-id|connection-mesh) .*\n", "", text)
        fencing = re.search(r" *fencing .*\n", text)
        return text.replace(fencing[0], "").replace("  disk {\n", "  disk {\n" + fencing[0]) if fencing else text

    def install(self, nodes=None):
        """Write the configurations and load the modules."""
        super().install(nodes)
        for node in self.members if nodes is None else nodes:
            node.sh(f"printf %s {shlex.quote(self.config_of(node))} > /etc/drbd.d/{self.name}.res")

    def summary(self, node):
        """For each volume a line like "SyncSource Primary/Secondary UpToDate/Inconsistent"."""
        if node.engine != "9":
            return [f"{cs} {ro} {ds}" for ro, cs, ds in zip(*self.states(node))]
        seen = view(self, node)
        if not seen:
            return []
        role, disks, peers = seen
        (cstate, peer_role, repls, peer_disks), = peers.values()
        words = {"Established": "Connected", "Off": {"Connecting": "WFConnection", "Connected": "WFReportParams"}}
        return [f"{words['Off'].get(cstate, cstate) if repl == 'Off' else words.get(repl, repl)} "
                f"{role}/{peer_role} {disk}/{peer_disk}" for repl, disk, peer_disk in zip(repls, disks, peer_disks)]

    def expect(self, node, pattern, timeout=300):
        """Wait until the summary of every volume begins with what a regular expression matches."""
        for _ in node.polls(timeout, 0.5):
            seen = self.summary(node)
            if seen and all(re.match(pattern, line) for line in seen):
                return
        raise AssertionError(f"{node.name} (engine {node.engine}): wanted {pattern}, still {seen}")

    def synced(self):
        """Wait until both are Connected and UpToDate."""
        for node in self.members:
            self.expect(node, SYNCED)

    def identical(self):
        """Wait until both are in sync; their disks must be equal then, if nothing writes."""
        self.synced()
        for volume in range(len(self.volumes)):
            assert len(set(self.data_checksums(volume))) == 1, f"volume {volume}: {self.differences(self.members)}"

    def both_ways(self):
        """(one, other), and the other way round."""
        return [tuple(self.members), tuple(reversed(self.members))]

    def adm(self, node, command):
        """drbdadm COMMAND for this resource."""
        return node.sh(f"drbdadm {command} {self.name}")

    def scribble(self, node, blocks=16, seek=0, device=None):
        """Write so many blocks of 4 KiB with random data."""
        node.sh(f"dd if=/dev/urandom of={device or self.device} bs={4 * blocks}k count=1 seek={seek * 4096} "
                "iflag=fullblock oflag=direct,seek_bytes status=none")


def mixed_pair(cluster, kind="v09", *, net=None, disk=None, handlers=None, sync=True, **made):
    """A connected pair with fresh metadata; with `sync` both disks are declared UpToDate.

    kind: a key of ENGINES.
    """
    lab = cluster(2, engine=list(ENGINES[kind]), disks=made.pop("disks", DISKS))
    pair = Pair(lab, options={"net": {**NET, **(net or {})}, "disk": {**FAST, **(disk or {})},
                              "handlers": handlers or {}}, **made)
    pair.install()
    pair.create_md()
    pair.up()
    for node in lab:
        pair.expect(node, "Connected .* Inconsistent/Inconsistent")
    if sync:
        for volume in range(len(pair.volumes)):
            lab[volume % 2].sh(f"drbdadm -- --clear-bitmap new-current-uuid {pair.name}/{volume}")
        pair.synced()
    return lab, pair


def kinds(short=()):
    """Run a scenario with each kind of pair; all are long but those named."""
    return pytest.mark.parametrize("kind", [pytest.param(k, marks=() if k in short else long) for k in KINDS])


@kinds(short=["v09"])
def test_84_initial_sync(cluster, kind):
    """With a shared secret: a forced promotion syncs the peer, and writes and the role get across."""
    lab, pair = mixed_pair(cluster, kind, sync=False, net={"cram-hmac-alg": "sha256", "shared-secret": '"right"'})
    for source, target in pair.both_ways():
        pair.scribble(source, 256, device="/dev/vda")
        wanted = pair.data_checksums(nodes=[source])
        pair.primary(source, force=True)
        pair.identical()
        assert pair.data_checksums(nodes=[target]) == wanted
        assert target.run(f"drbdadm primary {pair.name}").rc, "two Primaries"
        pair.scribble(source)
        pair.secondary(source)
        pair.expect(target, "Connected Secondary/Secondary")
        pair.primary(target)
        pair.scribble(target, seek=100)
        pair.secondary(target)
        pair.identical()
        pair.down()
        if source is lab[0]:
            pair.create_md()
            pair.up()
            for node in lab:
                pair.expect(node, "Connected .* Inconsistent/Inconsistent")


@kinds()
@pytest.mark.parametrize("command", ["invalidate", "invalidate-remote"])
@pytest.mark.parametrize("number", [0, 1])
def test_84_initial_sync_by_invalidate(cluster, kind, command, number):
    """Between new disks, an invalidate starts the initial sync, and its source is UpToDate from then on."""
    lab, pair = mixed_pair(cluster, kind, sync=False)
    source, target = lab[number], lab[1 - number]
    pair.scribble(source, 256, device="/dev/vda")
    wanted = pair.data_checksums(nodes=[source])
    pair.adm(target if command == "invalidate" else source, command)
    pair.identical()
    assert pair.data_checksums(nodes=[target]) == wanted


def load(pair, node):
    """A writer that has got going."""
    writer = AckedWriter(pair.device, slots=2048)
    writer.begin(node)
    writes_on(writer, node)
    return writer


def writes_on(writer, node, count=50):
    """Wait until so many more writes were acknowledged."""
    goal = writer.acknowledged + count
    for _ in node.polls(300, 0.1):
        assert not writer.command.done.is_set(), writer.command.err
        if writer.acknowledged >= goal:
            return
    raise AssertionError(f"the writer on {node.name} is stuck")


def take_over(pair, writer, old, new):
    """End a writer and move the role: both disks are equal, and have all that was acknowledged."""
    writer.stop()
    old.wait_until(f"drbdadm secondary {pair.name}")
    pair.identical()
    new.wait_until(f"drbdadm primary {pair.name}")
    writer.check(new)
    new.wait_until(f"drbdadm secondary {pair.name}")
    pair.expect(old, "Connected Secondary/Secondary")


def cut(lab, pair):
    """Cut the link, and wait until both know."""
    lab.cut(0, 1)
    for node in lab:
        pair.expect(node, "WFConnection")


def restart(pair, node):
    """Boot a node that was killed, and bring the resource up."""
    node.start()
    pair.install([node])
    pair.up([node])


def resyncs(node):
    """KiB of each resync that a node began, by its log."""
    log = node.console.read_text(errors="replace")
    return [int(n) for n in re.findall(r"egan resync as \w+ \(will sync (\d+) KB", log)]


def set_rate(pair, rate):
    """Limit resyncs on both nodes."""
    pair.options["disk"]["resync-rate"] = rate
    pair.install()
    for node in pair.members:
        pair.adm(node, f"{'disk' if node.tools_84 else 'peer-device'}-options --resync-rate={rate}")


def helper(node, fence_exit=0):
    """Record the calls of handlers in /run/helper.log."""
    node.write_file("/run/helper", f'#!/bin/sh\necho $1 >> /run/helper.log\n[ $1 = fence-peer ] || exit 0\n'
                                   f'while [ -e /run/hold ]; do sleep 0.1; done\nexit {fence_exit}\n')
    node.sh("chmod +x /run/helper; : > /run/helper.log")
    node.sh("printf /run/helper > /sys/module/drbd/parameters/usermode_helper")


@kinds()
def test_84_cut_under_load(cluster, kind):
    """A Primary writes on while the link is cut, and during the resync of what the peer missed."""
    lab, pair = mixed_pair(cluster, kind)
    for primary, other in pair.both_ways():
        pair.primary(primary)
        writer = load(pair, primary)
        for _ in range(2):
            cut(lab, pair)
            writes_on(writer, primary)
            lab.heal(0, 1)
            pair.synced()
        take_over(pair, writer, primary, other)


@kinds()
def test_84_secondary_killed(cluster, kind):
    """The Secondary loses power under load, and catches up."""
    _, pair = mixed_pair(cluster, kind)
    for primary, other in pair.both_ways():
        pair.primary(primary)
        writer = load(pair, primary)
        other.kill()
        pair.expect(primary, "WFConnection")
        writes_on(writer, primary)
        restart(pair, other)
        pair.synced()
        take_over(pair, writer, primary, other)


@kinds()
def test_84_failover(cluster, kind):
    """The Primary loses power, the survivor takes over with all that was acknowledged, and syncs it later."""
    _, pair = mixed_pair(cluster, kind)
    for primary, other in pair.both_ways():
        pair.primary(primary)
        writer = load(pair, primary)
        primary.kill()
        writer.stop()
        pair.expect(other, "WFConnection")
        pair.primary(other)
        writer.check(other)
        writer = load(pair, other)
        restart(pair, primary)
        pair.synced()
        take_over(pair, writer, other, primary)


@kinds()
@pytest.mark.parametrize("fate", ["waits", "promoted", "killed"])
def test_84_crashed_primary(cluster, kind, fate):
    """What only the disk of a crashed Primary has is noticed, although nobody has written since."""
    lab, pair = mixed_pair(cluster, kind)
    for primary, other in pair.both_ways():
        pair.primary(primary)
        pair.scribble(primary)
        pair.scribble(primary, device="/dev/vda")       # as a write that the peer never got
        wanted = pair.data_checksums(nodes=[other if fate == "promoted" else primary])
        primary.kill()
        if fate == "killed":
            other.kill()
            restart(pair, other)
        pair.expect(other, "WFConnection")
        if fate == "promoted":
            pair.primary(other)
        restart(pair, primary)
        pair.identical()
        assert pair.data_checksums(nodes=[lab[0]]) == wanted
        pair.secondary(other)


@kinds()
@pytest.mark.parametrize("how", ["cut", "target-killed", "source-killed"])
def test_84_resync_interrupted(cluster, kind, how):
    """A full resync goes on where it was."""
    lab, pair = mixed_pair(cluster, kind)
    for source, target in pair.both_ways():
        set_rate(pair, "250")
        pair.scribble(target, 2560, device="/dev/vda")
        wanted = pair.data_checksums(nodes=[source])
        pair.adm(target, "invalidate")
        for node in lab:
            pair.expect(node, "Sync")
        whole = resyncs(source)[-1]
        for _ in source.polls(300, 0.3):
            if pair.out_of_sync(source) < whole - 512:
                break
        victim = {"cut": None, "target-killed": target, "source-killed": source}[how]
        if victim:
            victim.kill()
            pair.expect(lab[1 - victim.number], "WFConnection")
            restart(pair, victim)
        else:
            cut(lab, pair)
            lab.heal(0, 1)
        pair.expect(target, "SyncTarget")
        set_rate(pair, "100M")
        pair.identical()
        assert pair.data_checksums(nodes=[target]) == wanted
        assert victim or resyncs(source)[-1] < whole


@kinds()
@pytest.mark.parametrize("command", ["invalidate", "invalidate-remote"])
def test_84_full_resync_and_pause(cluster, kind, command):
    """A full resync under load, which either node can pause."""
    lab, pair = mixed_pair(cluster, kind)
    for primary, other in pair.both_ways():
        set_rate(pair, "250")
        pair.scribble(other, 256, seek=2304, device="/dev/vda")
        pair.primary(primary)
        writer = load(pair, primary)
        pair.adm(other if command == "invalidate" else primary, command)
        for node in lab:
            pair.expect(other, "SyncTarget")
            pair.adm(node, "pause-sync")
            pair.expect(primary, "PausedSyncS")
            pair.expect(other, "PausedSyncT")
            writes_on(writer, primary)
            pair.adm(node, "resume-sync")
        set_rate(pair, "100M")
        pair.synced()
        take_over(pair, writer, primary, other)


@kinds()
@pytest.mark.parametrize("command", ["invalidate", "invalidate-remote"])
def test_84_primary_invalidated(cluster, kind, command):
    """The disk of a Primary under load is replaced by that of its peer, and no write is lost."""
    _, pair = mixed_pair(cluster, kind)
    for primary, other in pair.both_ways():
        pair.scribble(primary, 256, seek=2304, device="/dev/vda")
        pair.primary(primary)
        writer = load(pair, primary)
        count = len(resyncs(primary))
        pair.adm(primary if command == "invalidate" else other, command)
        writes_on(writer, primary)
        pair.synced()
        assert len(resyncs(primary)) == count + 1
        take_over(pair, writer, primary, other)


@kinds()
def test_84_checksum_resync(cluster, kind):
    """With csums-alg only the blocks that differ are sent."""
    _, pair = mixed_pair(cluster, kind, net={"csums-alg": "sha256"})
    received = "cat /sys/class/net/eth0/statistics/rx_bytes"
    for source, target in pair.both_ways():
        pair.scribble(target, 8, seek=700, device="/dev/vda")
        before, count = int(target.sh(received)), len(resyncs(source))
        pair.adm(target, "invalidate")
        pair.identical()
        assert len(resyncs(source)) == count + 1
        assert int(target.sh(received)) - before < resyncs(source)[-1] * 1024 // 4


@kinds()
@pytest.mark.parametrize("to", [0, 1])
def test_84_thin_resync(cluster, kind, to):
    """The last discard of a thin resync is acknowledged in thousands of packets, all before the end is reported."""
    lab, pair = mixed_pair(cluster, kind, disk={"rs-discard-granularity": "4096"}, disks=(24 << 20,))
    target, source = lab[to], lab[1 - to]
    source.sh("blkdiscard -f -z -l 23M /dev/vda")
    count = len(resyncs(source))
    sent = "cat /sys/class/net/*/statistics/tx_bytes"
    before = sum(map(int, source.sh(sent).split()))
    pair.adm(target, "invalidate")
    pair.identical()
    assert len(resyncs(source)) == count + 1
    assert sum(map(int, source.sh(sent).split())) - before < 12 << 20, "the zeroes were sent as data"


def diverge(lab, pair, first, second, blocks=(8, 8), stays_primary=False):
    """`first` is Primary when the link is cut, `second` is promoted then, and both write."""
    pair.primary(first)
    pair.scribble(first, 1)
    cut(lab, pair)
    pair.primary(second)
    pair.scribble(first, blocks[0])
    pair.scribble(second, blocks[1], seek=4)
    pair.secondary(second)
    if not stays_primary:
        pair.secondary(first)
    sums = dict(zip(lab, pair.data_checksums()))
    lab.heal(0, 1)
    return sums


def both_refuse(lab, pair):
    """Both end in StandAlone. One that leaves first may keep the other from getting that far."""
    for _ in lab[0].polls(300, 0.5):
        alone = [node for node in lab if pair.summary(node)[0].startswith("StandAlone")]
        if alone:
            break
    assert alone, "neither node refuses"
    for node in lab:
        assert not pair.summary(node)[0].startswith(("Connected", "Sync"))
        node.run(f"drbdadm disconnect {pair.name}")     # fails with 8.4 if it is StandAlone
        pair.expect(node, "StandAlone")


@kinds()
def test_84_split_brain_by_hand(cluster, kind):
    """Without a policy nothing changes until one node discards its data."""
    lab, pair = mixed_pair(cluster, kind)
    for winner, loser in pair.both_ways():
        for node in lab:
            helper(node)
        sums = diverge(lab, pair, loser, winner)
        both_refuse(lab, pair)
        assert any("split-brain" in node.sh("cat /run/helper.log").split() for node in lab)
        assert pair.data_checksums() == list(sums.values())
        pair.adm(loser, "connect --discard-my-data")
        pair.adm(winner, "connect")
        pair.identical()
        assert pair.data_checksums(nodes=[loser]) == [sums[winner]]


@kinds()
@pytest.mark.parametrize("policy, blocks, first_wins", [
    ("discard-younger-primary", (2, 20), True), ("discard-older-primary", (20, 2), False),
    ("discard-least-changes", (2, 20), False), ("discard-secondary", (2, 20), True)])
def test_84_split_brain_policy(cluster, kind, policy, blocks, first_wins):
    """Both nodes read a policy in the same way."""
    one_primary = policy == "discard-secondary"
    lab, pair = mixed_pair(cluster, kind, net={"after-sb-1pri" if one_primary else "after-sb-0pri": policy})
    for first, second in pair.both_ways():
        sums = diverge(lab, pair, first, second, blocks, one_primary)
        pair.identical()
        assert pair.data_checksums(nodes=[first]) == [sums[first if first_wins else second]]
        pair.secondary(first)


@kinds()
@pytest.mark.parametrize("who", ["primary", "secondary"])
def test_84_detach_under_load(cluster, kind, who):
    """A disk is detached and attached again, twice: the second time in the middle of its resync."""
    lab, pair = mixed_pair(cluster, kind)
    for primary, other in pair.both_ways():
        node = primary if who == "primary" else other
        pair.primary(primary)
        writer = load(pair, primary)
        set_rate(pair, "250")
        for _ in range(2):
            pair.adm(node, "detach")
            pair.expect(lab[1 - node.number], "Connected .* UpToDate/Diskless")
            writes_on(writer, primary, 600)
            writer.stop()
            pair.adm(node, "attach")
            pair.expect(node, "SyncTarget")
            writer.check(primary)
            writer = load(pair, primary)
        set_rate(pair, "100M")
        pair.synced()
        take_over(pair, writer, primary, other)


@kinds()
def test_84_attach_without_writes(cluster, kind):
    """A disk that has missed nothing is UpToDate again at once."""
    _, pair = mixed_pair(cluster, kind)
    for node, other in pair.both_ways():
        pair.adm(node, "detach")
        pair.expect(other, "Connected .* UpToDate/Diskless")
        pair.adm(node, "attach")
        pair.identical()
        assert not resyncs(node)


@kinds()
def test_84_diskless_primary(cluster, kind):
    """A node connects without a disk, is promoted, and loses the link; its disk gets all that it wrote."""
    lab, pair = mixed_pair(cluster, kind)
    for client, server in pair.both_ways():
        pair.adm(client, "detach")
        cut(lab, pair)
        lab.heal(0, 1)
        pair.expect(client, "Connected .* Diskless/UpToDate")
        pair.primary(client)
        pair.scribble(client)
        cut(lab, pair)
        lab.heal(0, 1)
        pair.expect(client, "Connected Primary/Secondary Diskless/UpToDate")
        writer = load(pair, client)
        writer.stop()
        writer.check(client)
        pair.adm(client, "attach")
        pair.synced()
        take_over(pair, writer, client, server)


@kinds()
def test_84_attach_refused(cluster, kind):
    """A disk with data of its own is not taken for the peer's, and the node goes on without it."""
    lab, pair = mixed_pair(cluster, kind)
    node, other = lab       # the 8.4 driver would stay Negotiating next to itself, too
    pair.adm(node, "detach")
    pair.expect(other, "Connected .* UpToDate/Diskless")
    version = "v09 /dev/vda internal --node-id 1" if node.engine == "9" else "v08 /dev/vda internal"
    node.sh(f"drbdmeta --force 0 {version} set-gi 1234567812345678:0:2222:4444:1:1")
    node.run(f"drbdadm attach {pair.name}")
    node.wait_until("dmesg | grep -q 'by rule history-both'")
    pair.expect(node, "Connected .* Diskless/UpToDate")
    pair.expect(other, "Connected .* UpToDate/Diskless")


@kinds()
def test_84_disconnect_outdates(cluster, kind):
    """With fencing, the Secondary is Outdated by a disconnect, whichever node asks for it."""
    lab, pair = mixed_pair(cluster, kind, net={"fencing": "resource-only"})
    for node in lab:
        helper(node, 1)
    for primary, other in pair.both_ways():
        pair.primary(primary)
        for leaver in lab:
            pair.adm(leaver, "disconnect")
            pair.expect(primary, r"\w+ Primary/Unknown UpToDate/Outdated")
            pair.expect(other, r"\w+ Secondary/Unknown Outdated/")
            assert other.run(f"drbdadm primary {pair.name}").rc
            pair.scribble(primary)
            pair.expect(leaver, "StandAlone")
            pair.adm(leaver, "connect")
            pair.identical()
        pair.secondary(primary)
    assert not any("fence-peer" in node.sh("cat /run/helper.log").split() for node in lab)


@kinds()
def test_84_outdated_without_writes(cluster, kind):
    """An Outdated disk that has missed nothing is UpToDate again with the next connection."""
    lab, pair = mixed_pair(cluster, kind)
    for node, _ in pair.both_ways():
        cut(lab, pair)
        node.sh("drbdsetup outdate 0")
        pair.expect(node, r"\w+ Secondary/Unknown Outdated/")
        lab.heal(0, 1)
        pair.identical()
        assert not resyncs(node)


@kinds()
@pytest.mark.parametrize("end", ["fenced", "back"])
def test_84_frozen_for_fencing(cluster, kind, end):
    """With resource-and-stonith writes wait until the peer is fenced, or is back."""
    lab, pair = mixed_pair(cluster, kind, net={"fencing": "resource-and-stonith"})
    for primary, other in pair.both_ways():
        helper(primary, 7)
        primary.sh("touch /run/hold")
        pair.primary(primary)
        writer = load(pair, primary)
        cut(lab, pair)
        primary.wait_until("grep -qx fence-peer /run/helper.log")
        if end == "fenced":
            primary.sh("rm /run/hold")
            pair.expect(primary, r"\w+ Primary/Unknown UpToDate/Outdated")
            writes_on(writer, primary)
        lab.heal(0, 1)
        pair.synced()
        writes_on(writer, primary)
        primary.sh("rm -f /run/hold")
        take_over(pair, writer, primary, other)


@kinds()
def test_84_volumes(cluster, kind):
    """Two volumes are synced each in its own direction."""
    lab, pair = mixed_pair(cluster, kind, volumes=((0, "/dev/vda"), (1, "/dev/vdb")))
    for primary, other in pair.both_ways():
        pair.primary(primary)
        assert other.run(f"drbdadm primary {pair.name}").rc, "two Primaries"
        cut(lab, pair)
        for minor in range(2):
            pair.scribble(primary, device=f"/dev/drbd{minor}")
        pair.secondary(primary)
        lab.heal(0, 1)
        pair.identical()
    for node, disk, volume in zip(lab, ("/dev/vda", "/dev/vdb"), range(2)):
        pair.scribble(node, device=disk)
        node.sh(f"drbdsetup invalidate {volume}")
    pair.identical()


@long
@pytest.mark.parametrize("number", [0, 1])
def test_84_volumes_forced(cluster, number):
    """drbdadm forces one new volume after the other, on a node that has one role for both or on its 8.4 peer."""
    lab, pair = mixed_pair(cluster, "v08", sync=False, volumes=((0, "/dev/vda"), (1, "/dev/vdb")))
    for disk in "/dev/vda", "/dev/vdb":
        pair.scribble(lab[number], device=disk)
    wanted = [pair.data_checksums(volume, nodes=[lab[number]]) * 2 for volume in range(2)]
    pair.primary(lab[number], force=True)
    pair.synced()
    pair.expect(lab[1 - number], "Connected Secondary/Primary")
    assert [pair.data_checksums(volume) for volume in range(2)] == wanted


@long
def test_84_stacked(cluster):
    """Three nodes in the way of 8.4: a second resource on top of the first, which moves with it."""
    lab = cluster(3, engine=["9v1", "9v1", "84"], disks=DISKS, capture=False)
    a, b, c = lab
    lower = Pair(lab, nodes=[a, b], options={"net": NET, "disk": FAST})
    lower.install()
    floating = "10.77.0.100"
    for node in lab:
        node.write_file("/etc/drbd.d/r0.res", re.sub(r"volume 0 { (.*) }", r"\1", lower.config()))
        node.write_file("/etc/drbd.d/top.res", f"""resource top {{
            net {{ ping-timeout 100; connect-int 2; }}
            disk {{ c-plan-ahead 0; resync-rate 100M; }}
            stacked-on-top-of r0 {{ device minor 10; address {floating}:7010; }}
            on {c.name} {{ device minor 10; disk /dev/vda; meta-disk internal; address {lab.address(2)}:7010; }}
        }}""")
    c.write_file("/etc/drbd.conf", a.sh("cat /etc/drbd.conf"))
    lower.create_md()
    lower.up()
    lower.primary(a, force=True)
    lower.synced()
    a.sh("drbdadm --stacked --force create-md top")
    c.sh("modprobe drbd && drbdadm --force create-md top && drbdadm up top")
    for node, force in (a, "--force"), (b, ""):
        address = f"{floating}/24 dev $(ip -o address show to {lab.address(node.number)} | cut -d' ' -f2)"
        lower.primary(node)
        c.sh("ip neighbour flush all")
        node.sh(f"ip address add {address} && drbdadm --stacked up top && drbdadm --stacked primary {force} top")
        node.wait_until("grep -q '10: cs:Connected .* ds:UpToDate/UpToDate' /proc/drbd")
        lower.scribble(node, 512, seek=node.number * 256, device="/dev/drbd10")
        node.sh(f"sync /dev/drbd10 && drbdadm --stacked down top && ip address del {address}")
        lower.secondary(node)
    assert len(set(lab.all("dd if=/dev/vda bs=1M count=4 iflag=direct status=none | md5sum"))) == 1
    c.sh("drbdadm down top")


@long
@pytest.mark.parametrize("kind, number", [("v08", 0), ("v08", 1), ("v09", 1), ("own", 0)])
@pytest.mark.parametrize("start", ["primary --force", "new-current-uuid --clear-bitmap"], ids=["force", "clear"])
def test_84_volume_added_to_primary(cluster, kind, number, start):
    """A new volume of a resource that is in use is started in the ways of 8.4."""
    lab, pair = mixed_pair(cluster, kind)
    primary = lab[number]
    pair.primary(primary)
    pair.volumes.append((1, "/dev/vdb", "internal"))
    pair.install()
    lab.all(f"drbdadm --force create-md {pair.name}/1")
    for node in lab:
        pair.adm(node, "adjust")
    primary.wait_until("grep ' 1: cs:Connected .* ds:Inconsistent/Inconsistent' /proc/drbd")
    assert primary.run("drbdsetup primary 1").rc == 17
    if "force" in start:
        pair.scribble(primary, device="/dev/vdb")
    primary.sh(f"drbdadm {start} {pair.name}/1")
    pair.synced()
    if number == 1:     # the 8.4 driver has a role for each volume
        primary.sh("drbdsetup primary 1")
    pair.scribble(primary, seek=100, device="/dev/drbd1")
    pair.secondary(primary)
    pair.identical()


@kinds()
def test_84_volume_comes_and_goes(cluster, kind):
    """A volume that one node lacks does not keep the other from being replicated, and can be added later."""
    lab, pair = mixed_pair(cluster, kind, volumes=((0, "/dev/vda"), (1, "/dev/vdb")))
    for node, other in pair.both_ways():
        node.sh("drbdsetup detach 1 && drbdsetup del-minor 1")
        if other is lab[0]:     # the 8.4 driver refuses all changes while one of its volumes is unanswered
            cut(lab, pair)
            lab.heal(0, 1)
            pair.expect(node, SYNCED)
        pair.adm(node, "adjust")
        for one in lab:
            for _ in one.polls(300, 0.5):
                if len(pair.summary(one)) == len(pair.volumes):
                    break
        pair.identical()


@kinds()
def test_84_wrong_secret(cluster, kind):
    """A peer with another secret is not connected."""
    lab, pair = mixed_pair(cluster, kind, net={"cram-hmac-alg": "sha256", "shared-secret": '"right"'})
    pair.down([lab[1]])
    pair.options["net"]["shared-secret"] = '"wrong"'
    pair.install([lab[1]])
    pair.up([lab[1]])
    lab[0].wait_until("dmesg | grep -q 'Authentication of peer failed'")
    assert not any(pair.summary(node)[0].startswith("Connected") for node in lab)


@long
def test_84_no_third_node(cluster):
    """A resource with an 8.4 peer has no other one, and protocol_version_min keeps such peers out."""
    lab, pair = mixed_pair(cluster)
    add = f"drbdsetup new-peer {pair.name} 2 --_name=third"
    refused = lab[0].run(add)
    assert refused.rc and "8.4 peer" in refused.out + refused.err
    minimum = "/sys/module/drbd/parameters/protocol_version_min"
    for change, message in ((f"echo 118 > {minimum}", "incompatible DRBD dialects"),
                            (f"echo 86 > {minimum}; {add}", "only one connection")):
        for node in lab:
            node.run(f"drbdadm disconnect {pair.name}")     # fails with 8.4 if it is StandAlone
            pair.expect(node, "StandAlone")
        lab[0].sh(f"{change}; drbdsetup connect {pair.name} 1")
        pair.adm(lab[1], "connect")
        lab[0].wait_until(f"dmesg | grep -q '{message}'")
