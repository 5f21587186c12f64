"""Record how an apply leaves the resources that its own later steps have *overridden*, so that this is no drift.

A task may edit a file of a checkout, or set the owner of a whole tree. The earlier task's resource then differs from
its entry. So the apply reads such resources once more at its end, and stores the differences that its steps explain.
Any other difference is somebody's edit, and remains drift.

No step proves that nobody else has edited its files at the same time. So `drift` never calls such a resource unchanged.
"""

from __future__ import annotations

from collections import defaultdict
from functools import lru_cache, partial
from typing import TYPE_CHECKING

from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.errors import AuthorError
from pyplay.ledger.documents import update
from pyplay.ledger.model import ACTION, SECRET_TEXT, Transaction
from pyplay.planning.calls.direct_calls import DirectCallFailure, call_hosts
from pyplay.planning.drift.differences import CONTENT, Override
from pyplay.planning.drift.state_reader import MachineState, StateReader, deciding_claim
from pyplay.planning.record.overlaps import Overlaps
from pyplay.report.shown import join_names, one_line

if TYPE_CHECKING:
    from collections.abc import Callable, Mapping

    from pyplay.ledger.model import Key, LedgerEntry
    from pyplay.ledger.store.sql import Ledger
    from pyplay.planning.record.attachments import LedgerNotes
    from pyplay.run.project import Project


_MAX_NAMES = 20
_NO_DRIFT = "later tasks have changed what earlier ones wrote, which does not count as drift"


class Overrides:
    """Follows one apply. Unless it `refreshes`, a resource that it calls unchanged may have been edited by hand."""

    def __init__(self, ledger: Ledger, stack: str, *, refreshes: bool) -> None:
        self._ledger, self._stack, self._refreshes, self._step = ledger, stack, refreshes, 0
        self._arguments = lru_cache(maxsize=4096)(ledger.arguments)  # hosts share most of them
        self._credited: dict[str, list[str]] = {}  # by machine: the files whose new content is put down to this apply
        self._machines: defaultdict[str, Overlaps] = defaultdict(Overlaps)

    def add(self, notes: LedgerNotes) -> None:
        """Note what a task has done on one host."""
        self._step += 1
        for key, claimant in notes.confirmed if self._refreshes else ():
            self._machines[key.scope].settle(self._step, key, claimant)
        for machine, paths, is_secret in notes.named:
            self._machines[machine].add_command(self._step, paths, is_secret=is_secret)
        for report in notes.reports:
            self._step += 1
            is_seen = self._refreshes or report.resource.changes or report.key.kind == ACTION
            if is_seen and not report.resource.endpoint:
                self._machines[report.key.scope].add(self._step, report)

    def record(self, project: Project, may_log_in: Callable[[str], bool]) -> list[str]:
        """Read and record the overridden resources. Return the lines that the operator must see."""
        ledger, notes = self._ledger, defaultdict[str, list[str]](list)
        readers: dict[str, StateReader] = {}
        try:
            for machine in (name for name, overlaps in self._machines.items() if overlaps.has_changes):
                if (keys := self._overridden(machine)) and may_log_in(machine):
                    readers[machine] = StateReader(ledger, machine, [machine], overridden=keys)
            answers: Mapping[str, object] = call_hosts(project, ledger, readers)
            for answer in answers.values():
                if isinstance(answer, MachineState) and not answer.is_replaced:
                    update(ledger, partial(self._batch_of, answer))
        except AuthorError as error:  # the apply itself is complete
            answers = dict.fromkeys(readers or self._machines, DirectCallFailure(str(error)))
        for machine in sorted(answers):
            if isinstance(answer := answers[machine], DirectCallFailure):
                notes[f"the last check has failed, so this apply may show as drift: {answer.reason}"].append(machine)
            elif files := self._credited.get(machine):
                notes[f"{_NO_DRIFT}: {join_names(files, _MAX_NAMES)}"].append(machine)
        return [f"On {join_names(names)}, {one_line(project.secrets.mask(note))}\n" for note, names in notes.items()]

    def _overridden(self, machine: str) -> set[Key]:
        """Return the resources to read again. Also mark the files to which a command may have written a secret."""
        ledger, overlaps = self._ledger, self._machines[machine]
        entries = [entry for entry in ledger.entries(machine).values() if deciding_claim(entry, self._stack)]
        overlaps.follow_links(self._arguments, entries)
        plain = (each for each in entries if "content" in (each.attributes or ()) and SECRET_TEXT not in each.secret)
        if keys := [entry.key for entry in plain if overlaps.may_hold_secret(entry.key.id.file)]:
            update(ledger, lambda: Transaction(put=[*map(_with_secret_text, ledger.find(keys).values())]))
        return set(overlaps.overridden(ledger, entries))

    def _batch_of(self, answer: MachineState) -> Transaction:
        transaction, overlaps, codec = Transaction(), self._machines[answer.machine], self._ledger.codec
        credited = set[str]()
        for key, entry in self._ledger.find(answer.differences).items():
            earlier = Override(entry.override, codec)
            old = set(filter(earlier.has, answer.differences[key]))
            new = {each for each in answer.differences[key] - old if overlaps.explains(entry, each, earlier.has)}
            needed = {*filter(earlier.needs, old), *(each for each in new if overlaps.is_by_command(entry, each))}
            override = Override.text(codec, old | new, needed)
            if entry.version == answer.versions[key] and entry.override != override:
                transaction.put.append(replace(entry, override=override))
                files = {each.file for each in new if each.aspect == CONTENT}
                credited |= {entry.label} if files and entry.is_hidden else files
        self._credited[answer.machine] = sorted(credited)
        return transaction


def _with_secret_text(entry: LedgerEntry) -> LedgerEntry:
    return replace(entry, secret=tuple(sorted({*entry.secret, SECRET_TEXT})))
