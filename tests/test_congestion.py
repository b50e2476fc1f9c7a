"""A link that is slower than the application: the Primary goes ahead, or gives the peer up."""

import time

import pytest
from test_control_plane import bring_up, finish, long, skip_initial_sync, view, wait_view
from test_data_plane import FAST, assert_identical, in_sync

from drbdlab import MIB
from drbdlab.workload import Fio

NET = {"protocol": "A", "congestion-fill": "64k", "sndbuf-size": "1M", "ping-timeout": "300"}


def slow(node, rate=None):
    """What the node sends takes its time, or does not any more."""
    node.sh("tc qdisc del dev eth0 root 2>/dev/null; "
            + (f"tc qdisc add dev eth0 root netem limit 100000 rate {rate}" if rate else "true"))


@pytest.mark.parametrize("policy", ["pull-ahead", pytest.param("disconnect", marks=long)])
def test_slow_link(cluster, policy):
    """The application is faster than the link; in the end all disks have what it wrote."""
    lab, resource = bring_up(cluster, nodes=2, disk=FAST, net={**NET, "on-congestion": policy})
    skip_initial_sync(lab, resource)
    resource.primary(lab[0])
    slow(lab[0], "4mbit")
    data = Fio(resource.device, 8 * MIB, bs="16k", rw="randwrite")
    writing = lab[0].spawn(data.command("--do_verify=0"))
    seen = set()
    while not writing.done.is_set():
        state = view(resource, lab[0])[2][lab[1].name]
        seen |= {state[0], *state[2]}
        time.sleep(0.1)
    assert ("Ahead" if policy == "pull-ahead" else "StandAlone") in seen, seen
    if policy == "pull-ahead":
        wait_view(resource, lab[1], lambda v: v[1] != ["UpToDate"] or v[2][lab[0].name][2] == ["Established"],
                  "does not fall behind")
    slow(lab[0])
    if policy == "disconnect":
        lab.disturbed = True
        lab[0].sh(f"drbdadm connect {resource.name}")
        lab[1].run(f"drbdadm connect {resource.name}")
    in_sync(lab, resource)
    data.verify(lab[0])
    resource.secondary(lab[0])
    assert_identical(resource)
    finish(lab, resource)


def test_small_writes_get_their_share(cluster):
    """One MiB of writes must not take as long as 256 resync replies."""
    lab, resource = bring_up(cluster, nodes=2, disks=(20 * MIB, 64 * MIB), capture=False,
                             volumes=((0, "/dev/vda"), (1, "/dev/vdb")),
                             disk={"c-plan-ahead": "0", "resync-rate": "40M"}, net={"sndbuf-size": "128k"})
    skip_initial_sync(lab, resource)
    resource.primary(lab[0])
    slow(lab[0], "8mbit")
    lab[1].sh("drbdadm invalidate r0/1")
    wait_view(resource, lab[0], lambda v: v[2][lab[1].name][2][1] == "SyncSource", "no resync")
    time.sleep(2)
    lab[0].sh("fio --name=w --filename=/dev/drbd0 --direct=1 --ioengine=libaio --bs=4k --rw=write --size=1M --iodepth=256", 40)
    assert view(resource, lab[0])[2][lab[1].name][2][1] == "SyncSource"
    slow(lab[0])
    in_sync(lab, resource)
    resource.secondary(lab[0])
    assert_identical(resource)
    finish(lab, resource)
