"""Choose, for each step of one host, which old resources are removed to make way for its new ones.

A step may recreate its resource under the same name, as with `--replace` (see `forced`). Or it may name another
resource than before, as when `dest: /srv/v1` becomes `dest: /srv/v2` (see `successors`).
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from pyplay.base.dataclass import replace
from pyplay.planning.model.reports import key_of
from pyplay.planning.model.steps import Step, Verdict
from pyplay.planning.remove.replacements.forced import ForcedReplacements
from pyplay.planning.remove.replacements.successors import Successors

if TYPE_CHECKING:
    from collections.abc import Iterator, Sequence

    from pyplay.ledger.model import Key
    from pyplay.ledger.resources.model import Change
    from pyplay.planning.model.replacements import Replacement
    from pyplay.planning.remove.replacements.inputs import ReplacementInputs


def choose_replacements(
    inputs: ReplacementInputs, host: str, steps: Sequence[Step], chosen_removals: dict[Key, Change]
) -> Iterator[Step]:
    """Yield `steps` with their `replacement` filled in. The removals have not been checked on the host yet.

    `chosen_removals` collects the resources to be removed, so that no two steps remove the same one.
    """
    successors = Successors(inputs, host, steps, chosen_removals)
    forced = ForcedReplacements(inputs, host, steps, chosen_removals)
    for number, step in enumerate(steps):
        chosen = step.replacement
        if step.verdict in (Verdict.NONE, Verdict.CHANGE) and step.managed:
            scope = key_of(host, step, step.managed[0]).scope
            if chosen is not None:  # the step has asked for a forced replacement
                chosen = forced.replacement(number, scope, chosen)
            if chosen is None or not chosen.removes_first:
                chosen = _combine(chosen, successors.replacement(number, scope))
        if chosen is not None:
            chosen_removals.update(dict.fromkeys((removal.key for removal in chosen.removals), chosen.change))
        yield step if chosen is None else replace(step, replacement=chosen)


def _combine(forced: Replacement | None, successor: Replacement | None) -> Replacement | None:
    """Combine a step's forced replacement with the replacement of its earlier, differently named resource."""
    if forced is None or successor is None:
        return forced or successor
    notes = (*forced.notes, *successor.notes)
    return replace(
        successor, reapplied=forced.resources, forced=True, sure=forced.sure, watches=forced.watches, notes=notes
    )
