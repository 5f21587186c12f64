"""What the modules that write files make of a directory. Check mode foretells each outcome, and a second run keeps it.

A directory is a mapping from names to a text, `-> TARGET` or `DIR`, with a mode as in `0600:text` unless that is the
usual one. A row has the directory, the options, and then what changes (None removes), or the words of the failure.
"""

import getpass
import hashlib
import os
import re
import tarfile
import zipfile
from pathlib import Path

import pytest

DIR = "/"


def lay_out(entries):
    for name, described in entries.items():
        path, (mode, content) = Path(name), re.fullmatch(r"(?s)(?:(0\d+):)?(.*)", described).groups()
        if content.startswith("-> "):
            path.symlink_to(content[3:])
        elif content == DIR:
            path.mkdir()
        else:
            path.write_bytes(content.encode())
        if mode:
            path.chmod(int(mode, 8))


def found():
    def describe(path):
        if path.is_symlink():
            return f"-> {path.readlink()}"
        mode, usual = path.stat().st_mode & 0o7777, 0o755 if path.is_dir() else 0o644
        return f"0{mode:o}:" * (mode != usual) + (DIR if path.is_dir() else path.read_bytes().decode())

    return {re.sub(r"\.\d+\.\d{4}-.*~", "~", str(path)): describe(path) for path in Path().rglob("*")}


@pytest.fixture
def holds(module, tmp_path):
    """Return the function that checks a row. `@` in an option stands for the directory."""
    (top := tmp_path / "top").mkdir()
    top.chmod(0o755)
    os.chdir(top)

    def check(name, before, options, outcome):
        def run(**mode):
            given = {
                key: value.replace("@/", f"{top}/") if type(value) is str else value for key, value in options.items()
            }
            return module(name, **given, **mode)

        lay_out(before)
        predicted = run(check=True, diff=True)
        assert found() == before
        result = run(diff=True)
        if isinstance(outcome, str):
            assert (result.get("failed"), found()) == (True, before)
            assert outcome in result["msg"]
            return
        after = {key: value for key, value in (before | outcome).items() if value is not None}
        assert found() == after, result
        second = run()
        changes = [(each["changed"], bool(each.get("failed"))) for each in (predicted, result, second)]
        assert changes == [(bool(outcome), False)] * 2 + [(False, False)]
        assert found() == after

    return check


def rows(*table):
    return pytest.mark.parametrize(("before", "options", "outcome"), table)


FILE, EMPTY, FULL = {"t": "old"}, {"t": DIR}, {"t": DIR, "t/d": DIR, "t/d/f": "old"}
LINKED, BROKEN, SOURCE = {"t": "-> real", "real": "old"}, {"t": "-> real"}, {"s": "new"}
LINKED_DIR = {"t": "-> real", "real": DIR}
ABSENT, DIRECTORY, TOUCH = {"state": "absent"}, {"state": "directory"}, {"state": "touch"}
TOUCH |= {"access_time": "preserve", "modification_time": "preserve"}
LINK, HARD, FORCE = {"state": "link", "src": "s"}, {"state": "hard", "src": "@/s"}, {"force": True}


@rows(
    ({}, ABSENT, {}),
    (FILE, ABSENT, {"t": None}),
    (FULL, ABSENT, dict.fromkeys(FULL)),
    (LINKED_DIR, ABSENT, {"t": None}),
    (BROKEN, ABSENT, {"t": None}),
    ({}, {}, "state=file creates nothing"),
    (BROKEN, {"state": "file"}, "state=file creates nothing"),
    (EMPTY, {"state": "file"}, "needs a regular file"),
    (LINKED, {"state": "file", "follow": False}, "needs a regular file"),
    (FILE, {"mode": "0644"}, {}),
    (FILE, {"mode": "go="}, {"t": "0600:old"}),
    (LINKED, {"state": "file", "mode": "0600"}, {"real": "0600:old"}),
    (LINKED, {"mode": "0600"}, {"real": "0600:old"}),
    (FULL, {"mode": "0700"}, {"t": "0700:/"}),
    (FULL, {"mode": "go=", "recurse": True}, {"t": "0700:/", "t/d": "0700:/", "t/d/f": "0600:old"}),
    (FULL, {"_original_basename": "d/f", "mode": "0600"}, {"t/d/f": "0600:old"}),
    (FILE, {"recurse": True}, "recurse needs state=directory"),
    (FILE, {"src": "s"}, "src needs state=link"),
    (FILE, {"modification_time": "soon"}, "cannot parse the time"),
    ({}, {"recurse": True}, {"t": DIR}),
    ({"a": DIR}, DIRECTORY | {"path": "@/a/b/c", "mode": "0700"}, {"a/b": "0700:/", "a/b/c": "0700:/"}),
    (EMPTY, DIRECTORY | {"mode": "0700", "_if_new": True}, {}),
    (EMPTY | {"t/a": ""}, DIRECTORY | {"mode": "0700", "_if_new": True, "_unless_has": ["a", "b"]}, {}),
    (EMPTY | {"t/a": ""}, DIRECTORY | {"mode": "0700", "_if_new": True, "_unless_has": ["a"]}, {"t": "0700:/"}),
    (LINKED_DIR, DIRECTORY | {"mode": "0700"}, {"real": "0700:/"}),
    (BROKEN, DIRECTORY, {"real": DIR}),
    (LINKED_DIR, DIRECTORY | {"follow": False}, "already exists as a link"),
    (FILE, DIRECTORY, "already exists as a file"),
    (FILE, DIRECTORY | {"path": "@/t/d"}, "cannot create the directory"),
    *(
        (
            {"t": "0700:/", "t/l": "-> ../o", "t/broken": "-> none", "o": DIR, "o/f": "", "o/back": "-> ../t"},
            {"mode": "go=", "recurse": True, "follow": follow},
            {"o": "0700:/", "o/f": "0600:"} if follow else {},
        )
        for follow in (True, False)
    ),
    ({}, TOUCH | {"mode": "0600"}, {"t": "0600:"}),
    (FILE, TOUCH, {}),
    (BROKEN, TOUCH, {"real": ""}),
    (BROKEN, TOUCH | {"follow": False}, {}),
    ({}, TOUCH | {"mode": "nonsense"}, "mode"),
    ({}, TOUCH | {"path": "@/none/t"}, "none/t: No such file"),
    (SOURCE, LINK | {"mode": "0600"}, {"t": "-> s", "s": "0600:new"}),
    (SOURCE, LINK | {"mode": "0600", "follow": False}, {"t": "-> s"}),
    (SOURCE | LINKED, LINK, {"t": "-> s"}),
    (SOURCE | LINKED_DIR, LINK, {"t": "-> s"}),
    (BROKEN, {"state": "link"}, {}),
    (FILE, {"state": "link"}, "src is required"),
    ({}, LINK, "set force to create the link anyway"),
    ({}, LINK | FORCE, {"t": "-> s"}),
    (SOURCE | FILE, LINK, "set force to replace it"),
    (SOURCE | FILE, LINK | FORCE, {"t": "-> s"}),
    (SOURCE | EMPTY, LINK | FORCE, {"t": "-> s"}),
    (SOURCE | FULL, LINK | FORCE, "not empty"),
    (SOURCE, LINK | {"src": "@/s", "path": "@/none/t"}, "none/t: No such file"),
    (SOURCE, HARD | {"mode": "0600"}, {"t": "0600:new", "s": "0600:new"}),
    (SOURCE | EMPTY, HARD, {"t/s": "new"}),
    (SOURCE | FILE, HARD, "set force to replace it"),
    (SOURCE | FILE, HARD | FORCE, {"t": "new"}),
    (FILE, HARD | FORCE, "a hard link needs it"),
)
def test_file(holds, before, options, outcome):
    holds("file", before, {"path": "@/t"} | options, outcome)


TEXT, REMOTE = {"content": "new"}, {"src": "@/s", "remote_src": True}
TREE, CONTENTS = {"s": "0750:/", "s/d": "0700:/", "s/d/f": "0600:new", "s/l": "-> d/f"}, REMOTE | {"src": "@/s/"}
NEW_SHA1 = hashlib.sha1(b"new", usedforsecurity=False).hexdigest()


def tree_at(top, **changed):
    return {top + name[1:]: changed.get(name.rpartition("/")[2], each) for name, each in TREE.items()}


@rows(
    ({}, TEXT, {"t": "new"}),
    ({"t": "0600:old"}, TEXT, {"t": "0600:new"}),
    ({"t": "new"}, TEXT | {"backup": True, "mode": "0600"}, {"t": "0600:new"}),
    (FILE, TEXT | {"backup": True}, {"t": "new", "t~": "old"}),
    ({}, TEXT | {"backup": True}, {"t": "new"}),
    (FILE, TEXT | {"force": False, "mode": "0600"}, {}),
    (BROKEN, TEXT | {"force": False}, {}),
    ({}, TEXT | {"force": False}, {"t": "new"}),
    (LINKED, TEXT, {"t": "new"}),
    (LINKED, TEXT | {"follow": True}, {"real": "new"}),
    (BROKEN, TEXT | {"follow": True}, {"t": "new"}),
    (FILE, TEXT | {"validate": "grep -q new %s"}, {"t": "new"}),
    (FILE, TEXT | {"validate": "grep -q old %s"}, "validate"),
    (FILE, TEXT | {"checksum": NEW_SHA1}, {"t": "new"}),
    (FILE, TEXT | {"checksum": "0"}, "has the checksum"),
    (FILE, {}, "one of src and content"),
    (EMPTY, TEXT, "content needs a file name"),
    (FULL, TEXT | {"_name": "d"}, "cannot replace the directory"),
    (FILE, TEXT | {"dest": "@/t/", "_name": "f"}, "is not a directory"),
    ({}, TEXT | {"dest": "@/t/d/", "_name": "f", "directory_mode": "0700"}, {"t": "0700:/", "t/d": "0700:/", "t/d/f": "new"}),
    ({}, TEXT | {"dest": "t"}, {"t": "new"}),
    ({}, {"src": "@/s"}, "s: No such file"),
    (SOURCE | EMPTY, {"src": "@/s"}, {"t/s": "new"}),
    ({}, REMOTE, "on the host"),
    ({}, {"remote_src": True}, "remote_src needs src"),
    ({}, REMOTE | {"src": "/dev/null"}, "neither a file nor a directory"),
    (SOURCE | FILE, REMOTE | {"checksum": NEW_SHA1}, {"t": "new"}),
    (SOURCE | FILE, REMOTE | {"checksum": "0"}, "has the checksum"),
    (SOURCE | FILE, REMOTE | {"force": False}, {}),
    (SOURCE | FILE, REMOTE | {"mode": "nonsense"}, "mode"),
    ({"s": "0600:new", "t": "old"}, REMOTE | {"mode": "preserve"}, {"t": "0600:new"}),
    (TREE | FILE, REMOTE, "over the file"),
    (TREE, REMOTE | {"dest": "@/s/d"}, "into itself"),
    (TREE, REMOTE | {"dest": "@/none/t"}, "does not exist"),
    (TREE | EMPTY, REMOTE, tree_at("t/s")),
    (TREE, REMOTE | {"dest": "@/a/t/"}, {"a": DIR, "a/t": DIR} | tree_at("a/t/s")),
    (TREE, CONTENTS, tree_at("t")),
    (TREE, CONTENTS | {"dest": "@/t/"}, tree_at("t", s=DIR, l=None)),
    (TREE, CONTENTS | {"force": False, "mode": "0711"}, tree_at("t", s="0711:/")),
    (TREE, CONTENTS | {"directory_mode": "0711", "mode": "0600"}, tree_at("t", s="0711:/")),
    (TREE | EMPTY, CONTENTS | {"mode": "preserve", "local_follow": False}, tree_at("t")),
    (TREE, CONTENTS | {"local_follow": True}, tree_at("t", l="0600:new")),
    (TREE | tree_at("t", f="new"), CONTENTS, {}),
    (TREE | tree_at("t", f="old"), CONTENTS, {"t/d/f": "0600:new"}),
    (TREE | tree_at("t", f="old"), CONTENTS | {"backup": True}, {"t/d/f": "0600:new"}),
    (TREE | tree_at("t", l="-> d"), CONTENTS, {}),
    (TREE | tree_at("t", l="text"), CONTENTS, {"t/l": "0600:new"}),
    (TREE | tree_at("t", l="new"), CONTENTS | {"local_follow": False}, {}),
    (TREE | tree_at("t", l="text"), CONTENTS | {"local_follow": False}, {"t/l": "-> d/f"}),
    (TREE | EMPTY, CONTENTS | {"local_follow": True}, tree_at("t", s=DIR, l="new")),
    (TREE | tree_at("t", f="-> ../../o") | {"o": "old"}, CONTENTS, {"o": "0600:new"}),
    (TREE | tree_at("t", f="-> none"), CONTENTS, {}),
    (TREE | {"s/e": "-> d"} | tree_at("t") | {"t/e": DIR}, CONTENTS, {"t/e/f": "0600:new"}),
    (TREE | {"s/d/up": "-> .."} | tree_at("t") | {"t/d/up": "-> .."}, CONTENTS, {}),
    (TREE | tree_at("t"), CONTENTS | {"mode": "0711"}, {"t": "0711:/"}),
    ({"s": DIR, "s/d": DIR, "t": DIR}, CONTENTS, {"t/d": DIR}),
    *(
        (
            {"s": DIR, "s/l": "-> ../o", "s/broken": "-> none", "s/round": "-> .", "o": DIR, "o/f": "new", "t": DIR},
            CONTENTS | {"local_follow": follow},
            {"t/round": "-> ."} | ({"t/l": DIR, "t/l/f": "new"} if follow else {"t/l": "-> ../o"}),
        )
        for follow in (True, False)
    ),
    ({"s": DIR, "s/up": "-> ..", "t": DIR}, CONTENTS | {"local_follow": True}, "contains the tree"),
)  # fmt: skip
def test_copy(holds, before, options, outcome):
    holds("copy", before, {"dest": "@/t"} | options, outcome)


def edit(text, options, after):
    """Return the row in which the file `t` with `text` becomes `after`. None means that it stays."""
    return {"t": text}, options, {} if after is None else {"t": after}


A1, LINES = {"regexp": "^a", "line": "a=9"}, "a=1\nb\na=2\nb\n"
FIRST = {"firstmatch": True}


@rows(
    edit(LINES, A1, "a=1\nb\na=9\nb\n"),
    edit(LINES, A1 | FIRST, "a=9\nb\na=2\nb\n"),
    edit(LINES, {"search_string": "=1", "line": "c\n"}, "c\nb\na=2\nb\n"),
    edit(LINES, {"regexp": "^c", "line": "b"}, None),
    edit("b", {"regexp": "^c", "line": "b"}, "b\n"),
    edit("b", {"line": "b"}, "b\n"),
    edit("b\r\n", {"line": "b"}, None),
    edit("", {"line": "c"}, "c\n"),
    edit(LINES, {"line": "c", "insertbefore": "BOF"}, "c\n" + LINES),
    edit(LINES, {"line": "c", "insertafter": "none"}, LINES + "c\n"),
    edit("EOF\nb\n", {"line": "c", "insertafter": "EOF"}, "EOF\nb\nc\n"),
    edit(LINES, {"line": "c", "insertafter": "^a"}, "a=1\nb\na=2\nc\nb\n"),
    edit(LINES, {"line": "c", "insertbefore": "^a"}, "a=1\nb\nc\na=2\nb\n"),
    edit(LINES, {"line": "c", "insertbefore": "^a"} | FIRST, "c\n" + LINES),
    edit(LINES, {"line": "c", "insertafter": "^a"} | FIRST, "a=1\nc\nb\na=2\nb\n"),
    edit(LINES, {"line": "a=2", "insertafter": "=1"} | FIRST, "a=1\na=2\nb\na=2\nb\n"),
    edit(LINES, {"line": "a=2", "insertafter": "=1"}, None),
    edit(LINES, {"line": "a=2", "insertafter": "none"} | FIRST, None),
    edit(LINES, {"line": "a=2"} | FIRST, None),
    edit(LINES, {"line": "c\nd", "insertafter": "=1"} | FIRST, "a=1\nc\nd\nb\na=2\nb\n"),
    edit("a=1\n", {"regexp": "^a", "line": "# note\na=9"}, "# note\na=9\n"),
    edit("a=1\n", {"regexp": "^a", "line": "a=9\n# note"}, "a=9\n# note\n"),
    edit("a=1\n", {"regexp": r"^a=(\d)$", "line": r"b=\1", "backrefs": True}, "b=1\n"),
    edit("a=1\n", {"regexp": r"^a=(\d)$", "line": r"b=\1"}, "b=\\1\n"),
    edit(LINES, ABSENT | {"regexp": "^a", "line": "b\nc"}, "b\nb\n"),
    edit(LINES, ABSENT | {"search_string": "=1"}, "b\na=2\nb\n"),
    edit(LINES, ABSENT | {"line": "b"}, "a=1\na=2\n"),
    edit(LINES, ABSENT | {"line": "a=2\nb"}, "a=1\nb\n"),
    ({}, ABSENT | {"line": "b"}, {}),
    ({}, {"line": "b"}, "create=true"),
    ({}, {"line": "b", "create": True, "path": "@/d/t", "mode": "0600"}, {"d": DIR, "d/t": "0600:b\n"}),
    ({"t": "b\n"}, {"line": "b", "mode": "0600", "backup": True}, {"t": "0600:b\n"}),
    (FILE, {"line": "b", "backup": True}, {"t": "old\nb\n", "t~": "old"}),
    (EMPTY, {"line": "b"}, "is a directory"),
    (FILE, ABSENT, "one of line"),
    (FILE, {"line": "b", "backrefs": True}, "regexp is required"),
    (FILE, {"line": "b", "regexp": "("}, "not a regular expression"),
    (FILE, {"line": "ü", "encoding": "ascii"}, "cannot write"),
)
def test_lineinfile(holds, before, options, outcome):
    holds("lineinfile", before, {"path": "@/t"} | options, outcome)


BLOCK, SPACED = "BEGIN\nx\nEND\n", {"prepend_newline": True, "append_newline": True}


@rows(
    edit("a\n", {}, "a\n" + BLOCK),
    edit("a", {}, "a\n" + BLOCK),
    edit("a", {"insertbefore": "BOF"}, BLOCK + "a"),
    edit("a\nBEGIN\nold\nEND\nb", {"insertbefore": "BOF"}, f"a\n{BLOCK}b"),
    edit("END\nold\nBEGIN\nb\n", {}, "END\nold\nBEGIN\nb\n" + BLOCK),
    edit("END\n", {}, "END\n" + BLOCK),
    edit("BEGIN\n", {}, "BEGIN\n" + BLOCK),
    edit("BEGIN\r\nold\r\nEND\r\n", {}, BLOCK),
    edit("a\na\nb\n", {"insertafter": "a\n"}, f"a\na\n{BLOCK}b\n"),
    edit("a\na\nb\n", {"insertbefore": "a"}, f"a\n{BLOCK}a\nb\n"),
    edit("a\nb\n", {"insertbefore": "a"}, f"{BLOCK}a\nb\n"),
    edit("a\nb\n", {"insertbefore": "b\n"}, f"a\n{BLOCK}b\n"),
    edit("a\nb\nb\n", {"insertbefore": "(?m)b"}, f"a\n{BLOCK}b\nb\n"),
    edit("a\n", {"insertbefore": "(?m)none"}, "a\n" + BLOCK),
    edit("EOF\na\n", {"insertafter": "EOF"}, "EOF\na\n" + BLOCK),
    edit("a\nb\n", SPACED | {"insertafter": "a"}, f"a\n\n{BLOCK}\nb\n"),
    edit("", SPACED, BLOCK),
    edit("a\n", SPACED | {"insertbefore": "BOF"}, BLOCK + "\na\n"),
    edit(f"a\n{BLOCK}b\n", ABSENT, "a\nb\n"),
    edit(BLOCK, {"block": ""}, ""),
    ({}, {}, "create=true"),
    ({}, {"create": True}, {"t": BLOCK}),
    (EMPTY, {}, "is a directory"),
    (FILE, {"insertafter": "("}, "not a regular expression"),
    (FILE, {"block": "ü", "encoding": "ascii"}, "cannot write"),
)
def test_blockinfile(holds, before, options, outcome):
    holds("blockinfile", before, {"path": "@/t", "block": "x", "marker": "{mark}"} | options, outcome)


@rows(
    edit("a\na\n", {"regexp": "^a$"}, "x\nx\n"),
    edit("a [ a ] a ] a", {"after": r"\["}, "a [ x ] x ] x"),
    edit("a [ a ] a ] a", {"before": r"\]"}, "x [ x ] x ] a"),
    edit("a [ a ] a ] a", {"after": r"\[", "before": r"\]"}, "a [ x ] a ] a"),
    edit("a B a C a", {"after": "b", "before": "(?i)c"}, "a B x C a"),
    edit("a", {"after": "none"}, None),
    edit("a\r\nb\r", {}, "x\r\nb\r"),
    edit("a\r\n", {"replace": "a"}, None),
    ({"t": "b"}, {"mode": "0600"}, {"t": "0600:b"}),
    ({}, {}, "does not exist"),
    (EMPTY, {}, "is a directory"),
    (FILE, {"regexp": "("}, "not a regular expression"),
    ({"t": "a"}, {"replace": "ü", "encoding": "ascii"}, "cannot write"),
)
def test_replace(holds, before, options, outcome):
    holds("replace", before, {"path": "@/t", "regexp": "a", "replace": "x"} | options, outcome)


PARTS = {"s": DIR, "s/b": "b\n", "s/a": "a", "s/.h": "h\n", "s/d": DIR}


@rows(
    (PARTS, {}, {"t": "h\na\nb\n"}),
    (PARTS, {"ignore_hidden": True, "delimiter": "-"}, {"t": "a\n-\nb\n"}),
    (PARTS | LINKED, {"regexp": "b"}, {"t": "b\n"}),
    (PARTS | FILE, {"regexp": "b", "backup": True, "validate": "grep -q b %s"}, {"t": "b\n", "t~": "old"}),
    (PARTS | FILE, {"backup": True, "validate": "false %s"}, "validate"),
    (PARTS | {"t": "b\n"}, {"regexp": "b", "validate": "false %s"}, {}),
    (PARTS, {"regexp": "("}, "Invalid Regexp"),
    (PARTS, {"dest": "@/none/t"}, "does not exist"),
    (PARTS | EMPTY, {}, "t: Is a directory"),
    ({}, {}, "does not exist"),
    (SOURCE, {}, "is not a directory"),
)
def test_assemble(holds, before, options, outcome):
    holds("assemble", before, {"src": "@/s", "dest": "@/t"} | options, outcome)


JOB = "#Ansible: n\n* * * * * root j\n"


@rows(
    ({}, {}, {"t": JOB}),
    ({"t": "0600:# other"}, {}, {"t": "0600:# other\n" + JOB}),
    edit(JOB, {"hour": 1, "disabled": True, "job": "k\n"}, "#Ansible: n\n#* 1 * * * root k\n"),
    edit(JOB * 2, {"special_time": "daily"}, "#Ansible: n\n@daily root j\n" * 2),
    edit(JOB[:-1], {}, JOB),
    edit("a\n* * * * * root j\nb\n", {}, f"a\n{JOB}b\n"),
    edit(JOB.replace(": n", ": None"), {}, JOB),
    edit(JOB.replace(": n", ": m"), {}, JOB.replace(": n", ": m") + JOB),
    edit(f"a\n\n{JOB}", ABSENT | {"user": None, "minute": None, "insertafter": "A"}, "a\n"),
    edit('n="1"\n', ABSENT | {"env": True}, ""),
    edit("", {"env": True, "minute": None}, 'n="j"\n'),
    edit("", {"name": "a b"}, JOB.replace(": n", ": a b")),
    ({}, ABSENT, {}),
    ({}, {"special_time": "daily", "day": 1}, "mutually exclusive"),
    ({}, {"user": None}, "needs user"),
    ({}, {"name": "a\nb"}, "single line"),
    ({}, {"insertbefore": "A"}, "only to variables"),
    ({}, {"insertafter": "A"}, "only to variables"),
    ({}, {"env": True, "name": "a b"}, "cannot have a space"),
    ({}, {"env": True, "insertafter": "A"}, "no variable A"),
)
def test_cron(holds, before, options, outcome):
    holds("cron", before, {"cron_file": "@/t", "name": "n", "job": "j", "user": "root"} | options, outcome)


KEY, OTHER_KEY = "ssh-rsa AAAA me\n", "ssh-rsa BBBB you\n"


def keys(text, options, after):
    return edit("0600:" + text, options, None if after is None else "0600:" + after)


@rows(
    keys(f"# {KEY}{OTHER_KEY}", {"key": f"# note\n\n{KEY}"}, f"# {KEY}{OTHER_KEY}{KEY}"),
    keys(KEY + OTHER_KEY, {"key": KEY * 2}, None),
    keys(KEY + OTHER_KEY, {"comment": "new"}, OTHER_KEY + "ssh-rsa AAAA new\n"),
    keys(KEY, {"key_options": 'a,b="c, d"'}, f'a,b="c, d" {KEY}'),
    keys(f'b="c, d",a {KEY}', {"key_options": 'a,b="c, d"'}, None),
    keys(f"# note\n{KEY}{OTHER_KEY}", {"exclusive": True}, KEY),
    keys(KEY + OTHER_KEY, ABSENT | {"exclusive": True}, OTHER_KEY),
    (SOURCE | {"s": KEY}, {"key": "file://@/s"}, {"t": "0600:" + KEY}),
    ({}, {"key": "file://@/s"}, "cannot fetch"),
    ({}, {"key": "nonsense"}, "not a valid public key"),
    ({}, {"path": "@/d/t", "manage_dir": True}, {"d": "0700:/", "d/t": "0600:" + KEY}),
    ({}, {"path": "@/d/t"}, {"d": DIR, "d/t": "0600:" + KEY}),
    ({}, {"path": "@/d/t", "manage_dir": True, "key": ""}, {}),
    ({}, ABSENT | {"path": "@/d/t", "manage_dir": True}, {}),
    ({"d": DIR, "d/t": KEY}, ABSENT | {"path": "@/d/t", "manage_dir": True}, {"d/t": "0600:"}),
    (LINKED, {"follow": True}, {"real": "0600:old\n" + KEY}),
    ({}, {"user": "no-such-user"}, "does not exist"),
)
def test_authorized_key(holds, before, options, outcome):
    given = {"path": "@/t", "user": getpass.getuser(), "key": KEY, "manage_dir": False}
    holds("authorized_key", before, given | options, outcome)


HOST, AUTHORITY = "a ssh-rsa AAAA\n", "@cert-authority a ssh-rsa CCCC\n"
HASHED = "|1|c2FsdA==|JLAAiABEvE5+mKGirdqyT8v2w/Y= ssh-rsa AAAA\n"
OTHERS = "# a ssh-rsa BBBB\n\na short\nb ssh-rsa BBBB\n|1|broken ssh-rsa BBBB\n"


@rows(
    edit(OTHERS + "a ssh-ed25519 BBBB\n", {}, OTHERS + "a ssh-ed25519 BBBB\n" + HOST),
    edit("A,b ssh-rsa BBBB\n" + AUTHORITY, {}, AUTHORITY + HOST),
    edit(HASHED, {}, HOST),
    edit(HASHED, {"hash_host": True}, None),
    edit(OTHERS + HASHED + AUTHORITY, ABSENT | {"key": None}, OTHERS + AUTHORITY),
    edit(HOST + AUTHORITY, ABSENT | {"key": AUTHORITY}, HOST),
    ({}, {"path": "@/d/t"}, {"d": "0700:/", "d/t": HOST}),
    ({}, {"key": "a nonsense AAAA"}, "must be a known_hosts line"),
    ({}, {"name": "b"}, "the key is for a"),
    (EMPTY, {}, "t: Is a directory"),
)
def test_known_hosts(holds, before, options, outcome):
    holds("known_hosts", before, {"path": "@/t", "name": "a", "key": HOST} | options, outcome)


SUM, LISTED = {"checksum": f"SHA1:{NEW_SHA1.upper()}"}, {"checksum": "sha1:file://@/sums"}


@rows(
    (SOURCE, {"mode": "0600"}, {"t": "0600:new"}),
    (SOURCE | EMPTY, {}, {"t/s": "new"}),
    (SOURCE | FILE, FORCE | {"backup": True}, {"t": "new", "t~": "old"}),
    (SOURCE | {"d": DIR}, {"backup": True, "tmp_dest": "@/d"}, {"t": "new"}),
    (SOURCE | FILE, SUM, {"t": "new"}),
    ({"t": "new"}, SUM, {}),
    ({"t": "new"}, SUM | FORCE, "No such file"),
    (SOURCE | FILE, {"checksum": "sha1:00"}, "it was " + NEW_SHA1),
    (SOURCE, {"checksum": "00"}, "must be algorithm:digest"),
    (SOURCE, {"checksum": "sha1:xy"}, "not a hexadecimal"),
    (SOURCE, {"checksum": "none:00"}, "does not support"),
    (SOURCE | FILE, {"checksum": "none:00"}, "does not support"),
    *((SOURCE | {"sums": sums}, LISTED, {"t": "new"}) for sums in (
        f"00  other\n\n{NEW_SHA1} *d/s\n", f"SHA1 (other) = 00\nSHA1 (s) = {NEW_SHA1}\n", NEW_SHA1,
    )),
    (SOURCE | {"sums": f"{NEW_SHA1}\n00\n"}, LISTED, "no checksum for s"),
    (SOURCE, LISTED, "cannot fetch the checksums"),
    (SOURCE, {"dest": "@/none/t"}, "does not exist"),
    (SOURCE, {"tmp_dest": "@/none"}, "is not a directory"),
    (SOURCE | EMPTY | {"t/s": DIR}, {}, "is a directory"),
    (SOURCE, {"url": ""}, "url is empty"),
)  # fmt: skip
def test_get_url(holds, before, options, outcome):
    holds("get_url", before, {"url": "file://@/s", "dest": "@/t"} | options, outcome)


PACKED = {"d": "0750:/", "d/f": "0600:new", "d/l": "-> f", "g": "new"}
UNPACKED = {f"t/{name}": each for name, each in PACKED.items()}


@pytest.fixture(scope="module")
def archives(tmp_path_factory):
    top, mask = tmp_path_factory.mktemp("archives"), os.umask(0o022)
    with (
        pytest.MonkeyPatch.context() as patch,
        tarfile.open(top / "tgz", "w:gz") as tar,
        zipfile.ZipFile(top / "zip", "w") as bundle,
    ):
        patch.chdir(top)
        lay_out(PACKED)
        for name in PACKED:
            os.utime(name, (10**9, 10**9), follow_symlinks=False)
            tar.add(name, recursive=False)
            info = zipfile.ZipInfo(name + "/" * Path(name).is_dir(), (2001, 1, 1, 0, 0, 0))
            info.external_attr = os.lstat(name).st_mode << 16
            bundle.writestr(info, {"d": "", "d/l": "f"}.get(name, "new"))
    os.umask(mask)
    return top


def unpacked(*names):
    return {f"t/{name}": PACKED[name] for name in names}


@pytest.mark.parametrize("kind", ["tgz", "zip"])
@rows(
    (EMPTY, {}, UNPACKED),
    (EMPTY, {"include": ["g"]}, unpacked("g")),
    (EMPTY, {"include": ["d/"]}, unpacked("d", "d/f", "d/l")),
    (EMPTY, {"exclude": ["d"]}, unpacked("g")),
    (EMPTY, {"exclude": ["d/[fl]"]}, unpacked("d", "g")),
    (EMPTY, {"mode": "go="}, UNPACKED | {"t/d": "0700:/", "t/g": "0600:new"}),
    (EMPTY | {"t/g": "edited", "t/own": "old"}, {}, UNPACKED),
    (EMPTY | {"t/g": "-> own", "t/own": "old"}, {}, UNPACKED),
    (EMPTY | {"t/g": "edited"}, {"keep_newer": True, "exclude": ["d"]}, {}),
    (EMPTY | unpacked("d") | {"t/d/l": "-> other"}, {"include": ["d/l"]}, unpacked("d/l")),
    (EMPTY | unpacked("d") | {"t/d/l": "text"}, {"include": ["d/l"]}, unpacked("d/l")),
    (EMPTY, {"include": ["none"]}, "select nothing"),
    (FILE, {}, "must be an existing dir"),
    (EMPTY, {"src": "@/s"}, "does not exist"),
    (EMPTY | {"s": ""}, {"src": "@/s"}, "is empty"),
    (EMPTY | {"s": "text" * 999}, {"src": "@/s"}, "not an archive"),
)
def test_unarchive(holds, archives, kind, before, options, outcome):
    holds("unarchive", before, {"src": str(archives / kind), "dest": "@/t", "remote_src": True} | options, outcome)
