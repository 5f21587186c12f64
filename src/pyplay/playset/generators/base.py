"""The context and helpers that all generators share."""

from __future__ import annotations

import re
from collections.abc import Callable, Mapping
from dataclasses import field
from typing import Any

from pyplay.base.dataclass import dataclass
from pyplay.base.source.shapes import is_list, is_map
from pyplay.playset.errors import PlaysetError
lazy from pyplay.language.inventory.model import Inventory
lazy from pyplay.playset.endpoints import Endpoint
lazy from pyplay.playset.git import Repositories
lazy from pyplay.playset.limits import Limits
lazy from pyplay.playset.templates import Templates

Parameters = dict[str, Any]


@dataclass(frozen=True)
class Context:
    """What a generator needs besides its own options.

    Attributes:
        playset: The playset's name.
        inventory: Loads the given inventory sources. If none are given, it loads the sources from the command line.
        endpoint: Creates the client for a server or program, from a generator's options.
        outer: Inside a `matrix`, the parameters from the earlier generators.
        left_out: Why an entry of a forge gave no parameter set, with the parameters that identify it. That is no
            evidence that the entry has gone, so its application stays as it is.
    """

    playset: str
    templates: Templates
    repositories: Repositories
    inventory: Callable[[tuple[str, ...]], Inventory]
    endpoint: Callable[[Mapping[str, Any]], Endpoint]
    outer: Parameters = field(default_factory=Parameters)
    left_out: list[tuple[str, Parameters]] = field(default_factory=list[tuple[str, Parameters]])

    def text(self, raw: Any) -> str:
        """Render the value of an option as one line of text, using the parameters in `outer`."""
        return self.templates.text(raw, self.outer)


def normalize(text: str, length: int = 253) -> str:
    """Convert `text` to a name of at most `length` lower-case letters, digits, dots and hyphens."""
    return re.sub(r"[^a-z0-9.-]", "-", text.lower())[:length].strip("-.")


def validate_sets(value: Any, source: str, limits: Limits) -> list[Parameters]:
    """Return `value` if it is a list of mappings and stays within `limits`.

    Otherwise raise PlaysetError. `source` says in the message where the value came from.
    """
    if not is_list(value) or not all(is_map(item) and all(isinstance(key, str) for key in item) for item in value):
        hint = "a parameter set must be a mapping with string keys"
        raise PlaysetError.of("playset-generator", f"{source} did not return a list of parameter sets", help=hint)
    limits.check(value, source)
    return value
