"""Newer drbd-utils use family drbd2 for everything, so each of its commands, parameters and options has a case here.

The names are read from the specification; one without a row fails test_all_of_drbd2_has_a_case.

OPTIONS: setting an option through drbd2 changes that option and no other, and leaves the driver as drbdsetup does.
What the option then does is the business of the scenario in test_option_table.
COMMANDS: a case shows the effect of the command or parameter, and has to have sent it.
"""

import concurrent.futures
import contextlib
import errno
import hashlib
import struct

import yaml
from conftest import DISKS
from test_control_plane import long
from test_drbd2 import HERE, INTERNAL, MINOR, NAME, Ynl, address

from drbdlab import MIB

SPEC = HERE.parent / "Documentation/netlink/specs/drbd2.yaml"
DEVICE = f"/dev/drbd{MINOR}"
DISK = "/dev/mapper/lower"
BY_MINOR = {"minor": MINOR}
BLOCK = 4096

# ---- options ----


def changes(value, drbdsetup=None, **needs):
    """Can be changed. drbdsetup: the same for that program, if version 9.22 knows it; needs: other options."""
    return "changes", value, drbdsetup, needs


def fixed(value, drbdsetup=None, implies=None):
    """Is given when the object is created. implies: other options that follow from it."""
    return "fixed", value, drbdsetup, implies or {}


def refused(value):
    """Only the default is supported."""
    return "refused", value, None, {}


OPTIONS = {
    "resource-opts": {
        "cpu-mask": changes("1", "--cpu-mask=1"),
        "on-no-data-accessible": changes("suspend-io", "--on-no-data-accessible=suspend-io"),
        "auto-promote": changes(0, "--auto-promote=no"),
        "node-id": fixed(7),
        "peer-ack-window": changes(8192, "--peer-ack-window=4M"),
        "twopc-timeout": changes(70, "--twopc-timeout=70"),
        "twopc-retry-timeout": changes(7, "--twopc-retry-timeout=7"),
        "peer-ack-delay": changes(70, "--peer-ack-delay=70"),
        "auto-promote-timeout": changes(70, "--auto-promote-timeout=70"),
        "max-io-depth": changes(70, "--max-io-depth=70"),
        "quorum": changes(1024, "--quorum=majority"),
        "on-no-quorum": changes("io-error", "--on-no-quorum=io-error"),
        "quorum-min-redundancy": changes(1025, "--quorum-minimum-redundancy=all"),
        "on-suspended-primary-outdated": changes("force-secondary", "--on-suspended-primary-outdated=force-secondary"),
        "drbd8-compat-mode": fixed(1, implies={"auto-promote": 0}),
        "explicit-drbd8-compat": fixed(1, implies={"auto-promote": 0, "drbd8-compat-mode": 1}),
    },
    "device-conf": {
        "max-bio-size": fixed(65536, "--max-bio-size=65536"),
        "intentional-diskless": fixed(1, "--diskless=yes"),
        "block-size": fixed(2048),
        "discard-granularity": fixed(8192),
    },
    "disk-conf": {
        "backing-dev": fixed("/dev/./vda"),
        "meta-dev": fixed("/dev/./vda"),
        "meta-dev-idx": fixed(INTERNAL),
        "size": fixed(16384, "--size=8M"),
        "on-io-error": changes("pass-on", "--on-io-error=pass_on"),
        "resync-after": changes(70, "--resync-after=70"),
        "al-extents": changes(70, "--al-extents=70"),
        "disk-barrier": changes(1, "--disk-barrier=yes"),
        "disk-flushes": changes(0, "--disk-flushes=no"),
        "disk-drain": changes(0, "--disk-drain=no"),
        "md-flushes": changes(0, "--md-flushes=no"),
        "disk-timeout": changes(700, "--disk-timeout=700"),
        "read-balancing": changes("striping-64k", "--read-balancing=64K-striping"),
        "unplug-watermark": refused(16),
        "rs-discard-granularity": changes(65536, "--rs-discard-granularity=65536"),
        "al-updates": changes(0, "--al-updates=no"),
        "discard-zeroes-if-aligned": changes(0, "--discard-zeroes-if-aligned=no"),
        "disable-write-same": changes(1, "--disable-write-same=yes"),
        "bitmap": fixed(0),
    },
    "net-conf": {
        "shared-secret": changes("x" * 63, f"--shared-secret={'x' * 63}"),
        "cram-hmac-alg": changes("sha256", "--cram-hmac-alg=sha256"),
        "integrity-alg": changes("crc32c", "--data-integrity-alg=crc32c"),
        "verify-alg": changes("crc32c", "--verify-alg=crc32c"),
        "csums-alg": changes("crc32c", "--csums-alg=crc32c"),
        "protocol": changes("b", "--protocol=B"),
        "connect-int": changes(70, "--connect-int=70"),
        "timeout": changes(70, "--timeout=70"),
        "ping-int": changes(70, "--ping-int=70"),
        "ping-timeo": changes(70, "--ping-timeout=70"),
        "sndbuf-size": changes(MIB, "--sndbuf-size=1M"),
        "rcvbuf-size": changes(MIB, "--rcvbuf-size=1M"),
        "ko-count": changes(70, "--ko-count=70"),
        "max-epoch-size": changes(70, "--max-epoch-size=70"),
        "after-sb-0pri": changes("discard-least-changes", "--after-sb-0pri=discard-least-changes"),
        "after-sb-1pri": changes("discard-secondary", "--after-sb-1pri=discard-secondary"),
        "after-sb-2pri": changes("violently-as0p", "--after-sb-2pri=violently-as0p"),
        "rr-conflict": changes("retry-connect", "--rr-conflict=retry-connect"),
        "on-congestion": changes("pull-ahead", "--on-congestion=pull-ahead --protocol=A", protocol="a"),
        "cong-fill": changes(2048, "--congestion-fill=1M"),
        "cong-extents": changes(70, "--congestion-extents=70"),
        "two-primaries": changes(1, "--allow-two-primaries=yes"),
        "tcp-cork": changes(0, "--tcp-cork=no"),
        "always-asbp": changes(1, "--always-asbp=yes"),
        "use-rle": changes(0, "--use-rle=no"),
        "fencing": changes("resource", "--fencing=resource-only"),
        "connection-name": changes("other", "--_name=other"),
        "csums-after-crash-only": changes(1, "--csums-after-crash-only=yes"),
        "sock-check-timeo": changes(70, "--socket-check-timeout=70"),
        "transport-name": fixed("tcp", "--transport=tcp"),
        "max-buffers": changes(70, "--max-buffers=70"),
        "allow-remote-read": changes(0, "--allow-remote-read=no"),
        "tls": changes(1),
        "tls-privkey": changes(70),
        "tls-certificate": changes(70),
        "tls-keyring": changes(70),
        "load-balance-paths": refused(1),
        "rdma-ctrl-rcvbuf-size": refused(4096),
        "rdma-ctrl-sndbuf-size": refused(4096),
    },
    "peer-device-conf": {
        "resync-rate": changes(70, "--resync-rate=70"),
        "c-plan-ahead": changes(70, "--c-plan-ahead=70"),
        "c-delay-target": changes(70, "--c-delay-target=70"),
        "c-fill-target": changes(2048, "--c-fill-target=1M"),
        "c-max-rate": changes(700, "--c-max-rate=700"),
        "c-min-rate": changes(70, "--c-min-rate=70"),
        "bitmap": changes(0, "--bitmap=no"),
        "resync-without-replication": changes(0),
        "peer-tiebreaker": changes(0),
    },
}
CREATE_MD = f"drbdmeta --force {MINOR} v09 /dev/vda internal create-md 1"
# Nest: object, context, required options, and (drbd2, drbdsetup) commands to create, change and delete. Parents first.
OBJECTS = {
    "resource-opts": ("resource", {}, {"node-id": 0}, ("resource-new", f"new-resource {NAME} 0"),
                      ("resource-set", f"resource-options {NAME}"), "resource-del"),
    "device-conf": ("device", {**BY_MINOR, "volume": 0}, {}, ("device-new", f"new-minor {NAME} {MINOR} 0"),
                    None, "device-del"),
    "disk-conf": ("device", BY_MINOR, {"backing-dev": "/dev/vda", "meta-dev": "/dev/vda", "meta-dev-idx": -3},
                  ("device-attach", f"attach {MINOR} /dev/vda /dev/vda internal"),
                  ("disk-set", f"disk-options {MINOR}"), "device-detach"),
    "net-conf": ("connection", {"peer-node-id": 1}, {"connection-name": "peer"},
                 ("connection-new", f"new-peer {NAME} 1 --_name=peer"),
                 ("connection-set", f"net-options {NAME} 1"), "connection-del"),
    "peer-device-conf": ("peer-device", {"peer-node-id": 1, "volume": 0}, {}, None,
                         ("peer-device-set", f"peer-device-options {NAME} 1 0"), None),
}


def wrong_options(ynl, nest):
    """Go through the rows of a nest, and leave its object behind; yields what is not as they say."""
    kind, context, required, create, change, delete = OBJECTS[nest]
    context = {"resource-name": NAME, **context}
    prepare = [{"sh": CREATE_MD}] if nest == "disk-conf" else []
    dump = {"dump": f"{kind}-get"}

    def do(command, options=None, **more):
        return {"do": command, "attrs": {"context": context, **({nest: options} if options else {}), **more}}

    def run(*requests):
        """The options that the dump among them shows."""
        answers = ynl.ask(each=requests)["answers"]
        for request, answer in zip(requests, answers):
            assert "errno" not in answer and answer.get("reply", {}).get("state-result", "success") == "success" \
                and not answer.get("status"), f"{request}: {answer}"
        return answers[requests.index(dump)]["items"][0][kind][nest]

    make = [*prepare, do(create[0], required)] if create else []
    defaults = run(*make, dump, *([do(delete)] if create else []))
    for option, (how, value, drbdsetup, implied) in OPTIONS[nest].items():
        assert defaults[option] != value, f"{option}: {value} is the default"
        if how == "fixed":
            ways = [do(create[0], {**required, option: value})]
            ways += [{"sh": f"drbdsetup {create[1]} {drbdsetup}"}] if drbdsetup else []
            yield from ((option, way, seen) for way in ways
                        if (seen := run(*prepare, way, dump, do(delete))) != {**defaults, **implied, option: value})
        elif how == "refused":
            answer = ynl.ask(each=[*prepare, do(create[0], {**required, option: value})])["answers"][-1]
            if answer.get("errno") != errno.EINVAL:
                yield option, answer
    run(*make, dump)
    for option, (how, value, drbdsetup, needs) in OPTIONS[nest].items():
        if how == "changes":
            wanted = {option: value, **needs}
            reset = do(change[0], {k: v for k, v in required.items() if k == "connection-name"}, **{"set-defaults": True})
            ways = [do(change[0], wanted)] + ([{"sh": f"drbdsetup {change[1]} {drbdsetup}"}] if drbdsetup else [])
            yield from ((option, way, seen) for way in ways if (seen := run(way, dump, reset)) != {**defaults, **wanted})


def test_options_by_drbd2(cluster):
    """Each option is set by drbd2 and by drbdsetup, with the same result, and goes back with set-defaults."""
    node, = cluster(1, engine="9", disks=DISKS)
    node.sh("modprobe drbd")
    ynl = Ynl(node, {})
    wrong = [f"{nest} {found}" for nest in OBJECTS for found in wrong_options(ynl, nest)]
    assert not wrong, "\n".join(wrong)
    ynl.do("resource-down")
    ynl.ask(end=True)


# ---- commands: each case begins and ends with two connected Secondaries that have the same data ----


class Member(Ynl):
    """One of two nodes."""

    def __init__(self, node):
        super().__init__(node, {}, DISK)
        self.peer = {"peer-node-id": 1 - node.number}
        self.volume = {**self.peer, "volume": 0}

    def path(self, port=7000):
        """Context of a path to the peer."""
        mine, theirs = (address(self.node.lab.address(n), port) for n in (self.node.number, 1 - self.node.number))
        return {**self.peer, "my-address": mine, "peer-address": theirs}

    def attach(self, **more):
        """Returns the answer, whatever it is."""
        self.node.sh(f"drbdmeta {MINOR} v09 {DISK} internal apply-al")
        return self.ask(do="device-attach", attrs={
            "context": BY_MINOR, "disk-conf": {"backing-dev": DISK, "meta-dev": DISK, "meta-dev-idx": INTERNAL}, **more})

    def up(self):
        """With new metadata."""
        self.node.sh(f"drbdmeta --force {MINOR} v09 {DISK} internal create-md 1")
        self.do("resource-new", resource_opts={"node-id": self.node.number, "auto-promote": 0})
        self.do("device-new", {**BY_MINOR, "volume": 0})
        self.add_peer()
        self.attach()
        self.do("connection-connect", self.peer)

    def add_peer(self):
        """Without connecting."""
        self.do("connection-new", self.peer, net_conf={"connection-name": "peer", "ping-timeo": 100, "connect-int": 1,
                                                       "sock-check-timeo": 5, "verify-alg": "crc32c", "ko-count": 0})
        self.do("peer-device-set", self.volume, peer_device_conf={"c-plan-ahead": 0, "resync-rate": 100000, "c-min-rate": 0})
        self.do("path-new", self.path())

    def get(self, kind):
        """State and statistics of the only object of a kind."""
        item, = self.ask(dump=f"{kind}-get")["items"]
        return {**item[kind]["info"], **item[kind]["statistics"]}

    def until(self, kind, **wanted):
        """Wait until the only object of a kind has these values."""
        for _ in self.node.polls(120, 0.3):
            seen = self.get(kind)
            if all(seen[key.replace("_", "-")] == value for key, value in wanted.items()):
                return
        raise AssertionError(f"{self.node.name}: {kind} is not {wanted}: {seen}")

    def data(self):
        """Checksum of the start of the backing device, which is all that the cases write to."""
        return hashlib.md5(self.node.disks[0].path.read_bytes()[:4 * MIB]).hexdigest()

    def write(self, device=DEVICE, block=0):
        """One block."""
        self.node.sh(f"dd if=/dev/urandom of={device} bs={BLOCK} seek={block} count=1 oflag=direct")

    @contextlib.contextmanager
    def opened(self):
        """The device is open for writing, so that no other close is the last one."""
        holder = self.node.spawn(f"exec sleep 3600 9<> {DEVICE}")
        self.until("device", is_open=1)
        yield
        holder.kill()
        self.until("device", is_open=0)


def synced(*pair, disk="up-to-date"):
    """Wait until both are connected and have no resync."""
    for one in pair:
        one.until("peer-device", repl_state="established", disk_state=disk)


def part(*pair):
    """Both become StandAlone."""
    pair[0].do("connection-disconnect", pair[0].peer)
    pair[1].ask(do="connection-disconnect", attrs={"context": {"resource-name": NAME, **pair[1].peer}})
    for one in pair:
        one.until("connection", connection_state="standalone")


def join(first, second, **parms):
    """Both connect, the second with these parameters."""
    first.do("connection-connect", first.peer)
    second.do("connection-connect", second.peer, connect_parms={k.replace("_", "-"): v for k, v in parms.items()})


def received(one, action):
    """Blocks that a node gets by a resync that an action starts."""
    before = one.get("peer-device")["received"]
    action()
    for _ in one.node.polls(120, 0.3):
        if one.get("peer-device")["received"] > before:
            break
    one.until("device", disk_state="up-to-date")
    return (one.get("peer-device")["received"] - before) * 512 // BLOCK


def first_data(a, b):
    """The three ways in which new disks become UpToDate."""
    def anew():
        for one in a, b:
            one.do("resource-down")
            assert not one.ask(dump="state-get")["items"]
            one.write(DISK)
        a.node.lab.parallel(Member.up, (a, b))
        synced(a, b, disk="inconsistent")
        return a.data(), b.data()

    before = anew()
    a.do("device-new-current-uuid", BY_MINOR, new_current_uuid_parms={"clear-bm": True})
    synced(a, b)
    assert (a.data(), b.data()) == before

    before = anew()
    b.do("device-new-current-uuid", BY_MINOR, new_current_uuid_parms={"force-resync": True})
    synced(a, b)
    assert a.data() == b.data() == before[1]

    before = anew()
    a.do("resource-primary", want="no-up-to-date-disk")
    a.do("resource-primary", set_role_parms={"force": True})
    synced(a, b)
    assert a.data() == b.data() == before[0]
    a.do("resource-secondary")


def roles(a, b):
    """An opener keeps a node Primary, unless it is demoted by force."""
    b.do("resource-primary")
    a.until("connection", role="primary")
    with b.opened():
        b.do("resource-secondary", want="device-in-use")
        b.do("resource-secondary", set_role_parms={"force": True})
        b.until("resource", role="secondary", fail_io=1)
    a.until("connection", role="secondary")


def flush_to_peers(a, b):
    """With protocol A, suspend-io waits for a peer whose disk hangs, unless it is told not to."""
    for one in a, b:
        one.do("connection-set", one.peer, net_conf={"protocol": "a"})
    a.do("resource-primary")
    with a.opened(), concurrent.futures.ThreadPoolExecutor() as pool:
        a.write()
        a.do("resource-suspend-io", BY_MINOR)
        assert a.data() == b.data()
        a.do("resource-resume-io", BY_MINOR)

        b.node.sh("dmsetup suspend --nolockfs lower")
        a.write()
        a.do("resource-suspend-io", BY_MINOR, suspend_io_parms={"flush-to-peers": 0})
        assert a.get("resource")["susp"] and a.data() != b.data()
        a.do("resource-resume-io", BY_MINOR)
        assert not a.get("resource")["susp"]

        waiting = pool.submit(a.do, "resource-suspend-io", BY_MINOR, suspend_io_parms={"flush-to-peers": 1})
        try:
            a.node.wait_until(f"drbdsetup status {NAME} | grep -q suspended:user")
            a.node.sh("pgrep -r S drbd_cmd")
        finally:
            b.node.sh("dmsetup resume lower")
        waiting.result()
        assert a.data() == b.data()
        a.do("resource-resume-io", BY_MINOR)
    a.do("resource-secondary")
    for one in a, b:
        one.do("connection-set", one.peer, net_conf={"protocol": "c"})


def freeze(a, b):
    """Only a file system that is frozen writes its dirty pages."""
    a.do("resource-primary")
    writeback = "/proc/sys/vm/dirty_writeback_centisecs"
    interval = a.node.sh(f"cat {writeback}; echo 0 > {writeback}; mkfs.ext4 -q -E nodiscard {DEVICE} 4M >&2 && "
                         f"mount {DEVICE} /mnt && echo $((6 * 7))-dirty > /mnt/file")
    for frozen in 0, 1:
        a.do("resource-suspend-io", BY_MINOR, suspend_io_parms={"bdev-freeze": frozen})
        assert (b"42-dirty" in b.node.disks[0].path.read_bytes()) == frozen
        a.do("resource-resume-io", BY_MINOR)
    a.node.sh(f"umount /mnt && echo {interval.strip()} > {writeback}")
    a.do("resource-secondary")


def verify_and_repair(a, b):
    """A verify finds what differs in its range; a resync sends that, or everything."""
    def verify(first, last):
        a.do("peer-device-start-ov", a.volume, start_ov_parms={"start-sector": first * 8, "stop-sector": last * 8})
        synced(a, b)
        return a.get("peer-device")["out-of-sync"] * 512 // BLOCK

    everything = a.get("device")["size"] * 512 // BLOCK
    for block in 10, 500, 900:
        b.write(DISK, block)
    assert verify(400, 600) == 1
    b.refused("device-invalidate", errno.EINVAL, "node id 9", BY_MINOR, invalidate_parms={"sync-from-peer-node-id": 9})
    assert received(b, lambda: b.do("device-invalidate", BY_MINOR, invalidate_parms={
        "sync-from-peer-node-id": a.node.number, "reset-bitmap": 0})) == 1
    synced(a, b)
    assert verify(0, 1000) == 2
    assert received(b, lambda: a.do("peer-device-invalidate", a.volume, invalidate_peer_parms={"reset-bitmap": 0})) == 2
    synced(a, b)
    assert a.data() == b.data()

    a.do("peer-device-pause-sync", a.volume)
    b.until("peer-device", resync_susp_peer=1)
    a.do("device-invalidate", BY_MINOR)
    a.until("peer-device", repl_state="paused-sync-t")
    assert received(a, lambda: a.do("peer-device-resume-sync", a.volume)) == everything


def resize(a, b):
    """Shrink; grow without a resync; lay the activity log out anew; grow without the peer."""
    def both(mib):
        for one in a, b:
            one.until("device", size=mib * 2048)

    b.do("device-resize", BY_MINOR, resize_parms={"size": 6 * 2048})
    both(6)
    before = [one.get("peer-device")["received"] for one in (a, b)]
    b.do("device-resize", BY_MINOR, resize_parms={"size": 8 * 2048, "assume-clean": True})
    both(8)
    synced(a, b)
    assert [one.get("peer-device")["received"] for one in (a, b)] == before

    a.do("device-resize", BY_MINOR, resize_parms={"size": 8 * 2048, "al-stripes": 4, "al-stripe-size": 64})
    assert struct.unpack_from(">II", a.node.disks[0].path.read_bytes()[-4096:], 0x60) == (4, 64 // 4)


def split_brain(a, b):
    """Both write without each other; returns what the first has."""
    part(a, b)
    for one in a, b:
        one.do("resource-primary")
        one.write(block=one.node.number)
        one.do("resource-secondary")
    return a.data()


def discard_by_connect(a, b):
    """A tentative connect changes nothing; then the node that says so loses."""
    good, bad = split_brain(a, b), b.data()
    a.node.lab.disturbed = True
    join(a, b, tentative=True, discard_my_data=True)
    b.node.wait_until("dmesg | grep 'dry-run connect'")
    b.until("connection", connection_state="standalone")
    assert b.data() == bad
    a.ask(do="connection-disconnect", attrs={"context": {"resource-name": NAME, **a.peer}})
    a.until("connection", connection_state="standalone")
    join(a, b, discard_my_data=True)
    synced(a, b)
    assert a.data() == b.data() == good


def discard_by_attach(*pair):
    """After a split brain, a disk attaches only if it is told to lose; whether none, its node or the peer is Primary."""
    for a, b, primary in (*pair, None), (*reversed(pair), pair[0]), (*pair, pair[0]):
        good, bad = split_brain(a, b), b.data()
        # Taking the device down, too, makes it forget which data it has exposed.
        b.do("device-detach", BY_MINOR)
        b.do("device-del", BY_MINOR)
        assert not b.ask(dump="device-get")["items"]
        b.do("device-new", {**BY_MINOR, "volume": 0})
        join(a, b)
        synced(b)
        if primary:
            primary.do("resource-primary")
        assert "errno" in b.attach()
        b.until("device", disk_state="diskless")
        synced(a, disk="diskless")
        assert (a.data(), b.data()) == (good, bad)
        assert b.attach(**{"attach-parms": {"discard-my-data": True}})["reply"]["state-result"] == "success"
        synced(a, b)
        assert a.data() == b.data() == good
        if primary:
            primary.do("resource-secondary")


def detach(a, b):
    """A detach by force does not wait for a disk that hangs; an intentional one makes a client."""
    a.do("resource-primary")
    a.write()
    a.node.sh("dmsetup suspend --nolockfs lower")
    writer = a.node.spawn(f"dd if=/dev/urandom of={DEVICE} bs={BLOCK} count=1 oflag=direct")
    a.until("device", upper_pending=1)
    a.do("device-detach", BY_MINOR, detach_parms={"force": True})
    writer.check(120)
    a.node.sh("dmsetup resume lower")
    a.until("device", disk_state="diskless", is_intentional_diskless=0)
    a.do("resource-secondary")
    a.node.wait_until("[ $(dmsetup info -c --noheadings -o open lower) = 0 ]")
    a.attach()
    synced(a, b)
    b.do("device-detach", BY_MINOR, detach_parms={"intentional-diskless-detach": True})
    b.until("device", disk_state="diskless", is_intentional_diskless=1)
    b.attach()


def leave_by_force(a, b):
    """A Primary without a disk leaves its only peer by force alone."""
    a.node.lab.disturbed = True
    for command in "connection-disconnect", "connection-del":
        a.do("resource-primary")
        a.do("device-detach", BY_MINOR)
        a.do(command, a.peer, want="no-up-to-date-disk")
        a.do(command, a.peer, disconnect_parms={"force": True})
        a.do("resource-secondary")
        if command == "connection-del":
            assert not a.ask(dump="connection-get")["items"]
            a.add_peer()
        a.until("connection", connection_state="standalone")
        a.attach()
        a.do("connection-connect", a.peer)
        synced(a, b)


def outdate(a, b):
    """A node that has seen its peer Outdated is told to wait with another timeout."""
    def timeout():
        return a.ask(do="timeout-type-get", attrs={"context": {"resource-name": NAME, **a.volume}})["reply"]["timeout-type"]

    assert timeout() == "default"
    b.do("device-outdate", BY_MINOR)
    a.until("peer-device", disk_state="outdated")
    assert timeout() == "peer-outdated"
    part(a, b)
    join(a, b)


def names_and_paths(a, b):
    """Resources and paths come and go; each dump shows the named resource alone."""
    def names(kind, **context):
        items = a.ask(dump=f"{kind}-get", attrs={"context": context})["items"] or []
        return [item[kind]["context"]["resource-name"] for item in items]

    a.do("resource-new", {"resource-name": "new"}, resource_opts={"node-id": 0})
    a.do("resource-rename", {"resource-name": "new"}, rename_parms={"new-name": "other"})
    assert names("resource") == ["other", NAME]
    for kind in "resource", "device", "connection", "peer-device", "path":
        assert names(kind, **{"resource-name": NAME}) == [NAME]
        assert names(kind, **{"resource-name": "other"}) == ["other"] * (kind == "resource")
        assert a.ask(dump=f"{kind}-get", attrs={"context": {"resource-name": "new"}})["errno"] == errno.ENOENT
    a.do("resource-del", {"resource-name": "other"})
    assert names("resource") == [NAME]
    for command, paths in ("path-new", 2), ("path-del", 1):
        a.do(command, a.path(7001))
        assert len(names("path")) == paths


def alone(a, b):
    """A node grows without its peer only if that is said to have space, and forgets it. The last case."""
    def slot():
        return struct.unpack_from(">i", a.node.disks[0].path.read_bytes()[-4096:], 0x70 + 32 * b.node.number + 20)[0]

    size = 6 * 2048
    a.do("device-resize", BY_MINOR, resize_parms={"size": size})
    part(a, b)
    a.do("resource-primary")
    a.ask(do="device-resize", attrs={"context": BY_MINOR})
    assert a.get("device")["size"] == size
    a.do("device-resize", BY_MINOR, resize_parms={"assume-peer-has-space": True})
    assert a.get("device")["size"] > size
    a.do("connection-del", a.peer)
    assert slot() == 0
    a.do("connection-forget", a.peer)
    assert slot() == -1


# Case: commands, and parameters as COMMAND.ATTRIBUTE. Those that only carry options are in OBJECTS.
COMMANDS = {
    first_data: "resource-down state-get connection-connect device-new-current-uuid device-new-current-uuid.clear-bm "
                "device-new-current-uuid.force-resync resource-primary resource-primary.force",
    roles: "resource-secondary resource-secondary.force",
    flush_to_peers: "resource-suspend-io resource-suspend-io.flush-to-peers resource-resume-io",
    freeze: "resource-suspend-io.bdev-freeze",
    verify_and_repair: "peer-device-start-ov peer-device-start-ov.start-sector peer-device-start-ov.stop-sector "
                       "device-invalidate device-invalidate.sync-from-peer-node-id device-invalidate.reset-bitmap "
                       "peer-device-invalidate peer-device-invalidate.reset-bitmap peer-device-pause-sync "
                       "peer-device-resume-sync",
    resize: "device-resize device-resize.size device-resize.assume-clean device-resize.al-stripes "
            "device-resize.al-stripe-size",
    discard_by_connect: "connection-disconnect connection-connect.tentative connection-connect.discard-my-data",
    discard_by_attach: "device-del device-attach.discard-my-data",
    detach: "device-detach device-detach.force device-detach.intentional-diskless-detach",
    leave_by_force: "connection-disconnect.force connection-del connection-del.force",
    outdate: "device-outdate timeout-type-get",
    names_and_paths: "resource-rename resource-rename.new-name resource-del path-new path-del resource-get device-get "
                     "connection-get peer-device-get path-get",
    alone: "device-resize.assume-peer-has-space connection-forget",
}


@long
def test_commands_by_drbd2(cluster):
    """All cases, on one pair of nodes."""
    lab = cluster(2, engine="9", disks=DISKS)
    lab.all("modprobe drbd usermode_helper=/bin/true")
    lab.parallel(lambda node: node.dm_create("lower", "/dev/vda"))
    pair = lab.parallel(Member)
    for one in pair:
        one.do("resource-new", resource_opts={"node-id": one.node.number})
    for case, names in COMMANDS.items():
        print("case", case.__name__)
        if case is not first_data:
            synced(*pair)
        for one in pair:
            one.sent.clear()
        case(*pair)
        assert not set(names.split()) - pair[0].sent - pair[1].sent, f"{case.__name__} has not sent all that it names"
    for one in pair:
        one.do("resource-down")
        one.ask(end=True)


def test_all_of_drbd2_has_a_case():
    """The tables have what the specification has, and nothing else."""
    spec = yaml.safe_load(SPEC.read_text())
    sets = {one["name"]: {attr["name"]: attr for attr in one["attributes"]} for one in spec["attribute-sets"]}
    wanted, options = set(), {}
    for command in spec["operations"]["list"]:
        for mode in {"do", "dump"} & set(command):
            wanted.add(command["name"])
            for nest in set(command[mode].get("request", {}).get("attributes", ())) - {"context", "set-defaults"}:
                attrs = set(sets[sets["drbd2"][nest]["nested-attributes"]])
                if nest.endswith("-parms"):
                    wanted |= {f"{command['name']}.{attr}" for attr in attrs}
                else:
                    options[nest] = attrs
    assert {nest: set(rows) for nest, rows in OPTIONS.items()} == options
    with_options = {names[0] for row in OBJECTS.values() for names in row[3:5] if names}
    assert with_options | set(" ".join(COMMANDS.values()).split()) == wanted
