"""The examples of the admin guide are run as they are printed.

A line "WHO# COMMAND" in a literal block is run on these nodes. If lines follow it, the command is repeated until it
prints them.
"""

import re
import textwrap

import pytest
from conftest import DISKS, TOP
from test_control_plane import NET, long, wait_view
from test_data_plane import assert_identical, in_sync

from drbdlab import MIB, Resource

GUIDE = TOP / "Documentation/admin-guide/blockdev/drbd"
HOSTS = ("alpha", "bravo", "charlie")
VOLUME = "/dev/mapper/lv"


class Page:
    """A page, with the names, addresses and disks of the lab for those of the example."""

    def __init__(self, name, lab, **groups):
        text = (GUIDE / name).read_text().replace("/dev/sdb", "/dev/vda").replace("/dev/vg0/r0", VOLUME)
        text = text.replace("/mnt", "/run/mnt").replace("/root/", "/run/")
        for node, host in zip(lab, HOSTS):
            text = text.replace(host, node.name).replace(f"192.0.2.{node.number + 1}", lab.address(node.number))
        parts = re.split(r"^(\w.*)\n=+\n", text, flags=re.M)
        self.sections = {title: [textwrap.dedent(block) for block in re.findall(r"::\n\n((?:  .*\n|\n)+)", body)]
                         for title, body in zip(parts[1::2], parts[2::2])}
        self.lab, self.groups = lab, {"all": list(lab), **{node.name: [node] for node in lab}, **groups}

    def follow(self, *titles, **instead):
        """Run the commands of these sections; instead: program -> function of a node that stands for it."""
        for title in titles:
            steps = re.findall(r"^(\w+)# (.*)\n((?:(?!\w+# ).+\n)*)", "".join(self.sections.pop(title)), re.M)
            assert steps, f"no commands in '{title}'"
            for who, command, output in steps:
                stand_in = instead.get(command.split()[0])
                if stand_in:
                    # Not in parallel: a machine dies with the thread that has started it.
                    for node in self.groups[who]:
                        stand_in(node)
                else:
                    self.lab.parallel(lambda node: run(node, command, output), self.groups[who])

    def assert_followed(self):
        """No section with an example is left."""
        assert not [title for title, blocks in self.sections.items() if blocks]


def run(node, command, output):
    """One step on one node."""
    if not output:
        node.sh(command)
        return
    for _ in node.polls(120):
        done = node.run(command)
        seen = done.out + done.err
        if seen.rstrip("\n") == output.rstrip("\n"):
            return
    raise AssertionError(f"{node.name}# {command}\n{seen}\nThe page has:\n{output}")


def install(nodes, config):
    """The resource file of the page, and timeouts that a busy host can meet."""
    patient = " ".join(f"{key} {value};" for key, value in NET.items() if key in ("ping-timeout", "connect-int"))
    for node in nodes:
        node.write_file("/etc/drbd.conf", f"global {{ usage-count no; cmd-timeout-short 120; }}\n"
                        f"common {{ net {{ {patient} }} }}\n"
                        'include "/etc/drbd.d/*.res";\n')
        node.write_file("/etc/drbd.d/r0.res", config)
        node.sh("mkdir -p /run/mnt")


def without_quorum(setup):
    """The resource file of setup.rst, for nodes that may write alone."""
    config, removed = re.subn(r".*quorum.*\n", "", setup.sections["Configuration"][0])
    assert removed
    return config


@long
def test_guide_three_nodes(cluster):
    """From empty disks to a file system that survives the loss of its Primary."""
    lab = cluster(3, engine="9", disks=DISKS[:1])
    resource, page = Resource(lab), Page("setup.rst", lab)
    config, = page.sections.pop("Configuration")
    install(lab, config)
    page.follow("First start", "Switching over")
    lab.disturbed = True
    lab[1].kill()
    page.follow("When the Primary fails")
    lab[1].start()
    install([lab[1]], config)
    page.follow("When the node returns")
    lab[2].sh("mount -o remount,ro /run/mnt")
    in_sync(lab, resource)
    assert_identical(resource)
    page.follow("Changing and stopping")
    page.assert_followed()


@long
@pytest.mark.parametrize("victims", [(2,), (1, 2)], ids=["one", "two"])
def test_guide_split_brain(cluster, victims):
    """Both sides of a partition write; afterwards all nodes have the data of the first, which stays Primary."""
    lab = cluster(3, engine="9", disks=DISKS)
    resource, setup = Resource(lab), Page("setup.rst", lab)
    victims = [lab[n] for n in victims]
    survivors = [node for node in lab if node not in victims]
    install(lab, without_quorum(setup))
    setup.follow("First start")
    lab[0].sh("umount /run/mnt")
    resource.secondary(lab[0])

    links = [(a, b) for a in survivors for b in victims]
    for a, b in links:
        lab.cut(a.number, b.number)
    for side, other, offset in (survivors, victims, 0), (victims, survivors, 100):
        for node in side:
            wait_view(resource, node, lambda seen: all(seen[2][peer.name][0] != "Connected" for peer in other),
                      "still connected")
        resource.primary(side[0])
        side[0].sh(f"dd if=/dev/urandom of={resource.device} bs=4k seek={offset} count=200 oflag=direct")
    kept, lost = resource.data_checksums(nodes=[survivors[0], victims[0]])
    assert kept != lost
    for a, b in links:
        lab.heal(a.number, b.number)
    wait_view(resource, survivors[0], lambda seen: seen[2][victims[0].name][0] == "StandAlone",
              "split brain, but not StandAlone")
    for a, b in links:
        a.wait_until(f"dmesg | grep -E '{b.name}: (retry-connect|split-brain-disconnect) by rule'")
        assert a.sh(f"drbdsetup cstate {resource.name} {b.number}").strip() != "Connected"

    page = Page("split-brain.rst", lab, victim=victims)
    page.follow("Recognizing it", "Discarding the other data")
    page.assert_followed()
    in_sync(lab, resource)
    assert resource.data_checksums() == [kept] * len(lab)
    resource.down()


@long
def test_guide_upgrade(cluster):
    """From two nodes of 8.4 to three. The size is one at which a second bitmap makes the metadata grow."""
    lab = cluster(3, engine=["84", "84", "9"], disks=(72 * MIB,), capture=False)
    pair = lab.nodes[:2]
    resource = Resource(lab, volumes=((0, VOLUME),), port=7788, nodes=pair)
    old_config = resource.config()

    def table(mib):
        return f"--table '0 {mib * MIB // 512} linear /dev/vda 0'"

    def prepare(node):
        node.sh(f"dmsetup create lv {table(68)}")
        install([node], old_config)

    def reboot(node):
        node.engine = "9v1"
        node.reboot()
        prepare(node)

    def lvextend(node):
        node.sh(f"dmsetup reload lv {table(72)} && dmsetup resume lv")

    lab.parallel(prepare, pair)
    lab.parallel(lambda node: node.sh("modprobe drbd && drbdadm --force create-md r0 && drbdadm up r0"), pair)
    resource.wait(lab[0], cstate="Connected")
    lab[0].sh("drbdadm -- --clear-bitmap new-current-uuid r0/0")
    resource.wait_synced()
    resource.primary(lab[0])
    last = int(lab[0].sh("cat /sys/block/drbd0/size")) // 8 - 16
    lab[0].sh(f"dd if=/dev/urandom of={resource.device} bs=4k seek={last} count=16 oflag=direct")
    end_of_data = f"dd if={VOLUME} bs=4k skip={last} count=16 iflag=direct status=none | md5sum"
    written = lab[0].sh(end_of_data)

    for primary, secondary in pair, pair[::-1]:
        page = Page("upgrade.rst", lab, primary=[primary], secondary=[secondary])
        page.follow("Step 1: boot the new kernel", reboot=reboot)
        assert "core:" in secondary.sh("head -n 1 /proc/drbd")

    for primary, secondary in pair, pair[::-1]:
        page = Page("upgrade.rst", lab, primary=[primary], secondary=[secondary])
        convert, config, *start = page.sections.pop("Step 2: convert the metadata")
        page.sections = {"metadata": [convert], "start": start}
        page.follow("metadata")
        install([secondary], config)
        secondary.engine = "9"
        page.follow("start", lvextend=lvextend)

    lab[2].sh(f"dmsetup create lv {table(72)}")
    install(lab, without_quorum(Page("setup.rst", lab)).replace("/dev/vda", VOLUME))
    Page("upgrade.rst", lab).follow("Step 3: add a node")
    resource.members = list(lab)
    in_sync(lab, resource)
    assert_identical(resource)
    assert lab.all(end_of_data) == [written] * len(lab)
    resource.down()
