"""coverage.py [--least PERCENT] DRIVER OBJECTS...: the share of the driver's lines that the runs counted in OBJECTS have reached.

Lines that were not reached are listed, by function, in the file "missed" of the first OBJECTS.
"""
import argparse
import collections
import json
import pathlib
import subprocess
import sys

EXEMPT = "netlink/", "drbd_nl_gen.c", "debugfs.c"


def read_counts(driver, directories):
    """{file: {line: (function, reached)}}; a line counts once, however many objects have it."""
    files = collections.defaultdict(dict)
    notes = [note for directory in directories for note in sorted(directory.rglob("*.gcno"))]
    reports = subprocess.run(["gcov", "--json-format", "--stdout", *notes], capture_output=True, text=True, check=True)
    for report in map(json.loads, reports.stdout.splitlines()):
        for source in report["files"]:
            path = pathlib.Path(report["current_working_directory"], source["file"]).resolve()
            if not path.is_relative_to(driver) or not path.exists():
                continue
            for line in source["lines"]:
                lines = files[path.relative_to(driver)]
                function, reached = lines.get(line["line_number"], (line.get("function_name", ""), False))
                lines[line["line_number"]] = function, reached or line["count"] > 0
    return files


def print_share(name, reached):
    share = 100 * sum(reached) / len(reached)
    print(f"  {name:28} {share:6.2f} % of {len(reached):5} lines")
    return share


def write_missed(files, to):
    with open(to, "w") as out:
        for path, lines in sorted(files.items()):
            missed = collections.defaultdict(list)
            for number, (function, reached) in sorted(lines.items()):
                if not reached:
                    missed[function].append(number)
            for function, numbers in missed.items():
                print(f"{path}: {function}:", *numbers, file=out)


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--least", type=float, default=0)
    parser.add_argument("driver", type=pathlib.Path)
    parser.add_argument("objects", type=pathlib.Path, nargs="+")
    args = parser.parse_args()

    files = read_counts(args.driver.resolve(), args.objects)
    parts = collections.defaultdict(list)
    for path, lines in files.items():
        parts[f"{path.parent}/" if path.parent.name else path.name] += (reached for _, reached in lines.values())
    for name, reached in sorted(parts.items()):
        print_share(name, reached)
    print_share("all", [line for reached in parts.values() for line in reached])
    share = print_share("all but netlink and debugfs", [line for name in parts if name not in EXEMPT for line in parts[name]])
    write_missed(files, args.objects[0] / "missed")
    print(f"  not reached: {args.objects[0] / 'missed'}")
    if share < args.least:
        sys.exit(f"error: fewer than {args.least:g} % of the lines outside netlink and debugfs are reached")


main()
