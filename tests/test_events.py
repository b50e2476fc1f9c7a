"""What drbdsetup events2 and the statistics show."""

import json
import re

from conftest import DISKS
from test_control_plane import NET, bring_up, finish, skip_initial_sync, start_fresh, wait_view
from test_data_plane import FAST, in_sync
from test_drbd2 import Ynl

from drbdlab import MIB, Resource

WRITE = "dd if=/dev/urandom of=/dev/drbd0 bs=64k count={} oflag=direct status=none"


def listen(node):
    """Record events from now on."""
    node.sh("setsid drbdsetup events2 all --statistics </dev/null >/run/events 2>&1 & echo $! > /run/listener")
    node.wait_until("grep -qx 'exists -' /run/events")


def heard(node):
    """The changes that were recorded, once the resource is down."""
    node.wait_until("grep -q '^destroy resource' /run/events")
    node.sh("kill $(cat /run/listener)")
    return [line for line in node.sh("cat /run/events").splitlines() if line.startswith("change ")]


def status(node):
    """The resource with its statistics."""
    return json.loads(node.sh("drbdsetup status r0 --json --statistics"))[0]


def counters(node, *names, volume=0):
    """Some counters of a device, of the first connection, or of their peer device."""
    seen = status(node)
    merged = {**seen["devices"][volume], **seen["connections"][0], **seen["connections"][0]["peer_devices"][volume]}
    return tuple(merged[name] for name in names)


def wait_counters(node, wanted, volume=0):
    """Wait until the counters have these values."""
    for _ in node.polls(120, interval=0.3):
        seen = dict(zip(wanted, counters(node, *wanted, volume=volume)))
        if seen == wanted:
            return
    raise AssertionError(f"{node.name}: wanted {wanted}, still {seen}")


def two_volumes(cluster):
    """Two nodes, UpToDate; the first of two volumes is on the dm device "lower"."""
    lab = cluster(2, engine="9", disks=DISKS)
    for node in lab:
        node.dm_create("lower", "/dev/vda")
    resource = Resource(lab, volumes=((0, "/dev/mapper/lower"), (1, "/dev/vdb")), options={
        "options": {"auto-promote": "no"}, "net": {**NET, "ko-count": "0"}, "disk": FAST})
    start_fresh(resource)
    skip_initial_sync(lab, resource)
    return lab, resource


def test_event_order(cluster):
    """Events show the states in the order of the changes, and those of a resync say how much is out of sync."""
    lab, resource = bring_up(cluster, 3, disk=FAST)
    skip_initial_sync(lab, resource)
    resource.primary(lab[1])
    for node in lab:
        node.sh("dmesg -C")
        listen(node)
    # Resyncs of 64 KiB, and of nothing.
    for leaver, count in ((0, 1), (2, 0), (0, 0)):
        lab[leaver].sh("drbdadm disconnect r0")
        if count:
            lab[1].sh(WRITE.format(count))
        else:
            lab[leaver].sh("drbdsetup outdate 0")
        resource.reconnect(lab[leaver])
        in_sync(lab, resource)
    lab[2].sh("drbdsetup invalidate 0 --sync-from-peer-node-id=1 --reset-bitmap=no")
    in_sync(lab, resource)
    resource.secondary(lab[1])
    resource.down()
    targets = []
    for node in lab:
        events, log = heard(node), node.sh("dmesg")
        for peer in (other.name for other in lab if other is not node):
            connected, states = True, []
            for line in (line for line in events if f" conn-name:{peer} " in line):
                if found := re.search(r" connection:(\w+)", line):
                    connected = found[1] == "Connected"
                if found := re.search(r" replication:(\w+)", line):
                    states.append(found[1])
                    assert connected or found[1] == "Off", f"{node.name}: before connection:Connected: {line}"
                    # drbdsetup leaves out statistics that have not changed, as at the end of a pause.
                    if found[1] == "SyncTarget" and states[-2:-1] != ["PausedSyncT"]:
                        assert " out-of-sync:" in line, f"{node.name}: {line}"
                        targets.append(int(re.search(r" out-of-sync:(\d+)", line)[1]))
            assert states == re.findall(rf"drbd0 {peer}: (?!Failed).*repl\( \w+ -> (\w+) \)", log), node.name
    assert {0, 64} <= set(targets)
    lab.all("modprobe -r drbd")


def test_no_event_overtakes(cluster):
    """An event that no state change causes, here that of a close, does not show a state ahead of earlier changes."""
    lab, resource = two_volumes(cluster)
    node = lab[0]
    node.sh("drbdadm disconnect r0")
    wait_view(resource, node, lambda seen: seen[2]["node1"][0] == "StandAlone", "still connected")
    node.sh("drbdsetup resource-options r0 --auto-promote=yes && exec 9</dev/drbd1 || exit; "
            "setsid sleep 3000 </dev/null >/dev/null 2>&1 & echo $! > /run/holder")
    listen(node)
    # The events of later changes wait while the metadata for this one is written.
    node.sh("dmsetup suspend --nolockfs lower")
    outdate = node.spawn("drbdsetup outdate 0 && touch /run/outdated")
    node.wait_until("grep -q 'log: in use' /sys/kernel/debug/drbd/resources/r0/volumes/0/md_io")
    node.sh("drbdsetup suspend-io 1")
    detach = node.spawn("drbdsetup detach 1 --force")
    wait_view(resource, node, lambda seen: seen[1][1] != "UpToDate", "keeps the disk")
    node.sh("kill $(cat /run/holder)")
    node.wait_until("! grep -q . /sys/kernel/debug/drbd/resources/r0/volumes/1/openers")
    # A fence-peer handler must not hear of success before the state is on the disk.
    node.sh("test ! -e /run/outdated && dmsetup resume lower")
    outdate.check()
    node.sh("rm /run/outdated")
    detach.check()
    wait_view(resource, node, lambda seen: seen[1][1] == "Diskless", "keeps the disk")
    node.sh("drbdsetup resume-io 1")
    resource.down()
    events = "\n".join(heard(node))
    assert events.index(" suspended:user") < re.search(r" volume:1 minor:1 .*disk:Detaching", events).start(), events
    lab.all("modprobe -r drbd")


def wait_current(listener, after):
    """Wait until the events add up to what a dump shows."""
    for _ in listener.node.polls(120, interval=0.3):
        try:
            listener.check_notifications()
            return
        except AssertionError as error:
            difference = error
    raise AssertionError(f"after {after}: {difference}")


def test_events_add_up(cluster):
    """A listener such as drbd-reactor stays current, also after commands that fail or that change no state."""
    lab, resource = bring_up(cluster, 2)
    skip_initial_sync(lab, resource)
    node = lab[0]
    listener = Ynl(node, {})
    listener.check_notifications()
    resource.primary(lab[1])
    node.sh("drbdsetup resource-options r0 --auto-promote=yes --auto-promote-timeout=30")
    for command in (
            # The detach is reported while the open waits in vain for a promotion.
            "dd count=0 of=/dev/drbd0 & while kill -0 $! && ! grep -qs drbd_ /proc/$!/stack; do sleep 0.1; done; "
            "drbdsetup detach 0 --force && ! wait $!",
            "drbdsetup detach 0 --diskless",
            "drbdadm attach r0",
            "drbdadm detach r0",
            "drbdsetup detach 0 --force --diskless",
            "drbdadm disconnect r0",
            "drbdsetup peer-device-options r0 1 0 --bitmap=no",
            "drbdsetup peer-device-options r0 1 0 --bitmap=yes",
            "drbdadm attach r0",
            "drbdsetup resource-options r0 --quorum=all --on-no-quorum=suspend-io",
            "drbdsetup resource-options r0 --on-no-quorum=io-error",
            "drbdsetup resource-options r0 --quorum=off",
            "drbdsetup pause-sync r0 1 0",
            "drbdsetup resume-sync r0 1 0",
            "drbdadm connect r0"):
        node.sh(command)
        wait_current(listener, command)
    listener.ask(end=True)
    in_sync(lab, resource)
    resource.secondary(lab[1])
    finish(lab, resource)


def test_amounts(cluster):
    """sent and received count per connection; read and written per attach, with resyncs."""
    lab, resource = bring_up(cluster, 2, disk=FAST)
    source, target = lab
    skip_initial_sync(lab, resource)
    resource.primary(source)
    source.sh(WRITE.format(4))
    assert counters(source, "sent", "written") == counters(target, "received", "written") == (256, 256)
    target.sh("drbdadm disconnect r0")
    wait_view(resource, source, lambda seen: seen[2]["node1"][0] == "Connecting", "keeps the peer")
    source.sh(WRITE.format(1))
    read, = counters(source, "read")
    resource.reconnect(target)
    in_sync(lab, resource)
    assert counters(source, "sent", "read") == (64, read + 64)
    assert counters(target, "received", "written") == (64, 256 + 64)
    target.sh("drbdadm detach r0")
    assert counters(target, "read", "written", "al-writes", "bm-writes") == (0, 0, 0, 0)
    resource.secondary(source)
    finish(lab, resource)


def test_what_is_pending(cluster):
    """A request counts where it waits: at the backing device, or at the peer of its own volume."""
    lab, resource = two_volumes(cluster)
    one, two = lab
    resource.primary(one)
    one.sh(WRITE.format(1))     # so that the activity logs have nothing to write later

    for slow, at_disk, at_peer in ((two, 0, 1), (one, 1, 0)):
        slow.sh("dmsetup suspend --nolockfs lower")
        writing = one.spawn(WRITE.format(1))
        wait_counters(one, {"upper-pending": 1, "lower-pending": at_disk, "pending": at_peer})
        wait_counters(two, {"unacked": at_peer})
        assert bool(counters(two, "lower-pending")[0]) == (slow is two)
        assert counters(one, "pending", volume=1) == (0,)
        slow.sh("dmsetup resume lower")
        assert writing.done.wait(120) and not writing.rc, writing.err

    one.sh("drbdsetup suspend-io 0")
    assert "blocked:upper" in one.sh("drbdsetup status r0 --verbose --statistics")
    one.sh("drbdsetup resume-io 0")

    # The target's disk stalls with resync data, which the source then has in flight.
    two.sh("drbdsetup peer-device-options r0 0 0 --c-plan-ahead=0 --resync-rate=250 && drbdadm invalidate r0/0")
    two.wait_until("drbdsetup status r0 --json --statistics | grep -qE '\"out-of-sync\": [1-9]'"
                   " && drbdsetup status r0 | grep -q SyncTarget")
    two.sh("dmsetup suspend --nolockfs lower")
    for _ in one.polls(120, interval=0.3):
        seen = counters(one, "pending", "rs-in-flight") + counters(two, "unacked", "lower-pending")
        if all(seen):
            break
    two.sh("dmsetup resume lower")
    assert all(seen) and seen[1] * 512 < 12 * MIB, seen
    two.sh("drbdsetup peer-device-options r0 0 0 --resync-rate=200M")
    in_sync(lab, resource)
    for node in lab:
        wait_counters(node, dict.fromkeys(("upper-pending", "lower-pending", "pending", "unacked", "rs-in-flight"), 0))
    resource.secondary(one)
    finish(lab, resource)
