"""Find the conditions that several undecided steps in a row share, as the tasks of a block with `when` do.

The text of a plan says such a condition once, above them: `the next 3 entries run only when: check.rc == 0`. The input
and the output are steps of the plan's document.
"""

from __future__ import annotations

from itertools import groupby
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from collections.abc import Iterable, Iterator

    from pyplay.base.source.shapes import JsonObject

_MANY = 3
_AND = " and "


def by_shared_condition(steps: Iterable[JsonObject]) -> Iterator[tuple[str, list[JsonObject]]]:
    """Split `steps` into consecutive groups, and yield `(shared condition, steps)` for each. The condition may be "".

    A shared condition is taken out of each step's own. The step's key `is_said_to_run` then tells whether the line
    above the group says that they are all expected to run.
    """
    for condition, adjacent in groupby(steps, lambda step: _conditions_of(step)[0]):
        group = list(adjacent)
        if not condition or len(group) < _MANY:
            yield "", group
            continue
        all_run = all(step.get("expected") == "runs" for step in group)
        shortened: list[JsonObject] = []
        for step in group:
            other_conditions = _joined(_conditions_of(step)[1:])
            shortened.append({**step, "is_said_to_run": all_run, "condition": other_conditions})
        yield condition, shortened


def _conditions_of(step: JsonObject) -> list[str]:
    """Return the conditions of `step`, the outermost first. A document has several as `(a) and (b)`."""
    if step["verdict"] != "undecided" or step.get("private"):  # hidden conditions only look alike
        return [""]
    text: str = step.get("condition", "")
    conditions: list[str] = []
    depth = 0  # of parentheses
    start = 0  # where the current condition begins
    for position, character in enumerate(text):
        if character == "(":
            depth += 1
        elif character == ")":
            depth -= 1
        if depth == 0 and position >= start:
            # Any other form than `(…) and (…)`, such as `(a) or (b)`, is a single condition.
            is_in_parentheses = character == ")" and text[start] == "("
            following = text[position + 1 : position + 1 + len(_AND)]
            if not is_in_parentheses or following not in (_AND, ""):
                return [text]
            conditions.append(text[start + 1 : position])
            start = position + 1 + len(_AND)
    return conditions if conditions and depth == 0 else [text]


def _joined(conditions: list[str]) -> str:
    return conditions[0] if len(conditions) == 1 else _AND.join(f"({each})" for each in conditions)
