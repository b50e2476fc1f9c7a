"""scripts/series, run as a user runs it, on a small series. git am and gcc judge the patches that it writes."""

import os
import pathlib
import shutil
import subprocess

import pytest

SERIES = pathlib.Path(__file__).resolve().parent.parent / "series"
DRIVER = "drivers/block/drbd"
BASE = {
    "MAINTAINERS": "A\nF:\ta\n\nDRBD DRIVER\nF:\tdrivers/block/drbd/\n\nZ\nF:\tz\n",
    f"{DRIVER}/old.c": "// old\nint old(void)\n{\n\treturn 8;\n}\n",
    f"{DRIVER}/Makefile": "# objects\ndrbd-y += old.o\n",
}
HEADER = "/* io */\n\n/**\n * struct request - I/O\n * @sector: start\n */\nstruct request {\n\tint sector;\n};\n\nint submit(struct request *req);\n"
SOURCE = """\
// io
#include "io.h"

/* Have a look at the sector. */
static int look(struct request *req)
{
	return req->sector;
}

int submit(struct request *req)
{
	int err = look(req);

	if (err)
		return err;
	err += 100;
	return err;
}
"""
FLUSH = "\nint flush(void)\n{\n\treturn 1;\n}\n"
VERIFY = '// verify\n#include "io.h"\n\nint verify(struct request *req)\n{\n\treturn req->flags + flush();\n}\n'
# subject, part, (file, old text, new text)...
HISTORY = [
    ("add requests", "01-io", ("io.h", "", HEADER), ("io.c", "", SOURCE), ("Makefile", "old.o\n", "old.o\ndrbd-y += io.o\n")),
    ("add flush", "01-io", ("io.c", "\treturn err;\n}\n", "\treturn err;\n}\n" + FLUSH),
     ("io.h", "*req);\n", "*req);\nint flush(void);\n")),
    ("add flags", "01-io", ("io.h", "sector;\n", "sector;\n\tint flags;\n"), ("io.c", "+= 100", "+= req->flags")),
    ("add verify", "02-verify", ("verify.c", "", VERIFY), ("Makefile", "io.o\n", "io.o\ndrbd-y += verify.o\n")),
]


class Repository:
    """A repository with that series, and its base kernel."""

    def __init__(self, top):
        self.top, self.sources = top, top / "drivers-block-drbd"

    def git(self, where, *arguments):
        return subprocess.run(["git", "-C", self.top / where, *arguments], check=True, text=True,
                              stdout=subprocess.PIPE).stdout

    def series(self, *arguments, fails=False):
        env = {**os.environ, "TREE_READY": "1", "SERIES_TOP": str(self.top), "BUILD": str(self.top / "build")}
        done = subprocess.run([SERIES, *arguments], env=env, text=True, check=False,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        assert done.returncode == fails and "Traceback" not in done.stdout, done.stdout
        return done.stdout

    def refused(self, *arguments):
        before = self.patches()
        said = self.series(*arguments, fails=True)
        assert self.patches() == before
        return said

    def edit(self, name, old, new, directory=None):
        path = (directory or self.sources) / name
        text = path.read_text() if old else ""
        assert text.count(old) == 1
        path.write_text(text.replace(old, new))

    def patches(self):
        return {name: (self.top / "patches" / name).read_text() for name in (self.top / "series").read_text().split()}

    def having(self, text):
        """Subjects of the patches with this text."""
        return [name.partition("-drbd-")[2].removesuffix(".patch").replace("-", " ")
                for name, patch in self.patches().items() if text in patch]

    def judge(self):
        """Every patch applies, every state compiles and links, and the last one is the sources."""
        self.series("check")
        self.git(".", "clone", "-q", "-b", "base", "-c", "advice.detachedHead=false", "-c", "user.name=t",
                 "-c", "user.email=t@example.org", "build/src", "judge")
        driver = self.top / "judge" / DRIVER
        for name in self.patches():
            self.git("judge", "am", "-q", self.top / "patches" / name)
            files = [word[:-1] + "c" for word in (driver / "Makefile").read_text().split() if word.endswith(".o")]
            assert sorted(files) == sorted(str(path.relative_to(driver)) for path in driver.rglob("*.c")), name
            subprocess.run(["gcc", "-Wall", "-Werror", "-shared", "-fPIC", "-Wl,-z,defs", "-o", "../x.so", *files],
                           cwd=driver, check=True)
        for path in self.sources.rglob("*.*"):
            assert path.read_text() == (driver / path.relative_to(self.sources)).read_text()
        shutil.rmtree(self.top / "judge")


@pytest.fixture(scope="module", name="template")
def fixture_template(tmp_path_factory):
    """The patches are made by git, not by the tool under test."""
    repo = Repository(tmp_path_factory.mktemp("template"))
    tree = repo.top / "build/src"
    for name, text in BASE.items():
        (tree / name).parent.mkdir(parents=True, exist_ok=True)
        (tree / name).write_text(text)
    for command in (["init", "-q"], ["config", "user.name", "t"], ["config", "user.email", "t@example.org"],
                    ["add", "."], ["commit", "-qm", "base"], ["tag", "base"]):
        repo.git(tree, *command)
    names = []
    for subject, part, *edits in HISTORY:
        for edit in edits:
            repo.edit(*edit, directory=tree / DRIVER)
        repo.git(tree, "add", ".")
        repo.git(tree, "commit", "-qm", f"drbd: {subject}\n\nWhy to {subject}, with look().")
        names.append(repo.git(tree, "format-patch", "--no-signature", "-1", "-o", repo.top / "patches" / part)
                     .partition("patches/")[2])
        (repo.top / "patches" / part / "cover.txt").write_text(f"drbd: {part}\n\nText.\n")
    (repo.top / "series").write_text("".join(names))
    (repo.top / "MAINTAINERS.snippet").write_text("DRBD DRIVER\nF:\tdrivers/block/drbd/\n")
    shutil.copytree(tree / DRIVER, repo.sources)
    repo.git(tree, "reset", "-q", "--hard", "base")
    repo.series("export")
    return repo.top


@pytest.fixture(name="repo")
def fixture_repo(template, tmp_path):
    """Whatever a test does, it has to leave a sound series."""
    repo = Repository(shutil.copytree(template, tmp_path / "repo"))
    yield repo
    repo.judge()


def test_changed_line_stays_in_its_patch(repo):
    repo.edit("io.c", "return req->sector;", "return req->sector * 2;")
    repo.edit("io.c", "+= req->flags", "-= req->flags")
    assert "not exported" in repo.refused("check")
    repo.series("export")
    assert repo.having("+\treturn req->sector * 2;") == ["add requests"]
    assert repo.having("return req->sector;") == []
    assert repo.having("+\terr -= req->flags") == repo.having("-\terr += 100") == ["add flags"]


def test_line_waits_for_what_it_uses(repo):
    repo.edit("io.c", "return req->sector;", "return req->sector + flush();")
    repo.series("export")
    assert repo.having("+\treturn req->sector + flush();") == repo.having("-\treturn req->sector;") == ["add flush"]


def test_new_function_and_variable_go_to_their_first_user(repo):
    repo.edit("io.c", "/* Have", "static int twice(int n)\n{\n\treturn 2 * n;\n}\n\n/* Have")
    repo.edit("io.c", "look(req);\n", "look(req);\n\tint factor = 3;\n")
    repo.edit("io.c", "+= req->flags", "+= twice(req->flags) * factor")
    repo.series("export")
    assert repo.having("+static int twice") == repo.having("+\tint factor") == ["add flags"]


def test_new_include_leaves_the_others_in_their_patches(repo):
    for name, patch, lines in (("late", "add verify", '{1}{0}'), ("early", "add requests", '{0}{1}')):
        (repo.sources / f"{name}.h").write_text(f"// {name}\n")
        repo.edit("io.c", '#include "io.h"\n', lines.format('#include "io.h"\n', f'#include "{name}.h"\n'))
        repo.series("export", "--patch", patch)
    assert repo.having('+#include "early.h"') == ["add requests"]
    assert repo.having('+#include "late.h"') == ["add verify"]
    repo.judge()


def test_kernel_doc_goes_with_its_member(repo):
    repo.edit("io.h", " */\nstruct", " * @flags: how\n * @size: bytes\n */\nstruct")
    repo.edit("io.h", "\tint flags;\n", "\tint flags;\n\tint size;\n")
    repo.edit("verify.c", "+ flush()", "+ req->size")
    repo.series("export")
    assert repo.having("+ * @size") == repo.having("+\tint size") == ["add verify"]


def test_reworded_comment_replaces_its_earlier_versions(repo):
    repo.edit("io.c", "/* Have a look at the sector. */", "/*\n * Have a look,\n * and flush.\n */")
    repo.edit("io.h", " */\nstruct", " * @flags: how\n */\nstruct")
    repo.series("export", "--patch", "add flags")
    repo.edit("io.c", "/*\n * Have a look,\n * and flush.\n */", "/* First sector. */")
    repo.edit("io.h", "I/O\n * @sector: start\n * @flags: how", "one bio\n * @sector: offset\n * @flags: REQ_*,\n *\tor 0")
    repo.series("export")
    assert repo.having("Have a look") == repo.having("@sector: start") == []
    assert repo.having("+/* First sector") == repo.having("+ * @sector: offset") == ["add requests"]
    assert repo.having("+ * @flags: REQ_*") == repo.having("+ *\tor 0") == ["add flags"]


def test_edit_that_breaks_an_earlier_state_moves_on(repo):
    """A call that "add verify" removes would be left with the old arguments."""
    repo.edit("io.c", "err += req->flags;", "err += look(req) + 1;")
    repo.series("export")
    repo.edit("io.c", "err += look(req) + 1;", "err += 7;")
    repo.series("export", "--patch", "add verify")
    repo.edit("io.c", "look(struct request *req)\n{\n\treturn req->sector;", "look(int sector)\n{\n\treturn sector;")
    repo.edit("io.c", "look(req);", "look(req->sector);")
    repo.edit("io.c", "return 1;", "return 2;")
    assert "go to a later patch" in repo.series("export")
    assert repo.having("+\treturn 2;") == ["add flush"], "an unrelated edit stays in its patch"
    assert repo.having("+static int look(int") == ["add verify"]


def test_rename_by_editing_reaches_removed_lines(repo):
    repo.edit("io.c", "err += req->flags;", "err += look(req);")
    repo.series("export")
    repo.edit("io.c", "err += look(req);", "err += 7;")
    repo.series("export", "--patch", "add verify")
    repo.edit("io.c", "int look(", "int peek(")
    repo.edit("io.c", "= look(", "= peek(")
    assert "NOTICE" not in repo.series("export")
    assert repo.having("+\terr += peek(req);") == ["add flags"]
    repo.edit("io.c", "peek(struct", "peek(const struct")
    assert "whose declaration has changed" in repo.series("export")


def test_replacing_a_call_is_no_rename(repo):
    repo.edit("io.c", "err += req->flags;", "err += __builtin_abs(1);")
    repo.series("export")
    repo.edit("io.c", "__builtin_abs(1)", "__builtin_abs(2)")
    repo.series("export", "--patch", "add verify")
    repo.edit("io.c", "__builtin_abs(2)", "__builtin_labs(2)")
    repo.series("export")
    assert repo.having("+\terr += __builtin_abs(1);") == ["add flags"]


def test_replacing_a_word_of_a_text_is_no_rename(repo):
    repo.edit("io.c", "err += req->flags;", "err += 1; /* not yet */")
    repo.series("export")
    repo.edit("io.c", "err += 1; /* not yet */", "err += 2;")
    repo.edit("notes.txt", "", "It is not done.\n")
    repo.series("export", "--patch", "add verify")
    repo.edit("notes.txt", "not", "now")
    repo.series("export")
    assert repo.having("+\terr += 1; /* not yet */") == ["add flags"]


def test_nothing_in_patches_is_lost(repo):
    stray = repo.top / "patches/01-io/0009-mine.patch"
    stray.write_text("mine\n")
    assert "0009-mine.patch is not in" in repo.refused("export")
    stray.unlink()
    name = next(iter(repo.patches()))
    repo.edit(name, "\n---\n", "\n---\nv2: better\n\n", repo.top / "patches")
    assert "v2: better" in repo.refused("export")
    repo.edit(name, "v2: better\n\n", "", repo.top / "patches")
    repo.edit("a b.c", "", "// blank\n")
    assert "a b.c" in repo.refused("export", "--patch", "add flush")
    (repo.sources / "a b.c").unlink()


def test_braces_stay_together(repo):
    repo.edit("io.c", "\tif (err)\n", "\tif (err) {\n")
    repo.edit("io.c", "\terr += req->flags;\n", "\t}\n\terr -= req->flags;\n")
    repo.series("export")
    assert repo.having("+\tif (err) {") == ["add flags"]


def test_restructured_function_changes_at_once(repo):
    block = "\tif (err > 1) {\n\t\terr += look(req);\n%s\t}\n\tif (err)\n"
    repo.edit("io.c", "\tif (err)\n", block % "")
    repo.series("export")
    repo.edit("io.c", block % "", block % "\t\terr += req->flags;\n")
    repo.series("export")
    repo.edit("io.c", block % "\t\terr += req->flags;\n",
              "\tif (err <= 1) {\n\t\terr = 0;\n\t\treturn err;\n\t}\n\terr += look(req);\n\terr += req->flags;\n\tif (err)\n")
    repo.series("export")
    assert repo.having("+\tif (err <= 1) {") == repo.having("+\terr += look(req);") == ["add flags"]


def test_function_that_took_the_tail_of_another_can_move(repo):
    """In the diff that splits submit(), the old closing brace is that of finish()."""
    repo.edit("io.c", "\terr += req->flags;", "\treturn 0;\n}\n\nint finish(struct request *req, int err)\n{\n\terr += req->flags;")
    repo.series("export", "--patch", "add finish", "--message", "Split.", "--after", "add flags")
    repo.series("move", "finish", "add verify")
    assert repo.having("+int finish") == ["add verify"]


def test_deleted_function_stays_while_old_lines_call_it(repo):
    repo.edit("io.c", "look(req);", "req->flags;")
    repo.edit("io.c", SOURCE[SOURCE.index("/* Have"):SOURCE.index("int submit")], "")
    repo.series("export")
    assert repo.having("-static int look") == ["add flags"]


def test_deleted_member_is_no_enumerator(repo):
    struct = "struct mode {\n\tint fast;\n};\n\n"
    repo.edit("io.h", "int flush(void);\n", f"int flush(void);\n\n{struct}enum speed {{\n\tSLOW,\n}};\n")
    repo.series("export", "--patch", "add verify")
    repo.edit("io.h", struct, "")
    assert "NOTICE" not in repo.series("export")


def test_base_kernel_keeps_no_deleted_definition(repo):
    repo.edit("io.h", "/* io */\n", "/* io */\n\n#define old 8\n")
    repo.series("export", "--patch", "add requests")
    (repo.sources / "old.c").unlink()
    repo.edit("Makefile", "drbd-y += old.o\n", "")
    repo.series("export", "--patch", "drbd: remove the old engine", "--message", "Why.")
    repo.edit("io.h", "\n#define old 8\n", "")
    repo.series("export")
    assert not repo.having("#define old")


def test_deleted_file_never_existed(repo):
    (repo.sources / "verify.c").unlink()
    repo.edit("Makefile", "drbd-y += verify.o\n", "")
    assert "empty" in repo.series("export")
    assert repo.having("verify") == []


def test_function_keeps_its_history_in_another_place(repo):
    repo.edit("io.c", FLUSH, "")
    repo.edit("io.c", '"io.h"\n', '"io.h"\n' + FLUSH)
    repo.series("export")
    assert repo.having("+int flush(void)\n") == ["add flush"]
    assert repo.having("\n-int ") == []


def test_function_moves_to_a_later_file(repo):
    repo.edit("io.c", FLUSH, "")
    repo.edit("verify.c", '"io.h"\n', '"io.h"\n' + FLUSH)
    repo.series("export")
    assert repo.having("+int flush(void)\n")[-1] == "add verify"


def test_named_patch(repo):
    repo.edit("io.c", "return 1;", "return 2;")
    repo.edit("verify.c", "+ flush()", "- flush()")
    assert "the code around it" in repo.series("export", "--patch", "flags")
    assert repo.having("-\treturn 1;") == ["add flags"]
    assert repo.having("- flush()") == ["add verify"]


def test_new_patch_with_new_file(repo):
    repo.edit("trim.c", "", "// trim\n\nint trim(void)\n{\n\treturn 0;\n}\n")
    repo.edit("Makefile", "io.o\n", "io.o\ndrbd-y += trim.o\n")
    repo.edit("io.c", "return 1;", "return 2;")
    assert "trim.c is a new file" in repo.refused("export")
    assert "no patch matches 'add trim'" in repo.refused("export", "--patch", "add trim")
    assert "matches 4 patches" in repo.refused("export", "--patch", "add")
    repo.series("export", "--patch", "add trim", "--message", "Thin disks.", "--after", "add flush",
                "drivers-block-drbd/trim.c", "drivers-block-drbd/Makefile")
    assert list(repo.patches())[2] == "01-io/0003-drbd-add-trim.patch"
    assert repo.having("return 2;") == []
    repo.series("export")


def test_base_file_and_maintainers(repo):
    repo.edit("old.c", "", BASE[f"{DRIVER}/old.c"].replace("8", "84"))
    repo.edit("MAINTAINERS.snippet", "drbd/\n", "drbd/\nF:\tspec\n", repo.top)
    assert "base kernel" in repo.refused("export")
    repo.series("export", "--patch", "add flush")
    assert repo.having("-\treturn 8;") == repo.having("+F:\tspec") == ["add flush"]


def test_long_message_is_wrapped(repo):
    repo.edit("io.c", "return 1;", "return 2;")
    repo.series("export", "--patch", "return more", "--message", "word " * 15 + "end.\n\nShort\nlines.")
    assert repo.having("word\nword end.\n\nShort\nlines.\n") == ["return more"]


def test_message_is_edited_in_the_patch(repo):
    repo.edit(next(iter(repo.patches())), "add requests\n", "add struct request\n", repo.top / "patches")
    assert "make export" in repo.refused("check")
    repo.series("export")
    assert repo.having("Why to add requests") == ["add struct request"]


@pytest.mark.parametrize("target", ["add requests", "add verify"])
def test_move_function(repo, target):
    repo.series("move", "flush", target)
    assert repo.having("+int flush(void)\n") == repo.having("+int flush(void);") == [target]
    assert not repo.having("\n+\n+\n")


def test_move_file(repo):
    assert "uses flags" in repo.series("move", "verify.c", "add flush")
    repo.series("move", "verify.c", "add flags")
    assert repo.having("verify.o") == ["add flags"]
    assert "before" in repo.refused("move", "verify", "add flush")


def test_reorder(repo):
    assert "add-requests" in repo.refused("reorder", "add flags", "before", "add requests")
    assert "add-requests" in repo.refused("reorder", "add flush", "before", "add requests")
    repo.series("reorder", "add flush", "before", "add verify")
    assert list(repo.patches())[1:3] == ["01-io/0002-drbd-add-flags.patch", "02-verify/0001-drbd-add-flush.patch"]


def test_merge_and_split(repo):
    repo.series("merge", "add flush", "add flags", "add verify")
    assert repo.having("Why to add verify") == repo.having("+\tint flags;") == ["add flush"]
    repo.series("split", "add flush", "verify again", "Why not.", "verify.c")
    assert repo.having("+drbd-y += verify.o") == ["verify again"]
    repo.series("part", "02-verify", "verify again")
    assert list(repo.patches())[2] == "02-verify/0001-drbd-verify-again.patch"


def test_rename_identifier(repo):
    assert "already" in repo.refused("rename", "look", "submit")
    repo.series("rename", "look", "drbd_req_sector")
    assert repo.having("look(") == []
    assert len(repo.having("with drbd_req_sector().")) == 4
    assert "Have a look" in (repo.sources / "io.c").read_text()


def test_rename_file(repo):
    repo.series("rename", "io.h", "io/request.h")
    repo.series("rename", "drivers-block-drbd/verify.c", "drivers-block-drbd/resync/online.c")
    assert repo.having("io.h") == repo.having("verify.c") == []
    assert '"../io/request.h"' in (repo.sources / "resync/online.c").read_text()
    assert not (repo.sources / "io.h").exists()


def test_git_and_back(repo):
    before = repo.patches()
    repo.series("tree")
    repo.series("import")
    assert repo.patches() == before
    repo.edit("io.c", "return 1;", "return 2;", repo.top / "build/linux" / DRIVER)
    assert "uncommitted" in repo.refused("import")
    repo.git("build/linux", "commit", "-qam", "drbd: flush twice\n\nTo be sure.")
    assert "not imported" in repo.refused("tree")
    repo.series("import")
    assert list(repo.patches())[-1] == "02-verify/0002-drbd-flush-twice.patch"
    assert "return 2;" in (repo.sources / "io.c").read_text()
    repo.edit("io.c", "return 2;", "return 3;")
    assert "not exported" in repo.refused("import")
    repo.series("export")
    assert "changed since" in repo.refused("import")


def test_removed_file_has_changed_in_another_base(repo):
    tree = repo.top / "build/src"
    repo.series("tree")
    repo.git("build/linux", "rm", "-q", f"{DRIVER}/old.c")
    repo.edit("Makefile", "drbd-y += old.o\n", "", repo.top / "build/linux" / DRIVER)
    repo.git("build/linux", "commit", "-qam", "drbd: remove old()\n\nIt is old().")
    repo.series("import")
    repo.git(tree, "reset", "-q", "--hard", "base")
    repo.edit("old.c", "return 8;", "return 9;", tree / DRIVER)
    repo.git(tree, "commit", "-qam", "stable fix")
    repo.git(tree, "tag", "-f", "base")
    repo.series("rebase", repo.top / "rebased")
    assert "-\treturn 9;" in (repo.top / "rebased/patches" / list(repo.patches())[-1]).read_text()
    assert repo.having("-\treturn 8;") == ["remove old"]
    repo.series("export")


def test_build_tree_follows_the_sources(repo):
    copy = repo.top / "build/src" / DRIVER
    repo.edit("new.c", "", "// new\n")
    repo.edit("old.c", "", "// changed\n")
    repo.series("sync")
    assert (copy / "new.c").read_text() + (copy / "old.c").read_text() == "// new\n// changed\n"
    untouched = (copy / "io.c").stat().st_mtime_ns
    (repo.sources / "new.c").unlink()
    (repo.sources / "old.c").unlink()
    repo.series("sync")
    assert not (copy / "new.c").exists() and not (copy / "old.c").exists()
    repo.edit("old.c", "", BASE[f"{DRIVER}/old.c"])
    repo.series("sync")
    assert (copy / "old.c").read_text() == BASE[f"{DRIVER}/old.c"]
    assert (copy / "io.c").stat().st_mtime_ns == untouched


@pytest.mark.parametrize("file, old, new, patch, complaint", [
    ("Makefile", "drbd-y += verify.o\n", "", None, "without compiling it"),
    ("io.c", '#include "io.h"\n', '#include "io.h"\n#include "verify.c"\n', "add requests", "before 02-verify"),
    ("io.c", "// io\n", "// io, see spec/io.md\n", None, "refers to spec/"),
])
def test_patch_stands_on_its_own(repo, file, old, new, patch, complaint):
    saved = {path: path.read_text() for path in [repo.sources / file, *repo.top.glob("patches/*/*")]}
    repo.edit(file, old, new)
    repo.series("export", *(["--patch", patch] if patch else []))
    assert complaint in repo.series("check", fails=True)
    for path, text in saved.items():
        path.write_text(text)
