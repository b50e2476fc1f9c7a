"""The lab itself: what the other scenarios stand on must be able to fail, too."""

import pathlib
import re
import shutil
import subprocess
import sys

import pytest

from conftest import DISKS, KERNEL

from drbdlab import MIB, Cluster, MachineError, Pool, Resource, Splat
from drbdlab.capture import BadCapture, check_capture
from drbdlab.image import is_uml
from drbdlab.net import Net
from drbdlab.splat import find_malformed, find_splats

TRACES = pathlib.Path(__file__).resolve().parent / "traces"


def reaches(node, address, seconds=8):
    """Whether an address answers: nobody listens there, so the answer is a refusal."""
    return "refused" in node.run(f"timeout {seconds} bash -c 'exec 3<>/dev/tcp/{address}/7'").err


@pytest.mark.parametrize("line", [
    "[   12.3] WARNING: CPU: 1 PID: 77 at drivers/block/drbd/drbd_req.c:100 f+0x1/0x2 [drbd]",
    "[   12.3] WARNING: drivers/block/drbd/drbd_req.c:100 at f+0x1/0x2, CPU#1: sh/77",
    "[   12.3] BUG: KASAN: slab-use-after-free in drbd_req_destroy+0x1/0x2 [drbd]",
    "[   12.3] WARNING: possible circular locking dependency detected",
    "[   12.3] BUG: sleeping function called from invalid context at mm/slab.h:1",
    "[   12.3] INFO: task drbd_w_r0:99 blocked for more than 240 seconds.",
    "[   12.3] UBSAN: shift-out-of-bounds in lib/x.c:1:2",
    "[   12.3] refcount_t: underflow; use-after-free.",
    "[   12.3] Kernel panic - not syncing: Fatal exception",
    "[   12.3] list_add corruption. next->prev should be prev",
    "[   12.3] rcu: INFO: rcu_preempt detected stalls on CPUs/tasks:",
])
def test_splats_are_seen(line):
    """Each checker's first line counts, with the lines around it."""
    log = f"[ 1.0] drbd: initialized\n{line}\n[ 12.4] after\n[ 13.0] more"
    found = list(find_splats(log))
    assert len(found) == 1 and line in found[0] and "after" in found[0]


def test_normal_lines_are_no_splats():
    """What a healthy kernel and a healthy DRBD say."""
    assert not list(find_splats(
        "[ 1.0] drbd: initialized. Version: 8.4.11 (api:1/proto:86-101)\n"
        "[ 2.0] drbd r0: conn( BrokenPipe -> Unconnected )\n"
        "[ 2.1] block drbd0: helper command: /sbin/drbdadm before-resync-target minor-0\n"
        "[ 2.2] kmemleak: Kernel memory leak detector initialized (mem pool available: 1)\n"))


def test_driver_lines_are_judged():
    """Trailing blanks and other prefixes than the four are found; other subsystems and torn lines are left alone."""
    good = ["drbd: initialized. ", "drbd0: detected capacity change", "drbd r0: a", "drbd /unregistered/r0/0 drbd1 n: a b",
            "drbd r0 node1: peer( Unknown -> Primary ) [remote]", "drbd r0/1[    0.000000] Linux version "]
    bad = ["drbd r0: role( Secondary -> Primary ) ", "drbd r0: volume 0, peer 1: done", "drbd r0/0: a", "drbd r0 a b: c"]
    assert list(find_malformed("".join(f"[   1.50] {line}\r\n" for line in good + bad) + "[ 2.0] drbd r")) == bad


def test_captures_are_judged(tmp_path):
    """A recorded conversation passes; the same with a few bytes changed does not."""
    good = TRACES / "v84-connect-auth-skip-initial-sync-primary.pcap"
    check_capture(good)
    with pytest.raises(BadCapture):
        check_capture(good, dropped=1)
    data = bytearray(good.read_bytes())
    # every packet of protocol 101 starts with this magic; an unknown command and a wrong length follow
    places = [m.start() for m in re.finditer(b"\x86\x20\xec\x20", data)]
    assert len(places) > 5
    data[places[3] + 6:places[3] + 8] = b"\x77\x77"
    bad = tmp_path / "bad.pcap"
    bad.write_bytes(data)
    with pytest.raises(BadCapture):
        check_capture(bad)


def test_captures_have_the_last_packets(tmp_path):
    """What passed right before the end is in the file: else a conversation would seem to be cut off."""
    net = Net()
    try:
        wire = net.add_wire(0, 0)
        capture = net.capture(tmp_path / "last.pcap", expression="ether proto 0x88b5")
        frame = bytes.fromhex("ffffffffffff 525400770000 88b5") + b"the last words".ljust(46)
        subprocess.run(net.argv(sys.executable, "-c", "import socket; s = socket.socket(socket.AF_PACKET, socket.SOCK_RAW); "
                                f"s.bind(({wire!r}, 0)); [s.send({frame!r}) for _ in range(20)]"), check=True)
        assert capture.stop().read_bytes().count(frame) == 20
    finally:
        net.close()


def test_a_machine_does_not_receive_its_own_frames(cluster):
    """Otherwise a Primary would also pay for receiving all that it replicates."""
    lab = cluster(2, capture=False)
    received = "cat /sys/class/net/eth0/statistics/rx_bytes"
    assert reaches(lab[0], lab.address(1))
    before = [int(out) for out in lab.all(received)]
    lab[0].sh(f"for i in {{1..40}}; do head -c 1024 /dev/zero > /dev/udp/{lab.address(1)}/9; done")
    lab[1].wait_until(f"[ $({received}) -ge {before[1] + 40 * 1024} ]")
    assert int(lab[0].sh(received)) - before[0] < 20 * 1024


@pytest.mark.long
def test_machines_links_and_disks(cluster):
    """Three nodes, two networks: cut, shape, pause, kill, reboot, disk faults."""
    lab = cluster(3, disks=(16 * MIB,), nics=2, start=False,
                  capture=False)
    lab.start()
    one, two, three = lab
    assert [o.strip() for o in lab.all("hostname")] == ["node0", "node1", "node2"]

    failed = one.run("echo to-out; echo to-err >&2; exit 7")
    assert (failed.rc, failed.out, failed.err) == (7, "to-out\n", "to-err\n")
    assert one.run("cat", stdin=b"x" * 300000).out == "x" * 300000
    slow = [node.spawn("sleep 2; cat /proc/uptime") for node in lab]
    assert two.sh("echo meanwhile") == "meanwhile\n"
    assert all(float(c.check().out.split()[0]) > 2 for c in slow)

    for nic in (0, 1):
        for family in (4, 6):
            assert reaches(one, lab.address(1, nic, family))
    lab.cut(0, 1, nic=0)
    assert not reaches(one, lab.address(1, 0)) and not reaches(two, lab.address(0, 0, 6))
    assert reaches(one, lab.address(1, 1)) and reaches(one, lab.address(2, 0))
    lab.cut(0, 1)
    assert not reaches(one, lab.address(1, 1))
    lab.heal(0, 1)
    assert reaches(one, lab.address(1, 0)) and reaches(two, lab.address(0, 1))

    lab.shape(0, 1, loss_percent=100)
    assert not reaches(one, lab.address(1, 0)) and reaches(one, lab.address(2, 0))
    lab.shape(0, 1, delay_ms=5)
    assert reaches(one, lab.address(1, 0))
    assert "delay 5ms" in one.sh("tc qdisc show dev eth0")

    two.pause()
    assert not reaches(one, lab.address(1, 0))
    two.resume()
    assert two.sh("echo back") == "back\n"

    one.sh("head -c 1M /dev/urandom > /tmp/x; dd if=/tmp/x of=/dev/vda oflag=direct bs=1M; "
           "md5sum < /tmp/x > /tmp/sum; cat /tmp/sum")
    before = one.sh("cat /tmp/sum")
    one.kill()
    assert not one.running
    with pytest.raises(MachineError):
        one.run("true")
    one.start()
    assert one.sh("head -c 1M /dev/vda | md5sum") == before
    three.reboot()
    assert three.sh("hostname") == "node2\n"

    disk = one.dm_create("faulty", "/dev/vda")
    read = f"dd if={disk} of=/dev/null bs=4k count=1 iflag=direct"
    assert one.run(read).rc == 0
    one.dm_behave("faulty", "/dev/vda", "error")
    assert one.run(read).rc != 0
    one.dm_behave("faulty", "/dev/vda", "delay", read_ms=20)
    assert one.run(read).rc == 0
    one.dm_behave("faulty", "/dev/vda", "linear")
    assert one.sh(f"head -c 1M {disk} | md5sum") == before


def test_a_splat_fails_a_run():
    """A kernel that complains fails the run, and the message says which node did and where it is written."""
    with pytest.raises(Splat) as caught:
        with Cluster(1, KERNEL, disks=(), name="splat") as lab:
            lab.start()
            lab[0].sh("echo 'BUG: this is only a test' > /dev/kmsg")
    assert "node0" in str(caught.value) and "this is only a test" in str(caught.value)
    shutil.rmtree(lab.directory)


@pytest.mark.skipif(not is_uml(KERNEL), reason="only machines under User Mode Linux are shared")
def test_shared_machines():
    """A machine is used again once it is clean, and not otherwise. A splat in the reset fails the run that caused it."""
    pool = Pool(KERNEL, "9", DISKS)
    try:
        with pool.cluster(1, "first", **pool.kind) as lab:
            lab.start()
            node, process = lab[0], lab[0].process
            resource = Resource(lab, volumes=((0, node.dm_create("lower", "/dev/vda")),))
            resource.install()
            node.sh("drbdsetup new-resource r0 0 && drbdsetup new-minor r0 0 0 && losetup /dev/loop0 /dev/vdb && "
                    "drbdmeta --force 0 v09 /dev/mapper/lower internal create-md 1 && "
                    "drbdsetup attach 0 /dev/mapper/lower /dev/mapper/lower internal && drbdsetup primary --force r0 && "
                    "mkfs.ext4 -q /dev/drbd0 && mount /dev/drbd0 /mnt && dmsetup suspend --nolockfs lower && "
                    "tc qdisc add dev eth0 root netem && touch /run/left /dev/drbd1 && "
                    "echo 1 > /sys/kernel/tracing/events/drbd/enable")
            node.spawn("cd /mnt; sleep 1000")
            lab.cut(0, 1)
        with pool.cluster(1, "second", **pool.kind) as lab:
            lab.start()
            assert lab[0].process is process and not lab.net.cuts
            assert b"drbd" not in lab[0].console.read_bytes()
            assert not lab[0].sh("dmesg | grep drbd; cat /proc/modules; pgrep sleep; ls /etc/drbd.d; ls /run/left /dev/drbd1; true")
            assert not any(any(disk.path.read_bytes()) for disk in lab[0].disks)
            lab[0].sh("touch /etc/unknown-to-the-reset")
        with pytest.raises(Splat, match="only a test"):
            with pool.cluster(1, "third", **pool.kind) as lab:
                lab.start()
                assert lab[0].process is not process
                lab[0].write_file("/usr/local/sbin/tc", "#!/bin/sh\necho 'BUG: only a test' > /dev/kmsg\n")
                lab[0].sh("chmod +x /usr/local/sbin/tc")
        assert not pool.idle
        shutil.rmtree(lab.directory)
    finally:
        pool.close()


def test_nothing_is_left_behind():
    """A run that breaks off leaves no process of its own."""
    with pytest.raises(KeyboardInterrupt):
        with Cluster(1, KERNEL, disks=(MIB,), name="left") as lab:
            lab.start()
            mine = [lab.net.holder.pid, lab[0].process.pid]
            raise KeyboardInterrupt
    assert not any(pathlib.Path(f"/proc/{pid}").exists() for pid in mine)
    assert not lab.directory.exists()
