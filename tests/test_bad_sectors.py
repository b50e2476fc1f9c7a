"""One block that can be written but not read, like a sector that waits to be remapped."""

import time

import pytest
from conftest import DISKS
from test_control_plane import NET, disks, finish, skip_initial_sync, start_fresh, view
from test_data_plane import FAST, in_sync

from drbdlab import Resource

# Block 1536 is outside the activity log extent of block 0.
TABLE = "printf '0 12288 linear /dev/vda 0\\n12288 8 {}\\n12296 4088 linear /dev/vda 12296\\n' | dmsetup ".format
READ = "dd if=/dev/drbd0 of=/dev/null bs=4k count=1 iflag=direct skip={}".format
WRITE = "dd if=/dev/urandom of=/dev/drbd0 bs=4k count=1 oflag=direct"
BAD = 1536


def pair(cluster, policy="detach", auto="no", **net):
    """Two nodes in sync. The block of the first is bad, and differs until it is rewritten."""
    lab = cluster(2, engine="9", disks=DISKS)
    lab.disturbed = True
    lab.all(f"blkdiscard -f -z /dev/vda && {TABLE('linear /dev/vda 12288')} create lower")
    resource = Resource(lab, volumes=((0, "/dev/mapper/lower", "/dev/vdb"),),
                        options={"options": {"auto-promote": auto}, "net": {**NET, **net}, "disk": {**FAST, "on-io-error": policy},
                                 "handlers": {"after-resync-target": '"touch /tmp/after"'}})
    start_fresh(resource)
    skip_initial_sync(lab, resource)
    lab[0].sh(f"dd if=/dev/urandom of=/dev/vda bs=4k count=1 seek={BAD} oflag=direct && "
              f"{TABLE('flakey /dev/vda 12288 0 1 1 error_reads')} load lower && dmsetup resume --nolockfs lower")
    return lab, resource


def settle(lab, resource):
    """Both disks become UpToDate, and stay so through a recheck."""
    resource.wait(lab[0], cstate="Connected")
    time.sleep(5)
    assert view(resource, lab[0])[1] != ["Diskless"], view(resource, lab[1])
    in_sync(lab, resource)


@pytest.mark.parametrize("case", ["alone", "secondary"])
def test_bad_block_is_not_resynced_to_the_peer(cluster, case):
    """That resync would fail, and leave no good disk."""
    lab, resource = pair(cluster, auto="yes")
    if case == "alone":
        lab[0].sh(f"drbdadm primary r0 && drbdadm disconnect r0 && {WRITE}")
    lab[0].run(READ(BAD))
    disks(resource, lab[0], "Diskless")
    # With equal UUIDs, a peer that has stayed up would be the source.
    for command in ("down", "up"):
        for node in lab:
            node.sh(f"drbdadm {command} r0")
    settle(lab, resource)
    lab[1].sh(READ(BAD))
    finish(lab, resource)


def test_read_error_of_the_last_disk_is_passed_on(cluster):
    """The other blocks stay in service. The second round takes the lockless path."""
    lab, resource = pair(cluster, "pass_on")
    lab[0].sh(f"drbdadm primary r0 && drbdadm disconnect r0 && {WRITE}")
    for _ in range(2):
        lab[0].sh(f"! {READ(BAD)} && {WRITE} && {READ(0)}")
    lab[0].sh("drbdadm connect r0")
    settle(lab, resource)
    finish(lab, resource)


@pytest.mark.parametrize("alg, step", [("csums-alg", READ(BAD)), ("verify-alg", "drbdadm verify r0")], ids=["csums", "verify"])
def test_bad_block_is_rewritten(cluster, alg, step):
    """The next attach repairs the block that has caused the detach."""
    lab, resource = pair(cluster, **{alg: "sha1"})
    lab[0].sh(f"drbdadm primary r0 && {step}")
    disks(resource, lab[0], "Diskless")
    lab[0].run("drbdadm attach r0")
    settle(lab, resource)
    assert len(set(lab.all(f"dd if=/dev/vda bs=4k count=1 skip={BAD} iflag=direct | md5sum"))) == 1
    finish(lab, resource)


def test_only_source_has_a_bad_block(cluster):
    """The Primary stays in service, and the target keeps its snapshot until the block is repaired."""
    lab, resource = pair(cluster, "pass_on")
    resource.primary(lab[0])
    lab[1].sh("rm -f /tmp/after; drbdadm invalidate r0")
    lab[1].wait_until("dmesg | grep -q 'blocks failed'")
    lab[0].sh(f"sleep 3; {WRITE}")
    lab[1].sh("[ ! -e /tmp/after ]")
    lab[0].sh(f"{TABLE('linear /dev/vda 12288')} load lower && dmsetup resume --nolockfs lower")
    in_sync(lab, resource)
    lab[1].wait_until("[ -e /tmp/after ]")
    finish(lab, resource)
