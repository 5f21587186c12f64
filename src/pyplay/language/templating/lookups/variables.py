"""Lookups that look at variables and the inventory."""

import re
from typing import Any

from pyplay.base.source import read_log
from pyplay.base.source.text import Trusted
from pyplay.language.templating.effects import Reads, effects
from pyplay.language.templating.filters.plain import short_repr, type_name
from pyplay.language.templating.lookups.base import LookupCall, LookupFailed
from pyplay.language.templating.lookups.options import as_terms, text, warn_unknown
from pyplay.language.templating.scope import ALIASES
from pyplay.language.templating.undefined import Undefined

_NOTHING = sentinel("_NOTHING")


@effects(Reads.VARIABLES)
def varnames(terms: Any, call: LookupCall, /, **unknown: Any) -> list[str]:
    """Return the names of the variables that match a regular expression."""
    warn_unknown(unknown, "varnames", call)
    matching: list[str] = []
    names = list(dict.fromkeys([*call.variables, *filter(call.variables.__contains__, ALIASES)]))
    for term in as_terms(terms):
        pattern = text(term, "varnames", "a regular expression")
        try:
            compiled = re.compile(pattern)
        except re.error as error:
            raise LookupFailed(f"lookup 'varnames': regular expression {short_repr(pattern)}: {error}") from error
        matching.extend(filter(compiled.search, names))
    scope = call.templar.scope
    return [Trusted(name) if name.isidentifier() and not scope.is_fact(name) else name for name in matching]


@effects(Reads.VARIABLES, logs_reads=True, passes_values=True)
def variables(terms: Any, call: LookupCall, /, *, default: Any = None, **unknown: Any) -> list[Any]:
    """Return the values of variables by name.

    A missing variable gives `default`, or is undefined if that is not set.
    """
    warn_unknown(unknown, "vars", call)
    values: list[Any] = []
    for term in as_terms(terms):
        if not isinstance(term, str):
            raise LookupFailed(
                f"lookup 'vars': Variable name must be 'str' not '{type_name(term)}': {short_repr(term)}"
            )
        name = str(term)
        value: Any = call.variables.get(name, _NOTHING)
        if value is _NOTHING:
            value = _from_hostvars(name, call)
        if value is _NOTHING or (isinstance(value, Undefined) and value.error is None):
            value = _default(name, value, default)
        values.append(value)
    return values


def _from_hostvars(name: str, call: LookupCall) -> Any:
    """Look up `name` in the current host's `hostvars`, which may have variables that the task does not see."""
    host = call.variables.get("inventory_hostname")
    hosts = call.variables.get("hostvars")
    try:
        return hosts[host].get(name, _NOTHING) if hosts is not None and host is not None else _NOTHING
    except KeyError, TypeError, AttributeError:
        return _NOTHING


def _default(name: str, value: Any, default: Any) -> Any:
    if default is not None:
        return default
    return (
        value
        if isinstance(value, Undefined)
        else Undefined(f"No variable named '{name}' was found by lookup 'vars'", name=name)
    )


@effects(Reads.INVENTORY, logs_reads=True)
def inventory_hostnames(terms: Any, call: LookupCall, /, **unknown: Any) -> list[str]:
    """Return the names of the hosts that patterns match, in the order of the inventory."""
    warn_unknown(unknown, "inventory_hostnames", call)
    read_log.note(read_log.VARIABLE, "hostvars", read_log.PRESENT)  # it depends on the inventory and `--limit` alike
    patterns = [text(term, "inventory_hostnames", "a pattern") for term in as_terms(terms)]
    return list(call.inventory_hostnames(",".join(patterns))) if patterns else []
