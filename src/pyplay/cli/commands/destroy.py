"""`pyplay destroy`: revert everything that a playbook has applied."""

from collections.abc import Mapping
from typing import Any

import click

from pyplay.base.diagnostics.errors import OptionsError
from pyplay.cli import options as o
from pyplay.cli.tools.ledger_options import PRUNE_EXISTING, REVERT_OPTIONS, STACK
lazy from pyplay.commands.destroy import destroy
lazy from pyplay.run.request import RunRequest

_PARALLELISM = o.option(
    "--parallelism", type=o.PositiveInt(), metavar="N", help="Maximum concurrent removals; at most one per host."
)
_ONLY = o.option(
    "--only",
    multiple=True,
    metavar="KEY",
    help="Revert only this resource, such as web1:path:/etc/motd. It may contain *; repeatable.",
)
_FORCE = o.option(
    "--force",
    "force_removal",
    is_flag=True,
    help="Remove the --only resources even if pyplay did not create them, or they have drifted.",
)


@click.command(cls=o.Command)
@o.shared(STACK, [_ONLY, _FORCE, PRUNE_EXISTING, _PARALLELISM], *REVERT_OPTIONS)
@click.argument("playbooks", nargs=-1, metavar="[PLAYBOOK...]")
def command(**params: Any) -> int:
    """Remove the resources that a playbook created, and restore those it changed.

    The resources are read from the ledger. PLAYBOOK only identifies the stack, so the file need not exist.
    """
    return destroy(request_of(params), o.caller(params), auto_approve=params["auto_approve"])


def request_of(params: Mapping[str, Any]) -> RunRequest:
    """Return the request among the options of a destroy. Raises OptionsError if they name no stack."""
    if not params["playbooks"] and not params["stack"]:
        hint = "name a playbook, or use --stack NAME"
        raise OptionsError.of("no-stack", "no playbook or stack to destroy", help=hint)
    if params.get("force_removal") and not params["only"]:
        raise OptionsError.of("prune-option", "--force needs --only", help="name each resource with --only KEY")
    limits: list[int] = [params[name] for name in ("forks", "parallelism") if params[name]]
    return o.request({**params, "forks": min(limits, default=None)})
