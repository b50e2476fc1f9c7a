#!/usr/bin/python3
"""Runs in a test machine: plays node 1 of resource r, or a user without privileges. See test_bad_neighbours."""

import contextlib
import errno
import hashlib
import hmac
import os
import queue
import socket
import struct
import subprocess
import sys
import threading
import time

DATA, DATA_REPLY, RS_DATA_REPLY, DATA_REQUEST, PROTOCOL, SIZES, STATE = 0x00, 0x01, 0x02, 0x08, 0x0b, 0x0d, 0x0e
CHALLENGE, RESPONSE, PING, PING_ACK, NEG_DREPLY, NEG_RS_DREPLY, RS_CANCEL = 0x10, 0x11, 0x13, 0x14, 0x1a, 0x1b, 0x29
PREPARE, UUIDS, YES, COMMIT, RS_REQUEST, OV_REQUEST, FEATURES = 0x2e, 0x42, 0x45, 0x47, 0x4c, 0x4f, 0xfffe
ESTABLISHED, SYNC_TARGET, INCONSISTENT, UP_TO_DATE, USER_PAUSED = 10, 17, 5, 9, 1 << 20
MIB = 1 << 20
SECRET = b"open-sesame"
PATIENCE = float(os.environ["PATIENCE"])
NOBODY = 65534


def sh(command):
    """What a command prints."""
    return subprocess.run(command, shell=True, check=True, text=True, stdout=subprocess.PIPE).stdout


def until(condition, what):
    """Wait until condition() returns something, and return that."""
    deadline = time.monotonic() + PATIENCE
    while not (result := condition()):
        assert time.monotonic() < deadline, f"{what}:\n{sh('drbdsetup status r')}"
        time.sleep(0.1)
    return result


def wait_status(word):
    """Wait until the status has a word."""
    until(lambda: word in sh("drbdsetup status r --verbose"), f"no {word}")


def h80(command, body=b""):
    """A packet as before the agreement."""
    return struct.pack(">IHH", 0x83740267, command, len(body)) + body


def h100(command, body=b"", volume=-1):
    """A packet."""
    return struct.pack(">IhHII", 0x8620ec20, volume, command, len(body), 0) + body


def request(command, number, size, sector=0):
    """A request for a block of volume 0."""
    return h100(command, struct.pack(">QQII", sector, number, size, 0) + bytes(0 if command == DATA_REQUEST else 8), 0)


def receive(sock):
    """The next packet: (command, body)."""
    def exactly(count):
        got = bytearray()
        while len(got) < count:
            more = sock.recv(count - len(got))
            if not more:
                raise ConnectionError("closed")
            got += more
        return bytes(got)
    head = exactly(8)
    if head.startswith(h80(0)[:4]):
        command, length = struct.unpack(">HH", head[4:])
    else:
        command, length = struct.unpack(">HI", (head + exactly(8))[6:12])
    return command, exactly(length)


def stream(first):
    """A socket to the node, or None if that does not listen."""
    sock = socket.socket()
    sock.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 65536)
    sock.settimeout(PATIENCE)
    if sock.connect_ex(("127.0.0.1", 7000)):
        return None
    sock.sendall(h80(first))
    return sock


class Peer:
    """Node 1. It claims to have what node 0 has."""

    def __init__(self, versions=(118, 124)):
        self.data = until(lambda: stream(0xfff2), "does not listen")
        self.control = stream(0xfff1)
        self.acks, self.reading = queue.Queue(), threading.Event()
        self.reading.set()
        self.expect(FEATURES)
        self.data.sendall(h80(FEATURES, struct.pack(">IIIII52x", versions[0], 0x3ff, versions[1], 1, 0)))
        threading.Thread(target=self.read_control, daemon=True).start()

    def read_control(self):
        """Answer pings, and put all else into self.acks."""
        try:
            while self.reading.wait():
                command, body = receive(self.control)
                if command == PING:
                    self.control.sendall(h100(PING_ACK))
                else:
                    self.acks.put(command)
        except OSError:
            pass

    def expect(self, wanted):
        """Skip to a packet of the data stream; returns its body."""
        while True:
            command, body = receive(self.data)
            if command == wanted:
                return body

    def answer_to(self, packet):
        """Send a request; returns the next command on the control stream."""
        self.data.sendall(packet)
        return self.acks.get(timeout=PATIENCE)

    def dropped(self):
        """Wait until the node ends the connection."""
        try:
            self.expect(None)
        except ConnectionError:
            self.data.close()
            self.control.close()

    def authenticate(self, secret):
        """Answer the challenge."""
        challenge = self.expect(CHALLENGE)
        self.data.sendall(h100(CHALLENGE, os.urandom(64)) +
                          h100(RESPONSE, hmac.digest(secret, challenge + struct.pack(">I", 1), hashlib.sha256)))

    def connect(self):
        """Take part in the two-phase commit that connects both."""
        self.data.sendall(h100(PROTOCOL, self.expect(PROTOCOL)))
        tid = self.expect(PREPARE)[:4]
        for command in (SIZES, UUIDS, STATE):
            self.data.sendall(h100(command, self.expect(command), 0))
        self.control.sendall(h100(YES, tid + struct.pack(">IQQQ", 0, 0b11, 0, 0)))
        self.expect(COMMIT)
        self.tell(ESTABLISHED, UP_TO_DATE)
        wait_status("replication:Established")
        return self

    def tell(self, replication, disk, flags=0):
        """Send a state as Secondary."""
        word = 2 | 2 << 2 | replication << 4 | disk << 9 | UP_TO_DATE << 13 | flags
        self.data.sendall(h100(STATE, struct.pack(">I", word), 0))

    def drain(self):
        """Wait until the node has taken all that was sent."""
        self.tell(SYNC_TARGET, INCONSISTENT, USER_PAUSED)
        wait_status("resync-suspended:peer")


def stranger():
    """Whatever a host without the secret says, the real peer can still connect."""
    peer = Peer()
    peer.authenticate(b"a guess")
    peer.dropped()
    peer = Peer()
    peer.data.sendall(h100(CHALLENGE, peer.expect(CHALLENGE)))
    peer.dropped()
    peer = Peer()
    peer.data.sendall(h100(PROTOCOL, struct.pack(">I21x", 3)))
    peer.dropped()
    Peer(versions=(200, 210)).dropped()
    peer = Peer()
    peer.authenticate(SECRET)
    peer.connect()


def early_vote():
    """A vote before authentication is a protocol error."""
    peer = Peer()
    peer.expect(CHALLENGE)
    peer.control.sendall(h100(YES, struct.pack(">IIQQQ", 1, 0, 0b11, 0, 0)))
    until(lambda: "P_TWOPC_YES is not expected" in sh("dmesg"), "takes the vote")
    peer.dropped()


def early_ping():
    """A ping that overtakes the features is answered with the header of the agreed version."""
    data, control = until(lambda: stream(0xfff2), "does not listen"), stream(0xfff1)
    assert receive(data)[0] == FEATURES
    control.sendall(h100(PING))
    time.sleep(2)
    data.sendall(h80(FEATURES, struct.pack(">IIIII52x", 118, 0x3ff, 124, 1, 0)))
    reply = control.recv(16)
    assert reply == h100(PING_ACK), reply.hex()


def no_resync():
    """Requests that belong to nothing are declined, and the connection stays."""
    peer = Peer()
    assert peer.answer_to(request(DATA_REQUEST, 1, MIB)) == NEG_DREPLY
    peer.connect()
    assert peer.answer_to(request(RS_REQUEST, 2, MIB)) == RS_CANCEL
    assert peer.answer_to(request(OV_REQUEST, 3, MIB)) == RS_CANCEL
    peer.tell(SYNC_TARGET, INCONSISTENT)
    peer.data.sendall(request(RS_REQUEST, 4, MIB))
    peer.expect(RS_DATA_REPLY)


def bytes_read():
    """What was read from the backing device so far."""
    number = os.stat("/dev/vda").st_rdev
    with open(f"/sys/dev/block/{os.major(number)}:{os.minor(number)}/stat") as stat:
        return int(stat.read().split()[2]) * 512


def unread_replies(command, reply):
    """No more is read than fits into max-buffers and the sockets; the rest follows when there is room."""
    count = 48
    peer = Peer().connect()
    peer.tell(SYNC_TARGET, INCONSISTENT)
    before = bytes_read()
    peer.data.sendall(b"".join(request(command, number, MIB) for number in range(count)))
    peer.drain()
    for taken in range(count):
        assert bytes_read() - before <= (taken + 4) * MIB, f"{bytes_read() - before} bytes read, {taken} MiB taken"
        peer.expect(reply)
    # The connection can end while requests wait.
    peer.data.sendall(b"".join(request(command, count + number, MIB) for number in range(count)))
    peer.tell(SYNC_TARGET, INCONSISTENT)
    wait_status("resync-suspended:no")


def unread_resync_replies():
    """See unread_replies()."""
    unread_replies(RS_REQUEST, RS_DATA_REPLY)


def unread_read_replies():
    """See unread_replies()."""
    unread_replies(DATA_REQUEST, DATA_REPLY)


def unread_acks():
    """Answers on the control stream do not pile up either."""
    count = 20000
    peer = Peer().connect()
    peer.reading.clear()
    flood = b"".join(request(OV_REQUEST, number, 4096) for number in range(count))
    threading.Thread(target=peer.data.sendall, args=(flood,), daemon=True).start()

    def held():
        """Shrinking the cache releases the freed objects that KASAN keeps in quarantine."""
        return int(sh("echo 1 > /sys/kernel/slab/drbd_rs/shrink && grep '^drbd_rs ' /proc/slabinfo").split()[1])
    seen = [0]

    def stalled():
        """The receiver stops at 4096 unsent answers, and goes on at half of that."""
        seen.append(held())
        return seen[-1] == seen[-2] > 2048
    until(stalled, "takes no requests")
    for number in range(count):
        assert number % 2000 or held() < 6000
        peer.reading.set()
        assert peer.acks.get(timeout=PATIENCE) == RS_CANCEL


def misaligned():
    """A request that the backing device has to refuse does not cost the disk."""
    peer = Peer().connect()
    peer.tell(SYNC_TARGET, INCONSISTENT)
    assert peer.answer_to(request(RS_REQUEST, 1, 512, sector=1)) == NEG_RS_DREPLY
    peer.data.sendall(h100(DATA, struct.pack(">QQII512x", 1, 2, 1, 0), 0))
    peer.dropped()
    assert sh("drbdsetup dstate 0").startswith("UpToDate")


def log_flood():
    """Packets that are harmless but for a line in the log."""
    peer = Peer().connect()
    sh("dmesg -C")
    peer.data.sendall(h100(STATE, struct.pack(">I", 2), 77) * 1000)
    peer.drain()
    assert 0 < sh("dmesg").count("for unknown volume 77") < 500


def netlink(uid):
    """A generic netlink socket, opened by that user."""
    os.seteuid(uid)
    sock = socket.socket(socket.AF_NETLINK, socket.SOCK_RAW, 16)
    os.seteuid(0)
    return sock


def ask(sock, family, command, flags, payload):
    """Send a request."""
    sock.sendto(struct.pack("IHHIIBBH", 20 + len(payload), family, flags, 1, 0, command, 2, 0) + payload, (0, 0))


def family_id(name):
    """The number of a generic netlink family."""
    sock = netlink(0)
    ask(sock, 16, 3, 1, struct.pack("HH8s", 5 + len(name), 2, name))
    attributes = sock.recv(65536)[20:]
    while (head := struct.unpack_from("HHH", attributes))[1] != 1:
        attributes = attributes[(head[0] + 3) & ~3:]
    return head[2]


# name, command that lists connections, header
DIALECTS = ((b"drbd", 32, struct.pack("iI", -1, 0)), (b"drbd2", 35, b""))
GET_STATE, DUMP, NLMSG_DONE = 38, 0x301, 3


def secret():
    """Root may have been given the socket by a user who reads what root reads."""
    for name, command, header in DIALECTS:
        for opener in (0, NOBODY):
            sock = netlink(opener)
            ask(sock, family_id(name), command, DUMP, header)
            answer = sock.recv(65536)
            assert b"sha256" in answer and (SECRET in answer) == (opener == 0), (name, opener)


def unread_dumps():
    """A user can keep only so many copies of the state, and that does not keep root from reading it."""
    sh("for i in $(seq 20); do drbdsetup new-minor r $i $i || exit; done")     # more than a message takes
    families = [(family_id(name), header) for name, _, header in DIALECTS]

    def begin(number):
        family, header = families[number % 2]
        sock = netlink(NOBODY)
        ask(sock, family, GET_STATE, DUMP, header)
        return sock

    def refused(sock):
        with sock:
            return struct.unpack_from("4xH10xi", sock.recv(65536)) == (NLMSG_DONE, -errno.EBUSY)
    sockets = [begin(number) for number in range(200)]
    assert "exists -" in sh("drbdsetup events2 --now")
    assert 100 < sum(map(refused, sockets)) < 190
    assert not refused(begin(0))


def unread_events():
    """A listener that does not read, and wants senders to fail for it, costs those in other namespaces no event."""
    sol_netlink, add_membership, broadcast_error = 270, 1, 4
    sock = netlink(NOBODY)
    sock.bind((0, 0))
    sock.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 1)
    sock.setsockopt(sol_netlink, broadcast_error, 1)
    for group in range(1, 64):
        with contextlib.suppress(OSError):
            sock.setsockopt(sol_netlink, add_membership, group)
    with subprocess.Popen(["unshare", "--net", "timeout", str(PATIENCE), "drbdsetup", "events2"],
                          stdout=subprocess.PIPE, text=True) as listener:
        assert "exists -\n" in listener.stdout
        sh("for i in $(seq 20); do drbdsetup new-minor r $i $i || exit; done")
        assert any(line.startswith("create device name:r volume:20 ") for line in listener.stdout)
        listener.terminate()


if __name__ == "__main__":
    globals()[sys.argv[1]]()
