"""A file module that is killed at any moment leaves each file old or new, and the next run finishes the work."""

from __future__ import annotations

import getpass
import io
import os
import random
import re
import shutil
import stat
import tarfile
import tempfile
import zipfile
from dataclasses import dataclass, field
from pathlib import Path
from typing import TYPE_CHECKING, Any

import pytest
from tests.support.killing import Killer

if TYPE_CHECKING:
    from collections.abc import Iterator, Mapping

KILLS = 6  # for each case, that hit the module at work
LEFT = re.compile(r"\.pyplay-(unpacked-)?[0-9a-f]{12}$")

LONG = "line\n" * 50000
KEY = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIGP7 someone"
ARCHIVE = {
    f"{folder}/{number}": f"new {number} " * 5000 for folder in ("dir", "dir/sub", "fresh") for number in range(6)
}
OLD = {f"d/{folder}/{number}": f"old {number} " * 4000 for folder in ("dir", "dir/sub") for number in range(4)}


@dataclass(frozen=True, slots=True)
class Case:
    """One call: the files that exist beforehand, the module's options (`@` is their directory), and a label."""

    module: str
    label: str
    args: Mapping[str, Any]
    there: Mapping[str, str] = field(default_factory=dict[str, str])


CASES = [
    Case("copy", "content", {"content": LONG + "new", "dest": "@/d/f", "mode": "0640"}, {"d/f": LONG}),
    Case("copy", "backup", {"content": LONG + "new", "dest": "@/d/f", "backup": True}, {"d/f": LONG}),
    Case("copy", "tree", {"src": "@/s/", "dest": "@/d/", "remote_src": True}, {**OLD, "s/dir/0": LONG, "s/e/f": "x"}),
    Case("copy", "template", {"content": LONG, "dest": "@/d/new", "mode": "0600"}, {"d/f": "old"}),
    Case("lineinfile", "backup", {"path": "@/d/f", "line": "more", "backup": True}, {"d/f": LONG}),
    Case("blockinfile", "block", {"path": "@/d/f", "block": "more\nlines", "mode": "0600"}, {"d/f": LONG}),
    Case("replace", "lines", {"path": "@/d/f", "regexp": "^line$", "replace": "word"}, {"d/f": LONG[:50000]}),
    Case("assemble", "parts", {"src": "@/s", "dest": "@/d/f"}, {"s/1": LONG, "s/2": LONG, "d/f": "old"}),
    Case("file", "link", {"path": "@/d/f", "src": "g", "state": "link", "force": True}, {"d/f": "old", "d/g": "x"}),
    Case("file", "hard", {"path": "@/d/f", "src": "@/d/g", "state": "hard", "force": True}, {"d/f": "old", "d/g": "x"}),
    Case("file", "recurse", {"path": "@/d", "mode": "u=rwX,go=", "recurse": True, "state": "directory"}, OLD),
    Case("file", "absent", {"path": "@/d/dir", "state": "absent"}, OLD),
    Case("unarchive", "tar", {"src": "@/x.tgz", "dest": "@/d", "remote_src": True}, OLD),
    Case("unarchive", "zip", {"src": "@/x.zip", "dest": "@/d", "remote_src": True}, OLD),
    Case("unarchive", "mode", {"src": "@/x.tgz", "dest": "@/d", "remote_src": True, "mode": "u=rwX,go="}, OLD),
    Case("unarchive", "-C", {"src": "@/x.tgz", "dest": "@/", "remote_src": True, "extra_opts": ["-C", "d"]}, OLD),
    Case("get_url", "file", {"url": "file://@/s", "dest": "@/d/f", "force": True}, {"s": LONG, "d/f": "old"}),
    Case("known_hosts", "key", {"path": "@/d/f", "name": "h", "key": f"h {KEY}"}, {"d/f": LONG}),
    Case("authorized_key", "key", {"path": "@/d/f", "user": getpass.getuser(), "key": KEY}, {"d/f": LONG}),
]


@pytest.fixture
def place() -> Iterator[Path]:
    with tempfile.TemporaryDirectory() as folder:
        yield Path(folder)


def prepare(top: Path, case: Case) -> dict[str, Any]:
    """Make the files of a case in a fresh directory and return the options for it."""
    shutil.rmtree(top, ignore_errors=True)
    (top / "d").mkdir(parents=True)
    for name, text in case.there.items():
        path = top / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)
    if case.module == "unarchive":
        pack(top)
    return {key: value.replace("@", str(top)) if isinstance(value, str) else value for key, value in case.args.items()}


def pack(top: Path) -> None:
    """Make two archives of the same files."""
    with tarfile.open(top / "x.tgz", "w:gz", compresslevel=1) as tar, zipfile.ZipFile(top / "x.zip", "w") as bundle:
        for name, text in ARCHIVE.items():
            entry = tarfile.TarInfo(name)
            entry.size, entry.mode, entry.mtime = len(text), 0o640, 1000
            tar.addfile(entry, io.BytesIO(text.encode()))
            info = zipfile.ZipInfo(name, (1990, 1, 1, 0, 0, 0))
            info.external_attr = (stat.S_IFREG | 0o640) << 16
            bundle.writestr(info, text)


Entry = tuple[int, str]


def content(top: Path) -> dict[str, Entry]:
    """Return the mode and content of each file and link below a directory, except the leftovers of a kill."""
    found: dict[str, Entry] = {}
    for base, folders, names in os.walk(top):
        folders[:] = [name for name in folders if not LEFT.search(name)]
        for name in names:
            path = Path(base, name)
            if not LEFT.search(name):
                text = f"-> {path.readlink()}" if path.is_symlink() else path.read_text()
                found[str(path.relative_to(top))] = path.lstat().st_mode, text
    return found


def left(top: Path) -> list[str]:
    return [path.name for path in top.rglob("*") if LEFT.search(path.name)]


def assert_old_or_new(now: Mapping[str, Entry], before: Mapping[str, Entry], after: Mapping[str, Entry]) -> None:
    for name, entry in now.items():
        if name.endswith("~"):  # a backup
            assert entry in before.values(), name
        else:
            assert entry in (before.get(name), after.get(name)), (name, oct(entry[0]), entry[1][:60])
    for name in before:
        assert name in now or name not in after, name


def without_backups(entries: Mapping[str, Entry]) -> dict[str, Entry]:
    return {name: entry for name, entry in entries.items() if not name.endswith("~")}


@pytest.mark.long
@pytest.mark.gate_cases("copy content", "file hard")
@pytest.mark.parametrize("case", CASES, ids=lambda case: f"{case.module} {case.label}")
def test_each_file_is_old_or_new_and_the_next_run_finishes(place: Path, case: Case) -> None:
    top, chance = place / "top", random.Random(case.label)  # random times, not secrets
    with Killer(case.module) as killer:
        args = prepare(top, case)
        before = content(top / "d")
        first = killer.call(args)
        assert first.result["changed"], first.result
        after = without_backups(content(top / "d"))
        assert before != after
        killed, tries, took = 0, 0, first.took
        while killed < KILLS and tries < KILLS * 20:
            tries += 1
            args = prepare(top, case)
            end = killer.call(args, chance.uniform(0, took * 1.1))
            took = end.took if not end.killed else took
            killed += end.killed
            now = content(top / "d")
            assert_old_or_new(now, before, after)
            again = killer.call(args)
            assert not again.result.get("failed"), again.result
            now = content(top / "d")
            assert without_backups(now) == after
            assert_old_or_new(now, before, after)
            assert left(top / "d") == []
    assert killed == KILLS
