"""Plugins of kinds that pyplay does not run: where a run would use one, that is a warning."""

from __future__ import annotations

import os
from typing import TYPE_CHECKING, Any

from pyplay.diagnostics.model import Diagnostic, Origin, Severity
from pyplay.source import outside

if TYPE_CHECKING:
    from collections.abc import Iterable, Iterator

    from pyplay.playbook.model import Play, Task

ALWAYS = ("vars", "callback")
"""Kinds that ansible-core runs without being asked, where it finds them beside a playbook or in a role."""

ASKED = ("action", "connection", "become", "strategy")
"""Kinds that tasks or plays name."""

_MENDS = {
    "vars": "keep the variables in group_vars and host_vars, or let an inventory script give them",
    "callback": "one of pyplay's reporters may do (docs/output.md), or read the output of the reporter jsonl",
    "action": "write it as a module in library/, which runs on the host",
    "connection": "reach the host by ssh or another of pyplay's connections (docs/connections.md)",
    "become": "use sudo, su, doas or another of pyplay's ways to become somebody (docs/connections.md)",
    "strategy": "use linear, free or host_pinned",
}


def unused_plugins(
    directories: Iterable[str], plays: Iterable[Play], tasks: Iterable[Task], vars_folders: Iterable[str] = ()
) -> Iterator[Diagnostic]:
    """Warn of the plugins in `directories` (of playbooks and roles) that these plays would use, one for each file.

    `vars_folders` are the directories that the setting `vars_plugins` names.
    """
    folders = [(kind, f"{directory}/{kind}_plugins") for directory in directories for kind in (*ALWAYS, *ASKED)]
    plugins = list(_files([*folders, *(("vars", folder) for folder in vars_folders)]))
    if not plugins:
        return
    named = _named(plays, tasks)
    for kind, path in plugins:
        name = os.path.splitext(os.path.basename(path))[0]  # noqa: PTH119, PTH122  # plain text
        if kind in ALWAYS or name in named[kind]:
            message = f"the {kind} plugin '{name}' is not run: pyplay runs no {kind} plugins of others"
            yield Diagnostic("unused-plugin", message, Origin(path), help=_MENDS[kind], severity=Severity.WARNING)


def _files(folders: Iterable[tuple[str, str]]) -> Iterator[tuple[str, str]]:
    for kind, folder in folders:
        if outside.is_dir(folder):
            for name in sorted(outside.listdir(folder)):
                if name.endswith(".py") and not name.startswith("_"):
                    yield kind, f"{folder}/{name}"


def _named(plays: Iterable[Play], tasks: Iterable[Task]) -> dict[str, set[str]]:
    """Return, by kind, the short names that plays and tasks give."""
    named: dict[str, set[str]] = {kind: set() for kind in ASKED}

    def take(kind: str, value: Any) -> None:
        if isinstance(value, str):
            named[kind].add(value.rpartition(".")[2])

    for play in plays:
        take("strategy", play.strategy)
    for task in tasks:
        take("action", task.action)
        take("connection", task.connection)
        take("become", task.become_method)
    return named
