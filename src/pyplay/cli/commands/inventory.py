"""`pyplay inventory`: show the contents of the inventory."""

import sys
from pathlib import Path
from typing import Any

import click

from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.errors import OptionsError
from pyplay.cli import options as o
from pyplay.cli.about import version_option
lazy from pyplay.language.inventory import show
lazy from pyplay.run.inventory_view import view_of
lazy from pyplay.run.opening import open_project
lazy from pyplay.run.project import Project

OUTPUT_OPTIONS = (
    o.option("--list", "as_list", is_flag=True, help="Print all hosts and groups as JSON."),
    o.option("--host", metavar="NAME", help="Print the variables of one host."),
    o.option("--graph", is_flag=True, help="Print groups and hosts as a tree; name a group to start there."),
    o.option("--vars", "show_vars", is_flag=True, help="With --graph, also print variables."),
    o.option("-y", "--yaml", "as_yaml", is_flag=True, help="Print YAML instead of JSON."),
    o.option("--toml", "as_toml", is_flag=True, help="Print TOML instead of JSON."),
    o.option("--export", is_flag=True, help="Keep variables on their groups, so the output can serve as an inventory."),
    o.option("--reveal", is_flag=True, help="Show vault values, which are masked by default."),
    o.option("--output", metavar="FILE", help="Write to a file."),
    o.option("--playbook-dir", metavar="DIRECTORY", help="Also find group_vars and host_vars in this directory."),
    o.option("-e", "--extra-vars", multiple=True, metavar="VARS", help="Variables that override all others."),
)


@click.command(cls=o.Command)
@o.shared(OUTPUT_OPTIONS, o.INVENTORY, o.VAULT, o.COMMON)
@version_option
@click.argument("group", required=False, metavar="[GROUP]")
def command(**params: Any) -> int:
    """Show hosts, groups and variables of an inventory."""
    actions = [name for name in ("as_list", "host", "graph") if params[name]]
    if len(actions) != 1:
        raise OptionsError.of("no-action", "specify one of --list, --host NAME or --graph")
    # Programs read `ansible-inventory`, and cannot add --reveal. It masks only vault values, and not in a file.
    exports = o.running_program().is_ansible and not params["graph"]
    params["reveal"] |= exports and bool(params["output"])
    project, _ = open_project(o.request(params), replace(o.caller(params), exports_variables=exports))
    if params["flush_cache"]:
        project.open_fact_cache()
    text = _format_inventory(project, params)
    if params["output"]:
        Path(params["output"]).write_text(text)
    else:
        sys.stdout.write(text)
    return 0


def _format_inventory(project: Project, params: dict[str, Any]) -> str:
    view, reveal = view_of(project, export=params["export"]), params["reveal"]
    if params["graph"]:
        return show.graph_text(view, params["group"], show_vars=params["show_vars"]) + "\n"
    form = "toml" if params["as_toml"] else "yaml" if params["as_yaml"] else "json"
    if params["host"]:
        return show.host_text(view, params["host"], form, reveal=reveal) + "\n"
    return show.list_text(view, form, reveal=reveal) + "\n"
