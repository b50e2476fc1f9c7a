#!/usr/bin/python3
"""Sends mutated netlink messages to the driver. Runs in a test machine; test_netlink_fuzz has the grammars.

netlink_fuzzer.py SEED COUNT < [DIALECT, ...]      prints {"DIALECT COMMAND OUTCOME": how often}

Each round sets up two resources that replicate to each other over the loopback device, lets two processes send
messages at the same time, and takes down whatever is left. A message is made from the grammar of a command, mostly
about objects that exist; half of them are then damaged. The first dialect is drbd2.
"""

import collections
import errno
import json
import os
import random
import signal
import socket
import struct
import subprocess
import sys
import time
import traceback

PER_ROUND, WORKERS = 500, 2
REQUEST, DUMP, ERROR, DONE, NESTED, GENERIC = 1, 0x300, 2, 3, 0x8000, 16
NOBODY, UNSET, METADATA = 65534, 0xffffffff, 256 << 10
SECRET = b"only-for-root"
SIZES = {"u8": 1, "u16": 2, "u32": 4, "s32": 4, "u64": 8}
NUMBERS = [0, 0, 1, 1, 1, 2, 2, 3, 4, 5, 8, 10, 31, 32, 60, 100, 512, 1024, 1025, 4096, 8192, 16384, 65534, 65535, 1 << 20,
           (1 << 31) - 1, 1 << 31, 1 << 32, 1 << 63, -1, -2, -3]
STRINGS = [b"", b"r", b"s", b"t", b"1", b"ff,0", b"tcp", b"crc32c", b"sha256", b"hmac(sha256)", b"/dev/vda", b"/dev/vdb",
           b"/dev/null", b"/", b"..", b"%s%n\n", b"\xff\xfe", *(b"x" * n for n in (31, 32, 63, 64, 127, 128, 255, 256))]
INVARIANTS = ("node-id", "backing-dev", "meta-dev", "meta-dev-idx")
# What takes the others their objects away is sent less often.
RARE = ("down", "del", "detach", "disconnect", "rename")


def subject(name, number):
    """Values by the name of their attribute: one end of the pair."""
    disk = b"/dev/vd" + b"ab"[number:number + 1]
    return {"resource-name": name, "volume": 0, "minor": number, "node-id": number, "peer-node-id": 1 - number,
            "my-address": 1 + number, "peer-address": 2 - number, "connection-name": b"peer", "new-name": b"t",
            "backing-dev": disk, "meta-dev": disk, "meta-dev-idx": -1}


SUBJECTS = [subject(b"r", 0), subject(b"s", 1)]
SPARE = {**subject(b"t", 0), "minor": 2, "my-address": 3, "peer-address": 4}
SET_UP = {"shared-secret": SECRET, "connect-int": 1, "sock-check-timeo": 1, "ping-timeo": 100, "verify-alg": b"crc32c",
          "twopc-timeout": 50}


def pack(attrs):
    """Bytes of [[type, bytes or list], ...]."""
    out = b""
    for number, value in attrs:
        if isinstance(value, list):
            number, value = number | NESTED, pack(value)
        out += struct.pack("HH", len(value) + 4 & 0xffff, number) + value + bytes(-len(value) % 4)
    return out


def unpack(data, *path):
    """The attribute with these types from the top down."""
    while path:
        length, number = struct.unpack_from("HH", data)
        data, path = (data[4:length], path[1:]) if number & ~NESTED == path[0] else (data[length + 3 & ~3:], path)
    return data


def exchange(sock, family, flags, body):
    """Send a message; the replies as (type, body). Requests are carried out while they are sent."""
    sock.send(struct.pack("IHHII", 16 + len(body), family, flags, 1, 0) + body)
    replies = []
    while True:
        try:
            data = sock.recv(1 << 16, socket.MSG_DONTWAIT)
        except BlockingIOError:
            return replies
        while data:
            length, kind = struct.unpack_from("IH", data)
            replies.append((kind, data[16:length]))
            data = data[length + 3 & ~3:]


def new_socket(user=0):
    """Opened by that user."""
    os.seteuid(user)
    sock = socket.socket(socket.AF_NETLINK, socket.SOCK_RAW, GENERIC)
    os.seteuid(0)
    return sock


class Dialect:
    """name, family, version, header (whether it has the fixed one), metadata, commands, set_up (some of them),
    without ({command: values that it must not get})."""

    def __init__(self, grammar):
        self.__dict__.update(grammar)
        (_, reply), = exchange(new_socket(), GENERIC, REQUEST, b"\3\1\0\0" + pack([[2, self.family.encode() + b"\0"]]))
        self.id, = struct.unpack("H", unpack(reply[4:], 1))
        self.weights = [1 if any(word in name for word in RARE) else 8 for name in self.commands]
        self.changing = {command["number"] for command in self.commands.values() if command["changes"]}

    def attrs(self, grammar, values, rng):
        """Attributes that have a value; with a generator of random numbers also others, and other values."""
        out = []
        for number, name, kind in grammar:
            value = values.get(name)
            if isinstance(kind, list):
                address = {"family": socket.AF_INET, "port": socket.htons(7100), "ipv4": socket.htonl(0x7f000000 + (value or 0))}
                out.append([number, self.attrs(kind, address if value else values, rng)])
                if name.endswith("address") and not value:
                    out.pop()
                continue
            if rng and rng.random() < (0.03 if value is not None else min(0.4, 1.5 / len(grammar))):
                value = rng.choice(STRINGS if kind == "string" else NUMBERS)
            if value is None:
                continue
            if kind == "string":
                value += b"\0"
            elif kind == "binary":
                value = struct.pack("H", socket.AF_INET) + struct.pack(">HI8x", 7100, 0x7f000000 + value & UNSET)
            else:
                size = SIZES.get(kind, 0)
                value = (value % (1 << 8 * size)).to_bytes(size, sys.byteorder)
            out.append([number, value])
        return out

    def head(self, name, minor, flags=0):
        """What comes before the attributes."""
        head = struct.pack("BBH", self.commands[name]["number"], self.version, 0)
        return head + struct.pack("II", minor & UNSET, flags) if self.header else head

    def outcome(self, replies):
        """An errno's name, "refused" or "ok"."""
        kind, body = replies[0]
        if kind in (ERROR, DONE):
            return errno.errorcode.get(-struct.unpack_from("i", body)[0], "ok")
        if self.header:
            return "ok" if struct.unpack_from("i", body, 8)[0] in (1, 2, 3, 4, 101) else "refused"
        is_result = body[6:8] == struct.pack("H", 3) and body[0] < 32
        return "refused" if is_result and struct.unpack_from("I", body, 8)[0] < 29 else "ok"

    def ask(self, name, values, user=0):
        """A message as it should be; the replies."""
        command = self.commands[name]
        with new_socket(user) as sock:
            return exchange(sock, self.id, REQUEST | DUMP * command["dump"],
                            self.head(name, values.get("minor", UNSET)) + pack(self.attrs(command["attrs"], values, None)))

    def must(self, name, values):
        """One that has to succeed."""
        replies = self.ask(name, {key: value for key, value in values.items() if key not in self.without.get(name, ())})
        assert self.outcome(replies) == "ok", f"{self.name} {name} {values}: {replies}"


def lists(attrs):
    """The attributes of a message, and those of each nest."""
    return [attrs] + [found for _, value in attrs if isinstance(value, list) for found in lists(value)]


def damage_tree(attrs, rng):
    """Well-formed attributes that make no sense."""
    among = rng.choice(lists(attrs))
    one = rng.choice(among) if among else [0, b""]
    how = rng.randrange(7)
    if how == 0 and among:
        among.remove(one)
    elif how == 1:
        among.append([one[0], pack(one[1]) if isinstance(one[1], list) else one[1]])
    elif how == 2:
        one[0] = rng.randrange(48)
    elif how == 3:
        one[0] |= rng.choice((0x4000, NESTED, 0x3f00))
    elif how == 4:
        one[1] = rng.randbytes(rng.choice((0, 1, 2, 3, 4, 7, 8, 16, 28, 128, 129, 5000)))
    elif how == 5 and isinstance(one[1], bytes):
        one[1] = one[1][:-1]
    else:
        among.append([rng.randrange(48), rng.choice(([], b"", b"\1", bytes(4), rng.randbytes(8), rng.randbytes(9000)))])


def damage_bytes(body, rng):
    """Anything, headers and lengths included."""
    at = rng.randrange(len(body) or 1)
    if rng.random() < 0.2:
        return body[:at]
    return body[:at] + bytes([rng.choice((0, 1, 4, 0x7f, 0xff, rng.randrange(64)))]) + body[at + 1:]


def send_one(dialect, sockets, rng):
    """Make, send and judge a message; the key under which it is counted."""
    name, = rng.choices(list(dialect.commands), dialect.weights)
    command = dialect.commands[name]
    without = [*dialect.without.get(name, ()), *INVARIANTS * (name not in dialect.set_up)]
    values = {key: value for key, value in rng.choice(SUBJECTS * 4 + [SPARE]).items()
              if (key in without) == (rng.random() < 0.03)}
    attrs = dialect.attrs(command["attrs"], values, rng)
    flags = REQUEST | DUMP * command["dump"]
    damage = rng.choice(("", "", "", "", "tree", "tree", "bytes", "flags"))
    for _ in range(rng.randint(1, 3) * (damage == "tree")):
        damage_tree(attrs, rng)
    body = dialect.head(name, values.get("minor", UNSET), rng.random() < 0.2) + pack(attrs)
    for _ in range(rng.randint(1, 3) * (damage == "bytes")):
        body = damage_bytes(body, rng)
    if damage == "flags":
        flags ^= rng.choice((DUMP, 0x100, 0x200, 0x400, 0x8, 0x2))
    opener, sender = rng.choice([(0, 0)] * 20 + [(NOBODY, 0), (0, NOBODY), (NOBODY, NOBODY)])
    what = f"{dialect.name} {name}, opener {opener}, sender {sender}, flags {flags:#x}: {body[:400].hex()}"

    if command["dump"] and rng.random() < 0.1:
        with new_socket(opener) as sock:
            sock.send(struct.pack("IHHII", 16 + len(body), dialect.id, flags, 1, 0) + body)
        return f"{dialect.name} {name} unread"
    os.seteuid(sender)
    replies = exchange(sockets[opener], dialect.id, flags, body)
    os.seteuid(0)
    assert len(replies) == 1 or (replies and flags & DUMP == DUMP), f"{len(replies)} replies to {what}"
    outcome = dialect.outcome(replies)
    if opener or sender:
        assert not any(SECRET in reply for _, reply in replies), f"the secret is in the reply to {what}"
        if body and body[0] in dialect.changing:
            allowed = ("EPERM",) if damage in ("", "tree") else ("EPERM", "EINVAL", "ENOTSUP")
            assert outcome in allowed, f"{outcome} for {what}"
    return f"{dialect.name} {name} {outcome}"


def worker(dialects, seed, count):
    """Start a process that sends messages; the file from which to read what it counted."""
    reading, writing = os.pipe()
    if os.fork():
        os.close(writing)
        return open(reading, encoding="ascii")
    try:
        rng, sockets = random.Random(seed), {user: new_socket(user) for user in (0, NOBODY)}
        # Commands that wait for a peer are interrupted, and so are some others.
        signal.signal(signal.SIGALRM, lambda *_: None)
        signal.setitimer(signal.ITIMER_REAL, 0.3, 0.3)
        counts = collections.Counter(send_one(rng.choice(dialects), sockets, rng) for _ in range(count))
        signal.setitimer(signal.ITIMER_REAL, 0)
        os.write(writing, json.dumps(counts).encode())
    except BaseException:
        traceback.print_exc()
    os._exit(0)


def listed(drbd2, command, *path):
    """An attribute of each object in a dump."""
    return [unpack(body[4:], *path) for kind, body in drbd2.ask(command, {}) if kind == drbd2.id]


def until(done, what):
    """Poll."""
    deadline = time.monotonic() + 300
    while not done():
        assert time.monotonic() < deadline, f"{what}:\n{subprocess.getoutput('drbdsetup events2 --now')}"
        time.sleep(0.05)


def set_up(drbd2, dialect, metadata, rng):
    """The pair is connected; its disks are new, or one node is Primary."""
    for values in SUBJECTS:
        with open(values["backing-dev"], "r+b") as disk:
            disk.seek(-METADATA, os.SEEK_END)
            disk.write(metadata)
            disk.flush()
            os.fsync(disk)
        for name in dialect.set_up:
            dialect.must(name, {**values, **SET_UP})
    until(lambda: listed(drbd2, "peer-device-get", 26, 2, 1) == [struct.pack("I", 10)] * 2, "not Established")
    if rng.random() < 0.8:
        drbd2.ask("resource-primary", {**rng.choice(SUBJECTS), "force": 1})


def take_down(drbd2):
    """Whatever the state is. Returns whether nothing is left."""
    for name in listed(drbd2, "resource-get", 23, 1, 1):
        drbd2.ask("resource-secondary", {"resource-name": name[:-1], "force": 1})
    for context in listed(drbd2, "connection-get", 25, 1):
        drbd2.ask("connection-disconnect", {"resource-name": unpack(context, 1)[:-1], "force": 1,
                                            "peer-node-id": struct.unpack("I", unpack(context, 4))[0]})
    for name in listed(drbd2, "resource-get", 23, 1, 1):
        drbd2.ask("resource-down", {"resource-name": name[:-1]})
    return not listed(drbd2, "resource-get", 23)


def new_metadata(kind):
    """The end of a disk with new internal metadata."""
    subprocess.run(f"blkdiscard -fz /dev/vda; drbdmeta --force 0 {kind}", shell=True, check=True, capture_output=True)
    with open("/dev/vda", "rb") as disk:
        disk.seek(-METADATA, os.SEEK_END)
        return disk.read()


def main():
    """Two of three messages are in the second dialect: there is a run for each version of it."""
    seed, count = sys.argv[1], int(sys.argv[2])
    drbd2, other = map(Dialect, json.load(sys.stdin))
    metadata = {dialect: new_metadata(dialect.metadata) for dialect in (drbd2, other)}
    counts = collections.Counter(f"{dialect.name} {name} {dialect.outcome(dialect.ask(name, SPARE, NOBODY))}"
                                 for dialect in (drbd2, other)
                                 for name, command in dialect.commands.items() if command["changes"])
    for number in range(-(-count // PER_ROUND)):
        with open("/dev/kmsg", "w", encoding="ascii") as log:
            log.write(f"fuzzer: seed {seed}, round {number}\n")
        rng = random.Random(f"{seed} {number}")
        dialect = rng.choice((drbd2, other, other))
        set_up(drbd2, dialect, metadata[dialect], rng)
        for results in [worker((drbd2, other, other), rng.random(), PER_ROUND // WORKERS) for _ in range(WORKERS)]:
            with results:
                counts.update(json.loads(results.read() or sys.exit(f"seed {seed}, round {number} failed")))
            os.wait()
        until(lambda: take_down(drbd2), "cannot take everything down")
    json.dump(counts, sys.stdout)


if __name__ == "__main__":
    main()
