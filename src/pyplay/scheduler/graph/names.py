"""Resolve the references in `depends_on` and `replace_triggered_by` to tasks.

A reference is a task's name, id or address, the name of a block, or `role:NAME`. An *address* identifies a task by the
path of plays, roles and includes that leads to it (see `language/playbook/addresses.py`).
"""

from collections import defaultdict
from collections.abc import Iterable, Iterator
from itertools import takewhile

from pyplay.base.diagnostics.errors import PlaybookError
from pyplay.base.diagnostics.suggest import did_you_mean
from pyplay.base.source.text import origin_of
from pyplay.language.playbook.addresses import Address
from pyplay.language.playbook.model import Block, Task, TaskKind
from pyplay.language.playbook.walk import tasks_of
from pyplay.scheduler.graph.links import makes_link
from pyplay.scheduler.graph.units import Unit, members_of

_ROLE = "role:"
_HELP = "write the name or id of a task or block of this play, or role:NAME; for an included task, name the include"


class TaskNames:
    """The tasks of one play, indexed by all their names. Names are not rendered."""

    def __init__(self, items: Iterable[Unit]) -> None:
        self._tasks: defaultdict[str, dict[Task, None]] = defaultdict(dict)
        self._positions: dict[Task, tuple[int, ...]] = {}
        self.link_tasks: list[Task] = []  # the tasks that may create symbolic or hard links
        self.add(items)

    def add(self, items: Iterable[Unit], include: Task | None = None) -> None:
        """Index the tasks in `items`. `include` is the dynamic include that loaded them, if any."""
        include_position = () if include is None else self._positions.get(include, ())
        for member in members_of(items):
            if isinstance(member, Block):
                if member.name:
                    self._tasks[str(member.name)].update(dict.fromkeys(tasks_of([member])))
            elif not member.implicit and member not in self._positions:
                self._positions[member] = (*include_position, len(self._positions))
                self.link_tasks += [member] * makes_link(member)
                for name in names_of(member):
                    self._tasks[name][member] = None

    def __iter__(self) -> Iterator[str]:
        return iter(self._tasks)

    def find(self, name: str) -> list[Task]:
        """Return all tasks that `name` may mean."""
        return list(self._tasks.get(name, ()))

    def is_before(self, task: Task, other: Task) -> bool:
        """Whether `task` is written before `other`."""
        return self.position(task) < self.position(other)

    def position(self, task: Task) -> tuple[int, ...]:
        """Return a key that sorts tasks in playbook order. Included tasks come right after their include."""
        return self._positions.get(task, ())

    def resolve(self, reference: object, referrer: Task, keyword: str = "depends_on") -> list[Task]:
        """Return the tasks that `reference` refers to. `referrer` is the task in which the reference appears.

        If several tasks have the name, prefer those in the same file or role invocation as `referrer`. Among these,
        prefer the ones that come before `referrer`. Raises PlaybookError if no task has the name.
        """
        name = str(reference)
        if name not in self._tasks:
            raise PlaybookError.of(
                "unknown-task", f"{keyword} refers to '{name}', which is not in this play",
                origin_of(reference) or referrer.origin, length=len(name),
                help=did_you_mean(name, self._tasks) or _HELP,
            )  # fmt: skip
        tasks = [task for task in self._tasks[name] if task is not referrer] or list(self._tasks[name])
        if len(tasks) > 1 and not name.startswith(_ROLE):
            nearest = max(_common_steps(task, referrer) for task in tasks)
            tasks = [task for task in tasks if _common_steps(task, referrer) == nearest]
        return [task for task in tasks if self.is_before(task, referrer)] or tasks


def names_of(task: Task) -> Iterator[str]:
    """Yield every name that refers to `task`."""
    yield task.address
    if task.name:
        yield from (str(task.name), str(task.label))
    if own_id := task.own_id or task.vars.get("pyplay_id"):
        yield from (str(own_id), f"id:{own_id}")
    for role in (task.role, *task.role.parents) if task.role else ():
        yield from (_ROLE + role.name, _ROLE + role.fqcn)
    if task.kind is TaskKind.INCLUDE_ROLE:
        yield f"{_ROLE}{task.args.get('name')}"


def _common_steps(task: Task, other: Task) -> int:
    """Return how many leading parts the addresses of two tasks share. A higher number means that they are closer."""
    equal = map(str.__eq__, Address(task.address).steps[:-1], Address(other.address).steps[:-1], strict=False)
    return sum(takewhile(bool, equal))
