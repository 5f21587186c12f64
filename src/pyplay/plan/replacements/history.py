"""The resource changes of the tasks so far, for `replace_triggered_by`."""

from __future__ import annotations

from collections import defaultdict
from typing import TYPE_CHECKING, NamedTuple

from pyplay.plan.approvals import lasting
from pyplay.plan.model import WHOLE_TASK, Step, Verdict
from pyplay.resources.model import Change

if TYPE_CHECKING:
    from collections.abc import Iterable, Iterator

    from pyplay.plan.replacements.model import Watch


class Event(NamedTuple):
    """A change that one step makes, or may make if it is not `sure`. None matches any key, or any attribute."""

    key: str | None
    change: Change
    attributes: frozenset[str] | None
    sure: bool
    scope: str
    observed: tuple[str, ...] = ()  # all attributes of a resource that exists


class History:
    """The events of each host, by task."""

    def __init__(self) -> None:
        self._events: defaultdict[str, dict[str, list[Event]]] = defaultdict(dict)

    def add(self, host: str, steps: Iterable[Step]) -> None:
        """Record the planned or applied `steps` of a task."""
        for step in steps:
            if step.verdict is not Verdict.NONE or not step.settled or step.replacement:
                self._events[host].setdefault(step.address, []).extend(_events_of(host, step))

    def events(self, host: str, watch: Watch) -> list[Event]:
        """Return the events that `watch` is about."""
        return [
            event
            for event in self._events[host].get(watch.address, ())
            if (not watch.key or event.key in (None, watch.key))
            and (not watch.attribute or event.attributes is None or watch.attribute in event.attributes)
        ]

    def has_fired(self, host: str, watches: Iterable[Watch], *, exact: bool = True) -> bool:
        """Whether an apply changed one of `watches`. Unless `exact`, looped includes may have other keys by now."""
        if not exact:
            pairs = ((watch, address) for watch in watches for address in self._events[host])
            watches = [each._replace(address=other) for each, other in pairs if lasting(other) == lasting(each.address)]
        return any(self.events(host, watch) for watch in watches)


def _events_of(host: str, step: Step) -> Iterator[Event]:
    key, scope = None if step.item == WHOLE_TASK else step.key, step.scope or host
    if step.verdict in (Verdict.UNDECIDED, Verdict.CONTINGENT):
        yield Event(key, Change.UPDATE, None, sure=False, scope=scope)
    elif step.replacement is not None and step.replacement.forced:
        yield Event(key, Change.REPLACE, frozenset(), step.replacement.sure, scope)
    for resource in step.managed:
        before, after = resource.before or {}, resource.after or {}
        event = Event(key, resource.change, None, sure=False, scope=resource.endpoint or scope)
        event = event._replace(observed=(*before, *after, *resource.unknown) if before else ())
        if not step.settled:
            yield event
        elif resource.changes:
            differing = frozenset(name for name in after or before if before.get(name) != after.get(name))
            yield event._replace(attributes=differing, sure=True)
            if resource.unknown:
                yield event._replace(attributes=frozenset(resource.unknown))
