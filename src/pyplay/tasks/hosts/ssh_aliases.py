"""The options of the connections `paramiko` and `libssh`, for whose hosts pyplay uses its own SSH client."""

import shlex
from typing import Any

from pyplay.base.config.setting import Setting, SettingKind
from pyplay.transport.connection.containers.base import option
lazy from pyplay.tasks.hosts.container_settings import EngineSettings
lazy from pyplay.tasks.hosts.option_sources import OptionSources

_SSH_FLAGS = {
    "proxy_command": "-oProxyCommand=",
    "publickey_algorithms": "-oPubkeyAcceptedAlgorithms=",
    "hostkeys": "-oHostKeyAlgorithms=",
    "key_exchange_algorithms": "-oKexAlgorithms=",
    "config_file": "-F",
}
"""The options that stand for an argument of ssh. The others stand for the variable `ansible_NAME`."""


def _libssh(name: str, variables: str, key: str = "", **options: Any) -> Setting:
    key = key or name
    return option(name, variables, "", env=f"ANSIBLE_LIBSSH_{key.upper()}", ini=f"libssh_connection.{key}", **options)


_OPTIONS = {
    "paramiko": (
        *(
            option(name, f"ansible_paramiko_{name}", "")
            for name in ("host", "port", "user", "private_key_file", "host_key_checking", "timeout", "proxy_command")
        ),
        option("password", "ansible_paramiko_pass ansible_paramiko_password", ""),
    ),
    "libssh": (
        option("host", "ansible_libssh_host", ""),
        option("password", "ansible_libssh_pass ansible_libssh_password", ""),
        option("private_key_passphrase", "ansible_private_key_password", ""),
        _libssh("user", "ansible_libssh_user", "remote_user"),
        _libssh("host_key_checking", "ansible_libssh_host_key_checking", kind=SettingKind.BOOL),
        _libssh("proxy_command", "ansible_paramiko_proxy_command ansible_libssh_proxy_command"),
        *(_libssh(name, f"ansible_libssh_{name}") for name in _SSH_FLAGS if name != "proxy_command"),
    ),
}


class SshAlias:
    """What the variables and settings of the connection `name` say about one host."""

    def __init__(self, name: str, sources: OptionSources, cache: EngineSettings) -> None:
        self._rows, self._sources = {row.name: row for row in _OPTIONS[name]}, sources
        self._settings = cache.of(name, _OPTIONS[name])

    def read(self, *names: str) -> Any:
        """Return an ssh variable by any of its `names`, or by this connection's own, which win."""
        row = self._rows.get(names[0].removeprefix("ansible_"))
        value = self._sources.variable(*names, *(row.variables if row else ()))
        return self._settings.get(row.name) if value is None and row else value

    def ssh_arguments(self) -> str:
        """Return the arguments of ssh for the other options, each after a space."""
        rows = (row for row in self._rows.values() if row.name in _SSH_FLAGS)
        values = {row.name: self._sources.variable(*row.variables) or self._settings.get(row.name) for row in rows}
        return "".join(f" {shlex.quote(f'{_SSH_FLAGS[name]}{value}')}" for name, value in values.items() if value)
