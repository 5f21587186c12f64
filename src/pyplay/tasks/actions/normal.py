"""The default action, used by most modules: run the module on the host with the task's arguments."""

from pyplay.base.source.prefixes import LEGACY_PREFIX
from pyplay.language.playbook.action_table import traits_of
lazy from pyplay.base.source.shapes import Result
lazy from pyplay.language.playbook.model import Task
lazy from pyplay.tasks.actions.base import ActionCall


def module_name(task: Task) -> str:
    """Return the name under which the task's module is looked up.

    A short name such as `ping` stays short, so that `library/ping.py` can override the built-in module. Other names
    become their fully resolved form, after any redirects.
    """
    short = task.resolved_action.rpartition(".")[2]
    return short if task.action in (short, LEGACY_PREFIX + short) else task.resolved_action


async def run(call: ActionCall) -> Result:
    """Run the task's module on the host. If the module comes with an action plugin, run that instead."""
    if not traits_of(call.task.resolved_action).name and (plugin := call.remote.action_plugin()):
        return await plugin(call)
    return await call.remote.module(module_name(call.task), call.args, main=True)
