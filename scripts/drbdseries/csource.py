"""Just enough of Kconfig and of C in kernel style to tell where definitions begin and end, and which names they use."""

import collections
import functools
import posixpath
import re

from .model import has_units, is_c, is_kconfig, split_lines

NOT_CODE = re.compile(r'''/\*.*?\*/|//[^\n]*|"(?:\\.|[^"\\\n])*"|'(?:\\.|[^'\\\n])+\'''', re.S)
INCLUDE = re.compile(r'#\s*include\s+"([^"]+)"')
OBJECT = re.compile(r"(?:(?<=\s)|(?<=CFLAGS_))[\w./-]+\.o\b")
TRAILER = re.compile(r"EXPORT_SYMBOL|module_param|MODULE_PARM_DESC")
DECLARATION = re.compile(r"\t+(?!(?:return|goto|else|case|do|if|for|while|switch)\b)(?:\w+ +|\w+\t+)+[*(]*\w")
NAMES = (
    ("config", re.compile(r"\s*config (\w+)\n")),
    ("macro", re.compile(r"\s*#\s*define\s+(\w+)")),
    ("type", re.compile(r"\s*(?:struct|union)\s+(\w+)\s*\{")),
    ("enum", re.compile(r"\s*enum\s+(\w*)\s*\{")),
    ("object", re.compile(r"\s*(?:static\s+)?(?:DEFINE|DECLARE|TRACE|LIST)_[A-Z_]+\(\s*(\w+)")),
    ("function", re.compile(r"\s*\w[^=;{(]*?[\s*](\w+)\([^{;]*\{")),
    ("prototype", re.compile(r"\s*\w[^=;{(]*?[\s*](\w+)\(")),
    ("object", re.compile(r"\s*\w[^=;{(]*?[\s*](\w+)(?:\[[^=;]*\])?(?:\s+__\w+)*\s*[=;]")),
)


@functools.cache
def code_of(text):
    """The text without comments and literals; line breaks stay."""
    return NOT_CODE.sub(lambda found: " " + "\n" * found[0].count("\n"), text)


@functools.cache
def line_code(text):
    """The code of a single line, which may be inside a comment."""
    return "" if re.match(r"\s*\*(\s|/|$)", text) else code_of(text).partition("/*")[0]


def braces(code):
    return code.count("{") - code.count("}")


class Unit:
    """A top-level definition with the blank line and comment before it, or a line or comment between such.

    `lines` includes those that a patch removes. Any other kind of file is a single unit.
    """

    def __init__(self, lines, code=""):
        self.lines = lines
        self.kind = self.name = ""
        code = re.sub(r"__printf\([^)]*\)", "", code)
        for kind, pattern in NAMES:
            found = pattern.match(code)
            if found:
                self.kind, self.name = kind, found[1]
                break
        if re.fullmatch(r"\s*(struct|union|enum) \w+;\s*", code):    # a forward declaration defines nothing
            self.kind = self.name = ""
        self.static = code.lstrip().startswith("static")
        if code.strip() == "#include":    # the name of the file is a literal
            code = self.content[-1].text
        self.key = (self.kind, self.name or code.strip() or "".join(line.text for line in self.content))

    @property
    def content(self):
        """The lines of the final tree that are not blank."""
        return [line for line in self.lines if line.final and not line.blank]

    @property
    def birth(self):
        return min(line.first for line in self.content or self.lines)


def units(path, lines):
    """The units of a file. Removed lines go with the next line that stays."""
    final = [number for number, line in enumerate(lines) if line.final]
    if not has_units(path) or not final:
        return [Unit(list(lines))] if lines else []
    text = "".join(lines[number].text for number in final)
    code = split_lines(re.sub(r"(?m)^#.*", "", text) if is_kconfig(path) else code_of(text))
    found, start, depth, pending = [], 0, 0, ""
    for position, number in enumerate(final):
        here = code[position].strip()
        following = lines[final[position + 1]].text if position + 1 < len(final) else None
        pending += code[position]
        depth += braces(here) + here.count("(") - here.count(")")
        directive = pending.lstrip().startswith("#")
        if following is None:
            number = len(lines) - 1
        elif is_kconfig(path):
            after = lines[final[position + 2]].text if position + 2 < len(final) else ""
            if following != "\n" or not after[:1].strip():
                continue
        elif directive:
            if here.endswith("\\"):
                continue
        elif depth > 0 or lines[number].blank or TRAILER.match(following):
            continue
        elif not (here.endswith((";", "}")) or following == "\n" or following.startswith("#include") or position == 0):
            continue
        found.append(Unit(lines[start:number + 1], pending))
        start, depth, pending = number + 1, 0, ""
    return found


def referenced_file(path, name):
    """The path of the file that `path` calls `name`; for an object file, that of its source."""
    return posixpath.normpath(posixpath.join(posixpath.dirname(path), re.sub(r"\.o$", ".c", name)))


def reference_pattern(path):
    """How a file names other files: the last group, or else the whole match, is the name."""
    return INCLUDE if is_c(path) else OBJECT if path.endswith("Makefile") else None


@functools.cache
def used_names(path, text):
    """Identifiers and files that a line refers to. Members of structures begin with a dot."""
    pattern = reference_pattern(path)
    names = {referenced_file(path, name) for name in pattern.findall(text)} if pattern else set()
    if is_c(path) and not text.startswith("#include"):
        names.update(re.findall(r"\.?[A-Za-z_]\w*", line_code(text).replace("->", ".")))
    if is_kconfig(path) and not text.startswith(("\t  ", "#")):
        names.update(re.findall(r"\b[A-Z]\w+", code_of(text)))
    return names | set(re.findall(r"\bCONFIG_(\w+)", text))


@functools.cache
def declared_names(code):
    """Variables or members that a line inside braces declares."""
    if not DECLARATION.match(code):
        return []
    pointer = re.match(r"[^=(]*\(\*(\w+)\)", code)
    if pointer:
        return [pointer[1]]
    code = re.sub(r"=[^,;]*", "", re.sub(r"\([^()]*(\)|$)|\[[^]]*\]|\{.*", "", code))
    return re.findall(r"([A-Za-z_]\w*)\s*(?::\s*\d+\s*)?(?=[,;]|$)", code.rstrip())


class Symbols:
    """Which lines define a name, as seen from a unit of a file."""

    def __init__(self, files):
        """`files` maps paths to their units."""
        self.table = collections.defaultdict(list)
        for path, file_units in files.items():
            if file_units:
                self.table["driver", path] += file_units[0].content[:1]
            for unit in file_units:
                self._add(path, unit)

    def _add(self, path, unit):
        visible = path.endswith(".h") or (unit.kind in ("function", "object", "config") and not unit.static)
        scope = path if not visible else "tests" if "/tests/" in path else "driver"
        in_body = False
        for line in unit.lines if unit.kind else ():
            code = line_code(line.text)
            if unit.name and code[:1].strip() and unit.name in re.findall(r"\w+", code):
                self.table[scope, unit.name].append(line)
            if unit.kind == "function":
                in_body = in_body or (line.final and code.startswith("{"))
                names = declared_names(code) if in_body else re.findall(r"[\s*](\w+)[,)]", code)
                keys = [(unit, name) for name in names + re.findall(r"^(\w+):", code)]
            elif unit.kind == "type":
                keys = [(scope, "." + name) for name in declared_names(code)]
            elif unit.kind == "enum":
                keys = [(scope, name) for name in re.findall(r"^\t(\w+)\s*(?:[,=]|$)", code)]
            else:
                keys = []
            for key in keys:
                self.table[key].append(line)

    def definitions(self, path, unit, name):
        local = self.table.get((unit, name))
        if local:
            return local
        scopes = (path, "tests", "driver") if "/tests/" in path else (path, "driver")
        return [line for scope in scopes for line in self.table.get((scope, name), ())]
