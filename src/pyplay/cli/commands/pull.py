"""`pyplay pull -U URL [PLAYBOOK…]`: check a repository out, and run a playbook from it on this machine."""

from typing import Any

import click

from pyplay.base.diagnostics.errors import OptionsError
from pyplay.cli import options as o
from pyplay.cli.about import version_option
from pyplay.cli.commands.playbook import TAGS
lazy from pyplay.cli.tools.listing import print_listing
lazy from pyplay.commands.pull.checkout import Repository
lazy from pyplay.commands.pull.flow import PullRequest, pull
lazy from pyplay.commands.regular_run import run
lazy from pyplay.run.request import Caller, RunRequest

_PULL = (
    o.option("-U", "--url", metavar="URL", help="The repository."),
    o.option("-C", "--checkout", metavar="REVISION", help="The branch, tag or commit to check out."),
    o.option("-d", "--directory", metavar="DIRECTORY", help="Where to check out (default: ~/.ansible/pull/HOST)."),
    o.option(
        "-m",
        "--module-name",
        "module",
        type=click.Choice(("git", "subversion", "hg", "bzr")),
        default="git",
        help="The kind of repository (default: git).",
    ),
    o.option("-o", "--only-if-changed", is_flag=True, help="Run the playbook only if the repository has changed."),
    o.option(
        "-s",
        "--sleep",
        type=click.IntRange(min=0),
        default=0,
        metavar="SECONDS",
        help="First wait for a random time, up to this long.",
    ),
    o.option("-f", "--force", is_flag=True, help="Run the playbook even if the repository cannot be updated."),
    o.option("--full", is_flag=True, help="Clone the whole history, not only the last commit."),
    o.option("--clean", is_flag=True, help="Discard local changes in the checkout."),
    o.option("--purge", is_flag=True, help="Delete the checkout after the run."),
    o.option("--verify-commit", is_flag=True, help="Run nothing unless the commit has a valid signature."),
    o.option("--track-subs", is_flag=True, help="Update submodules to the tips of their branches."),
    o.option("--accept-host-key", is_flag=True, help="Accept the repository's host key if it is unknown."),
    o.option("--list-hosts", is_flag=True, help="List each play's hosts instead of running it."),
    o.option("--check", is_flag=True, help="Update the checkout, but only predict what the playbook would change."),
    o.option("--diff", is_flag=True, help="Show how files change."),
)


@click.command(cls=o.Command)
@o.shared(_PULL, o.INVENTORY, TAGS, o.LIVE, o.PROJECT, o.CONNECTION, o.BECOME, o.VAULT, o.COMMON)
@version_option
@click.argument("playbooks", nargs=-1, metavar="[PLAYBOOK...]")
def command(**params: Any) -> int:
    """Check out a repository, and run a playbook from it on this machine."""
    if not params["url"]:
        raise OptionsError.of("pull-url", "URL for repository not specified", help="pass it with -U")
    request = PullRequest(
        repository=Repository(**{name: params[name] for name in Repository.__annotations__}),
        run=o.request(params),
        **{name: params[name] for name in ("directory", "sleep", "only_if_changed", "force", "purge")},
    )
    return pull(request, o.caller(params), _list_hosts if params["list_hosts"] else run, click.echo)


def _list_hosts(request: RunRequest, _caller: Caller) -> int:
    return print_listing({**request.options(), "list_hosts": True, "list_tasks": False, "syntax_check": False})
