"""Pairs that speak the protocol of DRBD 8.4: connecting, states, data generations, resync.

Node 0 runs the new engine and node 1, as a rule, the base kernel's 8.4 driver. Each scenario does what
it does from both sides.
"""

import os
import re
import shlex

import pytest
from conftest import DISKS
from test_control_plane import long, view

from drbdlab import Resource

ENGINES = {"v09": ("9", "84")}
KINDS = os.environ.get("PAIRS", ",".join(ENGINES)).split(",")
NET = {"protocol": "C", "ping-timeout": "30", "ping-int": "2", "timeout": "15", "ko-count": "0", "connect-int": "2"}
FAST = {"c-plan-ahead": "0", "resync-rate": "100M", "c-min-rate": "0"}
SYNCED = "Connected .* UpToDate/UpToDate"


class Pair(Resource):
    """A resource on two nodes, each with the configuration and the words of its own tools."""

    def config_of(self, node):
        """The resource file for a node; options are given as for DRBD 9."""
        text = self.config()
        if node.engine == "9":
            return text.replace("{\n", "{\n  options { auto-promote no; }\n", 1)
        text = re.sub(r" *(node-id|connection-mesh) .*\n", "", text)
        fencing = re.search(r" *fencing .*\n", text)
        return text.replace(fencing[0], "").replace("  disk {\n", "  disk {\n" + fencing[0]) if fencing else text

    def install(self, nodes=None):
        """Write the configurations and load the modules."""
        super().install(nodes)
        for node in self.members if nodes is None else nodes:
            node.sh(f"printf %s {shlex.quote(self.config_of(node))} > /etc/drbd.d/{self.name}.res")

    def summary(self, node):
        """For each volume a line like "SyncSource Primary/Secondary UpToDate/Inconsistent"."""
        if node.engine != "9":
            return [f"{cs} {ro} {ds}" for ro, cs, ds in zip(*self.states(node))]
        seen = view(self, node)
        if not seen:
            return []
        role, disks, peers = seen
        (cstate, peer_role, repls, peer_disks), = peers.values()
        words = {"Established": "Connected", "Off": {"Connecting": "WFConnection", "Connected": "WFReportParams"}}
        return [f"{words['Off'].get(cstate, cstate) if repl == 'Off' else words.get(repl, repl)} "
                f"{role}/{peer_role} {disk}/{peer_disk}" for repl, disk, peer_disk in zip(repls, disks, peer_disks)]

    def expect(self, node, pattern, timeout=300):
        """Wait until the summary of every volume begins with what a regular expression matches."""
        for _ in node.polls(timeout, 0.5):
            seen = self.summary(node)
            if seen and all(re.match(pattern, line) for line in seen):
                return
        raise AssertionError(f"{node.name} (engine {node.engine}): wanted {pattern}, still {seen}")

    def synced(self):
        """Wait until both are Connected and UpToDate."""
        for node in self.members:
            self.expect(node, SYNCED)

    def identical(self):
        """Wait until both are in sync; their disks must be equal then, if nothing writes."""
        self.synced()
        for volume in range(len(self.volumes)):
            assert len(set(self.data_checksums(volume))) == 1, f"volume {volume}: {self.differences(self.members)}"

    def both_ways(self):
        """(one, other), and the other way round."""
        return [tuple(self.members), tuple(reversed(self.members))]

    def adm(self, node, command):
        """drbdadm COMMAND for this resource."""
        return node.sh(f"drbdadm {command} {self.name}")

    def scribble(self, node, blocks=16, seek=0, device=None):
        """Write so many blocks of 4 KiB with random data."""
        node.sh(f"dd if=/dev/urandom of={device or self.device} bs={4 * blocks}k count=1 seek={seek * 4096} "
                "iflag=fullblock oflag=direct,seek_bytes status=none")


def mixed_pair(cluster, kind="v09", *, net=None, disk=None, handlers=None, sync=True, **made):
    """A connected pair with fresh metadata; with `sync` both disks are declared UpToDate.

    kind: a key of ENGINES.
    """
    lab = cluster(2, engine=list(ENGINES[kind]), disks=made.pop("disks", DISKS))
    pair = Pair(lab, options={"net": {**NET, **(net or {})}, "disk": {**FAST, **(disk or {})},
                              "handlers": handlers or {}}, **made)
    pair.install()
    pair.create_md()
    pair.up()
    for node in lab:
        pair.expect(node, "Connected .* Inconsistent/Inconsistent")
    if sync:
        for volume in range(len(pair.volumes)):
            lab[volume % 2].sh(f"drbdadm -- --clear-bitmap new-current-uuid {pair.name}/{volume}")
        pair.synced()
    return lab, pair


def kinds(short=()):
    """Run a scenario with each kind of pair; all are long but those named."""
    return pytest.mark.parametrize("kind", [pytest.param(k, marks=() if k in short else long) for k in KINDS])


@kinds(short=["v09"])
def test_84_initial_sync(cluster, kind):
    """With a shared secret: a forced promotion syncs the peer, and writes and the role get across."""
    lab, pair = mixed_pair(cluster, kind, sync=False, net={"cram-hmac-alg": "sha256", "shared-secret": '"right"'})
    for source, target in pair.both_ways():
        pair.scribble(source, 256, device="/dev/vda")
        wanted = pair.data_checksums(nodes=[source])
        pair.primary(source, force=True)
        pair.identical()
        assert pair.data_checksums(nodes=[target]) == wanted
        assert target.run(f"drbdadm primary {pair.name}").rc, "two Primaries"
        pair.scribble(source)
        pair.secondary(source)
        pair.expect(target, "Connected Secondary/Secondary")
        pair.primary(target)
        pair.scribble(target, seek=100)
        pair.secondary(target)
        pair.identical()
        pair.down()
        if source is lab[0]:
            pair.create_md()
            pair.up()
            for node in lab:
                pair.expect(node, "Connected .* Inconsistent/Inconsistent")
