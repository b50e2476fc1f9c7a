"""Thin pools of the same size run full at the same write."""

from conftest import DISKS
from test_control_plane import NET, finish, skip_initial_sync, start_fresh
from test_data_plane import FAST, in_sync

from drbdlab import Resource

POOL = "echo 0 {} thin-pool /dev/vdb /dev/vda 2048 0 1 error_if_no_space | dmsetup {} pool".format


def test_stale_node_waits_for_the_full_pools(cluster):
    """The two detached disks have a write that the third lacks. Their nodes do not give it quorum."""
    lab = cluster(3, engine="9", disks=DISKS)
    lab.disturbed = True
    writer, peer, stale = lab
    lab.all(f"blkdiscard -f -z /dev/vdb && {POOL(6144, 'create')} && dmsetup message pool 0 'create_thin 0' && "
            "echo 0 16384 thin /dev/mapper/pool 0 | dmsetup create thin")
    resource = Resource(lab, volumes=((0, "/dev/mapper/thin"),), options={
        "options": {"auto-promote": "no", "quorum": "majority", "on-no-quorum": "io-error"},
        "net": NET, "disk": {**FAST, "on-io-error": "detach"}})
    start_fresh(resource)
    skip_initial_sync(lab, resource)
    stale.sh("drbdadm down r0")
    resource.primary(writer)
    # The metadata has the third chunk.
    written = writer.sh("head -c 2M /dev/urandom >/tmp/data && dd if=/tmp/data of=/dev/drbd0 bs=1M oflag=direct,sync status=none && "
                        "md5sum </tmp/data")
    writer.sh("! dd if=/dev/urandom of=/dev/drbd0 bs=4k seek=1024 count=1 oflag=direct && drbdadm secondary r0")
    stale.sh("drbdadm up r0")
    resource.wait(stale, cstate="Connected", dstate=r"\w+/Diskless/Diskless")
    stale.sh("! drbdadm primary r0")

    lab.all(f"{POOL(16384, 'load')} && dmsetup resume pool")
    for node in peer, writer:
        node.sh("drbdadm attach r0")
    in_sync(lab, resource)
    assert lab.all("dd if=/dev/mapper/thin bs=1M count=2 iflag=direct status=none | md5sum") == [written] * 3
    finish(lab, resource)
    lab.all("dmsetup remove thin pool")
