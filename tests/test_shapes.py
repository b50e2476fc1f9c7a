"""Resources of every shape: many volumes, protocols that differ from peer to peer, several resources at once."""

import json

import pytest
from test_control_plane import DISKS, NET, bring_up, established, finish, long, skip_initial_sync, start_fresh
from test_data_plane import FAST, assert_identical, in_sync

from drbdlab import MIB, Resource
from drbdlab.workload import Fio


def write_and_compare(lab, resource, primary, reader):
    """Random writes to all volumes at the same time, read and checked on another node."""
    loads = [Fio(f"/dev/drbd{v[0]}", MIB, seed=v[0] + 1, bs="16k", rw="randwrite") for v in resource.volumes]
    resource.primary(primary)
    lab.parallel(lambda load: load.write(primary), loads)
    resource.secondary(primary)
    resource.primary(reader)
    for load in loads:
        load.verify(reader)
    resource.secondary(reader)
    assert_identical(resource, len(loads))


def slices(node, disk, count):
    """Divide a disk by device mapper; returns the paths."""
    sectors = DISKS[0] // 512 // count
    for number in range(count):
        node.sh(f"echo 0 {sectors} linear {disk} {number * sectors} | dmsetup create part{number}")
    return [f"/dev/mapper/part{number}" for number in range(count)]


def protocol_of(resource, node, peer):
    """The protocol that a node has with the node id of a peer."""
    shown = json.loads(node.sh(f"drbdsetup show {resource.name} --show-defaults --json"))[0]
    return next(c["net"]["protocol"] for c in shown["connections"] if c["_peer_node_id"] == peer)


@pytest.mark.parametrize("volumes", [3, pytest.param(8, marks=long)])
def test_many_volumes(cluster, volumes):
    """The volumes of a resource are synced, written and compared at the same time."""
    lab = cluster(3, engine="9", disks=(DISKS[0] * 2,))
    paths = [slices(node, "/dev/vda", volumes) for node in lab][0]
    resource = Resource(lab, volumes=list(enumerate(paths)),
                        options={"options": {"auto-promote": "no"}, "net": NET, "disk": FAST})
    start_fresh(resource)
    resource.primary(lab[0], force=True)
    in_sync(lab, resource)
    resource.secondary(lab[0])
    write_and_compare(lab, resource, lab[0], lab[2])
    finish(lab, resource)


def test_mixed_protocols(cluster):
    """Each peer has a protocol of its own, changed while it is connected."""
    lab, resource = bring_up(cluster, 4, disk=FAST)
    skip_initial_sync(lab, resource)
    protocols = "ABC"
    for primary in (0, 1):
        others = [node for node in lab if node.number != primary]
        for node, protocol in zip(others, protocols):
            lab[primary].sh(f"drbdsetup net-options {resource.name} {node.number} --protocol={protocol}")
            assert protocol_of(resource, node, primary) == protocol
        write_and_compare(lab, resource, lab[primary], others[0])
    finish(lab, resource)


@long
def test_several_resources(cluster):
    """Three resources, each Primary on another node, are written at the same time."""
    lab = cluster(3, engine="9", disks=(DISKS[0] * 2,))
    paths = [slices(node, "/dev/vda", 3) for node in lab][0]
    resources = [Resource(lab, name=f"r{n}", volumes=((n, path),), port=7000 + n,
                          options={"options": {"auto-promote": "no"}, "net": NET, "disk": FAST})
                 for n, path in enumerate(paths)]
    for resource in resources:
        resource.install()
        resource.create_md()
        resource.up()
    for resource, node in zip(resources, lab):
        established(resource, resource.members)
        resource.primary(node, force=True)
    for resource in resources:
        in_sync(lab, resource)
    loads = [Fio(resource.device, 2 * MIB, seed=n, bs="8k", rw="randwrite") for n, resource in enumerate(resources)]
    lab.parallel(lambda n: loads[n].write(lab[n]), range(3))
    for n, resource in enumerate(resources):
        resource.secondary(lab[n])
        reader = lab[(n + 1) % 3]
        resource.primary(reader)
        loads[n].verify(reader)
        resource.secondary(reader)
        assert_identical(resource)
        resource.down()
    lab.all("modprobe -r drbd")
