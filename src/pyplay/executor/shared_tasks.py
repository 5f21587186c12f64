"""The plays and tasks that the controller and its workers share, and how later ones are added."""

from collections.abc import Callable

from pyplay.executor.wire import Define
lazy from pyplay.language.playbook.model import Play, Role, Task
lazy from pyplay.language.variables.codec import ValueCodec


class SharedTasks:
    """The plays and tasks by id. The controller and each worker have their own copy, and keep the copies in sync.

    `codec` encodes a known task, play or role as its id, which the receiver resolves to its own object. `on_role` is
    called with the role directory of each newly defined task, because the role may contain plugins.
    """

    def __init__(
        self,
        tasks: dict[int, Task],
        plays: dict[int, Play],
        codec: ValueCodec,
        *,
        on_role: Callable[[str], object] | None = None,
    ) -> None:
        self.tasks, self.plays, self.codec, self._on_role = tasks, plays, codec, on_role
        self._role_counts = {number: len(play.roles) for number, play in plays.items()}

    def announce(self, tasks: tuple[Task, ...]) -> Define:
        """Return the message that sends `tasks` and any new roles of their plays to the workers.

        This is called in the controller.
        """
        changed_roles: dict[int, tuple[Role, ...]] = {}
        for number in {task.play_id for task in tasks}:
            roles = self.plays[number].roles if number in self.plays else []
            if len(roles) != self._role_counts.get(number, 0):
                self._role_counts[number] = len(roles)
                changed_roles[number] = tuple(roles)
        return Define(tasks, changed_roles)

    def learn(self, definition: Define) -> None:
        """Add the tasks and roles in a message from `announce`. Both the controller and the workers call this."""
        for task in definition.tasks:
            self.tasks[task.id] = task
            if self._on_role is not None and task.role is not None:
                self._on_role(task.role.path)
        self.codec.learn(definition.tasks)
        for number, roles in definition.roles.items():
            self.codec.learn(roles)
            self.plays[number].roles[:] = roles
