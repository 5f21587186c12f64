"""The tasks that a play may run, including those behind `include_tasks` and `include_role`, found without a host."""

from __future__ import annotations

import re
from abc import ABC, abstractmethod
from glob import escape, glob
from typing import TYPE_CHECKING, Any

from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.source.booleans import read_boolean
from pyplay.base.source.shapes import is_list, is_map
from pyplay.base.source.text import Trusted, origin_of
from pyplay.language.playbook.compile import compile_handlers, compile_play, role_handlers
from pyplay.language.playbook.model import TaskKind
from pyplay.language.playbook.walk import Position, Visitor
from pyplay.language.templating.syntax import has_template
from pyplay.scheduler.graph.units import is_include
from pyplay.scheduler.includes import ROLE_OPTIONS

if TYPE_CHECKING:
    from collections.abc import Iterable, Iterator

    from pyplay.language.playbook.loader import PlaybookLoader
    from pyplay.language.playbook.model import Play, Task

_TEMPLATE = re.compile(r"\{\{.*?\}\}", re.DOTALL)
_LITERAL = re.compile(r"[^/*]*\w[^/*]*")


class Reachable(Visitor, ABC):
    """A walk that follows includes. A subclass says what it knows about conditions and templates."""

    def __init__(self, loader: PlaybookLoader) -> None:
        self._loader = loader
        self._open: list[Task] = []  # the includes around the current task

    def runs(self, task: Task) -> bool | None:
        """Whether the conditions of `task` hold, or None if only a run can tell."""
        return None if task.when else True

    def text(self, template: str, task: Task) -> str | None:
        """Return `template` as `task` renders it, or None if only a run can."""
        del template, task
        return None

    @abstractmethod
    def stopped(self, include: Task, error: AuthorError | None, *, certain: bool) -> None:
        """Note an include whose tasks cannot be read (`error`), or whose target only a run can name."""

    def walk_play(self, play: Play) -> Iterator[tuple[Task, Position]]:
        """Yield the tasks that `play` may run, and then its handlers."""
        self._open.clear()  # the caller may have left the previous play early
        yield from self.walk(compile_play(play))
        yield from self.walk(compile_handlers(play), Position(certain=False))

    def visit(self, task: Task, position: Position) -> Iterator[tuple[Task, Position]]:
        """Yield `task`, unless it is known to be skipped, and then the tasks that it includes."""
        runs = False if task.implicit else self.runs(task)
        if runs is False:
            return
        position = position._replace(certain=position.certain and runs is True and task.loop is None)
        yield task, position
        if is_include(task) and all(task.origin != outer.origin for outer in self._open):
            self._open.append(task)
            expand = self._role if task.kind is TaskKind.INCLUDE_ROLE else self._files
            yield from expand(task, position)
            self._open.pop()

    def _files(self, task: Task, position: Position) -> Iterator[tuple[Task, Position]]:
        raw = task.args.get("_raw_params") or task.args.get("file")
        name = self._known(raw, task)
        folders = [path.removesuffix("/x") for path in self._loader.searched_tasks("x", task)]
        names = [str(name)] if name is not None else self._candidates(str(raw), task, folders)
        if not names:
            self.stopped(task, None, certain=position.certain)
        position = position._replace(certain=position.certain and name is not None)
        for path in names:
            try:
                blocks = self._loader.load_tasks(path, task)
            except AuthorError as error:
                self.stopped(task, error, certain=position.certain)
            else:
                yield from self.walk(blocks, position)

    def _candidates(self, template: str, task: Task, folders: list[str]) -> list[str]:
        """Return the files of tasks that `template` may name, given those of its expressions that are known."""
        name = _TEMPLATE.sub(lambda match: self.text(Trusted(match[0], task.origin), task) or match[0], template)
        return list(filter(self._holds_tasks, files_like(name, folders)))

    def _holds_tasks(self, path: str) -> bool:
        """Whether a file that a templated name matches is a list of tasks, rather than a playbook or variables."""
        try:
            content = self._loader.read_file(path)
        except AuthorError:
            return False
        return is_list(content) and all(
            is_map(item) and not {"hosts", "import_playbook"} & item.keys() for item in content
        )

    def _role(self, task: Task, position: Position) -> Iterator[tuple[Task, Position]]:
        written = {"name": task.args.get("name") or task.args.get("role")}
        written |= {key: task.args[key] for key in ROLE_OPTIONS if key in task.args}
        options: dict[str, Any] = {key: self._known(raw, task) for key, raw in written.items()}
        if None in options.values():
            self.stopped(task, None, certain=position.certain)
            return
        try:
            role, blocks = self._loader.load_role(str(options.pop("name")), task, **options)
        except AuthorError as error:
            self.stopped(task, error, certain=position.certain)
            return
        if read_boolean(options.get("public")):
            self._loader.plays[task.play_id].roles.append(role)
        yield from self.walk(blocks, position)
        yield from self.walk(role_handlers(role), position._replace(certain=False))

    def _known(self, raw: Any, task: Task) -> Any:
        if not (isinstance(raw, str) and has_template(raw)):
            return raw
        text = self.text(raw, task)
        return None if text is None else Trusted(text, origin_of(raw))


def files_like(name: str, folders: Iterable[str]) -> list[str]:
    """Return the files that the template `name` may stand for, from the first of `folders` that has any.

    `setup-{{ family }}.yml` finds every `setup-*.yml`. A name that is nothing but templates finds none.
    """
    pattern = "*".join(map(escape, _TEMPLATE.split(name)))
    if has_template(pattern) or pattern.startswith("*/") or not _LITERAL.search(pattern):
        return []
    matches = (glob(pattern if pattern.startswith("/") else f"{escape(folder)}/{pattern}") for folder in folders)  # noqa: PTH207  # str paths
    return sorted(next(filter(None, matches), list[str]()))
