"""The initial RAM file system of a test machine: busybox, the agent, kernel modules, init.sh."""

import functools
import os
import pathlib
import socket
import struct
import subprocess

HERE = pathlib.Path(__file__).resolve().parent
TOP = HERE.parent.parent
BUILD = pathlib.Path(os.environ.get("BUILD", TOP / "build"))
BUSYBOX = pathlib.Path("/bin/busybox")


class KernelMissing(Exception):
    """The kernel or the module set asked for has not been built."""


def kernel_image(kernel):
    """Path of the bzImage of configuration `kernel` ("release", "debug")."""
    path = BUILD / "k" / kernel / "arch/x86/boot/bzImage"
    if not path.exists():
        raise KernelMissing(f"{path} is missing: run scripts/build-kernel {kernel}")
    return path


def is_uml(kernel):
    """Whether a configuration is for User Mode Linux ("uml", "uml-release")."""
    return kernel.startswith("uml")


def uml_kernel(kernel):
    """Path of the program that is the kernel of configuration `kernel`."""
    path = BUILD / "k" / kernel / "linux"
    if not path.exists():
        raise KernelMissing(f"{path} is missing: run scripts/build-kernel {kernel}")
    return path


def modules_dir(kernel, engine):
    """Module tree (lib/modules/RELEASE) of `kernel` with drbd.ko of `engine` ("84"); LAB_MODULES overrides it."""
    path = pathlib.Path(os.environ.get("LAB_MODULES") or BUILD / "modules" / f"{kernel}-{engine.removesuffix('v1')}")
    if not path.exists():
        raise KernelMissing(f"{path} is missing: run scripts/build-kernel {kernel}")
    return path


def build(name, *flags):
    """Compile NAME.c when it is newer than the result; return the path of that."""
    source, result = HERE / f"{name}.c", BUILD / "lab" / name
    if not result.exists() or result.stat().st_mtime < source.stat().st_mtime:
        result.parent.mkdir(parents=True, exist_ok=True)
        temporary = result.with_suffix(".tmp%d" % os.getpid())   # others may build it at the same time
        subprocess.run([os.environ["GCC"], "-std=gnu23", "-O2", "-Wall", "-Wno-unused-result",
                        "-o", str(temporary), str(source), *flags], check=True)
        os.replace(temporary, result)
    return result


def build_agent():
    """Path of the first process of a machine."""
    return build("agent", "-static", "-lutil")


def build_lazy_ipi():
    """Path of the library that is preloaded into User Mode Linux."""
    return build("lazy-ipi", "-shared", "-fPIC")


def build_write_cache():
    """Path of the library that gives the disks of User Mode Linux a volatile cache."""
    return build("write-cache", "-shared", "-fPIC")


@functools.cache
def incoming_filter():
    """Path of a classic BPF program that drops outgoing frames on a packet socket."""
    program = [(0x20, 0, 0, 0xfffff004),                # ld #type
               (0x15, 0, 1, socket.PACKET_OUTGOING),    # jne #PACKET_OUTGOING, keep
               (0x06, 0, 0, 0),                         # ret #0
               (0x06, 0, 0, 0xffffffff)]                # keep: ret #-1
    result = BUILD / "lab" / "incoming.bpf"
    result.parent.mkdir(parents=True, exist_ok=True)
    temporary = result.with_suffix(".tmp%d" % os.getpid())
    temporary.write_bytes(b"".join(struct.pack("HBBI", *instruction) for instruction in program))
    return temporary.replace(result)


@functools.cache
def tsc_khz():
    """Frequency of the host's time stamp counter."""
    return int(subprocess.run([build("tsc-khz")], check=True, capture_output=True).stdout)


def cpio_entry(name, mode, data=b"", rdev=(0, 0)):
    """One member of a newc archive."""
    encoded = name.encode() + b"\0"
    fields = (0, mode, 0, 0, 1, 0, len(data), 0, 0, *rdev, len(encoded), 0)
    head = b"070701" + b"".join(b"%08X" % f for f in fields) + encoded
    head += b"\0" * (-len(head) % 4)
    return head + data + b"\0" * (-len(data) % 4)


def initramfs(kernel, engine):
    """Build (when stale) the initramfs of a kernel and module set; return its path."""
    agent, modules = build_agent(), modules_dir(kernel, engine)
    image = BUILD / "lab" / f"initramfs-{kernel}-{engine}.cpio"
    sources = [agent, HERE / "init.sh", HERE / "init-common.sh", HERE / "image.py", BUSYBOX, modules]
    if image.exists() and all(s.stat().st_mtime <= image.stat().st_mtime for s in sources):
        return image
    out = [cpio_entry(d, 0o040755) for d in
           ("bin", "dev", "proc", "sys", "lower", "rw", "new", "lib", "lib/modules")]
    out.append(cpio_entry("dev/console", 0o020600, rdev=(5, 1)))
    out.append(cpio_entry("init", 0o100755, (HERE / "init.sh").read_bytes()))
    out.append(cpio_entry("init-common.sh", 0o100644, (HERE / "init-common.sh").read_bytes()))
    out.append(cpio_entry("agent", 0o100755, agent.read_bytes()))
    out.append(cpio_entry("bin/busybox", 0o100755, BUSYBOX.read_bytes()))
    base = modules / "lib/modules"
    for path in sorted(base.rglob("*")):
        name = "lib/modules/" + str(path.relative_to(base))
        if path.is_symlink():
            continue    # "build": of no use in the machine
        if path.is_dir():
            out.append(cpio_entry(name, 0o040755))
        else:
            out.append(cpio_entry(name, 0o100644, path.read_bytes()))
    out.append(cpio_entry("TRAILER!!!", 0))
    temporary = image.with_suffix(".tmp%d" % os.getpid())
    temporary.write_bytes(b"".join(out))
    os.replace(temporary, image)
    return image
