"""`pyplay module run|pack`: let module authors run a module locally or pack it into a standalone file."""

import json
import sys
from typing import Any

import click

from pyplay.cli import options as o
from pyplay.cli.about import version_option
from pyplay.cli.tools import shared_options
lazy from pyplay.run.single_module import pack_module, run_module

SEARCH_OPTIONS = (
    o.option(
        "-M", "--module-path", multiple=True, metavar="PATH", help="Additional directories to search for modules."
    ),
    o.option("--playbook-dir", metavar="DIRECTORY", help="Find roles and library in this directory."),
)


@click.group(cls=o.Group)
@version_option
def command() -> None:
    """Run a module on this machine, or pack it into one file."""


@command.command()
@o.option(
    "-a",
    "--args",
    "module_args",
    default="",
    metavar="ARGS",
    help="Module arguments: key=value pairs, JSON, or @FILE with JSON.",
)
@shared_options.check()
@o.option("-D", "--diff", is_flag=True, help="Show differences.")
@o.option("--python", "interpreter", metavar="PATH", help="The interpreter (default: discovered as on hosts).")
@o.shared(SEARCH_OPTIONS, o.COMMON)
@click.argument("module")
def run(**params: Any) -> int:
    """Run MODULE, a name or the path of a file, on this machine and show its result as JSON.

    Templates in the arguments are not rendered.
    """
    result = run_module(params["module"], o.request(params), params["interpreter"])
    sys.stdout.write(json.dumps(result, indent=4, ensure_ascii=False) + "\n")
    return 2 if result.get("failed") else 0


@command.command()
@shared_options.output("The output file (default: NAME.pyz in this directory).")
@o.shared(SEARCH_OPTIONS, o.COMMON)
@click.argument("module")
def pack(**params: Any) -> int:
    """Pack MODULE and its imports from pyplay and its collection into one file that any Python 3 can run.

    The packed module reads its arguments from standard input, or from a file named on its command line. The format is
    {"ANSIBLE_MODULE_ARGS": {"option": "value"}}.
    """
    path = pack_module(params["module"], o.request(params), params["output"])
    sys.stdout.write(f"{path}\n")
    return 0
