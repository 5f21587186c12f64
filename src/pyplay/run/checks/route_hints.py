"""Quickly find the hosts that may have a connection or become method that needs ansible-core, or a zone.

The module `connections` then checks only those hosts in full. Every run does this scan, so it must be cheap. It only
looks for those names in variables that are already loaded, and in the raw text of `group_vars` and
`host_vars` files. False positives are harmless.
"""

# ruff: noqa: PTH123, PTH208  # these reads only give hints, so a plan need not record them

import os
import re
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from contextlib import suppress
from functools import cache, partial
from typing import Any

from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.source.paths import is_file
from pyplay.language.inventory.members import Host
from pyplay.language.inventory.patterns import select_names
from pyplay.language.playbook.model import Play
from pyplay.language.templating.syntax import has_template
from pyplay.scheduler.render import host_pattern
from pyplay.transport.connection.kinds import CORE_KINDS, CORE_METHODS, WINDOWS_COLLECTIONS
lazy from pyplay.base.source.shapes import Variables
lazy from pyplay.run.project import Project

_CONNECTION, _METHOD, _ZONE = "ansible_connection", "ansible_become_method", "pyplay_zone"
_FOR_CORE = CORE_KINDS + CORE_METHODS
_ASSIGNMENT = rf"(?:{_CONNECTION}|{_METHOD})\W+[\w.]*(?:{'|'.join(_FOR_CORE)})"


def suspected_hosts(project: Project, plays: Sequence[Play]) -> set[str]:
    """Return the hosts of `plays` for which such a connection or become method, or a zone, is mentioned anywhere.

    The `host_vars` files of hosts outside `plays` are not opened.
    """
    # `targets` is computed lazily, because most runs never need it.
    inventory, targets = project.inventory, cache(partial(_target_hosts, project, plays))
    if _is_mentioned_globally(project, plays):
        return targets()
    groups = [name for name, group in inventory.groups.items() if _mentions_such(group.vars)]
    groups += _names_with_mention(project, "group_vars", inventory.groups.keys)
    suspects = {host.name for host in inventory.hosts.entries() if type(host) is Host and _mentions_such(host.vars)}
    suspects.update(_names_with_mention(project, "host_vars", targets), *map(inventory.hosts_in, groups))
    return suspects and suspects & targets()


def _target_hosts(project: Project, plays: Sequence[Play]) -> set[str]:
    hosts: set[str] = set()
    for pattern in {host_pattern(play.hosts) for play in plays}:
        safe_pattern = "all" if has_template(pattern) else pattern
        with suppress(AuthorError):  # reported when the play starts
            hosts.update(select_names(project.inventory, safe_pattern, limit=project.options.limit))
    return hosts


def _is_mentioned_globally(project: Project, plays: Sequence[Play]) -> bool:
    options, settings, loader = project.options, project.settings, project.loader
    names: list[Any] = [options.connection, options.become_method, settings.transport, settings.become_method]
    variables: list[Mapping[str, Any]] = [project.extra_vars, *(play.vars for play in plays)]
    for task in loader.tasks.values():
        if task.resolved_action.startswith(WINDOWS_COLLECTIONS):
            return True
        names += task.connection, task.become_method
        variables += task.vars, *task.block_vars
    for role in loader.roles.values():
        variables += role.vars, role.defaults
    return any(_is_such(name) for name in names if name) or any(map(_mentions_such, filter(None, variables)))


def _is_such(name: object) -> bool:
    return isinstance(name, str) and name.endswith(_FOR_CORE)


def _mentions_such(variables: Variables) -> bool:
    return _ZONE in variables or _is_such(variables.get(_CONNECTION)) or _is_such(variables.get(_METHOD))


def _names_with_mention(project: Project, folder: str, names: Callable[[], Collection[str]]) -> Iterator[str]:
    """Yield the hosts or groups in `names()` whose files in `folder` mention such a connection or method."""
    for directory in {*project.directories, *(files.basedir for files in project.inventory.vars_files)}:
        try:
            entries = set(os.listdir(f"{directory}/{folder}"))
        except OSError:
            continue
        for suffix in ("", *project.settings.yaml_valid_extensions):
            for name in names():
                if name + suffix in entries and _file_mentions_such(f"{directory}/{folder}/{name}{suffix}"):
                    yield name


def _file_mentions_such(path: str) -> bool:
    if not is_file(path):
        return any(_file_mentions_such(f"{top}/{file}") for top, _, files in os.walk(path) for file in files)
    text = ""
    with suppress(OSError), open(path, "rb", buffering=0) as file:
        text = file.read().decode("latin-1")
    return _ZONE in text or ((_CONNECTION in text or _METHOD in text) and re.search(_ASSIGNMENT, text) is not None)
