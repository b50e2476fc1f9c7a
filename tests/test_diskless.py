"""A diskless node tells new data from old by UUIDs alone, and its writes outlive the loss of every peer."""

import itertools

import pytest
from conftest import DISKS
from test_control_plane import NET, disks, established, finish, generations, long, start_fresh, view, wait_view
from test_data_plane import FAST, in_sync
from test_lost_primary import NET as IMPATIENT
from test_verify import damage

from drbdlab import Resource
from drbdlab.workload import AckedWriter


def start(cluster, nodes, diskless, *, options=None, net=None):
    """All are connected, and the backing devices are UpToDate. `diskless` has node numbers."""
    lab = cluster(nodes, engine="9", disks=DISKS)
    resource = Resource(lab, diskless=[lab[number] for number in diskless], options={
        "options": {"auto-promote": "no", **(options or {})}, "net": {**NET, **(net or {})}, "disk": FAST})
    diskful = [node for node in lab if node not in resource.diskless]
    start_fresh(resource, diskful)
    diskful[0].sh("drbdadm -- --clear-bitmap new-current-uuid r0/0")
    for node, peer in itertools.product(lab, diskful):
        if node is not peer:
            sees(resource, node, peer, "UpToDate")
    return lab, resource


def sees(resource, node, peer, *states):
    """Wait until a node is Established with a peer, and takes its disk to be in one of these states."""
    wait_view(resource, node, lambda seen: seen[2][peer.name][2] == ["Established"] and
              seen[2][peer.name][3][0] in states, f"does not see {peer.name} as {states}")


def lost(resource, node, *peers):
    """Wait until a node is not connected to these peers."""
    wait_view(resource, node, lambda seen: all(seen[2][peer.name][0] in ("Connecting", "StandAlone") for peer in peers),
              "still connected")


def isolate(resource, node):
    """Disconnect a node. Its peers do not wait for it either, so that each link can be connected on its own."""
    node.sh("drbdadm disconnect r0")
    for peer in resource.members:
        if peer is not node and view(resource, peer):
            peer.sh(f"drbdadm disconnect r0:{node.name}")
            wait_view(resource, peer, lambda seen: seen[2][node.name][0] == "StandAlone", "not StandAlone")
            wait_view(resource, node, lambda seen, p=peer.name: seen[2][p][0] == "StandAlone", "not StandAlone")


def connect(resource, one, other):
    """Connect two nodes that are StandAlone."""
    for node, peer in (one, other), (other, one):
        node.sh(f"drbdadm connect r0:{peer.name}")
    established(resource, [one, other], [one, other])


def write(resource, node, text, block=0):
    """Promote, write a line to a block, demote."""
    resource.primary(node)
    node.sh(f"echo {text} | dd of=/dev/drbd0 bs=4k seek={block} conv=sync,fsync oflag=direct")
    resource.secondary(node)


def reads(node):
    """The lines that four reads of block 0 return; a diskless node asks its peers in turn."""
    return set(node.sh("for i in 1 2 3 4; do dd if=/dev/drbd0 bs=4k count=1 iflag=direct status=none | tr -d '\\0'; done")
               .split())


def end_identical(lab, resource, *diskful):
    """The backing devices get UpToDate, with the same data."""
    in_sync(lab, resource, diskful)
    assert not resource.differences(diskful)
    finish(lab, resource)


def two_generations(cluster, old, client, new):
    """Nothing is connected, and `old` lacks a write that the diskless node has made on `new`."""
    lab, resource = start(cluster, 3, [client])
    old, client, new = lab[old], lab[client], lab[new]
    write(resource, client, "old")
    isolate(resource, old)
    write(resource, client, "new")
    isolate(resource, new)
    return lab, resource, old, client, new


def restart(resource, node):
    """down and up, without connections."""
    resource.down([node])
    resource.up([node])
    isolate(resource, node)


@pytest.mark.parametrize("ids, order, restarted", [
    pytest.param((0, 1, 2), "old new", "client", id="old-first"),
    pytest.param((2, 0, 1), "new old", "client old", id="new-first"),
    pytest.param((1, 2, 0), "old new", "", id="client-remembers"),
    pytest.param((2, 1, 0), "old new", "client old new", id="old-first-all-restarted", marks=long),
    pytest.param((0, 2, 1), "new old", "client", id="new-first-old-initiates", marks=long)])
def test_between_two_generations(cluster, ids, order, restarted):
    """The older disk gets Outdated, is not read from, and is resynced when it meets the newer one."""
    lab, resource, old, client, new = two_generations(cluster, *ids)
    nodes = {"old": old, "client": client, "new": new}
    for name in restarted.split():
        restart(resource, nodes[name])
    for name in order.split():
        connect(resource, client, nodes[name])
    disks(resource, old, "Outdated")
    sees(resource, client, old, "Outdated")
    sees(resource, client, new, "UpToDate")
    resource.primary(client)
    assert reads(client) == {"new"}
    resource.secondary(client)
    write(resource, client, "more", block=1)
    connect(resource, old, new)
    sees(resource, client, old, "UpToDate")
    end_identical(lab, resource, old, new)
    assert old.disks[0].path.read_bytes()[:3] == b"new"


def test_only_peer_is_resynced(cluster):
    """The diskless node follows its only peer to a newer generation, which that gets from a third node."""
    lab, resource, old, client, new = two_generations(cluster, 0, 1, 2)
    restart(resource, client)
    connect(resource, client, old)
    connect(resource, old, new)
    in_sync(lab, resource, [old, new])
    sees(resource, client, old, "UpToDate")
    resource.primary(client)
    assert reads(client) == {"new"}
    resource.secondary(client)
    finish(lab, resource)


@pytest.mark.parametrize("nodes, diskless", [
    pytest.param(3, (1, 2), id="diskless"),
    pytest.param(3, (1,), id="diskful", marks=long),
    pytest.param(4, (1, 2), id="diskless-two-disks", marks=long)])
def test_one_uuid_for_an_absent_node(cluster, nodes, diskless):
    """One new current UUID each time that node 2 leaves, however often the diskless node is promoted and writes."""
    lab, resource = start(cluster, nodes, diskless)
    for _ in range(2):
        before = generations(resource, lab[0])
        resource.down([lab[2]])
        write(resource, lab[1], "one")
        first = generations(resource, lab[0])
        assert first != before
        write(resource, lab[1], "two")
        assert generations(resource, lab[0]) == first
        resource.up([lab[2]])
        established(resource, resource.members)
        if 2 not in diskless:
            sees(resource, lab[1], lab[2], "UpToDate")
    end_identical(lab, resource, *[node for node in lab if node not in resource.diskless])


def progress(writer, node, blocks=20):
    """Wait until so many more writes were acknowledged; none may fail."""
    until = writer.acknowledged + blocks
    for _ in node.polls(300):
        assert not writer.command.done.is_set(), f"the writer has ended: {writer.command.err}"
        if writer.acknowledged >= until:
            return
    raise AssertionError("the writer does not get on")


@pytest.mark.parametrize("client, apart", [
    pytest.param(2, False, id="disks-connected"),
    pytest.param(0, True, id="disks-apart", marks=long),
    pytest.param(0, False, id="disks-connected-client-initiates", marks=long),
    pytest.param(2, True, id="disks-apart-disks-initiate", marks=long)])
def test_last_peer_is_lost_and_another_returns(cluster, client, apart):
    """With suspend-io, a write that was sent only to the peer that was lost last goes to the one that is back."""
    lab, resource = start(cluster, 3, [client], options={"on-no-data-accessible": "suspend-io"}, net=IMPATIENT)
    client = lab[client]
    first, last = (node for node in lab if node is not client)
    resource.primary(client)
    writer = AckedWriter(resource.device)
    writer.begin(client)
    progress(writer, client)
    if apart:
        lab.cut(first.number, last.number)
    lab.cut(client.number, first.number)
    lost(resource, client, first)
    progress(writer, client)
    lab.cut(client.number, last.number)
    lost(resource, client, last)
    lost(resource, first, client)
    lab.heal(client.number, first.number)
    if apart:   # it lacks writes until it has met the other disk
        sees(resource, client, first, "Outdated", "Consistent")
        lab.heal(first.number, last.number)
    progress(writer, client)
    writer.stop()
    writer.check(client)
    lab.heal(client.number, last.number)
    established(resource, resource.members)
    resource.secondary(client)
    end_identical(lab, resource, first, last)


@pytest.mark.parametrize("ids, written", [
    pytest.param((0, 1, 2), False, id="same-uuid"),
    pytest.param((2, 0, 1), False, id="same-uuid-server-initiates", marks=long),
    pytest.param((0, 1, 2), True, id="written", marks=long)])
def test_crashed_primary_returns_behind_a_diskless_one(cluster, ids, written):
    """It had lost quorum, reaches only the disk that the new, diskless Primary uses, and is resynced from there."""
    lab, resource = start(cluster, 3, ids[2:], net=IMPATIENT, options={"quorum": "majority"})
    crashed, server, client = (lab[number] for number in ids)
    resource.primary(crashed)
    crashed.sh("echo old | dd of=/dev/drbd0 bs=4k conv=sync,fsync oflag=direct")
    block = server.disks[0].path.read_bytes()[4096:8192]
    for node in server, client:
        lab.cut(crashed.number, node.number)
    lost(resource, crashed, server, client)
    damage(crashed, [1])    # a last write, which no peer gets
    crashed.kill()
    for node in server, client:
        lost(resource, node, crashed)
    sees(resource, client, server, "UpToDate")
    resource.primary(client)
    writer = AckedWriter(resource.device, start=1 << 20)
    if written:
        writer.begin(client)
        progress(writer, client)
    lab.heal(crashed.number, server.number)
    crashed.start()
    resource.install([crashed])
    resource.up([crashed])
    sees(resource, server, crashed, "Inconsistent", "Outdated")     # it cannot be UpToDate out of the Primary's reach
    assert 1 not in resource.differences([crashed, server])
    assert view(resource, server)[1] == ["UpToDate"]
    lab.heal(crashed.number, client.number)
    established(resource, resource.members)
    if written:
        progress(writer, client)
        writer.stop()
    resource.secondary(client)
    end_identical(lab, resource, crashed, server)
    assert server.disks[0].path.read_bytes()[4096:8192] == block


@long
@pytest.mark.parametrize("ids", [pytest.param((0, 1, 2), id="client-last"), pytest.param((2, 1, 0), id="client-first")])
def test_crashed_primary_returns_without_quorum_rules(cluster, ids):
    """With default options, too, it is resynced from the disk that the diskless Primary uses, after few handshakes."""
    lab, resource = start(cluster, 3, ids[2:], net=IMPATIENT)
    crashed, server, client = (lab[number] for number in ids)
    resource.primary(crashed)
    crashed.sh("echo old | dd of=/dev/drbd0 bs=4k conv=sync,fsync oflag=direct")
    damage(crashed, [1])    # a last write, which no peer gets
    crashed.kill()
    lab.cut(crashed.number, client.number)
    for node in server, client:
        lost(resource, node, crashed)
    client.wait_until("drbdadm primary r0")
    client.sh("echo new | dd of=/dev/drbd0 bs=4k conv=sync,fsync oflag=direct")
    server.sh("dmesg -C")
    crashed.start()
    resource.install([crashed])
    resource.up([crashed])
    server.wait_until("dmesg | grep 'resync done as source'")
    assert not resource.differences([crashed, server])
    assert server.sh("dmesg").count(" by rule ") < 10
    lab.heal(crashed.number, client.number)
    established(resource, resource.members)
    resource.secondary(client)
    end_identical(lab, resource, crashed, server)
    assert crashed.disks[0].path.read_bytes()[:3] == b"new"


def test_refused_attach_keeps_connections(cluster):
    """A diskless Primary is given a disk before its peer is configured for that. It can go on, and try again."""
    lab, resource = start(cluster, 2, [0])
    resource.primary(lab[0])
    resource.diskless.clear()
    resource.install()
    resource.create_md([lab[0]])
    assert "refused by peer" in lab[0].run("drbdadm adjust r0").err
    disks(resource, lab[0], "Diskless")
    write(resource, lab[0], "new")
    assert view(resource, lab[1])[2][lab[0].name][0] == "Connected"
    for node in lab[1], lab[0]:
        node.sh("drbdadm adjust r0")
    end_identical(lab, resource, *lab)


@pytest.mark.parametrize("client, replaced, old", [(0, 1, 2), pytest.param(2, 1, 0, marks=long)])
def test_only_disk_with_the_exposed_uuid_is_replaced(cluster, client, replaced, old):
    """A diskless Secondary refuses older data until all disks have it. Then it needs no restart."""
    lab, resource = start(cluster, 3, [client])
    client, replaced, old = lab[client], lab[replaced], lab[old]
    write(resource, replaced, "old")
    isolate(resource, old)
    write(resource, replaced, "lost")
    isolate(resource, replaced)
    resource.down([replaced])
    resource.create_md([replaced])
    resource.up([replaced])
    isolate(resource, replaced)
    connect(resource, client, replaced)
    for node, peer in (client, old), (old, client):
        node.sh(f"drbdadm connect r0:{peer.name}")
    client.wait_until("dmesg | grep 'but we need'")
    isolate(resource, old)
    connect(resource, old, replaced)
    sees(resource, client, replaced, "UpToDate")
    assert "no disk has exposed UUID" in client.sh("dmesg")
    connect(resource, client, old)
    resource.primary(client)
    assert reads(client) == {"old"}
    resource.secondary(client)
    end_identical(lab, resource, old, replaced)
