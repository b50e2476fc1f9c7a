"""DRBD in the lab: configuration files, waiting for states, progress, verifiable data.

Everything here talks to the machines through Debian's unmodified drbd-utils.
"""

import hashlib
import itertools
import json
import os
import re
import shlex

# drbdadm gives most commands 5 s, which loading a module can exceed on a busy host.
GLOBAL = """global { usage-count no; cmd-timeout-short 120; }
common { }
include "/etc/drbd.d/*.res";
"""


class DrbdError(Exception):
    """DRBD did not get where it should; names resource, node and states."""


class Resource:
    """One resource on the nodes of a cluster.

    volumes        list of (device minor, backing device) or of (minor, backing device, meta-disk)
    options        section name -> {option: value}, e.g. {"net": {"protocol": "C"}}
    diskless       members that are configured without backing devices
    links          (node number, node number), the lower one first -> net options of that connection alone
    protocol       newest version of the wire protocol that the DRBD 9 engine offers; PROTOCOL in the
                   environment sets it for all scenarios
    """

    def __init__(self, cluster, name="r0", volumes=((0, "/dev/vda"),), port=7000, options=None,
                 nodes=None, family=4, diskless=(), links=None, protocol=None):
        self.cluster, self.name, self.port = cluster, name, port
        self.volumes = [(*v, "internal") if len(v) == 2 else tuple(v) for v in volumes]
        self.options = options or {}
        self.members = list(cluster.nodes if nodes is None else nodes)
        self.family, self.diskless, self.links = family, list(diskless), links or {}
        self.protocol = protocol or os.environ.get("PROTOCOL")

    @property
    def device(self):
        """Path of the first volume's block device."""
        return f"/dev/drbd{self.volumes[0][0]}"

    def config(self):
        """The resource file, in the grammar that drbd-utils 8.4 and 9 share where possible."""
        old = all(node.tools_84 for node in self.members)
        out = [f"resource {self.name} {{"]
        for section, values in self.options.items():
            out.append(f"  {section} {{")
            out += [f"    {key} {value};" for key, value in values.items()]
            out.append("  }")
        for node in self.members:
            ip = self.cluster.address(node.number, family=self.family)
            address = f"ipv6 [{ip}]:{self.port}" if self.family == 6 else f"{ip}:{self.port}"
            out.append(f"  on {node.name} {{")
            if not old:
                out.append(f"    node-id {node.number};")
            for number, (minor, disk, meta) in enumerate(self.volumes):
                backing = "disk none;" if node in self.diskless else f"disk {disk}; meta-disk {meta};"
                out.append(f"    volume {number} {{ device /dev/drbd{minor} minor {minor}; {backing} }}")
            out.append(f"    address {address};")
            out.append("  }")
        if self.links:
            for a, b in itertools.combinations(self.members, 2):
                net = "".join(f"{key} {value}; " for key, value in self.links.get((a.number, b.number), {}).items())
                out.append(f"  connection {{ host {a.name}; host {b.name}; net {{ {net}}} }}")
        elif not old:
            hosts = " ".join(node.name for node in self.members)
            out.append(f"  connection-mesh {{ hosts {hosts}; }}")
        out.append("}")
        return "\n".join(out) + "\n"

    def install(self, nodes=None):
        """Write the configuration and load the module."""
        command = (f"printf %s {shlex.quote(GLOBAL)} > /etc/drbd.conf && "
                   f"printf %s {shlex.quote(self.config())} > /etc/drbd.d/{self.name}.res && modprobe drbd")
        if self.protocol:
            limit = "/sys/module/drbd/parameters/protocol_version_max"
            command += f" && if [ -e {limit} ]; then echo {self.protocol} > {limit}; fi"
        self.cluster.parallel(lambda node: node.sh(command), self.members if nodes is None else nodes)

    def create_md(self, nodes=None):
        """Fresh metadata on every member."""
        self.cluster.parallel(
            lambda node: node.sh(f"drbdadm --force create-md {self.name}", timeout=600),
            self.members if nodes is None else nodes)

    def up(self, nodes=None):
        """drbdadm up."""
        self.cluster.parallel(lambda node: node.sh(f"drbdadm up {self.name}"),
                              self.members if nodes is None else nodes)

    def down(self, nodes=None):
        """drbdadm down. A Primary without good data of its own goes first, as it would refuse to let its last disk go."""
        def needs_a_peer(node):
            roles, _, disks = self.states(node)
            return any(r.startswith("Primary") for r in roles) and not all(d.startswith("UpToDate") for d in disks)

        nodes = list(self.members if nodes is None else nodes)
        first = [node for node, needs in zip(nodes, self.cluster.parallel(needs_a_peer, nodes)) if needs]
        for group in (first, [node for node in nodes if node not in first]):
            self.cluster.parallel(lambda node: node.sh(f"drbdadm down {self.name}"), group)

    def reconnect(self, node):
        """drbdadm connect, after a disconnect: that waits only a second for the end of the connections."""
        self.wait(node, cstate="StandAlone")
        node.sh(f"drbdadm connect {self.name}")

    # -- states ----------------------------------------------------------------------------------

    def states(self, node):
        """(roles, connection states, disk states), a list with one each a volume (or connection), e.g.
        (["Primary/Secondary"], ["Connected"], ["UpToDate/UpToDate"])."""
        if node.tools_84:
            # the same words as drbdadm's, and in an emulated machine a hundred times cheaper
            lines = re.findall(r"^ *(\d+): cs:(\S+) ro:(\S+) ds:(\S+)", node.run("cat /proc/drbd").out,
                               re.M)
            mine = {str(minor) for minor, _, _ in self.volumes}
            seen = [line for line in lines if line[0] in mine]
            return ([s[2] for s in seen], [s[1] for s in seen], [s[3] for s in seen])
        # What drbdadm role, cstate and dstate print, from one process instead of ten.
        roles, cstates, disks = [], [], {}
        for line in node.run(f"drbdsetup events2 --now {self.name}").out.splitlines():
            kind, values = line.split()[1], dict(re.findall(r"(\S+?):(\S*)", line))
            if kind == "resource":
                roles.append(values["role"])
            elif kind == "connection":
                cstates.append(values["connection"])
            elif kind in ("device", "peer-device"):
                disks.setdefault(values["volume"], []).append(values.get("disk") or values["peer-disk"])
        return roles, cstates, ["/".join(states) for states in disks.values()]

    def wait(self, node, cstate=None, dstate=None, role=None, timeout=600, poll=None):
        """Wait until every volume of `node` is in these states (regular expressions)."""
        wanted = {"role": role, "cstate": cstate, "dstate": dstate}
        for _ in node.polls(timeout, 1):
            seen = dict(zip(("role", "cstate", "dstate"), self.states(node)))
            if all(want is None or (seen[what] and all(re.fullmatch(want, s) for s in seen[what]))
                   for what, want in wanted.items()):
                return seen
            if poll:
                poll(node)
        raise DrbdError(f"{self.name} on {node.name}: wanted "
                        f"{ {k: v for k, v in wanted.items() if v} }, still {seen} "
                        f"after {timeout} s\n{self.status(node)}")

    def wait_synced(self, timeout=900, poll=None, nodes=None):
        """Wait until all given members are connected and UpToDate on both sides."""
        for node in self.members if nodes is None else nodes:
            self.wait(node, cstate="Connected", dstate="UpToDate(/UpToDate)+", timeout=timeout,
                      poll=poll)

    def wait_held_back(self, node):
        """Wait until a node of DRBD 9 has a request for the first volume that it does not let in yet."""
        node.wait_until(f"grep -q back:.yes /sys/kernel/debug/drbd/resources/{self.name}/volumes/0/io_frozen")

    def status(self, node):
        """Text of drbdadm status."""
        done = node.run(f"drbdadm status {self.name} --verbose --statistics; cat /proc/drbd")
        return done.out + done.err

    def progress(self, node):
        """Percentage of a running resync (None when there is none)."""
        ask = "cat /proc/drbd" if node.tools_84 else f"drbdsetup status --statistics {self.name}"
        found = re.search(r"sync'ed:\s*([\d.]+)%|done:([\d.]+)", node.run(ask).out)
        return float(found.group(1) or found.group(2)) if found else None

    def peer_devices(self, node, peer=None):
        """What a node of DRBD 9 says of each volume at a peer (at all of them), with its counters."""
        seen = json.loads(node.sh(f"drbdsetup status {self.name} --json --statistics"))[0]
        return [volume for conn in seen["connections"] if not peer or conn["name"] == peer.name
                for volume in conn["peer_devices"]]

    def out_of_sync(self, node, peer=None):
        """KiB that a node holds to be different at a peer, or the sum for all of them."""
        if node.tools_84:
            return sum(int(n) for n in re.findall(r"\boos:(\d+)", node.sh("cat /proc/drbd")))
        return sum(volume["out-of-sync"] for volume in self.peer_devices(node, peer))

    # -- data ------------------------------------------------------------------------------------

    def primary(self, node, force=False):
        """Promote."""
        node.sh(f"drbdadm primary {'--force ' if force else ''}{self.name}")

    def secondary(self, node):
        """Demote."""
        node.sh(f"drbdadm secondary {self.name}")

    def checksum(self, node, device=None):
        """md5 of a whole block device, read from the disk and not from a cache."""
        device = device or self.device
        return node.sh(f"blockdev --flushbufs {device}; "
                       f"dd if={device} bs=1M iflag=direct status=none | md5sum",
                       timeout=900).split()[0]

    def data_checksums(self, volume=0, nodes=None):
        """md5 of the replicated part of each member's (or node's) backing device: what must be equal.

        All of them must be Secondary, which keeps writes away; the length is the DRBD device's.
        """
        minor, disk, _ = self.volumes[volume]

        def one(node):
            count = 512 * int(node.sh(f"cat /sys/block/drbd{minor}/size"))
            if re.fullmatch("/dev/vd[a-z]", disk):      # much cheaper on the host
                with open(node.disks[ord(disk[-1]) - ord("a")].path, "rb") as image:
                    return hashlib.md5(image.read(count)).hexdigest()
            return node.sh(f"blockdev --flushbufs {disk}; "
                           f"dd if={disk} bs=64k iflag=direct,count_bytes count={count} status=none"
                           " | md5sum", timeout=900).split()[0]
        return self.cluster.parallel(one, self.members if nodes is None else nodes)

    def differences(self, nodes, block=4096):
        """Numbers of the blocks of the first volume, which is on the first disk, that differ between nodes."""
        size = 512 * int(nodes[0].sh(f"cat /sys/block/drbd{self.volumes[0][0]}/size"))
        data = [node.disks[0].path.read_bytes()[:size] for node in nodes]
        return [n // block for n in range(0, size, block) if len({one[n:n + block] for one in data}) > 1]
