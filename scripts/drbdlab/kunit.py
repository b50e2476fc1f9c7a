"""Run the KUnit modules of the lab's kernel in a machine: python3 -m drbdlab.kunit DIRECTORY [GLOB].

Leaves the console output of each module in DIRECTORY/MODULE.ktap. A splat fails the run.
"""

import pathlib
import shlex
import sys

from . import Cluster, terminate_in_order

MODULES = ("drbd", "drbd_transport_kunit")


def main(directory, glob="*"):
    """Each module runs in a machine of its own, at the same time."""
    def run(node):
        module = MODULES[node.number]
        try:
            node.sh(f"modprobe kunit enable=1 filter_glob={shlex.quote(glob)} && modprobe {module}", timeout=900)
            # The suites check for leaked sockets only when they are built in.
            node.wait_until("grep '^TCP: inuse 0 .* alloc 0 ' /proc/net/sockstat")
        finally:
            pathlib.Path(directory, f"{module}.ktap").write_bytes(node.console.read_bytes())

    terminate_in_order()
    with Cluster(len(MODULES), "uml", "9", name="kunit") as cluster:
        cluster.start()
        cluster.parallel(run)


if __name__ == "__main__":
    main(*sys.argv[1:])
