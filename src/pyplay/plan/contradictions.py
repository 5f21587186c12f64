"""Both sides of a contradiction: what was planned, and what was found."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from pyplay.resources.model import DIGESTS

if TYPE_CHECKING:
    from collections.abc import Sequence

    from pyplay.plan.model import Call
    from pyplay.resources.model import Resource


def both_sides(approved: Call, found: Sequence[Resource], *, settled: bool) -> list[str]:
    """Return a line for each way in which the resources that a host `found` differ from the `approved` ones."""
    planned, actual = ({each.id: each for each in side} for side in (approved.resources, found))
    lines: list[str] = []
    for key in planned | actual:
        if key not in planned or key not in actual:
            differences = ["not in the plan" if key in actual else "planned, but the task no longer leads to it"]
        else:
            differences = _differences(planned[key], actual[key], settled=settled)
        lines += [f"{key.kind} {key.identity}: {difference}" for difference in differences]
    expected, now = ("a change", "none or another") if approved.changed else ("no change", "a change")
    return lines or [f"{approved.module}: the plan has {expected}, the host needs {now}"]


def _differences(planned: Resource, actual: Resource, *, settled: bool) -> list[str]:
    lines: list[str] = []
    if settled and planned.change is not actual.change:
        lines.append(f"the planned change is '{planned.change}', the host needs '{actual.change}'")
    if settled and planned.before is not None and actual.before is not None:
        lines += [
            f"{name} has changed since the plan" if name in DIGESTS else f"{name} was {old} in the plan, is {new} now"
            for name, old, new in _pairs(planned.before, actual.before)
        ]
    if not lines and planned.after is not None and actual.after is not None:
        lines += [
            f"{name} would not become what was planned"
            if name in DIGESTS
            else f"{name} was to become {old}, would become {new}"
            for name, old, new in _pairs(planned.after, actual.after)
        ]
    return lines


def _pairs(planned: Any, actual: Any) -> list[tuple[str, Any, Any]]:
    return [(name, value, actual[name]) for name, value in planned.items() if name in actual and actual[name] != value]
