"""Operations that change how the series is cut or named, not what its code does."""

import posixpath
import re

from .absorb import free_separators
from .csource import NOT_CODE, reference_pattern, referenced_file, units, used_names
from .model import BASE, Line, SeriesError, has_units, is_c


def untangle(series):
    """Give each function a closing brace of its own; no state of the series changes.

    Where a patch cuts a function in two, its diff may hand the old tail to the second one. Such lines become a copy
    that the patch removes from the first function, and one that it adds to the second.
    """
    for path, lines in series.files.items():
        if not is_c(path) or series.birth(path) is BASE:
            continue
        file_units, first = units(path, lines), None
        for unit in file_units:
            opening, closing = ([line for line in unit.content if line.text == text] for text in ("{\n", "}\n"))
            if unit.kind != "function" or not (opening and closing):
                continue
            if first:
                (head, brace), tail = first, []
                for line in [line for line in unit.lines if line.first < brace.first]:
                    tail.append(Line(line.text, line.first, min(line.last, brace.first)))
                    line.first = brace.first
                if tail and tail[-1].text == brace.text:
                    brace.first, first = tail.pop().first, None
                head.lines[head.lines.index(brace):head.lines.index(brace)] = tail
            elif opening[0].first < closing[0].first:
                first = unit, closing[0]
        lines[:] = [line for unit in file_units for line in unit.lines]
    series.prune()


def find_files(series, name):
    """Paths of the series that end in `name`, or are in a directory that does."""
    name = "/" + name.strip("/")
    return [path for path in series.files if f"/{path}".endswith(name) or f"{name}/" in f"/{path}"]


def find_file(series, name):
    found = [path for path in find_files(series, name) if posixpath.basename(path) == posixpath.basename(name)]
    if len(found) != 1:
        raise SeriesError(f"'{name}' names several files: {', '.join(found)}" if found else
                          f"the series has no file '{name}'")
    return found[0]


def select(series, thing):
    """Groups of lines that move together: for FILE, NAME (a definition and its prototype) or FILE:NAME.

    Returns (groups, references); references are the lines of other files that name FILE.
    """
    file, colon, name = thing.rpartition(":")
    if not colon and ("." in name or "/" in name):
        path = find_file(series, name)
        references = [line for other, lines in series.files.items() if reference_pattern(other) for line in lines
                      if posixpath.basename(path)[:-1] in line.text and path in used_names(other, line.text)]
        objects = [line for line in references if line.text.count(".o") == 1 and path.endswith(".c")]
        return [series.files[path], *([line] for line in objects)], references
    within = find_file(series, file) if file else None
    found = [(path, unit) for path, lines in series.files.items()
             if has_units(path) and any(name in line.text for line in lines)
             for unit in units(path, lines) if unit.name == name]
    if within:
        shared = any(path == within and not unit.static for path, unit in found)
        found = [(path, unit) for path, unit in found
                 if path == within or (shared and unit.kind == "prototype" and not unit.static)]
    homes = sorted({path for path, unit in found if unit.kind != "prototype" and unit.content[-1].text[:6] != "extern"})
    if not found or len(homes) > 1:
        raise SeriesError(f"'{name}' is defined in {', '.join(homes)}: write FILE:{name}" if found else
                          f"the series has no definition of '{thing}'")
    groups = []
    for path, unit in found:
        if series.birth(path) is not BASE:
            free_separators(units(path, series.files[path]), series.birth(path))
        leading = next(number for number, line in enumerate(unit.lines) if line.final)
        groups.append(unit.lines[leading + 1:] if unit.lines[leading].blank else unit.lines)
    return groups, []


def move(series, things, patch):
    """Let `patch` add these definitions or files. What still later patches do to them stays there."""
    for thing in things:
        groups, references = select(series, thing)
        for lines in groups:
            birth = min(line.first for line in lines)
            if birth is BASE:
                raise SeriesError(f"{thing} is part of the base kernel")
            for line in lines:
                line.first = patch if line.first is birth else max(line.first, patch)
        for line in references:
            line.first = max(line.first, patch)


def split(series, patch, things, subject, message):
    """Give what `patch` does to these definitions or files to a new patch right after it."""
    new = series.add(subject, message, patch)
    for thing in things:
        groups, references = select(series, thing)
        lines = [line for line in sum(groups, []) if patch in (line.first, line.last)]
        if not lines:
            raise SeriesError(f"{patch} does not touch {thing}")
        if min(line.first for line in groups[0]) is patch:
            lines += references
        hand_over(lines, patch, new)


def hand_over(lines, old, new):
    for line in lines:
        if line.first is old:
            line.first = new
        if line.last is old:
            line.last = new


def merge(series, patch, others):
    """Fold other patches into `patch`, and append their messages."""
    for other in others:
        if other is patch:
            raise SeriesError(f"{patch} is named twice")
        hand_over(series.lines(), other, patch)
        patch.message += "\n\n" + other.message
        series.patches.remove(other)
    series.renumber()


def begin_part(series, part, patch):
    """Let a part begin at `patch`, and take the patches from there to the end of their present part."""
    if part not in series.covers:
        raise SeriesError(f"write the cover letter first: patches/{part}/cover.txt (subject, empty line, text)")
    present = patch.part
    for other in series.patches:
        if other.part == present and other >= patch:
            other.part = part


def replace_name(text, old, new):
    return re.sub(rf"(?:\b|(?<=\bCONFIG_)){old}\b", new, text)


def rename_in_prose(text, old, new):
    """In comments and messages, a name that is also a plain word counts only where it is marked as a name."""
    if "_" in old:
        return replace_name(text, old, new)
    return re.sub(rf"(?<=[@&%]){old}\b|(?<=struct ){old}\b|\b{old}(?=\(\))", new, text)


def rename_in_line(path, text, old, new):
    if old not in text or text.startswith("#include"):
        return text
    if not is_c(path) or re.match(r"\s*\*(\s|/)", text):
        return rename_in_prose(text, old, new)
    pieces = re.split(f"({NOT_CODE.pattern}|/\\*.*)", text)
    return "".join(rename_in_prose(piece, old, new) if number % 2 else replace_name(piece, old, new)
                   for number, piece in enumerate(pieces))


def rename_identifier(series, old, new, within):
    """Rename in every state of the series and in its messages; `within` limits it to these files or directories."""
    for name in (old, new):
        if not re.fullmatch(r"[A-Za-z_]\w*", name):
            raise SeriesError(f"'{name}' is not an identifier")
    paths = [path for name in within for path in find_files(series, name)] if within else series.files
    touched = set()
    for path in paths:
        lines = series.files[path]
        renamed = [(line, text) for line in lines if line.first is not BASE
                   for text in [rename_in_line(path, line.text, old, new)] if text != line.text]
        if renamed and any(new in used_names(path, line.text) for line in lines):
            raise SeriesError(f"{path} uses the name '{new}' already")
        for line, text in renamed:
            line.text = text
            touched.add(line.first)
    if not touched:
        raise SeriesError(f"the series does not add '{old}'" + (f" in {', '.join(within)}" if within else ""))
    for patch in touched if within else series.patches:
        patch.subject, patch.message = (rename_in_prose(text, old, new) for text in (patch.subject, patch.message))
    if not within:
        series.covers = {part: rename_in_prose(text, old, new) for part, text in series.covers.items()}


def rename_file(series, old, new):
    """Rename in every state of the series; #include lines and Makefiles follow."""
    if series.birth(old) is BASE:
        raise SeriesError(f"{old} is part of the base kernel")
    if new in series.files:
        raise SeriesError(f"{new} exists")
    for path, lines in series.files.items():
        pattern = reference_pattern(path)

        def follow(found, path=path):
            name = found[found.lastindex or 0]
            target = referenced_file(path, name)
            if old not in (path, target):
                return found[0]
            relative = posixpath.relpath(new if target == old else target,
                                         posixpath.dirname(new if path == old else path))
            return found[0].replace(name, relative[:-1] + name[-1])

        for line in lines if pattern else ():
            line.text = pattern.sub(follow, line.text)
    series.files[new] = series.files.pop(old)
