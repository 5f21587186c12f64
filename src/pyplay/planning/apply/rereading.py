"""Turn a read that an apply has repeated into the versions of the variables that it sets.

`planning.apply.rereads` explains volatile and pinned values, and `variables.versions` the versions.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from pyplay.contract.outcome import without_internal_keys
from pyplay.planning.apply.rereads import ChangedRead, completed, differences_of, pinned
from pyplay.planning.model.steps import Verdict
from pyplay.playbook.action_table import traits_of
from pyplay.source.shapes import is_map
from pyplay.startup.dataclass import dataclass
from pyplay.variables.versions import ABSENT, Versions

if TYPE_CHECKING:
    from collections.abc import Callable, Iterator, Mapping

    from pyplay.planning.model.steps import Step
    from pyplay.playbook.model import Task
    from pyplay.source.shapes import Result, ResultView


@dataclass(frozen=True, slots=True)
class Reread:
    """The result of one task or loop item in each view. `read` says which task it was."""

    stored: dict[str, Any]
    fresh: dict[str, Any]
    planned: dict[str, Any]
    read: ChangedRead
    mask: Callable[[str], str]

    def of_result(self, variable: str) -> ChangedRead:
        """Describe how the result differs, which is registered as `variable`."""
        return self._changed(variable, self.planned, self.stored, self.fresh)

    def of_facts(self) -> Iterator[Versions]:
        """Yield the versions of the facts that differ."""
        stored, fresh, planned = (_facts_in(result) for result in (self.stored, self.fresh, self.planned))
        for name in {**planned, **fresh}:
            old, kept, new = (facts.get(name, ABSENT) for facts in (planned, stored, fresh))
            if old != new:
                yield Versions("facts", name, kept, new, old, (self._changed(name, old, kept, new),))

    def _changed(self, variable: str, planned: Any, stored: Any, fresh: Any) -> ChangedRead:
        return self.read._replace(variable=variable, differences=differences_of(planned, stored, fresh, self.mask))

    def replacing(self, registered: Mapping[str, Any], result: ResultView) -> dict[str, Any]:
        """Return `registered`, which may also hold loop variables, with `result` in place of the stored result."""
        others = {key: value for key, value in registered.items() if key not in self.stored}
        return without_internal_keys({**result, **others})


def _facts_in(result: ResultView) -> Mapping[str, Any]:
    facts = result.get("ansible_facts")
    return facts if is_map(facts) else {}


def reread_of(
    task: Task, host: str, step: Step, fresh: dict[str, Any], *, private: bool, mask: Callable[[str], str]
) -> Reread | None:
    """Compare the result `fresh` with the one in the planned `step`. Return None if there is no difference."""
    traits = traits_of(task.resolved_action)
    if step.answer is not None:
        planned = completed(step.answer, fresh) | {"failed": step.verdict is Verdict.FAILURE}
        if task.changed_when:
            planned["changed"] = fresh["changed"]
        stored = pinned(planned, fresh) if traits.name else fresh
    elif step.result is not None:
        common = completed({key: value for key, value in step.result.items() if key in fresh}, fresh)
        planned, stored = fresh | common | {key: fresh[key] for key in ("changed", "failed")}, fresh
    else:
        return None
    if planned == fresh:
        return None
    read = ChangedRead(
        task=str.__str__(task.label),
        host=str.__str__(host),
        variable="",
        differences=(),
        is_command=step.answer is not None and traits.text == "command",
        is_builtin=bool(traits.name),
        is_hidden=private or task.diff is False,
        only_reads=step.answer is not None,
    )
    return Reread(stored, fresh, planned, read, mask)


def registered_versions(name: str, stored: dict[str, Any], rereads: Mapping[int, Reread], *, looped: bool) -> Versions:
    """Return the versions of the registered variable `name`. `rereads` holds the items that differ, by position."""
    if not looped:
        only = rereads[0]
        fresh, planned = only.replacing(stored, only.fresh), only.replacing(stored, only.planned)
        return Versions("set_facts", name, stored, fresh, planned, (only.of_result(name),))

    def loop_result(result_of: Callable[[Reread], Mapping[str, Any]]) -> Result:
        items = [
            rereads[position].replacing(item, result_of(rereads[position])) if position in rereads else item
            for position, item in enumerate(stored["results"])
        ]
        return (
            stored | {"results": items} | {key: any(item.get(key) for item in items) for key in ("changed", "failed")}
        )

    reads = tuple(each.of_result(f"{name}.results[{position}]") for position, each in rereads.items())
    fresh, planned = loop_result(lambda each: each.fresh), loop_result(lambda each: each.planned)
    return Versions("set_facts", name, stored, fresh, planned, reads)
