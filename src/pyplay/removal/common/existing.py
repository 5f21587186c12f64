"""`--prune-existing NAME`, which removes resources that existed before the first apply.

pyplay has no evidence that the playbook made such a resource: deleting a task may also mean "stop managing this". So
the user names a role, a task or a resource key, and may use `*`.

A role or a task stands only for what it declares as a whole. A task that sets the mode of `/etc/sudoers`, or adds
`www-data` to a group, does not say that those exist for its sake. Neither does one that lists the package iproute2.
Such a resource goes only if a name spells out its kind, as `*:package:iproute2` does.
"""

from __future__ import annotations

import re
from typing import TYPE_CHECKING

from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.errors import OptionsError
from pyplay.base.source.booleans import read_boolean
from pyplay.language.playbook.action_table import traits_of
from pyplay.language.playbook.addresses import Address
from pyplay.ledger.model import Ownership
from pyplay.ledger.resources.kinds import MEMBERSHIP, kind_of
from pyplay.recording.edit.editing import matches_pattern
from pyplay.removal.common.dispositions import as_existing, can_be_forced
from pyplay.removal.common.needs import is_ssh_server

if TYPE_CHECKING:
    from collections.abc import Iterable, Iterator

    from pyplay.ledger.model import Claim, LedgerEntry
    from pyplay.ledger.store.sql import Ledger
    from pyplay.plan.model.removals import Removal

_SYSTEM_IDS = (range(1000), range(60001, 65536))  # such accounts, like `nobody`, come with the system or a package
# The firewall and its default policy outlast their role. Without the role's rules, they would block every service.
_FIREWALL_RULES = ("iptables", "ufw_rule")
_KEY_COLON = re.compile(r":(?!\s)")  # unlike the colon in `nginx : Install`


def check_names(names: Iterable[str]) -> None:
    """Raise OptionsError if one of `names` would match every resource, or all those of a host or a kind."""
    for name in names:
        last_part = _KEY_COLON.split(name, 2)[-1]
        if not last_part.strip("*/: "):
            message = f"--prune-existing needs the name of a role, a task or a resource, and '{name}' names none"
            hint = "deleting a task can also mean that you only stop managing its resources, so name those to remove"
            raise OptionsError.of("prune-option", message, help=hint)


class ExistingResources:
    """The resources that existed before the first apply, and that `names` allow a removal to delete."""

    def __init__(self, ledger: Ledger, names: Iterable[str]) -> None:
        self._ledger = ledger
        self._names = tuple(names)
        self._used: set[str] = set()

    def has(self, entry: LedgerEntry) -> bool:
        """Whether the resource existed before, and a name matches it."""
        if not self._names or entry.ownership is Ownership.OWNED:
            return False
        texts = {text for claim in entry.last_claims if not claim.implied for text in _names_of(entry, claim)}
        matching = [
            name
            for name in self._names
            if _matches_key(entry, name) or any(matches_pattern(text, name) for text in texts)
        ]
        self._used.update(matching)
        return bool(matching)

    def notes(self, expected: Iterable[str]) -> Iterator[str]:
        """Yield a line for each of the `expected` names that has matched nothing so far."""
        for name in expected:
            if name not in self._used:
                yield f"--prune-existing '{name}' matches no orphan that existed before the first apply."

    def applied_to(self, removal: Removal) -> Removal:
        """Return `removal`, changed so that it deletes its resource if the names allow that."""
        entry = removal.entry
        if not (removal.stops_managing and self.has(entry) and _is_removable(removal)):
            return removal
        is_whole = self._is_declared_whole(removal)
        is_spelled_out = any(_spells_out(entry, name) for name in self._names)
        if not (is_whole or is_spelled_out) or (removal.rule.data and not removal.with_data):
            return removal
        # If no task has declared the content of a file, the host has nothing to compare it with.
        return replace(as_existing(removal), force=not is_whole and _is_file(entry))

    def advised(self, removal: Removal, role: str) -> Removal:
        """Return `removal` with the name that deletes its resource, if that stays because it existed before.

        The name is that of `role`, or that of the task if `role` is "".
        """
        entry, claim = removal.entry, removal.claim
        if not removal.remains or entry.ownership is Ownership.OWNED or not self._stays_unnamed(removal):
            return removal
        task = claim.title if claim.secret else claim.name
        role = "" if claim.secret else role  # the address may hold the secret
        key = entry.shown._replace(scope="*").pattern
        if not _is_removable(removal):
            name = ""
        elif role and entry.key.kind in _FIREWALL_RULES:
            name = key
        elif self._is_declared_whole(removal):
            name = role or task or key
        else:  # a task that edits /etc/sudoers is no reason to advise deleting it, and nobody wants to lose sshd
            is_edited = _is_file(entry) and traits_of(claim.action).edits_file
            name = "" if is_edited or is_ssh_server(entry.key) else key
        return removal.with_advice(
            declared_by=f"role {role}" if role else f"task '{claim.shown_name}'", existing_name=name
        )

    def _stays_unnamed(self, removal: Removal) -> bool:
        """Whether `removal` leaves its resource for lack of a name, and not for a reason that needs its own line."""
        is_data = removal.rule.data and _is_removable(removal)
        return not is_data and not self.applied_to(removal).existing

    def _is_declared_whole(self, removal: Removal) -> bool:
        """Whether the tasks of `removal` ask for the resource itself, and do not merely use or adjust it."""
        entry, kind = removal.entry, removal.key.kind
        attributes = entry.attributes or {}
        claims = [claim for claim in removal.claims if claim.present and not (claim.implied or claim.handler)]
        watched = {name for claim in claims for name in claim.watched}
        if not claims or kind.endswith("package") or is_ssh_server(entry.key):
            return False
        if _is_file(entry):
            return "content" in watched
        if kind == "service":
            return any(attributes.get(name) in ("started", True) for name in watched & {"state", "enabled"})
        if id_option := kind_of(kind).number_option:  # a user or a group
            only_joins_groups = bool(watched) and all(name.startswith(MEMBERSHIP) for name in watched)
            number = attributes.get(id_option)
            is_regular = isinstance(number, int) and not any(number in ids for ids in _SYSTEM_IDS)
            return not only_joins_groups and (is_regular or any(map(self._asks_for_system_account, claims)))
        return True

    def _asks_for_system_account(self, claim: Claim) -> bool:
        return bool(read_boolean((self._ledger.arguments(claim.arguments) or {}).get("system")))


def _is_removable(removal: Removal) -> bool:
    return can_be_forced(removal) and not removal.has_destroy_false and removal.entry.attributes is not None


def _is_file(entry: LedgerEntry) -> bool:
    return entry.key.kind == "path" and (entry.attributes or {}).get("type") not in ("directory", "link")


def _names_of(entry: LedgerEntry, claim: Claim) -> Iterator[str]:
    """Yield the names of the task of `claim`, with and without its role, and those of the roles around it."""
    for name in filter(None, (claim.name, claim.title)):
        yield from (name, name.partition(" : ")[2] or name)
    if entry.key.kind not in _FIREWALL_RULES:
        for role in Address(claim.address).roles:
            yield from (role, f"role:{role}")


def _matches_key(entry: LedgerEntry, name: str) -> bool:
    """Whether `name` matches the key of `entry`. One like `/etc/motd` or `*.conf` is matched with the identity."""
    scope, kind, identity = entry.key
    if name == str(entry.key):  # a hidden key matches only if it is written out
        return True
    identities = {entry.shown.identity, entry.label}
    if kind == "package" and not entry.is_hidden:
        identities.add(identity.partition(":")[0])  # without its architecture
    if _KEY_COLON.search(name) and any(matches_pattern(f"{scope}:{kind}:{each}", name) for each in identities):
        return True
    return name.startswith(("*", "/")) and any(matches_pattern(each, name) for each in identities)


def _spells_out(entry: LedgerEntry, name: str) -> bool:
    """Whether `name` is a key that matches `entry`, with its kind and at least a part of its identity."""
    _, has_kind, identity = name.partition(f":{entry.key.kind}:")
    return bool(has_kind and identity.strip("*/:")) and _matches_key(entry, name)
