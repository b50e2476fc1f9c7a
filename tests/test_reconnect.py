"""A passing fault of the network never leaves a connection StandAlone."""

from test_control_plane import bring_up, established, finish, skip_initial_sync

REJECT = """
import socket, struct
sniffer = socket.socket(socket.AF_PACKET, socket.SOCK_DGRAM, socket.htons(3))
sniffer.bind(("eth0", 3))
icmp = socket.socket(socket.AF_INET, socket.SOCK_RAW, socket.IPPROTO_ICMP)
open("/tmp/ready", "w").close()
while True:
    packet = sniffer.recv(28)
    if packet[0] == 0x45 and packet[9] == socket.IPPROTO_TCP:
        checksum = -(0x0303 + sum(struct.unpack("!14H", packet))) % 0xffff
        icmp.sendto(struct.pack("!BBHI", 3, 3, checksum, 0) + packet, (socket.inet_ntoa(packet[12:16]), 0))
"""
LISTEN = """
import signal, socket
server = socket.create_server(("", 7000))
open("/tmp/ready", "w").close()
signal.pause()
"""


def spawn(node, program):
    """Start a program, and wait until it is ready."""
    node.write_file("/tmp/program.py", program)
    running = node.spawn("exec /usr/bin/python3 /tmp/program.py")
    node.wait_until("rm /tmp/ready", 60)
    return running


def test_firewall_rejects_the_data_stream(cluster):
    """TCP gives up first, and reports the ICMP "port unreachable" as ECONNREFUSED."""
    lab, resource = bring_up(cluster, nodes=2, net={"ping-int": "20", "ping-timeout": "50"})
    skip_initial_sync(lab, resource)
    node, write = lab[0], "dd if=/dev/zero of=/dev/drbd0 bs=4k count=1 oflag=direct"
    resource.primary(node)
    retries = node.sh(f"{write} && cat /proc/sys/net/ipv4/tcp_retries2").strip()
    firewall = spawn(node, REJECT)
    lab.cut(0, 1)
    node.sh(f"cd /proc/sys/net/ipv4 && echo 2 >tcp_retries2 && {write} && echo {retries} >tcp_retries2")
    assert firewall.rc is None, firewall.err
    firewall.kill()
    assert "Connecting" in node.wait_until("drbdadm cstate r0 | grep -E 'Connecting|StandAlone'")
    lab.heal(0, 1)
    established(resource, resource.members)
    finish(lab, resource)


def test_port_is_taken_during_a_reconnect(cluster):
    """The driver does not listen while it is connected."""
    lab, resource = bring_up(cluster, nodes=2)
    other = spawn(lab[0], LISTEN)
    lab[1].sh("drbdadm disconnect r0")
    resource.reconnect(lab[1])
    lab[0].wait_until("dmesg | grep -E 'in use|-98'")
    other.kill()
    assert "StandAlone" not in lab[0].sh("drbdadm cstate r0")
    established(resource, resource.members)
    finish(lab, resource)
