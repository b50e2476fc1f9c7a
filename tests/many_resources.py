#!/usr/bin/python3
"""Configures many diskless resources without a process for each command. Runs in a test machine.

many_resources.py TREE COUNT NODE_ID ADDRESS...     one address for each node id
"""

import pathlib
import socket
import sys

sys.dont_write_bytecode = True
TREE, COUNT, ME, ADDRESSES = pathlib.Path(sys.argv[1]), int(sys.argv[2]), int(sys.argv[3]), sys.argv[4:]
sys.path.insert(0, str(TREE / "tools/net/ynl/pyynl"))
from lib import YnlFamily  # noqa: E402

# Pings of so many connections keep a test machine busy. Only the loss of the last node has to be noticed soon.
IMPATIENT = {"ping-timeo": 300, "ping-int": 30, "timeout": 250}
PATIENT = {**IMPATIENT, "ping-int": 120}
family = YnlFamily(str(TREE / "Documentation/netlink/specs/drbd2.yaml"), "")


def do(command, number, context, nests=None):
    """One command for the resource with that number."""
    family.do(command, {"context": {"resource-name": f"r{number}", **context}, **(nests or {})})


def address(node, number):
    """Where a node listens for a resource."""
    return {"family": int(socket.AF_INET), "port": 7000 + number, "ipv4": ADDRESSES[node]}


for n in range(COUNT):
    do("resource-new", n, {}, {"resource-opts": {"node-id": ME, "auto-promote": 0}})
    do("device-new", n, {"minor": n, "volume": 0})
    for peer in set(range(len(ADDRESSES))) - {ME}:
        to = {"peer-node-id": peer}
        do("connection-new", n, to, {"net-conf": {
            "connection-name": f"node{peer}", "sock-check-timeo": 10, "connect-int": 30,
            **(IMPATIENT if len(ADDRESSES) - 1 in (ME, peer) else PATIENT)}})
        do("path-new", n, {**to, "my-address": address(ME, n), "peer-address": address(peer, n)})
        do("connection-connect", n, to)
