"""Tests on paths of the controller's disk."""

# ruff: noqa: PTH117  # pathlib would normalize the paths

import os
from typing import Any

from pyplay.base.source import inputs
from pyplay.language.templating.effects import Reads, effects, pure
from pyplay.language.templating.filters.errors import FilterError
from pyplay.language.templating.filters.plain import short_repr, type_name


def _path(value: Any) -> str:
    if isinstance(value, (str, os.PathLike)):
        return str(value)  # type: ignore[arg-type]
    raise FilterError(f"needs a path, not {type_name(value)}: {short_repr(value)}")


def _path_or_number(value: Any) -> str:
    """Return `value` as a path. An integer is taken as a file descriptor."""
    return f"/dev/fd/{value:d}" if isinstance(value, int) else _path(value)


@effects(Reads.FILES)
def exists(value: Any) -> bool:
    """Whether a path exists; a broken link does not count."""
    return inputs.exists(_path_or_number(value))


@effects(Reads.FILES)
def link_exists(value: Any) -> bool:
    """Whether a path exists, even as a broken link."""
    return inputs.exists(_path(value)) or inputs.is_link(_path(value))


@effects(Reads.FILES)
def is_file(value: Any) -> bool:
    """Whether a path leads to a regular file."""
    return inputs.is_file(_path_or_number(value))


@effects(Reads.FILES)
def is_directory(value: Any) -> bool:
    """Whether a path leads to a directory."""
    return inputs.is_dir(_path_or_number(value))


@effects(Reads.FILES)
def is_link(value: Any) -> bool:
    """Whether a path is a symbolic link."""
    return inputs.is_link(_path(value))


@effects(Reads.FILES)
def is_mount(value: Any) -> bool:
    """Whether a path is a mount point."""
    return inputs.view().query_path(os.path.ismount, _path(value))


@pure
def is_absolute(value: Any) -> bool:
    """Whether a path is absolute; the disk is not looked at."""
    return os.path.isabs(_path(value))


@effects(Reads.FILES, is_direct=True)
def same_file(value: Any, other: Any) -> bool:
    """Whether two paths lead to the same file or directory."""
    inputs.note_path(_path(value))
    inputs.note_path(_path(other))
    try:
        return inputs.on_controller(os.path.samefile, _path(value), _path(other))
    except OSError as error:
        raise FilterError(f"{error.filename}: {(error.strerror or '').lower()}") from error
