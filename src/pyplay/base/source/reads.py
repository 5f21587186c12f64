"""The variables that pyplay itself reads, such as `ansible_connection`, and who is allowed to set each of them.

This is a security boundary. A managed host controls its facts and results. If it could set `ansible_ssh_executable`,
for example, it could run any program on the controller. Here, *data* means any value that did not come from the user's
own files or command line.

Every variable that our code reads by name is listed in `READS`, or is an option of a plugin in `PLUGIN_NAMES`. A test
collects the names from the code and fails if one is missing. The rules are enforced in two places:

- `variables.facts.may_be_injected` keeps facts from becoming such variables.
- `check_user_written` checks a value when it is read.

The list of plugins comes from the documentation of Ansible and its collections. It includes plugins that pyplay does
not implement, so that a host cannot set their options either.
"""

from __future__ import annotations

import enum
import re
from datetime import date
from functools import lru_cache
from typing import Any

from pyplay.base.dataclass import dataclass
from pyplay.base.diagnostics.errors import OptionsError
from pyplay.base.diagnostics.model import Origin
from pyplay.base.source.text import MarkedText, SourceList, SourceMap
from pyplay.base.source.vault import VaultText
from pyplay.remote.module_utils.secret_names import names_secret


class SetBy(enum.Enum):
    """Who may set a variable."""

    USERS = "users"
    """Only values that the user wrote. The variable selects a program, arguments, a controller file or a module."""
    PLAYBOOKS = "playbooks"
    """Playbooks may also set it from host data, with `set_fact` or `add_host`. Examples: an address, a password."""
    HOSTS = "hosts"
    """Facts may set it, too. The value is checked against a fixed table, or affects only that same host."""


@dataclass(frozen=True, slots=True)
class VariableRead:
    """A group of variables, the code that reads them (`reader`), and who may set them (`by`).

    `names` are separated by spaces. In a name, `*` is a wildcard.
    """

    names: str
    reader: str
    by: SetBy


READS = (
    VariableRead("ansible_connection", "tasks.hosts.connection_options: the connection type", SetBy.USERS),
    VariableRead(
        "ansible_host ansible_ssh_host ansible_port ansible_ssh_port ansible_user ansible_ssh_user "
        "ansible_password ansible_ssh_pass ansible_ssh_password",
        "tasks.hosts.connection_options: the login",
        SetBy.PLAYBOOKS,
    ),
    VariableRead(
        "ansible_timeout ansible_connection_timeout ansible_ssh_timeout ansible_ssh_retries",
        "tasks.hosts.connection_options: timeouts",
        SetBy.PLAYBOOKS,
    ),
    VariableRead(
        "ansible_host_key_checking ansible_ssh_host_key_checking",
        "tasks.hosts.connection_options: host key checking",
        SetBy.USERS,
    ),
    VariableRead(
        "ansible_private_key_file ansible_ssh_private_key_file ansible_ssh_pkcs11_provider",
        "tasks.hosts.connection_options: files on the controller",
        SetBy.USERS,
    ),
    VariableRead(
        "ansible_private_key ansible_ssh_private_key ansible_private_key_passphrase ansible_ssh_private_key_passphrase "
        "ansible_private_key_password",
        "tasks.hosts.connection_options: the content of a key",
        SetBy.PLAYBOOKS,
    ),
    VariableRead(
        "ansible_ssh_executable ansible_ssh_args ansible_ssh_common_args ansible_ssh_extra_args",
        "tasks.hosts.connection_options: the ssh program and its arguments",
        SetBy.USERS,
    ),
    VariableRead(
        "ansible_shell_executable ansible_executable",
        "tasks.hosts.connection_options, tasks.hosts.container_options: the shell",
        SetBy.USERS,
    ),
    VariableRead("ansible_shell_type", "tasks.hosts.connection_options: how the login shell quotes", SetBy.USERS),
    VariableRead(
        "ansible_python_interpreter ansible_*_interpreter",
        "tasks.hosts.connection_options, tasks.destination_resolver: the interpreter; "
        "data may name only a program on the host",
        SetBy.PLAYBOOKS,
    ),
    VariableRead(
        "ansible_interpreter_python_fallback", "tasks.hosts.connection_options: where Python is searched", SetBy.USERS
    ),
    VariableRead(
        "ansible_become ansible_become_user ansible_become_pass ansible_become_password",
        "tasks.hosts.become_options: the target user",
        SetBy.PLAYBOOKS,
    ),
    VariableRead(
        "ansible_become_method ansible_become_exe ansible_become_flags",
        "tasks.hosts.become_options: the become program",
        SetBy.USERS,
    ),
    VariableRead(
        "lxd_become_method incus_become_method", "tasks.hosts.container_options: the engine's program", SetBy.USERS
    ),
    VariableRead("ansible_facts_modules", "actions.gather_facts: built-in and custom modules", SetBy.USERS),
    VariableRead("ansible_package_use", "actions.package: the module to run", SetBy.USERS),
    VariableRead("ansible_pkg_mgr ansible_service_mgr", "actions.detect: one of MANAGERS", SetBy.HOSTS),
    VariableRead(
        "ansible_facts",
        "actions.detect, tasks.destination_resolver, tasks.facts: the host's facts",
        SetBy.HOSTS,
    ),
    VariableRead(
        "ansible_async_dir", "tasks.background, actions.async_status: a directory on the host", SetBy.PLAYBOOKS
    ),
    VariableRead("ansible_inject_invocation", "tasks.item_run: whether arguments are kept in results", SetBy.USERS),
    VariableRead(
        "ansible_python_module_rlimit_nofile",
        "tasks.destination_resolver: a module's limit on open files",
        SetBy.PLAYBOOKS,
    ),
    VariableRead("ansible_managed", "templating.file_variables: the ansible_managed text", SetBy.PLAYBOOKS),
    VariableRead(
        "ansible_loop_var ansible_index_var ansible_loop ansible_delegated_vars item",
        "tasks.loops, tasks.item_run: loop metadata",
        SetBy.PLAYBOOKS,
    ),
    VariableRead(
        "ansible_failed_task ansible_failed_result", "scheduler.results: the failure, for a rescue", SetBy.PLAYBOOKS
    ),
    VariableRead(
        "ansible_play_batch",
        "state.apply.observe.overlaps: only its length; a magic variable outranks facts",
        SetBy.HOSTS,
    ),
    VariableRead("pyplay_ansible", "tasks.ansible_core.programs: the ansible-playbook to run", SetBy.USERS),
    VariableRead("pyplay_parallel", "tasks.loops: how many items of a loop run at once", SetBy.PLAYBOOKS),
    VariableRead("pyplay_zone", "executor.cluster.zones: the workers that may reach the host", SetBy.PLAYBOOKS),
    VariableRead("ansible_network_os", "plugins.network, actions.gather_facts: the platform", SetBy.USERS),
    VariableRead("ansible_group_priority", "inventory.model: read only from inventories", SetBy.USERS),
    VariableRead(
        "ansible_remote_tmp ansible_system_tmpdirs ansible_pipelining ansible_ssh_pipelining ansible_ssh_use_tty",
        "tasks.hosts.connection_options: directories and the terminal on the host",
        SetBy.PLAYBOOKS,
    ),
    VariableRead(
        "ansible_no_target_syslog ansible_syslog_facility ansible_target_log_info",
        "tasks.hosts.connection_options: the host's log",
        SetBy.USERS,
    ),
    VariableRead("ansible_rsync_path", "tasks.actions.synchronize: the program to start", SetBy.USERS),
    VariableRead(
        "ansible_module_compression ansible_deprecation_warnings "
        "ansible_win_async_startup_timeout ansible_worker_session_isolation "
        "ansible_connection_path ansible_local_tmp "
        "ansible_control_path ansible_control_path_dir ansible_scp_if_ssh "
        "ansible_scp_extra_args ansible_scp_executable ansible_sftp_extra_args ansible_sftp_executable "
        "ansible_sftp_batch_mode ansible_admin_users ansible_common_remote_group "
        "ansible_remote_addr ansible_remote_user ansible_shell_allow_world_readable_temp ansible_sshpass_prompt",
        "lookup 'config', and plugin options that pyplay ignores",
        SetBy.USERS,
    ),
)

OPTION_KEYWORDS = {
    "remote_user": "ansible_user",
    **{name: f"ansible_{name}" for name in ("connection", "port", "become")},
    **{f"become_{name}": f"ansible_become_{name}" for name in ("exe", "flags", "method", "user")},
}
"""The keywords that set a connection or become option, each with the variable that sets the same option."""

PLUGIN_NAMES = (
    *("become", "buildah", "chroot", "containerd", "doas", "docker", "docker_api", "dzdo"),
    *("enable", "funcd", "httpapi", "incus", "iocage", "jail", "ksu", "kubectl"),
    *("libssh", "libvirt_lxc", "local_become", "lookup_url", "lxc", "lxd", "machinectl", "napalm"),
    *("netconf", "network_cli", "nsenter", "nspawn", "oc", "paramiko", "paramiko_ssh", "pbrun"),
    *("persistent", "pfexec", "pmrun", "podman", "proxmox", "psrp", "qubes", "run0"),
    *("runas", "saltstack", "sesu", "ssh", "su", "sudo", "sudosu", "vmware_tools"),
    *("winrm", "zone", "aws_ssm"),
)
"""Plugins (connections, become methods, lookups) whose variables are `ansible_PLUGIN_OPTION`."""

_HARMLESS_OPTIONS = frozenset((
    *("host", "user", "username", "port", "password", "pass"),
    *("timeout", "retries", "remote_addr", "remote_user", "pod", "container"),
    *("namespace", "project", "become_success_timeout", "success_timeout"),
    *("instance_id", "vmid"),
))  # fmt: skip
"""Plugin options that cannot select a program or a file. Playbooks may therefore set them from data."""

_HOST_KEY_FACT = re.compile(r"ansible_ssh_host_key_\w+")
"""Facts whose names look like plugin options: the sshd host keys that `setup` reports."""

NAME_CACHE_SIZE = 4096
"""The size of caches that are keyed by variable name. It is bounded because hosts can send any number of names."""

TEMPLATE_GLOBALS = frozenset((
    *("vars", "omit", "environment", "lookup", "query", "q", "now"),
    *("undef", "range", "dict", "lipsum", "cycler", "joiner", "namespace"),
))  # fmt: skip
"""Names that are always available in templates. A fact must not shadow them."""


@lru_cache(NAME_CACHE_SIZE)
def who_may_set(name: str) -> SetBy | None:
    """Return who may set the variable `name`, or None if pyplay itself does not read it."""
    set_by = _SET_BY_NAME.get(name)
    if set_by is not None:
        return set_by
    if not name.startswith("ansible_"):
        return None
    if name.endswith("_interpreter"):
        return _SET_BY_NAME["ansible_python_interpreter"]
    if _HOST_KEY_FACT.fullmatch(name):
        return SetBy.HOSTS
    bare = name.removeprefix("ansible_")
    options = [bare.removeprefix(plugin + "_") for plugin in PLUGIN_NAMES if bare.startswith(plugin + "_")]
    if not options:
        return None
    return SetBy.PLAYBOOKS if any(option in _HARMLESS_OPTIONS for option in options) else SetBy.USERS


def who_may_set_plugin_option(name: str, option: str) -> SetBy:
    """Return who may set the variable `name`, from which a become or connection plugin reads its `option`."""
    set_by = who_may_set(name)
    if set_by is not None and set_by is not SetBy.HOSTS:
        return set_by
    return SetBy.PLAYBOOKS if option.removeprefix("become_") in _HARMLESS_OPTIONS else SetBy.USERS


def restricts_data(name: str) -> bool:
    """Whether the variable `name` rejects or restricts values that the user did not write."""
    return who_may_set(name) is SetBy.USERS or name.endswith("_interpreter")


def may_be_fact(name: str) -> bool:
    """Whether a host's fact may be exposed as the top-level variable `name`.

    It may not if it would shadow a template global or an internal variable, or set a variable that `READS` denies to
    hosts.
    """
    return (
        name not in TEMPLATE_GLOBALS and not name.startswith("_ansible_") and who_may_set(name) in (None, SetBy.HOSTS)
    )


def is_data(value: object) -> bool:
    """Whether `value` is or contains text that the user did not write.

    Strings of pyplay's own types, `SourceMap` and `SourceList` count as user-written, and their contents are not
    inspected. Values that hold no text are not data: numbers, dates, None and empty values. Anything else is, such as
    the bytes and sets that `from_yaml` can return.
    """
    if isinstance(value, str):
        return bool(value) and not isinstance(value, (MarkedText, VaultText))
    if isinstance(value, (SourceMap, SourceList, int, float, date)):
        return False
    if isinstance(value, (list, tuple)):
        return any(map(is_data, value))  # pyright: ignore[reportUnknownArgumentType]  # any
    return bool(value) if isinstance(value, dict) else value is not None and not _is_own(value)  # pyright: ignore[reportUnknownArgumentType]  # any


def _is_own(value: object) -> bool:
    """Whether `value` is an object of pyplay's, such as `omit` or the mark for a missing variable."""
    return type(value).__module__.startswith("pyplay.")


def with_computed_name(name: str, value: Any) -> Any:
    """Return the value to store for a variable whose `name` was computed, so that a host may have chosen it.

    `false` or an empty value is not data, but could turn off an option that only users may set. For such an option it
    is replaced by text, which is data, and is refused when it is read.
    """
    is_unmarked = not isinstance(value, (MarkedText, SourceMap, SourceList)) and not is_data(value)
    return repr(value) if is_unmarked and who_may_set(name) is SetBy.USERS else value


def check_user_written(name: str, raw: object, origin: Origin | None = None) -> None:
    """Raise OptionsError if the variable `name` accepts only user-written values, but its value `raw` is data."""
    if is_data(raw) and who_may_set(name) is SetBy.USERS:
        raise data_as_option_error(name, origin)


def data_as_option_error(name: str, origin: Origin | None) -> OptionsError:
    """Return the error for data in a variable that accepts only user-written values."""
    return OptionsError.of(
        "data-as-option",
        f"{name} selects a program, its arguments or a file on the controller, but its value is untrusted: it comes "
        "from a result or is marked unsafe",
        origin,
        help=f"set {name} in the inventory or in the 'vars' of a play, block or task; a template there may refer to "
        "the result",
    )


_SET_BY_NAME = {name: read.by for read in READS for name in read.names.split() if "*" not in name}


def is_credential(name: str) -> bool:
    """Whether the variable `name` holds a login credential. Plans do not record the lookups that produce one."""
    return name.startswith("ansible_") and (names_secret(name) or name.endswith("_private_key_file"))
