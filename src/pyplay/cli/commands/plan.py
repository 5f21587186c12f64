"""`pyplay plan`: show what a run would change."""

import shlex
from collections.abc import Mapping
from typing import Any

import click

from pyplay.base.diagnostics.errors import OptionsError
from pyplay.cli import options as o
from pyplay.cli.commands.playbook import PLAYBOOK, TAGS
from pyplay.cli.tools import shared_options
from pyplay.cli.tools.ledger_options import PRUNE, STACK, WORKSPACE
from pyplay.cli.tools.report_options import FORMAT, NO_DIFF, format_of, refuse_other_options, show
lazy from pyplay.cli.commands import destroy, drift
lazy from pyplay.commands import plan_and_apply

LEDGER = (
    *STACK,
    *WORKSPACE,
    o.option("--no-refresh", is_flag=True, help="Do not read resources that the ledger or plan lists as unchanged."),
)
TARGET = (
    o.option(
        "--target",
        multiple=True,
        metavar="ADDRESS",
        help="Include only this task, block or role:NAME, and its dependencies.",
    ),
    o.option(
        "--replace",
        multiple=True,
        metavar="ADDRESS",
        help="Remove and recreate the resources of this task, or the resource with this ledger key.",
    ),
)
_REFUSED = (  # parsed only so that `check_options` can say what to do instead
    shared_options.check(hidden=True),
    o.option("--step", is_flag=True, hidden=True),
)
SKIP_UNCHANGED = (
    o.option(
        "--skip-unchanged/--no-skip-unchanged",
        default=None,
        help="Skip the hosts on which the apply would only repeat the last one.",
    ),
)
PLANNING_OPTIONS = (
    LEDGER,
    SKIP_UNCHANGED,
    PRUNE,
    o.INVENTORY,
    TAGS,
    TARGET,
    o.DIFF,
    o.FORKS,
    o.PROJECT,
    PLAYBOOK,
    _REFUSED,
    o.CONNECTION,
    o.BECOME,
    o.VAULT,
    o.COMMON,
)
OUTPUT_OPTIONS = (
    shared_options.output("Save the plan, for `pyplay show` and `pyplay apply`."),
    *FORMAT,
    *NO_DIFF,
    shared_options.exit_code("the plan has changes"),
    o.option("--destroy", is_flag=True, help="Plan what `pyplay destroy` would do."),
    o.option("--refresh-only", is_flag=True, help="Show drift instead, as `pyplay drift` does."),
)
_REFUSED_OPTIONS = {
    "check": "a plan never changes anything; for Ansible's check mode, run `pyplay PLAYBOOK --check`",
    "step": "a plan is approved as a whole; to be asked before each task, run `pyplay PLAYBOOK --step`",
}


@click.command(cls=o.Command)
@o.shared(OUTPUT_OPTIONS, *PLANNING_OPTIONS)
@click.argument("playbooks", nargs=-1, metavar="PLAYBOOK...")
def command(**params: Any) -> int:
    """Show what a run would change, and change nothing."""
    check_options(params)
    path, output_format = params["output"], format_of(params)
    if params["refresh_only"]:
        refuse_other_options("--refresh-only", {each.name for each in drift.command.params})
        return drift.report_drift({**params, "exit_code": True}, accepts=False)
    if params["destroy"]:
        own = {"output", "output_format", "as_json", "no_diff", "exit_code"}
        refuse_other_options("--destroy", {*own, *(each.name for each in destroy.command.params)})
        run = destroy.request_of(params)
    elif params["playbooks"]:
        run = o.request(params)
    else:
        raise click.MissingParameter(param_type="argument", param_hint="'PLAYBOOK...'")
    request = plan_and_apply.PlanRequest(run=run, out=path, brief=output_format != "json", destroy=params["destroy"])
    document, console, has_right_key, has_succeeded = plan_and_apply.plan(request, o.caller(params))
    show(document, console, output_format, no_diff=params["no_diff"])
    if path and not has_right_key:
        console.write_note(
            f"Saved as {shlex.quote(path)}, but this plan cannot be applied. Plan again with the ledger's key.\n"
        )
    elif path and (params["destroy"] or any(group["status"] == "planned" for group in document["groups"])):
        console.write_note(f"Saved. To apply this plan: pyplay apply {shlex.quote(path)}\n")
    elif path:
        console.write_note(f"Saved as {shlex.quote(path)}, but the plan includes no hosts.\n")
    if not has_succeeded:
        return 1
    return 2 if params["exit_code"] and document["has_work"] else 0


def check_options(params: Mapping[str, Any]) -> None:
    """Raise OptionsError for run options that do not apply to a plan."""
    for name, hint in _REFUSED_OPTIONS.items():
        if params[name]:
            raise OptionsError.of("plan-option", f"--{name} cannot be used with a plan", help=hint)
