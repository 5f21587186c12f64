"""Write reporters' files atomically, because other programs read them."""

from __future__ import annotations

import os
from contextlib import suppress
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from collections.abc import Iterable


def write_atomically(path: str | os.PathLike[str], lines: Iterable[str]) -> None:
    """Write `lines` to `path`. On OSError, the old file is kept and no temporary file remains."""
    name = os.fspath(path)
    if os.path.exists(name) and not os.path.isfile(name):  # noqa: PTH110, PTH113  # a pipe or device cannot be replaced
        with open(name, "w", encoding="utf-8", errors="backslashreplace") as stream:  # noqa: PTH123
            stream.writelines(lines)
        return
    target = os.path.realpath(name)
    temporary = f"{target}.{os.getpid()}~"
    try:
        with open(temporary, "w", encoding="utf-8", errors="backslashreplace") as stream:  # noqa: PTH123
            stream.writelines(lines)
        os.replace(temporary, target)  # noqa: PTH105
    except BaseException:
        with suppress(OSError):
            os.unlink(temporary)  # noqa: PTH108
        raise
