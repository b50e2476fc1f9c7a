"""Patches, and files as lists of lines that live from one patch to another."""

import dataclasses
import email.utils
import functools
import math
import re
import textwrap


class SeriesError(Exception):
    """A request that cannot be carried out; nothing has been written."""


@functools.total_ordering
@dataclasses.dataclass(eq=False)
class Patch:
    """One patch. Patches compare by their position in the series."""

    subject: str
    message: str = ""
    date: str = ""
    part: str = ""
    name: str = ""      # as in the file "series"
    index: float = 0

    def __lt__(self, other):
        return self.index < other.index

    def __str__(self):
        return self.name.removesuffix(".patch") or self.subject


BASE = Patch("the base kernel", index=-1)
NEVER = Patch("no patch", index=math.inf)


@dataclasses.dataclass(eq=False, slots=True)
class Line:
    """A line that patch `first` adds and patch `last` removes. `text` includes the newline."""

    text: str
    first: Patch
    last: Patch = NEVER

    @property
    def final(self):
        """Whether the line is still there after the last patch."""
        return self.last is NEVER

    @property
    def blank(self):
        return self.text == "\n"


def now():
    """The date of a new patch."""
    return email.utils.formatdate(usegmt=True).replace("GMT", "+0000")


def is_c(path):
    return path.endswith((".c", ".h"))


def is_kconfig(path):
    return path.endswith("/Kconfig")


def has_units(path):
    """Whether a file is known to consist of definitions with blank lines between them."""
    return is_c(path) or is_kconfig(path)


def split_lines(text):
    """Like str.splitlines(True), but only a newline ends a line."""
    return re.findall(r"[^\n]*\n|[^\n]+", text)


class Series:
    """`patches` in order; `files` maps each path of the kernel tree that they touch to its lines."""

    def __init__(self):
        self.patches = []
        self.files = {}
        self.covers = {}    # part -> text of its cover letter

    def renumber(self):
        for index, patch in enumerate(self.patches):
            patch.index = index

    def matches(self, name):
        """Patches with this subject or file name, else those that have it as a part of either."""
        name = name.removeprefix("patches/")
        exact = [p for p in self.patches
                 if name in (p.subject, p.subject.partition(": ")[2], p.name, str(p))]
        return exact or [p for p in self.patches if name in p.name or name in p.subject]

    def find(self, name):
        """The one patch that `name` stands for."""
        found = self.matches(name)
        if not found:
            raise SeriesError(f"no patch matches '{name}'")
        if len(found) > 1:
            raise SeriesError(f"'{name}' matches {len(found)} patches: " + ", ".join(map(str, found[:4]))
                              + (", ..." if found[4:] else ""))
        return found[0]

    def place(self, patch, other, before=False):
        """Put a patch after (or before) another one, into that one's part."""
        if patch is other:
            raise SeriesError(f"{patch} is named twice")
        if patch in self.patches:
            self.patches.remove(patch)
        self.patches.insert(self.patches.index(other) + (not before), patch)
        patch.part = other.part
        self.renumber()

    def add(self, subject, message, after):
        """A new, empty patch. Lines of the message that checkpatch would find too long are wrapped."""
        if not re.match(r"[\w/-]+: ", subject):
            subject = f"drbd: {subject}"
        if any(patch.subject == subject for patch in self.patches):
            raise SeriesError(f"there is a patch '{subject}' already")
        message = re.sub(r".{76,}", lambda line: textwrap.fill(line[0], 72, break_long_words=False, break_on_hyphens=False), message)
        patch = Patch(subject, message, now())
        self.place(patch, after)
        return patch

    def lines(self):
        for lines in self.files.values():
            yield from lines

    def birth(self, path):
        """The patch that adds a file."""
        return min(line.first for line in self.files[path])

    def final_text(self, path):
        return "".join(line.text for line in self.files.get(path, ()) if line.final)

    def versions(self, path):
        """(patch, text after it) for each patch that changes a file; the text is empty if it removes the file."""
        lines = self.files[path]
        changes = sorted(({line.first for line in lines} | {line.last for line in lines}) - {NEVER})
        before = ""
        for patch in changes:
            at = patch.index
            text = "".join(line.text for line in lines if line.first.index <= at < line.last.index)
            # Blank lines between definitions belong to no patch in particular.
            if patch is not changes[-1] and changes[0] is not BASE and is_c(path) and text:
                text = re.sub(r"\n{3,}", "\n\n", text).strip("\n") + "\n"
            if text != before and patch is not BASE:
                yield patch, text
            before = text

    def prune(self):
        """Forget the lines that no state of the series has, and the files without lines."""
        for path, lines in list(self.files.items()):
            lines[:] = [line for line in lines if line.first < line.last]
            if not lines:
                del self.files[path]
