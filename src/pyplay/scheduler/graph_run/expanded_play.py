"""Expand a play's dynamic includes without running the play, if their file or role names are already known.

`--target` and the audit of `pyplay graph` use this module, so that they can analyse the included tasks, too.
"""

from __future__ import annotations

from contextlib import suppress
from itertools import product
from typing import TYPE_CHECKING, Any

from pyplay.base.diagnostics.errors import PlaybookError
from pyplay.language.playbook.arguments import RAW
from pyplay.language.playbook.compile import compile_play
from pyplay.language.playbook.model import Block, Play, Task, TaskKind
from pyplay.language.playbook.uses import UNKNOWN
from pyplay.language.playbook.walk import tasks_of
from pyplay.scheduler.graph.names import TaskNames
from pyplay.scheduler.graph.preview import texts_on_any_host
from pyplay.scheduler.graph.profiles import names_set_by
from pyplay.scheduler.graph.units import Unit, is_include, rewrite_tasks

if TYPE_CHECKING:
    from pyplay.language.playbook.loader import PlaybookLoader
    from pyplay.scheduler.graph_run.analyses import PlayAnalyses

_ROLE_FILES = ("tasks_from", "vars_from", "defaults_from", "handlers_from")


class ExpandedPlay:
    """A play whose includes are expanded by `loader`, which must not be the loader that the run uses.

    Attributes:
        items: The play's tasks and blocks. Each include is followed by the tasks that it may load.
        included_blocks: The blocks that each expanded include loads.
        unexpanded: The includes that could not be expanded, because their tasks are known only at run time.
    """

    def __init__(self, analyses: PlayAnalyses, play: Play, loader: PlaybookLoader) -> None:
        self._loader, self._profiles = loader, analyses.profiles(play)
        blocks = compile_play(play)
        self.names = TaskNames(blocks)
        self.included_blocks: dict[Task, list[Block]] = {}
        self.unexpanded: list[Task] = []
        self.items = rewrite_tasks(blocks, self._expand)

    def with_included(self, task: Task) -> list[Task]:
        """Return `task` and everything that it includes, at any depth."""
        return [
            task,
            *(
                included
                for inner in tasks_of(self.included_blocks.get(task, ()))
                for included in self.with_included(inner)
            ),
        ]

    def _expand(self, task: Task, *outer_includes: Task) -> list[Unit]:
        """Return `task`, followed by the tasks that it includes. An include that includes itself is not expanded."""
        self._profiles.changing.update(names_set_by(task))
        if not is_include(task):
            return [task]
        blocks = None if any(task.origin == outer.origin for outer in outer_includes) else self._load(task)
        if blocks is None:
            self.unexpanded.append(task)
            return [task]
        self.names.add(blocks, task)
        self.included_blocks[task] = blocks
        return [task, *rewrite_tasks(blocks, lambda inner: self._expand(inner, task, *outer_includes))]

    def _load(self, task: Task) -> list[Block] | None:
        """Load every file or role that the include `task` may name on any host. Return None if one is unknown."""
        profiles = self._profiles
        options = [name for name in ("name", RAW, *_ROLE_FILES) if name in task.args]
        choices = [texts_on_any_host(profiles.variables, profiles.changing, task.args[name], task) for name in options]
        if options and not any(UNKNOWN in text for texts in choices for text in texts):
            with suppress(PlaybookError):  # the run reports the error if it gets there
                calls = [dict(zip(options, texts, strict=True)) for texts in product(*choices)]
                return [block for call in calls for block in self._load_blocks(task, call)]
        return None

    def _load_blocks(self, task: Task, call: dict[str, Any]) -> list[Block]:
        name = call.pop("name", "") or call.pop(RAW, "")
        if task.kind is TaskKind.INCLUDE_ROLE:
            return self._loader.load_role(name, task, **call)[1]
        return self._loader.load_tasks(name, task)
