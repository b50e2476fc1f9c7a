"""Family drbd2: three nodes live their life driven by nothing but the kernel's own ynl library.

The notifications are followed all the time. What they add up to has to be what the kernel says when it
is asked, and none of them may be missing.
"""

import json
import os
import pathlib
import socket

from conftest import DISKS

HERE = pathlib.Path(__file__).resolve().parent
TREE = pathlib.Path(os.environ.get("TREE", HERE.parent / "build" / "src")).resolve()
NAME, MINOR = "ynl", 5
INTERNAL = -1


class Ynl:
    """Family drbd2 on a node."""

    def __init__(self, node, peers, disk="/dev/vda", events=True):
        self.node, self.disk, self.fifos = node, disk, "/run/drbd2"
        self.peers = peers                      # node id -> (name, address)
        self.sent = set()                       # commands that got a reply, and their parameters as COMMAND.ATTRIBUTE
        node.sh(f"rm -rf {self.fifos}; mkdir -p {self.fifos}; mkfifo {self.fifos}/in {self.fifos}/out")
        self.process = node.spawn(f"exec /usr/bin/python3 -B {node.host_path(HERE)}/drbd2_agent.py "
                                  f"{node.host_path(TREE)} {self.fifos} {'events' if events else 'no-events'}")

    def ask(self, timeout=300, **request):
        """One request of the agent."""
        out = self.node.sh(f"cat > {self.fifos}/in; cat {self.fifos}/out", timeout=timeout,
                           stdin=json.dumps(request).encode())
        found = json.loads(out)
        assert "broken" not in found, f"{self.node.name}: {request}: {found['broken']}"
        if name := ("reply" in found or "items" in found) and (request.get("do") or request.get("dump")):
            self.sent |= {name, *(f"{name}.{attr}" for nest, attrs in request.get("attrs", {}).items()
                                  if nest.endswith("-parms") for attr in attrs)}
        return found

    def do(self, name, context=None, want="success", **nests):
        """A command that ends with that result of a state change; its reply."""
        attrs = {"context": {"resource-name": NAME, **(context or {})},
                 **{k.replace("_", "-"): v for k, v in nests.items()}}
        found = self.ask(do=name, attrs=attrs)
        got = found.get("reply", {}).get("state-result")
        assert got == want, f"{self.node.name}: {name} {attrs}: expected {want}, got {found}"
        return found["reply"]

    def refused(self, name, error, text, context=None, **nests):
        """A command that ends with that errno and text; the attribute to blame."""
        attrs = {"context": {"resource-name": NAME, **(context or {})},
                 **{k.replace("_", "-"): v for k, v in nests.items()}}
        found = self.ask(do=name, attrs=attrs)
        assert found.get("errno") == error and text in found["text"], \
            f"{self.node.name}: {name} {attrs}: expected {error} {text}, got {found}"
        return found["attr"]

    def wait(self, *wanted, seconds=60):
        """Until the notifications say so; each is (kind, {what it has})."""
        found = self.ask(timeout=seconds + 60, wait=wanted, seconds=seconds)
        assert found["seen"], f"{self.node.name}: no notification led to {wanted}; there is {found['objects']}"

    def check_notifications(self):
        """They add up to what a dump says; returns what happened since the last time."""
        found = self.ask(objects=True)
        assert not found["gaps"], f"{self.node.name}: {found['gaps']} notifications are missing"
        now = []
        for message in self.ask(dump="state-get")["items"] or []:
            kind = next(k for k in message if k not in ("action", "more"))
            now.append([kind, {k: v for k, v in message[kind].items() if k != "statistics"}])
        by_name = [json.dumps(x, sort_keys=True) for x in now]
        followed = [json.dumps(x, sort_keys=True) for x in found["objects"]]
        assert sorted(by_name) == sorted(followed), \
            f"{self.node.name}: only the dump has {set(by_name) - set(followed)}, " \
            f"only notifications led to {set(followed) - set(by_name)}"
        return found["log"]


def address(ip, port=7000):
    """Nest of an address."""
    return {"family": int(socket.AF_INET), "port": port, "ipv4": ip}


def up(one):
    """All that drbdadm up does."""
    me = one.node.number
    one.do("resource-new", resource_opts={"node-id": me, "auto-promote": 0})
    one.do("device-new", {"minor": MINOR, "volume": 0})
    for peer, (name, ip) in one.peers.items():
        if peer == me:
            continue
        one.do("connection-new", {"peer-node-id": peer},
               net_conf={"connection-name": name, "ping-timeo": 100, "connect-int": 5})
        one.do("path-new", {"peer-node-id": peer, "my-address": address(one.peers[me][1]),
                            "peer-address": address(ip)})
    one.do("device-attach", {"minor": MINOR},
           disk_conf={"backing-dev": one.disk, "meta-dev": one.disk, "meta-dev-idx": INTERNAL})
    for peer in one.peers:
        if peer != me:
            one.do("connection-connect", {"peer-node-id": peer})


def everywhere(all_, *wanted):
    """Each node sees for each of its peers."""
    for one in all_:
        one.wait(*((kind, {"context": {"peer-node-id": peer}, "info": info})
                   for peer in one.peers if peer != one.node.number for kind, info in wanted))


def live(nodes, addresses, disks, parallel):
    """From nothing to nothing."""
    peers = {node.number: (node.name, ip) for node, ip in zip(nodes, addresses)}
    all_ = [Ynl(node, peers, disk) for node, disk in zip(nodes, disks)]
    first, second, third = all_
    first.refused("resource-del", 2, "unknown resource")
    parallel(up, all_)
    everywhere(all_, ("connection", {"connection-state": "connected", "role": "secondary"}),
               ("peer-device", {"repl-state": "established", "disk-state": "inconsistent"}))

    # everybody has the same data, since the administrator says so
    first.do("device-new-current-uuid", {"minor": MINOR}, new_current_uuid_parms={"clear-bm": True})
    everywhere(all_, ("peer-device", {"disk-state": "up-to-date"}))

    # the role is agreed on
    first.do("resource-primary")
    for one in (second, third):
        one.wait(("connection", {"context": {"peer-node-id": first.node.number}, "info": {"role": "primary"}}))
    reply = second.do("resource-primary", want="two-primaries")
    print("second Primary:", reply)
    first.do("resource-secondary")
    second.do("resource-primary")
    third.wait(("connection", {"context": {"peer-node-id": second.node.number}, "info": {"role": "primary"}}))
    second.do("resource-secondary")

    # options: changed, and back to the defaults
    third.do("resource-set", resource_opts={"quorum": 1024, "on-no-quorum": "io-error"})
    found, = third.ask(dump="resource-get")["items"]
    assert found["resource"]["resource-opts"]["quorum"] == 1024, found
    third.do("resource-set", set_defaults=True)
    found, = third.ask(dump="resource-get")["items"]
    assert found["resource"]["resource-opts"]["quorum"] == 0, found
    peer = {"peer-node-id": first.node.number}
    third.do("connection-set", peer, net_conf={"timeout": 70})
    items = third.ask(dump="connection-get", attrs={"context": {"resource-name": NAME}})["items"]
    assert [i["connection"]["net-conf"]["timeout"] for i in items
            if i["connection"]["context"]["peer-node-id"] == first.node.number] == [70], items
    attr = third.refused("connection-set", 22, "transport", peer, net_conf={"transport-name": "tcp"})
    assert attr == ".net-conf.transport-name", attr
    third.refused("peer-device-pause-sync", 22, "unknown volume", {**peer, "volume": 7})

    # a disk goes and comes back
    third.do("device-detach", {"minor": MINOR})
    first.wait(("peer-device", {"context": {"peer-node-id": third.node.number}, "info": {"disk-state": "diskless"}}))
    third.refused("disk-set", 19, "no disk", {"minor": MINOR}, disk_conf={"disk-flushes": 0})
    third.node.sh(f"drbdmeta --force {MINOR} v09 {third.disk} internal apply-al")
    third.do("device-attach", {"minor": MINOR},
             disk_conf={"backing-dev": third.disk, "meta-dev": third.disk, "meta-dev-idx": INTERNAL})
    everywhere(all_, ("peer-device", {"repl-state": "established", "disk-state": "up-to-date"}))

    # a connection goes and comes back
    first.do("connection-disconnect", {"peer-node-id": third.node.number})
    first.wait(("connection", {"context": {"peer-node-id": third.node.number},
                               "info": {"connection-state": "standalone"}}))
    first.do("connection-connect", {"peer-node-id": third.node.number})
    third.ask(do="connection-connect", attrs={"context": {"resource-name": NAME, **peer}})
    everywhere(all_, ("peer-device", {"repl-state": "established", "disk-state": "up-to-date"}))

    # another name
    first.refused("resource-rename", 22, "invalid name", rename_parms={"new-name": "a/b"})
    first.do("resource-rename", rename_parms={"new-name": "other"})
    first.do("resource-rename", {"resource-name": "other"}, rename_parms={"new-name": NAME})

    for one in all_:
        log = one.check_notifications()
        assert any(entry[:2] == ["change", "peer-device"] for entry in log), log
        assert [entry[3] for entry in log if entry[:2] == ["create", "connection"]] == [True, True], log
    parallel(lambda one: one.do("resource-down"), all_)
    for one in all_:
        log = one.check_notifications()
        assert log[-1][:2] == ["destroy", "resource"], log
        assert [entry[3] for entry in log if entry[:2] == ["destroy", "peer-device"]] == [True, True], log
        assert all(value["context"]["resource-name"] != NAME for _, value in one.ask(objects=True)["objects"])
        one.ask(end=True)


def test_life_by_ynl(cluster):
    """Create, connect, promote, change, detach, rename and remove, and see all of it as notifications."""
    lab = cluster(3, engine="9", disks=DISKS)
    lab.all("modprobe drbd && drbdmeta --force 5 v09 /dev/vda internal create-md 3")
    live(list(lab), [lab.address(n) for n in range(3)], ["/dev/vda"] * 3, lab.parallel)
    lab.all("modprobe -r drbd")
