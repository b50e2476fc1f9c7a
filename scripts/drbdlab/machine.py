"""One virtual machine under QEMU."""

import json
import os
import pathlib
import re
import shlex
import socket
import struct
import subprocess
import time

from . import image
from .channel import Channel, ChannelLost
from .net import dies_with_us, mac
from .splat import find_splats

# Megabytes; KASAN takes an eighth of it for its shadow and quarantines freed memory.
MEMORY = {"release": 512, "debug": 1024}
BOOT_TIMEOUT = 300
CONSOLE_INTERVAL = 0.05
UNDO_RECORD = struct.Struct("=Q4096s")      # see write-cache.c


class MachineError(Exception):
    """A machine could not be started or ended in a way that nobody asked for."""


class Disk:
    """A raw, sparse disk image; outlives the machine's process."""

    def __init__(self, path, size):
        self.path, self.size = pathlib.Path(path), size
        self.undo = pathlib.Path(f"{path}.undo")
        with open(self.path, "ab") as handle:
            handle.truncate(size)

    def resize(self, size):
        """Change the size of the file (a running machine sees it after a restart)."""
        self.size = size
        os.truncate(self.path, size)

    def erase(self):
        """Fill the disk with zeroes."""
        os.truncate(self.path, 0)
        os.truncate(self.path, self.size)

    def add_cache(self):
        """Give the disk a volatile write cache, before the machine starts. Only for User Mode Linux."""
        self.undo.touch()

    def lose_cache(self, lost):
        """After a kill: each block that was written since the last flush goes back, write by write, while lost() says so.

        Returns the number of blocks that went back.
        """
        log, versions, count = self.undo.read_bytes(), {}, 0
        for offset, data in UNDO_RECORD.iter_unpack(log[:len(log) - len(log) % UNDO_RECORD.size]):
            versions.setdefault(offset, []).append(data)
        with open(self.path, "r+b") as handle:
            for offset, older in versions.items():
                data = None
                while older and lost():
                    data = older.pop()
                if data:
                    os.pwrite(handle.fileno(), data, offset)
                    count += 1
        os.truncate(self.undo, 0)
        return count


class Machine:
    """A node: its disks, its kernel and module set, and the process while it runs.

    `kernel` ("release"/"debug") and `engine` may be changed between two starts. Engines: "84", the base
    kernel's driver; "9", ours with api_version=2; "9v1", ours without parameters, run by the 8.4 tools.
    """

    END = "b"   # the system request that ends the process: QEMU does not restart machines

    def __init__(self, lab, number, kernel, engine, disks, smp=2, accel="tcg"):
        self.lab, self.number = lab, number
        self.name = f"node{number}"
        self.kernel, self.engine = kernel, engine
        self.smp, self.accel = smp, accel
        self.memory = None      # megabytes, instead of the default
        self.directory = lab.directory / self.name
        self.directory.mkdir(parents=True, exist_ok=True)
        where = pathlib.Path(lab.disks_in or lab.directory)
        self.disks = [Disk(where / f"{self.name}-disk{n}.raw", size) for n, size in enumerate(disks)]
        self.console.touch()
        self.used_by = []       # earlier runs, if it comes from a pool
        self.process = self.channel = self.qmp = None
        self.expect_death = False
        self.booted_engine = engine
        self.ran_84 = False     # its console may have lines of that driver
        self.taps = [self.add_card(nic) for nic in range(lab.nics)]

    @property
    def console(self):
        """Path of the file with the kernel's messages."""
        return self.directory / "console.log"

    @property
    def tools_84(self):
        """Whether drbdadm takes its 8.4 path here: 8.4 syntax, v08 metadata, states in /proc/drbd."""
        return self.engine != "9"

    @property
    def options(self):
        """What the kernel's command line ends with; modprobe finds module parameters there, too."""
        return ("drbd.api_version=2 " if self.engine == "9" else "") + self.lab.append

    @property
    def module_root(self):
        """The directory that has lib/modules of the engine, as the machine sees it."""
        return self.host_path(image.modules_dir(self.kernel, self.engine))

    def load_engine(self, engine, parameters=""):
        """Replace the module without a reboot. The machine must have started with ours, for the transports."""
        self.engine = engine
        self.ran_84 |= engine == "84"
        api = {"84": "", "9v1": "api_version=1", "9": "api_version=2"}[engine]
        self.wait_until("[ ! -e /sys/module/drbd ] || rmmod drbd")
        self.sh(f"modprobe -d {self.module_root} drbd {api} {parameters}")

    def move(self, lab, directory):
        """Become a node of another cluster (None: of none), and take the log files to its directory."""
        self.lab, self.directory = lab, self.directory.rename(directory / self.name)

    def add_card(self, nic):
        """The host's end of a network card: its name."""
        return self.lab.net.add_tap(self.number, nic)

    # -- life ------------------------------------------------------------------------------------

    def _argv(self):
        port = self.directory / "agent.sock"
        qmp = self.directory / "qmp.sock"
        accel = {"kvm": "kvm", "tcg": "tcg,thread=multi,tb-size=256", "icount": "tcg,tb-size=256"}[self.accel]
        # An emulated machine often fails to calibrate its clock. It then has only jiffies, and ticks even while idle.
        clock = f"tsc_early_khz={image.tsc_khz()} " if self.accel == "tcg" else ""
        argv = [
            "qemu-system-x86_64", "-name", self.name, "-nodefaults", "-no-user-config",
            "-display", "none", "-no-reboot", "-machine", "q35", "-accel", accel,
            "-cpu", "host" if self.accel == "kvm" else "max,la57=off",
            # Without ACPI the kernel reads the MP table, which lists only the first core of each socket.
            "-smp", f"{self.smp},sockets={self.smp}", "-m", str(self.memory or MEMORY[self.kernel]),
            "-kernel", str(image.kernel_image(self.kernel)),
            "-initrd", str(image.initramfs(self.kernel, self.engine)),
            "-append", "console=ttyS0 panic=-1 oops=panic nokaslr mitigations=off tsc=reliable "
                       f"no_timer_check lab.node={self.number} lab.nics={self.lab.nics} "
                       + clock + self.options,
            "-chardev", f"file,id=console,path={self.console},append=on",
            "-serial", "chardev:console",
            "-chardev", f"socket,id=agent,path={port},server=on,wait=off",
            "-device", "virtio-serial-pci", "-device", "virtserialport,chardev=agent,nr=1,name=lab",
            "-qmp", f"unix:{qmp},server=on,wait=off",
            "-object", "rng-random,id=rng,filename=/dev/urandom",
            "-device", "virtio-rng-pci,rng=rng",
            "-virtfs", "local,path=/,mount_tag=hostroot,security_model=none,readonly=on,"
                       "multidevs=remap",
        ]
        if self.accel == "icount":
            argv += ["-icount", "shift=3"]     # 8 ns each: a faster one spins for minutes to calibrate its clocks
        for nic, tap in enumerate(self.taps):
            argv += ["-netdev", f"tap,id=net{nic},ifname={tap},script=no,downscript=no",
                     "-device", f"virtio-net-pci,netdev=net{nic},mac={mac(self.number, nic)},romfile="]
        for number, disk in enumerate(self.disks):
            # cache=unsafe: what the machine wrote is in the host's page cache and outlives a kill
            argv += ["-drive", f"file={disk.path},format=raw,if=none,id=d{number},cache=unsafe,"
                               "discard=unmap",
                     "-device", f"virtio-blk-pci,drive=d{number},serial=disk{number}"]
        return argv

    def launch(self):
        """Start the process without waiting for the agent."""
        if self.process:
            raise MachineError(f"{self.name} runs already")
        for name in ("agent.sock", "qmp.sock"):
            (self.directory / name).unlink(missing_ok=True)
        self.expect_death = False
        errors = open(self.directory / "qemu.log", "ab")
        self.process = subprocess.Popen(
            dies_with_us(self.lab.net.argv(*self._argv())), stdin=subprocess.DEVNULL,
            stdout=errors, stderr=errors, start_new_session=True)
        errors.close()
        self.channel = Channel(self.name, self.directory / "agent.sock")

    def wait_up(self, timeout=BOOT_TIMEOUT):
        """Wait for the agent."""
        self.ran_84 |= self.engine == "84"
        self.booted_engine = self.engine
        try:
            self.channel.wait_hello(timeout)
        except ChannelLost as error:
            raise MachineError(f"{error}\nconsole ({self.console}):\n" + self._console_tail()
                               + (self.directory / "qemu.log").read_text()) from error
        cpus = re.findall(r"Brought up 1 node, (\d+) CPU", self.console.read_text(errors="replace"))
        if cpus and int(cpus[-1]) != self.smp:
            raise MachineError(f"{self.name} has {cpus[-1]} CPUs instead of {self.smp}, console: {self.console}")

    def start(self):
        """Start and wait for the agent."""
        self.launch()
        self.wait_up()

    def _console_tail(self, lines=30):
        return "\n".join(self.console.read_text(errors="replace").splitlines()[-lines:]) + "\n"

    @property
    def running(self):
        """Whether the process lives."""
        return self.process is not None and self.process.poll() is None

    def _gone(self):
        if self.channel:
            self.channel.close()
        if self.qmp:
            self.qmp.close()
        self.process = self.channel = self.qmp = None

    def kill(self):
        """Pull the plug."""
        if self.process:
            self.expect_death = True
            if self.lab:
                self.lab.disturbed = True
            self.process.kill()
            self.process.wait()
            self._gone()

    def stop(self):
        """End the machine without ceremony, but let its kernel sync its disks first."""
        if self.running:
            self.expect_death = True
            try:
                self.channel.start(f"sync; echo {self.END} > /proc/sysrq-trigger")
                self.process.wait(60)
            except (ChannelLost, subprocess.TimeoutExpired):
                pass
        self.kill()

    def reboot(self):
        """An orderly end, then a start."""
        self.stop()
        self.start()

    def _qmp(self, command, arguments=None):
        if not self.qmp:
            self.qmp = socket.socket(socket.AF_UNIX)
            self.qmp.settimeout(60)
            self.qmp.connect(str(self.directory / "qmp.sock"))
            self.qmp_file = self.qmp.makefile("r")
            self.qmp_file.readline()
            self._qmp("qmp_capabilities")
        self.qmp.sendall(json.dumps({"execute": command, "arguments": arguments or {}}).encode() + b"\n")
        while True:
            answer = json.loads(self.qmp_file.readline())
            if "error" in answer:
                raise MachineError(f"{self.name}: QMP {command}: {answer['error']}")
            if "return" in answer:
                return answer["return"]

    def instructions(self):
        """How many the machine has carried out so far; only with accel="icount"."""
        return self._qmp("query-replay")["icount"]

    def program_counters(self):
        """Where the processors are that are not halted."""
        registers = self._qmp("human-monitor-command", {"command-line": "info registers -a"})
        return [int(address, 16) for address in re.findall(r"RIP=(\w+).*HLT=0", registers)]

    def pause(self):
        """Stop the machine's processors (it neither answers nor notices)."""
        self._qmp("stop")

    def resume(self):
        """Let a paused machine go on."""
        self._qmp("cont")

    # -- commands --------------------------------------------------------------------------------

    def spawn(self, command, stdin=None):
        """Start a command; returns a channel.Command at once."""
        if not self.channel:
            raise MachineError(f"{self.name} does not run")
        return self.channel.start(command, stdin)

    def run(self, command, timeout=300, stdin=None):
        """Run a command to its end, whatever its status; returns a channel.Command."""
        return self.spawn(command, stdin).wait(timeout)

    def sh(self, command, timeout=300, stdin=None):
        """Run a command that must succeed; returns its standard output."""
        return self.spawn(command, stdin).check(timeout).out

    def host_path(self, path):
        """Where the machine sees a file of the host."""
        return str(path)

    def write_file(self, path, text):
        """Write a file in the machine."""
        parent = os.path.dirname(path)
        self.sh(f"[ -d {parent} ] || mkdir -p {parent} && printf %s {shlex.quote(text)} > {path}")

    def read_file(self, path):
        """Read a file of the machine, as bytes."""
        return self.spawn(f"cat {path}").check().raw

    def polls(self, timeout, interval=2):
        """Yield whenever it is worth asking the machine again, until the timeout.

        That is at once, after each burst of messages on the console (DRBD logs its state changes), and
        at least once per interval. Watching the console costs next to nothing, unlike a command.
        PATIENCE=seconds in the environment caps the timeout, to see a scenario fail without a long wait.
        """
        deadline = time.monotonic() + min(timeout, float(os.environ.get("PATIENCE", timeout)))
        while True:
            asked = size = self.console.stat().st_size
            yield
            if time.monotonic() > deadline:
                return
            for _ in range(round(interval / CONSOLE_INTERVAL)):
                time.sleep(CONSOLE_INTERVAL)
                before, size = size, self.console.stat().st_size
                if asked != size == before:
                    break

    def wait_until(self, command, timeout=300, interval=0.7):
        """Repeat a command until it succeeds; returns its output."""
        for _ in self.polls(timeout, interval):
            last = self.run(command)
            if last.rc == 0:
                return last.out
        raise MachineError(f"{self.name}: '{command}' still fails ({last.rc}) after "
                           f"{timeout} s: {last.out[-2000:]} {last.err[-2000:]}")

    # -- faults of disks ---------------------------------------------------------------------------

    def dm_create(self, name, disk):
        """Put a device-mapper device /dev/mapper/NAME over a disk ("/dev/vda")."""
        self.sh(f"echo 0 $(blockdev --getsz {disk}) linear {disk} 0 | dmsetup create {name}")
        return f"/dev/mapper/{name}"

    def dm_behave(self, name, disk, how="linear", **options):
        """Change what a dm_create()d device does: "linear", "error", "flakey" (up=, down=, features=),
        "delay" (read_ms=, write_ms=)."""
        table = {
            "linear": "linear {d} 0",
            "error": "error",
            "flakey": "flakey {d} 0 {up} {down} {features}",
            "delay": "delay {d} 0 {read_ms} {d} 0 {write_ms}",
        }[how].format(d=disk, **{"up": 1, "down": 1, "features": "", "read_ms": 0, "write_ms": 0,
                                 **options})
        # no flush: I/O that waits in the suspended device meets the new table
        self.sh(f"dmsetup suspend --nolockfs --noflush {name} && "
                f"echo 0 $(blockdev --getsz {disk}) {table} | dmsetup load {name}; "
                f"rc=$?; dmsetup resume {name}; exit $rc")

    # -- judgement ---------------------------------------------------------------------------------

    def splats(self):
        """Excerpts of the console that a kernel must never print."""
        return [f"{self.name} ({self.console}):\n{s}" for s in
                find_splats(self.console.read_text(errors="replace"))]

    def kmemleak(self):
        """Unreferenced objects (text), "" when none or when the kernel has no kmemleak."""
        if not self.running or self.kernel == "release":
            return ""
        # A scan overlooks what is only in a register or on its way between two lists, and an object
        # younger than 5 s is not judged: what three scans miss is leaked.
        text = self.sh("k=/sys/kernel/debug/kmemleak; [ -e $k ] || exit 0; echo scan > $k; sleep 6; "
                       "echo scan > $k; [ -n \"$(cat $k)\" ] || exit 0; "
                       "sleep 6; echo scan > $k; cat $k", timeout=900)
        # User Mode Linux itself loses a few strings while it boots, and only stale pointers hide them.
        return "".join(leak for leak in re.split(r"(?m)^(?=unreferenced object)", text) if "make_umid_init" not in leak)
