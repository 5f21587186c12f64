"""Decide which facts a module call may return, and which of those may override a user's variables.

A compromised host could put any fact into a result. For built-in modules, `playbook.action_table` lists the facts that
they really return. For third-party modules there is no such list, so the rule is guessed from the module's code and the
task's arguments.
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
    """The facts that a call may return.

    Facts that are not `allowed` are dropped. Facts that are allowed but not `expected` are kept, but never override a
    variable.
    """

    allowed: FactNames = NO_FACTS
    expected: Container[str] = ANY_FACTS


def third_party_rule(module: BuiltModule, written: object, rendered: object) -> FactRule:
    """Return the rule for a call of `module`, given the task's arguments as `written` and as `rendered`.

    No facts are allowed unless the word "facts" occurs in the module's name, code or arguments. If it does, a fact is
    expected if its name looks like a key in the code, or is a word in the written arguments.
    """
    helpers = [part.source for part in module.parts if b"ansible_facts" in part.source]
    code = b"\n".join([module.main.source, *helpers]).decode("latin-1")
    if "facts" not in f"{module.name} {code} {rendered}".lower():
        return FactRule()
    return FactRule(ANY_FACTS, frozenset((*_keys_in(code), *re.findall(r"\w+", str(written)))))


def _keys_in(code: str) -> Iterable[str]:
    """Return the words in `code` that could be dictionary keys: those followed by a quote, `=` or `:`."""
    return re.findall(r"""\b(\w+)(?:\\?["']| ?[=:])""", code)
