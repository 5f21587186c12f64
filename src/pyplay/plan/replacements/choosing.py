"""Choosing what the steps of one host remove when they replace something."""

from __future__ import annotations

from typing import TYPE_CHECKING

from pyplay.plan.model import Step, Verdict
from pyplay.plan.replacements.renewals import Renewals
from pyplay.plan.replacements.successors import Successors
from pyplay.plan.reports import key_of
from pyplay.startup.dataclass import replace

if TYPE_CHECKING:
    from collections.abc import Iterator, Sequence

    from pyplay.ledger.model import Key
    from pyplay.plan.replacements.grounds import ReplacementInputs
    from pyplay.plan.replacements.model import Replacement
    from pyplay.resources.model import Change


def with_chosen(
    grounds: ReplacementInputs, host: str, steps: Sequence[Step], taken: dict[Key, Change]
) -> Iterator[Step]:
    """Yield `steps` with their replacements, and add what they remove to `taken`. Nothing is probed yet."""
    successors, renewals = Successors(grounds, host, steps, taken), Renewals(grounds, host, steps, taken)
    for number, step in enumerate(steps):
        chosen = step.replacement
        if step.verdict in (Verdict.NONE, Verdict.CHANGE) and step.managed:
            scope = key_of(host, step, step.managed[0]).scope
            chosen = chosen and renewals.replacement(number, scope, chosen)
            if chosen is None or not chosen.removes_first:
                chosen = _joined(chosen, successors.replacement(number, scope))
        if chosen is not None:
            taken.update(dict.fromkeys((each.key for each in chosen.removals), chosen.change))
        yield step if chosen is None else replace(step, replacement=chosen)


def _joined(forced: Replacement | None, successor: Replacement | None) -> Replacement | None:
    """Return the replacement of a step that may be applied again while an older resource still exists."""
    if forced is None or successor is None:
        return forced or successor
    return replace(forced, removals=successor.removals, notes=(*forced.notes, *successor.notes))
