"""coverage.py DRIVER OBJECTS: the share of the driver's lines that the runs counted in OBJECTS have reached.

Lines that were not reached are listed in OBJECTS/missed, by function.
"""
import collections
import json
import pathlib
import subprocess
import sys


def read_counts(driver, objects):
    """{file: {(line, function): reached}}; a line of a header counts once, whoever has reached it."""
    files = collections.defaultdict(dict)
    notes = sorted(objects.rglob("*.gcno"))
    reports = subprocess.run(["gcov", "--json-format", "--stdout", *notes], capture_output=True, text=True, check=True)
    for report in reports.stdout.splitlines():
        for source in json.loads(report)["files"]:
            path = pathlib.Path(source["file"]).resolve()
            if not path.is_relative_to(driver):
                continue
            lines = files[path.relative_to(driver)]
            for line in source["lines"]:
                key = line["line_number"], line.get("function_name", "")
                lines[key] = lines.get(key, False) or line["count"] > 0
    return files


def print_share(name, reached):
    print(f"  {name:20} {100 * sum(reached) / len(reached):6.2f} % of {len(reached):5} lines")


def write_missed(files, to):
    with open(to, "w") as out:
        for path, lines in sorted(files.items()):
            missed = collections.defaultdict(list)
            for (number, function), reached in sorted(lines.items()):
                if not reached:
                    missed[function].append(number)
            for function, numbers in missed.items():
                print(f"{path}: {function}:", *numbers, file=out)


def main():
    driver, objects = (pathlib.Path(argument).resolve() for argument in sys.argv[1:])
    files = read_counts(driver, objects)
    directories = collections.defaultdict(list)
    for path, lines in files.items():
        directories[f"{path.parent}/"] += lines.values()
    for name, reached in sorted(directories.items()):
        print_share(name, reached)
    print_share("all but netlink/", [line for name in directories if name != "netlink/" for line in directories[name]])
    write_missed(files, objects / "missed")
    print(f"  not built: TCP, netlink dialects, debugfs, /proc; not reached: {objects / 'missed'}")


main()
