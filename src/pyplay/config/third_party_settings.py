"""The *foreign* settings: those that Ansible has but a pyplay run does not use, each with the reason why.

They exist so that `pyplay config` and the `config` lookup can show them. They are kept out of `config.settings` because
that table is loaded at every start, while this one is read only on demand.
"""

# ruff: noqa: FBT003  # a setting's default is the third argument
from __future__ import annotations

from typing import TYPE_CHECKING, Any

from pyplay.config.setting import Setting, SettingKind
from pyplay.config.settings import SETTINGS
from pyplay.config.settings_load import read_settings

if TYPE_CHECKING:
    from collections.abc import Mapping

    from pyplay.config.settings_load import LoadedSettings

_GALAXY = "only ansible-core's ansible-galaxy uses it"
_INSTALL = "it affects only `pyplay install`"
_INSTALL_SETTINGS = (
    "DISABLE_GPG_VERIFY",
    "GPG_KEYRING",
    "IGNORE_CERTS",
    "IGNORE_INVALID_SIGNATURE_STATUS_CODES",
    "REQUIRED_VALID_SIGNATURE_COUNT",
    "SERVER",
    "SERVER_LIST",
    "SERVER_TIMEOUT",
    "TOKEN_PATH",
)
_NETWORK = "network devices are not supported"
_WINDOWS = "Windows hosts are not supported"
_WORKERS = "workers are forked once and live as long as the run"
_INTERNAL = "it controls ansible-core's internals"
_OBSOLETE = "it has no effect in ansible-core either"
_DOC = "documentation is shown without colours"
_AGENT = "pyplay uses a running agent, but never starts one"
_IGNORED_EXTENSIONS = (".pyc", ".pyo", ".swp", ".bak", "~", ".rpm", ".md", ".txt", ".rst")
_NETWORK_MODULES = (
    *("eos", "nxos", "ios", "iosxr", "junos", "enos", "ce", "vyos", "sros", "dellos9", "dellos10", "dellos6", "asa"),
    *("aruba", "aireos", "bigip", "ironware", "onyx", "netconf", "exos", "voss", "slxos"),
)
_FACTS_MODULES = {
    **{
        short: f"ansible.legacy.{short}_facts"
        for short in ("asa", "eos", "exos", "frr", "ios", "iosxr", "ironware", "junos", "nxos", "slxos", "voss", "vyos")
    },
    **{
        full: f"{full}_facts"
        for full in (
            *("arista.eos.eos", "cisco.asa.asa", "cisco.ios.ios", "cisco.iosxr.iosxr", "cisco.nxos.nxos"),
            *("community.network.ironware", "extreme.exos.exos", "extreme.slxos.slxos", "extreme.voss.voss"),
            *("frr.frr.frr", "junipernetworks.junos.junos", "vyos.vyos.vyos"),
        )
    },
}
_SKELETON_IGNORED = ("^.git$", "^.*/.git_keep$")


def _row(
    name: str,
    kind: SettingKind,
    default: Any,
    doc: str,
    no_effect: str,
    *,
    env: str = "",
    ini: str = "",
    choices: str = "",
    var: str = "",
) -> Setting:
    """Define a foreign setting by its Ansible name. `ini` is `section.key`; see `Setting` for the other fields."""
    section, _, key = ini.partition(".")
    return Setting(
        name.removeprefix("DEFAULT_").lower(),
        kind,
        default,
        doc,
        env=tuple(env.split()),
        ini=((section, key),) if ini else (),
        choices=tuple(choices.split()),
        no_effect=no_effect,
        ansible=name,
        variables=(var,) if var else (),
        own=False,
    )


def _plugins(kind: str, doc: str, no_effect: str) -> Setting:
    paths = f"{{{{ANSIBLE_HOME}}}}/plugins/{kind}", f"/usr/share/ansible/plugins/{kind}"
    name = "DOC_FRAGMENT_PLUGIN_PATH" if kind == "doc_fragments" else f"DEFAULT_{kind.upper()}_PLUGIN_PATH"
    singular = kind.removesuffix("s") if kind == "doc_fragments" else kind
    return _row(
        name,
        SettingKind.PATHS,
        paths,
        doc,
        no_effect,
        env=f"ANSIBLE_{singular.upper()}_PLUGINS",
        ini=f"defaults.{singular}_plugins",
    )


def _galaxy(
    name: str, kind: SettingKind, default: Any, doc: str, *, env: str = "", key: str = "", choices: str = ""
) -> Setting:
    full, ini = f"GALAXY_{name}", f"galaxy.{key}" if key else ""
    no_effect = _INSTALL if name in _INSTALL_SETTINGS else _GALAXY
    return _row(full, kind, default, doc, no_effect, env=env or f"ANSIBLE_{full}", ini=ini, choices=choices)


def _colour(what: str, default: str) -> Setting:
    name = f"COLOR_DOC_{what.upper()}"
    doc = f"Colour of {what}s in documentation."
    return _row(name, SettingKind.TEXT, default, doc, _DOC, env=f"ANSIBLE_{name}", ini=f"colors.doc_{what}")


_ERROR_CHOICES = "error ignore warning"
THIRD_PARTY_SETTINGS: tuple[Setting, ...] = (
    # networks and Windows
    _row(
        "ANSIBLE_CONNECTION_PATH",
        SettingKind.PATH,
        None,
        "Helper program for persistent connections.",
        _OBSOLETE,
        env="ANSIBLE_CONNECTION_PATH",
        ini="persistent_connection.ansible_connection_path",
    ),
    _row(
        "CONNECTION_FACTS_MODULES",
        SettingKind.TEXT,
        _FACTS_MODULES,
        "Modules that gather facts of network devices.",
        _NETWORK,
    ),
    _plugins("cliconf", "Search path for cliconf plugins.", _NETWORK),
    _plugins("httpapi", "Search path for httpapi plugins.", _NETWORK),
    _plugins("netconf", "Search path for NETCONF plugins.", _NETWORK),
    _plugins("terminal", "Search path for terminal plugins.", _NETWORK),
    _row(
        "NETCONF_SSH_CONFIG",
        SettingKind.TEXT,
        None,
        "ssh config of NETCONF connections.",
        _NETWORK,
        env="ANSIBLE_NETCONF_SSH_CONFIG",
        ini="netconf_connection.ssh_config",
    ),
    _row(
        "NETWORK_GROUP_MODULES",
        SettingKind.LIST,
        _NETWORK_MODULES,
        "Name prefixes of network device modules.",
        _NETWORK,
        env="ANSIBLE_NETWORK_GROUP_MODULES",
        ini="defaults.network_group_modules",
    ),
    _row(
        "PERSISTENT_COMMAND_TIMEOUT",
        SettingKind.INT,
        30,
        "Command timeout for network devices, in seconds.",
        _NETWORK,
        env="ANSIBLE_PERSISTENT_COMMAND_TIMEOUT",
        ini="persistent_connection.command_timeout",
    ),
    _row(
        "PERSISTENT_CONNECT_RETRY_TIMEOUT",
        SettingKind.INT,
        15,
        "Seconds to keep retrying a network connection's local socket.",
        _NETWORK,
        env="ANSIBLE_PERSISTENT_CONNECT_RETRY_TIMEOUT",
        ini="persistent_connection.connect_retry_timeout",
    ),
    _row(
        "PERSISTENT_CONNECT_TIMEOUT",
        SettingKind.INT,
        30,
        "Seconds after which an idle network connection ends.",
        _NETWORK,
        env="ANSIBLE_PERSISTENT_CONNECT_TIMEOUT",
        ini="persistent_connection.connect_timeout",
    ),
    _row(
        "PERSISTENT_CONTROL_PATH_DIR",
        SettingKind.PATH,
        "{{ANSIBLE_HOME}}/pc",
        "Directory of the sockets of network connections.",
        _NETWORK,
        env="ANSIBLE_PERSISTENT_CONTROL_PATH_DIR",
        ini="persistent_connection.control_path_dir",
    ),
    _row(
        "USE_PERSISTENT_CONNECTIONS",
        SettingKind.BOOL,
        False,
        "Keep network connections open.",
        "one connection per host is kept open for the whole run anyway",
        env="ANSIBLE_USE_PERSISTENT_CONNECTIONS",
        ini="defaults.use_persistent_connections",
    ),
    _row(
        "WIN_ASYNC_STARTUP_TIMEOUT",
        SettingKind.INT,
        5,
        "Seconds that an async task may take to start.",
        _WINDOWS,
        env="ANSIBLE_WIN_ASYNC_STARTUP_TIMEOUT",
        ini="defaults.win_async_startup_timeout",
        var="ansible_win_async_startup_timeout",
    ),
    # collections
    _row(
        "VALIDATE_ACTION_GROUP_METADATA",
        SettingKind.BOOL,
        True,
        "Warn about action groups with invalid metadata.",
        "action groups with invalid metadata are silently ignored",
        env="ANSIBLE_VALIDATE_ACTION_GROUP_METADATA",
        ini="defaults.validate_action_group_metadata",
    ),
    _galaxy(
        "CACHE_DIR",
        SettingKind.PATH,
        "{{ANSIBLE_HOME}}/galaxy_cache",
        "Cache directory for Galaxy responses.",
        key="cache_dir",
    ),
    _galaxy(
        "COLLECTIONS_PATH_WARNING",
        SettingKind.BOOL,
        True,
        "Warn if a collection is installed outside the search path.",
        key="collections_path_warning",
    ),
    _galaxy("COLLECTION_IMPORT_POLL_FACTOR", SettingKind.FLOAT, 1.5, "Backoff factor for polling a collection import."),
    _galaxy(
        "COLLECTION_IMPORT_POLL_INTERVAL",
        SettingKind.FLOAT,
        2.0,
        "Initial seconds between polls of a collection import.",
    ),
    _galaxy("COLLECTION_SKELETON", SettingKind.PATH, None, "Skeleton for new collections.", key="collection_skeleton"),
    _galaxy(
        "COLLECTION_SKELETON_IGNORE",
        SettingKind.LIST,
        _SKELETON_IGNORED,
        "Files to omit from the skeleton.",
        key="collection_skeleton_ignore",
    ),
    _galaxy("DISABLE_GPG_VERIFY", SettingKind.BOOL, False, "Do not verify signatures.", key="disable_gpg_verify"),
    _galaxy("DISPLAY_PROGRESS", SettingKind.BOOL, None, "Show a progress spinner.", key="display_progress"),
    _galaxy("GPG_KEYRING", SettingKind.PATH, None, "Keyring for verifying signatures.", key="gpg_keyring"),
    _galaxy(
        "IGNORE_CERTS",
        SettingKind.BOOL,
        None,
        "Do not verify server certificates.",
        env="ANSIBLE_GALAXY_IGNORE",
        key="ignore_certs",
    ),
    _galaxy(
        "IGNORE_INVALID_SIGNATURE_STATUS_CODES",
        SettingKind.LIST,
        None,
        "gpg status codes to ignore.",
        env="ANSIBLE_GALAXY_IGNORE_SIGNATURE_STATUS_CODES",
        key="ignore_signature_status_codes",
        choices=(
            "EXPSIG EXPKEYSIG REVKEYSIG BADSIG ERRSIG NO_PUBKEY MISSING_PASSPHRASE BAD_PASSPHRASE NODATA UNEXPECTED "
            "ERROR FAILURE BADARMOR KEYEXPIRED KEYREVOKED NO_SECKEY"
        ),
    ),
    _galaxy(
        "REQUIRED_VALID_SIGNATURE_COUNT",
        SettingKind.TEXT,
        "1",
        "Number of valid signatures that a collection needs.",
        key="required_valid_signature_count",
    ),
    _galaxy("ROLE_SKELETON", SettingKind.PATH, None, "Skeleton for new roles.", key="role_skeleton"),
    _galaxy(
        "ROLE_SKELETON_IGNORE",
        SettingKind.LIST,
        _SKELETON_IGNORED,
        "Files to omit from the skeleton.",
        key="role_skeleton_ignore",
    ),
    _galaxy(
        "SERVER",
        SettingKind.TEXT,
        "https://galaxy.ansible.com",
        "Galaxy server for collections and roles.",
        key="server",
    ),
    _galaxy(
        "SERVER_LIST",
        SettingKind.LIST,
        None,
        "Galaxy servers, each with a section [galaxy_server.NAME].",
        key="server_list",
    ),
    _galaxy("SERVER_TIMEOUT", SettingKind.INT, 60, "Galaxy server timeout in seconds.", key="server_timeout"),
    _galaxy(
        "TOKEN_PATH",
        SettingKind.PATH,
        "{{ANSIBLE_HOME}}/galaxy_token",
        "File that contains the Galaxy token.",
        key="token_path",
    ),
    # output
    _row(
        "COLOR_CONSOLE_PROMPT",
        SettingKind.TEXT,
        "white",
        "Colour of ansible-console's prompt.",
        "the prompt is red when it runs tasks as root, and otherwise has no colour",
        env="ANSIBLE_COLOR_CONSOLE_PROMPT",
        ini="colors.console_prompt",
    ),
    _colour("constant", "dark gray"),
    _colour("deprecated", "magenta"),
    _colour("link", "cyan"),
    _colour("module", "yellow"),
    _colour("plugin", "yellow"),
    _colour("reference", "magenta"),
    _plugins("doc_fragments", "Search path for documentation fragments.", "fragments are read only from collections"),
    _row(
        "DOCSITE_ROOT_URL",
        SettingKind.TEXT,
        "https://docs.ansible.com/ansible-core/",
        "Base URL for links in documentation.",
        "documentation is shown without links",
        ini="defaults.docsite_root_url",
    ),
    _row(
        "DEFAULT_DEBUG",
        SettingKind.BOOL,
        False,
        "Show ansible-core's debug output.",
        "use -vvv for detail; a bug produces a report file",
        env="ANSIBLE_DEBUG",
        ini="defaults.debug",
    ),
    _row(
        "DEVEL_WARNING",
        SettingKind.BOOL,
        True,
        "Warn about development versions of ansible-core.",
        "this is not ansible-core",
        env="ANSIBLE_DEVEL_WARNING",
        ini="defaults.devel_warning",
    ),
    _row(
        "DISPLAY_TRACEBACK",
        SettingKind.LIST,
        ("never",),
        "Which errors show a traceback.",
        "errors show their location; a bug produces a report file",
        env="ANSIBLE_DISPLAY_TRACEBACK",
        ini="defaults.display_traceback",
        choices="error warning deprecated deprecated_value always never",
    ),
    _row(
        "DEFAULT_LOG_FILTER",
        SettingKind.LIST,
        (),
        "Loggers to exclude from the log.",
        "the log contains only the run's output",
        env="ANSIBLE_LOG_FILTER",
        ini="defaults.log_filter",
    ),
    _row(
        "LOG_VERBOSITY",
        SettingKind.INT,
        None,
        "Verbosity of the log.",
        "the log has the same verbosity as the output",
        env="ANSIBLE_LOG_VERBOSITY",
        ini="defaults.log_verbosity",
    ),
    # modules and hosts
    _row(
        "DEFAULT_ALLOW_UNSAFE_LOOKUPS",
        SettingKind.BOOL,
        False,
        "Render lookup results as templates.",
        "lookup results are never rendered as templates",
        ini="defaults.allow_unsafe_lookups",
    ),
    _row(
        "DEFAULT_NULL_REPRESENTATION",
        SettingKind.TEXT,
        None,
        "The result of a template that has no value.",
        _OBSOLETE,
        env="ANSIBLE_NULL_REPRESENTATION",
        ini="defaults.null_representation",
    ),
    _row(
        "STRING_TYPE_FILTERS",
        SettingKind.LIST,
        ("string", "to_json", "to_nice_json", "to_yaml", "to_nice_yaml", "ppretty", "json"),
        "Filters whose results are never converted from strings.",
        _OBSOLETE,
        env="ANSIBLE_STRING_TYPE_FILTERS",
        ini="jinja2.dont_type_filters",
    ),
    _row(
        "DEFAULT_LIBVIRT_LXC_NOSECLABEL",
        SettingKind.BOOL,
        False,
        "Disable security labels in libvirt containers.",
        "the libvirt_lxc connection reads its own option instead",
        env="ANSIBLE_LIBVIRT_LXC_NOSECLABEL",
        ini="selinux.libvirt_lxc_noseclabel",
    ),
    _row(
        "DEFAULT_SU",
        SettingKind.BOOL,
        False,
        "Become another user with su.",
        "use become and become_method instead",
        env="ANSIBLE_SU",
        ini="defaults.su",
    ),
    _row(
        "INTERPRETER_PYTHON_FALLBACK",
        SettingKind.LIST,
        (*(f"python3.{minor}" for minor in range(15, 8, -1)), "/usr/bin/python3", "python3"),
        "Interpreters to look for on the host.",
        "use the variable instead; by default the system's Python is tried first, then the newest",
        var="ansible_interpreter_python_fallback",
    ),
    _row(
        "MODULE_IGNORE_EXTS",
        SettingKind.LIST,
        (*_IGNORED_EXTENSIONS, ".yaml", ".yml", ".ini"),
        "File extensions to ignore when looking for modules.",
        "modules are found by name, not by reading directories",
        env="ANSIBLE_MODULE_IGNORE_EXTS",
        ini="defaults.module_ignore_exts",
    ),
    _row(
        "SSH_AGENT_EXECUTABLE",
        SettingKind.TEXT,
        "ssh-agent",
        "The ssh-agent program.",
        _AGENT,
        env="ANSIBLE_SSH_AGENT_EXECUTABLE",
        ini="connection.ssh_agent_executable",
    ),
    _row(
        "SSH_AGENT_KEY_LIFETIME",
        SettingKind.INT,
        None,
        "Seconds that an agent keeps a key.",
        _AGENT,
        env="ANSIBLE_SSH_AGENT_KEY_LIFETIME",
        ini="connection.ssh_agent_key_lifetime",
    ),
    # ansible-core internals
    _row(
        "DEFAULT_INTERNAL_POLL_INTERVAL",
        SettingKind.FLOAT,
        0.001,
        "Seconds between polls of worker processes.",
        "pyplay does not poll its workers",
        ini="defaults.internal_poll_interval",
    ),
    _row(
        "OLD_PLUGIN_CACHE_CLEARING",
        SettingKind.BOOL,
        False,
        "Clear the plugin cache for every play.",
        "plugins are found on demand",
        env="ANSIBLE_OLD_PLUGIN_CACHE_CLEAR",
        ini="defaults.old_plugin_cache_clear",
    ),
    _row(
        "WORKER_SESSION_ISOLATION",
        SettingKind.BOOL,
        True,
        "Run each worker in its own session.",
        _WORKERS,
        env="ANSIBLE_WORKER_SESSION_ISOLATION",
        ini="defaults.worker_session_isolation",
        var="ansible_worker_session_isolation",
    ),
    _row(
        "WORKER_SHUTDOWN_POLL_COUNT",
        SettingKind.INT,
        0,
        "Number of checks that worker processes have exited.",
        _WORKERS,
        env="ANSIBLE_WORKER_SHUTDOWN_POLL_COUNT",
    ),
    _row(
        "WORKER_SHUTDOWN_POLL_DELAY",
        SettingKind.FLOAT,
        0.1,
        "Seconds between checks that worker processes have exited.",
        _WORKERS,
        env="ANSIBLE_WORKER_SHUTDOWN_POLL_DELAY",
    ),
    _row(
        "COVERAGE_REMOTE_OUTPUT",
        SettingKind.TEXT,
        None,
        "Output directory for module coverage data.",
        _INTERNAL,
        env="_ANSIBLE_COVERAGE_REMOTE_OUTPUT",
        var="_ansible_coverage_remote_output",
    ),
    _row(
        "COVERAGE_REMOTE_PATHS",
        SettingKind.TEXT,
        "*",
        "Modules to collect coverage data for.",
        _INTERNAL,
        env="_ANSIBLE_COVERAGE_REMOTE_PATH_FILTER",
    ),
    *(
        _row(
            f"_ANSIBALLZ_{tool}_CONFIG",
            SettingKind.TEXT,
            None,
            f"How {tool.lower()} is attached to modules.",
            _INTERNAL,
            env=f"_ANSIBLE_ANSIBALLZ_{tool}_CONFIG",
            var=f"_ansible_ansiballz_{tool.lower()}_config",
        )
        for tool in ("COVERAGE", "DEBUGPY", "PYDEVD")
    ),
    _row(
        "_ANSIBLE_CONNECTION_PATH",
        SettingKind.PATH,
        None,
        "Helper program for persistent connections.",
        _NETWORK,
        env="_ANSIBLE_CONNECTION_PATH",
    ),
    _row(
        "_CALLBACK_DISPATCH_ERROR_BEHAVIOR",
        SettingKind.CHOICE,
        "warning",
        "How to handle a failing callback.",
        _INTERNAL,
        env="_ANSIBLE_CALLBACK_DISPATCH_ERROR_BEHAVIOR",
        choices=_ERROR_CHOICES,
    ),
    _row(
        "_MODULE_METADATA",
        SettingKind.BOOL,
        False,
        "Send modules their metadata.",
        _INTERNAL,
        env="_ANSIBLE_MODULE_METADATA",
    ),
    _row(
        "_TEMPLAR_SANDBOX_MODE",
        SettingKind.CHOICE,
        "default",
        "Which objects templates may access.",
        "templates can access only plain values",
        env="_ANSIBLE_TEMPLAR_SANDBOX_MODE",
        choices="default allow_unsafe_attributes",
    ),
    *(
        _row(
            f"_TEMPLAR_{what}",
            SettingKind.CHOICE,
            default,
            doc,
            _INTERNAL,
            env=f"_ANSIBLE_TEMPLAR_{what}",
            choices=_ERROR_CHOICES,
        )
        for what, default, doc in (
            ("UNKNOWN_TYPE_CONVERSION", "warning", "How to handle a plugin value that has to be converted."),
            ("UNKNOWN_TYPE_ENCOUNTERED", "ignore", "How to handle a plugin value of an unknown type."),
        )
    ),
)
"""All foreign settings, grouped by subject."""

_HOME = next(row for row in SETTINGS if row.name == "home")


def read_third_party(environ: Mapping[str, str], cwd: str) -> LoadedSettings:
    """Return the values of the foreign settings. Raises OptionsError for an unreadable file or an invalid value."""
    return read_settings((_HOME, *THIRD_PARTY_SETTINGS), environ, cwd, whole=False)
