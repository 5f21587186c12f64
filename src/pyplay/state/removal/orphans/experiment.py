"""Settle a doubt by experiment: plan the revision that last declared the resource, on the hosts as they are now.

With `loop: "{{ people | with_shell }}"`, the project's filter may read the host, so a shorter loop proves nothing. But
if the earlier revision still declares bob's file and the current one does not, the user's edit is the only difference.

A revision is planned only for a claim that has no `remaining_doubts`, and only once. If it is not stored or cannot be
planned, the doubt stays.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Set as AbstractSet
from functools import cache, cached_property
from typing import NamedTuple

from pyplay.base.state import is_before
from pyplay.language.playbook.addresses import Address, stable_address
from pyplay.language.playbook.model import TaskKind
from pyplay.ledger.drift import watched_groups
from pyplay.ledger.model import Claim, Key, LedgerEntry
from pyplay.ledger.store.sql import Ledger
from pyplay.state.plan.model.reports import reports_of
from pyplay.state.plan.model.steps import Expectation, HostPlan, Plan, Step, Verdict
from pyplay.state.plan.model.words import words_in
from pyplay.state.recording.api import runs_by_stack, task_digest
from pyplay.state.removal.orphans.trace import Evaluation, Trace
from pyplay.state.removal.orphans.uncertain_tasks import with_texts
lazy from pyplay.state.removal.orphans.coverage import PlanCoverage
lazy from pyplay.state.removal.orphans.possible_owners import PossibleOwners

NO_KEY = ("", "[]")  # the `Step.key` of a loop item that is hidden or has no name


class RevisionResult(NamedTuple):
    """What the plan of a revision has found on one host. Items are named by their task's address and loop key.

    Attributes:
        resources: The resources that it declares. A user comes with the groups that are declared for it.
        items: The items that it has evaluated.
        undecided: The loop items that are expected to run, but whose resources are unknown.
        omissions: The `_omissions` of each task, by its address.
        tasks: The `task_digest` of each task that it has evaluated.
        calls: Its steps of third-party modules, as `with_texts` returns them.
        new_omissions: The evaluations of the current plan, on any host, that omit more than it does.
    """

    resources: dict[Key, set[str]]
    items: set[str]
    undecided: set[str]
    omissions: dict[str, Counter[str]]
    tasks: set[str]
    calls: list[tuple[Step, set[str]]]
    new_omissions: frozenset[Evaluation] = frozenset()


class Experiment:
    """Settles the doubts of the plan of `coverage`."""

    def __init__(self, coverage: PlanCoverage, trace: Trace, ledger: Ledger) -> None:
        self._coverage = coverage
        self._trace = trace
        self._ledger = ledger
        self._runs = [run for run in reversed(runs_by_stack(ledger).get(coverage.stack, ())) if run.revision]
        self._result_for = cache(self._plan_revision)

    def settles(self, owners: PossibleOwners, entry: LedgerEntry, claim: Claim, groups: AbstractSet[str]) -> bool:
        """Whether the earlier revision declares the resource of `claim`, and the current one surely does not.

        For a user who stays, the question is about its `groups`. The first call for a revision plans it on the hosts.
        """
        # Planning a revision is slow, so first look for the doubts that remain whatever it shows.
        if not self._revision_of(entry, claim) or self._has_doubt(owners, entry, claim, earlier=None):
            return False
        earlier = self.earlier(entry, claim)
        if earlier is None:
            return False
        steps = self._coverage.steps_by_address(claim.host).get(claim.address, ())
        is_item_gone = all(step.key != claim.item for step in steps)
        # The earlier plan may not know the resources of a loop item. It is then enough that the item is gone now.
        has_lost_item = claim.address + claim.item in earlier.undecided and is_item_gone
        is_declared = entry.key in earlier.resources and groups <= earlier.resources[entry.key]
        return (is_declared or has_lost_item) and not self._has_doubt(owners, entry, claim, earlier)

    def earlier(self, entry: LedgerEntry, claim: Claim) -> RevisionResult | None:
        """Return what the revision that last declared the resource does on the claim's host, if it can be planned."""
        revision = self._revision_of(entry, claim)
        return self._result_for(revision).get(claim.host) if revision else None

    def _revision_of(self, entry: LedgerEntry, claim: Claim) -> str:
        record = self._coverage.records.of(entry, claim)  # it names the last apply that declared the resource
        runs = (run for run in self._runs if record and not is_before(record.run, run.name) and claim.host in run.seen)
        return next((run.revision for run in runs), "")

    @cached_property
    def _included(self) -> set[str]:
        """The digests of the included tasks. A plan enters undecided includes, which an apply may have skipped."""
        loaded = self._coverage.loaded
        return {task_digest(task) for task in loaded.tasks if loaded.include_of(task.address)}

    def _plan_revision(self, revision: str) -> dict[str, RevisionResult]:
        """Return what `revision` declares on each host."""
        by_host: dict[str, RevisionResult] = {}
        if plan_revision := self._trace.plan_revision:
            by_host = plan_revision(revision, self._coverage.plan.hosts, self._summary) or by_host
        new_omissions = frozenset(
            evaluation
            for host, earlier in by_host.items()
            for address, evaluation in self._trace.by_host.get(host, {}).items()
            if not _omissions(evaluation) <= earlier.omissions.get(address, Counter())
        )
        return {host: earlier._replace(new_omissions=new_omissions) for host, earlier in by_host.items()}

    def _summary(self, plan: Plan, trace: Trace) -> dict[str, RevisionResult]:
        """Return the declarations of the `plan` of a revision, by host."""
        by_host: dict[str, RevisionResult] = {}
        for host, host_plan in plan.hosts.items():
            omissions = {address: _omissions(evaluation) for address, evaluation in trace.by_host[host].items()}
            tasks = {task_digest(evaluation.task) for evaluation in trace.by_host[host].values()}
            result = RevisionResult({}, set(omissions), set(), omissions, tasks, with_texts(host_plan.steps))
            by_host[host] = result
            for step in host_plan.steps:
                result.items.add(step.address + step.key)
                for report in reports_of(self._coverage.stack, host, step, self._ledger.codec, with_blobs=False):
                    result.resources.setdefault(report.key, set()).update(watched_groups(report.claim.watched))
                for resource in step.outlook.declared:
                    result.resources.setdefault(Key(step.scope or host, *resource), set())
                # `undecided.condition` is set if even the step's `when` is unknown, so that it may not run at all.
                is_unguarded = not step.undecided.condition and step.outlook.expected is not Expectation.SKIPPED
                if step.verdict is Verdict.UNDECIDED and is_unguarded and step.key not in NO_KEY:
                    result.undecided.add(step.address + step.key)
        return by_host

    def _has_doubt(
        self, owners: PossibleOwners, entry: LedgerEntry, claim: Claim, earlier: RevisionResult | None
    ) -> bool:
        """Whether the current revision may still declare the resource.

        `earlier` is None before the earlier revision is planned. Then only the doubts count that no plan can settle.
        """
        coverage = self._coverage
        record = coverage.records.of(entry, claim)
        remaining = coverage.remaining_doubts(record, claim.sources, earlier.new_omissions if earlier else frozenset())
        steps = coverage.plan.hosts.get(claim.host, HostPlan()).steps
        # An undecided step would manage the resource if it ran now.
        if any(entry.key.id in step.outlook.declared for step in steps):
            return True
        if evaluation := coverage.deciding_evaluation(claim):  # of the claim's task, or of an include around it
            # The claim's loop item was skipped, and a failure or the host's state may be the reason (`withheld`).
            if evaluation in remaining.withheld and claim.item in evaluation.skipped_items:
                return True
            # The task uses the results of these steps. A `stat` among them may have found the resource, and so
            # switched the task off.
            input_steps = (step for step in steps if step.address in remaining.findings[evaluation])
            if any(_looks_at(step, entry.key.identity) for step in input_steps):
                return True
        doubted = (task for task in remaining.of(claim.host) if not _has_known_resources(task.step, claim))
        tasks = (task for task in doubted if not _is_other_item(task.step, entry, claim, earlier))
        # A task that the earlier plan has as well is not the claim's task under a new name.
        coexisting = earlier.tasks if earlier else self._included
        return record is None or owners.is_among(tasks, entry, claim, record._replace(tasks=record.tasks | coexisting))


def _omissions(evaluation: Evaluation) -> Counter[str]:
    """Return a count of all that `evaluation` has omitted, so that `<=` tells whether another one omits as much.

    The keys are the skipped loop items, and three words that count 0 or 1: the task "failed", it was "skipped" as a
    whole, or it "ended" a host, role or play. A trace has a meta task only if it has ended one of those.
    """
    omissions = Counter(evaluation.skipped_items)
    omissions["failed"] = evaluation.unfinished is Verdict.FAILURE
    omissions["skipped"] = evaluation.is_skipped and not evaluation.skipped_items
    omissions["ended"] = evaluation.task.kind is TaskKind.META
    return omissions


def _has_known_resources(step: Step, claim: Claim) -> bool:
    """Whether `step` has a preview, or is an item that only changes a setting, such as the log level of `ufw`."""
    is_item = (step.key or step.keywords.is_private_item) and step.action == claim.action
    is_setting = is_item and step.verdict in (Verdict.NONE, Verdict.CHANGE, Verdict.ACTION)
    return bool(is_setting or step.outlook.declared)


def _is_other_item(step: Step, entry: LedgerEntry, claim: Claim, earlier: RevisionResult | None) -> bool:
    """Whether `step` is another loop item of the claim's task or include, and so cannot declare the same resource."""
    item = step.address + step.key
    # The step is the claim's own item, or an include around it. An item with the key `[]` has no name and may be any.
    if step.open_ended or (claim.address + claim.item).startswith(item.removesuffix("[]")):
        return False
    is_same_task = Address(stable_address(claim.address)).is_at_or_inside(stable_address(step.address))
    if not is_same_task:
        return False
    if earlier is None or item in earlier.items:
        return True
    # The item is new, such as the key of a user who does not exist yet. It is sure to run, so if it should claim the
    # resource after all, the apply notices that and does not prune it.
    return entry.key in earlier.resources and step.verdict is Verdict.UNDECIDED and not step.undecided.condition


def _looks_at(step: Step, identity: str) -> bool:
    """Whether `step` may have found that the resource exists, as a `stat` of it or a `find` in its directory does."""
    words = words_in([step.arguments, step.answer]) | {resource.id.identity for resource in step.resources}
    directory, _, name = identity.rpartition("/")
    is_listed = not words.isdisjoint((directory, f"{directory}/")) and (step.answer is None or name in words)
    return not step.managed and (identity in words or is_listed)
