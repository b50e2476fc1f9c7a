"""The engine says what existing DRBD 9 nodes say, in the same order.

Each recorded conversation of tests/traces is played again with the commands that led to it, in the
order of the recordings: what one of them leaves behind is where the next one begins. What differs fails,
unless a list says why it may.
"""

import os
import pathlib
import re

import pytest
from test_control_plane import DISKS, disks, established, long, wait_view
from test_data_plane import FAST, in_sync, wait_clean
from test_verify import verify

from drbdlab import MIB, Resource
from drbdlab.capture import TRACE
from drbdlab.sequence import Known, compare, read, unexplained

TRACES = pathlib.Path(os.environ.get("TRACES", TRACE.parent / "traces"))

# What the disks of a machine are like, and what happened to a resource before.
IGNORED = r"(physical|logical)_block_size|io_min|io_opt|alignment_offset|discard_enabled|history.*"

# Differences that may remain in any conversation.
ALWAYS = (
    Known(r"P_INITIAL_(DATA|META)", "who opens which stream depends on who is first"),
    Known(r"bitmap(_uuids_mask|\[\d\]) is .*, recorded .*, in: P_UUIDS110",
          "a node always tells its own slot, existing ones once they got it from a peer"),
    Known(r"P_DAGTAG|dagtag is (G, recorded 0|0, recorded G), in: P_RS_DAGTAG_REQ",
          "that a node has got on is told whenever there is nothing else to send"),
    Known(r"uuid_flags is \S*PRIMARY_LOST_QUORUM\S*, recorded \S*RECONNECT",
          "with RECONNECT, bits of writes that the peer misses could be dropped (meta/uuid_rules.c)"),
    Known(r"not recorded: P_RS_(CANCEL|DAGTAG_REQ)",
          "asked for before the source was ready: it says so, and is asked again (wire.md 5.9)"),
)

# What depends on who is faster.
COUNTED = (
    Known(r"n[12]->n0 D 2: dirty_bits is [46], recorded 0, in: P_UUIDS110 .*uuid_flags=RECONNECT",
          "whether the bitmap of node 0 has come in before the target tells its UUIDs once more"),
)
CLEARED = (
    Known(r"n[12]->n[12] D 1: not recorded: P_UUIDS110 .*uuid_flags=STABLE node_mask=\{\} ",
          "the two that follow tell each other the new UUID, or a later resync between them would use the old one"),
    Known(r"n\d->n[12] D 1: pdsk is UpToDate, recorded Inconsistent",
          "whether node 0 told the peer or the receiver first that it is UpToDate"),
)
SETTLED = (
    Known(r"((missing|not recorded): P_UUIDS110 .*uuid_flags=|uuid_flags is )STABLE(\|(RESYNC|GOT_STABLE))?",
          "who has not got the commit yet when the other one offers a comparison is not stable, and does "
          "not answer: it offers one itself, before or after that"),
)
SOURCES = (
    Known(r"missing: P_RS_CSUM_DAGTAG_REQ", "resyncs do not compare checksums yet"),
    Known(r"n1->n0 D 1: missing: P_TWOPC_",
          "the recorded node 1 had to try again to connect, since node 0 was connecting"),
    Known(r"P_PEERS_IN_SYNC|n2->n0 D 2: (not recorded: P_STATE .*disk=Inconsistent|"
          r"(uuid_flags|node_mask|current_uuid) is .*uuid_flags=INCONSISTENT)",
          "the recorded node 2 was connected to node 1 when the resync with node 0 ended, not later"),
    Known(r"n0->n[12] D \d: (missing|not recorded): P_UUIDS110 .* dirty_bits=0 .*bitmap\[1\]=0 bitmap\[2\]=0 ",
          "the end of a resync is told to those that are connected by then"),
)
IN_VAIN = (
    Known(r"missing: P_UUIDS110 .*GOT_STABLE",
          "two nodes of the same generation, none of them UpToDate, have nothing to compare"),
)
DEMOTED = (
    Known(r"n1->n2 D 1: (uuid_flags is RECONNECT\S*, recorded STABLE|node_mask is \{0\}, recorded \{\})",
          "whether node 1 had heard that node 0 is no Primary any more"),
)
FORESEEN = (
    Known(r"n0->n1 D 2: pdsk is UpToDate, recorded Outdated, in: P_STATE .*conn=Established",
          "a disk that gets good by connecting counts as that at once, or it misses writes (test_first_write_meets_connect)"),
)
DETACHED = (
    Known(r"n0->n2 D 1: missing: P_UUIDS110 .*uuid_flags=INCONSISTENT", "told twice by the recorded node"),
    Known(r"n2->n0 D 1: missing: P_SIZES", "the size has not changed (wire.md 5.4)"),
    Known(r"P_PEERS_IN_SYNC", "what node 1 gets when it is back"),
    Known(r"HAS_UNALLOC", "the recorded nodes had had more generations"),
    Known(r"n2->n0 D 1: not recorded: P_TWOPC_ABORT .*initiator_node_id=1 target_node_id=2",
          "node 1 connects to both at once, and has to try again if one transaction meets the other"),
)
SURVIVED = (
    Known(r"not recorded: P_(CURRENT_UUID|PEER_DAGTAG) ",
          "told once more, as the other one may have ignored it (test_primary_is_lost_by_one_after_the_other)"),
    Known(r"(dirty_bits|encoding|set|count|runs|code_bytes|sectors) is ",
          "which writes of the lost Primary each survivor has got"),
    Known(r"(missing|not recorded): P_(UUIDS110|STATE (?!.*WFBitMap))|(disk|pdsk|conn|uuid_flags) is ",
          "which of the two loses the Primary first, and which disks are confirmed by then"),
)
NO_DISK = (
    Known(r"P_PEERS_IN_SYNC|n2->n1 D 2: missing: P_CURRENT_UUID",
          "a node without a disk has no bits that could be cleared, and compares nothing"),
    Known(r"n0->n1 D 2: missing: (P_STATE .*WFBitMapS|P_UUIDS110 .*node_mask={} )",
          "the recorded node 0 told twice what it had told before"),
    Known(r"n1->n2 . 2: |n1->n0 D 2: .*: P_(TWOPC_|STATE .*conn=Established)|"
          r"n2->n1 D 2: ((pdsk|flags|weak_nodes) is|missing: P_FLUSH_REQUESTS_ACK) ",
          "the recorded node 1 was in the middle of the resync with node 0 when it connected to node 2"),
)


class Player:
    """Plays conversations on a cluster, and compares them with the recorded ones."""

    def __init__(self, lab, resource):
        self.lab, self.resource = lab, resource
        self.report = []

    def play(self, name, commands, known=(), only="", without=None):
        """Run commands(lab, resource) under a capture; compare with the recorded conversation `name`.

        known: differences that may remain; only: a regular expression for the streams that are compared;
        without: one for packets of which neither number nor place matters.
        """
        capture = self.lab.capture(name=name)
        commands(self.lab, self.resource)
        self.settle()
        recorded = next(TRACES.glob(f"v9-{name}.pcap*"))
        found = [d for d in compare(read(recorded, IGNORED), read(capture.stop(), IGNORED), without)
                 if re.match(only, d.where)]
        left = unexplained(found, (*ALWAYS, *known))
        print(f"{name}: {len(found)} differences, {len(found) - len(left)} of them explained")
        self.report += [f"{name}: {difference}" for difference in left]

    def settle(self):
        """Wait until nobody sends anything any more. The driver puts off some packets for up to a second."""
        self.lab.net.wait_quiet(1.2)

    def finish(self):
        """Everything was as recorded."""
        assert not self.report, "not as recorded:\n" + "\n".join(self.report)


def peer(resource, node):
    """How drbdadm names the connection to a node."""
    return f"{resource.name}:{node.name}"


def write(node, blocks, size="4k", flags="direct"):
    """Write single blocks, each when the one before is done."""
    for block in blocks:
        node.sh(f"dd if=/dev/urandom of=/dev/drbd0 bs={size} count=1 seek={block} oflag={flags} "
                "conv=notrunc status=none")


def up_one_by_one(lab, resource):
    """Connections come in the order of the recording: 0-2, 0-1, 1-2."""
    resource.up([lab[0], lab[2]])
    established(resource, [lab[0]], [lab[0], lab[2]])
    established(resource, [lab[2]], [lab[0], lab[2]])
    lab[1].sh(f"drbdadm new-resource {resource.name} && drbdadm new-minor {resource.name} && "
              f"drbdadm new-peer {resource.name} && drbdadm new-path {resource.name} && "
              f"drbdadm attach {resource.name} && drbdadm peer-device-options {resource.name}")
    for other in (lab[0], lab[2]):
        lab[1].sh(f"drbdadm connect {peer(resource, other)}")
        wait_view(resource, lab[1], lambda seen, p=other.name: seen[2][p][2] == ["Established"],
                  f"not Established with {other.name}")
    established(resource, resource.members)


def skip_initial_sync(lab, resource):
    """All disks are declared equal, then node 0 is promoted."""
    lab[0].sh(f"drbdadm -- --clear-bitmap new-current-uuid {resource.name}/0")
    for node in lab:
        disks(resource, node, "UpToDate", [p for p in lab if p is not node])
    resource.primary(lab[0], force=True)


def writes(lab, resource):
    """Small writes, writes that have to be stable, a discard."""
    write(lab[0], range(100, 501, 100))
    write(lab[0], range(3), "64k", "direct,dsync")
    lab[0].sh(f"blkdiscard -o {MIB} -l {MIB} {resource.device}")


def demote_promote_other(lab, resource):
    """The role goes from node 0 to node 1."""
    resource.secondary(lab[0])
    resource.primary(lab[1])


def disconnect_write_reconnect(lab, resource):
    """Node 2 misses writes of node 1, and gets them from node 0, then the word of node 1 that this is all."""
    for other in (lab[0], lab[1]):
        lab[2].sh(f"drbdadm disconnect {peer(resource, other)}")
    write(lab[1], range(200, 1201, 200))
    lab[2].sh(f"drbdadm connect {peer(resource, lab[0])}")
    wait_view(resource, lab[2], lambda seen: seen[1] == ["Inconsistent"] and
              seen[2][lab[0].name][2] == ["Established"], "resync with node 0 has not ended")
    lab[2].sh(f"drbdadm connect {peer(resource, lab[1])}")
    established(resource, resource.members)
    disks(resource, lab[2], "UpToDate")


def partial_mesh(lab, resource):
    """Nodes 0 and 2 are not connected: node 1 passes transactions on."""
    lab[0].sh(f"drbdadm disconnect {peer(resource, lab[2])}")
    resource.secondary(lab[1])
    resource.primary(lab[0])
    resource.secondary(lab[0])
    lab[0].sh(f"drbdadm connect {peer(resource, lab[2])}")
    established(resource, resource.members)


def detach_attach_down(lab, resource):
    """A disk goes and comes back, then its node leaves."""
    lab[2].sh(f"drbdadm detach {resource.name}")
    lab[2].sh(f"drbdadm attach {resource.name}")
    disks(resource, lab[2], "UpToDate")
    resource.down([lab[2]])


def diskless_client(lab, resource):
    """Node 2 has no disk: what it writes and reads goes to and comes from both of the others."""
    resource.secondary(lab[0])
    resource.primary(lab[2])
    write(lab[2], range(100, 401, 100))
    lab[2].sh(f"dd if={resource.device} of=/dev/null bs=4k count=3 iflag=direct status=none")
    resource.secondary(lab[2])


def plain_bitmap(lab, resource):
    """Node 1 misses writes; bitmaps are exchanged without compression."""
    resource.primary(lab[0])
    for other in (lab[0], lab[2]):
        lab[1].sh(f"drbdadm disconnect {peer(resource, other)}")
    write(lab[0], range(100, 401, 100))
    for other in (lab[0], lab[2]):
        lab[1].sh(f"drbdadm connect {peer(resource, other)}")
        disks(resource, lab[1], "UpToDate")
    established(resource, resource.members)


def promotion_refused(lab, resource):
    """There is a Primary already. Then its peer leaves it, and comes back."""
    assert lab[1].run(f"drbdadm primary {resource.name}").rc
    lab[1].sh(f"drbdadm disconnect {peer(resource, lab[0])}")
    lab[1].sh(f"drbdadm connect {peer(resource, lab[0])}")
    established(resource, resource.members)


def writes_a(lab, resource):
    """Small writes, and zeroes that have to stay allocated."""
    write(lab[0], range(100, 401, 100))
    lab[0].sh(f"blkdiscard -z -o {2 * MIB} -l 64K {resource.device}")


def writes_b(lab, resource):
    """Small writes."""
    write(lab[0], range(100, 401, 100))


def detach_primary(lab, resource):
    """A Primary loses one peer, then its disk, and gets both back."""
    for other in (lab[0], lab[2]):
        lab[1].sh(f"drbdadm disconnect {peer(resource, other)}")
    write(lab[0], range(100, 401, 100))
    lab[0].sh(f"drbdadm detach --force {resource.name}")
    lab[0].sh(f"dd if={resource.device} of=/dev/null bs=4k count=1 iflag=direct status=none")
    lab[0].sh(f"drbdadm attach {resource.name}")
    disks(resource, lab[0], "UpToDate")
    lab[1].sh(f"drbdadm connect {resource.name}")
    established(resource, resource.members)
    disks(resource, lab[1], "UpToDate")
    # Blocks that node 1 got from node 2 may still have bits here. They are compared after a pause on the wire.
    for node in lab:
        wait_clean(resource, node)


class OneDiskless(Resource):
    """Node 2 has no disk."""

    def config(self):
        """As always, but for the volume of node 2."""
        text = super().config()
        head, tail = text.split("on node2 {")
        return head + "on node2 {" + re.sub(r"disk \S+; meta-disk \S+;", "disk none;", tail)


def make(cluster, kind=Resource, size=16, **sections):
    """Three nodes with fresh metadata, as in the recordings; `size` of their disks is in MiB."""
    lab = cluster(3, engine="9", disks=DISKS)
    lab.all(f"truncate -s {size * MIB} /run/disk && losetup /dev/loop0 /run/disk")
    # On a busy host a ping can take longer than the default of 0.5 s, and peers tell that they have reconnected.
    sections["net"] = {"ping-timeout": "30", "socket-check-timeout": "5", **sections["net"]}
    resource = kind(lab, options=sections, volumes=((0, "/dev/loop0"),))
    resource.install()
    nodes = lab.nodes[:2] if kind is OneDiskless else lab.nodes
    lab.parallel(lambda node: node.sh(f"drbdadm --force create-md --max-peers=7 {resource.name}"), nodes)
    return lab, resource


def begin(lab, resource, diskful):
    """All disks equal, node 0 Primary."""
    resource.up()
    established(resource, resource.members)
    lab[0].sh(f"drbdadm -- --clear-bitmap new-current-uuid {resource.name}/0")
    for node in diskful:
        disks(resource, node, "UpToDate")
    resource.primary(lab[0])
    Player(lab, resource).settle()      # the others tell each other of it, and that is not part of what follows


def test_life_of_a_resource(cluster):
    """Connect, promote, write, demote, disconnect, resync, partial mesh, detach, down."""
    lab, resource = make(cluster, options={"quorum": "majority", "on-no-quorum": "io-error",
                                         "auto-promote": "no"},
                         net={"protocol": "C", "verify-alg": "crc32c", "csums-alg": "crc32c"})
    player = Player(lab, resource)
    player.play("connect-3nodes-just-created", up_one_by_one)
    player.play("skip-initial-sync-force-primary", skip_initial_sync, CLEARED)
    player.play("writes-protocol-c", writes)
    player.play("demote-promote-other", demote_promote_other, SETTLED)
    # The recorded node 2 got a block from node 1, too. Here it has all when it connects to that one.
    player.play("disconnect-write-reconnect-resync", disconnect_write_reconnect, (*SOURCES, *COUNTED),
                only=r"n0|n\d->n0|n\d->n\d . 1")
    player.play("partial-mesh-2pc-forwarding", partial_mesh)
    player.play("detach-attach-down", detach_attach_down)
    resource.down()
    player.finish()


def test_diskless_client(cluster):
    """A client without a disk, digests of data, bitmaps without compression."""
    lab, resource = make(cluster, OneDiskless, options={"auto-promote": "no"},
                         net={"protocol": "C", "verify-alg": "sha1", "data-integrity-alg": "crc32c",
                              "use-rle": "no"})
    begin(lab, resource, lab.nodes[:2])
    player = Player(lab, resource)
    player.play("diskless-node-remote-read-write-integrity", diskless_client, SETTLED)
    player.play("plain-bitmap-exchange", plain_bitmap, (*IN_VAIN, *NO_DISK, *COUNTED))
    player.play("promote-refused-and-forced-disconnect", promotion_refused, (*IN_VAIN, *DEMOTED, *FORESEEN))
    resource.down()
    player.finish()


@pytest.mark.parametrize("protocol", ["a", "b"])
def test_other_protocols(cluster, protocol):
    """Writes that are confirmed later, or not one by one."""
    lab, resource = make(cluster, options={"auto-promote": "no"},
                         net={"protocol": protocol.upper(), "verify-alg": "sha1"})
    begin(lab, resource, lab.nodes)
    player = Player(lab, resource)
    player.play(f"writes-protocol-{protocol}", {"a": writes_a, "b": writes_b}[protocol])
    resource.down()
    player.finish()


@long
def test_online_verify(cluster):
    """Node 1 compares all blocks with node 0; node 2 is only asked whether it may."""
    lab, resource = make(cluster, options={"auto-promote": "no"}, net={"protocol": "C", "verify-alg": "crc32c"}, disk=FAST)
    resource.up()
    established(resource, resource.members)
    lab[0].sh(f"drbdadm -- --clear-bitmap new-current-uuid {resource.name}/0")
    in_sync(lab, resource)
    player = Player(lab, resource)
    player.settle()
    player.play("online-verify", lambda *_: verify(resource, lab[1], lab[0]))
    resource.down()
    player.finish()


def test_primary_without_disk(cluster):
    """A Primary goes on without its own disk, and begins a new generation."""
    lab, resource = make(cluster, size=14, options={"auto-promote": "no"}, net={"protocol": "C"})
    begin(lab, resource, lab.nodes)
    player = Player(lab, resource)
    # Node 1 gets from each of the others what the other one has not sent yet: that is up to their speed.
    player.play("detach-primary-new-uuid", detach_primary, DETACHED, only=r"n0->n2|n2->n0|n1->n\d . 1")
    resource.down()
    player.finish()


def write_and_die(lab, resource):
    """The Primary dies while it writes, and node 2 has got more of it than node 1."""
    before = int(lab[2].sh("cat /sys/block/loop0/stat").split()[4])     # the machine may have served other scenarios
    for offset in range(0, 4000, 500):
        lab[0].spawn(f"while :; do dd if=/dev/urandom of={resource.device} bs=4k count=500 seek={offset} "
                     "oflag=direct conv=notrunc status=none; done")
    lab[2].wait_until(f"read -r _ _ _ _ writes _ < /sys/block/loop0/stat; [ $writes -gt {before + 500} ]")
    lab.cut(0, 1)
    # What was on its way may still have got to node 1. This one has not.
    lab[0].spawn(f"dd if=/dev/urandom of={resource.device} bs=4k count=1 seek=4050 oflag=direct conv=notrunc")
    lab[2].wait_until("dd if=/dev/loop0 bs=4k count=1 skip=4050 iflag=direct status=none | tr -d '\\0' | grep -q .")
    lab[0].kill()
    others = lab.nodes[1:]
    for node in others:
        wait_view(resource, node, lambda seen: seen[2][lab[0].name][0] != "Connected", "still connected")
    lab[1].wait_until("dmesg | grep -q 'SyncTarget -> Established'")
    for node in others:
        disks(resource, node, "UpToDate")


def test_survivors(cluster):
    """After the loss of a Primary its peers have the same data."""
    lab, resource = make(cluster, options={"auto-promote": "no"}, net={"protocol": "B", "verify-alg": "sha1"})
    begin(lab, resource, lab.nodes)
    player = Player(lab, resource)
    # There are as many empty transactions as it takes.
    player.play("primary-crash-reconciliation", write_and_die, SURVIVED, only=r"n1->n2|n2->n1", without="P_TWOPC_")
    resource.down(lab.nodes[1:])
    player.finish()


def test_comparison_sees_differences():
    """Of two conversations, one is not the other; each is itself."""
    first, second = (read(next(TRACES.glob(f"v9-writes-protocol-{p}.pcap"))) for p in "bc")
    assert not compare(first, first)
    found = [str(d) for d in compare(first, second)]
    assert any("dp_flags is RW_SYNC|SEND_WRITE_ACK" in text for text in found)
    assert any("missing: P_RECV_ACK" in text for text in found)
    assert not unexplained(compare(first, second), [Known("", "anything goes")])
