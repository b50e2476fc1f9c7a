"""Options and parameters of commands that no other scenario is about. test_option_table has the list of all."""

import json
import re
import struct

import pytest
from conftest import DISKS, KERNEL
from test_control_plane import NET, bring_up, disks, finish, long, skip_initial_sync, start_fresh, view, wait_view
from test_data_plane import FAST, assert_identical, in_sync
from test_drbd2 import Ynl
from test_quorum import quorate_cluster
from test_report import EVENTS
from test_resync_order import packets, start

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


@pytest.mark.skipif(KERNEL == "uml-leaks", reason="that kernel has one CPU")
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
    # The first transaction after an attach follows a flush, and has FUA.
    assert ("", "F") in metadata_writes("", 1)
    assert re.search(r"block_bio_queue: \S+ FW\w* \d+ \+ 0 .*\n.*block_bio_queue: \S+ WF\w*M", node.sh(f"cat {EVENTS}/trace"))

    # The weakest method of any volume counts, whichever volume that is.
    node.sh("set -e; drbdmeta --force 1 v09 /dev/vdb internal create-md 1; drbdsetup new-minor r0 1 1; "
            "drbdsetup attach 1 /dev/vdb /dev/vdb internal")
    for minor in 0, 1:
        node.sh(f"drbdsetup disk-options {minor} --set-defaults --disk-flushes=no && "
                f"drbdsetup disk-options {1 - minor} --set-defaults --disk-drain=no")
        assert status(node)["write-ordering"] == "drain", minor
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
    node.sh("drbdsetup resize 0 --size=8M && drbdsetup resize 0 --size=8M --al-stripes=2 --al-stripe-size-kB=16 && "
            # Either option alone leaves the other value as it is.
            "drbdsetup resize 0 --size=8M --al-stripes=4 && drbdsetup resize 0 --size=8M --al-stripe-size-kB=64 && "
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
    start_fresh(resource)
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
    node.sh("dmesg | grep 'within 1.0 s x 1 (timeout x ko-count)'")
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


def test_socket_buffers(cluster):
    """Both sockets of a connection have the sizes from their start, and follow a change."""
    lab, resource = bring_up(cluster, 2, net={"sndbuf-size": "200k", "rcvbuf-size": "300k"})

    def sizes():
        return [(int(send) >> 10, int(receive) >> 10)
                for receive, send in re.findall(r"rb(\d+),t\d+,tb(\d+)", lab[0].sh("ss -tm state established"))]

    assert sizes() == [(200, 300)] * 2
    lab[0].sh("drbdsetup net-options r0 1 --sndbuf-size=500k --rcvbuf-size=400k")
    assert sizes() == [(500, 400)] * 2
    finish(lab, resource)


def test_peer_ack_options(cluster):
    """P_PEER_ACK is sent when a window of data has been written, or after a pause."""
    lab, resource = bring_up(cluster, 2, disk=FAST)
    skip_initial_sync(lab, resource)
    resource.primary(lab[0])

    def peer_acks(window, delay, load):
        lab[0].sh(f"drbdsetup resource-options r0 --peer-ack-window={window} --peer-ack-delay={delay}")
        capture = lab.net.capture(lab.directory / f"{window}-{delay}.pcap", (), 0)
        lab[0].sh(load)
        return sum(" P_PEER_ACK " in line for line in packets(capture))

    stream = "dd if=/dev/zero of=/dev/drbd0 bs=256k count=32 oflag=direct"
    assert peer_acks("100M", 10000, stream) <= 2
    assert peer_acks("1M", 10000, stream) >= 6
    # The last close sends one too.
    drops = "exec > /dev/drbd0; for n in 1 2 3 4 5 6; do dd if=/dev/zero bs=4k count=1 oflag=direct; sleep 0.3; done"
    assert peer_acks("100M", 10000, drops) <= 2
    assert peer_acks("100M", 1, drops) >= 3
    finish(lab, resource)


def test_batches_of_writes(cluster):
    """Of writes that are submitted together, max-epoch-size share a barrier. With tcp-cork they share TCP segments."""
    lab = cluster(2, engine="9", disks=DISKS)
    lab.parallel(lambda node: node.dm_create("lower", "/dev/vda"))
    # With a larger buffer, TCP would get all writes in one call.
    resource = start(lab, ((0, "/dev/mapper/lower"),), net={"sndbuf-size": "4k"})
    skip_initial_sync(lab, resource)
    node = lab[0]
    resource.primary(node)
    write(node)

    def batch(size, cork):
        """The number of writes in the largest epoch, and of frames in which a write ends."""
        node.sh(f"drbdsetup net-options r0 1 --max-epoch-size={size} --tcp-cork={cork}; dmsetup suspend lower")
        capture = lab.net.capture(lab.directory / f"{size}-{cork}.pcap", (), 0)
        writer = node.spawn(Fio(resource.device, 8 * 512, bs="512").command("--do_verify=0 --iodepth_batch_submit=8"))
        # A write that completes closes the epoch.
        node.wait_until("drbdsetup status r0 --statistics --verbose | grep upper-pending:8")
        node.sh("dmsetup resume lower")
        writer.check(120)
        lab[1].wait_until(f"grep -x 'not released: 0' {DEBUGFS}/connections/*/debug")
        seen = "\n".join(packets(capture))
        return max(map(int, re.findall(r"set_size=(\d+)", seen))), len(set(re.findall(r"(?m)^(\S+) .* P_DATA ", seen)))

    epoch, frames = batch(100, "no")
    assert epoch == 8 and frames > 5
    epoch, frames = batch(3, "yes")
    assert epoch == 3 and frames <= 5
    finish(lab, resource)


def test_discard_zeroes_if_aligned(cluster):
    """A peer passes a discard on only if its backing device is said to read as zeroes afterwards."""
    lab, resource = bring_up(cluster, 2, disk=FAST)
    skip_initial_sync(lab, resource)
    resource.primary(lab[0])
    lab[1].sh(f"echo 1 > {EVENTS}/events/block/block_bio_queue/enable")
    for trusted in "yes", "no":
        lab[1].sh(f"drbdsetup disk-options 0 --discard-zeroes-if-aligned={trusted}; echo > {EVENTS}/trace")
        lab[0].sh(f"blkdiscard -f -o 1M -l 1M {resource.device}")
        operation, = re.findall(r"block_bio_queue: \S+ (\w+) 2048 \+", lab[1].sh(f"cat {EVENTS}/trace"))
        assert ("D" in operation) == (trusted == "yes")
    finish(lab, resource)


def test_diskless_by_intention(cluster):
    """A minor can be a client from its start. A peer needs a bitmap slot unless it is configured without one."""
    node = alone(cluster)
    node.sh("drbdsetup new-minor r0 1 1 --diskless && drbdsetup new-minor r0 2 2")
    assert [device["client"] for device in status(node)["devices"][1:]] == [True, False]
    node.sh("set -e; drbdsetup del-minor 1; drbdsetup del-minor 2; for id in 1 2; do "
            "drbdsetup new-peer r0 $id --_name=p$id; drbdsetup new-path r0 $id 127.0.0.1:7100 127.0.1.$id:7101; done; "
            "drbdsetup connect r0 1")
    connect = "drbdsetup peer-device-options r0 2 0 --bitmap=%s && drbdsetup connect r0 2"
    assert "has none for node id 2" in node.run(connect % "yes").err
    node.sh(connect % "no")
    node.sh("drbdsetup down r0")


def test_peer_tiebreaker(cluster):
    """Two nodes with a disk lose each other. Only the one that lets the diskless node break the tie keeps quorum."""
    lab, resource, diskful = quorate_cluster(cluster, diskless=(2,))
    for node, allowed in zip(diskful, (1, 0)):
        drbd2(node, ("peer-device-set", {"resource-name": "r0", "peer-node-id": 2, "volume": 0}, "peer-device-conf",
                     {"peer-tiebreaker": allowed}))
    lab.cut(0, 1)
    lab.parallel(lambda node: node.sh(f"drbdsetup disconnect r0 {1 - node.number} --force"), diskful)
    assert [status(node)["devices"][0]["quorum"] for node in diskful] == [True, False]
    lab.heal(0, 1)
    finish(lab, resource)


@pytest.mark.parametrize("without", [0, 1])
def test_resync_without_replication(cluster, without):
    """A write ahead of the resync reaches the SyncTarget at once, or is left to the resync."""
    lab, resource = bring_up(cluster, 2, disk={"c-plan-ahead": "0", "resync-rate": "40k"})
    source, target = lab
    lab.all("drbdadm disconnect r0")
    drbd2(target, ("peer-device-set", {"resource-name": "r0", "peer-node-id": 0, "volume": 0}, "peer-device-conf",
                   {"resync-without-replication": without}))
    resource.primary(source, force=True)
    for node in lab:
        resource.reconnect(node)
    source.wait_until("drbdsetup status r0 | grep replication:SyncSource")
    source.sh(f"echo new | dd of={resource.device} bs=4k seek={11 * MIB // 4096} conv=sync oflag=direct")
    assert target.disks[0].path.read_bytes()[11 * MIB:].startswith(b"new") == (not without)
    target.sh("drbdsetup peer-device-options r0 0 0 --resync-rate=100M")
    in_sync(lab, resource)
    resource.secondary(source)
    assert_identical(resource)
    finish(lab, resource)


@pytest.mark.parametrize("late", [False, True], ids=["ready", "late"])
@pytest.mark.parametrize("common, small, large", [
    pytest.param("--c-fill-target=6M", "--c-max-rate=250k", "--c-max-rate=100M", id="max-rate"),
    pytest.param("", "--c-fill-target=1M", "--c-fill-target=6M", id="fill-target"),
    pytest.param("--c-fill-target=0", "--c-delay-target=1", "--c-delay-target=100", id="delay-target")])
def test_resync_controller(cluster, common, small, large, late):
    """Two volumes resync from disks that hang, except for one MiB. The one with the larger value asks for more.

    The controller needs that one answer to estimate a rate. It is not the first one, so that something is always in
    flight: otherwise the next turn would come early, and the estimate would depend on how early. A source that is
    late, because of its handler, cancels the first requests; that says nothing about the rate.
    """
    lab = cluster(2, engine="9", disks=DISKS)
    source, target = lab
    backing = {"small": "/dev/vda", "large": "/dev/vdb"}
    lab.parallel(lambda node: [node.dm_create(*each) for each in backing.items()])
    resource = start(lab, [(minor, f"/dev/mapper/{name}") for minor, name in enumerate(backing)],
                     disk={"c-plan-ahead": "1", "resync-rate": "20M", "c-min-rate": "0"},
                     handlers={"before-resync-source": '"sleep 2"'} if late else {})
    for volume, (name, disk) in enumerate(backing.items()):
        target.sh(f"drbdsetup peer-device-options r0 0 {volume} {common} {(small, large)[volume]}")
        source.sh(f"dmsetup load {name} && dmsetup resume {name}", stdin=(
            f"0 2048 delay {disk} 0 600000 {disk} 0 0\n2048 2048 linear {disk} 2048\n"
            f"4096 {DISKS[volume] // 512 - 4096} delay {disk} 4096 600000 {disk} 4096 0\n").encode())
    resource.primary(source, force=True)
    requested = ("awk '/^target.*reply/ { n += $3 } END { print n * 512 }' "
                 f"{DEBUGFS}/connections/{source.name}/%d/resync_requests")
    target.wait_until(f"[ $({requested % 1}) -ge {5 * MIB} ]")
    assert int(target.wait_until(f"{requested % 0} | grep -vx 0")) < 4 * MIB
    for each in backing.items():
        source.dm_behave(*each)
    finish(lab, resource)
