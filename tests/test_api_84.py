"""Version 1 of family drbd: the unmodified tools of DRBD 8.4 on the new engine."""

import collections
import difflib
import re

import pytest

from conftest import DISKS
from drbdlab import Resource
from test_drbd2 import INTERNAL, MINOR, Ynl, address, live
from test_peers_84 import mixed_pair

SETUP = "/lib/drbd/drbdsetup-84"

# One step a line: the nodes (A, B), and a command. `s` is drbdsetup, `adm` drbdadm, and `edit` runs sed on the
# resource file. After each step the cluster comes to rest, and both nodes are looked at. With "~" only the exit
# code counts, because 8.4 has a wrong count of bits for a while after shrinking. With "&" the next step follows at
# once. For "!" see RESULTS. "cut" and "heal" are about the network.
ALONE = """
A s show all
A s role 0
A s status r0
A s del-resource r0
A s down r0
A s new-minor r0 0 0
A s new-resource r0 --on-no-data-accessible=suspend-io
A s new-resource r0
A s new-resource a:b && s del-resource a:b
A s new-minor r0 0 0
A s new-minor r0 1 0
A s resource-options r0 --cpu-mask=1
A s resource-options r0 --cpu-mask=xyz
A s resource-options r0 --set-defaults
A s del-resource r0
A s primary 0
A s primary 7
A s secondary 0
A s detach 0
A s outdate 0
A s disk-options 0 --al-extents=100
A s resize 0
A s invalidate-remote 0
A s new-current-uuid 0
A s attach 0 /dev/none /dev/none internal
A s attach 0 /dev/vda /dev/none flexible
A s attach 0 /dev/vda /dev/vda internal
A s disconnect $A:7000 $B:7000
A s net-options $A:7000 $B:7000 --timeout=50
AB adm --force create-md r0
A s attach 0 /dev/vda /dev/vda internal --size=1G
A s attach 0 /dev/vda /dev/vda internal --resync-after=0
A s attach 0 /dev/vda /dev/vda internal $DISK_OPTIONS
A s attach 0 /dev/vda /dev/vda internal
A s show 0 --show-defaults
A s disk-options 0 --c-min-rate=300
A s disk-options 0 --resync-after=0 --fencing=dont-care --resync-rate=7M
A s disk-options 0 --set-defaults --al-extents=127
A s del-minor 0
A s primary 0
A s outdate 0
A s verify 0
A s pause-sync 0
A s pause-sync 0
A s resume-sync 0
A s resume-sync 0
A s role 0; s state 0; s cstate 0; s dstate 0; s sh-status 0
A s get-gi 0; s show-gi 0
A s check-resize 0
A s primary 0 --force
A s get-gi 0
A dd if=/dev/urandom of=/dev/drbd0 bs=64k count=2 oflag=direct status=none
A cp /usr/bin/head /tmp/systemd-udevd; /tmp/systemd-udevd -c1 /dev/drbd0 >/dev/null
A exec 9</dev/drbd0; s secondary 0
A exec 9</dev/drbd0; s down r0
A s detach 0
A s invalidate 0
A s suspend-io 0
A s resume-io 0
A s connect r0 $A:7000 $B:7000 --discard-my-data
A s secondary 0
A head -c1 /dev/drbd0
~A s resize 0 --size=8M
!A s resize 0 --size=1G
~A s resize 0
A s new-current-uuid 0
A s outdate 0
A s primary 0
A s invalidate 0
A s connect r0 $A:7000 $B:7000 --protocol=A --allow-two-primaries
A s connect r0 $A:7000 $B:7000 --on-congestion=pull-ahead
A s connect r0 $A:7000 $B:7000 --verify-alg=none
A s connect r0 $A:7000 $B:7000 --csums-alg=none
A s connect r0 $A:7000 $B:7000 --data-integrity-alg=none
A s connect r0 $A:7000 $B:7000 --cram-hmac-alg=none --shared-secret=x
A s connect r0 $A:7000 $B:7000 --alternate-address=$A:7001 --alternate-peer-address=$B:7001
A s connect r0 $A:7000 $B:7000 $NET_OPTIONS
A setpriv --reuid=65534 $SETUP show r0
A setpriv --reuid=65534 $SETUP detach 0
A setpriv --bounding-set=-net_admin $SETUP suspend-io 0
A setpriv --bounding-set=-sys_admin $SETUP resume-io 0
A s status r0 --statistics --color=always | sed 's/:[0-9]\\+/:N/g'
A s connect r0 $A:7000 $B:7000
A s connect r0 $A:7001 $B:7000
A s connect r0 $A:7001 $B:7001
A s new-resource r1
A s connect r1 $A:7000 $B:7001
A s connect r1 $A:7001 $B:7000
A s connect r1 ipv6:[$A6]:7001 ipv6:[$B6]:7001
A s del-resource r1
A s down r1
A s wait-connect 0 --wfc-timeout=1 --degr-wfc-timeout=1 --outdated-wfc-timeout=1
A s net-options $A:7000 $B:7000 --ko-count=9
A s net-options $A:7000 $B:7000 --protocol=C
A s net-options $A:7000 $B:7000 --unplug-watermark=16
A s net-options $A:7000 $B:7000 --set-defaults --protocol=B
A s disconnect $A:7000 $B:7000
A s disconnect $A:7000 $B:7000
A s detach 0
A s del-minor 0
A s del-resource r0
"""

TOGETHER = """
AB adm --force create-md r0
A adm up r0
A adm -d adjust r0
A s new-current-uuid 0 --clear-bitmap
B adm up r0
AB adm wait-connect r0
A adm primary r0
A adm pause-sync r0
A adm primary --force r0
A s sh-status 0
A adm resume-sync r0
AB s wait-sync 0
AB s get-gi 0
B adm primary r0
A dd if=/dev/urandom of=/dev/drbd0 bs=64k count=2 oflag=direct status=none
A adm verify r0
AB edit 's/protocol C;/& verify-alg md5; max-buffers 4000;/; s/c-plan-ahead 0;/& al-extents 301;/'
AB adm -d adjust r0
A adm adjust r0
B adm adjust r0
AB adm -d adjust r0
AB adm adjust r0
B adm verify r0
A s verify 0 --start=1M --stop=2M
!B adm outdate r0
A adm invalidate r0
B adm invalidate r0
A adm invalidate-remote r0
B adm detach r0
A adm detach r0
A dd if=/dev/urandom of=/dev/drbd0 bs=64k count=2 oflag=direct status=none
B adm attach r0
A adm detach r0
A dd if=/dev/drbd0 of=/dev/null bs=64k count=2 iflag=direct status=none
A adm adjust r0
AB adm net-options --allow-two-primaries r0
B adm primary r0
A adm net-options --allow-two-primaries=no r0
B adm secondary r0
A adm adjust r0
AB adm -d adjust r0
B adm disconnect r0
A dd if=/dev/urandom of=/dev/drbd0 bs=64k count=2 oflag=direct status=none
AB s get-gi 0
B adm -d adjust r0
B adm adjust r0
A adm disconnect --force r0
A adm invalidate-remote r0
A adm connect r0
A adm disconnect r0
B adm disconnect r0
B adm primary r0
AB dd if=/dev/urandom of=/dev/drbd0 bs=64k count=2 oflag=direct status=none
B adm secondary r0
AB : >/tmp/hold
&AB adm connect r0
&AB until grep -q ^split-brain /tmp/calls; do sleep 0.1; done
AB rm /tmp/hold
AB adm cstate r0
B adm connect --discard-my-data r0
A adm connect r0
AB edit 's/c-plan-ahead 0;/& fencing resource-only;/'
AB adm adjust r0
AB adm -d adjust r0
A adm disconnect r0
B adm primary r0
A adm connect r0
cut
A adm invalidate-remote r0
B adm invalidate r0
B adm primary r0
B adm down r0
B adm up r0
B adm primary r0
AB cat /tmp/calls
heal
A adm secondary r0
B adm primary r0
B adm resize --size=8M r0
B adm resize r0
B adm secondary r0
A adm down r0
B adm down r0
"""

# Two volumes, as drbdadm goes through them one by one. Then the nodes know each other by addresses that their
# connections do not come from, as behind NAT.
VOLUMES = """
AB edit 's/protocol C;/& unplug-watermark 16;/; s/c-plan-ahead 0;/& max-bio-bvecs 64;/'
AB edit 's,volume 0 .*,& volume 1 { device minor 1; disk /dev/vdb; meta-disk internal; },'
AB adm --force create-md r0
AB adm up r0
AB adm -d adjust r0
A adm primary r0
A adm primary --force r0
A adm role r0; adm dstate r0; adm sh-status r0
B adm primary r0
A dd if=/dev/urandom of=/dev/drbd1 bs=64k count=2 oflag=direct status=none
A exec 9</dev/drbd0 8</dev/drbd1; adm secondary r0
A adm secondary r0
B adm primary r0
A adm detach r0/1
A adm adjust r0
A adm invalidate r0/1
A adm disconnect r0
B dd if=/dev/urandom of=/dev/drbd1 bs=64k count=2 oflag=direct status=none
A adm outdate r0
A adm primary r0
A adm connect --tentative r0
A adm disconnect r0
B adm disconnect r0
A ip address add 10.77.0.11/24 dev $(ip -o address show to $A | cut -d' ' -f2)
B ip address add 10.77.0.12/24 dev $(ip -o address show to $B | cut -d' ' -f2)
A s connect r0 0.0.0.0:7000 10.77.0.12:7000 --ping-timeout=100 --timeout=90
B s connect r0 0.0.0.0:7000 10.77.0.11:7000 --ping-timeout=100 --timeout=90
AB s wait-connect 1 --wait-after-sb
B adm secondary r0
A adm down r0
B adm down r0
"""

ENVIRONMENT = f"""SETUP={SETUP} A=10.77.0.1 B=10.77.0.2 A6=fd77::1 B6=fd77::2
DISK_OPTIONS="--on-io-error=pass_on --fencing=resource-only --disk-barrier=no --disk-flushes=no --disk-drain=no \
--md-flushes=no --resync-rate=5M --al-extents=211 --al-updates=no --discard-zeroes-if-aligned=no \
--disable-write-same --c-plan-ahead=3 --c-delay-target=4 --c-fill-target=1M --c-max-rate=6M --c-min-rate=1M \
--disk-timeout=5000 --read-balancing=64K-striping --max-bio-bvecs=64 --rs-discard-granularity=0"
NET_OPTIONS="--protocol=A --timeout=70 --max-epoch-size=99 --max-buffers=555 --unplug-watermark=44 \
--connect-int=11 --ping-int=12 --sndbuf-size=1M --rcvbuf-size=2M --ko-count=3 --cram-hmac-alg=sha1 \
--shared-secret=hush --after-sb-0pri=discard-local --after-sb-1pri=consensus --after-sb-2pri=violently-as0p \
--always-asbp --rr-conflict=call-pri-lost --ping-timeout=13 --data-integrity-alg=sha1 --tcp-cork=no \
--on-congestion=pull-ahead --congestion-fill=3M --congestion-extents=77 --csums-alg=md5 \
--csums-after-crash-only --verify-alg=sha256 --use-rle=no --socket-check-timeout=14"
s() {{ $SETUP "$@"; }}
adm() {{ drbdadm "$@"; }}
edit() {{ sed -i "$1" /etc/drbd.d/r0.res; }}
"""

# What a handler such as crm-fence-peer.sh reads. Only node0 can outdate its peer. A split brain is held until
# both nodes have seen it; otherwise one of them may just lose the connection.
HANDLER = """#!/bin/sh
echo "$1 $DRBD_RESOURCE $DRBD_MINOR $DRBD_PEER $DRBD_PEER_AF $DRBD_PEER_ADDRESS $DRBD_CONF" >>/tmp/calls
while [ -e /tmp/hold ]; do sleep 0.1; done
[ "$1 $DRBD_PEER" != "fence-peer node1" ] || exit 4
"""

OPTIONS = {
    "net": {"protocol": "C", "ping-timeout": 100, "timeout": 90},
    "disk": {"c-plan-ahead": 0, "resync-rate": "100M"},
    "handlers": {name: f'"/bin/sh /tmp/handler {name}"' for name in ("fence-peer", "split-brain")},
}

# What differs from run to run with one driver, too.
NOISE = [
    (r"\b(?!0{16})[0-9A-F]{16}\b", "UUID"),
    (r"\b(ns|nr|dw|dr|al|bm|lo|pe|ua|ap|ep):\d+", r"\1:N"),
    (r"(?m)^\s+(\[[=>.]+\] sync'ed|finish:).*\n", ""),
]

# The same in the history of a connection: which thread notices first that the socket is closed, and whether it does so
# before this node leaves for a split brain, too.
RACES = [("BrokenPipe", "NetworkFailure"), ("NetworkFailure Disconnecting", "Disconnecting")]

# Where we differ from the 8.4 driver on purpose; upgrade.rst tells users. See also test_one_role_for_all_volumes.
# In what is printed, (pattern, replacement) for both,
EXPLAINED = [
    # Another version of the driver.
    (r"(?m)^(version:|srcversion:|built-in).*\n", ""),
    # 8.4 stops writing its activity log while all bits are set, and shows that as the last flag.
    (r"(?m)( [rs][-a][-p][-u][-dbna])s$", r"\1-"),
]
# in states that only 8.4 passes through, likewise for its histories,
PASSING = [
    # We stay in WFConnection until the handshake is over, and connect all volumes at once.
    ("WFReportParams ", ""),
    # We check a disk before it is Attaching.
    ("Attaching Diskless ", ""),
]
# and in the results of the steps that are marked with "!": the exit codes of 8.4 and of our driver.
RESULTS = {
    # 8.4 stores a size that the disk does not have, and then cannot attach it with that option.
    "!A s resize 0 --size=1G": (0, 10),
    # 8.4 reports success to the handler that fences it, but a connected disk stays UpToDate.
    "!B adm outdate r0": (0, 20),
}

UNSETTLED = re.compile(r"cs:(?!Unconfigured|StandAlone|WFConnection|Connected|PausedSync)|Attaching|Negotiating|Failed")


def at_rest(texts, cut):
    """Whether /proc/drbd of both nodes shows that nothing is going to happen by itself."""
    if any(UNSETTLED.search(text) for text in texts):
        return False
    a, b = (re.search(r" 0: cs:(\w+) ro:(\w+)/(\w+) ds:(\w+)/(\w+)", text) for text in texts)
    states = {one[1] if one else "StandAlone" for one in (a, b)}
    if states <= {"StandAlone", "WFConnection"}:
        return cut or states != {"WFConnection"}
    return (not cut and a and b and a[1][:-1] == b[1][:-1] and a.group(2, 3, 4, 5) == b.group(3, 2, 5, 4) and
            (a[1] != "Connected" or {a[4], a[5]} - {"Diskless"} != {"UpToDate", "Inconsistent"} and
             {a[4], a[5]} - {"Diskless"} != {"UpToDate", "Outdated"}))


def rest(lab, cut):
    """Wait until the cluster is at rest, and no helper runs; returns /proc/drbd of both nodes."""
    look = "while IFS= read -r line; do echo \"$line\"; done </proc/drbd"
    last = None
    for _ in lab[0].polls(120, 0.1):
        texts = [clean(text) for text in lab.all(look)]
        calls = [re.findall(r"helper command: .*", node.console.read_text(errors="replace")) for node in lab]
        # A helper may end between the two looks, so the states only count if it had ended in the round before.
        if (texts, calls) == last and at_rest(texts, cut) and \
                all(2 * sum("exit code" in call for call in some) == len(some) for some in calls):
            break
        last = texts, calls
    return texts


def clean(text):
    """A text without what may differ."""
    for pattern, replacement in NOISE + EXPLAINED:
        text = re.sub(pattern, replacement, text)
    return text


def histories(node):
    """What events and events2 have printed: for each property of each object, the values that it went through."""
    seen = collections.defaultdict(list)

    def note(key, value):
        if seen[key][-1:] != [value]:
            seen[key].append(value)

    (node.directory / "events").write_text(node.sh("cat /tmp/events2 /tmp/events"))
    for line in node.sh("cat /tmp/events2").splitlines():
        action, kind, *words = line.split()
        # 8.4 numbers the events of helpers before it is their turn, which looks like a gap.
        if "skipped" in line:
            assert node.engine == "84", f"{node.name}: events2 missed an event: {line}"
            continue
        fields = dict(word.partition(":")[::2] for word in words)
        name = " ".join([kind] + [fields.pop(key) for key in ("name", "conn-name", "volume") if key in fields])
        # events2 calls WFReportParams Connected; the handshake is over when the role of the peer is known.
        if node.engine == "84" and kind == "connection":
            if fields.get("role", "Unknown") != "Unknown":
                fields["connection"] = "Connected"
            elif fields.get("connection") == "Connected":
                fields["connection"] = "WFReportParams"
        if kind == "helper":
            seen[f"events2 {name} {fields['helper']}"].append(f"{action} {fields.get('status', '')}")
        elif action != "change":
            seen[f"events2 {name}"].append(action)
        for key, value in fields.items() if kind != "helper" else ():
            note(f"events2 {name} {key}", value)
    for minor, *values in re.findall(r"ST-new (\S+)\s+{ cs:(\w+) ro:(\w+)/(\w+) ds:(\w+)/(\w+) (\S+) }",
                                     node.sh("cat /tmp/events")):
        for key, value in zip(("cs", "role", "peer", "disk", "pdsk", "flags"), values):
            note(f"events {minor} {key}", value)
    for key in sorted(seen):
        history = " ".join(seen[key])
        for states, replacement in (PASSING if node.engine == "84" else []) + RACES:
            history = history.replace(states, replacement)
        yield from (f"{node.name} {key}: {value}" for value in history.split())


def transcript(lab, script):
    """Run a script; yields the lines of all that is seen."""
    resource = Resource(lab, options=OPTIONS)
    resource.install()
    for node in lab:
        node.write_file("/tmp/handler", HANDLER)
        node.sh(": >/tmp/calls")
        for command in "events", "events2":
            node.spawn(f"exec {SETUP} {command} all >/tmp/{command} 2>&1")
        node.wait_until("grep -q 'exists -' /tmp/events2 && [ $(awk '$2 == 16 && $4 != 0' /proc/net/netlink | wc -l) = 2 ]")
    cut = False
    for number, step in enumerate(script.strip().splitlines()):
        who, _, command = step.partition(" ")
        nodes = [lab["AB".index(letter)] for letter in who.lstrip("~!&")] if command else []
        seen = []
        if not command:
            cut = who == "cut"
            (lab.cut if cut else lab.heal)(0, 1)
        for node in nodes:
            done = node.run(ENVIRONMENT + command)
            if who[0] == "!":
                assert done.rc == RESULTS[step][node.engine != "84"], f"{step} with engine {node.engine}: {done.err}"
                continue
            # The texts for people that follow the error code are our own.
            codes = re.findall(r"(?:Failure|failed): \(-?\d+\)", done.err) if done.rc else []
            seen += [f"exit {done.rc} {codes}", *clean(done.out).splitlines()]
        procs = rest(lab, cut) if who[0] != "&" else []
        if who[0] not in "~!&":
            for node, text in zip(lab, procs):
                seen += [f"{node.name}: {line}" for line in text.splitlines()]
            for node in nodes:
                out = node.sh(f"{SETUP} show all; {SETUP} status all --verbose; {SETUP} events2 all --now")
                seen += [f"{node.name}: {line}" for line in clean(out).splitlines()]
        yield from (f"{number} {step[:60]} | {line}" for line in seen)
    for node in lab:
        node.wait_until("tail -n1 /tmp/events2 | grep -q 'destroy resource name:r0\\|exists -'")
        yield from histories(node)


@pytest.mark.long
@pytest.mark.parametrize("script", [ALONE, TOGETHER, VOLUMES], ids=["alone", "together", "volumes"])
def test_same_as_84(cluster, script):
    """The same commands, mistakes and failures lead to the same with the base kernel's 8.4 driver and with ours."""
    def record(lab):
        seen = list(transcript(lab, script))
        (lab.directory / "transcript").write_text("\n".join(seen) + "\n")
        for node in lab:
            node.stop()
        return seen

    labs = [cluster(2, engine=engine, disks=DISKS, capture=False) for engine in ("84", "9v1")]
    differences = list(difflib.unified_diff(*labs[0].parallel(record, labs), "8.4", "ours", lineterm="", n=0))
    assert not differences, "\n".join(differences)


@pytest.mark.long
def test_one_role_for_all_volumes(cluster):
    """8.4 has a role for each volume. Here a request for one minor acts on all, and needs data for all."""
    node, = cluster(1, engine="9v1", disks=DISKS, capture=False)
    steps = [  # with the minors that are Primary afterwards, in 8.4 and in our driver
        ("s primary 0 --force", "0", ""),
        ("s attach 1 /dev/vdb /dev/vdb internal; s primary 0 --force", "0", "0 1"),
        ("s primary 1 --force", "0 1", "0 1"),
        ("exec 9</dev/drbd1; s secondary 0", "1", "0 1"),
        ("s secondary 1", "", ""),
    ]
    for column, engine in enumerate(("84", "9v1")):
        node.load_engine(engine)
        node.sh(ENVIRONMENT + "drbdmeta --force 0 v08 /dev/vda internal create-md && "
                "drbdmeta --force 1 v08 /dev/vdb internal create-md && s new-resource r0 && "
                "s new-minor r0 0 0 && s new-minor r0 1 1 && s attach 0 /dev/vda /dev/vda internal")
        for command, *minors in steps:
            node.run(ENVIRONMENT + command)
            primary = re.findall(r"(\d): cs:\w+ ro:Primary", node.sh("cat /proc/drbd"))
            assert primary == minors[column].split(), f"{engine}: {command}"
        node.sh(f"{SETUP} down r0")


@pytest.mark.long
def test_two_families_at_once(cluster):
    """One module without parameters: drbdadm runs a pair in 8.4 syntax while drbd2 runs three nodes."""
    lab = cluster(3, engine="9v1", disks=DISKS)
    a, b, _ = lab
    pair = Resource(lab, volumes=[(0, "/dev/vdb")], port=7100, nodes=[a, b], options={"net": {"ping-timeout": 100}})
    pair.install()
    lab.all("modprobe drbd && drbdmeta --force 5 v09 /dev/vda internal create-md 3")
    pair.create_md()
    pair.up()
    pair.wait(a, cstate="Connected")
    a.sh(f"{SETUP} new-current-uuid 0 --clear-bitmap")
    pair.wait_synced()
    pair.primary(a)
    writer = a.spawn("exec 9<>/dev/drbd0; until [ -e /tmp/stop ]; do "
                     "dd if=/dev/urandom of=/dev/drbd0 bs=4k seek=$((RANDOM % 2000)) count=1 oflag=direct status=none"
                     f" && {SETUP} show all | grep ^resource >>/tmp/listed && sleep 0.5 || exit; done")
    live(lab.nodes, [lab.address(node.number) for node in lab], ["/dev/vda"] * 3, lab.parallel)
    a.sh(": >/tmp/stop")
    writer.check()
    assert set(a.sh("cat /tmp/listed").splitlines()) == {"resource r0 {"}
    assert pair.states(b) == (["Secondary/Primary"], ["Connected"], ["UpToDate/UpToDate"])
    assert a.sh("drbdadm -d adjust r0") == ""
    pair.secondary(a)
    assert len(set(pair.data_checksums())) == 1
    pair.down()
    lab.all("modprobe -r drbd")


@pytest.mark.long
def test_84_peer_by_drbd2(cluster):
    """What drbd-utils 9.36 make of an 8.4 installation: its disk and its peer, driven through drbd2 alone."""
    lab, pair = mixed_pair(cluster, "v08")
    node, peer = lab
    pair.down([node])
    pair.primary(peer)
    pair.scribble(peer)
    pair.secondary(peer)
    node.write_file("/tmp/helper", '#!/bin/sh\necho "$*" >>/tmp/calls\n')
    node.sh("drbdadm apply-al r0 && chmod +x /tmp/helper && printf /tmp/helper >/sys/module/drbd/parameters/usermode_helper")
    one, to = Ynl(node, {}), {"peer-node-id": 0}
    one.do("resource-new", resource_opts={"node-id": 2 ** 32 - 1, "drbd8-compat-mode": 1})
    one.do("device-new", {"minor": 0, "volume": 0})
    one.do("device-attach", {"minor": 0},
           disk_conf={"backing-dev": "/dev/vda", "meta-dev": "/dev/vda", "meta-dev-idx": INTERNAL, "unplug-watermark": 16})
    one.do("connection-new", to, net_conf={"connection-name": "peer", "ping-timeo": 100})
    one.do("path-new", {**to, "my-address": address(lab.address(0), 7000), "peer-address": address(lab.address(1), 7000)})
    one.do("connection-connect", to)
    pair.identical()
    # drbdadm 9 fails on minor-0 if the configuration has volume sections, and that would veto the resync.
    assert "before-resync-target ynl" in node.sh("cat /tmp/calls").splitlines()
    one.do("resource-primary")
    pair.scribble(node, seek=100)
    one.do("resource-secondary")
    pair.identical()
    one.do("resource-down")
    one.ask(end=True)


def test_84_mode_by_drbd2(cluster):
    """The own node id follows from that of the only peer, and what a v08 disk knows about the peer moves along."""
    node, = cluster(1, engine="9", disks=DISKS, capture=False)
    meta = f"drbdmeta --force {MINOR} v08 /dev/vda internal"
    node.sh(f"modprobe drbd && {meta} create-md && {meta} set-gi 1D0D0D0D0D0D0D00:2D0D0D0D0D0D0D00:::1:1")
    one = Ynl(node, {})

    def options():
        opts = one.ask(dump="resource-get")["items"][0]["resource"]["resource-opts"]
        return opts["node-id"], opts["drbd8-compat-mode"], opts["auto-promote"]

    one.refused("resource-new", 22, "node id 2", resource_opts={"node-id": 2, "drbd8-compat-mode": 1})
    one.do("resource-new", resource_opts={"node-id": 2 ** 32 - 1, "explicit-drbd8-compat": 1})
    one.do("resource-set", set_defaults=True)
    one.refused("resource-set", 22, "auto-promote", resource_opts={"auto-promote": 1})
    assert options() == (0, 1, 0)
    one.do("device-new", {"minor": MINOR, "volume": 0})
    one.do("device-attach", {"minor": MINOR},
           disk_conf={"backing-dev": "/dev/vda", "meta-dev": "/dev/vda", "meta-dev-idx": INTERNAL})
    one.refused("connection-new", 22, "only 0 and 1", {"peer-node-id": 2}, net_conf={"connection-name": "p"})
    one.do("connection-new", {"peer-node-id": 0}, net_conf={"connection-name": "p"})
    one.refused("connection-new", 22, "one peer", {"peer-node-id": 2}, net_conf={"connection-name": "q"})
    assert options() == (1, 1, 0)
    found, = one.ask(dump="peer-device-get")["items"]
    assert found["peer-device"]["statistics"]["bitmap-uuid"] == 0x2D0D0D0D0D0D0D00
    one.do("resource-down")
    one.ask(end=True)
    assert node.sh(f"{meta} get-gi").startswith("1D0D0D0D0D0D0D00:2D0D0D0D0D0D0D00:")


def test_disks_without_a_peer(cluster):
    """As after a `down` that failed half way: /proc/drbd shows the disks, and the next peer gets the strictest fencing."""
    node, = cluster(1, engine="9v1", disks=DISKS, capture=False)
    node.load_engine("9v1")
    node.sh(ENVIRONMENT + "drbdmeta --force 0 v08 /dev/vda internal create-md && "
            "drbdmeta --force 1 v08 /dev/vdb internal create-md && s new-resource r0 && "
            "s new-minor r0 0 0 && s new-minor r0 1 1 && s attach 0 /dev/vda /dev/vda internal && "
            "s attach 1 /dev/vdb /dev/vdb internal --fencing=resource-only")
    one = Ynl(node, {})

    def fencing():
        found, = one.ask(dump="connection-get")["items"]
        return found["connection"]["net-conf"]["fencing"]

    before = fencing()
    one.ask(do="connection-del", attrs={"context": {"resource-name": "r0", "peer-node-id": 1}})
    assert not one.ask(dump="connection-get")["items"]
    assert node.sh("cat /proc/drbd").count("cs:StandAlone ro:Secondary/Unknown ds:Inconsistent/DUnknown") == 2
    node.sh(f"{SETUP} resume-io 0")
    assert fencing() == before == "resource"
    # Adding the peer would wait for a `down` that hangs on the disk.
    one.ask(do="connection-del", attrs={"context": {"resource-name": "r0", "peer-node-id": 1}})
    node.sh(f"{SETUP} detach 0 --force")
    assert not one.ask(dump="connection-get")["items"]
    one.ask(end=True)
    node.sh(f"{SETUP} down r0")
