"""The private network of a lab: a namespace with one bridge a network, taps, cuts, captures."""

import os
import pathlib
import re
import signal
import subprocess
import time

# What tcpdump says at its end, and for SIGUSR1.
COUNTS = re.compile(r"(\d+) packets? captured\W+(\d+) packets? received by filter\W+(\d+) packets? dropped by kernel")


class NetError(Exception):
    """Something of the lab's network could not be set up."""


def dies_with_us(argv):
    """argv such that the process gets SIGKILL when the calling thread ends, however it ends."""
    return ["setpriv", "--pdeathsig", "KILL", "--", *argv]


def mac(node, nic):
    """Hardware address of network card `nic` of `node`."""
    return "52:54:00:77:%02x:%02x" % (nic, node)


class Net:
    """A network namespace that exists as long as its holder process does."""

    def __init__(self, nets=1):
        self.nets = nets
        self.captures = []
        self.cuts = set()
        self.wires = set()
        # Ctrl-C is for the lab, which takes things down in order: not for the holder.
        self.holder = subprocess.Popen(
            dies_with_us(["unshare", "--net", "sh", "-c", "echo up; exec sleep infinity"]),
            stdout=subprocess.PIPE, start_new_session=True)
        if self.holder.stdout.readline() != b"up\n":
            raise NetError("cannot make a network namespace (unshare --net failed)")
        try:
            self.ip("link set lo up")
            for net in range(nets):
                self.ip(f"link add br{net} type bridge stp_state 0 forward_delay 0 mcast_snooping 0")
                self.ip(f"link set br{net} up")
            self.nft("add table bridge lab; "
                     "add set bridge lab cut { type ether_addr . ether_addr; }; "
                     "add chain bridge lab fwd_cut { type filter hook forward priority 0; }; "
                     "add rule bridge lab fwd_cut ether saddr . ether daddr @cut drop")
        except Exception:
            self.close()
            raise

    def argv(self, *argv):
        """Command line that runs `argv` inside the namespace."""
        return ["nsenter", f"--net=/proc/{self.holder.pid}/ns/net", "--", *argv]

    def _run(self, *argv, stdin=None):
        done = subprocess.run(self.argv(*argv), input=stdin, text=True, capture_output=True)
        if done.returncode:
            raise NetError(f"{' '.join(argv)} {stdin or ''}: {done.stderr.strip()}")
        return done.stdout

    def ip(self, command):
        """Run ip(8) in the namespace."""
        return self._run("ip", *command.split())

    def nft(self, commands):
        """Run nft(8) in the namespace."""
        return self._run("nft", "-f", "-", stdin=commands.replace("; add", "\nadd") + "\n")

    def add_tap(self, node, nic):
        """A tap for a machine's card, on the bridge of that number; returns its name."""
        name = f"t{node}n{nic}"
        self.ip(f"tuntap add dev {name} mode tap")
        self.ip(f"link set {name} master br{nic} up")
        return name

    def add_wire(self, node, nic):
        """A pair of virtual cards, one on the bridge; returns the name of the other one, for raw sockets."""
        name = f"u{node}n{nic}"
        if name not in self.wires:
            self.ip(f"link add {name} type veth peer name t{node}n{nic}")
            self.ip(f"link set t{node}n{nic} master br{nic} up")
            self.ip(f"link set {name} promisc on up")
            self.wires.add(name)
        return name

    def cut(self, a, b, nic=None):
        """Drop every frame between two nodes (on one network or all)."""
        self._change_cut("add", a, b, nic)

    def heal(self, a, b, nic=None):
        """Undo cut()."""
        self._change_cut("delete", a, b, nic)

    def _change_cut(self, verb, a, b, nic):
        for n in range(self.nets) if nic is None else [nic]:
            key = (min(a, b), max(a, b), n)
            if (key in self.cuts) == (verb == "add"):
                continue
            pairs = ", ".join(f"{mac(x, n)} . {mac(y, n)}" for x, y in ((a, b), (b, a)))
            self.nft(f"{verb} element bridge lab cut {{ {pairs} }}")
            self.cuts ^= {key}

    def wait_quiet(self, seconds, timeout=120):
        """Wait until no packet has passed for that long."""
        counters = pathlib.Path(f"/proc/{self.holder.pid}/net/dev")
        last, since, deadline = None, None, time.monotonic() + timeout
        while (now := time.monotonic()) < deadline:
            seen = counters.read_text()
            if seen != last:
                last, since = seen, now
            elif now - since >= seconds:
                return
            time.sleep(0.05)
        raise NetError(f"the network is not quiet after {timeout} s")

    def capture(self, path, addresses=(), nic=0, expression=None):
        """Record what passes between addresses (all of it when none is given) into a file."""
        hosts = " and ".join(f"host {a}" for a in addresses)
        argv = ["tcpdump", "-i", f"br{nic}", "-w", str(path), "-U", "-s", "0", "-B", "65536",
                "-Z", "root", expression or (f"tcp and {hosts}" if hosts else "tcp")]
        capture = Capture(self, path, argv)
        self.captures.append(capture)
        return capture

    def reset(self):
        """End captures and restore all links."""
        while self.captures:
            self.captures.pop().stop()
        for cut in list(self.cuts):
            self.heal(*cut)

    def close(self):
        """End captures and the namespace."""
        for capture in self.captures:
            capture.stop()
        self.holder.kill()
        self.holder.wait()
        self.holder.stdout.close()


class Capture:
    """A running tcpdump."""

    def __init__(self, net, path, argv):
        self.path = pathlib.Path(path)
        self.dropped = 0
        self.errors = open(f"{path}.err", "w+", encoding="utf-8")
        self.process = subprocess.Popen(dies_with_us(net.argv(*argv)), stdout=subprocess.DEVNULL,
                                        stderr=self.errors, start_new_session=True)
        for _ in range(500):
            if self.path.exists() and self.path.stat().st_size >= 24:
                return
            if self.process.poll() is not None:
                break
            time.sleep(0.02)
        raise NetError(f"tcpdump does not run: {pathlib.Path(self.errors.name).read_text()}")

    def _drain(self):
        """Wait for what the kernel has for tcpdump: it hands over a block that is not full only after a second."""
        due, deadline = None, time.monotonic() + 10
        while self.process.poll() is None and time.monotonic() < deadline:
            self.process.send_signal(signal.SIGUSR1)
            time.sleep(0.1)
            counts = COUNTS.findall(pathlib.Path(self.errors.name).read_text())
            if counts:
                written, received, dropped = map(int, counts[-1])
                due = received if due is None else due
                if written + dropped >= due:
                    return

    def stop(self):
        """End the capture; returns its path. Fails when the kernel dropped packets."""
        if self.process is None:
            return self.path
        self._drain()
        self.process.send_signal(signal.SIGINT)
        self.process.wait()
        self.process = None
        self.errors.seek(0)
        text = self.errors.read()
        self.errors.close()
        os.unlink(self.errors.name)
        counts = COUNTS.findall(text)
        self.dropped = int(counts[-1][2]) if counts else 0
        return self.path
