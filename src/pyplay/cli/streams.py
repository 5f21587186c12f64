"""Make standard input, output and error safe to use, even if they are closed, non-blocking or not UTF-8.

If one of them were left closed, the next file that is opened would get its file descriptor and receive pyplay's output.
"""

import codecs
import io
import os
import sys
from typing import Any, TextIO
lazy import json

lazy from pyplay.base.source.booleans import read_boolean

BYTES_OR_ESCAPES = "pyplay-bytes-or-escapes"
JSON_ESCAPES = "pyplay-json-escapes"
"""The names of our error handlers for encoding."""


def open_missing() -> None:
    """Open /dev/null in place of each closed standard stream, so that no other file takes its file descriptor.

    Inherited non-blocking streams are made blocking, because output would be lost if the reader fell behind.
    """
    for number, name, mode in ((0, "stdin", "r"), (1, "stdout", "w"), (2, "stderr", "w")):
        try:
            os.set_blocking(number, True)
        except OSError:
            opened = os.open(os.devnull, os.O_RDONLY if mode == "r" else os.O_WRONLY)
            if opened != number:
                os.dup2(opened, number, inheritable=True)
                os.close(opened)
            os.set_inheritable(number, True)  # noqa: FBT003  # positional-only
        if getattr(sys, name) is None:
            # stays open until the process exits
            setattr(sys, name, open(number, mode, encoding="utf-8", errors="replace", closefd=False))  # noqa: SIM115
        if mode == "w":
            _allow_unencodable(getattr(sys, name))
    _buffer_stdout()


def _allow_unencodable(stream: object) -> None:
    """Make `stream` accept text that its encoding cannot represent, instead of raising.

    In a locale without UTF-8, such characters are written as JSON's escapes, so that JSON output stays valid. In UTF-8,
    only lone surrogates are affected. A surrogate that represents an undecodable byte of a file name is written as that
    byte. Other surrogates can come from a host's JSON, and are written as escapes.
    """
    if isinstance(stream, io.TextIOWrapper) and stream.errors in ("strict", "surrogateescape"):
        is_utf8 = codecs.lookup(stream.encoding).name == "utf-8"
        codecs.register_error(BYTES_OR_ESCAPES, _bytes_or_escapes)
        codecs.register_error(JSON_ESCAPES, _json_escapes)
        stream.reconfigure(errors=BYTES_OR_ESCAPES if is_utf8 else JSON_ESCAPES)


def _json_escapes(error: UnicodeError) -> tuple[str, int]:
    if not isinstance(error, UnicodeEncodeError):
        raise error
    return json.dumps(error.object[error.start : error.end])[1:-1], error.end


def _bytes_or_escapes(error: UnicodeError) -> tuple[str | bytes, int]:
    """Encode with surrogateescape if possible, otherwise as escapes. Source: `codecs.register_error`."""
    try:
        return codecs.lookup_error("surrogateescape")(error)
    except UnicodeError:
        return codecs.lookup_error("backslashreplace")(error)


def _buffer_stdout() -> None:
    """Buffer standard output even under PYTHONUNBUFFERED, to save system calls.

    This causes no visible delay, because pyplay flushes its output before it waits for anything.
    """
    stream: Any = sys.stdout
    if isinstance(getattr(stream, "buffer", None), io.RawIOBase) and not stream.isatty():
        names = [name for name in ("stdout", "__stdout__") if getattr(sys, name) is stream]
        encoding, errors = stream.encoding, stream.errors
        buffered = io.TextIOWrapper(io.BufferedWriter(stream.detach()), encoding, errors)
        for name in names:
            setattr(sys, name, buffered)


def silence(stream: TextIO) -> None:
    """Discard further output to a standard stream that can no longer be written."""
    try:
        number = stream.fileno()
    except io.UnsupportedOperation, ValueError:
        return
    os.dup2(os.open(os.devnull, os.O_WRONLY), number)


def should_colour(stream: TextIO) -> bool:
    """Whether to colour `stream` without reading the settings, which may be faulty. The environment decides."""
    if read_boolean(os.environ.get("ANSIBLE_FORCE_COLOR")):
        return True
    forbidden = os.environ.get("NO_COLOR") or read_boolean(os.environ.get("ANSIBLE_NOCOLOR"))
    return not forbidden and stream.isatty()
