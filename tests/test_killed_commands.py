"""Commands that are killed, or refused, half way."""

from test_control_plane import bring_up, disks, established, finish, long, skip_initial_sync, wait_view
from test_data_plane import FAST
from test_fencing import HELPER, answer, calls
from test_page_cache import hold_open, release
from test_stuck_backing_device import RESUME, SUSPEND, recover
from test_stuck_backing_device import bring_up as bring_up_on_dm

WRITE = "dd if=/dev/urandom of=/dev/drbd0 bs=4k count=1 oflag=direct"


def kill_when(node, command, condition):
    """Start drbdsetup, and end it with SIGTERM once the shell condition holds."""
    running = node.spawn(f"exec drbdsetup {command}")
    node.wait_until(condition)
    running.kill()
    assert running.done.wait(30)
    assert running.rc, "ended before the signal"


def in_kernel(function):
    """Shell condition: the thread of a command is in that function."""
    return f"for p in $(grep -ls ^drbd_cmd /proc/[0-9]*/comm); do cat ${{p%comm}}stack; done | grep -q {function}"


def wait_ended(node):
    """Until no command runs in the kernel."""
    node.wait_until("! grep -qs ^drbd_cmd /proc/[0-9]*/comm")


def test_killed_attach_gives_no_vote(cluster):
    """A voter whose newer disk was never compared does not help a stale node to quorum."""
    lab, resource = bring_up(cluster, 3, options={"quorum": "majority"}, net={"ping-timeout": "300"}, disk=FAST)
    skip_initial_sync(lab, resource)
    stale, voter, writer = lab
    resource.down([stale])
    resource.primary(writer)
    writer.sh(WRITE)
    resource.secondary(writer)
    resource.down([voter, writer])
    resource.up([stale])
    voter.sh("set -o pipefail; drbdadm -d up r0 | grep -v 'drbdsetup attach' | sh -e")
    established(resource, [stale, voter], [stale, voter])
    assert stale.run("drbdadm primary r0").rc, "control"
    lab.cut(0, 1)
    kill_when(voter, "attach 0 /dev/vda /dev/vda internal", in_kernel("drbd_change_cluster"))
    wait_ended(voter)
    lab.heal(0, 1)
    disks(resource, voter, "Diskless")
    voter.sh("drbdadm disconnect r0")
    resource.reconnect(voter)
    established(resource, [stale, voter], [stale, voter])
    assert stale.run("drbdadm primary r0").rc, "promoted with stale data"
    finish(lab, resource)


def kill_while_fencing(cluster, nodes):
    """A Consistent node is alone, and its promotion is killed during the first fence-peer handler."""
    lab, resource = bring_up(cluster, nodes, net={"fencing": "resource-only"})
    skip_initial_sync(lab, resource)
    resource.down()
    node = lab[0]
    node.write_file("/run/helper", HELPER)
    node.sh("chmod +x /run/helper && touch /run/helper.hold && echo /run/helper > /sys/module/drbd/parameters/usermode_helper")
    answer(node, 4)
    resource.up([node])
    disks(resource, node, "Consistent")
    kill_when(node, "primary r0", "grep -q ^fence-peer /run/helper.log")
    node.sh("rm /run/helper.hold")
    wait_ended(node)
    return lab, resource


def test_primary_killed_while_fencing(cluster):
    """The peer is fenced all the same, and the next promotion succeeds."""
    lab, resource = kill_while_fencing(cluster, 2)
    lab[0].sh("drbdsetup primary r0")
    finish(lab, resource)


def test_killed_primary_fences_no_more(cluster):
    """No further handler is started."""
    lab, resource = kill_while_fencing(cluster, 3)
    assert calls(lab[0]).count("fence-peer") == 1
    lab[0].sh("drbdsetup primary r0")
    finish(lab, resource)


def test_killed_del_minor_spares_other_volumes(cluster):
    """The volume is deleted all the same. The peer learns that without a reconnect."""
    lab, resource = bring_up(cluster, 2, volumes=((0, "/dev/vda"), (1, "/dev/vdb")), net={"ping-timeout": "300"})
    skip_initial_sync(lab, resource)
    lab[0].sh("drbdsetup detach 1")
    losses = "dmesg | grep -c NetworkFailure"
    before = lab[0].run(losses).out
    lab.cut(0, 1)
    kill_when(lab[0], "del-minor 1", in_kernel("drbd_change_cluster"))
    lab.heal(0, 1)
    wait_ended(lab[0])
    wait_view(resource, lab[1], lambda seen: seen[2][lab[0].name][2] == ["Established", "Off"], "not told", 90)
    assert lab[0].run(losses).out == before
    finish(lab, resource)


def test_refused_attach_leaves_a_client(cluster):
    """The node is still diskless by intention."""
    lab, resource = bring_up(cluster, 2)
    skip_initial_sync(lab, resource)
    lab[1].sh("drbdsetup detach 0 --diskless")
    lab[0].wait_until("drbdsetup peer-device-options r0 1 0 --bitmap=no")
    assert lab[1].run("drbdadm attach r0").rc
    disks(resource, lab[1], "Diskless")
    assert " client:yes" in lab[1].sh("drbdsetup status r0 --verbose")
    finish(lab, resource)


def test_attach_is_killed_in_writeback(cluster):
    """The hung backing device has a dirty page, with the data that is on it already."""
    lab, resource, data = bring_up_on_dm(cluster)
    node, lower = lab[1], "/dev/mapper/lower"
    node.sh("drbdadm detach r0 && drbdadm apply-al r0")
    reader = hold_open(node, lower)
    node.sh(f"dd if={lower} of=/tmp/page bs=4k count=1 && {SUSPEND} && dd if=/tmp/page of={lower} bs=4k")
    attach = node.spawn(f"exec drbdsetup attach 0 {lower} {lower} internal")
    node.wait_until("grep -qs folio_wait_writeback /proc/[0-9]*/stack")
    attach.kill(9)
    killed = attach.done.wait(60)
    node.sh(RESUME)
    wait_ended(node)
    release(reader)
    node.sh("drbdsetup detach 0")
    assert killed
    recover(lab, resource, node, data)


@long
def test_killed_del_minor_ends_without_votes(cluster):
    """Every vote comes too late. The command must not keep trying, as it holds up all others."""
    lab, resource = bring_up(cluster, 2, volumes=((0, "/dev/vda"), (1, "/dev/vdb")),
                             net={"ping-timeout": "300", "ko-count": "0"}, options={"twopc-timeout": "50"})
    skip_initial_sync(lab, resource)
    lab[0].sh("drbdsetup detach 1")
    lab.shape(0, 1, delay_ms=6000)
    kill_when(lab[0], "del-minor 1", in_kernel("drbd_change_cluster"))
    lab[0].wait_until("! test -e /sys/block/drbd1", 60)
    lab.shape(0, 1)
    finish(lab, resource)
