"""Find out, before an undo changes anything, whether its handlers and its `pre_tasks` and `post_tasks` can run.

The tasks that set their variables run once, on the hosts as they are now. A variable that is still undefined then is an
error. A task that fails is only a warning: it may fail because of the very change that is to be undone.
"""

from collections import defaultdict
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from typing import cast

from pyplay.base.dataclass import replace
from pyplay.history.pending_work import ByHost, PendingKind, handler_key
from pyplay.language.playbook.model import Play, Task
from pyplay.language.playbook.walk import tasks_of
from pyplay.language.templating.scope import MISSING
from pyplay.report.shown import join_names
from pyplay.run.dependencies import analyses_of
from pyplay.scheduler.batch import Batch
from pyplay.scheduler.context import Observer, RunContext
from pyplay.scheduler.graph.profiles import Profiles, names_set_by, sets_any_name
from pyplay.scheduler.graph_run.targets import TaskNeeds
from pyplay.scheduler.iterator import PlayIterator
from pyplay.state.removal.execute.handler_report import describe_failure
from pyplay.state.removal.execute.handler_variables import HandlerVariables
from pyplay.state.removal.execute.partial_runs import OnHosts, PartialRuns
from pyplay.tasks.contract.messages import TaskResult


class DryRun(Observer):
    """Checks that the handlers, `pre_tasks` and `post_tasks` of an undo have the variables that they need.

    `due` has the handlers that will run, by host and key. `drained` has, by the address of a rolling play, the hosts
    that will run its `pre_tasks` and `post_tasks` around their removals.

    Attributes:
        errors: What is certain to fail, each with its hosts.
        warnings: What may fail, each with its hosts.
        unreachable: The hosts that did not answer.
    """

    _batch: Batch
    _profiles: Profiles

    def __init__(
        self, runs: PartialRuns, variables: HandlerVariables, due: ByHost, drained: Mapping[str, Collection[str]]
    ) -> None:
        self._variables = variables
        self._runs = runs
        # Both shrink as the plays run. What is left at the end is missing from the playbook.
        self._unmatched_handlers = {host: dict(handlers) for host, handlers in due.items()}
        self._unchecked_hosts = {play: set(hosts) for play, hosts in drained.items()}
        self._plays = [replace(play, serial=(), max_fail_percentage=None) for play in runs.plays]
        self._analyses = analyses_of(runs.project, self._plays)
        self.errors: defaultdict[str, list[str]] = defaultdict(list)
        self.warnings: defaultdict[str, list[str]] = defaultdict(list)
        self.unreachable: set[str] = set()

    def run(self) -> None:
        """Set the variables, and fill `errors` and `warnings`. Raises AuthorError."""
        runs = self._runs
        hosts = sorted(set(self._unmatched_handlers).union(*self._unchecked_hosts.values()))
        if not hosts:
            return

        def set_variables(limit: Sequence[str], observer: Observer) -> int:
            def adapt(context: RunContext) -> RunContext:
                selects = self._variables.setting_variables(limit, is_first=True)
                return replace(context, observer=OnHosts(observer, limit) if limit else observer, targeted=selects)

            return runs.workers().run(self._plays, adapt)

        # The first two runs only collect variables. A failure in them matters only if the last run then lacks one.
        if (
            self._variables.preparation.unexpanded
        ):  # with the facts, an include such as `setup-{{ os }}.yml` can be read
            set_variables(hosts, _Prompts(runs))
            self._variables.choose_preparation(hosts)
        # Some variables come from other hosts through `hostvars`, and an empty limit runs on all hosts.
        if self._variables.preparation.reads_other_hosts:
            set_variables((), _Prompts(runs))
        exit_code = set_variables(hosts, self)
        runs.workers().session.set_aside()  # the connections are idle while the user decides on the undo
        for play, missing in self._unchecked_hosts.items():
            # If the playbook has the play, a failure may have ended the run before the hosts reached it.
            was_not_reached = exit_code and any(each.address == play for each in self._plays)
            if missing and not was_not_reached:
                problem = (
                    f"the play '{play}' is not in the playbook, or does not target the host; restore its name and hosts"
                )
                self.errors[problem] += sorted(missing)
        if exit_code:
            return
        self._variables.skip_commands_on(hosts)
        for host, unmatched in self._unmatched_handlers.items():
            for name in sorted(work.name for work in unmatched.values() if work.kind is PendingKind.NOTIFICATION):
                self.warnings[f"the playbook has no handler '{name}', so the handler remains pending"].append(host)

    def prompt(self, play: Play, entry: Mapping[str, object], ask: Callable[[], object]) -> object:
        """Keep the answer for the later runs."""
        return self._runs.prompt(play, entry, ask)

    def batch_made(self, batch: object) -> None:
        """Remember the batch."""
        self._batch = cast("Batch", batch)
        self._profiles = self._analyses.profiles(self._batch.play)

    def result_received(self, iterator: PlayIterator, task: Task, result: TaskResult) -> None:
        """Note a failure. It is certain to recur if the task lacks a variable."""
        host = result.host
        # `guarded` means that a `rescue` would handle the failure.
        if result.ignored or not (result.failed or result.unreachable) or iterator.state(host).guarded:
            return
        if result.unreachable and not result.delegate:
            self.unreachable.add(host)
        subject = f"the task '{task.label}', which sets variables,"
        # `preparation.skipped` has the variables that are set only by tasks which an undo does not run.
        never_set = (name for name in self._profiles[task].reads if name in self._variables.preparation.skipped)
        if names := self._undefined(host, task, (*self._profiles[task].required, *never_set)):
            self.errors[self._undefined_message(subject, names[0])].append(host)
        else:
            self.warnings[f"{subject} currently fails{describe_failure(self._runs.project, result)}"].append(host)

    def meta_reached(
        self, iterator: PlayIterator, task: Task, hosts: Sequence[str], handlers: Sequence[object]
    ) -> None:
        """At the end of a play, check what is to run on `hosts` there."""
        del iterator, handlers
        play = self._batch.play
        if task is not play.flush_points[-1]:
            return
        for host in hosts:
            tasks = [self._needs_of(host, handler) for handler in self._due_handlers(host)]
            if host in self._unchecked_hosts.get(play.address, ()):
                self._unchecked_hosts[play.address].remove(host)
                pre, post = self._variables.preparation.sections[play.address]
                tasks = [*pre, *tasks, *post]
            self._check(host, task, tasks)

    def _due_handlers(self, host: str) -> list[Task]:
        """Return the play's handlers that are due on `host`, and remove them from `_unmatched_handlers`."""
        handlers, unmatched = self._batch.handlers, self._unmatched_handlers.get(host, {})
        all_handlers = tasks_of([handlers.block])
        due: set[Task] = set()
        for key, work in list(unmatched.items()):
            if work.kind is PendingKind.NOTIFICATION:
                found = set(handlers.find(work.name))
            else:
                found = {handler for handler in all_handlers if handler_key(handler) == key}
            if found:
                del unmatched[key]
                due |= found
        return [handler for handler in all_handlers if handler in due]

    def _needs_of(self, host: str, handler: Task) -> TaskNeeds:
        undefined = self._undefined(host, handler, sorted(self._profiles[handler].required))
        return TaskNeeds(str(handler.label), undefined, names_set_by(handler), sets_any_name(handler))

    def _check(self, host: str, last_flush: Task, tasks: Sequence[TaskNeeds]) -> None:
        """Note the first of `tasks` that lacks a variable which none of the play's handlers or earlier `tasks` sets.

        Variables are looked up as at `last_flush`, the end of the play. A missing one is an error, unless it may still
        appear: as a fact, from a task that is run again after the removals, or from a task that may set any name.
        """
        known = {name for handler in tasks_of([self._batch.handlers.block]) for name in names_set_by(handler)}
        may_be_set = False
        for task in tasks:
            if names := self._undefined(host, last_flush, (name for name in task.undefined if name not in known)):
                set_later = self._variables.preparation.variables
                certain = [name for name in names if not (name.startswith("ansible_") or name in set_later)]
                if certain and not may_be_set:
                    self.errors[self._undefined_message(f"'{task.label}'", certain[0])].append(host)
                else:
                    self.warnings[self._undefined_message(f"'{task.label}'", names[0])].append(host)
                return
            known.update(task.sets)
            may_be_set |= task.may_set_any

    def _undefined(self, host: str, task: Task, names: Iterable[str]) -> list[str]:
        templar = self._batch.context.variables.templar(host, self._batch.play, task)
        builtins = cast("Collection[str]", templar.environment.jinja.globals)  # pyright: ignore[reportUnknownMemberType]
        return [name for name in names if name not in builtins and templar.scope.get(name) is MISSING]

    def _undefined_message(self, subject: str, name: str) -> str:
        text = f"{subject} needs the variable '{name}', which is undefined"
        setter = self._variables.preparation.skipped.get(name)
        return f"{text}, because an undo does not run the task '{setter}'" if setter else text

    def lines(self) -> Iterator[str]:
        """Yield the warnings and errors."""
        for heading, problems in (("Warning", self.warnings), ("Error", self.errors)):
            yield from (f"{heading}: on {join_names(hosts)}, {text.rstrip('.')}." for text, hosts in problems.items())


class _Prompts(Observer):
    """Answers `vars_prompt`, and ignores the results of tasks."""

    def __init__(self, runs: PartialRuns) -> None:
        self._runs = runs

    def prompt(self, play: Play, entry: Mapping[str, object], ask: Callable[[], object]) -> object:
        return self._runs.prompt(play, entry, ask)
