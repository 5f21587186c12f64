"""`--prune-existing NAME`, which removes resources that existed before the first apply.

pyplay has no evidence that the playbook made such a resource: deleting a task may also mean "stop managing this". So
the user names a role, a task or a resource key, and may use `*`. A `*` alone stands for the name of every task.

A role, a task or a pattern matches a resource only if that is known to be safe to remove:

- Its task declares it as a whole. A task that sets the mode of `/etc/sudoers`, adds `www-data` to a group or lists the
  package iproute2 has not created those. They need a key with their kind, as `*:package:php*` has.
- It is no part of the system, as `/etc/hosts` or a mount is. Those need their exact key.

Only the host knows whether a package ships a resource, or pyplay's login needs it. The probe checks that whenever
`Removal.matched_by` is set, which means that the resource was not named by its exact key.
"""

import re
from collections.abc import Collection, Iterable, Iterator

from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.errors import OptionsError
from pyplay.base.source.booleans import read_boolean
from pyplay.language.playbook.addresses import Address
from pyplay.ledger.model import Claim, LedgerEntry, Ownership
from pyplay.ledger.resources.kinds import MEMBERSHIP, kind_of
from pyplay.ledger.store.sql import Ledger
from pyplay.state.plan.model.removals import Removal
from pyplay.state.recording.edit.editing import matches_pattern
from pyplay.state.removal.common.dispositions import as_existing, can_be_forced
from pyplay.state.removal.common.paths import is_drop_in, is_system_path
from pyplay.state.removal.common.services import is_ssh_server

EVERY_TASK = "*"
_SYSTEM_IDS = (range(1000), range(60001, 65536))  # such accounts, like `nobody`, come with the system or a package
# The firewall and its default policy outlast their role. Without the role's rules, they would block every service.
_FIREWALL_RULES = ("iptables", "ufw_rule")
_KEY_COLON = re.compile(r":(?!\s)")  # unlike the colon in `nginx : Install`


def check_names(names: Iterable[str], settings: Collection[str] = ()) -> None:
    """Raise OptionsError if a name would match all resources of a host or a kind.

    `names` come from the command line, and may have `EVERY_TASK`. The `settings` may not, since no one confirms them.
    """
    if EVERY_TASK in settings:
        message = f"the setting prune_existing cannot have '{EVERY_TASK}', because it applies to every future prune"
        hint = f"list roles, tasks or keys there, or pass --prune-existing '{EVERY_TASK}' on the command line"
        raise OptionsError.of("prune-option", message, help=hint)
    for name in {*names, *settings} - {EVERY_TASK}:
        last_part = _KEY_COLON.split(name, 2)[-1]
        if not last_part.strip("*/: "):
            message = f"--prune-existing needs the name of a role, a task or a resource, and '{name}' names none"
            hint = f"name what to remove, or pass '{EVERY_TASK}' for all orphans that are known to be safe to remove"
            raise OptionsError.of("prune-option", message, help=hint)


class ExistingResources:
    """The resources that existed before the first apply, and that `names` allow a removal to delete."""

    def __init__(self, ledger: Ledger, names: Iterable[str]) -> None:
        self._ledger = ledger
        self._names = tuple(names)
        self._used: set[str] = set()

    def has(self, entry: LedgerEntry) -> bool:
        """Whether the resource existed before and a name matches it. That name then counts as used in `notes`."""
        return bool(self._matching(entry))

    def _matching(self, entry: LedgerEntry) -> list[str]:
        if not self._names or entry.ownership is Ownership.OWNED:
            return []
        matching = _names_matching(entry, self._names)
        self._used.update(matching)
        return matching

    def has_key(self, entry: LedgerEntry) -> bool:
        """Whether a key with its kind, such as `*:user:ann`, matches the resource. That name then counts as used."""
        matching = [name for name in self._names if _is_key_with_kind(entry, name)]
        self._used.update(matching)
        return bool(matching)

    def notes(self, expected: Iterable[str], settings: Iterable[str] = ()) -> Iterator[str]:
        """Yield a line for each of the `expected` names that has matched nothing so far.

        The names in `settings` are for future prunes too, so it is enough that they match any entry of the ledger.
        """
        for name in expected:
            if name not in self._used:
                yield f"--prune-existing '{name}' matches no orphan that existed before the first apply."
        unknown = set(settings) - self._used
        scopes = iter(self._ledger.scopes(None) if unknown else ())
        while unknown and (scope := next(scopes, None)) is not None:
            for entry in self._ledger.entries_without_members(scope).values():
                unknown.difference_update(_names_matching(entry, unknown))
        for name in sorted(unknown):
            yield f"'{name}' in the setting prune_existing matches no role, task or resource in the ledger."

    def applied_to(self, removal: Removal) -> Removal:
        """Return `removal`, changed so that it deletes its resource if the names allow that."""
        entry = removal.entry
        names = [name for name in self._matching(entry) if self._allows(removal, name)]
        keeps_data = removal.rule.data and not removal.with_data
        if not names or not removal.stops_managing or keeps_data:
            return removal
        matched_by = "" if any(_is_exact_key(entry, name) for name in names) else names[0]
        # If no task has declared the content of a file, the host has nothing to compare it with.
        force = _is_file(entry) and not is_declared_whole(self._ledger, entry, removal.claims)
        return replace(as_existing(removal), matched_by=matched_by, force=force)

    def advised(self, removal: Removal, role: str) -> Removal:
        """Return `removal` with advice on which `--prune-existing` name would delete its resource.

        Only a resource that stays because it existed before gets advice. The name is that of `role`, or else that of
        the task. If only its key would delete the resource, no name is advised.
        """
        entry, claim = removal.entry, removal.claim
        if not removal.remains or entry.ownership is Ownership.OWNED or not self._stays_for_lack_of_name(removal):
            return removal
        task = claim.title if claim.secret else claim.name
        role = "" if claim.secret else role  # the address may hold the secret
        names = (name for name in (role, task) if name in _task_names(entry) | _role_names(entry))
        name = next((name for name in names if self._allows(removal, name)), "")
        # A task without a name cannot be matched, so advise the resource's key for all hosts.
        if not (name or task) and self._allows(removal, ""):  # "" stands for a name that is no key
            name = entry.shown._replace(scope="*").pattern
        declared_by = f"role {role}" if role else f"task '{claim.shown_name}'"
        return with_existing_name(removal.with_advice(declared_by=declared_by), name)

    def _allows(self, removal: Removal, name: str) -> bool:
        """Whether `name`, which matches the resource of `removal`, is precise enough to delete it."""
        entry = removal.entry
        is_meant = is_declared_whole(self._ledger, entry, removal.claims) or _is_key_with_kind(entry, name)
        if not (is_meant and _is_removable(removal)):
            return False
        return _is_exact_key(entry, name) or _is_safe(removal, name)

    def _stays_for_lack_of_name(self, removal: Removal) -> bool:
        """Whether only a matching name is missing for `removal` to delete its resource.

        A resource with data also needs `--with-data`. One with `only_with` goes with another, as a grant with its role.
        """
        is_data = removal.rule.data and _is_removable(removal)
        return not (is_data or removal.rule.only_with) and not self.applied_to(removal).existing


def is_declared_whole(ledger: Ledger, entry: LedgerEntry, claims: Iterable[Claim]) -> bool:
    """Whether the tasks of `claims` declare the resource itself, and do not merely use or adjust it."""
    kind, attributes = entry.key.kind, entry.attributes or {}
    claims = [claim for claim in claims if claim.present and not (claim.implied or claim.handler)]
    watched = {name for claim in claims for name in claim.watched}
    if not claims or kind.endswith("package"):
        return False
    if _is_file(entry):
        return "content" in watched
    if kind == "service":
        return any(attributes.get(name) in ("started", True) for name in watched & {"state", "enabled"})
    if kind_of(kind).number_option:  # a user or a group
        only_joins_groups = bool(watched) and all(name.startswith(MEMBERSHIP) for name in watched)
        system_options = ((ledger.arguments(claim.arguments) or {}).get("system") for claim in claims)
        # An account with a system ID, such as `www-data`, counts only if its task has `system: true`.
        return not only_joins_groups and (not has_system_id(entry) or any(map(read_boolean, system_options)))
    return True


def has_system_id(account: LedgerEntry) -> bool:
    """Whether a user or a group has the ID of a system account, or an unknown one."""
    number = (account.attributes or {}).get(kind_of(account.key.kind).number_option)
    return not isinstance(number, int) or any(number in ids for ids in _SYSTEM_IDS)


def with_existing_name(removal: Removal, name: str) -> Removal:
    """Return `removal` with the advice to pass `name` to `--prune-existing`. If that is "", no removal is advised."""
    return removal.with_advice(existing_name=name, removable_with=removal.advice.removable_with if name else None)


def _is_safe(removal: Removal, name: str) -> bool:
    """Whether the system can do without the resource, as far as its location and the matching `name` tell."""
    entry, kind = removal.entry, removal.key.kind
    file, file_type = removal.key.id.file, (entry.attributes or {}).get("type")
    # A resource with `only_with`, such as a database grant, is removed on its own only by its exact key.
    if kind == "mount" or is_ssh_server(entry.key) or removal.rule.only_with:
        return False
    if kind == "sudoers_rule" or not is_system_path(file):  # such a rule is a file in sudoers.d
        return True
    if kind == "path" and file_type == "directory":
        return not removal.rule.data  # it goes only if it is empty
    # A whole file of the system may go only if it is a drop-in, such as a file in `conf.d`.
    if file == removal.key.identity:
        return is_drop_in(file, is_link=file_type == "link")
    # What remains is a piece of a system file. Its task's name is enough to remove it. A role or a pattern is enough
    # only for an entry in a drop-in, such as a job in cron.d, and never for a line or block (a *part*).
    is_task_name = name in _task_names(entry) or (name == EVERY_TASK and bool(_task_names(entry)))
    return is_task_name or (kind != "part" and is_drop_in(file))


def _is_removable(removal: Removal) -> bool:
    return can_be_forced(removal) and not removal.has_destroy_false and removal.entry.attributes is not None


def _is_file(entry: LedgerEntry) -> bool:
    return entry.key.kind == "path" and (entry.attributes or {}).get("type") not in ("directory", "link")


def _names_matching(entry: LedgerEntry, names: Iterable[str]) -> list[str]:
    texts = _task_names(entry) | _role_names(entry)
    return [name for name in names if _matches_key(entry, name) or any(matches_pattern(text, name) for text in texts)]


def _task_names(entry: LedgerEntry) -> set[str]:
    """Return the names of the tasks that declare the resource, with and without their roles."""
    names = {name for claim in entry.last_claims if not claim.implied for name in (claim.name, claim.title)}
    return (names | {name.partition(" : ")[2] for name in names}) - {""}


def _role_names(entry: LedgerEntry) -> set[str]:
    """Return the names of the roles around those tasks."""
    claims = () if entry.key.kind in _FIREWALL_RULES else entry.last_claims
    roles = {role for claim in claims if not claim.implied for role in Address(claim.address).roles}
    return roles | {f"role:{role}" for role in roles}


def _identities(entry: LedgerEntry) -> set[str]:
    """Return the spellings of the resource's identity that a user may write."""
    identities = {entry.shown.identity, entry.label}
    if entry.key.kind == "package" and not entry.is_hidden:
        identities.add(entry.key.identity.partition(":")[0])  # without its architecture
    return identities


def _matches_key(entry: LedgerEntry, name: str) -> bool:
    """Whether `name` matches the key of `entry`. One like `/etc/motd` or `*.conf` is matched with the identity."""
    scope, kind, _ = entry.key
    if name == str(entry.key):  # a hidden key matches only if it is written out
        return True
    identities = _identities(entry)
    if _KEY_COLON.search(name) and any(matches_pattern(f"{scope}:{kind}:{each}", name) for each in identities):
        return True
    return name.startswith(("*", "/")) and any(matches_pattern(each, name) for each in identities)


def _is_exact_key(entry: LedgerEntry, name: str) -> bool:
    """Whether `name` is a key or a path that has the whole identity of `entry`. Its host may be a pattern."""
    literal = ":" + name.replace(r"\*", "*")
    has_identity = any(literal.endswith(f":{each}") for each in (entry.key.identity, *_identities(entry)))
    return has_identity and _matches_key(entry, name)


def _is_key_with_kind(entry: LedgerEntry, name: str) -> bool:
    """Whether `name` is a key that matches `entry`, with its kind and at least a part of its identity."""
    _, has_kind, identity = name.partition(f":{entry.key.kind}:")
    return bool(has_kind and identity.strip("*/:")) and _matches_key(entry, name)
