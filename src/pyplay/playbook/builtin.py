"""Names of built-in modules and actions: which there are, how they are routed, which take free-form text."""

from __future__ import annotations

from pyplay.diagnostics.suggest import nearest
from pyplay.playbook.action_table import SHORT_NAMES, traits_of
from pyplay.playbook.statements import META_ACTIONS, option_names
from pyplay.source.prefixes import BUILTIN_COLLECTION, BUILTIN_PREFIX, CORE_COLLECTIONS, short_name

__all__ = ["META_ACTIONS"]


BUILTIN = frozenset(name for name, row in SHORT_NAMES.items() if row.collection == BUILTIN_COLLECTION)
"""Short names of all built-in modules."""

ALIASES = {"yum": "dnf"}
"""Old short names and the built-in module that answers to them."""

_FULL = {name: row.full_name for name, row in SHORT_NAMES.items()}
"""Full names: thousands of tasks share these."""

RAW_OPTIONS = frozenset({
    "creates", "removes", "chdir", "executable", "stdin", "stdin_add_newline", "strip_empty_ends", "warn",
    "expand_argument_vars",
})  # fmt: skip
"""Options that may stand as key=value behind a command line; other words with `=` belong to the command."""


INCLUDE_TASKS_OPTIONS = option_names("include_tasks")
ROLE_OPTIONS = option_names("include_role")


def resolve_action(name: str) -> str:
    """Return the full name of action `name`: built-ins get `ansible.builtin.`, old short names where they were routed.

    A bare name may be overridden by a user's module, so who searches modules must look at the name as written.
    """
    short = short_name(name)
    short = ALIASES.get(short, short)
    return _FULL.get(short, name)


def is_builtin(name: str) -> bool:
    """Whether `name`, bare or full, is a built-in."""
    short = short_name(name)
    return short in BUILTIN or short in ALIASES


def nearest_full_name(name: str) -> str | None:
    """Return the full name of a built-in that `name`, a misspelt one, most likely stands for, or None."""
    prefix, _, short = name.rpartition(".")
    if prefix.count(".") != 1 or nearest(prefix, CORE_COLLECTIONS) is None:
        return None
    meant = nearest(short, BUILTIN)
    return f"{BUILTIN_PREFIX}{meant}" if meant else None


def takes_free_form(name: str) -> bool:
    """Whether the module `name` takes text that is no key=value."""
    return traits_of(name).text != "options" or short_name(name) == "include" or _is_windows_command(name)


def takes_command_line(name: str) -> bool:
    """Whether the text of module `name` is a command line, in which most words with `=` are no options."""
    return traits_of(name).text == "command" or _is_windows_command(name)


def _is_windows_command(name: str) -> bool:
    """Whether `name` runs a command line on Windows: playbooks with such tasks must still parse."""
    return name.rpartition(".")[2] in ("win_command", "win_shell")
