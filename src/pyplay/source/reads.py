"""The variables that pyplay itself reads, and who may set each. A host must not choose controller programs or files.

Every variable that our code reads by name is in `READS` or belongs to a plugin in `FAMILIES`; a test collects the names
from the code and option tables and fails if one is missing. The table is enforced by `variables.facts.may_be_injected`,
so that facts never become such variables, and by `check_words` wherever one is read.

The list of plugins comes from the documentation of Ansible and its collections, so that a host cannot set the options
of plugins that pyplay lacks either.
"""

from __future__ import annotations

import enum
from functools import lru_cache
from typing import TYPE_CHECKING

from pyplay.diagnostics.errors import OptionsError
from pyplay.source.text import SourceList, SourceMap
from pyplay.startup.dataclass import dataclass
from pyplay.startup.patterns import late_pattern

if TYPE_CHECKING:
    from pyplay.diagnostics.model import Origin


class By(enum.Enum):
    """Who may set a variable."""

    USERS = "users"
    """Only user-written values: it selects a program, its arguments, a controller file, a connection or a module."""
    PLAYBOOKS = "playbooks"
    """Playbooks, with data of hosts too (`set_fact`, `add_host`): an address, a user, a password, a number."""
    HOSTS = "hosts"
    """Facts too: the value is looked up in one of our tables, or is used only on that host."""


@dataclass(frozen=True, slots=True)
class Read:
    """Variables that one part of pyplay reads. `names` are separated by spaces; `*` matches one or more words."""

    names: str
    reader: str
    by: By


READS = (
    Read("ansible_connection", "workers.connection_options: the connection type", By.USERS),
    Read("ansible_host ansible_ssh_host ansible_port ansible_ssh_port ansible_user ansible_ssh_user "
         "ansible_password ansible_ssh_pass ansible_ssh_password", "workers.connection_options: the login",
         By.PLAYBOOKS),
    Read("ansible_timeout ansible_connection_timeout ansible_ssh_timeout ansible_ssh_retries",
         "workers.connection_options: timeouts", By.PLAYBOOKS),
    Read("ansible_host_key_checking ansible_ssh_host_key_checking", "workers.connection_options: host key checking",
         By.USERS),
    Read("ansible_private_key_file ansible_ssh_private_key_file ansible_ssh_pkcs11_provider",
         "workers.connection_options: files on the controller", By.USERS),
    Read("ansible_private_key ansible_ssh_private_key ansible_private_key_passphrase "
         "ansible_ssh_private_key_passphrase", "workers.connection_options: the content of a key", By.PLAYBOOKS),
    Read("ansible_ssh_executable ansible_ssh_args ansible_ssh_common_args ansible_ssh_extra_args",
         "workers.connection_options: the ssh program and its arguments", By.USERS),
    Read("ansible_shell_executable ansible_executable", "workers.connection_options, workers.engine_options: the shell",
         By.USERS),
    Read("ansible_shell_type", "workers.connection_options: how the login shell quotes", By.USERS),
    Read("ansible_python_interpreter ansible_*_interpreter",
         "workers.connection_options, workers.remote: the interpreter; data may name only a program on the host",
         By.PLAYBOOKS),
    Read("ansible_interpreter_python_fallback", "workers.connection_options: where Python is searched", By.USERS),
    Read("ansible_become ansible_become_user ansible_become_pass ansible_become_password",
         "workers.become_options: the target user", By.PLAYBOOKS),
    Read("ansible_become_method ansible_become_exe ansible_become_flags", "workers.become_options: the become program",
         By.USERS),
    Read("lxd_become_method incus_become_method", "workers.engine_options: the engine's program", By.USERS),
    Read("ansible_facts_modules", "actions.gather_facts: built-in and custom modules", By.USERS),
    Read("ansible_package_use", "actions.package: the module to run", By.USERS),
    Read("ansible_pkg_mgr ansible_service_mgr", "actions.detect: one of MANAGERS", By.HOSTS),
    Read("ansible_facts", "actions.detect, workers.remote, workers.facts, workers.stretch: the host's facts",
         By.HOSTS),
    Read("ansible_async_dir", "workers.background, actions.async_status: a directory on the host", By.PLAYBOOKS),
    Read("ansible_inject_invocation", "workers.item_run: whether arguments are kept in results", By.USERS),
    Read("ansible_managed", "templating.file_variables: the ansible_managed text", By.PLAYBOOKS),
    Read("ansible_loop_var ansible_index_var ansible_loop ansible_delegated_vars item",
         "workers.loops, workers.item_run: loop metadata", By.PLAYBOOKS),
    Read("ansible_failed_task ansible_failed_result", "engine.results: the failure, for a rescue", By.PLAYBOOKS),
    Read("ansible_group_priority", "inventory.model: read only from inventories", By.USERS),
    Read("ansible_no_target_syslog ansible_target_log_info ansible_module_compression ansible_deprecation_warnings "
         "ansible_win_async_startup_timeout ansible_python_module_rlimit_nofile ansible_worker_session_isolation "
         "ansible_connection_path ansible_remote_tmp ansible_local_tmp ansible_pipelining "
         "ansible_network_os ansible_rsync_path ansible_control_path ansible_control_path_dir ansible_scp_if_ssh "
         "ansible_scp_extra_args ansible_scp_executable ansible_sftp_extra_args ansible_sftp_executable "
         "ansible_sftp_batch_mode ansible_system_tmpdirs ansible_admin_users ansible_common_remote_group "
         "ansible_remote_addr ansible_remote_user ansible_shell_allow_world_readable_temp ansible_sshpass_prompt",
         "lookup 'config', and plugin options that pyplay ignores", By.USERS),
)  # fmt: skip

FAMILIES = (
    *("become", "buildah", "chroot", "containerd", "doas", "docker", "docker_api", "dzdo"),
    *("enable", "funcd", "httpapi", "incus", "iocage", "jail", "ksu", "kubectl"),
    *("libssh", "libvirt_lxc", "local_become", "lookup_url", "lxc", "lxd", "machinectl", "napalm"),
    *("netconf", "network_cli", "nsenter", "nspawn", "oc", "paramiko", "paramiko_ssh", "pbrun"),
    *("persistent", "pfexec", "pmrun", "podman", "proxmox", "psrp", "qubes", "run0"),
    *("runas", "saltstack", "sesu", "ssh", "su", "sudo", "sudosu", "vmware_tools"),
    *("winrm", "zone", "aws_ssm"),
)
"""Plugins (connections, become methods, lookups) whose variables are `ansible_PLUGIN_OPTION`."""

_HARMLESS = frozenset((
    *("host", "user", "username", "port", "password", "pass"),
    *("timeout", "retries", "remote_addr", "remote_user", "pod", "container"),
    *("namespace", "project", "become_success_timeout", "success_timeout"),
    *("instance_id", "vmid"),
))  # fmt: skip
"""Plugin options that identify a target rather than a program or file, so playbooks may set them from data."""

_NO_OPTIONS = late_pattern(r"ansible_ssh_host_key_\w+")
"""Facts whose names look like plugin options: the sshd host keys that `setup` reports."""

NAMES_KEPT = 4096
"""The cache size. It is bounded because hosts may send any number of names."""

NEVER = frozenset((
    *("vars", "omit", "environment", "lookup", "query", "q", "now"),
    *("undef", "range", "dict", "lipsum", "cycler", "joiner", "namespace"),
))  # fmt: skip
"""Names that templates know without any variable: no fact hides them."""


@lru_cache(NAMES_KEPT)
def set_by(name: str) -> By | None:
    """Return who may set the variable `name`, or None if pyplay itself does not read it."""
    row = _ROWS.get(name)
    if row is not None:
        return row
    if not name.startswith("ansible_"):
        return None
    if name.endswith("_interpreter"):
        return _ROWS["ansible_python_interpreter"]
    if _NO_OPTIONS.fullmatch(name):
        return By.HOSTS
    bare = name.removeprefix("ansible_")
    options = [bare.removeprefix(family + "_") for family in FAMILIES if bare.startswith(family + "_")]
    if not options:
        return None
    return By.PLAYBOOKS if any(option in _HARMLESS for option in options) else By.USERS


def set_by_for_plugin(name: str, option: str) -> By:
    """Return who may set the variable `name`, from which a become or connection plugin reads its `option`."""
    known = set_by(name)
    if known is not None and known is not By.HOSTS:
        return known
    return By.PLAYBOOKS if option.removeprefix("become_") in _HARMLESS else By.USERS


def is_for_users(name: str) -> bool:
    """Whether the variable `name` rejects or restricts values that the user did not write."""
    return set_by(name) is By.USERS or name.endswith("_interpreter")


def may_be_fact(name: str) -> bool:
    """Whether a fact may become a variable of this name: not if pyplay reads it and does not expect host data."""
    return name not in NEVER and not name.startswith("_ansible_") and set_by(name) in (None, By.HOSTS)


def is_data(value: object) -> bool:
    """Whether `value` is or contains text that no user wrote. `Trusted` values are not inspected."""
    if type(value) is str:
        return value != ""
    if isinstance(value, dict) and not isinstance(value, SourceMap):
        return bool(value)  # pyright: ignore[reportUnknownArgumentType]  # any
    return isinstance(value, (list, tuple)) and not isinstance(value, SourceList) and any(map(is_data, value))  # pyright: ignore[reportUnknownArgumentType]  # any


def check_words(name: str, raw: object, origin: Origin | None = None) -> None:
    """Raise OptionsError if `raw` is data and `name` accepts only user-written values."""
    if is_data(raw) and set_by(name) is By.USERS:
        raise data_as_option(name, origin)


def data_as_option(name: str, origin: Origin | None) -> OptionsError:
    """Return the error for data in a variable that accepts only user-written values."""
    return OptionsError.of(
        "data-as-option",
        f"{name} selects a program, its arguments or a file on the controller, but its value is untrusted: it comes "
        "from a result or is marked unsafe",
        origin,
        help=f"set {name} in the inventory or in the 'vars' of a play, block or task; a template there may refer to "
        "the result",
    )


_ROWS = {name: read.by for read in READS for name in read.names.split() if "*" not in name}


def is_credential(name: str) -> bool:
    """Whether the variable `name` holds a login credential. A plan does not record how it was obtained."""
    return name.startswith("ansible_") and name.endswith(
        ("_pass", "_password", "_passphrase", "_private_key", "_private_key_file", "_token")
    )
