"""Between two ordinary situations: no volume yet, one survivor, a killed writer, a disk that fails some of its work."""

from test_control_plane import DISKS, NET, bring_up, established, finish, skip_initial_sync, start_fresh, view, wait_view
from test_data_plane import FAST, assert_identical, in_sync
from test_resize import SMALL, lower, size

from drbdlab import MIB, Resource
from drbdlab.workload import Fio


def test_volumes_come_later(cluster):
    """Nodes connect without a volume; then one gets it, with a disk, and later the other one."""
    lab = cluster(2, engine="9", disks=DISKS)
    resource = Resource(lab, options={"options": {"auto-promote": "no"}, "net": NET, "disk": FAST})
    resource.install()
    resource.create_md()
    for node in lab:
        node.sh("drbdadm new-resource r0 && drbdadm new-peer r0 && drbdadm new-path r0 && drbdadm connect r0")
    for node, peer in (lab.nodes, reversed(lab.nodes)):
        wait_view(resource, node, lambda seen, name=peer.name: seen[2][name][0] == "Connected", "does not connect")
    lab[0].sh("drbdadm new-minor r0 && drbdadm attach r0")
    resource.primary(lab[0], force=True)
    data = Fio(resource.device, 2 * MIB)
    data.write(lab[0])
    lab[1].sh("drbdadm new-minor r0")
    established(resource, resource.members)
    assert size(lab[1]) == size(lab[0]) > 0, "the size is not known without a disk"
    lab[1].sh("drbdadm attach r0")
    in_sync(lab, resource)
    resource.secondary(lab[0])
    assert_identical(resource)
    for node in lab:
        log = node.sh("dmesg")
        assert "conn( Connected ->" not in log, "the connection was lost on the way"
    finish(lab, resource)


def test_volume_comes_back_with_two_primaries(cluster):
    """A node deletes a volume and creates it again. It does not wait for the acks that its old one got."""
    lab, resource = bring_up(cluster, 2, net={"allow-two-primaries": "yes"})
    skip_initial_sync(lab, resource)
    resource.primary(lab[0])
    write = f"dd if=/dev/urandom of={resource.device} bs=4k count=4 oflag=direct"
    lab[0].sh(write)
    lab[1].sh("drbdsetup detach 0 && drbdsetup del-minor 0 && drbdadm new-minor r0 && drbdadm attach r0")
    in_sync(lab, resource)
    lab[0].sh(write)
    assert "conn( Connected ->" not in lab[1].sh("dmesg")
    resource.secondary(lab[0])
    finish(lab, resource)


def test_lone_survivor(cluster):
    """The Primary dies, and the only other node need not wait for anybody to have good data."""
    lab, resource = bring_up(cluster, nodes=2, net={"ping-int": "3", "ping-timeout": "30"}, disk=FAST)
    skip_initial_sync(lab, resource)
    resource.primary(lab[0])
    data = Fio(resource.device, 2 * MIB)
    data.write(lab[0])
    lab[0].kill()
    wait_view(resource, lab[1], lambda seen: seen[2][lab[0].name][0] == "Connecting", "does not miss the Primary")
    wait_view(resource, lab[1], lambda seen: seen[1] == ["UpToDate"], "has no good data", timeout=120)
    lab[1].sh("drbdsetup events2 --now r0 | grep may_promote:yes")
    resource.primary(lab[1])
    data.verify(lab[1])
    resource.secondary(lab[1])
    lab[0].start()
    resource.install([lab[0]])
    resource.up([lab[0]])
    in_sync(lab, resource)
    assert_identical(resource)
    finish(lab, resource)


def test_writer_is_killed(cluster):
    """Who was Primary for a process that is gone is not Primary any more, however that ended."""
    lab, resource = bring_up(cluster, nodes=2, options={"auto-promote": "yes"}, disk=FAST)
    skip_initial_sync(lab, resource)
    for signal in ("TERM", "KILL"):
        for node in lab:
            # Its input does not end: however late we look, it has the device open.
            writer = node.spawn("{ head -c 6M /dev/zero; while echo; do sleep 0.2; done; } | "
                                f"dd of={resource.device} bs=64k iflag=fullblock oflag=direct")
            wait_view(resource, node, lambda seen: seen[0] == "Primary", "is not promoted")
            node.sh(f"while pkill -{signal} -x dd; do sleep 0.1; done")
            writer.done.wait(60)
            wait_view(resource, node, lambda seen: seen[0] == "Secondary", "stays Primary", timeout=60)
    assert_identical(resource)
    finish(lab, resource)


def with_own_metadata(cluster, **disk):
    """Two nodes whose metadata are on another disk than the data, /dev/mapper/data."""
    lab = cluster(2, engine="9", disks=DISKS)
    lab.parallel(lambda node: node.dm_create("data", "/dev/vda"))
    resource = Resource(lab, volumes=((0, "/dev/mapper/data", "/dev/vdb"),),
                        options={"options": {"auto-promote": "no"}, "net": NET, "disk": {**FAST, **disk}})
    start_fresh(resource)
    skip_initial_sync(lab, resource)
    resource.primary(lab[0])
    return lab, resource


def test_write_errors_are_passed_on(cluster):
    """What the own disk did not take is read from the peer, and is there after the next resync."""
    lab, resource = with_own_metadata(cluster, **{"on-io-error": "pass_on"})
    before, after = Fio(resource.device, MIB, seed=1), Fio(resource.device, MIB, seed=2)
    before.write(lab[0])
    lab[0].dm_behave("data", "/dev/vda", "error")
    after.write(lab[0])
    wait_view(resource, lab[0], lambda seen: seen[1] == ["Inconsistent"], "has a good disk")
    lab[0].dm_behave("data", "/dev/vda")
    after.verify(lab[0])
    lab[0].sh("drbdadm disconnect r0 --force")
    lab[0].sh("drbdadm connect r0")
    in_sync(lab, resource)
    after.verify(lab[0])
    resource.secondary(lab[0])
    assert_identical(resource)
    finish(lab, resource)


def test_detach_is_forced_later(cluster):
    """A disk hangs while it is being detached: the administrator can still do without it."""
    lab, resource = with_own_metadata(cluster)
    data = Fio(resource.device, MIB)
    data.write(lab[0])
    lab[0].sh("dmsetup suspend --nolockfs data")
    writing = Fio(resource.device, MIB, seed=2).spawn(lab[0])
    lab[0].wait_until("drbdsetup status r0 --json | grep -q 'upper-pending.: 8,'")     # as many as fio keeps in flight
    detach = lab[0].spawn("drbdadm detach r0")
    wait_view(resource, lab[0], lambda seen: seen[1] != ["UpToDate"], "keeps the disk")
    assert not writing.done.wait(2), "written without a disk"
    lab[0].sh("pkill -x drbdsetup")      # the administrator gives up
    detach.wait(60)
    lab[0].sh("drbdadm detach --force r0")
    assert writing.done.wait(120) and not writing.rc, writing.err
    lab[0].sh("dmsetup resume data")
    wait_view(resource, lab[0], lambda seen: seen[1] == ["Diskless"], "does not let the disk go")
    lab[0].sh("drbdadm attach r0")
    in_sync(lab, resource)
    resource.secondary(lab[0])
    assert_identical(resource)
    finish(lab, resource)


def test_growth_fails(cluster):
    """The new end of a disk cannot be written: the metadata stay where they were, with all that they say."""
    lab = cluster(2, engine="9", disks=(600 * MIB,), capture=False)
    node = lab[0]
    lower(node, SMALL, create=True)
    resource = Resource(lab, volumes=((0, "/dev/mapper/lower"),),
                        options={"options": {"auto-promote": "no"}, "net": NET, "disk": FAST})
    resource.install([node])
    # the bitmap of many peers grows fast
    node.sh("drbdadm -- --force --max-peers=31 create-md r0")
    resource.up([node])
    resource.primary(node, force=True)
    data = Fio(resource.device, 2 * MIB)
    data.write(node)
    small, new = SMALL * 2048, 500 * 2048
    node.sh(f"printf '0 {small} linear /dev/vda 0\\n{small} {new - small} error\\n' | dmsetup load lower; "
            "dmsetup resume lower")
    assert node.run("drbdadm resize r0").rc
    wait_view(resource, node, lambda seen: seen[1] == ["Diskless"], "keeps the failed disk")
    resource.down([node])
    lower(node, SMALL)
    resource.up([node])
    assert view(resource, node)[1] == ["UpToDate"]
    assert size(node) == SMALL
    resource.primary(node)
    data.verify(node)
    resource.secondary(node)
    resource.down([node])
    node.sh("modprobe -r drbd")


def test_module_goes_right_after_down(cluster):
    """Nothing that is freed late keeps the module in use, or is left behind by it."""
    node, = cluster(1, engine="9", disks=DISKS)
    node.sh("set -e; for i in $(seq 20); do modprobe drbd; drbdsetup new-resource r 0; "
            "drbdsetup new-minor r 0 0; drbdsetup down r; rmmod drbd; done")
