"""Note during planning which tasks were evaluated on each host, how that went, and what they read.

A prune must tell a task that the user has switched off from one that was never reached. The plan's steps cannot,
because neither has a step. So the planner also passes each result to a `Trace`, which `uncertain_tasks` reads
afterwards.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Collection, Iterable
from typing import Any, NamedTuple

from pyplay.base.source.read_log import Read
from pyplay.language.playbook.action_table import traits_of
from pyplay.language.playbook.addresses import Address
from pyplay.language.playbook.model import Task, TaskKind
from pyplay.language.playbook.sections import Section
from pyplay.state.plan.model.steps import Plan, Verdict
from pyplay.state.recording.worker.api import NO_READS, Attachments, TaskReads, steps_of
lazy from pyplay.run.project import Project
lazy from pyplay.scheduler.batch import Batch
lazy from pyplay.tasks.contract.messages import TaskResult

type PlanRevision = Callable[[str, Collection[str], Callable[[Plan, "Trace"], Any]], Any]

_UNFINISHED = (Verdict.FAILURE, Verdict.UNDECIDED, Verdict.CONTINGENT)


class Evaluation(NamedTuple):
    """How the evaluation of `task` went. Hosts on which it went alike share one value.

    Attributes:
        unfinished: The verdict that kept it from being evaluated to the end, if any.
        is_skipped: Whether the task was skipped entirely.
        reads: What the task has read.
        vars_files: What was read to find the play's `vars_files`.
        earlier_doubt: A doubt from an earlier event that may have left variables unset, such as a rescued failure.
        has_facts: Whether the host's facts had been gathered.
        skipped_items: What identifies each loop item that was skipped.
        loop_items: What identifies each item, if `recording.worker.loop_items` has that for the task.
    """

    task: Task
    unfinished: Verdict | None = None
    is_skipped: bool = False
    reads: TaskReads = NO_READS
    vars_files: frozenset[Read] = frozenset()
    earlier_doubt: str = ""
    has_facts: bool = False
    skipped_items: tuple[str, ...] = ()
    loop_items: tuple[str, ...] = ()


class Trace:
    """Collects the evaluations of a plan of `project`.

    A meta task is recorded only where it has ended a host, a role or a play.

    Attributes:
        evaluations: All distinct evaluations, in the order in which they first happened.
        by_host: The evaluations of each host, by the task's address.
        variables: The names of the variables that each task has set, other than facts.
        facts: The names of all facts that tasks have returned.
        facts_by_task: The same for each task, apart from those that gather facts.
        failures: By host, the doubt that its first failure causes.
        rolling_plays: The addresses of the rolling plays.
        flushed_early: The hosts and rolling plays in which a `meta: flush_handlers` follows the last notifying task,
            not counting `pre_tasks` and `post_tasks`. Such a play may have its drain among its `tasks`.
        plan_revision: Plans a stored revision on some hosts. It returns what its last argument makes of that plan and
            its trace, or None.
    """

    def __init__(self, project: Project, plan_revision: PlanRevision | None = None) -> None:
        self.plan_revision = plan_revision
        self._store = project.store
        self._controller_reads = project.reads.parts
        self.evaluations: dict[Evaluation, Evaluation] = {}
        self.by_host: defaultdict[str, dict[str, Evaluation]] = defaultdict(dict)
        self.variables: defaultdict[Task, set[str]] = defaultdict(set)
        self.facts: set[str] = set()
        self.facts_by_task: defaultdict[Task, set[str]] = defaultdict(set)
        self.failures: dict[str, str] = {}
        self.rolling_plays: set[str] = set()
        self.flushed_early: set[tuple[str, str]] = set()
        self._rolling_play = ""  # the address of the current play, if it is rolling
        self._outer_tasks = Section(())  # its `pre_tasks` and `post_tasks`

    def add_batch(self, batch: Batch) -> None:
        """Record that `batch` begins."""
        play = batch.play
        self._rolling_play = play.address if batch.rollout.is_rolling else ""
        if self._rolling_play:
            self.rolling_plays.add(play.address)
            self._outer_tasks = Section([*play.pre_tasks, *play.post_tasks])

    def add_flush(self, hosts: Iterable[str], task: Task) -> None:
        """Record that `hosts` have reached the `meta: flush_handlers` of `task`."""
        if self._rolling_play and task.address not in self._outer_tasks:
            self.flushed_early.update((host, self._rolling_play) for host in hosts)

    def add_result(self, task: Task, result: TaskResult) -> None:
        """Record the evaluation that `result` shows, and the names of the variables and facts that it sets."""
        # If a task notifies after a flush, handlers still run at the end of the play, so the flush was not early.
        if self._rolling_play and task.notify and task.kind is TaskKind.TASK and task.address not in self._outer_tasks:
            self.flushed_early.discard((result.host, self._rolling_play))
        verdicts = {step.verdict for step in steps_of(result)}
        if result.failed or result.unreachable or result.upstream or _has_loaded_nothing(task, result):
            verdicts.add(Verdict.FAILURE)
        unfinished = next((verdict for verdict in _UNFINISHED if verdict in verdicts), None)
        attached: Attachments = result.attachments or Attachments()
        evaluation = Evaluation(task, unfinished, result.skipped, attached.reads)
        self._add(
            result.host, evaluation._replace(skipped_items=attached.skipped_items, loop_items=attached.loop_items)
        )
        if unfinished is Verdict.FAILURE:
            self.failures.setdefault(result.host, f"the failure of '{task.label}' was ignored or rescued")
        for layer, by_host in result.store.items():
            names = self.facts if layer == "facts" else self.variables[task]
            names.update(*by_host.values())
            if layer == "facts" and not traits_of(task.resolved_action).gathers_facts:
                self.facts_by_task[task].update(*by_host.values())

    def add_ending(self, host: str, task: Task) -> None:
        """Record that the meta `task` has ended a role, a play or `host`."""
        reads = frozenset(self._controller_reads.get(("meta", task.id, host), ()))
        self._add(host, Evaluation(task, reads=TaskReads(reads)))

    def _add(self, host: str, evaluation: Evaluation) -> None:
        """Record `evaluation`, together with what the variables of `host` lack at this point."""
        read_keys = [("vars_files", evaluation.task.play_id, name) for name in ("", host)]  # "" is for all hosts
        evaluation = evaluation._replace(
            vars_files=frozenset(read for key in read_keys for read in self._controller_reads.get(key, ())),
            earlier_doubt=self.failures.get(host, ""),
            has_facts="ansible_os_family" in self._store.facts(host),
        )
        shared = self.evaluations.setdefault(evaluation, evaluation)
        self.by_host[host][evaluation.task.address] = shared


def entered_by(addresses: Iterable[str]) -> set[str]:
    """Return `addresses`, and those of the plays, roles, includes and files around them."""
    return {outer for address in addresses for outer in Address(address).lineage()}


def _has_loaded_nothing(task: Task, result: TaskResult) -> bool:
    """Whether `task` has failed to load a file of variables, although its `failed_when` says otherwise."""
    is_loader = traits_of(task.resolved_action).layer == "include_vars"
    results = result.result.get("results", ()) if result.looped else [result.result]
    return is_loader and any("failed_when_suppressed_exception" in item_result for item_result in results)
