"""One virtual machine under User Mode Linux: the debug kernel as a program, many times faster than emulation.

It has the same disks (/dev/vda, ...), network cards (eth0, ...) and agent as a machine under QEMU, and the
host's root file system below an overlay. It knows no KVM, no virtio, and no RDMA.
"""

import os
import signal
import socket
import subprocess

from . import image
from .channel import Channel
from .machine import Machine, MachineError
from .net import dies_with_us, mac
from .splat import find_splats

MEMORY = 800    # megabytes; KASAN takes an eighth of it for its shadow
SMP_KERNELS = ("uml", "uml-kasan", "uml-debug")
# NAPI polls in a signal handler that blocks the timer tick. The slowest kernel can stay there until RCU reports a stall.
OPTIONS = {"uml": ["slab_debug=FZP"], "uml-kasan": ["slab_debug=-"], "uml-debug": ["slab_debug=-", "lab.threaded_napi"]}


class UmlMachine(Machine):
    """A node whose kernel is a configuration for User Mode Linux: "uml", "uml-leaks", "uml-release"."""

    END = "o"   # and nothing else at the same time: its kernel would free its threads twice

    def add_card(self, nic):
        """The kernel's transport for taps crashes with spin lock debugging (7.3): raw sockets instead."""
        return self.lab.net.add_wire(self.number, nic)

    def _wrappers(self):
        """Commands that make a kernel with several processors cheaper to run, and give disks their cache.

        A processor that wakes another one often holds a spin lock. With the host's normal policy the woken
        one preempts it, and then spins for a whole time slice; SCHED_BATCH does not preempt on wake-up.
        """
        cache = image.build_write_cache() if any(disk.undo.exists() for disk in self.disks) else ""
        if self.kernel not in SMP_KERNELS:
            return ["env", f"LD_PRELOAD={cache}"]
        return ["chrt", "--batch", "0", "env", f"LD_PRELOAD={image.build_lazy_ipi()} {cache}"]

    def _argv(self, agent=None):
        argv = [*self._wrappers(), str(image.uml_kernel(self.kernel)), f"mem={self.memory or MEMORY}M",
                f"ncpus={self.smp}", "seccomp=on",
                "lpj=10000000",     # saves the calibration of the delay loop
                *OPTIONS.get(self.kernel, []),
                f"umid={self.lab.net.holder.pid}-{self.name}",
                "root=/dev/root", "rootfstype=hostfs", "rootflags=/", "ro", "panic=-1", "oops=panic",
                f"init={image.HERE / 'init-uml.sh'}", f"lab.node={self.number}", f"lab.nics={self.lab.nics}",
                f"lab.agent={image.build_agent()}", f"lab.modules={image.modules_dir(self.kernel, self.engine)}",
                "con=null", "con0=null,fd:1", f"ssl0=fd:{agent},fd:{agent}", *self.options.split()]
        for nic, tap in enumerate(self.taps):
            # Less than the NAPI budget of 64: vector_poll() completes also after using all of it, and stalls.
            # The driver sends on one raw socket and receives on another, which would also see the sent frames.
            argv.append(f"vec{nic}:transport=raw,ifname={tap},depth=63,gro=1,mac={mac(self.number, nic)},"
                        f"bpffile={image.incoming_filter()}")
        argv += [f"ubd{chr(ord('a') + number)}={disk.path}" for number, disk in enumerate(self.disks)]
        return argv

    def launch(self):
        """Start the process without waiting for the agent."""
        if self.process:
            raise MachineError(f"{self.name} runs already")
        self.expect_death = False
        ours, theirs = socket.socketpair()
        with open(self.console, "ab") as console:
            self.process = subprocess.Popen(
                dies_with_us(self.lab.net.argv(*self._argv(theirs.fileno()))), stdin=subprocess.DEVNULL,
                stdout=console, stderr=console, start_new_session=True, pass_fds=[theirs.fileno()],
                env={**os.environ, "TMPDIR": "/dev/shm"})
        theirs.close()
        (self.directory / "qemu.log").touch()
        self.channel = Channel(self.name, ours)

    def kill(self):
        """Pull the plug."""
        if self.process:
            # its processors are threads, and the machine's processes are processes of the host
            try:
                os.killpg(self.process.pid, signal.SIGKILL)
            except ProcessLookupError:
                pass
        super().kill()

    def host_path(self, path):
        """Below /old, it also sees what its own /tmp and /run hide."""
        return f"/old{path}"

    def splats(self):
        """As for every machine, but what this architecture complains of while it boots is no fault of ours."""
        # The console of a machine from a pool does not begin with a boot.
        first, *boots = self.console.read_text(errors="replace").split("] Linux version ")
        ours = "\n".join([first, *(boot.partition(" as init process\n")[2] for boot in boots)])
        return [f"{self.name} ({self.console}):\n{s}" for s in find_splats(ours)]

    def pause(self):
        """Stop the machine's processors."""
        self.process.send_signal(signal.SIGSTOP)

    def resume(self):
        """Let a paused machine go on."""
        self.process.send_signal(signal.SIGCONT)
