"""Expand a play's dynamic includes without running the play, if their file or role names are already known.

`--target` and the audit of `pyplay graph` use this module, so that they can analyse the included tasks, too.
"""

from pyplay.language.playbook.compile import compile_play
from pyplay.language.playbook.include_walk import IncludeWalk
from pyplay.language.playbook.model import Block, Play, Task
from pyplay.language.playbook.uses import UNKNOWN
from pyplay.scheduler.graph.names import TaskNames
from pyplay.scheduler.graph.preview import texts_on_any_host
from pyplay.scheduler.graph.profiles import names_set_by
from pyplay.scheduler.graph.units import Unit, is_include, rewrite_tasks
lazy from pyplay.language.playbook.loader import PlaybookLoader
lazy from pyplay.scheduler.graph_run.analyses import PlayAnalyses


class ExpandedPlay(IncludeWalk):
    """A play whose includes are expanded by `loader`, which must not be the loader that the run uses.

    Attributes:
        items: The play's tasks and blocks. Each include is followed by the tasks that it may load.
        included_blocks: The blocks that each expanded include loads.
        unexpanded: The includes that could not be expanded, because their tasks are known only at run time.
    """

    def __init__(self, analyses: PlayAnalyses, play: Play, loader: PlaybookLoader) -> None:
        super().__init__(loader)
        self._profiles = analyses.profiles(play)
        blocks = compile_play(play)
        for task, _ in self.walk(blocks):
            # The name of a later include is unknown if it reads a variable that this task sets.
            self._profiles.changing.update(names_set_by(task))
        self.names = TaskNames(blocks)
        self.included_blocks: dict[Task, list[Block]] = {}
        self.unexpanded: list[Task] = []
        self.items = rewrite_tasks(blocks, self._expand)

    def texts(self, template: str, task: Task) -> list[str] | None:
        """Return what `template` gives on any host, or None if that is unknown on one."""
        texts = texts_on_any_host(self._profiles.variables, self._profiles.changing, template, task)
        if any(UNKNOWN in text for text in texts):
            return None
        return texts

    def _expand(self, task: Task) -> list[Unit]:
        """Return `task`, followed by the tasks that it includes."""
        if not is_include(task):
            return [task]
        if task in self.unread or task not in self.included:  # the latter if it includes itself
            self.unexpanded.append(task)
            return [task]
        blocks = self.included[task]
        self.names.add(blocks, task)
        self.included_blocks[task] = blocks
        return [task, *rewrite_tasks(blocks, self._expand)]
