"""What the administrator's commands refuse: which number, and a text that says what is wrong with what.

Two nodes, r and s, live in one kernel and are connected over its loopback device. Each row of the tables
is one command of Debian's unmodified drbdsetup with the number and the text that it has to end with; or
one of family drbd2, with the errno of spec/netlink.md 5, the text and the attribute to blame.
"""

import errno
import re

from conftest import DISKS as SHARED_DISKS
from test_drbd2 import Ynl, address

from drbdlab import MIB

# Results of the tool: "Failure: (125) ..." and "State change failed: (-2) ...".
PREPARE = r"""
drbdmeta() { command drbdmeta --force "$@" >/dev/null 2>&1; }
fresh() { drbdmeta $1 v09 $2 internal create-md ${3:-2}; }
modprobe drbd
fresh 0 $DISK0; fresh 1 $DISK1; fresh 4 $DISK2
drbdsetup new-resource r 0 --auto-promote=no; drbdsetup new-resource s 1 --auto-promote=no
drbdsetup new-minor r 0 0; drbdsetup new-minor s 1 0
drbdsetup new-peer r 1 --_name=s --ping-timeout=100; drbdsetup new-peer s 0 --_name=r --ping-timeout=100
drbdsetup new-path r 1 127.0.0.1:7100 127.0.0.2:7100; drbdsetup new-path s 0 127.0.0.2:7100 127.0.0.1:7100
drbdsetup attach 0 $DISK0 $DISK0 internal; drbdsetup attach 1 $DISK1 $DISK1 internal
drbdsetup connect r 1; drbdsetup connect s 0
drbdsetup wait-connect-resource --wfc-timeout=120 r
drbdsetup new-current-uuid --clear-bitmap 0
drbdsetup new-resource t 0 --auto-promote=no; drbdsetup new-minor t 4 0
drbdsetup new-peer t 3 --_name=u
"""

OBJECTS = [
    ("new-resource 'a/b' 0", 162, r"invalid name \(strict_names=1 allows only"),
    ("new-minor r 9 0", 161, None),
    ("del-minor 0", 160, None),
    ("del-minor 99", 127, "unknown minor"),
    ("del-resource r", 125, None),
    ("del-resource nobody", 158, "unknown resource"),
    ("rename-resource r s", 174, "Cannot rename to s: a resource with that name already exists"),
    ("rename-resource r 'a/b'", 162, "invalid name"),
    ("new-peer r 1 --_name=x", 162, "Connection for peer node id 1 already exists"),
    ("new-peer r 0 --_name=x", 162, "peer node id cannot be my own node id"),
    ("new-peer r 2 --_name=s", 174, "name already exists"),
    ("new-peer r 2 --_name='a/b'", 162, "invalid name"),
    ("new-peer r 2 --_name=x --transport=pigeon", 172, None),
    ("forget-peer r 1", 125, None),
    ("new-path r 1 127.0.0.1:7100 127.0.0.2:7100", 173, None),
    ("new-path t 3 127.0.0.1:7100 127.0.0.9:7100", 102, None),
    ("new-path t 3 127.0.0.9:7100 127.0.0.2:7100", 103, None),
    ("del-path r 1 127.0.0.1:7100 127.0.0.2:7100", 162, "Can not delete last path, use disconnect first"),
    ("del-path t 3 127.0.0.1:7100 127.0.0.2:7100", 162, "no such path"),
    ("peer-device-options r 1 0 --bitmap=no", 162, "Can not drop the bitmap when both sides have a disk"),
]

OPTIONS = [
    ("new-peer t 2 --_name=x --protocol=A --allow-two-primaries", 139, None),
    ("new-peer t 2 --_name=x --protocol=A --fencing=resource-and-stonith", 154, None),
    ("new-peer t 2 --_name=x --on-congestion=pull-ahead", 155, None),
    ("new-peer t 2 --_name=x --csums-alg=crc17", 144, "failed to allocate crc17 for csums"),
    ("net-options r 1 --verify-alg=crc17", 146, "failed to allocate crc17 for verify"),
    ("net-options r 1 --data-integrity-alg=crc17", 141, "failed to allocate crc17 for integrity"),
    ("net-options r 1 --cram-hmac-alg=crc17", 120, "failed to allocate crc17 for hmac"),
    ("net-options r 1 --verify-alg='hmac(sha256)'", 146, r"may not use hmac\(sha256\) for verify"),
    ("net-options r 1 --_name='a/b'", 162, "invalid name"),
    ("net-options r 7 --timeout=60", 162, "unknown connection"),
    ("resource-options r --cpu-mask=xyz", 162, "cpu-mask"),
    ("disk-options 4 --disk-flushes=no", 138, None),
    ("disk-options 0 --resync-after=0", 133, None),
]

DISKS = [
    ("attach 0 $DISK0 $DISK0 internal", 124, None),
    ("attach 4 $DISK2 $DISK0 0", 105, r'open\("/dev/\w+"\) failed with -16'),
    ("attach 4 $DISK2 $DISK3 internal", 116, None),
    ("attach 4 $DISK3 $DISK3 internal", 119, "create-md"),
    ("attach 4 $DISK2 $DISK2 internal --resync-after=4", 133, None),
    ("attach 4 $DISK2 $DISK2 internal --size=1G", 111, None),
    ("attach 4 $DISK0 $DISK0 internal", 104, r'open\("/dev/\w+"\) failed with -16'),
    ("invalidate 4", 138, None),
    ("invalidate 0 --sync-from-peer-node-id=9", 162, "9"),
    ("invalidate-remote t 3 0", 138, None),
    ("new-current-uuid 4", 138, None),
    ("new-current-uuid 0", 151, None),
]

STATES = [
    ("connect r 1", 125, None),
    ("connect t 3", 162, r"connection endpoint\(s\) missing"),
    ("resume-sync r 1 0", 135, None),
    ("pause-sync r 1 0", 0, None),
    ("pause-sync r 1 0", 134, None),
    ("resume-sync r 1 0", 0, None),
    ("primary t", -2, None),
    ("primary r", 0, None),
    ("primary s", -1, None),
    ("connect r 1 --discard-my-data", 125, None),
    ("outdate 1", -6, None),
    ("attach 4 $DISK2 $DISK2 internal", 0, None),
    ("new-current-uuid 4", 0, None),
    ("new-current-uuid --force-resync 4", 162, "needs new metadata, but volume 0 has current UUID"),
    ("detach 4", 0, None),
    ("detach 4", 0, None),
    ("secondary r", -12, r"/dev/drbd0 open_cnt:1, writable:1; list of openers follows\n"
                         r".*drbd0 opened by \w+ \(pid \d+\) at 20\d\d-\d\d-\d\d \d\d:\d\d:\d\d\.\d{3}"),
    ("down r", -12, r"failed to demote\n.*\ndrbd0 opened by"),
]

TABLES = {"objects": OBJECTS, "options": OPTIONS, "disks": DISKS, "states": STATES}
# What a row needs that is not a command of drbdsetup.
AROUND = {"secondary r": "exec 9>/dev/drbd0", "down r": ":"}
END = "exec 9>&-; drbdsetup secondary r; drbdsetup down r; drbdsetup down s; drbdsetup down t; modprobe -r drbd"


def script(disks):
    """All of it for a shell, since each start of a command from outside takes its time."""
    lines = [f"DISK{n}={disk}" for n, disk in enumerate(disks)] + [PREPARE]
    for table in TABLES.values():
        for command, _, _ in table:
            lines.append(AROUND.get(command, ":"))
            lines.append(f"echo '=== '; drbdsetup {command} 2>&1; echo \"rc=$?\"")
    return "\n".join([*lines, "echo '=== '", END, "drbdsetup status", "echo end"])


def differences(output):
    """Rows whose answer is not as it should be."""
    answers = output.split("=== \n")[1:]
    rows = [row for table in TABLES.values() for row in table]
    assert len(answers) == len(rows) + 1, f"{len(answers) - 1} answers for {len(rows)} commands:\n{output}"
    assert answers[-1].strip().endswith("No currently configured DRBD found.\nend"), answers[-1]
    for (command, code, text), answer in zip(rows, answers):
        found = re.search(r"(?:Failure|State change failed): \((-?\d+)\)", answer)
        number = int(found[1]) if found else 0
        if number != code or (text and not re.search(text, answer)):
            yield f"drbdsetup {command}: ({code}) {text or ''}, but:\n{answer}"


def test_refusals(cluster):
    """Each refusal has its number, and says what it is about."""
    node, = cluster(1, engine="9", disks=(12 * MIB,) * 4, capture=False)
    done = node.run(script(["/dev/vda", "/dev/vdb", "/dev/vdc", "/dev/vdd"]), timeout=1800)
    wrong = list(differences(done.out))
    assert not wrong, "\n".join(wrong) + done.err


def net(**conf):
    """Options of a connection that does not exist yet."""
    return {"net-conf": {"connection-name": "x", **conf}}


def disk(backing, meta=None, index=-1, **conf):
    """A disk with internal metadata, or with others."""
    return {"disk-conf": {"backing-dev": backing, "meta-dev": meta or backing, "meta-dev-idx": index, **conf}}


def path(mine, peers):
    """Addresses of a path; they belong to the context."""
    return {"context": {"my-address": address(mine, 7100), "peer-address": address(peers, 7100)}}


# The object is as the text has to name it.
BY_NETLINK = [
    ("resource-new", "a/b", {"resource-opts": {"node-id": 0}}, "EINVAL", "invalid name", None),
    ("resource-new", "x", {}, "EINVAL", "missing: node-id", "resource-opts"),
    ("resource-new", "volume 0", {"resource-opts": {"node-id": 0}}, "EINVAL", "name missing", None),
    ("device-new", "r minor 9 volume 0", {}, "EEXIST", "minor or volume exists", None),
    ("device-del", "minor 0", {}, "EBUSY", "device has a disk", None),
    ("device-del", "minor 99", {}, "ENOENT", "unknown minor", None),
    ("resource-del", "r", {}, "EEXIST", "has a connection", None),
    ("resource-del", "nobody", {}, "ENOENT", "unknown resource", None),
    ("resource-rename", "r", {"rename-parms": {"new-name": "s"}}, "EEXIST", "Cannot rename to s", None),
    ("connection-new", "r peer 1", net(), "EINVAL", "Connection for peer node id 1 already exists", None),
    ("connection-new", "r peer 0", net(), "EINVAL", "peer node id cannot be my own node id", None),
    ("connection-new", "r peer 32", net(), "EINVAL", "peer node id out of range", None),
    ("connection-new", "r peer 2", {"net-conf": {"connection-name": "s"}}, "EEXIST", "name already exists", None),
    ("connection-new", "r peer 2", net(**{"transport-name": "pigeon"}), "ENOENT", "transport", None),
    ("connection-forget", "r peer 1", {}, "EEXIST", "has a connection", None),
    ("path-new", "r peer 1", path("127.0.0.1", "127.0.0.2"), "EADDRINUSE", "addresses in use", None),
    ("path-new", "t peer 3", path("127.0.0.1", "127.0.0.9"), "EADDRINUSE", "local address in use", None),
    ("path-new", "t peer 3", path("127.0.0.9", "127.0.0.2"), "EADDRINUSE", "peer address in use", None),
    ("path-del", "r peer 1", path("127.0.0.1", "127.0.0.2"), "EINVAL", "Can not delete last path", None),
    ("peer-device-set", "r volume 0 peer 1", {"peer-device-conf": {"bitmap": 0}}, "EINVAL",
     "Can not drop the bitmap", None),

    ("connection-new", "t peer 2", net(protocol="a", **{"two-primaries": 1}), "EINVAL", "protocol C", None),
    ("connection-new", "t peer 2", net(protocol="a", fencing="stonith"), "EINVAL", "protocol B or C",
     ".net-conf.fencing"),
    ("connection-new", "t peer 2", net(**{"on-congestion": "pull-ahead"}), "EINVAL", "protocol A",
     ".net-conf.on-congestion"),
    ("connection-new", "t peer 2", net(**{"csums-alg": "crc17"}), "EINVAL", "crc17 for csums",
     ".net-conf.csums-alg"),
    ("connection-set", "r peer 1", {"net-conf": {"verify-alg": "crc17"}}, "EINVAL", "crc17 for verify",
     ".net-conf.verify-alg"),
    ("connection-set", "r peer 1", {"net-conf": {"integrity-alg": "crc17"}}, "EINVAL", "crc17 for integrity",
     ".net-conf.integrity-alg"),
    ("connection-set", "r peer 1", {"net-conf": {"cram-hmac-alg": "crc17"}}, "EINVAL", "crc17 for hmac",
     ".net-conf.cram-hmac-alg"),
    ("connection-new", "t peer 2", net(**{"load-balance-paths": 1, "transport-name": "tcp"}), "EINVAL",
     "load-balance-paths: not supported", None),
    ("connection-set", "r peer 1", {"net-conf": {"rdma-ctrl-rcvbuf-size": 4096}}, "EINVAL",
     "rdma-ctrl-rcvbuf-size: not supported", None),
    ("connection-set", "r peer 1", {"net-conf": {"rdma-ctrl-sndbuf-size": 4096}}, "EINVAL",
     "rdma-ctrl-sndbuf-size: not supported", None),
    ("resource-set", "r", {"resource-opts": {"drbd8-compat-mode": 1}}, "EINVAL", "8.4 mode", None),
    ("resource-set", "r", {"resource-opts": {"explicit-drbd8-compat": 1}}, "EINVAL", "8.4 mode", None),
    ("disk-set", "minor 0", {"disk-conf": {"unplug-watermark": 16}}, "EINVAL", "unplug-watermark: 16", None),
    ("disk-set", "minor 0", {"disk-conf": {"bitmap": 0}}, "EINVAL", "Online freeing of the bitmap", None),
    ("device-attach", "minor 4", disk("/dev/vdc", **{"unplug-watermark": 16}), "EINVAL", "unplug-watermark: 16", None),
    ("connection-set", "r peer 7", {"net-conf": {"timeout": 60}}, "EINVAL", "unknown connection", None),
    ("resource-set", "r", {"resource-opts": {"cpu-mask": "xyz"}}, "EINVAL", "cpu-mask: \"xyz\"", None),
    ("resource-set", "r", {"resource-opts": {"node-id": 3}}, "EINVAL", "invariant", ".resource-opts.node-id"),
    ("disk-set", "minor 4", {"disk-conf": {"disk-flushes": 0}}, "ENODEV", "no disk", None),
    ("disk-set", "minor 0", {"disk-conf": {"resync-after": 0}}, "EINVAL", "minor 0 cannot be waited for", ".disk-conf.resync-after"),

    ("device-attach", "minor 0", disk("/dev/vda"), "EEXIST", "device has a disk", None),
    ("device-attach", "minor 4", {}, "EINVAL", "missing: backing-dev", "disk-conf"),
    ("device-attach", "minor 4", disk("/dev/none"), "ENOENT", "/dev/none", ".disk-conf.backing-dev"),
    ("device-attach", "minor 4", disk("/dev/null"), "ENOENT", "/dev/null", ".disk-conf.backing-dev"),
    ("device-attach", "minor 4", disk("/dev/vdc", "/dev/vdd"), "EINVAL", "index", ".disk-conf.meta-dev-idx"),
    ("device-attach", "minor 4", disk("/dev/vdd"), "EINVAL", "create-md", None),
    ("device-attach", "minor 4", disk("/dev/vdc", size=1 << 21), "ENOSPC", "smaller than disk size", ".disk-conf.backing-dev"),
    ("device-attach", "minor 4", disk("/dev/vda"), "ENOENT", "/dev/vda", ".disk-conf.backing-dev"),
    ("device-invalidate", "minor 4", {}, "ENODEV", "no disk", None),
    ("device-new-current-uuid", "minor 4", {}, "ENODEV", "no disk", None),
    ("device-new-current-uuid", "minor 0", {}, "EBUSY", "StandAlone", None),

    ("connection-connect", "r peer 1", {}, "EEXIST", "has a connection", None),
    ("connection-connect", "t peer 3", {}, "EINVAL", "missing", None),
    ("peer-device-resume-sync", "r volume 0 peer 1", {}, "EALREADY", "not paused", None),
    ("peer-device-pause-sync", "r volume 0 peer 1", {}, None, "success", None),
    ("peer-device-pause-sync", "r volume 0 peer 1", {}, "EALREADY", "is paused", None),
    ("peer-device-resume-sync", "r volume 0 peer 1", {}, None, "success", None),

    # Results of state changes are no errors: the command was understood.
    ("resource-primary", "t", {}, None, "no-up-to-date-disk", None),
    ("resource-primary", "r", {}, None, "success", None),
    ("resource-primary", "s", {}, None, "two-primaries", None),
    ("device-outdate", "minor 1", {}, None, "connected-outdates", None),
    ("resource-secondary", "r", {}, None, "success", None),
]


def request(name, words, parms):
    """A command about the object that words name: [RESOURCE] [minor N] [volume N] [peer N]."""
    keys, words = {"minor": "minor", "volume": "volume", "peer": "peer-node-id"}, words.split()
    context = {"resource-name": words.pop(0)} if len(words) % 2 else {}
    context |= {keys[key]: int(number) for key, number in zip(words[::2], words[1::2])}
    return {"do": name, "attrs": {**parms, "context": context | parms.get("context", {})}}


def is_expected(answer, words, error, text, attr):
    """Whether a command ended as its row says."""
    if not error:
        return answer.get("reply", {}).get("state-result") == text
    return (answer.get("errno"), answer.get("attr")) == (getattr(errno, error), attr) and \
        answer["text"].startswith(f"{words}: ") and text in answer["text"]


def test_refusals_by_netlink(cluster):
    """Family drbd2 refuses the same, with an errno, and names object and attribute."""
    node, = cluster(1, engine="9", disks=(12 * MIB,) * 4, capture=False)
    node.sh("\n".join([f"DISK{n}=/dev/vd{letter}" for n, letter in enumerate("abcd")] + [PREPARE]), timeout=900)
    ynl = Ynl(node, {})
    found = ynl.ask(timeout=900, each=[request(*row[:3]) for row in BY_NETLINK])["answers"]
    ynl.ask(end=True)
    node.sh(END)
    wrong = [f"{row}: {answer}" for row, answer in zip(BY_NETLINK, found, strict=True)
             if not is_expected(answer, row[1], *row[3:])]
    assert not wrong, "\n".join(wrong)


NAMESPACE = r"""
modprobe drbd
drbdsetup new-resource r 0 --auto-promote=no; drbdsetup new-resource s 1 --auto-promote=no
drbdsetup new-peer r 1 --_name=s --ping-timeout=100; drbdsetup new-peer s 0 --_name=r --ping-timeout=100
join() { $1 drbdsetup new-path r 1 127.0.0.1:7100 127.0.0.2:7100 && $1 drbdsetup connect r 1 &&
         $1 drbdsetup new-path s 0 127.0.0.2:7100 127.0.0.1:7100 && $1 drbdsetup connect s 0 &&
         timeout 300 sh -c 'until drbdsetup events2 --now r | grep -q connection:Connected; do sleep 0.1; done'; }
unshare --net sleep 1000 & sleeper=$!
until [ "$(readlink /proc/$sleeper/ns/net)" != "$(readlink /proc/self/ns/net)" ]; do sleep 0.1; done
there="nsenter --net=/proc/$sleeper/ns/net"
$there ip link set lo up
join "$there" || echo "no connection in the namespace"
drbdsetup disconnect r 1 && echo "disconnected from elsewhere"
kill $sleeper
for name in r s; do
    until drbdsetup events2 --now $name | grep -q connection:StandAlone; do sleep 0.1; done
    until ! drbdsetup events2 --now $name | grep "exists path"; do sleep 0.1; done
done
join "" || echo "no connection after that"
drbdsetup down r; drbdsetup down s
modprobe -r drbd
"""


def test_namespace_goes(cluster):
    """Connections end with their network namespace, and can have paths of another one after that."""
    done = cluster(1, engine="9", disks=SHARED_DISKS, capture=False)[0].run(NAMESPACE, timeout=900)
    assert not done.rc and not done.out.strip(), done.out + done.err
    assert "assigned to a different network namespace" in done.err, done.err


HELD_HELPER = r"""
printf '#!/bin/sh\n[ $1 != disconnected ] || while [ -e /tmp/hold ]; do : >/tmp/held; sleep 0.1; done\n' >/tmp/helper
chmod +x /tmp/helper
modprobe drbd usermode_helper=/tmp/helper
"""
# The name of a worker has "+netns" in it while it cleans up namespaces.
MEANWHILE = r"""
until [ -e /tmp/held ]; do sleep 0.1; done
timeout 60 sh -c 'while grep -qs +netns /proc/[0-9]*/comm; do sleep 0.1; done' || echo "cleanup waits for the helper"
rm /tmp/hold
"""


def test_namespace_does_not_wait_for_helper(cluster):
    """The cleanup of namespaces goes on while the helper for a connection of a deleted one runs."""
    script = HELD_HELPER + NAMESPACE.replace("kill $sleeper\n", ": >/tmp/hold; kill $sleeper" + MEANWHILE)
    done = cluster(1, engine="9", disks=SHARED_DISKS, capture=False)[0].run(script, timeout=900)
    assert not done.rc and not done.out.strip(), done.out + done.err


REUSED_MINOR = r"""
set -e
printf '#!/bin/sh\n: >/tmp/held; while [ -e /tmp/hold ]; do sleep 0.1; done\n' >/tmp/helper
chmod +x /tmp/helper; : >/tmp/hold
modprobe drbd usermode_helper=/tmp/helper
drbdmeta --force 0 v09 /dev/vda internal create-md 1
drbdsetup new-resource r 0 --auto-promote=no; drbdsetup new-minor r 0 0
drbdsetup attach 0 /dev/vda /dev/vda internal --on-io-error=call-local-io-error
drbdsetup primary r --force
(cd /sys/module/drbd/parameters; echo 16 >enable_faults; echo 100 >fault_rate)
dd if=/dev/zero of=/dev/drbd0 bs=4k count=1 oflag=direct || true
until [ -e /tmp/held ] && drbdsetup dstate 0 | grep -q Diskless; do sleep 0.1; done
drbdsetup secondary r; drbdsetup del-minor 0
drbdsetup new-minor r 0 0 || echo "the minor is still in use"
rm /tmp/hold
drbdsetup down r; modprobe -r drbd
"""


def test_minor_is_free_at_once(cluster):
    """A helper that still runs for a deleted device does not keep its minor in use."""
    done = cluster(1, engine="9", disks=SHARED_DISKS, capture=False)[0].run(REUSED_MINOR, timeout=900)
    assert not done.rc and "still in use" not in done.out, done.out + done.err


def test_strict_names_switched_on(cluster):
    """Names from before are kept, and the log tells which they are."""
    node = cluster(1, engine="9", disks=SHARED_DISKS, capture=False)[0]
    node.sh("set -e; modprobe drbd; cd /sys/module/drbd/parameters; echo N > strict_names; "
            "drbdsetup new-resource a@b 0; drbdsetup new-peer a@b 1 --_name=c@d; drbdsetup new-peer a@b 2 --_name=e; "
            "echo Y > strict_names; drbdsetup down a@b; cd /; modprobe -r drbd")
    log = node.sh("dmesg")
    assert "a@b c@d: non-strict name still in use" in log and " 2 non-strict names still in use" in log, log


SLOW_MODPROBE = r"""
modprobe drbd; drbdsetup new-resource r 0
printf '#!/bin/sh\ncase "$*" in *_slow) : >/tmp/held; while [ -e /tmp/hold ]; do sleep 0.1; done; esac\n' >/tmp/modprobe
chmod +x /tmp/modprobe; : >/tmp/hold; rm -f /tmp/held
old=$(cat /proc/sys/kernel/modprobe); echo /tmp/modprobe >/proc/sys/kernel/modprobe
drbdsetup new-peer r 1 --_name=p --transport=slow >/dev/null 2>&1 &
timeout 30 sh -c 'until [ -e /tmp/held ]; do sleep 0.1; done' || echo "modprobe was not called"
drbdsetup events2 --now >/dev/null &
sleep 2
timeout -s KILL 10 drbdsetup new-resource s 0 || echo "the dump holds up other resources"
rm /tmp/hold; wait; echo "$old" >/proc/sys/kernel/modprobe
sleep 1; drbdsetup down r; drbdsetup down s; modprobe -r drbd
"""


def test_waiting_dump_holds_up_nobody(cluster):
    """A state dump that has to wait does not block commands for other resources."""
    done = cluster(1, engine="9", disks=SHARED_DISKS, capture=False)[0].run(SLOW_MODPROBE, timeout=300)
    assert not done.rc and not done.out.strip(), done.out + done.err
