"""Run the actions that `action_trigger` attaches to one task or loop item, and make their outcome part of the item's.

For example, a task that creates a database may load its schema on `after_create`. That action runs as a task, but
inside the item: the controller gets only the item's result. So the item must carry whatever the action has registered,
notified or recorded for the plan, and fails if the action does.
"""

from collections.abc import Mapping, Sequence
from contextlib import suppress

from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.source.shapes import Result, Variables
from pyplay.language.playbook.lifecycle.rules import Trigger
from pyplay.language.templating.unknowns.value import Unknown
from pyplay.state.lifecycle import triggers
from pyplay.state.recording.worker.api import steps_of
from pyplay.tasks.contract import outcome
from pyplay.tasks.contract.messages import ItemResult, TaskResult
lazy from pyplay.state.recording.worker.api import ItemRecorder


class StopError(Exception):
    """A check or a triggered action failed. `result` becomes the item's result."""

    def __init__(self, result: Result) -> None:
        self.result = result
        super().__init__(result.get("msg"))


class ItemActions:
    """The `action_triggers` of the item that `recorder` records. `task_run` runs an action.

    Attributes:
        events: Which of `create`, `update` and `destroy` happen to the item's resources. The caller finds that out.
        notified: The handlers that the actions have notified.
    """

    def __init__(
        self, recorder: ItemRecorder, action_triggers: Sequence[Trigger], task_run: triggers.TaskRunFactory
    ) -> None:
        self._recorder = recorder
        self._item = recorder.item
        self._triggers = action_triggers
        self._task_run = task_run
        self.events: Mapping[str, bool | Unknown] = {}
        self.notified: list[str] = []

    async def run(self, moment: str, self_vars: Variables) -> None:
        """Run the actions that the item's events trigger. `moment` is "before" or "after". Raises StopError.

        After the item's module has run, `self_vars` gives the actions the item's result as `self`.
        """
        item = self._item
        happening = {f"{moment}_{event}": happens for event, happens in self.events.items()}
        if not happening:
            return
        for trigger in self._triggers:
            fires = triggers.fires(self._item.templar(), trigger, happening)
            if fires is False:  # in a plan it may be unknown
                continue
            for action in trigger.actions:
                variables = {**item.loop_state.overlay, **item.item_vars, **self_vars, triggers.FIRES: fires}
                action_result = await triggers.run_action(self._task_run, self._recorder, trigger, action, variables)
                self._merge_result(action_result, moment, action.label)
                if (action_result.failed or action_result.unreachable) and not action_result.ignored:
                    self._action_failed(trigger, action_result, action.label)

    def may_taint(self) -> bool:
        """Whether an action that runs after the item's events has `on_failure: taint`."""
        templar = self._item.templar()
        happening = {f"after_{event}": happens for event, happens in self.events.items()}
        for trigger in self._triggers:
            with suppress(AuthorError):  # `on_failure` may read what an action registers
                taints = triggers.on_failure(templar, trigger) == "taint"
                if taints and triggers.fires(templar, trigger, happening) is True:
                    return True
        return False

    def _merge_result(self, result: TaskResult, moment: str, name: str) -> None:
        """Merge the steps, variables and notifications of a finished action into the item, and report the action."""
        item = self._item
        state = item.loop_state
        if moment == "before":
            self._recorder.steps_before += steps_of(result)
        else:
            self._recorder.steps_after += steps_of(result)
        registered = result.register_vars or {}
        if result.register:
            registered = {result.register: outcome.without_internal_keys(result.result)}
        # The store carries variables to later tasks, and the overlay shows them to the rest of this one.
        state.store.merge(result.store)
        state.store.merge({"set_facts": {item.host: registered}})
        state.overlay.update(result.store.get("set_facts", {}).get(item.host, {}), **registered)
        self.notified += result.notify
        if not item.context.options.planning and not result.skipped:
            shown = ItemResult(host=item.host, task_id=item.task.id, result=result.result, label=f"{moment}: {name}")
            item.context.emit(replace(shown, private=result.private or item.outcome.private, action=result.action))

    def _action_failed(self, trigger: Trigger, result: TaskResult, name: str) -> None:
        """Raise StopError for a failed action, and taint the resource if its trigger says so.

        `on_failure: continue` prevents that, unless the host is halted or unreachable.
        """
        if result.halts or result.unreachable:
            self._item.outcome.halts = result.halts
            self._item.outcome.private |= result.private
            raise StopError(result.result["results"][-1] if result.looped else dict(result.result))
        consequence = triggers.on_failure(self._item.templar(), trigger)
        if consequence != "continue":
            self._recorder.tainted |= consequence == "taint"  # the next apply then replaces the resource
            detail = "" if result.private else f": {result.result.get('msg')}"
            raise StopError(outcome.failure(f"The action '{name}' failed{detail}"))
