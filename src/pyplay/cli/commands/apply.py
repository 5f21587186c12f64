"""`pyplay apply`: do exactly what a plan shows."""

from __future__ import annotations

import sys
from typing import Any

import click

from pyplay.cli import options as o
from pyplay.cli.commands.plan import OF_A_RUN, check_options, load
from pyplay.diagnostics.errors import OptionsError

OWN = (
    o.option("--auto-approve", is_flag=True, help="Apply without asking."),
    o.option("--strict", is_flag=True, help="Also stop a host where an unsettled change turns out differently."),
    o.option("--allow-newer", is_flag=True, help="Accept versions and commits that are newer than the planned ones."),
)


@click.command(cls=o.Command, context_settings={"help_option_names": ["-h", "--help"]})
@o.shared(OWN, *OF_A_RUN)
@click.argument("playbooks", nargs=-1, required=True, metavar="PLAYBOOK...")
def command(**params: Any) -> int:
    """Make a plan, show it, ask, and do exactly what it shows."""
    from pyplay.cli.planning import applying, making  # noqa: PLC0415  # --help needs none of it
    from pyplay.cli.running.session import Session  # noqa: PLC0415
    from pyplay.workers.planning.apply_mode import ApplyOptions  # noqa: PLC0415

    check_options(params)
    if not params["auto_approve"] and not sys.stdin.isatty():
        mend = "add --auto-approve, or save a plan with `pyplay plan -o FILE` and apply that file"
        raise OptionsError.of("no-approval", "there is no terminal to ask for approval", help=mend)
    planning = making.planning_session(params)
    with planning.screen.keeping_faults():
        plan = making.make_plan(planning, load(planning), o.running_program().zygote)
        making.show(making.describe(planning, plan), planning.screen.output)
    if plan.has_work and not params["auto_approve"]:
        answer = planning.screen.terminal.ask("Apply this plan? Only 'yes' does: ", echo=True)
        if (answer or "").strip() != "yes":
            planning.screen.say("Nothing was applied.\n")
            return 1
    session = Session(params, earlier=planning)
    with session.screen.keeping_faults():
        options = ApplyOptions(strict=params["strict"], allow_newer=params["allow_newer"])
        return applying.apply_plan(session, load(session), plan, options)
