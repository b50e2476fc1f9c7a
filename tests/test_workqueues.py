"""Work that sleeps must not keep the work from running that wakes it."""

import os

from conftest import KERNEL
from test_control_plane import bring_up, finish, long, skip_initial_sync, wait_view
from test_data_plane import FAST, assert_identical, in_sync
from test_drbd2 import HERE, TREE

from drbdlab import MIB
from drbdlab.workload import Fio

# More than the 1024 items that a workqueue runs at a time by default. Debug kernels are too slow for so many pings.
RESOURCES = int(os.environ.get("RESOURCES", "1050" if KERNEL.endswith("release") else "50"))


def test_one_item_at_a_time(cluster):
    """Under memory pressure only the rescuer of a workqueue runs. That suffices to connect, write, resync and detach."""
    lab, resource = bring_up(cluster, disk=FAST)
    skip_initial_sync(lab, resource)
    lab.all("for wq in /sys/bus/workqueue/devices/drbd*; do echo 1 > $wq/max_active || exit; done")
    resource.primary(lab[0])
    lab[2].sh("drbdadm disconnect --force r0")
    data = Fio(resource.device, 8 * MIB)
    data.write(lab[0])
    lab[1].sh("drbdadm detach r0 && drbdadm attach r0")
    resource.reconnect(lab[2])
    in_sync(lab, resource)
    resource.secondary(lab[0])
    wait_view(resource, lab[2], lambda seen: seen[2]["node0"][1] == "Secondary", "still sees a Primary")
    assert_identical(resource)
    finish(lab, resource)


def wait_connected(node, wanted):
    """Until each peer has the wanted number of Connected resources. Asking is expensive."""
    for _ in node.polls(1800):
        seen = node.sh(f"sleep {RESOURCES / 100}; drbdsetup events2 --now | grep -o 'node. connection:Connected'", 900)
        counts = {peer: seen.count(peer.name) for peer in wanted}
        if counts == wanted:
            return
    raise AssertionError(f"{node.name}: Connected: { {peer.name: count for peer, count in counts.items()} }")


@long
def test_many_resources_lose_a_node(cluster):
    """All resources start a two-phase commit with the other survivor, over a slow link. None loses that peer."""
    # Each block device has lock classes of its own, too many for the dependency checks of lockdep.
    lab = cluster(3, engine="9", capture=False, append="lockdep.prove_locking=0 mem=1500M")
    first, second, dying = lab
    addresses = " ".join(lab.address(node.number) for node in lab)
    lab.parallel(lambda node: node.sh(
        f"modprobe drbd usermode_helper=/bin/true && /usr/bin/python3 -B {node.host_path(HERE)}/many_resources.py "
        f"{node.host_path(TREE)} {RESOURCES} {node.number} {addresses}", 1800))
    for node, peer in (first, second), (second, first):
        wait_connected(node, {peer: RESOURCES, dying: RESOURCES})
    lab.shape(0, 1, delay_ms=500)
    begin = {node: node.console.stat().st_size for node in lab}
    dying.kill()
    for node, peer in (first, second), (second, first):
        wait_connected(node, {peer: RESOURCES, dying: 0})
    for node, peer in (first, second), (second, first):
        assert f"{peer.name}: conn( Connected ->".encode() not in node.console.read_bytes()[begin[node]:]
    for number in 0, RESOURCES - 1:
        first.sh(f"drbdsetup down r{number}", 120)
    for node in first, second:
        node.kill()     # taking all resources down is slow
