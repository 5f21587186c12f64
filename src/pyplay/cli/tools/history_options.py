"""What `pyplay runs` and `pyplay status` share: options that take a time, colours, and writing to a file."""

import sys

import click

from pyplay.base.diagnostics.errors import AuthorError
from pyplay.cli.streams import should_colour
from pyplay.history.queries import parse_time
from pyplay.report.atomic_files import write_atomically
from pyplay.report.colour import PALETTE, paint


def time_option(_context: click.Context, _option: click.Parameter, value: str | None) -> float | None:
    """Return an age or a date in seconds since the epoch. Raises click's BadParameter."""
    try:
        return None if value is None else parse_time(value)
    except ValueError as error:
        raise click.BadParameter(str(error)) from None


def painted(words: str, colour: str) -> str:
    """Return `words` in a colour of the palette, if standard output takes colours."""
    return paint(words, PALETTE[colour]) if should_colour(sys.stdout) else words


def write_out(out: str, text: str, *, is_private: bool = False) -> None:
    """Replace the file `out` all at once, or write to standard output if it is `-`. Raises AuthorError."""
    if out == "-":
        sys.stdout.write(text)
        return
    try:
        write_atomically(out, [text], is_private=is_private)
    except OSError as error:
        raise AuthorError.of("report", f"cannot write {out}: {error.strerror}", help="name another file") from error
