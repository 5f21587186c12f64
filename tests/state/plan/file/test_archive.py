"""A plan file gives back what was saved, or is refused in one line."""

from __future__ import annotations

import zipfile
from contextlib import suppress
from typing import TYPE_CHECKING

import pytest

from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.user_key import Key, ensure_key, find_key
from pyplay.state.plan.file.archive import check_destination, read_archive, write_archive

if TYPE_CHECKING:
    from pathlib import Path

KEY = Key(b"key")


@pytest.fixture
def saved(tmp_path: Path) -> Path:
    write_archive(str(tmp_path / "x"), KEY, {"pyplay_version": "1", "by": "alice"}, {"plan": b"steps", "other": b""})
    return tmp_path / "x"


def read(path: Path, key: Key | None = KEY) -> list[bytes]:
    return read_archive(str(path), key, ["plan"])


def test_a_plan_file_is_private(saved: Path) -> None:
    assert (saved.stat().st_mode & 0o777, read(saved)) == (0o600, [b"steps"])
    assert list(saved.parent.iterdir()) == [saved]


@pytest.mark.long
def test_truncation_or_a_changed_byte_never_gives_other_content(saved: Path) -> None:
    data = saved.read_bytes()
    for at in range(len(data)):
        saved.write_bytes(data[:at])
        with pytest.raises(AuthorError):
            read(saved)
        saved.write_bytes(data[:at] + bytes([data[at] ^ 0xFF]) + data[at + 1 :])
        with suppress(AuthorError):  # zip has bytes that mean nothing, such as dates
            assert read(saved) == [b"steps"]


@pytest.mark.parametrize(
    ("change", "message"),
    [
        (lambda old: {"manifest.json": old["manifest.json"].replace(b"alice", b"bob")}, "was altered"),
        (lambda old: {"plan": old["other"]}, "was altered"),
        (lambda _: {"other": b""}, "was altered"),
        (lambda _: {"../more": b""}, "was altered"),
        (lambda _: {"signature": b""}, "was altered"),
        (lambda _: {"manifest.json": b"[]"}, "is not a plan"),
        (lambda _: {"manifest.json": b"[" * 60_000}, "is damaged"),
        (lambda old: {"manifest.json": old["manifest.json"] + b" " * 70_000}, "is damaged"),
    ],
)
def test_a_repacked_file_is_refused(saved: Path, change, message: str) -> None:
    with zipfile.ZipFile(saved) as archive:
        entries = {name: archive.read(name) for name in archive.namelist()}
    with zipfile.ZipFile(saved, "w") as archive:
        for name, data in (entries | change(entries)).items():
            archive.writestr(name, data)
    with pytest.raises(AuthorError, match=message):
        read(saved)


@pytest.mark.parametrize(("key", "message"), [(None, "needs a key"), (Key(b"other"), "another key")])
def test_the_key_must_fit(saved: Path, key: Key | None, message: str) -> None:
    with pytest.raises(AuthorError, match=message):
        read(saved, key)


def test_a_newer_format_asks_for_an_upgrade(tmp_path: Path) -> None:
    write_archive(str(tmp_path / "x"), KEY, {"pyplay_version": "9.0.0", "format_version": 99}, {"plan": b""})
    with pytest.raises(AuthorError, match=r"made by pyplay '9\.0\.0' in format 99.*upgrade pyplay"):
        read(tmp_path / "x")


def test_only_a_plan_is_replaced(saved: Path) -> None:
    check_destination(str(saved))
    saved.write_text("- hosts: all")
    for path in (saved, saved.parent, saved.parent / "no" / "x", "/dev/null"):
        with pytest.raises(AuthorError):
            check_destination(str(path))


def test_the_key_is_made_once_and_may_be_given_as_a_variable(tmp_path: Path) -> None:
    environ, file = {"HOME": str(tmp_path)}, tmp_path / ".config/pyplay/key"
    assert find_key(environ) is None
    keys = ensure_key(environ), ensure_key(environ), find_key({"PYPLAY_KEY": file.read_text()})
    assert len({key.fingerprint for key in keys}) == 1
    file.chmod(0o644)
    for unsafe in (environ, {"PYPLAY_KEY": "short"}):
        with pytest.raises(AuthorError):
            find_key(unsafe)
