"""The interface of inventory source parsers, and their context."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import field
from typing import Any, Protocol

from pyplay.base.dataclass import dataclass
lazy from pyplay.base.config.settings import Settings
lazy from pyplay.base.diagnostics.model import Diagnostic
lazy from pyplay.base.source.shapes import Variables
lazy from pyplay.base.source.vault import VaultSecrets
lazy from pyplay.language.inventory.fragment import Fragment
lazy from pyplay.language.inventory.model import Inventory

Render = Callable[[Any, Mapping[str, Any]], Any]
"""A function that renders a template with the given variables and returns a native value. Raises AuthorError."""


@dataclass(frozen=True, slots=True)
class ParseContext:
    """Everything that a parser needs besides the source itself.

    Attributes:
        inventory: The inventory built from earlier sources. Parsers must not change it.
        find_plugin: Returns the parser of an inventory plugin that is not in `PARSERS`, given its name.
        fresh: Whether to bypass the caches of inventory plugins.
        cached_facts: Returns the facts of a host that are in the fact cache.
        texts: The text of each file read so far, and whether the file was encrypted. Several parsers may try the
            same source, and a pipe can be read only once.
        documents: The parsed YAML of each file read so far.
    """

    inventory: Inventory
    settings: Settings
    on_warning: Callable[[Diagnostic], None]
    vault: VaultSecrets | None = None
    render: Render = field(default=lambda value, _variables: value)
    extra_vars: Variables = field(default_factory=dict[str, Any])
    find_plugin: Callable[[str], SourceParser | None] = field(default=lambda _name: None)
    fresh: bool = False
    cached_facts: Callable[[str], Mapping[str, Any]] = field(default=lambda _host: {})
    texts: dict[str, tuple[str, bool]] = field(default_factory=dict[str, tuple[str, bool]])
    documents: dict[str, Any] = field(default_factory=dict[str, Any])


class SourceParser(Protocol):
    """The parser for one kind of inventory source, such as INI files or scripts."""

    def accepts(self, source: str, context: ParseContext, /) -> bool:
        """Whether this parser may be able to read `source`. This is a quick test that does not parse the source.

        Raises AuthorError if the test itself fails.
        """
        ...

    def parse(self, source: str, context: ParseContext, /) -> Fragment:
        """Parse `source`. Raises InventoryError or PlaybookError (both are AuthorErrors) if it cannot be read."""
        ...
