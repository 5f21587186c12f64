"""Finds the hosts that may have a refused connection or become method. Every run does this, so it parses no files."""

# ruff: noqa: PTH123, PTH208  # only hints, which a plan need not record

from __future__ import annotations

import os
from contextlib import suppress
from functools import cache, partial
from typing import TYPE_CHECKING, Any

from pyplay.connection.kinds import REFUSED_KINDS, REFUSED_METHODS
from pyplay.diagnostics.errors import AuthorError
from pyplay.engine.render import flattened
from pyplay.inventory.members import Host
from pyplay.inventory.patterns import select_names
from pyplay.source.paths import is_file
from pyplay.startup.patterns import late_pattern
from pyplay.templating.syntax import has_template

if TYPE_CHECKING:
    from collections.abc import Callable, Collection, Iterator, Mapping, Sequence

    from pyplay.cli.running.session import Session
    from pyplay.playbook.model import Play

_CONNECTION, _METHOD = "ansible_connection", "ansible_become_method"
_REFUSED = REFUSED_KINDS + REFUSED_METHODS
_ASSIGNMENT = late_pattern(rf"(?:{_CONNECTION}|{_METHOD})\W+[\w.]*(?:{'|'.join(_REFUSED)})")


def suspected_hosts(session: Session, plays: Sequence[Play]) -> set[str]:
    """Return the hosts of `plays` for which such a name is written anywhere. No other host's files are opened."""
    inventory, targets = session.inventory, cache(partial(_targets, session, plays))  # most runs need no selection
    if _named_for_all(session, plays):
        return targets()
    groups = [name for name, group in inventory.groups.items() if _named_in(group.vars)]
    groups += _named_in_files(session, "group_vars", inventory.groups.keys)
    suspects = {host.name for host in inventory.hosts.entries() if type(host) is Host and _named_in(host.vars)}
    suspects.update(_named_in_files(session, "host_vars", targets), *map(inventory.hosts_in, groups))
    return suspects and suspects & targets()


def _targets(session: Session, plays: Sequence[Play]) -> set[str]:
    hosts: set[str] = set()
    for pattern in {",".join(map(str, flattened(play.hosts))) for play in plays}:
        widest = "all" if has_template(pattern) else pattern
        with suppress(AuthorError):  # reported when the play starts
            hosts.update(select_names(session.inventory, widest, limit=session.options.limit))
    return hosts


def _named_for_all(session: Session, plays: Sequence[Play]) -> bool:
    options, settings, loader = session.options, session.settings, session.loader
    names: list[Any] = [options.connection, options.become_method, settings.transport, settings.become_method]
    variables: list[Mapping[str, Any]] = [session.extra_vars, *(play.vars for play in plays)]
    for task in loader.tasks.values():
        names += task.connection, task.become_method
        variables += task.vars, *task.block_vars
    for role in loader.roles.values():
        variables += role.vars, role.defaults
    return any(_looks_refused(name) for name in names if name) or any(map(_named_in, filter(None, variables)))


def _looks_refused(name: object) -> bool:
    return isinstance(name, str) and name.endswith(_REFUSED)


def _named_in(variables: Mapping[str, Any]) -> bool:
    return _looks_refused(variables.get(_CONNECTION)) or _looks_refused(variables.get(_METHOD))


def _named_in_files(session: Session, folder: str, owners: Callable[[], Collection[str]]) -> Iterator[str]:
    """Yield the hosts or groups among `owners()` whose files in `folder` have such a name."""
    for home in {*session.directories, *(files.basedir for files in session.inventory.vars_files)}:
        try:
            entries = set(os.listdir(f"{home}/{folder}"))
        except OSError:
            continue
        for suffix in ("", *session.settings.yaml_valid_extensions):
            for owner in owners():
                if owner + suffix in entries and _named_at(f"{home}/{folder}/{owner}{suffix}"):
                    yield owner


def _named_at(path: str) -> bool:
    if not is_file(path):
        return any(_named_at(f"{top}/{file}") for top, _, files in os.walk(path) for file in files)
    text = ""
    with suppress(OSError), open(path, "rb", buffering=0) as file:
        text = file.read().decode("latin-1")
    return (_CONNECTION in text or _METHOD in text) and _ASSIGNMENT.search(text) is not None
