"""Mutated netlink messages in all dialects against the running engine; netlink_fuzzer.py sends and judges them.

FUZZ_SEED chooses the messages, FUZZ_COUNT how many there are for all dialects together. Splats and leaks fail a
scenario as always; the latter are found with LAB_KERNEL=uml-leaks.
"""

import collections
import json
import os
import random
import re

import pytest
import yaml
from conftest import DISKS, KERNEL, TOP
from test_control_plane import long

SEED = os.environ.get("FUZZ_SEED") or str(random.randrange(1 << 32))
COUNT = int(os.environ.get("FUZZ_COUNT", 1_000_000 if KERNEL == "uml-kasan" else 50_000))
V09, V08 = "v09 /dev/vda internal create-md 3", "v08 /dev/vda internal create-md"


def from_spec(family):
    """{command: {number, dump, changes, attrs}} of a YNL specification; attrs: [[number, name, type or attrs], ...]."""
    def numbered(items):
        number = 0
        for item in items:
            number = item.get("value", number + 1)
            yield number, item

    def attrs(name, only=None):
        return [[number, re.sub("addr$", "address", attr["name"].removeprefix("ctx-")),
                 attrs(attr["nested-attributes"]) if attr["type"] == "nest" else attr["type"]]
                for number, attr in numbered(sets[name]) if only is None or attr["name"] in only]

    spec = yaml.safe_load((TOP / f"Documentation/netlink/specs/{family}.yaml").read_text())
    sets = {one["name"]: one["attributes"] for one in spec["attribute-sets"]}
    return {op["name"] + "-dump" * (mode == "dump" and "do" in op): {
                "number": number, "dump": mode == "dump", "changes": "admin-perm" in op.get("flags", ()),
                "attrs": attrs(op["attribute-set"], op[mode].get("request", {}).get("attributes", ()))}
            for number, op in numbered(spec["operations"]["list"]) for mode in ("do", "dump") if mode in op}


def drbd2():
    """The family with a specification."""
    return {"name": "drbd2", "family": "drbd2", "version": 1, "header": False, "metadata": V09, "commands": from_spec("drbd2"),
            "set_up": ["resource-new", "device-new", "connection-new", "path-new", "device-attach", "connection-connect"],
            "without": {"resource-new": ["peer-node-id"]}}


def version_1():
    """The dialect of 8.4."""
    return {"name": "v1", "family": "drbd", "version": 1, "header": True, "metadata": V08, "commands": from_spec("drbd"),
            "set_up": ["new-resource", "new-minor", "attach", "connect"],
            "without": dict.fromkeys(("disconnect", "chg-net-opts"), ("resource-name", "minor", "volume"))}


# Version 2 has the commands and nests of drbd2 with other numbers (spec/netlink.md 4), here in the order of those.
V2_COMMANDS = (7, 8, 9, 49, 27, 14, 15, 23, 24, 5, 6, 12, 18, 28, 13, 25, 19, 16, 44, 46, 10, 11, 29, 42, 45, 47, 43, 20, 21,
               22, 17, 26, 30, 31, 32, 33, 50, 38)
V2_NESTS = {"disk-conf": 3, "resource-opts": 4, "net-conf": 5, "set-role-parms": 6, "resize-parms": 7, "start-ov-parms": 9,
            "new-current-uuid-parms": 10, "disconnect-parms": 12, "detach-parms": 13, "device-conf": 14,
            "invalidate-parms": 25, "peer-device-conf": 27, "connect-parms": 29, "rename-parms": 31,
            "invalidate-peer-parms": 33, "suspend-io-parms": 34}
V2_ATTRS = {"disk-conf": (1, 2, 3, 4, 6, 9, 10, *range(16, 23), 25, 23, 24, 26, 27),
            "net-conf": [number for number in range(1, 45) if number not in (14, 16, 25, 28, 32)]}
V2_CONTEXT = [2, "context", [[1, "volume", "u32"], [2, "resource-name", "string"], [6, "peer-node-id", "u32"]]]
V2_PATH = [28, "path-parms", [[1, "my-address", "binary"], [2, "peer-address", "binary"]]]
V2_MORE = {"path-new": [V2_PATH], "path-del": [V2_PATH], "connection-forget": [[26, "parms", [[1, "peer-node-id", "u32"]]]]}


def version_2():
    """The dialect of drbd-utils 9 before 9.36."""
    dialect = {**drbd2(), "name": "v2", "family": "drbd", "version": 2, "header": True}
    for number, (name, command) in zip(V2_COMMANDS, dialect["commands"].items(), strict=True):
        nests = [[V2_NESTS[nest], nest, [[new, attr, kind.replace("flag", "u8")]
                                         for new, (_, attr, kind) in zip(V2_ATTRS.get(nest, range(1, 99)), attrs)]]
                 for _, nest, attrs in command["attrs"] if nest in V2_NESTS]
        command.update(number=number, changes=not command["dump"], attrs=[V2_CONTEXT, *nests, *V2_MORE.get(name, ())])
    return dialect


@long
@pytest.mark.parametrize("engine, other", [("9", version_2), ("9v1", version_1)], ids=["v2", "v1"])
def test_netlink_fuzz(cluster, engine, other):
    """One reply to each message, EPERM and no secret for the unprivileged, and the module can be removed afterwards."""
    print(f"FUZZ_SEED={SEED} FUZZ_COUNT={COUNT}")
    dialects = drbd2(), other()
    node, = cluster(1, engine=engine, disks=DISKS, capture=False)
    node.sh("modprobe drbd usermode_helper=/bin/true")
    counts = json.loads(node.sh(f"/usr/bin/python3 -B {node.host_path(TOP)}/tests/netlink_fuzzer.py {SEED} {COUNT // 2}",
                                stdin=json.dumps(dialects).encode(), timeout=900 + COUNT // 20))
    node.sh("modprobe -r drbd")
    totals = collections.Counter()
    for key, count in counts.items():
        totals[" ".join(key.split()[::2])] += count
    print(*(f"{key}: {count}" for key, count in sorted(totals.items())), sep="\n")
    # A fuzzer whose messages are all turned away at the door shows nothing.
    missed = [key for dialect in dialects for name, command in dialect["commands"].items()
              for outcome in ["ok"] + ["EPERM"] * command["changes"]
              if (key := f"{dialect['name']} {name} {outcome}") not in counts]
    print("never:", missed)
    assert not [key for key in missed if key.endswith("EPERM")]
    assert len(missed) < len(dialects[1]["commands"]) // 4, missed
