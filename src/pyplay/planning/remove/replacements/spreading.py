"""Propagate `create_before_destroy` from a task to the tasks that it depends on.

With this rule, the old resource is removed last. It needs its dependencies until then, so they must be removed last,
too.

Say that a server has the rule, and both it and its network are replaced. The old server lives until the end of the
apply, so the old network must, too.
"""

from __future__ import annotations

from collections import defaultdict
from typing import TYPE_CHECKING

from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.errors import AuthorError
from pyplay.ledger.resources.model import Change, ResourceId
from pyplay.planning.model.replacements import CREATE_FIRST, SPREAD_FROM
from pyplay.planning.remove.order import needs_of

if TYPE_CHECKING:
    from collections.abc import Callable, Iterable, Sequence

    from pyplay.planning.model.steps import Step


class ReplacementError(AuthorError):
    """The rules of a plan's tasks require an impossible order."""

    exit_code = 1  # the same as for a failed plan


def spread(steps: Sequence[Step], needed_tasks: Callable[[str], Iterable[str]]) -> list[Step]:
    """Return the steps of one host with the rule propagated. Raises ReplacementError if rules conflict.

    Given a task's address, `needed_tasks` returns the addresses of the tasks that it names or whose results it reads.
    """
    needs = _needs(steps, needed_tasks)
    # A breadth-first search from the steps that have the rule. The chain that leads to a step is kept for errors.
    pending: list[tuple[int, tuple[Step, ...]]] = [
        (number, (step,)) for number, step in enumerate(steps) if step.lifecycle.get(CREATE_FIRST)
    ]
    visited = {number for number, _ in pending}
    result = list(steps)
    while pending:
        number, chain = pending.pop(0)
        step = steps[number]
        _check_chain(chain)
        inherits_rule = len(chain) > 1
        if inherits_rule and step.managed:
            result[number] = replace(step, lifecycle={**step.lifecycle, CREATE_FIRST: True, SPREAD_FROM: chain[0].name})
        for needed in sorted(needs(number) - visited):
            visited.add(needed)
            pending.append((needed, (*chain, steps[needed])))
    return result


def _needs(steps: Sequence[Step], needed_tasks: Callable[[str], Iterable[str]]) -> Callable[[int], set[int]]:
    """Return a function that maps a step's position to the positions of the earlier steps that it depends on."""
    by_task: defaultdict[str, list[int]] = defaultdict(list)
    by_resource: defaultdict[tuple[str, ResourceId], list[int]] = defaultdict(list)  # with its server or machine
    for number, step in enumerate(steps):
        by_task[step.address].append(number)
        for resource in step.managed:
            by_resource[resource.endpoint or step.scope, resource.id].append(number)

    def needs(number: int) -> set[int]:
        step = steps[number]
        needed_resources = {
            (resource.endpoint or step.scope, need)
            for resource in step.managed
            for need in needs_of(resource.id, resource.needs)
        }
        positions = {position for resource in needed_resources for position in by_resource[resource]}
        positions |= {position for task in needed_tasks(step.address) for position in by_task[task]}
        return {position for position in positions if position < number}

    return needs


def _check_chain(chain: Sequence[Step]) -> None:
    """Raise ReplacementError if the last step in `chain` cannot follow `create_before_destroy`.

    The first step has the rule, and each step depends on the next.
    """
    first, last = chain[0], chain[-1]
    needs = ", which needs ".join(f"'{step.name}' ({step.place})" for step in chain[1:])
    start = f"'{first.name}' ({first.place}) has {CREATE_FIRST}"
    if needs:
        start += f" and needs {needs}"
    if last.lifecycle.get(CREATE_FIRST) is False:
        hint = f"remove `{CREATE_FIRST}: false`: the old resource's dependencies cannot be removed before it"
        raise ReplacementError.of("create-before-destroy", f"{start}, which turns it off", help=hint)
    if any(resource.change is Change.REPLACE for resource in last.managed):
        hint = f"set the rule on '{last.name}' itself, so that its module receives it" if needs else "remove the rule"
        message = f"{start}, but {last.action} would remove the old resource first"
        raise ReplacementError.of("create-before-destroy", message, help=hint)
