"""Fixtures of the cluster scenarios.

A scenario asks for `cluster` (a factory) and gets machines that are taken down and judged when it
ends: splats, leaks and malformed packets fail it even when all its own assertions held. What a
failed scenario leaves behind (consoles, status, captures) stays in a directory whose path is printed.

A scenario that asks for engine="9" and disks=DISKS, and no other options of Cluster, gets machines that
are already running. They are reset when it ends (scripts/drbdlab/reset.sh), and that is judged with it.
"""

import os
import pathlib
import re
import sys

import pytest

TOP = pathlib.Path(__file__).resolve().parent.parent
sys.dont_write_bytecode = True
sys.path.insert(0, str(TOP / "scripts"))

from drbdlab import MIB, Pool, terminate_in_order  # noqa: E402

# "uml" (User Mode Linux) is many times faster than "debug" (emulated processors, KASAN and kmemleak for all of it)
KERNEL = os.environ.get("LAB_KERNEL", "uml")
# The disks of shared machines.
DISKS = (12 * MIB, 12 * MIB)


def pytest_configure(config):
    """Declare the markers."""
    config.addinivalue_line("markers", "long: takes too long for every check; runs with ALL=1, or when it is named")


@pytest.hookimpl(trylast=True)
def pytest_collection_modifyitems(config, items):
    """Skip long scenarios, unless -k has their full name or selects nothing else."""
    long = [item for item in items if item.get_closest_marker("long")]
    if os.environ.get("ALL") or len(long) == len(items):
        return
    named = {word.removeprefix("test_") for word in re.findall(r"[^\s()]+", config.option.keyword)}
    for item in long:
        if not named & {item.name.removeprefix("test_"), item.originalname.removeprefix("test_")}:
            item.add_marker(pytest.mark.skip(reason="only with ALL=1"))


def pytest_sessionstart(session):
    """SIGTERM ends a session in order, too."""
    terminate_in_order()


@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_makereport(item, call):
    """Let the fixture know how the scenario itself ended."""
    report = (yield).get_result()
    setattr(item, f"report_{report.when}", report)


def last_lines(console, count=30):
    """For readers who see only what is printed: what the driver said last."""
    lines = console.read_text(errors="replace").splitlines()
    return [line[:160] for line in lines if "] drbd" in line][-count:]


@pytest.fixture(scope="session")
def pool():
    """The machines that the scenarios of one worker share."""
    machines = Pool(KERNEL, "9", DISKS)
    yield machines
    machines.close()


@pytest.fixture
def cluster(request, pool):
    """cluster(nodes=..., ...) -> a started Cluster with a capture of everything between its nodes."""
    made = []

    def make(nodes=2, *, kernel=KERNEL, capture=True, start=True, **options):
        name = request.node.name.replace("[", "-").rstrip("]")
        lab = pool.cluster(nodes, name, kernel=kernel, **options)
        made.append(lab)
        if capture:
            lab.capture()
        if start:
            lab.start()
        return lab

    yield make
    failed = getattr(request.node, "report_call", None) is None or request.node.report_call.failed
    for lab in made:
        try:
            if failed:
                lab.keep = True
                try:
                    lab.check_splats()
                finally:
                    lab._collect()      # prints stacks
            else:
                lab.finish()
        except BaseException:
            lab.keep = True
            raise
        finally:
            lab.close()
            if lab.keep:
                print(f"\nconsoles, status and captures: {lab.directory}")
                for node in lab:
                    print(f"--- the last of {node.name}'s console", *last_lines(node.console), sep="\n")
