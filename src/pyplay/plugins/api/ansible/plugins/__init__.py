"""The base of all plugins."""

from functools import cached_property
from typing import Any
lazy from collections.abc import Mapping

from pyplay.base.source.prefixes import short_name
from pyplay.plugins.api.plugin_options import PluginOptions


class AnsiblePlugin:
    """The base of all plugins, with options from their DOCUMENTATION."""

    _load_name = ""
    _display: Any = None
    allow_extras = False

    def __repr__(self) -> str:
        return f"{type(self).__name__}({self._load_name!r})"

    @property
    def extras_prefix(self) -> str:
        """The plugin's name without its collection."""
        return self._load_name.rpartition(".")[2]

    def _check_required(self) -> None:
        """Do nothing: `set_options` has checked that."""

    @cached_property
    def _options(self) -> dict[str, Any]:
        """The values of the options. Some plugins read and change this dict."""
        return {}

    @cached_property
    def _pyplay_options(self) -> PluginOptions:
        """What resolves the options. The loader sets it."""
        return PluginOptions({})

    def _pyplay_values(self) -> dict[str, Any]:
        return self._options

    def set_options(
        self, task_keys: Any = None, var_options: Any = None, direct: Mapping[str, Any] | None = None
    ) -> None:
        """Set the options. Those in `direct` override variables, the environment, the ini file and the defaults."""
        values = self._pyplay_options.use(direct, var_options, task_keys).values()
        self._pyplay_values().clear()
        self._pyplay_values().update(values)
        if self.allow_extras and var_options and "_extras" in var_options:
            self._pyplay_values()["_extras"] = var_options["_extras"]
        if self._display is not None:
            for deprecation in self._pyplay_options.deprecations():
                self._display.deprecated(deprecation)

    def get_option(self, option: str, hostvars: Any = None) -> Any:
        """Return the value of an option. Raises KeyError if the plugin's documentation has none of that name."""
        values = self._pyplay_values()
        if option not in values:
            values[option] = self._pyplay_options.get(option, hostvars)[0]
        return values[option]

    def get_option_and_origin(self, option: str, hostvars: Any = None) -> tuple[Any, str]:
        """Return the value of an option and where it came from."""
        return self.get_option(option, hostvars), self._pyplay_options.get(option, hostvars)[1]

    def get_options(self, hostvars: Any = None) -> dict[str, Any]:
        """Return all documented options."""
        return {name: self.get_option(name, hostvars) for name in self.option_definitions}

    def set_option(self, option: str, value: Any) -> None:
        """Set one option."""
        self._pyplay_options.direct[option] = value
        self._pyplay_values()[option] = self._pyplay_options.get(option)[0]

    def has_option(self, option: str) -> bool:
        """Whether there is an option of that name."""
        return option in self.option_definitions or option in self._pyplay_options.direct

    @property
    def option_definitions(self) -> Any:
        """The documented option definitions."""
        return self._pyplay_options.definitions

    def matches_name(self, possible_names: list[str]) -> bool:
        """Whether the plugin was loaded by one of these names."""
        return short_name(getattr(self, "ansible_name", self._load_name)) in map(short_name, possible_names)
