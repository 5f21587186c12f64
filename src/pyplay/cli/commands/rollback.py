"""`pyplay rollback`: take back the newest release."""

from typing import Any

import click
from click.core import ParameterSource

from pyplay.cli import options as o
from pyplay.cli.tools import shared_options
from pyplay.cli.tools.ledger_options import LOCK, LOCKOUT, WORKSPACE
lazy from pyplay.commands.rollback import rollback

_OPTIONS = (
    shared_options.auto_approve(),
    shared_options.check(),
    *o.DIFF,
    o.option("--with-data", is_flag=True, help="Also remove the data that newer revisions added, such as databases."),
    o.option("--stack", metavar="NAME", help="The stack to roll back (default: the one that was applied last)."),
    o.option("-e", "--extra-vars", multiple=True, metavar="VARS", help="Variables that override the revision's."),
)


@click.command(cls=o.Command)
@o.shared(_OPTIONS, WORKSPACE, LOCK, LOCKOUT, o.LIMIT, o.FORKS, o.CONNECTION, o.BECOME_PASSWORDS, o.VAULT, o.COMMON)
@click.argument("run", metavar="[RUN]", required=False)
def command(*, run: str | None, **params: Any) -> int:
    """Take back the newest release, and nothing else.

    RUN is the apply to return to: its id, the start or end of that, or its git commit. The files and options of the
    earlier revision come from the ledger, so the checkout is neither needed nor changed.
    """
    source_of = click.get_current_context().get_parameter_source
    given = {name: value for name, value in params.items() if source_of(name) is ParameterSource.COMMANDLINE}
    return rollback(run, given, o.caller(params), auto_approve=params["auto_approve"])
