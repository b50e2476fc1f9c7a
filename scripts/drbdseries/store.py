"""Where the series is kept: patches/ and series, the source directories, and the git repository of build/src."""

import email
import email.policy
import email.utils
import os
import pathlib
import re
import shutil
import subprocess
import tempfile

from .model import BASE, Line, Patch, Series, SeriesError, now, split_lines

AUTHOR = "DRBD for-7.x <drbd-dev@lists.linux.dev>"
# Directory of the repository -> directory of the kernel tree; the first match counts.
PLACES = {"kunit/": "drivers/block/drbd/tests/", "drivers-block-drbd/": "drivers/block/drbd/",
          "include-uapi-drbd/": "include/uapi/linux/", "Documentation/": "Documentation/"}
DRIVER = PLACES["drivers-block-drbd/"]
SNIPPET = "MAINTAINERS.snippet"
ENTRY = re.compile(r"^DRBD DRIVER\n(?:.+\n)*", re.M)
LITTER = re.compile(r".*(~|#|\.(orig|rej|bak|sw.|o))|\.#.*")
DIFF = ("--no-renames", "--diff-algorithm=histogram", "--no-ext-diff", "--no-textconv")
FORMAT = (*DIFF, "--zero-commit", "--no-numbered", "--no-signature", "--full-index", "--stat=72",
          "--no-encode-email-headers", "--filename-max-length=64")
TEXT = {"encoding": "utf-8", "errors": "surrogateescape"}


def read(path):
    return path.read_bytes().decode(**TEXT)


def write(path, text):
    """Write a file, or remove it for an empty text. An unchanged file keeps its time."""
    if not text:
        path.unlink(missing_ok=True)
    elif not path.exists() or read(path) != text:
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_bytes(text.encode(**TEXT))


def git(directory, *arguments, stdin="", check=True):
    """Output of git, independent of the user's configuration."""
    done = subprocess.run(["git", "-C", directory, *arguments], input=stdin.encode(**TEXT), capture_output=True,
                          env={**os.environ, "GIT_CONFIG_GLOBAL": os.devnull, "GIT_CONFIG_SYSTEM": os.devnull},
                          check=False)
    if check and done.returncode:
        raise SeriesError(f"git {arguments[0]} in {directory}: {' '.join(done.stderr.decode(**TEXT).split())}")
    return done.stdout.decode(**TEXT)


def kernel_path(name):
    """The path in the kernel tree of a path in the repository; any other name as it is."""
    for place, prefix in PLACES.items():
        if f"{name}/".startswith(place):
            return (prefix + name[len(place):]).rstrip("/")
    return "MAINTAINERS" if name == SNIPPET else name


def source_path(path):
    """The reverse; None for a file outside of the source directories."""
    return next((place + path[len(prefix):] for place, prefix in PLACES.items() if path.startswith(prefix)), None)


def apply_diff(lines, diff, patch):
    """The lines of a file after one more patch; None if it does not apply."""
    final = [number for number, line in enumerate(lines) if line.final]
    present = [lines[number].text for number in final]
    if diff.startswith("deleted file"):    # whatever another base than the pinned one has changed in it
        for number in final:
            lines[number].last = patch
        return lines or None
    insertions = {}
    pieces = re.split(r"^@@ -(\d+)\S* \S+ @@.*\n", diff, flags=re.M)
    for start, body in zip(pieces[1::2], pieces[2::2]):
        body = re.findall(r"^([-+ ])(.*\n)(\\ .*\n)?", body, re.M)
        body = [(sign, text[:-1] if unterminated else text) for sign, text, unterminated in body]
        old = [text for sign, text in body if sign != "+"]
        at = max(int(start) - 1, 0)
        if present[at:at + len(old)] != old:    # another base than the pinned one
            places = [n for n in range(len(present)) if present[n:n + len(old)] == old]
            if not places:
                return None
            at = min(places, key=lambda n, wanted=at: abs(n - wanted))
        for sign, text in body:
            if sign == "+":
                insertions.setdefault(final[at - 1] if at else -1, []).append(Line(text, patch))
                continue
            if sign == "-":
                lines[final[at]].last = patch
            at += 1
    result = insertions.get(-1, [])
    for number, line in enumerate(lines):
        result.append(line)
        result += insertions.get(number, ())
    return result


class Store:
    """`top` is the repository, `tree` a git work tree of the kernel whose tag "base" is the base kernel."""

    def __init__(self, top, tree):
        self.top, self.tree = pathlib.Path(top), pathlib.Path(tree)
        self.in_base = set(git(tree, "ls-tree", "-r", "-z", "--name-only", "base").split("\0"))

    def base_text(self, path):
        return git(self.tree, "cat-file", "blob", f"base:{path}") if path in self.in_base else ""

    def track(self, series, path):
        """Let the series know a file of the base."""
        if path not in series.files and path in self.in_base:
            series.files[path] = [Line(text, BASE) for text in split_lines(self.base_text(path))]

    def add_mail(self, series, text, name=""):
        """Append a patch in the format of git format-patch."""
        head, _, rest = text.partition("\n\n")
        headers = email.message_from_string(head, policy=email.policy.default)
        described, *diffs = re.split(r"^diff --git a/(\S+) b/\S+\n", rest, flags=re.M)
        message, _, below = f"\n{described}".partition("\n---\n")
        patch = Patch(re.sub(r"^\[PATCH[^]]*\] *", "", str(headers["Subject"])), message.strip("\n"),
                      str(headers["Date"] or now()), name.partition("/")[0], name, len(series.patches))
        for note in re.findall(r"^\S.*", below, re.M):
            raise SeriesError(f"{patch}: '{note}' is below the line '---', where only the diffstat is kept")
        series.patches.append(patch)
        for path, diff in zip(diffs[::2], diffs[1::2]):
            if re.match(r"old mode|new file mode (?!100644)", diff) or "\n@@ " not in diff:
                raise SeriesError(f"{patch}: {path} is empty, binary or executable, or only its mode changes")
            self.track(series, path)
            series.files[path] = apply_diff(series.files.get(path, []), diff, patch)
            if series.files[path] is None:
                raise SeriesError(f"{patch} does not apply to {path}")

    def new_series(self):
        series = Series()
        series.covers = {path.parent.name: read(path) for path in self.top.glob("patches/*/cover.txt")}
        return series

    def load(self):
        """The series of patches/."""
        series = self.new_series()
        names = read(self.top / "series").split()
        for path in self.top.glob("patches/*/*"):
            if f"{path.parent.name}/{path.name}" not in (*names, f"{path.parent.name}/cover.txt") \
                    and not path.name.startswith("0000-") and not LITTER.fullmatch(path.name):
                raise SeriesError(f"{path.relative_to(self.top)} is not in the file series: list it there, or remove it")
        for name in names:
            path = self.top / "patches" / name
            if not path.exists():
                raise SeriesError(f"series names a missing patch: {name}")
            self.add_mail(series, read(path), name)
        return series

    def load_branch(self, branch):
        """The series of a git branch, without parts."""
        series = self.new_series()
        with tempfile.TemporaryDirectory() as scratch:
            for path in self.format(branch, scratch):
                self.add_mail(series, read(path))
        return series

    def sources(self, series):
        """Path in the kernel tree -> text for all that is edited directly; empty for a file that was deleted."""
        found = {path: "" for path in series.files if source_path(path) and path not in self.in_base}
        # The driver's directory is kept whole. Of the others, only the files that the series touches are.
        found |= {path: "" for path in self.in_base if path.startswith(DRIVER)}
        for place in PLACES:
            for file in (self.top / place).rglob("*"):
                if file.is_file() and not LITTER.fullmatch(file.name):
                    name = str(file.relative_to(self.top))
                    if not re.fullmatch(r"[\w./+-]+", name, re.A) or not file.stat().st_size:
                        raise SeriesError(f"'{name}' is empty, or its name has other characters than A-Z a-z 0-9 . _ + -")
                    found[kernel_path(name)] = read(file)
        snippet = read(self.top / SNIPPET)
        self.track(series, "MAINTAINERS")
        found["MAINTAINERS"] = ENTRY.sub(lambda _: snippet, series.final_text("MAINTAINERS"))
        for path in found:
            self.track(series, path)
        return found

    def write_sources(self, series, old):
        """Make the source directories, which hold the paths `old`, what the series ends in."""
        for path in {*old, *series.files}:
            # Of the files of the base, only those are kept here that were put here.
            if source_path(path) and (path in old or path not in self.in_base):
                self.track(series, path)
                write(self.top / source_path(path), series.final_text(path))
        self.track(series, "MAINTAINERS")
        write(self.top / SNIPPET, ENTRY.search(series.final_text("MAINTAINERS"))[0])

    def sync(self, series):
        """Make the work tree the base, with the series applied and the sources as they are now."""
        sources = self.sources(series)
        wanted = {path: series.final_text(path) for path in series.files} | sources
        for path in git(self.tree, "diff", "--cached", "--no-renames", "--name-only", "base").split():
            if path not in wanted:
                wanted[path] = self.base_text(path)
        for path, text in wanted.items():
            write(self.tree / path, text)
        git(self.tree, "update-index", "--add", "--remove", "--stdin", stdin="\n".join(wanted))

    def commit(self, series, ref):
        """One commit a patch on top of the base. Patches without a change leave the series, and are returned."""
        changes = {patch: [] for patch in series.patches}
        for path in series.files:
            for patch, text in series.versions(path):
                changes[patch].append((path, text))
        empty = [patch for patch in series.patches if not changes[patch]]
        series.patches = [patch for patch in series.patches if changes[patch]]

        def data(text):
            return f"data {len(text.encode(**TEXT))}\n{text}\n"

        stream = [f"reset {ref}\nfrom refs/tags/base^0\n"]
        for patch in series.patches:
            when = email.utils.parsedate_to_datetime(patch.date)
            who = f"{AUTHOR} {int(when.timestamp())} {when:%z}"
            stream += [f"commit {ref}\nauthor {who}\ncommitter {who}\n", data(f"{patch.subject}\n\n{patch.message}\n")]
            stream += [f"M 100644 inline {path}\n{data(text)}" if text else f"D {path}\n"
                       for path, text in changes[patch]]
        git(self.tree, "fast-import", "--quiet", "--force", stdin="".join(stream))
        return empty

    def format(self, ref, directory):
        git(self.tree, "format-patch", "-q", *FORMAT, "-o", directory, f"base..{ref}")
        return sorted(pathlib.Path(directory).iterdir())

    def cover(self, text, patches, span):
        subject, _, body = text.partition("\n\n")
        name, address = AUTHOR.rsplit(" ", 1)
        date = git(self.tree, "log", "-1", "--format=%aD", span[1]).strip()
        return (f"From {'0' * 40} Mon Sep 17 00:00:00 2001\nFrom: \"{name}\" {address}\nDate: {date}\n"
                f"Subject: [PATCH 0/{len(patches)}] {subject}\n\n{body}\n"
                + "".join(f"  {patch.subject}\n" for patch in patches) + "\n"
                + git(self.tree, "diff", *DIFF, "--stat=72", "--summary", *span))

    def render(self, series):
        """(path in the repository -> text for patches/ and series, the patches that have become empty)."""
        empty = self.commit(series, "refs/export")
        commits = ["base", *git(self.tree, "rev-list", "--reverse", "base..refs/export").split()]
        with tempfile.TemporaryDirectory() as scratch:
            mails = [(path.name[4:], read(path)) for path in self.format("refs/export", scratch)]
        out = {f"patches/{part}/cover.txt": text for part, text in series.covers.items()}
        for part in dict.fromkeys(patch.part for patch in series.patches):
            numbers = [number for number, patch in enumerate(series.patches) if patch.part == part]
            if numbers[-1] - numbers[0] >= len(numbers):
                raise SeriesError(f"the patches of part {part} would not follow each other")
            if part not in series.covers:
                raise SeriesError(f"no text for the cover letter: patches/{part}/cover.txt")
            for count, number in enumerate(numbers, 1):
                name = series.patches[number].name = f"{part}/{count:04}{mails[number][0]}"
                out[f"patches/{name}"] = mails[number][1]
            out[f"patches/{part}/0000-cover-letter.patch"] = self.cover(
                series.covers[part], series.patches[numbers[0]:numbers[-1] + 1],
                (commits[numbers[0]], commits[numbers[-1] + 1]))
        out["series"] = "".join(f"{patch.name}\n" for patch in series.patches)
        return out, empty

    def stored(self):
        """What render() gave when the series was last saved."""
        return {str(path.relative_to(self.top)): read(path)
                for path in [self.top / "series", *self.top.glob("patches/*/*")] if not LITTER.fullmatch(path.name)}

    def save(self, rendered):
        for name in {*self.stored(), *rendered}:
            write(self.top / name, rendered.get(name, ""))
        for directory in self.top.glob("patches/*/"):
            if not any(directory.iterdir()):
                shutil.rmtree(directory)
