"""raw: run a line in the host's shell, without needing Python there."""

from pyplay.tasks.actions.base import ActionCall, ActionFailed
from pyplay.tasks.actions.options import Options, text
lazy from pyplay.base.source.shapes import Result

TRAITS = {
    "text": "command",
    "harmless": True,
    "shown": "output",
    "result_keys": ("rc", "stdout", "stderr", "stdout_lines", "stderr_lines"),
}
OPTIONS = {
    "options": {
        "_raw_params": {"type": "str", "doc": "The command line, passed to the shell unchanged."},
        "executable": {"type": "str", "doc": "The shell's command line; defaults to the connection's."},
    },
    "others": "ignored",  # as in Ansible
    "check_mode": "none",
    "diff": False,
    "platforms": "all",
    "returns": {"rc": "The exit status.", "stdout": "Standard output.", "stderr": "Standard error."},
}
_OPTIONS = Options("raw", OPTIONS)


async def run(call: ActionCall) -> Result:
    """Run the command line, and return its exit status and output."""
    args = _OPTIONS.check(call.args)
    command = text(args, "_raw_params")
    if not command:
        raise ActionFailed("no command given")
    if call.check_mode:
        return {"skipped": True}
    done = await call.remote.raw(command, executable=text(args, "executable"), terminal=True, with_environment=False)
    result: Result = {"changed": True, **done}
    if any(call.task.environment):  # as in Ansible: the host's shell may have no way to set variables
        result["warnings"] = ["raw does not support the environment keyword: set the variables in the command line"]
    if result["rc"]:
        result.update(failed=True, msg="non-zero return code")
    return result
