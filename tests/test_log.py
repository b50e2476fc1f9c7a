"""The kernel log as an operator reads it, and what a refused command leaves behind."""

import re

import pytest
from conftest import DISKS
from test_control_plane import NET, established, finish, long, start_fresh, view, wait_view

from drbdlab import Resource

DECLINED = "Declined by peer {0.name} (id: {0.number}), see the kernel log there"


def start(cluster, nodes, diskless=(), **options):
    """A resource on minor 1000 whose disks are UpToDate."""
    lab = cluster(nodes, engine="9", disks=DISKS)
    resource = Resource(lab, volumes=((1000, "/dev/vda"),), diskless=[lab[number] for number in diskless],
                        options={"options": options, "net": {**NET, "verify-alg": "crc32c"}})
    diskful = [node for node in lab if node not in resource.diskless]
    start_fresh(resource, diskful)
    diskful[0].sh("drbdadm -- --clear-bitmap new-current-uuid r0/0")
    for node in lab:
        wait_view(resource, node, lambda seen, me=node: all(
            (seen[1] if other is me else seen[2][other.name][3]) == ["UpToDate"] for other in diskful), "not UpToDate")
    return lab, resource


def lines(node):
    """The driver's lines about resources."""
    return [line for line in node.run("dmesg -t").out.splitlines() if line.startswith("drbd ")]


def logs(node, *patterns):
    """Wait until there is a whole line for each pattern."""
    for _ in node.polls(300):
        seen = lines(node)
        missing = [pattern for pattern in patterns if not any(re.fullmatch(pattern, line) for line in seen)]
        if not missing:
            return
    raise AssertionError(f"{node.name} does not log {missing}:\n" + "\n".join(seen))


def change(prefix, text, cause):
    """The pattern of a line about a state change that contains a text; the cause is a pattern."""
    return rf"drbd {prefix}: (.* )?{re.escape(text)}( .*)? \[{cause}\]"


def hold_open(node, mode):
    """Keep the device open, for reading ("<") or writing (">"), until let_go()."""
    node.sh(f"exec 9{mode}/dev/drbd1000 || exit; "
            "setsid sleep 3000 </dev/null >/dev/null 2>&1 & echo $! > /run/holder")


def let_go(node):
    """Close what hold_open() has opened."""
    node.sh("kill $(cat /run/holder)")
    node.wait_until("! grep -q . /sys/kernel/debug/drbd/resources/r0/volumes/0/openers")


def test_prefixes_and_causes(cluster):
    """Each object has one prefix, on helper and verify lines too, and each state change names its cause."""
    lab, resource = start(cluster, 2)
    one, two = lab
    pid = one.sh("dd if=/dev/zero of=/dev/drbd1000 bs=4k count=1 status=none & wait; echo $!").strip()
    two.sh("dd if=/dev/urandom of=/dev/vda bs=4k seek=5 count=1 oflag=direct status=none")
    one.sh("drbdadm verify r0")
    volume = "r0/0 drbd1000"
    logs(one, change("r0", "role( Secondary -> Primary )", f"dd:{pid} auto-promote"),
         change("r0", "role( Primary -> Secondary )", f"dd:{pid} auto-demote"),
         change(volume, "disk( Diskless -> Attaching )", "attach"),
         change("r0 node1", "conn( StandAlone -> Unconnected )", "connect"),
         change("r0 node1", "conn( Connecting -> Connected )", "connected"),
         change(f"{volume} node1", "repl( Established -> VerifyS )", "verify"),
         rf"drbd {volume} node1: Out of sync: start=40, size=8 \(sectors\)",
         f"drbd {volume} node1: Online verify found 1 4k blocks out of sync!",
         rf"drbd {volume} node1: helper command: \S+ out-of-sync exit code 0")
    established(resource, lab)
    two.sh("drbdadm invalidate r0")
    resource.wait_synced()
    resource.primary(one)
    resource.down([one])
    logs(one, change("r0", "role( Secondary -> Primary )", "primary"),
         change("r0", "role( Primary -> Secondary )", "down"),
         change("r0 node1", "conn( Connected -> Disconnecting )", "down"),
         change(volume, "disk( UpToDate -> Detaching )", "down"),
         "drbd r0 node1: Connection closed", r"drbd r0 node1: helper command: \S+ disconnected")
    logs(two, change("r0 node0", "peer( Secondary -> Primary )", "remote"))
    for node in lab:
        for line in lines(node):
            assert re.fullmatch(r"drbd r0(/0 drbd1000)?( node\d)?: (?!(volume|peer) \d).*\S", line), line
            assert " -> " not in line or line.endswith("]"), f"no cause: {line}"
    finish(lab, resource)


def test_closed_by_peer(cluster):
    """A node says why it has lost a peer that left without asking."""
    lab, resource = start(cluster, 2)
    lab.disturbed = True
    lab[1].sh("drbdadm disconnect --force r0")
    logs(lab[0], r"drbd r0 node1: (sock was (reset|shut down) by peer|meta connection shut down by peer\.)")
    finish(lab, resource)


def test_refusal_names_the_peer(cluster):
    """The command and the log name the peer that declined, whose log has the reason."""
    lab, resource = start(cluster, 3, diskless=(1, 2), **{"auto-promote-timeout": "2"})
    hold_open(lab[2], "<")
    declined = DECLINED.format(lab[2])
    assert lab[0].run("dd if=/dev/zero of=/dev/drbd1000 bs=4k count=1").rc
    logs(lab[0], r"drbd r0: Auto-promote failed: .* \(-10\)", "drbd r0: " + re.escape(declined))
    for command in ("primary r0", "detach 1000", "disconnect r0 2"):
        done = lab[0].run(f"drbdsetup {command}")
        assert done.rc and declined in done.err, f"{command}: {done.err}"
    logs(lab[0], r"drbd r0: State change failed: .* \(-10\)",
         change("r0", "Failed: role( Secondary -> Primary )", "primary"),
         change("r0/0 drbd1000", "Failed: disk( UpToDate -> Detaching )", "detach"))
    logs(lab[2], r"drbd r0: State change failed: .* \(-22\)",
         change("r0 node0", "Failed: peer( Secondary -> Primary )", "remote"))
    let_go(lab[2])
    finish(lab, resource)


@pytest.mark.parametrize("diskless, leaver, user, mode, untouched", [
    pytest.param((), 0, 0, "<", True, id="own-reader"),
    pytest.param((1, 2), 0, 2, ">", True, id="diskless-primary"),
    pytest.param((1, 2), 0, 2, "<", False, id="diskless-reader"),
    pytest.param((1,), 1, 1, "<", True, id="own-reader-without-disk", marks=long),
])
def test_refused_down(cluster, diskless, leaver, user, mode, untouched):
    """All connections are still there; if the refusal can be foreseen, none was interrupted."""
    lab, resource = start(cluster, 3, diskless)
    leaver, user = lab[leaver], lab[user]
    hold_open(user, mode)
    done = leaver.run("drbdsetup down r0")
    assert done.rc, "down was not refused"
    peers = view(resource, leaver)[2]
    assert set(peers) == {node.name for node in lab if node is not leaver}
    established(resource, lab)
    if untouched:
        assert not [line for line in lines(leaver) if "conn( Connected ->" in line and "Failed: " not in line]
    assert ("opened by" if user is leaver else DECLINED.format(user)) in done.err
    let_go(user)
    finish(lab, resource)
