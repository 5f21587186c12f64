"""Determine whether an unquoted YAML scalar is null, a boolean, a number, a date or a string, and convert it.

This uses the tables of PyYAML's SafeLoader (YAML 1.1), so that a value means the same as it does in Ansible.
"""

from typing import Any

import yaml

_TABLE: dict[Any, list[tuple[str, Any]]] = yaml.SafeLoader.yaml_implicit_resolvers
_PREFIX = "tag:yaml.org,2002:"
TEXT_TAGS = frozenset({_PREFIX + "str", _PREFIX + "value"})
MERGE_TAG = _PREFIX + "merge"
FIRST_CHARACTERS = frozenset(first for first, rules in _TABLE.items() if rules)
"""The characters that a non-string scalar can start with, plus "" for the empty scalar, which is null."""
COMMON: dict[str, str] = dict.fromkeys(("true", "false", "yes", "no"), _PREFIX + "bool")
"""The tags of the most common words. Looking them up here avoids compiling PyYAML's regular expressions."""


def tag_of(text: str) -> str | None:
    """Return the YAML tag of the unquoted scalar `text`, or None if it is a string."""
    if text in COMMON:
        return COMMON[text]
    for tag, pattern in _TABLE.get(text[:1], ()):
        if pattern.match(text):
            return None if tag in TEXT_TAGS else tag
    return None


class ScalarReader:
    """Converts non-string scalars to Python values, and caches the results."""

    def __init__(self) -> None:
        self._constructor = yaml.constructor.SafeConstructor()
        self._cache: dict[tuple[str, str], Any] = {}

    def value(self, tag: str, text: str) -> Any:
        """Return the value of the scalar `text` with the full tag `tag`.

        Raises ValueError if `text` is not valid for that tag.
        """
        key = (tag, text)
        if key not in self._cache:
            self._cache[key] = self._construct(tag, text)
        return self._cache[key]

    def _construct(self, tag: str, text: str) -> Any:
        make = yaml.SafeLoader.yaml_constructors.get(tag)
        if make is None:
            raise ValueError(f"{tag} is not a scalar tag")
        try:
            return make(self._constructor, yaml.ScalarNode(tag, text))
        except (KeyError, IndexError, AttributeError, yaml.YAMLError) as error:
            raise ValueError(f"{text!r} is not a valid {tag.removeprefix(_PREFIX)}") from error
