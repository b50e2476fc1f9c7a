"""drbdmeta changes the metadata of a disk that is not attached."""

from conftest import DISKS
from test_control_plane import NET, established, finish, skip_initial_sync
from test_data_plane import FAST, assert_identical, in_sync
from test_provisioning import WRITTEN, all_up_to_date, configure, provision
from test_resize import DISK, SMALL, lower

from drbdlab import MIB, Resource
from drbdlab.workload import Fio


def test_offline_growth_keeps_bits(cluster):
    """What a peer has missed is resynced, although drbdmeta has moved the bitmap to a larger area."""
    lab = cluster(2, engine="9", disks=(40 * MIB,), capture=False)
    lab.parallel(lambda node: lower(node, SMALL, create=True))
    resource = Resource(lab, volumes=((0, DISK),), options={"options": {"auto-promote": "no"}, "net": NET, "disk": FAST})
    resource.install()
    # Seven slots take one block for 12 MiB, and two for 24 MiB.
    lab.all(f"drbdmeta --force 0 v09 {DISK} internal create-md 7")
    resource.up()
    established(resource, resource.members)
    skip_initial_sync(lab, resource)
    resource.down([lab[1]])
    resource.primary(lab[0])
    Fio(resource.device, WRITTEN).write(lab[0])
    resource.secondary(lab[0])
    resource.down([lab[0]])
    lab[0].sh(f"drbdadm check-resize {resource.name}")
    lower(lab[0], 2 * SMALL)
    lab[0].sh(f"drbdadm check-resize {resource.name}")
    resource.up()
    in_sync(lab, resource)
    assert_identical(resource)
    finish(lab, resource)


def test_offline_forget_peer(cluster):
    """A disk with the day-0 UUID gets all that was written, also in a slot that drbdmeta has freed."""
    lab, resource, diskful = configure(cluster, 2)
    lab.parallel(lambda node: provision(node, 7))
    resource.up()
    all_up_to_date(resource, diskful)
    resource.primary(lab[0])
    Fio(resource.device, WRITTEN).write(lab[0])
    resource.secondary(lab[0])
    resource.down()
    lab[0].sh("drbdmeta --force 0 v09 /dev/vda internal --node-id=1 forget-peer")
    provision(lab[1], 7)
    resource.up()
    all_up_to_date(resource, diskful)
    assert_identical(resource)
    finish(lab, resource)


def test_metadata_index_is_exclusive(cluster):
    """A second volume would take over the UUIDs of the first, and overwrite its bitmap."""
    node = cluster(1, engine="9", disks=DISKS, capture=False)[0]
    node.sh("set -e; modprobe drbd; truncate -s 256M /tmp/slots; losetup /dev/loop0 /tmp/slots; for n in 0 1; do "
            "truncate -s 4M /tmp/d$n; losetup /dev/loop$((n + 1)) /tmp/d$n; "
            "drbdmeta --force $n v09 /dev/loop0 $n create-md 1; drbdsetup new-resource r$n 0; drbdsetup new-minor r$n $n 0; done")
    attach = "drbdmeta --force {0} v09 /dev/loop0 {1} apply-al && drbdsetup attach {0} /dev/loop$(({0} + 1)) /dev/loop0 {1}".format
    node.sh(attach(0, 0))
    node.sh("drbdmeta --force 1 v09 /dev/loop0 0 apply-al")
    assert node.run("drbdsetup attach 1 /dev/loop2 /dev/loop0 0").rc, "attached twice"
    node.sh(f"{attach(1, 1)} && drbdsetup detach 1 && drbdsetup detach 0 && {attach(1, 0)}")
    node.sh("drbdsetup down r0 && drbdsetup down r1 && modprobe -r drbd")
