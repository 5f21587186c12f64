"""Run the command in a task's option `validate`."""

import os
import shlex

from pyplay.remote.module_utils import process, scratch
from pyplay.remote.module_utils.module import ModuleFailed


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
    has_script = words[0].endswith("sh") or any("%s" in word and " " in word for word in words)
    if has_script and shlex.quote(temporary) != temporary:
        return _run_on_link(words, temporary, path)
    return _run(words, temporary, path)


def _run(words: list, temporary: str, path: str) -> dict:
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


def _run_on_link(words: list, staged: str, path: str) -> dict:
    """Check `staged` through a link whose path needs no quotes. That of `remote_tmp` may need them."""
    directory = scratch.make_directory(list(scratch.SYSTEM_TMPDIRS))
    try:
        extension = os.path.splitext(staged)[1]
        link = os.path.join(directory, "new" + (extension if shlex.quote(extension) == extension else ""))
        os.symlink(staged, link)
        return _run(words, link, path)
    finally:
        scratch.remove_tree(directory)
