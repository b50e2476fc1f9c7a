"""Mutated packets from a peer that has passed the handshake, against the running engine; packet_fuzzer.py sends them.

FUZZ_SEED chooses the mutations, though not the timing, and FUZZ_COUNT how many packets there are. Splats and leaks fail
a scenario as always.
"""

import json
import os
import random

from conftest import KERNEL, TOP
from test_control_plane import long

from drbdlab import MIB

SEED = os.environ.get("FUZZ_SEED") or str(random.randrange(1 << 32))
COUNT = int(os.environ.get("FUZZ_COUNT", 1_000_000 if KERNEL == "uml-kasan" else 50_000))


@long
def test_packet_fuzz(cluster):
    """No command hangs, memory stays bounded, and the module can be removed afterwards."""
    print(f"FUZZ_SEED={SEED} FUZZ_COUNT={COUNT}")
    node, = cluster(1, engine="9", disks=(4 * MIB,) * 3, capture=False)
    node.sh("modprobe drbd usermode_helper=/bin/true")
    result = json.loads(node.sh(f"/usr/bin/python3 -B {node.host_path(TOP)}/tests/packet_fuzzer.py {SEED} {COUNT} 2>/dev/kmsg",
                                timeout=900 + COUNT // 100))
    node.sh("modprobe -r drbd")
    print(f"{sum(result['read'].values())} packets in {result['connections']} connections, at most {result['most_mib']} MiB")
    print(*(f"{count:8} {name}" for name, count in sorted(result["read"].items())), sep="\n")
    assert result["writers"], "no write has succeeded, so the nodes were not at work"
