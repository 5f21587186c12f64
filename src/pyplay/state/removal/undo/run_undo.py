"""Work out the removals that undo the changes of one run.

The ledger has each change of a run, with the state before it. What the run created is removed, and what it changed,
removed or pruned is restored. If the run has only found a resource as declared, its claim is dropped, since the
resource may have come with one of the changes.

`resource_undo` makes the removal of each resource, and the rules in `undo_blockers` say which changes stay. The tasks
in `run_actions`, such as commands, cannot be undone, and are listed. `RunUndo.entry_after_undo` says what each ledger
entry becomes afterwards.
"""

from collections import defaultdict
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from itertools import dropwhile

from pyplay.base.dataclass import replace
from pyplay.base.source.prefixes import short_name
from pyplay.base.state import is_before
from pyplay.ledger.model import ACTION, ChangeRecord, Claim, Key, LedgerEntry, Observation, Ownership
from pyplay.ledger.resources.model import Attributes, Change
from pyplay.state.plan.model.removals import Disposition, Removal
from pyplay.state.removal.common.dispositions import Rules, keep_needed, keeps_its_dependencies, own_disposition
from pyplay.state.removal.common.order import RemovalOrder
from pyplay.state.removal.common.retention import attached_to
from pyplay.state.removal.common.services import new_service_state
from pyplay.state.removal.undo.former_claims import FormerClaims
from pyplay.state.removal.undo.observed import RESTORE_FILES_OPTION, changed_database, file_removals, listing, task_of
from pyplay.state.removal.undo.remaining_changes import lost_paths, without_losses_in_checkouts
from pyplay.state.removal.undo.resource_undo import as_shown, changes_among, restoring_removal
from pyplay.state.removal.undo.run_actions import RunActions
from pyplay.state.removal.undo.trees import (
    overwritten_settings,
    with_states_before_recurse,
    without_partly_restored_archives,
    without_states_from_clones,
)
from pyplay.state.removal.undo.undo_blockers import AFTER_PROBE, BEFORE_PROBE, HOST_ANSWERS, RunFacts, kept_by
lazy from pyplay.ledger.store.sql import Ledger


class RunUndo:
    """Plans how to undo the changes of one run: `decide` proposes the removals, and `after_probe` corrects them.

    The attribute `scopes` holds the changes by scope, and then by resource. `actions` has the run's actions.
    """

    is_whole_run = True  # false in `FileRestore`, which restores only the observed files of some tasks

    def __init__(self, ledger: Ledger, run: str, changes: Iterable[ChangeRecord]) -> None:
        self._ledger = ledger
        self._run = run
        self.scopes: defaultdict[str, defaultdict[Key, list[ChangeRecord]]] = defaultdict(lambda: defaultdict(list))
        self._former = FormerClaims(run)
        # The files that changed while tasks ran, by scope and task, and those of them that this undo restores.
        self._observed: defaultdict[tuple[str, ...], list[ChangeRecord]] = defaultdict(list)
        self._restored_files: dict[Key, Key] = {}  # by file, the third-party resource that restoring it undoes
        records: list[ChangeRecord] = []
        for record in changes:
            if record.observation:
                self._observed[record.entry.key.scope, *task_of(_claim_of(record))].append(record)
            else:
                records.append(record)
        for record in records:
            if record.is_of_claims:  # the run has altered or ended claims, but has not changed the resource
                self._former.add(record)
        changes = (record for record in records if not record.is_of_claims)
        changes = with_states_before_recurse(ledger, changes)
        changes = without_states_from_clones(ledger, changes)
        self._facts = RunFacts(ledger=ledger, name=run, overwritten=dict(overwritten_settings(ledger, changes)))
        self.actions = RunActions(self._facts)
        for record in changes:
            key = record.entry.key
            in_scope = self.scopes[key.scope]
            if key.kind == ACTION:
                self.actions.add(record.entry, in_scope)
            else:
                in_scope[key].append(record)
                self._note_change(record)
                if key.kind == "service" and _has_started_again(in_scope[key]):
                    self.actions.add_restart(key.scope, _claim_of(record))
        self._add_actions_for_files()

    def _add_actions_for_files(self) -> None:
        """Add an action for each task that has only observed files. Handlers are omitted, since they run again."""
        recorded = {(scope, *task_of(claim)) for scope in self.scopes for claim in self.claims_in(scope)}
        for task, records in self._observed.items():
            claim = _claim_of(records[0])
            if task not in recorded and not claim.handler:
                scope = task[0]
                key = Key(scope, ACTION, short_name(claim.action))
                self.actions.add(LedgerEntry(key=key, claims=(claim,)), self.scopes[key.scope])

    def with_observed_files(self, removals: Iterable[Removal]) -> Iterator[Removal]:
        """Yield `removals`. For each task that is not undone, its first removal lists the task's observed files."""
        unlisted = dict(self._observed)
        for removal in removals:
            is_left = removal.disposition is Disposition.KEEP and removal.key not in self._restored_files
            records = unlisted.pop((removal.key.scope, *task_of(removal.claim)), None) if is_left else None
            yield removal.with_advice(evidence=listing(records)) if records else removal

    def blocking(self, removals: Iterable[Removal]) -> tuple[Removal, ...]:
        """Return those of `removals` that prevent the whole undo. Only `FileRestore` has any."""
        del removals
        return ()

    def notes(self, shown: Sequence[Removal]) -> Iterator[str]:
        """Yield how to restore the observed files that `with_observed_files` has listed in the `shown` removals."""
        listed = (self._observed.get((each.key.scope, *task_of(each.claim))) for each in shown if each.advice.evidence)
        if any(records and not changed_database(records) for records in listed):
            yield f"To restore the files of one task: pyplay undo {self._run} {RESTORE_FILES_OPTION} 'TASK NAME'"

    def _note_change(self, record: ChangeRecord) -> None:
        """Note in `_facts` which stack has changed the resource of `record`, and whether by a prune or destroy."""
        if record.change is Change.NONE:
            return
        key = record.entry.key
        self._facts.stacks.setdefault(key, _claim_of(record).stack)
        if record.is_removal:
            self._facts.pruned.add(key)
        else:
            self._facts.pruned.discard(key)

    def claims_in(self, scope: str) -> list[Claim]:
        """Return the claims of the tasks that have made the changes, or whose resources were removed."""
        claims = [_claim_of(change) for changes in self.scopes[scope].values() for change in changes]
        return claims + [action.claim for action in self.actions.in_scope(scope)]

    def claims_of_changes(self) -> Iterator[Claim]:
        """Yield the claims of the changes that an undo could revert on a host. Actions have none."""
        for in_scope in self.scopes.values():
            for records in in_scope.values():
                yield from map(_claim_of, changes_among(records))

    def claims_to_lock(self, scope: str) -> list[Claim]:
        """Like `claims_in`. In a scope without changes, return the claims that the run has added, altered or ended."""
        if claims := self.claims_in(scope):
            return claims
        return [claim for removal in self._releases(scope, self._ledger.entries(scope)) for claim in removal.claims]

    def claims_before_commands(self) -> list[Claim]:
        """Return the claims of the changes that a task such as `command` or `shell` has followed."""
        return [_claim_of(change) for key in self._facts.before_command for change in self.scopes[key.scope][key]]

    def decide(self, scope: str, entries: Mapping[Key, LedgerEntry], rules: Rules, *, with_data: bool) -> list[Removal]:
        """Return the due removals of a scope, in order. This may add a service's restart to the actions."""
        removals = {
            key: restoring_removal(self._ledger, self._run, entries.get(key), records, rules, with_data=with_data)
            for key, records in self.scopes[scope].items()
            if self._is_due(entries.get(key), records)
        }
        removals |= kept_by(BEFORE_PROBE, removals, self._facts)
        # Some resources cannot be removed alone, but go with another one, as the grants of a new database role do.
        forgotten = [each.entry for each in removals.values() if each.disposition is Disposition.FORGET]
        by_id = {key.id: removal for key, removal in removals.items()}
        removals |= {each.key: each for each in attached_to(by_id, forgotten, rules)}
        for key, removal in removals.items():
            if removal.disposition is Disposition.RELEASE:  # only its entry is left to restore
                removals[key] = replace(removal, gone=True)
        for entry in self._changed_with_unreadable_name(scope, entries):  # these are listed as kept
            removals[entry.key] = own_disposition(entry, entry.last_claims, rules, with_data=with_data)
        removals = self._files_of_described_modules(removals) | removals
        staying = [entry for entry in entries.values() if self._stays(entry, removals.get(entry.key))]
        keep_needed(removals, staying)
        ordered = RemovalOrder(reversed(removals.values())).sorted()
        self._add_restarts_for_early_starts(scope, ordered)
        return [*ordered, *self._releases(scope, entries)]

    def _changed_with_unreadable_name(self, scope: str, entries: Mapping[Key, LedgerEntry]) -> Iterator[LedgerEntry]:
        """Yield the `entries` that the run has changed, and whose secret name cannot be decrypted.

        The key of such a resource differs between its entry and its change records. So they are matched by `alias`,
        the placeholder for the name.
        """
        changed_entries = (records[0].entry for records in self.scopes[scope].values())
        aliases = {entry.alias for entry in changed_entries if not entry.is_named}
        for entry in entries.values():
            if entry.alias in aliases and not entry.is_named and not is_before(entry.run, self._run):
                yield entry

    def _add_restarts_for_early_starts(self, scope: str, ordered: Sequence[Removal]) -> None:
        """Add a restart for each service that the undo starts before it has reverted its last file."""
        up_to_last_file = dropwhile(lambda each: not _changes_file(each), reversed(ordered))
        for removal in up_to_last_file:
            if new_service_state(removal) == "started":
                self.actions.add_restart(scope, removal.claim)

    def _files_of_described_modules(self, removals: Mapping[Key, Removal]) -> dict[Key, Removal]:
        """Return removals that restore the observed files of the third-party modules among `removals`.

        A `resources.yml` may say that files are a module's whole effect. Restoring them then undoes the module's
        resource, which `_restored_files` notes for `after_probe`.
        """
        files: dict[Key, Removal] = {}
        if not self._observed:
            return files
        for removal in removals.values():
            is_protected = any(claim.lifecycle.get("prevent_destroy") for claim in removal.claims)
            if removal.entry.run != self._run or removal.sealed or removal.has_destroy_false or is_protected:
                continue
            claims = list(map(_claim_of, self.scopes[removal.key.scope].get(removal.key, ())))
            claimants = {claim.claimant for claim in claims}
            tasks = dict.fromkeys((removal.key.scope, *task_of(claim)) for claim in claims)
            records = (record for task in tasks for record in self._observed.get(task, ()))
            own = (each for each in records if _claim_of(each).claimant in claimants)
            for file in file_removals(each for each in own if each.observation is Observation.WHOLE_EFFECT):
                if file.key not in removals:
                    files[file.key] = file
                    self._restored_files[file.key] = removal.key
        return files

    def _releases(self, scope: str, entries: Mapping[Key, LedgerEntry]) -> list[Removal]:
        """Return the removals that restore the claims on the resources which the run has not changed."""
        releases = (self._former.release(entry) for key, entry in entries.items() if key not in self.scopes[scope])
        return [removal for removal in releases if removal]

    def _is_due(self, current: LedgerEntry | None, records: Sequence[ChangeRecord]) -> bool:
        """Whether the changes of one resource are still to be undone. After an undo, its entry has an earlier run."""
        last = records[-1]
        previous = records[0].previous
        if not last.is_removal:
            return current is not None and not is_before(current.run, self._run)
        # The run has pruned or destroyed the resource.
        if current is None or not current.claims:  # no task has claimed it since, and no undo has restored its claims
            return True
        if not changes_among(records):  # only claims were dropped, and it has claims again
            return False
        # A prune writes two records. One is written before the call, and one with `Change.NONE` after its success.
        # Without the second, only the host knows whether the removal was made.
        is_confirmed = last.change is Change.NONE
        is_restored = is_confirmed and previous is not None and _version_of(current) == _version_of(previous)
        return not is_restored

    def _stays(self, entry: LedgerEntry, removal: Removal | None) -> bool:
        """Whether `entry` still exists after the undo, so that it may need a resource that the run created."""
        if removal is not None:
            return removal.disposition is Disposition.KEEP or keeps_its_dependencies(removal)
        is_from_later_run = any(is_before(self._run, each.run) for each in (entry, *entry.claims))
        return is_from_later_run and entry.attributes is not None and entry.ownership is not Ownership.OBSERVED

    def after_probe(
        self, probed: Iterable[Removal], read: Callable[[Mapping[Key, Claim]], Mapping[Key, Attributes | None]]
    ) -> list[Removal]:
        """Return the `probed` removals as they are shown and carried out. `read` reads resources on their hosts."""
        removals = {removal.key: as_shown(self._ledger, removal) for removal in probed}
        for file, resource in self._restored_files.items():
            if file in removals and (removals[file].changes or removals[file].gone):  # that undoes the resource
                removals[resource] = replace(removals[resource], disposition=Disposition.RELEASE, reason="", gone=True)
        removals |= kept_by(HOST_ANSWERS, removals, self._facts)
        removals = {removal.key: removal for removal in without_losses_in_checkouts([*removals.values()])}
        # If the run copied a file on the host and then ran a command, the original may be gone by now. Read each
        # original, so that the rule `last_copy` can keep a copy that is the only one left.
        copies = (each for key, each in removals.items() if each.changes and key in self._facts.before_command)
        sources = {source: each.claim for each in copies if (source := self._facts.source_of(each))}
        found = _read_through_links(read, sources, avoided=removals)
        facts = replace(self._facts, lost_paths=lost_paths([*removals.values()]), sources=found)
        kept = kept_by(AFTER_PROBE, removals, facts)
        removals |= kept
        keep_needed(removals, [removal.entry for removal in kept.values()])
        return list(without_partly_restored_archives([*removals.values()]))

    def claims_before(self, removal: Removal) -> Sequence[Claim]:
        """Return the claims that the resource of `removal` had before the run."""
        if records := self.scopes[removal.key.scope].get(removal.key):
            return records[0].previous.claims if records[0].previous else ()
        return self._former.restored(removal.entry).claims

    def entry_after_undo(self, entry: LedgerEntry, removal: Removal) -> LedgerEntry:
        """Return `entry` as it was before the run, if its change was undone."""
        if (not removal.changes and not removal.gone) or removal.key in self._restored_files:
            return entry
        records = self.scopes[entry.key.scope].get(entry.key)
        if not records:  # the run has only found it
            return self._former.restored(entry)
        first = records[0]
        claim = _claim_of(first)
        previous = first.previous
        if previous is None:  # the run has added the entry, so only the claims of other playbooks stay
            claims = tuple(other for other in entry.claims if other.stack != claim.stack)
            previous = LedgerEntry(key=entry.key, attributes=first.before)
        else:  # the task that made the change gets its earlier claim back
            others = tuple(other for other in entry.claims if other.claimant != claim.claimant)
            other_tasks = {other.claimant for other in others}
            restored = (old for old in previous.claims if old.claimant not in other_tasks)
            claims = (*others, *restored)
        secret = entry.secret or previous.secret
        before = replace(previous, claims=claims, version=entry.version, alias=entry.alias, secret=secret)
        if previous.ended:  # the resource was left before the run, and so is left again
            return replace(before, claims=())
        # Version 0.3.0 did not record the old claim of a renamed task. Keep the present claims, or the entry would go.
        if first.previous and not claims:
            return replace(before, claims=entry.claims)
        return self._former.restored(before)


def _has_started_again(records: Sequence[ChangeRecord]) -> bool:
    """Whether the last of `records` starts a service that was running before the first."""
    states = (records[0].before, records[-1].before, records[-1].entry.attributes)
    return [(attributes or {}).get("state") for attributes in states] == ["started", "stopped", "started"]


def _changes_file(removal: Removal) -> bool:
    return removal.changes and removal.key.identity.startswith("/")


def _version_of(entry: LedgerEntry) -> tuple[object, ...]:
    """Return what tells an entry before a removal from the same entry after it."""
    return entry.run, entry.ownership, entry.attributes is None


def _claim_of(change: ChangeRecord) -> Claim:
    """Return the claim of the task that made `change`. It is the only one that the record holds."""
    return change.entry.claims[0]


def _read_through_links(
    read: Callable[[Mapping[Key, Claim]], Mapping[Key, Attributes | None]],
    paths: Mapping[Key, Claim],
    avoided: Collection[Key],
) -> dict[Key, Attributes | None]:
    """Read `paths`. A link stands for its target, as it does for `copy`, unless that is one of `avoided`."""
    states = dict(read(paths))
    visited = {*avoided, *paths}
    links = ((key, LedgerEntry(key=key, attributes=state).link_target) for key, state in states.items())
    targets = {key: Key(key.scope, *target) for key, target in links if target}
    if unread := {target: paths[key] for key, target in targets.items() if target not in visited}:
        states |= _read_through_links(read, unread, visited)
    return states | {key: states.get(target) for key, target in targets.items() if target not in avoided}
