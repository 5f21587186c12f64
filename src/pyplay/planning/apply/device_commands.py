"""Compare the commands that a plan predicts for a network device with those that the module predicts now."""

from __future__ import annotations

from typing import TYPE_CHECKING

from pyplay.contract.comparison import COMMANDS
from pyplay.planning.predict.probes import content_diffs
from pyplay.planning.record.examine import Terms, examine
from pyplay.startup.dataclass import replace

if TYPE_CHECKING:
    from pyplay.planning.model.steps import Step
    from pyplay.tasks.context import RemoteRequest, TaskContext

_MAX_SHOWN = 10  # commands of each side


def configures_device(step: Step) -> bool:
    """Whether `step` has a prediction of a network device's module."""
    return bool(step.diffs) and COMMANDS in step.diffs[-1] and len(step.calls) == 1


async def changed_commands(step: Step, context: TaskContext, request: RemoteRequest) -> list[str]:
    """Run the call of `step` in check mode, and return lines that say how it differs from the plan, if it does."""
    (call,), remote = step.calls, context.remote(replace(request, check_mode=True, diff=True))
    result = (await examine(remote, call.module, call.args, Terms())).result
    if result.get("failed"):  # the task itself will say why
        return []
    (*planned_diffs, planned), (*diffs, now) = step.diffs, content_diffs(result.get("diff"))
    old, new = planned[COMMANDS], now[COMMANDS]
    # Modules for NETCONF and RESTCONF predict a diff instead of commands.
    has_other_diff = not old and planned_diffs and planned_diffs != diffs
    if old == new and call.changed == bool(result.get("changed")) and not has_other_diff:
        return []
    if old == new or step.private or request.task.diff not in (None, True):
        return [f"'{step.name}' would not make the planned changes to the device"]
    mask = request.templar.environment.secrets.mask
    return [
        f"'{step.name}' would send other commands than planned",
        *(
            f"  {side}: {mask('; '.join(commands[:_MAX_SHOWN])) or 'none'}{' …' if commands[_MAX_SHOWN:] else ''}"
            for side, commands in (("in the plan", old), ("now", new))
        ),
    ]
