"""A worker's cache of the ledger entries that lifecycle rules need.

For each loop item, the rules ask whether a resource has `prevent_destroy`, whether it is tainted, and what its task
managed before. Asking the database each time would be slow, so each machine's entries are read once. What this worker's
tasks do is added, so a rule that an earlier task has just set holds at once.
"""

from collections import defaultdict
from collections.abc import Mapping, Sequence
from functools import cache, cached_property
from typing import Any

from pyplay.language.playbook.addresses import with_hidden_keys
from pyplay.language.playbook.model import Play, Task
from pyplay.ledger.claims import by_claimant
from pyplay.ledger.fired_triggers import changed_elsewhere
from pyplay.ledger.model import WATCHES, Key, LedgerEntry
from pyplay.ledger.store.sql import Ledger
from pyplay.state.plan.model.reports import key_of, reports_of
from pyplay.state.plan.model.steps import Step
from pyplay.state.recording.worker.protection import RULE, Protections
from pyplay.state.recording.worker.trigger_history import TriggerHistory
lazy from pyplay.scheduler.graph import lineage
lazy from pyplay.scheduler.graph.lineage import Lineage
lazy from pyplay.state.plan.model.replacements import Watch
lazy from pyplay.state.recording.worker.round_reads import RoundReads


class RuleRecords:
    """Cached ledger entries, and the changes that this worker's tasks have made since they were read.

    Unless noted otherwise, the caches are by scope.
    """

    def __init__(self, ledger: Ledger, reads: RoundReads, stack: str, *, is_planning: bool = False) -> None:
        self._ledger = ledger
        self._reads = reads
        self._stack = stack
        self._is_planning = is_planning
        self._trigger_steps: dict[tuple[str, str], list[Step]] = {}  # the steps of `_trigger_tasks`
        self.history = TriggerHistory()
        self._started: defaultdict[int, dict[Task, None]] = defaultdict(dict)  # by play id, as an ordered set
        self._lineages: dict[int, Lineage] = {}  # by play id
        self._claimed: dict[str, dict[tuple[str, ...], list[LedgerEntry]]] = {}
        self._tainted_or_protected_in = cache(self._read_tainted_or_protected)
        self._protections: dict[str, Protections] = {}
        self._tainted: dict[str, set[Key]] = {}
        self._entries: dict[str, Mapping[Key, LedgerEntry]] = {}
        # The rules of this run's tasks that set `prevent_destroy`. They override those in the ledger.
        self._applied_rules: defaultdict[str, dict[Key, list[Mapping[str, Any]]]] = defaultdict(dict)

    def _read_tainted_or_protected(self, scope: str) -> dict[Key, LedgerEntry]:
        return self._reads.view_for(scope).tainted_or_protected(scope)

    def entries(self, scope: str) -> Mapping[Key, LedgerEntry]:
        """Return all entries of a scope."""
        if scope not in self._entries:
            self._entries[scope] = self._ledger.entries(scope)
        return self._entries[scope]

    def tainted(self, scope: str) -> set[Key]:
        """Return the tainted resources of a scope."""
        if scope not in self._tainted:
            self._tainted[scope] = {key for key, entry in self._tainted_or_protected_in(scope).items() if entry.tainted}
        return self._tainted[scope]

    def protections(self, scope: str) -> Protections:
        """Return the resources in `scope` that `prevent_destroy` protects."""
        if scope not in self._protections:
            entries = self._tainted_or_protected_in(scope)
            self._protections[scope] = Protections(entries, self._applied_rules[scope], self._stack)
        return self._protections[scope]

    def task_started(self, task: Task) -> None:
        """Note `task` for `lineage`. A task that is included at run time is not known from its play."""
        self._started[task.play_id][task] = None

    def result_received(self, host: str, steps: Sequence[Step]) -> None:
        """Note the steps of a task: for later triggers, and so that a new `prevent_destroy` rule holds at once."""
        self.history.add(host, steps)
        for step in steps:
            if self._is_planning and step.calls and (host, step.address) in self._trigger_tasks:
                self._trigger_steps.setdefault((host, step.address), []).append(step)
            if RULE not in step.lifecycle:
                continue
            for resource in step.managed:
                key = key_of(host, step, resource)
                self._applied_rules[key.scope].setdefault(key, []).append(step.lifecycle)
                self._protections.pop(key.scope, None)  # they are recomputed with the new rule

    @cached_property
    def _trigger_tasks(self) -> set[tuple[str, str]]:
        """The host and address of each task that a recorded `replace_triggered_by` names."""
        tasks: set[tuple[str, str]] = set()
        for entry in self._ledger.entries_with_triggers():
            for claim in entry.claims:
                if claim.stack == self._stack:
                    # Under `WATCHES`, a claim has the address, loop item and attribute of each named task.
                    tasks.update((claim.host, address) for address, *_ in claim.lifecycle.get(WATCHES) or ())
        return tasks

    def has_fired_elsewhere(self, host: str, watch: Watch) -> bool:
        """Whether an unrecorded run, such as a regular run, has already made the change that `watch` names.

        `watch` is an item of `replace_triggered_by`: a task, and optionally its loop item and one attribute.
        """
        steps = self._trigger_steps.get((host, watch.address), ())
        changed: set[str] = set()
        for step in steps:
            if watch.key not in ("", step.key):
                continue
            for report in reports_of(self._stack, host, step, self._ledger.codec, with_blobs=False):
                changed |= changed_elsewhere(self.entries(report.key.scope).get(report.key), report)
        return watch.attribute in changed if watch.attribute else bool(changed)

    def claimed(self, scope: str, host: str, address: str, key: str | None) -> list[LedgerEntry]:
        """Return the entries of the existing resources that the task at `address` manages.

        `key` selects the loop item. An address has the loop items of its includes, which the ledger may store as
        digests. So addresses are compared with all their items turned into digests.
        """
        digest = self._ledger.codec.item_digest
        if scope not in self._claimed:
            self._claimed[scope] = {}
            for (stack, owner, recorded, item), entries in by_claimant(self.entries(scope).values()).items():
                claimant = stack, owner, with_hidden_keys(recorded, digest), item
                self._claimed[scope].setdefault(claimant, []).extend(entries)
        return self._claimed[scope].get((self._stack, host, with_hidden_keys(address, digest), key or ""), [])

    def lineage(self, play: Play) -> Lineage:
        """Return the tasks of `play` that are known so far."""
        if play.id not in self._lineages:
            self._lineages[play.id] = lineage.Lineage(play)
        self._lineages[play.id].add(self._started.pop(play.id, ()))
        return self._lineages[play.id]
