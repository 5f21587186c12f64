"""The options of Ansible's built-in plugins, each mapped to the pyplay settings that supply its value.

For example, the option `port` of the `ssh` connection is our setting `remote_port`. An option that pyplay has no
setting for gets a `Setting` of its own here, with the reason why it has no effect.
"""

# ruff: noqa: FBT003  # a setting's default is given by position
from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from pyplay.base.config.setting import Setting, SettingKind, setting
from pyplay.base.config.settings import SETTINGS
from pyplay.base.config.settings_load import LoadedSettings, read_settings
from pyplay.base.dataclass import dataclass

PLUGIN_TYPES = (
    *("become", "cache", "callback", "cliconf", "connection", "httpapi", "inventory", "lookup", "netconf", "shell"),
    "vars",
)
"""The types of plugins that can have options in Ansible's configuration."""


@dataclass(frozen=True, slots=True)
class PluginOption:
    """One option of a plugin. Its value comes from the last of the settings in `rows` that is set.

    `variables` names the host variables that override those settings. Here, too, the last one that is set wins.
    """

    type: str
    plugin: str
    name: str
    rows: tuple[Setting, ...]
    variables: tuple[str, ...] = ()


_OWN_FILES = "the user of a task creates its temporary files, so no other user has to read them"
_SAME_CONNECTION = "files are transferred over the existing connection"
_PASSWORDS = "pyplay answers SSH prompts itself"
_ROWS = {row.name: row for row in SETTINGS}


def _only(
    path: str, name: str, default: object, doc: str, no_effect: str, *, variables: str = "", **options: Any
) -> PluginOption:
    """Define an option whose setting `name` is not part of `Settings`. `options` are those of `setting`."""
    row: Setting = setting(default, doc, no_effect=no_effect, own=False, **options)
    return _option(path, row.named(name), variables=variables)


def _option(path: str, *rows: str | Setting, variables: str = "") -> PluginOption:
    """Define the option `path`, written as `type.plugin.name`.

    `rows` are settings or their names. `variables` lists the host variables that set the option, separated by spaces
    and without the prefix `ansible_`.
    """
    type_, plugin, name = path.split(".")
    settings = tuple(_ROWS[row] if isinstance(row, str) else row for row in rows)
    return PluginOption(type_, plugin, name, settings, tuple(f"ansible_{suffix}" for suffix in variables.split()))


def _ssh(option: str, name: str, default: object, doc: str, no_effect: str = _SAME_CONNECTION) -> PluginOption:
    """Define an option of the `ssh` connection that has no effect."""
    ini = f"ssh_connection.{option}"
    return _only(f"connection.ssh.{option}", name, default, doc, no_effect, ini=ini, variables=name)


def _shell(option: str, name: str, default: object, doc: str, ini: str = "defaults") -> PluginOption:
    """Define an option of the `sh` shell that has no effect."""
    return _only(f"shell.sh.{option}", name, default, doc, _OWN_FILES, ini=ini, variables=name)


def _url(option: str, default: object, doc: str, kind: SettingKind | None = None, suffix: str = "") -> PluginOption:
    """Define an option of the `url` lookup.

    Its environment variable and host variable end in `suffix`, which defaults to `option`.
    """
    name, ini = f"lookup_url_{suffix or option}", f"url_lookup.{option.removeprefix('http_')}"
    return _only(f"lookup.url.{option}", name, default, doc, "", ini=ini, kind=kind, variables=name)


PLUGIN_OPTIONS: tuple[PluginOption, ...] = (
    *(
        _option(f"become.{method}.become_{what}", *names, variables=" ".join(names))
        for method in ("su", "sudo")
        for what in ("exe", "flags", "user")
        for names in [(f"become_{what}", f"{method}_{what}")]
    ),
    _option("become.su.become_pass", "become_pass", "su_pass", variables="become_password become_pass su_pass"),
    _option("become.su.prompt_l10n", "su_prompt_l10n", variables="su_prompt_l10n"),
    _option("become.sudo.become_pass", "become_pass", "sudo_pass", variables="become_password become_pass sudo_pass"),
    _option("become.sudo.sudo_chdir", "sudo_chdir", variables="sudo_chdir"),
    _option("cache.jsonfile._prefix", "fact_caching_prefix"),
    _option("cache.jsonfile._timeout", "fact_caching_timeout"),
    _option("cache.jsonfile._uri", "fact_caching_connection"),
    *(
        _option(f"callback.default.{name}", name)
        for name in (
            *("check_mode_markers", "display_failed_stderr", "display_ok_hosts", "display_skipped_hosts"),
            "display_included_hosts",
            *("show_custom_stats", "show_per_host_start", "show_task_path_on_failure"),
        )
    ),
    *(
        option
        for plugin in ("default", "minimal")
        for option in (
            _option(f"callback.{plugin}.pretty_results", "callback_format_pretty"),
            _option(f"callback.{plugin}.result_format", "callback_result_format"),
            _option(f"callback.{plugin}.result_indentation", "callback_result_indentation"),
            _option(f"callback.{plugin}.result_yaml_line_width", "callback_result_yaml_line_width"),
        )
    ),
    *(
        _option(f"callback.junit.{name}", f"junit_{name}")
        for name in (
            *("fail_on_change", "fail_on_ignore", "hide_task_arguments", "include_setup_tasks_in_report"),
            *("output_dir", "replace_out_of_tree_path", "task_class", "task_relative_path", "test_case_prefix"),
        )
    ),
    _option("callback.tree.directory", "tree_directory"),
    _option("callback.json.json_indent", "json_indent"),
    *(
        _option(f"callback.profile_tasks.{name}", f"profile_tasks_{name}")
        for name in ("datetime_format", "output_limit", "sort_order", "summary_only")
    ),
    _option("callback.profile_roles.summary_only", "profile_roles_summary_only"),
    _option("connection.local.pipelining", "pipelining", variables="pipelining"),
    _option("connection.ssh.control_path", "ssh_control_path", variables="control_path"),
    _option("connection.ssh.control_path_dir", "ssh_control_path_dir", variables="control_path_dir"),
    _option(
        "connection.ssh.host_key_checking", "host_key_checking", variables="host_key_checking ssh_host_key_checking"
    ),
    _option("connection.ssh.pipelining", "pipelining", variables="pipelining ssh_pipelining"),
    _ssh("password_mechanism", "ssh_password_mechanism", "ssh_askpass", "How ssh is given a password.", _PASSWORDS),
    _option("connection.ssh.pkcs11_provider", "pkcs11_provider", variables="ssh_pkcs11_provider"),
    _option("connection.ssh.port", "remote_port", variables="port ssh_port"),
    _option("connection.ssh.private_key_file", "private_key_file", variables="private_key_file ssh_private_key_file"),
    _option("connection.ssh.private_key", "ssh_private_key", variables="private_key ssh_private_key"),
    _option(
        "connection.ssh.private_key_passphrase",
        "ssh_private_key_passphrase",
        variables="private_key_passphrase ssh_private_key_passphrase",
    ),
    _option("connection.ssh.reconnection_retries", "ssh_retries", variables="ssh_retries"),
    _option("connection.ssh.remote_user", "remote_user", variables="user ssh_user"),
    _ssh("scp_executable", "scp_executable", "scp", "The scp program."),
    _ssh("scp_extra_args", "scp_extra_args", "", "Options for scp."),
    _ssh("sftp_batch_mode", "sftp_batch_mode", True, "Run sftp in batch mode."),
    _ssh("sftp_executable", "sftp_executable", "sftp", "The sftp program."),
    _ssh("sftp_extra_args", "sftp_extra_args", "", "Options for sftp."),
    _option("connection.ssh.ssh_args", "ssh_args", variables="ssh_args"),
    _option("connection.ssh.ssh_common_args", "ssh_common_args", variables="ssh_common_args"),
    _option("connection.ssh.ssh_executable", "ssh_executable", variables="ssh_executable"),
    _option("connection.ssh.ssh_extra_args", "ssh_extra_args", variables="ssh_extra_args"),
    _option("connection.ssh.ssh_transfer_method", "ssh_transfer_method", variables="ssh_transfer_method"),
    _ssh("sshpass_prompt", "sshpass_prompt", "", "The prompt that sshpass waits for.", _PASSWORDS),
    _option("connection.ssh.timeout", "timeout", variables="ssh_timeout"),
    _option("connection.ssh.use_tty", "ssh_use_tty", variables="ssh_use_tty"),
    _ssh("verbosity", "ssh_verbosity", 0, "Verbosity of ssh.", "errors already include ssh's last messages"),
    _option("inventory.constructed.use_extra_vars", "inventory_use_extra_vars"),
    _option("inventory.generator.use_extra_vars", "inventory_use_extra_vars"),
    _only(
        "inventory.script.always_show_stderr",
        "inventory_plugin_script_stderr",
        True,
        "Show what an inventory script writes to standard error.",
        "it is always shown, as a warning",
        ini="inventory_plugin_script.always_show_stderr",
    ),
    _option("inventory.yaml.yaml_extensions", "inventory_yaml_extensions"),
    _url("ca_path", None, "File of trusted CA certificates."),
    _url("ciphers", None, "Ciphers to offer.", SettingKind.LIST),
    _url("follow_redirects", "urllib2", "Which redirects are followed."),
    _url("force", False, "Bypass HTTP caches."),
    _url("force_basic_auth", False, "Send user and password with the first request."),
    _url("http_agent", "ansible-httpget", "The User-Agent header.", suffix="agent"),
    _url("timeout", 10, "Server timeout in seconds.", SettingKind.FLOAT),
    _url("unix_socket", None, "Socket to connect to."),
    _url(
        "unredirected_headers",
        None,
        "Headers to drop when following a redirect.",
        SettingKind.LIST,
        suffix="unredir_headers",
    ),
    _url("use_gssapi", False, "Authenticate with GSSAPI. That is not supported, so the lookup then fails."),
    _url("use_netrc", True, "Take user and password from ~/.netrc."),
    _shell("admin_users", "admin_users", ("root", "toor"), "Users who can read all files."),
    _shell("common_remote_group", "common_remote_group", None, "Group shared by the login user and the become user."),
    _shell(
        "world_readable_temp",
        "shell_allow_world_readable_temp",
        False,
        "Make temporary files world-readable.",
        "defaults.allow_world_readable_tmpfiles",
    ),
    _option("shell.sh.async_dir", "async_dir", variables="async_dir"),
    _option("shell.sh.remote_tmp", "remote_tmp", variables="remote_tmp"),
    _option("shell.sh.system_tmpdirs", "system_tmpdirs", variables="system_tmpdirs"),
    _option("vars.host_group_vars._valid_extensions", "yaml_valid_extensions"),
    _only(
        "vars.host_group_vars.stage",
        "vars_plugin_stage",
        None,
        "When vars files are read.",
        "vars files are read when a host needs them",
        ini="vars_host_group_vars.stage",
    ),
)
"""Every plugin option that can be configured, grouped by type and plugin."""

PLUGIN_ROWS: tuple[Setting, ...] = tuple(row for option in PLUGIN_OPTIONS for row in option.rows if not row.own)
"""The settings in `PLUGIN_OPTIONS` that are not part of `Settings`."""


_ALSO_BASE_SETTINGS = frozenset(
    {
        *("become_exe", "become_flags", "become_user", "fact_caching_prefix", "fact_caching_timeout"),
        *("fact_caching_connection", "display_skipped_hosts", "show_custom_stats", "pipelining", "host_key_checking"),
        *("remote_port", "private_key_file", "remote_user", "timeout", "yaml_valid_extensions"),
    }
)
PLUGIN_ONLY = frozenset(row.name for option in PLUGIN_OPTIONS for row in option.rows) - _ALSO_BASE_SETTINGS
"""The names of the settings that exist in Ansible only as plugin options."""


def read_plugin_rows(environ: Mapping[str, str], cwd: str) -> LoadedSettings:
    """Return the values of `PLUGIN_ROWS`. Raises OptionsError for an unreadable file or an invalid value."""
    return read_settings(PLUGIN_ROWS, environ, cwd, whole=False)
