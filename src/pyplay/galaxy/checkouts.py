"""Make the directory of a role or collection stand alone, so that it has in its new place what it has in its source."""

import os
import shutil
from collections.abc import Callable
from pathlib import Path

from pyplay.base.lfs import find_pointer
from pyplay.galaxy.errors import ContentError
from pyplay.galaxy.metadata import list_files


def is_stray_link(path: Path, within: Path) -> bool:
    """Whether `path` is a link whose target is missing, or is outside the directory `within`."""
    if not path.is_symlink():
        return False
    is_inside = Path(os.path.realpath(path)).is_relative_to(within.resolve())
    return not (is_inside and os.path.exists(path))  # noqa: PTH110  # never raises


def copy_outer_links(directory: Path, original: Path, within: Path, warn: Callable[[str], None]) -> None:
    """Replace the links of `directory` that lead out of it, but not out of `within`, by copies of their targets.

    `directory` is a scratch copy of `original`, or the same scratch directory. A stray link in a copied directory is
    omitted, and `warn` is told. Raises ContentError.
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
                omitted = _copy(target, link, within, ())
            except OSError as error:
                message = f"cannot copy what the link {name} leads to: {error}"
                raise ContentError.of("unreadable", message, help="repair or remove the link") from error
            for path in omitted:
                stray = path.relative_to(directory)
                warn(f"{stray} is a link whose target is missing or outside the repository, so it is omitted")


def _copy(source: Path, copy: Path, within: Path, above: tuple[Path, ...]) -> list[Path]:
    """Copy `source`, following its links. Return the paths below `copy` at which stray links were omitted."""
    if is_stray_link(source, within):
        return [copy]
    real = source.resolve()
    omitted: list[Path] = []
    if not real.is_dir():
        shutil.copy(real, copy)
    elif real not in above:
        copy.mkdir()
        for child in sorted(real.iterdir()):
            omitted += _copy(child, copy / child.name, within, (*above, real))
    return omitted


def refuse_lfs_pointers(directory: Path, name: str) -> None:
    """Raise ContentError if the role or collection `name` in `directory` has only the stand-in for a large file."""
    if pointer := find_pointer(directory):
        message = f"{name} keeps {pointer} in Git LFS, and git has not fetched it"
        raise ContentError.of("git", message, help="install git-lfs, and run `git lfs install`")
