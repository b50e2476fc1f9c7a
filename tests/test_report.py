"""What an administrator can see of the DRBD 9 engine: debugfs, tracepoints, /proc/drbd; and module parameters.

The engine has to tell the truth about what hangs, and reading it must disturb nothing.
"""

import os
import re
import time

from test_control_plane import bring_up, disks, finish, long, skip_initial_sync, view, wait_view

from drbdlab import MIB
from drbdlab.workload import Fio

SECONDS = int(os.environ.get("SECONDS_OF_LOAD", "120" if os.environ.get("ALL") else "10"))
TREE = "/sys/kernel/debug/drbd"
EVENTS = "/sys/kernel/tracing"
FAST = {"disk-flushes": "no", "md-flushes": "no"}
RESOURCE_FILES = {"state", "members", "state_twopc", "in_flight_summary", "worker_pid"}
DEVICE_FILES = {"oldest_requests", "act_log_extents", "act_log_histogram", "al_updates", "data_gen_id", "ed_gen_id",
                "io_frozen", "interval_tree", "md_io"}
CONNECTION_FILES = {"oldest_requests", "transport", "debug", "receiver_pid", "sender_pid"}
PEER_DEVICE_FILES = {"proc_drbd", "resync_requests"}


def show(node, path):
    """A file in debugfs."""
    return node.sh(f"cat {TREE}/{path}")


def names(node, path, kind="f"):
    """Names in a directory of debugfs."""
    return set(node.sh(f"cd {TREE}/{path} && find . -mindepth 1 -maxdepth 1 -type {kind} -printf '%f\\n'").split())


def rows(text, heading):
    """Rows of the table below a heading, without its header: lists of columns."""
    table = re.split(f"^{heading}\n", text, maxsplit=1, flags=re.M)[1].split("\n\n")[0].splitlines()
    return [line.split("\t") for line in table[1:]]


def test_tree(cluster):
    """Each object has its files, as long as it exists, and they agree with what drbd-utils say."""
    lab, resource = bring_up(cluster, 2, disk=FAST)
    node, res = lab[0], f"resources/{resource.name}"
    proc = node.sh("cat /proc/drbd")
    version = re.match(r"version: (\S+) \(api:(\d)/proto:(\d+)-(\d+)\)\nsrcversion: [0-9A-F]{16,}", proc)
    assert version and "Transports (api:1): tcp" in proc, proc
    told = node.sh(f"eval \"$(cat {TREE}/version)\" && echo $VERSION $API_VERSION $PRO_VERSION_MIN $PRO_VERSION_MAX").split()
    assert told == list(version.groups())
    assert f"DRBD_KERNEL_VERSION={told[0]}\n" in node.sh("drbdadm --version")

    assert names(node, res) == RESOURCE_FILES
    assert names(node, f"{res}/volumes/0") >= DEVICE_FILES
    assert names(node, f"{res}/connections/node1") == CONNECTION_FILES
    assert names(node, f"{res}/connections/node1/0") == PEER_DEVICE_FILES
    skip_initial_sync(lab, resource)
    resource.primary(node)
    state = show(node, f"{res}/state")
    assert "role:Primary" in state and "node1 node-id:1 connection:Connected role:Secondary" in state
    assert "volume:0 replication:Established peer-disk:UpToDate" in state
    assert show(node, f"{res}/members") == "0x0000000000000003\n"
    assert show(node, f"{res}/state_twopc") == "No ongoing two phase state transaction\n"
    assert f"agreed_pro_version: {told[3]}\n" in show(node, f"{res}/connections/node1/debug")
    assert re.search(r"path: \S+:7000 - \S+:7000 established", show(node, f"{res}/connections/node1/transport"))
    line = show(node, f"{res}/connections/node1/0/proc_drbd")
    assert line.startswith(" 0: cs:Established ro:Primary/Secondary ds:UpToDate/UpToDate C r-----\n")
    pid = show(node, f"{res}/connections/node1/receiver_pid").strip()
    assert node.sh(f"cat /proc/{pid}/comm").startswith("drbd_r")

    Fio(resource.device, 4 * MIB, offset=4 * MIB).write(node)
    extents = re.findall(r"^\d+\t(\d+)\t", show(node, f"{res}/volumes/0/act_log_extents"), re.M)
    assert "1" in extents, "nothing was written to the second 4 MiB"
    dump = node.sh(f"drbdadm dump-md {resource.name} --force 2>/dev/null")
    current = int(re.search(r"^current-uuid 0x(\w+);", dump, re.M)[1], 16)
    assert int(show(node, "minors/0/data_gen_id").split()[0], 16) & ~1 == current & ~1

    node.sh(f"drbdsetup rename-resource {resource.name} other")
    assert names(node, "resources", "d") == {"other"}
    assert int(show(node, "minors/0/data_gen_id").split()[0], 16) & ~1 == current & ~1
    node.sh(f"drbdsetup rename-resource other {resource.name}")
    node.sh(f"drbdsetup del-peer {resource.name} 1")
    assert names(node, f"{res}/connections", "d") == set()
    resource.down()
    assert names(node, "resources", "d") == set() and names(node, "minors", "l") == set()
    lab.all("modprobe -r drbd")
    assert node.run(f"ls {TREE}").rc


def test_what_hangs(cluster):
    """A write that a peer does not confirm is listed, with its age, and the name of who keeps it."""
    lab, resource = bring_up(cluster, disk=FAST, net={"timeout": "600", "ping-timeout": "300"})
    skip_initial_sync(lab, resource)
    resource.primary(lab[0])
    res = f"resources/{resource.name}"
    # The first request of a Primary would wait for a ping.
    lab[0].sh(f"dd if={resource.device} of=/dev/null bs=4k count=1 iflag=direct")
    lab.cut(0, 2)
    write = lab[0].spawn(f"dd if=/dev/zero of={resource.device} bs=4k count=1 seek=100 oflag=direct conv=notrunc")
    try:
        deadline = time.monotonic() + 60
        while True:
            requests = rows(show(lab[0], f"{res}/in_flight_summary"), "requests")
            if requests and int(requests[0][1]) > 1000:
                break
            assert time.monotonic() < deadline, f"no old request in {requests}"
            time.sleep(0.3)
        assert len(requests) == 1
        number, _, volume, operation, sector, sectors, waits = requests[0]
        assert (volume, operation, sector, sectors) == ("0", "WRITE", "800", "8")
        assert "reply:2" in waits and "disk" not in waits, waits
        assert rows(show(lab[0], f"{res}/volumes/0/oldest_requests"), "requests")[0][0] == number
        assert rows(show(lab[0], f"{res}/connections/node2/oldest_requests"), "requests")[0][0] == number
        kept = rows(show(lab[0], f"{res}/connections/node1/oldest_requests"), "requests")
        assert not [row for row in kept if "reply:1" in row[6]], kept
    finally:
        lab.heal(0, 2)
    write.check(120)
    assert not [row for row in rows(show(lab[0], f"{res}/in_flight_summary"), "requests") if "reply" in row[6]]
    finish(lab, resource)


def trace(node):
    """Events of a node: (name, text)."""
    text = node.sh(f"cat {EVENTS}/trace")
    return re.findall(r"^\s*\S.*?\s[\d.]+: (drbd_\w+): (.*)$", text, re.M)


def test_tracepoints(cluster):
    """A promotion and a write can be followed through all nodes."""
    lab, resource = bring_up(cluster, 2, disk=FAST)
    skip_initial_sync(lab, resource)
    # the time of User Mode Linux does not tell what came first
    lab.all(f"echo counter > {EVENTS}/trace_clock; echo 1 > {EVENTS}/events/drbd/enable")
    resource.primary(lab[0])
    lab[0].sh(f"dd if=/dev/zero of={resource.device} bs=8k count=1 seek=10 oflag=direct conv=notrunc")
    lab.all(f"echo 0 > {EVENTS}/events/drbd/enable")

    own, peer = trace(lab[0]), trace(lab[1])
    commit = [(name, text) for name, text in own if name.startswith("drbd_twopc") or "Secondary -> Primary" in text]
    tid = re.search(r"tid (\d+)", next(t for n, t in commit if n == "drbd_twopc_begin"))[1]
    kinds = [(n.removeprefix("drbd_"), (re.search(r"\b(prepare|commit|abort|yes|no|retry)\b", t) or [""])[0])
             for n, t in commit if f"tid {tid}" in t or n in ("drbd_twopc_end", "drbd_resource_change")]
    assert kinds[:3] == [("twopc_begin", ""), ("twopc_send", "prepare"), ("twopc_receive", "yes")], commit
    assert {("twopc_send", "commit"), ("resource_change", ""), ("twopc_end", "")} <= set(kinds), commit
    assert [re.search(r"prepare|commit|yes", t)[0] for n, t in peer if f"tid {tid}" in t] == ["prepare", "yes", "commit"]
    assert any(n == "drbd_connection_change" and "role Secondary -> Primary" in t for n, t in peer), peer

    number = next(re.search(r"W\w* 160 \+ 16 id (\d+)", t)[1] for n, t in own
                  if n == "drbd_request_queue" and " 160 + 16 " in t)
    steps = [n.removeprefix("drbd_request_") for n, t in own if "147,0 " in t and f" id {number} " in f"{t} "]
    assert steps[:2] == ["queue", "send"] and steps[2:4] in (["ack", "complete"], ["complete", "ack"]), steps
    answers = [t for n, t in own if n == "drbd_request_ack" and f" id {number} " in t]
    assert "written" in answers[0], answers
    far = [n.removeprefix("drbd_peer_request_") for n, t in peer if f" id {number} " in t and "peer_request" in n]
    assert far == ["receive", "submit", "complete", "ack"], peer
    finish(lab, resource)


def test_parameters(cluster):
    """Parameters of DRBD 9 are taken, and refused where they make no sense; simulated faults have their effect."""
    lab, resource = bring_up(cluster, 2, disk={**FAST, "on-io-error": "detach"})
    skip_initial_sync(lab, resource)
    resource.primary(lab[0])
    here = "/sys/module/drbd/parameters"
    for version, good in (("118", True), ("86", True), ("102", False), ("125", False), ("x", False)):
        assert (lab[0].run(f"echo {version} > {here}/protocol_version_min").rc == 0) == good, version
    lab[0].sh(f"echo 86 > {here}/protocol_version_min; echo disabled > {here}/usermode_helper")

    lab[0].sh(f"echo 2 > {here}/fault_devs; echo 100 > {here}/fault_rate; echo 16 > {here}/enable_faults")
    data = Fio(resource.device, MIB, offset=MIB)
    data.write(lab[0])
    assert view(resource, lab[0])[1] == ["UpToDate"] and lab[0].sh(f"cat {here}/fault_count").strip() == "0"
    lab[0].sh(f"echo 1 > {here}/fault_devs")
    data.write(lab[0])
    disks(resource, lab[0], "Diskless")
    assert int(lab[0].sh(f"cat {here}/fault_count")) > 0
    data.verify(lab[0])
    lab[0].sh(f"echo 0 > {here}/enable_faults")
    lab[0].sh(f"drbdadm attach {resource.name}")
    disks(resource, lab[0], "UpToDate", [lab[1]])
    # the resync calls helpers on both nodes
    assert "helper command" not in lab[0].sh("dmesg | sed -n '/simulated fault/,$p'")
    assert "helper command" in lab[1].sh("dmesg")
    resource.down()
    lab.all("modprobe -r drbd")
    for bad in ("minor_count=0", "minor_count=256", "api_version=7"):
        refused = lab[0].run(f"modprobe drbd {bad}")
        assert refused.rc and "Invalid argument" in refused.err, bad
    lab[0].sh("modprobe drbd minor_count=255 && modprobe -r drbd")


READER = f"""
while [ ! -e /tmp/stop ]; do
    find {TREE} -type f | while read -r f; do timeout 20 cat "$f" > /dev/null 2>&1; [ $? = 124 ] && echo "$f" >> /tmp/hung; done
    cat /proc/drbd {EVENTS}/trace > /dev/null
done
"""


@long
def test_readers_under_load(cluster):
    """Everything is read all the time while objects come and go under load, with all tracepoints on."""
    lab, resource = bring_up(cluster, disk=FAST)
    skip_initial_sync(lab, resource)
    lab.all(f"echo 1 > {EVENTS}/events/drbd/enable")
    lab.disturbed = True    # a disconnect under load may cut off a packet
    readers = [node.spawn(READER) for node in lab for _ in range(2)]
    deadline = time.monotonic() + SECONDS
    rounds = 0
    while time.monotonic() < deadline or rounds < 2:
        resource.primary(lab[0])
        load = lab[0].spawn(f"timeout 300 fio --name=load --filename={resource.device} --rw=randrw --bs=4k --size=4M "
                            "--direct=1 --ioengine=libaio --iodepth=16 --time_based --runtime=6 --output-format=terse")
        lab[0].wait_until("read -r _ _ _ _ writes _ < /sys/block/drbd0/stat; [ $writes -gt 16 ]")
        lab[1].sh(f"drbdadm down {resource.name}; drbdadm up {resource.name}")
        # drbdadm itself gives up after 5 s
        lab[2].sh(f"drbdsetup disconnect {resource.name} 0 && drbdsetup disconnect {resource.name} 1 && "
                  f"drbdadm detach {resource.name} && "
                  f"drbdadm attach {resource.name} && drbdadm connect {resource.name}")
        load.check(300)
        for node in lab:
            disks(resource, node, "UpToDate", [p for p in lab if p is not node])
        resource.secondary(lab[0])
        resource.down([lab[0]])
        resource.up([lab[0]])
        wait_view(resource, lab[0], lambda seen: all(seen[2][p.name][0] == "Connected" for p in lab[1:]), "not connected")
        rounds += 1
    lab.all("touch /tmp/stop")
    for reader in readers:
        reader.check(120)
    for node in lab:
        assert not node.run("cat /tmp/hung").out
        assert len(trace(node)) > 100
    lab.all(f"echo 0 > {EVENTS}/events/drbd/enable")
    finish(lab, resource)
