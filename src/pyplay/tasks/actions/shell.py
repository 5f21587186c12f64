"""shell: run the command module, with the command line passed to a shell."""

from pyplay.tasks.actions.base import ActionCall, ActionFailed
lazy from pyplay.base.source.shapes import Result

TRAITS = {
    "text": "command",
    "confidential": ("stdin",),
    "passes_async": True,
    "ahead": "command",
    "harmless": True,
    "shown": "output",
    "result_keys": ("rc", "stdout", "stderr", "stdout_lines", "stderr_lines", "cmd", "start", "end", "delta"),
    "touches": {"writes": ("creates", "removes"), "reads": ("chdir",)},
}


async def run(call: ActionCall) -> Result:
    """Run the command module with `_uses_shell`."""
    if "expand_argument_vars" in call.args:
        hint = "a shell always expands $VARIABLES: use the command module if you need expand_argument_vars"
        raise ActionFailed("Unsupported parameters for (shell) module: expand_argument_vars", warnings=[hint])
    return await call.remote.module("command", {**call.args, "_uses_shell": True}, main=True)
