"""TLS, with the real tlshd and certificates made here. Debian's drbdsetup has no --tls: it is set through drbd2."""

import subprocess

import pytest
from conftest import DISKS, TOP
from test_control_plane import NET, disks, established, finish, long
from test_drbd2 import Ynl
from test_replication import FAST

from drbdlab import MIB, Resource
from drbdlab.image import BUILD
from drbdlab.workload import Files, Fio

PATTERN = "a secret of the application."


class Authority:
    """A certificate authority in a directory of the host."""

    def __init__(self, directory, name):
        self.directory, self.name = directory, name
        self.openssl(f"req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2 -subj /CN={name} "
                     f"-keyout {name}.key -out {name}.crt")
        self.certificate = (directory / f"{name}.crt").read_text()

    def openssl(self, arguments, stdin=None):
        return subprocess.run(["openssl", *arguments.split()], cwd=self.directory, input=stdin, check=True,
                              capture_output=True, text=True).stdout

    def issue(self, host, days=2):
        """(certificate, key)"""
        request = self.openssl(f"req -new -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN={host} "
                               f"-addext subjectAltName=DNS:{host} -keyout leaf.key")
        return (self.openssl(f"x509 -req -CA {self.name}.crt -CAkey {self.name}.key -copy_extensions copy -days {days}",
                             request), (self.directory / "leaf.key").read_text())


@pytest.fixture
def authority(tmp_path):
    subprocess.run([TOP / "scripts/drbdlab/get-tlshd"], check=True)
    return Authority(tmp_path, "cluster")


def start_tlshd(node, authority, issued):
    """(Re)start the daemon with a certificate and its key."""
    node.write_file("/tmp/tls/ca.crt", authority.certificate)
    node.write_file("/tmp/tls/node.crt", issued[0])
    node.write_file("/tmp/tls/node.key", issued[1])
    files = "x509.truststore=/tmp/tls/ca.crt\nx509.certificate=/tmp/tls/node.crt\nx509.private_key=/tmp/tls/node.key\n"
    node.write_file("/tmp/tls/tlshd.conf", f"[authenticate.client]\n{files}[authenticate.server]\n{files}")
    node.sh("chmod 600 /tmp/tls/node.key; pkill -KILL ld-linux; "
            f"setsid {node.host_path(BUILD)}/tools/tlshd/run -s -c /tmp/tls/tlshd.conf </dev/null >/tmp/tls/log 2>&1 &")


class Pair:
    """Two nodes with a resource that is StandAlone, and has never been connected."""

    def __init__(self, cluster, **net):
        self.lab = cluster(2, engine="9", disks=DISKS, capture=False)
        self.resource = Resource(self.lab, options={"options": {"auto-promote": "no"}, "disk": FAST,
                                                    "net": {**NET, **net}})
        self.resource.install()
        self.resource.create_md()
        self.lab.all("drbdadm -d up r0 | grep -v 'drbdsetup connect' | sh -e")
        self.agents = [Ynl(node, {}) for node in self.lab]

    def set_tls(self, number, value):
        """The reply of the kernel."""
        return self.agents[number].ask(do="connection-set", attrs={
            "context": {"resource-name": "r0", "peer-node-id": 1 - number}, "net-conf": {"tls": value}})

    def connect(self, *tls):
        for number, value in enumerate(tls):
            assert "errno" not in self.set_tls(number, value)
        self.lab.all("drbdadm connect r0")

    def disconnect(self):
        self.lab.all("drbdadm disconnect r0")
        for node in self.lab:
            self.resource.wait(node, cstate="StandAlone")

    def pattern_on_the_wire(self, name):
        """Whether a capture has the text that node 0 writes."""
        path = self.lab.directory / f"{name}.pcap"
        capture = self.lab.net.capture(path, (), 0)
        self.lab[0].sh(f"yes '{PATTERN}' | dd of={self.resource.device} bs=64k count=16 iflag=fullblock oflag=direct")
        capture.stop()
        seen = path.read_bytes()
        assert len(seen) > MIB
        return PATTERN.encode() in seen


@pytest.mark.parametrize("net", [pytest.param({}, id="C"),
                                 pytest.param({"protocol": "A", "sndbuf-size": "16k"}, id="A-small-buffer", marks=long)])
def test_tls_replicates(cluster, authority, net):
    """Resync, replication and failover work over TLS, and no data is readable on the wire."""
    pair = Pair(cluster, **net)
    lab, resource = pair.lab, pair.resource
    for node in lab:
        start_tlshd(node, authority, authority.issue(node.name))
    pair.connect(1, 1)
    established(resource, lab)
    lab[0].sh("drbdadm primary --force r0")
    disks(resource, lab[0], "UpToDate", [lab[1]])
    assert "tls: cannot be switched" in pair.set_tls(0, 0)["text"]
    if not net:
        assert not pair.pattern_on_the_wire("tls")

    files = Files(resource.device)
    count = 25
    files.make(lab[0], count)
    files.umount(lab[0])
    resource.secondary(lab[0])
    resource.primary(lab[1])
    assert files.check(lab[1]) == count
    files.umount(lab[1])

    pair.disconnect()
    data = Fio(resource.device, 4 * MIB, rw="randwrite", bs="4k")
    data.write(lab[1])
    pair.connect(1, 1)
    established(resource, lab)
    disks(resource, lab[0], "UpToDate", [lab[1]])
    resource.secondary(lab[1])
    resource.primary(lab[0])
    data.verify(lab[0])

    if not net:     # the capture can show the pattern at all
        pair.disconnect()
        pair.connect(0, 0)
        established(resource, lab)
        assert pair.pattern_on_the_wire("clear")
    finish(lab, resource)


# Opens both streams, and completes both handshakes without a certificate.
ANONYMOUS = """
import socket, ssl, struct, sys
context = ssl.create_default_context(cafile="/tmp/tls/ca.crt")
streams = [socket.create_connection((sys.argv[1], 7000)) for _ in range(2)]
for stream, packet in zip(streams, (0xfff2, 0xfff1)):
    stream.sendall(struct.pack(">IHH", 0x83740267, packet, 0))
streams = [context.wrap_socket(stream, server_hostname="node0") for stream in streams]
try:
    print(len(streams[0].recv(1)))
except OSError:
    print(0)
"""


def test_tls_refusals(cluster, authority, tmp_path):
    """Whatever is wrong with node 1 is logged and keeps the nodes apart, until it is corrected."""
    pair = Pair(cluster, **{"connect-int": "2"})
    lab, resource = pair.lab, pair.resource

    def refused(node, why):
        node.sh("dmesg | grep -c 'TLS handshake failed' > /tmp/before; true")
        node.wait_until(f"dmesg | grep 'TLS handshake failed' | tail -n +$(($(cat /tmp/before) + 1)) | grep -qE '{why}'")
        assert lab[0].run("dmesg | grep -e '-> Connected'").out == ""

    start_tlshd(lab[0], authority, authority.issue("node0"))
    pair.connect(1, 1)
    refused(lab[1], "tlshd is not running")
    for issued in authority.issue("node1", days=-1), Authority(tmp_path, "other").issue("node1"):
        start_tlshd(lab[1], authority, issued)
        refused(lab[0], "")     # may have begun with the previous certificate
        refused(lab[0], "certificate rejected")

    lab[1].sh("drbdadm disconnect r0")
    lab[1].write_file("/tmp/anonymous.py", ANONYMOUS)
    assert lab[1].sh(f"/usr/bin/python3 /tmp/anonymous.py {lab.address(0)}").strip() == "0"
    lab[0].wait_until("dmesg | grep -q 'a certificate is missing'")

    assert "errno" not in pair.set_tls(1, 0)
    lab[1].sh("drbdadm connect r0")
    refused(lab[0], "peer without tls|lacks tls")

    lab[1].sh("drbdadm disconnect r0")
    start_tlshd(lab[1], authority, authority.issue("node1"))
    assert "errno" not in pair.set_tls(1, 1)
    resource.reconnect(lab[1])
    established(resource, lab)
    finish(lab, resource)


# Holds a keyring with the DER files that it is given, and writes the serials to /tmp/serials. Others may link the
# keyring, but only who possesses it can read the keys.
KEYRING = """
import ctypes, signal, sys
ADD_KEY, KEYCTL, SETPERM, PROCESS_KEYRING = 248, 250, 5, -2
call = ctypes.CDLL(None).syscall
serials = [call(ADD_KEY, b"keyring", b"drbd", None, ctypes.c_size_t(0), PROCESS_KEYRING)]
assert call(KEYCTL, SETPERM, serials[0], 0x3f3f0000) == 0
for path in sys.argv[1:]:
    data = open(path, "rb").read()
    serials.append(call(ADD_KEY, b"user", path.encode(), data, ctypes.c_size_t(len(data)), serials[0]))
with open("/tmp/serials", "w") as out:
    print(*serials, file=out)
signal.pause()
"""


def test_tls_keys_from_a_keyring(cluster, authority, tmp_path):
    """The files of tlshd are of a foreign authority. The good keys are used only if all three options name them."""
    pair = Pair(cluster, **{"connect-int": "1"})
    lab, resource = pair.lab, pair.resource
    node = lab[1]
    start_tlshd(lab[0], authority, authority.issue("node0"))
    start_tlshd(node, authority, Authority(tmp_path, "other").issue("node1"))
    for name, pem in zip(("certificate", "privkey"), authority.issue("node1")):
        node.sh(f"grep -v ^- | base64 -d > /tmp/{name}", stdin=pem.encode())
    node.write_file("/tmp/keyring.py", KEYRING)
    holder = node.spawn("exec /usr/bin/python3 /tmp/keyring.py /tmp/certificate /tmp/privkey")
    serials = dict(zip(("tls-keyring", "tls-certificate", "tls-privkey"),
                       map(int, node.wait_until("grep . /tmp/serials").split())))

    def connect(keys):
        assert "errno" not in pair.agents[1].ask(do="connection-set", attrs={
            "context": {"resource-name": "r0", "peer-node-id": 0}, "net-conf": keys})
        pair.connect(1, 1)

    for missing in serials:
        node.sh("dmesg --clear")
        connect({**serials, missing: 0})
        assert "TLS" in node.wait_until("dmesg | grep -e 'TLS handshake failed' -e '-> Connected'"), missing
        pair.disconnect()
    connect(serials)
    established(resource, lab)
    holder.kill()
    finish(lab, resource)
