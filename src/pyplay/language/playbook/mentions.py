"""Find the variables that a condition or a template names, for messages before the run.

This reads only the text, and follows no variable to its definition. What must be certain is decided when a task runs.
"""

from __future__ import annotations

import re
from typing import TYPE_CHECKING, Any

from pyplay.base.source.shapes import is_list, is_map
from pyplay.base.source.text import may_be_evaluated

if TYPE_CHECKING:
    from collections.abc import Iterable

_CODE = re.compile(r"\{\{.*?\}\}|\{%.*?%\}", re.DOTALL)
_STRING = re.compile(r"""'[^']*'|"[^"]*\"""")
# A name after a dot, a bar or `is` is an attribute, a filter or a test. One before `=` is an argument.
_NAME = re.compile(r"(?P<before>\.|\|\s*|\bis\s+(?:not\s+)?)?\b(?P<name>[A-Za-z_]\w*)(?P<after>\s*=(?!=))?")


def names_in_conditions(conditions: Iterable[Any]) -> set[str]:
    """Return the variables that the bare expressions `conditions` name."""
    return {name for condition in conditions if may_be_evaluated(condition) for name in _names_in_code(condition)}


def names_in_templates(value: Any) -> set[str]:
    """Return the variables that the templates in `value` name, at any depth."""
    if may_be_evaluated(value):
        return {name for code in _CODE.findall(value) for name in _names_in_code(code)}
    if is_map(value):
        return names_in_templates(list(value.values()))
    if is_list(value):
        return {name for member in value for name in names_in_templates(member)}
    return set()


def _names_in_code(code: str) -> set[str]:
    matches = _NAME.finditer(_STRING.sub("''", code))
    return {match["name"] for match in matches if not (match["before"] or match["after"])}
