"""Resolve connection options from variables, keywords, command-line options and settings.

These are the sources, from highest to lowest precedence:

1. variables, such as `ansible_user`
2. playbook keywords, such as `remote_user`
3. the command line, such as `-u`
4. settings

If several variables set the same option, the more specific one wins (`ansible_ssh_user` over `ansible_user`). Values
may be templates. They are read again for each task, so `set_fact` and a task's `vars` can change them.

Source: the Ansible documentation, "Controlling how Ansible behaves: precedence rules".
"""

from __future__ import annotations

import os
import pwd
import shlex
from collections.abc import Callable
from dataclasses import field
from functools import lru_cache
from typing import Any

from pyplay.base.config.settings import Settings
from pyplay.base.dataclass import dataclass
from pyplay.base.diagnostics.errors import OptionsError
from pyplay.base.source import inputs
from pyplay.base.source.reads import is_data
from pyplay.base.source.text import origin_of
from pyplay.language.playbook.model import Task
from pyplay.language.templating.templar import Templar
from pyplay.tasks.contract.values import number, truth
from pyplay.tasks.hosts.become_options import method_name, read_become
from pyplay.tasks.hosts.container_settings import EngineSettings
from pyplay.tasks.hosts.option_sources import (
    OptionSources,
    RoutePlugins,
    check_program,
    check_user_with_spaces,
    first,
    secret,
    text,
    texts,
)
from pyplay.transport.connection.base import DEFAULT_SHELL, BecomeOptions, ConnectionOptions
from pyplay.transport.connection.become.start import method_of
from pyplay.transport.connection.kinds import BECOME_METHODS, DEVICE_KINDS, KINDS, LOGIN_KINDS, SSH_ALIASES
from pyplay.transport.connection.login.names import check_login
from pyplay.transport.connection.shells import shell_family
from pyplay.transport.shipping.interpreter import CANDIDATES, is_candidate
lazy from pyplay.base.config.options import RunOptions
lazy from pyplay.tasks.hosts.container_options import engine_name, read_engine
lazy from pyplay.tasks.hosts.ssh_aliases import SshAlias
lazy from pyplay.transport.connection.containers.registry import ENGINES
lazy from pyplay.transport.connection.login.arguments import parse_arguments
lazy from pyplay.transport.connection.login.config import SshConfigError

_INTERPRETER = "ansible_python_interpreter"
_AUTO = frozenset({"auto", "auto_silent", "auto_legacy", "auto_legacy_silent"})
_CORE_SSH_ARGS = "-o ControlMaster=auto -o ControlPersist=60s"


@dataclass(frozen=True, slots=True, kw_only=True)
class StartOptions:
    """The settings of these names, or the variables that override them. They need no Runner of their own."""

    use_tty: bool = False  # only over SSH
    pipelining: bool = False
    has_own_login: bool = False  # whether ansible-core would log in for this task; see `fresh_logins`
    remote_tmp: str = "~/.ansible/tmp"
    system_tmpdirs: tuple[str, ...] = ()
    no_target_syslog: bool = False
    syslog_facility: str = "LOG_USER"
    target_log_info: str | None = None


@dataclass(frozen=True, slots=True, kw_only=True)
class Destination:
    """Where and as whom a task runs.

    Tasks with equal destinations share a Runner, the process on the host that runs modules.

    Attributes:
        interpreter: The path or name of Python. If it is None, the first of `candidates` that runs on the host is used.
        silent: Whether to suppress the message about the discovered interpreter.
        is_device: Whether the host is a network device. `connection` is then local: as in ansible-core, modules that
            do not talk to the device run on the controller.
    """

    connection: ConnectionOptions
    become: BecomeOptions | None = None
    interpreter: str | None = None
    candidates: tuple[str, ...] = CANDIDATES
    silent: bool = field(default=False, compare=False)
    start: StartOptions = field(default_factory=StartOptions, compare=False)
    is_device: bool = field(default=False, compare=False)

    @property
    def user(self) -> str:
        """The user that modules run as, or "" if the options do not say."""
        return self.connection.user or "" if self.become is None else self.become.user

    @property
    def has_lasting_login(self) -> bool:
        """Whether its tasks share one SSH login and one Runner."""
        return self.connection.kind in LOGIN_KINDS and self.connection.plugin is None and not self.start.has_own_login


class OptionReader:
    """Reads the connection and become options of one task on one host.

    `defined` holds the connection variables that are set (see `defined_names`). If the host is the task's delegate,
    `keyword_templar` is the task's own templar. `engines` caches the settings of container engines across tasks.
    """

    def __init__(
        self,
        host: str,
        templar: Templar,
        task: Task,
        options: RunOptions,
        settings: Settings,
        *,
        defined: set[str],
        keyword_templar: Templar | None = None,
        engines: EngineSettings | None = None,
        plugins: Callable[[], RoutePlugins] | None = None,
    ) -> None:
        self._plugins = plugins
        self.sources = OptionSources(host, templar, task, options, settings, defined, keyword_templar)
        self._host, self._task, self.delegated = host, task, keyword_templar is not None
        self._options, self._settings = options, settings
        self._engines = engines or EngineSettings()
        self._alias: SshAlias | None = None  # if the user chose the connection `paramiko` or `libssh`
        self._is_device = False
        # Set if the result may depend on variables other than `CONNECTION_VARIABLES`, so that it must not be cached.
        self.is_uncacheable = False

    def destination(self) -> Destination:
        """Return where the task runs.

        Raises OptionsError for unsupported options, BecomeError for an unknown method, and templating errors.
        """
        connection = self.connection()
        become = read_become(self.sources, connection.kind)
        if become is not None and not (self._is_device and become.method == "enable"):
            self.is_uncacheable = self.is_uncacheable or become.method not in BECOME_METHODS
            if become.method not in BECOME_METHODS and self._plugins is not None:
                become = self._plugins().become(method_name(self.sources), become, self.sources)
            if become.plugin is None:
                method_of(become)  # an unknown method is an error even if it is not needed
            if self._is_login_user(connection, become):
                become = None
        else:
            become = None
        return Destination(
            connection=connection,
            become=become,
            interpreter=self.interpreter(connection.kind),
            candidates=self.candidates(),
            silent=self._configured_interpreter().endswith("_silent"),
            start=read_start_options(self.sources, connection),
            is_device=self._is_device,
        )

    def destination_for_core(self) -> Destination:
        """Return where a task runs that ansible-core executes. That reads the options itself, and may know more."""
        name = str(self._connection_name())
        kind = KINDS.get(name, name)
        connection = self._local_options(DEFAULT_SHELL) if kind == "local" else self._ssh_options(kind, DEFAULT_SHELL)
        return Destination(connection=connection, become=read_become(self.sources, kind))

    def device_route(self) -> tuple[ConnectionOptions, BecomeOptions | None]:
        """Return the login and the become options of a network device."""
        kind = str(self._connection_name())
        return self._ssh_options(kind, DEFAULT_SHELL), read_become(self.sources, kind)

    def _is_login_user(self, connection: ConnectionOptions, become: BecomeOptions) -> bool:
        """Whether become can be skipped because its user is the login user.

        As in Ansible, become is never skipped if the setting BECOME_ALLOW_SAME_USER is on.
        """
        if self._settings.become_allow_same_user:
            return False
        return login_user(connection) == become.user

    def connection(self) -> ConnectionOptions:
        """Return the options of the connection."""
        configured = self._connection_name()
        kind = KINDS.get(str(configured))
        if alias := SSH_ALIASES.get(str(configured)):
            self._alias = SshAlias(alias, self.sources, self._engines)
        self.is_uncacheable = bool(alias) or kind is None
        shell = str(self.sources.variable("ansible_shell_executable") or self._settings.executable or DEFAULT_SHELL)
        if kind == "local":
            return self._local_options(shell)
        return self._plugin_or_engine_options(configured, shell) if kind is None else self._ssh_options(kind, shell)

    def _local_options(self, shell: str) -> ConnectionOptions:
        directory = self.sources.templar.basedir or None  # the playbook's directory, as in ansible-core
        return ConnectionOptions(
            kind="local", host="localhost", address="localhost", shell_executable=shell, directory=directory
        )

    def _ssh_options(self, kind: str, shell: str) -> ConnectionOptions:
        """Return the options of an SSH login. Connection plugins also use these as their starting point."""
        read, options, settings = self._read, self._options, self._settings
        address = str(read("ansible_host", "ansible_ssh_host") or self._host)
        user = text(self._user())
        check_login(self._host, address, user)
        if user is not None and " " in user:
            check_user_with_spaces(self.sources, user)
        checking = read("ansible_host_key_checking", "ansible_ssh_host_key_checking")
        return ConnectionOptions(
            kind=kind,
            host=self._host,
            address=address,
            port=self._port(),
            user=user,
            password=secret(
                read("ansible_password", "ansible_ssh_pass", "ansible_ssh_password"), options.connection_password
            ),
            private_key_file=text(
                read("ansible_private_key_file", "ansible_ssh_private_key_file")
                or options.private_key_file
                or settings.private_key_file
            ),
            private_key=text(first(read("ansible_private_key", "ansible_ssh_private_key"), settings.ssh_private_key)),
            passphrase=text(
                first(
                    read("ansible_private_key_passphrase", "ansible_ssh_private_key_passphrase"),
                    settings.ssh_private_key_passphrase,
                )
            ),
            pkcs11_provider=text(first(read("ansible_ssh_pkcs11_provider"), settings.pkcs11_provider)),
            ssh_executable=str(first(read("ansible_ssh_executable"), settings.ssh_executable)),
            ssh_args=str(first(read("ansible_ssh_args"), settings.ssh_args) or ""),
            ssh_common_args=str(
                first(read("ansible_ssh_common_args"), options.ssh_common_args or None, settings.ssh_common_args) or ""
            ),
            ssh_extra_args=str(
                first(read("ansible_ssh_extra_args"), options.ssh_extra_args or None, settings.ssh_extra_args) or ""
            )
            + (self._alias.ssh_arguments() if self._alias else ""),
            host_key_checking=settings.host_key_checking
            if checking is None
            else truth(checking, "ansible_host_key_checking"),
            timeout=self._timeout(),
            retries=int(number(first(read("ansible_ssh_retries"), settings.ssh_retries, 0), "ansible_ssh_retries")),
            shell_executable=shell,
            shell_type=shell_family(str(read("ansible_shell_type"))),
        )

    def _plugin_or_engine_options(self, configured: Any, shell: str) -> ConnectionOptions:
        """Return the options of a connection through a plugin or a container engine.

        Raises OptionsError if no connection has that name.
        """
        self._is_device = str(configured) in DEVICE_KINDS
        is_users = not (self._is_device and "." in str(configured))  # a plugin of the user's may have the short name
        if self._plugins is not None and is_users and str(configured) not in ENGINES:
            route = self._plugins().connection(self._ssh_options(str(configured), shell), self.sources)
            if route.plugin is not None:
                self._is_device = False
                return route
        if self._is_device:
            return self._local_options(shell)
        kind = engine_name(str(configured), self._host, origin_of(configured) or origin_of(self._task.connection))
        return read_engine(self.sources, kind, self._engines, shell=shell, user=self._user(), timeout=self._timeout())

    def interpreter(self, kind: str = "ssh") -> str | None:
        """Return the Python to use over a connection of this `kind`, or None to search for one."""
        interpreter = self._configured_interpreter()
        templar = self.sources.templar
        is_file = kind == "local" and interpreter.startswith("/") and inputs.on_controller(os.path.isfile, interpreter)
        if is_file and not is_data(templar.scope.get(_INTERPRETER)):
            return shlex.quote(interpreter)  # one word, whatever characters its directories have
        check_program(_INTERPRETER, templar, interpreter, kind, self._host)
        return None if interpreter in _AUTO else interpreter

    def _configured_interpreter(self) -> str:
        """Return the configured interpreter. As in ansible-core, `omit` forces discovery regardless of settings."""
        configured = self.sources.variable(_INTERPRETER)
        if configured is None and _INTERPRETER not in self.sources.defined:
            configured = self._settings.interpreter_python
        return str(configured or "auto").strip()

    def candidates(self) -> tuple[str, ...]:
        """Return the Pythons to search for, in order. Raises OptionsError for an invalid program name."""
        value: Any = self.sources.variable("ansible_interpreter_python_fallback")
        if value is None:
            return CANDIDATES
        programs = texts(value)
        invalid = next((name for name in programs if not is_candidate(name)), None)
        if invalid is not None:
            message = f"{self._host}: ansible_interpreter_python_fallback is not a valid program: {invalid!r}"
            raise OptionsError.of("interpreter-fallback", message)
        return programs

    def _connection_name(self) -> Any:
        """Return the name of the connection as the user wrote it."""
        return first(self.sources.variable("ansible_connection"), self.sources.keyword(self._task.connection),
                     self._options.connection, self._settings.transport) or "ssh"  # fmt: skip

    def _read(self, *names: str) -> Any:
        """Return an ssh variable by any of its names, including those of `paramiko` or `libssh` on their hosts."""
        return self._alias.read(*names) if self._alias else self.sources.variable(*names)

    def _timeout(self) -> float:
        value = self._read("ansible_timeout", "ansible_connection_timeout", "ansible_ssh_timeout")
        return number(first(value, self._options.timeout, self._settings.timeout), "timeout")

    def _port(self) -> int | None:
        port = self._read("ansible_port", "ansible_ssh_port")
        if port is None and not (self.delegated and self._settings.remote_port):
            port = self.sources.keyword(self._task.port)
        port = first(port, self._settings.remote_port)
        return None if port is None else int(number(port, "port"))

    def _user(self) -> Any:
        return first(
            self._read("ansible_user", "ansible_ssh_user"),
            self.sources.keyword(self._task.remote_user),
            self._options.user,
            self._settings.remote_user,
        )


def login_user(connection: ConnectionOptions) -> str | None:
    """Return the user that programs run as without become, or None if unknown."""
    if connection.kind == "local":
        return inputs.on_controller(_own_user)
    if connection.kind in ("ssh", "openssh") or connection.user is not None or connection.plugin is not None:
        return connection.user
    return ENGINES[connection.kind].default_user


def _own_user() -> str:
    try:
        return pwd.getpwuid(os.geteuid()).pw_name
    except KeyError:  # as in many containers
        return str(os.geteuid())


def read_start_options(sources: OptionSources, connection: ConnectionOptions) -> StartOptions:
    """Return the options of a task on this `connection`. Raises PlaybookError for a wrong type."""
    read, settings = sources.variable, sources.settings

    def flag(default: bool, *names: str) -> bool:  # noqa: FBT001  # a setting's value
        return truth(first(read(*names), default), names[0])

    is_ssh = connection.kind in LOGIN_KINDS
    has_ssh_args = "ssh_args" in settings.origins or read("ansible_ssh_args") is not None  # they may be empty
    ssh_args = connection.ssh_args if has_ssh_args else _CORE_SSH_ARGS
    ssh_args += f" {connection.ssh_common_args} {connection.ssh_extra_args}"
    system_tmpdirs = read("ansible_system_tmpdirs")
    return StartOptions(
        use_tty=is_ssh and flag(settings.ssh_use_tty, "ansible_ssh_use_tty"),
        pipelining=flag(settings.pipelining, "ansible_pipelining", "ansible_ssh_pipelining"),
        has_own_login=is_ssh and not _shares_connections(ssh_args),
        remote_tmp=str(read("ansible_remote_tmp") or settings.remote_tmp),
        system_tmpdirs=texts(system_tmpdirs) if system_tmpdirs else settings.system_tmpdirs,
        no_target_syslog=flag(settings.no_target_syslog, "ansible_no_target_syslog"),
        syslog_facility=str(read("ansible_syslog_facility") or settings.syslog_facility),
        target_log_info=text(first(read("ansible_target_log_info"), settings.target_log_info)),
    )


@lru_cache(256)
def _shares_connections(ssh_args: str) -> bool:
    """Whether these arguments make ssh keep its connection for the next command."""
    try:
        settings = parse_arguments(ssh_args, "ssh_args").settings
    except SshConfigError:  # the login reports it
        return True
    values = {setting.keyword: setting.value.strip('"').lower() for setting in reversed(settings)}
    is_on = all(values.get(keyword, "no") not in ("no", "false") for keyword in ("controlmaster", "controlpersist"))
    return is_on and values.get("controlpath") != "none"
