"""`pyplay [-i INVENTORY] PLAYBOOK…`: run playbooks, list their hosts, tasks or tags, or check their syntax."""

from typing import Any

import click

from pyplay.cli import options as o
from pyplay.cli.about import version_option
from pyplay.cli.names import GROUPS
lazy from pyplay.cli.tools.listing import print_listing
lazy from pyplay.commands.regular_run import run

TAGS = (
    o.option("-t", "--tags", multiple=True, metavar="TAGS", help="Run only plays and tasks with these tags."),
    o.option("--skip-tags", multiple=True, metavar="TAGS", help="Skip plays and tasks with these tags."),
)
RESUMABLE = (
    o.option("--force-handlers", is_flag=True, help="Run handlers even on failed hosts."),
    o.option(
        "--parallelism",
        yields_prefix=True,
        type=o.PositiveInt(),
        metavar="N",
        help="Maximum concurrent tasks under the graph strategy.",
    ),
)
PLAYBOOK = (*RESUMABLE, o.option("--start-at-task", metavar="NAME", help="Start at the task with this name."))
_REGULAR_RUN = (
    o.option("--step", is_flag=True, help="Ask before each task."),
    o.option("--run-pending-handlers", is_flag=True, help="Also run the handlers that an earlier run left pending."),
)
LISTING_OPTIONS = (
    o.option("--list-hosts", is_flag=True, help="List each play's hosts and exit."),
    o.option("--list-tasks", is_flag=True, help="List the tasks that would run and exit."),
    o.option("--list-tags", is_flag=True, help="List the tags and exit."),
    o.option("--syntax-check", is_flag=True, help="Check the playbooks for errors and exit."),
)
_COMMANDS = "\n".join(f"  {title + ':':<23}{', '.join(names)}" for title, names in GROUPS.items())
_HELP = f"""Run playbooks written for Ansible.

\b
Examples:
  pyplay -i inventory site.yml           run a playbook
  pyplay plan -i inventory site.yml      show what it would change
  pyplay adhoc -i inventory all -m ping  run one module

\b
Commands (to run a playbook with one of these names, write ./NAME):
{_COMMANDS}

Run `pyplay help` for a summary of each command.
"""


@click.command(cls=o.Command, help=_HELP)
@o.shared(
    o.INVENTORY, TAGS, o.RUN, PLAYBOOK, _REGULAR_RUN, o.CONNECTION, o.BECOME, o.VAULT, LISTING_OPTIONS, o.LIVE, o.COMMON
)
@version_option
@click.argument("playbooks", nargs=-1, required=True, metavar="PLAYBOOK...")
def command(**params: Any) -> int:
    """Run playbooks written for Ansible."""
    if any(params[name] for name in ("list_hosts", "list_tasks", "list_tags", "syntax_check")):
        return print_listing(params)
    return run(o.request(params), o.caller(params))
