"""`ansible.constants.config`: plugins' access to other plugins' options, and to settings with their origins."""

import os
from collections.abc import Mapping
from configparser import ConfigParser
from functools import cached_property
from typing import Any

from pyplay.base.config.ini import read_ini
from pyplay.base.source import inputs
from pyplay.plugins.api.ansible.errors import AnsibleError, AnsibleUndefinedConfigEntry
from pyplay.plugins.api.plugin_options import PluginOptions
lazy from pyplay.base.config.catalogue import Catalogue, plain_value
lazy from pyplay.language.templating.secrets import SecretTexts


class PluginConfig:
    """Gives access to the settings, and to the options of every loaded plugin by its type and name."""

    def __init__(self, settings: Any, secrets: SecretTexts | None = None) -> None:
        self._settings, self._secrets = settings, secrets
        self._config_file: str | None = getattr(settings, "config_file", None)
        self._definitions: dict[tuple[str, str], Mapping[str, Any]] = {}
        self.DEPRECATED: list[Any] = []  # deprecated options are reported when they are read
        self.WARNINGS: set[str] = set()

    def initialize_plugin_configuration_definitions(self, plugin_type: str, name: str, defs: Mapping[str, Any]) -> None:
        """Remember the options `defs` of the plugin `name`."""
        self._definitions[plugin_type, name] = defs

    def get_configuration_definitions(
        self, plugin_type: str | None = None, name: str | None = None, ignore_private: bool = False  # noqa: FBT001, FBT002
    ) -> dict[str, Any]:  # fmt: skip
        """Return a plugin's documented options; empty if the plugin is not loaded."""
        definitions = self._definitions.get((str(plugin_type), str(name)), {})
        return {key: value for key, value in definitions.items() if not (ignore_private and key.startswith("_"))}

    def get_configuration_definition(
        self, name: str, plugin_type: str | None = None, plugin_name: str | None = None
    ) -> Any:
        """Return the definition of the option `name` of a plugin.

        If `plugin_type` is given without `plugin_name`, then `name` is the plugin, and all its definitions are
        returned.
        """
        if plugin_type is not None and plugin_name is None:
            return self.get_configuration_definitions(plugin_type, name)
        return self.get_configuration_definitions(plugin_type, plugin_name).get(name)

    def has_configuration_definition(self, plugin_type: str, name: str) -> bool:
        """Whether the plugin `name` was loaded."""
        return (plugin_type, name) in self._definitions

    def get_plugin_vars(self, plugin_type: str, name: str) -> list[str]:
        """Return the variables that set a plugin's options."""
        return [variable for _, variable in self._variables(plugin_type, name)]

    def get_plugin_options_from_var(self, plugin_type: str, name: str, variable: str) -> list[str]:
        """Return the options of a plugin that `variable` sets."""
        return [option for option, each in self._variables(plugin_type, name) if each == variable]

    def _variables(self, plugin_type: str, name: str) -> list[tuple[str, str]]:
        definitions = self.get_configuration_definitions(plugin_type, name)
        return [(option, entry["name"]) for option, each in definitions.items() for entry in each.get("vars") or ()]

    def get_plugin_options(
        self, plugin_type: str, name: str, keys: Any = None, variables: Any = None,
        direct: Mapping[str, Any] | None = None,
    ) -> dict[str, Any]:  # fmt: skip
        """Return the values of all options of a plugin."""
        options = self.new_options(self.get_configuration_definitions(plugin_type, name)).use(direct, variables, keys)
        return {option: options.get(option)[0] for option in options.definitions}

    def get_config_value(self, config: str, *args: Any, **kwargs: Any) -> Any:
        """Return the value of a setting, or of an option of a plugin. Raises AnsibleUndefinedConfigEntry."""
        return self.get_config_value_and_origin(config, *args, **kwargs)[0]

    def get_config_value_and_origin(  # noqa: PLR0917  # Ansible's signature
        self, config: str, cfile: Any = None, plugin_type: str | None = None, plugin_name: str | None = None,
        keys: Any = None, variables: Any = None, direct: Mapping[str, Any] | None = None, **_: Any,
    ) -> tuple[Any, str]:  # fmt: skip
        """Return a value as `get_config_value` does, and where it came from."""
        del cfile
        if plugin_type is None:
            return self._setting(config)
        definitions = self.get_configuration_definitions(plugin_type, plugin_name)
        if config not in definitions:
            raise AnsibleUndefinedConfigEntry(f"the {plugin_type} plugin {plugin_name} has no option {config}")
        return self.new_options(definitions).use(direct, variables, keys).get(config)

    def new_options(self, definitions: Mapping[str, Any]) -> PluginOptions:
        """Return the options of a new plugin instance. They fall back to the environment and the configuration file."""
        return PluginOptions(definitions, self._config_file, read=lambda _: self._ini, secrets=self._secrets)

    @cached_property
    def _ini(self) -> ConfigParser | None:
        return read_ini(self._config_file)

    def _setting(self, name: str) -> tuple[Any, str]:
        if self._settings is None:
            raise AnsibleError("settings are not available here")
        entry = Catalogue(self._settings, os.environ, inputs.getcwd()).find(name)
        if entry is None:
            raise AnsibleUndefinedConfigEntry(f"unknown setting {name}")
        return plain_value(entry.value), entry.origin
