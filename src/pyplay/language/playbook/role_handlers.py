"""Parse the handlers of roles, without parsing them again for uses that nothing can notify.

Each use of a role adds its handlers to the play, and a later handler hides an earlier one of the same name. If a
hundred roles import one role of shared handlers, a notification therefore reaches only those of the last import.
"""

from collections.abc import Generator, Iterator
from contextlib import contextmanager

from pyplay.language.playbook.model import Block, Play, Role
from pyplay.language.playbook.walk import tasks_of
from pyplay.language.playbook.workspace import is_template
lazy from pyplay.language.playbook.context import Context
lazy from pyplay.language.playbook.taskparse import TaskParser


class HandlerParser:
    """Fills `Role.handlers`."""

    def __init__(self, tasks: TaskParser) -> None:
        self._tasks = tasks
        self._files_with_fixed_names: set[str] = set()
        self._postponed: dict[Role, Context] | None = None

    def add(self, role: Role, context: Context) -> None:
        """Give `role` the handlers in `context.file`, now or at the end of `skipping_hidden`."""
        if self._postponed is not None and context.file in self._files_with_fixed_names:
            self._postponed[role] = context
        else:
            self._parse(role, context)

    @contextmanager
    def skipping_hidden(self, play: Play) -> Generator[None]:
        """Wrap the parsing of `play`. Only at its end is it known which use of each role is the last."""
        postponed = self._postponed = dict["Role", "Context"]()
        try:
            yield
        finally:
            self._postponed = None
        uses = (use for role in play.roles for use in with_dependencies(role) if use in postponed)
        for role in {(use.fqcn, postponed[use].file): use for use in uses}.values():
            self._parse(role, postponed[role])

    def _parse(self, role: Role, context: Context) -> None:
        workspace, imports, file = self._tasks.workspace, self._tasks.imports, context.file
        templated_before = imports.templated_count
        with workspace.recording_errors():
            block = Block(tasks=self._tasks.parse_list(workspace.read_role_file(file), context, file, None), role=role)
            role.handlers.append(block)
            has_fixed_names = all(task.name and not is_template(task.name) for task in tasks_of([block]))
            if has_fixed_names and imports.templated_count == templated_before:
                self._files_with_fixed_names.add(file)


def with_dependencies(role: Role) -> Iterator[Role]:
    """Yield all dependencies of `role` and then the role, in the order in which they run."""
    for dependency in role.dependencies:
        yield from with_dependencies(dependency)
    yield role
