"""Name playbooks as the status and the files of pending handlers do, also where only the ledger's stack is known."""

import os
from collections.abc import Iterator, Sequence
from contextlib import suppress
from pathlib import Path

from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.source.project_roots import project_name
from pyplay.history.origin import playbook_identity
lazy from pyplay.history.rows import Playbook
lazy from pyplay.ledger.location import root_of
lazy from pyplay.ledger.moves import Move, moves_of
lazy from pyplay.run.project import Project


def playbook_name(project: Project, path: str) -> Playbook:
    """Return the name of the playbook at `path`. With `--stack`, one playbook serves several deployments."""
    identity, stack = playbook_identity(path), project.request.stack
    if identity in project.present_names:
        identity, stack = project.present_names[identity], None
    if project.restored and project.restored[0] and identity[0]:
        identity = project.restored[0], identity[1]
    return ("", stack) if stack and stack != identity[1] else identity


def playbooks_of_stack(project: Project, stack: str, owners: Sequence[str] = ()) -> list[Playbook]:
    """Return the names of the playbooks of `stack`. Raises LedgerError.

    `owners` are the projects that have applied it. A command that reads the whole ledger may run outside them.
    """
    root = root_of(project.settings, project.request)
    is_ours = not owners or project_name(root) in owners
    if stack == project.settings.stack:  # all playbooks of the project share it
        return [(project_name(root) if is_ours else owners[-1], "")]
    parts = stack.split("+")
    if not all(part.endswith((".yml", ".yaml")) or os.path.isfile(root / part) for part in parts):  # noqa: PTH113  # never raises
        return [("", stack)]
    return [playbook_identity(str(root / part)) if is_ours else _in_project(owners[-1], part) for part in parts]


def _in_project(name: str, path: str) -> Playbook:
    """Return the name of the playbook at `path` in a project, whose `name` is its directory or its git remote."""
    is_here = os.path.lexists(f"{name}/{path}") and project_name(Path(name)) == name  # a remote may be a directory, too
    return playbook_identity(f"{name}/{path}") if is_here else (name, path)


def playbooks_of_command(project: Project, stack: str) -> list[Playbook]:
    """Return the names of the playbooks that the command names, or else of those of its `stack`."""
    return [playbook_name(project, path) for path in project.request.playbooks] or playbooks_of_stack(project, stack)


def declared_moves(project: Project) -> Iterator[Move]:
    """Yield the `moved` entries of the loaded plays. Only a plan reports those that are invalid."""
    for play in project.loader.plays.values():
        if raw := play.moved or play.vars.get("pyplay_moved"):
            with suppress(AuthorError):
                yield from moves_of(raw, play.origin)


def renamed_playbooks(project: Project, move: Move) -> list[tuple[Playbook, Playbook]]:
    """Return the old and the new name of each playbook that `move` renames."""
    if move.kind != "stack":
        return []
    try:
        old, new = (playbooks_of_stack(project, stack) for stack in (move.old, move.new))
    except AuthorError:
        return []
    added = [name for name in new if name not in old and name[1]]
    gone = [name for name in old if name not in new]
    return [(name, added[min(position, len(added) - 1)]) for position, name in enumerate(gone) if added]
