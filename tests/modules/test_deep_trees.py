"""Any user can nest directories deeper than Python recurses, than a path may be long, and than files may be open."""

from __future__ import annotations

import os
import resource
import subprocess
import sys
import tarfile
import traceback
from typing import TYPE_CHECKING, Any

import pytest

from pyplay.remote.module_utils import walks

if TYPE_CHECKING:
    from collections.abc import Iterator
    from pathlib import Path

    from conftest import RunModule

DEPTH = 2100


def nest(top: Path, depth: int) -> int:
    """Make `top/d/d/…`, and return a file descriptor of the innermost directory."""
    top.mkdir()
    fd = os.open(top, os.O_RDONLY)
    for _ in range(depth):
        os.mkdir("d", dir_fd=fd)
        fd, outer = os.open("d", os.O_RDONLY, dir_fd=fd), fd
        os.close(outer)
    return fd


@pytest.fixture
def bottom(tmp_path: Path) -> Iterator[int]:
    """The innermost directory of `tmp_path/deep`. Only a few hundred more files may be opened."""
    fd, limits = nest(tmp_path / "deep", DEPTH), resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (fd + 300, limits[1]))
    yield fd
    resource.setrlimit(resource.RLIMIT_NOFILE, limits)
    os.close(fd)
    subprocess.run(["rm", "-rf", tmp_path / "deep"], check=True)  # pytest cannot remove it


@pytest.mark.long
def test_file_changes_and_removes_a_deep_tree(module: RunModule, tmp_path: Path, bottom: int) -> None:
    assert module("file", path=tmp_path / "deep", recurse=True, follow=False, mode="0711")["changed"]
    assert os.fstat(bottom).st_mode & 0o777 == 0o711
    assert module("file", path=tmp_path / "deep", state="absent")["changed"]
    assert not (tmp_path / "deep").exists()


@pytest.mark.long
@pytest.mark.usefixtures("bottom")
def test_find_reports_where_paths_become_too_long(module: RunModule, tmp_path: Path) -> None:
    result = module("find", paths=[str(tmp_path / "deep")], recurse=True)
    assert result["examined"] > 1500
    assert list(result["skipped_paths"].values()) == ["cannot be searched: File name too long"]


@pytest.mark.long
@pytest.mark.parametrize("name", ["copy", "unarchive"])
def test_a_tree_that_is_deeper_than_python_recurses_is_copied_or_named(
    module: RunModule, tmp_path: Path, name: str
) -> None:
    os.close(nest(tmp_path / "deep", 150))
    (tmp_path / "deep").joinpath(*"d" * 150, "new").touch()
    with tarfile.open(tmp_path / "deep.tar", "w") as archive:
        archive.add(tmp_path / "deep", "deep")
    (tmp_path / "dest").mkdir()
    os.close(nest(tmp_path / "dest/deep", 150))
    src = tmp_path / ("deep" if name == "copy" else "deep.tar")
    assert module(name, src=src, dest=tmp_path / "dest", remote_src=True, check=True)["changed"]  # imports everything
    limit = sys.getrecursionlimit()
    sys.setrecursionlimit(len(traceback.extract_stack()) + 100)
    try:
        result = module(name, src=src, dest=tmp_path / "dest", remote_src=True)
    finally:
        sys.setrecursionlimit(limit)
    if name == "copy":
        assert (result["changed"], (tmp_path / "dest/deep").joinpath(*"d" * 150, "new").exists()) == (True, True)
    else:
        assert result["msg"].endswith(f"{src}: its directories are nested too deeply")


def test_copy_says_that_a_tree_is_too_deep_for_an_older_python(module: RunModule, tmp_path: Path, monkeypatch) -> None:
    def fwalk(*_: Any, **__: Any) -> None:  # it recurses before Python 3.12
        raise RecursionError

    (tmp_path / "deep").mkdir()
    monkeypatch.setattr(os, "fwalk", fwalk)
    result = module("copy", src=tmp_path / "deep", dest=tmp_path / "dest", remote_src=True)
    assert result["msg"].endswith(f"{tmp_path}/deep: its directories are nested too deeply")
    assert {path.name for path in (tmp_path / "dest").iterdir()} == {"deep"}  # no temporary files


def test_file_reaches_directories_below_those_that_stay_open(module: RunModule, tmp_path: Path) -> None:
    os.close(nest(tmp_path / "deep", 60))
    for level in (10, 40, 50):
        (tmp_path / "deep").joinpath(*"d" * level, "side/inner").mkdir(parents=True)
    assert module("file", path=tmp_path / "deep", recurse=True, mode="0711")["changed"]
    assert {path.stat().st_mode & 0o777 for path in (tmp_path / "deep").rglob("*")} == {0o711}
    assert module("file", path=tmp_path / "deep", state="absent")["changed"]
    assert not (tmp_path / "deep").exists()


def test_a_walk_does_not_follow_a_directory_that_is_moved_out_of_the_tree(tmp_path: Path) -> None:
    os.close(nest(tmp_path / "deep", 60))
    walk: Any = walks.entries(str(tmp_path / "deep"))
    for _ in range(60):
        next(walk)
    (tmp_path / "deep").joinpath(*"d" * 50).rename(tmp_path / "moved")
    with pytest.raises(OSError, match="was moved"):
        list(walk)
