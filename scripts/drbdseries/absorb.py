"""Give each edit of the final sources to a patch.

Unless the caller names the patch:
 - a changed line replaces the old one in the patch that added it, and a deleted line never existed;
 - a new line goes with the lines around it;
 - a function in which a statement moves changes in one patch, because half of such an edit would be wrong;
 - a new definition goes to the first patch that uses it;
 - nothing comes before the definitions that it uses. Until then the series keeps the old lines.
Edits that would break an earlier state wait, with those that depend on them, until their definitions are complete.
A definition that only moves, also to another file, keeps the owners of its lines.
"""

import collections
import difflib
import itertools
import re

from .csource import Symbols, declared_names, Unit, braces, line_code, units, used_names
from .model import BASE, NEVER, Line, SeriesError, has_units, is_c, split_lines
from .store import source_path


class Hunk:
    """Adjacent removed and added lines, which one patch will change together."""

    def __init__(self, path, unit, removed, added):
        self.path, self.unit, self.removed, self.added = path, unit, removed, added
        self.earliest = BASE    # the patch that adds the block around it
        self.owner = BASE
        self.needs = set()      # hunks that must not come later

    @property
    def balance(self):
        return sum(sign * braces(line_code(line.text))
                   for sign, lines in ((1, self.added), (-1, self.removed)) for line in lines)


def texts(lines):
    return [line.text for line in lines]


def opcodes(old, new):
    return difflib.SequenceMatcher(None, old, new, autojunk=False).get_opcodes()


def indent(text):
    text = text.expandtabs()
    return len(text) - len(text.lstrip()) + bool(re.match(r"\s*(case\b|default:)", text))


def block_birth(before, after, depth):
    """The patch that adds the innermost block around a place with this indentation; BASE if there is none."""
    for number in reversed(range(len(before))):
        outer = indent(before[number].text)
        if outer < depth:
            block = before[number:]
            for line in after:
                if indent(line.text) <= outer:
                    break
                block.append(line)
            return min(line.first for line in block)
    return BASE


def statements(removed, added, function):
    """Cut a line-by-line replacement into independent pieces."""
    if len(removed) != len(added):
        yield removed, added
        return
    start = 0
    for number, pair in enumerate(zip(removed, added), 1):
        if number == len(added) or not function or all(line.text.endswith((";\n", "{\n", "}\n")) for line in pair):
            yield removed[start:number], added[start:number]
            start = number


def moves_statement(hunks):
    """Does one hunk add a call or an assignment that another one removes?"""
    return any(line.text.strip() == other.text.strip() and re.search(r"[(=].*;", line.text)
               for one, two in itertools.permutations(hunks, 2) for line in one.removed for other in two.added)


class Absorption:
    """One run over all changed files."""

    def __init__(self, series, changed, named, complaints):
        self.series, self.named, self.complaints = series, named, complaints
        self.hunks = []
        self.old = {path: units(path, lines) for path, lines in series.files.items()}
        self.new = {path: units(path, [Line(text, NEVER) for text in split_lines(content)])
                    for path, content in changed.items()}
        self.births = {path: series.birth(path) if path in series.files else named for path in changed}
        for path, birth in self.births.items():
            if birth is None:
                raise SeriesError(f"{source_path(path) or path} is a new file: name its patch with PATCH=")

    def pair_units(self):
        """Map each new unit to the old one that it continues, if any; and list what follows it that is gone."""
        pairs, gaps, left = {}, [], collections.defaultdict(list)
        for path, new in self.new.items():
            old = self.old.get(path, [])
            keys = [[unit.key if has_units(path) else None for unit in side] for side in (old, new)]
            for tag, i1, i2, j1, j2 in opcodes(*keys):
                if tag == "equal":
                    pairs.update(zip(new[j1:j2], old[i1:i2]))
                    continue
                gaps.append((path, old[i1:i2], new[j1:j2], j1))
                for unit in old[i1:i2]:
                    left[unit.key].append((path, unit))
        taken = set()
        for path, _, new, _ in gaps:    # moved
            for unit in new:
                for origin, other in left[unit.key]:
                    portable = unit.name and BASE < self.births[path] <= other.birth
                    if other not in taken and (origin == path or portable):
                        pairs[unit] = other
                        taken.add(other)
                        break
        gone = collections.defaultdict(list)
        for path, old, new, position in gaps:    # renamed, or a changed comment
            for unit in new:
                for other in old:
                    if unit not in pairs and other not in taken and other.kind == unit.kind and difflib.SequenceMatcher(
                            None, *("".join(texts(u.content)).split() for u in (other, unit))).ratio() >= 0.5:
                        pairs[unit] = other
                        taken.add(other)
            gone[path, position] += [unit for unit in old if unit not in taken]
        return pairs, gone

    def merge_unit(self, path, old, new):
        """Put the new unit's text into the old one's lines, and record the hunks."""
        final = [line for line in old.lines if line.final]
        # Removed lines stay in front of the line that followed them.
        ahead, run = {}, []
        for line in old.lines:
            run.append(line)
            if line.final:
                ahead[line], run = run, []
        merged, hunks = [], []
        for tag, i1, i2, j1, j2 in opcodes(texts(final), texts(new.lines)):
            if tag == "equal":
                merged += [line for kept in final[i1:i2] for line in ahead[kept]]
                continue
            before, after = ([line for line in side if not line.blank] for side in (final[:i1], final[i2:]))
            for removed, added in statements(final[i1:i2], new.lines[j1:j2], new.kind == "function"):
                merged += [line for kept in removed for line in ahead[kept]] + added
                hunk = Hunk(path, new, removed, added)
                depth = min((indent(line.text) for line in added if not line.blank), default=0)
                hunk.earliest = max(old.birth, block_birth(before, after, depth))
                around = [line.first for line in removed if not line.blank]
                neighbours = [line.first for line in before[-1:] + after[:1]]
                hunk.owner = max(around) if around else min(neighbours, default=old.birth)
                if added and around:
                    hunk.earliest = max(hunk.earliest, hunk.owner)
                if not added:
                    hunk.earliest = hunk.owner = max(self.births[path], min(line.first for line in removed))
                hunks.append(hunk)
        new.lines = merged + run
        # A brace that one hunk opens and another one closes
        group, balance = [], 0
        for hunk in hunks if is_c(path) else ():
            group.append(hunk)
            balance += hunk.balance
            if not balance:
                for member in group:
                    member.needs.update(group)
                group = []
        if new.kind == "function" and moves_statement(hunks):
            for hunk in hunks:
                hunk.needs.update(hunks)
        self.hunks += hunks

    def merge(self):
        """Every changed file as units that hold the old and the new lines."""
        pairs, gone = self.pair_units()
        result = dict(self.old)
        for path, new in self.new.items():
            birth = previous = self.births[path]
            result[path] = []
            for position, unit in enumerate([*new, None]):
                for lost in gone.get((path, position), ()):
                    hunk = Hunk(path, lost, [line for line in lost.lines if line.final], [])
                    hunk.earliest, hunk.owner = birth, lost.birth
                    self.hunks.append(hunk)
                    result[path].append(lost)
                if unit in pairs:
                    previous = pairs[unit].birth
                    self.merge_unit(path, pairs[unit], unit)
                elif unit:
                    hunk = Hunk(path, unit, [], list(unit.lines))
                    hunk.earliest, hunk.owner = birth, previous if unit.name or birth is BASE else birth
                    self.hunks.append(hunk)
                result[path] += [unit] if unit else []
        return result

    def link(self, symbols):
        """Find what each hunk uses. Returns, for the hunks that define something new, those that use it."""
        hunk_of = {line: hunk for hunk in self.hunks for line in hunk.added}
        users = collections.defaultdict(set)
        for hunk in self.hunks:
            for line in hunk.added:
                # A new line of kernel-doc goes with the member or parameter that it describes.
                described = None if hunk.removed else re.match(r" \* @(\w+):", line.text)
                target = described and next((other for other in hunk.unit.content
                                             if described[1] in re.findall(r"\w+", line_code(other.text))), None)
                if target in hunk_of:
                    hunk.owner = hunk.earliest
                    hunk.needs.add(hunk_of[target])
                elif target:
                    hunk.owner = target.first
                for name in used_names(hunk.path, line.text):
                    lines = symbols.definitions(hunk.path, hunk.unit, name)
                    known = [other.first for other in lines if other not in hunk_of]
                    if known:
                        hunk.earliest = max(hunk.earliest, min(known))
                        continue
                    for definer in {hunk_of[other] for other in lines} - {hunk}:
                        hunk.needs.add(definer)
                        if line not in lines:
                            users[definer].add(hunk)
        return users

    def infer_owners(self, symbols):
        users = self.link(symbols)
        fallback = {hunk: hunk.owner for hunk in self.hunks}
        for hunk in self.hunks:
            # New code that only moves to its first user; a replacement stays where the old lines were.
            hunk.owner = NEVER if hunk in users and not hunk.removed else max(hunk.owner, hunk.earliest)
        settle(users, lambda hunk: min(hunk.owner, max(hunk.earliest, min(user.owner for user in users[hunk]))))
        for hunk in self.hunks:
            if hunk.owner is NEVER:
                hunk.owner = max(fallback[hunk], hunk.earliest)

    def postpone(self, symbols):
        """Let the edits behind each complaint wait, and all that share a replaced declaration with them."""
        replaced = {line: hunk for hunk in self.hunks for line in hunk.removed}
        linked = collections.defaultdict(set)

        def replacing(path, unit, name):
            return {replaced[line] for line in symbols.definitions(path, unit, name) if line in replaced}

        for hunk in self.hunks if self.complaints else ():
            others = {other for other in self.hunks if other.unit is hunk.unit and hunk.unit.kind == "function"}
            for line in hunk.added + hunk.removed:
                others.update(*(replacing(hunk.path, hunk.unit, name) for name in used_names(hunk.path, line.text)))
            for other in others:
                linked[hunk].add(other)
                linked[other].add(hunk)
        for complaint in self.complaints:
            in_file = [hunk for hunk in self.hunks if hunk.path == complaint.path]
            in_unit = [hunk for hunk in in_file if hunk.unit.name == complaint.unit]
            group = list(replacing(complaint.path, in_unit[0].unit if in_unit else None, complaint.name) or in_unit or in_file)
            for hunk in group:
                group += linked[hunk].difference(group)
            lines = [line for hunk in group for line in (hunk.unit.lines if hunk.unit.kind == "function" else hunk.removed)]
            late = max([self.series.patches[max(complaint.index, 0)],
                        *(patch for line in lines for patch in (line.first, line.last) if patch is not NEVER)])
            for hunk in group:
                hunk.earliest = max(hunk.earliest, late)

    def keep_definitions_in_use(self, files, symbols):
        """A deleted definition stays as long as lines that a later patch removes need it."""
        deleted = {line: hunk for hunk in self.hunks for line in hunk.removed}
        changed = True
        while changed:
            changed = False
            for path, unit, line in [(path, unit, line) for path in files for unit in files[path]
                                     for line in unit.lines if not line.final and BASE < line.first < line.last]:
                for name in used_names(path, line.text):
                    lines = symbols.definitions(path, unit, name)
                    if line in lines or any(other.final and other.first <= line.first for other in lines):
                        continue
                    for hunk in {deleted[other] for other in lines if other in deleted}:
                        if not hunk.added and hunk.owner < line.last:
                            hunk.owner, changed = line.last, True
                            assign(hunk)

    def follow_renames(self, files):
        """If the edits replace a name everywhere, do that also in the lines that a later patch removes."""
        renames = collections.defaultdict(set)
        hunks = [hunk for hunk in self.hunks if is_c(hunk.path)]
        for hunk in hunks:
            old, new = (re.findall(r"\w+|\S", " ".join(map(line_code, texts(lines))))
                        for lines in (hunk.removed, hunk.added))
            for name, other in zip(old, new) if len(old) == len(new) else ():
                if name != other and name.isidentifier() and other.isidentifier():
                    renames[name].add(other)
        deleted = {line for hunk in hunks for line in hunk.removed}
        # Only a name whose definition has changed is renamed; else a call was replaced by another.
        defined = {name for code in map(line_code, texts(deleted))
                   for name in (re.findall(r"\w+", code) if code[:1].strip() else declared_names(code))}
        renames = {name: others for name, others in renames.items() if name in defined}
        for path in filter(is_c, files) if renames else ():
            lines = [line for unit in files[path] for line in unit.lines if line not in deleted]
            for name in renames.keys() & set(re.findall(r"\w+", "".join(line.text for line in lines if not line.final))):
                others = [line.text for other in files if other == path or other.endswith(".h")
                          for unit in files[other] for line in unit.lines if line.final and line not in deleted]
                if len(renames[name]) == 1 and not any(name in re.findall(r"\w+", line_code(text))
                                                       for text in others if name in text):
                    for line in lines:
                        # In a comment, a name without an underscore is a word.
                        if not line.final and line.first is not BASE and ("_" in name or name in line_code(line.text)):
                            line.text = re.sub(rf"\b{name}\b", min(renames[name]), line.text)

    def run(self):
        files = self.merge()
        if not self.named:
            self.follow_renames(files)
        symbols = Symbols(files)
        if self.named:
            for hunk in self.hunks:
                hunk.owner = max(self.named, hunk.earliest)
        else:
            self.postpone(symbols)
            self.infer_owners(symbols)
        settle(self.hunks, lambda hunk: max(other.owner for other in (hunk, *hunk.needs)))
        for hunk in self.hunks:
            if hunk.owner is BASE:
                line = (hunk.added or hunk.removed)[0].text.strip()
                raise SeriesError(f"{hunk.path}: '{line}' changes lines of the base kernel: name the patch with PATCH=")
            assign(hunk)
        self.keep_definitions_in_use(files, symbols)
        for path in self.new:
            self.series.files[path] = [line for unit in files[path] for line in unit.lines]
            if self.births[path] is not BASE:
                free_separators(files[path], self.births[path])
        return self.hunks


def settle(hunks, rule):
    """Apply a rule for the owner until nothing changes."""
    changed = True
    while changed:
        changed = False
        for hunk in hunks:
            owner = rule(hunk)
            changed |= owner is not hunk.owner
            hunk.owner = owner


def assign(hunk):
    for line in hunk.added:
        line.first = hunk.owner
    for line in hunk.removed:
        line.last = hunk.owner


def free_separators(file_units: list[Unit], birth):
    """Let the blank line before each unit exist from the start; Series.versions() drops the surplus."""
    for unit in file_units:
        leading = next((line for line in unit.lines if line.final), None)
        if leading and leading.blank:
            leading.first = birth


def absorb(series, sources, named=None, complaints=()):
    """Make the series end in `sources` (path -> text, empty for no file). Returns the hunks.

    complaints: what was wrong with earlier attempts.
    """
    changed = {path: text for path, text in sources.items() if text != series.final_text(path)}
    return Absorption(series, changed, named, complaints).run() if changed else []
