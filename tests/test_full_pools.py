"""Thin pools of the same size run full at the same write."""

from conftest import DISKS
from test_control_plane import NET, finish, skip_initial_sync, start_fresh
from test_data_plane import FAST, in_sync

from drbdlab import Resource

POOL = "echo 0 {} thin-pool /dev/vdb /dev/vda 2048 0 1 error_if_no_space | dmsetup {} pool".format
GROW = f"{POOL(16384, 'load')} && dmsetup resume pool"
SUM = "dd if=/dev/mapper/thin bs=1M count={} iflag=direct status=none | md5sum".format


def on_pools(cluster, nodes, options, disk=()):
    """A volume of 8 MiB. Each pool has room for its metadata and 2 MiB."""
    lab = cluster(nodes, engine="9", disks=DISKS)
    lab.disturbed = True
    lab.all(f"blkdiscard -f -z /dev/vdb && {POOL(6144, 'create')} && dmsetup message pool 0 'create_thin 0' && "
            "echo 0 16384 thin /dev/mapper/pool 0 | dmsetup create thin")
    resource = Resource(lab, volumes=((0, "/dev/mapper/thin"),), options={
        "options": {"auto-promote": "no", **options}, "net": NET, "disk": {**FAST, "on-io-error": "detach", **dict(disk)}})
    start_fresh(resource)
    skip_initial_sync(lab, resource)
    return lab, resource


def test_write_waits_until_the_pools_have_grown(cluster):
    """With suspend-io, not even the write that has detached both disks fails."""
    lab, resource = on_pools(cluster, 2, {"on-no-data-accessible": "suspend-io"})
    resource.primary(lab[0])
    written = lab[0].sh("rm -f /tmp/status && head -c 3M /dev/urandom >/tmp/data && md5sum </tmp/data")
    lab[0].spawn("dd if=/tmp/data of=/dev/drbd0 bs=64k oflag=direct; echo $? >/tmp/status")
    for node in lab:
        resource.wait(node, dstate="Diskless/Diskless")
    lab.all(GROW)
    # The disk of the Primary may be refused until it has seen the peer's.
    lab[1].sh("drbdadm attach r0")
    lab[0].wait_until("drbdadm adjust r0; drbdadm dstate r0 | grep -q ^UpToDate && test -s /tmp/status", 120)
    assert lab[0].sh("cat /tmp/status").strip() == "0"
    in_sync(lab, resource)
    assert lab.all(SUM(3)) == [written] * 2
    finish(lab, resource)
    lab.all("dmsetup remove thin pool")


def test_stale_node_waits_for_the_full_pools(cluster):
    """The two detached disks have a write that the third lacks. Their nodes do not give it quorum."""
    # A flush that finds the disk gone makes the peer reconnect. Both nodes would then refuse the stale one until they attach:
    # see stale-node-meets-full-pools-that-have-reconnected in scripts/sim/open-cases.
    lab, resource = on_pools(cluster, 3, {"quorum": "majority", "on-no-quorum": "io-error"}, {"disk-flushes": "no"})
    writer, peer, stale = lab
    stale.sh("drbdadm down r0")
    resource.primary(writer)
    written = writer.sh("head -c 2M /dev/urandom >/tmp/data && dd if=/tmp/data of=/dev/drbd0 bs=1M oflag=direct,sync status=none && "
                        "md5sum </tmp/data")
    writer.sh("! dd if=/dev/urandom of=/dev/drbd0 bs=4k seek=1024 count=1 oflag=direct && drbdadm secondary r0")
    stale.sh("drbdadm up r0")
    resource.wait(stale, cstate="Connected", dstate=r"\w+/Diskless/Diskless")
    assert "No quorum" in stale.sh("! drbdadm primary r0 2>&1")

    lab.all(GROW)
    for node in peer, writer:
        node.sh("drbdadm attach r0")
    in_sync(lab, resource)
    assert lab.all(SUM(2)) == [written] * 3
    finish(lab, resource)
    lab.all("dmsetup remove thin pool")
