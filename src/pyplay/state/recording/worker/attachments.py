"""The data that workers send to the controller along with a task's result, in a plan, an apply or a recorded run.

The scheduler knows nothing of plans or the ledger. It only carries `TaskResult.attachments` from the worker to the
run's observer. This module defines what is in there: the plan's steps, the updates for the ledger, and what the task
read.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, NamedTuple

lazy from pyplay.base.diagnostics.model import Diagnostic
lazy from pyplay.base.source.read_log import Read
lazy from pyplay.ledger.claims import Report
lazy from pyplay.ledger.model import Key
lazy from pyplay.state.plan.model.steps import Step
lazy from pyplay.tasks.contract.messages import TaskResult
lazy from pyplay.tasks.item_outcome import ItemOutcome


class LedgerNotes(NamedTuple):
    """What the controller must record in the ledger after one task.

    Attributes:
        reports: What the task has done to each of its resources.
        machines: The name and identity of each machine that answered.
        intent_scopes: The scopes for which the task has written intents. The controller deletes those intents once it
            has recorded the outcome.
        disconnected: Whether the connection was lost during a call, which may therefore never have reached the host.
        confirmed: The resources that the task still declares, but has not reported because the ledger is up to date.
            Each comes with the task's `Claim.claimant`.
        texts: The name and blob of the texts of the reported files (see `file_texts`).
        error: Why the task's intents could not be written. The apply must then stop, whatever `rescue` would do.
        observed: The files that changed while the task ran, and that it does not manage.
    """

    reports: tuple[Report, ...]
    machines: tuple[tuple[str, Mapping[str, Any]], ...]
    intent_scopes: tuple[str, ...] = ()
    disconnected: bool = False
    confirmed: tuple[tuple[Key, tuple[str, ...]], ...] = ()
    texts: tuple[tuple[str, bytes], ...] = ()
    error: tuple[Diagnostic, ...] = ()
    observed: tuple[Report, ...] = ()


class TaskReads(NamedTuple):
    """The variables and files that one task has read on one host. See `task_reads`.

    From these, a prune tells whether a resource was dropped on purpose, or because an input has gone missing.
    Take this task:

        - template: {src: "{{ flavor }}.j2", dest: "{{ conf_dir }}/{{ item }}"}
          loop: "{{ sites }}"
          when: manage_sites

    Attributes:
        deciding: The reads that may be why the task omits a resource: `sites`, `conf_dir`, and `manage_sites` if
            it is false.
        item_names: The deciding reads that only name the resources of a loop, and drop none of its items: `conf_dir`.
        guards: The deciding reads that a false condition has made, and `read_log.LOOP_ITEM` if it read the item.
        options: The reads of the other options that may go into the name of a resource: `flavor`.
        conditions: The reads of all its conditions, each with the digest of the condition.
        false_conditions: The digests of the conditions that were false, for the task or for an item.
        loop: The reads of its loop: `sites`.
    """

    deciding: frozenset[Read] = frozenset()
    item_names: frozenset[Read] = frozenset()
    guards: frozenset[Read] = frozenset()
    options: frozenset[Read] = frozenset()
    conditions: frozenset[tuple[str, Read]] = frozenset()
    false_conditions: frozenset[str] = frozenset()
    loop: frozenset[Read] = frozenset()

    @property
    def all(self) -> frozenset[Read]:
        """All of these reads."""
        return self.deciding.union(self.options, (read for _, read in self.conditions))


NO_READS = TaskReads()


class VariableReads(NamedTuple):
    """The names of all variables that one task has read: those of its own host, and those of the `other_hosts`."""

    own_names: frozenset[str] = frozenset()
    other_hosts: frozenset[str] = frozenset()
    other_names: frozenset[str] = frozenset()


NO_VARIABLE_READS = VariableReads()


class Signature(NamedTuple):
    """The inputs that decide what one item of a planned task does. See `predict.worker.signatures`.

    Attributes:
        item: The item's position in its loop.
        digest: The digest of all that is known of it. Empty if something could not be read, such as a lookup.
        may_stand: Whether its step may be *standing*. Otherwise it only passes values on to other steps.
        names: The variables that its templates and conditions may read.
        unknown_names: Those on which `digest` would depend, if their values were known before the apply.
    """

    item: int
    digest: str
    may_stand: bool = False
    names: frozenset[str] = frozenset()
    unknown_names: frozenset[str] = frozenset()


class Attachments(NamedTuple):
    """The value of `ItemOutcome.attachments` and `TaskResult.attachments`.

    Attributes:
        steps: The steps of the item or task. A task's result has them only if a plan is made or applied.
        notes: For a task, the updates for the ledger.
        reads: For a task in a run with a ledger, what it has read.
        signatures: For a task in a plan with a ledger, those of its items that have one.
        unattributed: In an apply, the host and path of each file that changed while the task overlapped with others.
        watch_limits: In an apply, each host on which the list of changed files is incomplete, with the reason.
        skipped_items: In a plan with a ledger, the key of each loop item that was skipped, or else a digest of it.
        outside_results: In a plan with a ledger, the worker's new `OutsideCalls.results`.
        variable_reads: The variables that a task has read, if `LedgerView.notes_variable_reads` is set.
        loop_items: In a run with a ledger, what identifies each item of the task's loop. See `loop_items`.
    """

    steps: tuple[Step, ...] = ()
    notes: LedgerNotes | None = None
    reads: TaskReads = NO_READS
    signatures: tuple[Signature, ...] = ()
    unattributed: tuple[tuple[str, str], ...] = ()
    watch_limits: tuple[tuple[str, str], ...] = ()
    skipped_items: tuple[str, ...] = ()
    outside_results: tuple[tuple[str, str], ...] = ()
    variable_reads: VariableReads = NO_VARIABLE_READS
    loop_items: tuple[str, ...] = ()


def steps_of(result: TaskResult | ItemOutcome) -> tuple[Step, ...]:
    """Return the steps that are attached to `result`."""
    return result.attachments.steps if result.attachments else ()


def reads_of(result: TaskResult) -> TaskReads:
    """Return the reads that are attached to `result`."""
    return result.attachments.reads if result.attachments else NO_READS


def notes_of(result: TaskResult) -> LedgerNotes | None:
    """Return the updates for the ledger that are attached to `result`."""
    return result.attachments.notes if result.attachments else None
