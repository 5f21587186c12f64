"""Which facts a call may return, and which of them may override a user's variables.

The host writes the result, so it could add any fact. For a built-in module, `playbook.action_table` lists the real
ones. For any other module, its code and the task are the only evidence that the controller has.
"""

from __future__ import annotations

import re
from typing import TYPE_CHECKING

from pyplay.playbook.action_table import ANY_FACTS, NO_FACTS, FactNames
from pyplay.startup.dataclass import dataclass

if TYPE_CHECKING:
    from collections.abc import Container, Iterable

    from pyplay.shipping.build import BuiltModule


@dataclass(frozen=True, slots=True)
class FactRule:
    """The facts that are `allowed`, and those of them that are `expected`; the others never override a variable."""

    allowed: FactNames = NO_FACTS
    expected: Container[str] = ANY_FACTS


def third_party_rule(module: BuiltModule, written: object, rendered: object) -> FactRule:
    """Return the rule for a call of `module`, given the task's arguments before and after rendering."""
    helpers = [part.source for part in module.parts if b"ansible_facts" in part.source]
    code = b"\n".join([module.main.source, *helpers]).decode("latin-1")
    if "facts" not in f"{module.name} {code} {rendered}".lower():
        return FactRule()
    return FactRule(ANY_FACTS, frozenset((*_keys_in(code), *re.findall(r"\w+", str(written)))))


def _keys_in(code: str) -> Iterable[str]:
    """Return the words that end a quoted text, or stand before `=` or `:`."""
    return re.findall(r"""\b(\w+)(?:\\?["']| ?[=:])""", code)
