"""The evidence by which `overrides` tells the work of an apply's later steps from somebody's edit."""

from __future__ import annotations

import re
from collections import defaultdict
from pathlib import PurePosixPath
from typing import TYPE_CHECKING, NamedTuple

from pyplay.base.source.prefixes import short_name
from pyplay.language.playbook.action_table import traits_of
from pyplay.ledger.model import ACTION
from pyplay.ledger.resources.kinds import kind_of
from pyplay.ledger.writer import file_of
from pyplay.planning.drift.differences import ATTRIBUTES, CONTENT, TIME, Difference
from pyplay.planning.record.last_wanted import is_superseded
from pyplay.report.secret_files import path_in

if TYPE_CHECKING:
    from collections.abc import Callable, Iterable, Iterator, Mapping

    from pyplay.base.source.shapes import ModuleOptions
    from pyplay.ledger.claims import Report
    from pyplay.ledger.model import Key, LedgerEntry
    from pyplay.ledger.resources.model import Resource
    from pyplay.ledger.store.sql import Ledger

    Arguments = Callable[[str], ModuleOptions | None]  # as `Ledger.arguments`


_WILDCARDS = re.compile(r"(?<=.)/[^/]*[*?\[{].*")  # the end of a path, from the first name with a wildcard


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
        self._named: dict[str, int] = {}  # by path: the last command that has named it
        self._secret: dict[str, int] = {}  # the same, for commands with a secret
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

    def add_command(self, step: int, paths: Iterable[str], *, is_secret: bool) -> None:
        """Note that `step` may have changed anything at or below `paths`."""
        for path in (_WILDCARDS.sub("", each) for each in paths):
            for table in self._named, self._sweeps[CONTENT], self._sweeps[ATTRIBUTES]:
                table[path] = max(step, table.get(path, 0))
            self._touched |= {each: max(step, self._touched.get(each, 0)) for each in _up_from(path)}
            if is_secret:
                self._secret[path] = step

    def follow_links(self, arguments: Arguments, entries: Iterable[LedgerEntry]) -> None:
        """Add the real names of the paths of commands, as far as `entries` show the links in them."""
        links = dict(pair for entry in entries for pair in _links_in(arguments, entry)) if self._named else {}
        for path, step in list(self._named.items()):
            real = (links[link] + path.removeprefix(link) for link in _up_from(path) if link in links)
            self.add_command(step, real, is_secret=path in self._secret)

    @property
    def has_changes(self) -> bool:
        """Whether any step may have changed a file."""
        return bool(self._touched or self._unreported)

    def may_hold_secret(self, file: str) -> bool:
        """Whether a command may have written a secret to `file`."""
        return _last_above(self._secret, file) > 0

    def is_by_command(self, entry: LedgerEntry, difference: Difference) -> bool:
        """Whether only a command explains `difference`, so that no other entry would show its loss."""
        file, aspect, _ = difference
        is_last = _last_above(self._named, file) >= _last_above(self._sweeps[aspect], file) > self._right_since(entry)
        left = self._left.get((file, aspect))
        return aspect == CONTENT and is_last and not (left and left.state == difference)

    def overridden(self, ledger: Ledger, entries: Iterable[LedgerEntry]) -> Iterator[Key]:
        """Yield those of `entries` that the apply may have changed without a report about them."""
        for entry in entries:
            key = entry.key
            file, since = key.id.file, self._right_since(entry)
            is_swept = since and self._last_sweep(file) > since
            is_around = self._touched.get(file, 0) > since and (
                since > 0 if kind_of(key.kind).is_part else _is_probed(ledger, entry)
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
        return _last_above(self._sweeps[aspect], file)


def _last_above(steps: Mapping[str, int], file: str) -> int:
    return max(steps.get(path, 0) for path in _up_from(file)) if steps else 0


def _links_in(arguments: Arguments, entry: LedgerEntry) -> Iterator[tuple[str, str]]:
    """Yield a link and its target, if `entry` is a link or its task has reached it through one."""
    if target := entry.link_target:
        yield entry.key.identity, target.identity
    written = PurePosixPath(path_in(arguments(entry.claims[-1].arguments) or {}))
    real = PurePosixPath(entry.key.id.file)
    while written.name and written.name == real.name:
        written, real = written.parent, real.parent
    if written.name and real.is_absolute() and not real.is_relative_to(written):
        yield str(written), str(real)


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


def _is_probed(ledger: Ledger, entry: LedgerEntry) -> bool:
    """Whether a task of `entry` manages more than its attributes show, as with an archive or with `recurse`."""
    if entry.attributes is None:
        return False
    claims = (claim for claim in entry.claims if not claim.implied)
    return not all(traits_of(claim.module).is_observed(ledger.arguments(claim.arguments) or {}) for claim in claims)
