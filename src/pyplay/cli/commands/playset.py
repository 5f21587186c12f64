"""`pyplay playset`: generate applications from one template, and roll them out in steps.

`pyplay.playset` implements the subcommands and explains their terms.
"""

import json
from collections.abc import Mapping
from typing import Any

import click

from pyplay.base.source import inputs
from pyplay.cli import options as o
from pyplay.cli.options import PositiveInt, option
from pyplay.cli.tools import shared_options
from pyplay.cli.tools.ledger_options import WORKSPACE
lazy from pyplay.base.source.diagnostic_text import escape
lazy from pyplay.base.source.yaml import read_text
lazy from pyplay.cli.tools import playset_output
lazy from pyplay.playset import steering
lazy from pyplay.playset.argo.convert import convert
lazy from pyplay.playset.definition import parse
lazy from pyplay.playset.definition.schema import PERIOD, json_schema
lazy from pyplay.playset.project import PlaysetRequest, Project
lazy from pyplay.playset.sync import requests, syncer

FILE = (
    click.argument("file", default="playset.yml"),
    option("--playset", multiple=True, metavar="NAME", help="Only this playset from the file."),
    *WORKSPACE,
)
APP = (option("--app", multiple=True, metavar="NAME", help="Only this application. Can be repeated."),)
JSON = shared_options.TEXT_OR_JSON
CHECK = (shared_options.check("dry_run"),)
SOURCES = (
    option(
        "-i",
        "--inventory",
        multiple=True,
        metavar="SOURCE",
        help="Inventory for generators, and for templates that have none.",
    ),
    option("--vault-id", multiple=True, metavar="ID@FILE", help="A vault identity with its password file or script."),
    option("--vault-password-file", multiple=True, metavar="FILE", help="File (or script) with the vault password."),
)
HOSTS = (
    option("-u", "--user", metavar="NAME", help="Log in as this user."),
    option("--private-key", metavar="FILE", help="Private key to log in with."),
    option("--connection-password-file", metavar="FILE", help="File (or script) with the connection password."),
    option("--become-password-file", metavar="FILE", help="File (or script) with the become password."),
    option("-f", "--forks", type=PositiveInt(), metavar="N", help="Maximum number of hosts at a time per application."),
)
WINDOWS = (option("--ignore-windows", is_flag=True, help="Ignore the playset's sync windows."),)


def open_project(params: Mapping[str, Any], *, adopts: bool = False) -> Project:
    """Return the playsets that a command's options select. Raises AuthorError."""
    return Project(PlaysetRequest.of(params), o.caller(params), adopts=adopts)


@click.group(cls=o.Group)
def command() -> None:
    """Generate applications from one template, and roll them out in steps. FILE is playset.yml by default."""


@command.command()
@o.shared(FILE, APP, JSON, SOURCES)
def render(**params: Any) -> int:
    """Show the applications that the playset generates."""
    with open_project(params) as project:
        return playset_output.render(project)


@command.command()
@shared_options.exit_code("a sync would change something")
@o.shared(FILE, APP, JSON, SOURCES, HOSTS)
def plan(**params: Any) -> int:
    """Show what a sync would do to applications and hosts."""
    with open_project(params) as project:
        return playset_output.plan(project, probe=True, exit_code=params["exit_code"])


@command.command()
@o.option("--watch", is_flag=True, help="Keep running as the controller.")
@o.option("--interval", metavar="DURATION", help="With --watch: the time between reconciles (default: 3m).")
@o.option("--refresh", is_flag=True, help="Also check synced applications for health and, with self_heal, for drift.")
@o.shared(FILE, APP, JSON, CHECK, WINDOWS, SOURCES, HOSTS)
def sync(**params: Any) -> int:
    """Create, update and remove applications, and plan and apply them."""
    interval = params["interval"] or "3m"
    if params["interval"] and not (params["watch"] and PERIOD.test(interval)):
        raise click.UsageError(f"--interval needs --watch and {PERIOD.description}")
    if params["dry_run"] and (params["watch"] or params["refresh"]):
        raise click.UsageError("--check cannot be used with --watch or --refresh")
    with open_project(params) as project:
        if params["dry_run"]:
            return playset_output.plan(project, probe=False)
        if params["app"] and not params["watch"] and (code := requests.request_sync(project)) is not None:
            return code
        return syncer.Syncer(project, params["app"] or None, parse.seconds(interval) if params["watch"] else None).sync(
            refresh=params["refresh"]
        )


@command.command()
@o.option("--watch", is_flag=True, help="Refresh the status whenever it changes.")
@o.option("--no-refresh", is_flag=True, help="Do not look for new commits or other changes; read only the ledger.")
@o.shared(FILE, JSON, SOURCES)
def status(**params: Any) -> int:
    """Show the deployed revisions, newer changes, and why applications are waiting."""
    with open_project(params) as project:
        return playset_output.status(project, watch=params["watch"], no_refresh=params["no_refresh"])


@command.command()
@o.shared(FILE, APP, CHECK, SOURCES)
def adopt(**params: Any) -> int:
    """Take over generated applications from another playset or from a stack that no playset manages."""
    with open_project(params, adopts=True) as project:
        return steering.adopt(project, dry_run=params["dry_run"])


@command.command()
@o.option(
    "--cascade/--no-cascade",
    default=None,
    help="Whether to run on_delete and destroy the applications' resources (default: set by preserve_on_deletion).",
)
@shared_options.auto_approve("Destroy resources without asking.")
@o.shared(FILE, APP, CHECK, WINDOWS, SOURCES, HOSTS)
def delete(**params: Any) -> int:
    """Remove applications from the ledger. By default their hosts are left alone."""
    with open_project(params) as project:
        return steering.delete(project, **{name: params[name] for name in ("cascade", "dry_run", "auto_approve")})


_PRUNE = o.option("--prune", is_flag=True, help="Also remove the resources that those revisions do not manage.")
_ORDERS = (  # each subcommand's name (also a method of `Order`), its extra options and its help text
    ("pause", (), "Start no more syncs; running ones finish."),
    ("resume", (), "Continue after a pause."),
    ("promote", (), "Start the step that waits for approval, or end the current soak."),
    ("abort", (), "Abandon the current revisions, and leave the hosts as they are."),
    ("retry", APP, "Sync failed applications again, and cancel any abort, rollback or skip."),
    ("rollback", (*APP, _PRUNE), "Return applications to their last healthy revisions."),
    ("skip", APP, "Continue without the applications selected by --app."),
)


def _add_order(verb: str, options: Any, text: str) -> None:
    @command.command(verb, help=text)
    @o.shared(FILE, options, CHECK)
    def order(**params: Any) -> int:
        with open_project(params) as project:
            return steering.give_order(project, verb, prune=params.get("prune", False), dry_run=params["dry_run"])


for _row in _ORDERS:
    _add_order(*_row)


@command.command()
@o.shared(FILE, APP, JSON)
def history(**params: Any) -> int:
    """List the revisions that each application had, and their outcomes."""
    with open_project(params) as project:
        return playset_output.history(project)


@command.command()
def schema() -> int:
    """Print the JSON Schema of playset files, for editors."""
    click.echo(json.dumps(json_schema(), indent=2))
    return 0


@command.command("from-argo")
@click.argument("file")
def from_argo(file: str) -> int:
    """Print the playsets for Argo CD ApplicationSets, and list what cannot be converted."""
    click.echo(escape(convert(read_text(inputs.named_by_user(file))[0], file)), nl=False)
    return 0
