"""`pyplay resume [RUN]`: continue a run that has stopped."""

import json
import sys
from collections.abc import Mapping
from typing import Any

import click

from pyplay.base.wrapping import wrap_for
from pyplay.cli import options as o
from pyplay.cli.commands.playbook import RESUMABLE
from pyplay.cli.tools import shared_options
lazy from pyplay.commands.resumed_run import ResumeRequest, resume
lazy from pyplay.history.queries import with_run_keys
lazy from pyplay.report.shown import printable, some_of
lazy from pyplay.resume.checkpoint import discard
lazy from pyplay.resume.stopped_runs import describe, describe_all, find

_OPTIONS = (
    o.option("--from", "start", metavar="TASK", help="Restart at this earlier task, on the hosts that reached it."),
    o.option("-l", "--limit", metavar="PATTERN", help="Resume only these hosts; the others can be resumed later."),
    o.option("--done", metavar="PATTERN", help="On these hosts, treat the task with an unknown outcome as finished."),
    shared_options.check(text="Show where each host would resume, and change nothing."),
    shared_options.auto_approve("Skip the confirmation, even if the playbook changed or an outcome is unknown."),
    o.option("--list", "as_list", is_flag=True, help="List the runs that can be resumed, and exit."),
    *shared_options.TEXT_OR_JSON,
    o.option("--discard", is_flag=True, help="Delete the run's checkpoint instead of resuming it."),
    o.option("-e", "--extra-vars", multiple=True, metavar="VARS", help="Variables to add to those of the stopped run."),
    o.option("-D", "--diff", is_flag=True, help="Show how files change."),
    o.option("-f", "--forks", type=o.PositiveInt(), metavar="N", help="Maximum number of hosts at a time."),
)
_OWN = ("run", "start", "limit", "done", "check", "auto_approve")


@click.command(cls=o.Command)
@o.shared(_OPTIONS, RESUMABLE, o.CONNECTION, o.BECOME, o.VAULT, o.LIVE, o.COMMON)
@click.argument("run", required=False)
def command(*, as_list: bool, as_json: bool, discard: bool, **params: Any) -> int:
    """Resume a failed or interrupted run where each host stopped.

    RUN is the id of the run; the default is the last run in this directory that did not finish. The original
    options and settings are reused, except for the options that you specify here.
    """
    given = {name for name, value in params.items() if value or (value == "" and name in _OWN)}
    if as_json and not as_list:
        raise click.UsageError("--json needs --list")
    if as_list:
        if given or discard:
            raise click.UsageError("--list cannot be combined with RUN, or with any option except --json")
        return _list(as_json=as_json)
    if discard:
        if given - {"run", "check", "auto_approve"}:
            raise click.UsageError("--discard can be combined only with RUN and --check")
        return _discard(params["run"], is_check=params["check"])
    request = ResumeRequest(
        **{name: params[name] for name in ("run", "start", "limit", "done")},
        is_check=params["check"],
        is_confirmed=params["auto_approve"],
        overrides={name: params[name] for name in given.difference(_OWN)},
    )
    return resume(request, o.caller(params))


def _list(*, as_json: bool) -> int:
    runs = describe_all()
    if as_json:
        click.echo(json.dumps(shared_options.versioned(with_run_keys(runs)), indent=2))
    elif runs:
        click.echo(wrap_for(sys.stdout, "\n".join(map(_text_of, runs))))
    else:
        click.echo("No run can be resumed.", err=True)
    return 0


def _discard(run: str | None, *, is_check: bool) -> int:
    path = find(run)
    text = _text_of(describe(path))
    if not is_check:
        discard(path)
    click.echo(wrap_for(sys.stdout, f"{'Would discard' if is_check else 'Discarded'} {text}"))
    return 0


def _text_of(run: Mapping[str, Any]) -> str:
    """Return the lines for a run as `describe` has it."""
    places: dict[str, list[str]] = {}
    for host, place in run["hosts"].items():
        places.setdefault(place, []).append(host)
    subject = run["error"] or f"{', '.join(run['playbooks'])} in {run['directory']}"
    lines = [f"{run['id']}  {subject}", *(f"  {some_of(hosts)}: {place}" for place, hosts in places.items())]
    return printable("\n".join(lines))
