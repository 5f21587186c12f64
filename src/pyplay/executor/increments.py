"""Send a list or mapping that a loop builds up as its additions.

Every item of `set_fact: names={{ names + [item] }}` has the whole list in its result. The members are shared in the
worker (see `language.templating.accumulation`), and this module keeps them shared in the controller.

A pickle holds each object once, and may hold a call that makes an object. So the second item's list is pickled as
"the first item's list, plus these members". The controller unpickles ordinary lists, and needs no code for this.
"""

from __future__ import annotations

import operator
from itertools import islice
from typing import TYPE_CHECKING, Any, NamedTuple

from pyplay.base.dataclass import replace
from pyplay.base.source.shapes import is_list, is_map
from pyplay.tasks.contract.messages import ItemResult, TaskResult

if TYPE_CHECKING:
    from pyplay.base.source.shapes import ResultView

_MIN_MEMBERS = 32  # smaller values are sent whole
_FACTS = "ansible_facts"


class _Increment:
    """Stands in a pickle for the list or dict `earlier` with the members `added`."""

    __slots__ = ("added", "earlier")

    def __init__(self, earlier: Any, added: list[Any] | dict[Any, Any]) -> None:
        self.earlier, self.added = earlier, added

    def __reduce__(self) -> tuple[Any, ...]:
        join = operator.add if isinstance(self.added, list) else dict[Any, Any].__or__
        return join, (self.earlier, self.added)


class _Sent(NamedTuple):
    """The `value` of a fact, and what is `pickled` for it: the value itself, or an increment."""

    value: Any
    pickled: Any


def with_increments(messages: list[Any]) -> list[Any]:
    """Return messages that unpickle to `messages`, if they are pickled together and in order."""
    return list(map(_Packer().message, messages))


class _Packer:
    """Puts increments in place of the growing facts in the messages of one pickle."""

    def __init__(self) -> None:
        self._latest: dict[tuple[str, str], _Sent] = {}  # by host and name

    def message(self, message: Any) -> Any:
        if type(message) is ItemResult and _FACTS in message.result:
            return replace(message, result=self._result(message.host, message.result))
        if type(message) is TaskResult and message.looped and is_list(items := message.result.get("results")):
            result: ResultView = {**message.result, "results": [self._result(message.host, item) for item in items]}
            return replace(message, result=result)
        return message

    def _result(self, host: str, result: Any) -> Any:
        facts = result.get(_FACTS) if is_map(result) else None
        if not is_map(facts):
            return result
        packed = {name: self._fact(host, name, value) for name, value in facts.items()}
        return {**result, _FACTS: packed} if self._latest else result

    def _fact(self, host: str, name: str, value: Any) -> Any:
        if type(value) not in (list, dict) or len(value) < _MIN_MEMBERS:
            return value
        pickled, earlier = value, self._latest.get((host, name))
        if earlier and (added := _added(earlier.value, value)) is not None:
            pickled = _Increment(earlier.pickled, added)
        self._latest[host, name] = _Sent(value, pickled)
        return pickled


def _added(earlier: Any, value: Any) -> list[Any] | dict[Any, Any] | None:
    """Return the rest of `value` if that starts with the very members of `earlier`, and otherwise None."""
    count = len(earlier)
    if type(earlier) is not type(value) or count > len(value) or not all(map(operator.is_, earlier, value)):
        return None
    if type(earlier) is list:
        return value[count:]
    if all(map(operator.is_, earlier.values(), value.values())):
        return dict(islice(value.items(), count, None))
    return None
