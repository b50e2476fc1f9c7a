"""Changes of the configuration that operators and LINSTOR make while a resource is in use."""

import re

import pytest
from conftest import DISKS
from test_control_plane import NET, disks, established, finish, generations, long, start_fresh, wait_view
from test_data_plane import FAST, in_sync
from test_diskless import connect, progress
from test_diskless import isolate as disconnect_all
from test_full_activity_log import losses
from test_provisioning import DAY0, received
from test_queue_limits import LOOP, LOWER
from test_quorum import FORCE, has_quorum, isolate, rejoin, start_writer
from test_resize import lower, size
from test_size_agreement import SMALL

from drbdlab import Resource

ONE, TWO = ((0, "/dev/vda"),), ((0, "/dev/vda"), (1, "/dev/vdb"))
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


def get(node, blocks=1, minor=0):
    """The lines in the first blocks."""
    return node.sh(f"dd if=/dev/drbd{minor} bs=4k count={blocks} iflag=direct status=none | tr -d '\\0'", 60).split()


def remove(resource, node):
    """The node leaves the resource for good."""
    resource.down([node])
    resource.members.remove(node)
    adjust(resource)
    for other in diskful(resource):
        other.sh(f"drbdsetup forget-peer r0 {node.number}")


def add(resource, node, flags="::::1:1"):
    """A new replica from day 0."""
    provision(node, flags=flags)
    resource.members.append(node)
    adjust(resource)
    at_rest(resource)


def hold(node, mode="<"):
    """A process that keeps the first volume open."""
    holder = node.spawn(f"exec sleep 3000 9{mode}/dev/drbd0")
    node.wait_until("grep -q . /sys/kernel/debug/drbd/resources/r0/volumes/0/openers")
    return holder


def release(holder):
    """End what hold() has started."""
    holder.kill(9)
    holder.done.wait(60)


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


@long
@pytest.mark.parametrize("flags", ["::::1:1", ""], ids=["up-to-date", "inconsistent"])
def test_day0_replica_moves(cluster, flags):
    """A replica moves to a node that was never configured, and back to the forgotten node id."""
    lab, resource = start(cluster, 3, members=(1, 2), options=LINSTOR)
    resource.primary(lab[2])
    put(lab[2], "one")
    add(resource, lab[0], flags)
    amounts = [received(resource, lab[0])]
    remove(resource, lab[1])
    put(lab[2], "two", 1)
    add(resource, lab[1], flags)
    amounts.append(received(resource, lab[1]))
    assert get(lab[2], 2) == ["one", "two"]
    assert max(amounts) <= 16, amounts
    finish(lab, resource)


@long
def test_day0_is_passed_on(cluster):
    """A node that got the data by a resync is the only source of the next new replica."""
    lab, resource = start(cluster, 4, members=(2, 3))
    put(lab[3], "one")
    add(resource, lab[1])
    for node in lab[3], lab[2]:
        resource.down([node])
        resource.members.remove(node)
    add(resource, lab[0])
    assert get(lab[0]) == ["one"]
    assert received(resource, lab[0]) == 4
    finish(lab, resource)


@long
@pytest.mark.parametrize("writer", [0, 2], ids=["diskful", "diskless"])
def test_day0_volume_is_added(cluster, writer):
    """A Primary gets a second volume. A replica that is made anew gets what was written to both."""
    lab, resource = start(cluster, 3, [2], options=LINSTOR)
    resource.primary(lab[writer])
    put(lab[writer], "one")
    resource.volumes.append((*TWO[1], "internal"))
    lab.parallel(lambda node: provision(node, TWO[1:]), diskful(resource))
    adjust(resource, lab.nodes[::-1])
    at_rest(resource)
    put(lab[writer], "two", minor=1)
    resource.secondary(lab[writer])
    resource.down([lab[1]])
    provision(lab[1], TWO)
    resource.up([lab[1]])
    at_rest(resource)
    assert get(lab[1]) + get(lab[1], minor=1) == ["one", "two"]
    assert received(resource, lab[1]) == 8
    finish(lab, resource)


@long
def test_day0_disk_is_toggled(cluster):
    """A Primary gives up its disk, writes, and gets a new one."""
    lab, resource = start(cluster, 3, options=LINSTOR)
    node = lab[1]
    resource.primary(node)
    put(node, "one")
    resource.diskless.append(node)
    adjust(resource, [node, lab[0], lab[2]])
    put(node, "two", 1)
    at_rest(resource)
    resource.diskless.clear()
    provision(node)
    adjust(resource, [lab[0], lab[2], node])
    at_rest(resource)
    assert get(node, 2) == ["one", "two"]
    assert received(resource, node) <= 16
    finish(lab, resource)


@long
@pytest.mark.parametrize("swapped", [0, 1], ids=["secondary", "primary"])
def test_day0_disk_is_swapped(cluster, swapped):
    """A disk is detached, made anew and attached, while a write has marked only a part of what it lacks."""
    lab, resource = start(cluster, 2)
    resource.primary(lab[1])
    put(lab[1], "one")
    lab[swapped].sh("drbdadm detach r0")
    put(lab[1], "two", 1)
    provision(lab[swapped])
    lab[swapped].sh("drbdadm attach r0")
    at_rest(resource)
    assert get(lab[1], 2) == ["one", "two"]
    finish(lab, resource)


@long
def test_day0_disk_meets_the_client_first(cluster):
    """A diskless Primary does not read from an empty disk that calls itself UpToDate."""
    lab, resource = start(cluster, 3, [1])
    new, client, good = lab
    resource.primary(client)
    put(client, "one")
    disconnect_all(resource, new)
    resource.down([new])
    provision(new)
    resource.up([new])
    client.sh("drbdadm connect r0:node0")
    established(resource, [new, client], [new, client])
    assert [get(client) for _ in range(4)] == [["one"]] * 4
    put(client, "two", 1)
    good.sh("drbdadm connect r0:node0")
    at_rest(resource)
    assert get(client, 2) == ["one", "two"]
    resource.secondary(client)
    finish(lab, resource)


@long
def test_snapshot_is_restored(cluster):
    """Snapshots are taken under suspend-io. All nodes go back to them, and one gets an empty disk."""
    lab, resource = start(cluster, 3, options=LINSTOR)
    resource.primary(lab[1])
    put(lab[1], "one")
    lab.all("drbdadm suspend-io r0", 60)
    lab.all("dd if=/dev/vda of=/dev/vdb bs=1M iflag=direct oflag=direct")
    lab.all("drbdadm resume-io r0", 60)
    put(lab[1], "two")
    resource.down()
    lab.all("dd if=/dev/vdb of=/dev/vda bs=1M iflag=direct oflag=direct")
    provision(lab[0], flags="")
    resource.up()
    at_rest(resource)
    assert get(lab[0]) == ["one"]
    finish(lab, resource)


@long
def test_live_migration_between_clients(cluster):
    """A second diskless node comes, is Primary beside the first one for a while, and the first one goes."""
    lab, resource = start(cluster, 4, [0, 3], members=(1, 2, 3), options=LINSTOR)
    resource.primary(lab[3])
    put(lab[3], "one")
    resource.members.append(lab[0])
    resource.options["net"]["allow-two-primaries"] = "yes"
    adjust(resource)
    at_rest(resource)
    resource.primary(lab[0])
    put(lab[3], "two", 1)
    put(lab[0], "three", 2)
    del resource.options["net"]["allow-two-primaries"]
    remove(resource, lab[3])
    put(lab[0], "four", 3)
    at_rest(resource)
    assert get(lab[0], 4) == ["one", "two", "three", "four"]
    resource.secondary(lab[0])
    finish(lab, resource)


@long
def test_rolling_restart_below_a_client(cluster):
    """No write of a diskless Primary fails while its two servers restart in turn."""
    lab, resource = start(cluster, 3, [1], volumes=TWO, options=LINSTOR)
    writer = start_writer(resource, lab[1])
    for node in lab[0], lab[2], lab[0]:
        resource.down([node])
        progress(writer, lab[1])
        resource.up([node])
        established(resource, lab)
        in_sync(lab, resource, diskful(resource))
    progress(writer, lab[1])
    writer.stop()
    writer.check(lab[1])
    at_rest(resource)
    finish(lab, resource)


@long
def test_two_generations_in_one_of_two_volumes(cluster):
    """A restarted diskless node meets the disk first whose second volume is old."""
    lab, resource = start(cluster, 3, [2], volumes=TWO)
    new, old, client = lab
    put(client, "old", minor=1)
    disconnect_all(resource, old)
    put(client, "new", minor=1)
    disconnect_all(resource, new)
    resource.down([client])
    resource.up([client])
    disconnect_all(resource, client)
    connect(resource, client, old)
    connect(resource, client, new)
    wait_view(resource, old, lambda seen: seen[1][1] == "Outdated", "is not outdated")
    assert [get(client, minor=1) for _ in range(4)] == [["new"]] * 4
    put(client, "more")
    connect(resource, old, new)
    at_rest(resource)
    finish(lab, resource)


@long
@pytest.mark.parametrize("diskless", [(), (1,), (2,)], ids=["disks", "client", "tiebreaker"])
def test_forced_demotion_with_two_volumes(cluster, diskless):
    """With auto-promote; the new Primary writes only to the other volume, and is Secondary again by then."""
    lab, resource = start(cluster, 3, diskless, volumes=TWO, options={"quorum": "majority", **FORCE},
                          net={"rr-conflict": "retry-connect"})
    writer = start_writer(resource, lab[1])
    others = isolate(lab, resource, lab[1])
    lab[0].wait_until("drbdadm primary r0")
    put(lab[0], "new", minor=1)
    resource.secondary(lab[0])
    rejoin(lab, resource, lab[1], others)
    wait_view(resource, lab[1], lambda seen: seen[0] == "Secondary", "is not demoted")
    writer.command.wait(60)
    at_rest(resource)
    writer.check(lab[1])
    assert get(lab[1], minor=1) == ["new"]
    finish(lab, resource)


@long
def test_one_uuid_with_auto_promote(cluster):
    """A diskless node opens and writes three times while another one is away."""
    lab, resource = start(cluster, 4, [0, 1], options=LINSTOR)
    put(lab[0], "one")
    resource.down([lab[0]])
    seen = set()
    for _ in range(3):
        put(lab[1], "two")
        seen.update(generations(resource, lab[2]))
    assert len(seen) == 1
    resource.up([lab[0]])
    at_rest(resource)
    assert get(lab[0]) == ["two"]
    finish(lab, resource)


@long
def test_fence_peer_gets_the_mask(cluster):
    """With 20 attached volumes, UP_TO_DATE_NODES has the right value."""
    lab = cluster(2, engine="9", disks=DISKS)
    lab.all(f"truncate -s 40M /tmp/all && losetup {LOOP} /tmp/all && for n in $(seq 0 19); do "
            f"echo 0 4096 linear {LOOP} $((n * 4096)) | dmsetup create v$n || exit; done")
    resource = Resource(lab, volumes=[(n, f"/dev/mapper/v{n}") for n in range(20)], options={
        "net": {**NET, "fencing": "resource-only"}, "disk": FAST,
        "handlers": {"fence-peer": '"printenv UP_TO_DATE_NODES > /tmp/mask; exit 4"'}})
    start_fresh(resource)
    lab[1].sh("for n in $(seq 0 19); do drbdsetup new-current-uuid --clear-bitmap $n || exit; done")
    in_sync(lab, resource)
    resource.primary(lab[1])
    lab[0].sh("drbdsetup disconnect r0 1 --force")
    assert int(lab[1].wait_until("grep . /tmp/mask"), 16) == 2
    finish(lab, resource)


@long
@pytest.mark.parametrize("early", [False, True], ids=["connected", "alone"])
def test_day0_forced_promotion(cluster, early):
    """Day-0 disks are Inconsistent until a forced promotion. That, and a later replica, take no full resync."""
    lab = cluster(3, engine="9", disks=DISKS)
    resource = Resource(lab, nodes=lab.nodes[1:], options={"net": NET, "disk": THIN})
    resource.install()
    lab.parallel(lambda node: provision(node, flags=""), resource.members)
    resource.up([lab[2]])
    if not early:
        resource.up([lab[1]])
        established(resource, resource.members)
    lab[2].sh("drbdsetup primary --force r0 && drbdsetup secondary r0")
    if early:
        resource.up([lab[1]])
    at_rest(resource)
    put(lab[1], "one")
    add(resource, lab[0], "")
    assert get(lab[0]) == ["one"]
    for node in lab:
        assert max(map(int, re.findall(r"will sync (\d+) KB", node.sh("dmesg"))), default=0) <= 4
    finish(lab, resource)


@long
def test_refused_down_with_quorum(cluster):
    """The last disk is refused its down by a diskless reader. It stays UpToDate, and serves that reader."""
    lab, resource = start(cluster, 3, [1, 2], options=LINSTOR)
    put(lab[2], "one")
    holder = hold(lab[2])
    assert lab[0].run("drbdsetup down r0", 60).rc
    at_rest(resource)
    assert get(lab[2]) == ["one"]
    release(holder)
    finish(lab, resource)


@long
@pytest.mark.parametrize("client", [0, 2])
def test_refused_down_of_a_sync_source(cluster, client):
    """A diskless Primary needs the only good disk, which is a sync source."""
    lab, resource = start(cluster, 3, [client], options=LINSTOR)
    target, source, client = lab[2 - client], lab[1], lab[client]
    writer = start_writer(resource, client)
    target.sh("drbdadm pause-sync r0 && drbdadm invalidate r0")
    disks(resource, target, "Inconsistent")
    progress(writer, client)
    assert source.run("drbdsetup down r0", 60).rc
    progress(writer, client)
    assert not losses(target)
    target.sh("drbdadm resume-sync r0")
    writer.stop()
    at_rest(resource)
    finish(lab, resource)


@long
def test_volumes_come_and_go(cluster):
    """The last volume is deleted on connected nodes, and a new and smaller one gets its number."""
    lab, resource = start(cluster, 3, [0], options=LINSTOR)
    put(lab[0], "one")
    for node in lab[1], lab[0], lab[2]:
        node.sh("drbdsetup detach 0; drbdsetup del-minor 0", 60)
    lab[1].sh("drbdsetup primary r0")
    wait_view(resource, lab[0], lambda seen: seen[2]["node1"][1] == "Primary", "misses the role")
    lab[1].sh("drbdsetup secondary r0")
    resource.volumes = [(0, LOWER, "internal")]
    for node in diskful(resource):
        lower(node, SMALL, create=True)
        provision(node, ((0, LOWER),))
    adjust(resource)
    at_rest(resource)
    assert [size(node) for node in lab] == [SMALL] * 3
    put(lab[0], "two")
    finish(lab, resource)


@long
def test_tiebreaker_becomes_a_replica(cluster):
    """Below a writing Primary, the tiebreaker gets a disk and a replica becomes the tiebreaker."""
    lab, resource = start(cluster, 3, [0], options=LINSTOR)
    writer = start_writer(resource, lab[1])
    provision(lab[0], flags="")
    resource.diskless.clear()
    adjust(resource, lab.nodes[::-1])
    in_sync(lab, resource)
    resource.diskless.append(lab[2])
    adjust(resource, lab.nodes[::-1])
    progress(writer, lab[1])
    isolate(lab, resource, lab[0])
    progress(writer, lab[1])
    rejoin(lab, resource, lab[0], lab.nodes[1:])
    writer.stop()
    at_rest(resource)
    finish(lab, resource)


@pytest.mark.parametrize("between", ["write", "restart"])
def test_forgotten_node_stays_forgotten(cluster, between):
    """The disks forget a removed replica one after the other, with an exchange of UUIDs in between."""
    lab, resource = start(cluster, 4, [2], options=LINSTOR)
    resource.down([lab[3]])
    resource.members.remove(lab[3])
    adjust(resource)
    lab[1].sh("drbdsetup forget-peer r0 3")
    if between == "write":
        put(lab[0], "one")
    else:
        resource.down([lab[0]])
        resource.up([lab[0]])
    at_rest(resource)
    lab[0].sh("drbdsetup forget-peer r0 3")
    at_rest(resource)
    resource.primary(lab[1])
    lab.cut(0, 1)
    lab.cut(0, 2)   # or it gets Outdated through the tiebreaker, and has no vote
    lab[2].sh("drbdsetup disconnect r0 0 --force")
    lab.parallel(lambda node: node.sh(f"drbdsetup disconnect r0 {1 - node.number} --force"), diskful(resource))
    assert has_quorum(resource, lab[1]), lab[1].sh("drbdadm dump-md r0/0 --force | grep -A4 '^peer.3]'")
    finish(lab, resource)


# Options that the driver rounds, and options that it takes from its peers
UNUSUAL = {
    "rounded": {"disk": {"al-extents": "65534", "rs-discard-granularity": "5000", "disk-barrier": "yes"},
                "net": {"sndbuf-size": "12345", "max-buffers": "33"}, "options": {"cpu-mask": "f0000"}},
    "adopted": {"net": {"verify-alg": "crc32c", "csums-alg": "crc32c", "data-integrity-alg": "crc32c",
                        "after-sb-0pri": "discard-zero-changes", "allow-two-primaries": "yes"}},
}


@pytest.mark.parametrize("kind", UNUSUAL)
def test_adjust_has_nothing_left_to_do(cluster, kind):
    """Options are shown as they were given, after a change and after a restart."""
    lab, resource = start(cluster, 3, diskless=(2,), options=dict(LINSTOR))
    for section, options in UNUSUAL[kind].items():
        resource.options[section] = {**resource.options[section], **options}
    for restart in (False, True):
        if restart:
            resource.down()
        adjust(resource)
        at_rest(resource)
        assert [node.sh("drbdadm -d adjust r0").strip() for node in lab] == [""] * 3
    finish(lab, resource)
