"""The table of pyplay's settings.

Each setting is read from these sources, in order of precedence: `PYPLAY_*` environment variables, the `[pyplay]`
section of ansible.cfg, `ANSIBLE_*` environment variables, and Ansible's sections of ansible.cfg. Names and meanings
follow Ansible's configuration. Defaults differ only where our documentation says so.
"""

# ruff: noqa: FBT003  # a setting's default is the first argument
from __future__ import annotations

from typing import TYPE_CHECKING, Any

from pyplay.config.setting import SettingKind, setting, table_of
from pyplay.config.settings_load import read_settings
from pyplay.remote.module_utils.core_version import COMPATIBLE
from pyplay.source.limits import DEFAULTS

if TYPE_CHECKING:
    from collections.abc import Mapping

    from pyplay.diagnostics.model import Diagnostic

_SYSTEM_DIRECTORY = "/usr/share/ansible"


def _plugins(kind: str) -> tuple[str, ...]:
    return f"{{{{ANSIBLE_HOME}}}}/plugins/{kind}", f"{_SYSTEM_DIRECTORY}/plugins/{kind}"


# Reasons why a setting has no effect.
_CONNECTION_REUSED = "one connection per host is kept open for the whole run anyway"
_RUNS_FROM_MEMORY = "modules run from memory, and temporary files are always removed"
_OWN_STRATEGIES = "pyplay has its own"
_NEVER_PRINTED = "pyplay never prints this text"
_NO_COWS = "pyplay does not use cowsay"
_COWS = (
    *("bud-frogs", "bunny", "cheese", "daemon", "default", "dragon", "elephant-in-snake", "elephant", "eyes"),
    *("hellokitty", "kitty", "luke-koala", "meow", "milk", "moofasa", "moose", "ren", "sheep", "small", "stegosaurus"),
    *("stimpy", "supermilker", "three-eyes", "turkey", "turtle", "tux", "udder", "vader-koala", "vader", "www"),
)


class Settings:
    """The read-only settings of a run. Paths in them are absolute.

    This is not a dataclass, because generating 200 fields would slow down start-up. Besides the settings, it has these
    attributes:

    - `config_file` is the ansible.cfg that was read.
    - `origins` says where each explicit setting was made, as in `ANSIBLE_FORKS` or `[defaults] forks`.
    - `warnings` holds the warnings from loading, which the caller shows.
    - `no_effect` lists what the user set but pyplay ignores, such as `ANSIBLE_PIPELINING`.
    """

    # locations
    home: str = setting(
        "~/.ansible",
        "Base directory for per-user files.",
        env="ANSIBLE_HOME",
        ini="defaults.home",
        kind=SettingKind.PATH,
    )
    inventory: tuple[str, ...] = setting(
        ("/etc/ansible/hosts",),
        "Inventory sources used when none are given.",
        env="ANSIBLE_INVENTORY",
        ini="defaults.inventory",
        kind=SettingKind.PATH_LIST,
    )
    roles_path: tuple[str, ...] = setting(
        ("{{ANSIBLE_HOME}}/roles", f"{_SYSTEM_DIRECTORY}/roles", "/etc/ansible/roles"),
        "Search path for roles.",
        env="ANSIBLE_ROLES_PATH",
        ini="defaults.roles_path",
        kind=SettingKind.PATHS,
    )
    collections_path: tuple[str, ...] = setting(
        ("{{ANSIBLE_HOME}}/collections", f"{_SYSTEM_DIRECTORY}/collections"),
        "Search path for collections.",
        env="ANSIBLE_COLLECTIONS_PATH",
        ini="defaults.collections_path",
        kind=SettingKind.PATHS,
    )
    collections_on_ansible_version_mismatch: str = setting(
        "warning",
        "How to handle a collection that requires another ansible-core version.",
        env="ANSIBLE_COLLECTIONS_ON_ANSIBLE_VERSION_MISMATCH",
        ini="defaults.collections_on_ansible_version_mismatch",
        choices="error ignore warning",
    )
    collections_scan_sys_path: bool = setting(
        True,
        "Search Python's path for collections, too.",
        env="ANSIBLE_COLLECTIONS_SCAN_SYS_PATH",
        ini="defaults.collections_scan_sys_path",
    )
    library: tuple[str, ...] = setting(
        _plugins("modules"),
        "Search path for modules.",
        env="ANSIBLE_LIBRARY",
        ini="defaults.library",
        kind=SettingKind.PATHS,
    )
    module_utils: tuple[str, ...] = setting(
        _plugins("module_utils"),
        "Search path for module_utils.",
        env="ANSIBLE_MODULE_UTILS",
        ini="defaults.module_utils",
        kind=SettingKind.PATHS,
    )
    filter_plugins: tuple[str, ...] = setting(
        _plugins("filter"),
        "Search path for filters.",
        env="ANSIBLE_FILTER_PLUGINS",
        ini="defaults.filter_plugins",
        kind=SettingKind.PATHS,
    )
    test_plugins: tuple[str, ...] = setting(
        _plugins("test"),
        "Search path for tests.",
        env="ANSIBLE_TEST_PLUGINS",
        ini="defaults.test_plugins",
        kind=SettingKind.PATHS,
    )
    lookup_plugins: tuple[str, ...] = setting(
        _plugins("lookup"),
        "Search path for lookups.",
        env="ANSIBLE_LOOKUP_PLUGINS",
        ini="defaults.lookup_plugins",
        kind=SettingKind.PATHS,
    )
    inventory_plugins: tuple[str, ...] = setting(
        _plugins("inventory"),
        "Search path for inventory plugins.",
        env="ANSIBLE_INVENTORY_PLUGINS",
        ini="defaults.inventory_plugins",
        kind=SettingKind.PATHS,
    )
    action_plugins: tuple[str, ...] = setting(
        _plugins("action"),
        "Search path for action plugins.",
        env="ANSIBLE_ACTION_PLUGINS",
        ini="defaults.action_plugins",
        kind=SettingKind.PATHS,
    )
    vars_plugins: tuple[str, ...] = setting(
        _plugins("vars"),
        "Search path for vars plugins.",
        env="ANSIBLE_VARS_PLUGINS",
        ini="defaults.vars_plugins",
        kind=SettingKind.PATHS,
    )
    callback_plugins: tuple[str, ...] = setting(
        _plugins("callback"),
        "Search path for callbacks.",
        env="ANSIBLE_CALLBACK_PLUGINS",
        ini="defaults.callback_plugins",
        kind=SettingKind.PATHS,
    )
    connection_plugins: tuple[str, ...] = setting(
        _plugins("connection"),
        "Search path for connections.",
        env="ANSIBLE_CONNECTION_PLUGINS",
        ini="defaults.connection_plugins",
        kind=SettingKind.PATHS,
    )
    become_plugins: tuple[str, ...] = setting(
        _plugins("become"),
        "Search path for become methods.",
        env="ANSIBLE_BECOME_PLUGINS",
        ini="defaults.become_plugins",
        kind=SettingKind.PATHS,
    )
    strategy_plugins: tuple[str, ...] = setting(
        _plugins("strategy"),
        "Search path for strategies.",
        env="ANSIBLE_STRATEGY_PLUGINS",
        ini="defaults.strategy_plugins",
        kind=SettingKind.PATHS,
        no_effect=_OWN_STRATEGIES,
    )
    cache_plugins: tuple[str, ...] = setting(
        _plugins("cache"),
        "Search path for cache plugins.",
        env="ANSIBLE_CACHE_PLUGINS",
        ini="defaults.cache_plugins",
        kind=SettingKind.PATHS,
    )
    playbook_dir: str | None = setting(
        None,
        "The playbook directory for commands that have no playbook.",
        env="ANSIBLE_PLAYBOOK_DIR",
        ini="defaults.playbook_dir",
        kind=SettingKind.PATH,
    )
    playbook_vars_root: str = setting(
        "top",
        "Which playbook directories supply group_vars and host_vars.",
        env="ANSIBLE_PLAYBOOK_VARS_ROOT",
        ini="defaults.playbook_vars_root",
        choices="top bottom all",
    )
    local_tmp: str = setting(
        "{{ANSIBLE_HOME}}/tmp",
        "Directory for temporary files on the controller.",
        env="ANSIBLE_LOCAL_TEMP",
        ini="defaults.local_tmp",
        kind=SettingKind.PATH,
        no_effect="temporary files are created beside their destination, or in TMPDIR",
    )
    remote_tmp: str = setting(
        "~/.ansible/tmp",
        "Directory on the host for scripts, archives and other temporary files.",
        env="ANSIBLE_REMOTE_TEMP ANSIBLE_REMOTE_TMP",
        ini="defaults.remote_tmp",
    )
    system_tmpdirs: tuple[str, ...] = setting(
        ("/var/tmp", "/tmp"),  # noqa: S108  # only private directories are made there
        "Directories to use if a task's user cannot write to remote_tmp.",
        env="ANSIBLE_SYSTEM_TMPDIRS",
        ini="defaults.system_tmpdirs",
    )
    log_path: str | None = setting(
        None,
        "File to append all output to.",
        env="ANSIBLE_LOG_PATH",
        ini="defaults.log_path",
        kind=SettingKind.PATH,
    )
    retry_files_enabled: bool = setting(
        False,
        "Write the failed hosts of a playbook to a retry file.",
        env="ANSIBLE_RETRY_FILES_ENABLED",
        ini="defaults.retry_files_enabled",
    )
    retry_files_save_path: str | None = setting(
        None,
        "Directory of the retry files; beside the playbook if not set.",
        env="ANSIBLE_RETRY_FILES_SAVE_PATH",
        ini="defaults.retry_files_save_path",
        kind=SettingKind.PATH,
    )
    ledger: str = setting(
        "apply",
        "Which commands write to the ledger: apply, all playbook runs, or none.",
        choices="always apply never",
    )
    ledger_url: str | None = setting(
        None, "The ledger: a file, or postgresql://USER@HOST/DATABASE; .pyplay/ledger.db if not set.", secret=True
    )
    ledger_vault_id: str | None = setting(
        None, "The vault identity whose password encrypts the ledger's secrets; the user's key if not set."
    )
    stack: str | None = setting(None, "The stack name in the ledger; the playbook's path if not set.")
    max_prune: int = setting(20, "Maximum resources per host that --prune may remove or restore; 0 for no limit.")
    workspace: str = setting("default", "The workspace of the ledger.")
    # the history of runs
    history: bool = setting(True, "Record runs, plans and applies for `pyplay runs`.")
    history_output: bool = setting(True, "Keep printed diffs and failure output in the history, encrypted.")
    history_max_days: int = setting(90, "Days after which a run is dropped from the history; 0 for no limit.")
    history_max_size: int = setting(200, "Megabytes above which the history drops its oldest runs; 0 for no limit.")
    # limits on input
    max_file_size: int = setting(
        DEFAULTS.max_file_size, "Maximum size in bytes of a file that is parsed or looked up; 0 for no limit."
    )
    max_yaml_values: int = setting(
        DEFAULTS.max_yaml_values, "Maximum keys and values in one YAML or JSON file; 0 for no limit."
    )
    max_alias_values: int = setting(
        DEFAULTS.max_alias_values, "Maximum values that the aliases of one YAML file expand to; 0 for no limit."
    )
    max_nesting: int = setting(DEFAULTS.max_nesting, "Maximum levels of lists and mappings in a file; 0 for no limit.")
    max_hosts: int = setting(DEFAULTS.max_hosts, "Maximum hosts in the inventory; 0 for no limit.")
    max_template_output: int = setting(
        DEFAULTS.max_template_output, "Maximum characters that one template produces; 0 for no limit."
    )
    max_loop_items: int = setting(DEFAULTS.max_loop_items, "Maximum items of one loop; 0 for no limit.")
    # how a playbook runs
    forks: int = setting(50, "Maximum number of hosts at a time.", env="ANSIBLE_FORKS", ini="defaults.forks")
    executor: str = setting("local", "Where tasks are run: local, or the rediss:// URL of a cluster.")
    executor_timeout: int = setting(30, "Seconds of silence after which a cluster's worker counts as lost.")
    send_ahead: bool = setting(True, "Send the items of a loop without waiting for the results of earlier items.")
    run_pending_handlers: bool = setting(False, "Run the handlers that an earlier run notified but did not run.")
    share_process: bool = setting(
        True,
        "Run small built-in modules in one shared process on the host.",
    )
    progress: str = setting(
        "auto",
        "When to show the live view: on interactive terminals, on all terminals, or never.",
        choices="always auto never",
    )
    compatible_version: str = setting(
        COMPATIBLE,
        "The ansible-core version reported to playbooks, modules, collections and other tools.",
        kind=SettingKind.VERSION,
    )
    strategy: str = setting("linear", "Default strategy.", env="ANSIBLE_STRATEGY", ini="defaults.strategy")
    gathering: str = setting(
        "implicit",
        "When facts are gathered: in every play, on demand, or once.",
        env="ANSIBLE_GATHERING",
        ini="defaults.gathering",
        choices="implicit explicit smart",
    )
    facts_modules: tuple[str, ...] = setting(
        ("smart",),
        "Modules that gather facts.",
        env="ANSIBLE_FACTS_MODULES",
        variables="ansible_facts_modules",
        ini="defaults.facts_modules",
    )
    gather_subset: tuple[str, ...] = setting((), "Default fact subsets.", ini="defaults.gather_subset")
    gather_timeout: int | None = setting(
        None, "Seconds that one fact collector may take.", ini="defaults.gather_timeout", kind=SettingKind.INT
    )
    fact_path: str | None = setting(None, "Directory of local facts on the host.", ini="defaults.fact_path")
    inject_facts_as_vars: bool = setting(
        True,
        "Also expose facts as ansible_* variables.",
        env="ANSIBLE_INJECT_FACT_VARS",
        ini="defaults.inject_facts_as_vars",
    )
    fact_caching: str = setting(
        "memory",
        "Where facts are kept between runs: memory (nowhere), jsonfile or a cache plugin.",
        env="ANSIBLE_CACHE_PLUGIN",
        ini="defaults.fact_caching",
    )
    fact_caching_connection: str | None = setting(
        None,
        "Directory of cached facts, or the server of a cache plugin.",
        env="ANSIBLE_CACHE_PLUGIN_CONNECTION",
        ini="defaults.fact_caching_connection",
    )
    fact_caching_prefix: str = setting(
        "ansible_facts",
        "Prefix for names in the fact cache.",
        env="ANSIBLE_CACHE_PLUGIN_PREFIX",
        ini="defaults.fact_caching_prefix",
    )
    fact_caching_timeout: int = setting(
        86400,
        "Seconds until cached facts expire, 0 for never.",
        env="ANSIBLE_CACHE_PLUGIN_TIMEOUT",
        ini="defaults.fact_caching_timeout",
    )
    hash_behaviour: str = setting(
        "replace",
        "Whether mappings at different precedence levels replace each other or are merged.",
        env="ANSIBLE_HASH_BEHAVIOUR",
        ini="defaults.hash_behaviour",
        choices="replace merge",
    )
    precedence: tuple[str, ...] = setting(
        (
            "all_inventory",
            "groups_inventory",
            "all_plugins_inventory",
            "all_plugins_play",
            "groups_plugins_inventory",
            "groups_plugins_play",
        ),
        "Precedence of group variables, lowest first.",
        env="ANSIBLE_PRECEDENCE",
        ini="defaults.precedence",
    )
    private_role_vars: bool = setting(
        False,
        "Hide a role's variables from the rest of the play, unless the role sets `public`.",
        env="ANSIBLE_PRIVATE_ROLE_VARS",
        ini="defaults.private_role_vars",
    )
    any_errors_fatal: bool = setting(
        False,
        "End the play on all hosts when one host fails.",
        env="ANSIBLE_ANY_ERRORS_FATAL",
        ini="defaults.any_errors_fatal",
    )
    force_handlers: bool = setting(
        False,
        "Notified handlers run on failed hosts, too.",
        env="ANSIBLE_FORCE_HANDLERS",
        ini="defaults.force_handlers",
    )
    error_on_missing_handler: bool = setting(
        True,
        "Notifying a handler that does not exist is an error.",
        env="ANSIBLE_ERROR_ON_MISSING_HANDLER",
        ini="defaults.error_on_missing_handler",
    )
    error_on_undefined_vars: bool = setting(
        True,
        "Undefined variables are errors.",
        env="ANSIBLE_ERROR_ON_UNDEFINED_VARS",
        ini="defaults.error_on_undefined_vars",
        no_effect="an undefined variable is always an error, as in ansible-core",
    )
    invalid_task_attribute_failed: bool = setting(
        True,
        "Unknown keywords are errors.",
        env="ANSIBLE_INVALID_TASK_ATTRIBUTE_FAILED",
        ini="defaults.invalid_task_attribute_failed",
    )
    allow_broken_conditionals: bool = setting(
        False,
        "Accept non-boolean conditions, with a warning.",
        env="ANSIBLE_ALLOW_BROKEN_CONDITIONALS",
        ini="defaults.allow_broken_conditionals",
    )
    allow_embedded_templates: bool = setting(
        True,
        "Allow templates inside expressions.",
        env="ANSIBLE_ALLOW_EMBEDDED_TEMPLATES",
        ini="defaults.allow_embedded_templates",
    )
    compat: str | None = setting(
        None, "Accept the syntax of this older ansible-core version, with warnings.", choices="2.18"
    )
    jinja2_extensions: tuple[str, ...] = setting(
        (), "Jinja extensions to load.", env="ANSIBLE_JINJA2_EXTENSIONS", ini="defaults.jinja2_extensions"
    )
    untrusted_template_behavior: str = setting(
        "ignore",
        "How to handle a template in untrusted text.",
        env="_ANSIBLE_TEMPLAR_UNTRUSTED_TEMPLATE_BEHAVIOR",
        choices="error ignore warning",
    )
    jinja2_native: bool = setting(
        True,
        "Templates return native types.",
        env="ANSIBLE_JINJA2_NATIVE",
        ini="defaults.jinja2_native",
        no_effect="templates always return native types",
    )
    ansible_managed: str = setting(
        "Ansible managed", "Value of the variable ansible_managed.", ini="defaults.ansible_managed"
    )
    duplicate_dict_key: str = setting(
        "warn",
        "How to handle a duplicate key in YAML.",
        env="ANSIBLE_DUPLICATE_YAML_DICT_KEY",
        ini="defaults.duplicate_dict_key",
        choices="warn error ignore",
    )
    task_timeout: int = setting(
        0, "Seconds that a task may take, 0 for no limit.", env="ANSIBLE_TASK_TIMEOUT", ini="defaults.task_timeout"
    )
    poll_interval: int = setting(
        15, "Seconds between checks of an async task.", env="ANSIBLE_POLL_INTERVAL", ini="defaults.poll_interval"
    )
    async_dir: str | None = setting(
        None,
        "Directory for async status files on the host; ~/.ansible_async if not set.",
        env="ANSIBLE_ASYNC_DIR",
        ini="defaults.async_dir",
    )
    enable_task_debugger: bool = setting(
        False,
        "Start the debugger on failed tasks.",
        env="ANSIBLE_ENABLE_TASK_DEBUGGER",
        ini="defaults.enable_task_debugger",
    )
    task_debugger_ignore_errors: bool = setting(
        True,
        "Do not start the debugger for failures that ignore_errors covers.",
        env="ANSIBLE_TASK_DEBUGGER_IGNORE_ERRORS",
        ini="defaults.task_debugger_ignore_errors",
    )
    no_log: bool = setting(False, "Hide all arguments and results.", env="ANSIBLE_NO_LOG", ini="defaults.no_log")
    no_target_syslog: bool = setting(
        False,
        "Keep modules from writing to the host's syslog.",
        env="ANSIBLE_NO_TARGET_SYSLOG",
        variables="ansible_no_target_syslog",
        ini="defaults.no_target_syslog",
    )
    target_log_info: str | None = setting(
        None,
        "Prefix for the syslog messages of modules.",
        env="ANSIBLE_TARGET_LOG_INFO",
        variables="ansible_target_log_info",
        ini="defaults.target_log_info",
    )
    plugin_filters_cfg: str | None = setting(
        None,
        "File that lists the modules to refuse, instead of /etc/ansible/plugin_filters.yml.",
        ini="defaults.plugin_filters_cfg",
        kind=SettingKind.PATH,
    )
    python_module_rlimit_nofile: int = setting(
        0,
        "Soft limit on the open files of Python modules, up to the hard limit; 0 keeps the host's limit.",
        env="ANSIBLE_PYTHON_MODULE_RLIMIT_NOFILE",
        variables="ansible_python_module_rlimit_nofile",
        ini="defaults.python_module_rlimit_nofile",
    )
    syslog_facility: str = setting(
        "LOG_USER",
        "Facility for the syslog messages of modules.",
        env="ANSIBLE_SYSLOG_FACILITY",
        ini="defaults.syslog_facility",
    )
    tags_run: tuple[str, ...] = setting((), "Tags to run when none are given.", env="ANSIBLE_RUN_TAGS", ini="tags.run")
    tags_skip: tuple[str, ...] = setting(
        (), "Tags to skip when none are given.", env="ANSIBLE_SKIP_TAGS", ini="tags.skip"
    )
    diff_always: bool = setting(False, "Show differences without --diff.", env="ANSIBLE_DIFF_ALWAYS", ini="diff.always")
    diff_context: int = setting(
        3,
        "Lines of context in diffs.",
        env="ANSIBLE_DIFF_CONTEXT",
        ini="diff.context",
    )
    max_diff_size: int = setting(
        104448,
        "Maximum file size for diffs, in bytes.",
        env="ANSIBLE_MAX_DIFF_SIZE",
        ini="defaults.max_diff_size",
    )
    module_name: str = setting("command", "Default module for ad-hoc commands.", ini="defaults.module_name")
    module_args: str | None = setting(
        None, "Default arguments for ad-hoc commands.", env="ANSIBLE_MODULE_ARGS", ini="defaults.module_args"
    )
    module_compression: str = setting(
        "ZIP_DEFLATED",
        "How modules are compressed.",
        variables="ansible_module_compression",
        ini="defaults.module_compression",
        no_effect="modules are sent once per connection",
    )
    module_strict_utf8_response: bool = setting(
        True,
        "Require module output to be UTF-8.",
        env="ANSIBLE_MODULE_STRICT_UTF8_RESPONSE",
        ini="defaults.module_strict_utf8_response",
        no_effect="bytes that are not UTF-8 are preserved",
    )
    special_context_filesystems: tuple[str, ...] = setting(
        ("fuse", "nfs", "vboxsf", "ramfs", "9p", "vfat"),
        "Filesystems without SELinux contexts of their own.",
        env="ANSIBLE_SELINUX_SPECIAL_FS",
        ini="selinux.special_context_filesystems",
    )
    keep_remote_files: bool = setting(
        False,
        "Leave modules on the host.",
        env="ANSIBLE_KEEP_REMOTE_FILES",
        ini="defaults.keep_remote_files",
        no_effect=_RUNS_FROM_MEMORY,
    )
    # how hosts are reached
    transport: str = setting("ssh", "Default connection type.", env="ANSIBLE_TRANSPORT", ini="defaults.transport")
    remote_user: str | None = setting(None, "User to log in as.", env="ANSIBLE_REMOTE_USER", ini="defaults.remote_user")
    remote_port: int | None = setting(
        None, "Port to connect to.", env="ANSIBLE_REMOTE_PORT", ini="defaults.remote_port", kind=SettingKind.INT
    )
    private_key_file: str | None = setting(
        None,
        "Private key to log in with.",
        env="ANSIBLE_PRIVATE_KEY_FILE",
        ini="defaults.private_key_file",
        kind=SettingKind.PATH,
    )
    host_key_checking: bool = setting(
        True,
        "Refuse hosts whose key is unknown.",
        env="ANSIBLE_HOST_KEY_CHECKING ANSIBLE_SSH_HOST_KEY_CHECKING",
        ini="defaults.host_key_checking ssh_connection.host_key_checking",
    )
    timeout: int = setting(
        10,
        "Connection timeout in seconds.",
        env="ANSIBLE_TIMEOUT ANSIBLE_SSH_TIMEOUT",
        ini="defaults.timeout ssh_connection.timeout",
    )
    ask_pass: bool = setting(False, "Ask for the login password.", env="ANSIBLE_ASK_PASS", ini="defaults.ask_pass")
    connection_password_file: str | None = setting(
        None,
        "File or program that supplies the login password.",
        env="ANSIBLE_CONNECTION_PASSWORD_FILE",
        ini="defaults.connection_password_file",
        kind=SettingKind.PATH,
    )
    executable: str = setting(
        "/bin/sh",
        "Command line of the shell that starts tasks on the host.",
        env="ANSIBLE_EXECUTABLE",
        ini="defaults.executable",
    )
    interpreter_python: str = setting(
        "auto",
        "Python on the host: a path, or auto to search for it.",
        env="ANSIBLE_PYTHON_INTERPRETER",
        variables="ansible_python_interpreter",
        ini="defaults.interpreter_python",
    )
    ssh_args: str | None = setting(None, "Options for ssh.", env="ANSIBLE_SSH_ARGS", ini="ssh_connection.ssh_args")
    ssh_common_args: str = setting(
        "", "Options for ssh, sftp and scp.", env="ANSIBLE_SSH_COMMON_ARGS", ini="ssh_connection.ssh_common_args"
    )
    ssh_extra_args: str = setting(
        "", "More options for ssh.", env="ANSIBLE_SSH_EXTRA_ARGS", ini="ssh_connection.ssh_extra_args"
    )
    ssh_executable: str = setting(
        "ssh",
        "The ssh program. Setting another one replaces the built-in SSH client.",
        env="ANSIBLE_SSH_EXECUTABLE",
        ini="ssh_connection.ssh_executable",
    )
    ssh_private_key: str | None = setting(
        None, "The content of the private key to log in with.", env="ANSIBLE_PRIVATE_KEY", secret=True
    )
    ssh_private_key_passphrase: str | None = setting(
        None, "Passphrase of the private key.", env="ANSIBLE_PRIVATE_KEY_PASSPHRASE", secret=True
    )
    pkcs11_provider: str | None = setting(
        None,
        "PKCS#11 library for smart card logins; the password is used as the PIN.",
        env="ANSIBLE_PKCS11_PROVIDER",
        ini="ssh_connection.pkcs11_provider",
    )
    ssh_retries: int = setting(
        0,
        "Number of retries after a failed connection.",
        env="ANSIBLE_SSH_RETRIES",
        ini="connection.retries ssh_connection.retries",
    )
    ssh_agent: str = setting(
        "none",
        "The SSH agent that receives keys from variables.",
        env="ANSIBLE_SSH_AGENT",
        ini="connection.ssh_agent",
        no_effect="pyplay uses a running agent, but never starts one",
    )
    pipelining: bool = setting(
        False,
        "Give modules no terminal. They run from memory either way.",
        env="ANSIBLE_PIPELINING ANSIBLE_SSH_PIPELINING",
        ini="defaults.pipelining connection.pipelining ssh_connection.pipelining",
    )
    ssh_control_path: str | None = setting(
        None,
        "Control socket of a shared SSH connection.",
        env="ANSIBLE_SSH_CONTROL_PATH",
        ini="ssh_connection.control_path",
        no_effect=_CONNECTION_REUSED,
    )
    ssh_control_path_dir: str | None = setting(
        None,
        "Directory for SSH control sockets.",
        env="ANSIBLE_SSH_CONTROL_PATH_DIR",
        ini="ssh_connection.control_path_dir",
        no_effect=_CONNECTION_REUSED,
    )
    ssh_transfer_method: str | None = setting(
        None,
        "How files are copied.",
        env="ANSIBLE_SSH_TRANSFER_METHOD",
        ini="ssh_connection.transfer_method",
        no_effect="files are transferred over the existing connection",
    )
    scp_if_ssh: str | None = setting(
        None,
        "Whether scp copies files.",
        env="ANSIBLE_SCP_IF_SSH",
        ini="ssh_connection.scp_if_ssh",
        no_effect="files are transferred over the existing connection",
    )
    ssh_use_tty: bool = setting(
        True,
        "Give tasks a terminal on the host. The output of raw and script then is one stream, with CRLF.",
        env="ANSIBLE_SSH_USETTY",
        ini="ssh_connection.usetty",
    )
    # become
    become: bool = setting(False, "Become another user.", env="ANSIBLE_BECOME", ini="privilege_escalation.become")
    become_user: str = setting(
        "root", "User to become.", env="ANSIBLE_BECOME_USER", ini="privilege_escalation.become_user"
    )
    become_method: str = setting(
        "sudo", "How to become another user.", env="ANSIBLE_BECOME_METHOD", ini="privilege_escalation.become_method"
    )
    become_exe: str | None = setting(
        None, "The become program.", env="ANSIBLE_BECOME_EXE", ini="privilege_escalation.become_exe"
    )
    become_flags: str | None = setting(
        None,
        "Options for the become program.",
        env="ANSIBLE_BECOME_FLAGS",
        ini="privilege_escalation.become_flags",
    )
    become_ask_pass: bool = setting(
        False, "Ask for the become password.", env="ANSIBLE_BECOME_ASK_PASS", ini="privilege_escalation.become_ask_pass"
    )
    become_allow_same_user: bool = setting(
        False,
        "Use become even if already logged in as the target user.",
        env="ANSIBLE_BECOME_ALLOW_SAME_USER",
        ini="privilege_escalation.become_allow_same_user",
    )
    become_password_file: str | None = setting(
        None,
        "File or program that supplies the become password.",
        env="ANSIBLE_BECOME_PASSWORD_FILE",
        ini="defaults.become_password_file",
        kind=SettingKind.PATH,
    )
    agnostic_become_prompt: bool = setting(
        True,
        "Use the same prompt for every become method.",
        env="ANSIBLE_AGNOSTIC_BECOME_PROMPT",
        ini="privilege_escalation.agnostic_become_prompt",
        no_effect="-K always asks for the BECOME password",
    )
    become_pass: str | None = setting(None, "The become password.", env="ANSIBLE_BECOME_PASS", secret=True)
    sudo_pass: str | None = setting(
        None, "Password for sudo.", env="ANSIBLE_SUDO_PASS", ini="sudo_become_plugin.password", secret=True
    )
    su_pass: str | None = setting(
        None, "Password for su.", env="ANSIBLE_SU_PASS", ini="su_become_plugin.password", secret=True
    )
    su_prompt_l10n: tuple[str, ...] = setting(
        (),
        "Extra translations of su's `Password` prompt, without the colon.",
        env="ANSIBLE_SU_PROMPT_L10N",
        ini="su_become_plugin.localized_prompts",
    )
    sudo_exe: str | None = setting(
        None, "The sudo program.", env="ANSIBLE_SUDO_EXE", ini="sudo_become_plugin.executable"
    )
    sudo_flags: str | None = setting(
        None, "Options for sudo.", env="ANSIBLE_SUDO_FLAGS", ini="sudo_become_plugin.flags"
    )
    sudo_user: str | None = setting(
        None, "User that sudo becomes.", env="ANSIBLE_SUDO_USER", ini="sudo_become_plugin.user"
    )
    sudo_chdir: str | None = setting(
        None, "Directory to change to before running sudo.", env="ANSIBLE_SUDO_CHDIR", ini="sudo_become_plugin.chdir"
    )
    su_exe: str | None = setting(None, "The su program.", env="ANSIBLE_SU_EXE", ini="su_become_plugin.executable")
    su_flags: str | None = setting(None, "Options for su.", env="ANSIBLE_SU_FLAGS", ini="su_become_plugin.flags")
    su_user: str | None = setting(None, "User that su becomes.", env="ANSIBLE_SU_USER", ini="su_become_plugin.user")
    # vault
    ask_vault_pass: bool = setting(
        False, "Ask for the vault password.", env="ANSIBLE_ASK_VAULT_PASS", ini="defaults.ask_vault_pass"
    )
    vault_password_file: str | None = setting(
        None,
        "File or program that supplies the vault password.",
        env="ANSIBLE_VAULT_PASSWORD_FILE",
        ini="defaults.vault_password_file",
        kind=SettingKind.PATH,
    )
    vault_identity: str = setting(
        "default", "Default label for vault passwords.", env="ANSIBLE_VAULT_IDENTITY", ini="defaults.vault_identity"
    )
    vault_identity_list: tuple[str, ...] = setting(
        (), "Vault ids (label@source) to use.", env="ANSIBLE_VAULT_IDENTITY_LIST", ini="defaults.vault_identity_list"
    )
    vault_encrypt_identity: str | None = setting(
        None,
        "Label of the password to encrypt with.",
        env="ANSIBLE_VAULT_ENCRYPT_IDENTITY",
        ini="defaults.vault_encrypt_identity",
    )
    vault_encrypt_salt: str | None = setting(
        None,
        "Salt to encrypt with instead of a random one.",
        env="ANSIBLE_VAULT_ENCRYPT_SALT",
        ini="defaults.vault_encrypt_salt",
    )
    vault_id_match: bool = setting(
        False,
        "Try only passwords whose label matches the encrypted data.",
        env="ANSIBLE_VAULT_ID_MATCH",
        ini="defaults.vault_id_match",
    )
    # inventory
    inventory_enabled: tuple[str, ...] = setting(
        ("host_list", "script", "auto", "yaml", "ini", "toml"),
        "Inventory plugins to try, in order.",
        env="ANSIBLE_INVENTORY_ENABLED",
        ini="inventory.enable_plugins",
    )
    inventory_ignore_extensions: tuple[str, ...] = setting(
        (".pyc", ".pyo", ".swp", ".bak", "~", ".rpm", ".md", ".txt", ".rst", ".orig", ".cfg", ".retry"),
        "File extensions to ignore in inventory directories.",
        env="ANSIBLE_INVENTORY_IGNORE",
        ini="defaults.inventory_ignore_extensions inventory.ignore_extensions",
    )
    inventory_ignore_patterns: tuple[str, ...] = setting(
        (),
        "File name patterns to ignore in inventory directories.",
        env="ANSIBLE_INVENTORY_IGNORE_REGEX",
        ini="defaults.inventory_ignore_patterns inventory.ignore_patterns",
    )
    inventory_any_unparsed_is_failed: bool = setting(
        False,
        "End the run if any inventory source cannot be read.",
        env="ANSIBLE_INVENTORY_ANY_UNPARSED_IS_FAILED",
        ini="inventory.any_unparsed_is_failed",
    )
    inventory_use_extra_vars: bool = setting(
        False,
        "Make extra variables available to constructed inventories.",
        env="ANSIBLE_INVENTORY_USE_EXTRA_VARS",
        ini="inventory_plugins.use_extra_vars",
    )
    inventory_unparsed_is_failed: bool = setting(
        False,
        "End the run if no inventory source can be read.",
        env="ANSIBLE_INVENTORY_UNPARSED_FAILED",
        ini="inventory.unparsed_is_failed",
    )
    inventory_unparsed_warning: bool = setting(
        True,
        "Warn if no source can be read.",
        env="ANSIBLE_INVENTORY_UNPARSED_WARNING",
        ini="inventory.inventory_unparsed_warning",
    )
    inventory_export: bool = setting(
        False, "Show inventories in a form suitable for export.", env="ANSIBLE_INVENTORY_EXPORT", ini="inventory.export"
    )
    inventory_cache: bool = setting(
        False, "Cache the results of inventory plugins.", env="ANSIBLE_INVENTORY_CACHE", ini="inventory.cache"
    )
    inventory_cache_plugin: str = setting(
        "memory",
        "The inventory cache: memory (this run only), jsonfile or a cache plugin.",
        env="ANSIBLE_CACHE_PLUGIN ANSIBLE_INVENTORY_CACHE_PLUGIN",
        ini="defaults.fact_caching inventory.cache_plugin",
    )
    inventory_cache_connection: str | None = setting(
        None,
        "Directory of the inventory cache, or the server of a cache plugin.",
        env="ANSIBLE_CACHE_PLUGIN_CONNECTION ANSIBLE_INVENTORY_CACHE_CONNECTION",
        ini="defaults.fact_caching_connection inventory.cache_connection",
    )
    inventory_cache_prefix: str = setting(
        "ansible_inventory_",
        "Prefix for names in the inventory cache.",
        env="ANSIBLE_CACHE_PLUGIN_PREFIX ANSIBLE_INVENTORY_CACHE_PLUGIN_PREFIX",
        ini="defaults.fact_caching_prefix inventory.cache_prefix",
    )
    inventory_cache_timeout: int = setting(
        3600,
        "Seconds until the inventory cache expires, 0 for never.",
        env="ANSIBLE_CACHE_PLUGIN_TIMEOUT ANSIBLE_INVENTORY_CACHE_TIMEOUT",
        ini="defaults.fact_caching_timeout inventory.cache_timeout",
    )
    host_pattern_mismatch: str = setting(
        "warning",
        "How to handle a host pattern that matches nothing.",
        env="ANSIBLE_HOST_PATTERN_MISMATCH",
        ini="inventory.host_pattern_mismatch",
        choices="warning error ignore",
    )
    force_valid_group_names: str = setting(
        "never",
        "Whether to convert group names to valid variable names.",
        env="ANSIBLE_TRANSFORM_INVALID_GROUP_CHARS",
        ini="defaults.force_valid_group_names",
        choices="always never ignore silently",
    )
    localhost_warning: bool = setting(
        True,
        "Warn if only the implicit localhost is available.",
        env="ANSIBLE_LOCALHOST_WARNING",
        ini="defaults.localhost_warning",
    )
    yaml_valid_extensions: tuple[str, ...] = setting(
        (".yml", ".yaml", ".json"),
        "File extensions of vars files.",
        env="ANSIBLE_YAML_FILENAME_EXT",
        ini="defaults.yaml_valid_extensions",
    )
    inventory_yaml_extensions: tuple[str, ...] = setting(
        (".yaml", ".yml", ".json"),
        "File extensions of YAML and JSON inventories; files without an extension are also tried.",
        env="ANSIBLE_YAML_FILENAME_EXT ANSIBLE_INVENTORY_PLUGIN_EXTS",
        ini="defaults.yaml_valid_extensions inventory_plugin_yaml.yaml_valid_extensions",
    )
    vars_plugins_enabled: tuple[str, ...] = setting(
        ("host_group_vars",),
        "Vars plugins to enable.",
        env="ANSIBLE_VARS_ENABLED",
        ini="defaults.vars_plugins_enabled",
    )
    run_vars_plugins: str = setting(
        "demand",
        "When vars plugins run: when a host needs its variables, or when the inventory is read.",
        env="ANSIBLE_RUN_VARS_PLUGINS",
        ini="defaults.run_vars_plugins",
        choices="demand start",
    )
    plugin_timeout: float = setting(
        300.0, "Seconds that one call of a become, cache, callback or vars plugin may take, 0 for no limit."
    )
    unforked_plugins: tuple[str, ...] = setting(
        (), "Action plugins that change no process-wide state, and so may run without a process for each call."
    )
    template_timeout: float = setting(
        120.0, "Seconds that one template may compute, 0 for no limit. Waiting for a lookup does not count."
    )
    max_host_data: int = setting(
        1024, "MiB of memory that one host's results and loop items may add up to in a run, 0 for no limit."
    )
    # output
    stdout_callback: str = setting(
        "default",
        "Reporter on standard output.",
        env="ANSIBLE_STDOUT_CALLBACK",
        ini="defaults.stdout_callback",
    )
    callbacks_enabled: tuple[str, ...] = setting(
        (),
        "Additional reporters.",
        env="ANSIBLE_CALLBACK_WHITELIST ANSIBLE_CALLBACKS_ENABLED",
        ini="defaults.callback_whitelist defaults.callbacks_enabled",
    )
    callback_result_format: str = setting(
        "json",
        "How results are shown: json or yaml.",
        env="ANSIBLE_CALLBACK_RESULT_FORMAT",
        ini="defaults.callback_result_format",
        choices="json yaml",
    )
    callback_format_pretty: bool | None = setting(
        None,
        "Whether results are shown over several lines.",
        env="ANSIBLE_CALLBACK_FORMAT_PRETTY",
        ini="defaults.callback_format_pretty",
        kind=SettingKind.BOOL,
    )
    callback_result_indentation: int = setting(
        4,
        "Indentation of results, in spaces.",
        env="ANSIBLE_CALLBACK_RESULT_INDENTATION",
        ini="defaults.callback_result_indentation",
    )
    callback_result_yaml_line_width: str = setting(
        "default",
        "Where YAML breaks lines: default (80 columns), no-break, terminal-width.",
        env="ANSIBLE_CALLBACK_YAML_LINE_WIDTH",
        ini="defaults.callback_result_yaml_line_width",
        choices="default no-break terminal-width",
    )
    bin_ansible_callbacks: bool = setting(
        False,
        "Whether ad-hoc commands use the same reporters as playbooks.",
        env="ANSIBLE_LOAD_CALLBACK_PLUGINS",
        ini="defaults.bin_ansible_callbacks",
    )
    display_included_hosts: bool = setting(
        True,
        "Show which hosts a file is included for.",
        env="ANSIBLE_DISPLAY_INCLUDED_HOSTS",
        ini="defaults.display_included_hosts",
    )
    json_indent: int = setting(
        4, "Indentation of the json reporter, in spaces.", env="ANSIBLE_JSON_INDENT", ini="defaults.json_indent"
    )
    tree_directory: str = setting(
        "~/.ansible/tree",
        "Output directory of the tree reporter.",
        env="ANSIBLE_CALLBACK_TREE_DIR",
        ini="callback_tree.directory",
        kind=SettingKind.PATH,
    )
    profile_tasks_output_limit: str = setting(
        "20",
        "Number of tasks in the profile_tasks summary, or all.",
        env="PROFILE_TASKS_TASK_OUTPUT_LIMIT",
        ini="callback_profile_tasks.task_output_limit",
    )
    profile_tasks_sort_order: str = setting(
        "descending",
        "Sort order of the profile_tasks summary, by duration.",
        env="PROFILE_TASKS_SORT_ORDER",
        ini="callback_profile_tasks.sort_order",
        choices="descending ascending none",
    )
    profile_tasks_summary_only: bool = setting(
        False,
        "Show only the summary of profile_tasks.",
        env="PROFILE_TASKS_SUMMARY_ONLY",
        ini="callback_profile_tasks.summary_only",
    )
    profile_tasks_datetime_format: str = setting(
        "%A %d %B %Y  %H:%M:%S %z",
        "Time format of profile_tasks.",
        env="PROFILE_TASKS_DATETIME_FORMAT",
        ini="callback_profile_tasks.datetime_format",
    )
    profile_roles_summary_only: bool = setting(
        False,
        "Show only the summary of profile_roles.",
        env="PROFILE_ROLES_SUMMARY_ONLY",
        ini="callback_profile_roles.summary_only",
    )
    junit_output_dir: str = setting(
        "~/.ansible.log", "Output directory of the junit reporter.", env="JUNIT_OUTPUT_DIR", kind=SettingKind.PATH
    )
    junit_task_class: bool = setting(False, "Use the task's file as the JUnit class name.", env="JUNIT_TASK_CLASS")
    junit_task_relative_path: str | None = setting(
        None, "Make JUnit paths relative to this directory.", env="JUNIT_TASK_RELATIVE_PATH", kind=SettingKind.TEXT
    )
    junit_replace_out_of_tree_path: str | None = setting(
        None,
        "Text that replaces directories outside the JUnit base path.",
        env="JUNIT_REPLACE_OUT_OF_TREE_PATH",
        kind=SettingKind.TEXT,
    )
    junit_fail_on_change: bool = setting(False, "Whether a change counts as a failure.", env="JUNIT_FAIL_ON_CHANGE")
    junit_fail_on_ignore: bool = setting(
        False, "Whether ignored failures count as failures.", env="JUNIT_FAIL_ON_IGNORE"
    )
    junit_include_setup_tasks_in_report: bool = setting(
        True, "Whether tasks that gather facts are reported.", env="JUNIT_INCLUDE_SETUP_TASKS_IN_REPORT"
    )
    junit_hide_task_arguments: bool = setting(
        False, "Omit task arguments from test case names.", env="JUNIT_HIDE_TASK_ARGUMENTS"
    )
    junit_test_case_prefix: str = setting(
        "", "Report only tasks whose names start with this prefix.", env="JUNIT_TEST_CASE_PREFIX"
    )
    display_skipped_hosts: bool = setting(
        True, "Show skipped hosts.", env="ANSIBLE_DISPLAY_SKIPPED_HOSTS", ini="defaults.display_skipped_hosts"
    )
    display_ok_hosts: bool = setting(
        True, "Show hosts on which nothing changed.", env="ANSIBLE_DISPLAY_OK_HOSTS", ini="defaults.display_ok_hosts"
    )
    display_failed_stderr: bool = setting(
        False,
        "Show failures on standard error.",
        env="ANSIBLE_DISPLAY_FAILED_STDERR",
        ini="defaults.display_failed_stderr",
    )
    display_args_to_stdout: bool = setting(
        False,
        "Show arguments in task banners.",
        env="ANSIBLE_DISPLAY_ARGS_TO_STDOUT",
        ini="defaults.display_args_to_stdout",
    )
    show_custom_stats: bool = setting(
        False,
        "Show what set_stats collected.",
        env="ANSIBLE_SHOW_CUSTOM_STATS",
        ini="defaults.show_custom_stats",
    )
    show_task_path_on_failure: bool = setting(
        False,
        "Show the location of failed tasks.",
        env="ANSIBLE_SHOW_TASK_PATH_ON_FAILURE",
        ini="defaults.show_task_path_on_failure",
    )
    check_mode_markers: bool = setting(
        False,
        "Mark banners in check mode.",
        env="ANSIBLE_CHECK_MODE_MARKERS",
        ini="defaults.check_mode_markers",
    )
    show_per_host_start: bool = setting(
        False,
        "Show when a host starts a task.",
        env="ANSIBLE_SHOW_PER_HOST_START",
        ini="defaults.show_per_host_start",
    )
    inject_invocation: bool = setting(
        False,
        "Show a module's arguments in every result.",
        env="ANSIBLE_INJECT_INVOCATION",
        variables="ansible_inject_invocation",
        ini="defaults.inject_invocation",
    )
    action_warnings: bool = setting(
        True,
        "Show warnings from modules.",
        env="ANSIBLE_ACTION_WARNINGS",
        ini="defaults.action_warnings",
    )
    deprecation_warnings: bool = setting(
        True,
        "Show deprecations.",
        env="ANSIBLE_DEPRECATION_WARNINGS",
        variables="ansible_deprecation_warnings",
        ini="defaults.deprecation_warnings",
    )
    system_warnings: bool = setting(
        True,
        "Show warnings about the controller's system.",
        env="ANSIBLE_SYSTEM_WARNINGS",
        ini="defaults.system_warnings",
    )
    verbosity: int = setting(0, "The default -v level.", env="ANSIBLE_VERBOSITY", ini="defaults.verbosity")
    verbose_to_stderr: bool = setting(
        False,
        "Write verbose output to standard error.",
        env="ANSIBLE_VERBOSE_TO_STDERR",
        ini="defaults.verbose_to_stderr",
        no_effect="verbose output other than results always goes to standard error",
    )
    force_color: bool = setting(
        False, "Use colours even without a terminal.", env="ANSIBLE_FORCE_COLOR", ini="defaults.force_color"
    )
    nocolor: bool = setting(False, "No colours.", env="ANSIBLE_NOCOLOR NO_COLOR", ini="defaults.nocolor")
    nocows: bool = setting(False, "No cows.", env="ANSIBLE_NOCOWS", ini="defaults.nocows", no_effect=_NO_COWS)
    color_changed: str = setting(
        "yellow",
        "Colour of changed results.",
        env="ANSIBLE_COLOR_CHANGED",
        ini="colors.changed",
    )
    color_ok: str = setting(
        "green",
        "Colour of ok results.",
        env="ANSIBLE_COLOR_OK",
        ini="colors.ok",
    )
    color_skip: str = setting(
        "cyan",
        "Colour of skipped results.",
        env="ANSIBLE_COLOR_SKIP",
        ini="colors.skip",
    )
    color_included: str = setting(
        "cyan",
        "Colour of included files.",
        env="ANSIBLE_COLOR_INCLUDED",
        ini="colors.included",
    )
    cow_selection: str = setting(
        "default",
        "The cowsay figure for banners.",
        env="ANSIBLE_COW_SELECTION",
        ini="defaults.cow_selection",
        no_effect=_NO_COWS,
    )
    cowpath: str | None = setting(
        None, "The cowsay program.", env="ANSIBLE_COW_PATH", ini="defaults.cowpath", no_effect=_NO_COWS
    )
    cowsay_enabled_stencils: tuple[str, ...] = setting(
        _COWS,
        "Cows to choose from.",
        env="ANSIBLE_COW_ACCEPTLIST",
        ini="defaults.cowsay_enabled_stencils",
        no_effect=_NO_COWS,
    )
    color_error: str = setting(
        "red",
        "Colour of failures.",
        env="ANSIBLE_COLOR_ERROR",
        ini="colors.error",
    )
    color_unreachable: str = setting(
        "bright red",
        "Colour of unreachable hosts.",
        env="ANSIBLE_COLOR_UNREACHABLE",
        ini="colors.unreachable",
    )
    color_warn: str = setting(
        "bright purple",
        "Colour of warnings.",
        env="ANSIBLE_COLOR_WARN",
        ini="colors.warn",
    )
    color_deprecate: str = setting(
        "purple",
        "Colour of deprecations.",
        env="ANSIBLE_COLOR_DEPRECATE",
        ini="colors.deprecate",
    )
    color_verbose: str = setting(
        "blue",
        "Colour of verbose output.",
        env="ANSIBLE_COLOR_VERBOSE",
        ini="colors.verbose",
    )
    color_debug: str = setting(
        "dark gray",
        "Colour of debug output.",
        env="ANSIBLE_COLOR_DEBUG",
        ini="colors.debug",
        no_effect=_NEVER_PRINTED,
    )
    color_highlight: str = setting(
        "white",
        "Colour of highlights.",
        env="ANSIBLE_COLOR_HIGHLIGHT",
        ini="colors.highlight",
    )
    color_diff_add: str = setting(
        "green",
        "Colour of added lines.",
        env="ANSIBLE_COLOR_DIFF_ADD",
        ini="colors.diff_add",
    )
    color_diff_remove: str = setting(
        "red",
        "Colour of removed lines.",
        env="ANSIBLE_COLOR_DIFF_REMOVE",
        ini="colors.diff_remove",
    )
    color_diff_lines: str = setting(
        "cyan",
        "Colour of line ranges in diffs.",
        env="ANSIBLE_COLOR_DIFF_LINES",
        ini="colors.diff_lines",
    )
    editor: str = setting("vi", "Editor for vault files.", env="ANSIBLE_EDITOR EDITOR", ini="defaults.editor")
    pager: str = setting(
        "less",
        "The pager program.",
        env="ANSIBLE_PAGER PAGER",
        ini="defaults.pager",
        no_effect="output is never paged",
    )
    # metadata about how the settings were loaded
    config_file: str | None = None
    origins: Mapping[str, str]
    warnings: tuple[Diagnostic, ...] = ()
    no_effect: tuple[str, ...] = ()

    def __init__(self, **values: Any) -> None:
        """Set the given values; the rest keep their defaults. Raises TypeError for an unknown setting."""
        if unknown := values.keys() - type(self).__annotations__.keys():
            raise TypeError(f"unknown settings: {', '.join(sorted(unknown))}")
        self.__dict__.update({"origins": {}, **values})

    def __setattr__(self, name: str, value: object) -> None:
        """Raise AttributeError: settings are shared and read-only."""
        raise AttributeError(f"settings are read-only: {name}")

    def changed(self, **values: Any) -> Settings:
        """Return a copy with some values replaced."""
        return Settings(**{**self.__dict__, **values})

    @property
    def reads_vars_files(self) -> bool:
        """Whether `group_vars` and `host_vars` are read."""
        return any(name.rpartition(".")[2] == "host_group_vars" for name in self.vars_plugins_enabled)


SETTINGS = table_of(Settings)
"""Every setting, in the order of the documentation."""


def load_settings(environ: Mapping[str, str], cwd: str) -> Settings:
    """Return the settings of a run that starts in directory `cwd` with the environment `environ`.

    Raises OptionsError for an ansible.cfg that cannot be read and for invalid values.
    """
    loaded = read_settings(SETTINGS, environ, cwd)
    return Settings(
        **loaded.values,
        config_file=loaded.config_file,
        origins=loaded.origins,
        warnings=loaded.warnings,
        no_effect=loaded.no_effect,
    )
