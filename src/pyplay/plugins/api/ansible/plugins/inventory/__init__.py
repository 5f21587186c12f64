"""The base classes of inventory plugins.

A plugin does not change the inventory directly. Its hosts, groups and variables go into a `Fragment`, which is merged
into the inventory after the source has been parsed.
Source: the Ansible documentation, "Developing dynamic inventory".
"""

from __future__ import annotations

import hashlib
import os
from typing import TYPE_CHECKING, Any

from pyplay.base.diagnostics.model import Diagnostic, Severity
from pyplay.base.source import inputs
from pyplay.base.source.json_cache import JsonCache
from pyplay.base.source.text import Trusted, may_be_evaluated
from pyplay.language.inventory.construct import Constructor, safe_group_name
from pyplay.language.inventory.ranges import expand_host, expand_range
from pyplay.plugins.api.ansible.errors import AnsibleError, AnsibleParserError
from pyplay.plugins.api.ansible.inventory.group import to_safe_group_name as to_safe_group_name
from pyplay.plugins.api.ansible.parsing.utils.addresses import parse_address as parse_address
from pyplay.plugins.api.ansible.plugins import AnsiblePlugin
from pyplay.plugins.api.inventory_cache import CacheBackend, InventoryCache

if TYPE_CHECKING:
    from collections.abc import Iterable, Mapping

    from pyplay.base.source.shapes import Variables
    from pyplay.language.inventory.context import ParseContext


class InventoryTemplar:
    """The `templar` of inventory plugins."""

    def __init__(self, context: ParseContext) -> None:
        self._context = context
        self.available_variables: Variables = dict(context.extra_vars)

    def template(self, variable: Any, *_: Any, **__: Any) -> Any:
        """Return `variable` rendered."""
        render = self._context.render
        return variable if render is None else render(variable, self.available_variables)

    def evaluate_expression(self, expression: str, **_: Any) -> Any:
        """Return the value of an expression that a user wrote. Raises AnsibleError for other text."""
        if not may_be_evaluated(expression):
            raise AnsibleError("the expression comes from untrusted data, so it is not evaluated")
        return self.template(Trusted(f"{{{{ {expression} }}}}", expression.origin))

    def evaluate_conditional(self, conditional: Any) -> bool:
        """Whether a condition holds."""
        return conditional if isinstance(conditional, bool) else bool(self.evaluate_expression(conditional))

    @staticmethod
    def is_template(data: Any) -> bool:
        """Whether `data` has template syntax."""
        return isinstance(data, str) and ("{{" in data or "{%" in data)


class BaseInventoryPlugin(AnsiblePlugin):
    """The base of all inventory plugins."""

    TYPE = "generator"
    NAME = ""
    _sanitize_group_name = staticmethod(safe_group_name)

    def __init__(self) -> None:
        super().__init__()
        self.inventory: Any = None
        self.loader: Any = None
        self.templar: Any = None
        self.display = self._display
        self._vars: dict[str, Any] = {}
        self._context: Any = None
        self._fragment: Any = None

    def parse(self, inventory: Any, loader: Any, path: Any, cache: bool = True) -> None:
        """Prepare to read an inventory source. Plugins call this at the start of their own `parse`."""
        del cache, path
        self.inventory, self.loader = inventory, loader
        self.templar = InventoryTemplar(self._context)

    def verify_file(self, path: str) -> bool:
        """Whether there is a file at `path`."""
        return inputs.is_file(path) and inputs.access(path, os.R_OK)

    def _read_config_data(self, path: str) -> Any:
        """Read the YAML file at `path`, set the options from it, and return its content. Raises AnsibleParserError."""
        data = self.loader.document(path)
        if not data:
            raise AnsibleParserError(f"{path} is empty")
        if not isinstance(data, dict):
            raise AnsibleParserError(f"the configuration in {path} is not a mapping")
        if not self._is_own_name(str(data.get("plugin", ""))):  # pyright: ignore[reportUnknownMemberType, reportUnknownArgumentType]  # YAML
            raise AnsibleParserError(f"{path} is not a configuration for {self.NAME}")
        self.set_options(direct=data, var_options=self._context.extra_vars)  # pyright: ignore[reportUnknownArgumentType]  # YAML
        return data  # pyright: ignore[reportUnknownVariableType]  # YAML

    def _is_own_name(self, plugin: str) -> bool:
        names = {self.NAME, self._load_name, *getattr(self, "_redirected_names", ())}
        return plugin in names or plugin.rpartition(".")[2] == self.NAME.rpartition(".")[2]

    def _consume_options(self, data: Mapping[str, Any]) -> None:
        """Set each documented option that appears in `data`."""
        for name in self._table().definitions:
            if name in data:
                self.set_option(name, data[name])

    def _populate_host_vars(
        self, hosts: Iterable[str], variables: Variables, group: str | None = None, port: int | None = None
    ) -> None:
        """Add hosts with these variables."""
        for host in hosts:
            self.inventory.add_host(host, group=group, port=port)
            for name, value in variables.items():
                self.inventory.set_variable(host, name, value)

    def _expand_hostpattern(self, hostpattern: str) -> tuple[list[str], int | None]:
        """Return the host names and port of a pattern: `web[1:2]:22` gives `(["web1", "web2"], 22)`."""
        return expand_host(hostpattern)


class BaseFileInventoryPlugin(BaseInventoryPlugin):
    """The base of plugins that read a file."""

    TYPE = "storage"


class Cacheable:
    """A mixin for plugins that cache their results, in memory, in JSON files or in a cache plugin."""

    _cached: InventoryCache | None = None
    _find_cache: Any = None

    @property
    def cache(self) -> InventoryCache:
        """The cached results by key."""
        if self._cached is None:
            self._cached = InventoryCache(self._create_backend())
        return self._cached

    @property
    def _cache(self) -> InventoryCache:
        return self.cache

    @_cache.setter
    def _cache(self, values: Mapping[str, Any]) -> None:
        self.cache.replace(values)

    def load_cache_plugin(self) -> None:
        """Reload the cache from its files."""
        self._cached = None

    def _create_backend(self) -> CacheBackend | None:
        """Return the storage for the cache, or None if it is kept only in memory.

        Raises AnsibleError if `jsonfile` is selected without a directory.
        """
        options: Any = getattr(self, "_options", None)

        def get(name: str) -> Any:
            return options.get(name)[0] if options is not None and name in options.definitions else None

        if not get("cache"):
            return None
        kind = str(get("cache_plugin") or "memory").rpartition(".")[2]
        if kind == "memory":
            return None
        if kind != "jsonfile":
            cache_options = {
                "_uri": get("cache_connection"),
                "_prefix": get("cache_prefix"),
                "_timeout": get("cache_timeout"),
            }
            if self._find_cache is not None and (cache := self._find_cache(str(get("cache_plugin")), cache_options)):
                return cache
            message = f"the inventory plugin's results are not cached: unknown cache_plugin '{kind}'"
            help_ = "set cache_plugin to jsonfile, and cache_connection to a directory"
            warning = Diagnostic("inventory-cache", message, help=help_, severity=Severity.WARNING)
            getattr(self, "_context").on_warning(warning)  # noqa: B009  # defined by BaseInventoryPlugin
            return None
        directory = get("cache_connection")
        if not directory:
            raise AnsibleError(
                "cache_plugin jsonfile needs a directory", help_text="set cache_connection to a directory"
            )
        return JsonCache(str(directory), timeout=get("cache_timeout") or 0, prefix=get("cache_prefix") or "")

    def get_cache_key(self, path: str) -> str:
        """Return the key for a source."""
        digest = hashlib.sha256(path.encode()).hexdigest()[:10]
        return f"{getattr(self, 'NAME', '')}_{digest}"

    def update_cache_if_changed(self) -> None:
        """Write new entries to the cache files. Raises AnsibleError."""
        if self._cached is not None:
            self._cached.write()

    def set_cache_plugin(self) -> None:
        """Write new entries to the cache files. Raises AnsibleError."""
        self.update_cache_if_changed()

    def clear_cache(self) -> None:
        """Clear the cache."""
        self.cache.clear()


class Constructable:
    """A mixin for plugins that build variables and groups from expressions: `compose`, `groups`, `keyed_groups`."""

    _context: Any
    _fragment: Any
    inventory: Any

    def _constructor(self, strict: bool, **config: Any) -> Constructor:  # the plugins' signature
        get = getattr(self, "get_option", None)
        try:
            leading = get("leading_separator") if get is not None else True
        except KeyError:
            leading = True
        if self._context.render is None:
            raise AnsibleError("this inventory plugin needs templating, which is not available here")
        options = {"strict": strict, "leading_separator": leading is not False, **config}
        return Constructor(options, self._fragment_source(), self._context.render, self._fragment)

    def _fragment_source(self) -> str:
        return str(getattr(self, "_source", "<inventory plugin>"))

    def _variables_for(self, host: str, variables: Variables | None, fetch_hostvars: bool) -> dict[str, Any]:
        known_host = self.inventory.get_host(host) if fetch_hostvars else None
        return {**(variables or {}), **(known_host.get_vars() if known_host is not None else {})}

    def _compose(self, template: str, variables: Variables, disable_lookups: bool | None = None) -> Any:
        del disable_lookups
        return self._constructor(strict=True).evaluate(template, variables)

    def _set_composite_vars(
        self, compose: Any, variables: Variables, host: str, strict: bool = False
    ) -> None:  # fmt: skip
        for name, value in self._constructor(strict, compose=compose or {}).compose(host, variables).items():
            self.inventory.set_variable(host, name, value)

    def _add_host_to_composed_groups(
        self, groups: Any, variables: Any, host: str, strict: bool = False, fetch_hostvars: bool = True
    ) -> None:  # fmt: skip
        host_variables = self._variables_for(host, variables, fetch_hostvars)
        self._constructor(strict, groups=groups or {}).conditional_groups(host, host_variables)

    def _add_host_to_keyed_groups(
        self, keys: Any, variables: Any, host: str, strict: bool = False, fetch_hostvars: bool = True
    ) -> None:  # fmt: skip
        host_variables = self._variables_for(host, variables, fetch_hostvars)
        constructor = self._constructor(strict, keyed_groups=list(keys or ()))
        for entry in constructor.entries():
            constructor.keyed_group(host, entry, host_variables)


def detect_range(line: str | None = None) -> bool:
    """Whether a host name contains a range, as `web[1:3]` does."""
    return bool(line) and "[" in str(line) and ":" in str(line) and "]" in str(line)


expand_hostname_range = expand_range
