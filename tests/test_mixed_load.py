"""Everything at once: nodes under load lose links, machines and disks, and are given commands, at random."""

import os
import time

import pytest
from test_control_plane import bring_up, finish, long, skip_initial_sync, view, wait_view
from test_data_plane import FAST, in_sync
from test_lost_primary import NET, Load, assert_same, seeded

from drbdlab import MIB

MINUTES = float(os.environ.get("MINUTES", "30"))
RUNS = int(os.environ.get("RUNS", "1"))     # each with a seed of its own
NODES = 5
SIZE = 48 * MIB
DEAD = 2        # so many machines at a time: the others have quorum


class Trouble:
    """A cluster under load, and what can happen to it. restore() brings back all links, machines and disks."""

    def __init__(self, lab, resource, rng):
        self.lab, self.resource, self.rng = lab, resource, rng
        self.gone, self.primary, self.load = set(), None, None
        self.begin = time.monotonic()

    def say(self, *what):
        """For whoever has to find out what happened."""
        print(f"{time.monotonic() - self.begin:7.1f}", *what, flush=True)

    def running(self):
        """Nodes whose machine runs."""
        return [node for node in self.lab if node.running]

    def promote(self):
        """Load on the first node that can be Primary; whoever that is has all that was acknowledged before."""
        for node in self.rng.sample(self.running(), len(self.running())):
            if node.run(f"drbdadm primary {self.resource.name}").rc:
                continue
            self.say("Primary:", node.name)
            if self.load and self.load.writer.acknowledged:
                self.load.writer.check(node)
            # Fast, so that writes meet each other; or so that one that a disk has missed is not overwritten soon.
            shape = self.rng.choice([{}, *({"kib": (SIZE - 2 * MIB) // 1024, "iops": n} for n in (160, 480))])
            self.primary, self.load = node, Load(self.resource, node, self.rng, **shape)
            return True
        return False

    def demote(self):
        """End the load."""
        self.load.stop()
        self.resource.secondary(self.primary)
        self.primary = None

    # -- what can happen -------------------------------------------------------------------------

    def link(self):
        """A link breaks, or is there again."""
        link = tuple(sorted(self.rng.sample(range(NODES), 2)))
        self.say("heal" if link in self.gone else "cut", *link)
        (self.lab.heal if link in self.gone else self.lab.cut)(*link)
        self.gone ^= {link}

    def partition(self):
        """One or two nodes are cut off."""
        few = self.rng.sample(range(NODES), self.rng.choice((1, 2)))
        self.say("cut off", *few)
        for a in few:
            for b in set(range(NODES)) - set(few):
                link = (min(a, b), max(a, b))
                self.lab.cut(*link)
                self.gone.add(link)

    def machine(self):
        """A machine dies, or is there again."""
        node = self.rng.choice(self.lab.nodes)
        if not node.running:
            self.start(node)
        elif len(self.running()) > NODES - DEAD:
            self.say("kill", node.name)
            node.kill()
            if node is self.primary:
                self.load.stop()
                self.primary = None
                self.promote()

    def disk(self):
        """A disk is taken away, or is there again."""
        node = self.rng.choice(self.running())
        verb = "attach" if "Diskless" in view(self.resource, node)[1] else "detach"
        self.command(node, verb, self.resource.name)

    def invalidate(self):
        """A disk's data is declared to be bad."""
        self.command(self.rng.choice(self.running()), "invalidate", self.resource.name)

    def verify(self):
        """Two disks are compared; returns whether they are."""
        node, peer = self.rng.sample(self.lab.nodes, 2)
        return node.running and self.command(node, "verify", f"{self.resource.name}:{peer.name}/0")

    def command(self, node, verb, *arguments):
        """A command, which may be refused as things are; returns whether it was carried out."""
        done = node.run(f"drbdadm {verb} {' '.join(arguments)}", timeout=900)
        self.say(node.name, verb, *arguments, "" if done.rc == 0 else "refused: " + done.err.strip().replace("\n", " "))
        return done.rc == 0

    # -- and its end -----------------------------------------------------------------------------

    def start(self, node):
        """A machine is there again."""
        self.say("start", node.name)
        node.start()
        self.resource.install([node])
        self.resource.up([node])

    def restore(self):
        """All links, machines and disks are there, though not in sync."""
        for link in self.rng.sample(sorted(self.gone), len(self.gone)):
            self.lab.heal(*link)
        self.gone = set()
        for node in self.lab:
            if not node.running:
                self.start(node)
        for node in self.lab:       # some may still be detaching
            node.wait_until(f"drbdadm attach {self.resource.name} 2>/dev/null; "
                            f"drbdadm dstate {self.resource.name} | grep -vqE '^(Diskless|Detaching|Failed)'")
        for node in self.lab:
            wait_view(self.resource, node, lambda seen: all(p[0] == "Connected" for p in seen[2].values()),
                      "not connected")

    def verify_in_peace(self):
        """Disks that are UpToDate all the time do not differ, while the Primary writes. In trouble they may, rightly."""
        in_sync(self.lab, self.resource)
        marks = [len(node.console.read_bytes()) for node in self.lab]
        in_sync(self.lab, self.resource)        # another resync may have begun in between
        compared = self.verify()
        in_sync(self.lab, self.resource)
        said = b"".join(node.console.read_bytes()[mark:] for node, mark in zip(self.lab, marks))
        if compared and b" disk( " not in said:
            assert b"Out of sync: start=" not in said, "a verify found differences"
            self.say("no differences")


def test_invalidated_under_load(cluster):
    """A disk is synced anew while the Primary writes: it has all when that is over, whichever node it is synced from."""
    lab, resource = bring_up(cluster, disk=FAST)
    skip_initial_sync(lab, resource)
    resource.primary(lab[0])
    for node in lab[1], lab[2]:
        load = Load(resource, lab[0], seeded())
        load.wait(20)
        node.sh(f"drbdadm invalidate {resource.name}")
        in_sync(lab, resource)
        load.stop()
        assert_same(lab, resource, lab.nodes)
    resource.secondary(lab[0])
    finish(lab, resource)


@long
@pytest.mark.parametrize("run", range(RUNS))
def test_everything_at_once(cluster, run):
    """Five nodes under load; again and again all is restored, and then all disks are equal and nothing is lost."""
    rng = seeded()
    lab, resource = bring_up(cluster, NODES, disks=(SIZE,), capture=False,
                             disk={**FAST, "c-min-rate": "0"}, net={**NET, "verify-alg": "crc32c"},
                             options={"quorum": "majority", "on-no-quorum": "suspend-io",
                                      "on-no-data-accessible": "suspend-io"})
    skip_initial_sync(lab, resource)
    trouble = Trouble(lab, resource, rng)
    events = [trouble.link] * 4 + [trouble.machine, trouble.disk] * 2 + [
        trouble.partition, trouble.invalidate, trouble.verify]
    rounds = 0
    while time.monotonic() < trouble.begin + 60 * MINUTES:
        if not trouble.primary:
            assert trouble.promote(), "all links, machines and disks are there, and no node can be Primary"
        trouble.load.wait(20)
        for _ in range(rng.randrange(2, 10)):
            rng.choice(events)()
            time.sleep(rng.choice([0, 0.2, 1, 5]))
        trouble.restore()
        for node in lab:
            assert b"split brain" not in node.console.read_bytes(), f"{node.name} sees a split brain"
        if trouble.primary:
            trouble.load.wait(20)
            if rng.random() < 0.5:
                trouble.verify_in_peace()
            trouble.demote()
        if rng.random() < 0.5:
            assert_same(lab, resource, lab.nodes)
            rounds += 1
            trouble.say("all disks are equal")
    assert_same(lab, resource, lab.nodes)
    assert trouble.promote()
    trouble.load.wait(20)
    trouble.demote()
    print(f"{rounds + 1} times all disks were equal")
    finish(lab, resource)
