"""Idle tasks: the plan skips them, but the resources that they created are still wanted.

`when: not installed.stat.exists` is false because the task has done its work, not because its author has turned it off.
"""

from __future__ import annotations

import re
from functools import cached_property
from typing import TYPE_CHECKING, Any

from pyplay.cli.running.dependencies import survey_of
from pyplay.diagnostics.errors import AuthorError
from pyplay.engine.render import flattened
from pyplay.engine.selection import walk
from pyplay.graph.profiles import names_set_by
from pyplay.graph.variables import PlayVariables, Reads, templates_in
from pyplay.plan.approvals import stable_address
from pyplay.plan.model import HostPlan, Plan, Step
from pyplay.plan.removals.orphans import UNREAD_INCLUDE
from pyplay.playbook.action_table import traits_of
from pyplay.playbook.addresses import SEPARATOR
from pyplay.playbook.model import Task, TaskKind
from pyplay.startup.dataclass import replace
from pyplay.templating.syntax import is_template

if TYPE_CHECKING:
    from collections.abc import Iterator

    from pyplay.cli.running.session import Session

_MEMBER = re.compile(r"ansible_facts\W{1,2}(\w+)")
_STATE_FACTS = (
    "getent_",
    *(
        prefix + name
        for prefix in ("ansible_", "ansible_facts.")
        for name in ("local", "mounts", "packages", "services", "swap", "lvm", "devices", "selinux")
    ),
)
_LOOKS_AT_DISK = re.compile(r"\bis (not )?(exists|file|directory|link|link_exists|mount)\b")
_DISK = "(disk)"  # a pseudo-variable for conditions that read the disk
_INCLUDES = (TaskKind.INCLUDE_TASKS, TaskKind.INCLUDE_ROLE)


class IdleTasks:
    """Finds the idle tasks of `plan` among those that `session` has read."""

    def __init__(self, session: Session, plan: Plan) -> None:
        self._session, self._plan, self._loader = session, plan, session.loader
        self._tasks = [task for task in self._loader.tasks.values() if not task.implicit]
        self._steps: dict[Task, list[Step]] = {}
        self._variables: dict[int, PlayVariables] = {}

    def steps(self, host: str) -> list[Step]:
        """Return a step without resources for each task that is idle on `host`, wholly or for some of its items."""
        planned = self._plan.hosts.get(host, HostPlan())
        reached = _reached(planned)
        idle = [task for task in self._guarded if task.loop is not None]
        idle += self._chosen_includes
        idle += [task for task in (*self._guarded, *self._occasional) if stable_address(task.address) not in reached]
        plays = {number for number, play in self._loader.plays.items() if play.address in planned.plays}
        idle = [task for task in idle if task.play_id in plays or (task.run_once and task.delegate_to)]
        idle += [task for task in self._regrouped if task.play_id not in plays]
        for task in idle:
            if task not in self._steps:
                self._steps[task] = list(self._expanded(task))
        return [step for task in dict.fromkeys(idle) for step in self._steps[task]]

    def _expanded(self, task: Task, around: tuple[str, ...] = ()) -> Iterator[Step]:
        """Yield steps for `task` and everything it would include, since these may have had other addresses."""
        yield _step(task)
        if task.kind not in _INCLUDES or task.origin.shown in around:
            return
        included = self._included(task)
        if included is None:
            yield replace(_step(task), action=UNREAD_INCLUDE)
        for each in included or ():
            yield from self._expanded(each, (*around, task.origin.shown))

    def _included(self, task: Task) -> list[Task] | None:
        """Return the tasks of an include, or None if they cannot be read without running it."""
        args = task.args
        name = next((args[key] for key in ("file", "name", "role", "_raw_params") if key in args), None)
        options = {key: args[key] for key in ("tasks_from",) if key in args}
        if not isinstance(name, str) or any(map(is_template, (name, *options.values()))):
            return None
        try:
            if task.kind is TaskKind.INCLUDE_ROLE:
                return list(walk(self._loader.load_role(name, task, **options)[1]))
            return list(walk(self._loader.load_tasks(name, task)))
        except AuthorError:
            return None

    @cached_property
    def _regrouped(self) -> list[Task]:
        """The tasks of the plays after a `group_by` or `add_host` that depends on a host's state."""
        regrouping = (task for task in self._tasks if traits_of(task.resolved_action).regroups)
        plays = [task.play_id for task in regrouping if self._rests_on_state(task)]
        return [task for task in self._tasks if task.play_id > min(plays)] if plays else []

    @cached_property
    def _chosen_includes(self) -> list[Task]:
        """The includes that choose their file or role by the state of a host."""
        return [task for task in self._tasks if task.kind in _INCLUDES and self._rests_on_state(task)]

    def _rests_on_state(self, task: Task) -> bool:
        return _meets(self._reads(task, [task.loop, dict(task.args)]), self._results)

    @cached_property
    def _guarded(self) -> list[Task]:
        """The tasks whose condition or loop depends on the state of a host."""
        return [task for task in self._tasks if _meets(self._reads(task, task.loop), self._results)]

    @cached_property
    def _occasional(self) -> list[Task]:
        """Tasks that run only sometimes: rescues, `never`, `run_once`, and any after a conditional `meta: end_host`."""
        tasks = [*walk(self._loader.rescues), *(task for task in self._tasks if "never" in flattened(task.tags))]
        for end in self._guarded:
            if end.kind is TaskKind.META and str(end.args.get("_raw_params")).startswith("end_"):
                tasks += (task for task in self._tasks if task.play_id == end.play_id)
        once = [task for task in self._tasks if task.run_once]
        if once and not self._session.options.limit:
            reached = {address for planned in self._plan.hosts.values() for address in _reached(planned)}
            once = [task for task in once if stable_address(task.address) in reached]
        return tasks + once

    @cached_property
    def _results(self) -> set[str]:
        """The registered variables, and the variables that `set_fact` derives from them."""
        names = {name for task in self._tasks if task.register for name in names_set_by(task)}
        setters = [task for task in self._tasks if names_set_by(task) and not task.register]
        waiting = {task: self._reads(task, [task.loop, dict(task.args)]) for task in setters}
        while derived := [task for task, reads in waiting.items() if _meets(reads, names)]:
            for task in derived:
                names.update(names_set_by(task))
                del waiting[task]
        return names

    def _reads(self, task: Task, value: Any) -> set[str]:
        """Return the variables that the conditions of `task` and the raw `value` read, directly or not."""
        conditions = [each for each in task.when if isinstance(each, str)]
        reads, members = Reads(), set[str]()
        for text in (*conditions, *templates_in(value)):
            self._variables_of(task).follow(text, task, reads, bare=not is_template(text))
            members.update(_MEMBER.findall(text), [_DISK] if _LOOKS_AT_DISK.search(text) else [])
        return {*reads.names, *members, *(f"ansible_facts.{name}" for name in members)}

    def _variables_of(self, task: Task) -> PlayVariables:
        if task.play_id not in self._variables:
            survey = survey_of(self._session, list(self._loader.plays.values()))
            self._variables[task.play_id] = survey.profiles(self._loader.plays[task.play_id]).variables
        return self._variables[task.play_id]


def _meets(reads: set[str], results: set[str]) -> bool:
    return any(name in results or name == _DISK or name.startswith(_STATE_FACTS) for name in reads)


def _reached(planned: HostPlan) -> set[str]:
    """Return the addresses of a host's steps and of their enclosing plays, roles and includes."""
    paths = {tuple(stable_address(step.address).split(SEPARATOR)) for step in planned.steps}
    return {SEPARATOR.join(path[: end + 1]) for path in paths for end in range(len(path))}


def _step(task: Task) -> Step:
    """Return the step of an idle task. Each argument is reduced to its literal suffix."""
    ends = {name: value.rpartition("}")[2] for name, value in task.args.items() if isinstance(value, str)}
    is_vague = task.run_once and not any(map(ends.get, ("dest", "path", "name")))
    action = "" if is_vague else task.resolved_action  # else it would keep all its module's claims on other hosts
    return Step(address=task.address, name=str.__str__(task.label), action=action, arguments=ends)
