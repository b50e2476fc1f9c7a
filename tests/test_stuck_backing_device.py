"""A backing device keeps its requests: commands can be killed, and disk-timeout covers all kinds of I/O."""

import pytest
from conftest import DISKS
from test_control_plane import NET, established, finish, long, skip_initial_sync, start_fresh, view, wait_view
from test_data_plane import FAST, assert_identical, in_sync
from test_provisioning import all_up_to_date

from drbdlab import MIB, Resource
from drbdlab.workload import Fio

SUSPEND, RESUME = "dmsetup suspend --nolockfs lower", "dmsetup resume lower"


def bring_up(cluster):
    """Two UpToDate nodes above dm devices. The first is Primary, and has written data: its extent is active on both."""
    lab = cluster(2, engine="9", disks=DISKS)
    lab.parallel(lambda node: node.dm_create("lower", "/dev/vda"))
    resource = Resource(lab, volumes=((0, "/dev/mapper/lower"),),
                        options={"options": {"auto-promote": "no"}, "net": NET, "disk": FAST})
    start_fresh(resource)
    skip_initial_sync(lab, resource)
    resource.primary(lab[0])
    data = Fio(resource.device, MIB)
    data.write(lab[0])
    return lab, resource, data


def recover(lab, resource, node, data):
    """The backing device answers again, is attached anew, and gets what it has missed."""
    node.sh(RESUME)
    wait_view(resource, node, lambda seen: seen[1] == ["Diskless"], "does not let the disk go")
    node.wait_until("drbdadm attach r0")
    in_sync(lab, resource)
    data.verify(lab[0])
    resource.secondary(lab[0])
    assert_identical(resource)
    finish(lab, resource)


def wait_pending(node):
    """Until the device has requests of an application."""
    node.wait_until("drbdsetup status r0 --json | grep -q 'upper-pending.: [1-9]'")


def kill_stuck(node, command):
    """Start drbdsetup, and end it with SIGTERM while the kernel waits for the backing device on its behalf."""
    running = node.spawn(f"exec drbdsetup {command}")
    node.wait_until("grep -qsE 'drbd_md_io_wait|bdev_freeze' /proc/[0-9]*/stack")
    running.kill()
    assert running.done.wait(30), f"'{command}' survives SIGTERM"


@pytest.mark.parametrize("command", [
    pytest.param("detach 0", id="detach"), pytest.param("disk-options 0 --al-updates=no", id="disk-options", marks=long),
    pytest.param("suspend-io 0", id="suspend-io", marks=long)])
def test_command_is_killed(cluster, command):
    """After that, a forced detach gets past the command and frees the writer."""
    lab, resource, data = bring_up(cluster)
    node = lab[0]
    node.sh(SUSPEND)
    writing = node.spawn(f"dd if=/dev/zero of={resource.device} bs=4k seek=300 count=1 conv=nocreat,fsync")
    wait_pending(node)
    kill_stuck(node, command)
    node.sh("drbdsetup detach --force 0", 60)
    assert "forced detach, aborting local I/O" in node.sh("dmesg")
    node.sh("drbdsetup resume-io 0", 60)
    writing.check(60)
    recover(lab, resource, node, data)


def test_hung_secondary_beside_a_tiebreaker(cluster):
    """Only the Primary has a request that times out. The other two must keep quorum, and can switch over."""
    lab = cluster(3, engine="9", disks=DISKS)
    primary, hung, client = lab
    lab.parallel(lambda node: node.dm_create("lower", "/dev/vda"), [primary, hung])
    resource = Resource(lab, volumes=((0, "/dev/mapper/lower"),), diskless=[client],
                        options={"options": {"auto-promote": "no", "quorum": "majority"}, "net": {**NET, "ko-count": 3}, "disk": FAST})
    start_fresh(resource, [primary, hung])
    primary.sh("drbdsetup new-current-uuid 0 --clear-bitmap")
    all_up_to_date(resource, [primary, hung])
    resource.primary(primary)
    lab.disturbed = True    # the timeout may cut off a write that the blocked receiver has no room for
    hung.sh(SUSPEND)
    data = Fio(resource.device, MIB)
    data.write(primary)
    hung.wait_until("dmesg | grep 'completed no I/O within'")
    resource.secondary(primary)
    resource.primary(client)
    data.verify(client)
    hung.sh(RESUME)
    established(resource, resource.members)
    all_up_to_date(resource, [primary, hung])
    finish(lab, resource)


def test_hung_sync_target_holds_up_a_write(cluster):
    """The write waits on the source, and is never sent. The target does not leave by itself."""
    lab, resource, data = bring_up(cluster)
    source, target = lab
    source.sh("drbdsetup net-options r0 1 --ko-count=2")
    target.sh("drbdsetup net-options r0 0 --ko-count=0 && drbdsetup peer-device-options r0 0 0 --c-plan-ahead=0 --resync-rate=40k")
    target.sh("drbdadm invalidate r0")
    source.wait_until("drbdsetup status r0 | grep SyncSource")
    # Collect some requests first: once its disk hangs, the target may send no more.
    source.sh(SUSPEND)
    source.wait_until("drbdsetup status r0 --statistics --verbose | grep -E ' unacked:([3-9]|[1-9][0-9])'")
    target.sh(SUSPEND)
    source.sh(RESUME)
    source.wait_until("drbdsetup status r0 --statistics --verbose | grep ' pending:[1-9]'")
    source.sh(f"dd if=/dev/zero of={resource.device} bs=1M count=11 oflag=direct")
    assert "failed to finish a resync request" in source.sh("dmesg")
    data.write(source)
    target.sh(f"{RESUME} && drbdadm adjust r0")
    in_sync(lab, resource)
    resource.secondary(source)
    assert_identical(resource)
    finish(lab, resource)


@long
def test_attach_is_killed(cluster):
    """It waits for the superblock."""
    lab, resource, data = bring_up(cluster)
    lab[1].sh(f"drbdadm detach r0 && drbdadm apply-al r0 && {SUSPEND}")
    kill_stuck(lab[1], "attach 0 /dev/mapper/lower /dev/mapper/lower internal")
    lab[1].sh(f"{RESUME} && drbdsetup detach 0")
    recover(lab, resource, lab[1], data)


@long
def test_down_is_killed(cluster):
    """It waits for the metadata of a Secondary. Another down completes it once the backing device answers."""
    lab, resource, data = bring_up(cluster)
    lab[1].sh(SUSPEND)
    kill_stuck(lab[1], "down r0")
    lab[1].sh(f"{RESUME} && drbdsetup down r0")
    resource.up([lab[1]])
    in_sync(lab, resource)
    data.verify(lab[0])
    resource.secondary(lab[0])
    assert_identical(resource)
    finish(lab, resource)


@pytest.mark.parametrize("io", ["write", pytest.param("zeroes", marks=long), pytest.param("read", marks=long)])
def test_disk_timeout_of_a_secondary(cluster, io):
    """It detaches and fails the requests of the Primary, which keeps the connection."""
    lab, resource, data = bring_up(cluster)
    primary, secondary = lab
    secondary.wait_until("drbdsetup status r0 --json | grep -q 'unacked.: 0'")
    secondary.sh(f"drbdsetup disk-options 0 --disk-timeout=30 --disk-flushes=no && {SUSPEND}")
    if io == "write":
        data = Fio(resource.device, MIB, seed=2)
        data.write(primary)
    elif io == "zeroes":
        primary.sh(f"blkdiscard -f -z -o {MIB} -l {MIB} {resource.device}")
    else:
        primary.sh("drbdsetup disk-options 0 --read-balancing=prefer-remote")
        data.verify(primary)
    assert "conn( Connected ->" not in primary.sh("dmesg")
    assert view(resource, secondary)[1] != ["UpToDate"]
    recover(lab, resource, secondary, data)


def test_disk_timeout_of_a_sync_source(cluster):
    """The only I/O at its backing device are reads for the resync."""
    lab, resource, data = bring_up(cluster)
    source, target = lab
    resource.secondary(source)
    target.sh("drbdadm pause-sync r0 && drbdadm invalidate r0")
    wait_view(resource, source, lambda seen: seen[2][target.name][2:] == (["PausedSyncS"], ["Inconsistent"]), "no resync")
    source.sh(f"drbdsetup disk-options 0 --disk-timeout=30 && {SUSPEND}")
    target.sh("drbdadm resume-sync r0")
    wait_view(resource, source, lambda seen: seen[1] != ["UpToDate"], "keeps the hung disk")
    assert "failed to meet the disk-timeout" in source.sh("dmesg")
    source.sh(RESUME)
    finish(lab, resource)


@pytest.mark.parametrize("how", ["disk-timeout", "detach"])
def test_late_read(cluster, how):
    """The backing device completes reads after it was detached. With disk-timeout, the peer has served them by then."""
    lab, resource, data = bring_up(cluster)
    node = lab[0]
    if how == "disk-timeout":
        node.sh("drbdsetup disk-options 0 --disk-timeout=50")
        data.verify(node)
    node.sh(SUSPEND)
    reading = node.spawn(data.command("--verify_only"))
    if how == "detach":
        wait_pending(node)
        node.sh("drbdsetup detach --force 0")
        node.sh(RESUME)
    reading.check(60)
    recover(lab, resource, node, data)


def test_late_write(cluster):
    """dd reuses the buffer of an aborted write for its next block. The detached disk must not keep that in the place of the first."""
    lab, resource, data = bring_up(cluster)
    node = lab[0]
    node.sh(f"head -c 8192 /dev/urandom >/tmp/blocks && {SUSPEND}")
    writing = node.spawn(f"dd if=/tmp/blocks of={resource.device} bs=4k seek=300 conv=nocreat oflag=direct")
    wait_pending(node)
    node.sh("drbdsetup detach --force 0", 60)
    writing.check(60)
    node.sh(RESUME)
    wait_view(resource, node, lambda seen: seen[1] == ["Diskless"], "does not let the disk go")
    node.sh("dd if=/dev/vda bs=4k skip=300 count=1 iflag=direct | cmp -n 4096 - /tmp/blocks")
    recover(lab, resource, node, data)


@long
def test_queued_commands_are_killed(cluster):
    """Commands that wait behind a stuck one end by SIGTERM, and status still answers."""
    lab, resource, data = bring_up(cluster)
    node = lab[0]
    node.sh(SUSPEND)
    writing = node.spawn(f"dd if=/dev/zero of={resource.device} bs=4k seek=300 count=1 conv=nocreat oflag=direct")
    wait_pending(node)
    for command in ("resize 0", "new-current-uuid 0", "net-options r0 1 --ko-count=9",
                    "resource-options r0 --peer-ack-delay=50", "get-gi r0 1 0", "primary r0"):
        node.run(f"timeout 2 drbdsetup {command}", 30)
    node.sh("drbdsetup status r0 --statistics && drbdsetup show r0", 30)
    node.sh("drbdsetup detach --force 0", 60)
    writing.check(60)
    recover(lab, resource, node, data)


@long
@pytest.mark.parametrize("io", ["flush", "verify", "cold-write"])
def test_disk_timeout_covers(cluster, io):
    """The only request at the hung disk of a Secondary is a flush, a read for a verify, or a log update."""
    lab, resource, data = bring_up(cluster)
    lab[1].sh("drbdsetup net-options r0 0 --verify-alg=crc32c")
    lab[0].wait_until("drbdsetup show r0 | grep crc32c")
    lab[1].sh(f"drbdsetup disk-options 0 --disk-timeout=30 && {SUSPEND}")
    lab[0].sh({"flush": "dd if=/dev/zero of=/dev/drbd0 bs=4k seek=300 count=1 conv=fsync", "verify": "drbdadm verify r0",
               "cold-write": "dd if=/dev/zero of=/dev/drbd0 bs=4k seek=2500 count=1 oflag=direct"}[io], 40)
    wait_view(resource, lab[1], lambda seen: seen[1] != ["UpToDate"], "keeps the hung disk")
    recover(lab, resource, lab[1], data)
