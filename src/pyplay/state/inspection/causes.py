"""Attribute findings to their causes, by comparing change times with those of package transactions and of runs.

A change time tells only who touched a file last. So a finding passes as routine only if further evidence agrees.
"""

from __future__ import annotations

import stat
from collections.abc import Collection, Iterable, Sequence
from dataclasses import field

from pyplay.base.dataclass import dataclass
from pyplay.ledger.baselines import ACCOUNT_FILES, source_of
from pyplay.ledger.kinds.run import RUN
from pyplay.ledger.model import LedgerEntry
from pyplay.ledger.resources.model import ResourceId
from pyplay.state.inspection.findings import Compared, Finding, subject_of
from pyplay.state.inspection.run_times import RunTimes, Visit
from pyplay.state.plan.render.access_lines import controls_access
lazy from pyplay.ledger.store.sql import Ledger
lazy from pyplay.state.inspection.unmanaged import Change, Evidence, PackageRun

_SESSION_GAP = 120  # seconds; apt and unattended-upgrades run dpkg many times for one upgrade


@dataclass(slots=True)
class Upgrade:
    """The `packages` and files (`side_effects`) that one upgrade has changed. `time` is None if it is unknown."""

    time: float | None
    packages: list[Change] = field(default_factory=list["Change"])
    side_effects: list[Change] = field(default_factory=list["Change"])


@dataclass(slots=True)
class _Session:
    """Runs of the package manager that follow each other closely, and the `requested` installs and removals."""

    upgrade: Upgrade
    is_upgrade: bool = False
    requested: list[Finding] = field(default_factory=list["Finding"])


def _package_name(finding: Finding) -> str:
    return finding.name.removeprefix("package:")


class PackageCauses:
    """Moves findings under the runs of the package manager that `evidence` lists.

    An upgrade is routine. A package that was installed or removed by name is a finding, with all that came with it.
    """

    def __init__(self, evidence: Evidence) -> None:
        self._evidence = evidence
        self._untimed = _Session(Upgrade(None))
        self._sessions: list[tuple[PackageRun, _Session]] = []  # newest first
        session = self._untimed
        ended = float("-inf")
        for run in evidence.package_runs:
            if run.began > ended + _SESSION_GAP:
                session = _Session(Upgrade(run.began))
            session.is_upgrade |= run.is_upgrade
            ended = run.ended
            self._sessions.append((run, session))
        self._sessions.reverse()
        # By package: the newest run that named it, and that run's session.
        self._last_runs = {name: (run, session) for run, session in reversed(self._sessions) for name in run.names}

    @property
    def upgrades(self) -> list[Upgrade]:
        """The upgrades that have changed something, newest first."""
        sessions = [*(session for _, session in self._sessions), self._untimed]
        upgrades = {id(session): session.upgrade for session in sessions}
        return [upgrade for upgrade in upgrades.values() if upgrade.packages or upgrade.side_effects]

    def remaining(
        self, findings: Sequence[Finding], drifted: Iterable[Compared], entries: Iterable[LedgerEntry]
    ) -> list[Finding]:
        """Return the `findings` that neither a package nor a task explains. Call it only once.

        The other findings become part of an upgrade, or side effects of a package or of a `drifted` resource.
        """
        drifted_by_name = {subject_of(each.entry): each for each in drifted}
        packages = [each for each in findings if each.kind == "package"]
        dependencies: list[Finding] = []
        requested: list[Finding] = []
        for package in packages:
            change = package.changes[0]
            _, session = self._run_of(package)
            # A new version is an upgrade, unless a task manages the package and it has drifted.
            if change.verb == "changed" and package.name not in drifted_by_name:
                session.upgrade.packages.append(change)
                session.is_upgrade = True
            elif change.state.origin == "dependency" and package.name not in drifted_by_name:
                dependencies.append(package)
            else:
                session.requested.append(package)
                requested.append(package)
        others = [each for each in dependencies if not self._attribute(each, *self._run_of(each))]
        others += (each for each in findings if each.kind != "package" and not self._attribute_by_time(each))
        is_present = {subject_of(entry): entry.attributes is not None for entry in entries}
        for package in requested:
            if resource := drifted_by_name.get(package.name):
                resource.side_effects += (*package.changes, *package.side_effects)
            elif is_present.get(package.name) != (package.verb == "created"):  # no task declares it so
                others.append(package)
        return others

    def _run_of(self, package: Finding) -> tuple[PackageRun | None, _Session]:
        return self._last_runs.get(_package_name(package), (None, self._untimed))

    def _cause_of(self, run: PackageRun | None, session: _Session) -> Finding | Upgrade | None:
        """Return the package or the upgrade that has caused what changed during `run`, or None if there is none."""
        named = [each for each in session.requested if run and _package_name(each) in run.names]
        if named:
            return named[0]
        return session.upgrade if session.is_upgrade else next(iter(session.requested), None)

    def _attribute(self, finding: Finding, run: PackageRun | None, session: _Session) -> bool:
        """Make `finding` a side effect of the install, removal or upgrade in `run`. Return whether there is one."""
        owner = self._cause_of(run, session)
        if owner is not None:
            owner.side_effects += (*finding.changes, *finding.side_effects)
        return owner is not None

    def _attribute_by_time(self, finding: Finding) -> bool:
        """Attribute `finding` to the package run during which it changed. Return whether there is such a cause."""
        change = finding.changes[0]
        is_packaged = self._is_packaged(change)
        for run, session in self._sessions:
            if not run.began <= change.time <= run.ended:
                continue
            if finding.kind == "file" and (is_packaged or self._is_generated(change, run)):
                return self._attribute(finding, run, session)
            # A new package may create an account. But an upgrade must never hide one.
            if finding.kind in ("user", "group") and self._is_account_of(finding, self._cause_of(run, session)):
                return self._attribute(finding, run, session)
        # No logged run matches. But a file that equalled its package's before, and does now, must be from an upgrade.
        if is_packaged and change.old is not None and change.old.origin == "package":
            self._untimed.upgrade.side_effects.append(change)
            return True
        return False

    def _is_packaged(self, change: Change) -> bool:
        """Whether the file is as its package installed it, or was removed with it, and lost no local settings."""
        if change.old is not None and change.old.origin == "local":  # it had been edited, and that edit is now gone
            return False
        # `owned` has the paths that belong to an installed package, and `packaged` those that are as it installed them.
        if change.new is None:
            return change.state.origin == "package" and change.name not in self._evidence.owned
        return change.name in self._evidence.packaged and _has_only_new_content(change)

    def _is_generated(self, change: Change, run: PackageRun) -> bool:
        """Whether a package's script has made `change` during `run`."""
        if change.time < run.scripts_began or change.name in self._evidence.owned or change.name in ACCOUNT_FILES:
            return False
        if controls_access(ResourceId("path", change.name)):  # a time is too little evidence for these
            return False
        # A deleted file has no change time of its own. It counts only if it was a link whose target is gone, too.
        if change.new is None:
            return change.old_target in self._evidence.missing
        if change.new.type == stat.S_IFREG:  # a script may only have set the mode of a file that someone has edited
            modified = change.new.version.partition(" ")[2]  # `version` has the size and the modification time
            if not modified.isdecimal() or int(modified[:20]) / 1e9 < run.scripts_began:
                return False
        return _has_only_new_content(change)

    @staticmethod
    def _is_account_of(account: Finding, owner: Finding | Upgrade | None) -> bool:
        """Whether `account` is a system account that came or went together with the package `owner`."""
        is_system_account = any(change.state.origin == "system" for change in account.changes)
        return is_system_account and not isinstance(owner, Upgrade | None) and owner.verb == account.verb


def _has_only_new_content(change: Change) -> bool:
    """Whether only a file's content changed. A new file counts too, unless it is world-writable."""
    if change.old is not None:
        return list(change.fields) == ["content"]
    return change.state.type == stat.S_IFLNK or not change.state.mode & stat.S_IWOTH


class RegularRuns:
    """Finds the regular runs that the ledger lacks: those of `hosts` in the history, and those of ansible-core.

    `skew` is the number of seconds by which the machine's clock is ahead.
    """

    def __init__(
        self, ledger: Ledger, history: RunTimes, hosts: Collection[str], evidence: Evidence, skew: float
    ) -> None:
        self._ledger = ledger
        self._history = history
        self._hosts = hosts
        self._times = evidence.times
        self._skew = skew
        self._core_runs = [
            Visit(f"ansible-{run.began:.0f}", "run", [], "", run.began - skew, run.ended - skew, run.names)
            for run in evidence.core_runs
        ]

    def _run_at(self, time: float, names: Collection[str] = ()) -> Visit | None:
        """Return the run that was active at `time`. With `names`, it must have reported a change of one of those."""
        moment = time - self._skew
        for visit in (*self._history.visits(moment, self._hosts), *self._core_runs):
            is_active = visit.kind in ("run", "resume") and visit.began <= moment <= visit.ended
            has_named = not names or any(name in visit.changed for name in names)
            if is_active and has_named and not RUN.stored(self._ledger, visit.id).exists:
                return visit
        return None

    def of_finding(self, finding: Finding) -> Visit | None:
        """Return the run that caused `finding`. For an account, key or deletion, the name must match too."""
        change = finding.changes[0]
        if finding.kind in ("file", "package") and finding.verb != "deleted":
            return self._run_at(change.time)
        name = change.state.version if finding.kind == "key" else finding.name.partition(":")[2]
        return self._run_at(change.time, {name, source_of(finding.name)} - {""})

    def of_resource(self, resource: Compared) -> Visit | None:
        """Return the run that has made a resource drift."""
        key = resource.entry.key
        names = {key.id.file, key.identity, key.identity.removesuffix(".service"), key.identity.partition(":")[0]}
        times = [change.time for change in resource.side_effects]
        return self._run_at(self._times.get(key.id.file) or max(times, default=0), names)
