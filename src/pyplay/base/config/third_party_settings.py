"""The *third-party* settings: those that Ansible has but pyplay's own code does not read, each with the reason.

They exist so that `pyplay config` and the `config` lookup can show them. They are kept out of `config.settings` because
that table is loaded at every start, while this one is read only on demand.
"""

# ruff: noqa: FBT003  # a setting's default is the second argument

from collections.abc import Mapping
from typing import Any

from pyplay.base.config.platforms import FACTS_MODULES, NETWORK_GROUPS
from pyplay.base.config.setting import Setting, SettingKind, plugin_path, setting
from pyplay.base.config.settings import SETTINGS
from pyplay.base.config.settings_load import LoadedSettings, read_settings

_GALAXY = "only ansible-core's ansible-galaxy uses it"
_INSTALL = "it affects only `pyplay install`"
_NETWORK = ""  # these have an effect: the plugins of network devices read them as their own options
_FIXED = "pyplay always uses the default"
_NO_DAEMON = "the sessions of network devices need no helper process"
_WINDOWS = "only the ansible-core that executes tasks on Windows reads it"
_WORKERS = "workers are forked once and live as long as the run"
_INTERNAL = "it controls ansible-core's internals"
_OBSOLETE = "it has no effect in ansible-core either"
_DOC = "documentation is shown without colours"
_AGENT = "pyplay uses a running agent, but never starts one"
_IGNORED_EXTENSIONS = (".pyc", ".pyo", ".swp", ".bak", "~", ".rpm", ".md", ".txt", ".rst")
_SKELETON_IGNORED = ("^.git$", "^.*/.git_keep$")
_GPG_CODES = (
    "EXPSIG EXPKEYSIG REVKEYSIG BADSIG ERRSIG NO_PUBKEY MISSING_PASSPHRASE BAD_PASSPHRASE NODATA UNEXPECTED "
    "ERROR FAILURE BADARMOR KEYEXPIRED KEYREVOKED NO_SECKEY"
)
_ERROR_CHOICES = "error ignore warning"


def _row(name: str, default: object, doc: str, no_effect: str, **options: Any) -> Setting:
    """Define a setting by its Ansible name. `options` are those of `setting`."""
    row: Setting = setting(default, doc, no_effect=no_effect, ansible=name, own=False, **options)
    return row.named(name.removeprefix("DEFAULT_").lower())


def _plugins(kind: str, doc: str, no_effect: str, **options: Any) -> Setting:
    name = kind.removesuffix("s")
    sources = {"env": f"ANSIBLE_{name.upper()}_PLUGINS", "ini": f"defaults.{name}_plugins"}
    row: Setting = plugin_path(kind, doc, no_effect=no_effect, own=False, **sources, **options)
    return row.named(f"{name}_plugin_path")


def _galaxy(name: str, default: object, doc: str, no_effect: str = _GALAXY, **options: Any) -> Setting:
    return _row(f"GALAXY_{name}", default, doc, no_effect, **{"ini": f"galaxy.{name.lower()}", **options})


def _colour(what: str, default: str) -> Setting:
    doc = f"Colour of {what}s in documentation."
    return _row(f"COLOR_DOC_{what.upper()}", default, doc, _DOC, ini=f"colors.doc_{what}")


def _hidden(name: str, default: object, doc: str, no_effect: str = _INTERNAL, **options: Any) -> Setting:
    """Define a setting whose name starts with `_`, and which only the environment can set."""
    return _row(name, default, doc, no_effect, env="_ANSIBLE*", ini="", **options)


THIRD_PARTY_SETTINGS: tuple[Setting, ...] = (
    # networks and Windows
    _row(
        "ANSIBLE_CONNECTION_PATH",
        None,
        "Helper program for persistent connections.",
        _OBSOLETE,
        ini="persistent_connection",
        env="*",
        kind=SettingKind.PATH,
    ),
    _row(
        "CONNECTION_FACTS_MODULES",
        FACTS_MODULES,
        "Modules that gather facts of network devices.",
        _FIXED,
        ini="",
        env="",
    ),
    _row(
        "NETCONF_SSH_CONFIG", None, "ssh config of NETCONF connections.", _NETWORK, ini="netconf_connection.ssh_config"
    ),
    _row(
        "NETWORK_GROUP_MODULES",
        NETWORK_GROUPS,
        "Name prefixes of network device modules.",
        _FIXED,
    ),
    _row(
        "PERSISTENT_COMMAND_TIMEOUT",
        30,
        "Command timeout for network devices, in seconds.",
        _NETWORK,
        ini="persistent_connection.command_timeout",
    ),
    _row(
        "PERSISTENT_CONNECT_RETRY_TIMEOUT",
        15,
        "Seconds to keep retrying a network connection's local socket.",
        _NO_DAEMON,
        ini="persistent_connection.connect_retry_timeout",
    ),
    _row(
        "PERSISTENT_CONNECT_TIMEOUT",
        30,
        "Login timeout for network devices, in seconds.",
        _NETWORK,
        ini="persistent_connection.connect_timeout",
    ),
    _row(
        "PERSISTENT_CONTROL_PATH_DIR",
        "{{ANSIBLE_HOME}}/pc",
        "Directory of the sockets of network connections.",
        _NO_DAEMON,
        ini="persistent_connection.control_path_dir",
        kind=SettingKind.PATH,
    ),
    _row(
        "USE_PERSISTENT_CONNECTIONS",
        False,
        "Keep network connections open.",
        "one connection per host is kept open for the whole run anyway",
    ),
    _row(
        "WIN_ASYNC_STARTUP_TIMEOUT", 5, "Seconds that an async task may take to start.", _WINDOWS, variables="ansible_*"
    ),
    # collections
    _row(
        "VALIDATE_ACTION_GROUP_METADATA",
        True,
        "Warn about action groups with invalid metadata.",
        "action groups with invalid metadata are silently ignored",
    ),
    _galaxy(
        "CACHE_DIR", "{{ANSIBLE_HOME}}/galaxy_cache", "Cache directory for Galaxy responses.", kind=SettingKind.PATH
    ),
    _galaxy("COLLECTIONS_PATH_WARNING", True, "Warn if a collection is installed outside the search path."),
    _galaxy("COLLECTION_IMPORT_POLL_FACTOR", 1.5, "Backoff factor for polling a collection import.", ini=""),
    _galaxy("COLLECTION_IMPORT_POLL_INTERVAL", 2.0, "Initial seconds between polls of a collection import.", ini=""),
    _galaxy("COLLECTION_SKELETON", None, "Skeleton for new collections.", kind=SettingKind.PATH),
    _galaxy("COLLECTION_SKELETON_IGNORE", _SKELETON_IGNORED, "Files to omit from the skeleton."),
    _galaxy("DISABLE_GPG_VERIFY", False, "Do not verify signatures.", _INSTALL),
    _galaxy("DISPLAY_PROGRESS", None, "Show a progress spinner.", kind=SettingKind.BOOL),
    _galaxy("GPG_KEYRING", None, "Keyring for verifying signatures.", _INSTALL, kind=SettingKind.PATH),
    _galaxy(
        "IGNORE_CERTS",
        None,
        "Do not verify server certificates.",
        _INSTALL,
        env="ANSIBLE_GALAXY_IGNORE",
        kind=SettingKind.BOOL,
    ),
    _galaxy(
        "IGNORE_INVALID_SIGNATURE_STATUS_CODES",
        None,
        "gpg status codes to ignore.",
        _INSTALL,
        ini="galaxy.ignore_signature_status_codes",
        env="ANSIBLE_GALAXY_IGNORE_SIGNATURE_STATUS_CODES",
        kind=SettingKind.LIST,
        choices=_GPG_CODES,
    ),
    _galaxy("REQUIRED_VALID_SIGNATURE_COUNT", "1", "Number of valid signatures that a collection needs.", _INSTALL),
    _galaxy("ROLE_SKELETON", None, "Skeleton for new roles.", kind=SettingKind.PATH),
    _galaxy("ROLE_SKELETON_IGNORE", _SKELETON_IGNORED, "Files to omit from the skeleton."),
    _galaxy("SERVER", "https://galaxy.ansible.com", "Galaxy server for collections and roles.", _INSTALL),
    _galaxy(
        "SERVER_LIST",
        None,
        "Galaxy servers, each with a section [galaxy_server.NAME].",
        _INSTALL,
        kind=SettingKind.LIST,
    ),
    _galaxy("SERVER_TIMEOUT", 60, "Galaxy server timeout in seconds.", _INSTALL),
    _galaxy(
        "TOKEN_PATH",
        "{{ANSIBLE_HOME}}/galaxy_token",
        "File that contains the Galaxy token.",
        _INSTALL,
        kind=SettingKind.PATH,
    ),
    # output
    _row(
        "COLOR_CONSOLE_PROMPT",
        "white",
        "Colour of ansible-console's prompt.",
        "the prompt is red when it runs tasks as root, and otherwise has no colour",
        ini="colors.console_prompt",
    ),
    _colour("constant", "dark gray"),
    _colour("deprecated", "magenta"),
    _colour("link", "cyan"),
    _colour("module", "yellow"),
    _colour("plugin", "yellow"),
    _colour("reference", "magenta"),
    _plugins(
        "doc_fragments",
        "Search path for documentation fragments.",
        "fragments are read only from collections",
        ansible="*",
    ),
    _row(
        "DOCSITE_ROOT_URL",
        "https://docs.ansible.com/ansible-core/",
        "Base URL for links in documentation.",
        "documentation is shown without links",
        env="",
    ),
    _row(
        "DEFAULT_DEBUG", False, "Show ansible-core's debug output.", "use -vvv for detail; a bug produces a report file"
    ),
    _row("DEVEL_WARNING", True, "Warn about development versions of ansible-core.", "this is not ansible-core"),
    _row(
        "DISPLAY_TRACEBACK",
        ("never",),
        "Which errors show a traceback.",
        "errors show their location; a bug produces a report file",
        kind=SettingKind.LIST,
        choices="error warning deprecated deprecated_value always never",
    ),
    _row("DEFAULT_LOG_FILTER", (), "Loggers to exclude from the log.", "the log contains only the run's output"),
    _row(
        "LOG_VERBOSITY",
        None,
        "Verbosity of the log.",
        "the log has the same verbosity as the output",
        kind=SettingKind.INT,
    ),
    # modules and hosts
    _row(
        "DEFAULT_ALLOW_UNSAFE_LOOKUPS",
        False,
        "Render lookup results as templates.",
        "lookup results are never rendered as templates",
        env="",
    ),
    _row("DEFAULT_NULL_REPRESENTATION", None, "The result of a template that has no value.", _OBSOLETE),
    _row(
        "STRING_TYPE_FILTERS",
        ("string", "to_json", "to_nice_json", "to_yaml", "to_nice_yaml", "ppretty", "json"),
        "Filters whose results are never converted from strings.",
        _OBSOLETE,
        ini="jinja2.dont_type_filters",
    ),
    _row(
        "DEFAULT_LIBVIRT_LXC_NOSECLABEL",
        False,
        "Disable security labels in libvirt containers.",
        "the libvirt_lxc connection reads its own option instead",
        ini="selinux",
    ),
    _row("DEFAULT_SU", False, "Become another user with su.", "use become and become_method instead"),
    _row(
        "INTERPRETER_PYTHON_FALLBACK",
        (*(f"python3.{minor}" for minor in range(15, 8, -1)), "/usr/bin/python3", "python3"),
        "Interpreters to look for on the host.",
        "use the variable instead; by default the system's Python is tried first, then the newest",
        ini="",
        env="",
        variables="ansible_*",
    ),
    _row(
        "MODULE_IGNORE_EXTS",
        (*_IGNORED_EXTENSIONS, ".yaml", ".yml", ".ini"),
        "File extensions to ignore when looking for modules.",
        "modules are found by name, not by reading directories",
    ),
    _row("SSH_AGENT_EXECUTABLE", "ssh-agent", "The ssh-agent program.", _AGENT, ini="connection"),
    _row(
        "SSH_AGENT_KEY_LIFETIME",
        None,
        "Seconds that an agent keeps a key.",
        _AGENT,
        ini="connection",
        kind=SettingKind.INT,
    ),
    # ansible-core internals
    _row(
        "DEFAULT_INTERNAL_POLL_INTERVAL",
        0.001,
        "Seconds between polls of worker processes.",
        "pyplay does not poll its workers",
        env="",
    ),
    _row(
        "OLD_PLUGIN_CACHE_CLEARING",
        False,
        "Clear the plugin cache for every play.",
        "plugins are found on demand",
        ini="defaults.old_plugin_cache_clear",
        env="ANSIBLE_OLD_PLUGIN_CACHE_CLEAR",
    ),
    _row("WORKER_SESSION_ISOLATION", True, "Run each worker in its own session.", _WORKERS, variables="ansible_*"),
    _row("WORKER_SHUTDOWN_POLL_COUNT", 0, "Number of checks that worker processes have exited.", _WORKERS, ini=""),
    _row(
        "WORKER_SHUTDOWN_POLL_DELAY", 0.1, "Seconds between checks that worker processes have exited.", _WORKERS, ini=""
    ),
    _row(
        "COVERAGE_REMOTE_OUTPUT",
        None,
        "Output directory for module coverage data.",
        _INTERNAL,
        ini="",
        env="_ANSIBLE_COVERAGE_REMOTE_OUTPUT",
        variables="_ansible_coverage_remote_output",
    ),
    _row(
        "COVERAGE_REMOTE_PATHS",
        "*",
        "Modules to collect coverage data for.",
        _INTERNAL,
        ini="",
        env="_ANSIBLE_COVERAGE_REMOTE_PATH_FILTER",
    ),
    *(
        _hidden(f"_ANSIBALLZ_{tool}_CONFIG", None, f"How {tool.lower()} is attached to modules.", variables="_ansible*")
        for tool in ("COVERAGE", "DEBUGPY", "PYDEVD")
    ),
    _row(
        "_ANSIBLE_CONNECTION_PATH",
        None,
        "Helper program for persistent connections.",
        _NO_DAEMON,
        ini="",
        env="*",
        kind=SettingKind.PATH,
    ),
    _hidden(
        "_CALLBACK_DISPATCH_ERROR_BEHAVIOR", "warning", "How to handle a failing callback.", choices=_ERROR_CHOICES
    ),
    _hidden("_MODULE_METADATA", False, "Send modules their metadata."),
    _hidden(
        "_TEMPLAR_SANDBOX_MODE",
        "default",
        "Which objects templates may access.",
        "templates can access only plain values",
        choices="default allow_unsafe_attributes",
    ),
    _hidden(
        "_TEMPLAR_UNKNOWN_TYPE_CONVERSION",
        "warning",
        "How to handle a plugin value that has to be converted.",
        choices=_ERROR_CHOICES,
    ),
    _hidden(
        "_TEMPLAR_UNKNOWN_TYPE_ENCOUNTERED",
        "ignore",
        "How to handle a plugin value of an unknown type.",
        choices=_ERROR_CHOICES,
    ),
)
"""All third-party settings, grouped by subject."""

_HOME = next(row for row in SETTINGS if row.name == "home")


def read_third_party(environ: Mapping[str, str], cwd: str) -> LoadedSettings:
    """Return the values of the third-party settings. Raises OptionsError for a bad file or value."""
    return read_settings((_HOME, *THIRD_PARTY_SETTINGS), environ, cwd, whole=False)
