"""Descriptions of the modules, keywords and plugins that are built in."""

from collections.abc import Collection, Mapping
from functools import cache
from pathlib import Path
from typing import Any

import pyplay.tasks.actions
from pyplay.base.config.plugin_settings import PLUGIN_OPTIONS
from pyplay.base.source.prefixes import BUILTIN_PREFIX, CORE_PREFIXES
from pyplay.base.source.shapes import JsonObject
from pyplay.commands.doc.text import DocEntry, builtin_example, function_entry, keyword_entries, module_entry
from pyplay.language.inventory.parsers import PARSERS
from pyplay.language.playbook.action_table import DATA, SHORT_NAMES, traits_of
from pyplay.language.playbook.builtin import resolve_action
from pyplay.language.playbook.schema import playbook_schema
from pyplay.language.playbook.statements import STATEMENTS
from pyplay.report.names import ADDITIONAL_REPORTERS, STDOUT_REPORTERS
from pyplay.scheduler.strategy.registry import STRATEGIES
from pyplay.tasks.actions.spec import options_in
from pyplay.tasks.actions.tables import ACTIONS, action_table, read_table
from pyplay.transport.connection.containers.registry import ENGINES
from pyplay.transport.connection.kinds import BECOME_METHODS, KINDS
from pyplay.transport.shipping.search import builtin_directory
lazy from pyplay.language.templating.filters.registry import FILTERS
lazy from pyplay.language.templating.lookups.registry import LOOKUPS
lazy from pyplay.language.templating.tests.registry import TESTS

BUILTIN_KINDS = ("module", "keyword", "filter", "test", "lookup")
"""The kinds whose built-ins are described in full. For the others, a description only says how to select them."""

_BUILT_IN: Mapping[str, tuple[Collection[str], str]] = {
    "action": (ACTIONS, "see pyplay doc {name}"),
    "become": (BECOME_METHODS, "select it with `become_method: {name}`"),
    "cache": (("jsonfile", "memory"), "select it with the setting `fact_caching = {name}`"),
    "callback": (STDOUT_REPORTERS | ADDITIONAL_REPORTERS, "name it in the setting `{setting}`"),
    "connection": (
        {*KINDS.values(), *(engine.name for engine in ENGINES.values())},
        "select it with `connection: {name}` or the variable ansible_connection",
    ),
    "inventory": ((*PARSERS, "constructed"), "list it in the setting `inventory_enabled`"),
    "shell": (("sh",), "select it with the variable `ansible_shell_type: {name}`"),
    "strategy": (STRATEGIES, "select it with `strategy: {name}` in a play"),
    "vars": (("host_group_vars",), "it reads group_vars/ and host_vars/ beside the inventory and the playbook"),
}


def _plugin_entries(kind: str) -> dict[str, DocEntry]:
    """Return the descriptions of the built-in plugins of `kind` by name.

    Their options come from the table of settings.
    """
    names, usage = _BUILT_IN.get(kind, ((), ""))
    return {name: DocEntry(name, kind, _summary(name, usage), options=_options(kind, name)) for name in sorted(names)}


def _summary(name: str, usage: str) -> str:
    setting = "stdout_callback" if name in STDOUT_REPORTERS else "callbacks_enabled"
    return f"Built in; {usage.format(name=name, setting=setting)}"


def _options(kind: str, name: str) -> dict[str, dict[str, Any]]:
    rows = {option.name: option.rows[0] for option in PLUGIN_OPTIONS if (option.type, option.plugin) == (kind, name)}
    return {
        key: {"type": row.kind.value, "doc": row.doc + (f" No effect: {row.no_effect}." if row.no_effect else "")}
        for key, row in rows.items()
    }


@cache
def builtin_entries(kind: str) -> Mapping[str, DocEntry]:
    """Return the descriptions of the built-ins of `kind` by name."""
    if kind == "keyword":
        return keyword_entries()
    if kind == "module":
        return {name: _module_entry(name) for name in _builtin_module_names()}
    if kind not in BUILTIN_KINDS:
        return _plugin_entries(kind)
    functions = _functions(kind)
    return {name: function_entry(name, kind, functions[name]) for name in sorted(functions)}


def full_name(kind: str, name: str) -> str:
    """Return the name of a built-in with its collection, as ansible-doc lists it."""
    if kind == "module":
        return resolve_action(name)
    if kind == "connection" and name in ENGINES:
        return min(
            (each for each in ENGINES[name].names if "." in each and not each.startswith(CORE_PREFIXES)), default=name
        )
    if (kind, name) == ("become", "doas"):
        return "community.general.doas"
    return name if kind == "keyword" or "." in name else BUILTIN_PREFIX + name


def _functions(kind: str) -> Mapping[str, Any]:
    return {"filter": FILTERS, "test": TESTS, "lookup": LOOKUPS}[kind]


def _builtin_module_names() -> list[str]:
    """Return the short names of the documented built-ins: modules, actions and statements (includes, imports, meta)."""
    shipped = {path.stem for path in builtin_directory().glob("*.py")}
    return sorted({DATA, *(SHORT_NAMES.keys() & (shipped | ACTIONS.keys() | STATEMENTS.keys()))})


def _module_entry(name: str) -> DocEntry:
    """Describe the built-in module `name`. The options of its action are merged with those of its host-side module."""
    action_options = action_table(name) or {}
    shipped = builtin_directory() / f"{action_options.get('extends', name)}.py"
    table = read_table(shipped) or {}
    merged = {**table, **action_options, "options": {**table.get("options", {}), **action_options.get("options", {})}}
    doc_file = builtin_directory() / f"{name}.py"
    if (file := traits_of(name).file) and not doc_file.exists():
        doc_file = Path(pyplay.tasks.actions.__path__[0]) / f"{file}.py"
    return module_entry(name, doc_file, merged, options_in(merged), builtin_example(name))


def schema() -> JsonObject:
    """Return the JSON Schema of playbooks, with the options of the built-in modules."""
    modules: dict[str, Any] = {}
    for name, entry in builtin_entries("module").items():
        if name == "import_playbook":  # it belongs in the list of plays, not in a list of tasks
            continue
        modules[name] = modules[resolve_action(name)] = entry.options
    return playbook_schema(modules)


def builtin_names(kind: str) -> Collection[str]:
    """Return the names of the built-ins of one of `BUILTIN_KINDS`, without describing them."""
    if kind == "module":
        return _builtin_module_names()
    return keyword_entries() if kind == "keyword" else _functions(kind)
