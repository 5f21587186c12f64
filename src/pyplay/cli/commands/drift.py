"""`pyplay drift`: show the resources that have changed on their hosts since they were applied."""

from collections.abc import Mapping
from typing import Any

import click

from pyplay.cli import options as o
from pyplay.cli.tools import shared_options
from pyplay.cli.tools.ledger_options import LOCK, OF_STACK, WORKSPACE
from pyplay.cli.tools.report_options import FORMAT, NO_DIFF, format_of, show
from pyplay.cli.usage import HintedUsageError
lazy from pyplay.base.config.settings import WATCHED_BY_DEFAULT
lazy from pyplay.commands.drift import masked_drift, owners_of_stacks
lazy from pyplay.language.inventory.patterns import select_names
lazy from pyplay.run.history_recording.command import CommandRecording
lazy from pyplay.run.opening import open_quietly
lazy from pyplay.run.status_notes import of_drift

DRIFT_OPTIONS = (
    *FORMAT,
    *NO_DIFF,
    shared_options.exit_code("there is drift", default=True),
    o.option("--strict", is_flag=True, help="Treat unmanaged changes in the watched directories as drift."),
    o.option("--accept", is_flag=True, help="Record the current state in the ledger, or only that of each PATH."),
    o.option("--playbook-dir", metavar="DIR", help="Find group_vars, host_vars and modules in this directory."),
)
_BECOME_PASSWORDS = o.BECOME_PASSWORDS  # only the passwords: the ledger records which user each task ran as


@click.command(cls=o.Command)
@click.argument("accepted_paths", nargs=-1, metavar="[PATH]...")
@o.shared(
    DRIFT_OPTIONS,
    OF_STACK,
    WORKSPACE,
    LOCK,
    o.INVENTORY,
    o.DIFF,
    o.FORKS,
    o.PROJECT,
    o.CONNECTION,
    _BECOME_PASSWORDS,
    o.VAULT,
    o.COMMON,
)
def command(**params: Any) -> int:
    """Show resources that changed since the last apply, and unmanaged changes in /etc.

    This command needs no playbook, and changes no host. It exits with 0 if there is no drift, 2 if there is drift, and
    1 if a host or a resource could not be checked.

    With --accept, a PATH is a file, a directory, a pattern, a name such as user:bob or package:strace, or a run's id.
    """
    if params["accepted_paths"] and not params["accept"]:
        problem = f"'{params['accepted_paths'][0]}' needs --accept"
        hint = "drift needs no playbook; to check only one playbook, run `pyplay drift --stack PLAYBOOK`"
        raise HintedUsageError(problem, hint, click.get_current_context())
    return report_drift(params, accepts=params["accept"], is_strict=params["strict"])


def report_drift(params: Mapping[str, Any], *, accepts: bool, is_strict: bool = False) -> int:
    """Find and show the drift that a command's options select, and return the exit code."""
    output_format = format_of(params)
    accepted = params["accepted_paths"] if accepts else None
    project, console = open_quietly(o.request(params), o.caller(params))
    with CommandRecording() as history, console.reporting():
        history.watch(project, console, "drift")
        document = masked_drift(project, accepted=accepted, diffs=not params["no_diff"])
        hosts = select_names(project.inventory, "all", limit=project.options.limit)
        history.planned(f"Drifted resources: {document['totals']['drifted']}.", complete=document["complete"])
        history.note(of_drift(project, document, hosts, owners_of_stacks(project)))
    reports = document["hosts"].values()
    # By default, a controller that tasks only pass through is not watched.
    expects_watch = project.settings.watched_directories != WATCHED_BY_DEFAULT or any("watched" in r for r in reports)
    if is_strict and expects_watch and not any(report.get("watched") for report in reports):
        document["watches_nothing"] = True
    show(document, console, output_format, is_drift=True)
    is_unwatched = document.get("watches_nothing") or any(report.get("unwatched") for report in reports)
    if not document["complete"] or document.get("unmatched") or (is_strict and is_unwatched):
        return 1
    has_drift = document["has_drift"] or (is_strict and document["unmanaged_changes"] and not document["accepted"])
    return 2 if params["exit_code"] and has_drift else 0
