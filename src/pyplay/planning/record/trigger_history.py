"""Remember which resources each task has changed, to decide whether a `replace_triggered_by` fires.

With `replace_triggered_by: [Write config]`, a task's resource is replaced whenever that earlier task changes something.
Each entry of the list is a *watch*. A plan may only know that the task *may* change something, so events say whether
they are sure. The apply keeps a history of its own, and checks the watches again.
"""

from __future__ import annotations

from collections import defaultdict
from typing import TYPE_CHECKING, NamedTuple

from pyplay.ledger.resources.model import Change
from pyplay.planning.model.steps import WHOLE_TASK, Step, Verdict
from pyplay.playbook.addresses import stable_address

if TYPE_CHECKING:
    from collections.abc import Iterable, Iterator

    from pyplay.planning.model.replacements import Watch


class ChangeEvent(NamedTuple):
    """A change that one step makes or may make.

    Attributes:
        key: The loop item, or None if it could be any item.
        attributes: The attributes that change, or None if any could.
        sure: Whether the change is certain.
    """

    key: str | None
    change: Change
    attributes: frozenset[str] | None
    sure: bool
    scope: str
    observed: tuple[str, ...] = ()  # all attributes of a resource that exists


class TriggerHistory:
    """The events of each host, by task."""

    def __init__(self) -> None:
        self._events: defaultdict[str, dict[str, list[ChangeEvent]]] = defaultdict(dict)

    def add(self, host: str, steps: Iterable[Step]) -> None:
        """Record the planned or applied `steps` of a task."""
        for step in steps:
            if step.verdict is not Verdict.NONE or not step.settled or step.replacement:
                self._events[host].setdefault(step.address, []).extend(_events_of(host, step))

    def events(self, host: str, watch: Watch) -> list[ChangeEvent]:
        """Return the events of `host` that match `watch`."""
        return [
            event
            for event in self._events[host].get(watch.address, ())
            if (not watch.key or event.key in (None, watch.key))
            and (not watch.attribute or event.attributes is None or watch.attribute in event.attributes)
        ]

    def has_fired(self, host: str, watches: Iterable[Watch], *, exact: bool = True) -> bool:
        """Whether an event of `host` matches one of `watches`.

        If `exact` is false, addresses are compared without the loop keys of includes, which may differ from the plan's.
        """
        if not exact:
            pairs = ((watch, address) for watch in watches for address in self._events[host])
            watches = [
                watch._replace(address=other)
                for watch, other in pairs
                if stable_address(other) == stable_address(watch.address)
            ]
        return any(self.events(host, watch) for watch in watches)


def _events_of(host: str, step: Step) -> Iterator[ChangeEvent]:
    """Yield what `step` changes. If its prediction may not hold, any attribute may change."""
    key, scope = None if step.item == WHOLE_TASK else step.key, step.scope or host
    if step.is_uncertain:
        yield ChangeEvent(key, Change.UPDATE, None, sure=False, scope=scope)
    elif step.replacement is not None and step.replacement.forced:
        yield ChangeEvent(key, Change.REPLACE, frozenset(), step.replacement.sure, scope)
    for resource in step.managed:
        before, after = resource.before or {}, resource.after or {}
        event = ChangeEvent(key, resource.change, None, sure=False, scope=resource.endpoint or scope)
        event = event._replace(observed=(*before, *after, *resource.unknown) if before else ())
        if not step.settled:
            yield event
        elif resource.changes:
            changed = frozenset(name for name in after or before if before.get(name) != after.get(name))
            yield event._replace(attributes=changed, sure=True)
            if resource.unknown:
                yield event._replace(attributes=frozenset(resource.unknown))
