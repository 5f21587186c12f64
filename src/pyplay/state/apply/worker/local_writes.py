"""Log the tasks and lookups of an apply that may write on the controller.

From that log, `plan.snapshot.own_writes` tells whether a changed file of the project is the apply's own work.
"""

import posixpath
from collections.abc import Callable
from typing import Any

from pyplay.base.source import inputs
from pyplay.base.source.shapes import Result
from pyplay.language.playbook.action_table import traits_of
from pyplay.language.templating.read_hook import Call
from pyplay.ledger.model import CONTROLLER
from pyplay.state.plan.snapshot.extra_files import strings_in
from pyplay.state.plan.snapshot.own_writes import writing
lazy from pyplay.state.recording.worker.api import ItemRecorder
lazy from pyplay.tasks.actions.base import ActionCall
lazy from pyplay.tasks.parts import RunAction


async def logged_action(log: str, recorder: ItemRecorder, proceed: RunAction, call: ActionCall) -> Result:
    """Run the action of an item. If it may write on the controller, note that in `log`, unless there is none."""
    if not log:
        return await proceed(call)
    item = recorder.item
    action = traits_of(call.task.resolved_action)
    is_plugin = item.context.names.action_plugin(call.task) is not None
    may_write = action.runs_command or (action.may_manage and not (action.waits or action.reads))
    always_writes_on_controller = is_plugin or (action.writes_on_controller and not action.statement)
    if not (always_writes_on_controller or (may_write and recorder.machine() == CONTROLLER)):
        return await proceed(call)
    is_command = action.runs_command or action.is_third_party or is_plugin
    # The options that may name a path which the action writes.
    options = set(call.args) - {"chdir", "src"} if is_command else {"path", "dest", "name", *action.touches.writes}
    texts = list(strings_in([call.args.get(option) for option in options]))
    directory = posixpath.join(item.play.basedir, posixpath.expanduser(str(call.args.get("chdir") or "")))
    with writing(log, texts, directory, is_command=is_command, is_detached=recorder.detached):
        return await proceed(call)


def logged_lookup(log: str, call: Call, compute: Callable[[], Any]) -> Any:
    """Return the result of the lookup `call`, and note in `log` that it may write the files that it names."""
    with writing(log, list(strings_in(call.arguments[0])), inputs.getcwd(), is_command=True):
        return compute()
