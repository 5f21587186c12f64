"""Find the tasks with a doubt: those that may declare more than their steps show. A prune keeps such resources.

A task is free of doubt on a host only if it was evaluated there to the end, from complete configuration (see `doubts`).
A doubt spreads through variables:

    - set_fact: {wanted: "{{ sites | default([]) }}"}    # has a doubt, because `-e sites=…` was forgotten
    - copy: {dest: "/etc/{{ item }}.conf", content: ""}
      loop: "{{ wanted }}"                               # has one too, because `wanted` comes from that task

A doubt spreads through groups and includes in the same way.

`possible_owners` matches the steps of these tasks with the ledger's resources. A skipped task has no step, so one is
made from its text: for `dest: "/etc/{{ item }}.conf"`, a step whose `dest` ends in `.conf`.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Sequence
from functools import cache, partial
from typing import Any, NamedTuple

from pyplay.base.dataclass import replace
from pyplay.base.source.read_log import STATE, Read
from pyplay.language.playbook.action_table import traits_of
from pyplay.language.playbook.model import Play, Task, TaskKind
from pyplay.scheduler.graph.profiles import names_set_by, sets_any_name
from pyplay.state.plan.model.steps import HostPlan, Plan, Step, TaskKeywords, Verdict
from pyplay.state.plan.model.words import argument_texts
from pyplay.state.removal.orphans.doubts import Doubts
from pyplay.state.removal.orphans.evidence import Reason
from pyplay.state.removal.orphans.loaded_tasks import INCLUDES, IncludeReader, LoadedTasks
from pyplay.state.removal.orphans.trace import Evaluation, Trace, entered_by
lazy from pyplay.run.project import Project
lazy from pyplay.state.removal.orphans.missing_inputs import MissingInputs

_UNFINISHED = {
    Verdict.FAILURE: "the task failed, and the failure was ignored or rescued",
    Verdict.UNDECIDED: Reason.UNDECIDED,
    Verdict.CONTINGENT: "the task runs only after a failure",
}
_VARIABLE_LAYERS = ("set_facts", "include_vars")  # the `layer` of an action that sets variables, as opposed to facts
_ONLY_IF_NOTIFIED = "the handler runs only when notified"
_NOT_TARGETED = "the play does not target the host now, but may later, because {}"


class TaskWithDoubt(NamedTuple):
    """A task that may declare more than the plan shows.

    Attributes:
        step: One of its steps, or one that `_step_from_text` has made.
        doubt: Why it may declare more.
        is_unread: Whether it is an include whose tasks cannot be determined without running it.
        may_choose_other_file: Whether it is an include that has run, but might have chosen another file or role, as
            `include_tasks: "{{ flavour }}.yml"` might. It `is_unread`, because that other file is unknown.
        skipped_include: The address of the include that would load it, if the plan has not entered that.
    """

    step: Step
    doubt: str
    is_unread: bool = False
    may_choose_other_file: bool = False
    skipped_include: str = ""


class UncertainTasks:
    """The tasks of `plan` that have a doubt. `trace` says how each task was evaluated.

    `missing_inputs` has the inputs that an earlier apply had and the plan lacks. `limit` is the doubt that `--limit`
    causes, or "".

    Attributes:
        missing_tasks: Why the project may lack tasks that nobody has deleted, or "".
    """

    counts_state = True  # whether reading the host's state causes a doubt; `RemainingDoubts` turns this off

    def __init__(
        self,
        project: Project,
        plan: Plan,
        trace: Trace,
        loaded: LoadedTasks,
        missing_inputs: MissingInputs,
        *,
        limit: str,
    ) -> None:
        self._loader = project.loader
        self._plan = plan
        self._trace = trace
        self._loaded = loaded
        self._limit = limit
        doubts = Doubts(project, trace, missing_inputs, limit, counts_state=self.counts_state)
        # The doubts that have spread so far: to single `variables` or `all_variables`, to the `groups`, and to the host
        # `patterns` of plays. Users see only one doubt, so `doubts.groups or new` keeps the first that was found.
        self._doubts = doubts
        self._recorded_conditions = missing_inputs.conditions
        self.missing_tasks = doubts.about_sources(loaded.reads) or _doubt_about_imports(loaded)
        doubts.all_variables = doubts.all_variables or self.missing_tasks
        self._includes = IncludeReader(project)
        self.of = cache(self._find)
        self.third_party = cache(self._find_third_party)
        self._with_included = cache(self._find_included)  # hosts share the result

        # Filled by `_follow_run`, below.
        self._doubt_by_evaluation: dict[Evaluation, str] = {}
        self._contained: set[Evaluation] = set()  # those whose doubt does not spread

        self._evaluated = {evaluation.task for evaluation in trace.evaluations}
        # The trace has a meta task only if that has ended a host, a role or a play.
        self._has_ended_early = any(task.kind is TaskKind.META for task in self._evaluated)
        if limit:
            self._doubt_groups_elsewhere()
        if self.counts_state:
            self._doubt_unevaluated_tasks()
        self._follow_run(project)

    def _doubt_unevaluated_tasks(self) -> None:
        """Doubt the variables that handlers and unreached tasks would set. An earlier run may have had them."""
        played = {task.play_id for task in self._evaluated}
        for task in self._loaded.tasks:
            if task in self._loaded.handlers:
                self._pass_on([task], _ONLY_IF_NOTIFIED)
            elif task not in self._evaluated and task.play_id in played:
                self._pass_on([task], Reason.NOT_REACHED, doubts_unnamed=False)

    def _follow_run(self, project: Project) -> None:
        """Add the plays and evaluations in the order of the run, since each casts doubt only on what comes after it."""
        plays = list(self._loader.plays.values())
        for evaluation in self._trace.evaluations:
            while plays and plays[0].id <= evaluation.task.play_id:
                self._add_play(plays.pop(0), project)
            self._add(evaluation)
        for play in plays:
            self._add_play(play, project)

    def _add_play(self, play: Play, project: Project) -> None:
        """Doubt the hosts of `play` if the reads of its pattern have a doubt, as in `hosts: "{{ targets }}"`.

        A host that the play misses also misses the variables that its tasks set.
        """
        doubt = self._doubts.about(project.reads.parts.get(("hosts", play.id), ()), play)
        self._doubts.patterns[play.id] = self._doubts.groups or doubt
        if doubt:
            self._pass_on((task for task in self._loaded.tasks if task.play_id == play.id), doubt)

    def _doubt_groups_elsewhere(self) -> None:
        """Doubt the groups if a task could have changed them on a host that `--limit` excludes.

        An `add_host` there could bring any host into a play, so it casts doubt on all `groups`. A `group_by` moves only
        the host that runs it. That, or an include that cannot be read, sets only `regrouping` (see `about_leaving`).
        """
        doubts = self._doubts
        for task in self._loaded.tasks:
            is_unentered = task.kind in INCLUDES and task not in self._evaluated
            for inner in self._includes.with_included(task) if is_unentered else [task]:
                traits = traits_of(inner.resolved_action)
                if traits.name == "add_host":
                    doubts.groups = doubts.groups or self._limit
                elif traits.changes_inventory or (is_unentered and inner in self._includes.unread):
                    doubts.regrouping = self._limit

    @property
    def about_leaving(self) -> str:
        """Why a host that was in a play may be missing from it only in this plan, or ""."""
        return _NOT_TARGETED.format(self._doubts.regrouping) if self._doubts.regrouping else ""

    def _add(self, evaluation: Evaluation) -> None:
        """Find the doubt of `evaluation`, and pass it on to what depends on the task."""
        task = evaluation.task
        doubts = self._doubts
        play = self._loader.plays[task.play_id]
        failure = evaluation.earlier_doubt if self.counts_state else ""
        earlier_doubt = failure or doubts.about(evaluation.vars_files, play)
        doubt_about = partial(doubts.about, play=play, earlier_doubt=earlier_doubt, has_facts=evaluation.has_facts)
        doubt = self._doubt_of(evaluation, doubt_about)
        self._doubt_by_evaluation[evaluation] = doubt
        if not doubt:
            self._doubt_fallbacks(evaluation, doubt_about)
        elif evaluation not in self._contained:
            self._spread(evaluation, doubt)

    def _doubt_fallbacks(self, evaluation: Evaluation, doubt_about: Callable[[Iterable[Read]], str]) -> None:
        """If an include may have run only because an input is missing, doubt the variables that its tasks set.

        `when: port is undefined` may be true only because `-e port=…` was forgotten.
        """
        task = evaluation.task
        if task.kind in INCLUDES and not evaluation.is_skipped:
            doubt_about_entering = doubt_about(evaluation.reads.all)
            if doubt_about_entering:
                inside = (other for other in self._loaded.tasks if other.address.startswith(task.address))
                self._pass_on(inside, doubt_about_entering, doubts_unnamed=False)

    def _spread(self, evaluation: Evaluation, doubt: str) -> None:
        """Pass `doubt` on to the variables and groups that the task sets, or the tasks that it includes or cuts off."""
        task = evaluation.task
        doubts = self._doubts
        affected = [task]
        if task.kind is TaskKind.META:  # it has ended a host, a role or the play
            doubts.play_hosts = doubts.play_hosts or doubt
            earlier = {each.task for each in self._doubt_by_evaluation}
            affected = [other for other in self._loaded.tasks if other.play_id == task.play_id and other not in earlier]
        elif task.kind in INCLUDES:
            affected = self._includes.with_included(task)
            doubts.add_results(affected)
            self._doubt_included_variables(task, affected[1:], doubt)
        self._pass_on(affected, doubt, doubts_unnamed=evaluation.unfinished is not Verdict.CONTINGENT)

    def _doubt_included_variables(self, include: Task, inside: Sequence[Task], doubt: str) -> None:
        """Pass `doubt` on to the variables of a `public` role, and to all variables if `include` cannot be read."""
        doubts = self._doubts
        if include.args.get("public"):
            roles = {task.role.path: task.role for task in inside if task.role}
            for role in roles.values():
                for name in (*role.defaults, *role.vars):
                    doubts.variables[name] = f"`{name}` comes from a role, and {doubt}"
        if not self._includes.unread.isdisjoint((include, *inside)):
            doubts.all_variables = doubts.all_variables or f"'{include.label}' may include other tasks, and {doubt}"

    def _pass_on(self, tasks: Iterable[Task], doubt: str, *, doubts_unnamed: bool = True) -> None:
        """Doubt the variables and groups that `tasks` set.

        An `include_vars` or `group_by` does not name its variables. With `doubts_unnamed`, such a task casts doubt on
        all variables.
        """
        doubts = self._doubts
        for task in tasks:
            names = (*names_set_by(task), *self._trace.variables.get(task, ()))
            traits = traits_of(task.resolved_action)
            doubts.variables |= {name: f"`{name}` comes from '{task.label}', and {doubt}" for name in names}
            if traits.changes_inventory:
                doubts.groups = doubts.groups or f"'{task.label}' changes the groups, and {doubt}"
            if doubts_unnamed and (traits.name == "group_by" or _loads_any_name(task)):  # a group brings its variables
                doubts.all_variables = doubts.all_variables or f"'{task.label}' loads variables, and {doubt}"

    def _doubt_of(self, evaluation: Evaluation, doubt_about: Callable[[Iterable[Read]], str]) -> str:
        """Return the doubt of `evaluation`, or "". `doubt_about` says why some reads cannot be relied on."""
        task = evaluation.task
        reads = evaluation.reads
        if evaluation.unfinished is not None:
            return _UNFINISHED[evaluation.unfinished]
        traits = traits_of(task.resolved_action)
        # A `run_once` task that sets variables runs on the first host, and `--limit` may have made that another one.
        sets_variables = traits.layer in _VARIABLE_LAYERS or traits.changes_inventory
        if sets_variables and task.run_once and self._limit and not evaluation.is_skipped:
            return self._limit
        recorded = self._recorded_reads(evaluation)
        # `deciding` has the reads that may omit a resource, and `options` those that may go into its name.
        return doubt_about(reads.deciding.union(recorded)) or self._doubts.about_sources(reads.options)

    def _recorded_reads(self, evaluation: Evaluation) -> Iterator[Read]:
        """Yield what the false conditions of `evaluation` read during the apply, according to the ledger.

        Jinja stops at the first false operand. Once `version` is false, `version and not installed.stat.exists` no
        longer reads the host's state, so only the ledger shows that the condition depends on it.
        """
        false_conditions = evaluation.reads.false_conditions
        return (read for condition, read in self._recorded_conditions if condition in false_conditions)

    def _find(self, host: str) -> list[TaskWithDoubt]:
        """Return the tasks that have a doubt on `host`. A task may be listed several times."""
        steps = self._plan.hosts.get(host, HostPlan()).steps
        from_steps = (TaskWithDoubt(step, doubt) for step in steps if (doubt := _doubt_of_step(step)))
        return [*from_steps, *self.from_task_text(host)]

    def _find_third_party(self, host: str) -> list[tuple[Step, set[str]]]:
        return with_texts(task.step for task in self.of(host))

    def from_task_text(self, host: str) -> Iterator[TaskWithDoubt]:
        """Yield each task with a doubt on `host`, and those that it may include, with steps made from their text."""
        evaluations = self._trace.by_host.get(host, {})
        for evaluation in evaluations.values():
            task, doubt = evaluation.task, self._doubt_by_evaluation[evaluation]
            if not doubt or task in self._loaded.handlers:
                continue
            has_run = not (evaluation.is_skipped or evaluation.unfinished)
            # The tasks that this include has loaded are known. But it might have chosen another file.
            if has_run and task.loop is None and task.kind in INCLUDES:
                yield TaskWithDoubt(_step_from_text(task), doubt, is_unread=True, may_choose_other_file=True)
            else:
                yield from self._with_included(task, doubt, has_run=has_run)
        yield from self._unevaluated(host)

    def _find_included(self, task: Task, doubt: str, *, has_run: bool = False) -> list[TaskWithDoubt]:
        """Return `task` and the tasks that it includes, all with `doubt`."""
        tasks: list[TaskWithDoubt] = []
        for inner in self._includes.with_included(task):
            is_unread = inner in self._includes.unread
            skipped_include = "" if inner is task or has_run else task.address
            tasks.append(TaskWithDoubt(_step_from_text(inner), doubt, is_unread, skipped_include=skipped_include))
        return tasks

    def _unevaluated(self, host: str) -> Iterator[TaskWithDoubt]:
        """Yield the handlers, and the tasks that `host` has not evaluated although another run might."""
        evaluations = self._trace.by_host.get(host, {})
        plays = self._plan.hosts.get(host, HostPlan()).plays
        entered = entered_by(evaluations)
        role_uses = {_role_use(evaluation.task) for evaluation in evaluations.values()}
        was_cut_short = host in self._trace.failures or self._has_ended_early
        for task in self._loaded.tasks:
            is_in_play = self._loader.plays[task.play_id].address in plays
            if task in self._loaded.handlers:
                if is_in_play or self._doubts.patterns[task.play_id]:
                    step = replace(_step_from_text(task), keywords=TaskKeywords(handler=True))
                    yield TaskWithDoubt(step, _ONLY_IF_NOTIFIED)
            elif task.address in evaluations or task.kind is TaskKind.META:
                continue  # `from_task_text` deals with evaluated tasks, and a meta task manages nothing
            # Another host has run this task for all, or might have done so without `--limit`.
            elif task.run_once and (is_in_play or task.delegate_to) and (self._limit or task in self._evaluated):
                if doubt := self._doubt_of_run_once(task):
                    yield from self._with_included(task, doubt)
            elif not is_in_play:
                if doubt := self._doubts.patterns[task.play_id]:
                    yield from self._with_included(task, _NOT_TARGETED.format(doubt))
            # The host is in the play, but has not evaluated the task. That is normal for the second copy of a role that
            # is listed twice, since such a role runs once.
            elif task.role is None or _role_use(task) not in role_uses:
                include = self._loaded.include_of(task.address)
                # A task in a file (`include.content`) that the host did not enter normally gets its doubt, if any,
                # from the include. After a failure or an early end, the host may not have reached that include.
                if include is None or include.content in entered or was_cut_short:
                    yield from self._with_included(task, Reason.NOT_REACHED)

    def _doubt_of_run_once(self, task: Task) -> str:
        """Return the doubt of a `run_once` task on the hosts that did not run it. A disabled task has none."""
        if self._limit:
            return self._limit
        evaluations = [evaluation for evaluation in self._trace.evaluations if evaluation.task is task]
        is_switched_off = all(each.is_skipped and not self._doubt_by_evaluation[each] for each in evaluations)
        return "" if is_switched_off else Reason.RUN_ONCE


def _doubt_about_imports(loaded: LoadedTasks) -> str:
    """Return a doubt if an import has read something that is not known to be configuration, and otherwise ""."""
    phrase = min((read.name for read in loaded.reads if read.kind == STATE), default="")
    return f"in an import, {phrase}" if phrase else ""


def _loads_any_name(task: Task) -> bool:
    """Whether `task` sets variables whose names cannot be told from its text, as `include_vars` does."""
    is_loader = traits_of(task.resolved_action).layer in _VARIABLE_LAYERS
    return is_loader and task.kind not in INCLUDES and sets_any_name(task)


def _role_use(task: Task) -> Any:
    """Return a value that is equal for the copies of one task in a role that its play lists twice."""
    if not task.role:
        return None
    # A role that is included with parameters runs each time, so the address tells those copies apart.
    return task.play_id, task.origin, task.role.identity, task.include_params and task.address


def with_texts(steps: Iterable[Step]) -> list[tuple[Step, set[str]]]:
    """Return the steps of third-party modules whose resources are unknown, each with the texts in its arguments."""
    unknown = (step for step in steps if _doubt_of_step(step) and step.verdict is not Verdict.READ)
    third_party = (step for step in unknown if step.action and traits_of(step.action).is_third_party)
    return [(step, argument_texts(step.arguments or step.shown.arguments or {})) for step in third_party]


def _doubt_of_step(step: Step) -> str:
    """Return why `step` may manage more than it shows, or ""."""
    if step.verdict in _UNFINISHED:
        return _UNFINISHED[step.verdict]
    if step.open_ended:
        return _UNFINISHED[Verdict.UNDECIDED]
    return "" if any(step.resources) else "the task does not report its resources"


def _step_from_text(task: Task) -> Step:
    """Return a step for `task`. Each argument is reduced to its literal end: `{{ dir }}/a.conf` becomes `/a.conf`."""
    suffixes = {name: value.rpartition("}")[2] if isinstance(value, str) else "" for name, value in task.args.items()}
    # Without a path or name, a `run_once` task would resemble every task with its module on the other hosts.
    is_vague = task.run_once and not any(map(suffixes.get, ("dest", "path", "name")))
    route = {"ansible_become_user": task.become_user} if isinstance(task.become_user, str) else {}
    action = "" if is_vague else task.resolved_action
    return Step(address=task.address, name=str.__str__(task.label), action=action, arguments=suffixes, route=route)
