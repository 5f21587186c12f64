"""`pyplay undo`: revert the changes of one recorded run."""

from __future__ import annotations

from typing import Any

import click

from pyplay.cli import options as o
from pyplay.cli.tools.ledger_options import REVERT_OPTIONS


@click.command(cls=o.Command)
@o.shared(*REVERT_OPTIONS)
@click.argument("run", metavar="RUN")
def command(**params: Any) -> int:
    """Revert the changes of one recorded run.

    RUN is the name that the apply printed, a prefix of it, or `last` for the newest run.
    """
    from pyplay.planning.remove.undo_command import undo  # noqa: PLC0415  # --help needs none of it

    return undo(params["run"], o.request(params), o.caller(params), auto_approve=params["auto_approve"])
