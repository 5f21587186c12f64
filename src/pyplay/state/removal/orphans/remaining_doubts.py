"""Find the doubts that a plan of an earlier revision cannot settle. See `experiment`.

An experiment plans the earlier revision against the same hosts as the current one. If only the earlier plan has a
resource, that normally shows that the user has removed it. But the host's state can also hide a resource that the
current revision still declares. Here the `copy` is skipped only because the key exists, so the key must not be pruned:

    - stat: {path: /etc/app.key}
      register: key
    - copy: {dest: /etc/app.key, content: "…"}
      when: force or not key.stat.exists    # `force` was true, and is now false

So a task keeps its doubt if it lacks an input, has failed, was not reached, or is skipped by a condition that reads the
host. If both revisions skip the same task or loop item, that casts no doubt on other tasks or items.
"""

from collections import defaultdict
from collections.abc import Callable, Collection, Iterable
from typing import Any

from pyplay.base.source.read_log import LOOP_ITEM, STATE, VARIABLE, Read
from pyplay.language.playbook.action_table import traits_of
from pyplay.language.playbook.model import LoopControl, Task, TaskKind
from pyplay.scheduler.graph.profiles import names_set_by
from pyplay.state.plan.model.steps import Verdict
from pyplay.state.removal.orphans.loaded_tasks import INCLUDES
from pyplay.state.removal.orphans.trace import Evaluation
from pyplay.state.removal.orphans.uncertain_tasks import UncertainTasks

_WITHHELD = "the host's state may keep the task from declaring a resource"


class RemainingDoubts(UncertainTasks):
    """The tasks that keep a doubt. `new_omissions` are the evaluations that omit more than in the earlier revision.

    Attributes:
        findings: For each evaluation, the addresses of the tasks that contacted a host and whose results it has read,
            directly or through other variables. In the example above, the `copy` has the `stat` as its finding.
        withheld: The evaluations that have failed, or in which the host's state may have skipped the task or an item.
    """

    counts_state = False  # reading the host's state is no doubt in itself; `_is_withheld` finds where it matters

    def __init__(self, *args: Any, new_omissions: Collection[Evaluation], **options: Any) -> None:
        self._new_omissions = new_omissions
        self._state_variables: set[str] = set()  # the variables whose values depend on the host's state
        self._findings_by_variable: defaultdict[str, set[str]] = defaultdict(set)
        self._include_items: dict[tuple[str, str], set[str]] = {}  # findings, by address and loop variable
        self.findings: dict[Evaluation, set[str]] = {}
        self.withheld: set[Evaluation] = set()
        super().__init__(*args, **options)

    def _doubt_of(self, evaluation: Evaluation, doubt_about: Callable[[Iterable[Read]], str]) -> str:
        """Return the doubt of `evaluation`. It spreads only if an input is missing, or the omission is new."""
        self._follow_state(evaluation)
        # First find only the doubt from missing inputs. `_is_withheld` deals with failures.
        doubt = super()._doubt_of(evaluation._replace(unfinished=None), doubt_about)
        if not self._is_withheld(evaluation):
            return doubt
        self.withheld.add(evaluation)
        is_new = evaluation in self._new_omissions
        has_failed = evaluation.unfinished is Verdict.FAILURE
        if is_new and has_failed:
            self._doubts.all_variables = _WITHHELD
        if not (is_new or doubt):
            self._contained.add(evaluation)
        # If both revisions skip the same loop items, the task keeps no doubt about its other items.
        return _WITHHELD if is_new or has_failed or not evaluation.skipped_items else doubt

    def is_decision(self, evaluation: Evaluation) -> bool:
        """Whether all that `evaluation` omits follows from complete configuration."""
        reads = (evaluation.reads.guards if evaluation.is_skipped else ()) or evaluation.reads.deciding
        has_doubt = self._doubt_by_evaluation[evaluation] or evaluation in self.withheld
        return not (has_doubt or self._findings_in(reads, evaluation.task) or self._has_state(reads))

    def findings_of_loop(self, evaluation: Evaluation) -> set[str] | None:
        """Return the `findings` of the loop alone, or None if it may lack items for any other reason."""
        reads, task = evaluation.reads.loop, evaluation.task
        doubt = self._doubts.about(reads, self._loader.plays[task.play_id], has_facts=evaluation.has_facts)
        unexplained = (read for read in reads if not self._findings_in([read], task))
        return None if doubt or self._has_state(unexplained) else self._findings_in(reads, task)

    def _is_withheld(self, evaluation: Evaluation) -> bool:
        """Whether a failure or the host's state may have kept the task from declaring a resource."""
        task = evaluation.task
        if evaluation.unfinished in (Verdict.FAILURE, Verdict.CONTINGENT):
            return True
        if task.kind is TaskKind.META:
            return self._has_state(evaluation.reads.deciding)
        if evaluation.is_skipped or evaluation.reads.false_conditions:
            return self._is_skipped_by_state(evaluation)
        # An include that ran may have chosen its file by a result from the host.
        return bool(self.findings[evaluation]) and task.kind in INCLUDES and task.loop is None

    def _is_skipped_by_state(self, evaluation: Evaluation) -> bool:
        """Whether the host's state may be why the task, or one of its loop items, was skipped."""
        guards = evaluation.reads.guards  # what the false conditions have read
        # If a false condition reads the loop item, all reads of the loop count. They also count if the task was skipped
        # because its loop is empty, in which case there are no guards.
        depends_on_items = not guards or LOOP_ITEM in guards
        findings = self.findings[evaluation] if depends_on_items else self._findings_in(guards, evaluation.task)
        return bool(findings) or self._has_state((*guards, *self._recorded_reads(evaluation)))

    def _has_state(self, reads: Iterable[Read]) -> bool:
        return any(map(self._is_state, reads))

    def _is_state(self, read: Read) -> bool:
        """Whether the value of `read` depends on the host's state."""
        if read.kind != VARIABLE:
            return read.kind == STATE
        return read.name in self._state_variables or self._doubts.is_changing_fact(read)

    def _findings_in(self, reads: Iterable[Read], task: Task) -> set[str]:
        """Return the addresses of the tasks whose results have gone into the `reads` of `task`."""
        names = {read.name.removeprefix("ansible_facts.") for read in reads if read.kind == VARIABLE}
        findings = set[str]().union(*(self._findings_by_variable[name] for name in names))
        # Inside a looped include, the loop variable carries the findings of the include's loop.
        for (include, loop_variable), of_items in self._include_items.items():
            if loop_variable in names and task.address.startswith(include):
                findings |= of_items
        return findings

    def _follow_state(self, evaluation: Evaluation) -> None:
        """Note which results have gone into `evaluation`, and pass them on to the variables that it sets."""
        task = evaluation.task
        reads = evaluation.reads.deciding
        findings = self.findings[evaluation] = self._findings_in(reads, task)
        if findings and task.kind in INCLUDES and task.loop is not None:
            self._include_items[task.address, (task.loop_control or LoopControl()).loop_var] = findings
        variables = {*names_set_by(task), *self._trace.variables.get(task, ())}
        if task.register or findings or self._has_state(reads):
            self._state_variables |= variables
        # The result of a task that has asked the host, such as `stat`, goes into the variables that it sets.
        is_finding = traits_of(task.resolved_action).contacts_host and not evaluation.is_skipped
        for name in (*variables, *self._trace.facts_by_task.get(task, ())):
            self._findings_by_variable[name] |= findings | ({task.address} if is_finding else set())
