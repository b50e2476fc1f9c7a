"""Nodes that were Primary without each other: nobody loses data without being told whose it is.

And a Primary that has no data at hand for a while.
"""

import pytest
from test_control_plane import bring_up, disks, finish, long, skip_initial_sync, view, wait_view
from test_data_plane import in_sync

HELPER = """#!/bin/bash
echo "$1" >> /run/helper.log
"""
MEMBERS = 2


def prepare(cluster, **kwargs):
    """Two nodes with the same data, and a helper that writes down what it was called for."""
    lab, resource = bring_up(cluster, MEMBERS, **kwargs)
    for node in lab:
        node.write_file("/run/helper", HELPER)
        node.sh("chmod +x /run/helper; echo /run/helper > /sys/module/drbd/parameters/usermode_helper")
    skip_initial_sync(lab, resource)
    return lab, resource


def calls(node):
    """What the helper was called for since the last time."""
    text = node.sh("touch /run/helper.log; cat /run/helper.log; : > /run/helper.log")
    return [event for event in text.split() if event not in ("disconnected", "before-resync-target",
                                                             "before-resync-source", "after-resync-target")]


def diverge(lab, resource, blocks, primaries=()):
    """Cut the link, let each node write so many blocks; returns checksums of the disks.

    primaries: who remains Primary.
    """
    lab.cut(0, 1)
    for node in lab:
        wait_view(resource, node, lambda seen: all(peer[0] != "Connected" for peer in seen[2].values()),
                  "still connected")
        resource.primary(node)
        node.sh(f"dd if=/dev/urandom of={resource.device} bs=4k count={blocks[node.number]} oflag=direct")
        if node not in primaries:
            resource.secondary(node)
        calls(node)
    return [resource.data_checksums(nodes=[node])[0] for node in lab]


def diverge_at_once(lab, resource, promote):
    """Disconnect, promote both nodes by a command, and let the first write more; returns checksums of the disks."""
    lab.all(f"drbdadm disconnect {resource.name}")
    for node, blocks in zip(lab, (9, 3)):
        resource.wait(node, cstate="StandAlone")
        node.sh(f"{promote} && dd if=/dev/urandom of={resource.device} bs=4k count={blocks} oflag=direct")
    return resource.data_checksums()


def connect(lab, resource, options):
    """Change net options on both nodes, and connect them."""
    for node in lab:
        node.sh(f"drbdsetup net-options {resource.name} {1 - node.number} {options}")
    lab.all(f"drbdadm connect {resource.name}")


def follows(lab, resource, winner, before):
    """Both get the data of one, and nobody had to be asked."""
    in_sync(lab, resource)
    assert resource.data_checksums() == [before[winner]] * MEMBERS
    for node in lab:
        assert set(calls(node)) == {"initial-split-brain"}, node.name
        victim = "the peer" if node.number == winner else "this node"
        assert node.sh("dmesg | grep 'split brain, ' | tail -n 1").strip().endswith(f"discarding the changes of {victim}"), node.name


def standalone(lab, resource, before, events):
    """They do not connect, nothing has changed, and whoever has to decide is told why."""
    for node in lab:
        wait_view(resource, node, lambda seen: all(peer[0] == "StandAlone" for peer in seen[2].values()),
                  "split brain, but not StandAlone")
    for node, wanted in zip(lab, events):
        assert set(calls(node)) == {"initial-split-brain", *wanted}, node.name
    assert resource.data_checksums() == before, "data has changed"


def discard(lab, resource, victim):
    """What an administrator does about it."""
    victim.sh(f"drbdadm connect --discard-my-data {resource.name}")
    lab[1 - victim.number].sh(f"drbdadm connect {resource.name}")


def test_split_brain_by_hand(cluster):
    """Without a policy, the administrator decides, one way and the other."""
    lab, resource = prepare(cluster)
    for winner in lab:
        before = diverge(lab, resource, (3, 5))
        assert before[0] != before[1]
        lab.heal(0, 1)
        standalone(lab, resource, before, [["split-brain"]] * MEMBERS)
        discard(lab, resource, lab[1 - winner.number])
        assert "; giving up" in lab[0].sh("dmesg")
        follows(lab, resource, winner.number, before)
    finish(lab, resource)


@long
def test_slow_helper_on_one_node(cluster):
    """A vote that takes longer than ten times ping-timeout does not end the handshake."""
    lab, resource = prepare(cluster)
    before = diverge_at_once(lab, resource, f"drbdadm primary {resource.name}")
    for node in lab:
        resource.secondary(node)
        calls(node)
    lab[1].write_file("/run/helper", HELPER + '[ "$1" != initial-split-brain ] || sleep 16\n')
    lab[1].sh("chmod +x /run/helper")
    connect(lab, resource, "--ping-timeout=10 --after-sb-0pri=discard-least-changes")
    follows(lab, resource, 0, before)
    assert "NetworkFailure" not in lab[0].sh("dmesg")
    finish(lab, resource)


@pytest.mark.parametrize("victim", ["younger", pytest.param("older", marks=pytest.mark.long)])
def test_split_brain_policy_by_age(cluster, victim):
    """The older Primary is the one that had the role at the cut. The victim writes more, so a count would spare it."""
    lab, resource = prepare(cluster, net={"after-sb-0pri": f"discard-{victim}-primary"})
    for older in lab:
        winner = older.number if victim == "younger" else 1 - older.number
        resource.primary(older)
        before = diverge(lab, resource, {winner: 3, 1 - winner: 9})
        lab.heal(0, 1)
        follows(lab, resource, winner, before)


@long
def test_split_brain_policies(cluster):
    """Policies decide by who has changed less, and by who is Primary."""
    lab, resource = prepare(cluster, net={"after-sb-0pri": "discard-least-changes",
                                          "after-sb-1pri": "discard-secondary"})
    # nobody is Primary any more
    before = diverge(lab, resource, (9, 3))
    lab.heal(0, 1)
    follows(lab, resource, 0, before)

    # who is Primary has the good data, though less of it is new
    before = diverge(lab, resource, (9, 3), primaries=[lab[1]])
    lab.heal(0, 1)
    follows(lab, resource, 1, before)
    assert view(resource, lab[1])[0] == "Primary"
    resource.secondary(lab[1])

    # a Primary that has to give in is demoted, if nobody uses it
    lab.all(f"drbdadm net-options --after-sb-1pri=call-pri-lost-after-sb {resource.name}")
    before = diverge(lab, resource, (9, 3), primaries=[lab[1]])
    lab.heal(0, 1)
    follows(lab, resource, 0, before)
    assert view(resource, lab[1])[0] == "Secondary"

    # else its helper has to do something about it
    before = diverge(lab, resource, (9, 3), primaries=[lab[1]])
    user = lab[1].spawn(f"exec 9<> {resource.device}; touch /run/open; exec sleep 3600")
    lab[1].wait_until("[ -e /run/open ]")
    lab.heal(0, 1)
    standalone(lab, resource, before, [[], ["pri-lost-after-sb", "split-brain"]])
    user.kill()
    user.done.wait(60)
    resource.secondary(lab[1])
    discard(lab, resource, lab[1])
    in_sync(lab, resource)
    assert resource.data_checksums() == [before[0]] * MEMBERS
    finish(lab, resource)


def test_split_brain_of_two_primaries(cluster):
    """after-sb-2pri leaves them apart, or demotes the one that has changed less."""
    lab, resource = prepare(cluster, net={"allow-two-primaries": "yes", "after-sb-0pri": "discard-least-changes",
                                          "after-sb-2pri": "disconnect"})
    before = diverge_at_once(lab, resource, "drbdadm primary r0")
    connect(lab, resource, "")
    standalone(lab, resource, before, [["split-brain"]] * MEMBERS)
    connect(lab, resource, "--after-sb-2pri=call-pri-lost-after-sb")
    follows(lab, resource, 0, before)
    assert [view(resource, node)[0] for node in lab] == ["Primary", "Secondary"]
    finish(lab, resource)


def test_split_brain_with_a_remote_ancestor(cluster):
    """If only the histories have a UUID in common, the policies apply only with always-asbp."""
    lab, resource = prepare(cluster, net={"after-sb-0pri": "discard-least-changes"})
    before = diverge_at_once(lab, resource, "drbdsetup new-current-uuid 0 && "
                             "drbdsetup new-current-uuid 0 --clear-bitmap && drbdadm primary r0")
    lab.all("drbdadm secondary r0")
    connect(lab, resource, "--always-asbp=no")
    standalone(lab, resource, before, [["split-brain"]] * MEMBERS)
    connect(lab, resource, "--always-asbp=yes")
    follows(lab, resource, 0, before)
    finish(lab, resource)


@pytest.mark.parametrize("policy", ["suspend-io", pytest.param("io-error", marks=long)])
def test_no_data_accessible(cluster, policy):
    """A Primary without a disk loses its peer: applications wait for its return, or get an error."""
    lab, resource = prepare(cluster, options={"on-no-data-accessible": policy})
    primary, peer = lab
    resource.primary(primary)
    primary.sh(f"dd if=/dev/urandom of={resource.device} bs=4k count=8 oflag=direct && "
               f"dd if={resource.device} of=/run/data bs=4k count=8 iflag=direct && drbdadm detach {resource.name}")
    read = f"dd if={resource.device} bs=4k count=8 iflag=direct | cmp - /run/data"
    write = f"dd if=/run/data of={resource.device} bs=4k count=8 seek=100 oflag=direct"
    # a device without data cannot be opened any more
    users = [primary.spawn(f"exec 9<> {resource.device}; until [ -e /run/go ]; do sleep 0.1; done; {command}")
             for command in (read.replace(f"if={resource.device}", "<&9"),
                             write.replace(f"of={resource.device}", ">&9"))]
    primary.wait_until("[ $(grep -c ^bash /sys/kernel/debug/drbd/minors/0/openers) = 2 ]")
    lab.cut(0, 1)
    if policy == "io-error":
        wait_view(resource, primary, lambda seen: seen[2][peer.name][0] != "Connected", "still connected")
        primary.sh("touch /run/go")
        for user in users:
            assert user.wait(300).rc and "Input/output error" in user.err, user.out + user.err
        lab.heal(0, 1)
    else:
        primary.wait_until(f"drbdsetup status {resource.name} | grep -q suspended:no-data")
        primary.sh("touch /run/go")
        resource.wait_held_back(primary)
        primary.wait_until("[ $(pgrep -c -r D -x dd) = 2 ] && "
                           "grep -qx 'in flight: 0' /sys/kernel/debug/drbd/minors/0/io_frozen", timeout=60)
        assert [user.rc for user in users] == [None, None], "\n".join(user.out + user.err for user in users)
        lab.heal(0, 1)
        for user in users:
            user.check(300)
    disks(resource, peer, "UpToDate")
    wait_view(resource, primary, lambda seen: seen[2][peer.name][3] == ["UpToDate"], "no data")
    primary.sh(read)
    primary.sh(f"{write} && dd if={resource.device} bs=4k count=8 skip=100 iflag=direct | cmp - /run/data")
    primary.sh(f"drbdadm attach {resource.name}")
    in_sync(lab, resource)
    sums = resource.data_checksums()
    assert sums[0] == sums[1], sums
    resource.secondary(primary)
    finish(lab, resource)
