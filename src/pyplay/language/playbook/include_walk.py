"""Go through tasks without running them, and follow their `include_tasks` and `include_role`.

`doctor`, `explain`, `--target`, a prune and a playset's warnings all use this walk. They differ in what they know of a
templated name, such as `setup-{{ family }}.yml`. A prune knows nothing, so for it the include stays unread. `--target`
knows the name on each host. `doctor` takes every file that matches `setup-*.yml`.
"""

from collections.abc import Iterable, Iterator
from itertools import product
from typing import Any

from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.source.text import Computed, origin_of
from pyplay.language.playbook.arguments import RAW
from pyplay.language.playbook.builtin import ROLE_LOAD_OPTIONS
from pyplay.language.playbook.model import Block, Role, Task, TaskKind
from pyplay.language.playbook.walk import Position, Visitor, tasks_of
from pyplay.language.playbook.workspace import is_template
lazy from pyplay.language.playbook.loader import PlaybookLoader

_NAME_OPTIONS = ("file", "name", "role", RAW)


class IncludeWalk(Visitor):
    """A walk that loads what each include names. A subclass says what it knows about conditions and templates.

    Attributes:
        included: The blocks that each include has loaded.
        unread: The includes that may load other tasks than those: a name is unknown, or a file has an error.
    """

    def __init__(self, loader: PlaybookLoader) -> None:
        self._loader = loader
        self._around: list[Task] = []  # the includes around the current task
        self.included: dict[Task, list[Block]] = {}
        self.unread: set[Task] = set()

    def runs(self, task: Task) -> bool | None:
        """Whether the conditions of `task` hold, or None if only a run can tell."""
        return None if task.when else True

    def texts(self, template: str, task: Task) -> list[str] | None:
        """Return every text that `template`, an option of `task`, can give. Return None if only a run can tell."""
        del template, task
        return None

    def guess_files(self, template: str, include: Task) -> list[str]:
        """Return the files that `template` may name, if `texts` cannot tell. By default, nothing is guessed."""
        del template, include
        return []

    def stopped(self, include: Task, error: AuthorError | None, *, certain: bool) -> None:
        """Called for an include whose tasks cannot be read (`error`), or whose target only a run can name."""

    def walk_role(
        self, role: Role, blocks: list[Block], include: Task, position: Position
    ) -> Iterable[tuple[Task, Position]]:
        """Return what the walk yields for `role`, which `include` has loaded as `blocks`."""
        del role, include
        return self.walk(blocks, position)

    def values(self, written: Any, task: Task) -> list[Any] | None:
        """Return the values that an option of `task` can have, given how it is `written`, or None if unknown."""
        if written is None:
            return None
        if not is_template(written):
            return [written]
        texts = self.texts(written, task)
        if texts is None:
            return None
        return [Computed(text, origin_of(written)) for text in texts]

    def with_included(self, task: Task) -> list[Task]:
        """Return `task`, followed by all that the walk has loaded for it, at any depth."""
        tasks = [task]
        for inner in tasks_of(self.included.get(task, ())):
            tasks += self.with_included(inner)
        return tasks

    def visit(self, task: Task, position: Position) -> Iterator[tuple[Task, Position]]:
        """Yield `task`, unless it is known to be skipped, and then the tasks that it includes."""
        runs = self.runs(task)
        if runs is False:
            return
        if runs is None or task.loop is not None:
            position = position._replace(certain=False)
        yield task, position
        if not self._leads_further(task):
            return
        self._around.append(task)
        try:
            if task.kind is TaskKind.INCLUDE_ROLE:
                yield from self._roles(task, position)
            else:
                yield from self._files(task, position)
        finally:  # the caller may leave the walk early
            self._around.pop()

    def _leads_further(self, task: Task) -> bool:
        """Whether `task` is an include that brings tasks which the walk has not come through."""
        if task.kind not in (TaskKind.INCLUDE_TASKS, TaskKind.INCLUDE_ROLE):
            return False
        if task.repeat is not None and task.body is None:  # a block's pause or further attempt
            return False
        includes_itself = any(task.origin == outer.origin for outer in self._around)
        return not includes_itself

    def _files(self, include: Task, position: Position) -> Iterator[tuple[Task, Position]]:
        written_name = _name_in(include)
        names = self.values(written_name, include)
        if names is None:
            self.unread.add(include)
            names = self.guess_files(str(written_name), include)
            if not names:
                self.stopped(include, None, certain=position.certain)
            position = position._replace(certain=False)
        self.included[include] = []
        for name in names:
            try:
                blocks = self._loader.load_tasks(str(name), include)
            except AuthorError as error:
                self.unread.add(include)
                self.stopped(include, error, certain=position.certain)
                continue
            self.included[include] += blocks
            yield from self.walk(blocks, position)

    def _roles(self, include: Task, position: Position) -> Iterator[tuple[Task, Position]]:
        calls = self._role_calls(include)
        if calls is None:
            self.unread.add(include)
            self.stopped(include, None, certain=position.certain)
            return
        self.included[include] = []
        for options in calls:
            name = str(options.pop("name"))
            try:
                role, blocks = self._loader.load_role(name, include, **options)
            except AuthorError as error:
                self.unread.add(include)
                self.stopped(include, error, certain=position.certain)
                continue
            self.included[include] += blocks
            yield from self.walk_role(role, blocks, include, position)

    def _role_calls(self, include: Task) -> list[dict[str, Any]] | None:
        """Return each combination of values that the options of `include` can have, or None if one is unknown."""
        written = {"name": _name_in(include)}
        written |= {option: include.args[option] for option in ROLE_LOAD_OPTIONS if option in include.args}
        choices: list[list[Any]] = []
        for written_value in written.values():
            values = self.values(written_value, include)
            if values is None:
                return None
            choices.append(values)
        return [dict(zip(written, combination, strict=True)) for combination in product(*choices)]


def _name_in(include: Task) -> Any:
    """Return the name of the file or role, as `include` has it written."""
    for option in _NAME_OPTIONS:
        if include.args.get(option):
            return include.args[option]
    return None
