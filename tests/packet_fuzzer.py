#!/usr/bin/python3
"""Runs in a test machine: three nodes at work, two of them joined by a relay that adds mutated packets.

    packet_fuzzer.py SEED COUNT      ends when the nodes have read COUNT of them; prints how many, by type, as JSON

A burst is made of copies of one packet, with other values in one of its fields. It counts only once the node has answered a
request that follows it on the same stream, so packets that end the connection do not. To connect takes long, so most values
are such as the decoder accepts, and bursts of a kind grow while connections survive them. See test_packet_fuzz.
"""

import collections
import contextlib
import importlib
import itertools
import json
import random
import re
import socket
import struct
import subprocess
import sys
import threading
import time

trace = importlib.import_module("drbd-trace")
DATA_REPLY, DATA_REQUEST, PING, PING_ACK, NEG_DREPLY, COMMIT, INITIAL_DATA = 0x01, 0x08, 0x13, 0x14, 0x1a, 0x47, 0xfff2
DATA, BARRIER, BARRIER_ACK, TRIM, ZEROES = 0x00, 0x03, 0x1c, 0x31, 0x36
H100 = struct.Struct(">IhHII")
MAGIC = 0x8620ec20
MARK = b"the mark"      # the block ID of the read request that follows a burst
FORGED = b"ours"        # how the block IDs in a burst begin; the other node must not get the answers
ONES = b"\xff" * 4      # also the CRC32C of itself followed by any number of zeros
EDGES = (0, 1, 31, 32, 511, 512, 4096, 1 << 20, 128 << 20, (1 << 31) - 1, 1 << 31, (1 << 32) - 1)
TWOPC = trace.parse_layout("tid:tid flags:u32 pad:pad2 initiator_node_id:u8 target_node_id:u8 nodes_to_reach:mask "
                           "primary_nodes:mask state_mask:u32 state:state")
SECTORS = 7000          # a little less than the volume has
# Unless the node waits for them, these end the connection. They mostly get mutated on their way.
FATAL = r"REPLY|(?<!PEER)(?<!REQUESTS)_ACK|RESULT|CANCEL|IS_IN_SYNC|DEALLOCATED|CONFIRM|PROTOCOL|AUTH"
RARE = 0.01
# These are preferred while they have less than SHARE of all packets. A run goes on until the first two have FLOOR.
WANTED = ("P_DATA", "P_TRIM", "P_STATE", "P_SIZES")
SHARE, FLOOR = 0.06, 0.03
WRITES = {DATA: 0, TRIM: 0x40, ZEROES: 0x400}       # with the dp_flags that each must have
# (shift, width, values). Each part counts as a field, since some end the connection and others do not.
STATE = {"role": (0, 2, (1, 2)), "peer": (2, 2, range(3)), "conn": (4, 5, range(10, 24)), "disk": (9, 4, range(10)),
         "pdsk": (13, 4, range(10)), "bits": (17, 7, range(128))}
PROTOCOL = 124
RELAY = 7100
PATIENCE = 300
MEMORY_MIB = 256

# {n} is a node, {p} one of its peers.
COMMANDS = (*["dd if=/dev/urandom of=/dev/drbd{n} oflag=direct conv=fsync bs={kib}k seek={seek} count=20"] * 4,
            "dd if=/dev/drbd{n} of=/dev/null iflag=direct bs={kib}k count=20",
            "blkdiscard -f -l {kib}k /dev/drbd{n}", "blkdiscard -f -z -l {kib}k /dev/drbd{n}",
            "drbdsetup primary r{n} --force", "drbdsetup secondary r{n}", "drbdsetup invalidate {n}",
            "drbdsetup invalidate-remote r{n} {p} 0", "drbdsetup verify r{n} {p} 0", "drbdsetup resize {n}",
            "drbdsetup pause-sync r{n} {p} 0; drbdsetup resume-sync r{n} {p} 0", "drbdsetup new-current-uuid {n}",
            "drbdsetup detach {n}; drbdmeta {n} v09 {disk} internal apply-al; drbdsetup attach {n} {disk} {disk} internal",
            "drbdsetup disconnect r{n} {p}; drbdsetup connect r{n} {p}", "drbdsetup net-options r{n} {p} --protocol=B")
OPTIONS = ("--protocol=A", "--protocol=A --on-congestion=pull-ahead --congestion-fill=64k", "--protocol=B",
           "--protocol=C", "--protocol=C --csums-alg=crc32c", "--protocol=C --allow-two-primaries",
           "--protocol=C --data-integrity-alg=crc32c", "--protocol=C --use-rle=no")
DISKS = ("/dev/vda", "/dev/vdb", "/dev/vdc")


def sh(command):
    """Run a command that has to succeed, and must not hang."""
    subprocess.run(command, shell=True, check=True, timeout=PATIENCE, stdout=subprocess.DEVNULL)


def background(function, *arguments):
    """Call a function in a thread that does not keep the program from ending."""
    threading.Thread(target=function, args=arguments, daemon=True).start()


def port(node, peer):
    """Where a node listens for a peer."""
    return 7000 + 10 * node + peer


def available_mib():
    """The memory that is left."""
    with open("/proc/meminfo", encoding="ascii") as info:
        return next(int(line.split()[1]) for line in info if line.startswith("MemAvailable")) >> 10


def packet(number, body=b"", volume=-1):
    """A packet with its header."""
    return H100.pack(MAGIC, volume, number, len(body), 0) + body


def packets(sock):
    """Yield (number, bytes) for each packet of a stream."""
    with sock.makefile("rb") as stream:
        while len(head := stream.read(8)) == 8:
            if int.from_bytes(head[:4], "big") == MAGIC:
                head += stream.read(8)
                _, _, number, length, _ = H100.unpack(head.ljust(16))
            else:
                number, length = struct.unpack(">HH", head[4:])
            yield number, head + stream.read(length)


def fields(known):
    """[(name, kind, offset, width)] of a type of packet."""
    layout = known.layout if known.layout != "*" else TWOPC if known.stream == "D" else trace.parse_layout(trace.TWOPC_REPLY)
    widths = [struct.calcsize(form) for _, form, _ in layout]
    found = zip(layout, itertools.accumulate(widths, initial=H100.size), widths)
    return [(part, kind, offset, min(width, 8)) for (name, _, kind), offset, width in found if kind != "pad"
            for part in (STATE if known.name == "P_STATE" else [name])]


FIELDS = {known.num: fields(known) or [("tail", "int", H100.size, 8)] for known in trace.PACKETS.values()
          if known.last >= PROTOCOL and known.volume != "-" and known.num < 0xff00 and (known.size != 0 or known.variable)}


def any_value(rng, old):
    """Whether the field allows it or not."""
    return rng.choice((rng.choice(EDGES), old + rng.randrange(-8, 9), old + 512 * rng.randrange(-8, 9),
                       old ^ 1 << rng.randrange(64), old ^ 1 << rng.randrange(12), rng.randrange(32)))


def plausible_value(rng, old, name, kind):
    """One that the field allows, though it may be a lie."""
    if name == "sector":
        return rng.randrange(0, SECTORS, rng.choice((1, 8, 8)))
    if name in ("blksize", "size"):
        return rng.choice((512, 4096, 4096)) * rng.randrange(1, 17)
    if name in ("d_size", "u_size", "c_size"):      # the current size must not exceed the other two
        return rng.choice((0, rng.randrange(SECTORS, 8192) if name == "c_size" else rng.randrange(8192, 1 << 20)))
    if name == "max_bio_size":
        return 4096 * rng.randrange(1, 512)
    if name.endswith("node_id") or kind == "mask":
        return rng.randrange(rng.choice((3, 8, 32)))
    if kind == "seq":
        return -rng.randrange(1 << 16)      # with two Primaries, a write from the future waits in vain
    if kind == "id":
        return int.from_bytes(FORGED + rng.randbytes(4), "big")
    if name in ("enable", "result"):
        return rng.randrange(2)
    if kind == "state":
        shift, width, values = STATE.get(name) or rng.choice(list(STATE.values()))
        return old & ~((1 << width) - 1 << shift) | rng.choice(values) << shift
    if kind in ("dp_flags", "uuid_flags"):
        return old ^ rng.choice((2, 4, 16, 32, 128, 256))
    return any_value(rng, old) or 1


def mutated(data, field, value):
    """A packet in which a field has what value(old) returns."""
    offset, width = field[2:]
    old = new = int.from_bytes(data[offset:offset + width], "big")
    while new == old:
        new = value(old) % (1 << 8 * width)
    return data[:offset] + new.to_bytes(width, "big") + data[offset + width:]


class Relay:
    """What lies between nodes 0 and 1. Streams are named D and C, as in drbd-trace.py."""

    def __init__(self, rng):
        self.rng = rng
        self.seen = {}          # (receiver, number): the last such packet
        self.epochs = {}        # (sender, barrier number): how many writes the node itself has sent
        self.socks = {}         # socket: (the node at its other end, stream)
        self.locks = collections.defaultdict(threading.Lock)
        self.connected, self.answered = threading.Event(), threading.Event()
        for node in 0, 1:
            background(self.accept, node, socket.create_server(("127.0.0.1", RELAY + node)))

    def accept(self, node, listener):
        """Give each socket of a node its counterpart."""
        while True:
            sock = listener.accept()[0]
            try:
                first = sock.recv(8, socket.MSG_WAITALL)
                other = socket.create_connection(("127.0.0.1", port(1 - node, node)))
                other.sendall(first)
            except OSError:
                sock.close()
                continue
            stream = "D" if int.from_bytes(first[4:6], "big") == INITIAL_DATA else "C"
            self.socks.update({sock: (node, stream), other: (1 - node, stream)})
            background(self.forward, sock, other, 1 - node)
            background(self.forward, other, sock, node)

    def send(self, sock, data):
        """Send whole packets. This blocks for as long as the node does not read."""
        with self.locks[self.socks.get(sock)], contextlib.suppress(OSError):
            sock.sendall(data)

    def without_our_writes(self, source, receiver):
        """Like packets(), but P_BARRIER_ACK only tells of the epochs and writes that its receiver knows."""
        writes = 0
        for number, data in packets(source):
            writes += number in WRITES
            if number == BARRIER:
                self.epochs[1 - receiver, data[16:20]], writes = writes, 0
            if number != BARRIER_ACK:
                yield number, data
            elif size := self.epochs.pop((receiver, data[16:20]), 0):
                yield number, data[:20] + size.to_bytes(4, "big")

    def forward(self, source, sink, receiver):
        """Pass on what a node sends. Pings end here, so that a P_PING_ACK is always the answer to burst()."""
        with contextlib.suppress(OSError):
            sink.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            for number, data in self.without_our_writes(source, receiver):
                if number == PING:
                    self.send(source, packet(PING_ACK))
                elif number == PING_ACK or (number in (DATA_REPLY, NEG_DREPLY) and data[24:32] == MARK):
                    self.answered.set()
                elif data[24:28] != FORGED:
                    if number in FIELDS and len(data) <= 8192:
                        self.seen[receiver, number] = data
                        # A burst comes too late to refer to a pending request.
                        if self.rng.random() < 0.005:
                            data = self.mangled(number, data)
                    self.send(sink, data)
                    if number == COMMIT:
                        self.connected.set()
        self.connected.clear()
        self.answered.set()
        for sock in source, sink:
            self.close(sock)

    def mangled(self, number, data):
        """A packet with any value in a field, in its header, or in the 8 bytes at its end."""
        field = self.rng.choice((*FIELDS[number], (None, None, 4, 2), (None, None, 8, 4), (None, None, len(data) - 8, 8)))
        return mutated(data, field, lambda old: any_value(self.rng, old))

    def close(self, sock):
        """End a socket, and with it the threads that use it."""
        self.socks.pop(sock, None)
        with contextlib.suppress(OSError):
            sock.shutdown(socket.SHUT_RDWR)

    def burst(self, node, stream, data):
        """Send packets; returns whether the node has read them all and is still connected."""
        self.answered.clear()
        data += packet(PING) if stream == "C" else packet(DATA_REQUEST, struct.pack(">Q8sI4x", 0, MARK, 512), 0)
        for sock, end in list(self.socks.items()):
            if end == (node, stream):
                background(self.send, sock, data)
                return self.answered.wait(3) and self.connected.is_set()
        return False


class Fuzzer:
    """What is learned and counted over all connections."""

    def __init__(self, seed):
        self.rng = random.Random(seed)
        self.relay = Relay(self.rng)
        self.size, self.weight = collections.defaultdict(lambda: 8), collections.defaultdict(lambda: 1.0)
        self.weight.update({known: RARE for known in trace.PACKETS.values() if re.search(FATAL, known.name)})
        self.read, self.connections, self.writers = collections.Counter(), 0, 0
        self.digest = b""
        self.memory, self.most_mib = available_mib(), 0

    def forged(self, known):
        """A write, or a packet of a type that the node has not been sent."""
        body = struct.pack(">20xI", WRITES[known.num]) if known.num in WRITES else b""
        if known.num == DATA:
            body += self.digest + ONES.ljust(self.rng.choice((512, 1536, 4096, 4096, 8704)), b"\0")
        data = packet(known.num, body.ljust(known.size, b"\0"), 0 if known.volume == "v" else -1)
        for field in FIELDS[known.num]:
            data = mutated(data, field, lambda old, field=field: plausible_value(self.rng, old, *field[:2]))
        return data

    def below(self, share, names):
        """Those of the types that have no more than this share of what was read."""
        return [name for name in names if self.read[name] <= share * self.read.total()]

    def draw(self):
        """Returns the receiver, the type, the packet, and the field to mutate."""
        behind = [number for number in FIELDS if trace.PACKETS[number].name in self.below(SHARE, WANTED)]
        while True:
            node, known = self.rng.randrange(2), trace.PACKETS[self.rng.choice(list(FIELDS) + 8 * behind)]
            field, data = self.rng.choice(FIELDS[known.num]), self.relay.seen.get((node, known.num))
            weight = 1 if known.num in behind else self.weight[known] / (1 + self.read[known.name] / 30_000)
            if known.num in WRITES:
                data = self.forged(known)       # a copy may be from a round with other options
            if (data or (known.size and not known.variable)) and self.rng.random() < weight * self.weight[known, field]:
                return node, known, data or self.forged(known), field

    def burst(self):
        """Returns whether the connection has survived."""
        node, known, data, field = self.draw()
        size = self.size[known, field]
        if known.name in trace.NEW_ID:
            data = data[:24] + FORGED + data[28:]
        survived = self.relay.burst(node, known.stream, b"".join(
            mutated(data, field, lambda old: plausible_value(self.rng, old, *field[:2])) for _ in range(size)))
        self.size[known, field] = min(size * 4, 128 if known.num in WRITES else 512) if survived else 1
        for key in known, (known, field):
            self.weight[key] = min(self.weight[key] * 2, 1) if survived else max(self.weight[key] / 8, RARE)
        if survived:
            self.read[known.name] += size
        self.most_mib = max(self.most_mib, self.memory - available_mib())
        assert self.most_mib < MEMORY_MIB, f"{self.most_mib} MiB are in use after {known.name}"
        return survived

    def attack(self):
        """Send bursts until the connection ends. If it lasts, go on with values that no field allows."""
        if all(self.burst() for _ in range(40)):
            for _ in range(20):
                node, known, data, _ = self.draw()
                if not self.relay.burst(node, known.stream, self.relay.mangled(known.num, data)):
                    return

    def set_up(self):
        """Three nodes with equal disks; one of them may have none."""
        options, diskless = self.rng.choice(OPTIONS), self.rng.randrange(6)
        self.digest = ONES if "integrity" in options else b""
        script = ["set -e"]
        for n, disk in enumerate(DISKS):
            meta = f"drbdmeta --force {n} v09 {disk} internal"
            script += [f"drbdsetup new-resource r{n} {n} --twopc-timeout=50 --auto-promote-timeout=1",
                       f"drbdsetup new-minor r{n} {n} 0", f"{meta} create-md 2 2>/dev/null"]
            for p in {0, 1, 2} - {n}:
                peer = RELAY + n if {n, p} == {0, 1} else port(p, n)
                script += [f"{meta} --node-id {p} set-gi 1D0D0D0D0D0D0D00::::1:1",
                           f"drbdsetup new-peer r{n} {p} --_name=n{p} {options} --verify-alg=crc32c --connect-int=1 "
                           "--after-sb-0pri=discard-least-changes --after-sb-1pri=discard-secondary",
                           f"drbdsetup new-path r{n} {p} ipv4:127.0.0.1:{port(n, p)} ipv4:127.0.0.1:{peer}"]
            if n != diskless:
                script.append(f"drbdsetup attach {n} {disk} {disk} internal --rs-discard-granularity=65536")
        script += [f"drbdsetup connect r{n} {p}" for n, p in itertools.permutations(range(3), 2)]
        sh("\n".join(script))

    def operate(self, stop, children):
        """Give commands. They may fail, and wait for as long as the relay stalls them."""
        while not stop.wait(0.2):
            n, p = self.rng.sample(range(3), 2)
            command = self.rng.choice(COMMANDS).format(n=n, p=p, disk=DISKS[n], kib=self.rng.choice((4, 4, 4, 64)),
                                                       seek=self.rng.randrange(40))
            children.append(subprocess.Popen(command, shell=True, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL))
            with contextlib.suppress(subprocess.TimeoutExpired):
                children[-1].wait(1)

    def round(self):
        """Set up, attack until the nodes no longer connect, and see that all commands end and the nodes go down."""
        self.set_up()
        stop, children = threading.Event(), []
        operator = threading.Thread(target=self.operate, args=(stop, children), daemon=True)
        operator.start()
        for _ in range(20):
            if not self.relay.connected.wait(3):
                break
            self.connections += 1
            self.attack()
            for sock in list(self.relay.socks):
                self.relay.close(sock)
            sh("for verb in 'disconnect --force' connect; do drbdsetup $verb r0 1; drbdsetup $verb r1 0; done 2>/dev/null; true")
        stop.set()
        operator.join()
        sh("; ".join(f"drbdsetup disconnect --force r{n} {p} 2>/dev/null" for n, p in itertools.permutations(range(3), 2)) + "; true")
        for child in children:
            self.writers += child.wait(PATIENCE) == 0 and "of=/dev/drbd" in child.args
        sh("drbdsetup down r0 && drbdsetup down r1 && drbdsetup down r2")


def main(seed, count):
    """See the top of the file."""
    fuzzer, begin = Fuzzer(seed), time.monotonic()
    # Many packets of a few harmless types would show little.
    while fuzzer.read.total() < int(count) or len(fuzzer.read) < 30 or fuzzer.below(FLOOR, WANTED[:2]):
        fuzzer.round()
        print(f"{time.monotonic() - begin:.0f} s: {fuzzer.read.total()} packets, {fuzzer.connections} connections",
              file=sys.stderr, flush=True)
    print(json.dumps({"read": fuzzer.read, "connections": fuzzer.connections, "writers": fuzzer.writers,
                      "most_mib": fuzzer.most_mib}))


if __name__ == "__main__":
    main(*sys.argv[1:])
