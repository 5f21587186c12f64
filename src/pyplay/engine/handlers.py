"""Find the handlers that a task's `notify` refers to, by handler name or `listen` topic."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from pyplay.diagnostics.errors import AuthorError
from pyplay.diagnostics.model import Diagnostic, Severity
from pyplay.diagnostics.suggest import nearest
from pyplay.engine.freeze import hashable_key
from pyplay.engine.render import flattened
from pyplay.engine.selection import walk
from pyplay.playbook.model import Block
from pyplay.source.text import origin_of

if TYPE_CHECKING:
    from collections.abc import Callable, Hashable, Iterable

    from pyplay.diagnostics.model import Origin
    from pyplay.playbook.model import Task


class UnknownHandlerError(AuthorError):
    """A task notified a name that is neither the name of a handler nor a `listen` topic."""


class Handlers:
    """The handlers of one play, in the order in which a flush runs them.

    A notification matches a handler's name or one of its `listen` topics. For a role's handlers, it may also have the
    form `role : name`, with the role's short or full name.

    If several handlers have the same name, Ansible's rules apply. Within one block, the first handler wins. Across
    blocks, the block that was loaded last wins, so a play's handlers override those of its roles.

    `render` renders handler names; topics are not rendered. `warn` is called at the first lookup, once for each handler
    whose name cannot be rendered.
    """

    def __init__(
        self,
        blocks: Iterable[Block],
        render: Callable[[Any, Task], Any],
        warn: Callable[[Diagnostic], None] | None = None,
    ) -> None:
        self.block = Block(tasks=[])
        self._render, self._warn = render, warn
        self._unusable: list[Diagnostic] = []
        self._first_copies: dict[Hashable, Task] = {}
        self._newest: dict[int, Task] = {}
        self._names: dict[str, Task] = {}
        self._topics: dict[str, dict[Origin, Task]] = {}  # if a handler is loaded again, the last copy wins
        self._by_notification: dict[str, tuple[Task, ...]] = {}
        for block in blocks:
            self.add(block)

    def add(self, block: Block) -> None:
        """Append a block of handlers. The handlers of a role that is included later therefore run later.

        If a role is used again, its handlers are loaded again. The first copy keeps its place and receives the
        notifications. The newest copy is the one that runs (see `newest`), because it has the newest variables.
        """
        tasks = [self._first_copy(task) for task in walk([block])]
        present = set(map(id, self.block.tasks))
        self.block.tasks.extend(task for task in tasks if id(task) not in present)
        self._by_notification.clear()
        named: dict[str, Task] = {}
        for task in tasks:
            for name in self._names_of(task):
                named.setdefault(name, task)
            for topic in flattened(task.listen):
                for name in _qualified_names(str(topic), task):
                    self._topics.setdefault(name, {})[task.origin] = task
        self._names.update(named)

    def _first_copy(self, task: Task) -> Task:
        """Register `task` as the newest copy of its handler, and return the copy that was loaded first."""
        first = self._first_copies.setdefault(_key(task), task)
        if first is not task:
            self._newest[first.id] = task
        return first

    def newest(self, task: Task) -> Task:
        """Return the most recently loaded copy of the handler `task`.

        That is `task` itself if it was loaded only once.
        """
        return self._newest.get(task.id, task)

    def _names_of(self, task: Task) -> list[str]:
        rendered = self._render_name(task.name, task) if task.name is not None else None
        if not isinstance(rendered, str):
            return []
        return _qualified_names(rendered, task)

    def _render_name(self, raw: Any, task: Task) -> Any:
        try:
            return self._render(raw, task)
        except AuthorError as error:  # a name that cannot be rendered cannot be notified
            if not task.listen:
                self._unusable.append(_unusable_warning(raw, error, origin_of(raw) or task.origin))
            return None

    def find(self, notification: str) -> tuple[Task, ...]:
        """Return the handler named `notification` and all handlers that listen to that topic. There may be none."""
        while self._unusable:
            diagnostic = self._unusable.pop(0)
            if self._warn is not None:
                self._warn(diagnostic)
        handlers = self._by_notification.get(notification)
        if handlers is None:
            named = self._names.get(notification)
            candidates = [named] if named is not None else []
            candidates += self._topics.get(notification, {}).values()
            handlers = self._by_notification[notification] = tuple(dict.fromkeys(candidates))
        return handlers

    def has_handler(self, notification: str) -> bool:
        """Whether `notification` matches at least one handler."""
        return notification in self._names or bool(self._topics.get(notification))

    def unknown_error(self, notification: str, origin: Origin | None) -> UnknownHandlerError:
        """Return the error for a notification that matches no handler."""
        names = list(dict.fromkeys([*self._names, *self._topics]))
        suggestion = nearest(notification, names)
        if suggestion:
            help_ = f"did you mean {suggestion!r}?"
        elif names:
            help_ = "handlers here: " + ", ".join(names[:20])
        else:
            help_ = "the play has no handlers"
        message = f"requested handler {notification!r} was not found: no handler has that name or listens to it"
        return UnknownHandlerError([Diagnostic("unknown-handler", message, origin, help=help_)])


def _unusable_warning(raw: Any, error: AuthorError, origin: Origin | None) -> Diagnostic:
    return Diagnostic(
        "unusable-handler",
        f"the handler '{raw}' cannot be notified, because its name cannot be rendered: {error}",
        origin,
        help="remove host variables from its name, or have it 'listen' to a topic",
        severity=Severity.WARNING,
    )


def _qualified_names(name: str, task: Task) -> list[str]:
    """Return the notifications that match `name`: the name itself, and `role : name` with both names of the role."""
    if task.role is None:
        return [name]
    return [name, f"{task.role.name} : {name}", f"{task.role.fqcn} : {name}"]


def _key(task: Task) -> Hashable:
    """Return a handler's identity: its origin and the variables of its static imports."""
    return task.origin, hashable_key(task.block_vars)
