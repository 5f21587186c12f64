"""`pyplay explain`: follow a variable through the plays of one host, without running them.

Suppose that `port` is 80 in the inventory, and that the fifth task sets it to 8080. The walk asks for its value at the
start of the play and before every task, and notes what each task would assign. Equal answers in a row are counted. So
the result has two places: 80 from the start of the play, and 8080 from the sixth task on.
"""

import re
from collections.abc import Iterable
from typing import Any

from pyplay.base.diagnostics.errors import AuthorError, InventoryError, OptionsError
from pyplay.base.diagnostics.model import Diagnostic
from pyplay.base.diagnostics.suggest import did_you_mean
from pyplay.base.source.combining import Overridden
from pyplay.base.source.prefixes import short_name
from pyplay.commands.explain import assignments
from pyplay.commands.explain.definitions import Definition
from pyplay.commands.explain.place import NoLookups, Place, Shared
from pyplay.language.inventory.patterns import select_names
from pyplay.language.playbook.model import Play, Task, TaskKind
from pyplay.language.templating.unknowns.environment import PlanEnvironment
from pyplay.language.templating.unknowns.value import unknown_in
from pyplay.run.opening import open_quietly
from pyplay.run.project import Project
from pyplay.run.reachable import Reachable
from pyplay.run.variables import LazyVariables
from pyplay.scheduler.render import comma_joined, host_pattern
lazy from pyplay.run.request import Caller, RunRequest

_VARIABLE = re.compile(r"([^\W\d]\w*)((?:\.\w+|\[\d+\]|\['[^'{}]*'\])*)")


def explain(request: RunRequest, caller: Caller, host: str, variable: str, *, reveal: bool) -> dict[str, Any]:
    """Return the explanation of `variable` on `host`, in the form that `--json` prints. Raises AuthorError."""
    parts = _VARIABLE.fullmatch(variable)
    if parts is None:
        hint = "write a name such as http_port, or a part of one such as users[0].name"
        raise OptionsError.of("explain-variable", f"'{variable}' is not the name of a variable", help=hint)
    with Overridden() as overridden:
        project, console = open_quietly(request, caller)

        def warn(warning: Diagnostic) -> None:
            if warning.code != "reserved-name":
                console.warn(warning)

        project.send_warnings_to(warn)
        _require_host(project, host)
        shared = Shared(overridden=overridden, lookups=NoLookups(), assigned={}, reveal=reveal)
        # As in a plan, a template that needs what only a run can have gives an unknown value, not an error.
        environment = project.installed.new_environment(kind=PlanEnvironment)
        environment.lookups = shared.lookups
        project.installed.environment = environment
        walk = _Walk(project, shared, host, name=parts[1], path=parts[2])
        walk.run()
    return {"host": host, "variable": variable, "places": walk.places, "notes": list(walk.notes)}


def _require_host(project: Project, host: str) -> None:
    if project.inventory.get_host(host) is not None:
        return
    if host in project.inventory.groups:
        hint = f"{host} is a group; name one of its hosts"
    else:
        hint = did_you_mean(host, project.inventory.hosts) or "name the inventory with -i"
    raise InventoryError.of("unknown-host", f"the inventory has no host '{host}'", help=hint)


class _Walk(Reachable):
    """Explains a variable before and after each task. Of `users[0].name`, `name` is `users` and `path` is the rest.

    `places` holds an explanation for each place at which it changes, also back to an earlier one.
    """

    def __init__(self, project: Project, shared: Shared, host: str, name: str, path: str) -> None:
        super().__init__(project.loader)
        self._project = project
        self._shared = shared
        self._host = host
        self._name = name
        self._path = path
        self._plays = [play for _, plays in project.load_plays() for play in plays]
        self._empty_play = project.loader.empty_play(project.directory)  # for a host on which no play runs
        self._variables = LazyVariables(project, self._plays or [self._empty_play])
        self._latest: dict[str, Any] | None = None  # the explanation in the last of `places`
        self._other_names: set[str] = set()  # to suggest one, if the variable is defined nowhere
        self.places: list[dict[str, Any]] = []
        self.notes: dict[str, None] = {}  # an ordered set

    def run(self) -> None:
        plays = [play for play in self._plays if self._has_host(play)]
        for play in plays:
            self._follow(play)
        if not plays:
            self._explain_at("inventory", self._empty_play)
            if self._plays:
                self._note(f"no play runs on {self._host}, so only the inventory and -e count")
        self._note_delegated_assignments()
        self._drop_error_before_first_task()
        if all(place["state"] == "undefined" for place in self.places):
            hint = did_you_mean(self._name, self._other_names)
            if hint:
                self._note(hint)

    def _note(self, text: str) -> None:
        self.notes[text] = None

    def _note_delegated_assignments(self) -> None:
        for task in filter(assignments.sets_for_delegate, self._project.loader.tasks.values()):
            if self._name in task.args or short_name(task.resolved_action) == "include_vars":
                self._note(f"'{task.label}' ({task.origin}) may set it on its delegate; this is not analyzed")

    def _drop_error_before_first_task(self) -> None:
        """A value that needs the variables of a task fails at the start of the play, but no task sees that."""
        if len(self.places) > 1 and self.places[0]["state"] == "error" and not self.places[0]["tasks"]:
            del self.places[0]

    def _has_host(self, play: Play) -> bool:
        """Whether `play` may run on the host. It may if only a run can tell its hosts."""
        pattern = Place(self._shared, self._variables.templar(None, play)).value(play.hosts)
        if unknown_in(pattern) is not None:
            return True
        return self._host in select_names(self._project.inventory, host_pattern(pattern))

    def _follow(self, play: Play) -> None:
        read_file = self._project.loader.read_file
        self._forget_previous_play()
        self._assign(assignments.of_play(play, self._place(play), read_file))
        self._explain_at("play", play)
        last_assignments = []
        for task, position in self.walk_play(play):
            self._explain_at("task", play, task)
            place = self._place(play, task)
            last_assignments = list(assignments.of_task(play, task, place, read_file, certain=position.certain))
            self._assign(last_assignments)
            if position.certain and _ends_play(task):
                break
            if short_name(task.resolved_action) in ("add_host", "group_by"):
                self._note(
                    f"'{task.label}' ({task.origin}) may change groups and their variables; this is not analyzed"
                )
        if last_assignments:  # no later task shows their effect
            self._explain_at("end of play", play)

    def _forget_previous_play(self) -> None:
        """Drop the definitions that last only for one play. Facts and registered results stay."""
        assigned = self._shared.assigned
        for name, definitions in assigned.items():
            assigned[name] = [definition for definition in definitions if definition.rank not in assignments.PLAY_RANKS]

    def _assign(self, definitions: Iterable[tuple[str, Definition]]) -> None:
        """Put each definition first among those of its variable. One that is reached again is listed only once."""
        for name, definition in definitions:
            earlier = self._shared.assigned.get(name, ())
            others = [other for other in earlier if other.origin != definition.origin]
            self._shared.assigned[name] = [definition, *others]

    def _place(self, play: Play, task: Task | None = None) -> Place:
        return Place(self._shared, self._variables.templar(self._host, play, task))

    def _explain_at(self, kind: str, play: Play, task: Task | None = None) -> None:
        """Add a place if the explanation has changed, and count `task` among those that see it."""
        place = self._place(play, task)
        explanation = place.explain(self._name, self._path)
        if explanation["state"] == "undefined":
            self._other_names.update(place.names())
        if explanation != self._latest:
            self._latest = explanation
            self.places.append({"first_seen": _first_seen(kind, play, task), "tasks": 0, **explanation})
        if task is not None:
            self.places[-1]["tasks"] += 1

    # What the walk asks in order to follow conditions and includes:

    def runs(self, task: Task) -> bool | None:
        if not task.when:
            return True
        return self._place_of(task).holds(task.when)

    def texts(self, template: str, task: Task) -> list[str] | None:
        value = self._place_of(task).value(template)
        if unknown_in(value) is not None:
            return None
        return [str(value)]

    def _place_of(self, task: Task) -> Place:
        return self._place(self._project.loader.plays[task.play_id], task)

    def stopped(self, include: Task, error: AuthorError | None, *, certain: bool) -> None:
        del certain
        why = error.diagnostics[0].message if error else "its target is known only at run time"
        self._note(f"the tasks included by '{include.label}' ({include.origin}) were not read: {why}")


def _ends_play(task: Task) -> bool:
    return task.kind is TaskKind.META and task.args.get("_raw_params") in ("end_host", "end_play")


def _first_seen(kind: str, play: Play, task: Task | None) -> dict[str, Any]:
    """Return where a value is first seen, as the JSON output names it."""
    if kind == "inventory":
        return {"kind": kind}
    if task is None:
        name = play.name or comma_joined(play.hosts)
        origin = play.origin
    else:
        name = task.label
        origin = task.origin
    return {"kind": kind, "name": str(name), "file": origin.path, "line": origin.line}
