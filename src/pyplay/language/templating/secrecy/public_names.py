"""The names of hosts, groups and tasks, which stay readable even if a secret is equal to one or is a part of one."""

import re
from collections.abc import Iterable, Mapping
from itertools import islice

from pyplay.base.source.vault import Secret
lazy from pyplay.language.playbook.model import Task

_TEMPLATE = re.compile(r"\{[{%#].*?[}%#]\}", re.DOTALL)


class PublicNames:
    """A set of names. Of a task's name, only the text outside its templates counts."""

    def __init__(self) -> None:
        self._names = set[str]()
        self._joined = ""  # all names, to rule out most texts with one search; made on demand
        self._tasks: Mapping[int, Task] = {}
        self._task_count = 0
        self._places: dict[str, set[tuple[int, int]]] = {}  # by text: its offset in a name, and that name's length

    def add(self, names: Iterable[str]) -> None:
        """Add `names`."""
        self._names.update(names)
        self._joined = ""
        self._places.clear()

    def add_tasks(self, tasks: Mapping[int, Task]) -> None:
        """Add the names of the present and future members of `tasks`."""
        self._tasks, self._task_count = tasks, 0

    def covers(self, text: str, start: int, end: int) -> bool:
        """Whether that span of `text` lies within one of the names."""
        if len(self._tasks) > self._task_count:
            new_tasks = list(islice(self._tasks.values(), self._task_count, None))
            self._task_count += len(new_tasks)
            labels = (task.label for task in new_tasks if not isinstance(task.name, Secret))
            self.add(piece for label in labels for piece in _TEMPLATE.split(label))
        part = text[start:end]
        self._joined = self._joined or "\0".join(self._names)
        if part not in self._joined:
            return False
        if part not in self._places:
            self._places[part] = {
                (found.start(), len(name))
                for name in self._names
                if part in name
                for found in re.finditer(re.escape(part), name)
            }
        return any(
            offset <= start and text[start - offset : start - offset + length] in self._names
            for offset, length in self._places[part]
        )
