"""Helpers: the exit code decides what a lost peer's disk is worth, and when I/O goes on; who has failed is told."""

from test_control_plane import bring_up, disks, finish, skip_initial_sync, wait_view
from test_resize import DISK
from test_resize import bring_up as bring_up_on_mapper

HELPER = """#!/bin/bash
echo "$1 $DRBD_PEER_NODE_ID $UP_TO_DATE_NODES" >> /run/helper.log
[ "$1" = fence-peer ] || exit 0
while [ -e /run/helper.hold ]; do sleep 0.2; done
exit $(cat /run/helper.exit)
"""


def answer(node, code):
    """What fence-peer will say from now on."""
    node.sh(f"echo {code} > /run/helper.exit; : > /run/helper.log")


def calls(node):
    """Helpers that were called since then."""
    return [line.split()[0] for line in node.sh("cat /run/helper.log").splitlines()]


def test_lost_peer(cluster):
    """A Primary fences a lost peer; with resource-and-stonith, writers wait until that is done."""
    lab, resource = bring_up(cluster, 2, net={"fencing": "resource-and-stonith"})
    for node in lab:
        node.write_file("/run/helper", HELPER)
        node.sh("chmod +x /run/helper; echo /run/helper > /sys/module/drbd/parameters/usermode_helper")
        answer(node, 4)
    skip_initial_sync(lab, resource)
    primary, other = lab
    resource.primary(primary)

    answer(primary, 7)
    primary.sh("touch /run/helper.hold")
    other.sh(f"drbdsetup disconnect {resource.name} {primary.number} --force")
    primary.wait_until(f"drbdsetup status {resource.name} | grep -q suspended:fencing")
    writer = primary.spawn(f"dd if=/dev/urandom of={resource.device} bs=4k count=1 oflag=direct")
    resource.wait_held_back(primary)
    assert writer.rc is None, "a write ended while the peer was being fenced"
    primary.sh("rm /run/helper.hold")
    writer.check(300)
    wait_view(resource, primary, lambda seen: seen[2][other.name][3] == ["Outdated"], "not fenced")
    assert calls(primary).count("fence-peer") == 1, calls(primary)

    # what it missed comes with the next connection, and then it is fenced no more
    other.sh(f"drbdadm connect {resource.name}")
    for node, peer in ((primary, other), (other, primary)):
        disks(resource, node, "UpToDate", [peer])
    primary.wait_until("grep -q unfence-peer /run/helper.log")

    # a Secondary may not take over while the peer may have newer data
    resource.secondary(primary)
    other.sh(f"drbdsetup disconnect {resource.name} {primary.number} --force")
    wait_view(resource, primary, lambda seen: seen[2][other.name][0] != "Connected", "still connected")
    answer(primary, 1)
    refused = primary.run(f"drbdadm primary {resource.name}")
    assert refused.rc and "not outdated" in refused.out + refused.err, refused.out + refused.err
    answer(primary, 5)
    resource.primary(primary)
    assert calls(primary)[0] == "fence-peer", calls(primary)
    resource.secondary(primary)
    finish(lab, resource)


def test_peer_returns_while_it_is_fenced(cluster):
    """unfence-peer comes last, even if fence-peer is slower than the reconnect."""
    lab, resource = bring_up(cluster, 2, net={"fencing": "resource-only"})
    skip_initial_sync(lab, resource)
    primary, other = lab
    resource.primary(primary)
    primary.write_file("/run/helper", HELPER)
    primary.sh("chmod +x /run/helper; touch /run/helper.hold; echo /run/helper > /sys/module/drbd/parameters/usermode_helper")
    answer(primary, 4)
    other.sh(f"drbdsetup disconnect {resource.name} {primary.number} --force")
    primary.wait_until("grep -q ^fence-peer /run/helper.log")
    other.sh(f"drbdadm connect {resource.name}")
    primary.wait_until("grep -q ^unfence-peer /run/helper.log")
    primary.sh(": > /run/helper.log; rm /run/helper.hold")
    primary.wait_until("grep -q ^unfence-peer /run/helper.log", timeout=60)
    resource.secondary(primary)
    finish(lab, resource)


def test_stale_disk_does_not_fence_the_majority(cluster):
    """A disk that was detached while the others went on cannot know that it is old. Alone, it must not outdate them."""
    lab, resource = bring_up(cluster, 3, net={"fencing": "resource-only"}, options={"quorum": "majority"})
    skip_initial_sync(lab, resource)
    stale, primary, _ = lab
    stale.sh(f"drbdadm detach {resource.name}")
    resource.primary(primary)
    primary.sh(f"dd if=/dev/urandom of={resource.device} bs=4k count=1 oflag=direct")
    resource.secondary(primary)
    resource.down()

    stale.write_file("/run/helper", HELPER)
    stale.sh("chmod +x /run/helper; echo /run/helper > /sys/module/drbd/parameters/usermode_helper")
    answer(stale, 4)
    resource.up([stale])
    disks(resource, stale, "Consistent")
    refused = stale.run(f"drbdadm primary {resource.name}")
    assert "fence-peer" not in calls(stale), calls(stale)
    assert refused.rc and "absent nodes may have newer data" in refused.out + refused.err, refused.out + refused.err

    resource.up([node for node in lab if node is not stale])
    disks(resource, stale, "UpToDate", [node for node in lab if node is not stale])
    resource.primary(stale)
    resource.secondary(stale)
    finish(lab, resource)


def test_failed_disk(cluster):
    """The helper is told which disk has failed, though that is gone by then; applications go on."""
    lab, resource = bring_up_on_mapper(cluster, nodes=2)
    node = lab[0]
    node.write_file("/run/helper", '#!/bin/bash\necho "$1 $DRBD_BACKING_DEV" >> /run/helper.log\n')
    node.sh("chmod +x /run/helper; echo /run/helper > /sys/module/drbd/parameters/usermode_helper; "
            "drbdsetup disk-options 0 --on-io-error=call-local-io-error")
    resource.primary(node)
    node.dm_behave("lower", "/dev/vda", "error")
    node.sh(f"dd if=/dev/urandom of={resource.device} bs=4k count=4 oflag=direct")
    node.wait_until(f"grep -qx 'local-io-error {DISK}' /run/helper.log", timeout=60)
    resource.secondary(node)
    finish(lab, resource)


def test_helper_environment(cluster):
    """fence-peer is told of every volume, and still of the nodes that are UpToDate."""
    count = 48
    lab, resource = bring_up(cluster, 2, net={"fencing": "resource-only"})
    skip_initial_sync(lab, resource)
    primary, other = lab
    primary.write_file("/run/helper", '#!/bin/sh\n[ $1 != fence-peer ] || { env > /run/env.new; mv /run/env.new /run/env; }\nexit 4\n')
    primary.sh("chmod +x /run/helper; echo /run/helper > /sys/module/drbd/parameters/usermode_helper")
    resource.primary(primary)
    primary.sh(f"for n in $(seq {count - 1}); do drbdsetup new-minor {resource.name} $n $n || exit; done")
    other.sh(f"drbdsetup disconnect {resource.name} {primary.number} --force")
    env = dict(line.split("=", 1) for line in primary.wait_until("cat /run/env").splitlines())
    assert [env.get(f"DRBD_MINOR_{n}") for n in range(count)] == [str(n) for n in range(count)]
    assert env["DRBD_BACKING_DEV_0"] == "/dev/vda" and "UP_TO_DATE_NODES" in env
    finish(lab, resource)
