"""Running machines that are handed from one scenario to the next, which saves their boot."""

import difflib
import os
import shutil

from . import image
from .cluster import Cluster, run_directory
from .net import Net
from .splat import Splat

RESET_TIMEOUT = 120
# Lockdep never frees the stack traces of an unloaded module, and fails when its table is full.
MAX_USES = 25


def reset(nodes):
    """Undo what was done to machines; returns the lines that describe the state of each."""
    commands = {node: node.spawn(node.host_path(image.HERE / "reset.sh")) for node in nodes}
    return {node: command.check(RESET_TIMEOUT).out.splitlines() for node, command in commands.items()}


class Pool:
    """Idle machines of one kind, on one network. It serves one cluster at a time."""

    def __init__(self, kernel, engine, disks):
        self.kind = {"kernel": kernel, "engine": engine, "disks": disks}
        self.directory = run_directory("pool")
        self.net = Net()
        self.idle = {}          # node number -> machine
        self.clean_state = {}   # node number -> what reset.sh prints after a boot
        self.in_use = False

    def cluster(self, nodes, name, **options):
        """A cluster of shared machines if the options (those of Cluster) allow it, otherwise of its own."""
        if self.in_use or options != self.kind or not image.is_uml(options["kernel"]):
            return Cluster(nodes, name=name, **options)
        return SharedCluster(self, nodes, name)

    def close(self):
        """End all machines."""
        for node in self.idle.values():
            node.kill()
        self.net.close()
        shutil.rmtree(self.directory)


class SharedCluster(Cluster):
    """Takes machines from a pool, and gives back those that are clean after a successful run."""

    def __init__(self, pool, nodes, name):
        self.pool, self.clean = pool, []
        super().__init__(nodes, name=name, disks_in=pool.directory, **pool.kind)
        pool.in_use = True

    def _make_net(self):
        return self.pool.net

    def _make_node(self, number, *arguments):
        node = self.pool.idle.pop(number, None)
        if node:
            node.move(self, self.directory)
            return node
        return super()._make_node(number, *arguments)

    def start(self, numbers=None):
        """Start the machines that do not run yet."""
        chosen = self.nodes if numbers is None else [self.nodes[n] for n in numbers]
        for node in chosen:
            if node.process and (node.splats() or not node.running):
                raise Splat(f"{node.name} failed while idle, after {node.used_by[-1]}, console: {node.console}")
        fresh = [node for node in chosen if not node.process]
        seconds = super().start([node.number for node in fresh])
        for node, state in reset(fresh).items():
            self.pool.clean_state[node.number] = state
        return seconds

    def _tear_down(self):
        self.net.reset()
        for node, state in reset([node for node in self.nodes if node.running]).items():
            node.engine = node.booted_engine
            wanted = self.pool.clean_state.get(node.number, [])
            if state == wanted:
                self.clean.append(node)
            else:
                print(f"{node.name} is not used again:",
                      *difflib.unified_diff(wanted, state, lineterm="", n=0), sep="\n")

    def _release(self):
        for node in self.nodes:
            node.used_by.append(self.directory.name)
            kind = {"kernel": node.kernel, "engine": node.engine, "disks": tuple(disk.size for disk in node.disks)}
            if node in self.clean and not self.keep and kind == self.pool.kind and len(node.used_by) < MAX_USES:
                os.truncate(node.console, 0)
                node.ran_84 = False
                node.move(None, self.pool.directory)
                self.pool.idle[node.number] = node
            else:
                node.kill()
            for disk in node.disks:
                disk.erase()
        self.net.reset()
        self.pool.in_use = False
