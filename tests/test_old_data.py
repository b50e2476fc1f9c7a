"""A Primary without a good disk has only the name of a generation to go by: no old disk may pass for a good one."""

import time

from test_attach import WRITE, end_identical
from test_control_plane import bring_up, disks, skip_initial_sync, view, wait_view
from test_data_plane import FAST
from test_verify import damage

PRECIOUS = "echo precious | dd of=/dev/drbd0 bs=4k conv=sync oflag=direct"
EXPOSED = "cat /sys/kernel/debug/drbd/resources/r0/volumes/0/ed_gen_id"


def without_disk(cluster, nodes, **kwargs):
    """All disks are the same, and node 0 has put its own aside."""
    lab, resource = bring_up(cluster, nodes, disk=FAST, **kwargs)
    skip_initial_sync(lab, resource)
    lab[0].sh("drbdadm detach r0")
    disks(resource, lab[0], "Diskless")
    return lab, resource


def test_peer_misses_the_new_name(cluster):
    """The link breaks under a new generation and its first write. The peer gets both when it is back."""
    lab, resource = without_disk(cluster, 2, options={"quorum": "majority", "on-no-quorum": "suspend-io",
                                                      "on-no-data-accessible": "suspend-io"})
    resource.primary(lab[0])
    lab.shape(0, 1, delay_ms=2500)
    before = lab[0].sh(EXPOSED).strip()
    begun = lab[0].spawn(f'while [ "$({EXPOSED})" = {before} ]; do :; done')
    writer = lab[0].spawn(PRECIOUS)
    begun.check(120)
    lab.cut(0, 1)
    for node, peer in (lab[0], lab[1]), (lab[1], lab[0]):
        wait_view(resource, node, lambda seen, p=peer.name: seen[2][p][0] == "Connecting", "still connected")
    assert lab[1].disks[0].path.read_bytes()[:8] != b"precious", "the link was cut too late"
    lab.shape(0, 1)
    lab.heal(0, 1)
    writer.check(180)
    assert lab[1].disks[0].path.read_bytes()[:8] == b"precious"
    lab[0].sh("drbdadm attach r0")
    end_identical(lab, resource)


def test_half_synced_disk_meets_the_primary(cluster):
    """A resync within a generation is cut off. That the Primary names the same one makes that disk no better."""
    lab, resource = without_disk(cluster, 3)
    damage(lab[2], [1])
    for command in "invalidate 0 --sync-from-peer-node-id=0", "invalidate-remote r0 0 0":
        assert "Can not resync without remote disk" in lab[2].run(f"drbdsetup {command}").err
    lab[2].sh("drbdadm pause-sync r0 && drbdadm invalidate r0")
    disks(resource, lab[2], "Inconsistent")
    lab[2].sh("drbdadm disconnect r0")
    resource.primary(lab[0])
    lab[2].sh("drbdadm connect r0:node0")
    wait_view(resource, lab[2], lambda seen: seen[2]["node0"][1] == "Primary", "has not met the Primary")
    assert view(resource, lab[2])[1] == ["Inconsistent"]
    lab[2].sh("drbdadm connect r0:node1 && drbdadm resume-sync r0")
    lab[0].sh("drbdadm attach r0")
    end_identical(lab, resource)


def test_primary_is_not_synced_backwards(cluster):
    """Of two peers that are newer than the disk it attaches, the one that lacks a write is ready first."""
    lab, resource = without_disk(cluster, 3)
    resource.primary(lab[0])
    lab[0].sh(WRITE)
    lab[2].sh("drbdadm disconnect r0")
    lab[0].sh(PRECIOUS)
    lab[2].sh("drbdadm connect r0:node0")
    wait_view(resource, lab[0], lambda seen: seen[2]["node2"][2] == ["Established"], "node 2 is not back")
    lab[1].sh("drbdadm pause-sync r0")
    lab[0].sh("drbdadm attach r0")
    wait_view(resource, lab[0], lambda seen: seen[2]["node1"][2] != ["WFBitMapT"] and seen[1] != ["Negotiating"],
              "no resync begins")
    time.sleep(5)       # no event tells that a resync will not start
    seen = view(resource, lab[0])
    assert seen[1] == ["Inconsistent"] and seen[2]["node2"][2] != ["SyncTarget"]
    assert lab[0].sh("dd if=/dev/drbd0 bs=4k count=1 iflag=direct status=none | head -c 8") == "precious"
    lab[1].sh("drbdadm resume-sync r0")
    disks(resource, lab[0], "UpToDate")
    lab[2].sh("drbdadm connect r0:node1")
    end_identical(lab, resource)
    assert lab[0].disks[0].path.read_bytes()[:8] == b"precious"
