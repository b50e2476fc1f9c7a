"""What installations of DRBD 8.4 rely on besides netlink: /proc/drbd, module parameters, helpers, and Debian's scripts.

Each scenario runs with the base kernel's driver and then with ours, and compares.
"""

import re

import pytest
from test_v08 import FAST, NEW, OLD, attach, clean_disk, pair, write

PARAMETERS = "/sys/module/drbd/parameters"


def with_both(lab, scenario):
    """The result of scenario() is the same with both drivers; returns it."""
    results = []
    for engine in OLD, NEW:
        lab.parallel(lambda node, engine=engine: node.load_engine(engine), [node for node in lab if node.running])
        results.append(scenario())
        lab.all("[ ! -e /proc/drbd ] || drbdsetup down r0")
    assert results[1] == results[0]
    return results[1]


def shape(node, details):
    """The device lines of /proc/drbd with each number and the progress bar replaced by a placeholder."""
    text = node.sh(f"echo {details} > {PARAMETERS}/proc_details; tail -n +3 /proc/drbd")
    text = re.sub(r"\[=*>\.*\]", "[bar]", text)
    text = re.sub(r"[ \d]{3}(\.\d)?%", "N%", text)
    # 8.4 stops writing its activity log while all bits are set.
    text = re.sub(r"( r[a-][p-][u-]-)s\n", r"\1-\n", text)
    return re.sub(r"(?<=[: (/])\d+(,\d{3})*(?!: cs)", "N", text)


def connected(lab, resource):
    """Fresh metadata, UpToDate on both nodes."""
    resource.create_md()
    resource.up()
    resource.wait(lab[0], cstate="Connected")
    for minor, _, _ in resource.volumes:
        lab[0].sh(f"drbdsetup new-current-uuid {minor} --clear-bitmap")
    resource.wait_synced()


def test_84_other_namespace(cluster):
    """Commands work from any network namespace; the sockets are in the initial one."""
    lab, _ = pair(cluster, OLD)
    node = lab[0]
    ends = "ipv4:127.0.0.1:7100 ipv4:127.0.0.1:7101"

    def scenario():
        clean_disk(node)
        node.sh(f"unshare --net drbdsetup connect r0 {ends} --protocol=C")
        node.sh(f"for i in $(seq 300); do grep -q ':{7100:04X} 00000000:0000 0A' /proc/net/tcp && exit; sleep 0.1; done; false")
        node.sh(f"unshare --net drbdsetup disconnect {ends}")
    with_both(lab, scenario)


def test_84_open_minor_stays(cluster):
    """A Primary that works with the disk of its peer cannot be deleted under its user."""
    lab, resource = pair(cluster, OLD, running=2, disk=FAST)

    def scenario():
        connected(lab, resource)
        resource.primary(lab[0])
        lab[0].sh("drbdsetup detach 0")
        done = lab[0].run("drbdsetup del-minor 0 9</dev/drbd0")
        assert done.rc and "(160)" in done.err, done.err
        write(lab[0], [1])
        resource.secondary(lab[0])
        return done.rc
    with_both(lab, scenario)


@pytest.mark.long
def test_84_module(cluster):
    """Version, parameters and aliases; the lines of devices without a peer; what udev gets to see."""
    lab, _ = pair(cluster, OLD)
    node = lab[0]
    names = {}

    def scenario():
        names[node.engine] = set(node.sh(f"modinfo -b {node.module_root} -F parm drbd | cut -d: -f1").split())
        seen = [node.sh(f"modinfo -b {node.module_root} -F alias drbd; cat /sys/module/drbd/version; "
                        "drbdadm --version | grep 'KERNEL\\|API'; grep -o '^version: [^/]*\\|^srcversion: ' /proc/drbd")]
        seen.append(node.sh(f"cd {PARAMETERS}; for p in {' '.join(sorted(names[OLD]))}; do "
                            "[ ! -e $p ] || echo $p $(stat -c %a $p) $(cat $p); done"))
        clean_disk(node)
        node.sh("drbdsetup new-resource r1 && for n in 3 4 120; do drbdsetup new-minor r1 $n $n || exit; done")
        seen.append(node.sh("drbdadm sh-udev minor-0; grep -v DISKSEQ /sys/block/drbd0/uevent; cat /sys/block/drbd0/ro"))
        write(node, [1, 2])
        seen.append(node.sh("cat /sys/block/drbd0/ro; grep -o 'ns:.* dr:\\| lo:.*' /proc/drbd"))
        seen += [shape(node, details) for details in range(3)]
        seen.append(node.sh("grep -o 'act_log.* starving:[0-9]*' /proc/drbd | sed 's/ hits.*//'; grep -o 'changed:.*' /proc/drbd"))
        node.sh("drbdadm secondary r0 && drbdsetup down r1")
        seen.append(node.sh("cat /sys/block/drbd0/ro"))
        return seen
    with_both(lab, scenario)
    assert names[OLD] and names[OLD] <= names[NEW]
    versions = re.search(r"\(api:.*?\)", node.sh("cat /proc/drbd"))[0]
    assert versions in node.sh("dmesg | grep 'drbd: initialized' | tail -1")

    for engine in OLD, NEW:
        for parameter, works in ("allow_oos=0", False), ("allow_oos=1", True):
            node.load_engine(engine, parameter)
            attach(node)
            assert (node.run("head -c 4096 /dev/drbd0 > /dev/null").rc == 0) == works, (engine, parameter)
            node.sh("drbdsetup down r0")


@pytest.mark.long
def test_84_proc_progress(cluster):
    """The lines of both nodes during a resync, a pause and a verify, at each level of detail."""
    slow = {"c-plan-ahead": "0", "resync-rate": "40k"}
    lab, resource = pair(cluster, OLD, running=2, disk=slow)
    resource.options["net"]["verify-alg"] = "crc32c"
    resource.install()

    def scenario():
        seen = []

        def look(*states):
            for node, state in zip(lab, states):
                resource.wait(node, cstate=state)
            seen.extend(shape(node, details) for node in lab for details in range(3))
        connected(lab, resource)
        look("Connected", "Connected")
        lab[1].sh("drbdadm invalidate r0")
        look("SyncSource", "SyncTarget")
        left, total = map(int, re.search(r"\((\d+)/(\d+)\)K", lab[1].sh("cat /proc/drbd")).groups())
        assert 0 < left <= total == int(lab[1].sh("cat /sys/block/drbd0/size")) // 2
        lab[0].sh("drbdadm pause-sync r0")
        look("PausedSyncS", "PausedSyncT")
        lab[1].sh("drbdsetup disk-options 0 --resync-rate=100M")
        lab[0].sh("drbdadm resume-sync r0")
        resource.wait_synced()
        lab.all("drbdsetup disk-options 0 --resync-rate=40k")
        lab[0].sh("drbdsetup verify 0 --start=0 --stop=20000")
        look("VerifyS", "VerifyT")
        lab[1].sh("drbdadm -- --force disconnect r0")
        look("WFConnection", "StandAlone")
        return seen
    with_both(lab, scenario)


@pytest.mark.long
def test_84_helper_and_faults(cluster):
    """The helper gets the same arguments; a failed allocation ends the connection; data arrives without sendpage."""
    lab, resource = pair(cluster, OLD, running=2, disk=FAST)
    for node in lab:
        node.write_file("/tmp/helper", '#!/bin/sh\necho "$* $DRBD_PEER_AF $DRBD_PEER_ADDRESS" >> /tmp/calls\n')

    def scenario():
        lab.all(f"chmod +x /tmp/helper; : > /tmp/calls; printf /tmp/helper > {PARAMETERS}/usermode_helper; "
                f"echo 1 > {PARAMETERS}/disable_sendpage")
        connected(lab, resource)
        lab[1].sh(f"cd {PARAMETERS}; echo 256 > enable_faults; echo 100 > fault_rate")
        write(lab[0], [9])
        lab[1].sh(f"cd {PARAMETERS}; echo 0 > enable_faults; [ $(cat fault_count) -gt 0 ]")
        lab[1].wait_until("grep -q after-resync-target /tmp/calls")
        resource.wait_synced()
        write(lab[0], [10])
        resource.secondary(lab[0])
        assert resource.differences(lab.nodes) == []
        return [set(text.splitlines()) for text in lab.all("cat /tmp/calls")]
    assert all(with_both(lab, scenario))
    assert "no memory for P_DATA" in lab[1].sh("dmesg")


@pytest.mark.long
def test_84_init_script(cluster):
    """start, status, reload and stop, which unloads the module."""
    lab, resource = pair(cluster, OLD, running=2, disk=FAST, startup={"become-primary-on": "node1"})
    script = "/lib/drbd/scripts/drbd"

    def scenario():
        connected(lab, resource)
        resource.down()
        lab.all(f"{script} start")
        resource.wait_synced()
        resource.wait(lab[0], role="Secondary/Primary")
        seen = lab.all(f"{script} status | grep -v version; {script} reload")
        for node in lab:
            seen.append(node.sh(f"{script} stop && [ ! -e /proc/drbd ] && {{ {script} status; echo $?; }}"))
        return [re.sub(r"ns:.*", "", text) for text in seen]
    assert "Primary/Secondary" in with_both(lab, scenario)[1]


# Stand-ins for Pacemaker; the agent and the fencing scripts are those of drbd-utils.
PACEMAKER = {
    "ocf-shellfuncs": """OCF_SUCCESS=0 OCF_ERR_GENERIC=1 OCF_ERR_ARGS=2 OCF_ERR_UNIMPLEMENTED=3 OCF_ERR_INSTALLED=5
OCF_ERR_CONFIGURED=6 OCF_NOT_RUNNING=7 OCF_RUNNING_MASTER=8 HA_SBIN_DIR=/tmp/bin
set_logtag() { :; }
check_binary() { :; }
ocf_is_probe() { false; }
ocf_log() { [ $1 = debug ] || echo "$*" >&2; }
""",
    "crm_master": '#!/bin/sh\necho "$*" > /tmp/score\n',
    "crm_resource": "#!/bin/sh\n",
    "crmadmin": '#!/bin/sh\necho "Status: ok"\n',
    "logger": "#!/bin/sh\ncat >> /tmp/log\n",
    "cibadmin": """#!/bin/sh
case $1 in
-C) echo "$5" > /tmp/constraint; exit ;;
-D) rm /tmp/constraint; exit ;;
esac
cat <<END
<cib have-quorum="1">
<node id="1" uname="node0"/>
<node id="2" uname="node1"/>
<master id="ms">
<primitive id="p">
<instance_attributes id="a">
<nvpair name="drbd_resource" value="r0"/>
</instance_attributes>
</primitive>
</master>
$(cat /tmp/constraint 2>/dev/null)
<node_state uname="node0" in_ccm="true" crmd="online" join="member" expected="member">
<node_state uname="node1" in_ccm="true" crmd="online" join="member" expected="member">
</cib>
END
"""}
AGENT = ("PATH=/tmp/bin:$PATH OCF_FUNCTIONS_DIR=/tmp/bin OCF_RESKEY_drbd_resource=r0 OCF_RESKEY_crm_feature_set=3.16.2 "
         "OCF_RESKEY_CRM_meta_clone_node_max=1 OCF_RESKEY_CRM_meta_master_node_max=1 OCF_RESKEY_CRM_meta_master_max=1 "
         "OCF_RESKEY_CRM_meta_clone_max=2 OCF_RESKEY_CRM_meta_notify=true /usr/lib/ocf/resource.d/linbit/drbd")


@pytest.mark.long
def test_84_pacemaker(cluster):
    """With two volumes, the resource agent gives the same results and scores; crm-fence-peer.sh places and removes
    its constraint."""
    # Given UP_TO_DATE_NODES, crm-fence-peer.9.sh would insist on the node ids that only drbdadm 9 exports.
    handlers = {event: f'"test -z $UP_TO_DATE_NODES && PATH=/tmp/bin:$PATH /usr/lib/drbd/crm-{what}-peer.sh"'
                for event, what in (("fence-peer", "fence"), ("after-resync-target", "unfence"))}
    lab, resource = pair(cluster, OLD, running=2, disk={**FAST, "fencing": "resource-only"}, handlers=handlers)
    resource.volumes.append((1, "/dev/vdb", "internal"))
    resource.install()
    for node in lab:
        for name, text in PACEMAKER.items():
            node.write_file(f"/tmp/bin/{name}", text)
    lab.all("chmod +x /tmp/bin/*")

    def scenario():
        seen = []

        def agent(node, action, expected=0):
            done = node.run(f"{AGENT} {action}")
            assert done.rc == expected, (node.engine, action, done.err)
            if action == "monitor":
                seen.append(node.sh("cat /tmp/score"))
        connected(lab, resource)
        resource.down()
        agent(lab[0], "monitor", 7)
        for node in lab:
            agent(node, "start")
            resource.wait(node, dstate="Consistent/.*|UpToDate/.*")
        resource.wait_synced()
        agent(lab[1], "promote")
        agent(lab[0], "monitor")
        agent(lab[1], "monitor", 8)

        lab.cut(0, 1)
        resource.wait(lab[1], dstate="UpToDate/Outdated")
        seen.append(lab[1].sh("cat /tmp/constraint"))
        write(lab[1], [3])
        resource.wait(lab[0], cstate="WFConnection")
        agent(lab[0], "monitor")
        agent(lab[1], "monitor", 8)
        lab[0].write_file("/tmp/constraint", seen[-3])
        lab.heal(0, 1)
        resource.wait_synced()
        lab[0].wait_until("[ ! -e /tmp/constraint ]")
        lab[1].sh("rm /tmp/constraint")

        agent(lab[1], "demote")
        for node in lab:
            agent(node, "stop")
            agent(node, "monitor", 7)
        return seen
    with_both(lab, scenario)
