"""Resolve the short names of built-in modules, and look up which modules accept free-form text."""

import sys

from pyplay.base.diagnostics.suggest import nearest
from pyplay.base.source.prefixes import BUILTIN_COLLECTION, BUILTIN_PREFIX, CORE_COLLECTIONS, short_name
from pyplay.language.playbook.action_table import SHORT_NAMES, ShortNames, traits_of
from pyplay.language.playbook.statements import META_ACTIONS, option_names

__all__ = ["META_ACTIONS"]


BUILTIN = ShortNames(lambda row: row.collection == BUILTIN_COLLECTION).keys()
"""Short names of all built-in modules."""

ALIASES = {"yum": "dnf"}
"""Legacy short names and the built-in modules that they map to."""

RAW_OPTIONS = frozenset({
    "creates", "removes", "chdir", "executable", "stdin", "stdin_add_newline", "strip_empty_ends", "warn",
    "expand_argument_vars",
})  # fmt: skip
"""The options that may appear as key=value in a command line. Other words with `=` belong to the command."""


INCLUDE_TASKS_OPTIONS = option_names("include_tasks")
ROLE_OPTIONS = option_names("include_role")
ROLE_LOAD_OPTIONS = (
    "tasks_from",
    "vars_from",
    "defaults_from",
    "handlers_from",
    "allow_duplicates",
    "public",
    "rolespec_validate",
)
"""The options of `include_role` that `PlaybookLoader.load_role` takes."""


def resolve_action(name: str) -> str:
    """Return the full name of the action `name`: `copy` becomes `ansible.builtin.copy`, `yum` becomes `….dnf`.

    Names that are not built in are returned unchanged. A user's module may override a short name, so code that searches
    for the module's file must use the name as written, not this result.
    """
    short = short_name(name)
    row = SHORT_NAMES.get(ALIASES.get(short, short))
    return name if row is None else sys.intern(row.full_name)  # thousands of tasks share the string


def is_builtin(name: str) -> bool:
    """Whether `name` is the short or full name of a built-in module."""
    short = short_name(name)
    return short in BUILTIN or short in ALIASES


def nearest_full_name(name: str) -> str | None:
    """Return the full name of the built-in closest to the misspelt `name`, or None."""
    prefix, _, short = name.rpartition(".")
    if prefix.count(".") != 1 or nearest(prefix, CORE_COLLECTIONS) is None:
        return None
    match = nearest(short, BUILTIN)
    return f"{BUILTIN_PREFIX}{match}" if match else None


def takes_free_form(name: str) -> bool:
    """Whether the module `name` accepts text other than key=value pairs."""
    return traits_of(name).text != "options" or short_name(name) == "include" or _is_windows_command(name)


def takes_command_line(name: str) -> bool:
    """Whether the module `name` takes a command line, in which most words that contain `=` are not options."""
    return traits_of(name).text == "command" or _is_windows_command(name)


def _is_windows_command(name: str) -> bool:
    """Whether the module `name` runs a command line on Windows.

    These modules are not built in, but playbooks that use them must still parse without errors.
    """
    return name.rpartition(".")[2] in ("win_command", "win_shell")
