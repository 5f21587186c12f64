"""Send a list or mapping that a loop builds up as its additions.

Every item of `set_fact: names={{ names + [item] }}` has the whole list in its result. The members are shared in the
worker (see `templating.accumulation`), and this module keeps them shared in the controller.
"""

from __future__ import annotations

import operator
from itertools import islice
from typing import TYPE_CHECKING, Any

from pyplay.contract.messages import ItemResult, TaskResult
from pyplay.source.shapes import is_list, is_map
from pyplay.startup.dataclass import replace

if TYPE_CHECKING:
    from collections.abc import Callable

    from pyplay.source.shapes import ResultView

_MIN_MEMBERS = 32  # smaller values are sent whole
_FACTS = "ansible_facts"


class _Increment:
    """Unpickles as `join(earlier, added)`. The pickle already holds `earlier`, so it is only referred to."""

    __slots__ = ("_call",)

    def __init__(self, join: Callable[[Any, Any], Any], earlier: Any, added: Any) -> None:
        self._call = join, (earlier, added)

    def __reduce__(self) -> tuple[Any, ...]:
        return self._call


def with_increments(messages: list[Any]) -> list[Any]:
    """Return messages that unpickle to `messages`, if they are pickled together and in order."""
    latest: dict[tuple[str, str], tuple[Any, Any]] = {}  # by host and name: a fact's value, and what is pickled for it

    def packed(host: str, result: Any) -> Any:
        facts = result.get(_FACTS) if is_map(result) else None
        if not is_map(facts):
            return result
        packed_facts = dict(facts)
        for name, value in facts.items():
            if type(value) in (list, dict) and len(value) >= _MIN_MEMBERS:
                packed_facts[name] = _after(*latest[host, name], value) if (host, name) in latest else value
                latest[host, name] = value, packed_facts[name]
        return {**result, _FACTS: packed_facts} if latest else result

    def packed_message(message: Any) -> Any:
        if type(message) is ItemResult and _FACTS in message.result:
            return replace(message, result=packed(message.host, message.result))
        if type(message) is TaskResult and message.looped and is_list(items := message.result.get("results")):
            result: ResultView = {**message.result, "results": [packed(message.host, item) for item in items]}
            return replace(message, result=result)
        return message

    return [packed_message(message) for message in messages]


def _after(earlier: Any, packed_earlier: Any, value: Any) -> Any:
    """Return an increment if `value` starts with the very members of `earlier`, and otherwise `value`."""
    count = len(earlier)
    if type(earlier) is not type(value) or count > len(value) or not all(map(operator.is_, earlier, value)):
        return value
    if type(earlier) is list:
        return _Increment(operator.add, packed_earlier, value[count:])
    if all(map(operator.is_, earlier.values(), value.values())):
        return _Increment(dict[Any, Any].__or__, packed_earlier, dict(islice(value.items(), count, None)))
    return value
