"""What the choice of replacements reads from the ledger and the playbook. `replacing` collects it for a plan."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence

from pyplay.base.dataclass import dataclass
lazy from pyplay.ledger.model import Key, LedgerEntry
lazy from pyplay.state.plan.model.removals import Removal
lazy from pyplay.state.removal.common.dispositions import Rules


@dataclass(frozen=True, slots=True, kw_only=True)
class ReplacementInputs:
    """What replacements depend on in the ledger and the playbook.

    Attributes:
        stack: The stack that is being planned.
        entries: Returns the ledger's entries for a scope.
        orphans: By scope, the removals of the resources that no task manages any more.
        rules: Returns the undo rule of a resource.
        may_replace: Returns whether the task at an address has an `id` or lifecycle rules. Only such a task replaces
            its old resource when it names a new one.
        is_named: Returns whether an address ends with an id or a unique name, so that editing the playbook cannot
            make it refer to a different task.
        loops: Returns whether the task at an address has a loop.
    """

    stack: str
    entries: Callable[[str], Mapping[Key, LedgerEntry]]
    orphans: Mapping[str, Sequence[Removal]]
    rules: Rules
    may_replace: Callable[[str], bool]
    is_named: Callable[[str], bool]
    loops: Callable[[str], bool]
