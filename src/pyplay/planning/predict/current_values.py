"""What a host's unknown variables hold for now, which is what a run with `--check` would see.

For example, the result of a `find` is unknown after a task that may add files. The probe has still returned a result.
It decides nothing in a plan, but a preview uses it to show what an undecided task would do as things stand.
"""

from __future__ import annotations

from contextlib import suppress
from typing import TYPE_CHECKING, Any

from pyplay.contract.outcome import without_internal_keys
from pyplay.diagnostics.errors import AuthorError
from pyplay.planning.model.steps import WHOLE_TASK
from pyplay.planning.predict.predicted_results import PREDICTED_RESULT_KEY
from pyplay.planning.record.conditions import truth_of
from pyplay.source.blocking import BlockingLookup, without_blocking
from pyplay.tasks.arguments import render_arguments
from pyplay.tasks.loops import evaluate_loop, has_loop
from pyplay.templating.unknowns.value import unknown_in

if TYPE_CHECKING:
    from collections.abc import Iterator, Mapping, Sequence

    from pyplay.source.shapes import Variables
    from pyplay.tasks.item_run import ItemRun
    from pyplay.templating.templar import Templar

CURRENT_RESULT_KEY = "_ansible_current"
"""The result key that holds the probe's answer, if later tasks see an unknown result in its place."""

SKIPPED_COMMAND: dict[str, Any] = {
    "changed": False, "failed": False, "skipped": True, "rc": 0,
    "stdout": "", "stdout_lines": [], "stderr": "", "stderr_lines": [],
}  # fmt: skip
"""What a command registers under `--check`."""


class CurrentValues:
    """The current values of one host's unknown variables."""

    def __init__(self) -> None:
        self._values: dict[str, Any] = {}
        self._skipped: dict[str, Any] = {}  # the results of tasks that check mode skips; only conditions see them

    def register(
        self, name: str, items: Sequence[tuple[Mapping[str, Any], Mapping[str, Any]]], *, looped: bool
    ) -> None:
        """Note the variable `name`, which registers `items`. Each item is a result and its loop variables."""
        self._values.pop(name, None)
        self._skipped.pop(name, None)
        unknown = [result for result, _ in items if PREDICTED_RESULT_KEY in result]
        if unknown and all(CURRENT_RESULT_KEY in result for result in unknown):
            results = [
                {**without_internal_keys(result.get(CURRENT_RESULT_KEY, result)), **own} for result, own in items
            ]
            changed = any(result.get("changed") for result in results)
            is_skipped = any(result[CURRENT_RESULT_KEY].get("skipped") for result in unknown)
            (self._skipped if is_skipped else self._values)[name] = (
                {"results": results, "changed": changed} if looped else results[0]
            )

    def set_facts(self, item: ItemRun, facts: Variables) -> None:
        """Note the variables `facts`, which the `set_fact` of `item` sets."""
        current: Mapping[str, Any] = {}
        if self._values and unknown_in(facts) is not None and not has_loop(item.task):
            current = next((args for _, args in self.arguments(item, 0)), current)
        for name in facts:
            self._values.pop(name, None)
            self._skipped.pop(name, None)
        self._values.update({name: current[name] for name in facts if name in current})

    def arguments(self, item: ItemRun, position: int) -> Iterator[tuple[Templar, dict[str, Any]]]:
        """Yield the templar and the arguments of the item at `position` of its loop, as things stand.

        For WHOLE_TASK, yield those of each item that would run. Nothing is yielded for an item that cannot be rendered,
        or only with a lookup that may have side effects.
        """
        with suppress(AuthorError, BlockingLookup):
            for templar in without_blocking(self._templars, item, position, repeatable=False):
                with suppress(AuthorError, BlockingLookup):
                    when = item.task.when if position == WHOLE_TASK else ()
                    if without_blocking(truth_of, templar, when, "when", repeatable=False) is not False:
                        names = item.context.names
                        yield templar, without_blocking(render_arguments, item.task, templar, names, repeatable=False)

    def runs_in_check_mode(self, item: ItemRun, templar: Templar) -> bool:
        """Whether the item's `when` is certain to be true under `--check`. `templar` comes from `arguments`."""
        templar = templar.with_vars(_still_unknown(self._skipped, templar))
        with suppress(AuthorError, BlockingLookup):
            return without_blocking(truth_of, templar, item.task.when, "when", repeatable=False) is True
        return False

    def _templars(self, item: ItemRun, position: int) -> list[Templar]:
        templar = item.templar()
        values = _still_unknown(self._values, templar)
        templar = templar.with_vars(values)
        if position != WHOLE_TASK and (not values or unknown_in(item.item_vars) is None):
            return [templar]
        loop = list(evaluate_loop(item.task, templar).variables()) if values else []
        return list(map(templar.with_vars, loop if position == WHOLE_TASK else loop[position : position + 1]))


def _still_unknown(values: Mapping[str, Any], templar: Templar) -> dict[str, Any]:
    """Return `values` without those that a known variable of higher precedence hides."""
    return {name: each for name, each in values.items() if unknown_in(templar.scope.get(name)) is not None}
