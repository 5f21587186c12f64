"""The features that ansible-core 2.21 accepts with a deprecation warning, and what to use instead.

This file lists pyplay's deprecation warnings, and the function `deprecated` builds the diagnostic for one of them.
`OLD_FORMS` lists what ansible-core has removed and the setting `compat` brings back. Module options are in neither
table, because the modules report those on the host.

Source: observed by running ansible-core 2.21.
"""

from collections.abc import Mapping

from pyplay.base.diagnostics.model import Diagnostic, Origin, Severity
from pyplay.remote.module_utils.core_version import COMPAT_NOTE

SPELLINGS: Mapping[str, tuple[str, str]] = {
    "action-mapping": ("a mapping under '{key}' is deprecated", "use the module name as the task's key"),
    "play-hosts": ("the variable 'play_hosts' is deprecated", "write ansible_play_batch"),
    "vars-dictionary": (
        "the variable 'vars' is deprecated",
        "write lookup('vars', name), or query('varnames', pattern)",
    ),
    "injected-fact": (
        "using the fact '{name}' as a top-level variable is deprecated",
        "write ansible_facts['{short}']; to silence this warning, set inject_facts_as_vars in ansible.cfg",
    ),
    "delimited-condition": (
        "the condition '{text}' is written as a template, which is deprecated",
        "conditions are expressions: remove the {{{{ }}}}",
    ),
    "yaml-tag": ("the YAML tag '{tag}' is deprecated", "write {instead}"),
    "variable-name": (
        "the inventory variable name '{name}' is deprecated",
        "names start with a letter or underscore and contain only letters, digits and underscores",
    ),
    "ignore-files-text": ("passing a string as 'ignore_files' of include_vars is deprecated", "write a list"),
    "first-found-split": (
        "splitting '{text}' into several {option} is deprecated",
        "pass a list to first_found",
    ),
    "template-lookup-option": (
        "the template lookup's option '{option}' is deprecated and has no effect",
        "remove it",
    ),
    "follow-redirects": ("the follow_redirects value '{value}' is deprecated", "write {instead}"),
    "bool-coercion": (
        "the bool filter treats the non-boolean value {value} as false, which is deprecated",
        "use a comparison: name == value, or name | length > 0",
    ),
    "from-yaml-object": (
        "passing a non-string ({kind}) to the from_yaml filter is deprecated",
        "remove the filter",
    ),
    "callback": (
        "the callback '{name}' is deprecated",
        "use another callback, such as default, minimal, json or junit",
    ),
    "command-option": ("the option '{option}' is deprecated", "write {instead}"),
    "module-alias": ("the name '{name}' for the module '_{name}' is deprecated", "write '_{name}', or rename its file"),
    "module": ("the module '{name}' is deprecated", "use {instead}"),
    "setting": ("the setting {name} is deprecated", "{instead}"),
}

"""The message and the advice for each warning code. Both are format strings, which `deprecated` fills in."""

OLD_FORMS: Mapping[str, tuple[str, str, str]] = {
    "removed-include": ("2.16", "'{name}' has been removed{treatment}", "{instead}"),
    "old-setting": ("2.19", "{name} is ignored", "write {instead}, as a setting or as a keyword of the play"),
    "unknown-option": ("2.19", "unknown template option '{name}'", "{instead}"),
    "vaultid": ("2.20", "the option 'vaultid' of the filters vault and unvault has been removed", "write vault_id"),
    "vars-list": ("2.18", "'vars' takes a mapping of variables, not a list", "remove the '- ' before each name"),
}
"""For each code: the release of ansible-core that removed the form, the message and the advice. See `old_form`."""

REMOVED_KEYWORDS: Mapping[str, str] = {
    "always_run": "write `check_mode: false` for `always_run: true`",
    "sudo": "write `become`",
    "sudo_user": "write `become_user`",
    "sudo_exe": "write `become_exe`",
    "sudo_flags": "write `become_flags`",
    "sudo_pass": "set the variable `ansible_become_password`",
    "su": "write `become`, with `become_method: su`",
    "su_user": "write `become_user`, with `become_method: su`",
    "su_exe": "write `become_exe`",
    "su_flags": "write `become_flags`",
    "su_pass": "set the variable `ansible_become_password`",
    "first_available_file": "write `with_first_found`, and use `{{ item }}` as the file",
    "static": "write `import_tasks` for `static: true`, and `include_tasks` for `static: false`",
    "only_if": "write `when`",
    "accelerate": "remove it: a host's connection stays open anyway",
    "accelerate_port": "remove it: a host's connection stays open anyway",
    "accelerate_ipv6": "remove it: a host's connection stays open anyway",
}
"""Keywords that were gone before ansible-core 2.16, so that no `compat` accepts them, and today's form of each."""

_REMOVAL_VERSIONS = {"follow-redirects": "2.22", "injected-fact": "2.24", "vars-dictionary": "2.24"}

ONCE_PER_RUN = frozenset({"injected-fact"})
"""The codes of very common warnings. Each distinct message is shown once per run, even if it occurs in many places."""

ONCE_PER_LOCATION = frozenset({"bool-coercion", "first-found-split", "from-yaml-object"})
"""The codes of warnings whose text can differ from host to host. Each is shown once per source location."""

YAML_TAGS: Mapping[str, str] = {
    "!vault-encrypted": "!vault",
    "!!omap": "a plain mapping, which keeps the order of its keys",
    "!!pairs": "a list of [key, value] lists",
}
"""Deprecated tags, and what to write instead."""

MODULES: Mapping[str, str] = {
    "ansible.builtin.apt_key": "deb822_repository",
    "ansible.builtin.apt_repository": "deb822_repository",
}
"""Deprecated modules, and the module to use instead."""

CALLBACKS = frozenset({"oneline", "tree"})
"""Deprecated callbacks."""


OPTIONS: Mapping[str, str] = {"--inventory-file": "-i or --inventory"}
"""Deprecated options of commands, and what to write instead."""

ADHOC_OPTIONS: Mapping[str, str] = {
    "-o": "ANSIBLE_STDOUT_CALLBACK=oneline with ANSIBLE_LOAD_CALLBACK_PLUGINS=1",
    "-t": "ANSIBLE_CALLBACKS_ENABLED=tree with ANSIBLE_LOAD_CALLBACK_PLUGINS=1 and ANSIBLE_CALLBACK_TREE_DIR=DIRECTORY",
}
"""Options that are deprecated only for ad-hoc commands, and what to use instead."""


class OldSetting:
    """A deprecated setting.

    `env` lists the environment variables that set it. `keys` lists its names in ansible.cfg, and `section` is the
    section that they belong to. `instead` is the advice for the user.

    This is not a dataclass, because defining a dataclass would slow down every start of pyplay.
    """

    __slots__ = ("env", "instead", "keys", "section")

    def __init__(
        self,
        instead: str = "remove it: it has no effect",
        env: tuple[str, ...] = (),
        keys: tuple[str, ...] = (),
        section: str = "defaults",
    ) -> None:
        self.instead, self.env, self.keys, self.section = instead, env, keys, section


SETTINGS: Mapping[str, OldSetting] = {
    "ANSIBLE_CONNECTION_PATH": OldSetting(
        env=("ANSIBLE_CONNECTION_PATH",), keys=("ansible_connection_path",), section="persistent_connection"
    ),
    "DEFAULT_ALLOW_UNSAFE_LOOKUPS": OldSetting(keys=("allow_unsafe_lookups",)),
    "DEFAULT_JINJA2_EXTENSIONS": OldSetting(
        "use filters, tests and lookups instead", ("ANSIBLE_JINJA2_EXTENSIONS",), ("jinja2_extensions",)
    ),
    "DEFAULT_JINJA2_NATIVE": OldSetting(
        "remove it: templates always return native types", ("ANSIBLE_JINJA2_NATIVE",), ("jinja2_native",)
    ),
    "DEFAULT_LIBVIRT_LXC_NOSECLABEL": OldSetting(
        "set the variable ansible_libvirt_lxc_noseclabel",
        ("ANSIBLE_LIBVIRT_LXC_NOSECLABEL",),
        ("libvirt_lxc_noseclabel",),
        "selinux",
    ),
    "DEFAULT_MANAGED_STR": OldSetting(
        "set the variable ansible_managed; there, {file} is {{ template_path }}, {host} is {{ template_host }}, "
        "{uid} is {{ template_uid }}, and a date needs template_mtime.strftime()",
        keys=("ansible_managed",),
    ),
    "DEFAULT_NULL_REPRESENTATION": OldSetting(env=("ANSIBLE_NULL_REPRESENTATION",), keys=("null_representation",)),
    "DEFAULT_UNDEFINED_VAR_BEHAVIOR": OldSetting(
        "remove it: an undefined variable is always an error",
        ("ANSIBLE_ERROR_ON_UNDEFINED_VARS",),
        ("error_on_undefined_vars",),
    ),
    "STRING_TYPE_FILTERS": OldSetting(
        env=("ANSIBLE_STRING_TYPE_FILTERS",), keys=("dont_type_filters",), section="jinja2"
    ),
    "_TEMPLAR_SANDBOX_MODE": OldSetting(env=("_ANSIBLE_TEMPLAR_SANDBOX_MODE",)),
}
"""Deprecated settings, keyed by the name that `ansible-config` uses."""


def removal_version(code: str) -> str:
    """Return the release of ansible-core that removes what the warning `code` about a task is for."""
    return _REMOVAL_VERSIONS.get(code, "2.23")


def deprecated(code: str, fields: Mapping[str, str], origin: Origin | None = None, length: int = 0) -> Diagnostic:
    """Return the deprecation warning `code`, with the placeholders in its text filled in from `fields`.

    Raises KeyError for an unknown code or a missing field.
    """
    message, instead = SPELLINGS[code]
    return Diagnostic(
        code,
        message.format(**fields),
        origin,
        length=length,
        help=instead.format(**fields),
        severity=Severity.DEPRECATION,
        key=fields.get("name", "") if code in ONCE_PER_RUN else "",
    )


def old_form(
    code: str, fields: Mapping[str, str], origin: Origin | None, length: int = 0, *, accepted: bool
) -> Diagnostic:
    """Return the diagnostic for the old form `code`: a warning if it is `accepted`, else an error that names `compat`.

    Raises KeyError for an unknown code or a missing field.
    """
    version, message, instead = OLD_FORMS[code]
    return Diagnostic(
        code,
        message.format(**fields),
        origin,
        length=length,
        help=instead.format(**fields),
        severity=Severity.WARNING if accepted else Severity.ERROR,
        notes=(f"ansible-core refuses this since {version}",) if accepted else (COMPAT_NOTE,),
    )
