"""`pyplay apply`: do exactly what a plan shows."""

from typing import Any

import click
from click.core import ParameterSource

from pyplay.base.diagnostics.errors import OptionsError
from pyplay.cli import options as o
from pyplay.cli.commands.plan import PLANNING_OPTIONS, check_options
from pyplay.cli.tools import shared_options
from pyplay.cli.tools.ledger_options import LOCK, LOCKOUT
lazy from pyplay.commands import plan_and_apply
lazy from pyplay.state.plan.file.archive import is_plan_file
lazy from pyplay.state.plan.file.overrides import PASSWORD_OPTIONS

APPLY_OPTIONS = (
    *LOCK,
    *LOCKOUT,
    shared_options.auto_approve(),
    o.option(
        "--strict",
        is_flag=True,
        help="Skip a host's remaining tasks at any difference from the plan, even one that earlier tasks cause.",
    ),
    o.option("--allow-newer", is_flag=True, help="Accept versions and commits that are newer than the planned ones."),
    o.option(
        "--allow-unplanned-commands",
        is_flag=True,
        help="Allow commands on network devices that were not in the plan, but become necessary during the apply.",
    ),
    o.option("--in-playset", hidden=True),  # the directory of its snapshot, which takes the place of a revision
    *o.LIVE,
)
_CHOICES = ("auto_approve", "strict", "allow_newer", "allow_unplanned_commands", "in_playset")
_OVERRIDABLE = frozenset({"forks", "parallelism", "lock_timeout", "no_refresh", "diff", "verbose"})


@click.command(cls=o.Command)
@o.shared(APPLY_OPTIONS, *PLANNING_OPTIONS)
@click.argument("playbooks", nargs=-1, required=True, metavar="PLAN | PLAYBOOK...")
def command(**params: Any) -> int:
    """Apply a saved plan, or plan playbooks and apply them after confirmation.

    A saved plan is applied without confirmation. Options that would change the plan, such as --limit or -e, cannot be
    used with it.
    """
    check_options(params)
    paths = params["playbooks"]
    choices = {name: params[name] for name in _CHOICES}
    if not any(map(is_plan_file, paths)):
        return plan_and_apply.apply(plan_and_apply.ApplyRequest(run=o.request(params), **choices), o.caller(params))
    if len(paths) > 1:
        raise OptionsError.of("plan-option", "a saved plan cannot be combined with other plans or playbooks")
    overrides = _overrides(click.get_current_context())
    return plan_and_apply.apply(
        plan_and_apply.ApplyRequest(plan_file=paths[0], overrides=overrides, **choices), o.caller(params)
    )


def _overrides(context: click.Context) -> dict[str, Any]:
    """Return the command line options that override those stored in a saved plan. Raises OptionsError.

    They may change how hosts are reached and what is shown, but never what the saved plan does.
    """
    own = click.command()(o.shared(APPLY_OPTIONS, o.CONNECTION)(lambda: None)).params
    allowed = _OVERRIDABLE.union(*PASSWORD_OPTIONS) | {parameter.name for parameter in own}
    options: dict[str, Any] = {}
    for parameter in context.command.params:
        name = parameter.name or ""
        if isinstance(parameter, click.Option) and context.get_parameter_source(name) is ParameterSource.COMMANDLINE:
            if name not in allowed:
                flag = next(word for word in parameter.opts if word.startswith("--"))
                message = f"{flag} cannot be used with a saved plan; pass it to `pyplay plan`"
                raise OptionsError.of("plan-option", message)
            options[name] = context.params[name]
    return options
