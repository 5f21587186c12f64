"""`pyplay runs`: look into the history of runs."""

import json
import os
import sys
from collections.abc import Callable, Generator, Iterable, Sequence
from contextlib import contextmanager
from pathlib import Path
from typing import Any

import click

from pyplay.base.config.settings import Settings, load_settings
from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.diagnostics.model import Diagnostic
from pyplay.base.state import state_directory
from pyplay.base.wrapping import wrap, wrap_for
from pyplay.cli import options as o
from pyplay.cli.tools import shared_options
from pyplay.cli.tools.history_options import painted, time_option, write_out
from pyplay.cli.tools.ledger_options import OF_STACK, WORKSPACE
from pyplay.history import text, trimming
from pyplay.history.comparing import compare
from pyplay.history.database import writing
from pyplay.history.queries import Document, History, RunFilter
from pyplay.history.schema import OUTCOMES
from pyplay.history.sharing import Sharing, reading_shared
from pyplay.resume import checkpoint_files
lazy from pyplay.cli.commands import ledger
lazy from pyplay.commands.revision_files import file_lines, revision_files
lazy from pyplay.history.page import report_page

_JSON = o.shared(shared_options.TEXT_OR_JSON)
_DIFFS = o.option("-D", "--diff", "diffs", is_flag=True, help="Include the diffs that the run printed.")
_FILES = o.option("--files", is_flag=True, help="List the files of an apply's revision instead, from the ledger.")
_RUN = click.argument("run", default="last")
_SPAN = (
    o.option(
        "--since",
        metavar="TIME",
        callback=time_option,
        help="Only runs since TIME, such as 12h, 7d or 2026-01-31T22:00.",
    ),
    o.option("--until", metavar="TIME", callback=time_option, help="Only runs that started before TIME."),
    o.option("-n", "--count", type=o.PositiveInt(), metavar="N", help="Show only the newest N."),
)
_LIST = (
    o.option("--host", metavar="HOST", help="Only runs on this host; * matches any text."),
    o.option(
        "--status",
        type=click.Choice([*OUTCOMES, "changed", "unreachable"]),
        metavar="STATUS",
        help=f"Only runs with this outcome ({', '.join(OUTCOMES)}), or with `changed` or `unreachable` hosts.",
    ),
    o.option("--playbook", metavar="PLAYBOOK", help="Only runs of this playbook."),
    *_SPAN,
    _JSON,
)
_SHOWN_BY_DEFAULT = 50
_LINES_AROUND_TABLE = 3  # the command, the note that there are more rows, and the next prompt


@click.group(cls=o.Group, invoke_without_command=True)
@o.shared(_LIST)
@click.pass_context
def command(context: click.Context, **params: Any) -> None:
    """Show the history of runs, plans and applies.

    Without a command, list the newest runs. RUN is a run id, a prefix or suffix of an id, `last` for the newest run, or
    `last~1` for the one before.
    """
    if context.invoked_subcommand is None:
        context.invoke(list_runs, **params)
    elif any(params.values()):
        raise click.UsageError(f"write the options after '{context.invoked_subcommand}'")


def _subcommand(name: str, *options: Callable[..., Any]) -> Callable[[Callable[..., None]], click.Command]:
    return lambda function: command.command(name)(o.shared(options)(function))


def _settings() -> Settings:
    return load_settings(os.environ, str(Path.cwd()))


def _warn(warning: Diagnostic) -> None:
    hint = f"  = help: {warning.help}\n" if warning.help else ""
    sys.stderr.write(wrap_for(sys.stderr, f"warning[{warning.code}]: {warning.message}\n{hint}"))


@contextmanager
def _history() -> Generator[History]:
    state = state_directory(os.environ)
    try:
        settings = _settings()
    except AuthorError as error:  # the local history can be read without the settings
        _warn(error.diagnostics[0])
        settings = Settings()
    with reading_shared(state, settings, _warn) as (database, _):
        yield History(database)


def _details(run: str, *, diffs: bool) -> Document:
    """Return all about `run`, with the command that resumes it if that is still possible."""
    with _history() as history:
        details = history.details(history.find(run), diffs=diffs)
    can_resume = any(name.startswith(f"{details['id']}.") for name in checkpoint_files.unexpired())
    return details | {"resume_command": f"pyplay resume {details['id']}" if can_resume else None}


def _write(document: object, lines: Callable[[Any], Iterable[str]], *, as_json: bool) -> None:
    if as_json:
        sys.stdout.write(json.dumps(shared_options.versioned(document), indent=2) + "\n")
    else:
        sys.stdout.writelines(wrap_for(sys.stdout, f"{line}\n") for line in lines(document))


def _write_rows(
    rows: Sequence[Any], lines: Callable[[Any], Iterable[str]], noun: str, *, as_json: bool, count: int | None
) -> None:
    """Write a table, or all `rows` as JSON. Without a `count`, a long table is cut."""
    shown = rows if as_json or count else _fitting_rows(rows[:_SHOWN_BY_DEFAULT], lines)
    if shown or as_json:
        _write(shown, lines, as_json=as_json)
    sys.stdout.flush()
    if len(shown) < len(rows):
        sys.stderr.write(f"Showing the newest {len(shown)} {noun}; use --count N to see more.\n")
    elif not rows and not as_json:
        sys.stderr.write(f"The history has no matching {noun}.\n")


def _fitting_rows(rows: Sequence[Any], lines: Callable[[Any], Iterable[str]]) -> Sequence[Any]:
    """Return as many of the first `rows` as a terminal shows without scrolling. A pipe gets all."""
    if not sys.stdout.isatty():
        return rows
    columns, height = os.get_terminal_size(sys.stdout.fileno())
    while columns and height and len(rows) > 1:
        table = wrap("\n".join(lines(rows)), columns)
        if table.count("\n") + 1 + _LINES_AROUND_TABLE <= height:
            break
        rows = rows[:-1]
    return rows


def _limit(count: int | None, *, as_json: bool) -> int | None:
    return min(count, sys.maxsize) if count else None if as_json else _SHOWN_BY_DEFAULT + 1


@_subcommand("list", *_LIST)
def list_runs(*, as_json: bool, count: int | None, **wanted: Any) -> None:
    """List runs, newest first."""
    with _history() as history:
        runs = history.runs(RunFilter(**wanted), _limit(count, as_json=as_json))
    _write_rows(
        runs, lambda rows: text.list_lines(rows, painted, text.terminal_width()), "runs", as_json=as_json, count=count
    )


@_subcommand("show", _RUN, _DIFFS, _FILES, _JSON, *WORKSPACE, *o.VAULT)
def show(*, run: str, diffs: bool, files: bool, as_json: bool, **params: Any) -> None:
    """Show a run's outcome, failures, changes and slowest tasks."""
    if diffs if files else any(params.values()):
        raise click.UsageError("--diff cannot be used with --files, and the ledger's options need --files")
    if not files:
        _write(_details(run, diffs=diffs), lambda document: text.show_lines(document, painted), as_json=as_json)
        return
    with ledger.opened(params) as (_, opened):
        _write(revision_files(opened, run), file_lines, as_json=as_json)


@_subcommand("diff", click.argument("first", metavar="RUN"), click.argument("second", metavar="RUN"), _JSON)
def diff(*, first: str, second: str, as_json: bool) -> None:
    """Show how the second run differs from the first."""
    with _history() as history:
        difference = compare(history, history.find(first), history.find(second))
    _write(difference, text.diff_lines, as_json=as_json)


@_subcommand(
    "changes",
    o.option("--host", required=True, metavar="HOST", help="The host; * matches any text."),
    o.option("--path", metavar="PATH", help="Only this file, or the files in this directory; * matches any text."),
    *_SPAN,
    _JSON,
)
def changes(*, path: str | None, as_json: bool, count: int | None, **wanted: Any) -> None:
    """Show who changed what on a host and when, newest first."""
    with _history() as history:
        rows = history.changes(RunFilter(**wanted), path, _limit(count, as_json=as_json))
    _write_rows(
        rows, lambda shown: text.change_lines(shown, text.terminal_width()), "changes", as_json=as_json, count=count
    )


@_subcommand("report", _RUN, shared_options.output("The file to write.", required=True), _DIFFS)
def report(*, run: str, output: str, diffs: bool) -> None:
    """Write a report of a run as a self-contained HTML page."""
    details = _details(run, diffs=diffs)
    write_out(output, report_page(details), is_private=True)  # it holds output that the history keeps encrypted
    if output != "-":
        sys.stderr.write(f"Wrote the report of run {details['id']} to {output}.\n")


@_subcommand("applied", _JSON, *OF_STACK, *WORKSPACE, *o.VAULT)
def applied(*, as_json: bool, **params: Any) -> None:
    """List the runs in this project's ledger, oldest first. `pyplay undo` accepts these runs."""
    with ledger.opened(params) as (project, opened):
        _write(ledger.applied_runs(project, opened), lambda runs: map(ledger.run_line, runs), as_json=as_json)


@_subcommand(
    "delete",
    click.argument("names", nargs=-1, metavar="[RUN]..."),
    o.option(
        "--before", metavar="TIME", callback=time_option, help="Delete runs before TIME, except each host's newest."
    ),
    o.option("--shared", is_flag=True, help="Also delete the runs from the shared history."),
)
def delete(*, names: Sequence[str], before: float | None, shared: bool) -> None:
    """Delete runs from the history. The ledger and checkpoints are not changed."""
    if bool(names) == (before is not None):
        raise click.UsageError("specify either the runs to delete or --before")
    state = state_directory(os.environ)
    sharing = Sharing(state, _settings()) if shared else None
    if before is None:
        _delete_named(state, sharing, names)
        return
    if sharing is not None:
        sys.stdout.write(f"Deleted {sharing.trim(before, _warn)} of the runs in the shared history.\n")
    with writing(state) as database:
        count = trimming.drop_before(database, before)
    sys.stdout.write(f"Deleted {count} of the runs on this machine.\n")


def _delete_named(state: str, sharing: Sharing | None, names: Sequence[str]) -> None:
    with _history() as history:
        runs = {run["id"]: run for run in map(history.find, names)}
    for run_id, run in runs.items():
        if run["outcome"] == "running" and run["is_own"]:  # another machine's may never report its end
            raise AuthorError.of(
                "history", f"run {run_id} is still running", help="nothing was deleted; wait for that run to finish"
            )
    if sharing is not None:
        sharing.delete(runs)
    with writing(state) as database:
        for run_id in runs:
            trimming.delete(database, run_id)
    sys.stdout.writelines(f"Deleted run {run_id}.\n" for run_id in runs)
