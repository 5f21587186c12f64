"""Decide which changes `drift --accept` accepts.

The user's patterns select among four kinds of change: managed resources that have drifted, commands whose `creates` or
`removes` path would no longer skip them, unmanaged changes (`Finding`), and package upgrades.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import field

from pyplay.base.dataclass import dataclass, replace
from pyplay.ledger.baselines import source_of
from pyplay.state.inspection.findings import Compared, Finding, subject_of
from pyplay.state.inspection.watch_settings import matcher
lazy from pyplay.ledger.kinds.host_record import CommandPath
lazy from pyplay.state.inspection.causes import Upgrade
lazy from pyplay.state.inspection.run_times import Visit


@dataclass(slots=True)
class Accepted:
    """What is accepted on one machine, and the other findings and upgrades.

    Attributes:
        names: The accepted findings, and the accepted parts of upgrades.
        changes: All files and items that the baseline takes over. They include side effects.
    """

    resources: list[Compared] = field(default_factory=list["Compared"])
    command_paths: list[CommandPath] = field(default_factory=list["CommandPath"])
    names: list[str] = field(default_factory=list[str])
    changes: set[str] = field(default_factory=set[str])
    other_findings: list[Finding] = field(default_factory=list["Finding"])
    other_upgrades: list[Upgrade] = field(default_factory=list["Upgrade"])


class Acceptance:
    """Selects the changes that match `patterns`. An empty list selects all changes, and None selects none.

    Attributes:
        unmatched: The patterns that have matched nothing so far.
    """

    def __init__(self, patterns: Sequence[str] | None) -> None:
        self.is_requested = patterns is not None
        self.takes_all = self.is_requested and not patterns
        self.unmatched = dict.fromkeys(patterns or ())
        self._matchers = {pattern: matcher([pattern]) for pattern in self.unmatched if pattern}

    def _selects(self, names: Iterable[str], run: Visit | None = None) -> bool:
        """Whether a pattern matches one of the `names` of a change, or the id of the `run` that made the change."""
        names = list(names)
        if run:
            names.append(run.id)
        matching = [each for each, matches in self._matchers.items() if each in names or any(map(matches, names))]
        for pattern in matching:
            self.unmatched.pop(pattern, None)
        return self.takes_all or bool(matching)

    def select(
        self,
        drifted: Iterable[Compared],
        findings: Iterable[Finding],
        upgrades: Iterable[Upgrade],
        commands: Mapping[CommandPath, object],
    ) -> Accepted:
        """Return what is accepted of the changes of one machine."""
        accepted = Accepted()
        for resource in drifted:
            key = resource.entry.key
            names = key.id.file, resource.entry.label, f"{key.kind}:{key.identity}", subject_of(resource.entry)
            if self._selects(names, resource.run):
                accepted.resources.append(resource)
                accepted.changes.update(change.name for change in resource.side_effects)
        for command, is_done in commands.items():
            if is_done is False and self._selects([command.path]):  # False: the path no longer skips the command
                accepted.command_paths.append(command)
        for finding in findings:
            if self._selects([finding.name, source_of(finding.name)], finding.run):
                accepted.names.append(finding.name)
                accepted.changes.update(change.name for change in (*finding.changes, *finding.side_effects))
            else:
                accepted.other_findings.append(finding)
        for upgrade in upgrades:
            self._select_in_upgrade(upgrade, accepted)
        return accepted

    def _select_in_upgrade(self, upgrade: Upgrade, accepted: Accepted) -> None:
        """Accept the matching parts of `upgrade`. If all its packages match, accept its side effects, too."""
        changes = (*upgrade.packages, *upgrade.side_effects)
        names = {change.name for change in changes if self._selects([change.name])}
        accepted.names += sorted(names)
        packages = [change for change in upgrade.packages if change.name not in names]
        if upgrade.packages and not packages:
            names = {change.name for change in changes}
        accepted.changes |= names
        side_effects = [change for change in upgrade.side_effects if change.name not in names]
        if packages or side_effects:
            accepted.other_upgrades.append(replace(upgrade, packages=packages, side_effects=side_effects))
