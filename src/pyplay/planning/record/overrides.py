"""Record how an apply leaves the resources that its own later steps have *overridden*, so that this is no drift.

A task may edit a file of a checkout, or set the owner of a whole tree. The earlier task's resource then differs from
its entry. So the apply reads such resources once more at its end, and stores the differences that its steps explain.
Any other difference is somebody's edit, and remains drift.
"""

from __future__ import annotations

from collections import defaultdict
from functools import partial
from pathlib import PurePosixPath
from typing import TYPE_CHECKING, NamedTuple

from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.source.prefixes import short_name
from pyplay.language.playbook.action_table import traits_of
from pyplay.ledger.documents import update
from pyplay.ledger.model import ACTION, Transaction
from pyplay.ledger.resources.kinds import kind_of
from pyplay.ledger.writer import file_of
from pyplay.planning.calls.direct_calls import DirectCallFailure, call_hosts
from pyplay.planning.drift.prober import ATTRIBUTES, CONTENT, TIME, Difference
from pyplay.planning.drift.state_reader import MachineState, StateReader, deciding_claim
from pyplay.planning.record.last_wanted import is_superseded
from pyplay.report.shown import join_names, one_line

if TYPE_CHECKING:
    from collections.abc import Callable, Iterator

    from pyplay.ledger.claims import Report
    from pyplay.ledger.codec import RowCodec
    from pyplay.ledger.model import Key, LedgerEntry
    from pyplay.ledger.resources.model import Resource
    from pyplay.ledger.store.sql import Ledger
    from pyplay.planning.record.attachments import LedgerNotes
    from pyplay.run.project import Project


_MAX_NAMES = 20
_NO_DRIFT = "later tasks have changed what earlier ones wrote, which does not count as drift"


class _Left(NamedTuple):
    """A `step` has left one aspect of a file in a known `state`. If it has kept a part of it, it found `base`."""

    step: int
    state: Difference
    base: Difference | None


class Overlaps:
    """Which steps of an apply have worked on the same files of one machine. Steps are numbered in their order."""

    def __init__(self) -> None:
        self._settled: dict[Key, int] = {}  # the first step that has made the resource right, or found it so
        self._ran: set[tuple[str, ...]] = set()  # the claimants of those steps
        self._left: dict[tuple[str, str], _Left] = {}  # by file and aspect
        # By aspect and path: the last step that may have changed anything there, and not said how.
        self._sweeps: defaultdict[str, dict[str, int]] = defaultdict(dict)
        self._touched: dict[str, int] = {}  # by path: the last step that has changed it, or something below it
        self._unreported: set[tuple[str, ...]] = set()  # the tasks whose module has not said what it has changed

    def settle(self, step: int, key: Key, claimant: tuple[str, ...]) -> None:
        """Note that `step` has found a resource right."""
        self._settled.setdefault(key, step)
        self._ran.add(claimant)

    def add(self, step: int, report: Report) -> None:
        """Note what `step` has done."""
        resource, claim = report.resource, report.claim
        paths = resource.writes if resource.changes else ()
        if report.key.kind == ACTION:
            paths = [need.identity for need in resource.needs]
            if not traits_of(claim.module).runs_command:
                self._unreported.add(_task_of(claim.claimant))
        elif not claim.implied:
            self.settle(step, report.key, claim.claimant)
        for path in paths:
            self._touched.update(dict.fromkeys(_up_from(path), step))
            for aspect in _swept(report, path):
                self._sweeps[aspect][str(PurePosixPath(path))] = step
        for state, base in _states_left(report) if paths else ():
            last = self._left.get(state[:2])
            self._left[state[:2]] = _Left(step, state, last.base if last and last.state == base else base)

    def overridden(self, ledger: Ledger, machine: str, stack: str) -> Iterator[Key]:
        """Yield the resources of `stack` that the apply may have changed without a report about them."""
        for key, entry in ledger.entries(machine).items() if self._touched or self._unreported else ():
            if deciding_claim(entry, stack) is None:
                continue
            file, since = key.id.file, self._right_since(entry)
            is_swept = since and self._last_sweep(file) > since
            is_around = self._touched.get(file, 0) > since and (
                since > 0 if kind_of(key.kind).is_part else _manages_files_below(ledger, entry)
            )
            if (is_swept or is_around or self._is_unreported(entry)) and not is_superseded(ledger, entry):
                yield key

    def explains(self, entry: LedgerEntry, difference: Difference, is_override: Callable[[Difference], bool]) -> bool:
        """Whether this apply has made `difference`. `is_override` says if an earlier apply has made one."""
        file, aspect, _ = difference
        left, since = self._left.get((file, aspect)), self._right_since(entry)
        if left and left.step > since and left.state == difference:
            return bool(since) or left.base is None or is_override(left.base)
        if aspect == TIME and self._touched.get(file, 0) > since:
            return True
        if not since:  # the difference may be older than this apply
            return self._is_unreported(entry)
        if aspect in (CONTENT, ATTRIBUTES):
            return self._last_sweep(file, aspect) > since
        return max(self._touched.get(file, 0), self._last_sweep(file)) > since

    def _right_since(self, entry: LedgerEntry) -> int:
        """Return the step after which `entry` was right, or 0: a task that has not run has repaired nothing."""
        have_run = all(claim.implied or claim.claimant in self._ran for claim in entry.claims)
        return self._settled.get(entry.key, 0) if have_run else 0

    def _is_unreported(self, entry: LedgerEntry) -> bool:
        """Whether the tasks of `entry` have run without a report, as after a hand-over to ansible-core."""
        tasks = {_task_of(claim.claimant) for claim in entry.claims if not claim.implied}
        return entry.key not in self._settled and tasks <= self._unreported

    def _last_sweep(self, file: str, aspect: str = ATTRIBUTES) -> int:
        """Return the last step that has swept over `file`. One that may change content may change attributes, too."""
        steps = self._sweeps[aspect]
        return max(steps.get(path, 0) for path in _up_from(file)) if steps else 0


def _states_left(report: Report) -> Iterator[tuple[Difference, Difference | None]]:
    """Yield the states in which a change has left its file, each with the earlier state on which it has built."""
    resource = report.resource
    if file := file_of(report):
        old, new = ({"type": "file", "content": resource.edit[end]} for end in (0, -1))
        yield Difference.of(file.identity, CONTENT, new), Difference.of(file.identity, CONTENT, old)
    elif report.key.kind == "path":
        for aspect, name in (CONTENT, "content"), (ATTRIBUTES, "mode"):
            old, new = (Difference.of(report.key.identity, aspect, each) for each in (resource.before, resource.after))
            if old != new:
                yield new, old if _keeps_type(resource) and name not in report.claim.watched else None


def _swept(report: Report, path: str) -> tuple[str, ...]:
    """Return the aspects that a change may have altered at or below the `path` that it writes, to unknown values."""
    if report.resource.edit or (report.key.kind == "path" and not path.endswith("/")):
        return ()
    source = report.key.kind, short_name(report.claim.module)
    keeps_content = source == ("acl", "acl") or (source == ("path", "file") and _keeps_type(report.resource))
    return (ATTRIBUTES,) if keeps_content else (ATTRIBUTES, CONTENT)


def _keeps_type(resource: Resource) -> bool:
    return (resource.before or {}).get("type") == (resource.after or {}).get("type")


def _task_of(claimant: tuple[str, ...]) -> tuple[str, ...]:
    return claimant[:-1]  # without the loop item


def _up_from(path: str) -> Iterator[str]:
    return map(str, (PurePosixPath(path), *PurePosixPath(path).parents))


def _manages_files_below(ledger: Ledger, entry: LedgerEntry) -> bool:
    """Whether `entry` is an archive or the like, or a directory whose task has an option such as `recurse`."""
    if entry.attributes is None or entry.attributes.get("type", "directory") != "directory":
        return False
    claims = (claim for claim in entry.claims if not claim.implied)
    return not all(traits_of(claim.module).is_observed(ledger.arguments(claim.arguments) or {}) for claim in claims)


class Overrides:
    """Follows one apply. Unless it `refreshes`, a resource that it calls unchanged may have been edited by hand."""

    def __init__(self, ledger: Ledger, stack: str, *, refreshes: bool) -> None:
        self._ledger, self._stack, self._refreshes, self._step = ledger, stack, refreshes, 0
        self._credited: dict[str, list[str]] = {}  # by machine: the files whose new content is put down to this apply
        self._machines: defaultdict[str, Overlaps] = defaultdict(Overlaps)

    def add(self, notes: LedgerNotes) -> None:
        """Note what a task has done on one host."""
        self._step += 1
        for key, claimant in notes.confirmed if self._refreshes else ():
            self._machines[key.scope].settle(self._step, key, claimant)
        for report in notes.reports:
            self._step += 1
            is_seen = self._refreshes or report.resource.changes or report.key.kind == ACTION
            if is_seen and not report.resource.endpoint:
                self._machines[report.key.scope].add(self._step, report)

    def record(self, project: Project, may_log_in: Callable[[str], bool]) -> list[str]:
        """Read and record the overridden resources. Return the lines that the operator must see."""
        ledger, notes = self._ledger, defaultdict[str, list[str]](list)
        readers = {
            machine: StateReader(ledger, machine, [machine], overridden=keys)
            for machine, overlaps in self._machines.items()
            if may_log_in(machine) and (keys := set(overlaps.overridden(ledger, machine, self._stack)))
        }
        try:
            answers = call_hosts(project, ledger, readers)
            for answer in answers.values():
                if isinstance(answer, MachineState) and not answer.is_replaced:
                    update(ledger, partial(self._batch_of, answer))
        except AuthorError as error:  # the apply itself is complete
            answers = dict.fromkeys(readers, DirectCallFailure(str(error)))
        for machine, answer in sorted(answers.items()):
            if isinstance(answer, DirectCallFailure):
                notes[f"the last check has failed, so this apply may show as drift: {answer.reason}"].append(machine)
            elif files := self._credited.get(machine):
                notes[f"{_NO_DRIFT}: {join_names(files, _MAX_NAMES)}"].append(machine)
        return [f"On {join_names(names)}, {one_line(project.secrets.mask(note))}\n" for note, names in notes.items()]

    def _batch_of(self, answer: MachineState) -> Transaction:
        transaction, overlaps, codec = Transaction(), self._machines[answer.machine], self._ledger.codec
        credited = set[str]()
        for key, entry in self._ledger.find(answer.differences).items():
            is_override = partial(_is_among, set(entry.override.split()), codec)
            old = set(filter(is_override, answer.differences[key]))
            new = {each for each in answer.differences[key] - old if overlaps.explains(entry, each, is_override)}
            override = " ".join(sorted(each.digest(codec) for each in old | new))
            if entry.version == answer.versions[key] and entry.override != override:
                transaction.put.append(replace(entry, override=override))
                files = {each.file for each in new if each.aspect == CONTENT}
                credited |= {entry.label} if files and entry.is_hidden else files
        self._credited[answer.machine] = sorted(credited)
        return transaction


def _is_among(digests: set[str], codec: RowCodec, difference: Difference) -> bool:
    return difference.digest(codec) in digests
