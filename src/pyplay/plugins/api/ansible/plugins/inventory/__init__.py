"""The base classes of inventory plugins. They reach the run through their `loader`, an `InventoryLoader`.

Source: the Ansible documentation, "Developing dynamic inventory".
"""

import hashlib
import os
from functools import cached_property
from typing import Any
lazy from collections.abc import Iterable

from pyplay.base.diagnostics.model import Diagnostic, Severity
from pyplay.base.diagnostics.suggest import did_you_mean
from pyplay.base.source import inputs
from pyplay.base.source.shapes import is_map
from pyplay.base.source.text import origin_of_key
from pyplay.language.inventory.model import INVALID_IN_GROUP_NAMES
from pyplay.language.inventory.ranges import expand_host, expand_range
from pyplay.plugins.api.ansible.errors import AnsibleError as AnsibleError
from pyplay.plugins.api.ansible.errors import AnsibleParserError
from pyplay.plugins.api.ansible.parsing.utils.addresses import parse_address as parse_address
from pyplay.plugins.api.ansible.plugins import AnsiblePlugin
from pyplay.plugins.api.inventory_cache import InventoryCache
from pyplay.plugins.api.templar import PluginTemplar
lazy from pyplay.base.source.shapes import Variables
lazy from pyplay.plugins.api.construct import Constructor


def to_safe_group_name(name: str) -> str:
    """Replace the characters of `name` that are invalid in variable names."""
    return INVALID_IN_GROUP_NAMES.sub("_", name)


def detect_range(line: str) -> bool:
    """Whether a host name may contain a range, as `web[1:3]` does."""
    return "[" in line


def expand_hostname_range(line: str | None = None) -> list[str]:
    """Return the names that a name with ranges stands for. Raises AnsibleError."""
    try:
        return expand_range(line) if line else []
    except ValueError as error:
        raise AnsibleError(str(error)) from error


class BaseInventoryPlugin(AnsiblePlugin):
    """The base of all inventory plugins."""

    TYPE = "generator"
    NAME = ""
    trusted_by_default = False
    """Whether all text that the plugin passes to `set_variable` is a template."""
    inventory: Any = None
    loader: Any = None
    _vars: Any = None
    _sanitize_group_name = staticmethod(to_safe_group_name)

    @cached_property
    def display(self) -> Any:
        """The run's `Display`."""
        return self._display or self.loader.display

    @cached_property
    def templar(self) -> Any:
        """A templar without variables. The extra variables are in `_vars`."""
        return PluginTemplar(self.loader)

    def parse(self, inventory: Any, loader: Any, path: Any, cache: bool = True) -> None:
        """Prepare to read an inventory source. Plugins call this at the start of their own `parse`."""
        del cache, path
        self.inventory, self.loader, self._vars = inventory, loader, dict(loader.extra_vars)

    def verify_file(self, path: str) -> bool:
        """Whether there is something readable at `path`."""
        return inputs.exists(path) and inputs.access(path, os.R_OK)

    def _read_config_data(self, path: str) -> Any:
        """Read the YAML file at `path`, set the options from it, and return its content. Raises AnsibleParserError."""
        data = self.loader.load_from_file(path, trusted_as_template=True)
        if not data:
            raise AnsibleParserError(f"{path} is empty")
        if not is_map(data):
            raise AnsibleParserError(f"the configuration in {path} is not a mapping")
        if not self._is_own_name(str(data.get("plugin", ""))):
            raise AnsibleParserError(f"{path} is not a configuration for {self.NAME}")
        self._warn_of_misspelt_options(data, path)
        self.set_options(direct=data, var_options=self._vars)
        if self._options.get("cache"):
            self._cache = self.loader.open_cache(self)
        return data

    def _is_own_name(self, plugin: str) -> bool:
        names = {self.NAME, self._load_name, *getattr(self, "_redirected_names", ())}
        return plugin in names or plugin.rpartition(".")[2] == self.NAME.rpartition(".")[2]

    def _warn_of_misspelt_options(self, data: Any, path: str) -> None:
        """Warn of keys that are nearly a documented option. A misspelt filter would select all hosts."""
        definitions = self.option_definitions
        known = ["plugin", *definitions, *(name for each in definitions.values() for name in each.get("aliases") or ())]
        for key in data:
            if key not in known and (hint := did_you_mean(str(key), known)):
                message, origin = f"the plugin '{data['plugin']}' has no option '{key}'", origin_of_key(data, key, path)
                self.loader.on_warning(
                    Diagnostic("unknown-option", message, origin, len(str(key)), help=hint, severity=Severity.WARNING)
                )

    def _consume_options(self, data: dict[str, Any]) -> None:
        """Move the values of documented options from `data` into the options."""
        self._options.update({name: data.pop(name) for name in self._options if name in data})

    def _populate_host_vars(
        self, hosts: Iterable[str], variables: Any, group: str | None = None, port: int | None = None
    ) -> None:
        """Add hosts with these variables. Raises AnsibleParserError."""
        if not hasattr(variables, "items"):
            raise AnsibleParserError(f"the variables of a host must be a mapping, not {type(variables).__name__}")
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

    loader: Any

    @cached_property
    def _cache(self) -> InventoryCache:
        return InventoryCache()

    @property
    def cache(self) -> InventoryCache:
        """The cached results by key."""
        return self._cache

    def load_cache_plugin(self) -> None:
        """Open the cache that the options name. Raises AnsibleError."""
        self._cache = self.loader.open_cache(self)

    def get_cache_key(self, path: str) -> str:
        """Return the key for a source."""
        return f"{getattr(self, 'NAME', '')}_{self._get_cache_prefix(path)}"

    def _get_cache_prefix(self, path: str) -> str:
        return hashlib.sha256(f"{getattr(self, 'NAME', '')} {path}".encode()).hexdigest()[:10]

    def update_cache_if_changed(self) -> None:
        """Save the entries that have got a new value. Raises AnsibleError."""
        self._cache.update_cache_if_changed()

    def set_cache_plugin(self) -> None:
        """Save all entries. Raises AnsibleError."""
        self._cache.set_cache()

    def clear_cache(self) -> None:
        """Clear the cache."""
        self._cache.clear()


class Constructable:
    """A mixin for plugins that build variables and groups from expressions: `compose`, `groups`, `keyed_groups`."""

    loader: Any

    @cached_property
    def _pyplay_constructor(self) -> Constructor:
        return self.loader.new_constructor(self)

    def _compose(self, template: Any, variables: Variables, disable_lookups: bool | None = None) -> Any:
        del disable_lookups
        return self._pyplay_constructor.evaluate(template, variables)

    def _set_composite_vars(self, compose: Any, variables: Variables, host: str, strict: bool = False) -> None:
        self._pyplay_constructor.set_variables(compose, variables, host, strict=strict)

    def _add_host_to_composed_groups(
        self, groups: Any, variables: Any, host: str, strict: bool = False, fetch_hostvars: bool = True
    ) -> None:  # fmt: skip
        self._pyplay_constructor.join_groups(groups, variables, host, strict=strict, fetch=fetch_hostvars)

    def _add_host_to_keyed_groups(
        self, keys: Any, variables: Any, host: str, strict: bool = False, fetch_hostvars: bool = True
    ) -> None:  # fmt: skip
        self._pyplay_constructor.join_keyed_groups(keys, variables, host, strict=strict, fetch=fetch_hostvars)
