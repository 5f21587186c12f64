"""Parse lookup arguments: terms, typed options, and `key=value` words inside a term."""

from collections.abc import Iterable, Mapping
from typing import Any, cast

from pyplay.base.diagnostics.model import Diagnostic, Severity
from pyplay.base.source.booleans import read_boolean
from pyplay.base.source.splitter import parse_kv
from pyplay.language.templating.filters.plain import is_lazy_sequence, is_listlike, short_repr, type_name
from pyplay.language.templating.lookups.base import LookupCall, LookupFailed
from pyplay.language.templating.undefined import Undefined


def as_terms(terms: Any) -> list[Any]:
    """Return `terms` as a list. `with_name:` may pass a single value, such as a string or mapping; that is one term."""
    if isinstance(terms, list):
        return cast("list[Any]", terms)
    if is_listlike(terms) or is_lazy_sequence(terms):
        return list(terms)
    return [] if terms is None else [terms]


def flatten_once(terms: Any) -> list[Any]:
    """Flatten the terms by one level, as `with_items` does."""
    flat: list[Any] = []
    for term in as_terms(terms):
        if is_listlike(term):
            flat.extend(term)
        else:
            flat.append(term)
    return flat


def text(value: Any, lookup: str, what: str = "a term") -> str:
    """Return `value` as text. Raises LookupFailed if it is not a string, UndefinedUse if it is undefined."""
    if isinstance(value, Undefined):
        value.fail()
    if not isinstance(value, str):
        hint = "pass its items as separate terms: query('name', *list)" if is_listlike(value) else ""
        raise LookupFailed(
            f"lookup '{lookup}': {what} must be a string, not {type_name(value)}: {short_repr(value)}", help=hint
        )
    return str(value)


def integer(value: Any, lookup: str, option: str) -> int:
    """Return `value` as a whole number; texts may be hexadecimal (0x10). Raises LookupFailed."""
    try:
        if isinstance(value, str):
            return int(value, 16 if value.lower().lstrip("-").startswith("0x") else 10)
        if isinstance(value, int) or (isinstance(value, float) and value.is_integer()):
            return int(value)
    except ValueError:
        pass
    raise LookupFailed(f"lookup '{lookup}': {option} must be an integer, not {short_repr(value)}")


def number(value: Any, lookup: str, option: str) -> float:
    """Return `value` as a number. Raises LookupFailed."""
    try:
        return float(value)
    except (TypeError, ValueError) as error:
        raise LookupFailed(f"lookup '{lookup}': {option} must be a number, not {short_repr(value)}") from error


def boolean(value: Any, lookup: str, option: str) -> bool:
    """Return `value` as a boolean; the words yes, no, on, off, … count. Raises LookupFailed."""
    result = read_boolean(value)
    if result is None:
        raise LookupFailed(f"lookup '{lookup}': {option} must be true or false, not {short_repr(value)}")
    return result


def items(value: Any, lookup: str, option: str) -> list[Any]:
    """Return `value` as a list. A string is split at commas. Raises LookupFailed."""
    if isinstance(value, str):
        return [part.strip() for part in value.split(",") if part.strip()]
    if is_listlike(value):
        return list(value)
    raise LookupFailed(f"lookup '{lookup}': {option} must be a list, not {type_name(value)}")


def split_term(term: Any, lookup: str, valid_options: Mapping[str, Any]) -> tuple[str, dict[str, Any]]:
    """Split a term such as `key file=x.csv` into its search key and its `name=value` options.

    Raises LookupFailed for an option that is not in `valid_options`.
    """
    line = text(term, lookup)
    if "=" not in line:
        return line.strip(), {}
    try:
        settings: dict[str, Any] = {str(key): value for key, value in parse_kv(line).items()}
    except ValueError as error:
        raise LookupFailed(f"lookup '{lookup}': {short_repr(line)}: {error}") from error
    search_key = str(settings.pop("_raw_params", ""))
    check_known(settings, lookup, valid_options)
    return search_key, {key: str(value) for key, value in settings.items()}


def check_known(options: Mapping[str, Any], lookup: str, valid_options: Mapping[str, Any]) -> None:
    """Raise LookupFailed if `options` has a name outside `valid_options`."""
    unknown = [name for name in options if name not in valid_options]
    if unknown:
        message = f"lookup '{lookup}' has no option {short_repr(unknown[0])}"
        raise LookupFailed(
            message, help=f"the options are {', '.join(valid_options)}" if valid_options else "it has no options"
        )


def warn_unknown(unknown: Iterable[str], lookup: str, call: LookupCall) -> None:
    """Warn about unknown lookup options. They are not errors, because ansible-core ignores them."""
    for name in unknown:
        message = f"lookup '{lookup}' has no option {short_repr(name)}"
        call.on_warning(Diagnostic("unknown-lookup-option", message, severity=Severity.WARNING))
