"""One scenario for each stage of the series: what a user can do once its parts are applied.

They also run against the driver as it is in the middle of the series. So they use nothing but family drbd2 and
drbdmeta, poll dumps instead of following notifications, and use no feature of a later stage.
"""

import contextlib
import errno
import random

import pytest

from drbdlab import MIB
from test_drbd2 import INTERNAL, MINOR, NAME, Ynl, address

pytestmark = pytest.mark.long

DEVICE, DISK = f"/dev/drbd{MINOR}", "/dev/vda"
# Without a minor, drbdmeta does not ask drbdsetup whether the disk is attached.
DRBDMETA = f"drbdmeta --force - v09 {DISK} internal"
DAY0 = "1D0D0D0D0D0D0D00"
VOLUME = {"minor": MINOR}
BLOCK = 4096


class Node(Ynl):
    """A machine, and the steps that the scenarios have in common."""

    def __init__(self, lab, node):
        # The driver calls drbdadm as its helper, which would veto the resync of a resource that it does not know.
        node.sh("mount --bind /bin/true /sbin/drbdadm && modprobe drbd")
        super().__init__(node, [other.number for other in lab if other is not node], events=False)
        self.lab, self.number = lab, node.number

    def dump(self, kind, name=NAME):
        """The objects of a kind in a resource, or in all of them."""
        found = self.ask(dump=f"{kind}-get", attrs={"context": {"resource-name": name}} if name else {})
        assert "items" in found, f"{self.node.name}: {kind}-get: {found}"
        return [item[kind] for item in found["items"] or []]

    def until(self, kind, peers=None, nest="info", **values):
        """Wait until all objects of a kind, or those of some peers, have these values."""
        want = {key.replace("_", "-"): value for key, value in values.items()}
        for _ in self.node.polls(180, 0.5):
            seen = [item[nest] for item in self.dump(kind) if not peers or item["context"]["peer-node-id"] in peers]
            if seen and all(want.items() <= one.items() for one in seen):
                return
        pytest.fail(f"{self.node.name}: {kind}: wanted {want}, still {seen}")

    def create(self, **options):
        """The resource."""
        self.do("resource-new", resource_opts={"node-id": self.number, **options})

    def create_md(self, day0=False):
        """Metadata; with a day-0 UUID, all disks are UpToDate and equal without a resync."""
        self.node.sh(f"{DRBDMETA} create-md 2")
        if day0:
            self.node.sh(" && ".join(f"{DRBDMETA} --node-id {peer} set-gi {DAY0}::::1:1" for peer in range(3)))

    def attach(self, **options):
        """The backing device."""
        self.node.sh(f"{DRBDMETA} apply-al")
        self.do("device-attach", VOLUME,
                disk_conf={"backing-dev": DISK, "meta-dev": DISK, "meta-dev-idx": INTERNAL, **options})

    def add_peers(self, **options):
        """A connection with one path to each other node."""
        for peer in self.peers:
            self.do("connection-new", {"peer-node-id": peer},
                    net_conf={"connection-name": f"node{peer}", "ping-timeo": 100, "connect-int": 2, **options})
            self.do("path-new", {"peer-node-id": peer, "my-address": address(self.lab.address(self.number)),
                                 "peer-address": address(self.lab.address(peer))})

    def connect(self):
        """To all peers."""
        for peer in self.peers:
            self.do("connection-connect", {"peer-node-id": peer})

    def up(self, resource=None, net=None, disk=None):
        """Resource, volume, connections and disk, with these options."""
        self.create(**resource or {})
        self.do("device-new", {**VOLUME, "volume": 0})
        self.add_peers(**net or {})
        self.attach(**disk or {})
        self.connect()

    def size(self):
        """Of the device, in bytes."""
        return 512 * int(self.node.sh(f"cat /sys/block/drbd{MINOR}/size"))

    def write(self, offset, seed):
        """Write 256 KiB that follow from the seed, and return them."""
        data = random.Random(seed).randbytes(64 * BLOCK)
        self.node.sh(f"dd of={DEVICE} bs=64k seek={offset} iflag=fullblock oflag=direct,seek_bytes conv=fsync",
                     stdin=data)
        return data

    def read(self, offset, count):
        """From the device."""
        return self.node.spawn(f"dd if={DEVICE} bs=64k skip={offset} count={count} status=none "
                               "iflag=direct,skip_bytes,count_bytes").check().raw

    def stored(self, offset, count):
        """From the image of the backing device."""
        return self.node.disks[0].path.read_bytes()[offset:offset + count]


@contextlib.contextmanager
def machines(cluster, count):
    """Nodes with the driver loaded. At the end, it must be possible to unload it."""
    # Not shared machines, which drbdsetup resets. Engine "9v1" is the driver without any module parameter.
    lab = cluster(count, engine="9v1", disks=(4 * MIB,), capture=False)
    lab.status_command = "true"
    nodes = lab.parallel(lambda node: Node(lab, node))
    yield nodes
    for one in nodes:
        if one.dump("resource", None):
            one.do("resource-down")
        assert not one.dump("resource", None)
        one.ask(end=True)
    lab.parallel(lambda node: node.wait_until("modprobe -r drbd", 60))


def each(nodes, function):
    """On all nodes at once."""
    nodes[0].lab.parallel(function, nodes)


def wait_in_sync(nodes):
    """Everybody replicates to everybody, and all disks are UpToDate."""
    for one in nodes:
        one.until("peer-device", repl_state="established", disk_state="up-to-date")
        one.until("device", disk_state="up-to-date")


def assert_equal_disks(nodes, written):
    """The backing devices are the same, and have the data of `written`, by offset."""
    first, size = nodes[0], nodes[0].size()
    for offset, data in written.items():
        assert first.stored(offset, len(data)) == data, f"{first.node.name} lacks the write at {offset}"
    for one in nodes[1:]:
        assert one.stored(0, size) == first.stored(0, size), f"{one.node.name} differs from {first.node.name}"


def test_part_resources(cluster):
    """Create, list, configure, rename and delete resources."""
    with machines(cluster, 1) as (one,):
        def listed():
            return {item["context"]["resource-name"]: item["resource-opts"]["node-id"]
                    for item in one.dump("resource", None)}

        def timeout():
            return one.dump("resource")[0]["resource-opts"]["twopc-timeout"]

        one.create()
        one.do("resource-new", {"resource-name": "second"}, resource_opts={"node-id": 7})
        assert listed() == {NAME: 0, "second": 7}

        default = timeout()
        one.do("resource-set", resource_opts={"twopc-timeout": default + 1})
        assert timeout() == default + 1
        one.do("resource-set", set_defaults=True)
        assert timeout() == default

        one.do("resource-rename", {"resource-name": "second"}, rename_parms={"new-name": "renamed"})
        assert listed() == {NAME: 0, "renamed": 7}
        one.refused("resource-del", errno.ENOENT, "unknown resource", {"resource-name": "second"})
        for name in listed():
            one.do("resource-del", {"resource-name": name})
        assert not listed()


def test_part_one_node(cluster):
    """Data and the disk state survive a detach."""
    with machines(cluster, 1) as (one,):
        one.create_md()
        one.create()
        one.do("device-new", {**VOLUME, "volume": 0})
        one.attach()
        one.until("device", disk_state="inconsistent")
        one.do("resource-primary", want="no-up-to-date-disk")
        one.do("resource-primary", set_role_parms={"force": True})
        data = one.write(MIB, seed=1)
        assert one.read(MIB, len(data)) == data
        one.do("resource-secondary")

        one.do("device-detach", VOLUME)
        one.until("device", disk_state="diskless")
        assert one.stored(MIB, len(data)) == data
        one.attach()
        one.until("device", disk_state="up-to-date")
        one.do("resource-primary")
        assert one.read(MIB, len(data)) == data
        one.do("resource-secondary")


def test_part_connect(cluster):
    """Three nodes agree on one Primary of a resource without volumes."""
    with machines(cluster, 3) as nodes:
        first, second, third = nodes
        each(nodes, lambda one: (one.create(), one.add_peers(), one.connect()))
        each(nodes, lambda one: one.until("connection", connection_state="connected", role="secondary"))

        first.do("resource-primary")
        for one in second, third:
            one.until("connection", [first.number], role="primary")
        second.do("resource-primary", want="two-primaries")
        first.do("resource-secondary")
        second.until("connection", role="secondary")
        second.do("resource-primary")
        third.until("connection", [second.number], role="primary")

        for peer in third.peers:
            third.do("connection-disconnect", {"peer-node-id": peer})
        third.until("connection", connection_state="standalone")
        first.until("connection", [third.number], role="unknown")
        first.until("connection", [second.number], connection_state="connected", role="primary")


def test_part_replicate(cluster):
    """A write on the Primary is on three disks when it completes."""
    with machines(cluster, 3) as nodes:
        each(nodes, lambda one: (one.create_md(day0=True), one.up()))
        wait_in_sync(nodes)
        nodes[0].do("resource-primary")
        assert_equal_disks(nodes, {offset: nodes[0].write(offset, seed=offset) for offset in (0, 2 * MIB)})
        nodes[0].do("resource-secondary")


def test_part_resync(cluster):
    """The initial resync, and that of a node that missed writes."""
    with machines(cluster, 3) as nodes:
        first, _, third = nodes
        each(nodes, lambda one: one.node.sh(f"dd if=/dev/urandom of={DISK} bs=1M count=3 oflag=direct"))
        written = {0: first.stored(0, MIB)}
        each(nodes, lambda one: (one.create_md(), one.up()))
        each(nodes, lambda one: one.until("peer-device", repl_state="established", disk_state="inconsistent"))
        first.do("resource-primary", set_role_parms={"force": True})
        wait_in_sync(nodes)
        assert_equal_disks(nodes, written)

        third.do("resource-down")
        first.until("peer-device", [third.number], repl_state="off")
        written[MIB] = first.write(MIB, seed=1)
        assert third.stored(MIB, BLOCK) != first.stored(MIB, BLOCK)
        third.up()
        wait_in_sync(nodes)
        assert_equal_disks(nodes, written)


def test_part_production(cluster):
    """Quorum, a diskless Primary, online verify and resize."""
    majority = 1024
    with machines(cluster, 3) as nodes:
        first, second, _ = nodes
        each(nodes, lambda one: (one.create_md(day0=True), one.up(
            resource={"quorum": majority, "on-no-quorum": "io-error"}, net={"verify-alg": "crc32c"},
            disk={"size": 2 * MIB // 512})))
        wait_in_sync(nodes)
        first.do("resource-primary")

        for peer in first.peers:
            first.do("connection-disconnect", {"peer-node-id": peer}, disconnect_parms={"force": True})
        first.until("connection", connection_state="standalone")
        first.until("device", has_quorum=0)
        assert first.node.run(f"dd if=/dev/zero of={DEVICE} bs={BLOCK} count=1 oflag=direct").rc, "wrote without quorum"
        first.connect()
        wait_in_sync(nodes)
        first.until("device", has_quorum=1)
        written = {0: first.write(0, seed=1)}

        first.do("device-detach", VOLUME)
        first.until("device", disk_state="diskless")
        data = written[MIB] = first.write(MIB, seed=2)
        assert first.read(MIB, len(data)) == data != first.stored(MIB, len(data))
        first.attach()
        wait_in_sync(nodes)
        assert_equal_disks(nodes, written)

        assert first.size() == 2 * MIB
        first.do("device-resize", VOLUME, resize_parms={"size": 3 * MIB // 512, "assume-clean": True})
        each(nodes, lambda one: one.node.wait_until(f"grep -qx {3 * MIB // 512} /sys/block/drbd{MINOR}/size"))
        wait_in_sync(nodes)
        written[2 * MIB] = first.write(2 * MIB, seed=3)
        assert_equal_disks(nodes, written)

        second.node.sh(f"dd if=/dev/zero of={DISK} bs={BLOCK} seek=5 count=1 oflag=direct")
        first.do("peer-device-start-ov", {"peer-node-id": second.number, "volume": 0},
                 start_ov_parms={"start-sector": 0})
        first.until("peer-device", [second.number], nest="statistics", out_of_sync=BLOCK // 512)
        first.until("peer-device", repl_state="established")
        first.until("peer-device", [second.number], nest="statistics", out_of_sync=BLOCK // 512)
