"""Options that are times. A short and a long value run side by side, and only the order of events is judged."""

import re

from conftest import DISKS
from test_control_plane import bring_up, finish, long, skip_initial_sync
from test_report import EVENTS

LOOPBACK = "127.0.0.1"


def connect(node, resource, peer_id, own, other, options=""):
    """Add a peer to a resource, and begin to connect."""
    node.sh(f"set -e; drbdsetup new-peer {resource} {peer_id} --_name=p{peer_id} {options}; "
            f"drbdsetup new-path {resource} {peer_id} {own} {other}; drbdsetup connect {resource} {peer_id}")


def wait_connected(node, resource, peers=1):
    node.wait_until(f"[ $(drbdsetup status -v {resource} | grep -c connection:Connected) = {peers} ]")


def test_connect_int(cluster):
    """Of two peers that do not listen, one is called again and again before the other is called a second time."""
    node, = cluster(1, engine="9", disks=DISKS)
    node.sh(f"modprobe drbd && drbdsetup new-resource r0 0 && echo 1 > {EVENTS}/events/sock/inet_sock_set_state/enable")
    for peer, seconds in (1, 120), (2, 1):
        connect(node, "r0", peer, f"{LOOPBACK}:7100", f"127.0.1.{peer}:710{peer}", f"--connect-int={seconds}")
    calls = f"grep -c 'dport=710%d .*newstate=TCP_SYN_SENT' {EVENTS}/trace"
    node.wait_until(f"[ $({calls % 2}) -ge 4 ]")
    assert int(node.sh(calls % 1)) == 1
    node.sh("drbdsetup down r0")


def test_address_comes_later(cluster):
    """Without its local address, a connection says so once, and stays Connecting until the address is there."""
    node, = cluster(1, engine="9", disks=DISKS)
    node.sh("modprobe drbd")
    for me in 0, 1:
        node.sh(f"drbdsetup new-resource r{me} {me}")
        connect(node, f"r{me}", 1 - me, f"10.99.0.1:710{me}", f"10.99.0.1:710{1 - me}",
                "--connect-int=1 --ping-timeout=100 --socket-check-timeout=10")
    log = node.sh("sleep 4; dmesg")
    assert "NetworkFailure" not in log
    assert log.count("Configured local address not found") == 2
    node.sh("ip address add 10.99.0.1/32 dev lo")
    wait_connected(node, "r0")
    node.sh("drbdsetup down all; ip address del 10.99.0.1/32 dev lo")


def test_blackhole_route(cluster):
    """A blackhole route to the peer is not taken for a missing local address: the node keeps listening and trying."""
    node, = cluster(1, engine="9", disks=DISKS)
    options = "--connect-int=1 --ping-timeout=100 --socket-check-timeout=10"
    node.sh("set -e; modprobe drbd; drbdsetup new-resource r0 0; drbdsetup new-resource r1 1; "
            "ip address add 10.99.0.1/32 dev lo; ip route add blackhole 10.99.0.2/32")
    connect(node, "r0", 1, "10.99.0.1:7100", "10.99.0.2:7101", options)
    node.wait_until("dmesg | grep -e 'connect failed, err = -22' -e 'Configured local address not found'")
    log, listeners = node.sh("dmesg"), node.sh("ss -Hltn")
    node.sh("ip route del blackhole 10.99.0.2/32 && ip address add 10.99.0.2/32 dev lo")
    connect(node, "r1", 0, "10.99.0.2:7101", "10.99.0.1:7100", options)
    wait_connected(node, "r0")
    node.sh("drbdsetup down all; ip address del 10.99.0.1/32 dev lo; ip address del 10.99.0.2/32 dev lo")
    assert "Configured local address not found" not in log
    assert "10.99.0.1:7100" in listeners


def test_socket_check_timeout(cluster):
    """A pair that has its sockets is still Connecting when a later pair with a shorter check is done."""
    node, = cluster(1, engine="9", disks=DISKS)
    node.sh("modprobe drbd")

    def pair(name, ports, options):
        for me in 0, 1:
            node.sh(f"drbdsetup new-resource {name}{me} {me}")
            connect(node, f"{name}{me}", 1 - me, f"{LOOPBACK}:{ports[me]}", f"{LOOPBACK}:{ports[1 - me]}",
                    f"--connect-int=1 {options}")

    # ping-timeout, which applies if the option is 0, would give the opposite order.
    pair("slow", (7100, 7101), "--socket-check-timeout=300 --ping-timeout=10")
    node.wait_until("[ $(ss -Htn state established | wc -l) = 4 ]")
    pair("fast", (7102, 7103), "--socket-check-timeout=10 --ping-timeout=300")
    wait_connected(node, "fast0")
    assert "connection:Connecting" in node.sh("drbdsetup status slow0")
    node.sh("drbdsetup down all")


def test_auto_promote_timeout(cluster):
    """While the peer is Primary, an open for writing fails, or waits until the peer is demoted."""
    lab, resource = bring_up(cluster, 2, options={"auto-promote": "yes", "auto-promote-timeout": "0"})
    skip_initial_sync(lab, resource)
    resource.primary(lab[1])
    opener = f": > {resource.device}"
    assert "Read-only file system" in lab[0].run(opener).err

    lab[0].sh("drbdsetup resource-options r0 --auto-promote-timeout=600")
    waiting = lab[0].spawn(opener)
    lab[0].sh("sleep 15")   # one attempt, which waits for ping-timeout, and twice the default
    assert not waiting.done.is_set()
    resource.secondary(lab[1])
    waiting.check(120)
    finish(lab, resource)


@long
def test_twopc_timeouts(cluster):
    """The hub of a star waits for a silent node. The others give up sooner, and then try changes of their own.

    The hub turns those away at once, so their number depends only on the random pauses between them.
    """
    lab = cluster(2, engine="9", disks=DISKS)
    node, silent = lab
    patient = "--ping-int=120 --ping-timeout=300 --timeout=600 --socket-check-timeout=5 --connect-int=1"
    lab.all("modprobe drbd")
    node.sh("drbdsetup new-resource hub 0 --twopc-timeout=600")
    for me, name, pause in (1, "eager", 1), (2, "lazy", 50):
        node.sh(f"drbdsetup new-resource {name} {me} --twopc-timeout=50")
        ends = f"{LOOPBACK}:710{me}", f"{LOOPBACK}:720{me}"
        connect(node, name, 0, *ends, patient)
        connect(node, "hub", me, *reversed(ends), patient)
        wait_connected(node, name)
        node.sh(f"drbdsetup resource-options {name} --twopc-retry-timeout={pause}")
    silent.sh("drbdsetup new-resource silent 3")
    ends = f"{lab.address(0)}:7000", f"{lab.address(1)}:7000"
    connect(node, "hub", 3, *ends, patient)
    connect(silent, "silent", 0, *reversed(ends), patient)
    wait_connected(node, "hub", 3)
    wait_connected(silent, "silent")

    state = "/sys/kernel/debug/drbd/resources/%s/state_twopc"
    idle = f"[ $(cat {state % 'eager'} {state % 'lazy'} | grep -c 'No ongoing') = 2 ]"
    node.wait_until(f"{idle} && grep 'No ongoing' {state % 'hub'}")
    node.sh(f"for event in begin receive; do echo 1 > {EVENTS}/events/drbd/drbd_twopc_$event/enable; done")
    lab.cut(0, 1)
    commands = [node.spawn("exec drbdsetup disconnect hub 3")]
    node.wait_until(f"grep 'receive: eager' {EVENTS}/trace && grep 'receive: lazy' {EVENTS}/trace && {idle}")
    for name, count in ("lazy", 1), ("eager", 8):
        commands.append(node.spawn(f"exec drbdsetup disconnect {name} 0"))
        trace = node.wait_until(f"[ $(grep -c 'begin: {name}' {EVENTS}/trace) -ge {count} ] && cat {EVENTS}/trace")
    attempts = re.findall(r"drbd_twopc_begin: (\w+)", trace)
    assert attempts.count("hub") == 1
    # Seven short pauses are 6 s on average. Five long ones are less in about one of a million runs.
    assert attempts.count("lazy") <= 5
    for command in commands:
        command.kill()
        command.wait(120)
    silent.sh("drbdsetup disconnect silent 0 --force")
    node.sh("drbdsetup disconnect hub 3 --force")
    lab.heal(0, 1)
    lab.all("drbdsetup down all")
