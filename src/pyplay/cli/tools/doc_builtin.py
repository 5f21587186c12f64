"""Descriptions of the actions, callbacks, connections and other plugins that are built in."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from pyplay.actions.registry import ACTIONS
from pyplay.cli.tools.doc_text import DocEntry
from pyplay.connection.engines.registry import ENGINES
from pyplay.connection.kinds import BECOME_METHODS, KINDS
from pyplay.engine.strategy.registry import STRATEGIES
from pyplay.report.names import ADDITIONAL_REPORTERS, STDOUT_REPORTERS
from pyplay.source.config.plugin_settings import PLUGIN_OPTIONS

if TYPE_CHECKING:
    from collections.abc import Collection, Mapping

_BUILT_IN: Mapping[str, tuple[Collection[str], str]] = {
    "action": (ACTIONS, "pyplay doc {name}"),
    "become": (BECOME_METHODS, "docs/connections.md"),
    "cache": (("jsonfile", "memory"), "docs/coming-from-ansible.md"),
    "callback": (STDOUT_REPORTERS | ADDITIONAL_REPORTERS, "docs/output.md"),
    "connection": ({*KINDS.values(), *(engine.name for engine in ENGINES.values())}, "docs/connections.md"),
    "strategy": (STRATEGIES, "docs/engine.md"),
    "vars": (("host_group_vars",), "docs/variables-and-templates.md"),
}


def builtin_entries(kind: str) -> dict[str, DocEntry]:
    """Return the descriptions of the built-in plugins of `kind` by name.

    Their options come from the table of settings.
    """
    names, page = _BUILT_IN.get(kind, ((), ""))
    return {
        name: DocEntry(name, kind, f"Built in; see {page.format(name=name)}", options=_options(kind, name))
        for name in sorted(names)
    }


def _options(kind: str, name: str) -> dict[str, dict[str, Any]]:
    rows = {option.name: option.rows[0] for option in PLUGIN_OPTIONS if (option.type, option.plugin) == (kind, name)}
    return {
        key: {"type": row.kind.value, "doc": row.doc + (f" No effect: {row.no_effect}." if row.no_effect else "")}
        for key, row in rows.items()
    }
