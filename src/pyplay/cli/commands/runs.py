"""`pyplay runs`: look into the history of runs."""

from __future__ import annotations

import gc
import json
import os
import re
import sys
import time
from contextlib import contextmanager
from datetime import datetime
from typing import TYPE_CHECKING, Any

import click

from pyplay.cli import options as o
from pyplay.cli.streams import should_colour
from pyplay.diagnostics.errors import AuthorError
from pyplay.history import text
from pyplay.history.comparing import compare
from pyplay.history.database import reading
from pyplay.history.queries import OUTCOMES, History, RunFilter
from pyplay.report.atomic_files import write_atomically
from pyplay.report.colour import PALETTE, paint
from pyplay.source.state import state_directory

if TYPE_CHECKING:
    from collections.abc import Callable, Generator, Iterable, Sequence

_AGE = re.compile(r"(\d{1,9}(?:\.\d+)?) ?([smhdw])")
_UNIT_SECONDS = {"s": 1, "m": 60, "h": 3600, "d": 86400, "w": 7 * 86400}


def _parse_time(_context: click.Context, _option: click.Parameter, value: str | None) -> float | None:
    """Return an age or a date in seconds since the epoch. Raises click's BadParameter."""
    if value is None:
        return None
    if age := _AGE.fullmatch(value):
        return time.time() - float(age[1]) * _UNIT_SECONDS[age[2]]
    try:
        return datetime.fromisoformat(value).timestamp()
    except (ValueError, OverflowError):
        message = f"expected an age such as 12h or 7d, or a time such as 2026-01-31 or 2026-01-31T22:00, not '{value}'"
        raise click.BadParameter(message) from None


_JSON = o.option("--json", "as_json", is_flag=True, help="Show the answer as JSON.")
_DIFFS = o.option("-D", "--diff", "diffs", is_flag=True, help="Include the diffs that the run printed.")
_RUN = click.argument("run", default="last")
_SPAN = (
    o.option("--since", metavar="TIME", callback=_parse_time, help="Only runs since 12h, 7d, 2026-01-31T22:00 ..."),
    o.option("--until", metavar="TIME", callback=_parse_time, help="Only runs that began before this time."),
    o.option("-n", "--count", type=o.PositiveInt(), metavar="N", help="Show only the newest N."),
)
_SHOWN_BY_DEFAULT = 50


@click.group(cls=o.Group, invoke_without_command=True)
@click.pass_context
def command(context: click.Context) -> None:
    """Look into the history of your runs, plans and applies. Without a command, list them.

    A RUN is an id, the start or end of one, `last`, or `last~1` for the run before it.
    """
    gc.enable()  # `cli.main` disabled it
    if context.invoked_subcommand is None:
        context.invoke(list_runs)


def _subcommand(name: str, *options: Callable[..., Any]) -> Callable[[Callable[..., None]], click.Command]:
    return lambda function: command.command(name)(o.shared(options)(function))


@contextmanager
def _history() -> Generator[History]:
    with reading(state_directory(os.environ)) as database:
        yield History(database)


def _write(document: object, lines: Callable[[Any], Iterable[str]], *, as_json: bool) -> None:
    sys.stdout.writelines(f"{line}\n" for line in ([json.dumps(document, indent=2)] if as_json else lines(document)))


def _write_rows(
    rows: Sequence[Any], lines: Callable[[Any], Iterable[str]], noun: str, *, as_json: bool, count: int | None
) -> None:
    """Write a table, or all `rows` as JSON. Without a `count`, a long table is cut."""
    shown = rows if as_json or count else rows[:_SHOWN_BY_DEFAULT]
    if shown or as_json:
        _write(shown, lines, as_json=as_json)
    sys.stdout.flush()
    if len(shown) < len(rows):
        sys.stderr.write(f"These are the newest {len(shown)} {noun}; --count shows more.\n")
    elif not rows and not as_json:
        sys.stderr.write(f"The history has no such {noun}.\n")


def _limit(count: int | None, *, as_json: bool) -> int | None:
    return min(count, sys.maxsize) if count else None if as_json else _SHOWN_BY_DEFAULT + 1


def _paint(words: str, colour: str) -> str:
    return paint(words, PALETTE[colour]) if should_colour(sys.stdout) else words


@_subcommand(
    "list",
    o.option("--host", metavar="HOST", help="Only runs on this host; * matches any text."),
    o.option(
        "--status",
        type=click.Choice([*OUTCOMES, "changed", "unreachable"]),
        metavar="STATUS",
        help=f"Only runs that are {', '.join(OUTCOMES)}, or that have changed or unreachable hosts.",
    ),
    o.option("--playbook", metavar="PLAYBOOK", help="Only runs of this playbook."),
    *_SPAN,
    _JSON,
)
def list_runs(*, as_json: bool, count: int | None, **wanted: Any) -> None:
    """List runs, newest first."""
    with _history() as history:
        runs = history.runs(RunFilter(**wanted), _limit(count, as_json=as_json))
    _write_rows(runs, lambda rows: text.list_lines(rows, _paint), "runs", as_json=as_json, count=count)


@_subcommand("show", _RUN, _DIFFS, _JSON)
def show(*, run: str, diffs: bool, as_json: bool) -> None:
    """Show a run's outcome, failures, changes and slowest tasks."""
    with _history() as history:
        details = history.details(history.find(run), diffs=diffs)
    _write(details, lambda document: text.show_lines(document, _paint), as_json=as_json)


@_subcommand("diff", click.argument("first", metavar="RUN"), click.argument("second", metavar="RUN"), _JSON)
def diff(*, first: str, second: str, as_json: bool) -> None:
    """Show how the second run differs from the first."""
    with _history() as history:
        difference = compare(history, history.find(first), history.find(second))
    _write(difference, text.diff_lines, as_json=as_json)


@_subcommand(
    "changes",
    o.option("--host", required=True, metavar="HOST", help="The host; * matches any text."),
    o.option("--path", metavar="PATH", help="Only this file, or what is below this directory; * matches any text."),
    *_SPAN,
    _JSON,
)
def changes(*, path: str | None, as_json: bool, count: int | None, **wanted: Any) -> None:
    """Show who changed what on a host and when, newest first."""
    with _history() as history:
        rows = history.changes(RunFilter(**wanted), path, _limit(count, as_json=as_json))
    _write_rows(rows, text.change_lines, "changes", as_json=as_json, count=count)


@_subcommand("report", _RUN, o.option("-o", "--out", required=True, metavar="FILE", help="The file to write."), _DIFFS)
def report(*, run: str, out: str, diffs: bool) -> None:
    """Write a run as one HTML page that needs no network."""
    from pyplay.history.page import report_page  # noqa: PLC0415  # only this command needs it

    with _history() as history:
        details = history.details(history.find(run), diffs=diffs)
    page = report_page(details)
    if out == "-":
        sys.stdout.write(page)
        return
    umask = os.umask(0o077)  # the page holds output that the history keeps encrypted
    try:
        write_atomically(out, [page])
    except OSError as error:
        raise AuthorError.of("report", f"cannot write {out}: {error.strerror}", help="name another file") from error
    finally:
        os.umask(umask)
    sys.stderr.write(f"Wrote the report of run {details['id']} to {out}.\n")
