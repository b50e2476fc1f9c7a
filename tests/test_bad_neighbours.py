"""Peers and users that misbehave, and memory that runs out: none of them costs more than its own connection."""

import contextlib
import os
import pathlib

import pytest
from conftest import DISKS
from test_control_plane import NET, bring_up, finish, skip_initial_sync, wait_view
from test_data_plane import FAST, assert_identical, in_sync

from drbdlab import MIB, Resource
from drbdlab.workload import Fio

NEIGHBOUR = pathlib.Path(__file__).resolve().with_name("bad_neighbour.py")
SECRET = "--cram-hmac-alg=sha256 --shared-secret=open-sesame"
FAILSLAB = "/sys/kernel/debug/failslab"

# Functions of bad_neighbour.py, and options of the connection.
CASES = {
    "stranger": SECRET,
    "early_vote": SECRET,
    "early_ping": "",
    "no_resync": "--verify-alg=sha1",
    "unread_resync_replies": "--max-buffers=256",
    "unread_read_replies": "--max-buffers=256",
    "unread_acks": "",
    "misaligned": "",
    "log_flood": "",
    "secret": SECRET,
    "unread_dumps": "",
    "unread_events": "",
}


@pytest.mark.parametrize("case", CASES)
def test_bad_neighbour(cluster, case):
    """One UpToDate node, and a program that plays its peer or a user."""
    node, = cluster(1, engine="9", disks=DISKS)
    disk = node.sh("losetup --find --show --sector-size 4096 /dev/vda").strip() if case == "misaligned" else "/dev/vda"
    meta = f"drbdmeta --force 0 v09 {disk} internal"
    node.sh(f"set -e; modprobe drbd; {meta} create-md 1; {meta} --node-id 1 set-gi 1D0D0D0D0D0D0D00::::1:1; "
            "drbdsetup new-resource r 0; drbdsetup new-minor r 0 0; "
            "drbdsetup new-peer r 1 --_name=bad --protocol=C --sndbuf-size=128k --timeout=600 --ping-int=120 "
            f"--ping-timeout=300 --socket-check-timeout=1 --connect-int=120 {CASES[case]}; "
            "drbdsetup new-path r 1 ipv4:127.0.0.1:7000 ipv4:127.0.0.1:7001; "
            f"drbdsetup attach 0 {disk} {disk} internal; drbdsetup connect r 1")
    node.sh(f"PATIENCE={os.environ.get('PATIENCE', 200)} /usr/bin/python3 -B {node.host_path(NEIGHBOUR)} {case}", 600)
    node.sh("drbdsetup disconnect --force r 1 && drbdsetup down r && modprobe -r drbd")


@contextlib.contextmanager
def no_memory(node, caches, task=None):
    """Allocations from the slab caches fail: all that cannot wait, or all of one task."""
    def switch(on):
        node.sh("set -e; " + "".join(f"echo {on} > /sys/kernel/slab/{cache}/failslab; " for cache in caches) +
                f"cd {FAILSLAB}; echo 0 > verbose; echo {on} > cache-filter; echo {on if task else 0} > task-filter; "
                f"echo {1 - on if task else 1} > ignore-gfp-wait; echo 1000000 > times; echo {100 * on} > probability")
    if task:
        node.sh(f"echo 1 > /proc/{task}/make-it-fail")
    try:
        switch(1)
        yield
    finally:
        node.sh(f"echo 0 > {FAILSLAB}/probability")
        switch(0)


def test_state_changes_without_memory(cluster):
    """No change gets a copy of the state for its consequences, and yet all of them are carried out."""
    lab, resource = bring_up(cluster, nodes=2, disk=FAST)
    node, peer = lab
    data = Fio(resource.device, MIB)
    with no_memory(node, ["kmalloc-1k"]):   # the network needs the others
        resource.primary(node, force=True)
        in_sync(lab, resource)
        node.sh("drbdadm detach r0")
        data.write(node)
        node.sh("drbdadm attach r0")
        in_sync(lab, resource)
        resource.secondary(node)
        node.sh("drbdadm down r0 && drbdadm up r0")
        peer.run("drbdadm connect r0")
        in_sync(lab, resource)
        assert int(node.sh(f"cat {FAILSLAB}/times")) < 1000000 - 20, "the allocations are of another size"
    with no_memory(node, ["kmalloc-256", "kmalloc-512", "kmalloc-1k", "kmalloc-2k", "kmalloc-4k", "kmalloc-8k"]):
        assert "exists -" in node.sh("drbdsetup events2 --now"), "a dump takes atomic memory"
    assert_identical(resource)
    finish(lab, resource)


def test_state_changes_pile_up_without_memory(cluster):
    """While the worker is stuck in sending one change, many more find no memory; the peer gets the last state."""
    lab, resource = bring_up(cluster, nodes=2, disk=FAST, net={"ping-timeout": "300", "sndbuf-size": "128k"})
    node, peer = lab
    skip_initial_sync(lab, resource)
    resource.primary(node)
    write = f"dd if=/dev/zero of={resource.device} bs=1M count=1 oflag=direct"
    node.sh(write)      # the first write pings peers
    lab.all("dmesg -C")
    lab.cut(0, 1)
    writer = node.spawn(write)
    node.wait_until("drbdsetup status r0 --json | grep -q 'upper-pending.: [1-9]'")
    with no_memory(node, ["kmalloc-1k"]):
        node.sh("drbdsetup pause-sync r0 1 0")
        node.wait_until("dmesg | grep 'resync-susp( no -> user )'")
        node.sh("set -e; drbdsetup resume-sync r0 1 0; "
                "for i in $(seq 12); do drbdsetup pause-sync r0 1 0; drbdsetup resume-sync r0 1 0; done")
    lab.heal(0, 1)
    writer.check(120)
    peer.wait_until("dmesg | grep 'resync-susp( no -> peer )'")
    peer.wait_until("drbdsetup status r0 --verbose | grep resync-suspended:no")
    finish(lab, resource)


def test_helper_without_memory(cluster):
    """A usermode helper is not skipped because there is no memory for its environment."""
    lab, resource = bring_up(cluster, nodes=2, handlers={"disconnected": '"touch /tmp/called"'})
    node = lab[0]
    with no_memory(node, ["kmalloc-4k"], task=node.sh("pgrep ^drbd_r_r0").strip()):
        node.sh("rm -f /tmp/called; drbdadm disconnect r0")
        node.wait_until("test -e /tmp/called")
    finish(lab, resource)


def test_slow_target(cluster):
    """A SyncTarget asks for no more than max-buffers while its backing device has not written the last."""
    lab = cluster(2, engine="9", disks=DISKS)
    source, target = lab
    lab.parallel(lambda node: node.dm_create("data", "/dev/vda"))
    resource = Resource(lab, volumes=((0, "/dev/mapper/data", "/dev/vdb"),),
                        options={"options": {"auto-promote": "no"}, "net": {**NET, "max-buffers": "64"}, "disk": FAST})
    resource.install()
    resource.create_md()
    resource.up()
    wait_view(resource, source, lambda seen: seen[2][target.name][2] == ["Established"], "does not connect")
    target.dm_behave("data", "/dev/vda", "delay", write_ms=1500)
    resource.primary(source, force=True)
    written = 0
    for _ in target.polls(300, 0.2):
        seen, = resource.peer_devices(target)
        written = DISKS[0] // 1024 - seen["out-of-sync"] if seen["received"] else 0
        # In KiB: what is in flight when 256 are unwritten, and these.
        assert seen["received"] - written <= 2 * 256
        if written > 256:
            break
    assert written > 256
    target.dm_behave("data", "/dev/vda")
    in_sync(lab, resource)
    resource.secondary(source)
    finish(lab, resource)
