"""Describe unmanaged changes and upgrades, as `pyplay drift --json` prints them. Secret names are hidden."""

import posixpath
import stat
import time
from collections.abc import Collection, Iterable, Mapping, Sequence
from typing import Any

from pyplay.ledger.baselines import source_of
from pyplay.ledger.drift import EXISTS
from pyplay.ledger.model import LedgerEntry
from pyplay.report.shown import join_names
from pyplay.state.inspection.findings import Attribute, Finding, subject_of
lazy from pyplay.ledger.kinds.observed import ObservedFile
lazy from pyplay.state.inspection.causes import Upgrade
lazy from pyplay.state.inspection.unmanaged import Change

_HIDDEN = "(secret)"
_VERBS = {"created": "added", "deleted": "removed", "changed": "changed"}
_LATEST_TIME = 1 << 33  # in the year 2242; an upgrade's time is omitted from then on


class FindingReport:
    """Describes the findings of a machine with these `entries` and `observed` files.

    The files in `packaged` equal those of their packages.
    """

    def __init__(
        self, entries: Sequence[LedgerEntry], observed: Mapping[str, ObservedFile], packaged: Collection[str]
    ) -> None:
        managed = [entry for entry in entries if any(not claim.implied for claim in entry.claims)]
        # By directory: a managed resource in that directory, or else the managed directory itself. The report of a new
        # file names that resource's task under `beside`.
        self._neighbours = {entry.key.identity: entry for entry in managed if entry.key.kind == "path"}
        self._neighbours |= {posixpath.dirname(entry.key.id.file): entry for entry in managed}
        self._hidden = {name for each in entries if each.is_hidden for name in (each.key.id.file, subject_of(each))}
        self._hidden.update(path for path, file in observed.items() if file.is_hidden)
        self._observed = observed
        self._packaged = packaged

    def _shown_item(self, kind: str, name: str) -> str:
        """Return the `name` of an account or package, unless it is secret."""
        return _HIDDEN if f"{kind}:{name}" in self._hidden else name

    def shown(self, name: str) -> str:
        """Return the name of a file or item, unless it contains a secret."""
        path = f"{source_of(name)}/"
        is_hidden = name in self._hidden or any(path.startswith(f"{secret}/") for secret in self._hidden)
        # A home, a crontab or a group is named after its user.
        users = (each.removeprefix("user:") for each in self._hidden if each.startswith("user:"))
        return _HIDDEN if is_hidden or any(user in name for user in users) else name

    def names(self, changes: Iterable[Change]) -> list[str]:
        """Return the names under which `changes` are shown."""
        return [self.shown(subject) for subject in dict.fromkeys(change.subject for change in changes)]

    def findings(self, findings: Iterable[Finding]) -> list[dict[str, Any]]:
        """Describe `findings`, the most suspicious first: accounts and packages, then files near managed ones.

        Links come last, since one command may add dozens.
        """
        pairs = [(finding, self._finding(finding)) for finding in findings]

        def rank(pair: tuple[Finding, dict[str, Any]]) -> tuple[object, ...]:
            finding, data = pair
            is_link = finding.changes[0].state.type == stat.S_IFLNK
            is_near_managed = bool(data["written_by"] or data["beside"])
            return finding.kind == "file", not is_near_managed, is_link, finding.name  # False sorts first

        return [data for _, data in sorted(pairs, key=rank)]

    def _finding(self, finding: Finding) -> dict[str, Any]:
        name = finding.name
        is_new_file = finding.kind == "file" and finding.verb == "created"
        neighbour = self._neighbours.get(posixpath.dirname(name)) if is_new_file else None
        attributes = _attributes(finding) if finding.verb == "changed" else []
        return {
            "path": self.shown(name),
            "kind": finding.kind,
            "change": finding.verb,
            "attributes": attributes,
            "summary": self._summary(finding, attributes),
            "side_effects": self.names(finding.side_effects),
            "written_by": self._observed[name].task if name in self._observed else None,
            "beside": neighbour and [claim for claim in neighbour.claims if not claim.implied][-1].shown_name,
            "run": finding.run and finding.run.id,
        }

    def _summary(self, finding: Finding, attributes: Sequence[str]) -> str:
        """Return the text for `finding`, such as `user bob added`."""
        kind, verb = finding.kind, finding.verb
        shown = self.shown(finding.name)
        if kind == "file":
            is_reset = "content" in attributes and finding.changes[0].state.type == stat.S_IFREG
            if is_reset and finding.name in self._packaged:
                return f"{shown}: {', '.join(attributes)} changed, and now equals the package's default"
            return f"{shown}: {', '.join(attributes)} {verb}" if attributes else f"{shown}: {verb}"
        if kind == "key":  # an authorized SSH key, whose `version` holds the name of its user
            user = self._shown_item("user", finding.changes[0].state.version)
            return f"key {_VERBS[verb]} for {user} in {self.shown(source_of(finding.name))}"
        name = shown.removeprefix(f"{kind}:")
        if kind == "package":
            return f"{name} {'installed' if verb == 'created' else 'removed'}"
        if kind == "hold":  # a package's hold, which prevents upgrades
            return f"{self._shown_item('package', name)} {'held' if verb == 'created' else 'no longer held'}"
        return f"{kind} {name} {self._account_changes(finding, attributes)}"

    def _account_changes(self, finding: Finding, attributes: Sequence[str]) -> str:
        """Return what happened to a user or group, such as `changed: shell; added to group sudo`."""
        verb = finding.verb
        phrases = [] if verb == "changed" else [_VERBS[verb]]
        if others := [attribute for attribute in attributes if attribute != "groups"]:
            phrases.append(f"changed: {', '.join(others)}")
        if verb != "deleted":
            phrases += self._memberships(finding)
        return "; ".join(phrases) or "changed"

    def _memberships(self, user: Finding) -> Iterable[str]:
        memberships = [change for change in user.changes if change.name.startswith("member:")]
        for verb, words in ("created", "added to"), ("deleted", "removed from"):
            groups = [self._shown_item("group", Attribute.of(each).group) for each in memberships if each.verb == verb]
            if groups:
                yield f"{words} {'group' if len(groups) == 1 else 'groups'} {join_names(groups)}"

    def upgrade(self, upgrade: Upgrade) -> dict[str, Any]:
        """Describe `upgrade`."""
        packages = [
            {
                "name": self.shown(change.name).removeprefix("package:"),
                "old": change.old and change.old.version,
                "new": change.new and change.new.version,
            }
            for change in (*upgrade.packages, *upgrade.side_effects)
            if change.name.startswith("package:")
        ]
        began = None
        if upgrade.time is not None and 0 < upgrade.time < _LATEST_TIME:
            began = time.strftime("%Y-%m-%dT%H:%M:%S+00:00", time.gmtime(upgrade.time))
        files = self.names(change for change in upgrade.side_effects if change.name.startswith("/"))
        return {"began": began, "packages": packages, "files": files}


def _attributes(finding: Finding) -> list[str]:
    if finding.kind == "user":
        return sorted({Attribute.of(change).name for change in finding.changes} - {EXISTS})
    return list(finding.changes[0].fields) if finding.kind == "file" else []
