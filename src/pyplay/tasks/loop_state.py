"""What the items of a loop leave for those after them: results, facts and lost connections."""

from __future__ import annotations

from dataclasses import field
from functools import partial
from typing import Any

from pyplay.base.dataclass import dataclass
from pyplay.base.diagnostics.errors import HostUnreachable
from pyplay.base.source.shapes import Result
from pyplay.language.playbook.model import Task
from pyplay.tasks.contract import outcome
from pyplay.tasks.facts import FactStore, facts_as_variables, overruled_facts
from pyplay.tasks.keywords import flag
from pyplay.tasks.projections import TASK, projections, task_variable
lazy from pyplay.language.templating.unknowns.value import Unknown
lazy from pyplay.tasks.actions.base import ActionCall
lazy from pyplay.tasks.context import TaskContext


@dataclass(slots=True)
class LoopState:
    """The state that the items of one task on one host pass on to later items."""

    overlay: dict[str, Any] = field(default_factory=dict[str, Any])
    store: FactStore = field(default_factory=FactStore)
    # by host, the error of an earlier item that could not reach that host
    lost: dict[str, HostUnreachable] = field(default_factory=dict[str, HostUnreachable])
    # the results of earlier items; kept only if the task reads `_task`
    item_results: list[dict[str, Any]] | None = None

    def keep_results(self) -> list[dict[str, Any]]:
        """Start keeping the results of items for `_task`, and return the list to append them to."""
        self.item_results = []
        return self.item_results

    def expose(self, task: Task, register: str | None, result: Result, predicted: Unknown | None) -> None:
        """Let templates read `result` as `register` and in `_task`. They see `predicted` in its place, if given."""
        overlay = self.overlay
        if register:
            overlay[register] = outcome.without_internal_keys(result) if predicted is None else predicted
        elif TASK in overlay:  # until there is a result, these names have their values from before the task
            overlay.update(projections(task))
        if TASK in overlay and predicted is not None:
            overlay[TASK] = predicted.derived(members={"result": predicted})
        elif TASK in overlay:
            earlier = self.item_results
            overlay[TASK] = task_variable(result, None if earlier is None else [*earlier, result])

    async def take_facts(self, context: TaskContext, call: ActionCall, result: Result, unexpected: set[str]) -> str:
        """Store the facts in `result`, and make them visible to later loop items. Return the host that gets them.

        `unexpected` names the facts that are mentioned neither in the module's code nor in the task.
        """
        task, store = call.task, self.store
        evaluate = context.evaluator.run
        delegated = call.delegate and await evaluate(flag, call.templar, task.delegate_facts, "delegate_facts")
        store.merge(call.store)
        owner = call.delegate if call.delegate and delegated else call.host
        facts = store.take(result, task, owner)
        if facts and (unexpected := unexpected & facts.keys()):
            store.mark_unexpected(unexpected, owner)
        if facts and not delegated:  # as in ansible-core, even if the delegate is the host itself
            injects = context.settings.inject_facts_as_vars
            host_templar = partial(context.variables.templar, call.host, context.plays[task.play_id], task)
            variables = facts_as_variables(facts, task, call.templar, lambda: host_templar().scope, injects=injects)
            for name in overruled_facts(unexpected, host_templar().scope, result) if unexpected and injects else ():
                variables.pop(name, None)
            self.overlay.update(variables)
        return owner
