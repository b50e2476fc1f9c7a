"""Quorum after departures that were agreed on, and a Primary that comes back to a cluster that went on without it."""

import itertools
import json

import pytest
from conftest import DISKS
from test_control_plane import NET, disks, finish, long, start_fresh, view, wait_view
from test_provisioning import all_up_to_date
from test_replication import FAST
from test_resize import bring_up as bring_up_on_mapper

from drbdlab import MIB, Resource
from drbdlab.workload import AckedWriter, Fio

SUSPEND = {"on-no-quorum": "suspend-io", "on-no-data-accessible": "suspend-io"}
FORCE = {**SUSPEND, "on-suspended-primary-outdated": "force-secondary"}


def quorate_cluster(cluster, nodes=3, diskless=(), options=None, net=None):
    """A resource with quorum majority, UpToDate everywhere; returns its members with a backing device, too."""
    lab = cluster(nodes, engine="9", disks=DISKS)
    resource = Resource(lab, diskless=[lab[number] for number in diskless], options={
        "options": {"auto-promote": "no", "quorum": "majority", **(options or {})},
        "net": {**NET, **(net or {})}, "disk": FAST})
    diskful = [node for node in lab if node not in resource.diskless]
    start_fresh(resource, diskful)
    diskful[0].sh(f"drbdadm -- --clear-bitmap new-current-uuid {resource.name}/0")
    all_up_to_date(resource, diskful)
    return lab, resource, diskful


def isolate(lab, resource, node):
    """Cut all links of a node, without waiting for ping-timeout. They stay cut, and both ends keep trying."""
    others = [other for other in lab if other is not node]
    for other in others:
        lab.cut(node.number, other.number)
    lab.parallel(lambda me: me.sh("; ".join(
        f"drbdsetup disconnect {resource.name} {peer.number} --force" for peer in (others if me is node else [node]))))
    return others


def rejoin(lab, resource, node, peers):
    """Heal the links between a node and some peers, and connect them."""
    for peer in peers:
        lab.heal(node.number, peer.number)
        peer.sh(f"drbdadm connect {resource.name}:{node.name}")
    node.sh("; ".join(f"drbdadm connect {resource.name}:{peer.name}" for peer in peers))


def start_writer(resource, node):
    """A writer that has completed its first write."""
    writer = AckedWriter(resource.device)
    writer.begin(node)
    assert any(writer.acknowledged for _ in node.polls(120, interval=0.2)), "nothing is written"
    return writer


def fail_over(cluster, old, new, *, diskless=(), written=True, **config):
    """Isolate a writing Primary, and promote another node."""
    lab, resource, diskful = quorate_cluster(cluster, diskless=diskless, **config)
    old, new = lab[old], lab[new]
    resource.primary(old)
    writer = start_writer(resource, old)
    others = isolate(lab, resource, old)
    for node in others:
        if node in diskful:
            disks(resource, node, "UpToDate")
    new.wait_until(f"drbdadm primary {resource.name}")
    data = Fio(resource.device, MIB, offset=2 * MIB)
    if written:
        data.write(new)
    assert writer.command.rc is None, "the writer was not suspended"
    return lab, resource, diskful, writer, data


def forced_cases():
    quick = [(2, 0, "retry-connect", (), True), (0, 1, "disconnect", (), True), (1, 0, "disconnect", (1,), True)]
    more = [(old, new, policy, diskless, True) for old, new in itertools.permutations(range(3), 2)
            for policy in ("retry-connect", "disconnect") for diskless in ((), (old,))]
    more += [(2, 0, "disconnect", (), False), (0, 2, "disconnect", (), False), (2, 0, "disconnect", (0,), True)]
    for case in quick + [case for case in more if case not in quick]:
        old, new, policy, diskless, written = case
        name = f"{old}to{new}-{policy}" + "".join(f"-diskless{n}" for n in diskless) + ("" if written else "-idle")
        yield pytest.param(*case, id=name, marks=() if case in quick else long)


@pytest.mark.parametrize("old, new, policy, diskless, written", forced_cases())
def test_force_secondary(cluster, old, new, policy, diskless, written):
    """The old Primary is demoted when it is back, its writer gets an error, and it gets the new data."""
    lab, resource, diskful, writer, data = fail_over(cluster, old, new, diskless=diskless, written=written,
                                                     options=FORCE, net={"rr-conflict": policy})
    old, new = lab[old], lab[new]
    rejoin(lab, resource, old, [node for node in lab if node is not old])
    wait_view(resource, old, lambda seen: seen[0] == "Secondary", "is not demoted")
    writer.command.wait(120)
    assert "Input/output error" in writer.command.err
    all_up_to_date(resource, diskful)
    assert view(resource, new)[0] == "Primary"
    resource.secondary(new)
    assert len(set(resource.data_checksums(nodes=diskful))) == 1
    resource.primary(old)
    writer.check(old)
    if written:
        data.verify(old)
    resource.secondary(old)
    finish(lab, resource)


def test_handshakes_back_off(cluster):
    """A conflict that only the administrator can resolve: handshakes get rare, and their log lines rarer."""
    lab, resource, diskful, writer, _ = fail_over(cluster, 2, 0, options=SUSPEND, net={"rr-conflict": "retry-connect"})
    old, peer = lab[2], lab[1]
    tracing = "/sys/kernel/tracing"
    begun = f"grep drbd_twopc_begin {tracing}/trace"
    peer.sh(f"echo > {tracing}/trace; echo 1 > {tracing}/events/drbd/drbd_twopc_begin/enable")
    try:
        lab.all("dmesg -C")
        rejoin(lab, resource, old, [peer])
        peer.wait_until(f"[ $({begun} | wc -l) -ge 14 ]")
        times = [float(line.split(": drbd_twopc_begin")[0].split()[-1]) for line in peer.sh(begun).splitlines()]
    finally:
        peer.sh(f"echo 0 > {tracing}/events/drbd/drbd_twopc_begin/enable")
    assert times[-1] - times[-2] > 0.5, times       # load only makes it longer
    for node in old, peer:
        assert node.sh("dmesg").count(" by rule ") < 10
    assert view(resource, old)[0] == "Primary"
    old.sh(f"drbdsetup secondary {resource.name} --force")
    rejoin(lab, resource, old, [lab[0]])
    all_up_to_date(resource, diskful)
    resource.secondary(lab[0])
    finish(lab, resource)


def has_quorum(resource, node):
    """Whether the first volume has quorum."""
    return json.loads(node.sh(f"drbdsetup status {resource.name} --json"))[0]["devices"][0]["quorum"]


@pytest.mark.parametrize("nodes, diskless, steps, quorate", [
    pytest.param(3, [2], "01 20 21", [1], id="tiebreaker-leaves-last"),
    pytest.param(3, [0], "21 02 01", [1], id="tiebreaker-with-lowest-id", marks=long),
    pytest.param(3, [2], "01 02 12", [1], id="tiebreaker-is-left", marks=long),
    pytest.param(3, [2], "20 21 01", [1], id="tiebreaker-leaves-first", marks=long),
    pytest.param(3, [2], "21 01", [0, 2], id="voter-leaves-with-the-tiebreaker"),
    pytest.param(2, [], "10", [0], id="two-nodes", marks=long),
    pytest.param(3, [], "01 02 12", [], id="one-of-three", marks=long)])
def test_departures(cluster, nodes, diskless, steps, quorate):
    """After disconnects in order ("ab": a disconnects from b), at most one partition has quorum, and can write."""
    lab, resource, _ = quorate_cluster(cluster, nodes, diskless, {"on-no-quorum": "io-error"})
    for step in steps.split():
        node, peer = (lab[int(digit)] for digit in step)
        node.sh(f"drbdadm disconnect {resource.name}:{peer.name}")
        wait_view(resource, peer, lambda seen, p=node.name: seen[2][p][0] == "Connecting", "is still connected")
    assert [node.number for node in lab if has_quorum(resource, node)] == quorate
    for number in quorate[:1]:
        resource.primary(lab[number])
        Fio(resource.device, MIB).write(lab[number])
        resource.secondary(lab[number])
    finish(lab, resource)


def test_force_after_restart(cluster):
    """The only node that comes back from a shutdown of the cluster is promoted by force, and the others follow it later."""
    lab, resource, _ = quorate_cluster(cluster, options={"on-no-quorum": "io-error"})
    for node in lab:
        node.sh(f"drbdadm down {resource.name}")
    lab[0].sh(f"drbdadm up {resource.name}")
    assert lab[0].run(f"drbdadm primary {resource.name}").rc
    lab[0].sh(f"drbdadm primary --force {resource.name}")
    Fio(resource.device, MIB).write(lab[0])
    resource.secondary(lab[0])
    for node in lab[1], lab[2]:
        node.sh(f"drbdadm up {resource.name}")
    all_up_to_date(resource, resource.members)
    finish(lab, resource)


def test_detached_voter(cluster):
    """A node that has lost its disk gives quorum back to the Primary, but none to a node that has missed writes."""
    lab, resource, _ = quorate_cluster(cluster, options={"on-no-quorum": "io-error"})
    primary, voter, stale = lab
    stale.sh(f"drbdadm down {resource.name}")
    resource.primary(primary)
    Fio(resource.device, MIB).write(primary)
    voter.sh(f"drbdadm detach {resource.name}")
    for other in voter, stale:
        lab.cut(primary.number, other.number)
    voter.sh(f"drbdsetup disconnect {resource.name} {primary.number} --force")
    primary.sh(f"drbdsetup disconnect {resource.name} {voter.number} --force")
    stale.sh(f"drbdadm up {resource.name}")
    wait_view(resource, stale, lambda seen: seen[2][voter.name][0] == "Connected", "does not connect")
    assert not has_quorum(resource, stale) and not has_quorum(resource, primary)
    rejoin(lab, resource, primary, [voter])
    primary.wait_until(f"drbdsetup status {resource.name} --verbose | grep -q quorum:yes")
    resource.secondary(primary)
    finish(lab, resource)


def test_restarted_voter(cluster):
    """A sync target votes for a write that only the Primary stores. After a restart, it gives no quorum to a disk that lacks it."""
    lab, resource, _ = quorate_cluster(cluster, options={"on-no-quorum": "io-error"})
    primary, voter, stale = lab
    isolate(lab, resource, stale)
    resource.primary(primary)
    voter.sh(f"drbdadm detach {resource.name}")
    primary.sh(f"drbdadm pause-sync {resource.name}:{voter.name}")
    data = Fio(resource.device, MIB)
    data.write(primary)
    voter.sh(f"drbdadm attach {resource.name}")
    wait_view(resource, voter, lambda seen: seen[2][primary.name][2] == ["PausedSyncT"], "is no sync target")
    lab.cut(primary.number, voter.number)
    primary.sh(f"drbdsetup disconnect {resource.name} {voter.number} --force")
    voter.sh(f"drbdsetup disconnect {resource.name} {primary.number} --force; drbdadm down {resource.name}")
    lab.heal(voter.number, stale.number)
    voter.sh(f"drbdadm up {resource.name}")
    stale.sh(f"drbdadm connect {resource.name}:{voter.name}")
    voter.wait_until(f"dmesg | grep -q 'not making up a quorum' || drbdsetup status {resource.name} --verbose | grep -q quorum:yes")
    assert stale.run(f"drbdadm primary {resource.name}").rc
    for peer in voter, stale:
        lab.heal(primary.number, peer.number)
    primary.sh(f"drbdadm resume-sync {resource.name}:{voter.name}; drbdadm connect {resource.name}")
    stale.sh(f"drbdadm connect {resource.name}:{primary.name}")
    all_up_to_date(resource, lab)
    resource.secondary(primary)
    resource.primary(stale)
    data.verify(stale)
    resource.secondary(stale)
    finish(lab, resource)


def test_voter_restarts_while_detached(cluster):
    """Likewise for a node that votes without its disk, and attaches it in the restart. The record has to pass through drbdmeta."""
    lab, resource, _ = quorate_cluster(cluster, options={"on-no-quorum": "io-error"})
    primary, voter, stale = lab
    voter.sh(f"drbdadm detach {resource.name}")
    isolate(lab, resource, stale)
    resource.primary(primary)
    data = Fio(resource.device, MIB)
    data.write(primary)
    isolate(lab, resource, primary)
    voter.sh(f"drbdadm down {resource.name}")
    lab.heal(voter.number, stale.number)
    voter.sh(f"dmesg -C; drbdadm up {resource.name}")
    stale.sh(f"drbdadm connect {resource.name}:{voter.name}")
    voter.wait_until(f"dmesg | grep -q 'waits for the other disks' || drbdsetup status {resource.name} --verbose | grep -q quorum:yes")
    assert stale.run(f"drbdadm primary {resource.name}").rc
    resource.secondary(primary)
    for peer in voter, stale:
        lab.heal(primary.number, peer.number)
    primary.sh(f"drbdadm connect {resource.name}")
    stale.sh(f"drbdadm connect {resource.name}:{primary.name}")
    all_up_to_date(resource, lab)
    resource.primary(stale)
    data.verify(stale)
    resource.secondary(stale)
    finish(lab, resource)


def test_diskless_follows_its_peer(cluster):
    """A diskless Primary with a single peer loses and regains quorum together with that peer."""
    lab, resource, _ = quorate_cluster(cluster, 3, [2], {"on-no-quorum": "io-error"})
    server, client = lab[0], lab[2]
    client.sh(f"drbdadm disconnect {resource.name}:{lab[1].name}")
    client.sh(f"drbdsetup resource-options {resource.name} --quorum=4")      # not by its own count
    resource.primary(client)
    for setting, wanted in ("4", "no"), ("majority", "yes"):
        server.sh(f"drbdsetup resource-options {resource.name} --quorum={setting}")
        client.wait_until(f"drbdsetup status {resource.name} --verbose | grep -q quorum:{wanted}")
    assert view(resource, client)[2][server.name][0] == "Connected"
    resource.secondary(client)
    finish(lab, resource)


@pytest.mark.parametrize("primary", [None, pytest.param(0, marks=long), 1])
def test_roles_without_volumes(cluster, primary):
    """Both ends know the peer's role, although no P_STATE is sent."""
    lab = cluster(2, engine="9", disks=DISKS)
    resource = Resource(lab)
    for node, peer in (lab[0], lab[1]), (lab[1], lab[0]):
        node.sh(f"modprobe drbd && drbdsetup new-resource r0 {node.number} && "
                f"drbdsetup new-peer r0 {peer.number} --_name={peer.name} --ping-timeout=100 --socket-check-timeout=10 && "
                f"drbdsetup new-path r0 {peer.number} {lab.address(node.number)}:7000 {lab.address(peer.number)}:7000")
        if node.number == primary:
            node.sh("drbdsetup primary r0")
        node.sh(f"drbdsetup connect r0 {peer.number}")
    for node, peer in (lab[0], lab[1]), (lab[1], lab[0]):
        seen = wait_view(resource, node, lambda seen, p=peer.name: seen[2][p][0] == "Connected", "does not connect")
        assert seen[2][peer.name][1] == ("Primary" if peer.number == primary else "Secondary")
    lab.all("drbdsetup down r0")


@pytest.mark.parametrize("command", ["disconnect $2 1 --force", pytest.param("detach 0", marks=long)],
                         ids=["disconnect", "detach"])
def test_io_error_helper_comes_first(cluster, command):
    """local-io-error can make a failed disk look like a crash. A command that waits for the peers to be told ends, too."""
    lab, resource = bring_up_on_mapper(cluster, nodes=2)
    node, peer = lab
    node.write_file("/run/helper", "#!/bin/sh\n[ $1 = local-io-error ] || exit 0\n"
                    f"sleep 1; drbdsetup {command}; touch /run/helper.done\n")     # as slow as drbdadm
    node.sh("chmod +x /run/helper; echo /run/helper > /sys/module/drbd/parameters/usermode_helper; "
            "drbdsetup disk-options 0 --on-io-error=call-local-io-error")
    resource.primary(node)
    writer = start_writer(resource, node)
    node.dm_behave("lower", "/dev/vda", "error")
    node.wait_until("test -e /run/helper.done")
    if "disconnect" in command:
        wait_view(resource, peer, lambda seen: seen[2][node.name][0] != "Connected", "is still connected")
        assert "pdsk( UpToDate -> DUnknown )" in peer.sh("dmesg")
    writer.stop()
    resource.secondary(node)
    finish(lab, resource)


def test_new_volume_fails_no_writes(cluster):
    """A volume that is added to a Primary has no quorum at first. That is no reason to fail writes to another."""
    lab, resource, _ = quorate_cluster(cluster, 2, options={"on-no-quorum": "io-error"})
    resource.primary(lab[0])
    lab[0].sh(f"drbdsetup new-minor {resource.name} 1 1")
    data = Fio(resource.device, MIB)
    data.write(lab[0])
    data.verify(lab[0])
    write = "dd if=/dev/zero bs=4k count=1 oflag=direct >&3"
    assert lab[0].sh(f"exec 3>{resource.device}; {write}; echo $?; exec 4>/dev/drbd1; {write}; echo $?; "
                     f"exec 4>&-; {write}; echo $?").split() == ["0", "1", "0"], "unless it is in use"
    lab[1].sh(f"drbdsetup disconnect {resource.name} 0 --force")
    wait_view(resource, lab[0], lambda seen: seen[2][lab[1].name][0] == "Connecting", "is still connected")
    assert lab[0].run(f"dd if=/dev/zero of={resource.device} bs=4k count=1 oflag=direct").rc
    finish(lab, resource)


def test_deleted_peer_is_no_voter(cluster):
    """A peer that does not exist is added to a Primary that is alone, and is deleted again."""
    lab, resource, _ = quorate_cluster(cluster, 3)
    node = lab[0]
    resource.primary(node)
    resource.down([lab[2]])
    resource.down([lab[1]])
    node.sh("drbdsetup del-peer r0 2 && drbdsetup forget-peer r0 2")  # frees a bitmap slot
    assert has_quorum(resource, node)
    node.sh(f"drbdsetup new-peer r0 5 --_name=new && drbdsetup new-path r0 5 {lab.address(0)}:7005 {lab.address(2)}:7005 && "
            "drbdsetup connect r0 5")
    assert not has_quorum(resource, node)
    node.sh("drbdsetup del-peer r0 5")
    assert has_quorum(resource, node)
    finish(lab, resource)


def test_write_after_forget_peer(cluster):
    """The forgotten disk lacks it, so the two must not have the same current UUID."""
    lab, resource, _ = quorate_cluster(cluster, 2, options={"quorum": "off"})
    resource.primary(lab[0])
    Fio(resource.device, MIB).write(lab[0])
    resource.down([lab[1]])
    lab[0].sh("drbdsetup del-peer r0 1 && drbdsetup forget-peer r0 1")
    Fio(resource.device, MIB).write(lab[0])
    resource.down()
    first, second = (int(out[:16], 16) | 1 for out in lab.all("drbdadm get-gi r0"))
    assert first != second
    lab.all("modprobe -r drbd")


def test_deleted_volume_suspends_no_longer(cluster):
    """A volume is added on the Primary alone, which suspends all I/O, and is removed again."""
    lab, resource, _ = quorate_cluster(cluster, 2, options={"on-no-quorum": "suspend-io"})
    resource.primary(lab[0])
    lab[0].sh(f"drbdsetup new-minor {resource.name} 1 1 && drbdsetup resource-options {resource.name}")
    assert "suspended:quorum" in lab[0].sh(f"drbdsetup events2 --now {resource.name}")
    lab[0].sh("drbdsetup del-minor 1")
    assert "suspended:quorum" not in lab[0].sh(f"drbdsetup events2 --now {resource.name}")
    Fio(resource.device, MIB).write(lab[0])
    finish(lab, resource)


def test_restarted_disk_refuses_an_overtaken_primary(cluster):
    """A disk that has left the new Primary stays Outdated when it comes up beside the old one, which is diskless."""
    lab, resource, diskful = quorate_cluster(cluster, 4, [3], SUSPEND)
    new, restarted, third, old = lab
    resource.primary(old)
    isolate(lab, resource, old)
    new.wait_until(f"drbdadm primary {resource.name}")
    restarted.sh(f"drbdadm down {resource.name}")
    for other in new, third:
        lab.cut(restarted.number, other.number)
    restarted.sh(f"drbdadm up {resource.name}")
    lab.heal(restarted.number, old.number)
    old.sh(f"drbdadm connect {resource.name}:{restarted.name}")
    state = f"drbdadm dstate {resource.name} | cut -d / -f 1"
    restarted.wait_until(f"dmesg | grep -q 'has been overtaken' || {state} | grep -qx UpToDate")
    assert restarted.run(f"{state} | grep -qx Outdated").rc == 0
    resource.secondary(old)
    for other in new, third:
        lab.heal(restarted.number, other.number)
    rejoin(lab, resource, old, [new, third])
    all_up_to_date(resource, diskful)
    resource.secondary(new)
    finish(lab, resource)


@pytest.mark.parametrize("through", ["tiebreaker", "voter"])
def test_voter_returns_over_one_link(cluster, through):
    """A voter that was discounted connects to one node, and the cluster splits again. Only one side may keep quorum."""
    lab, resource, _ = quorate_cluster(cluster, 3, [2], {"on-no-quorum": "io-error"})
    stayed, returned, tiebreaker = lab
    isolate(lab, resource, returned)
    members = f"/sys/kernel/debug/drbd/resources/{resource.name}/members"
    stayed.wait_until(f"grep -qx '0x0*5' {members}")
    returned.wait_until(f"grep -qx '0x0*2' {members}")
    peer = tiebreaker if through == "tiebreaker" else stayed
    rejoin(lab, resource, returned, [peer])
    for node, other in (returned, peer), (peer, returned):
        wait_view(resource, node, lambda seen, p=other.name: seen[2][p][0] == "Connected", "does not connect")
    if through == "tiebreaker":
        stayed.sh(f"drbdsetup disconnect {resource.name} {tiebreaker.number} --force")
        left, quorate = tiebreaker, []
    else:
        returned.wait_until(f"drbdsetup status {resource.name} --verbose | grep -q quorum:yes")
        stayed.sh(f"drbdadm disconnect {resource.name}:{returned.name}")
        left, quorate = returned, [0, 2]
    wait_view(resource, left, lambda seen: seen[2][stayed.name][0] == "Connecting", "is still connected")
    assert [node.number for node in lab if has_quorum(resource, node)] == quorate
    finish(lab, resource)
