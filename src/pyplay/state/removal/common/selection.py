"""`pyplay destroy --only KEY`, which reverts single resources.

If a prune has a doubt about `/etc/motd`, it keeps the file. So the user needs a way to say "this one may go":

    pyplay destroy site.yml -i hosts --only web1:path:/etc/motd

The prune prints that line (see `suggested_commands`). `Selection` then restricts the destroy to that file.

A resource that a prune or destroy gives up on, such as an edited file, is left. Its claims move from
`LedgerEntry.claims` to `LedgerEntry.ended`, and later prunes and destroys skip it. `reopened` moves the claims
back if the user names the resource, its role or its task, or allows its data to go.
"""

from collections.abc import Callable, Collection, Iterable, Sequence

from pyplay.base.dataclass import replace
from pyplay.ledger.errors import LedgerError
from pyplay.ledger.model import Claim, Key, LedgerEntry, Ownership
from pyplay.ledger.resources.model import ResourceId
from pyplay.ledger.store.sql import Ledger
from pyplay.state.plan.model.removals import Removal
from pyplay.state.recording.edit.editing import as_stored, matches, matching_entries
from pyplay.state.removal.common.dispositions import forced
from pyplay.state.removal.common.existing import ExistingResources


class Selection:
    """The resources of `stack` that have one of these `names`, or all of them if there are no names.

    A name is a key, or else a pattern: a file may have a `*` in its name. Raises LedgerError.
    """

    def __init__(self, ledger: Ledger, stack: str, names: Sequence[str]) -> None:
        names = [as_stored(ledger, name) for name in names]
        entries = list(matching_entries(ledger, names, stack)) if names else []
        keys_by_name = {
            name: entry.key for entry in entries for name in (str(entry.shown), entry.shown.pattern, str(entry.key))
        }
        self._exact_keys = {keys_by_name[name] for name in names if name in keys_by_name}
        self._names = {keys_by_name[name]: name for name in names if name in keys_by_name}  # as they are reported
        on_all_hosts = (entry.key for entry in entries if entry.shown._replace(scope="*").pattern in names)
        self._forcible = self._exact_keys.union(on_all_hosts)
        patterns = [name for name in names if name not in keys_by_name]
        self._existing = ExistingResources(ledger, patterns)
        for pattern in patterns:
            matched = {entry.key: str(entry.shown) for entry in entries if matches(entry, [pattern])}
            if not matched:
                hint = "--only takes a key such as web1:path:/etc/motd or '*:user:ann'; `pyplay ledger list` shows them"
                raise LedgerError.of("no-entry", f"the stack {stack} has no resource '{pattern}'", help=hint)
            self._names |= matched

    def with_force(self, removal: Removal) -> Removal:
        """Return `removal` as `--force` changes it.

        A resource that pyplay did not create needs its exact key, whose host may be `*`. Any other pattern only acts
        like `--prune-existing` on it.
        """
        is_own = removal.key in self._names and removal.entry.ownership is Ownership.OWNED
        return forced(removal) if is_own or removal.key in self._forcible else self._existing.applied_to(removal)

    @property
    def named(self) -> Collection[Key]:
        """The resources that the user has named."""
        return self._names.keys()

    def has(self, entry: LedgerEntry, claim: Claim) -> bool:
        """Whether the resource is selected, or came along with one that is, as the files of an archive do."""
        if not self._names or entry.key in self._names:
            return True
        came_with = (Key(entry.key.scope, *resource) for resource in claim.along)
        return any(key in self._names for key in came_with)

    def without_new_claims(self, removals: Iterable[Removal]) -> list[Removal]:
        """Return `removals`, changed so that no later prune removes a named resource by itself.

        For example, `--only` names a directory, which has to stay because a managed file is in it. Normally the
        directory would get a new claim that ties it to the file, and would go when the file goes. Here it keeps its old
        claim.
        """
        return [replace(removal, new_claim=None) if removal.key in self._names else removal for removal in removals]

    def not_reverted(self, removals: Collection[Removal], *, force: bool) -> list[str]:
        """Return the names given to `--only` whose resources will still have pyplay's changes after `removals`."""
        reverted: set[Key] = set()
        for removal in removals:
            is_forced = force and removal.key in self._forcible
            if removal.changes or removal.gone or _has_nothing_to_revert(removal.entry, force=is_forced):
                reverted.add(removal.key)
        # A pattern also matches the resources of hosts outside `--limit`, which have no removal.
        due = self._exact_keys.union(removal.key for removal in removals)
        return [name for key, name in self._names.items() if key in due and key not in reverted]


def _has_nothing_to_revert(entry: LedgerEntry, *, force: bool) -> bool:
    if entry.attributes is None:  # the resource does not exist
        return True
    # pyplay has never changed an observed resource. But `--force` removes it all the same.
    return entry.ownership is Ownership.OBSERVED and not force


def reopened(entries: Iterable[LedgerEntry], is_requested: Callable[[LedgerEntry, Claim], bool]) -> list[LedgerEntry]:
    """Return `entries`. A left resource that `is_requested` gets its ended claims back, so that it is decided again."""
    result: list[LedgerEntry] = []
    for entry in entries:
        if entry.ended and is_requested(entry, entry.ended[0]):
            result.append(replace(entry, claims=entry.ended, ended=()))
        else:
            result.append(entry)
    return result


def count_left(entries: Collection[LedgerEntry], stack: str, managed: Collection[ResourceId] = ()) -> int:
    """Return how many resources among one scope's `entries` were left by `stack`, and are still without a task.

    A resource has a task again if it has a claim, or is among those that a plan has `managed`. The same goes for what
    came along with such a resource, as a package's dependency does.
    """
    left = [entry for entry in entries if _was_left_by(stack, entry)]
    if not left:
        return 0
    with_task = set(managed)
    with_task.update(entry.key.id for entry in entries if entry.claims)
    count = 0
    for entry in left:
        came_with = entry.ended[0].along
        if entry.key.id not in with_task and with_task.isdisjoint(came_with):
            count += 1
    return count


def _was_left_by(stack: str, entry: LedgerEntry) -> bool:
    exists = entry.attributes is not None
    return exists and any(claim.stack == stack for claim in entry.ended)


def left_note(count: int) -> tuple[str, ...]:
    """Return the line that tells the user of `count` left resources, or no line if there are none."""
    if not count:
        return ()
    subject, pronoun = ("1 resource remains", "it") if count == 1 else (f"{count} resources remain", "them")
    advice = f"`pyplay ledger list` marks {pronoun} as (not removed)."
    return (f"{subject} on the hosts, but no task declares {pronoun}. {advice}",)
