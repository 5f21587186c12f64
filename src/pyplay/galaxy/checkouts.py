"""Make the directory of a role or collection stand alone, so that it has in its new place what it has in its source."""

from __future__ import annotations

import os
import shutil
from pathlib import Path

from pyplay.base.lfs import find_pointer
from pyplay.galaxy.errors import ContentError
from pyplay.galaxy.metadata import list_files


def copy_outer_links(directory: Path, original: Path, within: Path) -> None:
    """Replace the links of `directory` that lead out of it, but not out of `within`, by copies of their targets.

    `directory` is a scratch copy of `original`, or the same scratch directory. Raises ContentError.
    """
    original, within = original.resolve(), within.resolve()
    for name in list_files(directory):
        link = directory / name
        if not link.is_symlink() or link.readlink().is_absolute():
            continue
        target = Path(os.path.realpath(original / name))
        is_outer = target.is_relative_to(within) and not target.is_relative_to(original)
        leads_above = original.is_relative_to(target)  # as `tests/roles -> ../..` does; a copy would never end
        if is_outer and target.exists() and not leads_above:
            link.unlink()
            try:
                _copy(target, link, within, ())
            except OSError as error:
                message = f"cannot copy what the link {name} leads to: {error}"
                raise ContentError.of("unreadable", message, help="repair or remove the link") from error


def _copy(source: Path, copy: Path, within: Path, above: tuple[Path, ...]) -> None:
    real = Path(os.path.realpath(source))
    if not real.is_relative_to(within):
        raise OSError(f"{source.name} leads out of the repository")
    if not real.is_dir():
        shutil.copy(real, copy)
    elif real not in above:
        copy.mkdir()
        for child in real.iterdir():
            _copy(child, copy / child.name, within, (*above, real))


def refuse_lfs_pointers(directory: Path, name: str) -> None:
    """Raise ContentError if the role or collection `name` in `directory` has only the stand-in for a large file."""
    if pointer := find_pointer(directory):
        message = f"{name} keeps {pointer} in Git LFS, and git has not fetched it"
        raise ContentError.of("git", message, help="install git-lfs, and run `git lfs install`")
