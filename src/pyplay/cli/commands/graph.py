"""`pyplay graph`: show the dependencies between the tasks of each play."""

from typing import Any

import click
from click.core import ParameterSource

from pyplay.cli import options as o
from pyplay.cli.commands.playbook import TAGS
from pyplay.cli.tools import shared_options
from pyplay.cli.tools.report_options import format_of
lazy from pyplay.cli.tools.graph_view import show_graphs

GRAPH_OPTIONS = (
    o.option("--host", metavar="HOST", help="Show only this host's graphs."),
    *shared_options.formats(
        "dot", "mermaid", "json", "svg", "text", text="The default is dot, or text with --audit. svg needs Graphviz."
    ),
    o.option("--plan", metavar="FILE", help="Show the playbooks of a saved plan, with its changes."),
    o.option("--all-edges", is_flag=True, help="Also show transitive dependencies."),
    o.option("--audit", is_flag=True, help="List unordered tasks that share a resource."),
    shared_options.exit_code("--audit finds such tasks", default=True),
)


@click.command(cls=o.Command)
@o.shared(GRAPH_OPTIONS, o.INVENTORY, TAGS, o.PROJECT, o.VAULT, o.COMMON)
@click.argument("playbooks", nargs=-1, metavar="[PLAYBOOK...]")
def command(**params: Any) -> int:
    """Show the dependencies between the tasks of each play. No host is contacted."""
    if not params["playbooks"] and not params["plan"]:
        raise click.UsageError("name a playbook, or a saved plan with --plan")
    form = format_of(params, "text" if params["audit"] else "dot")
    if params["audit"] and form not in ("text", "json"):
        raise click.UsageError("--audit supports only text, or JSON with --format json")
    has_exit_code = click.get_current_context().get_parameter_source("exit_code") is ParameterSource.COMMANDLINE
    if not params["audit"] and (form == "text" or has_exit_code):
        raise click.UsageError("--format text, --exit-code and --no-exit-code need --audit")
    return show_graphs({**params, "format": "audit" if form == "text" else form})
