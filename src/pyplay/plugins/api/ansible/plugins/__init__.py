"""The base of all plugins."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from pyplay.base.source.prefixes import short_name
from pyplay.plugins.api.plugin_options import PluginOptions

if TYPE_CHECKING:
    from collections.abc import Mapping


class AnsiblePlugin:
    """The base of all plugins, with options from their DOCUMENTATION."""

    _load_name = ""
    _options: PluginOptions | None = None
    _display: Any = None

    def set_options(
        self, task_keys: Any = None, var_options: Any = None, direct: Mapping[str, Any] | None = None
    ) -> None:
        """Set the options. Those in `direct` override variables, the environment, the ini file and the defaults."""
        self._table().use(direct or {}, var_options if var_options is not None else {}, task_keys or {})
        if self._display is not None:
            for deprecation in self._table().deprecations():
                self._display.deprecated(deprecation)

    def get_option(self, option: str, hostvars: Any = None) -> Any:
        """Return the value of an option. Raises KeyError if the plugin's documentation has none of that name."""
        return self._table().get(option, hostvars)[0]

    def get_option_and_origin(self, option: str, hostvars: Any = None) -> tuple[Any, str]:
        """Return the value of an option and where it came from."""
        return self._table().get(option, hostvars)

    def get_options(self, hostvars: Any = None) -> dict[str, Any]:
        """Return all options."""
        return {name: self._table().get(name, hostvars)[0] for name in self._table().names()}

    def set_option(self, option: str, value: Any) -> None:
        """Set one option."""
        self._table().direct[option] = value

    def has_option(self, option: str) -> bool:
        """Whether there is an option of that name."""
        return option in self._table().names()

    @property
    def option_definitions(self) -> Any:
        """The documented option definitions."""
        return self._table().definitions

    def matches_name(self, possible_names: list[str]) -> bool:
        """Whether the plugin was loaded by one of these names."""
        return short_name(getattr(self, "ansible_name", self._load_name)) in map(short_name, possible_names)

    def _table(self) -> PluginOptions:
        if self._options is None:
            self._options = PluginOptions({})
        return self._options
