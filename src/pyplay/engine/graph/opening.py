"""Expand a play's includes before it runs, if their names are known."""

from __future__ import annotations

from contextlib import suppress
from itertools import product
from typing import TYPE_CHECKING, Any

from pyplay.diagnostics.errors import PlaybookError
from pyplay.graph.names import TaskNames
from pyplay.graph.preview import UNKNOWN, texts_on_any_host
from pyplay.graph.profiles import names_set_by
from pyplay.graph.units import Unit, is_include, rewritten, tasks_of
from pyplay.playbook.arguments import RAW
from pyplay.playbook.compile import compile_play
from pyplay.playbook.model import Block, Play, Task, TaskKind

if TYPE_CHECKING:
    from pyplay.engine.context import Loader
    from pyplay.engine.graph.survey import PlaySurvey

_ROLE_FILES = ("tasks_from", "vars_from", "defaults_from", "handlers_from")


class OpenedPlay:
    """A play with its includes opened by `loader`, which must not be the run's loader.

    Attributes:
        items: Its units; each include is followed by the tasks that it may load.
        brought: The blocks of each include.
        closed: The includes whose tasks are known only at run time.
    """

    def __init__(self, survey: PlaySurvey, play: Play, loader: Loader) -> None:
        self._loader, self._profiles = loader, survey.profiles(play)
        blocks = compile_play(play)
        self.names = TaskNames(blocks)
        self.brought: dict[Task, list[Block]] = {}
        self.closed: list[Task] = []
        self.items = rewritten(blocks, self._opened)

    def with_included(self, task: Task) -> list[Task]:
        """Return `task` and everything that it includes, at any depth."""
        return [task, *(each for inner in tasks_of(self.brought.get(task, ())) for each in self.with_included(inner))]

    def _opened(self, task: Task, *around: Task) -> list[Unit]:
        self._profiles.changing.update(names_set_by(task))
        if not is_include(task):
            return [task]
        blocks = None if any(task.origin == outer.origin for outer in around) else self._load(task)
        if blocks is None:
            self.closed.append(task)
            return [task]
        self.names.add(blocks, task)
        self.brought[task] = blocks
        return [task, *rewritten(blocks, lambda inner: self._opened(inner, task, *around))]

    def _load(self, task: Task) -> list[Block] | None:
        profiles = self._profiles
        options = [name for name in ("name", RAW, *_ROLE_FILES) if name in task.args]
        choices = [texts_on_any_host(profiles.variables, profiles.changing, task.args[name], task) for name in options]
        if options and not any(UNKNOWN in text for texts in choices for text in texts):
            with suppress(PlaybookError):  # the run reports the error if it gets there
                calls = [dict(zip(options, texts, strict=True)) for texts in product(*choices)]
                return [block for call in calls for block in self._blocks(task, call)]
        return None

    def _blocks(self, task: Task, call: dict[str, Any]) -> list[Block]:
        name = call.pop("name", "") or call.pop(RAW, "")
        if task.kind is TaskKind.INCLUDE_ROLE:
            return self._loader.load_role(name, task, **call)[1]
        return self._loader.load_tasks(name, task)
