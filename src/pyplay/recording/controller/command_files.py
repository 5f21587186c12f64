"""Record which paths a command has created outside the watched directories, so that no removal widens their modes."""

from __future__ import annotations

from collections import defaultdict
from functools import cache
from itertools import dropwhile
from typing import TYPE_CHECKING

from pyplay.language.playbook.action_table import traits_of
from pyplay.ledger.documents import update
from pyplay.ledger.model import Transaction
from pyplay.ledger.observed_files import ObservedFiles
from pyplay.plan.model.steps import HostPlan, Step, Verdict
from pyplay.recording.worker.attachments import notes_of

if TYPE_CHECKING:
    from pyplay.ledger.resources.model import ResourceId
    from pyplay.ledger.store.sql import Ledger
    from pyplay.plan.model.steps import Plan
    from pyplay.tasks.contract.messages import TaskResult


class CommandFiles:
    """Collects the paths that `plan` has found missing, and that exist when their tasks run after a command."""

    def __init__(self, plan: Plan) -> None:
        self._plan = plan
        self._missing = cache(self._missing_after_command)
        self._paths: defaultdict[str, list[str]] = defaultdict(list)  # by machine

    def _missing_after_command(self, host: str) -> set[ResourceId]:
        def is_no_command(step: Step) -> bool:
            return not (traits_of(step.action).runs_command and step.verdict in (Verdict.ACTION, Verdict.UNDECIDED))

        steps = dropwhile(is_no_command, self._plan.hosts.get(host, HostPlan()).steps)
        return {resource.id for step in steps for resource in step.resources if resource.before is None}

    def add(self, result: TaskResult) -> None:
        """Note such paths among those that a task has updated."""
        notes = notes_of(result)
        for report in notes.reports if notes else ():
            is_update = report.key.kind == "path" and report.resource.changes and report.resource.before
            if is_update and report.key.id in self._missing(result.host):
                self._paths[report.key.scope].append(report.key.identity)

    def record(self, ledger: Ledger) -> None:
        """Add the paths to `ObservedFiles.created`. Raises LedgerError."""

        def transaction() -> Transaction:
            changes = Transaction()
            for machine, paths in self._paths.items():
                recorded = ObservedFiles(ledger, machine)
                recorded.created |= dict.fromkeys(paths)
                changes.put.extend(recorded.documents())
            return changes

        if self._paths:
            update(ledger, transaction)
