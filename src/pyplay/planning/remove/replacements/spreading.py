"""Propagate `create_before_destroy` from a task to the tasks that it depends on.

With this rule, the old resource is removed last. It needs its dependencies until then, so they must be removed last,
too.

Say that a server has the rule, and both it and its network are replaced. The old server lives until the end of the
apply, so the old network must, too.
"""

from __future__ import annotations

from collections import defaultdict
from typing import TYPE_CHECKING

from pyplay.diagnostics.errors import AuthorError
from pyplay.ledger.resources.model import Change, ResourceId
from pyplay.planning.model.replacements import CREATE_FIRST, SPREAD_FROM
from pyplay.planning.model.steps import Step
from pyplay.planning.remove.order import needs_of
from pyplay.startup.dataclass import replace

if TYPE_CHECKING:
    from collections.abc import Callable, Iterable, Sequence


class ReplacementError(AuthorError):
    """The rules of a plan's tasks require an impossible order."""

    exit_code = 1  # the same as for a failed plan


def spread(steps: Sequence[Step], needed_tasks: Callable[[str], Iterable[str]]) -> list[Step]:
    """Return the steps of one host with the rule propagated. Raises ReplacementError if rules conflict.

    Given a task's address, `needed_tasks` returns the addresses of the tasks that it names or whose results it reads.
    """
    needs = _needs(steps, needed_tasks)
    # A breadth-first search from the steps that have the rule. The chain that leads to a step is kept for errors.
    chains = {number: (step,) for number, step in enumerate(steps) if step.lifecycle.get(CREATE_FIRST)}
    result, pending = list(steps), list[tuple[int, tuple[Step, ...]]](chains.items())
    seen = set(chains)
    while pending:
        number, chain = pending.pop(0)
        step = steps[number]
        _check_chain(chain)
        if len(chain) > 1 and step.managed:
            result[number] = replace(step, lifecycle={**step.lifecycle, CREATE_FIRST: True, SPREAD_FROM: chain[0].name})
        pending += [(item, (*chain, steps[item])) for item in sorted(needs(number) - seen)]
        seen.update(item for item, _ in pending)
    return result


def _needs(steps: Sequence[Step], needed_tasks: Callable[[str], Iterable[str]]) -> Callable[[int], set[int]]:
    """Return a function that maps a step's position to the positions of its dependencies."""
    positions: defaultdict[str | tuple[str, ResourceId], list[int]] = defaultdict(list)
    for number, step in enumerate(steps):
        for name in (step.address, *((item.endpoint or step.scope, item.id) for item in step.managed)):
            positions[name].append(number)

    def needs(number: int) -> set[int]:
        step = steps[number]
        used = {(item.endpoint or step.scope, need) for item in step.managed for need in needs_of(item.id, item.needs)}
        return {item for name in (*used, *needed_tasks(step.address)) for item in positions[name] if item < number}

    return needs


def _check_chain(chain: Sequence[Step]) -> None:
    """Raise ReplacementError if the last step in `chain` cannot follow `create_before_destroy`.

    The first step has the rule, and each step depends on the next.
    """
    first, last = chain[0], chain[-1]
    needs = ", which needs ".join(f"'{step.name}' ({step.place})" for step in chain[1:])
    start = f"'{first.name}' ({first.place}) has {CREATE_FIRST}{needs and ' and needs '}{needs}"
    if last.lifecycle.get(CREATE_FIRST) is False:
        hint = f"remove `{CREATE_FIRST}: false`: the old resource's dependencies cannot be removed before it"
        raise ReplacementError.of("create-before-destroy", f"{start}, which turns it off", help=hint)
    if any(item.change is Change.REPLACE for item in last.managed):
        hint = f"set the rule on '{last.name}' itself, so that its module receives it" if needs else "remove the rule"
        message = f"{start}, but {last.action} would remove the old resource first"
        raise ReplacementError.of("create-before-destroy", message, help=hint)
