"""Final messages for unexpected errors: our own bugs, whose traceback goes to a file, and resource exhaustion."""

from __future__ import annotations

import errno

BUG_STATUS = 70
OUT_OF_RESOURCES_STATUS = 71
"""The exit codes of our processes that have no output. Source: EX_SOFTWARE and EX_OSERR of sysexits.h."""

_REFUSALS = frozenset({errno.EAGAIN, errno.EMFILE, errno.ENFILE, errno.ENOMEM})


def is_out_of_resources(error: BaseException) -> bool:
    """Whether `error` says that the system has no more processes, open files or memory for us."""
    return isinstance(error, MemoryError) or (isinstance(error, OSError) and error.errno in _REFUSALS)


def describe_crash(error: BaseException, directory: str | None = None) -> tuple[str, str]:
    """Return a one-line message for `error`, and advice for the user.

    The traceback of a bug goes to a new file in `directory`, by default the temporary directory.
    """
    if is_out_of_resources(error):
        return describe_out_of_resources((isinstance(error, OSError) and error.strerror) or "out of memory")
    return f"internal error in pyplay: {type(error).__name__}: {error}", _report(error, directory)


def describe_out_of_resources(what: str) -> tuple[str, str]:
    """Return the message and advice for a resource that the system refused with the error `what`."""
    return f"out of system resources: {what}", "raise the limits (see ulimit -a), or run on fewer hosts at once"


def _report(error: BaseException, directory: str | None) -> str:
    try:
        import tempfile  # noqa: PLC0415  # only if something broke
        import traceback  # noqa: PLC0415  # as above

        with tempfile.NamedTemporaryFile(
            "w", prefix="pyplay-bug-", suffix=".txt", dir=directory, delete=False
        ) as report:
            traceback.print_exception(error, file=report)
    except Exception as fault:  # noqa: BLE001  # report the error without a file
        return f"please report this bug; the report file could not be written: {fault}"
    return f"please report this bug and attach {report.name} (check it for secrets first)"
