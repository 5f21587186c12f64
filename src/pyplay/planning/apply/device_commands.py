"""Compare the commands that a plan predicts for a network device with those that the module predicts now."""

from __future__ import annotations

from itertools import takewhile
from typing import TYPE_CHECKING

from pyplay.actions.base import ActionFailed
from pyplay.contract.comparison import COMMANDS, DEVICE_STATE, commands_in
from pyplay.planning.predict.probes import content_diffs
from pyplay.planning.record.examine import Terms, examine
from pyplay.startup.dataclass import replace

if TYPE_CHECKING:
    from collections.abc import Sequence

    from pyplay.planning.model.steps import Step
    from pyplay.source.shapes import ModuleOptions, Result
    from pyplay.tasks.context import RemoteRequest, TaskContext

_MAX_SHOWN = 10  # commands of each side


def configures_device(step: Step) -> bool:
    """Whether `step` has a prediction of a network device's module."""
    return bool(step.diffs) and COMMANDS in step.diffs[-1] and len(step.calls) == 1


async def changed_commands(step: Step, args: ModuleOptions, context: TaskContext, request: RemoteRequest) -> list[str]:
    """Run the module of `step` in check mode, and return lines that say how it differs from the plan, if it does.

    `args` hold what an action plugin has read by itself, such as the file `src`. Raises ActionFailed.
    """
    (call,), remote = step.calls, context.remote(replace(request, check_mode=True, diff=True))
    result = (await examine(remote, call.module, args, Terms())).result
    if result.get("failed"):
        raise ActionFailed(**{"msg": "", **result})
    if result.get("skipped"):
        return [f"'{step.name}' can no longer be compared with the plan; a new plan says why"]
    (*planned_diffs, planned), (*diffs, now) = step.diffs, content_diffs(result.get("diff"))
    old, new = planned[COMMANDS], now[COMMANDS]
    if DEVICE_STATE in now and now[DEVICE_STATE] == planned.get(DEVICE_STATE) and sorted(old) == sorted(new):
        return []  # resource modules take some orders from sets, which differ from one process to the next
    # Modules for NETCONF and RESTCONF predict a diff instead of commands.
    has_other_diff = not old and planned_diffs and planned_diffs != diffs
    if old == new and call.changed == bool(result.get("changed")) and not has_other_diff:
        return []
    if old == new or step.private or request.task.diff not in (None, True):
        return [f"'{step.name}' would not make the planned changes to the device"]
    shared = len(list(takewhile(lambda pair: pair[0] == pair[1], zip(old, new, strict=False))))
    start, mask = max(0, shared - 1), request.templar.environment.secrets.mask  # with the line that may name a section
    return [
        f"'{step.name}' would send other commands than planned",
        f"  in the plan: {mask(_listed(old, start))}",
        f"  now: {mask(_listed(new, start))}",
    ]


def noting_unplanned(step: Step, result: Result) -> Result:
    """Return the `result` of an unsettled `step`, with a warning if it has sent commands beyond the plan."""
    planned = set(step.diffs[-1][COMMANDS])
    if not (more := [command for command in commands_in(result) if command not in planned]):
        return result
    warning = f"after earlier changes, it has sent commands that were not planned (--strict stops): {_listed(more)}"
    return result | {"warnings": [*result.get("warnings", ()), warning]}


def _listed(commands: Sequence[str], start: int = 0) -> str:
    end = start + _MAX_SHOWN
    return "; ".join([*["…"] * bool(start), *commands[start:end], *["…"] * bool(commands[end:])]) or "none"
