"""New volumes that start without a full resync, or with one that the administrator orders."""

import pytest
from conftest import DISKS
from test_control_plane import NET, disks, established, finish, generations, wait_view
from test_data_plane import assert_identical
from test_replication import FAST

from drbdlab import MIB, Resource
from drbdlab.workload import Fio

DAY0 = 0x1D0D0D0D0D0D0D00
WRITTEN = 2 * MIB


def configure(cluster, nodes, diskless=()):
    """A resource without metadata; returns it, and its members with a backing device."""
    lab = cluster(nodes, engine="9", disks=DISKS)
    resource = Resource(lab, options={"options": {"auto-promote": "no"}, "net": NET, "disk": FAST},
                        diskless=[lab[number] for number in diskless])
    resource.install()
    return lab, resource, [node for node in lab if node not in resource.diskless]


def provision(node, slots):
    """A zeroed backing device whose metadata has the day-0 UUID and says UpToDate, as LINSTOR makes it."""
    meta = "drbdmeta --force 0 v09 /dev/vda internal"
    node.sh(f"blkdiscard -f -z /dev/vda && {meta} create-md {slots} && "
            f"for id in $(seq 0 {slots - 1}); do {meta} --node-id $id set-gi {DAY0:X}::::1:1 || exit; done")


def all_up_to_date(resource, diskful):
    """Wait until all members are Established, and see every backing device as UpToDate."""
    established(resource, resource.members)
    for node in resource.members:
        wait_view(resource, node, lambda seen, me=node: all(
            (seen[1] if other is me else seen[2][other.name][3]) == ["UpToDate"] for other in diskful), "not UpToDate")


def received(resource, node):
    """KiB that a node got from all of its peers."""
    return sum(volume["received"] for volume in resource.peer_devices(node))


@pytest.mark.parametrize("nodes, slots, diskless, writer, replaced", [
    pytest.param(2, 1, (), 0, 1, id="one-slot"),
    pytest.param(2, 7, (), 1, 0, id="seven-slots"),
    pytest.param(3, 7, (), 1, 2, id="three-nodes"),
    pytest.param(3, 7, (0,), 0, 2, id="diskless-writer")])
def test_day0_uuid(cluster, nodes, slots, diskless, writer, replaced):
    """No initial resync; a replica that is made anew gets what was written, and does not overwrite it."""
    lab, resource, diskful = configure(cluster, nodes, diskless)
    writer, replaced = lab[writer], lab[replaced]
    lab.parallel(lambda node: provision(node, slots), diskful)
    resource.up()
    all_up_to_date(resource, diskful)
    assert [(received(resource, node), resource.out_of_sync(node)) for node in diskful] == [(0, 0)] * len(diskful)

    resource.primary(writer)
    data = Fio(resource.device, WRITTEN)
    data.write(writer)
    resource.secondary(writer)
    assert DAY0 not in [generations(resource, node)[0] for node in diskful]

    resource.down([replaced])
    provision(replaced, slots)
    resource.up([replaced])
    all_up_to_date(resource, diskful)
    if slots > nodes - 1:   # only a vacant bitmap slot knows what has changed since day 0
        assert WRITTEN <= received(resource, replaced) * 1024 <= WRITTEN * (len(diskful) - 1)
    assert len(set(resource.data_checksums(nodes=diskful))) == 1
    resource.primary(replaced)
    data.verify(replaced)
    finish(lab, resource)


@pytest.mark.parametrize("client, primary, written", [
    pytest.param(2, False, 0, id="unused"),
    pytest.param(0, True, WRITTEN, id="primary-that-wrote")])
def test_day0_disk_for_a_diskless_node(cluster, client, primary, written):
    """A diskless node that gets a backing device while it is up receives what was written since day 0, and no more."""
    lab, resource, diskful = configure(cluster, 3, [client])
    client = lab[client]
    lab.parallel(lambda node: provision(node, 7), diskful)
    resource.up()
    all_up_to_date(resource, diskful)
    if primary:
        resource.primary(client)
    if written:
        Fio(resource.device, written).write(client)

    provision(client, 7)
    resource.diskless.clear()
    resource.install()
    for node in *diskful, client:
        node.sh(f"drbdadm adjust {resource.name}")
    all_up_to_date(resource, lab.nodes)
    assert written <= received(resource, client) * 1024 <= written * len(diskful)
    if not written:
        assert [resource.out_of_sync(node) for node in lab] == [0, 0, 0]
    resource.secondary(client)
    assert len(set(resource.data_checksums())) == 1
    finish(lab, resource)


@pytest.mark.parametrize("writer", [0, 1])
def test_day0_uuid_after_a_resync(cluster, writer):
    """The first write rotates the day-0 UUID also if a resync came before it, on its source or its target."""
    lab, resource, diskful = configure(cluster, 2)
    writer, replaced = lab[writer], lab[1 - writer]
    lab.parallel(lambda node: provision(node, 1))
    resource.up()
    all_up_to_date(resource, diskful)
    lab[1].sh(f"drbdadm invalidate {resource.name}")
    all_up_to_date(resource, diskful)
    assert received(resource, lab[1])

    resource.primary(writer)
    data = Fio(resource.device, WRITTEN)
    data.write(writer)
    resource.secondary(writer)
    resource.down([replaced])
    provision(replaced, 1)
    resource.up([replaced])
    all_up_to_date(resource, diskful)
    resource.primary(replaced)
    data.verify(replaced)
    finish(lab, resource)


@pytest.mark.parametrize("diskless, initiator", [(2, 0), (0, 2)])
def test_clear_bitmap_with_a_diskless_node(cluster, diskless, initiator):
    """The diskless node learns the new current UUID of both backing devices, and trusts both."""
    lab, resource, diskful = configure(cluster, 3, [diskless])
    resource.create_md(diskful)
    resource.up()
    established(resource, resource.members)
    # The other backing device takes over the UUID only after the diskless node has got it from the initiator.
    lab.shape(initiator, 1, delay_ms=300)
    lab[initiator].sh(f"drbdadm -- --clear-bitmap new-current-uuid {resource.name}/0")
    for node in diskful:
        disks(resource, node, "UpToDate")
    wait_view(resource, lab[diskless], lambda seen: all(peer[3] == ["UpToDate"] for peer in seen[2].values()),
              "does not trust both backing devices", timeout=120)
    finish(lab, resource)


@pytest.mark.parametrize("nodes, diskless, source", [(2, (), 0), (3, (), 2), (3, (0,), 1)])
def test_force_resync(cluster, nodes, diskless, source):
    """new-current-uuid --force-resync copies one node's data to all connected backing devices."""
    lab, resource, diskful = configure(cluster, nodes, diskless)
    data = Fio("/dev/vda", WRITTEN)
    data.write(lab[source])
    resource.create_md(diskful)
    resource.up()
    established(resource, resource.members)
    lab[source].sh(f"drbdadm -- --force-resync new-current-uuid {resource.name}/0")
    all_up_to_date(resource, diskful)
    assert len(set(resource.data_checksums(nodes=diskful))) == 1
    finish(lab, resource)
    data.verify(lab[source])


def test_offline_forget_peer_stays_thin(cluster):
    lab, resource, diskful = configure(cluster, 2)
    lab.parallel(lambda node: provision(node, 7))
    resource.up()
    all_up_to_date(resource, diskful)
    resource.primary(lab[0])
    Fio(resource.device, WRITTEN).write(lab[0])
    resource.secondary(lab[0])
    resource.down()
    lab[0].sh("drbdmeta --force 0 v09 /dev/vda internal --node-id=1 forget-peer")
    provision(lab[1], 7)
    resource.up()
    all_up_to_date(resource, diskful)
    assert received(resource, lab[1]) * 1024 == WRITTEN
    assert_identical(resource)
    finish(lab, resource)
