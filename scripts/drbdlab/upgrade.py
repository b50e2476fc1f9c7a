"""A rolling upgrade from the 8.4 driver to three nodes of DRBD 9, under a writer that never gets an error."""

import time

from .cluster import MIB
from .drbd import Resource
from .workload import AckedWriter

# The bitmaps for two peers fit into the block that v08 has for one, so the internal metadata does not grow.
DISK = 64 * MIB
OPTIONS = {"net": {"protocol": "C", "connect-int": "1", "ping-timeout": "100"},
           "disk": {"c-plan-ahead": "0", "resync-rate": "100M"}}
DRIVERS = {"84": "8.4", "9v1": "new", "9": "new, v09"}
WRITES = 100

# create-md converts to one bitmap slot, whatever it is asked for.
CONVERT = """set -e
meta="drbdmeta --force 0 v09 /dev/vda internal"
$meta create-md 1
$meta apply-al
$meta dump-md > /tmp/md
sed -i 's/^max-peers 1;/max-peers 2;/; $a bitmap[1] { }' /tmp/md
$meta restore-md /tmp/md"""


class Upgrade:
    """The steps, on a cluster of three machines with engine "84" and one disk of DISK bytes."""

    def __init__(self, cluster):
        self.cluster = cluster
        self.resource = Resource(cluster, options=OPTIONS, nodes=cluster.nodes[:2])
        self.primary = cluster[0]
        self.writers, self.checked = [], 0

    # -- the writer ------------------------------------------------------------------------------

    def write(self):
        """Go on in a fresh region: writing over the last one would hide what a resync has missed."""
        if self.writers:
            self.writers[-1].stop()
        writer = AckedWriter(self.resource.device, len(self.writers) * MIB)
        self.writers.append(writer)
        writer.begin(self.primary)
        deadline = time.monotonic() + 300
        while writer.acknowledged < WRITES:
            if writer.command.done.is_set() or time.monotonic() > deadline:
                raise ValueError(f"the writer on {self.primary.name} does not get on: {writer.command.err}")
            time.sleep(0.05)

    def stop(self):
        """End the writer, which must not have ended by an error."""
        writer = self.writers[-1]
        if writer.command.done.is_set():
            raise ValueError(f"the writer on {self.primary.name} has failed: {writer.command.err}")
        writer.stop()

    def promote(self, node):
        """The node takes over, and has all that was acknowledged since the last one did."""
        node.wait_until(f"drbdadm primary {self.resource.name}")
        self.primary = node
        for writer in self.writers[self.checked:]:
            writer.check(node)
        self.checked = len(self.writers)
        self.write()

    def switch_over(self, node):
        """Move the Primary in order."""
        self.stop()
        self.primary.wait_until(f"drbdadm secondary {self.resource.name}")
        self.promote(node)

    # -- nodes -----------------------------------------------------------------------------------

    def boot(self, node, engine, prepare=None):
        """Start a machine with a driver, and let it catch up while the writer goes on."""
        node.engine = engine
        node.start()
        self.resource.install([node])
        if prepare:
            node.sh(prepare)
        self.write()
        self.resource.up([node])
        self.resource.wait_synced()

    def replace(self, node, engine, prepare=None):
        """Reboot the Secondary into another driver, and make it Primary."""
        self.resource.down([node])
        self.write()
        node.stop()
        self.boot(node, engine, prepare)
        self.switch_over(node)
        return self.summary()

    def summary(self):
        """Who runs what, and what has been checked."""
        drivers = " + ".join(DRIVERS[node.engine] for node in self.resource.members)
        writes = sum(writer.acknowledged for writer in self.writers[:self.checked])
        return f"{drivers}; {self.primary.name} took over, none of {writes} acknowledged writes lost"

    # -- steps -----------------------------------------------------------------------------------

    def begin(self):
        """What there is before the upgrade."""
        self.cluster.start([0, 1])
        self.resource.install()
        self.resource.create_md()
        self.resource.up()
        self.resource.wait(self.primary, cstate="Connected")
        self.resource.primary(self.primary, force=True)
        self.resource.wait_synced()
        self.write()
        return self.primary.sh("head -n 1 /proc/drbd").strip()

    def crash(self):
        """The new driver's Primary dies while it writes; the old driver finds its activity log."""
        dead, survivor = self.primary, self.cluster[0]
        dead.kill()
        self.writers[-1].stop()
        self.promote(survivor)
        self.boot(dead, "84")
        self.switch_over(dead)
        return self.summary()

    def grow(self):
        """A third node."""
        pair, third = list(self.resource.members), self.cluster[2]
        third.engine = "9"
        self.resource.members.append(third)
        self.resource.install(pair)
        for node in pair:
            node.sh(f"drbdadm adjust {self.resource.name}")
        self.boot(third, "9", f"drbdadm --force create-md {self.resource.name}")
        self.checked = 0
        self.switch_over(third)
        return self.summary()

    def compare(self):
        """Byte for byte."""
        self.stop()
        self.writers[-1].check(self.primary)
        self.primary.wait_until(f"drbdadm secondary {self.resource.name}")
        sums = self.resource.data_checksums()
        if len(set(sums)) != 1:
            raise ValueError(f"the disks differ: {sums}")
        return "all three backing devices are identical"

    def run(self, step):
        """All of it; step(title, function, *arguments) runs one step, whose result says what it proved."""
        first, second = self.resource.members
        step("two nodes with the 8.4 driver", self.begin)
        step("node1 gets the new driver", self.replace, second, "9v1")
        step("node1 crashes, goes back to 8.4", self.crash)
        step("node0 gets the new driver", self.replace, first, "9v1")
        step("node1 gets it again", self.replace, second, "9v1")
        step("drbdmeta converts node0", self.replace, first, "9", CONVERT)
        step("drbdmeta converts node1", self.replace, second, "9", CONVERT)
        step("a third node joins", self.grow)
        step("compare the disks", self.compare)
