"""Read the OPTIONS tables of modules and actions as data, without importing or running their files.

The controller uses the tables to check tasks before the run, and for `pyplay doc`. A table has the form described in
`remote.module_utils.options`. An action's table can have these extra keys:

- `extends`: the name of a module whose options the action accepts in addition to its own.
- `loose`: if true, that module's options are all optional and its rules (`required_if` …) are dropped.
- `others`: allows options that the table does not list. It is "taken" if the action uses them, and "ignored" if it does
  not. Without this key, they are errors.
- `also`: individual names that are accepted without being checked, because Ansible accepts them.
"""

from __future__ import annotations

import ast
import os
from collections.abc import Mapping, Sequence
from dataclasses import field
from functools import cache
from typing import Any
lazy from pathlib import Path

from pyplay.base.dataclass import dataclass
from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.source import inputs
from pyplay.base.source.prefixes import BUILTIN_PREFIX, OVERRIDE_PREFIX, short_name
from pyplay.language.playbook.action_table import DATA, ShortNames, traits_of
from pyplay.language.playbook.builtin import is_builtin
from pyplay.language.playbook.statements import STATEMENTS
from pyplay.tasks.actions.normal import module_name
from pyplay.tasks.actions.spec import names_in, options_in
from pyplay.transport.shipping.module_text import LITERAL, find_options, find_style
from pyplay.transport.shipping.search import ModuleFile, ModuleSearch, builtin_directory
lazy from pyplay.language.playbook.model import Task

ACTIONS = ShortNames(lambda row: row.file)
"""The rows of the built-in actions, by short name."""

_RULES = ("mutually_exclusive", "required_together", "required_one_of", "required_if", "required_by")


@dataclass(slots=True)
class OptionTable:
    """An OPTIONS table, prepared for checking many tasks.

    Attributes:
        spec: The table itself.
        options: Its options by canonical name, including the common file options.
        names: The canonical name for each option name and alias.
        value_checks: The options whose value can be invalid, each with its kind of check (see `_value_check`).
        passed_keys: The cache keys of arguments that passed the check (see `run.checks.options`).
    """

    spec: Mapping[str, Any]
    options: Mapping[str, Mapping[str, Any]]
    names: Mapping[str, str]
    value_checks: Mapping[str, str]
    passed_keys: set[Any] = field(default_factory=set[Any])

    @classmethod
    def of(cls, spec: Mapping[str, Any]) -> OptionTable:
        """Prepare the table `spec`."""
        options = options_in(spec)
        value_checks = {name: _value_check(option) for name, option in options.items() if not _takes_anything(option)}
        value_checks.update((rule[0], "") for rule in spec.get("required_if", ()))
        return cls(spec, options, names_in(options), value_checks)


def _takes_anything(option: Mapping[str, Any]) -> bool:
    return option.get("type", "str") in ("str", "path", "raw") and not option.get("choices")


def _value_check(option: Mapping[str, Any]) -> str:
    """Return the kind of values that are always valid for an option.

    - "strings": any string or list of strings is valid.
    - "int": any integer is valid.
    - "": each value has to be validated.
    """
    kind = option.get("type", "str")
    if option.get("choices"):
        return ""
    if kind == "list" and option.get("elements", "raw") in ("str", "path", "raw"):
        return "strings"
    return "int" if kind == "int" else ""


def read_table(path: str | Path, *, builtin: bool = True) -> dict[str, Any] | None:
    """Return the literal OPTIONS of a file, or None if it has none. `builtin` is whether pyplay ships the file."""
    try:
        with inputs.open_bytes(path) as file:
            source = file.read()
        if not builtin:
            return find_options(ast.parse(source)) if find_style(path, source) == "pyplay" else None
        literal = LITERAL.search(source.decode())
        return None if literal is None else ast.literal_eval(literal[0].partition("=")[2].strip())
    except OSError, SyntaxError, ValueError:
        return None


def action_table(short: str) -> dict[str, Any] | None:
    """Return the OPTIONS table of the built-in action named `short`, or None if there is no such table."""
    if short in STATEMENTS:
        return STATEMENTS[short]
    file = traits_of(short).file if short == DATA or short in ACTIONS else ""
    return read_table(action_path(file)) if file else None


def action_path(file: str) -> str:
    """Return the path of an action's source. `file` is that column of its row."""
    return f"{os.path.dirname(__file__)}/{file}.py"  # noqa: PTH120  # plain text


def with_module_options(action_spec: Mapping[str, Any]) -> dict[str, Any]:
    """Return an action's table, merged with the table of the built-in module that it extends."""
    return _merge_tables(action_spec, read_table(builtin_directory() / f"{action_spec['extends']}.py") or {})


@cache
def builtin_table(short: str) -> OptionTable:
    """Return all options of the built-in module and action named `short`. Any other name has none."""
    of_module = read_table(builtin_directory() / f"{short}.py") if short.isidentifier() else None
    of_action = action_table(short) if short else None
    if of_action and "extends" in of_action:
        of_action = with_module_options(of_action)
    options: dict[str, Any] = {}
    for table in filter(None, (of_module, of_action)):
        options |= options_in(table)
    return OptionTable.of({"options": options})


class OptionTables:
    """The tables of the modules and actions that tasks name, each read once."""

    def __init__(self, search: ModuleSearch) -> None:
        self._search = search
        # Keyed by the action's name and the role's path, because a role's `library` can override a module.
        self._tables: dict[tuple[str, str | None, int], OptionTable | None] = {}
        self._by_file: dict[tuple[str, str | None], OptionTable | None] = {}  # by action and the module's file
        self._by_action: dict[str, dict[str, Any] | None] = {}

    def of(self, task: Task) -> OptionTable | None:
        """Return the table for the task's arguments, or None if its module has no table that can be read as data."""
        role = None if task.action.startswith(BUILTIN_PREFIX) else task.role
        key = (task.action, role.path if role else None, self._search.role_count)
        if key not in self._tables:
            self._tables[key] = self._find_table(module_name(task), task, task.role_paths if role else ())
        return self._tables[key]

    def finishes(self, task: Task) -> bool:
        """Whether the task's module is marked `finish`, which means that it must not be interrupted."""
        table = self.of(task)
        return table is not None and bool(table.spec.get("finish"))

    def _find_table(self, name: str, task: Task, role_paths: Sequence[str]) -> OptionTable | None:
        if task.resolved_action.startswith(OVERRIDE_PREFIX) or self._search.action_plugin(task):
            return None  # the plugin decides which options there are
        short = short_name(task.resolved_action)
        action_spec = self._action_table(short) if is_builtin(task.resolved_action) or short == DATA else None
        if (
            action_spec is not None
            and "extends" not in action_spec
            and not self._search.is_overridden(name, role_paths)
        ):
            return self._build_table(short, action_spec, None)
        file = self._find_module(name if action_spec is None else action_spec.get("extends", name), role_paths)
        return None if file is None else self._build_table(short, action_spec, file)

    def _build_table(
        self, short: str, action_spec: Mapping[str, Any] | None, file: ModuleFile | None
    ) -> OptionTable | None:
        """Return the table of an action, of a module, or of both combined."""
        key = ("" if action_spec is None else short, None if file is None else file.place)
        if key not in self._by_file:
            spec = None if file is None else read_table(file.place, builtin=file.builtin)
            if action_spec is not None and (file is None or spec is not None):
                spec = action_spec if spec is None else _merge_tables(action_spec, spec)
            self._by_file[key] = None if spec is None else OptionTable.of(spec)
        return self._by_file[key]

    def _action_table(self, short: str) -> dict[str, Any] | None:
        if short not in self._by_action:
            self._by_action[short] = action_table(short)
        return self._by_action[short]

    def _find_module(self, name: str, role_paths: Sequence[str]) -> ModuleFile | None:
        try:
            return self._search.find(name, roles=role_paths)
        except AuthorError:
            return None


def _merge_tables(action_spec: Mapping[str, Any], module: Mapping[str, Any]) -> dict[str, Any]:
    merged = {**module, **action_spec, "options": {**module.get("options", {}), **action_spec["options"]}}
    if action_spec.get("loose"):
        merged = {key: value for key, value in merged.items() if key not in _RULES}
        merged["options"] = {name: {**option, "required": False} for name, option in merged["options"].items()}
    return merged
