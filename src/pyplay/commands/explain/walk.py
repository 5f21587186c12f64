"""Follow a variable through the plays of one host."""

from __future__ import annotations

import re
from typing import TYPE_CHECKING, Any

from pyplay.base.diagnostics.errors import InventoryError, OptionsError
from pyplay.base.diagnostics.suggest import did_you_mean
from pyplay.base.source.combining import Overridden
from pyplay.base.source.prefixes import short_name
from pyplay.commands.explain import assignments
from pyplay.commands.explain.place import NoLookups, Place, Shared
from pyplay.language.inventory.patterns import select_names
from pyplay.language.playbook.model import TaskKind
from pyplay.language.templating.unknowns.environment import PlanEnvironment
from pyplay.language.templating.unknowns.value import unknown_in
from pyplay.run.opening import open_quietly
from pyplay.run.reachable import Reachable
from pyplay.run.variables import LazyVariables
from pyplay.scheduler.render import comma_joined, host_pattern

if TYPE_CHECKING:
    from collections.abc import Iterable

    from pyplay.base.diagnostics.errors import AuthorError
    from pyplay.commands.explain.definitions import Definition
    from pyplay.language.playbook.model import Play, Task
    from pyplay.run.project import Project
    from pyplay.run.request import Caller, RunRequest

_VARIABLE = re.compile(r"([^\W\d]\w*)((?:\.\w+|\[\d+\]|\['[^'{}]*'\])*)")


def explain(request: RunRequest, caller: Caller, host: str, variable: str, *, reveal: bool) -> dict[str, Any]:
    """Return the explanation of `variable` on `host`, in the form that `--json` prints. Raises AuthorError."""
    parts = _VARIABLE.fullmatch(variable)
    if parts is None:
        hint = "write a name such as http_port, or a part of one such as users[0].name"
        raise OptionsError.of("explain-variable", f"'{variable}' is not the name of a variable", help=hint)
    with Overridden() as overridden:
        project, console = open_quietly(request, caller)
        project.send_warnings_to(lambda warning: None if warning.code == "reserved-name" else console.warn(warning))
        if project.inventory.get_host(host) is None:
            hint = did_you_mean(host, project.inventory.hosts) or "name the inventory with -i"
            if host in project.inventory.groups:
                hint = f"{host} is a group; name one of its hosts"
            raise InventoryError.of("unknown-host", f"the inventory has no host '{host}'", help=hint)
        shared = Shared(overridden=overridden, lookups=NoLookups(), assigned={}, reveal=reveal)
        environment = project.installed.environment = project.installed.new_environment(kind=PlanEnvironment)
        environment.lookups = shared.lookups
        walk = _Walk(project, shared, host, parts[1], parts[2])
        walk.run()
    return {"host": host, "variable": variable, "places": walk.places, "notes": list(walk.notes)}


class _Walk(Reachable):
    """Explains a variable before and after each task.

    `places` holds an explanation for each place at which it changes, also back to an earlier one.
    """

    def __init__(self, project: Project, shared: Shared, host: str, name: str, path: str) -> None:
        super().__init__(project.loader)
        self._project, self._shared, self._host, self._name, self._path = project, shared, host, name, path
        self._plays = [play for _, plays in project.load_plays() for play in plays]
        self._play = project.loader.empty_play(project.directory)
        self._variables = LazyVariables(project, self._plays or [self._play])
        self._latest: dict[str, Any] | None = None
        self._names: set[str] = set()
        self.places: list[dict[str, Any]] = []
        self.notes: dict[str, None] = {}

    def run(self) -> None:
        plays = [play for play in self._plays if self._has_host(play)]
        for self._play in plays:  # `runs` and `text` need the current play
            self._follow(self._play)
        if not plays:
            self._explain_at(None, "inventory", None)
        if self._plays and not plays:
            self.notes[f"no play runs on {self._host}, so only the inventory and -e count"] = None
        for task in filter(assignments.sets_for_delegate, self._project.loader.tasks.values()):
            if self._name in task.args or short_name(task.resolved_action) == "include_vars":
                self.notes[f"'{task.label}' ({task.origin}) may set it on its delegate; that is not followed"] = None
        if len(self.places) > 1 and self.places[0]["state"] == "error" and not self.places[0]["tasks"]:
            del self.places[0]  # it needs the variables of a task, and no task sees it without them
        is_undefined = all(place["state"] == "undefined" for place in self.places)
        if is_undefined and (hint := did_you_mean(self._name, self._names)):
            self.notes[hint] = None

    def _has_host(self, play: Play) -> bool:
        pattern = Place(self._shared, self._variables.templar(None, play)).value(play.hosts)
        if unknown_in(pattern) is not None:
            return True
        return self._host in select_names(self._project.inventory, host_pattern(pattern))

    def _follow(self, play: Play) -> None:
        assigned, read = self._shared.assigned, self._project.loader.read_file
        for name, definitions in assigned.items():
            assigned[name] = [definition for definition in definitions if definition.rank not in assignments.PLAY_RANKS]
        self._assign(assignments.of_play(play, self._place(None), read))
        self._explain_at(None, "play", play)
        made = []
        for task, position in self.walk_play(play):
            self._explain_at(task, "task", task)
            made = list(assignments.of_task(play, task, self._place(task), read, certain=position.certain))
            self._assign(made)
            if (
                position.certain
                and task.kind is TaskKind.META
                and task.args.get("_raw_params") in ("end_host", "end_play")
            ):
                break
            if short_name(task.resolved_action) in ("add_host", "group_by"):
                self.notes[
                    f"'{task.label}' ({task.origin}) may change groups and their variables; that is not followed"
                ] = None
        if made:
            self._explain_at(None, "end of play", play)

    def _assign(self, definitions: Iterable[tuple[str, Definition]]) -> None:
        for name, definition in definitions:
            earlier = self._shared.assigned.get(name, ())
            self._shared.assigned[name] = [definition, *(one for one in earlier if one.origin != definition.origin)]

    def _place(self, task: Task | None) -> Place:
        return Place(self._shared, self._variables.templar(self._host, self._play, task))

    def _explain_at(self, task: Task | None, kind: str, subject: Play | Task | None) -> None:
        place = self._place(task)
        explanation = place.explain(self._name, self._path)
        if explanation["state"] == "undefined":
            self._names.update(place.names())
        if explanation == self._latest:
            self.places[-1]["tasks"] += task is not None
            return
        where: dict[str, Any] = {"kind": kind}
        if subject is not None:
            name = task.label if task else self._play.name or comma_joined(self._play.hosts)
            where |= {"name": str(name), "file": subject.origin.path, "line": subject.origin.line}
        self._latest = explanation
        self.places.append({"first_seen": where, "tasks": int(task is not None), **explanation})

    def runs(self, task: Task) -> bool | None:
        return self._place(task).holds(task.when) if task.when else True

    def text(self, template: str, task: Task) -> str | None:
        value = self._place(task).value(template)
        return str(value) if unknown_in(value) is None else None

    def stopped(self, include: Task, error: AuthorError | None, *, certain: bool) -> None:
        del certain
        why = error.diagnostics[0].message if error else "only a run can name it"
        self.notes[f"what '{include.label}' ({include.origin}) includes was not read: {why}"] = None
