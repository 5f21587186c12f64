"""Read connection and become options from a host's variables and a task's keywords.

`OptionSources` bundles everything that such an option can come from. A *route* is the resulting pair of connection
options and become options.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import field
from typing import Any, Protocol, cast

from pyplay.base.config.settings import Settings
from pyplay.base.dataclass import dataclass
from pyplay.base.diagnostics.errors import OptionsError
from pyplay.base.diagnostics.model import Diagnostic
from pyplay.base.source.reads import is_data
from pyplay.language.inventory.model import LOCALHOST_NAMES
from pyplay.language.playbook.model import Task
from pyplay.language.templating.own_variables import for_option
from pyplay.language.templating.scope import MISSING, Scope, unwrapped
from pyplay.language.templating.syntax import is_template
from pyplay.language.templating.templar import Templar
from pyplay.language.variables.scope import VariableScope
from pyplay.language.variables.trust import resolve_tracking_data
from pyplay.tasks.contract.values import variable
from pyplay.transport.connection.kinds import BECOME_METHODS
lazy from pyplay.base.config.options import RunOptions
lazy from pyplay.transport.connection.base import BecomeOptions, ConnectionOptions
lazy from pyplay.transport.shipping.interpreter import is_candidate

_BECOME_OPTIONS = ("exe", "flags", "pass", "password", "user")

PROGRAM = "pyplay_ansible"
"""The variable that hands tasks over to ansible-core."""
CONNECTION_VARIABLES = frozenset({
    "ansible_become", "ansible_become_exe", "ansible_become_flags", "ansible_become_method", "ansible_become_pass",
    "ansible_become_password", "ansible_become_user", "ansible_connection", "ansible_connection_timeout",
    "ansible_host", "ansible_host_key_checking", "ansible_interpreter_python_fallback",
    "ansible_password", "ansible_port", "ansible_private_key_file",
    "ansible_python_interpreter", "ansible_shell_executable", "ansible_ssh_args", "ansible_ssh_common_args",
    "ansible_ssh_extra_args", "ansible_ssh_host", "ansible_ssh_host_key_checking", "ansible_ssh_pass",
    "ansible_ssh_password", "ansible_ssh_port", "ansible_ssh_private_key_file", "ansible_ssh_retries",
    "ansible_ssh_timeout", "ansible_ssh_user", "ansible_timeout", "ansible_user",
    "ansible_local_become_success_timeout", "ansible_private_key", "ansible_private_key_passphrase",
    "ansible_ssh_executable", "ansible_ssh_pkcs11_provider", "ansible_ssh_private_key",
    "ansible_ssh_private_key_passphrase", "ansible_su_prompt_l10n", "ansible_doas_prompt_l10n",
    *(f"ansible_{method}_{option}" for method in BECOME_METHODS for option in _BECOME_OPTIONS),
    "ansible_shell_type", "ansible_sudo_chdir",
    "ansible_no_target_syslog", "ansible_pipelining", "ansible_remote_tmp", "ansible_ssh_pipelining",
    "ansible_ssh_use_tty", "ansible_syslog_facility", "ansible_system_tmpdirs", "ansible_target_log_info",
    PROGRAM,
})  # fmt: skip
"""The variables that configure built-in connections and become methods. A host usually sets only a few."""


def defined_names(scope: Scope, overlay: Mapping[str, Any]) -> set[str]:
    """Return the connection variables that are set in `scope` or `overlay`.

    The default values that a scope provides to templates (for `ansible_host` and others) do not count as set.
    """
    if isinstance(layers := unwrapped(scope), VariableScope):
        names = layers.defined(CONNECTION_VARIABLES)
    else:
        names = {name for name in CONNECTION_VARIABLES if scope.get(name) is not MISSING}
    return names | (overlay.keys() & CONNECTION_VARIABLES)


@dataclass(frozen=True, slots=True)
class OptionSources:
    """The option sources of one task on one host.

    `defined` holds the connection variables that are set. Those who read the options add to `warnings`.
    If `host` is a delegate, `templar` has its variables, and `keyword_templar` has those of the task's own host.
    """

    host: str
    templar: Templar
    task: Task
    options: RunOptions
    settings: Settings
    defined: set[str]
    keyword_templar: Templar | None = None
    warnings: list[Diagnostic] = field(default_factory=list["Diagnostic"])

    def keyword(self, raw: Any) -> Any:
        """Return the rendered value of a keyword, or None if the task has none."""
        if raw is None:
            return None
        task = self.task
        chooses_program = raw in (task.connection, task.become_method, task.become_exe, task.become_flags)
        return for_option(self.keyword_templar or self.templar, raw, strict=chooses_program).resolve(raw)

    def variable(self, *names: str) -> Any:
        """Return the rendered value of the last of `names` that is defined and not null."""
        for name in reversed(names):
            if name in self.defined or name not in CONNECTION_VARIABLES:
                value = variable(self.templar, name)
                if value is not None:
                    return value
        return None


class RoutePlugins(Protocol):
    """Resolves become and connection plugins. It is called only for names that are not built in."""

    def become(self, name: str, become: BecomeOptions, sources: OptionSources) -> BecomeOptions:
        """Return `become` with the plugin `name` added, or unchanged if there is no such plugin. Raises AuthorError."""
        ...

    def connection(self, route: ConnectionOptions, sources: OptionSources) -> ConnectionOptions:
        """Return `route` with the plugin for its kind added, or unchanged if there is none. Raises AuthorError."""
        ...


def check_program(name: str, templar: Templar, value: Any, kind: str, host: str) -> None:
    """Raise OptionsError if an interpreter variable holds an unsafe value that came from a host.

    `name` is the variable, which `templar` has rendered to `value`. `kind` is the type of connection.

    A value from a fact or result must be a plain program name without arguments. It must not select a program on the
    controller either. The exception is localhost, whose facts and results come from the controller itself.

    A template that the user wrote may read such a value. On the controller, its result must have no arguments either.
    """
    raw = templar.scope.get(name)
    if not is_data(raw) and not (kind == "local" and is_template(raw) and resolve_tracking_data(raw, templar)[1]):
        return
    if kind == "local" and host not in LOCALHOST_NAMES and is_data(raw):
        raise OptionsError.of(
            "data-as-option", f"{name} names a program on the controller, but its value came from a result",
            help=f"set {name} in the inventory or in the task's 'vars'",
        )  # fmt: skip
    if not is_candidate(str(value)):
        raise OptionsError.of(
            "data-as-option", f"{name} is not a plain program name: {value!r}, and its value came from a result",
            help=f"to pass arguments, write {name} in the inventory or in the task's 'vars', without reading a result",
        )  # fmt: skip


def check_user_with_spaces(sources: OptionSources, user: str) -> None:
    """Raise OptionsError if the login `user` came from a host. As `%r` of a proxy command, each word is an argument."""
    names = ("ansible_user", "ansible_ssh_user", "ansible_paramiko_user", "ansible_libssh_user")
    values = [(sources.templar.scope.get(name), sources.templar) for name in names]
    values.append((sources.task.remote_user, sources.keyword_templar or sources.templar))
    if any(isinstance(raw, str) and resolve_tracking_data(raw, templar)[1] for raw, templar in values):
        raise OptionsError.of(
            "bad-login", f"{sources.host}: the user {user!r} contains a space, and its value came from a result",
            help="set ansible_user in the inventory or in 'vars', without reading a result",
        )  # fmt: skip


def first(*values: Any) -> Any:
    """Return the first value that is not None."""
    return next((value for value in values if value is not None), None)


def text(value: Any) -> str | None:
    """Return `value` as a string, or None if it is None or empty."""
    return None if value is None or value == "" else str(value)


def texts(value: Any) -> tuple[str, ...]:
    """Return the items of a list or of a comma-separated string."""
    members = cast("list[Any]", value) if isinstance(value, list) else str(value).split(",")
    return tuple(str(member).strip() for member in members)


def secret(value: Any, default: str | None) -> str | None:
    """Return `value` as a password, or `default` if `value` is None. An empty password is kept."""
    return default if value is None else str(value)
