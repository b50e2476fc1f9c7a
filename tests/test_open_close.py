"""What opening and closing a device mean to its peers."""

import textwrap

from conftest import DISKS
from test_control_plane import bring_up, finish, skip_initial_sync
from test_data_plane import FAST, assert_identical


def python(node, program, timeout=120):
    """Run a program on a node; returns its output."""
    node.write_file("/tmp/program.py", textwrap.dedent(program))
    return node.sh("/usr/bin/python3 /tmp/program.py", timeout)


def test_failed_writer_leaves_reader(cluster):
    """An open for writing that fails does not turn a reader into a writer, who would not hold off a Primary."""
    lab, resource = bring_up(cluster, nodes=2, options={"auto-promote": "yes", "auto-promote-timeout": "5"}, disk=FAST)
    skip_initial_sync(lab, resource)
    readers = [node.spawn(f"until exec 3<{resource.device}; do sleep 0.1; done; touch /tmp/open; exec sleep 1000")
               for node in lab]
    for node in lab:
        node.wait_until("test -e /tmp/open")
    assert "Read-only file system" in lab[1].run(f"dd if=/dev/zero of={resource.device} count=1").err
    readers[0].kill(9)
    readers[0].done.wait(60)
    assert lab[0].run("drbdadm primary r0").rc, "promoted under a reader"
    readers[1].kill(9)
    readers[1].done.wait(60)
    resource.primary(lab[0])
    finish(lab, resource)


def test_refused_down_keeps_auto_demote(cluster):
    """A down that fails after its demotion has ended the promotion by command all the same."""
    lab, resource = bring_up(cluster, nodes=2, options={"auto-promote": "yes"}, disk=FAST)
    skip_initial_sync(lab, resource)
    resource.primary(lab[0])
    assert "open for reading" in lab[0].run(f"drbdsetup down r0 3<{resource.device}").err
    assert lab[0].sh(f": > {resource.device}; drbdadm role r0").strip() == "Secondary"
    finish(lab, resource)


def test_close_waits_for_peers(cluster):
    """With protocol A a write is complete at once, but the last close only when the peer has the data."""
    lab, resource = bring_up(cluster, nodes=2, net={"protocol": "A", "ping-timeout": "300"}, disk=FAST)
    skip_initial_sync(lab, resource)
    resource.primary(lab[0])
    lab[0].sh(f"dd if=/dev/urandom of={resource.device} bs=4k count=1 oflag=direct")    # the first write pings peers
    lab.cut(0, 1)
    writer = lab[0].spawn(f"exec 3>{resource.device}; dd if=/dev/urandom bs=4k count=1 oflag=direct >&3; "
                          "touch /tmp/written; exec 3>&-")
    lab[0].wait_until("test -e /tmp/written")
    closed = writer.done.wait(1)
    lab.heal(0, 1)
    assert not closed, "closed before the peer had the data"
    writer.check(120)
    assert_identical(resource)
    finish(lab, resource)


def test_allow_oos(cluster):
    """With the module parameter a Secondary can be read, but not written, beside a Primary."""
    lab = cluster(2, engine="9", disks=DISKS)
    lab[1].sh("modprobe drbd allow_oos=1")
    lab, resource = bring_up(lambda *_, **__: lab, nodes=2)
    skip_initial_sync(lab, resource)
    read = f"dd if={resource.device} of=/dev/null count=1"
    assert "Wrong medium type" in lab[0].run(read).err
    resource.primary(lab[0])
    lab[1].sh(read)
    assert lab[1].run(f"dd if=/dev/zero of={resource.device} count=1").rc
    finish(lab, resource)


def test_down_closes_the_backing_device(cluster):
    """That is another DRBD device here, and its peer is far away: the demotion makes the last close slow."""
    lab, resource = bring_up(cluster, nodes=2, options={"auto-promote": "yes"}, net={"ping-timeout": "300"}, disk=FAST)
    skip_initial_sync(lab, resource)
    lab[0].sh(f"drbdmeta --force 1 v09 {resource.device} internal create-md 1 && drbdsetup new-resource top 0 && "
              f"drbdsetup new-minor top 1 0 && drbdsetup attach 1 {resource.device} {resource.device} internal")
    lab.shape(0, 1, delay_ms=500)
    role = lab[0].sh("drbdsetup down top && drbdsetup role r0")
    lab.shape(0, 1)
    assert role.strip() == "Secondary"
    finish(lab, resource)


def test_exit_does_not_abort_auto_demote(cluster):
    """One thread is in close(), and waits for the peer, when another one ends the process."""
    lab, resource = bring_up(cluster, nodes=2, options={"auto-promote": "yes"}, net={"ping-timeout": "300"}, disk=FAST)
    skip_initial_sync(lab, resource)
    lab.shape(0, 1, delay_ms=500)
    python(lab[0], """
        import os, threading
        closer = threading.Thread(target=os.close, args=[os.open("/dev/drbd0", os.O_RDWR)])
        closer.start()
        closer.join(0.3)
        os._exit(0)""")
    lab.shape(0, 1)
    assert lab[0].sh("drbdsetup role r0").strip() == "Secondary"
    finish(lab, resource)


def test_signal_does_not_fail_an_open(cluster):
    """The open waits for data. The signal handler provides it, and the open is repeated."""
    lab, resource = bring_up(cluster, nodes=2, options={"auto-promote": "yes", "auto-promote-timeout": "600"}, disk=FAST)
    skip_initial_sync(lab, resource)
    lab[0].sh("drbdadm detach r0")
    lab[1].sh("drbdadm disconnect r0")
    lab[0].wait_until("drbdadm cstate r0 | grep Connecting")
    python(lab[0], """
        import os, signal, subprocess
        signal.signal(signal.SIGHUP, lambda *_: subprocess.check_call(["drbdadm", "attach", "r0"]))
        subprocess.Popen("until grep -q drbd_ /proc/$PPID/stack; do sleep 0.2; kill -0 $PPID || exit; done; "
                         "kill -HUP $PPID", shell=True)
        os.open("/dev/drbd0", os.O_RDONLY)""")
    finish(lab, resource)


def test_reader_with_a_long_auto_promote_timeout(cluster):
    """A peer that waits for its reader still votes, and is not dropped as silent."""
    lab, resource = bring_up(cluster, 2, net={"ko-count": "1"}, options={
        "auto-promote": "yes", "auto-promote-timeout": "600", "twopc-timeout": "50"})
    skip_initial_sync(lab, resource)
    reader = lab[1].spawn("exec </dev/drbd0; touch /tmp/ready; exec sleep 600")
    lab[1].wait_until("rm /tmp/ready")
    lab[0].run("drbdsetup primary r0")
    assert "failed to vote" not in lab[0].sh("dmesg")
    assert lab[0].sh("drbdsetup role r0").strip() == "Secondary"
    reader.kill()
    lab[1].wait_until("drbdsetup down r0")
    finish(lab, resource)


def test_close_by_another_thread(cluster):
    """The list of openers stays bounded while the device is never closed for the last time."""
    lab, resource = bring_up(cluster, 2)
    skip_initial_sync(lab, resource)
    resource.primary(lab[0])
    lab[0].sh("mountpoint -q /sys/kernel/debug || mount -t debugfs none /sys/kernel/debug")
    python(lab[0], """
        import concurrent.futures, os
        os.open("/dev/drbd0", os.O_RDONLY)
        with concurrent.futures.ThreadPoolExecutor(1) as other:
            for _ in range(200):
                other.submit(os.close, os.open("/dev/drbd0", os.O_RDONLY)).result()
        count = len(open("/sys/kernel/debug/drbd/resources/r0/volumes/0/openers").readlines())
        assert count <= 110, count""")
    finish(lab, resource)
