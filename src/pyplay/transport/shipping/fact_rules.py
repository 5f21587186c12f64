"""Decide which facts a module call may return, and which of those may override a user's variables.

A compromised host could put any fact into a result. For each built-in module, `language.playbook.action_table` lists
the facts that it really returns. For third-party modules there is no such list, so the rule is guessed from the
module's code and the task's arguments.
"""

from __future__ import annotations

import re
from collections.abc import Container, Iterable

from pyplay.base.dataclass import dataclass
from pyplay.language.playbook.action_table import ANY_FACTS, NO_FACTS, FactNames
lazy from pyplay.transport.shipping.build import BuiltModule


@dataclass(frozen=True, slots=True)
class FactRule:
    """The facts that a call may return.

    A fact whose name is not in `allowed` is dropped. A fact whose name is in `allowed` but not in `expected` is kept,
    but never overrides a variable.
    """

    allowed: FactNames = NO_FACTS
    expected: Container[str] = ANY_FACTS


def third_party_rule(module: BuiltModule, raw_args: object, rendered_args: object) -> FactRule:
    """Return the rule for a call of a third-party module.

    `raw_args` are the task's arguments as the user wrote them, and `rendered_args` are the same after templating.

    Facts are allowed only if the word "facts" occurs in the module's name, code or rendered arguments. A fact is then
    expected if its name looks like a dictionary key in the code, or is a word in `raw_args`.
    """
    helpers = [part.source for part in module.parts if b"ansible_facts" in part.source]
    code = b"\n".join([module.main.source, *helpers]).decode("latin-1")
    if "facts" not in f"{module.name} {code} {rendered_args}".lower():
        return FactRule()
    return FactRule(ANY_FACTS, named_facts(code, raw_args))


def named_facts(code: str, raw_args: object) -> frozenset[str]:
    """Return the names of the facts that are expected from a module or plugin with this `code` and these arguments."""
    return frozenset((*_keys_in(code), *re.findall(r"\w+", str(raw_args))))


def _keys_in(code: str) -> Iterable[str]:
    """Return the words in `code` that could be dictionary keys: those followed by a quote, `=` or `:`."""
    return re.findall(r"""\b(\w+)(?:\\?["']| ?[=:])""", code)
