"""The options of commands that use the ledger."""

import click

from pyplay.cli import options as o
from pyplay.cli.options import Seconds, option
from pyplay.cli.tools import shared_options

WORKSPACE = (option("--workspace", metavar="NAME", help="Use this workspace of the ledger."),)
STACK = (option("--stack", metavar="NAME", help="The stack name in the ledger (default: the playbook's path)."),)
OF_STACK = (option("--stack", metavar="NAME", help="Only the resources of this stack."),)
LOCK = (option("--lock-timeout", type=Seconds(), metavar="SECONDS", help="How long to wait for a ledger lock."),)
LOCKOUT = (
    option(
        "--on-lockout",
        type=click.Choice(("ask", "undo", "warn", "ignore")),
        help="What to do if a new SSH login to a changed host fails (default: ask, or stop a rolling play and fail).",
    ),
)

_WITH_DATA = o.option("--with-data", is_flag=True, help="Also remove home directories, databases and package data.")
PRUNE_EXISTING = option(
    "--prune-existing",
    multiple=True,
    metavar="NAME",
    help="Also remove what existed before the first apply, by role, task, key or '*'; repeatable.",
)
PRUNE = (
    o.option("--prune", is_flag=True, help="Remove or restore resources that no task declares any longer."),
    PRUNE_EXISTING,
    o.option(
        "--max-prune", type=click.IntRange(0), metavar="N", help="Prune at most N resources per host; 0: no limit."
    ),
    _WITH_DATA,
)
_CONFIRMATION_OPTIONS = (
    shared_options.auto_approve(),
    shared_options.check(),
    o.option("-D", "--diff", is_flag=True, help="Show how files change."),
    _WITH_DATA,
)
REVERT_OPTIONS = (
    _CONFIRMATION_OPTIONS,
    WORKSPACE,
    LOCK,
    LOCKOUT,
    o.INVENTORY,
    o.FORKS,
    o.PROJECT,
    o.CONNECTION,
    o.BECOME_PASSWORDS,
    o.VAULT,
    o.COMMON,
)
"""The options of `destroy` and `undo`.

Of the become options, only the passwords are needed, because the ledger records which user each task ran as.
"""
