"""Recognise a loop over the characters of a text that was meant to be a list, such as `users=[a,b]` in INI."""

from typing import Any, cast

from pyplay.base.diagnostics.model import Diagnostic, Origin, Severity
from pyplay.language.templating.lazy import RAW_LIST


def are_characters_of_list(items: object) -> bool:
    """Whether `items` is a text in square brackets, or what `| list` makes of one."""
    if isinstance(items, str):
        text = str.strip(items)
        return text.startswith("[") and text.endswith("]")
    if not isinstance(items, list):
        return False
    members = cast("list[Any]", items)
    first = next(RAW_LIST.__iter__(members), None)  # as it is stored, so that nothing is rendered or noted as read
    if not isinstance(first, str) or first != "[":
        return False
    if not all(isinstance(member, str) and len(member) == 1 for member in members):
        return False
    text = "".join(members)
    return are_characters_of_list(text) and any(map(str.isalnum, text))  # a list of punctuation is meant


def characters_warning(origin: Origin | None) -> Diagnostic:
    """Return the warning about such a loop. It leaves out the text, which may be secret."""
    message = "a loop runs over the characters of a text that looks like a list"
    hint = "define the value as a list, or convert it with `| from_yaml`"
    return Diagnostic("loop-over-text", message, origin, help=hint, severity=Severity.WARNING)
