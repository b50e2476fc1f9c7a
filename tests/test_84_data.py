"""The data plane of pairs that speak the protocol of DRBD 8.4: writes, reads, two Primaries, verify, resize.

Node 0 runs the new engine, and node 1, as a rule, the base kernel's 8.4 driver. Each scenario has both
of them as Primary in turn.
"""

import re

import pytest
from conftest import DISKS
from test_congestion import slow
from test_control_plane import long
from test_old_protocols import wait_writes
from test_peers_84 import FAST, NET, Pair
from test_resize import DISK, LARGE, SMALL, lower, size, wait_size
from test_verify import damage

from drbdlab import MIB
from drbdlab.net import mac
from drbdlab.workload import AckedWriter, Files, Fio

PATIENT = {"ping-timeout": "300", "ping-int": "30", "timeout": "250", "socket-check-timeout": "5"}
# What either driver says of a packet that it did not expect
COMPLAINT = re.compile(r".*(ASSERT|BAD!|ProtocolError|[Uu]nexpected|not expected|cannot (send|encode)|Logic BUG).*")


def pair_of(cluster, other="84", version=None, *, net=None, disk=None, prepare=None, **made):
    """A pair in sync whose node 1 has that engine; the new engine offers no more than `version`."""
    lab = cluster(2, engine=["9", other], disks=made.pop("disks", DISKS))
    lab.parallel(prepare or id)
    pair = Pair(lab, options={"net": {**NET, **(net or {})}, "disk": {**FAST, **(disk or {})}},
                protocol=version or 101, **made)
    pair.install()
    pair.create_md()
    pair.up()
    for node in lab:
        pair.expect(node, "Connected .* Inconsistent/Inconsistent")
    if pair.protocol < 90:      # cannot skip the initial sync
        pair.primary(lab[0], force=True)
        pair.synced()
        demote(pair, lab[0])
    else:
        for volume in range(len(pair.volumes)):
            lab[0].sh(f"drbdadm -- --clear-bitmap new-current-uuid {pair.name}/{volume}")
        pair.synced()
    return lab, pair


def demote(pair, node):
    """Make a node Secondary, and wait until its peer knows."""
    pair.secondary(node)
    for member in pair.members:
        pair.expect(member, r"\S+ Secondary/Secondary")


def clean(pair):
    """The disks are equal, no bitmap has a bit, and neither driver has complained of the other."""
    pair.identical()
    for node in pair.members:
        assert pair.out_of_sync(node) == 0, node.name
        assert not COMPLAINT.search(node.console.read_text(errors="replace")), node.name


def connections(node):
    """How often a node has met its peer."""
    return len(re.findall(r"[Aa]greed (on|network) protocol", node.console.read_text(errors="replace")))


def load(pair, node, megabytes=8):
    """Start to write at random, until the command is killed."""
    return node.spawn(f"exec fio --name=load --filename={pair.device} --rw=randwrite --bsrange=4k-32k "
                      f"--size={megabytes}M --direct=1 --ioengine=libaio --iodepth=8 --refill_buffers "
                      "--time_based --runtime=900 --thread --rate_iops=200")


def stop(command):
    """End what load() began; it must not have ended by itself."""
    assert not command.done.is_set(), command.out + command.err
    command.kill(15)
    command.done.wait(300)


def restart(pair, node):
    """Start a machine that was killed."""
    node.start()
    pair.install([node])
    pair.up([node])


@pytest.mark.parametrize("protocol", [pytest.param("A", marks=long), pytest.param("B", marks=long), "C"])
def test_84_writes(cluster, protocol):
    """Large, small and flushed writes, discards and zeroes to two volumes, with digests."""
    lab, pair = pair_of(cluster, net={**PATIENT, "protocol": protocol, "data-integrity-alg": "crc32c"},
                        volumes=((0, "/dev/vda"), (1, "/dev/vdb")))
    for primary, other in pair.both_ways():
        pair.primary(primary)
        primary.sh("set -e; dd if=/dev/urandom of=/dev/drbd0 bs=2M count=1 iflag=fullblock oflag=direct & "
                   "dd if=/dev/urandom of=/dev/drbd1 bs=512 count=40 seek=3 oflag=direct,dsync; wait $!; "
                   "blkdiscard -f -z -o 4k -l 256k /dev/drbd0; blkdiscard -f -o 1M -l 512k /dev/drbd0")
        demote(pair, primary)
        assert other.disks[0].path.read_bytes()[4096:260 * 1024] == bytes(256 * 1024)
        clean(pair)
    assert [connections(node) for node in lab] == [1, 1]


@long
@pytest.mark.parametrize("other", ["84", "9"])
@pytest.mark.parametrize("version, protocol, largest", [(86, "B", 32), (95, "C", 128), (100, "A", 1024)])
def test_84_old_protocol(cluster, other, version, protocol, largest):
    """Requests keep to what the protocol allows, also in the resync after a cut and in a failover."""
    lab, pair = pair_of(cluster, other, version, net={"protocol": protocol})
    assert int(lab[0].sh("cat /sys/block/drbd0/queue/max_hw_sectors_kb")) <= largest
    assert int(lab[0].sh("cat /sys/block/drbd0/queue/discard_max_bytes")) == 0
    for primary, _ in pair.both_ways():
        pair.primary(primary)
        pair.scribble(primary, 300)
        primary.sh(f"blkdiscard -f -z -o 8k -l 256k {pair.device}")
        demote(pair, primary)
        clean(pair)
        pair.primary(primary)
        lab.cut(0, 1)
        pair.scribble(primary, 300, seek=1000)
        for node in lab:
            pair.expect(node, "WFConnection")
        lab.heal(0, 1)
        pair.synced()
        demote(pair, primary)
        clean(pair)
    data = Fio(pair.device, MIB)
    pair.primary(lab[1])
    data.write(lab[1])
    demote(pair, lab[1])
    lab[1].kill()
    pair.expect(lab[0], "WFConnection")
    pair.primary(lab[0])
    data.verify(lab[0])
    pair.scribble(lab[0])
    restart(pair, lab[1])
    clean(pair)


@long
@pytest.mark.parametrize("protocol", ["A", "B", "C"])
def test_84_cut_while_writing(cluster, protocol):
    """The link fails with writes in flight, and the resync runs while the application goes on."""
    lab, pair = pair_of(cluster, net={"protocol": protocol})
    for primary, _ in pair.both_ways():
        pair.primary(primary)
        writer, other_load = AckedWriter(pair.device, 9 * MIB), load(pair, primary)
        writer.begin(primary)
        wait_writes(writer, 50)
        lab.cut(0, 1)
        for node in lab:
            pair.expect(node, "WFConnection")
        wait_writes(writer, 50)
        lab.heal(0, 1)
        pair.synced()
        wait_writes(writer, 50)
        writer.stop()
        stop(other_load)
        demote(pair, primary)
        clean(pair)


@long
@pytest.mark.parametrize("protocol", ["B", "C"])
def test_84_primary_killed(cluster, protocol):
    """The Primary dies in mid-write: its peer has every acknowledged block, and the files."""
    lab, pair = pair_of(cluster, net={"protocol": protocol}, volumes=((0, "/dev/vda"), (1, "/dev/vdb")))
    files = Files("/dev/drbd1")
    for primary, other in pair.both_ways():
        pair.primary(primary)
        files.make(primary, 10)
        writer = AckedWriter(pair.device)
        writer.begin(primary)
        wait_writes(writer, 100)
        primary.kill()
        writer.stop()
        pair.expect(other, "WFConnection")
        pair.primary(other)
        assert writer.check(other) >= 100
        assert files.check(other) == 10
        restart(pair, primary)
        pair.synced()
        files.umount(other)
        other.sh("wipefs -aq /dev/drbd1")
        demote(pair, other)
        clean(pair)


@long
@pytest.mark.parametrize("protocol", ["A", "C"])
def test_84_secondary_dies_in_mid_write(cluster, protocol):
    """The Secondary dies in mid-write, and gets all that it has missed."""
    lab, pair = pair_of(cluster, net={"protocol": protocol})
    for primary, other in pair.both_ways():
        pair.primary(primary)
        writer = AckedWriter(pair.device)
        writer.begin(primary)
        wait_writes(writer, 100)
        other.kill()
        pair.expect(primary, "WFConnection")
        wait_writes(writer, 20)
        writer.stop()
        restart(pair, other)
        pair.synced()
        demote(pair, primary)
        clean(pair)
        pair.primary(other)
        assert writer.check(other) >= 120
        demote(pair, other)


@long
def test_84_remote_reads_and_writes(cluster):
    """A Primary without a disk reads and writes that of its peer, which remembers what the other disk lacks."""
    lab, pair = pair_of(cluster, net={**PATIENT, "data-integrity-alg": "sha1"})
    for round_, (primary, other) in enumerate(pair.both_ways()):
        before, after = Fio(pair.device, MIB, seed=round_), Fio(pair.device, MIB, 4 * MIB, seed=2 + round_)
        pair.primary(primary)
        before.write(primary)
        pair.adm(primary, "detach")
        pair.expect(other, "Connected .* UpToDate/Diskless")
        after.write(primary)
        before.verify(primary)
        after.verify(primary)
        assert pair.out_of_sync(other) == 1024
        pair.adm(primary, "attach")
        pair.synced()
        demote(pair, primary)
        clean(pair)


@long
@pytest.mark.parametrize("protocol", ["A", "C"])
def test_84_disk_of_the_secondary_fails(cluster, protocol):
    """The writes that the Secondary refuses are marked, and get there when its disk is back."""
    lab, pair = pair_of(cluster, net={**PATIENT, "protocol": protocol}, disk={"on-io-error": "detach"},
                        prepare=lambda node: node.dm_create("lower", "/dev/vda"), volumes=((0, DISK),))
    for primary, other in pair.both_ways():
        pair.primary(primary)
        writing = load(pair, primary)
        other.dm_behave("lower", "/dev/vda", "error")
        pair.expect(primary, "Connected .* UpToDate/Diskless")
        stop(writing)
        assert pair.out_of_sync(primary) > 0
        other.dm_behave("lower", "/dev/vda", "linear")
        pair.expect(other, "Connected .* Diskless/UpToDate")
        pair.adm(other, "attach")
        pair.synced()
        demote(pair, primary)
        clean(pair)
    assert [connections(node) for node in lab] == [1, 1]


@long
def test_84_ahead(cluster):
    """On a slow link the Primary goes ahead; its peer catches up on the same connection."""
    lab, pair = pair_of(cluster, net={**PATIENT, "protocol": "A", "on-congestion": "pull-ahead",
                                      "congestion-fill": "64k", "sndbuf-size": "1M"})
    for primary, other in pair.both_ways():
        pair.primary(primary)
        slow(primary, "2mbit")
        writing = load(pair, primary)
        pair.expect(other, "Behind")
        other.wait_until("dmesg | grep -E 'Behind -> (SyncTarget|PausedSyncT)'")
        stop(writing)
        slow(primary)
        pair.synced()
        demote(pair, primary)
        clean(pair)
    assert [connections(node) for node in lab] == [1, 1]


# Offset and length in blocks: of a write of node 0, and of one of node 1 at the same time
CONFLICTS = (((0, 4), (0, 4)), ((10, 8), (12, 2)), ((22, 2), (20, 8)), ((30, 4), (32, 4)), ((42, 4), (40, 4)),
             ((50, 2), (60, 2)))


@long
@pytest.mark.parametrize("other, resolver", [("84", 0), ("84", 1), ("9", 0)])
def test_84_concurrent_writes(cluster, other, resolver):
    """Two Primaries write to the same blocks at the same time: both disks end up with the same winner."""
    def only_accept(node):
        """The node that accepts the control socket resolves conflicts."""
        if node.number == resolver:
            node.lab.net.nft(f"add rule bridge lab fwd_cut ether saddr {mac(resolver, 0)} "
                             "tcp flags & (syn | ack) == syn drop")

    lab, pair = pair_of(cluster, other, net={**PATIENT, "allow-two-primaries": "yes"}, prepare=only_accept)
    role = lab[0].sh("cat /sys/kernel/debug/drbd/resources/r0/connections/*/transport")
    assert ("resolves conflicts: yes" in role) == (resolver == 0)
    met = [connections(node) for node in lab]
    for node in lab:
        pair.primary(node)
        pair.scribble(node, 1, seek=100)    # a first write may have to ping the peer
    for conflicts in (CONFLICTS, CONFLICTS[:1]):
        lab.cut(0, 1)
        commands = []
        for node in lab:
            node.sh("head -c 256k /dev/urandom > /tmp/data")
            commands += [node.spawn(f"dd if=/tmp/data of={pair.device} bs={4 * length}k count=1 skip={4 * at}k "
                                    f"seek={4 * at}k iflag=skip_bytes oflag=direct,seek_bytes")
                         for at, length in (conflict[node.number] for conflict in conflicts)]
        for node in lab:
            node.wait_until(f"[ $(awk '{{ print $2 }}' /sys/block/drbd0/inflight) = {len(conflicts)} ]")
        lab.heal(0, 1)
        for command in commands:
            command.check(120)
        assert pair.differences(pair.members) == []
        disk, written = lab[0].disks[0].path.read_bytes(), [node.read_file("/tmp/data") for node in lab]
        for conflict in conflicts:
            blocks = [set(range(at, at + length)) for at, length in conflict]
            assert any(all(disk[4096 * b:4096 * (b + 1)] == written[winner if b in blocks[winner] else 1 - winner]
                           [4096 * b:4096 * (b + 1)] for b in blocks[0] | blocks[1]) for winner in (0, 1)), conflict
    assert "Concurrent writes detected" in lab[0].sh("dmesg")
    # Both make progress while they keep colliding.
    hammer = (f"fio --name=load --filename={pair.device} --rw=randwrite --bsrange=4k-16k --size=128k --io_size=2M "
              "--norandommap --direct=1 --ioengine=libaio --iodepth=4 --refill_buffers --randrepeat=0 --thread")
    lab.all(hammer)
    # No `down`: an 8.4 driver that has refused a write complains of its own lost epoch then.
    clean(pair)
    assert [connections(node) for node in lab] == met


@long
def test_84_two_primaries_lose_one(cluster):
    """Each of two Primaries writes its own area; one dies, and comes back with all that both had written."""
    lab, pair = pair_of(cluster, net={"allow-two-primaries": "yes", "after-sb-1pri": "discard-secondary"})
    for victim, survivor in pair.both_ways():
        writers = [AckedWriter(pair.device, 4 * MIB * node.number) for node in lab]
        for node, writer in zip(lab, writers):
            pair.primary(node)
            writer.begin(node)
        for writer in writers:
            wait_writes(writer, 100)
        victim.kill()
        pair.expect(survivor, "WFConnection")
        for writer in writers:
            writer.stop()
        restart(pair, victim)
        pair.synced()
        demote(pair, survivor)
        clean(pair)
        pair.primary(victim)
        for writer in writers:
            assert writer.check(victim) >= 100


def verify(pair, node, options=""):
    """Compare both disks, and wait until both nodes are through."""
    done = [member.console.read_text(errors="replace").count("Online verify ") for member in pair.members]
    pair.adm(node, f"-- {options or '--start=0'} verify")
    for member, before in zip(pair.members, done):
        for _ in member.polls(300):
            if member.console.read_text(errors="replace").count("Online verify ") > before:
                break
        else:
            pytest.fail(f"{member.name}: {pair.summary(member)}")
    pair.synced()


@long
def test_84_verify(cluster):
    """Either node finds exactly the damaged blocks, stops where it is told to, and a resync repairs them."""
    lab, pair = pair_of(cluster, net={**PATIENT, "verify-alg": "crc32c"})
    for comparing, other in pair.both_ways():
        damage(other, (3, 4, 2000))
        verify(pair, comparing, "--start=0 --stop=4000")
        assert [pair.out_of_sync(node) for node in lab] == [8, 8]
        verify(pair, comparing)
        assert [pair.out_of_sync(node) for node in lab] == [12, 12]
        pair.adm(comparing, "disconnect")
        pair.primary(comparing, force=True)
        pair.scribble(comparing, 1, seek=9)
        pair.down([other])
        pair.up([other])
        pair.reconnect(comparing)
        pair.synced()
        demote(pair, comparing)
        clean(pair)


@long
@pytest.mark.parametrize("protocol", ["A", "C"])
def test_84_verify_under_load(cluster, protocol):
    """Blocks that are being written do not count as different, whichever node writes and whichever compares."""
    lab, pair = pair_of(cluster, net={**PATIENT, "protocol": protocol, "verify-alg": "crc32c"})
    for primary, _ in pair.both_ways():
        pair.primary(primary)
        writing = load(pair, primary, 1)
        for comparing in lab:
            verify(pair, comparing)
            assert [pair.out_of_sync(node) for node in lab] == [0, 0], f"{comparing.name} compares"
        stop(writing)
        demote(pair, primary)
    clean(pair)


@long
@pytest.mark.parametrize("other, version", [("84", 101), ("84", 86), ("9", 95)])
def test_84_resize(cluster, other, version):
    """Either node makes the device grow while either writes; the new area comes from the Primary."""
    lab, pair = pair_of(cluster, other, version, net=PATIENT, volumes=((0, DISK),), disks=(2 * LARGE * MIB,),
                        prepare=lambda node: lower(node, SMALL, create=True))
    mib = SMALL
    for primary, secondary in pair.both_ways():
        pair.primary(primary)
        writer = AckedWriter(pair.device)
        writer.begin(primary)
        for asking in lab:
            mib += 4
            lower(asking, mib)
            asking.sh("drbdsetup resize 0")
            assert size(asking) == mib - 4, "it grew beyond the disk of its peer"
            lower(lab[1 - asking.number], mib)
            damage(secondary, [(mib - 2) * 256])
            damage(primary, [(mib - 2) * 256 + 1])
            wanted = primary.disks[0].path.read_bytes()[(mib - 2) * MIB:(mib - 1) * MIB]
            asking.sh("drbdsetup resize 0")
            wait_size(lab, mib)
            for _ in secondary.polls(300):
                if secondary.disks[0].path.read_bytes()[(mib - 2) * MIB:(mib - 1) * MIB] == wanted:
                    break
            else:
                pytest.fail(f"the new area is not synced: {pair.summary(secondary)}")
            pair.synced()
        writer.stop()
        writer.check(primary)
        demote(pair, primary)
        clean(pair)
    assert [connections(node) for node in lab] == [1, 1]


@long
def test_84_sizes_on_command(cluster):
    """Shrink, grow without a resync, a size that the peer does not have, and a peer without a disk."""
    lab, pair = pair_of(cluster, net=PATIENT, volumes=((0, DISK),), disks=(2 * LARGE * MIB,),
                        prepare=lambda node: lower(node, SMALL if node.number else LARGE, create=True))
    assert "(131)" in lab[0].run("drbdsetup resize 0").err
    pair.primary(lab[1])
    for node in lab:
        node.sh("drbdsetup resize 0 --size=8M")
        wait_size(lab, 8)
        node.sh("drbdsetup resize 0 --assume-clean")
        wait_size(lab, SMALL)
        clean(pair)
    refused = lab[0].run(f"drbdsetup resize 0 --size={SMALL + 2}M")
    assert refused.rc and "(111)" in refused.err, refused.err
    demote(pair, lab[1])
    for mib, (primary, other) in zip((10, 8), pair.both_ways()):
        pair.primary(primary)
        pair.adm(other, "detach")
        pair.expect(primary, "Connected .* UpToDate/Diskless")
        primary.sh(f"drbdsetup resize 0 --size={mib}M")
        wait_size(lab, mib)
        pair.adm(other, "apply-al")
        other.sh(f"drbdsetup attach 0 {DISK} {DISK} internal --size={mib}M")
        pair.synced()
        demote(pair, primary)
        clean(pair)
    assert [connections(node) for node in lab] == [1, 1]
