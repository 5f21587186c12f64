"""Resolve notifications to handlers."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from pyplay.diagnostics.errors import AuthorError
from pyplay.diagnostics.model import Diagnostic, Severity
from pyplay.diagnostics.suggest import nearest
from pyplay.engine.freeze import frozen
from pyplay.engine.render import flattened
from pyplay.engine.selection import walk
from pyplay.playbook.model import Block
from pyplay.source.text import origin_of

if TYPE_CHECKING:
    from collections.abc import Callable, Hashable, Iterable

    from pyplay.diagnostics.model import Origin
    from pyplay.playbook.model import Task


class UnknownHandlerError(AuthorError):
    """A task notified a name that no handler has and none listens to."""


class Handlers:
    """The handlers of one play, in the order in which a flush runs them, and their names.

    `render` renders handler names; topics are not rendered. `warn` receives problems with handlers at the first lookup.
    A handler matches its name and its `listen` topics, each also as `role : name` with the role's short or full name.
    As in Ansible, the last loaded handler of a name wins (the play's over its roles'), but within one block the first
    wins.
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
        self._known: dict[Hashable, Task] = {}
        self._newest: dict[int, Task] = {}
        self._names: dict[str, Task] = {}
        self._topics: dict[str, dict[Origin, Task]] = {}  # if a handler is loaded again, the last copy wins
        self._by_notification: dict[str, tuple[Task, ...]] = {}
        for block in blocks:
            self.add(block)

    def add(self, block: Block) -> None:
        """Append a block of handlers, so that the handlers of roles included later run last.

        Using a role again reloads its handlers: they keep their identity but get the newest variables.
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
                for name in qualified(str(topic), task):
                    self._topics.setdefault(name, {})[task.origin] = task
        self._names.update(named)

    def _first_copy(self, task: Task) -> Task:
        """Register `task` as the newest copy of its handler, and return the first copy, which is its identity."""
        first = self._known.setdefault(_key(task), task)
        if first is not task:
            self._newest[first.id] = task
        return first

    def newest(self, task: Task) -> Task:
        """Return the most recently loaded copy of the handler `task`, or `task` itself."""
        return self._newest.get(task.id, task)

    def _names_of(self, task: Task) -> list[str]:
        rendered = self._rendered(task.name, task) if task.name is not None else None
        if not isinstance(rendered, str):
            return []
        return qualified(rendered, task)

    def _rendered(self, raw: Any, task: Task) -> Any:
        try:
            return self._render(raw, task)
        except AuthorError as error:  # a name that cannot be rendered cannot be notified
            if not task.listen:
                self._unusable.append(_unusable(raw, error, origin_of(raw) or task.origin))
            return None

    def find(self, notification: str) -> tuple[Task, ...]:
        """Return the handler named `notification` and all that listen to it. The result may be empty."""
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

    def knows(self, notification: str) -> bool:
        """Whether `find` would find something."""
        return notification in self._names or bool(self._topics.get(notification))

    def unknown(self, notification: str, origin: Origin | None) -> UnknownHandlerError:
        """Return the error for a notification that matches no handler."""
        known = list(dict.fromkeys([*self._names, *self._topics]))
        close = nearest(notification, known)
        if close:
            help_ = f"did you mean {close!r}?"
        elif known:
            help_ = "handlers here: " + ", ".join(known[:20])
        else:
            help_ = "the play has no handlers"
        message = f"requested handler {notification!r} was not found: no handler has that name or listens to it"
        return UnknownHandlerError([Diagnostic("unknown-handler", message, origin, help=help_)])


def _unusable(raw: Any, error: AuthorError, origin: Origin | None) -> Diagnostic:
    return Diagnostic(
        "unusable-handler",
        f"the handler '{raw}' cannot be notified, because its name cannot be rendered: {error}",
        origin,
        help="remove host variables from its name, or have it 'listen' to a topic",
        severity=Severity.WARNING,
    )


def qualified(name: str, task: Task) -> list[str]:
    """Return the spellings that notify `name`: bare, and prefixed with the role's short or full name."""
    if task.role is None:
        return [name]
    return [name, f"{task.role.name} : {name}", f"{task.role.fqcn} : {name}"]


def _key(task: Task) -> Hashable:
    """Return a handler's identity: its origin and the variables of its static imports."""
    return task.origin, frozen(task.block_vars)
