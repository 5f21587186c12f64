"""`pyplay rollout`: watch and control the rollout of a playset."""

from __future__ import annotations

from typing import Any

import click

from pyplay.cli import options as o
from pyplay.cli.commands.playset import APP, DRY_RUN, FILE, JSON, open_project, status

_PRUNE = o.option("--prune", is_flag=True, help="Also remove the resources that those revisions do not manage.")
_ORDERS = (  # each subcommand's name (also a method of `Order`), its extra options and its help text
    ("pause", (), "Start no more syncs; running ones finish."),
    ("resume", (), "Continue after a pause."),
    ("promote", (), "Start the step that waits for approval, or end the current soak."),
    ("abort", (), "Abandon the current revisions, and leave the hosts as they are."),
    ("retry", APP, "Sync failed applications again, and cancel any abort, rollback or skip."),
    ("rollback", (*APP, _PRUNE), "Return applications to their last healthy revisions."),
    ("skip", APP, "Continue without the applications selected by --app."),
)


def _make_command(verb: str, options: Any, text: str) -> click.Command:
    @click.command(verb, cls=o.Command, help=text)
    @o.shared(FILE, options, DRY_RUN)
    def order(**params: Any) -> int:
        from pyplay.playset import steering  # noqa: PLC0415  # --help needs none of it

        with open_project(params) as project:
            return steering.give_order(project, verb, prune=params.get("prune", False), dry_run=params["dry_run"])

    return order


@click.command(cls=o.Command)
@o.shared(FILE, APP, JSON)
def history(**params: Any) -> int:
    """List the revisions that each application had, and how they turned out."""
    from pyplay.cli.tools import playset_output  # noqa: PLC0415  # --help needs none of it

    with open_project(params) as project:
        return playset_output.history(project)


@click.group(cls=o.Group, commands=[status, history, *(_make_command(*row) for row in _ORDERS)])
def command() -> None:
    """Watch and control the rollout of a playset. FILE is playset.yml by default."""
