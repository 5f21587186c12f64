"""`pyplay rollout`: an old name for some subcommands of `pyplay playset`."""

import click

from pyplay.cli import options as o
from pyplay.cli.commands.playset import ORDERS, history, status


@click.group(cls=o.Group, commands=[status, history, *ORDERS])
def command() -> None:
    """Watch and control the rollout of a playset. `pyplay playset` has these commands too."""
