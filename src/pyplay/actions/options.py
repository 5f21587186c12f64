"""Checking the options of actions that never reach the host. Shipped modules check theirs on the host."""

from __future__ import annotations

from copy import deepcopy
from types import MappingProxyType
from typing import TYPE_CHECKING, Any

from pyplay.actions.base import ActionRefused
from pyplay.actions.spec import is_unset, names_in, options_in, validated
from pyplay.diagnostics.suggest import nearest
from pyplay.playbook.action_table import traits_of
from pyplay.source.booleans import read_boolean

if TYPE_CHECKING:
    from collections.abc import Collection, Mapping


_EXACT: Mapping[object, type] = MappingProxyType({"raw": object, "str": str, "bool": bool, "int": int})
"""For each option type, the Python type of the values that need no conversion."""

_LOOKED_INTO = frozenset({"choices", "elements", "options", "blank_unset"})
"""Option attributes that need more than a type check."""

_RULES = ("required_together", "required_one_of", "required_by", "required_if")


class Options:
    """Checks the arguments of one action. The table is prepared once, because this runs for every host and task.

    `table` has the same form as a module's (see `remote.module_utils.options`), with two extra keys. `others` says
    whether unlisted options are `taken` (used by the action) or `ignored`. `also` lists names that are accepted
    silently.
    """

    def __init__(self, name: str, table: Mapping[str, Any]) -> None:
        self._name, self._table = name, table
        self._options = options_in(table)
        self._known = names_in(self._options)
        self._defaults = _constant_defaults(table, self._options)
        self._plain = {} if self._defaults is None else _plain_types(table, self._options)

    def check(self, args: Mapping[str, Any]) -> dict[str, Any]:
        """Return `args` with canonical names, converted values and defaults.

        Raises ActionRefused naming every fault.
        """
        known = self._known
        known_args: dict[str, Any] = {}
        others: dict[str, Any] = {}
        for key, value in args.items():
            (known_args if key in known else others)[key] = value
        if others and "others" not in self._table:
            unknown = sorted(str(key) for key in others if key not in self._table.get("also", ()))
            if unknown:
                raise ActionRefused(_unsupported(self._name, unknown, known))
        checked = self._as_given(known_args) or self._validated(known_args)
        for key, value in (self._defaults or {}).items():
            if key not in checked:
                checked[key] = deepcopy(value) if value.__class__ in (list, dict) else value
        return checked | others

    def _as_given(self, known_args: Mapping[str, Any]) -> dict[str, Any] | None:
        """Fast path for the common call with one argument that already has the right type.

        Returns None if full validation is needed.
        """
        if len(known_args) != 1:
            return None
        for key, value in known_args.items():
            kind = self._plain.get(key)
            if kind is None or value is None or (kind is not object and type(value) is not kind):
                return None
        return {self._known[key]: value for key, value in known_args.items()}

    def _validated(self, known_args: Mapping[str, Any]) -> dict[str, Any]:
        """Validate against all rules of the table and return the arguments that are set. Raises ActionRefused."""
        checked = validated(self._table, known_args, None if self._defaults is None else _never)
        if checked.faults:
            raise ActionRefused("; ".join(str(fault) for fault in checked.faults))
        known = self._known
        explicit = {known[key] for key, value in known_args.items() if not is_unset(value, self._options[known[key]])}
        return {key: value for key, value in checked.args.items() if value is not None or key in explicit}


def _constant_defaults(table: Mapping[str, Any], options: Mapping[str, Any]) -> dict[str, Any] | None:
    """Return the defaults of a table, converted once for all calls; None if they depend on more than the table."""
    if any(option.get("env") or option.get("options") for option in options.values()):
        return None
    return {key: value for key, value in validated(table, {}).args.items() if value is not None}


def _plain_types(table: Mapping[str, Any], options: Mapping[str, Mapping[str, Any]]) -> dict[str, type]:
    """Map the names of unconstrained options to the Python type that makes a value valid."""
    if any(table.get(rule) for rule in _RULES) or any(option.get("required") for option in options.values()):
        return {}
    kinds = {
        own: kind
        for own, option in options.items()
        if (kind := _EXACT.get(option.get("type", "str"))) is not None and _LOOKED_INTO.isdisjoint(option)
    }
    return {name: kinds[own] for name, own in names_in(options).items() if own in kinds}


def _never(_value: object) -> bool:
    """Return False: all templates have been rendered by now."""
    return False


def _unsupported(name: str, unknown: list[str], known: Collection[str]) -> str:
    guess = nearest(unknown[0], known)
    hint = f" Did you mean {guess}?" if guess else ""
    if traits_of(name).terse_errors:
        return f"Invalid options for {name}: {', '.join(unknown)}{'.' if hint else ''}{hint}"
    return (
        f"Unsupported parameters for ({name}) module: {', '.join(unknown)}.{hint} "
        f"Supported parameters include: {', '.join(sorted(known))}."
    )


def boolean(args: Mapping[str, Any], option: str, *, default: bool = False) -> bool:
    """Return a boolean option. Raises ActionRefused for an invalid value."""
    value = args.get(option)
    if value is None:
        return default
    meant = read_boolean(value)
    if meant is None:
        raise ActionRefused(f"argument '{option}' is not a boolean: {value!r}")
    return meant


def integer(args: Mapping[str, Any], option: str, default: int = 0) -> int:
    """Return a whole number. Raises ActionRefused for an invalid value."""
    value = args.get(option)
    if value is None:
        return default
    try:
        return int(value)
    except (TypeError, ValueError):
        raise ActionRefused(f"argument '{option}' is not an integer: {value!r}") from None


def strings(args: Mapping[str, Any], option: str) -> list[str]:
    """Return a list of strings; a string is split on commas."""
    value = args.get(option)
    if value is None:
        return []
    if isinstance(value, str):
        return [part.strip() for part in value.split(",") if part.strip()]
    if isinstance(value, (list, tuple)):
        return [str(part) for part in value]  # pyright: ignore[reportUnknownVariableType, reportUnknownArgumentType]  # any
    raise ActionRefused(f"argument '{option}' is not a list: {value!r}")


def text(args: Mapping[str, Any], option: str) -> str | None:
    """Return an option as text, or None if it is not given."""
    value = args.get(option)
    return None if value is None else str(value)
