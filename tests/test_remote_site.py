"""A Primary, its mirror with protocol C, and a remote node with protocol A. A takeover keeps the writes that the mirror has."""

import pytest
from test_control_plane import bring_up, disks, established, finish, long, skip_initial_sync, wait_view
from test_data_plane import FAST, in_sync
from test_lost_primary import assert_same

READ = "dd if=/dev/drbd0 bs=4k count=1 iflag=direct | tr -d '\\0'"
BACKING = "dd if=/dev/vda bs=4k count=1 iflag=direct | grep -qa ^{}"


def write(node, text):
    node.sh(f"printf {text} | dd of=/dev/drbd0 bs=4k iflag=fullblock oflag=direct conv=sync,fsync")


def link(command, node, peer):
    node.sh(f"drbdsetup {command} r0 {peer.number}")


def two_sites(cluster):
    """No node notices a cut link by itself, so the remote disk is never left behind."""
    lab, resource = bring_up(cluster, disk=FAST, links={(0, 1): {"protocol": "C"}},
                             net={"protocol": "A", "ping-int": "120", "timeout": "600", "connect-int": "3"})
    skip_initial_sync(lab, resource)
    resource.primary(lab[0])
    write(lab[0], "old")
    lab[2].wait_until(BACKING.format("old"))
    return lab, resource


def crash_after_a_write(lab, resource):
    """The remote node misses it. The survivors end up StandAlone and UpToDate."""
    primary, mirror, remote = lab
    link("disconnect", mirror, remote)
    # The last close would wait for the remote node.
    primary.spawn("exec 3<>/dev/drbd0 && touch /tmp/open && exec sleep infinity")
    primary.wait_until("test -e /tmp/open")
    lab.cut(primary.number, remote.number)
    write(primary, "new")
    primary.kill()
    for node in mirror, remote:
        link("disconnect --force", node, primary)
        disks(resource, node, "UpToDate")
    lab.heal(primary.number, remote.number)


def join(resource, a, b):
    for node, peer in (a, b), (b, a):
        wait_view(resource, node, lambda seen, name=peer.name: seen[2][name][0] in ("StandAlone", "Connecting"), "still connected")
        node.run(f"drbdsetup connect r0 {peer.number}")     # refused if it is Connecting


def assert_refused(node, better):
    result = node.run("drbdsetup primary r0")
    assert result.rc and f"the disk of node {better.number} may have writes" in result.err, result.err


def take_over(lab, resource, node, nodes):
    in_sync(lab, resource, nodes)
    node.wait_until("drbdsetup primary r0")
    assert node.sh(READ) == "new"
    resource.secondary(node)
    assert_same(lab, resource, nodes)


@pytest.mark.parametrize("detach", ["detach", pytest.param("detach --force", marks=long)])
def test_mirror_takes_over_without_its_disk(cluster, detach):
    """It would read from the remote disk, so that is refused until it has resynced that disk."""
    lab, resource = two_sites(cluster)
    primary, mirror, remote = lab
    crash_after_a_write(lab, resource)
    mirror.sh(f"drbdsetup {detach} 0")
    disks(resource, mirror, "Diskless")
    join(resource, mirror, remote)
    established(resource, [mirror, remote], [mirror, remote])
    assert_refused(mirror, mirror)
    mirror.sh("drbdadm attach r0")
    take_over(lab, resource, mirror, [mirror, remote])
    primary.start()
    resource.install([primary])
    resource.up([primary])
    for node in mirror, remote:
        link("connect", node, primary)
    assert_same(lab, resource, lab.nodes)
    finish(lab, resource)


def test_overwritten_primary_takes_over(cluster):
    """The crashed Primary loses the mirror before their resync, and gets the old block from the remote node."""
    lab, resource = two_sites(cluster)
    primary, mirror, remote = lab
    mirror.sh("drbdsetup pause-sync r0 0 0")
    crash_after_a_write(lab, resource)
    primary.start()
    resource.install([primary])
    resource.up([primary])
    link("connect", mirror, primary)
    disks(resource, primary, "Inconsistent")
    link("disconnect --force", mirror, primary)
    link("connect", remote, primary)
    in_sync(lab, resource, [primary, remote])
    assert_refused(primary, mirror)
    mirror.sh("drbdsetup resume-sync r0 0 0")
    join(resource, mirror, primary)
    primary.wait_until(BACKING.format("new"))
    join(resource, mirror, remote)
    take_over(lab, resource, primary, lab.nodes)
    finish(lab, resource)
