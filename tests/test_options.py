"""Options and parameters of commands that no other scenario is about. test_option_table has the list of all."""

import json
import re
import struct

import pytest
from conftest import DISKS
from test_control_plane import NET, bring_up, disks, established, finish, long, skip_initial_sync, view, wait_view
from test_data_plane import FAST, assert_identical, in_sync
from test_drbd2 import Ynl
from test_report import EVENTS

from drbdlab import MIB, Resource
from drbdlab.workload import Fio

DEBUGFS = "/sys/kernel/debug/drbd/resources/r0"


def status(node):
    """Of the only resource, with its counters."""
    return json.loads(node.sh("drbdsetup status r0 --json --statistics"))[0]


def drbd2(node, *requests):
    """Commands of family drbd2 that must succeed, each (name, context, nest, attributes)."""
    ynl = Ynl(node, {})
    answers = ynl.ask(each=[{"do": name, "attrs": {"context": context, nest: attrs}}
                            for name, context, nest, attrs in requests])["answers"]
    ynl.ask(end=True)
    ynl.process.wait(60)
    assert all(answer.get("reply", {}).get("state-result") == "success" for answer in answers), answers


def write(node, blocks=1, seek=0):
    """Blocks of 4 KiB, one after the other."""
    node.sh(f"dd if=/dev/urandom of=/dev/drbd0 bs=4k count={blocks} seek={seek} oflag=direct")


def alone(cluster, backing="/dev/vda", prepare=":"):
    """A Primary without peers."""
    lab = cluster(1, engine="9", disks=DISKS)
    lab[0].sh(f"set -e; modprobe drbd; {prepare}; drbdmeta --force 0 v09 {backing} internal create-md 1; "
              "drbdsetup new-resource r0 0 --auto-promote=no; drbdsetup new-minor r0 0 0; "
              f"drbdsetup attach 0 {backing} {backing} internal; drbdsetup primary --force r0")
    return lab[0]


@pytest.mark.parametrize("first, second", [(2, 1), pytest.param(1, 2, marks=long)])
def test_fewer_slots_than_peers(cluster, first, second):
    """The only bitmap slot goes to the peer that is connected first, and to the other one when that is forgotten."""
    lab = cluster(3, engine="9", disks=DISKS)
    resource = Resource(lab, options={"options": {"auto-promote": "no"}, "net": NET, "disk": FAST})
    resource.install()
    resource.create_md(lab.nodes[1:])
    lab[0].sh("set -e; drbdadm --force --max-peers=1 create-md r0; "
              "for step in new-resource new-minor attach new-peer new-path; do drbdadm $step r0; done; "
              f"drbdsetup primary --force r0; drbdsetup connect r0 {first}")
    refused = lab[0].run(f"drbdsetup connect r0 {second}")
    assert refused.rc and f"has none for node id {second}" in refused.err, refused.err
    write(lab[0], 8)
    resource.up([lab[first]])
    in_sync(lab, resource, [lab[0], lab[first]])
    resource.down([lab[first]])

    lab[0].sh(f"drbdsetup del-peer r0 {first} && drbdsetup forget-peer r0 {first} && drbdsetup connect r0 {second}")
    resource.up([lab[second]])
    in_sync(lab, resource, [lab[0], lab[second]])
    resource.secondary(lab[0])
    assert len(set(resource.data_checksums(nodes=[lab[0], lab[second]]))) == 1
    finish(lab, resource)


@pytest.mark.parametrize("how", ["online", "attach"])
def test_disk_without_bitmap(cluster, how):
    """With "bitmap no" neither bitmap nor activity log are written; a peer that comes back gets everything."""
    lab, resource = bring_up(cluster, 2, disk=FAST)
    skip_initial_sync(lab, resource)
    node = lab[1]
    resource.down([node])
    node.sh("drbdadm new-resource r0 && drbdadm new-minor r0 && drbdadm apply-al r0")
    drbd2(node, ("device-attach", {"minor": 0}, "disk-conf",
                 {"backing-dev": "/dev/vda", "meta-dev": "/dev/vda", "meta-dev-idx": -1, "bitmap": 0}))
    resource.primary(node)
    node.sh("drbdsetup resize 0 --size=6M && drbdsetup resize 0 --size=0 --assume-peer-has-space && "
            "drbdsetup disk-options 0 --al-updates=no && drbdsetup disk-options 0 --al-updates=yes")
    data = Fio(resource.device, 9 * MIB, bs="256k")
    data.write(node)
    device, = status(node)["devices"]
    assert (device["al-writes"], device["bm-writes"]) == (0, 0)
    assert "al-suspended:yes" in node.sh("drbdsetup status r0 --statistics --verbose")
    assert "without an allocated bitmap" in node.run("drbdadm new-peer r0").err

    if how == "online":
        drbd2(node, ("disk-set", {"minor": 0}, "disk-conf", {"bitmap": 1}))
        write(node, seek=2560)
        assert status(node)["devices"][0]["al-writes"]
        node.sh("drbdadm adjust r0")
    else:
        resource.down([node])
        resource.up([node])
    in_sync(lab, resource)
    resource.secondary(node)
    assert_identical(resource)
    resource.primary(lab[0])
    data.verify(lab[0])
    finish(lab, resource)


def test_congestion_extents(cluster):
    """The threshold may be below the smallest activity log; with 0 every write finds the connection congested."""
    lab, resource = bring_up(cluster, 2, disk=FAST, net={"protocol": "A", "on-congestion": "pull-ahead"})
    skip_initial_sync(lab, resource)
    resource.primary(lab[0])
    reached = "dmesg | grep 'Congestion-extents threshold reached'"
    lab[0].sh("drbdsetup net-options r0 1 --congestion-extents=4")
    write(lab[0], 64)
    assert lab[0].run(reached).rc
    lab[0].sh("drbdsetup net-options r0 1 --congestion-extents=0")
    write(lab[0], 64)
    lab[0].sh(reached)
    resource.secondary(lab[0])
    in_sync(lab, resource)
    assert_identical(resource)
    finish(lab, resource)


def test_cpu_mask(cluster):
    """All threads of a resource have the mask from their start, and follow a change though no packet wakes them."""
    node, = cluster(1, engine="9", disks=DISKS)
    node.sh("set -e; modprobe drbd; drbdsetup new-resource r0 0 --cpu-mask=2; for id in 1 2; do "
            "drbdsetup new-peer r0 $id --_name=p$id; drbdsetup new-path r0 $id 127.0.0.1:7100 127.0.1.$id:7101; "
            "drbdsetup connect r0 $id; done")
    node.wait_until("[ $(drbdsetup status r0 | grep -c Connecting) = 2 ]")

    def masks():
        return node.sh(f"for pid in $(cat {DEBUGFS}/worker_pid {DEBUGFS}/connections/*/{{sender,receiver}}_pid); do "
                       "grep Cpus_allowed_list /proc/$pid/status; done").split()[1::2]

    assert masks() == ["1"] * 5
    for option, cpus in ("--cpu-mask=1", "0"), ("--set-defaults", "0-1"):
        node.sh(f"drbdsetup resource-options r0 {option}")
        assert masks() == [cpus] * 5
    node.sh("drbdsetup down r0")


def test_write_ordering_options(cluster):
    """Each method that is allowed is used, and metadata is flushed and logged only if that is wanted."""
    node = alone(cluster)
    for options, method in [("", "flush"), ("--disk-flushes=no", "drain"), ("--disk-flushes=no --disk-drain=no", "none"),
                            ("--disk-flushes=no --disk-barrier=yes", "flush")]:
        node.sh(f"drbdsetup disk-options 0 --set-defaults {options}")
        assert status(node)["write-ordering"] == method, options

    write(node)
    node.sh(f"echo 1 > {EVENTS}/events/block/block_bio_queue/enable")

    def metadata_writes(options, extent):
        node.sh(f"drbdsetup disk-options 0 --set-defaults {options}; echo > {EVENTS}/trace")
        write(node, seek=1024 * extent)
        return set(re.findall(r"block_bio_queue: \S+ (F?)W(F?)\w*M", node.sh(f"cat {EVENTS}/trace")))

    assert metadata_writes("--md-flushes=no", 1) == {("", "")}
    assert metadata_writes("--al-updates=no", 2) == set()
    node.sh("drbdsetup secondary r0; drbdsetup detach 0; drbdmeta 0 v09 /dev/vda internal apply-al; "
            "drbdsetup attach 0 /dev/vda /dev/vda internal; drbdsetup primary r0")
    assert status(node)["devices"][0]["written"] == 0
    assert ("F", "F") in metadata_writes("", 1)
    node.sh("drbdsetup down r0")


@long
def test_suspend_waits_for_direct_reads(cluster):
    """Reads that bypass the state lock count as pending, suspend-io waits for them, and then holds back new ones."""
    node = alone(cluster, "/dev/mapper/lower",
                 "echo 0 $(blockdev --getsz /dev/vda) linear /dev/vda 0 | dmsetup create lower")
    read = "dd if=/dev/drbd0 of=/dev/null bs=4k count=1 iflag=direct"
    # The first read after a change of the state is not direct.
    node.sh(f"{read} && dmsetup suspend lower")
    reader = node.spawn(read)
    node.wait_until("drbdsetup status r0 --statistics --verbose | grep upper-pending:1")
    suspend = node.spawn("drbdsetup suspend-io 0")
    node.wait_until("drbdsetup status r0 | grep suspended:user")
    held = node.spawn(read)
    node.wait_until("grep -q back:.yes /sys/kernel/debug/drbd/minors/0/io_frozen")
    assert not suspend.done.is_set()
    node.sh("dmsetup resume lower")
    suspend.check(120)
    reader.check(120)
    assert not held.done.is_set()
    node.sh("drbdsetup resume-io 0")
    held.check(120)
    node.sh("drbdsetup down r0")


def test_max_io_depth(cluster):
    """No more writes are in flight than the option says; a larger value admits more at once."""
    node = alone(cluster, "/dev/mapper/lower",
                 "echo 0 $(blockdev --getsz /dev/vda) linear /dev/vda 0 | dmsetup create lower")
    write(node)
    node.sh("drbdsetup resource-options r0 --max-io-depth=4; dmsetup suspend lower")
    writers = node.spawn("for n in 1 2 3 4 5 6; do dd if=/dev/zero of=/dev/drbd0 bs=4k count=1 seek=$n oflag=direct & done; wait")
    node.wait_until("[ $(pgrep -c -r D -x dd) = 6 ] && grep -q back:.yes /sys/kernel/debug/drbd/minors/0/io_frozen")
    assert status(node)["devices"][0]["upper-pending"] == 4
    node.sh("drbdsetup resource-options r0 --max-io-depth=6")
    node.wait_until("drbdsetup status r0 --statistics --verbose | grep upper-pending:6")
    node.sh("dmsetup resume lower")
    writers.check(120)
    node.sh("drbdsetup down r0")


def test_device_options(cluster):
    """The queue limits that new-minor is given, and the layout of the activity log that resize is given."""
    node, = cluster(1, engine="9", disks=DISKS)
    node.sh("modprobe drbd && drbdmeta --force 0 v09 /dev/vda internal create-md 1 && drbdsetup new-resource r0 0")
    drbd2(node, ("device-new", {"resource-name": "r0", "minor": 0, "volume": 0}, "device-conf",
                 {"max-bio-size": 65536, "block-size": 2048, "discard-granularity": 0}))
    node.sh("drbdsetup attach 0 /dev/vda /dev/vda internal")
    limits = node.sh("cd /sys/block/drbd0/queue; cat max_hw_sectors_kb logical_block_size discard_max_bytes")
    assert limits.split() == ["64", "2048", "0"]
    node.sh("drbdsetup resize 0 --size=8M && drbdsetup resize 0 --size=8M --al-stripes=4 --al-stripe-size-kB=64 && "
            "drbdsetup down r0")
    assert struct.unpack_from(">II", node.disks[0].path.read_bytes()[-4096:], 0x60) == (4, 64 // 4)


def test_excess_node_flags(cluster):
    """Metadata in which all 32 node ids exist was damaged by an old version: those nodes are forgotten."""
    node = alone(cluster)
    node.sh("drbdsetup secondary r0 && drbdsetup detach 0 && drbdmeta 0 v09 /dev/vda internal apply-al")
    image = node.disks[0].path
    # Bit 16 of the big-endian flags of each peer entry.
    exists = [image.stat().st_size - 4096 + 0x70 + 32 * node_id + 17 for node_id in range(1, 32)]
    with open(image, "r+b") as disk:
        for offset in exists:
            disk.seek(offset)
            disk.write(b"\1")
    node.sh("drbdsetup attach 0 /dev/vda /dev/vda internal && drbdsetup down r0")
    data = image.read_bytes()
    assert not any(data[offset] for offset in exists)


def test_connection_options(cluster):
    """Changes of a connection that is up: its name, reads, redundancy, and the patience with a hung peer."""
    lab = cluster(2, engine="9", disks=DISKS)
    lab.parallel(lambda node: node.dm_create("lower", "/dev/vda"))
    resource = Resource(lab, volumes=((0, "/dev/mapper/lower"),),
                        options={"options": {"auto-promote": "no"}, "net": NET, "disk": FAST})
    resource.install()
    resource.create_md()
    resource.up()
    established(resource, resource.members)
    skip_initial_sync(lab, resource)
    node, peer = lab

    node.sh("drbdsetup net-options r0 1 --_name=other")
    assert list(view(resource, node)[2]) == node.sh(f"ls {DEBUGFS}/connections").split() == ["other"]
    node.sh(f"drbdsetup net-options r0 1 --_name={peer.name}")

    node.sh("drbdsetup resource-options r0 --quorum=1 --quorum-minimum-redundancy=3")
    assert "quorum-minimum-redundancy" in node.run("drbdsetup primary r0").err
    node.sh("drbdsetup resource-options r0 --quorum=off --quorum-minimum-redundancy=off")
    resource.primary(node)

    node.sh("drbdsetup disk-options 0 --read-balancing=prefer-remote")
    for allowed, kib in ("no", 0), ("yes", 4):
        node.sh(f"drbdsetup net-options r0 1 --allow-remote-read={allowed}; "
                "dd if=/dev/drbd0 of=/dev/null bs=4k count=1 iflag=direct")
        assert status(peer)["devices"][0]["read"] == kib

    lab.disturbed = True
    peer.sh("dmsetup suspend lower")
    node.sh("drbdsetup net-options r0 1 --timeout=10 --ko-count=1")
    write(node)
    node.sh("dmesg | grep 'within 1.0 s x 1'")
    node.sh("drbdsetup net-options r0 1 --timeout=60 --ko-count=7")
    peer.sh("dmsetup resume lower")
    resource.secondary(node)
    finish(lab, resource)


def test_tentative_connect(cluster):
    """A tentative connect starts no resync. csums-after-crash-only sends a block that is equal, as nothing crashed."""
    lab, resource = bring_up(cluster, 2, disk=FAST, net={"csums-alg": "crc32c", "csums-after-crash-only": "yes"})
    skip_initial_sync(lab, resource)
    lab.all("drbdadm disconnect r0")
    resource.primary(lab[0])
    lab[0].sh("dd if=/dev/drbd0 bs=4k count=1 iflag=direct | dd of=/dev/drbd0 bs=4k oflag=direct")
    lab.disturbed = True
    resource.wait(lab[1], cstate="StandAlone")
    resource.reconnect(lab[0])
    lab[1].sh("drbdsetup connect r0 0 --tentative")
    resource.wait(lab[1], cstate="StandAlone")
    lab[1].sh("dmesg | grep 'dry-run connect'")
    assert resource.out_of_sync(lab[0]) == 4
    lab[0].sh("drbdadm disconnect r0")
    for node in lab:
        resource.reconnect(node)
    in_sync(lab, resource)
    assert resource.peer_devices(lab[1])[0]["received"] == 4
    finish(lab, resource)


def test_invalidate_from_a_named_peer(cluster):
    """The named peer is the source; if it is not connected, the data stays good."""
    lab, resource = bring_up(cluster, disk=FAST)
    skip_initial_sync(lab, resource)
    lab[0].sh("drbdsetup disconnect r0 1")
    refused = lab[0].run("drbdsetup invalidate 0 --sync-from-peer-node-id=1")
    assert "(-15)" in refused.err, refused.err
    assert view(resource, lab[0])[1] == ["UpToDate"]
    lab[0].sh("drbdsetup invalidate 0 --sync-from-peer-node-id=2")
    in_sync(lab, resource, [lab[0], lab[2]])
    assert resource.peer_devices(lab[0], lab[2])[0]["received"]
    finish(lab, resource)


@pytest.mark.parametrize("order", ["new-peer attach", "attach new-peer"])
def test_outdated_peer_is_remembered(cluster, order):
    """A node that is restarted without its Outdated peer is promoted without fencing that again."""
    lab, resource = bring_up(cluster, 2, disk=FAST, net={"fencing": "resource-only"}, handlers={"fence-peer": "false"})
    skip_initial_sync(lab, resource)
    resource.primary(lab[0])
    resource.down([lab[1]])
    wait_view(resource, lab[0], lambda seen: seen[2][lab[1].name][3] == ["Outdated"], "the peer is not Outdated")
    resource.down([lab[0]])
    lab[0].sh(f"for step in new-resource new-minor {order} new-path connect; do drbdadm $step r0 || exit; done")
    disks(resource, lab[0], "UpToDate")
    assert view(resource, lab[0])[2][lab[1].name][3] == ["Outdated"]
    resource.primary(lab[0])
    write(lab[0])
    resource.up([lab[1]])
    in_sync(lab, resource)
    resource.secondary(lab[0])
    assert_identical(resource)
    finish(lab, resource)
