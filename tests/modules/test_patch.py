"""patch works on copies: the tree must end up as GNU patch leaves it in place, or untouched if a hunk fails."""

from __future__ import annotations

import shutil
import subprocess
from typing import TYPE_CHECKING

import pytest

if TYPE_CHECKING:
    from pathlib import Path

    from conftest import RunModule

pytestmark = pytest.mark.skipif(not (shutil.which("patch") and shutil.which("git")), reason="needs patch and git")

PREPARE = """set -e; export GIT_CONFIG_GLOBAL=/dev/null
mkdir -p work/a/b work/c; cd work
seq 20 > f; seq 30 50 > a/b/only; seq 60 80 > 'c/ü "x'; echo old > f.~1~; ln -s f link; chmod 750 c; chmod 600 f
cp -a . ../ours; cp -a . ../theirs; git init -q; git add .; tree=$(git write-tree)
echo 21 >> f; {change}; git add -A; git diff --cached -C -C $tree > ../diff
"""


def state(top: Path) -> dict[str, object]:
    """Return the mode and content of everything below a directory."""
    return {
        str(path.relative_to(top)): (
            path.lstat().st_mode,
            path.readlink() if path.is_symlink() else path.is_file() and path.read_text(),
        )
        for path in top.rglob("*")
    }


@pytest.mark.parametrize("backup", [False, True])
@pytest.mark.parametrize(
    "change",
    [
        "sed -i 3d c/*",
        "mkdir -p n/e; echo new > n/e/w",
        "rm a/b/only",
        "rm a/b/only; echo other > a/b/second",
        "mv c/* a/moved",
        "cp a/b/only c/copy",
        "chmod +x a/b/only",
        "ln -sf c link",
        "rm link",
    ],
)
def test_the_tree_is_what_patch_makes_in_place(module: RunModule, tmp_path: Path, change: str, *, backup: bool) -> None:
    subprocess.run(["sh", "-c", PREPARE.format(change=change)], cwd=tmp_path, check=True)
    words = ["--backup", "--version-control=numbered"] if backup else []
    subprocess.run(["patch", "-sNp1", "-i", "../diff", *words], cwd=tmp_path / "theirs", check=True)
    result = module("patch", src=tmp_path / "diff", basedir=tmp_path / "ours", strip=1, remote_src=True, backup=backup)
    assert result == {"changed": True}
    assert state(tmp_path / "ours") == state(tmp_path / "theirs")


def test_a_patch_that_fits_in_part_changes_nothing(module: RunModule, tmp_path: Path) -> None:
    subprocess.run(["sh", "-c", PREPARE.format(change="sed -i 3d c/*")], cwd=tmp_path, check=True)
    (tmp_path / "ours/f").write_text("something else\n")
    before = state(tmp_path / "ours")
    assert module("patch", src=tmp_path / "diff", basedir=tmp_path / "ours", strip=1, remote_src=True)["failed"]
    assert state(tmp_path / "ours") == before
