"""Puts the faults of mutants.d/ into the driver, one at a time; see the script mutants.

A mutant is a paragraph:

    name: what is wrong
        in function_of_the_driver
        - text to replace; it must occur once in that function, and white space does not matter
        + what replaces it, if anything
        run --with cache,crash

"in", "-" and "+" may be repeated. "run" gives arguments that make the fault likelier to show.
For a fault that schedules drawn at random meet too rarely, "case NAME" names one of the file cases instead, or lines that
begin with "steps" give one. "seed N" is tried before the search begins; --remember writes these lines.
For a fault that the simulation does not link or cannot observe, "scenario test_name[parameters]" names one of tests/.
"""
import argparse
import concurrent.futures
import dataclasses
import functools
import math
import os
import pathlib
import re
import shutil
import subprocess
import sys
import threading

HERE = pathlib.Path(__file__).resolve().parent
TIMINGS = 10
BATCH = 500
CHANCE = 0.005
MODULE_BUILD = threading.Lock()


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
    drawn: bool = True
    seed: int = 0
    scenario: str = ""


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
        elif word == "seed":
            mutant.seed = int(text)
        elif word == "case":
            mutant.arguments += ["--cases", HERE / "cases", "--case", text]
            mutant.drawn = False
        elif word == "scenario":
            mutant.scenario = text
        elif word == "steps":
            mutant.drawn = False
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


def failures(program, seed, *arguments):
    """[(seed, kind of failure)]"""
    run = simulate(program, seed, *arguments)
    found = re.findall(r"^(?:\S+ )?seed (\d+): ((?:kernel: |no rest: |not as expected: )?[^:\n]*)", run.stdout, re.M)
    if run.returncode and not found or any(kind == "invalid schedule" for _, kind in found):
        raise Unfit(run.stderr.strip() or run.stdout.strip() or f"the program ends with status {run.returncode}")
    return [(int(seed), kind) for seed, kind in found]


def verdict_of(mutant, program, seed):
    """What the steps of this seed find, or None.

    A mutant also changes the timing, and might just meet a fault of the driver. So the driver has to pass the same steps
    with several timings, and with the more of them the more rarely the mutant fails.
    """
    steps = ["--steps", simulate(program, seed, *mutant.arguments, "--print").stdout]
    failed = failures(program, seed, *steps, "--schedules", TIMINGS, "--list")
    if not failed or failures(options.objects / "cluster", seed, *steps, "--schedules", max(TIMINGS, 4 * TIMINGS // len(failed))):
        return None
    return f"seed {seed}, {len(failed)} of {TIMINGS} timings: {failed[0][1]}"


def compare_rates(mutant, program):
    """For a race that few timings hit: does the mutant fail so much more often than the driver that it cannot be chance?"""
    with_fault = without = 0
    for done in range(0, options.schedules, BATCH):
        batch = (options.seed + done, *mutant.arguments, "--schedules", BATCH, "--list")
        with_fault += len(failures(program, *batch))
        without += len(failures(options.objects / "cluster", *batch))
        total = with_fault + without
        counts = f"{with_fault} of {done + BATCH} timings fail, {without} without it"
        if sum(math.comb(total, k) for k in range(without + 1)) < CHANCE * 2 ** total:
            return True, counts
    return False, f"SURVIVES: {counts}; see {program}: {mutant.title}"


def hunt(mutant, program):
    if mutant.seed and (verdict := verdict_of(mutant, program, mutant.seed)):
        return True, verdict
    count = options.schedules if mutant.drawn else min(options.schedules, 10 * TIMINGS)
    seed, end = options.seed, options.seed + count
    while seed < end and (failed := failures(program, seed, *mutant.arguments, "--schedules", end - seed)):
        seed = failed[0][0]
        if verdict := verdict_of(mutant, program, seed):
            mutant.seed = seed
            return True, verdict
        if not mutant.drawn:
            break
        seed += 1
    if not mutant.drawn:
        return compare_rates(mutant, program)
    return False, f"SURVIVES {count} schedules, see {program}: {mutant.title}"


def pytest(*arguments, **environment):
    return subprocess.run([sys.executable, "-B", "-m", "pytest", "-p", "no:cacheprovider", "-q", "--tb=short", *arguments],
                          cwd=HERE.parent.parent, env=os.environ | environment, capture_output=True, text=True)


@functools.cache
def scenarios():
    """{name: what pytest takes for it}"""
    return {line.split("::")[1]: line for line in pytest("--collect-only", "tests").stdout.splitlines() if "::" in line}


def build_modules(changed, modules):
    """All builds share one copy of the driver, so that only what differs is compiled."""
    copy = options.objects / "source"
    with MODULE_BUILD:
        for path in filter(pathlib.Path.is_file, options.driver.rglob("*")):
            name = path.relative_to(options.driver)
            text = changed.get(name) or path.read_text()
            if not (copy / name).exists() or (copy / name).read_text() != text:
                (copy / name).parent.mkdir(parents=True, exist_ok=True)
                (copy / name).write_text(text)
        modules.parent.mkdir(parents=True, exist_ok=True)
        make = subprocess.run(["bash", "-c", '. "$0/common.sh"; . "$0/lib/kbuild.sh"; build_lab_modules "$@"', HERE.parent,
                               copy, options.objects / "objects", modules],
                              env=os.environ | {"KCFLAGS": "-w"}, capture_output=True, text=True)
    if make.returncode:
        raise Unfit(next((line for line in make.stderr.splitlines() if "error" in line), make.stderr))


def scenario_failure(name, changed, directory):
    """Why the scenario fails with these files, or None."""
    build_modules(changed, directory / "modules")
    run = pytest(scenarios()[name], LAB_MODULES=str(directory / "modules"), PATIENCE=os.environ.get("PATIENCE", "60"))
    (directory / "pytest.log").write_text(run.stdout + run.stderr)
    if run.returncode not in (0, 1):
        raise Unfit(f"pytest ends with status {run.returncode}, see {directory}/pytest.log")
    return (re.findall(r"^E +(.{1,100})", run.stdout, re.M) or ["fails"])[0] if run.returncode else None


def try_scenario(mutant, directory):
    if not (failure := scenario_failure(mutant.scenario, apply(mutant), directory)):
        return False, f"SURVIVES {mutant.scenario}: {mutant.title}"
    if scenario_failure(mutant.scenario, {}, directory):
        return False, f"{mutant.scenario} FAILS WITHOUT IT, see {directory}/pytest.log"
    return True, f"{mutant.scenario}: {failure}"


def remember(mutant):
    group, name = mutant.name.split("/")
    path = HERE / "mutants.d" / group
    paragraph = rf"^({re.escape(name)}: .*\n(?:\t(?!seed ).*\n)*)(?:\tseed .*\n)?"
    path.write_text(re.sub(paragraph, rf"\1\tseed {mutant.seed}\n", path.read_text(), flags=re.M))


def examine(mutant):
    """(whether all is well, a verdict)"""
    directory = options.objects / "mutants" / mutant.name
    try:
        if mutant.scenario and mutant.scenario not in scenarios():
            raise Unfit(f"there is no scenario {mutant.scenario}")
        if options.apply_only:
            apply(mutant)
            return True, None
        found, verdict = try_scenario(mutant, directory) if mutant.scenario else hunt(mutant, build(mutant, directory))
    except Unfit as reason:
        return False, f"DOES NOT FIT: {reason}"
    if found:
        shutil.rmtree(directory)
    return found, verdict


def main():
    mutants = [mutant for mutant in read_mutants() if any(part in mutant.name for part in options.patterns or [""])]
    mutants = [mutant for mutant in mutants if options.apply_only or bool(mutant.scenario) == options.scenarios]
    if not mutants:
        sys.exit("no mutant has such a name; those that name a scenario run with --scenarios, and only those")
    bad = 0
    with concurrent.futures.ThreadPoolExecutor(options.jobs) as pool:
        for mutant, (good, verdict) in zip(mutants, pool.map(examine, mutants)):
            bad += not good
            if good and options.remember and mutant.drawn and mutant.seed:
                remember(mutant)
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
parser.add_argument("--remember", action="store_true")
parser.add_argument("--apply-only", action="store_true")
parser.add_argument("--scenarios", action="store_true")
parser.add_argument("patterns", nargs="*")
options = parser.parse_args()
main()
