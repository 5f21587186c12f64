"""Filters on file names. Only `realpath` and `fileglob` read the controller's disk; the rest work on the text."""

# ruff: noqa: PTH122  # pathlib would normalize the paths

import ntpath
import os
import posixpath
from typing import Any

from pyplay.base.source import inputs
from pyplay.language.templating.effects import Reads, effects, pure
from pyplay.language.templating.filters.errors import FilterError
from pyplay.language.templating.filters.plain import is_listlike, short_repr, type_name
from pyplay.language.templating.globs import matching_files


def _text(value: Any, name: str) -> str:
    if not isinstance(value, (str, os.PathLike)):
        raise FilterError(f"needs a path, not {type_name(value)}: {short_repr(value)}", help=_list_help(value, name))
    return str(value)  # type: ignore[arg-type]


def _list_help(value: Any, name: str) -> str:
    return f"to apply it to every item of a list, use map('{name}')" if is_listlike(value) else ""


@pure
def basename(value: Any) -> str:
    """Return the last part of a path; empty if it ends in a slash."""
    return posixpath.basename(_text(value, "basename"))


@pure
def dirname(value: Any) -> str:
    """Return a path without its last part."""
    return posixpath.dirname(_text(value, "dirname"))


@effects(Reads.ENVIRONMENT)
def expanduser(value: Any) -> str:
    """Return a path with a leading ~ or ~user replaced by the home directory on the controller."""
    return inputs.expanduser(_text(value, "expanduser"))


@effects(Reads.ENVIRONMENT)
def expandvars(value: Any) -> str:
    """Return a path with $NAME and ${NAME} replaced by environment variables of the controller; unknown ones stay."""
    text = _text(value, "expandvars")
    return inputs.constant(("expandvars", text), lambda: str(inputs.on_controller(os.path.expandvars, text)))


@pure
def normpath(value: Any) -> str:
    """Remove doubled slashes, `.` and `..` from a path, without accessing the disk."""
    return os.path.normpath(_text(value, "normpath"))


@effects(Reads.SOURCES)
def realpath(value: Any) -> str:
    """Return the absolute path, with symbolic links resolved on the controller."""
    return inputs.realpath(_text(value, "realpath"))


@effects(Reads.ENVIRONMENT)
def relpath(value: Any, start: str = os.curdir) -> str:
    """Return the path relative to the directory `start` (default: the current one)."""
    try:
        return inputs.on_controller(os.path.relpath, _text(value, "relpath"), start)
    except ValueError as error:
        raise FilterError(f"{error}") from error


@pure
def commonpath(value: Any) -> str:
    """Return the longest path that all paths of a list share."""
    if not is_listlike(value):
        raise FilterError(f"expects a sequence of paths, not {type_name(value)}")
    try:
        return os.path.commonpath([_text(item, "commonpath") for item in value])
    except ValueError as error:
        raise FilterError(f"{str(error)[:1].lower()}{str(error)[1:]}") from error


@pure
def path_join(value: Any) -> str:
    """Join a list of paths with slashes; an absolute one discards the earlier ones. A single path is unchanged."""
    if isinstance(value, str):
        return str(value)
    if not is_listlike(value):
        raise FilterError(f"expects string or sequence of paths, not {type_name(value)}")
    if not value:
        raise FilterError("the list of paths is empty")
    return posixpath.join(*(_text(item, "path_join") for item in value))


@pure
def splitext(value: Any) -> tuple[str, str]:
    """Return a path's root and its extension, with the dot."""
    return os.path.splitext(_text(value, "splitext"))


@pure
def win_basename(value: Any) -> str:
    """Return the last part of a Windows path."""
    return ntpath.basename(_text(value, "win_basename"))


@pure
def win_dirname(value: Any) -> str:
    """Return a Windows path without its last part."""
    return ntpath.dirname(_text(value, "win_dirname"))


@pure
def win_splitdrive(value: Any) -> tuple[str, str]:
    """Return the drive (or share) of a Windows path, and the rest."""
    return ntpath.splitdrive(_text(value, "win_splitdrive"))


@effects(Reads.FILES)
def fileglob(value: Any) -> list[str]:
    """Return the files, not directories, on the controller that a shell pattern matches, sorted."""
    return matching_files(_text(value, "fileglob"))
