"""The inputs for deciding replacements."""

from __future__ import annotations

from typing import TYPE_CHECKING

from pyplay.startup.dataclass import dataclass

if TYPE_CHECKING:
    from collections.abc import Callable, Mapping, Sequence

    from pyplay.ledger.model import Entry, Key
    from pyplay.plan.removals.fates import Rules
    from pyplay.plan.removals.model import Removal


@dataclass(frozen=True, slots=True, kw_only=True)
class ReplacementInputs:
    """The parts of the ledger and the playbook that replacements depend on.

    Attributes:
        stack: The stack that is planned.
        entries: Returns the entries of a scope.
        orphans: By scope, what becomes of the resources whose claims end.
        rules: Returns the undo rule of a resource.
        asks: Whether the task at an address has an `id` or lifecycle rules; only those have successors.
        is_named: Whether an address cannot pass to another task: it ends with an id, or a name that is unique.
        loops: Whether the task at an address has a loop.
    """

    stack: str
    entries: Callable[[str], Mapping[Key, Entry]]
    orphans: Mapping[str, Sequence[Removal]]
    rules: Rules
    asks: Callable[[str], bool]
    is_named: Callable[[str], bool]
    loops: Callable[[str], bool]
