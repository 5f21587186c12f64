"""Path tests that return False instead of raising if a path is too long, not accessible, or contains NUL.

These functions always read the real disk. For files that a plan must record and an apply must replay, use the functions
in `inputs` instead.
"""

import os
import stat
import time
lazy from pathlib import Path

lazy from pyplay.base.diagnostics.suggest import nearest

LEDGER_PATH = ".pyplay/ledger.db"
"""Where a project keeps its ledger, unless a setting names another place."""
_TIMESTAMP_RESOLUTION_NS = 2_000_000_000  # of the coarsest file systems


def change_stamp(path: str) -> object:
    """Return a value that equals an earlier one only if the file or directory at `path` has not changed since."""
    try:
        status = os.stat(path)  # noqa: PTH116  # pathlib is slow to import
    except OSError, ValueError:
        return None
    if abs(time.time_ns() - status.st_ctime_ns) < _TIMESTAMP_RESOLUTION_NS:
        return object()  # another write could get the same time
    return status.st_ino, status.st_size, status.st_ctime_ns


def directories_with_ledger(start: str = ".") -> list[str]:
    """Return `start` and the directories above it, nearest first, as far as they have a ledger."""
    try:
        parts = os.path.abspath(start).rstrip("/").split("/")  # noqa: PTH100  # pathlib is slow to import
    except OSError:
        return []
    directories = ("/".join(parts[:length]) + "/" for length in range(len(parts), 0, -1))
    return [directory for directory in directories if is_file(directory + LEDGER_PATH)]


def exists(path: str | Path) -> bool:
    """Whether there is anything at `path`. Unlike Path.exists, never raises OSError."""
    return os.path.exists(path)  # noqa: PTH110  # pathlib may raise


def is_file(path: str | Path) -> bool:
    """Whether `path` is a file, or a link to one. Unlike Path.is_file, never raises OSError."""
    return os.path.isfile(path)  # noqa: PTH113  # pathlib may raise


def can_be_read(path: str | Path) -> bool:
    """Whether `path` is a regular file or a pipe, such as the shell's `<(…)`. Never raises OSError."""
    try:
        mode = os.stat(path).st_mode  # noqa: PTH116  # avoids importing pathlib
    except OSError, ValueError:
        return False
    return stat.S_ISREG(mode) or stat.S_ISFIFO(mode)


def is_dir(path: str | Path) -> bool:
    """Whether `path` is a directory, or a link to one. Unlike Path.is_dir, never raises OSError."""
    return os.path.isdir(path)  # noqa: PTH112  # pathlib may raise


def similar_file_hint(path: str) -> str:
    """Suggest a file beside the missing `path` that has another extension or a similar name. Return "" if none has."""
    directory, name = os.path.split(path)
    try:
        with os.scandir(directory or ".") as entries:
            names = sorted(entry.name for entry in entries if entry.is_file() and entry.name != name)
    except OSError, ValueError:
        return ""
    stem = name.removesuffix(suffix(name))
    variants = (base + end for base in (name, stem) for end in (".yml", ".yaml", ".json", ".ini", ""))
    match = next((variant for variant in variants if variant in names), None) or nearest(name, names)
    return f"did you mean '{path.removesuffix(name)}{match}'?" if match else ""


def suffix(path: str | Path) -> str:
    """Return the extension of `path` with its dot, or "" if there is none."""
    extension = os.path.splitext(path)[1]  # noqa: PTH122  # importing pathlib takes 3 ms
    return "" if extension == "." else extension


def is_socket(path: str | Path) -> bool:
    """Whether `path` is a socket. Unlike Path.is_socket, never raises OSError."""
    try:
        return stat.S_ISSOCK(os.stat(path).st_mode)  # noqa: PTH116  # avoids importing pathlib
    except OSError, ValueError:
        return False


def without_cwd(text: str) -> str:
    """Return `text` with the paths below the working directory made relative."""
    cwd = os.getcwd()  # noqa: PTH109  # avoids importing pathlib
    return text if cwd == "/" else text.replace(f"{cwd}/", "")
