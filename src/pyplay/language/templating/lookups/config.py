"""The `config` lookup, which returns the values of settings and plugin options."""

import os
from typing import Any, cast

from pyplay.base.config.catalogue import BASE_SETTINGS, Catalogue, from_variables, plain_value
from pyplay.base.config.plugin_settings import PLUGIN_OPTIONS, PLUGIN_TYPES
from pyplay.base.diagnostics.model import Diagnostic, Severity
from pyplay.base.diagnostics.suggest import nearest
from pyplay.base.source import inputs
from pyplay.base.source.prefixes import CORE_PREFIXES
from pyplay.language.templating.effects import Reads, effects
from pyplay.language.templating.lookup_call import find_lookup
from pyplay.language.templating.lookups.base import LookupCall, LookupFailed
from pyplay.language.templating.lookups.options import as_terms, boolean, warn_unknown


@effects(Reads.ENVIRONMENT, is_direct=True)
def config(
    terms: Any,
    call: LookupCall,
    *,
    on_missing: str = "error",
    plugin_type: str | None = None,
    plugin_name: str | None = None,
    show_origin: Any = False,
    **unknown: Any,
) -> list[Any]:
    """Return the values of settings, given by Ansible's name (`DEFAULT_FORKS`) or pyplay's (`forks`).

    With `plugin_type` and `plugin_name`, the names refer to that plugin's options. `on_missing` handles an unknown
    name: error, warn or skip. `show_origin` returns (value, origin) pairs.
    """
    warn_unknown(unknown, "config", call)
    if on_missing not in ("error", "warn", "skip"):
        raise LookupFailed(
            f"lookup 'config': Invalid value {on_missing!r} of on_missing", help="use error, warn or skip"
        )
    if (plugin_type is None) != (plugin_name is None):
        raise LookupFailed("lookup 'config': Both plugin_type and plugin_name are needed, or neither")
    if call.settings is None:
        raise LookupFailed("lookup 'config': settings are not available here")
    catalogue = Catalogue(call.settings, os.environ, inputs.getcwd())
    with_origin = boolean(show_origin, "config", "show_origin")
    values: list[Any] = []
    for term in as_terms(terms):
        if not isinstance(term, str):
            raise LookupFailed(
                f"lookup 'config': Invalid setting identifier {term!r}", help="a setting name must be a string"
            )
        value_and_origin = _value(str(term), plugin_type, plugin_name, catalogue, call)
        if value_and_origin is None:
            _report_missing(str(term), plugin_name, on_missing, call)
            continue
        value, origin = plain_value(value_and_origin[0]), value_and_origin[1]
        values.append([value, origin] if with_origin else value)
    return values


def _value(
    name: str, type_: str | None, plugin: str | None, catalogue: Catalogue, call: LookupCall
) -> tuple[Any, str] | None:
    """Return the value of a setting and its origin, or None if there is no setting of this name."""
    if type_ is not None and plugin is not None:
        lookup = _lookup_plugin(type_, plugin, call)
        if lookup is not None:
            return lookup.option(name, call)
        _check_plugin(type_, plugin)
        entry = catalogue.plugin_option(type_, plugin, name, call.variables)
    else:
        entry = catalogue.find(name)
        entry = from_variables(entry, call.variables) if entry else None
    return (entry.value, entry.origin) if entry else None


def _lookup_plugin(type_: str, plugin: str, call: LookupCall) -> Any:
    """Return a user's or collection's lookup plugin, or None for any other plugin."""
    if type_ != "lookup":
        return None
    try:
        lookup = find_lookup(cast("Any", call.templar), plugin)
    except LookupFailed as error:
        raise LookupFailed(f"lookup 'config': Unable to load lookup plugin {plugin!r}: {error}") from error
    return lookup if hasattr(lookup, "option") else None


def _check_plugin(type_: str, plugin: str) -> None:
    if type_ not in PLUGIN_TYPES:
        raise LookupFailed(f"lookup 'config': unknown plugin_type {type_!r}", help=f"one of {', '.join(PLUGIN_TYPES)}")
    if "." in plugin and not plugin.startswith(CORE_PREFIXES):
        plugin_names = sorted({option.plugin for option in PLUGIN_OPTIONS if option.type == type_})
        raise LookupFailed(
            f"lookup 'config': Unable to load {type_} plugin {plugin!r}: its settings are unknown",
            help=f"settings are known for {', '.join(plugin_names)}" if plugin_names else "",
        )


def _report_missing(name: str, plugin: str | None, on_missing: str, call: LookupCall) -> None:
    if on_missing == "skip":
        return
    message = f"lookup 'config': No config definition exists for {name!r}" + (f" of {plugin}" if plugin else "")
    suggestion = nearest(
        name, [row.ansible_name for row in BASE_SETTINGS] + [row.name for row in BASE_SETTINGS if row.own]
    )
    hint = f"did you mean {suggestion}?" if suggestion else ""
    if on_missing == "warn":
        call.on_warning(Diagnostic("unknown-setting", message, help=hint, severity=Severity.WARNING))
        return
    raise LookupFailed(message, help=hint)
