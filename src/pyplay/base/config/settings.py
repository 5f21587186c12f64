"""The table of pyplay's settings.

Each setting is read from these sources, in order of precedence: `PYPLAY_*` environment variables, the `[pyplay]`
section of ansible.cfg, `ANSIBLE_*` environment variables, and Ansible's sections of ansible.cfg. Names and meanings
follow Ansible's configuration. Defaults differ only where our documentation says so.

A row gives only the names that differ from `ANSIBLE_NAME` and `[defaults] name`: see `config.setting.setting`.
"""

# ruff: noqa: FBT003  # a setting's default is the first argument

from collections.abc import Mapping
from typing import Any

from pyplay.base.config.setting import SYSTEM_DIRECTORY, Setting, SettingKind, own_setting, plugin_path, setting
from pyplay.base.config.settings_load import DATABASES, read_settings
from pyplay.base.diagnostics.model import Diagnostic
from pyplay.base.source.limits import DEFAULTS
from pyplay.remote.module_utils.core_version import COMPATIBLE
lazy from pyplay.base.config.connection_strings import as_url

_TMPDIRS = ("/var/tmp", "/tmp")  # noqa: S108  # only private directories are made there
WATCHED_BY_DEFAULT = ("/etc", "/var/spool/cron", "/root/.ssh/authorized_keys")
GROUP_PRECEDENCE = (
    *("all_inventory", "groups_inventory", "all_plugins_inventory", "all_plugins_play"),
    *("groups_plugins_inventory", "groups_plugins_play"),
)

# Reasons why a setting has no effect.
_CONNECTION_REUSED = "one connection per host is kept open for the whole run anyway"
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
    home: str = setting("~/.ansible", "Base directory for per-user files.", kind=SettingKind.PATH, ansible="ANSIBLE_*")
    inventory: tuple[str, ...] = setting(
        ("/etc/ansible/hosts",),
        "Inventory sources used when none are given.",
        kind=SettingKind.PATH_LIST,
        ansible="DEFAULT_HOST_LIST",
    )
    roles_path: tuple[str, ...] = setting(
        ("{{ANSIBLE_HOME}}/roles", f"{SYSTEM_DIRECTORY}/roles", "/etc/ansible/roles"),
        "Search path for roles.",
        kind=SettingKind.PATHS,
        ansible="DEFAULT_*",
    )
    collections_path: tuple[str, ...] = setting(
        ("{{ANSIBLE_HOME}}/collections", f"{SYSTEM_DIRECTORY}/collections"),
        "Search path for collections.",
        kind=SettingKind.PATHS,
        ansible="COLLECTIONS_PATHS",
    )
    collections_on_ansible_version_mismatch: str = setting(
        "warning",
        "How to handle a collection that requires another ansible-core version.",
        choices="error ignore warning",
    )
    collections_scan_sys_path: bool = setting(
        True, "Search Python's path for collections, too, and that of an installed Ansible."
    )
    library: tuple[str, ...] = plugin_path("modules", "Search path for modules.", ansible="DEFAULT_MODULE_PATH")
    module_utils: tuple[str, ...] = plugin_path(
        "module_utils", "Search path for module_utils.", ansible="DEFAULT_MODULE_UTILS_PATH"
    )
    filter_plugins: tuple[str, ...] = plugin_path("filter", "Search path for filters.")
    test_plugins: tuple[str, ...] = plugin_path("test", "Search path for tests.")
    lookup_plugins: tuple[str, ...] = plugin_path("lookup", "Search path for lookups.")
    inventory_plugins: tuple[str, ...] = plugin_path("inventory", "Search path for inventory plugins.")
    action_plugins: tuple[str, ...] = plugin_path("action", "Search path for action plugins.")
    vars_plugins: tuple[str, ...] = plugin_path("vars", "Search path for vars plugins.")
    callback_plugins: tuple[str, ...] = plugin_path("callback", "Search path for callbacks.")
    connection_plugins: tuple[str, ...] = plugin_path("connection", "Search path for connections.")
    become_plugins: tuple[str, ...] = plugin_path(
        "become", "Search path for become methods.", ansible="BECOME_PLUGIN_PATH"
    )
    cliconf_plugins: tuple[str, ...] = plugin_path("cliconf", "Search path for cliconf plugins.")
    httpapi_plugins: tuple[str, ...] = plugin_path("httpapi", "Search path for httpapi plugins.")
    netconf_plugins: tuple[str, ...] = plugin_path("netconf", "Search path for netconf plugins.")
    terminal_plugins: tuple[str, ...] = plugin_path("terminal", "Search path for terminal plugins.")
    strategy_plugins: tuple[str, ...] = plugin_path(
        "strategy", "Search path for strategies.", no_effect=_OWN_STRATEGIES
    )
    cache_plugins: tuple[str, ...] = plugin_path("cache", "Search path for cache plugins.")
    playbook_dir: str | None = setting(
        None, "The playbook directory for commands that have no playbook.", kind=SettingKind.PATH
    )
    playbook_vars_root: str = setting(
        "top", "Which playbook directories supply group_vars and host_vars.", choices="top bottom all"
    )
    local_tmp: str = setting(
        "{{ANSIBLE_HOME}}/tmp",
        "Directory for temporary files on the controller.",
        env="ANSIBLE_LOCAL_TEMP",
        kind=SettingKind.PATH,
        ansible="DEFAULT_*",
        no_effect="only plugins use it; other temporary files are created beside their destination, or in TMPDIR",
    )
    remote_tmp: str = setting(
        "~/.ansible/tmp",
        "Directory on the host for scripts, archives and other temporary files.",
        env="ANSIBLE_REMOTE_TEMP ANSIBLE_*",
    )
    system_tmpdirs: tuple[str, ...] = setting(
        _TMPDIRS, "Directories to use if a task's user cannot write to remote_tmp."
    )
    log_path: str | None = setting(None, "File to append all output to.", kind=SettingKind.PATH, ansible="DEFAULT_*")
    retry_files_enabled: bool = setting(False, "Write the failed hosts of a playbook to a retry file.")
    retry_files_save_path: str | None = setting(
        None, "Directory of the retry files; beside the playbook if not set.", kind=SettingKind.PATH
    )
    ledger: str = own_setting(
        "apply", "Which commands write to the ledger: apply, all playbook runs, or none.", choices="always apply never"
    )
    ledger_url: str | None = own_setting(
        None, "The ledger: a file, or postgresql://USER@HOST/DATABASE; .pyplay/ledger.db if not set.", secret=True
    )
    ledger_vault_id: str | None = own_setting(
        None, "The vault identity whose password encrypts the ledger's secrets; the user's key if not set."
    )
    stack: str | None = own_setting(None, "The stack name in the ledger; the playbook's path if not set.")
    read_only_tasks: str | None = own_setting(
        None, "The tasks that only read, so that plans may run them: one `ROLE : TASK NAME` on each line."
    )
    plan_callbacks: tuple[str, ...] = own_setting(
        (), "Callback plugins that may write files, run programs and connect while they set variables for a plan."
    )
    skip_unchanged: bool = own_setting(
        False, "Whether plans and applies skip the hosts on which they would only repeat the last apply."
    )
    max_prune: int = own_setting(20, "Maximum resources per host that --prune may remove or restore; 0 for no limit.")
    prune_existing: tuple[str, ...] = own_setting(
        (), "Roles, tasks and resource keys whose orphans --prune removes even if they existed before the first apply."
    )
    on_lockout: str | None = own_setting(
        None,
        "What follows if a changed host refuses a new login; if not set, ask, or stop a rolling play and exit with 2.",
        choices="ask undo warn ignore",
    )
    undo_runs: int = own_setting(0, "The runs with changes, per stack, that can still be undone; 0 for all.")
    watched_directories: tuple[str, ...] = own_setting(
        WATCHED_BY_DEFAULT,
        "The directories and files of a host in which `drift` finds unmanaged changes, and an apply those of commands.",
        absolute=True,
    )
    drift_ignore: tuple[str, ...] = own_setting(
        (), "Patterns of paths that `drift` does not list as unmanaged changes, besides the usual caches and backups."
    )
    workspace: str = own_setting("default", "The workspace of the ledger.")
    # the history of runs
    history: bool = own_setting(True, "Record runs, plans and applies for `pyplay runs`.")
    history_url: str | None = own_setting(
        None, "The team's history: postgresql://USER@HOST/DATABASE, or `ledger` for the ledger's database.", secret=True
    )
    history_output: bool = own_setting(True, "Keep printed diffs and failure output in the history, encrypted.")
    history_max_days: int = own_setting(90, "Days after which a run is dropped from the history; 0 for no limit.")
    history_max_size: int = own_setting(200, "Megabytes above which the history drops its oldest runs; 0 for no limit.")
    # limits on input
    max_file_size: int = own_setting(
        DEFAULTS.max_file_size, "Maximum size in bytes of a file that is parsed or looked up; 0 for no limit."
    )
    max_yaml_values: int = own_setting(
        DEFAULTS.max_yaml_values, "Maximum keys and values in one YAML or JSON file; 0 for no limit."
    )
    max_alias_values: int = own_setting(
        DEFAULTS.max_alias_values, "Maximum values that the aliases of one YAML file expand to; 0 for no limit."
    )
    max_nesting: int = own_setting(
        DEFAULTS.max_nesting, "Maximum levels of lists and mappings in a file; 0 for no limit."
    )
    max_hosts: int = own_setting(DEFAULTS.max_hosts, "Maximum hosts in the inventory; 0 for no limit.")
    max_template_output: int = own_setting(
        DEFAULTS.max_template_output, "Maximum characters that one template produces; 0 for no limit."
    )
    max_loop_items: int = own_setting(DEFAULTS.max_loop_items, "Maximum items of one loop; 0 for no limit.")
    # how a playbook runs
    forks: int = setting(50, "Maximum number of hosts at a time.", ansible="DEFAULT_*")
    executor: str = own_setting("local", "Where tasks are run: local, or the rediss:// or amqps:// URL of a cluster.")
    executor_timeout: int = own_setting(30, "Seconds for which a cluster's broker or worker may be away.")
    send_ahead: bool = own_setting(
        True, "Send loop items, and the checks of plans and applies, without waiting for results."
    )
    run_pending_handlers: bool = own_setting(False, "Run the handlers that an earlier run notified but did not run.")
    share_process: bool = own_setting(True, "Run small built-in modules in one shared process on the host.")
    progress: str = own_setting(
        "auto",
        "When to show the live view: on interactive terminals, on all terminals, or never.",
        choices="always auto never",
    )
    compatible_version: str = own_setting(
        COMPATIBLE,
        "The ansible-core version reported to playbooks, modules, collections and other tools.",
        kind=SettingKind.VERSION,
    )
    strategy: str = setting("linear", "Default strategy.", ansible="DEFAULT_*")
    gathering: str = setting(
        "implicit",
        "When facts are gathered: in every play, on demand, or once.",
        ansible="DEFAULT_*",
        choices="implicit explicit smart",
    )
    facts_modules: tuple[str, ...] = setting(("smart",), "Modules that gather facts.", variables="ansible_*")
    gather_subset: tuple[str, ...] = setting((), "Default fact subsets.", env="")
    gather_timeout: int | None = setting(
        None, "Seconds that one fact collector may take.", env="", kind=SettingKind.INT
    )
    fact_path: str | None = setting(None, "Directory of local facts on the host.", env="")
    inject_facts_as_vars: bool = setting(
        True, "Also expose facts as ansible_* variables.", env="ANSIBLE_INJECT_FACT_VARS"
    )
    fact_caching: str = setting(
        "memory",
        "Where facts are kept between runs: memory (nowhere), jsonfile or a cache plugin.",
        env="ANSIBLE_CACHE_PLUGIN",
        ansible="CACHE_PLUGIN",
    )
    fact_caching_connection: str | None = setting(
        None,
        "Directory of cached facts, or the server of a cache plugin.",
        env="ANSIBLE_CACHE_PLUGIN_CONNECTION",
        ansible="CACHE_PLUGIN_CONNECTION",
    )
    fact_caching_prefix: str = setting(
        "ansible_facts",
        "Prefix for names in the fact cache.",
        env="ANSIBLE_CACHE_PLUGIN_PREFIX",
        ansible="CACHE_PLUGIN_PREFIX",
    )
    fact_caching_timeout: int = setting(
        86400,
        "Seconds until cached facts expire, 0 for never.",
        env="ANSIBLE_CACHE_PLUGIN_TIMEOUT",
        ansible="CACHE_PLUGIN_TIMEOUT",
    )
    hash_behaviour: str = setting(
        "replace",
        "Whether mappings at different precedence levels replace each other or are merged.",
        ansible="DEFAULT_*",
        choices="replace merge",
    )
    precedence: tuple[str, ...] = setting(
        GROUP_PRECEDENCE, "Precedence of group variables, lowest first.", ansible="VARIABLE_PRECEDENCE"
    )
    private_role_vars: bool = setting(
        False, "Hide a role's variables from the rest of the play, unless the role sets `public`.", ansible="DEFAULT_*"
    )
    any_errors_fatal: bool = setting(False, "End the play on all hosts when one host fails.")
    force_handlers: bool = setting(False, "Notified handlers run on failed hosts, too.", ansible="DEFAULT_*")
    error_on_missing_handler: bool = setting(True, "Notifying a handler that does not exist is an error.")
    error_on_undefined_vars: bool = setting(
        True,
        "Undefined variables are errors.",
        ansible="DEFAULT_UNDEFINED_VAR_BEHAVIOR",
        no_effect="an undefined variable is always an error, as in ansible-core",
    )
    invalid_task_attribute_failed: bool = setting(True, "Unknown keywords are errors.")
    allow_broken_conditionals: bool = setting(False, "Accept non-boolean conditions, with a warning.")
    allow_embedded_templates: bool = setting(True, "Allow templates inside expressions.")
    compat: str | None = own_setting(
        None,
        "Accept what ansible-core has removed since 2.16, with warnings; 2.16 also gives that release's values.",
        choices="2.16 2.18",
    )
    jinja2_extensions: tuple[str, ...] = setting((), "Jinja extensions to load.", ansible="DEFAULT_*")
    untrusted_template_behavior: str = setting(
        "ignore",
        "How to handle a template in untrusted text.",
        ini="",
        env="_ANSIBLE_TEMPLAR_UNTRUSTED_TEMPLATE_BEHAVIOR",
        ansible="_TEMPLAR_UNTRUSTED_TEMPLATE_BEHAVIOR",
        choices="error ignore warning",
    )
    jinja2_native: bool = setting(
        True,
        "Templates return native types.",
        ansible="DEFAULT_*",
        no_effect="templates always return native types, except under compat = 2.16",
    )
    ansible_managed: str = setting(
        "Ansible managed", "Value of the variable ansible_managed.", env="", ansible="DEFAULT_MANAGED_STR"
    )
    duplicate_dict_key: str = setting(
        "warn",
        "How to handle a duplicate key in YAML.",
        env="ANSIBLE_DUPLICATE_YAML_DICT_KEY",
        ansible="DUPLICATE_YAML_DICT_KEY",
        choices="warn error ignore",
    )
    task_timeout: int = setting(0, "Seconds that a task may take, 0 for no limit.")
    poll_interval: int = setting(15, "Seconds between checks of an async task.", ansible="DEFAULT_*")
    async_dir: str | None = setting(None, "Directory for async status files on the host; ~/.ansible_async if not set.")
    enable_task_debugger: bool = setting(False, "Start the debugger on failed tasks.")
    task_debugger_ignore_errors: bool = setting(
        True, "Do not start the debugger for failures that ignore_errors covers."
    )
    no_log: bool = setting(False, "Hide all arguments and results.", ansible="DEFAULT_*")
    no_target_syslog: bool = setting(
        False, "Keep modules from writing to the host's syslog.", ansible="DEFAULT_*", variables="ansible_*"
    )
    target_log_info: str | None = setting(None, "Prefix for the syslog messages of modules.", variables="ansible_*")
    plugin_filters_cfg: str | None = setting(
        None,
        "File that lists the modules to refuse, instead of /etc/ansible/plugin_filters.yml.",
        env="",
        kind=SettingKind.PATH,
    )
    python_module_rlimit_nofile: int = setting(
        0,
        "Soft limit on the open files of Python modules, up to the hard limit; 0 keeps the host's limit.",
        variables="ansible_*",
    )
    syslog_facility: str = setting("LOG_USER", "Facility for the syslog messages of modules.", ansible="DEFAULT_*")
    tags_run: tuple[str, ...] = setting((), "Tags to run when none are given.", ini="tags.run", env="ANSIBLE_RUN_TAGS")
    tags_skip: tuple[str, ...] = setting(
        (), "Tags to skip when none are given.", ini="tags.skip", env="ANSIBLE_SKIP_TAGS"
    )
    diff_always: bool = setting(False, "Show differences without --diff.", ini="diff.always")
    diff_context: int = setting(3, "Lines of context in diffs.", ini="diff.context")
    diff_reveal: bool = own_setting(False, "Show the old text of files with secrets in diffs, and store no diffs.")
    max_diff_size: int = setting(104448, "Maximum file size for diffs, in bytes.", ansible="MAX_FILE_SIZE_FOR_DIFF")
    module_name: str = setting("command", "Default module for ad-hoc commands.", env="", ansible="DEFAULT_*")
    module_args: str | None = setting(None, "Default arguments for ad-hoc commands.", ansible="DEFAULT_*")
    module_compression: str = setting(
        "ZIP_DEFLATED",
        "How modules are compressed.",
        env="",
        ansible="DEFAULT_*",
        variables="ansible_*",
        no_effect="modules are sent once per connection",
    )
    module_strict_utf8_response: bool = setting(
        True, "Require module output to be UTF-8.", no_effect="bytes that are not UTF-8 are preserved"
    )
    special_context_filesystems: tuple[str, ...] = setting(
        ("fuse", "nfs", "vboxsf", "ramfs", "9p", "vfat"),
        "Filesystems without SELinux contexts of their own.",
        ini="selinux",
        env="ANSIBLE_SELINUX_SPECIAL_FS",
        ansible="DEFAULT_SELINUX_SPECIAL_FS",
    )
    keep_remote_files: bool = setting(
        False, "Leave each module and its input below remote_tmp, to be run by hand.", ansible="DEFAULT_*"
    )
    # how hosts are reached
    transport: str = setting("ssh", "Default connection type.", ansible="DEFAULT_*")
    remote_user: str | None = setting(None, "User to log in as.", ansible="DEFAULT_*")
    remote_port: int | None = setting(None, "Port to connect to.", kind=SettingKind.INT, ansible="DEFAULT_*")
    private_key_file: str | None = setting(
        None, "Private key to log in with.", kind=SettingKind.PATH, ansible="DEFAULT_*"
    )
    host_key_checking: bool = setting(
        True,
        "Refuse hosts whose key is unknown.",
        ini="defaults ssh_connection",
        env="ANSIBLE_* ANSIBLE_SSH_HOST_KEY_CHECKING",
    )
    timeout: int = setting(
        10,
        "Connection timeout in seconds.",
        ini="defaults ssh_connection",
        env="ANSIBLE_* ANSIBLE_SSH_TIMEOUT",
        ansible="DEFAULT_*",
    )
    ask_pass: bool = setting(False, "Ask for the login password.", ansible="DEFAULT_*")
    connection_password_file: str | None = setting(
        None, "File or program that supplies the login password.", kind=SettingKind.PATH
    )
    executable: str = setting(
        "/bin/sh", "Command line of the shell that starts tasks on the host.", ansible="DEFAULT_*"
    )
    interpreter_python: str = setting(
        "auto",
        "Python on the host: a path, or auto to search for it.",
        env="ANSIBLE_PYTHON_INTERPRETER",
        variables="ansible_python_interpreter",
    )
    ssh_args: str | None = setting(None, "Options for ssh.", ini="ssh_connection")
    ssh_common_args: str = setting("", "Options for ssh, sftp and scp.", ini="ssh_connection")
    ssh_extra_args: str = setting("", "More options for ssh.", ini="ssh_connection")
    ssh_executable: str = setting(
        "ssh", "The ssh program. Setting another one replaces the built-in SSH client.", ini="ssh_connection"
    )
    ssh_private_key: str | None = setting(
        None, "The content of the private key to log in with.", ini="", env="ANSIBLE_PRIVATE_KEY", secret=True
    )
    ssh_private_key_passphrase: str | None = setting(
        None, "Passphrase of the private key.", ini="", env="ANSIBLE_PRIVATE_KEY_PASSPHRASE", secret=True
    )
    pkcs11_provider: str | None = setting(
        None, "PKCS#11 library for smart card logins; the password is used as the PIN.", ini="ssh_connection"
    )
    ssh_retries: int = setting(
        0, "Number of retries after a failed connection.", ini="connection.retries ssh_connection.retries"
    )
    ssh_agent: str = setting(
        "none",
        "The SSH agent that receives keys from variables.",
        ini="connection",
        no_effect="pyplay uses a running agent, but never starts one",
    )
    pipelining: bool = setting(
        False,
        "Give modules no terminal. They run from memory either way.",
        ini="defaults connection ssh_connection",
        env="ANSIBLE_* ANSIBLE_SSH_PIPELINING",
        ansible="ANSIBLE_*",
    )
    ssh_control_path: str | None = setting(
        None,
        "Control socket of a shared SSH connection.",
        ini="ssh_connection.control_path",
        no_effect=_CONNECTION_REUSED,
    )
    ssh_control_path_dir: str | None = setting(
        None, "Directory for SSH control sockets.", ini="ssh_connection.control_path_dir", no_effect=_CONNECTION_REUSED
    )
    ssh_transfer_method: str | None = setting(
        None,
        "How files are copied.",
        ini="ssh_connection.transfer_method",
        no_effect="files are transferred over the existing connection",
    )
    scp_if_ssh: str | None = setting(
        None,
        "Whether scp copies files.",
        ini="ssh_connection",
        no_effect="files are transferred over the existing connection",
    )
    ssh_use_tty: bool = setting(
        True,
        "Give tasks a terminal on the host. The output of raw and script then is one stream, with CRLF.",
        ini="ssh_connection.usetty",
        env="ANSIBLE_SSH_USETTY",
    )
    # become
    become: bool = setting(False, "Become another user.", ini="privilege_escalation", ansible="DEFAULT_*")
    become_user: str = setting("root", "User to become.", ini="privilege_escalation", ansible="DEFAULT_*")
    become_method: str = setting("sudo", "How to become another user.", ini="privilege_escalation", ansible="DEFAULT_*")
    become_exe: str | None = setting(None, "The become program.", ini="privilege_escalation", ansible="DEFAULT_*")
    become_flags: str | None = setting(
        None, "Options for the become program.", ini="privilege_escalation", ansible="DEFAULT_*"
    )
    become_ask_pass: bool = setting(
        False, "Ask for the become password.", ini="privilege_escalation", ansible="DEFAULT_*"
    )
    become_allow_same_user: bool = setting(
        False, "Use become even if already logged in as the target user.", ini="privilege_escalation"
    )
    become_password_file: str | None = setting(
        None, "File or program that supplies the become password.", kind=SettingKind.PATH
    )
    agnostic_become_prompt: bool = setting(
        True, "Ask for the BECOME password, rather than for that of the method.", ini="privilege_escalation"
    )
    become_pass: str | None = setting(None, "The become password.", ini="", secret=True)
    sudo_pass: str | None = setting(None, "Password for sudo.", ini="sudo_become_plugin.password", secret=True)
    su_pass: str | None = setting(None, "Password for su.", ini="su_become_plugin.password", secret=True)
    su_prompt_l10n: tuple[str, ...] = setting(
        (), "Extra translations of su's `Password` prompt, without the colon.", ini="su_become_plugin.localized_prompts"
    )
    sudo_exe: str | None = setting(None, "The sudo program.", ini="sudo_become_plugin.executable")
    sudo_flags: str | None = setting(None, "Options for sudo.", ini="sudo_become_plugin.flags")
    sudo_user: str | None = setting(None, "User that sudo becomes.", ini="sudo_become_plugin.user")
    sudo_chdir: str | None = setting(
        None, "Directory to change to before running sudo.", ini="sudo_become_plugin.chdir"
    )
    su_exe: str | None = setting(None, "The su program.", ini="su_become_plugin.executable")
    su_flags: str | None = setting(None, "Options for su.", ini="su_become_plugin.flags")
    su_user: str | None = setting(None, "User that su becomes.", ini="su_become_plugin.user")
    doas_exe: str | None = setting(None, "The doas program.", ini="doas_become_plugin.executable")
    doas_flags: str | None = setting(None, "Options for doas.", ini="doas_become_plugin.flags")
    doas_user: str | None = setting(None, "User that doas becomes.", ini="doas_become_plugin.user")
    doas_pass: str | None = setting(None, "Password for doas.", ini="doas_become_plugin.password", secret=True)
    doas_prompt_l10n: tuple[str, ...] = setting(
        (), "Other prompts of doas, without the colon.", ini="doas_become_plugin.localized_prompts"
    )
    # vault
    ask_vault_pass: bool = setting(False, "Ask for the vault password.", ansible="DEFAULT_*")
    vault_password_file: str | None = setting(
        None, "File or program that supplies the vault password.", kind=SettingKind.PATH, ansible="DEFAULT_*"
    )
    vault_identity: str = setting("default", "Default label for vault passwords.", ansible="DEFAULT_*")
    vault_identity_list: tuple[str, ...] = setting((), "Vault ids (label@source) to use.", ansible="DEFAULT_*")
    vault_encrypt_identity: str | None = setting(None, "Label of the password to encrypt with.", ansible="DEFAULT_*")
    vault_encrypt_salt: str | None = setting(None, "Salt to encrypt with instead of a random one.")
    vault_id_match: bool = setting(
        False, "Try only passwords whose label matches the encrypted data.", ansible="DEFAULT_*"
    )
    # inventory
    inventory_enabled: tuple[str, ...] = setting(
        ("host_list", "script", "auto", "yaml", "ini", "toml"),
        "Inventory plugins to try, in order.",
        ini="inventory.enable_plugins",
    )
    inventory_ignore_extensions: tuple[str, ...] = setting(
        (".pyc", ".pyo", ".swp", ".bak", "~", ".rpm", ".md", ".txt", ".rst", ".orig", ".cfg", ".retry"),
        "File extensions to ignore in inventory directories.",
        ini="defaults inventory.ignore_extensions",
        env="ANSIBLE_INVENTORY_IGNORE",
        ansible="INVENTORY_IGNORE_EXTS",
    )
    inventory_ignore_patterns: tuple[str, ...] = setting(
        (),
        "File name patterns to ignore in inventory directories.",
        ini="defaults inventory.ignore_patterns",
        env="ANSIBLE_INVENTORY_IGNORE_REGEX",
    )
    inventory_any_unparsed_is_failed: bool = setting(
        False, "End the run if any inventory source cannot be read.", ini="inventory.any_unparsed_is_failed"
    )
    inventory_use_extra_vars: bool = setting(
        False, "Make extra variables available to constructed inventories.", ini="inventory_plugins.use_extra_vars"
    )
    inventory_unparsed_is_failed: bool = setting(
        False,
        "End the run if no inventory source can be read.",
        ini="inventory.unparsed_is_failed",
        env="ANSIBLE_INVENTORY_UNPARSED_FAILED",
    )
    inventory_unparsed_warning: bool = setting(True, "Warn if no source can be read.", ini="inventory")
    inventory_export: bool = setting(False, "Show inventories in a form suitable for export.", ini="inventory.export")
    inventory_cache: bool = setting(False, "Cache the results of inventory plugins.", ini="inventory.cache")
    inventory_cache_plugin: str = setting(
        "memory",
        "The inventory cache: memory (this run only), jsonfile or a cache plugin.",
        ini="defaults.fact_caching inventory.cache_plugin",
        env="ANSIBLE_CACHE_PLUGIN ANSIBLE_*",
    )
    inventory_cache_connection: str | None = setting(
        None,
        "Directory of the inventory cache, or the server of a cache plugin.",
        ini="defaults.fact_caching_connection inventory.cache_connection",
        env="ANSIBLE_CACHE_PLUGIN_CONNECTION ANSIBLE_*",
    )
    inventory_cache_prefix: str = setting(
        "ansible_inventory_",
        "Prefix for names in the inventory cache.",
        ini="defaults.fact_caching_prefix inventory.cache_prefix",
        env="ANSIBLE_CACHE_PLUGIN_PREFIX ANSIBLE_INVENTORY_CACHE_PLUGIN_PREFIX",
    )
    inventory_cache_timeout: int = setting(
        3600,
        "Seconds until the inventory cache expires, 0 for never.",
        ini="defaults.fact_caching_timeout inventory.cache_timeout",
        env="ANSIBLE_CACHE_PLUGIN_TIMEOUT ANSIBLE_*",
    )
    host_pattern_mismatch: str = setting(
        "warning", "How to handle a host pattern that matches nothing.", ini="inventory", choices="warning error ignore"
    )
    force_valid_group_names: str = setting(
        "never",
        "Whether to convert group names to valid variable names.",
        env="ANSIBLE_TRANSFORM_INVALID_GROUP_CHARS",
        ansible="TRANSFORM_INVALID_GROUP_CHARS",
        choices="always never ignore silently",
    )
    localhost_warning: bool = setting(True, "Warn if only the implicit localhost is available.")
    yaml_valid_extensions: tuple[str, ...] = setting(
        (".yml", ".yaml", ".json"),
        "File extensions of vars files.",
        env="ANSIBLE_YAML_FILENAME_EXT",
        ansible="YAML_FILENAME_EXTENSIONS",
    )
    inventory_yaml_extensions: tuple[str, ...] = setting(
        (".yaml", ".yml", ".json"),
        "File extensions of YAML and JSON inventories; files without an extension are also tried.",
        ini="defaults.yaml_valid_extensions inventory_plugin_yaml.yaml_valid_extensions",
        env="ANSIBLE_YAML_FILENAME_EXT ANSIBLE_INVENTORY_PLUGIN_EXTS",
    )
    vars_plugins_enabled: tuple[str, ...] = setting(
        ("host_group_vars",), "Vars plugins to enable.", env="ANSIBLE_VARS_ENABLED", ansible="VARIABLE_PLUGINS_ENABLED"
    )
    run_vars_plugins: str = setting(
        "demand",
        "When vars plugins run: when a host needs its variables, or when the inventory is read.",
        choices="demand start",
    )
    plugin_timeout: float = own_setting(
        300.0,
        "Seconds that one call of a become, cache, callback or vars plugin may take, and that an ansible-core "
        "may take to start or to fork; 0 for no limit.",
    )
    forked_plugins: tuple[str, ...] = own_setting((), "Action plugins that get a new process for each call, or `all`.")
    unforked_plugins: tuple[str, ...] = own_setting(
        (), "Action plugins that change no process-wide state, and so may run inside the worker."
    )
    template_timeout: float = own_setting(
        120.0, "Seconds that one template may compute, 0 for no limit. Waiting for a lookup does not count."
    )
    max_host_data: int = own_setting(
        1024, "MiB that one host's results and loop items may take at a time, 0 for no limit."
    )
    # output
    stdout_callback: str = setting("default", "Reporter on standard output.", ansible="DEFAULT_*")
    callbacks_enabled: tuple[str, ...] = setting(
        (),
        "Additional reporters.",
        ini="defaults.callback_whitelist defaults",
        env="ANSIBLE_CALLBACK_WHITELIST ANSIBLE_*",
    )
    callback_result_format: str = setting("json", "How results are shown: json or yaml.", choices="json yaml")
    callback_format_pretty: bool | None = setting(
        None, "Whether results are shown over several lines.", kind=SettingKind.BOOL
    )
    callback_result_indentation: int = setting(4, "Indentation of results, in spaces.")
    callback_result_yaml_line_width: str = setting(
        "default",
        "Where YAML breaks lines: default (80 columns), no-break, terminal-width.",
        env="ANSIBLE_CALLBACK_YAML_LINE_WIDTH",
        choices="default no-break terminal-width",
    )
    bin_ansible_callbacks: bool = setting(
        False,
        "Whether ad-hoc commands use the same reporters as playbooks.",
        env="ANSIBLE_LOAD_CALLBACK_PLUGINS",
        ansible="DEFAULT_LOAD_CALLBACK_PLUGINS",
    )
    display_included_hosts: bool = setting(True, "Show which hosts a file is included for.")
    json_indent: int = setting(4, "Indentation of the json reporter; if set, also of jsonl. 0 gives one line.")
    tree_directory: str = setting(
        "~/.ansible/tree",
        "Output directory of the tree reporter.",
        ini="callback_tree.directory",
        env="ANSIBLE_CALLBACK_TREE_DIR",
        kind=SettingKind.PATH,
    )
    profile_tasks_output_limit: str = setting(
        "20",
        "Number of tasks in the profile_tasks summary, or all.",
        ini="callback_profile_tasks.task_output_limit",
        env="PROFILE_TASKS_TASK_OUTPUT_LIMIT",
    )
    profile_tasks_sort_order: str = setting(
        "descending",
        "Sort order of the profile_tasks summary, by duration.",
        ini="callback_profile_tasks.sort_order",
        env="*",
        choices="descending ascending none",
    )
    profile_tasks_summary_only: bool = setting(
        False, "Show only the summary of profile_tasks.", ini="callback_profile_tasks.summary_only", env="*"
    )
    profile_tasks_datetime_format: str = setting(
        "%A %d %B %Y  %H:%M:%S %z",
        "Time format of profile_tasks.",
        ini="callback_profile_tasks.datetime_format",
        env="*",
    )
    profile_roles_summary_only: bool = setting(
        False, "Show only the summary of profile_roles.", ini="callback_profile_roles.summary_only", env="*"
    )
    junit_output_dir: str = setting(
        "~/.ansible.log", "Output directory of the junit reporter.", ini="", env="*", kind=SettingKind.PATH
    )
    junit_task_class: bool = setting(False, "Use the task's file as the JUnit class name.", ini="", env="*")
    junit_task_relative_path: str | None = setting(
        None, "Make JUnit paths relative to this directory.", ini="", env="*"
    )
    junit_replace_out_of_tree_path: str | None = setting(
        None, "Text that replaces directories outside the JUnit base path.", ini="", env="*"
    )
    junit_fail_on_change: bool = setting(False, "Whether a change counts as a failure.", ini="", env="*")
    junit_fail_on_ignore: bool = setting(False, "Whether ignored failures count as failures.", ini="", env="*")
    junit_include_setup_tasks_in_report: bool = setting(
        True, "Whether tasks that gather facts are reported.", ini="", env="*"
    )
    junit_hide_task_arguments: bool = setting(False, "Omit task arguments from test case names.", ini="", env="*")
    junit_test_case_prefix: str = setting(
        "", "Report only failures, and tasks whose names start with this.", ini="", env="*"
    )
    display_skipped_hosts: bool = setting(True, "Show skipped hosts.")
    display_ok_hosts: bool = setting(True, "Show hosts on which nothing changed.")
    display_failed_stderr: bool = setting(False, "Show failures on standard error.")
    display_args_to_stdout: bool = setting(False, "Show arguments in task banners.")
    show_custom_stats: bool = setting(False, "Show what set_stats collected.")
    show_task_path_on_failure: bool = setting(False, "Show the location of failed tasks.")
    check_mode_markers: bool = setting(False, "Mark banners in check mode.")
    show_per_host_start: bool = setting(False, "Show when a host starts a task.")
    inject_invocation: bool = setting(False, "Show a module's arguments in every result.", variables="ansible_*")
    action_warnings: bool = setting(True, "Show warnings from modules.")
    deprecation_warnings: bool = setting(True, "Show deprecations.", variables="ansible_*")
    system_warnings: bool = setting(True, "Show warnings about the controller's system.")
    verbosity: int = setting(0, "The default -v level.", ansible="DEFAULT_*")
    verbose_to_stderr: bool = setting(
        False,
        "Write verbose output to standard error.",
        no_effect="verbose output other than results always goes to standard error",
    )
    force_color: bool = setting(False, "Use colours even without a terminal.", ansible="ANSIBLE_*")
    nocolor: bool = setting(False, "No colours.", env="ANSIBLE_* NO_COLOR", ansible="ANSIBLE_*")
    nocows: bool = setting(False, "No cows.", ansible="ANSIBLE_*", no_effect=_NO_COWS)
    color_changed: str = setting("yellow", "Colour of changed results.", ini="colors.changed")
    color_ok: str = setting("green", "Colour of ok results.", ini="colors.ok")
    color_skip: str = setting("cyan", "Colour of skipped results.", ini="colors.skip")
    color_included: str = setting("cyan", "Colour of included files.", ini="colors.included")
    cow_selection: str = setting("default", "The cowsay figure for banners.", ansible="ANSIBLE_*", no_effect=_NO_COWS)
    cowpath: str | None = setting(
        None, "The cowsay program.", env="ANSIBLE_COW_PATH", ansible="ANSIBLE_COW_PATH", no_effect=_NO_COWS
    )
    cowsay_enabled_stencils: tuple[str, ...] = setting(
        _COWS,
        "Cows to choose from.",
        env="ANSIBLE_COW_ACCEPTLIST",
        ansible="ANSIBLE_COW_ACCEPTLIST",
        no_effect=_NO_COWS,
    )
    color_error: str = setting("red", "Colour of failures.", ini="colors.error")
    color_unreachable: str = setting("bright red", "Colour of unreachable hosts.", ini="colors.unreachable")
    color_warn: str = setting("bright purple", "Colour of warnings.", ini="colors.warn")
    color_deprecate: str = setting("purple", "Colour of deprecations.", ini="colors.deprecate")
    color_verbose: str = setting("blue", "Colour of verbose output.", ini="colors.verbose")
    color_debug: str = setting("dark gray", "Colour of debug output.", ini="colors.debug", no_effect=_NEVER_PRINTED)
    color_highlight: str = setting("white", "Colour of highlights.", ini="colors.highlight")
    color_diff_add: str = setting("green", "Colour of added lines.", ini="colors.diff_add")
    color_diff_remove: str = setting("red", "Colour of removed lines.", ini="colors.diff_remove")
    color_diff_lines: str = setting("cyan", "Colour of line ranges in diffs.", ini="colors.diff_lines")
    editor: str = setting("vi", "Editor for vault files.", env="ANSIBLE_* *")
    pager: str = setting("less", "The pager program.", env="ANSIBLE_* *", no_effect="output is never paged")
    # metadata about how the settings were loaded
    config_file: str | None = None
    origins: Mapping[str, str]
    general_values: tuple[tuple[str, Any], ...] = ()
    warnings: tuple[Diagnostic, ...] = ()
    no_effect: tuple[str, ...] = ()

    def __init__(self, **values: Any) -> None:
        """Set the given values; the rest keep their defaults. Raises TypeError for an unknown setting."""
        if unknown := values.keys() - type(self).__annotations__.keys():
            raise TypeError(f"unknown settings: {', '.join(sorted(unknown))}")
        for name in filter(values.get, DATABASES):
            values[name] = as_url(values[name])
        self.__dict__.update({"origins": {}, **values})

    def __setattr__(self, name: str, value: object) -> None:
        """Raise AttributeError: settings are shared and read-only."""
        raise AttributeError(f"settings are read-only: {name}")

    def changed(self, **values: Any) -> Settings:
        """Return a copy with some values replaced."""
        return Settings(**{**self.__dict__, **values})

    @property
    def accepts_legacy_syntax(self) -> bool:
        """Whether what ansible-core has removed since 2.16 is accepted, with a warning."""
        return self.compat is not None

    @property
    def gives_old_values(self) -> bool:
        """Whether templates and results have the values that they had in ansible-core 2.16."""
        return self.compat == "2.16"

    @property
    def reads_vars_files(self) -> bool:
        """Whether `group_vars` and `host_vars` are read."""
        return any(name.rpartition(".")[2] == "host_group_vars" for name in self.vars_plugins_enabled)

    def without_ssh(self, name: str) -> Any:
        """Return the value that the setting `name` has if the sources that apply only to SSH are ignored."""
        return dict(self.general_values).get(name, getattr(self, name))

    def secret_texts(self) -> list[str]:
        """Return the values that output must not show. Of a database's places, only a URL can hold a login."""
        texts = {row.name: getattr(self, row.name) for row in SETTINGS if row.secret}
        return [text for name, text in texts.items() if text and (name not in DATABASES or "://" in text)]


SETTINGS = tuple(row for row in vars(Settings).values() if isinstance(row, Setting))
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
        general_values=tuple(loaded.general_values.items()),
        warnings=loaded.warnings,
        no_effect=loaded.no_effect,
    )
