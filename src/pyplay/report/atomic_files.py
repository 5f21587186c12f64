"""Write reporters' files atomically, because other programs read them."""

import os
from collections.abc import Iterable
from contextlib import suppress


def write_atomically(path: str | os.PathLike[str], lines: Iterable[str], *, is_private: bool = False) -> None:
    """Write `lines` to `path`. On OSError, the old file is kept and no temporary file remains.

    Only the user can read a file that `is_private`. Any other keeps its readers, or follows the umask if it is new.
    """
    name = os.fspath(path)
    if os.path.exists(name) and not os.path.isfile(name):  # noqa: PTH110, PTH113  # a pipe or device cannot be replaced
        with open(name, "w", encoding="utf-8", errors="backslashreplace") as stream:  # noqa: PTH123
            stream.writelines(lines)
        return
    target = os.path.realpath(name)
    temporary = f"{target}.{os.getpid()}~"
    old = os.stat(target) if os.path.exists(target) and not is_private else None  # noqa: PTH110, PTH116
    try:
        descriptor = os.open(temporary, os.O_WRONLY | os.O_CREAT | os.O_TRUNC, 0o600 if old or is_private else 0o666)
        with os.fdopen(descriptor, "w", encoding="utf-8", errors="backslashreplace") as stream:
            if old:
                with suppress(OSError):  # only root can give a file away, and some file systems have no modes
                    os.fchmod(descriptor, old.st_mode & 0o777)
                    os.fchown(descriptor, -1, old.st_gid)
                    os.fchown(descriptor, old.st_uid, -1)
            stream.writelines(lines)
        os.replace(temporary, target)  # noqa: PTH105
    except BaseException:
        with suppress(OSError):
            os.unlink(temporary)  # noqa: PTH108
        raise
