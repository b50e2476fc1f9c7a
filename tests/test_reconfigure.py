"""Changes of the configuration that operators and LINSTOR make while a resource is in use."""

import pytest
from conftest import DISKS
from test_control_plane import NET, established, finish, long, wait_view
from test_data_plane import FAST
from test_provisioning import DAY0
from test_quorum import has_quorum, isolate, rejoin

from drbdlab import Resource

ONE = ((0, "/dev/vda"),)
THIN = {**FAST, "rs-discard-granularity": "65536"}
LINSTOR = {"quorum": "majority", "on-no-quorum": "io-error"}


def provision(node, volumes=ONE, flags="::::1:1"):
    """Zeroed backing devices with the day-0 UUID."""
    for minor, disk in volumes:
        meta = f"drbdmeta --force {minor} v09 {disk} internal"
        node.sh(f"blkdiscard -f -z {disk} && {meta} create-md 7 && "
                f"for id in $(seq 0 6); do {meta} --node-id $id set-gi {DAY0:X}{flags} || exit; done")


def diskful(resource):
    """The members with backing devices."""
    return [node for node in resource.members if node not in resource.diskless]


def at_rest(resource):
    """Wait until all see all disks as UpToDate, with no bit and no reason to pause; the data must be the same."""
    established(resource, resource.members)
    for node in resource.members:
        wait_view(resource, node, lambda seen, me=node: all(
            set(seen[1] if other is me else seen[2][other.name][3]) == {"UpToDate"} for other in diskful(resource)),
            "not UpToDate")
    for node in diskful(resource):
        wait_view(resource, node, lambda _, me=node: all(
            (v["out-of-sync"], v["resync-suspended"]) == (0, "no") for v in resource.peer_devices(me)), "bits are left")
    for volume in range(len(resource.volumes)):
        assert len(set(resource.data_checksums(volume, diskful(resource)))) == 1


def start(cluster, nodes, diskless=(), members=None, volumes=ONE, options=None, net=None):
    """A resource from day 0 with auto-promote, on all machines or on `members`."""
    lab = cluster(nodes, engine="9", disks=DISKS)
    resource = Resource(lab, volumes=volumes, nodes=members and [lab[n] for n in members],
                        diskless=[lab[n] for n in diskless],
                        options={"options": options or {}, "net": {**NET, **(net or {})}, "disk": THIN})
    resource.install()
    lab.parallel(lambda node: provision(node, volumes), diskful(resource))
    resource.up()
    at_rest(resource)
    return lab, resource


def adjust(resource, nodes=None):
    """Apply the configuration, node by node."""
    resource.install()
    for node in nodes or resource.members:
        node.sh("drbdadm adjust r0", 90)


def put(node, text, block=0, minor=0):
    """Write a line to a block."""
    node.sh(f"echo {text} | dd of=/dev/drbd{minor} bs=4k seek={block} conv=sync,fsync,nocreat oflag=direct", 60)


def test_verify_alg_is_set_online(cluster):
    """The node that was adjusted first can start a verify."""
    lab, resource = start(cluster, 2)
    resource.options["net"]["verify-alg"] = "crc32c"
    adjust(resource)
    lab[0].wait_until("drbdadm verify r0")
    at_rest(resource)
    finish(lab, resource)


@pytest.mark.parametrize("how", ["converted", *(
    pytest.param(how, marks=long) for how in ("from-the-start", "added", "converted-and-reconnected"))])
def test_tiebreaker_counts(cluster, how):
    """However a node became the tiebreaker, the Primary keeps quorum when it loses the other disk."""
    lab, resource = start(cluster, 3, [] if "converted" in how else [2], members=(0, 1) if how == "added" else None,
                          options=LINSTOR)
    resource.primary(lab[1])
    put(lab[1], "one")
    resource.members, resource.diskless = list(lab), [lab[2]]
    adjust(resource, lab.nodes[::-1])
    if "reconnected" in how:
        resource.down([lab[2]])
        resource.up([lab[2]])
    at_rest(resource)
    isolate(lab, resource, lab[0])
    assert has_quorum(resource, lab[1])
    put(lab[1], "two")
    rejoin(lab, resource, lab[0], lab.nodes[1:])
    at_rest(resource)
    finish(lab, resource)
