"""Compare what a task reads during an apply with what it read in the plan, and keep both.

An apply gathers facts and runs `stat` again, because a plan does not freeze the host. If a result differs, its
variables keep both values, and `deviation_check` checks whether that changes a later task. If so, `changed_reads` tells
the user which read was the cause.

A volatile value, such as the time of day, always differs. A file that contains one could never match its plan. So
arguments still get the plan's value, and only conditions get the new one. The exception is a playbook that reads the
time after a possible change, as when it measures a duration. Its apply uses its own time instead
(`Reread.after_work`). A `Reread` thus holds a result three times:

             ansible_date_time.time   ansible_hostname
    planned  10:00:00                 old               what the plan has read
    fresh    10:05:00                 new               what was just read; conditions get this
    stored   10:00:00                 new               what the variables are set to; arguments get this
"""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator, Mapping
from typing import Any

from pyplay.base.dataclass import dataclass, replace
from pyplay.base.source.shapes import Result, ResultView, is_list, is_map
from pyplay.language.playbook.action_table import traits_of
from pyplay.language.playbook.model import Task
from pyplay.language.variables.versions import ABSENT, Versions
from pyplay.state.apply.worker.changed_reads import ChangedRead, differences_of, differing_paths, identity_of
from pyplay.state.plan.model.steps import Step, Verdict
from pyplay.state.plan.model.values import Pending
from pyplay.state.plan.snapshot.observations import prints_time
from pyplay.tasks.contract.outcome import without_internal_keys

_SPACE = r"(size_available|(block|inode)_(available|used))"
_VOLATILE = re.compile(
    r"start|end|delta|elapsed|date|stat\.atime|files\[\d+\]\.atime|ansible_facts\.(ansible_)?("
    r"date_time|uptime_seconds|loadavg|memfree_mb|swapfree_mb|memory_mb\.\w+\.(free|used|cached)"
    rf"|(mounts\[\d+\]|aggregate_mounts\[\d+\]|mount_points\..*)\.{_SPACE}"
    r"|env\.(SSH_(AUTH_SOCK|CLIENT|CONNECTION|TTY)|SUDO_COMMAND|XDG_SESSION_ID|OLDPWD|SHLVL|_)"
    r"|(facter|ohai)_((system_)?uptime\w*|idletime\w*|ohai_time|memory\w*|load_averages))"
)
"""Matches the paths of the volatile values in a result."""

_BOOKKEEPING = re.compile(
    r"_ansible_.*|discovered_.*|.*exception|.*_when_result|attempts|deprecations|diff|invocation|warnings"
)
"""Matches the keys of a result that say how the task ran, and not what it found."""


def reads_clock(result: Mapping[str, Any]) -> bool:
    """Whether `result` is that of a command which only prints the time, which may be the same a second later."""
    command = result.get("cmd")
    return prints_time(" ".join(map(str, command)) if is_list(command) else str(command))


def completed(planned: Mapping[str, Any], now: Mapping[str, Any]) -> dict[str, Any]:
    """Return the `planned` result, with the values from `now` for all that the plan did not know or did not read."""
    result: dict[str, Any] = {}
    for key, value in planned.items():
        if _BOOKKEEPING.fullmatch(key):
            continue
        if not isinstance(value, Pending):
            result[key] = value
        elif key in now:  # the plan has only a placeholder
            result[key] = now[key]
    result |= {key: value for key, value in now.items() if _BOOKKEEPING.fullmatch(key)}
    facts = now.get("ansible_facts")
    if is_map(facts) or "ansible_facts" in result:
        result["ansible_facts"] = completed(result.get("ansible_facts") or {}, facts if is_map(facts) else {})
        if not result["ansible_facts"] and facts is None:
            del result["ansible_facts"]
    return result


def with_planned_volatile_values(planned: Any, now: Any, path: str = "") -> Any:
    """Return the result `now`, with the values of `planned` in place of its volatile ones."""
    if planned == now:
        return now
    if _VOLATILE.fullmatch(path):
        return planned
    if is_map(planned) and is_map(now):
        return {
            key: with_planned_volatile_values(planned[key], value, _join(path, key)) if key in planned else value
            for key, value in now.items()
        }
    if is_list(planned) and is_list(now):
        by_identity = {identity_of(element): element for element in planned if identity_of(element)}
        elements: list[Any] = []
        for index, element in enumerate(now):
            planned_element = by_identity.get(identity_of(element), element)  # a new one stays as it is
            elements.append(with_planned_volatile_values(planned_element, element, f"{path}[{index}]"))
        return elements
    return now


def repeats(planned: Mapping[str, Any], now: Mapping[str, Any]) -> bool:
    """Whether an action's answer `now` has all that its `planned` one had, apart from volatile values."""
    expected = completed(planned, now)
    actual = {key: now.get(key) for key in expected}
    return not differing_paths(expected, with_planned_volatile_values(expected, actual))


def _join(path: str, key: str) -> str:
    return f"{path}.{key}" if path else key


@dataclass(frozen=True, slots=True)
class Reread:
    """A result that differs from the plan's. See the table above. `read` says which task it is from."""

    stored: dict[str, Any]
    fresh: dict[str, Any]
    planned: dict[str, Any]
    read: ChangedRead
    mask: Callable[[str], str]
    volatile_facts: frozenset[str] = frozenset()  # those that have changed by themselves since the plan

    def after_work(self) -> Reread:
        """Return a copy in which arguments get the new volatile values, too.

        This is for facts in an apply that uses its own time instead of the plan's. `volatile_facts` notes the facts
        that differ only in such values, so that they do not stop the host.
        """
        planned, stored = _facts_in(self.planned), _facts_in(self.stored)
        volatile_facts = frozenset(name for name in stored if stored[name] == planned.get(name))
        return replace(self, stored=self.fresh, volatile_facts=volatile_facts)

    def of_result(self, variable: str) -> ChangedRead:
        """Describe how the result differs, which is registered as `variable`."""
        return self._changed(variable, self.planned, self.stored, self.fresh)

    def of_facts(self) -> Iterator[Versions]:
        """Yield the three values of each fact that differs."""
        planned_facts = _facts_in(self.planned)
        stored_facts = _facts_in(self.stored)
        fresh_facts = _facts_in(self.fresh)
        for name in {**planned_facts, **fresh_facts}:
            planned = planned_facts.get(name, ABSENT)
            stored = stored_facts.get(name, ABSENT)
            fresh = fresh_facts.get(name, ABSENT)
            if planned != fresh:
                read = self._changed(name, planned, stored, fresh)
                if name in self.volatile_facts:
                    read = read._replace(is_caused_by_playbook=True)
                yield Versions("facts", name, stored=stored, fresh=fresh, planned=planned, reads=(read,))

    def _changed(self, variable: str, planned: Any, stored: Any, fresh: Any) -> ChangedRead:
        return self.read._replace(variable=variable, differences=differences_of(planned, stored, fresh, self.mask))

    def replacing(self, registered: ResultView, result: ResultView) -> dict[str, Any]:
        """Return `registered` with the keys of `result` instead of those of `stored`. Its loop variables stay."""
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
    if step.answer is not None:  # a read, whose whole result the plan has
        planned = completed(step.answer, fresh) | {"failed": step.verdict is Verdict.FAILURE}
        if task.changed_when:
            planned["changed"] = fresh["changed"]
        # It is not known which values of a third-party module are volatile.
        stored = fresh if traits.is_third_party else with_planned_volatile_values(planned, fresh)
    elif step.result is not None:  # from check mode, so only the keys that both results have are compared
        common = completed({key: value for key, value in step.result.items() if key in fresh}, fresh)
        planned = fresh | common | {"changed": fresh["changed"], "failed": fresh["failed"]}
        stored = fresh
    else:
        return None
    if planned == fresh:
        return None
    read = ChangedRead(
        task=str.__str__(task.label),
        host=str.__str__(host),
        variable="",
        differences=(),
        is_builtin=not traits.is_third_party,
        is_hidden=private or task.diff is False,
        only_reads=step.answer is not None,
    )
    return Reread(stored, fresh, planned, read, mask)


def registered_versions(name: str, stored: dict[str, Any], rereads: Mapping[int, Reread], *, looped: bool) -> Versions:
    """Return the three values of the registered variable `name`. `rereads` has the items that differ, by position."""
    if not looped:
        reread = rereads[0]
        fresh = reread.replacing(stored, reread.fresh)
        planned = reread.replacing(stored, reread.planned)
        return Versions("set_facts", name, stored, fresh=fresh, planned=planned, reads=(reread.of_result(name),))

    def loop_result(result_of: Callable[[Reread], Mapping[str, Any]]) -> Result:
        items = list(stored["results"])
        for position, item in enumerate(items):
            if position in rereads:
                items[position] = rereads[position].replacing(item, result_of(rereads[position]))
        changed = any(item.get("changed") for item in items)
        failed = any(item.get("failed") for item in items)
        return stored | {"results": items, "changed": changed, "failed": failed}

    reads = tuple(each.of_result(f"{name}.results[{position}]") for position, each in rereads.items())
    fresh = loop_result(lambda each: each.fresh)
    planned = loop_result(lambda each: each.planned)
    return Versions("set_facts", name, stored, fresh=fresh, planned=planned, reads=reads)
