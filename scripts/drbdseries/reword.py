"""Edits of comments alone. A reworded comment replaces all versions of the old one, from the first patch on."""

import re

from .csource import NOT_CODE
from .model import Line, split_lines

DESCRIBED = re.compile(r"\s*\* @(\w+):")


def without_comments(text):
    """The lines of a text, stripped of comments and of white space at the end."""
    text = NOT_CODE.sub(lambda found: "\n" * found[0].count("\n") if found[0][0] == "/" else found[0], text)
    return [line.rstrip() for line in split_lines(text)]


def code(text):
    return [line for line in without_comments(text) if line]


def outline(lines):
    """For each line of code, and for the end of the file: (that line, the comments before it, cut at blank lines)."""
    found, comments = [], [[]]
    for line, stripped in zip(lines, without_comments("".join(line.text for line in lines))):
        if stripped:
            found.append((line, comments))
            comments = [[]]
        elif line.blank:
            comments.append([])
        else:
            comments[-1].append(line)
    return [*found, (None, comments)]


def replace(lines, old, new, anchor):
    """`lines` with the comment `new` instead of `old` and its earlier versions. `anchor` is the line that follows."""
    start, end = (lines.index(old[0]), lines.index(old[-1]) + 1) if old else (lines.index(anchor),) * 2
    while start and lines[start - 1].last in {line.first for line in old} and re.match(r"\s*(/\*|\*\s|\*/)", lines[start - 1].text):
        start -= 1
    owner = birth = min(line.first for line in lines[start:end] or [anchor])
    # The kernel-doc of a member or parameter stays with the patch that adds it.
    members = {found[1]: line.first for line in reversed(lines[start:end]) if (found := DESCRIBED.match(line.text))}
    added = []
    for line in new:
        if found := DESCRIBED.match(line.text):
            owner = members.get(found[1], birth)
        elif line.text.strip() == "*" or "*/" in line.text:
            owner = birth
        added.append(Line(line.text, owner))
    return lines[:start] + added + lines[end:]


def reword(series, path, text):
    """Take over the comments of `text` if it has the same code as the file. Returns how many lines have changed."""
    if code(text) != code(series.final_text(path)):
        return 0
    patches = [patch.index for patch, _ in series.versions(path)]

    def states(lines):
        return [code("".join(line.text for line in lines if line.first.index <= at < line.last.index)) for at in patches]

    lines, edits, count = series.files[path], [], 0
    for (anchor, old), (wanted, new) in zip(outline([line for line in lines if line.final]),
                                            outline([Line(line, None) for line in split_lines(text)])):
        if anchor and anchor.text != wanted.text and anchor.text.count("/*") == anchor.text.count("*/") \
                and wanted.text.count("/*") == wanted.text.count("*/"):
            anchor.text = wanted.text
            count += 1
        for number, (before, after) in enumerate(zip(old, new) if len(old) == len(new) else zip(old[-1:], new[-1:]), 1):
            follows = anchor if number == len(old) or len(old) != len(new) else None
            if [line.text for line in before] != [line.text for line in after] and (before or follows):
                edits.append((before, after, follows))
    # Where a diff has lent a line of one comment to another one, replacing it would change the code of some state.
    expected = states(lines)
    for careful in False, True:
        result, done = lines, 0
        for before, after, follows in edits:
            changed = replace(result, before, after, follows)
            if not careful or states(changed) == expected:
                result, done = changed, done + max(len(before), len(after))
        if states(result) == expected:
            break
    series.files[path] = result
    return count + done
