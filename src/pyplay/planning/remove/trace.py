"""The record of which tasks a plan has evaluated on each host. Steps cannot tell that: a skipped task has none."""

from __future__ import annotations

from collections import defaultdict
from typing import TYPE_CHECKING, NamedTuple

from pyplay.planning.model.steps import Verdict
from pyplay.planning.record.attachments import steps_of
from pyplay.playbook.action_table import traits_of

if TYPE_CHECKING:
    from pyplay.contract.messages import TaskResult
    from pyplay.playbook.model import Task
    from pyplay.variables.store import Store

_UNFINISHED = (Verdict.FAILURE, Verdict.UNDECIDED, Verdict.CONTINGENT)


class Evaluation(NamedTuple):
    """How the evaluation of `task` went. Hosts on which it went alike share one value.

    Attributes:
        unfinished: The verdict that kept it from being evaluated to the end, if any.
        is_skipped: Whether the task was skipped entirely.
        false_condition: The text of the condition that skipped it, if it has no loop.
        setback: An earlier event that may have left the host's variables incomplete, such as a rescued failure.
        has_facts: Whether the host's facts had been gathered.
    """

    task: Task
    unfinished: Verdict | None = None
    is_skipped: bool = False
    false_condition: str | None = None
    setback: str = ""
    has_facts: bool = False


class Trace:
    """Collects the evaluations of a plan, whose variables are in `store`.

    A meta task is recorded only where it has ended a host, a role or a play.

    Attributes:
        evaluations: All distinct evaluations, in the order in which they first happened.
        by_host: The evaluations of each host, by the task's address.
        variables: The names of the variables that each task has set, other than facts.
        facts: The names of all facts that tasks have returned.
        failures: By host, a phrase about its first failure.
    """

    def __init__(self, store: Store) -> None:
        self._store = store
        self.evaluations: dict[Evaluation, Evaluation] = {}
        self.by_host: defaultdict[str, dict[str, Evaluation]] = defaultdict(dict)
        self.variables: defaultdict[Task, set[str]] = defaultdict(set)
        self.facts: set[str] = set()
        self.failures: dict[str, str] = {}

    def add_result(self, task: Task, result: TaskResult, unread_file: str = "") -> None:
        """Record a result. `unread_file` is one of the play's `vars_files` that the host goes without."""
        verdicts = {step.verdict for step in steps_of(result)}
        if result.failed or result.unreachable or result.upstream or _has_loaded_nothing(task, result):
            verdicts.add(Verdict.FAILURE)
        unfinished = next((verdict for verdict in _UNFINISHED if verdict in verdicts), None)
        condition = result.result.get("false_condition") if result.skipped and not result.looped else None
        evaluation = Evaluation(task, unfinished, result.skipped, None if condition is None else str(condition))
        self.add(result.host, evaluation, unread_file)
        if unfinished is Verdict.FAILURE:
            self.failures.setdefault(result.host, f"the failure of '{task.label}' was ignored or rescued")
        for layer, by_host in result.store.items():
            (self.facts if layer == "facts" else self.variables[task]).update(*by_host.values())

    def add(self, host: str, evaluation: Evaluation, unread_file: str = "") -> None:
        """Record `evaluation`, together with what the variables of `host` lack at this point."""
        setback = self.failures.get(host) or (unread_file and f"the vars file {unread_file} was not read")
        evaluation = evaluation._replace(setback=setback, has_facts="ansible_os_family" in self._store.facts(host))
        self.by_host[host][evaluation.task.address] = self.evaluations.setdefault(evaluation, evaluation)


def _has_loaded_nothing(task: Task, result: TaskResult) -> bool:
    """Whether `task` has failed to load a file of variables, although its `failed_when` says otherwise."""
    is_loader = traits_of(task.resolved_action).layer == "include_vars"
    results = result.result.get("results", ()) if result.looped else [result.result]
    return is_loader and any("failed_when_suppressed_exception" in each for each in results)
