"""A disk does not answer any more: requests are given up, the peers have the data, and the disk may come back."""

import pytest
from test_control_plane import finish, long, view, wait_view
from test_data_plane import assert_identical, in_sync
from test_resize import bring_up

from drbdlab import MIB
from drbdlab.workload import Fio


@pytest.mark.parametrize("how", ["disk-timeout", pytest.param("detach", marks=long)])
def test_hung_disk(cluster, how):
    """The application of the Primary goes on without its disk, and nothing it wrote is lost."""
    lab, resource = bring_up(cluster, nodes=2)
    resource.primary(lab[0])
    before, after = Fio(resource.device, 2 * MIB), Fio(resource.device, 2 * MIB, offset=4 * MIB, seed=2)
    before.write(lab[0])
    if how == "disk-timeout":
        lab[0].sh("drbdsetup disk-options 0 --disk-timeout=30")
    lab[0].sh("dmsetup suspend --nolockfs lower")
    writing = after.spawn(lab[0])
    if how == "detach":
        assert not writing.done.wait(3), "written without a disk"
        lab[0].sh(f"drbdadm detach --force {resource.name}")
    assert writing.done.wait(120) and not writing.rc, writing.err
    wait_view(resource, lab[0], lambda v: v[1][0] in ("Failed", "Diskless"), "keeps the hung disk")
    before.verify(lab[0])
    after.verify(lab[0])
    lab[0].sh("dmsetup resume lower")
    wait_view(resource, lab[0], lambda v: v[1] == ["Diskless"], "does not let the disk go")
    lab[0].sh(f"drbdadm attach {resource.name}")
    in_sync(lab, resource)
    assert view(resource, lab[0])[1] == ["UpToDate"]
    after.verify(lab[0])
    resource.secondary(lab[0])
    assert_identical(resource)
    finish(lab, resource)


@pytest.mark.parametrize("how", ["disk-timeout", pytest.param("detach", marks=long)])
def test_dying_disk(cluster, how):
    """The disk fails one request and keeps others, one of which waits for another; all go on without it."""
    lab, resource = bring_up(cluster, nodes=2)
    resource.primary(lab[0])
    if how == "disk-timeout":
        lab[0].sh("drbdsetup disk-options 0 --disk-timeout=100")
    kept = [Fio(resource.device, MIB, offset=2 * MIB, seed=seed) for seed in (1, 1)]
    kept.append(Fio(resource.device, MIB, offset=4 * MIB, seed=3))
    failed = Fio(resource.device, MIB, offset=6 * MIB, seed=4)
    for data in kept + [failed]:
        data.write(lab[0])      # so that the activity log has nothing to write later
    lab[0].sh("dmsetup suspend --nolockfs lower")
    writing = [data.spawn(lab[0]) for data in kept]
    # each keeps 8 requests in flight
    lab[0].wait_until(f"drbdsetup status {resource.name} --json | grep -q 'upper-pending.: 24,'")
    parameters = "/sys/module/drbd/parameters"
    lab[0].sh(f"echo 16 > {parameters}/enable_faults; echo 100 > {parameters}/fault_rate")
    writing.append(failed.spawn(lab[0]))
    wait_view(resource, lab[0], lambda v: v[1] == ["Failed"], "has no failed disk")
    if how == "detach":
        assert not writing[0].done.wait(2), "written without a disk"
        lab[0].sh(f"drbdadm detach --force {resource.name}")
    for one in writing:
        assert one.done.wait(60) and not one.rc, one.err
    for data in kept + [failed]:
        data.verify(lab[0])
    lab[0].sh(f"echo 0 > {parameters}/enable_faults; dmsetup resume lower")
    wait_view(resource, lab[0], lambda v: v[1] == ["Diskless"], "does not let the disk go")
    lab[0].sh(f"drbdadm attach {resource.name}")
    in_sync(lab, resource)
    for data in kept + [failed]:
        data.verify(lab[0])
    resource.secondary(lab[0])
    assert_identical(resource)
    finish(lab, resource)


def test_peer_is_lost_while_a_generation_begins(cluster):
    """The new UUID is on its way to the disk when a second peer goes: that one needs a generation in its slot, too."""
    lab, resource = bring_up(cluster)
    node, write = lab[0], f"dd if=/dev/urandom of={resource.device} bs=4k count=1 oflag=direct"
    lab[1].sh("drbdadm detach r0")
    resource.primary(node)
    node.sh("dmsetup suspend --nolockfs lower")
    writer = node.spawn(write)
    resource.wait_held_back(node)
    node.wait_until("grep -q 'superblock.*: in use' /sys/kernel/debug/drbd/minors/0/md_io")
    assert writer.rc is None, "written without a disk"
    lab[2].sh("drbdadm disconnect --force r0")
    wait_view(resource, node, lambda seen: seen[2]["node2"][0] != "Connected", "keeps the peer")
    node.sh("dmsetup resume lower")
    writer.check(120)
    assert int(node.sh("drbdadm get-gi r0:node2/0").split(":")[1], 16), "no generation that its bitmap counts from"
    lab[1].sh("drbdadm attach r0")
    lab[2].sh("drbdadm connect r0")
    in_sync(lab, resource)
    resource.secondary(node)
    assert_identical(resource)
    finish(lab, resource)
