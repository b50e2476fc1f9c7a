"""All nodes come to one size, whatever the mesh and the order in which they meet."""

import pytest
from conftest import DISKS
from test_control_plane import NET, disks, established, finish, long, skip_initial_sync, start_fresh, view, wait_view
from test_data_plane import FAST, in_sync
from test_resize import DISK, lower, size

from drbdlab import MIB, Resource
from drbdlab.workload import Fio

SMALL, MEDIUM, LARGE = 4, 7, 10


def bring_up(cluster, nodes, diskless=()):
    """Small backing devices that can grow over different garbage, UpToDate everywhere; metadata is external."""
    # drbd-trace.py does not follow a size that changes
    lab = cluster(nodes, engine="9", disks=DISKS, capture=False)
    resource = Resource(lab, volumes=((0, DISK, "/dev/vdb"),), diskless=[lab[n] for n in diskless],
                        options={"options": {"auto-promote": "no"}, "net": NET, "disk": FAST})
    diskful = [node for node in lab if node not in resource.diskless]
    lab.parallel(lambda node: node.sh(f"blkdiscard -f -z /dev/vda && dd if=/dev/urandom of=/dev/vda bs=4k count=1 "
                                      f"seek={SMALL * 256 + 1} oflag=direct"), diskful)
    lab.parallel(lambda node: lower(node, SMALL, create=True), diskful)
    start_fresh(resource, diskful)
    diskful[0].sh(f"drbdadm -- --clear-bitmap new-current-uuid {resource.name}/0")
    in_sync(lab, resource, diskful)
    return lab, resource, diskful


def connect(resource, a, b):
    """Connect two nodes that are StandAlone or Connecting, and wait for it."""
    for node, peer in ((a, b), (b, a)):
        node.run(f"drbdsetup connect {resource.name} {peer.number}")
    for node, peer in ((a, b), (b, a)):
        wait_view(resource, node, lambda seen, name=peer.name: seen[2][name][0] == "Connected", "not Connected")


def isolate(resource, node):
    """All connections of a node are StandAlone on both ends."""
    for peer in resource.members:
        if peer is not node:
            for one, other in ((peer, node), (node, peer)):
                one.sh(f"drbdsetup disconnect {resource.name} {other.number}")
                wait_view(resource, one, lambda seen, name=other.name: seen[2][name][0] == "StandAlone", "connected")


def replace(resource, node, mib):
    """The node has a new, empty backing device of that size, and no connection."""
    isolate(resource, node)
    resource.down([node])
    lower(node, mib)
    resource.create_md([node])
    resource.up([node])


def settled(lab, resource, diskful, mib):
    """One size everywhere, nothing left to resync, and the same data."""
    established(resource, resource.members)
    for node in lab:
        node.wait_until(f"grep -x {mib * 2048} /sys/block/drbd0/size")
    for node in diskful:
        wait_view(resource, node, lambda _, me=node: not any(
            resource.out_of_sync(me, peer) for peer in diskful if peer is not me), "bits are left")
    in_sync(lab, resource, diskful)
    assert len(set(resource.data_checksums(nodes=diskful))) == 1


@pytest.mark.parametrize("new, old, client, alone", [
    (0, 1, 2, False), pytest.param(2, 1, 0, False, marks=long), pytest.param(1, 2, 0, True, marks=long)])
def test_larger_disk_meets_a_diskless_primary(cluster, new, old, client, alone):
    """The size of a new disk is not that of the cluster, also while the Primary has no other disk in reach."""
    lab, resource, diskful = bring_up(cluster, 3, [client])
    new, old, client = lab[new], lab[old], lab[client]
    resource.primary(client)
    data = Fio(resource.device, MIB)
    data.write(client)
    replace(resource, new, LARGE)
    if alone:
        client.sh(f"drbdsetup disconnect --force=yes {resource.name} {old.number}")
        resource.wait(client, cstate="StandAlone")
    connect(resource, new, client)
    assert [size(node) for node in lab] == [SMALL] * 3
    connect(resource, old, client)
    connect(resource, new, old)
    data.verify(client)
    resource.secondary(client)
    settled(lab, resource, diskful, SMALL)
    finish(lab, resource)


def test_larger_disk_while_a_small_one_is_away(cluster):
    """Two disks have space for more, but the third has not been asked."""
    lab, resource, diskful = bring_up(cluster, 3)
    isolate(resource, lab[2])
    lower(lab[1], LARGE)
    replace(resource, lab[0], LARGE)
    connect(resource, lab[0], lab[1])
    assert [size(node) for node in lab] == [SMALL] * 3
    in_sync(lab, resource, lab.nodes[:2])
    connect(resource, lab[2], lab[0])
    connect(resource, lab[2], lab[1])
    settled(lab, resource, diskful, SMALL)
    finish(lab, resource)


@pytest.mark.parametrize("nodes, diskless, first", [
    (2, (), 1), pytest.param(2, (), 0, marks=long), pytest.param(3, (0,), 2, marks=long),
    pytest.param(3, (), 1, marks=long)])
def test_assumed_space_then_all_disks_grow(cluster, nodes, diskless, first):
    """One node has grown alone and has data there; when they meet, all disks are larger still."""
    lab, resource, diskful = bring_up(cluster, nodes, diskless)
    first = lab[first]
    isolate(resource, first)
    lower(first, MEDIUM)
    first.sh(f"drbdadm -- --assume-peer-has-space resize {resource.name}")
    assert size(first) == MEDIUM
    resource.primary(first)
    data = Fio(resource.device, MIB, offset=(SMALL + 1) * MIB)
    data.write(first)
    resource.secondary(first)
    lab.parallel(lambda node: lower(node, LARGE), diskful)
    for peer in reversed(lab.nodes):
        if peer is not first:
            connect(resource, first, peer)
    # With a third disk, whether they take all the space depends on the progress of the first resync.
    settled(lab, resource, diskful, LARGE if len(diskful) == 2 else size(first))
    resource.primary(lab[0])
    data.verify(lab[0])
    resource.secondary(lab[0])
    finish(lab, resource)


def test_three_disks_follow_a_larger_one(cluster):
    """They have missed its resize, and keep reporting each other's old limits after their disks have grown."""
    lab, resource, diskful = bring_up(cluster, 4)
    larger = lab[3]
    isolate(resource, larger)
    lab.parallel(lambda node: lower(node, MEDIUM))
    larger.sh(f"drbdadm -- --assume-peer-has-space resize {resource.name}")
    assert [size(node) for node in lab] == [SMALL] * 3 + [MEDIUM]
    resource.primary(larger)
    data = Fio(resource.device, MIB, offset=(SMALL + 1) * MIB)
    data.write(larger)
    resource.secondary(larger)
    for peer in lab.nodes[:3]:
        connect(resource, larger, peer)
    lab[0].sh("dmesg | grep 'asking the other nodes for space'")
    settled(lab, resource, diskful, MEDIUM)
    resource.primary(lab[1])
    data.verify(lab[1])
    resource.secondary(lab[1])
    finish(lab, resource)


@pytest.mark.parametrize("nodes", [2, pytest.param(3, marks=long)])
def test_offline_growth(cluster, nodes):
    """Disks that grew while the resource was down give a larger device, whose new area is resynced."""
    lab, resource, diskful = bring_up(cluster, nodes)
    resource.down()
    lab.parallel(lambda node: lower(node, LARGE if node.number else MEDIUM))
    resource.up()
    settled(lab, resource, diskful, MEDIUM)
    finish(lab, resource)


@pytest.mark.parametrize("small", [0, pytest.param(1, marks=long)])
def test_smaller_disk_is_refused(cluster, small):
    """A disk that cannot hold the data does not get connected, and the log has both sizes."""
    lab, resource, _ = bring_up(cluster, 2)
    small, good = lab[small], lab[1 - small]
    replace(resource, small, SMALL - 1)
    good.sh(f"drbdsetup connect {resource.name} {small.number}")
    good.wait_until(f"dmesg | grep 'too small.*{(SMALL - 1) * 2048} < {SMALL * 2048}'")
    for node in lab:
        resource.wait(node, cstate="StandAlone")
        node.sh("dmesg | grep -E 'too small|peer refuses to connect|; giving up'")
    assert size(good) == SMALL and view(resource, good)[1] == ["UpToDate"]
    finish(lab, resource)


@long
def test_attach_of_a_larger_disk(cluster):
    """Disks are replaced by larger ones without a disconnect; the device grows on command only."""
    lab, resource, diskful = bring_up(cluster, 2)
    for node in lab:
        node.sh(f"drbdadm detach {resource.name}")
        disks(resource, node, "Diskless")
        lower(node, LARGE)
        resource.create_md([node])
        node.sh(f"drbdadm attach {resource.name}")
        settled(lab, resource, diskful, SMALL)
    lab[0].sh(f"drbdadm resize {resource.name}")
    settled(lab, resource, diskful, LARGE)
    finish(lab, resource)


@pytest.mark.parametrize("meta", ["/dev/vdb", "internal"])
def test_removed_disk_allows_no_growth(cluster, meta):
    """The smaller disk is unplugged while idle, which makes its capacity 0. It must still fit when it is back."""
    lab = cluster(2, engine="9", disks=DISKS, capture=False)
    for node, mib in zip(lab, (8, 4)):
        node.sh(f"truncate -s {mib}M /tmp/disk && losetup /dev/loop0 /tmp/disk")
    resource = Resource(lab, volumes=((0, "/dev/loop0", meta),),
                        options={"options": {"auto-promote": "no"}, "net": NET, "disk": FAST})
    start_fresh(resource)
    skip_initial_sync(lab, resource)
    isolate(resource, lab[1])
    lab[1].sh("sleep 1; cp /tmp/disk /tmp/saved && truncate -s 0 /tmp/disk && losetup -c /dev/loop0")
    lab.all("drbdadm connect r0")
    lab[0].wait_until("drbdadm cstate r0 | grep -x Connected || [ $(cat /sys/block/drbd0/size) -gt 8192 ]")
    assert size(lab[0]) == 4
    resource.down([lab[1]])
    lab[1].sh("cat /tmp/saved > /tmp/disk && losetup -c /dev/loop0")
    lab.all("drbdadm adjust r0")
    in_sync(lab, resource)
    finish(lab, resource)


def test_peer_reads_from_a_removed_disk(cluster):
    """That fails the disk. The connection, which other volumes may need, stays."""
    lab = cluster(2, engine="9", disks=DISKS, capture=False)
    lab.all("truncate -s 4M /tmp/disk && losetup /dev/loop0 /tmp/disk")
    resource = Resource(lab, volumes=((0, "/dev/loop0", "/dev/vdb"),),
                        options={"options": {"auto-promote": "no"}, "net": NET,
                                 "disk": {**FAST, "read-balancing": "prefer-remote"}})
    start_fresh(resource)
    skip_initial_sync(lab, resource)
    resource.primary(lab[0])
    lab[1].sh("sleep 1; truncate -s 0 /tmp/disk && losetup -c /dev/loop0")
    lab[0].sh("dd if=/dev/drbd0 of=/dev/null bs=4k count=1 iflag=direct")
    assert "bad range" not in lab[1].sh("dmesg")
    lab[1].wait_until("drbdsetup dstate 0 | grep ^Diskless")
    finish(lab, resource)
