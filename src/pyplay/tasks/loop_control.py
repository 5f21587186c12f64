"""Apply `loop_control` to an item that has ended: the loop variables in its result, its label, and `break_when`."""

from typing import Any

from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.source.shapes import Result, ResultView, Variables
from pyplay.language.playbook.model import Task
from pyplay.language.templating.omit import OMIT
from pyplay.language.templating.scope import Stage
from pyplay.tasks.contract.values import explain
from pyplay.tasks.keywords import first_false
from pyplay.tasks.projections import TASK
from pyplay.transport.shipping.sanitizer import NOTICE_KEYS, normalize_notices
lazy from pyplay.language.templating.templar import Templar
lazy from pyplay.tasks.context import TaskContext
lazy from pyplay.tasks.item_outcome import ItemOutcome
lazy from pyplay.tasks.loops import Loop
lazy from pyplay.tasks.parts import Conditions
lazy from pyplay.tasks.result_keys import may_return

_LOOP_OVERRIDES = frozenset({"msg", "rc"})
"""Result keys that a loop variable of the same name replaces. Source: observed with ansible-core 2.21."""

_LOOP_RESERVED = frozenset({"item", "ansible_loop", "ansible_loop_var", "ansible_index_var"})
"""Loop variables that a result cannot replace: later tasks trust `item.item` to come from the playbook."""


class LoopControl:
    """The `loop_control` of one task on one host. `overlay` is that of the `LoopState`, which the items update."""

    def __init__(self, context: TaskContext, task: Task, loop: Loop, base: Templar, overlay: Variables) -> None:
        self._context, self._task, self._loop, self._base, self._overlay = context, task, loop, base, overlay
        self._earlier = dict(overlay)  # as it was before the current item

    def with_item(self, result: ResultView, item_vars: Variables) -> Result:
        """Return an item's result with the loop's variables added.

        If a loop variable has the name of a result key, the result's value is kept only if `_is_result_key` says so.
        """
        loop = self._loop
        if self._task.may_hide:
            return {**result, "ansible_loop_var": loop.loop_var}
        hidden = [] if loop.extended else ["ansible_loop"]
        if item_vars[loop.loop_var] is None and not self._context.settings.gives_old_values:  # as since 2.19
            hidden.append(loop.loop_var)
        result_keys = result.keys() - _LOOP_OVERRIDES
        shown = {name: value for name, value in item_vars.items() if name not in hidden and name not in result_keys}
        restored = {
            name: item_vars[name] for name in item_vars if name in result_keys and not self._is_result_key(name)
        }
        loop_var = loop.loop_var
        marker = (
            {"_ansible_item_asked": True}
            if loop_var in result_keys and restored.get(loop_var, result[loop_var]) == result[loop_var]
            else {}
        )
        merged = {**result, **shown, **restored, **marker}
        if not shown.keys().isdisjoint(NOTICE_KEYS):
            normalize_notices(merged)
        return merged

    def _is_result_key(self, name: str) -> bool:
        """Whether the result key `name` takes precedence over a loop variable of that name."""
        if name in _LOOP_RESERVED:
            return False
        return may_return(self._task, name, self._context.names)

    async def label(self, ended: ItemOutcome, item_vars: Variables, register: str | None, position: int) -> Any:
        """Return the item's rendered label, or None to show the item itself.

        A label can read the item's own result. It cannot read the item's own facts, only those of earlier items.
        A block that cannot know whether its items are hidden shows their numbers instead.
        """
        item = f"#{position + 1}" if self._task.may_hide else item_vars[self._loop.loop_var]
        control = self._task.loop_control
        if control is None or control.label is None:
            return None if ended.result.get(item_vars["ansible_loop_var"]) is item else item
        overlay = self._overlay
        registered = {name: overlay[name] for name in (register, TASK) if name and name in overlay}
        sees_connection = not (self._context.settings.gives_old_values or ended.include or ended.result.get("skipped"))
        stage = Stage.ACTION if sees_connection else Stage.UNCONNECTED
        templar = self._base.at(stage, ended.delegate).with_vars({**self._earlier, **registered, **item_vars})
        self._earlier.update(overlay)
        try:
            label = await self._context.evaluator.run(templar.resolve, control.label)
        except AuthorError as error:
            reason = "the reason may quote the item, and so is hidden" if self._task.may_hide else explain(error)
            warning = f"the loop's label cannot be rendered: {reason}"
            ended.result["warnings"] = [*(ended.result.get("warnings") or ()), warning]
            return item
        return item if label is OMIT else label

    async def should_break(self, ended: ItemOutcome, item_vars: Variables, conditions: Conditions) -> bool:
        """Whether `break_when` ends the loop after this item."""
        control = self._task.loop_control
        if control is None or not control.break_when:
            return False
        evaluate = self._context.evaluator.run
        templar = self._base.at(Stage.ACTION, ended.delegate).with_vars({**self._overlay, **item_vars})
        if await evaluate(conditions.defers_break, templar, control.break_when):
            return False
        try:
            false_condition = await evaluate(first_false, templar, control.break_when, "break_when")
        except AuthorError as error:
            ended.fail_condition("break_when", explain(error))
            return True
        ended.result["break_when_result"] = false_condition is None
        return false_condition is None
