"""Find the handlers that a task's `notify` refers to, by handler name or `listen` topic."""

from collections.abc import Callable, Iterable
from typing import Any

from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.diagnostics.model import Diagnostic, Origin, Severity
from pyplay.base.diagnostics.suggest import nearest
from pyplay.base.source.text import origin_of
from pyplay.language.playbook.model import Block, Task
from pyplay.language.playbook.walk import tasks_of
from pyplay.scheduler.render import flattened


class UnknownHandlerError(AuthorError):
    """A task notified a name that is neither the name of a handler nor a `listen` topic."""


class Handlers:
    """The handlers of one play, in the order in which a flush runs them.

    A notification matches a handler's name or one of its `listen` topics. For a role's handlers, it may also have the
    form `role : name`, with the role's short or full name.

    If several handlers have the same name, Ansible's rules apply. Within one block, the first handler wins. Across
    blocks, the block that was loaded last wins, so a play's handlers override those of its roles. That holds for
    listeners, too; those without a name all run.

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
        self._names: dict[str, Task] = {}
        self._topics: dict[str, dict[str | Task, Task]] = {}  # each topic's listeners, by their names if they have any
        self._by_notification: dict[str, tuple[Task, ...]] = {}
        for block in blocks:
            self.add(block)

    def add(self, block: Block) -> None:
        """Append a block of handlers. The handlers of a role that is included later therefore run later.

        Each use of a role adds its handlers again, with the variables of that use.
        """
        tasks = tasks_of([block])
        self.block.tasks.extend(tasks)
        self._by_notification.clear()
        named: dict[str, Task] = {}
        listeners: dict[tuple[str, str | Task], Task] = {}
        for task in tasks:
            names = self._names_of(task)
            for name in names:
                named.setdefault(name, task)
            for topic in flattened(task.listen):
                for name in qualified_names(str(topic), task):
                    listeners.setdefault((name, names[0] if names else task.name or task), task)
        self._names.update(named)
        for (topic, identity), task in listeners.items():
            self._topics.setdefault(topic, {})[identity] = task

    def _names_of(self, task: Task) -> list[str]:
        rendered = self._render_name(task.name, task) if task.name is not None else None
        if not isinstance(rendered, str):
            return []
        return qualified_names(rendered, task)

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


def qualified_names(name: str, task: Task) -> list[str]:
    """Return the notifications that match `name`: the name itself, and `role : name` with both names of the role."""
    if task.role is None:
        return [name]
    return [name, f"{task.role.name} : {name}", f"{task.role.fqcn} : {name}"]
