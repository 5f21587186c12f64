"""A typed wrapper around the host-side argument validation, so that host and controller use the same rules."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from typing import Any, cast

import pyplay.remote.module_utils.options as host_code
from pyplay.base.dataclass import dataclass
lazy from pyplay.base.source.shapes import ModuleOptions

_host_side = cast("Any", host_code)  # code for hosts has no full types
Fault = host_code.Fault


@dataclass(frozen=True, slots=True)
class ValidationResult:
    """The result of validation: the completed and converted `args`, and the errors."""

    args: dict[str, Any]
    faults: list[Fault]


def options_in(table: Mapping[str, Any]) -> dict[str, dict[str, Any]]:
    """Return a table's options by name, including the common file options if it uses them."""
    return _host_side.options_of(table)


def with_old_forms(table: Mapping[str, Any]) -> dict[str, Any]:
    """Return a table that has the key `old` as it is under the setting `compat`."""
    return _host_side.with_old_forms(table)


def validate_args(
    table: Mapping[str, Any], args: ModuleOptions, dynamic: Callable[[Any], bool] | None = None
) -> ValidationResult:
    """Check `args` against an OPTIONS table.

    If `dynamic` is given, it returns whether a value is still unknown, such as a template. Unknown values are not
    checked. In that mode, defaults are not filled in either.
    """
    validate = _host_side.validate
    checked = validate(table, args) if dynamic is None else validate(table, args, dynamic, complete=False)
    return ValidationResult(checked.args, checked.faults)


def names_in(options: Mapping[str, Mapping[str, Any]]) -> dict[str, str]:
    """Map each option name and each alias to the option's canonical name."""
    return {
        alias: canonical for canonical, option in options.items() for alias in (canonical, *option.get("aliases", ()))
    }


def is_unset(value: Any, option: Mapping[str, Any]) -> bool:
    """Whether `value` counts as not giving `option` at all, as None usually does."""
    return bool(_host_side.is_unset(value, option))


def null_warning(name: str, option: Mapping[str, Any]) -> str:
    """Return the warning about an option that is null, or "" if it needs none."""
    return _host_side.null_warning(name, option)
