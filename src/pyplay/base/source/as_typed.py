"""Keep versions, revisions and names as the user typed them: YAML reads `1.10` as 1.1, and `0123` as 83."""

from collections.abc import Callable
from typing import Any

from pyplay.base.source.shapes import is_list, is_map

Keys = tuple[str, ...]
"""The keys of the mappings that lead to a value, outermost first. Lists add nothing."""
TextRule = Callable[[Keys, Any, str], bool]
"""Given the keys, the value as YAML reads it and the typed text, says whether to use the text."""

_REQUIREMENT_KEYS = frozenset({
    "version", "versions", "name", "namespace", "role", "roles", "src", "source", "include", "dependencies",
    "requires_ansible",
})  # fmt: skip


def in_requirements(keys: Keys, _value: object, _text: str) -> bool:
    """The `TextRule` for requirements files, and for the metadata of roles and collections."""
    return not keys or keys[-1] in _REQUIREMENT_KEYS or keys[-2:-1] == ("dependencies",)


def restore_text(document: Any, typed: Any, rule: TextRule) -> Any:
    """Return `document` with the text from `typed` wherever `rule` asks for it. Containers are changed in place.

    `typed` is the same document, loaded with all numbers, dates and booleans as text.
    """
    seen: set[tuple[int, Keys]] = set()  # aliases can lead to one container millions of times

    def restore(value: Any, text: Any, keys: Keys) -> Any:
        if is_map(value) or is_list(value):
            if (id(value), keys[-3:]) in seen:
                return value
            seen.add((id(value), keys[-3:]))
        if is_map(value) and is_map(text) and len(value) == len(text):
            for key, member_text in zip(value, text.values(), strict=True):
                value[key] = restore(value[key], member_text, (*keys, str(key)))
        elif is_list(value) and is_list(text):
            value[:] = [restore(item, item_text, keys) for item, item_text in zip(value, text, strict=True)]
        elif isinstance(text, str) and not isinstance(value, str) and rule(keys, value, text):
            return text
        return value

    return restore(document, typed, ())
