"""The name of a project, which is the same in all its checkouts."""

from __future__ import annotations

import subprocess
from typing import TYPE_CHECKING

import pytest

from pyplay.base.source.project_roots import project_name

if TYPE_CHECKING:
    from pathlib import Path


def git(directory: Path, *words: str) -> None:
    identity = ["-c", "user.name=Test", "-c", "user.email=test@example.com"]
    subprocess.run(["git", *identity, *words], cwd=directory, check=True, capture_output=True)


@pytest.mark.parametrize(
    "url",
    [
        "git@git.example.com:ops/shop.git",
        "ssh://git@git.example.com:2222/ops/shop.git",
        "https://git.example.com/ops/shop/",
        "https://job:p@ss@Git.Example.com:8443/ops/shop.git",
    ],
)
def test_all_urls_of_a_repository_give_one_name(tmp_path: Path, url: str) -> None:
    git(tmp_path, "init")
    git(tmp_path, "remote", "add", "origin", url)
    git(tmp_path, "remote", "add", "upstream", "https://git.example.com/other")
    assert project_name(tmp_path) == "git.example.com/ops/shop"


def test_directories_differ_and_worktrees_do_not(tmp_path: Path) -> None:
    git(tmp_path, "init", "main")
    git(tmp_path / "main", "remote", "add", "origin", "git@example.com:fleet")
    git(tmp_path / "main", "commit", "--allow-empty", "--message=Start")
    git(tmp_path / "main", "worktree", "add", "../branch")
    assert project_name(tmp_path / "main/shop") == project_name(tmp_path / "branch/shop") == "example.com/fleet//shop"


def test_a_project_without_a_remote_is_named_by_its_path(tmp_path: Path) -> None:
    git(tmp_path, "init")
    assert project_name(tmp_path) == str(tmp_path)
