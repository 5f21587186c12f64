"""Run the command in a task's option `validate`."""

import os
import shlex
from contextlib import contextmanager

from pyplay.remote.module_utils import process, scratch
from pyplay.remote.module_utils.module import ModuleFailed

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Iterator


def run(command: str, temporary: str, path: str) -> dict:
    """Check the file `temporary`, the new content of `path`, and return `rc`, `stdout` and `stderr`.

    In `command`, %s stands for the file and %% for a percent sign. Raises ModuleFailed, or OSError.
    """
    if "%s" not in command:
        raise ModuleFailed("validate must contain %%s: %s has no placeholder for the file" % command, {})
    try:
        words = shlex.split(command)
    except ValueError as error:
        raise ModuleFailed("Invalid command syntax in validate: %s: %s" % (error, command), {}) from None
    words = [os.path.expanduser(os.path.expandvars(word)) for word in words]
    argv = ["%".join(part.replace("%s", temporary) for part in word.split("%%")) for word in words]
    try:
        rc, out, err = process.run(argv)
    except OSError as error:
        rc, out, err = error.errno or 1, "", "cannot run %s: %s" % (argv[0], error.strerror or error)
    if rc != 0:
        detail = (err or out).strip()
        raise ModuleFailed(
            "failed to validate: rc:%d while checking the new content of %s%s"
            % (rc, path, ": " + detail if detail else ""),
            {"exit_status": rc, "stdout": out, "stderr": err},
        )
    return {"rc": rc, "stdout": out, "stderr": err}


@contextmanager
def path_for_copy(extension: str) -> "Iterator[str]":
    """Yield a private path for the checker's copy, which a script in the command can use without quotes.

    It is in `remote_tmp`, unless that directory's path needs them. Raises OSError.
    """
    name = "source" + (extension if shlex.quote(extension) == extension else "")
    if shlex.quote(scratch.directory()) == scratch.directory():
        yield os.path.join(scratch.directory(), name)
        return
    directory = scratch.make_directory(list(scratch.SYSTEM_TMPDIRS))
    try:
        yield os.path.join(directory, name)
    finally:
        scratch.remove_tree(directory)
