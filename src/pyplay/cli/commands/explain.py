"""`pyplay explain HOST VARIABLE [PLAYBOOK…]`: show where a variable's value comes from."""

from typing import Any
lazy import json

import click

from pyplay.cli import options as o
from pyplay.cli.tools import shared_options
lazy from pyplay.commands.explain.text import as_text
lazy from pyplay.commands.explain.walk import explain

_EXPLAIN = (
    o.option("--playbook-dir", metavar="DIRECTORY", help="Without a playbook: also read this directory's group_vars."),
    o.option("--reveal", is_flag=True, help="Show vault values, which are masked by default."),
    *shared_options.TEXT_OR_JSON,
)


@click.command(cls=o.Command)
@o.shared(o.INVENTORY_SOURCES, o.PROJECT, _EXPLAIN, o.VAULT)
@click.argument("host", metavar="HOST")
@click.argument("variable", metavar="VARIABLE")
@click.argument("playbooks", nargs=-1, metavar="[PLAYBOOK...]")
def command(**params: Any) -> int:
    """Show a variable's value on a host, and every definition of it."""
    found = explain(o.request(params), o.caller(params), params["host"], params["variable"], reveal=params["reveal"])
    click.echo(
        json.dumps(shared_options.versioned(found), indent=2) + "\n" if params["as_json"] else as_text(found), nl=False
    )
    return 1 if all(place["state"] in ("undefined", "error") for place in found["places"]) else 0
