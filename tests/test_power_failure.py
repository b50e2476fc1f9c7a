"""All nodes lose power at once, and their disks lose what was not flushed. Every acknowledged commit survives.

ROUNDS sets the number of power failures. SEED repeats the choices of a run, though not its timing.
"""

import collections
import os
import random
import re
import shlex
import subprocess

import pytest
from conftest import KERNEL, TOP
from test_control_plane import finish, long, skip_initial_sync, start_fresh
from test_data_plane import FAST, in_sync
from test_old_protocols import wait_writes

from drbdlab import MIB, Resource, image
from drbdlab.workload import LostWrite

ROUNDS = int(os.environ.get("ROUNDS", "100" if os.environ.get("ALL") else "3"))
# All nodes boot at once, so their connect transactions collide, and each retry waits for ping-timeout.
NET = {"protocol": "C", "ping-timeout": "100", "ping-int": "30", "timeout": "250", "socket-check-timeout": "10",
       "connect-int": "30"}


class Ext4:
    """Replaces files in a circle, and then overwrites a counter in place.

    The first ends with a journal commit, which carries its own flush. The second ends with an empty flush.
    """

    SIZE, META_DISK, SLOTS = 16 * MIB, "/dev/vdb", 16
    WRITER = f"""
import os, sys
directory = os.open("/mnt", os.O_RDONLY)
counter = os.open("/mnt/counter", os.O_WRONLY | os.O_CREAT)
for number in range(*map(int, sys.argv[1:])):
    fd = os.open("/mnt/new", os.O_WRONLY | os.O_CREAT | os.O_TRUNC)
    os.write(fd, b"%d\\n" % number * (1 + number * 997 % 5000))
    os.fsync(fd)
    os.close(fd)
    os.rename("/mnt/new", "/mnt/slot%d" % (number % {SLOTS}))
    os.fsync(directory)
    os.pwrite(counter, b"%20d" % (number + 1), 0)
    os.fdatasync(counter)
    os.write(1, b"%d\\n" % number)
"""

    def __init__(self):
        self.command, self.next = None, 0

    def create(self, node):
        """Only a database has to be created, started and stopped."""

    start = stop = create

    def begin(self, node, count=10 ** 9):
        self.command = node.spawn(f"exec /usr/bin/python3 -I -c {shlex.quote(self.WRITER)} {self.next} {self.next + count}")

    @property
    def acknowledged(self):
        return self.command.out.count("\n")

    def check(self, node):
        """Each file is whole, and no older than acknowledged."""
        end = self.next + self.acknowledged
        found = {}
        for line in node.sh("cd /mnt && grep -Has '' slot* | uniq -c").splitlines():
            whole = re.fullmatch(r" *(\d+) slot(\d+):(\d+)", line)
            assert whole and int(whole[1]) == 1 + int(whole[3]) * 997 % 5000, f"{node.name}: damaged file: {line[:80]!r}"
            found[int(whole[2])] = int(whole[3])
        for number in range(max(0, end - self.SLOTS), end):
            if found.get(number % self.SLOTS, -1) < number:
                raise LostWrite(f"file {number} was acknowledged, {node.name} has {found}")
        if (counter := int(node.sh("cat /mnt/counter"))) < end:
            raise LostWrite(f"the counter was acknowledged as {end}, {node.name} has {counter}")
        self.next = end


class PostgreSQL:
    """The transactions of pgbench, which also count themselves for each client."""

    SIZE, META_DISK, CLIENTS = 128 * MIB, "internal", 4
    SETTINGS = ("listen_addresses = ''\nunix_socket_directories = '/tmp'\nshared_buffers = 4MB\nmax_connections = 10\n"
                "min_wal_size = 2MB\nmax_wal_size = 4MB\nrecovery_init_sync_method = syncfs\n")
    BALANCES = ("accounts", "abalance"), ("tellers", "tbalance"), ("branches", "bbalance"), ("history", "delta")

    def __init__(self):
        subprocess.run([TOP / "scripts/setup", "postgresql"], check=True)
        self.command, self.commits = None, [0] * self.CLIENTS

    @staticmethod
    def as_owner(script):
        return ("cd /tmp && PGHOST=/tmp PGDATA=/mnt/data PATH=$(ls -dv /usr/lib/postgresql/*/bin | tail -n 1):$PATH "
                f"setpriv --reuid postgres --regid postgres --clear-groups sh -ec {shlex.quote(script)}")

    def start(self, node):
        # After a boot, another process may have the number in the lock file.
        node.sh(self.as_owner("rm -f $PGDATA/postmaster.pid; pg_ctl -s -t 900 -l /tmp/log start || ! cat /tmp/log"), 1000)

    def sql(self, node, query):
        return node.sh(self.as_owner(f"psql -XAt -c {shlex.quote(query)}"), 900).split()

    def create(self, node):
        node.sh("install -d -o postgres /mnt/data && " + self.as_owner(
            f"initdb --no-sync --data-checksums --wal-segsize=1; printf %s {shlex.quote(self.SETTINGS)} >> $PGDATA/postgresql.conf"), 1800)
        self.start(node)
        node.sh(self.as_owner("pgbench -q -i"), 1800)
        self.sql(node, f"create table commits as select generate_series(0, {self.CLIENTS - 1}) as client, 0 as n")

    def begin(self, node):
        # pgbench buffers its log of transactions, but not its debug output.
        self.command = node.spawn(self.as_owner(
            "pgbench --show-script=tpcb-like 2>&1 | "
            "sed 's/^END;/UPDATE commits SET n = n + 1 WHERE client = :client_id;\\n&/' > script; "
            f"pgbench --debug -n -f script -c {self.CLIENTS} -T 3600 2>&1 | grep --line-buffered -E 'executing script|error'"))

    def _acknowledged(self):
        """A client begins a transaction when it has seen the commit of the one before."""
        assert "error" not in self.command.out, self.command.out[-1000:]
        begun = collections.Counter(re.findall(r"client (\d+) executing script", self.command.out))
        return [max(0, begun[str(client)] - 1) for client in range(self.CLIENTS)]

    @property
    def acknowledged(self):
        return sum(self._acknowledged())

    def check(self, node):
        """The server recovers, has every commit, and no half of one."""
        self.start(node)
        wanted = [old + new for old, new in zip(self.commits, self._acknowledged())]
        self.commits = [int(n) for n in self.sql(node, "select n from commits order by client")]
        if any(self.commits[client] < count for client, count in enumerate(wanted)):
            raise LostWrite(f"{wanted} commits were acknowledged, {node.name} has {self.commits}")
        sums = self.sql(node, " union all ".join(f"select sum({column}) from pgbench_{table}" for table, column in self.BALANCES))
        assert len(sums) == len(self.BALANCES) and len(set(sums)) == 1, sums

    def stop(self, node):
        node.sh(self.as_owner("pg_ctl -s -t 900 stop"), 1000)
        # pg_ctl returns when the lock file is gone; the server then still has its working directory.
        node.wait_until("! readlink /proc/[0-9]*/cwd | grep -q ^/mnt")


def bring_up(cluster, load, nodes, **disk):
    """The first node is Primary, and has the file system mounted."""
    lab = cluster(nodes, kernel=KERNEL if image.is_uml(KERNEL) else "uml", engine="9", disks=(load.SIZE, MIB),
                  capture=False, start=False)
    for node in lab:
        for one in node.disks:
            one.add_cache()
    lab.start()
    resource = Resource(lab, volumes=((0, "/dev/vda", load.META_DISK),),
                        options={"options": {"auto-promote": "no"}, "net": NET, "disk": {**FAST, **disk}})
    start_fresh(resource)
    skip_initial_sync(lab, resource)
    resource.primary(lab[0])
    lab[0].sh(f"mkfs.ext4 -q -b 4096 -E nodiscard {resource.device} && mount {resource.device} /mnt")
    load.create(lab[0])
    lab[0].sh("sync -f /mnt")
    lab.all("sync /dev/vda")
    return lab, resource


def power_failure(lab, resource, load, lost):
    """Stop all machines before any can miss another, and boot them again; lost(node) is for Disk.lose_cache()."""
    for node in lab:
        node.pause()
    for node in lab:
        node.kill()
    load.command.done.wait(300)
    blocks = [sum(disk.lose_cache(lost(node)) for disk in node.disks) for node in lab]
    print(f"{load.acknowledged} commits; blocks lost from the caches: {blocks}")
    lab.start()
    resource.install()


@long
@pytest.mark.parametrize("workload", [Ext4, PostgreSQL], ids=["ext4", "postgresql"])
def test_power_failure(cluster, workload):
    """Any node takes over: before it has met the others, as soon as it has, or after their resyncs."""
    seed = int(os.environ.get("SEED", random.randrange(1 << 32)))
    print(f"SEED={seed}")
    dice, load = random.Random(seed), workload()

    def lost(_):
        chance, own = dice.choice((0.5, 1)), random.Random(dice.random())
        return lambda: own.random() < chance

    lab, resource = bring_up(cluster, load, 3)
    primary = lab[0]
    for number in range(ROUNDS):
        load.begin(primary)
        wait_writes(load, dice.randrange(10, 100))
        power_failure(lab, resource, load, lost)
        primary, when = dice.choice(lab.nodes), ("alone", "connected", "in sync")[number % 3]
        print(f"round {number}: {primary.name} takes over {when}")
        first = [primary] if when == "alone" else lab.nodes
        resource.up(first)
        if when == "connected":
            resource.wait(primary, cstate="Connected")
        elif when == "in sync":
            in_sync(lab, resource)
        resource.primary(primary)
        primary.sh(f"mount {resource.device} /mnt")
        load.check(primary)
        if when == "alone":
            resource.up([node for node in lab if node is not primary])
        in_sync(lab, resource)
        load.stop(primary)
        primary.sh(f"umount /mnt && e2fsck -fn {resource.device}")
        assert resource.differences(lab.nodes) == []
        primary.sh(f"mount {resource.device} /mnt")
        load.start(primary)
    load.stop(primary)
    primary.sh("umount /mnt")
    finish(lab, resource)


@long
def test_power_failure_without_flushes(cluster):
    """The scenario above can fail: a Secondary that does not flush at the end of an epoch loses a commit."""
    load = Ext4()
    lab, resource = bring_up(cluster, load, 2, **{"disk-flushes": "no"})
    lab[0].sh("mount -o remount,commit=3600,noinit_itable /mnt")
    load.begin(lab[0], 3)
    load.command.check()
    power_failure(lab, resource, load, lambda _: lambda: True)
    resource.up([lab[1]])
    resource.primary(lab[1])
    lab[1].sh(f"mount {resource.device} /mnt")
    with pytest.raises(LostWrite):
        load.check(lab[1])
