"""fail: fail the task with a message."""

from pyplay.tasks.actions.base import ActionCall, ActionFailed
from pyplay.tasks.actions.options import Options
lazy from pyplay.base.source.shapes import Result

TRAITS = {"terse_errors": True, "harmless": True, "layer": None, "may_stop": True}
OPTIONS = {
    "options": {
        "msg": {
            "type": "raw",
            "default": "Failed as requested from task",
            "null_counts": True,
            "doc": "The failure message.",
        },
    },
    "check_mode": "full",
    "diff": False,
    "platforms": "all",
    "returns": {},
}
_OPTIONS = Options("fail", OPTIONS)

_DEFAULT_MESSAGE = "Failed as requested from task"


async def run(call: ActionCall) -> Result:
    """Raise ActionFailed with the task's message."""
    args = _OPTIONS.check(call.args)
    raise ActionFailed(_DEFAULT_MESSAGE if args["msg"] == "" else args["msg"])
