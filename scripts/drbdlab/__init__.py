"""The lab: virtual machines on a private network for testing DRBD (standard library only)."""

import os
import shutil

from .cluster import MIB, Cluster, terminate_in_order
from .drbd import Resource
from .machine import Machine, MachineError
from .pool import Pool
from .splat import Splat

__all__ = ["MIB", "Cluster", "Machine", "MachineError", "Pool", "Resource", "Splat", "terminate_in_order"]

# Debian's tools first, and those of root. The compiler stays the caller's, as in common.sh.
os.environ.setdefault("GCC", shutil.which("gcc") or "gcc")
os.environ["PATH"] = "/usr/sbin:/usr/bin:/sbin:/bin:" + os.environ.get("PATH", "")
