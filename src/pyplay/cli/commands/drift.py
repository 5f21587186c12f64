"""`pyplay drift`: show the resources that have changed on their hosts since they were applied."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

import click

from pyplay.cli import options as o
from pyplay.cli.tools import shared_options
from pyplay.cli.tools.ledger_options import LOCK, OF_STACK, WORKSPACE
from pyplay.cli.tools.report_options import FORMAT, NO_DIFF, format_of, show

if TYPE_CHECKING:
    from collections.abc import Mapping

DRIFT_OPTIONS = (
    *FORMAT,
    *NO_DIFF,
    shared_options.exit_code("there is drift", default=True),
    o.option("--strict", is_flag=True, help="Treat unmanaged changes in the watched directories as drift."),
    o.option("--accept", is_flag=True, help="Record the current state in the ledger. No host is changed."),
    o.option("--playbook-dir", metavar="DIR", help="Find group_vars, host_vars and modules in this directory."),
)
_BECOME_PASSWORDS = o.BECOME_PASSWORDS  # only the passwords: the ledger records which user each task ran as


@click.command(cls=o.Command)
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
    """
    return report_drift(params, accepts=params["accept"], is_strict=params["strict"])


def report_drift(params: Mapping[str, Any], *, accepts: bool, is_strict: bool = False) -> int:
    """Find and show the drift that a command's options select, and return the exit code."""
    from pyplay.commands.drift import masked_drift, owners_of_stacks  # noqa: PLC0415  # --help needs none of it
    from pyplay.language.inventory.patterns import select_names  # noqa: PLC0415
    from pyplay.run.history_recording.command import CommandRecording  # noqa: PLC0415
    from pyplay.run.opening import open_quietly  # noqa: PLC0415
    from pyplay.run.status_notes import of_drift  # noqa: PLC0415

    output_format = format_of(params)
    project, console = open_quietly(o.request(params), o.caller(params))
    with CommandRecording() as history, console.reporting():
        history.watch(project, console, "drift")
        document = masked_drift(project, accepts=accepts, diffs=not params["no_diff"])
        hosts = select_names(project.inventory, "all", limit=project.options.limit)
        history.planned(f"Drifted resources: {document['totals']['drifted']}.", complete=document["complete"])
        history.note(of_drift(project, document, hosts, owners_of_stacks(project)))
    show(document, console, output_format, is_drift=True)
    is_unwatched = any(report.get("unwatched") for report in document["hosts"].values())
    if not document["complete"] or (is_strict and is_unwatched):
        return 1
    has_drift = document["has_drift"] or (is_strict and document["unmanaged_changes"] and not accepts)
    return 2 if params["exit_code"] and has_drift else 0
