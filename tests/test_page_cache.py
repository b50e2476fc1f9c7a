"""The driver's I/O bypasses the page caches of the DRBD device and of the backing device."""

import pytest
from test_control_plane import bring_up, finish, skip_initial_sync
from test_data_plane import FAST, assert_identical, in_sync
from test_reconnect import spawn

fill = "yes {} | dd of=/dev/drbd0 bs=4k count=1 iflag=fullblock conv=fsync".format
MAP = """
import mmap, os, signal
page = mmap.mmap(os.open("/dev/drbd0", os.O_RDONLY), 4096, prot=mmap.PROT_READ)
assert page[:3] == b"old"
open("/tmp/ready", "w").close()
signal.pause()
"""


def pair(cluster, **options):
    """Two nodes in sync."""
    lab, resource = bring_up(cluster, nodes=2, disk=FAST, **options)
    skip_initial_sync(lab, resource)
    return lab, resource


def hold_open(node, device):
    """A reader keeps the kernel from writing back and dropping the cache, as it does on the last close."""
    reader = node.spawn(f"until exec 3<{device}; do sleep 0.1; done; touch /tmp/held; exec sleep 1000")
    node.wait_until("rm /tmp/held")
    return reader


def release(reader):
    """End what hold_open() has started."""
    reader.kill(9)
    reader.wait(60)


def test_attach_writes_back_the_backing_device(cluster):
    """A disk is wiped without fsync. Its dirty pages must not land on top of the resync."""
    lab, resource = pair(cluster)
    node = lab[1]
    node.sh("drbdadm detach r0")
    reader = hold_open(node, "/dev/vda")
    resource.create_md([node])
    node.sh("dd if=/dev/urandom of=/dev/vda bs=4k seek=100 count=1 && drbdsetup attach 0 /dev/vda /dev/vda internal")
    in_sync(lab, resource)
    node.sh("sync /dev/vda")
    release(reader)
    assert_identical(resource)
    finish(lab, resource)


@pytest.mark.parametrize("step", ["true", "drbdadm primary r0", "printf n | dd of=/dev/drbd0 conv=fsync"],
                         ids=["read", "promote", "write"])
def test_page_is_mapped_across_a_resync(cluster, step):
    """Later openers must not get it. A buffered write of one byte would store the whole page again."""
    lab, resource = pair(cluster, options={"auto-promote": "yes"})
    lab[0].sh(f"{fill('old')} && drbdadm disconnect r0")
    resource.wait(lab[0], cstate="StandAlone")
    resource.wait(lab[1], cstate="Connecting")
    release(hold_open(lab[0], resource.device))
    reader = spawn(lab[0], MAP)
    lab[1].sh(fill("new"))
    lab.all("drbdadm adjust r0")
    in_sync(lab, resource)
    assert lab[0].sh(f"{step} && head -c 3 /dev/drbd0") == "new"
    release(reader)
    finish(lab, resource)


def test_detach_drops_the_cache_of_the_backing_device(cluster):
    """The detach is not its last close."""
    lab, resource = pair(cluster, options={"auto-promote": "yes"})
    lab[0].sh(fill("old"))
    reader = hold_open(lab[1], "/dev/vda")
    lab[1].sh("head -c 3 /dev/vda")
    lab[0].sh(fill("new"))
    assert lab[1].sh("drbdsetup detach 0 && head -c 3 /dev/vda") == "new"
    release(reader)
    finish(lab, resource)
