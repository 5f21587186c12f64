"""Remember which resources each task has changed, to decide whether a `replace_triggered_by` fires.

With `replace_triggered_by: [Write config]`, a task's resource is replaced whenever that earlier task changes something.
A `Watch` is one item of that list: a task, and perhaps one of its loop items or attributes. A plan may only know that
the task may change something, so events say whether they are sure. The apply keeps a history of its own, and checks the
rule again.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Iterator
from functools import partial
from typing import NamedTuple

from pyplay.language.playbook.addresses import stable_address
from pyplay.ledger.resources.model import Change
from pyplay.state.plan.model.steps import WHOLE_TASK, Step, Verdict
lazy from pyplay.state.plan.model.replacements import Watch


class ChangeEvent(NamedTuple):
    """A change that one step makes or may make.

    Attributes:
        key: The loop item, or None if it could be any item.
        change: The kind of change.
        attributes: The attributes that change, or None if any could.
        sure: Whether the change is certain.
        scope: Where the resource is.
        observed: All attributes of the resource, if it exists. The rule may name only these.
    """

    key: str | None
    change: Change
    attributes: frozenset[str] | None
    sure: bool
    scope: str
    observed: tuple[str, ...] = ()

    def matches(self, watch: Watch) -> bool:
        """Whether the event may concern the loop item and the attribute of `watch`, as far as it names them."""
        matches_item = not watch.key or self.key in (None, watch.key)
        matches_attribute = not watch.attribute or self.attributes is None or watch.attribute in self.attributes
        return matches_item and matches_attribute


class TriggerHistory:
    """The events of each host, by the task's address."""

    def __init__(self) -> None:
        self._events: defaultdict[str, dict[str, list[ChangeEvent]]] = defaultdict(dict)

    def add(self, host: str, steps: Iterable[Step]) -> None:
        """Record the planned or applied `steps` of a task. There is one for each loop item."""
        for step in steps:
            is_surely_unchanged = step.verdict is Verdict.NONE and step.settled and not step.replacement
            if not is_surely_unchanged:
                self._events[host].setdefault(step.address, []).extend(_events_of(host, step))

    def events(self, host: str, watch: Watch) -> list[ChangeEvent]:
        """Return the events of `host` that match `watch`."""
        return [event for event in self._events[host].get(watch.address, ()) if event.matches(watch)]

    def has_fired(self, host: str, watches: Iterable[Watch], *, exact: bool = True) -> bool:
        """Whether an event of `host` matches one of `watches`.

        If `exact` is false, addresses are compared without the loop keys of includes, which may differ from the plan's.
        """
        if not exact:
            watches = [
                watch._replace(address=address)
                for watch in watches
                for address in self._events[host]
                if stable_address(address) == stable_address(watch.address)
            ]
        return any(self.events(host, watch) for watch in watches)


def _events_of(host: str, step: Step) -> Iterator[ChangeEvent]:
    """Yield what `step` changes. If its prediction may not hold, any attribute may change."""
    key = None if step.item == WHOLE_TASK else step.key
    scope = step.scope or host
    if step.is_uncertain:
        yield ChangeEvent(key, Change.UPDATE, attributes=None, sure=False, scope=scope)
    elif step.replacement is not None and step.replacement.forced:  # it is recreated, whatever its attributes
        yield ChangeEvent(key, Change.REPLACE, attributes=frozenset(), sure=step.replacement.sure, scope=scope)
    for resource in step.managed:
        before = resource.before or {}
        after = resource.after or {}
        observed = (*before, *after, *resource.unknown) if before else ()
        event = partial(ChangeEvent, key, resource.change, scope=resource.endpoint or scope, observed=observed)
        if not step.settled:
            yield event(attributes=None, sure=False)
        elif resource.changes:
            changed = frozenset(name for name in after or before if before.get(name) != after.get(name))
            yield event(attributes=changed, sure=True)
            if resource.unknown:  # the attributes whose new values are known only after the apply
                yield event(attributes=frozenset(resource.unknown), sure=False)
