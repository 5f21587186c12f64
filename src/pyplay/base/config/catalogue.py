"""Look up any of Ansible's configuration settings by its Ansible name, with its value and where it was set.

The catalogue joins three tables: our own settings, the third-party settings that only Ansible has, and the options of
plugins. A *row* is one entry of such a table, a `Setting` object.

A run itself reads only `Settings`. The catalogue is built on demand, for `pyplay config`, the `config` lookup and
plugins that read `ansible.constants`.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from functools import cached_property
from typing import Any

from pyplay.base.config.plugin_settings import PLUGIN_ONLY, PLUGIN_OPTIONS, PLUGIN_ROWS, PluginOption, read_plugin_rows
from pyplay.base.config.setting import Setting, SettingKind
from pyplay.base.config.settings import SETTINGS, Settings
from pyplay.base.config.settings_load import LoadedSettings, read_settings
from pyplay.base.config.third_party_settings import THIRD_PARTY_SETTINGS, read_third_party
from pyplay.base.dataclass import dataclass
from pyplay.base.source.prefixes import short_name
lazy from pyplay.base.source.shapes import Variables

DEFAULT = "default"
BASE_SETTINGS: tuple[Setting, ...] = tuple(
    sorted(
        (*(row for row in SETTINGS if row.name not in PLUGIN_ONLY), *THIRD_PARTY_SETTINGS),
        key=lambda row: row.ansible_name,
    )
)
"""The settings that are not specific to a plugin, sorted by their Ansible names."""

_SERVER_OPTIONS = {
    "url": (SettingKind.TEXT, "URL of the server."),
    "username": (SettingKind.TEXT, "User to log in as."),
    "password": (SettingKind.TEXT, "Password of that user."),
    "token": (SettingKind.TEXT, "Token to log in with."),
    "auth_url": (SettingKind.TEXT, "URL that issues tokens."),
    "validate_certs": (SettingKind.BOOL, "Check the server's certificate."),
    "client_id": (SettingKind.TEXT, "Client id for requesting a token."),
    "client_secret": (SettingKind.TEXT, "Client secret for requesting a token."),
    "timeout": (SettingKind.INT, "Server timeout in seconds."),
}


@dataclass(frozen=True, slots=True)
class SettingValue:
    """One setting: its name, value, and origin (`default`, `env: NAME`, `var: NAME`, or the configuration file)."""

    name: str
    row: Setting
    value: Any
    origin: str = DEFAULT

    @property
    def changed(self) -> bool:
        """Whether the setting was set explicitly, even if to its default value."""
        return self.origin != DEFAULT


class Catalogue:
    """The values of all settings, given a run's own `settings`, environment and working directory.

    Third-party settings are parsed on first use, so any method may raise OptionsError for an invalid value.
    """

    def __init__(self, settings: Settings, environ: Mapping[str, str], cwd: str) -> None:
        self._settings, self._environ, self._cwd = settings, environ, cwd

    def base(self) -> list[SettingValue]:
        """Return the settings that are not specific to a plugin, sorted by name."""
        return [self._entry(row.ansible_name, row) for row in BASE_SETTINGS]

    def find(self, name: str) -> SettingValue | None:
        """Return the setting `name`, given as Ansible's name (`DEFAULT_FORKS`) or ours (`forks`), or None."""
        if name == "CONFIG_FILE":
            return SettingValue(name, Setting("config_file", SettingKind.PATH, None, ""), self._settings.config_file)
        row = find_row(name)
        return self._entry(name, row) if row else None

    def plugins(self, type_: str, options: Sequence[PluginOption] = PLUGIN_OPTIONS) -> dict[str, list[SettingValue]]:
        """Return the options of all plugins of one type, by plugin name. Plugins and options are sorted by name."""
        by_plugin: dict[str, list[SettingValue]] = {}
        for option in sorted(options, key=lambda option: (option.plugin, option.name)):
            if option.type == type_:
                by_plugin.setdefault(option.plugin, []).append(self._option(option))
        return by_plugin

    def plugin_option(self, type_: str, plugin: str, name: str, variables: Variables) -> SettingValue | None:
        """Return the option `name` of a plugin, or None if it has no such option.

        `variables` are a host's variables, which may override the configured value.
        """
        plugin = short_name(plugin)
        for option in PLUGIN_OPTIONS:
            if (option.type, option.plugin, option.name) == (type_, plugin, name):
                return _from_variables(name, option.rows[-1], option.variables, variables) or self._option(option)
        return None

    def galaxy_servers(self) -> dict[str, list[SettingValue]]:
        """Return the options of each Galaxy server, in the order of `server_list`."""
        return {server: self._server(server) for server in self._third_party.values["galaxy_server_list"] or ()}

    def _server(self, server: str) -> list[SettingValue]:
        timeout = self._third_party.values["galaxy_server_timeout"]
        rows = [
            Setting(
                name,
                kind,
                timeout if name == "timeout" else None,
                doc,
                env=(f"ANSIBLE_GALAXY_SERVER_{server.upper()}_{name.upper()}",),
                ini=((f"galaxy_server.{server}", name),),
                own=False,
            )
            for name, (kind, doc) in _SERVER_OPTIONS.items()
        ]
        loaded = read_settings(rows, self._environ, self._cwd, whole=False)
        return [
            SettingValue(row.name, row, loaded.values[row.name], self._origin(loaded.origins.get(row.name)))
            for row in rows
        ]

    @cached_property
    def _third_party(self) -> LoadedSettings:
        return read_third_party(self._environ, self._cwd)

    @cached_property
    def _plugin_rows(self) -> LoadedSettings:
        return read_plugin_rows(self._environ, self._cwd)

    def _option(self, option: PluginOption) -> SettingValue:
        """Return the value of a plugin option: that of its last row that is set, or else the default of its first."""
        entries = [self._entry(option.name, row) for row in option.rows]
        return next((entry for entry in reversed(entries) if entry.changed), entries[0])

    def _entry(self, name: str, row: Setting) -> SettingValue:
        """Return the value of `row`, labelled `name`, from whichever table the row belongs to."""
        if row.own:
            value, source = getattr(self._settings, row.name), self._settings.origins.get(row.name)
        else:
            loaded = self._third_party if row.ansible else self._plugin_rows
            if not row.ansible and row not in PLUGIN_ROWS:  # an option of a user or collection plugin
                loaded = read_settings([row], self._environ, self._cwd, whole=False)
            value, source = loaded.values[row.name], loaded.origins.get(row.name)
        return SettingValue(name, row, value, self._origin(source))

    def _origin(self, source: str | None) -> str:
        """Convert a source such as `ANSIBLE_FORKS` or `[defaults] forks` to the form of `SettingValue.origin`."""
        if source is None:
            return DEFAULT
        return str(self._settings.config_file) if source.startswith("[") else f"env: {source}"


def find_row(name: str) -> Setting | None:
    """Return the setting `name`, which is either Ansible's name or our lower-case one."""
    for row in (*SETTINGS, *THIRD_PARTY_SETTINGS):
        if name in (row.ansible_name, row.name) and (row.own or name == row.ansible):
            return row
    return None


def plain_value(value: Any) -> Any:
    """Return a setting's value for JSON and templates, with tuples converted to lists."""
    return list[Any](value) if isinstance(value, tuple) else value  # pyright: ignore[reportUnknownArgumentType]  # any


def from_variables(entry: SettingValue, variables: Variables) -> SettingValue:
    """Return `entry` with the value of the host variable that overrides it, or unchanged if none is set."""
    return _from_variables(entry.name, entry.row, entry.row.variables, variables) or entry


def _from_variables(name: str, row: Setting, names: tuple[str, ...], variables: Variables) -> SettingValue | None:
    for variable in reversed(names):
        if variable in variables:
            return SettingValue(name, row, variables[variable], f"var: {variable}")
    return None


def all_rows() -> Iterator[Setting]:
    """Yield every row once, including plugin settings."""
    yield from dict.fromkeys((*BASE_SETTINGS, *(row for option in PLUGIN_OPTIONS for row in option.rows)))
