"""Validate and read the options of actions. Modules validate their own options on the host."""

from collections.abc import Collection, Mapping
from copy import deepcopy
from types import MappingProxyType
from typing import Any

from pyplay.base.diagnostics.suggest import nearest
from pyplay.base.source.booleans import read_boolean
from pyplay.language.playbook.action_table import traits_of
from pyplay.tasks.actions.base import ActionRefused
from pyplay.tasks.actions.spec import is_unset, names_in, options_in, validate_args
lazy from pyplay.base.source.shapes import ModuleOptions

_PYTHON_TYPES: Mapping[object, type] = MappingProxyType({"raw": object, "str": str, "bool": bool, "int": int})
"""For each option type, the Python type of the values that need no conversion."""

_CONSTRAINT_KEYS = frozenset({"choices", "elements", "options", "blank_unset"})
"""Option attributes that need more than a type check."""

_RULES = ("required_together", "required_one_of", "required_by", "required_if")


class Options:
    """Checks the arguments of one action. The table is prepared once, because `check` runs for every host and task.

    `table` has the same form as a module's OPTIONS (see `remote.module_utils.options`), with two extra keys:

    - `others`: allows options that the table does not list. Its value is "taken" if the action uses those options, and
      "ignored" if it does not.
    - `also`: individual names that are accepted without being checked.
    """

    def __init__(self, name: str, table: Mapping[str, Any]) -> None:
        self._name, self._table = name, table
        self._options = options_in(table)
        self._canonical_names = names_in(self._options)
        self._defaults = _constant_defaults(table, self._options)
        self._fast_types = {} if self._defaults is None else _fast_path_types(table, self._options)

    def check(self, args: ModuleOptions) -> dict[str, Any]:
        """Return `args` with canonical names, converted values and defaults.

        Raises ActionRefused with a message that lists all errors.
        """
        canonical_names = self._canonical_names
        known_args: dict[str, Any] = {}
        others: dict[str, Any] = {}
        for key, value in args.items():
            (known_args if key in canonical_names else others)[key] = value
        if others and "others" not in self._table:
            unknown = sorted(str(key) for key in others if key not in self._table.get("also", ()))
            if unknown:
                raise ActionRefused(_unsupported_message(self._name, unknown, canonical_names))
        checked = self._check_fast(known_args) or self._check_fully(known_args)
        for key, value in (self._defaults or {}).items():
            if key not in checked:
                checked[key] = deepcopy(value) if value.__class__ in (list, dict) else value
        return checked | others

    def _check_fast(self, known_args: ModuleOptions) -> dict[str, Any] | None:
        """Fast path for the common call with one argument that already has the right type.

        Returns None if full validation is needed.
        """
        if len(known_args) != 1:
            return None
        for key, value in known_args.items():
            kind = self._fast_types.get(key)
            if kind is None or value is None or (kind is not object and type(value) is not kind):
                return None
        return {self._canonical_names[key]: value for key, value in known_args.items()}

    def _check_fully(self, known_args: ModuleOptions) -> dict[str, Any]:
        """Validate against all rules of the table and return the arguments that are set. Raises ActionRefused."""
        checked = validate_args(self._table, known_args, None if self._defaults is None else _is_never_unknown)
        if checked.faults:
            raise ActionRefused("; ".join(str(fault) for fault in checked.faults))
        canonical_names = self._canonical_names
        explicit = {
            canonical_names[key]
            for key, value in known_args.items()
            if not is_unset(value, self._options[canonical_names[key]])
        }
        return {key: value for key, value in checked.args.items() if value is not None or key in explicit}


def _constant_defaults(table: Mapping[str, Any], options: Mapping[str, Any]) -> dict[str, Any] | None:
    """Return the table's converted defaults, or None if they cannot be computed once for all calls.

    That is the case if an option falls back to an environment variable or has suboptions.
    """
    if any(option.get("env") or option.get("options") for option in options.values()):
        return None
    return {key: value for key, value in validate_args(table, {}).args.items() if value is not None}


def _fast_path_types(table: Mapping[str, Any], options: Mapping[str, Mapping[str, Any]]) -> dict[str, type]:
    """Return {option name: Python type} for the options whose value is valid whenever it has that type."""
    if any(table.get(rule) for rule in _RULES) or any(option.get("required") for option in options.values()):
        return {}
    kinds = {
        canonical: kind
        for canonical, option in options.items()
        if (kind := _PYTHON_TYPES.get(option.get("type", "str"))) is not None and _CONSTRAINT_KEYS.isdisjoint(option)
    }
    return {name: kinds[canonical] for name, canonical in names_in(options).items() if canonical in kinds}


def _is_never_unknown(_value: object) -> bool:
    """Return False, because all templates have been rendered by now.

    This is the `dynamic` argument of `validate_args`. It is passed for its side effect: the validator then leaves out
    the defaults, which `check` fills in faster.
    """
    return False


def _unsupported_message(name: str, unknown: list[str], canonical_names: Collection[str]) -> str:
    guess = nearest(unknown[0], canonical_names)
    hint = f" Did you mean {guess}?" if guess else ""
    if traits_of(name).terse_errors:
        return f"Invalid options for {name}: {', '.join(unknown)}{'.' if hint else ''}{hint}"
    return (
        f"Unsupported parameters for ({name}) module: {', '.join(unknown)}.{hint} "
        f"Supported parameters include: {', '.join(sorted(canonical_names))}."
    )


def boolean(args: ModuleOptions, option: str, *, default: bool = False) -> bool:
    """Return a boolean option; null and "" are false, as in ansible-core. Raises ActionRefused for an invalid value."""
    value = args.get(option, default)
    if value in (None, ""):
        return False
    parsed = read_boolean(value)
    if parsed is None:
        raise ActionRefused(f"argument '{option}' is not a boolean: {value!r}")
    return parsed


def integer(args: ModuleOptions, option: str, default: int = 0) -> int:
    """Return an integer option. Raises ActionRefused for an invalid value."""
    value = args.get(option)
    if value is None:
        return default
    try:
        return int(value)
    except TypeError, ValueError:
        raise ActionRefused(f"argument '{option}' is not an integer: {value!r}") from None


def strings(args: ModuleOptions, option: str) -> list[str]:
    """Return a list option as strings. If the value is a single string, it is split on commas."""
    value = args.get(option)
    if value is None:
        return []
    if isinstance(value, str):
        return [part.strip() for part in value.split(",") if part.strip()]
    if isinstance(value, (list, tuple)):
        return [str(part) for part in value]  # pyright: ignore[reportUnknownVariableType, reportUnknownArgumentType]  # any
    raise ActionRefused(f"argument '{option}' is not a list: {value!r}")


def text(args: ModuleOptions, option: str) -> str | None:
    """Return an option as text, or None if it is not given."""
    value = args.get(option)
    return None if value is None else str(value)
