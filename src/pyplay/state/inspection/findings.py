"""Group the changes of a machine into findings: one for each file, account, key, package or hold.

A change that a task declares is not a finding. A change that follows from a resource's drift is listed with that drift.

A change is named like its entry in the baseline: a file by its path, and an item as `user:bob`, `user:bob:shell`,
`member:bob:adm`, `key:FILE#FINGERPRINT`, `package:nginx` or `hold:nginx`. The `subject` of all items of a user is
`user:bob`. `source_of` returns the file that holds an item. The `state.version` of a key is its user, and that of a
link its target.
"""

from __future__ import annotations

import posixpath
import re
import stat
from collections import defaultdict
from collections.abc import Collection, Iterable, Sequence
from dataclasses import field
from typing import NamedTuple

from pyplay.base.dataclass import dataclass
from pyplay.ledger.baselines import managed_fields, source_of
from pyplay.ledger.drift import EXISTS
from pyplay.ledger.model import LedgerEntry
from pyplay.ledger.resources.kinds import MEMBERSHIP
lazy from pyplay.state.inspection.comparing import Comparison
lazy from pyplay.state.inspection.run_times import Visit
lazy from pyplay.state.inspection.unmanaged import Change

_INIT_LINK = re.compile(r"/etc/(?:rc\.d/)?rc.\.d/[SK]\d+(.*)")  # as `/etc/rc2.d/S01nginx`; it captures `nginx`


@dataclass(slots=True)
class Finding:
    """The `changes` of the file or item `name`. They are accepted together with their `side_effects`."""

    name: str
    changes: list[Change]
    side_effects: list[Change] = field(default_factory=list["Change"])
    run: Visit | None = None

    @property
    def kind(self) -> str:
        """`file`, or the kind of the item."""
        return "file" if self.name.startswith("/") else self.name.partition(":")[0]

    @property
    def verb(self) -> str:
        """`created`, `deleted` or `changed`."""
        return next((change.verb for change in self.changes if change.name == self.name), "changed")


@dataclass(slots=True)
class Compared:
    """A resource with its `comparison` and `files`, and the changes that are `side_effects` of its drift."""

    entry: LedgerEntry
    comparison: Comparison
    files: Collection[str]
    side_effects: list[Change] = field(default_factory=list["Change"])
    run: Visit | None = None


class Attribute(NamedTuple):
    """The attribute `name` of a user resource to which an item corresponds. For `groups`, also the `group`."""

    name: str
    group: str = ""

    @classmethod
    def of(cls, change: Change) -> Attribute:
        """Return the attribute that `change` is about. It is `EXISTS` for the account itself."""
        kind, _, rest = change.name.partition(":")
        detail = rest.partition(":")[2]
        return cls("groups", detail) if kind == "member" else cls(detail or EXISTS)

    def is_managed(self, watched: Collection[str]) -> bool:
        """Whether it is among the `watched` attributes, which tasks manage.

        The item `expires` combines several expiry settings, so it never counts as managed.
        """
        return self.name != "expires" and (self.name in watched or MEMBERSHIP + self.group in watched)

    def has_drifted(self, names: Collection[str]) -> bool:
        """Whether it is affected when the attributes `names` of its user drift."""
        if self.name == "expires":
            return any("expire" in name for name in names)
        return self.name in names or (self.name == "password" and "password_lock" in names)


def subject_of(entry: LedgerEntry) -> str:
    """Return the name that the resource of `entry` has in a baseline, if it has one there."""
    _, kind, identity = entry.key
    if kind in ("package", "selection"):
        name = identity.partition(":")[0]  # without its architecture
        return f"package:{name}" if kind == "package" else f"hold:{name}"
    if kind == "authorized_key":
        return f"key:{identity}"
    return identity if kind == "path" else f"{kind}:{identity}"


def _names_of(change: Change) -> list[str]:
    """Return the names under which a resource may match `change`. The ledger may name a key's file as `~bob/…`."""
    if change.name.startswith("key:") and source_of(change.name).endswith("/.ssh/authorized_keys"):
        return [change.name, f"key:~{change.state.version}/.ssh/authorized_keys#{change.name.rpartition('#')[2]}"]
    return [change.subject]


def take_side_effects(changes: Iterable[Change], drifted: Sequence[Compared]) -> list[Change]:
    """Add to the `drifted` resources the `changes` that their drift includes, and return the others.

    The change of a package is always returned, since only the module `causes` knows what was installed with it.
    """
    by_name = {name: each for each in drifted for name in (subject_of(each.entry), *each.files)}
    services = [each for each in drifted if each.entry.key.kind == "service"]
    changes = list(changes)
    links = {change.name: each for each in services for change in _links_of(each, changes)}
    causes = {change.name: links.get(change.name) or _drift_behind(change, by_name) for change in changes}
    # If the drift includes a key, it also includes the change that this key has made to its `authorized_keys` file.
    key_files = {source_of(name): cause for name, cause in causes.items() if cause and name.startswith("key:")}
    others: list[Change] = []
    for change in changes:
        cause = causes[change.name]
        if cause is None and _is_implied(change):
            cause = key_files.get(change.name)
        if cause:
            cause.side_effects.append(change)
        else:
            others.append(change)
    return others


def _is_implied(change: Change) -> bool:
    """Whether `change` may only reflect a change inside the file or directory. A new mode or owner does not."""
    return change.verb != "changed" or list(change.fields) == ["content"]


def _drift_behind(change: Change, drifted: dict[str, Compared]) -> Compared | None:
    """Return the resource whose drift includes `change`, or None. `drifted` has the resources by name."""
    names = _names_of(change)
    cause = next((drifted[name] for name in names if name in drifted), None)
    if change.name.startswith("package:"):
        return None
    if change.subject.startswith("user:") and cause is not None:
        attributes = cause.comparison.names
        return cause if EXISTS in attributes or Attribute.of(change).has_drifted(attributes) else None
    if cause is not None:
        return cause
    if change.name.startswith("key:"):
        # The key's file has drifted as a whole, or a task with `exclusive` would remove the key (it has a `reason`).
        of_file = (drifted.get(source_of(name)) for name in names)
        whole = (each for each in of_file if each and (each.entry.key.kind == "path" or each.comparison.reason))
        cause = next(whole, None)
    return cause or _container_of(change, drifted)


def _container_of(change: Change, drifted: dict[str, Compared]) -> Compared | None:
    """Return the drifted directory or user whose creation or deletion includes `change`."""
    kind, _, name = change.subject.partition(":")
    if kind in ("group", "key"):
        user = name if kind == "group" else change.state.version  # the user with the group's name, or the key's user
        containers = [f"user:{user}"]
    else:
        parts = change.name.split("/")
        containers = ["/".join(parts[:length]) for length in range(2, len(parts))]
    for each in filter(None, map(drifted.get, containers)):
        is_gone = each.comparison.observed is None
        if EXISTS in each.comparison.names and change.verb == ("deleted" if is_gone else "created"):
            return each
    return None


def _links_of(service: Compared, changes: Iterable[Change]) -> list[Change]:
    """Return the changes of the links that enable or mask `service`, if that has drifted.

    An alias counts too. It is recognized by having the same target as the unit's own links.
    """
    if {"enabled", "masked", EXISTS}.isdisjoint(service.comparison.names):
        return []
    unit = service.entry.key.identity
    links = [change for change in changes if change.state.type == stat.S_IFLNK]
    of_systemd = [link for link in links if link.name.startswith("/etc/systemd/")]
    named = [link for link in of_systemd if posixpath.basename(link.name) == unit]
    # The `content` of a link is a digest of its target. A link to /dev/null only masks the unit.
    targets = {link.state.content for link in named if link.state.version != "/dev/null"}
    script = unit.removesuffix(".service")
    of_init = [link for link in links if (match := _INIT_LINK.fullmatch(link.name)) and match[1] == script]
    return [*named, *(link for link in of_systemd if link.state.content in targets), *of_init]


def without_declared(changes: Iterable[Change], entries: Iterable[LedgerEntry]) -> list[Change]:
    """Return `changes` without what the tasks of `entries` manage.

    Such a change is either reported as drift, or is just what the task declares.
    """
    managed = {subject_of(entry): entry for entry in entries if any(not claim.implied for claim in entry.claims)}
    changes = list(changes)
    # The accounts that were created or deleted just as their tasks declare, each with that verb.
    accounts = {
        change.name: change.verb
        for change in changes
        if change.name.startswith(("user:", "group:")) and _has_declared_existence(change, managed.get(change.name))
    }
    remaining: list[Change] = []
    for change in changes:
        entry = next((managed[name] for name in _names_of(change) if name in managed), None)
        if change.name.startswith("/"):
            covered = managed_fields(entry)
            fields = [name for name in change.fields if name not in covered]
            # If a managed file has another type now, its other fields do not matter.
            if fields and not ("type" in change.fields and "type" in covered):
                remaining.append(change._replace(fields=fields))
        elif change.name.startswith("key:") and "content" in managed_fields(managed.get(source_of(change.name))):
            continue
        elif not _is_declared_item(change, entry, accounts):
            remaining.append(change)
    # If a declared key explains why its file has changed, the file is no finding either.
    declared = {change.name for change in changes}.difference(change.name for change in remaining)
    key_files = {source_of(name) for name in declared if name.startswith("key:")}
    return [change for change in remaining if not (change.name in key_files and _is_implied(change))]


def _has_declared_existence(change: Change, entry: LedgerEntry | None) -> bool:
    """Whether `change` creates or deletes the item as the task of `entry` declares."""
    if entry is None:
        return False
    attributes = entry.attributes
    exists = attributes is not None and attributes.get("selection", "hold") == "hold"  # only a hold has a `selection`
    return change.verb == ("created" if exists else "deleted")


def _is_declared_item(change: Change, entry: LedgerEntry | None, accounts: dict[str, str]) -> bool:
    """Whether a task declares `change`. `accounts` has the verb of each account created or deleted as declared."""
    kind, _, name = change.subject.partition(":")
    if kind == "package":
        return False  # `causes.PackageCauses` decides that
    if kind not in ("user", "group"):
        return _has_declared_existence(change, entry)
    watched = {attribute for claim in (entry.claims if entry else ()) for attribute in claim.watched}
    if kind == "user" and Attribute.of(change).is_managed(watched):
        return True
    # By default, a new account gets no extra group, and neither a usable password nor root's ID (the origin "access").
    if change.verb == "created" and (change.name.startswith("member:") or change.state.origin == "access"):
        return False
    # The rest comes and goes with a declared account: its fields, and the group that is named after a user.
    return change.verb in (accounts.get(change.subject), accounts.get(f"user:{name}"))


def grouped(changes: Iterable[Change]) -> list[Finding]:
    """Return the findings of `changes`. What merely comes with another change becomes its side effect."""
    by_subject: defaultdict[str, list[Change]] = defaultdict(list)
    for change in changes:
        by_subject[change.subject].append(change)
    findings = {name: Finding(name, own) for name, own in by_subject.items()}
    # By path, a finding that explains why that path has changed: a file in the directory, a key in the file, or an
    # account in /etc/shadow.
    contents = {posixpath.dirname(name): each for name, each in findings.items() if each.kind == "file"}
    contents |= {source_of(name): each for name, each in findings.items() if each.kind == "key"}
    if account := next((each for each in findings.values() if each.kind == "user"), None):
        contents |= dict.fromkeys(("/etc/shadow", "/etc/gshadow"), account)
    # In sorted order, a directory is merged into its file's finding before that one is merged into another. The
    # directory's changes then move with it.
    for name in sorted(findings):
        if main := _main_finding(findings[name], findings, contents):
            merged = findings.pop(name)
            main.side_effects += (*merged.changes, *merged.side_effects)
    return list(findings.values())


def _main_finding(finding: Finding, findings: dict[str, Finding], contents: dict[str, Finding]) -> Finding | None:
    """Return the finding of which `finding` is an obvious consequence, if there is one.

    For example, a deleted user takes its group and its keys along, and a removed package its hold.
    """
    change = finding.changes[0]
    if finding.kind == "file":
        return contents.get(finding.name) if _is_implied(change) else None
    owner = None
    if finding.kind == "group" and finding.verb != "changed":
        owner = findings.get(f"user:{finding.name.partition(':')[2]}")
    elif finding.kind == "key" and finding.verb == "deleted":
        owner = findings.get(f"user:{change.state.version}")
    elif finding.kind == "hold" and finding.verb == "deleted":
        owner = findings.get(f"package:{finding.name.partition(':')[2]}")
    return owner if owner is not None and owner.verb == finding.verb else None
