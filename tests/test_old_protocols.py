"""Nodes of the DRBD 9 engine that speak the protocols of older releases: 9.0 (118) and 9.1 (121).

These have no dagtags in resync requests, no block ids in the answers, and no P_FLUSH_REQUESTS.
"""

import time

import pytest
import test_resize
from test_control_plane import bring_up, finish, long, skip_initial_sync, wait_view
from test_data_plane import FAST, QUORUM, assert_identical, in_sync, initial_sync, wait_clean
from test_verify import ALGS, damage, out_of_sync, verify

from drbdlab import MIB
from drbdlab.workload import AckedWriter, Fio

VERSIONS = [118, 121]


def assert_agreed(nodes, version):
    """The limit had its effect on all connections."""
    for node in nodes:
        said = node.sh("grep -h agreed_pro_version /sys/kernel/debug/drbd/resources/r0/connections/*/debug")
        assert {int(line.split()[1]) for line in said.splitlines()} == {version}, node.name


def wait_writes(writer, count):
    """Wait until that many more writes were acknowledged."""
    until, deadline = writer.acknowledged + count, time.monotonic() + 300
    while writer.acknowledged < until:
        assert time.monotonic() < deadline, "the writer does not get on"
        time.sleep(0.05)


@pytest.mark.parametrize("version", [118, pytest.param(121, marks=long)])
def test_old_protocol_replicates(cluster, version):
    """Three nodes: the initial sync, writes, a change of roles, a verify, and the repair of what it finds."""
    lab, resource = bring_up(cluster, protocol=version, net=ALGS, disk=FAST)
    assert_agreed(lab, version)
    initial_sync(lab, resource, lab[1])
    data = Fio(resource.device, MIB, offset=2 * MIB)
    data.write(lab[1])
    resource.secondary(lab[1])
    resource.primary(lab[2])
    data.verify(lab[2])
    resource.secondary(lab[2])
    damage(lab[0], (7, 2000))
    verify(resource, lab[2], lab[0])
    assert out_of_sync(resource, lab[2], lab[0]) == 2
    lab[0].sh(f"drbdadm invalidate {resource.name}")
    in_sync(lab, resource)
    assert_identical(resource)
    finish(lab, resource)


@long
@pytest.mark.parametrize("version", VERSIONS)
def test_old_protocol_fails_over(cluster, version):
    """The Primary dies in mid-write: the others agree, one of them goes on, and the dead one catches up."""
    lab, resource = bring_up(cluster, protocol=version, options=QUORUM, disk=FAST)
    skip_initial_sync(lab, resource)
    resource.primary(lab[0])
    writer = AckedWriter(resource.device)
    writer.begin(lab[0])
    wait_writes(writer, 50)
    lab[0].kill()
    writer.stop()
    for node in lab.nodes[1:]:
        wait_view(resource, node, lambda seen: seen[2][lab[0].name][0] != "Connected", "still connected")
    in_sync(lab, resource, lab.nodes[1:])
    resource.primary(lab[2])
    assert writer.check(lab[2]) >= 50
    Fio(resource.device, MIB, offset=6 * MIB).write(lab[2])
    lab[0].start()
    resource.install([lab[0]])
    resource.up([lab[0]])
    in_sync(lab, resource)
    assert_agreed(lab, version)
    resource.secondary(lab[2])
    assert_identical(resource)
    finish(lab, resource)


@long
@pytest.mark.parametrize("version", VERSIONS)
def test_old_protocol_resyncs_under_load(cluster, version):
    """Each Secondary is cut off in turn, and catches up while the Primary goes on writing."""
    lab, resource = bring_up(cluster, protocol=version, options=QUORUM, disk=FAST)
    skip_initial_sync(lab, resource)
    resource.primary(lab[0])
    writer = AckedWriter(resource.device, 3 * MIB, 200)
    writer.begin(lab[0])
    for other in (1, 2):
        for node in {0, 1, 2} - {other}:
            lab.cut(node, other)
        Fio(resource.device, MIB, offset=other * 4 * MIB, seed=other).write(lab[0])
        wait_view(resource, lab[other], lambda seen: seen[2]["node0"][0] != "Connected", "has not noticed the cut")
        # A Secondary is no source for data near ongoing writes; see "Peers that run DRBD 9.0 or 9.1" in guarantees.rst.
        lab.heal(0, other)
        wait_view(resource, lab[other], lambda seen: seen[2]["node0"][2][0] in ("SyncTarget", "Established"), "not back")
        lab.heal(3 - other, other)
        wait_writes(writer, 100)
        in_sync(lab, resource)
    writer.stop()
    writer.check(lab[0])
    for node in lab:
        wait_clean(resource, node)
    resource.secondary(lab[0])
    assert_identical(resource)
    finish(lab, resource)


@long
@pytest.mark.parametrize("version", VERSIONS)
def test_old_protocol_grows(cluster, version):
    """A Secondary of three makes the device grow while the Primary uses it."""
    # drbd-trace.py does not follow a size that changes by a two-phase commit
    lab, resource = test_resize.bring_up(cluster, capture=False, protocol=version)
    assert_agreed(lab, version)
    resource.primary(lab[1])
    lab.parallel(lambda node: test_resize.lower(node, test_resize.LARGE))
    damage(lab[2], [(test_resize.SMALL + 1) * MIB // 4096])
    lab[2].sh(f"drbdadm resize {resource.name}")
    test_resize.wait_size(lab, test_resize.LARGE)
    data = Fio(resource.device, MIB, offset=(test_resize.SMALL + 2) * MIB)
    data.write(lab[1])
    in_sync(lab, resource)
    data.verify(lab[1])
    resource.secondary(lab[1])
    assert_identical(resource)
    finish(lab, resource)
