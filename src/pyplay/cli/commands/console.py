"""`pyplay console [PATTERN]`: run modules on hosts from a prompt."""

from typing import Any

import click

from pyplay.cli import options as o
from pyplay.cli.about import version_option
lazy from pyplay.cli.edge import run_command
lazy from pyplay.commands.repl.shell import Shell
lazy from pyplay.run import adhoc, opening

_CONSOLE = (
    o.option("--list-hosts", is_flag=True, help="List the matching hosts and exit."),
    o.option("--playbook-dir", metavar="DIRECTORY", help="Find roles, library and group_vars in this directory."),
    o.option("--task-timeout", type=int, default=0, metavar="SECONDS", help="Time limit for each task."),
    o.option("--step", is_flag=True, help="Ask before each task."),
)


@click.command(cls=o.Command)
@o.shared(o.INVENTORY, _CONSOLE, o.RUN, o.LIVE, o.CONNECTION, o.BECOME, o.VAULT, o.COMMON)
@version_option
@click.argument("pattern", default="all", metavar="[PATTERN]")
def command(**params: Any) -> int:
    """Run modules on hosts from an interactive prompt."""
    if params["list_hosts"]:
        project, console = opening.open_quietly(o.request(params), o.caller(params))
        console.write(adhoc.list_hosts(project, params["pattern"]))
        return 0
    places = [f"--module-path={path}" for path in params["module_path"]]
    places += [f"--playbook-dir={params['playbook_dir']}"] if params["playbook_dir"] else []
    return Shell(
        o.request(params), o.caller(params), lambda name: run_command(["pyplay", "doc", *places, "--", name])
    ).run()
