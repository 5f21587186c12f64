"""The graph strategy: each task starts as soon as its dependencies finish, so a host can run several at once.

A *fence* is a task at which all hosts must synchronize: an include, a meta task, a handler, a `run_once` task and so
on. Fences run as under the linear strategy. The tasks between two fences form a *stage*, which `StageRun` runs as one
graph. Some stages must run one task at a time, for example under `--step` or `any_errors_fatal`.
"""

from collections.abc import Mapping, Sequence

from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.model import Diagnostic, Severity
from pyplay.language.playbook.compile import compile_play
from pyplay.language.playbook.model import Block, Task, TaskKind
from pyplay.language.playbook.walk import tasks_of
from pyplay.scheduler.graph.analysis import Analysis
from pyplay.scheduler.graph.names import TaskNames
from pyplay.scheduler.graph.profiles import Profiles, fence_of
from pyplay.scheduler.graph.units import Unit
from pyplay.scheduler.graph.variables import PlayVariables
from pyplay.scheduler.graph_run.skipped_tasks import SkippedTasks, report_skipped
from pyplay.scheduler.graph_run.stage_run import StageRun
from pyplay.scheduler.graph_run.stages import advance_past, next_stage, units_after_new_facts
from pyplay.scheduler.state import HostState
from pyplay.scheduler.strategy.linear import Linear
from pyplay.tasks.contract.messages import TaskResult
lazy from pyplay.scheduler.batch import Batch


class GraphStrategy(Linear):
    """Runs a batch stage by stage."""

    def __init__(self, batch: Batch) -> None:
        super().__init__(batch)
        self.forks = min(self.forks, batch.context.options.parallelism or self.forks)
        self._names = TaskNames(compile_play(batch.play))
        self._skipped_tasks = SkippedTasks(self._names)
        self._sequential_tasks: set[Task] = set()  # the tasks of stages that run one task at a time
        # `_reorder` inserts a reordered copy of a stage, which ends with a marker task. This maps each marker to the
        # units (tasks or blocks) of the original stage, which a host skips when it reaches the marker.
        self._end_markers: dict[Task, Sequence[Unit]] = {}
        self._cuts: set[Unit] = set()  # units that must start a new stage

    def run(self) -> None:
        """Run until no host has a task left."""
        super().run()
        self._show_skipped_before(None)

    def advance(self, task: Task, states: Mapping[str, HostState]) -> None:
        """Run the stage that begins with `task`, or only `task` if it is a fence."""
        hosts = list(states)
        if task in self._end_markers:
            self.commit(task, states)
            self._skip_units(hosts, self._end_markers[task])
            return
        analysis = None if task in self._sequential_tasks or fence_of(task) else self._analyse_next_stage(hosts)
        if analysis is None or len(analysis.tasks) == 1:
            super().advance(task, states)
        elif not self._must_run_sequentially(analysis.tasks):
            self._run_stage(analysis, hosts)
        else:
            self._sequential_tasks.update(analysis.tasks)
            if analysis.ordered is analysis.items:
                super().advance(task, states)
            else:
                self._reorder(analysis, hosts)

    def _analyse_next_stage(self, hosts: Sequence[str]) -> Analysis | None:
        """Return the dependency analysis of the stage that `hosts` run next, or None if the next task is a fence."""
        iterator, profiles = self.batch.iterator, self._profiles(hosts)
        awaited = {iterator.peek(host)[1] for host in self.batch.live.keys() - hosts}
        units = next_stage(map(iterator.state, hosts), profiles, awaited, self._cuts)
        if not units:
            return None
        guarded = advance_past(iterator.state(hosts[0]), units[:1]).guarded
        analysis = Analysis(units, profiles, self._names, wanted=self.batch.is_selected, guarded=guarded)
        if analysis.ordered is units and (cuts := units_after_new_facts(units)):
            self._cuts.update(cuts)
            return self._analyse_next_stage(hosts)
        return analysis

    def _profiles(self, hosts: Sequence[str]) -> Profiles:
        return Profiles(PlayVariables(self.context.variables.templar, self.batch.play, hosts))

    def _must_run_sequentially(self, tasks: Sequence[Task]) -> bool:
        """Whether each result has to be processed before the next task starts."""
        context, play = self.context, self.batch.play
        if context.options.planning or context.stepper.active or context.settings.enable_task_debugger:
            return True
        default = context.settings.any_errors_fatal
        fatal = any(default if task.any_errors_fatal is None else task.any_errors_fatal for task in tasks)
        if fatal or play.max_fail_percentage is not None:
            keyword = "any_errors_fatal" if fatal else "max_fail_percentage"
            message = f"{keyword} needs all hosts in lock-step, so the graph strategy runs one task at a time here"
            context.reporter.warn(Diagnostic("graph-in-line", message, play.origin, severity=Severity.WARNING))
            return True
        return any(task.debugger not in (None, "never") or context.observer.needs_planned_order(task) for task in tasks)

    def _run_stage(self, analysis: Analysis, hosts: Sequence[str]) -> None:
        """Run a stage as one graph, and then move each host to its position after the stage."""
        batch, units = self.batch, analysis.items
        self._skip_units(hosts, units[:1])
        stage = StageRun(self, analysis, hosts)
        stage.run()
        self._skip_units([host for host in hosts if host in batch.live], units[1:])
        for host, task in stage.lost.items():  # after clear_host_errors, the host resumes after that task
            if not batch.iterator.failed(host):
                last = next(number for number, unit in enumerate(units) if task in tasks_of([unit]))
                self._skip_units([host], units[1 : last + 1])
        for host, name in stage.failed.items():
            before = batch.iterator.state(host)
            if host in batch.live and not batch.fail(host):
                self._skipped_tasks.add(host, before, batch.iterator.state(host), name)

    def _reorder(self, analysis: Analysis, hosts: Sequence[str]) -> None:
        """Run the stage on `hosts` in dependency order instead of the written order."""
        iterator = self.batch.iterator
        marker = replace(analysis.tasks[0], kind=TaskKind.META, implicit=True, role=None)
        self._end_markers[marker] = analysis.items[1:]
        self._skip_units(hosts, analysis.items[:1])
        iterator.move_cursor(hosts[0])
        iterator.insert(Block(tasks=[Block(tasks=[*analysis.ordered, marker])]), dict.fromkeys(hosts, (0,)))

    def _skip_units(self, hosts: Sequence[str], units: Sequence[Unit]) -> None:
        """Move `hosts` past `units` without running them."""
        iterator, after = self.batch.iterator, dict["HostState", "HostState"]()
        for host in hosts:
            state = iterator.state(host)
            iterator.commit(host, after.get(state) or after.setdefault(state, advance_past(state, units)))

    def on_included(self, include: Task, blocks: Sequence[Block], hosts: Sequence[str]) -> None:
        """Register the names of the included tasks. Raises PlaybookError for an unknown dependency or a cycle."""
        self._names.add(blocks, include)
        if any(task.depends_on for task in tasks_of(blocks)):
            Analysis(blocks, self._profiles(hosts), self._names, wanted=self.batch.is_selected)

    def on_result(self, task: Task, result: TaskResult) -> None:
        """Process the result of a task that ran outside a stage. If it failed, the host skips all later tasks."""
        host, iterator = result.host, self.batch.iterator
        before = iterator.state(host)
        super().on_result(task, result)
        if result.failed and not (result.ignored or result.halts or before.guarded or task in self._sequential_tasks):
            self._skipped_tasks.add(host, before, iterator.state(host), self.batch.renderer.name(task, host))

    def announce(self, task: Task, host: str, name: str | None = None) -> None:
        """Announce `task`, and report the hosts that skip it because of an earlier failure.

        Before that, report any earlier tasks that were never announced because all their hosts had failed.
        """
        self._show_skipped_before(task)
        super().announce(task, host, name)
        self._show_skipped(task, self._skipped_tasks.take(task))

    def _show_skipped_before(self, before: Task | None) -> None:
        for task, hosts in self._skipped_tasks.before(before):
            super().announce(task, next(iter(hosts)), task.label)
            self._show_skipped(task, hosts)

    def _show_skipped(self, task: Task, hosts: Mapping[str, str]) -> None:
        for host, upstream in hosts.items():
            report_skipped(self.context, task, host, upstream)
