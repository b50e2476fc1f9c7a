"""What can be said about the intermediate states without a compiler."""

from .csource import Symbols, braces, code_of, units, used_names
from .model import BASE, is_c


def inspect(series):
    """(errors, warnings): each maps a key that survives an operation to a sentence, so that new ones can be told."""
    errors, warnings = {}, {}
    files = {path: units(path, lines) for path, lines in series.files.items() if series.birth(path) is not BASE}
    symbols = Symbols(files)
    for path, file_units in files.items():
        head = series.files[path][0].first
        for unit in file_units:
            closing = [line for line in unit.content if line.text.startswith("}")]
            for line in unit.lines:
                if line.blank or line.last <= line.first:
                    continue
                if line.first < head and line.final:
                    errors[line] = f"{line.first} would change {path} before {head} adds it"
                elif closing and line.first < closing[-1].first and line.final:
                    errors[line] = f"{line.first} would change {unit.name} in {path} before {closing[-1].first} adds it"
                for name in used_names(path, line.text):
                    birth = min((other.first for other in symbols.definitions(path, unit, name)), default=BASE)
                    if line.first < birth:
                        warnings[line] = f"{line.first} uses {name.lstrip('.')} in {path} before {birth} adds it"
        for patch, text in series.versions(path) if is_c(path) else ():
            if braces(code_of(text)) != braces(code_of(series.final_text(path))):
                errors[path, patch] = f"{patch} would leave unbalanced braces in {path}"
    return errors, warnings


def inversions(series):
    """Sentences on lines that a patch removes before another one adds them."""
    return [f"{line.last} changes lines in {path} that {line.first} adds"
            for path, lines in series.files.items() for line in lines if line.last < line.first]
