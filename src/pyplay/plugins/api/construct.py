"""Compute host variables and groups from expressions: the options `compose`, `groups` and `keyed_groups`.

Source: the documentation of Ansible's `constructed` inventory plugin; observed with ansible-core 2.16 and 2.22.
"""

# ruff: noqa: SLF001  # plugins replace `_compose` and `_sanitize_group_name`

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping
from contextlib import suppress
from functools import partial
from typing import Any, NamedTuple

from pyplay.base.diagnostics.errors import InventoryError
from pyplay.base.diagnostics.model import Diagnostic, Origin, Severity
from pyplay.base.source.combining import combine_layers
from pyplay.base.source.shapes import Variables, is_list, is_map
from pyplay.base.source.text import Trusted, origin_of, origin_of_key
from pyplay.language.templating.omit import OMIT
from pyplay.language.templating.syntax import has_template
from pyplay.plugins.api.ansible.errors import AnsibleTemplateError
from pyplay.remote.module_utils.core_version import COMPAT_NOTE
lazy from pyplay.base.config.settings import Settings


class _Entry(NamedTuple):
    """An entry of `compose`, `groups` or `keyed_groups`: what it makes, in words, and where it is written."""

    what: str
    origin: Origin


class Constructor:
    """Evaluates the entries for the hosts of `plugin`, which reads the file `source`.

    An entry that fails for a host is dropped, unless `strict` is set.

    Attributes:
        drops: How often that has happened.
    """

    def __init__(self, plugin: Any, source: str, settings: Settings) -> None:
        self._plugin, self._source, self._settings = plugin, source, settings
        self.drops = 0
        self._errors: dict[_Entry, str | None] = {}  # None once the entry has worked for a host

    def warnings(self) -> Iterator[Diagnostic]:
        """Yield a warning for each entry that has failed for every host."""
        for (what, origin), error in self._errors.items():
            if error is not None:
                message = f"{what} is left out, since its expression fails for every host"
                yield Diagnostic("dropped-expression", message, origin, notes=(error,), severity=Severity.WARNING)

    def evaluate(self, expression: Any, variables: Variables) -> Any:
        """Return the value of an expression that is written without `{{ }}`. Raises AnsibleError."""
        templar, text = self._plugin.templar, self._text(expression)
        templar.available_variables = self._combined(variables, self._extra_vars())
        if not self._settings.gives_old_values:
            return templar.evaluate_expression(text)
        value = templar.template(Trusted(f"{{{{{text}}}}}", text.origin))
        is_users_template = isinstance(value, str) and has_template(value) and value in text
        return Trusted(value, text.origin) if is_users_template else value

    def set_variables(self, compose: Any, variables: Variables, host: str, *, strict: bool) -> None:
        """Set the variables that `compose` defines for `host`."""
        for name, expression in self._mapping(compose, "compose").items():
            entry = _Entry(f"the variable '{name}'", origin_of_key(compose, name, self._source))
            value = self._attempt(entry, host, partial(self._plugin._compose, expression, variables), strict=strict)
            if value is not OMIT:
                self._plugin.inventory.set_variable(host, name, value)

    def join_groups(self, groups: Any, variables: Variables, host: str, *, strict: bool, fetch: bool) -> None:
        """Add `host` to the `groups` whose condition holds for it. With `fetch`, they see its own variables, too."""
        variables = self._with_host(variables, host) if groups and fetch else variables
        for name, condition in self._mapping(groups, "groups").items():
            entry = _Entry(f"the group '{name}'", origin_of_key(groups, name, self._source))
            if self._attempt(entry, host, partial(self._holds, condition, variables), strict=strict) is True:
                self._plugin.inventory.add_child(self._group(name), host)

    def join_keyed_groups(self, keys: Any, variables: Variables, host: str, *, strict: bool, fetch: bool) -> None:
        """Add `host` to the groups that are named after the values of the expressions in `keys`."""
        if keys and not is_list(keys):
            raise self._error("'keyed_groups' must be a list", keys)
        for keyed in keys or ():
            if not keyed or not is_map(keyed):
                raise self._error("a keyed group must be a mapping with 'key'", keyed)
            variables = self._with_host(variables, host) if fetch else variables
            entry = _Entry(f"the keyed group of '{keyed.get('key')}'", origin_of_key(keyed, "key", self._source))
            result = self._attempt(entry, host, partial(self._key_and_parent, keyed, variables), strict=strict)
            if result is not OMIT:
                self._join(host, keyed, *result, strict=strict)

    def _attempt(self, entry: _Entry, host: str, evaluate: Callable[[], Any], *, strict: bool) -> Any:
        """Return the result of `evaluate`, or OMIT if the entry is dropped."""
        try:
            value = evaluate()
        except Exception as error:  # `_compose` may be the plugin's own
            if strict:
                message = f"cannot construct {entry.what} for host '{host}': {error}"
                raise InventoryError([Diagnostic("constructed", message, entry.origin)]) from error
            self._errors.setdefault(entry, f"for {host}: {error}")
            self.drops += 1
            return OMIT
        self._errors[entry] = None
        return value

    def _holds(self, condition: Any, variables: Variables) -> bool:
        if isinstance(condition, bool):
            return condition
        templar, text = self._plugin.templar, self._text(condition)
        templar.available_variables = variables
        if self._settings.gives_old_values:
            return bool(templar.template(Trusted(f"{{% if {text} %}}x{{% endif %}}", text.origin)))
        return templar.evaluate_conditional(text)

    def _key_and_parent(self, keyed: Mapping[str, Any], variables: Variables) -> Any:
        key = self._plugin._compose(keyed.get("key"), variables)
        if key is OMIT:
            return OMIT
        has_groups = key or keyed.get("default_value") is not None
        parent = self._plugin.templar.template(keyed.get("parent_group")) if has_groups else None
        return key, None if parent is OMIT else parent

    def _join(self, host: str, keyed: Mapping[str, Any], key: Any, parent: Any, *, strict: bool) -> None:
        """Add `host` to the groups for the value `key`, and put them below `parent`."""
        names = self._names(host, keyed, key)
        if strict and not names and key not in ([], {}):
            raise self._error(f"the key of a keyed group is empty for host '{host}'", keyed)
        prefix = keyed.get("prefix", "")
        is_bare = prefix == "" and self._option("leading_separator") is False
        start = "" if is_bare else f"{prefix}{keyed.get('separator', '_')}"
        for name in names:
            group = self._group(f"{start}{name}")
            self._plugin.inventory.add_host(host, group)
            if parent:
                self._plugin.inventory.add_child(self._group(parent), group)

    def _names(self, host: str, keyed: Mapping[str, Any], key: Any) -> list[Any]:
        """Return the group names, without their prefix, for the value of a key."""
        default, separator = keyed.get("default_value"), keyed.get("separator", "_")
        if default is not None and keyed.get("trailing_separator") is not None:
            raise self._error("'default_value' and 'trailing_separator' are mutually exclusive", keyed)
        empty = ("",) if self._settings.gives_old_values else ("", None)

        def filled(value: Any) -> Any:
            return default if default is not None and value in empty else value

        if is_map(key):
            is_short = keyed.get("trailing_separator") is False
            return [
                name if is_short and item in empty else f"{name}{separator}{filled(item)}" for name, item in key.items()
            ]
        if is_list(key):
            return list(map(filled, key))
        if key and not isinstance(key, str):
            kinds, kind = "a string, a list or a mapping", type(key).__name__
            raise self._error(f"the key of a keyed group must be {kinds}, but for host '{host}' it is {kind}", keyed)
        return [filled(key)] if key or (default is not None and key in empty) else []

    def _group(self, name: Any) -> str:
        return self._plugin.inventory.add_group(self._plugin._sanitize_group_name(str(name)))

    def _text(self, value: Any) -> Trusted:
        """Return `value` as an expression. Before ansible-core 2.19, any value stood for its text."""
        if not isinstance(value, str) and not self._settings.accepts_legacy_syntax:
            raise AnsibleTemplateError(f"an expression must be a string, not {value!r}: quote it; {COMPAT_NOTE}")
        return value if isinstance(value, Trusted) else Trusted(str(value), origin_of(value))

    def _option(self, name: str) -> Any:
        with suppress(KeyError):
            return self._plugin.get_option(name)
        return None

    def _extra_vars(self) -> Variables:
        return self._plugin._vars if self._option("use_extra_vars") else {}

    def _with_host(self, variables: Variables, host: str) -> Variables:
        return self._combined(variables or {}, self._plugin.inventory.get_host(host).get_vars())

    def _combined(self, below: Variables, above: Variables) -> Variables:
        return combine_layers((below, above), merging=self._settings.hash_behaviour == "merge") if above else below

    def _mapping(self, value: Any, option: str) -> Mapping[Any, Any]:
        if value and not is_map(value):
            raise self._error(f"'{option}' must be a mapping of names to expressions", value)
        return value or {}

    def _error(self, message: str, value: object) -> InventoryError:
        return InventoryError([Diagnostic("constructed", message, origin_of(value) or Origin(self._source))])
