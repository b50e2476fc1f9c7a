#!/usr/bin/python3
"""Speaks family drbd2 for a scenario, with the kernel's own ynl library. Runs in a test machine.

drbd2_agent.py TREE DIRECTORY events|no-events

Takes one request after the other, JSON from the fifo DIRECTORY/in, and answers to DIRECTORY/out:

{"do": NAME, "attrs": {...}}            -> {"reply": {...}} or {"errno": N, "text": ..., "attr": ...}
{"dump": NAME, "attrs": {...}}          -> {"items": [...]} or the same
{"wait": [[KIND, {...}], ...], "seconds": N}
                                        -> {"seen": true} as soon as the notifications add up to a
                                           state in which there is an object of KIND with these values
                                           for each; {"seen": false, "objects": [...]} after N seconds
{"sh": COMMAND}                         -> {"status": N, "text": ...}
{"each": [REQUEST, ...]}                -> {"answers": [...]}, one for each, as fast as it goes
{"end": true}                           -> {}, and the agent is gone
{"objects": true}                       -> {"objects": [[KIND, {...}], ...], "gaps": N, "log": [...]}:
                                           what the notifications since the start add up to, how many
                                           of them are missing, and what happened since the last time

With no-events it does not subscribe to notifications, and knows neither "wait" nor "objects".
"""

import json
import pathlib
import subprocess
import sys
import time

sys.dont_write_bytecode = True
TREE, FIFOS = map(pathlib.Path, sys.argv[1:3])
EVENTS = sys.argv[3] == "events"
sys.path.insert(0, str(TREE / "tools/net/ynl/pyynl"))
from lib import NlError, YnlFamily  # noqa: E402

SPEC = str(TREE / "Documentation/netlink/specs/drbd2.yaml")
KINDS = ("resource", "device", "connection", "peer-device", "path")
KEYS = ("resource-name", "volume", "peer-node-id", "my-address", "peer-address")


def contains(got, want):
    """All of WANT is in GOT."""
    if isinstance(want, dict):
        return isinstance(got, dict) and all(contains(got.get(k), v) for k, v in want.items())
    return got == want


class World:
    """What there is, by the notifications of the family."""

    def __init__(self):
        self.family = YnlFamily(SPEC, "")
        self.family.include_raw = True
        self.family.ntf_subscribe("events")
        self.objects, self.log, self.gaps, self.last = {}, [], 0, None
        for message in YnlFamily(SPEC, "").dump("state-get", {}):
            self.apply(message)

    def apply(self, message):
        """One message, of state-get or a notification."""
        kind = next(k for k in KINDS if k in message)
        value, action = message[kind], message["action"]
        key = kind, json.dumps([value["context"].get(k) for k in KEYS])
        if action == "destroy":
            assert key in self.objects, f"{key} is destroyed, but there was none"
            del self.objects[key]
        elif action == "rename":
            self.rename(value["context"]["resource-name"], value["new-name"])
        else:
            assert (key in self.objects) == (action == "change"), f"{action} of {key}"
            self.objects[key] = value

    def rename(self, old, new):
        """All that is in a resource gets its new name."""
        for (kind, key), value in list(self.objects.items()):
            if value["context"]["resource-name"] == old:
                value["context"]["resource-name"] = new
                del self.objects[kind, key]
                self.objects[kind, json.dumps([value["context"].get(k) for k in KEYS])] = value

    def follow(self, seconds):
        """Take what comes until the time is over, or nothing comes any more; yields after each."""
        # poll_ntf() does not read the socket at all if the time is over before it gets that far.
        self.family.check_ntf()
        for event in self.family.poll_ntf(duration=seconds):
            number = event["raw"].nl.nl_seq
            if self.last is not None:
                self.gaps += number != self.last + 1
            self.last = number
            message = event["msg"]
            if event["name"] == "helper-ntf":
                self.log.append(["helper", message["helper"]])
            else:
                self.apply(message)
                kind = next(k for k in KINDS if k in message)
                self.log.append([message["action"], kind, message[kind].get("info"), "more" in message])
            yield

    def has(self, wanted):
        """Whether there is an object for each of them."""
        return all(any(k == kind and contains(value, want) for (k, _), value in self.objects.items())
                   for kind, want in wanted)

    def wait(self, wanted, seconds):
        """Follow until all that is wanted is there."""
        deadline = time.monotonic() + seconds
        while not self.has(wanted):
            left = deadline - time.monotonic()
            if left <= 0:
                return {"seen": False, "objects": self.listed()}
            for _ in self.follow(min(left, 1)):
                if self.has(wanted):
                    break
        return {"seen": True}

    def listed(self):
        """Objects without their statistics."""
        return [[kind, {k: v for k, v in value.items() if k != "statistics"}]
                for (kind, _), value in sorted(self.objects.items(), key=lambda item: item[0])]


def answer(family, world, request):
    """One request."""
    try:
        if "do" in request:
            return {"reply": family.do(request["do"], request.get("attrs", {}))}
        if "dump" in request:
            return {"items": family.dump(request["dump"], request.get("attrs", {}))}
    except NlError as error:
        extack = error.nl_msg.extack or {}
        return {"errno": -error.nl_msg.error, "text": extack.get("msg", ""),
                "attr": extack.get("bad-attr") or extack.get("miss-type")}
    if "sh" in request:
        done = subprocess.run(request["sh"].split(), capture_output=True, text=True, check=False)
        return {"status": done.returncode, "text": done.stdout + done.stderr}
    if "each" in request:
        return {"answers": [answer(family, world, one) for one in request["each"]]}
    if "end" in request:
        return {}
    if "wait" in request:
        return world.wait(request["wait"], request["seconds"])
    for _ in world.follow(0.2):
        pass
    log, world.log = world.log, []
    return {"objects": world.listed(), "gaps": world.gaps, "log": log}


def main():
    """Until somebody ends it."""
    family, world, request = YnlFamily(SPEC, ""), World() if EVENTS else None, {}
    while "end" not in request:
        request = json.loads((FIFOS / "in").read_text())
        try:
            result = answer(family, world, request)
        except Exception as error:              # the scenario has to know, whatever it is
            result = {"broken": f"{type(error).__name__}: {error}"}
        (FIFOS / "out").write_text(json.dumps(result, default=lambda o: o.hex() if isinstance(o, bytes) else str(o)))


if __name__ == "__main__":
    main()
