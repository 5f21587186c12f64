"""The contract of every module that writes: check mode predicts, it never writes, and a second run changes nothing."""

from __future__ import annotations

import ast
import copy
import os
import shutil
import stat
import subprocess
import tempfile
from pathlib import Path
from typing import TYPE_CHECKING, Any

import pytest
from contract_rows import ELSEWHERE, READERS, ROWS, TREE, Row
from private_system import in_child

from pyplay.remote.module_utils import file_attributes
from pyplay.remote.module_utils.module import call

if TYPE_CHECKING:
    from collections.abc import Callable

    from tests.modules.conftest import RunModule

HERE = Path(__file__).parent
MODULES = HERE.parents[1] / "modules"


def snapshot(top: Path) -> dict[str, Any]:
    """Return the visible state of a tree, except svn's database, which svn writes even when it only reads."""
    seen: dict[str, Any] = {}
    for path in sorted(top.rglob("*")):
        if ".svn" in path.parts:
            continue
        status = path.lstat()
        content: Any = None
        if stat.S_ISLNK(status.st_mode):
            content = path.readlink()
        elif stat.S_ISREG(status.st_mode):
            content = path.read_bytes()
        seen[str(path)] = (status.st_mode, status.st_mtime_ns, status.st_ino, content)
    return seen


def contents(seen: dict[str, Any]) -> dict[str, Any]:
    """Return a snapshot without the times of directories: a download is compared beside the file that is there."""
    return {path: (mode, ino, stat.S_ISDIR(mode) or (time, data)) for path, (mode, time, ino, data) in seen.items()}


def placed(value: Any, top: Path) -> Any:
    """Return a value with the tree's path in place of `@`, wherever it stands alone or before a slash."""
    if isinstance(value, str):
        return str(top) if value == "@" else value.replace("@/", f"{top}/")
    if isinstance(value, list):
        return [placed(each, top) for each in value]
    return value


def comparable(diff: Any) -> Any:
    """Return a diff without current times, which check mode cannot predict."""
    diff = copy.deepcopy(diff)
    for part in diff if isinstance(diff, list) else [diff]:
        for side in ("before", "after"):
            if part and isinstance(part.get(side), dict):
                part[side].pop("atime", None)
    return diff


@pytest.fixture
def prepared(load: Callable[[str], Any], tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Callable[[Row], Any]:
    """Return a function that builds a row's tree and returns a function that runs its module there."""
    monkeypatch.setenv("TOP", str(tmp_path))
    monkeypatch.setenv("PATH", f"{tmp_path / 'bin'}:{os.environ['PATH']}")
    os.umask(0o022)

    def prepare(row: Row) -> Any:
        subprocess.run(["/bin/sh", "-ec", TREE + row.prepare], cwd=tmp_path, check=True, capture_output=True)
        for name, text in row.programs.items():
            (tmp_path / "bin" / name).write_text("#!/bin/sh\n" + text)
            (tmp_path / "bin" / name).chmod(0o755)
        loaded = load(row.module)
        for name, value in row.constants.items():
            owner, _, attribute = name.rpartition(".")
            # Patched: system paths and clocks. A module takes only its task's options, and must not change this
            # machine.
            monkeypatch.setattr(getattr(loaded, owner) if owner else loaded, attribute, placed(value, tmp_path))
        args = {key: placed(value, tmp_path) for key, value in row.args.items()}

        def run(*, check: bool = False) -> dict[str, Any]:
            given = dict(args, _ansible_check_mode=check, _ansible_diff=True)
            return call(loaded.run, loaded.OPTIONS, given, row.module)

        return run

    return prepare


def rows(*, skips: bool) -> list[Any]:
    return [pytest.param(row, id=f"{row.module}: {row.label}") for row in ROWS if row.skips is skips]


def missing(row: Row) -> list[str]:
    return [name for name in row.needs if shutil.which(name) is None]


@pytest.mark.parametrize("row", rows(skips=False))
def test_check_predicts_and_the_second_run_is_unchanged(
    prepared: Callable[[Row], Any], tmp_path: Path, row: Row
) -> None:
    if missing(row):
        pytest.skip(f"not installed: {missing(row)}")
    run = prepared(row)
    before = snapshot(tmp_path)
    predicted = run(check=True)
    assert snapshot(tmp_path) == before, "check mode wrote"
    first = run()
    assert not predicted.get("failed"), predicted
    assert not first.get("failed"), first
    assert predicted["changed"] is True
    assert first["changed"] is True
    assert comparable(predicted.get("diff")) == comparable(first.get("diff"))
    after = snapshot(tmp_path)
    assert after != before
    assert run(check=True)["changed"] is False
    second = run()
    assert not second.get("failed"), second
    assert second["changed"] is False
    assert contents(snapshot(tmp_path)) == contents(after), "the second run wrote"


@pytest.mark.parametrize("row", rows(skips=True))
def test_check_skips_what_cannot_be_predicted(prepared: Callable[[Row], Any], tmp_path: Path, row: Row) -> None:
    run = prepared(row)
    before = snapshot(tmp_path)
    predicted = run(check=True)
    assert snapshot(tmp_path) == before, "check mode wrote"
    assert predicted["skipped"] is True
    assert not predicted.get("changed")


def test_every_module_keeps_the_contract_or_changes_nothing() -> None:
    tried = {row.module for row in ROWS}
    assert tried | READERS | ELSEWHERE.keys() == {path.stem for path in MODULES.glob("*.py")}
    assert not tried & READERS


@pytest.mark.parametrize(("name", "file"), ELSEWHERE.items())
def test_modules_listed_as_tested_elsewhere_are_tested_there(name: str, file: str) -> None:
    constants = {
        node.value for node in ast.walk(ast.parse((HERE / f"{file}.py").read_text())) if isinstance(node, ast.Constant)
    }
    assert name in constants


@pytest.mark.parametrize("name", ["owner", "group"])
def test_an_account_that_is_missing_yet_is_a_change_in_check_mode(module: RunModule, tmp_path: Path, name: str) -> None:
    wanted: dict[str, Any] = {name: "no-such-account"}
    result = module("file", check=True, path=tmp_path / "new", state="touch", **wanted)
    assert (result["changed"], result.get("failed", False)) == (True, False)
    assert "no-such-account" in result["warnings"][0]


@pytest.mark.parametrize(("name", "kind"), [("owner", "user"), ("group", "group")])
def test_an_existing_file_cannot_be_given_to_a_missing_account(
    module: RunModule, tmp_path: Path, name: str, kind: str
) -> None:
    """In check mode the result names what is missing. The worker knows whether an earlier task would create it."""
    path = tmp_path / "f"
    path.write_text("x")
    wanted: dict[str, Any] = {name: "no-such-account"}
    for check in (True, False):
        result = module("file", check=check, path=path, **wanted)
        assert f"failed to look up {kind} no-such-account" in result["msg"]
        assert result.get("_lacks") == ([kind, "no-such-account"] if check else None)


@pytest.mark.skipif(os.geteuid() != 0, reason="only root can be somebody else")
@pytest.mark.parametrize(
    ("asked", "kept", "changes"), [(0o2644, 0o644, []), (0o2600, 0o600, ["mode"]), (0o600, 0o600, ["mode"])]
)
def test_a_mode_that_the_kernel_does_not_accept_is_not_a_change(asked: int, kept: int, changes: list[str]) -> None:
    """A user outside a file's group cannot set its setgid bit: chmod succeeds without setting it."""
    with tempfile.TemporaryDirectory(dir="/tmp") as top:  # a directory that every user may enter
        path = Path(top) / "f"
        path.touch(0o644)
        os.chown(path, 65534, 0)
        path.parent.chmod(0o755)
        said = as_nobody(
            lambda: sorted(
                file_attributes.apply(str(path), file_attributes.WantedAttributes(mode=asked), check=False).after
            )
        )
        assert (said, path.stat().st_mode & 0o7777) == (str(changes), kept)


@pytest.mark.skipif(os.geteuid() != 0, reason="needs root")
@pytest.mark.parametrize("check", [False, True])
def test_a_path_below_an_unreadable_directory_is_absent_with_a_warning(load: Any, *, check: bool) -> None:
    file = load("file")  # as root, because another user may be unable to read the checkout
    with tempfile.TemporaryDirectory(dir="/tmp") as top:

        def outcome() -> object:
            options = {"path": f"{top}/x/y", "state": "absent", "_ansible_check_mode": check}
            result = call(file.run, file.OPTIONS, options, "file")
            return bool(result.get("failed")), result["changed"], len(result.get("warnings", ()))

        assert outcome() == (False, False, 0)
        assert as_nobody(outcome) == str((False, False, 1))


def as_nobody(call: Callable[[], object]) -> str:
    """Return the result of `call` as text, from a process of an unprivileged user without groups."""

    def work() -> str:
        os.setgroups([])
        os.setgid(65534)
        os.setuid(65534)
        return str(call())

    return in_child(work)


@pytest.mark.skipif(os.geteuid() != 0, reason="only root can give files away")
@pytest.mark.parametrize("owner", ["daemon", "1", 1])
def test_owner_and_group(module: RunModule, tmp_path: Path, owner: str | int) -> None:
    path = tmp_path / "f"
    path.write_text("x")
    assert module("file", path=path, owner=owner, group=owner, check=True)["changed"] is True
    assert path.stat().st_uid == 0
    assert module("file", path=path, owner=owner, group=owner)["changed"] is True
    assert (path.stat().st_uid, path.stat().st_gid) == (1, 1)
    assert module("file", path=path, owner=owner, group=owner)["changed"] is False
    assert module("copy", dest=path, content="y")["changed"] is True
    assert (path.stat().st_uid, path.stat().st_gid) == (1, 1), "a replaced file keeps its owner"
