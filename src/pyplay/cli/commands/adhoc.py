"""`pyplay adhoc PATTERN -m MODULE -a ARGS`: run one module on some hosts."""

from functools import partial
from typing import Any

import click

from pyplay.cli import options as o
from pyplay.cli.about import version_option
lazy from pyplay.commands.regular_run import mode_of, observing_of
lazy from pyplay.run import adhoc, opening
lazy from pyplay.run.history_recording.command import recorded

ADHOC = (
    o.option("-m", "--module-name", default=None, metavar="NAME", help="The module to run (default: command)."),
    o.option(
        "-a",
        "--args",
        "module_args",
        default="",
        metavar="ARGS",
        help="Module arguments: key=value pairs, JSON, or a command line.",
    ),
    o.option(
        "-B",
        "--background",
        type=int,
        default=0,
        metavar="SECONDS",
        help="Run in the background, with this time limit.",
    ),
    o.option(
        "-P",
        "--poll",
        type=int,
        metavar="SECONDS",
        help="Interval for polling a background job (0: do not poll).",
    ),
    o.option("-o", "--one-line", is_flag=True, help="Print one line per host."),
    o.option("-t", "--tree", metavar="DIRECTORY", help="Write each host's result to a file in this directory."),
    o.option("--list-hosts", is_flag=True, help="List the matching hosts and exit."),
    o.option(
        "--playbook-dir",
        metavar="DIRECTORY",
        help="Find roles, library and group_vars in this directory.",
    ),
    o.option("--task-timeout", type=int, default=0, metavar="SECONDS", help="Time limit for the task."),
)


@click.command(cls=o.Command)
@o.shared(ADHOC, o.INVENTORY, o.RUN, o.CONNECTION, o.BECOME, o.VAULT, o.LIVE, o.COMMON)
@version_option
@click.argument("pattern", metavar="PATTERN")
def command(**params: Any) -> int:
    """Run one module on the hosts that PATTERN matches."""
    reporters = partial(adhoc.reporters, one_line=params["one_line"])
    project, console = opening.open_project(o.request(params), o.caller(params), choose_reporters=reporters)
    if params["list_hosts"]:
        with console.reporting():
            console.write(adhoc.list_hosts(project, params["pattern"]))
        return 0
    return recorded(
        project, console, "adhoc", lambda: adhoc.run(project, console, mode_of(project), observing_of(project))
    )
