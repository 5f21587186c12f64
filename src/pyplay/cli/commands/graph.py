"""`pyplay graph`: show the dependencies between the tasks of each play."""

from __future__ import annotations

from typing import Any

import click

from pyplay.cli import options as o
from pyplay.cli.commands.playbook import TAGS

GRAPH_OPTIONS = (
    o.option("--host", metavar="HOST", help="Show only this host's graphs."),
    o.option(
        "--format",
        type=click.Choice(["dot", "mermaid", "json", "svg"]),
        help="The output format (default: dot). svg needs Graphviz.",
    ),
    o.option("--plan", metavar="FILE", help="Show the playbooks of a saved plan, with its changes."),
    o.option("--all-edges", is_flag=True, help="Also show the edges that longer paths imply."),
    o.option("--audit", is_flag=True, help="List unordered tasks that share a resource; exit with 2 if any."),
)


@click.command(cls=o.Command)
@o.shared(GRAPH_OPTIONS, o.INVENTORY, TAGS, o.PROJECT, o.VAULT, o.COMMON)
@click.argument("playbooks", nargs=-1, metavar="[PLAYBOOK...]")
def command(**params: Any) -> int:
    """Show what the tasks of each play wait for, and why. No host is contacted."""
    from pyplay.cli.tools.graph_view import show_graphs  # noqa: PLC0415  # --help needs none of it

    if not params["playbooks"] and not params["plan"]:
        raise click.UsageError("name a playbook, or a saved plan with --plan")
    if params["audit"] and params["format"] not in (None, "json"):
        raise click.UsageError("--audit supports only text, or JSON with --format json")
    return show_graphs(params)
