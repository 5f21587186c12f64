"""pyplay.builtin.data: store a value as a resource, so that lifecycle rules can refer to it."""

from pyplay.tasks.actions.base import ActionCall
from pyplay.tasks.actions.options import Options
lazy from pyplay.base.source.shapes import Result

TRAITS = {"collection": "pyplay.builtin", "sets_variables": False, "makes": ()}
OPTIONS = {
    "options": {"input": {"type": "raw", "doc": "Any value. Changing it counts as an update."}},
    "check_mode": "full",
    "diff": False,
    "platforms": "all",
    "returns": {"output": "The value."},
}
_OPTIONS = Options("pyplay.builtin.data", OPTIONS)


async def run(call: ActionCall) -> Result:
    """Return the value as `output`.

    No host is contacted, because `lifecycle` intercepts the module call.
    """
    _OPTIONS.check(call.args)
    value = call.args.get("input")
    return {**await call.remote.module(call.task.resolved_action, {"input": value}), "output": value}
