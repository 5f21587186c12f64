"""Find the files of tasks and the roles that an application's playbook uses, without running any of its code.

A playset's controller serves many applications. So it imports none of their plugins, and renders none of their
templates, which could call a lookup.
"""

# ruff: noqa: ARG002  # the parameters of a protocol

from __future__ import annotations

from contextlib import suppress
from pathlib import Path
from typing import TYPE_CHECKING, Any

from pyplay.base.config.settings import Settings
from pyplay.base.diagnostics.errors import AuthorError
from pyplay.language.collections.finder import Collections
from pyplay.language.playbook.loader import PlaybookLoader
from pyplay.run.reachable import Reachable

if TYPE_CHECKING:
    from collections.abc import Iterable, Sequence

    from pyplay.base.diagnostics.model import Diagnostic, Origin
    from pyplay.language.playbook.model import Play, Task
    from pyplay.playset.search_paths import SearchPaths


def playbook_files(playbook: Path, paths: SearchPaths) -> tuple[list[Path], list[Path]]:
    """Return the files with the plays and tasks of `playbook`, and the directories of its roles.

    What cannot be loaded is left out; the run reports it.
    """
    settings = Settings(
        roles_path=tuple(paths.roles), collections_path=tuple(paths.collections), collections_scan_sys_path=False
    )
    services = _WithoutPlugins(Collections.of(settings))
    loader = PlaybookLoader(settings, services)
    with suppress(AuthorError):
        loader.load_playbook(str(playbook))
    plays = list(loader.plays.values())
    origins = [play.origin for play in plays]
    walk = _EachTaskOnce(loader)
    for play in plays:
        if play.flush_points:  # it was parsed to its end
            origins += [task.origin for task, _ in walk.walk_play(play)]
    files = dict.fromkeys([playbook, *(Path(origin.path) for origin in origins)])
    return list(files), list(map(Path, services.roles))


class _EachTaskOnce(Reachable):
    """Skips a task that it has met before. Files that may include each other would otherwise come in every order."""

    def __init__(self, loader: PlaybookLoader) -> None:
        super().__init__(loader)
        self._met: set[Origin] = set()

    def runs(self, task: Task) -> bool:
        is_new = task.origin not in self._met
        self._met.add(task.origin)
        return is_new


class _WithoutPlugins:
    """`LoaderServices` that take every module and lookup on trust, and leave templates as they are."""

    def __init__(self, collections: Collections) -> None:
        self.collections = collections
        self.roles: dict[str, None] = {}

    def add_role(self, directory: str) -> None:
        self.roles[directory] = None

    def add_playbook(self, directory: str) -> None:
        pass

    def warn(self, warning: Diagnostic) -> None:
        pass

    def render(self, value: Any, play: Play, task: Task | None) -> Any:
        return value

    def find_module(self, name: str, task: Task) -> bool:
        return True

    def route_module(
        self, name: str, collections: Sequence[str], roles: Sequence[str]
    ) -> tuple[str, Sequence[Diagnostic]]:
        return name, ()

    def is_overridden(self, name: str) -> bool:
        return False

    def runs_once(self, task: Task) -> bool:
        return False

    def check_group(self, name: str) -> None:
        pass

    def find_lookup(self, name: str) -> bool:
        return True

    def known_modules(self) -> Iterable[str]:
        return ()

    def known_lookups(self) -> Iterable[str]:
        return ()
