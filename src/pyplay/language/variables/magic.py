"""Magic variables: those that pyplay itself defines for the run, play, role and host.

Each has a getter function, which computes the value from a `LookupContext`. The getter returns MISSING if the variable
is undefined in that context. There are three tables of getters, with different precedence:

- `MAGIC` overrides all other variables.
- `HOST_MAGIC` ranks just above inventory variables.
- `FALLBACKS` applies only if nothing else defines the name, and depends on the `Stage` of the task.

Source: Ansible documentation, "Special variables". The precedence was observed in ansible-core 2.21.
"""

import json
from collections.abc import Callable, Iterator
from functools import lru_cache
from typing import Any

from pyplay.base.source import inputs
from pyplay.base.source.reads import NAME_CACHE_SIZE, may_be_fact
from pyplay.base.source.text import Computed, Trusted, mark_trusted, origin_of
from pyplay.language.inventory.members import short_hostname
from pyplay.language.inventory.patterns import select_names
from pyplay.language.playbook.places import search_path
from pyplay.language.templating.atoms import AtomList
from pyplay.language.templating.scope import ALIASES, MISSING, STAGE, Missing, Stage, Unconnected
from pyplay.language.templating.syntax import has_template, is_template
lazy from pyplay.language.playbook.model import Play, Role
lazy from pyplay.language.variables.lookup_context import LookupContext

type Getter = Callable[[LookupContext], Any]


def _version(scope: LookupContext) -> dict[str, Any]:
    text = scope.manager.settings.compatible_version
    major, minor, revision = map(int, text.split("."))
    return {"string": text, "full": text, "major": major, "minor": minor, "revision": revision}


def _play_hosts(name: str) -> Getter:
    def value(scope: LookupContext) -> Any:
        if scope.play is None:
            return MISSING
        hosts: list[str] | Missing = scope.manager.store.play_value(name, MISSING)
        return AtomList(hosts) if isinstance(hosts, list) else _matched_hosts(scope, scope.play)

    return value


def _matched_hosts(scope: LookupContext, play: Play) -> AtomList:
    """Return the hosts of a play that has not started yet, by matching its `hosts` pattern.

    If the pattern is a template, all hosts are returned.
    """
    patterns = [play.hosts] if isinstance(play.hosts, str) else list(map(str, play.hosts or ()))
    pattern, manager = "all" if any(map(has_template, patterns)) else patterns, scope.manager
    return AtomList(select_names(manager.inventory, pattern, limit=manager.options.limit))


def _playbook_dir(scope: LookupContext) -> Any:
    return scope.play.basedir if scope.play is not None else scope.manager.basedir


def _play_name(scope: LookupContext) -> Any:
    if scope.play is None:
        return MISSING
    name = scope.play.name if scope.play.name is not None else scope.play.hosts
    return ",".join(map(str, name)) if isinstance(name, (list, tuple)) else name  # pyright: ignore[reportUnknownArgumentType]  # raw


def _role_attribute(attribute: str) -> Getter:
    def value(scope: LookupContext) -> Any:
        role = scope.task.role if scope.task is not None else None
        return getattr(role, attribute) if role is not None else MISSING

    return value


def _collection(scope: LookupContext) -> Any:
    """Return the name of the collection that the task's role belongs to, or None for a standalone role."""
    role = scope.task.role if scope.task is not None else None
    if role is None:
        return MISSING
    return ".".join(role.fqcn.split(".")[:2]) if role.fqcn.count(".") >= 2 else None


def _parent_role_attribute(attribute: str) -> Getter:
    def value(scope: LookupContext) -> Any:
        role = scope.task.role if scope.task is not None else None
        values = [getattr(parent, attribute) for parent in _including_roles(role)] if role is not None else []
        return values or MISSING

    return value


def _including_roles(role: Role) -> Iterator[Role]:
    """Yield the roles that included `role`, directly or indirectly, nearest first.

    A role that only lists another role as a dependency does not count as including it.
    """
    child = role
    for parent in role.parents:
        if not any(child is dependency for dependency in parent.dependencies):
            yield parent
        child = parent


def _play_roles(scope: LookupContext) -> Any:
    return MISSING if scope.play is None else [role.fqcn for role in scope.play.roles]


def _dependent_roles(scope: LookupContext) -> Any:
    if scope.play is None:
        return MISSING
    return list(dict.fromkeys(role.fqcn for top in scope.play.roles for role in _dependencies(top)))


def _dependencies(role: Role) -> Iterator[Role]:
    for dependency in role.dependencies:
        yield from _dependencies(dependency)
        yield dependency


def _all_roles(scope: LookupContext) -> Any:
    if scope.play is None:
        return MISSING
    return list(dict.fromkeys([*_dependent_roles(scope), *_play_roles(scope)]))


def _environment(scope: LookupContext) -> Any:
    return MISSING if scope.play is None else list(scope.task.environment) if scope.task is not None else []


def _search_path(scope: LookupContext) -> Any:
    return MISSING if scope.play is None else list(search_path(scope.play, scope.task))


def _limit(scope: LookupContext) -> Any:
    return MISSING if scope.manager.options.limit is None else scope.manager.options.limit


def _group_names(scope: LookupContext) -> Any:
    if scope.host is None:
        return []
    return scope.manager.inventory.group_names(scope.host)


def _host_attribute(attribute: str) -> Getter:
    def value(scope: LookupContext) -> Any:
        host = scope.host
        if host is None or host.implicit or (host.source is None and attribute in host.vars):  # add_host may set it
            return MISSING
        return getattr(host, attribute)

    return value


def _inventory_sources(scope: LookupContext) -> list[str]:
    sources = scope.manager.options.inventory_sources
    return [source if "," in source else inputs.abspath(source) for source in sources]


def connection_default(scope: LookupContext, name: str) -> Any:
    """Return the value of a connection variable that nothing defines for the task's host, or MISSING.

    It comes from one of the option's variables, which are the delegate's if there is one, or else from `FALLBACKS`.
    """
    stage, delegate = STAGE.get()
    # A delegate's own connection variables can read these three.
    is_of_delegate = delegate == scope.name and name in ("ansible_host", "ansible_port", "ansible_user")
    if name in _HIDDEN[stage or Stage.KEYWORDS] and not is_of_delegate:
        return MISSING
    target = scope.manager.scope(delegate, scope.play, scope.task) if delegate else scope
    if name == "ansible_connection_user" and _is_local(target):
        name = "ansible_user"
    for alias in ALIASES[name]:
        raw = target.find(alias)
        if raw is not MISSING and raw is not None:
            return MISSING if stage is Stage.UNCONNECTED else _reference(scope, target, alias, raw)
    value = FALLBACKS[name](target)
    return MISSING if value is None else value


def _reference(scope: LookupContext, target: LookupContext, name: str, raw: Any) -> Any:
    """Return a raw value that gives `scope` the variable `name` of `target`, which is `raw`."""
    if raw is scope.find(name):
        expression = name
    elif name in scope.manager.hostvars_of(scope.play).get(target.name or "", ()):
        expression = f"hostvars[{json.dumps(target.name)}].{name}"
    else:
        return _as_variable_value(raw)
    if name.endswith(("_port", "_timeout")) and not isinstance(raw, int):
        expression += " | int"
    elif expression == name and not is_template(raw):
        return raw
    return Unconnected(f"{{{{ {expression} }}}}")


def _address(scope: LookupContext) -> Any:
    return (
        "127.0.0.1"
        if not _is_delegated() and scope.host is not None and scope.host.implicit
        else _as_trusted(scope.name)
    )


def _user(scope: LookupContext) -> Any:
    """Return the `remote_user` keyword, or else `--user`, or else the setting."""
    raw = scope.task.remote_user if scope.task is not None else None
    raw = _as_trusted(scope.manager.options.user or scope.manager.settings.remote_user) if raw is None else raw
    return _as_variable_value(raw)


def _port(scope: LookupContext) -> Any:
    raw, setting = scope.task.port if scope.task is not None else None, scope.manager.settings.remote_port
    if raw is None or not _is_in_ssh_action(scope) or (setting and _is_delegated()):
        return setting
    return _as_variable_value(raw)


def _pipelining(scope: LookupContext) -> bool:
    settings = scope.manager.settings
    return settings.pipelining if _is_in_ssh_action(scope) else settings.without_ssh("pipelining")


def _is_delegated() -> bool:
    return bool(STAGE.get()[1])


def _is_in_ssh_action(scope: LookupContext) -> bool:
    """Whether the options of the SSH connection count. In ansible-core, they do only once it is set up."""
    return STAGE.get()[0] is Stage.ACTION and not _is_local(scope)


def _is_local(scope: LookupContext) -> bool:
    kind = scope.find("ansible_connection")
    return (_connection(scope) if kind is MISSING else kind) in ("local", "ansible.builtin.local")


def _as_variable_value(raw: Any) -> Any:
    """Return a keyword's unrendered value, which may read the very variable that it defines."""
    return Unconnected(raw, origin_of(raw)) if isinstance(raw, Trusted) and has_template(raw) else raw


def _as_trusted(text: str | None) -> str | None:
    """Mark a string from an option or the inventory as trusted, because the user wrote it.

    It is never evaluated, since `add_host` may have taken a host's name from a result.
    """
    return mark_trusted(text, kind=Computed)


def _timeout(scope: LookupContext) -> Any:
    return int(scope.manager.options.timeout or scope.manager.settings.without_ssh("timeout"))


def _key_file(scope: LookupContext) -> Any:
    return _as_trusted(scope.manager.options.private_key_file or scope.manager.settings.private_key_file or None)


def _connection(scope: LookupContext) -> Any:
    """Return the kind of connection chosen by the keyword, option or setting."""
    raw = scope.task.connection if scope.task is not None else None
    if isinstance(raw, str) and has_template(raw):
        return _as_variable_value(raw)
    kind = raw or scope.manager.options.connection
    if not kind or (kind == "local" and _is_delegated() and STAGE.get()[0] is Stage.KEYWORDS):  # as in ansible-core
        kind = scope.manager.settings.transport
    return _as_trusted("ssh" if kind in (None, "smart") else str(kind))


MAGIC: dict[str, Getter] = {
    "ansible_check_mode": lambda scope: scope.manager.options.check,
    "ansible_collection_name": _collection,
    "ansible_config_file": lambda scope: getattr(scope.manager.settings, "config_file", None),
    "ansible_dependent_role_names": _dependent_roles,
    "ansible_diff_mode": lambda scope: scope.manager.options.diff,
    "ansible_forks": lambda scope: scope.manager.options.forks,
    "ansible_inventory_sources": _inventory_sources,
    "ansible_limit": _limit,
    "ansible_parent_role_names": _parent_role_attribute("fqcn"),
    "ansible_parent_role_paths": _parent_role_attribute("path"),
    "ansible_play_batch": _play_hosts("ansible_play_batch"),
    "ansible_play_hosts": _play_hosts("ansible_play_hosts"),
    "ansible_play_hosts_all": _play_hosts("ansible_play_hosts_all"),
    "ansible_play_name": _play_name,
    "ansible_play_role_names": _play_roles,
    "ansible_playbook_python": lambda _: inputs.python(),
    "ansible_role_name": _role_attribute("fqcn"),
    "ansible_role_names": _all_roles,
    "ansible_run_tags": lambda scope: list(scope.manager.options.tags),
    "ansible_search_path": _search_path,
    "ansible_skip_tags": lambda scope: list(scope.manager.options.skip_tags),
    "ansible_verbosity": lambda scope: scope.manager.options.verbosity,
    "ansible_version": _version,
    "environment": _environment,
    "groups": lambda scope: scope.manager.groups,
    "hostvars": lambda scope: scope.manager.hostvars_of(scope.play),
    "play_hosts": _play_hosts("ansible_play_batch"),
    "playbook_dir": _playbook_dir,
    "role_name": _role_attribute("name"),
    "role_names": _play_roles,
    "role_path": _role_attribute("path"),
}
"""Read-only variables by name."""

HOST_MAGIC: dict[str, Getter] = {
    "inventory_hostname": lambda scope: scope.name,
    "inventory_hostname_short": lambda scope: short_hostname(scope.name or ""),
    "group_names": _group_names,
    "inventory_dir": _host_attribute("inventory_dir"),
    "inventory_file": _host_attribute("inventory_file"),
}
"""Host variables that the inventory provides; play and task variables can override them."""

_DEFAULTS: dict[str, Getter] = {
    "ansible_connection": _connection,
    "ansible_connection_user": lambda _: None,
    "ansible_host": _address,
    "ansible_module_compression": lambda scope: _as_trusted(scope.manager.settings.module_compression),
    "ansible_password": lambda scope: scope.manager.options.connection_password,
    "ansible_pipelining": _pipelining,
    "ansible_port": _port,
    "ansible_private_key_file": _key_file,
    "ansible_shell_executable": lambda scope: _as_trusted(scope.manager.settings.executable),
    "ansible_shell_type": lambda _: _as_trusted("sh"),
    "ansible_timeout": _timeout,
    "ansible_user": _user,
}
FALLBACKS = {name: _DEFAULTS[names[-1]] for name, names in ALIASES.items()}
"""Defaults of connection variables, or None. `hostvars` lacks them. Source: observed in ansible-core 2.22."""

_HIDDEN = {
    Stage.UNCONNECTED: set(FALLBACKS),
    Stage.KEYWORDS: {"ansible_shell_type"},
    Stage.ACTION: {"ansible_password", "ansible_connection_user", *(name for name in FALLBACKS if "_ssh_" in name)},
}


_MAGIC_NAMES = MAGIC.keys() | HOST_MAGIC.keys() | FALLBACKS.keys()


@lru_cache(NAME_CACHE_SIZE)
def may_be_injected(name: str) -> bool:
    """Whether the fact `name` may also be a variable (`inject_facts_as_vars`).

    This is false for magic variables, and for most that pyplay reads. Facts come from the host, so they must not be
    able to replace variables such as `ansible_connection`.
    """
    return name not in _MAGIC_NAMES and may_be_fact(name)
