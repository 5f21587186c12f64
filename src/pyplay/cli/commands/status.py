"""`pyplay status`: how each host of an inventory stands, according to the history."""

import json
from typing import Any

import click

from pyplay.base.wrapping import wrap
from pyplay.cli import options as o
from pyplay.cli.tools import shared_options
from pyplay.cli.tools.history_options import painted, time_option, write_out
from pyplay.cli.tools.ledger_options import WORKSPACE
from pyplay.history import status_text
from pyplay.history.row_states import PROBLEMS, STATES, Document
from pyplay.history.status import StatusFilter
from pyplay.history.text import terminal_width
from pyplay.report.shown import one_line
lazy from pyplay.commands.status import add_locks, shared_applies
lazy from pyplay.history.page import fleet_page
lazy from pyplay.run.fleet import retire, status_of
lazy from pyplay.run.opening import open_quietly

_OPTIONS = (
    o.option(
        "--stale",
        metavar="AGE",
        callback=time_option,
        help="Mark hosts as stale if no run succeeded within AGE, such as 12h or 2d.",
    ),
    o.option(
        "--state",
        "states",
        multiple=True,
        type=click.Choice([*STATES, "problem"]),
        metavar="STATE",
        help=f"Show only rows in this state: {', '.join(STATES)}, or `problem` for any problem. Can be repeated.",
    ),
    *shared_options.formats("text", "json", "names", "prometheus", "html"),
    shared_options.output("Write to this file, and replace it atomically.", default="-"),
    shared_options.exit_code("any of the shown hosts has a problem"),
    o.option(
        "--retire",
        "retires",
        is_flag=True,
        help="Stop tracking PLAYBOOK, or the hosts of --limit, until they run again.",
    ),
)


@click.command(cls=o.Command)
@o.shared(_OPTIONS, o.INVENTORY_SOURCES, o.LIMIT, WORKSPACE, o.VAULT, o.COMMON)
@click.argument("patterns", nargs=-1, metavar="[PLAYBOOK]...")
def command(*, as_json: bool, output: str, exit_code: bool, retires: bool, **params: Any) -> int:
    """Show the last result of each playbook on each host.

    The status comes from the history of runs and a shared ledger; no host is contacted. If an inventory source or the
    shared history cannot be read, the command shows a partial status and exits with 1.
    """
    form = params["output_format"]
    if as_json and form not in (None, "json"):
        raise click.UsageError(f"--json cannot be used with --format {form}")
    if retires and (form or as_json or exit_code or output != "-"):
        raise click.UsageError("--retire cannot be used with --format, --json, -o or --exit-code")
    if retires and not (params["patterns"] or params["limit"]):
        raise click.UsageError("--retire needs a playbook or --limit")
    wanted = StatusFilter(
        playbooks=params["patterns"],
        states=[state for name in params["states"] for state in (PROBLEMS if name == "problem" else [name])],
        stale_before=params["stale"],
        with_recent=form == "html",
    )
    project, console = open_quietly(o.request(params), o.caller(params))
    if retires:
        for row in retire(project, console, wanted, shared_applies(project)):
            click.echo(f"Retired {' on '.join(filter(None, [row['playbook'], one_line(row['host'])]))}.")
            if row["pending_handlers"]:
                click.echo(f"  Handlers that stay pending on this host: {', '.join(row['pending_handlers'])}")
        click.echo(
            f"To undo this: pyplay runs delete {project.run_id}{' --shared' if project.settings.history_url else ''}"
        )
        return 0
    status = status_of(project, wanted, shared_applies(project))
    if any("unfinished" in row["states"] for row in status["rows"]) and project.has_ledger():
        add_locks(project, status["rows"])
    text = _text(status, "json" if as_json else form, is_coloured=output == "-")
    write_out(output, text)
    if not status["complete"]:
        return 1
    return 2 if exit_code and status["has_problems"] else 0


def _text(status: Document, form: str | None, *, is_coloured: bool) -> str:
    if form == "html":
        return fleet_page(status)
    if form == "json":
        lines = [json.dumps(status, indent=2)]
    elif form == "names":
        lines = status_text.name_lines(status)
    elif form == "prometheus":
        lines = status_text.prometheus_lines(status)
    else:
        width = terminal_width() if is_coloured else None
        table = status_text.table_lines(status, painted if is_coloured else lambda text, _: text, width)
        lines = [wrap(line, width) for line in table]
    return "".join(f"{line}\n" for line in lines)
