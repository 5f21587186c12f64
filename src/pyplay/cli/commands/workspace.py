"""`pyplay workspace`: the ledger's workspaces, under the name that Terraform has for the command."""

from __future__ import annotations

import shlex

import click

from pyplay.base.diagnostics.errors import OptionsError
from pyplay.cli import options as o
from pyplay.cli.commands import ledger


@click.group(cls=o.Group)
def command() -> None:
    """List the workspaces of the ledger. This is the old form of `pyplay ledger workspaces`.

    To select one, use --workspace or the setting `workspace`. The first apply creates it.
    """


command.add_command(ledger.command.commands["workspaces"], "list")


@click.command(hidden=True)
@click.argument("name", default="NAME")
def _explain(name: str) -> None:
    """Say how a workspace is selected and created."""
    message = "a workspace is named in each command, and the first apply creates it"
    word = shlex.quote(name)
    hint = f"run `pyplay apply --workspace {word} PLAYBOOK`, or `export PYPLAY_WORKSPACE={word}` for all commands"
    raise OptionsError.of("usage", message, help=hint)


command.add_command(_explain, "new")
command.add_command(_explain, "select")
