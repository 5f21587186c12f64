"""Find the effects of commands whose task or loop item is gone from a plan, with the evidence that orphans need.

A command is skipped once its work is done, and a loop may list only what a host still lacks. Neither ends an effect.
"""

from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence
from functools import cached_property

from pyplay.base.dataclass import replace
from pyplay.base.source.read_log import VARIABLE
from pyplay.language.playbook.addresses import stable_address
from pyplay.ledger.kinds.observed import Effect
from pyplay.ledger.model import ACTION, Key, LedgerEntry
from pyplay.state.plan.model.removals import LeftEffect
from pyplay.state.recording.api import deciding_paths, following_tasks, task_texts
from pyplay.state.recording.worker.api import UNKNOWN_ITEM
from pyplay.state.removal.common.readers import overwritten_by
from pyplay.state.removal.left_effects import with_files
from pyplay.state.removal.orphans.evidence import ruling_on_task
lazy from pyplay.state.removal.execute.remover import Remover
lazy from pyplay.state.removal.orphans.coverage import PlanCoverage
lazy from pyplay.state.removal.orphans.remaining_doubts import RemainingDoubts
lazy from pyplay.state.removal.orphans.trace import Evaluation, Trace


class GoneTasks:
    """Compares recorded effects with the plan of `coverage`."""

    def __init__(self, remover: Remover, coverage: PlanCoverage, trace: Trace) -> None:
        self._remover = remover
        self._coverage = coverage
        self._trace = trace

    @cached_property
    def _texts(self) -> dict[str, str]:
        return task_texts(self._coverage.loaded.tasks)

    def find(self, machine: str, effects: Sequence[Effect]) -> Iterator[LeftEffect]:
        """Yield those of the `effects` on `machine` whose task or item is gone. This is a `FindEnded`."""
        by_host: defaultdict[str, list[Effect]] = defaultdict(list)
        for effect in effects:
            by_host[effect.host].append(effect)
        for host, own in by_host.items():
            candidates = [LeftEffect(machine, effect) for effect in following_tasks(own, self._texts)]
            # Most are settled without the records of earlier applies, which only add doubts about missing inputs.
            ended = self._ended(candidates, self._coverage.remaining_doubts(None, "", frozenset()))
            for doubts in self._recorded_doubts(machine, host) if ended else ():
                ended = self._ended(ended, doubts) if doubts else []
            yield from self._without_declared_files(host, ended) if ended else ()

    def _recorded_doubts(self, machine: str, host: str) -> set[RemainingDoubts | None]:
        """Return the doubts that follow from each apply with a claim of `host`. None stands for a newer checkout."""
        coverage = self._coverage
        entries = self._remover.ledger.entries_without_members(machine).values()
        claims = ((entry, claim) for entry in entries for claim in entry.claims)
        return {
            None
            if coverage.newer_checkout(entry, claim)
            else coverage.remaining_doubts(coverage.records.of(entry, claim), claim.sources, frozenset())
            for entry, claim in claims
            if (claim.stack, claim.host) == (coverage.stack, host)
        }

    def _ended(self, candidates: Sequence[LeftEffect], doubts: RemainingDoubts) -> list[LeftEffect]:
        return [ended for each in candidates if (ended := self._if_ended(each, doubts))]

    def _if_ended(self, left: LeftEffect, doubts: RemainingDoubts) -> LeftEffect | None:
        """Return `left` if its task is deleted or switched off, or its item is dropped."""
        effect, claim = left.effect, left.claim
        if not effect.address:
            return left
        evidence = self._coverage.evidence(LedgerEntry(key=Key(left.machine, ACTION, "")), claim, doubts.missing_tasks)
        if not (evidence.task_exists and evidence.is_in_play):
            ruling = ruling_on_task(evidence._replace(has_record=True, has_same_sources=True))
            return left if ruling.has_ended else None
        evaluation = self._coverage.deciding_evaluation(claim)
        # An undecided task has no items if its loop is what the plan cannot evaluate.
        if evaluation is None or (evaluation.unfinished and not evaluation.loop_items) or effect.notified_by:
            return None
        task = evaluation.task
        is_include = stable_address(task.address) != stable_address(effect.address)  # it has not loaded the task
        if is_include or (evaluation.reads.false_conditions and evaluation.is_skipped and not evaluation.loop_items):
            is_off = bool(evaluation.reads.false_conditions)
            if not doubts.is_decision(evaluation) or (is_off and not evaluation.reads.guards):  # as with `when: false`
                return None
            return replace(left, is_off=is_off, is_dropped=task.loop is not None and not is_off)
        if effect.item and task.loop is not None and self._has_dropped(effect, evaluation, doubts):
            return replace(left, is_dropped=True)
        return None

    def _has_dropped(self, effect: Effect, evaluation: Evaluation, doubts: RemainingDoubts) -> bool:
        """Whether the loop of `evaluation` lacks the item of `effect`, and so does each loop whose results it reads."""
        findings, items = doubts.findings_of_loop(evaluation), evaluation.loop_items
        if findings is None or effect.item in items:
            return False
        on_host = self._trace.by_host[effect.host]
        findings -= {evaluation.task.address, *_other_registrations(evaluation, on_host.values())}
        sources = [on_host.get(address) for address in findings]
        for source in sources:
            if source is None or source.task.loop is None or doubts.findings_of_loop(source) is None:
                return False
            # The items must be the results themselves, and not something that the host has listed in them.
            is_one_for_one = len(items) == len(source.loop_items) and set(items) <= {*source.loop_items, UNKNOWN_ITEM}
            is_same_loop = is_one_for_one or set(items) <= set(source.loop_items)
            if not is_same_loop or not {effect.item, UNKNOWN_ITEM}.isdisjoint(source.loop_items):
                return False
        return bool(sources) or UNKNOWN_ITEM not in items

    def _without_declared_files(self, host: str, ended: Sequence[LeftEffect]) -> list[LeftEffect]:
        """Return `ended` without the files that a command of the plan writes, or that a new task manages."""
        steps = self._coverage.plan.hosts[host].steps
        created = {path for step in steps for _, path in deciding_paths(step)}
        created.update(path for step in steps for path in overwritten_by(step))
        managed = {resource.id.identity for step in steps for resource in step.managed}
        return with_files(
            ended, lambda left, file: file.path not in created and (left.is_dropped or file.path not in managed)
        )


def _other_registrations(looped: Evaluation, evaluations: Iterable[Evaluation]) -> set[str]:
    """Return the addresses of the tasks that register a name which the loop of `looped` reads from another task."""
    names = {read.name for read in looped.reads.loop if read.kind == VARIABLE}
    tasks = [evaluation.task for evaluation in evaluations]
    latest = {task.register: task for task in tasks[: tasks.index(looped.task)]}
    return {task.address for task in tasks if task.register in names and task is not latest.get(task.register)}
