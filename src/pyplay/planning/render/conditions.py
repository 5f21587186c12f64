"""Find the conditions that several undecided steps in a row share, as the tasks of a block with `when` do.

The text of a plan says such a condition once, above them. The input and the output are steps of the plan's document.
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
    """Yield `steps` in stretches, each after the condition that they share, or "". They keep only their others.

    If all steps of a stretch are expected to run, they get the key `is_said_to_run`.
    """
    for condition, adjacent in groupby(steps, lambda step: _parts(step)[0]):
        stretch = list(adjacent)
        if not condition or len(stretch) < _MANY:
            yield "", stretch
        else:
            said = {"is_said_to_run": all(step.get("expected") == "runs" for step in stretch)}
            yield condition, [{**step, **said, "condition": _joined(_parts(step)[1:])} for step in stretch]


def _parts(step: JsonObject) -> list[str]:
    """Return the conditions of `step`, the outermost first. A document has several as `(a) and (b)`."""
    if step["verdict"] != "undecided" or step.get("private"):  # hidden conditions only look alike
        return [""]
    text: str = step.get("condition", "")
    parts: list[str] = []
    depth = start = 0
    for position, character in enumerate(text):
        depth += {"(": 1, ")": -1}.get(character, 0)
        if depth == 0 and position >= start:
            is_whole_part = character == ")" and text[start] == "("
            if not is_whole_part or text[position + 1 : position + 1 + len(_AND)] not in (_AND, ""):
                return [text]
            parts.append(text[start + 1 : position])
            start = position + 1 + len(_AND)
    return parts if parts and depth == 0 else [text]


def _joined(parts: list[str]) -> str:
    return parts[0] if len(parts) == 1 else _AND.join(f"({part})" for part in parts)
