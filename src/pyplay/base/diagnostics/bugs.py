"""Messages for unexpected exceptions, used by the top-level exception handler of each pyplay process.

There are two cases. If the system ran out of processes, file descriptors or memory, the user is told which limits to
raise. Anything else is a bug in pyplay, and its traceback is saved to a file for the bug report.
"""

import errno
lazy import tempfile
lazy import traceback

from pyplay.base.diagnostics.memory import free_memory, is_out_of_memory, largest_input

BUG_STATUS = 70
OUT_OF_RESOURCES_STATUS = 71
"""The exit codes of a pyplay child process that hit a bug, or that ran out of resources.

Source: EX_SOFTWARE and EX_OSERR in sysexits.h.
"""

_RESOURCE_ERRNOS = frozenset({errno.EAGAIN, errno.EMFILE, errno.ENFILE, errno.ENOMEM})


def is_out_of_resources(error: BaseException) -> bool:
    """Whether `error` means that the system has run out of processes, file descriptors or memory."""
    return is_out_of_memory(error) or (isinstance(error, OSError) and error.errno in _RESOURCE_ERRNOS)


def describe_crash(error: BaseException, directory: str | None = None) -> tuple[str, str]:
    """Return a one-line message for `error`, and advice for the user.

    If `error` is a bug, its traceback is saved to a new file in `directory`, which defaults to the temporary directory.
    """
    if is_out_of_resources(error):
        free_memory(error)
        return describe_out_of_resources((isinstance(error, OSError) and error.strerror) or "out of memory")
    return f"internal error in pyplay: {type(error).__name__}: {error}", _save_traceback(error, directory)


def describe_out_of_resources(reason: str) -> tuple[str, str]:
    """Return the message and the advice for running out of a resource. `reason` is the system's error text."""
    if "memory" in reason and (path := largest_input()):
        reason += f"; the largest input is {path}"
    return f"out of system resources: {reason}", "raise the limits (see ulimit -a), or run on fewer hosts at once"


def _save_traceback(error: BaseException, directory: str | None) -> str:
    """Write the traceback to a new file in `directory`, and return the advice that names the file."""
    try:
        with tempfile.NamedTemporaryFile(
            "w", prefix="pyplay-bug-", suffix=".txt", dir=directory, delete=False
        ) as report:
            traceback.print_exception(error, file=report)
    except Exception as write_error:  # noqa: BLE001  # report the error without a file
        return f"please report this bug; the report file could not be written: {write_error}"
    return f"please report this bug and attach {report.name} (check it for secrets first)"
