"""What can be said about the intermediate states without a compiler."""

import collections
import re

from .csource import Symbols, braces, code_of, declared_names, line_code, reference_pattern, referenced_file, units, used_names
from .model import BASE, NEVER, is_c

ENUMERATOR = re.compile(r"^\t([A-Z_0-9]+)\s*[,=]")


class Complaint(str):
    """A sentence on a broken state: the definition `unit` in `path` uses `name` wrongly until the patch at `index`."""

    def __new__(cls, text, path, unit=None, name="", until=NEVER):
        self = super().__new__(cls, text)
        self.path, self.unit, self.name = path, unit, name
        self.index = BASE.index if until is NEVER else until.index
        return self


def removed_declarations(files):
    """(path or None for all files, name) -> lines that declare it and that a patch removes. Symbols lacks them."""
    found = collections.defaultdict(list)
    for path, file_units in files.items():
        for line in (line for unit in file_units for line in unit.lines if not line.final and is_c(path)):
            code = line_code(line.text)
            for name in re.findall(r"\w+", code) if code[:1].strip() else declared_names(code) or ENUMERATOR.findall(code):
                found[None if path.endswith(".h") else path, name].append(line)
    return found


def inspect(series):
    """(errors, warnings, uses). Their keys survive an operation, so that compare() can tell what is new."""
    errors, warnings, uses = {}, {}, {}
    files = {path: units(path, lines) for path, lines in series.files.items() if series.birth(path) is not BASE}
    symbols, removed = Symbols(files), removed_declarations(files)
    for path, file_units in files.items():
        head = series.files[path][0].first
        for unit in file_units:
            closing = [line for line in unit.content if line.text.startswith("}")]
            for line in unit.lines:
                if line.blank or line.last <= line.first:
                    continue
                if line.first < head and line.final:
                    errors[line] = Complaint(f"{line.first} would change {path} before {head} adds it", path)
                elif closing and line.first < closing[-1].first and line.final:
                    errors[line] = Complaint(f"{line.first} would change {unit.name} in {path} before "
                                             f"{closing[-1].first} adds it", path, unit.name)
                for name in used_names(path, line.text):
                    lines = symbols.definitions(path, unit, name)
                    if not line.final:
                        lines = [*lines, *(other for scope in (path, None) for other in removed.get((scope, name.lstrip(".")), ())
                                           if other.first <= line.first < other.last)]
                    birth = min((other.first for other in lines), default=BASE)
                    # The compiler checks the final lines; nothing checks the others against a changed declaration.
                    uses[line, path, name] = unit.name, bool(lines) and birth <= line.first if line.final else {
                        re.sub(r"=.*|^(#define \w+)\s.*", r"\1", line_code(other.text)).rstrip() for other in lines
                        if other.first <= line.first < other.last}
                    if line.first < birth:
                        warnings[line] = Complaint(f"{line.first} uses {name.lstrip('.')} in {path} before {birth} adds it",
                                                   path, unit.name, name, birth)
        balance = braces(code_of(series.final_text(path)))
        for patch, text in series.versions(path) if is_c(path) else ():
            if braces(code_of(text)) != balance:
                errors[path, patch] = Complaint(f"{patch} would leave unbalanced braces in {path}", path)
            elif re.search(r"\*/|^\s*\* @\w+:|^ \*( |$)", code_of(text), re.M):
                errors[path, patch] = Complaint(f"{patch} would leave a part of a comment outside of one in {path}", path)
    return errors, warnings, uses


def compare(before, after):
    """(errors, warnings) that an operation has caused, as Complaints."""
    errors, warnings = ([text for key, text in new.items() if key not in old] for old, new in zip(before[:2], after))
    for (line, path, name), (unit, now) in after[2].items():
        _, was = before[2].get((line, path, name), (None, None))
        if was and not now:
            warnings.append(Complaint(f"{line.first} uses {name.lstrip('.')} in {path}, which does not exist at that point",
                                      path, unit, name, line.last))
        elif isinstance(was, set) and was and not was & now:
            warnings.append(Complaint(f"{line.first} uses {name.lstrip('.')}, whose declaration has changed, in a line of "
                                      f"{path} that {line.last} removes: check with scripts/bisect", path, unit, name, line.last))
    return errors, list(dict.fromkeys(warnings))


def dangling(series):
    """Sentences on files that a patch adds without compiling them, and on references to what the tree does not have."""
    first_use = {}
    for path, lines in series.files.items():
        pattern = reference_pattern(path)
        for line in (line for line in lines if line.first is not BASE):
            if re.search(r"(?<![\w/])spec/", line.text):
                yield f"{line.first} refers to spec/ in {path}, which the kernel tree does not have"
            for target in (referenced_file(path, name) for name in (pattern.findall(line.text) if pattern else ())):
                first_use[target] = min(line.first, first_use.get(target, line.first))
                if target in series.files and line.first < series.birth(target):
                    yield f"{line.first} names {target} in {path} before {series.birth(target)} adds it"
    for path in series.files:
        birth = series.birth(path)
        if path.endswith(".c") and birth is not BASE and first_use.get(path) is not birth:
            yield f"{birth} adds {path} without compiling it"
    for patch in series.patches:
        if re.search(r"(?<![\w/])spec/", patch.message):
            yield f"the message of {patch} refers to spec/, which the kernel tree does not have"


def inversions(series):
    """Sentences on lines that a patch removes before another one adds them."""
    return [f"{line.last} changes lines in {path} that {line.first} adds"
            for path, lines in series.files.items() for line in lines if line.last < line.first]
