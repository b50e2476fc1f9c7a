"""What is reported as stable is stable. The flushes of each backing device go to a dm device of their own."""

import pytest
from conftest import DISKS
from test_control_plane import NET, established, finish, long, skip_initial_sync, start_fresh, wait_view
from test_data_plane import FAST, assert_identical, in_sync

from drbdlab import Resource

HOLD, RELEASE = "dmsetup suspend --nolockfs flushes", "dmsetup resume flushes"
WRITE = "dd if=/dev/urandom of=/dev/drbd0 bs=4k count=1 oflag=direct"


def bring_up(cluster, nodes=2, diskless=False, protocol="C", options=None):
    """The first node is Primary. Metadata is external, and the first extent is in the activity logs."""
    lab = cluster(nodes, engine="9", disks=DISKS)
    lab.all("size=$(blockdev --getsz /dev/vda) && echo 0 $size linear /dev/vda 0 | dmsetup create flushes && "
            "echo 0 $size delay /dev/vda 0 0 /dev/vda 0 0 $(dmsetup info -c --noheadings -o major,minor flushes) 0 0 | "
            "dmsetup create lower")
    resource = Resource(lab, volumes=((0, "/dev/mapper/lower", "/dev/vdb"),),
                        options={"options": {"auto-promote": "no", **(options or {})},
                                 "net": {**NET, "protocol": protocol, "ko-count": 0}, "disk": FAST})
    start_fresh(resource)
    skip_initial_sync(lab, resource)
    if diskless:
        lab[0].sh("drbdadm detach r0")
    resource.primary(lab[0])
    # The last close would wait for the peers, too.
    resource.opener = lab[0].spawn("exec sleep inf <>/dev/drbd0")
    lab[0].wait_until("ls -l /proc/$(pgrep -f '^sleep inf')/fd/0 | grep drbd0")
    lab[0].sh(f"{WRITE} conv=nocreat,fsync")
    return lab, resource


def close(resource):
    resource.opener.kill()
    resource.opener.wait(60)


def wait_for_flush(node):
    node.wait_until("grep -q '[1-9]' /sys/block/$(dmsetup info -c --noheadings -o blkdevname lower)/inflight")


def held_fsync(lab, peer):
    """An fsync that is still pending after the peer has begun to flush."""
    peer.sh(HOLD)
    lab[0].sh(f"{WRITE} conv=nocreat", 60)
    syncing = lab[0].spawn("sync /dev/drbd0")
    wait_for_flush(peer)
    lab[0].wait_until("! pgrep -x sync || drbdsetup status r0 --json | grep -q 'upper-pending.: 1'")
    assert not syncing.done.is_set() and lab[0].run("pgrep -x sync").rc == 0, "fsync has not waited for the peer"
    return syncing


@pytest.mark.parametrize("nodes,diskless", [(2, True), pytest.param(3, False, marks=long)])
def test_fsync_waits_for_peers(cluster, nodes, diskless):
    lab, resource = bring_up(cluster, nodes, diskless)
    syncing = held_fsync(lab, lab[-1])
    lab[-1].sh(RELEASE)
    syncing.check(60)
    close(resource)
    resource.secondary(lab[0])
    finish(lab, resource)


@long
def test_fsync_does_not_wait_with_protocol_a(cluster):
    lab, resource = bring_up(cluster, protocol="A")
    lab[0].wait_until("drbdsetup status r0 --json | grep -q 'ap-in-flight.: 0'")
    lab[1].sh(HOLD)
    lab[0].sh(f"{WRITE} conv=nocreat,fsync", 60)
    lab[1].sh(RELEASE)
    close(resource)
    resource.secondary(lab[0])
    finish(lab, resource)


@pytest.mark.parametrize("protocol", ["C", pytest.param("B", marks=long)])
def test_slow_write_without_a_cache(cluster, protocol):
    """Later epochs pass it only with protocol C, where the application cannot have seen it complete."""
    lab, resource = bring_up(cluster, protocol=protocol)
    lab[0].wait_until("drbdsetup status r0 --json | grep -q 'ap-in-flight.: 0'")
    lab[1].sh("set -e; printf '0 8 linear /dev/mapper/flushes 0\\n8 %d linear /dev/vda 8\\n' $(($(blockdev --getsz /dev/vda) - 8)) | "
              "dmsetup load lower; dmsetup resume lower; "
              f"echo write through > /sys/block/$(dmsetup info -c --noheadings -o blkdevname lower)/queue/write_cache; {HOLD}")
    later = "dd if=/dev/vda bs=4k skip=2 count=20 iflag=direct status=none | sha256sum"
    before = lab[1].sh(later)
    slow = lab[0].spawn(f"{WRITE} conv=nocreat")
    wait_for_flush(lab[1])
    lab[0].sh("dd if=/dev/urandom of=/dev/drbd0 bs=4k seek=1 count=21 oflag=direct conv=nocreat", 60)
    assert lab[1].sh(later) == (lab[0].sh(later) if protocol == "C" else before)
    lab[1].sh(RELEASE)
    slow.check(60)
    close(resource)
    resource.secondary(lab[0])
    assert_identical(resource)
    finish(lab, resource)


@long
def test_later_epochs_are_received_during_a_flush(cluster):
    """With protocol B they complete, reach the disk only after the flush, and do so even without the Primary."""
    lab, resource = bring_up(cluster, protocol="B")
    lab[0].wait_until("drbdsetup status r0 --json | grep -q 'ap-in-flight.: 0'")
    later = "dd if=/dev/vda bs=4k skip=1 count=20 iflag=direct status=none | sha256sum"
    before = lab[1].sh(later)
    lab[1].sh(HOLD)
    lab[0].sh("dd if=/dev/urandom of=/dev/drbd0 bs=4k count=21 oflag=direct conv=nocreat", 60)
    wait_for_flush(lab[1])
    assert lab[1].sh(later) == before
    lab[0].sh("drbdadm disconnect --force r0")
    lab[1].wait_until("! drbdadm cstate r0 | grep -x Connected")
    lab[1].sh(RELEASE)
    lab[1].wait_until("drbdadm cstate r0 | grep -x Connecting")
    assert lab[1].sh(later) == lab[0].sh(later) != before
    resource.reconnect(lab[0])
    in_sync(lab, resource)
    close(resource)
    resource.secondary(lab[0])
    finish(lab, resource)


@long
@pytest.mark.parametrize("diskless,policy", [(False, "io-error"), (True, "io-error"), (True, "suspend-io")])
def test_peer_is_lost_during_fsync(cluster, diskless, policy):
    """It succeeds if a disk has the data, fails if none has, or waits for the peer if I/O is suspended."""
    lab, resource = bring_up(cluster, diskless=diskless, options={"on-no-data-accessible": policy})
    syncing = held_fsync(lab, lab[1])
    lab[0].sh("drbdadm disconnect --force r0")
    if policy == "suspend-io":
        assert lab[0].run("pgrep -x sync").rc == 0
    else:
        assert (syncing.wait(60).rc != 0) == diskless
    lab[1].sh(RELEASE)
    resource.reconnect(lab[0])
    if policy == "suspend-io":
        syncing.check(120)
    established(resource, resource.members)
    close(resource)
    resource.secondary(lab[0])
    finish(lab, resource)


@long
def test_peer_reboots_while_it_is_fenced(cluster):
    """It comes back without a write that it has acknowledged. That cannot be resent, so it takes a resync."""
    lab, resource = bring_up(cluster)
    lab[0].write_file("/run/helper", '#!/bin/bash\nwhile [ $1 = fence-peer -a ! -e /run/go ]; do sleep 0.2; done\n')
    lab[0].sh("chmod +x /run/helper; echo /run/helper > /sys/module/drbd/parameters/usermode_helper; "
              "drbdsetup net-options r0 1 --fencing=resource-and-stonith")
    lab[1].sh(HOLD)
    lab[0].sh(f"{WRITE} conv=nocreat", 60)
    lab[0].sh("drbdadm disconnect --force r0")
    lab[0].wait_until("drbdsetup status r0 | grep -q suspended:fencing")
    lab[1].sh(f"{RELEASE} && drbdadm down r0 && dd if=/dev/zero of=/dev/vda bs=4k count=1 oflag=direct conv=nocreat && "
              "drbdadm up r0")
    lab[0].sh("drbdadm connect r0")
    in_sync(lab, resource)
    lab[0].sh("touch /run/go")
    close(resource)
    resource.secondary(lab[0])
    assert_identical(resource)
    finish(lab, resource)


@pytest.mark.parametrize("policy", ["detach", "pass_on"])
def test_failed_flush_of_a_secondary(cluster, policy):
    """Its disk loses the write that it has completed, and is detached with any policy. The resync brings it back."""
    lab, resource = bring_up(cluster)
    lab[1].sh(f"drbdsetup disk-options 0 --on-io-error={policy} && {HOLD}")
    lab[0].sh(f"{WRITE} conv=nocreat", 60)
    wait_for_flush(lab[1])
    lab[1].sh("dd if=/dev/zero of=/dev/vda bs=4k count=1 oflag=direct conv=nocreat && echo 0 $(blockdev --getsz /dev/vda) "
              f"flakey /dev/vda 0 0 1 1 error_writes | dmsetup load flushes && {RELEASE}")
    lab[1].wait_until("dmesg | grep -E 'disk\\( .* -> Diskless '")
    assert "UpToDate -> Inconsistent" not in lab[1].sh("dmesg | grep -F local-io-error")
    lab[1].dm_behave("flushes", "/dev/vda")
    lab[1].wait_until("drbdadm attach r0")
    in_sync(lab, resource)
    close(resource)
    resource.secondary(lab[0])
    assert_identical(resource)
    finish(lab, resource)


def test_failed_flush_of_a_sync_target(cluster):
    """Even with pass_on it detaches: it would become UpToDate without the blocks that its cache has lost."""
    lab, resource = bring_up(cluster)
    # With later protocols, a sync target gets no writes at first.
    lab[1].sh("drbdadm disconnect r0 && echo 121 > /sys/module/drbd/parameters/protocol_version_max && drbdadm connect r0")
    in_sync(lab, resource)
    # Paused, or the flush for a bitmap write might be the first to fail.
    lab[1].sh("drbdsetup disk-options 0 --on-io-error=pass_on && drbdadm pause-sync r0 && drbdadm invalidate r0")
    lab[1].wait_until("drbdsetup status r0 | grep replication:PausedSyncT")
    lab[1].sh("echo 0 $(blockdev --getsz /dev/vda) flakey /dev/vda 0 0 1 1 error_writes | dmsetup load flushes && "
              f"{RELEASE}")
    lab[0].sh(f"{WRITE} conv=nocreat,fsync", 60)
    lab[1].wait_until("dmesg | grep 'FLUSH FAILED'")
    wait_view(resource, lab[1], lambda seen: seen[1] == ["Diskless"], "keeps its disk")
    lab[1].dm_behave("flushes", "/dev/vda")
    lab[1].wait_until("drbdadm attach r0")
    lab[1].sh("drbdadm resume-sync r0")
    in_sync(lab, resource)
    close(resource)
    resource.secondary(lab[0])
    assert_identical(resource)
    finish(lab, resource)


def test_failed_flush_as_a_primary_detaches(cluster):
    """A new generation starts although no write follows, and the disk that has lost its cache returns as a sync target."""
    lab, resource = bring_up(cluster)
    block = "dd if=/dev/vda bs=4k count=1 iflag=direct status=none | sha256sum"
    lab[0].sh(f"{WRITE} conv=nocreat", 60)
    written = lab[0].sh(block)
    lab[0].sh("dd if=/dev/zero of=/dev/vda bs=4k count=1 oflag=direct conv=nocreat && echo 0 $(blockdev --getsz /dev/vda) "
              f"flakey /dev/vda 0 0 1 1 error_writes | dmsetup load flushes && {RELEASE}")
    current = "drbdadm get-gi r0 | cut -c 1-15"
    before = lab[1].sh(current).strip()
    lab[0].sh("drbdadm detach r0", 60)
    lab[1].wait_until(f"{current} | grep -v {before}")
    lab[0].dm_behave("flushes", "/dev/vda")
    lab[0].wait_until("drbdadm attach r0")
    in_sync(lab, resource)
    assert lab[0].sh(block) == lab[1].sh(block) == written
    close(resource)
    finish(lab, resource)


def test_external_superblock_waits_for_the_data(cluster):
    """A demoted Primary is not recorded as clean while its last write is in the cache of the data disk."""
    lab, resource = bring_up(cluster)
    lab[0].sh(f"{WRITE} conv=nocreat", 60)
    close(resource)
    lab[0].sh(HOLD)
    superblock = "dd if=/dev/vdb bs=4k count=1 iflag=direct status=none | sha256sum"
    before = lab[0].sh(superblock)
    demoting = lab[0].spawn("drbdsetup secondary r0")
    lab[0].wait_until("! pgrep -x drbdsetup || grep -qs drbd_md_io_wait /proc/[0-9]*/stack")
    assert lab[0].sh(superblock) == before
    lab[0].sh(RELEASE)
    demoting.check(60)
    wait_view(resource, lab[1], lambda seen: seen[2]["node0"][1] == "Secondary", "still sees a Primary")
    assert lab[0].sh(superblock) != before
    finish(lab, resource)
