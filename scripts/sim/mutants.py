"""Puts the faults of mutants.d/ into the driver, one at a time; see the script mutants.

A mutant is a paragraph:

    name: what is wrong
        in function_of_the_driver
        - text to replace; it must occur once in that function, and white space does not matter
        + what replaces it, if anything
        run --with cache,crash

"in", "-" and "+" may be repeated. "run" gives arguments that make the fault likelier to show.
Lines that begin with "steps" give the schedule instead, for a fault that those drawn at random meet too rarely.
"""
import argparse
import concurrent.futures
import dataclasses
import functools
import pathlib
import re
import shutil
import subprocess
import sys

HERE = pathlib.Path(__file__).resolve().parent
TIMINGS = 10


class Unfit(Exception):
    """The mutant does not fit the driver."""


@dataclasses.dataclass
class Edit:
    function: str
    old: str
    new: str = ""


@dataclasses.dataclass
class Mutant:
    name: str
    title: str
    edits: list
    arguments: list


def parse_mutant(group, paragraph):
    head, *lines = paragraph.splitlines()
    name, title = head.split(": ", 1)
    mutant = Mutant(f"{group}/{name}", title, [], [])
    function, steps = None, []
    for line in lines:
        word, text = line.split(None, 1)
        if word == "in":
            function = text
        elif word == "-":
            mutant.edits.append(Edit(function, text))
        elif word == "+":
            mutant.edits[-1].new += text + " "
        elif word == "run":
            mutant.arguments += text.split()
        elif word == "steps":
            steps.append(text)
        else:
            sys.exit(f"{mutant.name}: cannot read '{line.strip()}'")
    if steps:
        mutant.arguments += ["--steps", "; ".join(steps)]
    return mutant


def read_mutants():
    for path in sorted((HERE / "mutants.d").iterdir()):
        text = re.sub(r"^#.*\n", "", path.read_text(), flags=re.M)
        for paragraph in text.strip().split("\n\n"):
            yield parse_mutant(path.name, paragraph)


def find_body(source, function):
    return re.search(rf"^(?:\w[^\n;(]*[ *])?{function}\([^;{{]*\n{{\n(.*?)^}}", source, re.M | re.S)


@functools.cache
def sources():
    return {path.relative_to(options.driver): path.read_text() for path in options.driver.glob("*/*.c")}


def file_of(function):
    paths = [path for path, source in sources().items() if function in source and find_body(source, function)]
    if len(paths) != 1:
        raise Unfit(f"{len(paths)} files define {function}()")
    return paths[0]


def apply(mutant):
    """{file of the driver: its text with the fault}"""
    changed = {}
    for edit in mutant.edits:
        path = file_of(edit.function)
        source = changed.get(path, sources()[path])
        pattern = re.compile(r"\s*".join(map(re.escape, re.findall(r"\w+|\S", edit.old))))
        places = list(pattern.finditer(source, *find_body(source, edit.function).span(1)))
        if len(places) != 1:
            raise Unfit(f"{edit.function}() has '{edit.old}' {len(places)} times")
        changed[path] = source[:places[0].start()] + edit.new + source[places[0].end():]
    return changed


def build(mutant, directory):
    shutil.rmtree(directory, ignore_errors=True)
    for path, source in apply(mutant).items():
        (directory / path).parent.mkdir(parents=True, exist_ok=True)
        (directory / path).write_text(source)
    make = subprocess.run(["bash", "-c", '. "$0" && build_cluster fast "$1"', HERE / "cluster.sh", f"MUTANT={directory}"],
                          capture_output=True, text=True)
    if make.returncode:
        raise Unfit(next((line for line in make.stderr.splitlines() if "error" in line), make.stderr))
    return directory / "program"


def simulate(program, seed, *arguments):
    ignore = ["--ignore", options.ignore] if options.ignore else []
    return subprocess.run([program, "--seed", str(seed), *ignore, *map(str, arguments)], capture_output=True, text=True)


def failing_timings(program, arguments, seed):
    """A mutant also changes the timing, and might just meet a fault of the driver: try the same steps with several."""
    steps = simulate(program, seed, *arguments, "--print").stdout
    return int(re.search(r"(\d+) failed", simulate(program, seed, "--steps", steps, "--schedules", TIMINGS, "--all").stdout)[1])


def first_failure(program, arguments, seed, count):
    """(seed, kind of failure), or None"""
    run = simulate(program, seed, *arguments, "--schedules", count)
    if not run.returncode:
        return None
    failure = re.search(r"^(?:steps )?seed (\d+): ((?:kernel: |no rest: )?[^:\n]*)", run.stdout, re.M)
    if not failure:
        raise Unfit(run.stderr.strip() or f"the program ends with status {run.returncode}")
    return int(failure[1]), failure[2]


def hunt(mutant, program):
    seed, end = options.seed, options.seed + options.schedules
    while seed < end and (failure := first_failure(program, mutant.arguments, seed, end - seed)):
        seed, kind = failure
        if not failing_timings(options.objects / "cluster", mutant.arguments, seed):
            return True, f"seed {seed}, {failing_timings(program, mutant.arguments, seed)} of {TIMINGS} timings: {kind}"
        seed += 1
    return False, f"SURVIVES {options.schedules} schedules, see {program}: {mutant.title}"


def examine(mutant):
    """(whether all is well, a verdict)"""
    directory = options.objects / "mutants" / mutant.name
    try:
        if options.apply_only:
            apply(mutant)
            return True, None
        found, verdict = hunt(mutant, build(mutant, directory))
    except Unfit as reason:
        return False, f"DOES NOT FIT: {reason}"
    if found:
        shutil.rmtree(directory)
    return found, verdict


def main():
    mutants = [mutant for mutant in read_mutants() if any(part in mutant.name for part in options.patterns or [""])]
    if not mutants:
        sys.exit("no mutant has such a name")
    bad = 0
    with concurrent.futures.ThreadPoolExecutor(options.jobs) as pool:
        for mutant, (good, verdict) in zip(mutants, pool.map(examine, mutants)):
            bad += not good
            if verdict:
                print(f"{mutant.name:36} {verdict}", flush=True)
    print(f"mutants: {len(mutants) - bad} of {len(mutants)} {'fit' if options.apply_only else 'are found'}")
    sys.exit(bool(bad))


parser = argparse.ArgumentParser(prog="mutants")
parser.add_argument("--driver", type=pathlib.Path, required=True, help=argparse.SUPPRESS)
parser.add_argument("--objects", type=pathlib.Path, required=True, help=argparse.SUPPRESS)
parser.add_argument("--jobs", type=int)
parser.add_argument("--seed", type=int, default=1)
parser.add_argument("--schedules", type=int, default=5000)
parser.add_argument("--ignore")
parser.add_argument("--apply-only", action="store_true")
parser.add_argument("patterns", nargs="*")
options = parser.parse_args()
main()
