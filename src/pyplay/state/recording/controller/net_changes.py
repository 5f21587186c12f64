"""Compute the net changes of some runs, and each resource's state before them. A rollback restores that state."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from typing import NamedTuple

from pyplay.base.state import is_before
from pyplay.language.playbook.action_table import DATA
from pyplay.ledger.codec import dumps
from pyplay.ledger.kinds.moves import moves_since
from pyplay.ledger.model import ACTION, ChangeRecord, Claim, Key, LedgerEntry
from pyplay.ledger.moves import move_change
from pyplay.ledger.resources.kept import stored_undo_data
from pyplay.ledger.resources.kinds import kind_of
from pyplay.ledger.resources.model import Attributes, Change
from pyplay.ledger.resources.undo_data import UndoData
lazy from pyplay.ledger.store.sql import Ledger


class Goal(NamedTuple):
    """The changes of one resource, from which follows the state that a rollback must restore.

    Attributes:
        records: The changes, oldest first.
        undo_data: The undo data of each of them.
        was_wiped: Whether its state before the runs is unknown. See `_wiped`.
    """

    records: Sequence[ChangeRecord]
    undo_data: Sequence[UndoData]
    was_wiped: bool

    @property
    def key(self) -> Key:
        """The resource."""
        return self.records[0].entry.key

    @property
    def claim(self) -> Claim:
        """The claim of the task that made the first change."""
        return self.records[0].entry.claims[0]

    @property
    def earlier_claim(self) -> Claim | None:
        """The claim that the same module had on the resource before, if any."""
        previous = self.records[0].previous
        claims = previous.claims if previous else ()
        return next((claim for claim in claims if claim.module == self.claim.module), None)

    @property
    def is_interim(self) -> bool:
        """Whether the first change found a state that an earlier task of the same run, such as a command, had left."""
        return "interim" in self.undo_data[0]

    @property
    def state(self) -> Attributes | None:
        """The attributes before the runs, or None if the resource did not exist."""
        first = self.records[0]
        return first.previous.attributes if self.is_interim and first.previous else first.before

    @property
    def altered(self) -> set[str]:
        """The attributes of `state` that the runs have left with other values."""
        after = self.records[-1].entry.attributes
        return {name for name, value in (self.state or {}).items() if after is None or after.get(name, value) != value}

    @property
    def is_visible(self) -> bool:
        """Whether comparing attributes shows the change. It does not for a database password, or an archive's files."""
        is_unknown = self.was_wiped or (self.is_interim and not self.records[0].previous)
        # A `DATA` resource exists only in the ledger. An archive overwrites files without a backup (`saves_nothing`).
        if is_unknown or self.claim.module == DATA or kind_of(self.key.kind).saves_nothing or _is_edit(self.key):
            return False
        return self._has_other_attributes

    @property
    def _has_other_attributes(self) -> bool:
        return bool(self.altered) or (self.state is None) != (self.records[-1].entry.attributes is None)

    @property
    def is_change(self) -> bool:
        """Whether the resource differs from before the runs. Repeating the same call, as with `touch`, is no change."""
        earlier = self.earlier_claim
        arguments = {record.entry.claims[0].arguments for record in self.records}
        is_repeated = earlier is not None and arguments == {earlier.arguments}
        return self._has_other_attributes or kind_of(self.key.kind).saves_nothing or not is_repeated

    @property
    def has_lost_contents(self) -> bool:
        """Whether the runs have removed a directory that existed before them, and that was not empty."""
        if self.state is None:
            return False
        # The undo data of a removed directory has the key "directory" only if the directory was empty.
        pairs = zip(self.records, self.undo_data, strict=True)
        return any(_removes_directory(record) and "directory" not in data for record, data in pairs)

    def is_met_by(self, actual: Attributes | None) -> bool:
        """Whether a resource with the attributes `actual` is as it was before the runs."""
        state = self.state
        if state is None or actual is None:
            return state is actual
        return all(actual.get(name, state[name]) == state[name] for name in self.altered)


class NetChanges:
    """The changes that each run in `hosts_by_run` made for the hosts that are listed for it.

    Attributes:
        records: Their records in order, without those that were undone, or that another run has since overwritten.
        entries: What the ledger has now in the scopes of their resources.
        undone: The claims of the changes that the ledger no longer has, as after an undo.
        actions: The entries of their actions, such as commands.
        goals: The resources that they have changed, and not restored.
        emptied: The directories that they have removed with their contents, and created again.
        transient: The resources that one of them has changed and then restored, as a drain does.
        superseded: Those of `goals` that another run has changed since.
    """

    def __init__(self, ledger: Ledger, hosts_by_run: Mapping[str, Collection[str]]) -> None:
        records = [each for run in sorted(hosts_by_run) for each in _records_of(ledger, run, hosts_by_run[run])]
        # A record with an `observation` is about an observed file, which no task manages.
        changes = [each for each in records if each.change is not Change.NONE and not each.observation]
        scopes = {each.entry.key.scope for each in changes}
        self.entries = entries = {key: entry for scope in scopes for key, entry in ledger.entries(scope).items()}
        # A change is dropped if it was undone, or if a run that is not among these has overwritten it.
        chains = _chains(changes, entries, hosts_by_run)
        current_ids = {id(each) for chain in chains.values() for each in chain}
        current = [each for each in changes if id(each) in current_ids]
        dropped = [each for each in changes if id(each) not in current_ids]
        dropped_ids = set(map(id, dropped))
        self.records = [each for each in records if id(each) not in dropped_ids]
        missing = [each for each in changes if each.entry.key not in entries and each.entry.attributes is not None]
        self.undone = [each.entry.claims[0] for each in missing + dropped]
        self.actions = [each.entry for each in records if each.entry.key.kind == ACTION]

        by_run: defaultdict[str, list[ChangeRecord]] = defaultdict(list)
        for change in changes:
            by_run[change.entry.run].append(change)
        unchanged = _without_net_change(current)
        self.transient = unchanged.union(*map(_without_net_change, by_run.values()))
        wiped = _wiped(current)
        goals = [
            Goal(own, [stored_undo_data(ledger, each.kept) for each in own], key in wiped)
            for key, own in chains.items()
        ]
        self.goals = {goal.key: goal for goal in goals if goal.key not in unchanged}
        self.emptied = [goal for goal in goals if goal.key in unchanged and goal.has_lost_contents]
        self.superseded = {
            key
            for key in self.goals.keys() & entries.keys() - self.transient
            if _is_by_other_run(entries[key], chains[key][-1], hosts_by_run)
        }

    @property
    def changed_hosts(self) -> set[str]:
        """The hosts for which a resource differs from before."""
        return {each.entry.claims[0].host for goal in self.goals.values() if goal.is_change for each in goal.records}


def _records_of(ledger: Ledger, run: str, hosts: Collection[str]) -> Iterator[ChangeRecord]:
    """Yield the change records of `run` for `hosts`, with the names that tasks and hosts have now."""
    if not hosts:
        return
    moves = moves_since(ledger, run)
    for stored in ledger.changes(run):
        record = move_change(stored, moves)
        if (claims := record.entry.last_claims) and claims[0].host in hosts:
            yield record


def _chains(
    changes: Iterable[ChangeRecord], entries: Mapping[Key, LedgerEntry], runs: Collection[str]
) -> dict[Key, list[ChangeRecord]]:
    """Return the `changes` of each resource that are not undone, and that follow its last change by another run."""
    chains: dict[Key, list[ChangeRecord]] = {}
    for change in changes:
        key = change.entry.key
        # An undo restores an older entry.
        is_undone = key in entries and is_before(entries[key].run, change.entry.run)
        if is_undone:
            continue
        chain = chains.setdefault(key, [])
        if chain and change.previous and _is_by_other_run(change.previous, chain[-1], runs):
            chain.clear()
        chain.append(change)
    return chains


def _is_by_other_run(entry: LedgerEntry, earlier: ChangeRecord, runs: Collection[str]) -> bool:
    """Whether a run that is not among `runs` has changed `entry` after the change `earlier`."""
    return is_before(earlier.entry.run, entry.run) and entry.run not in runs


def _without_net_change(changes: Sequence[ChangeRecord]) -> set[Key]:
    """Return the resources that end up as they were before `changes`."""
    by_key: defaultdict[Key, list[ChangeRecord]] = defaultdict(list)
    temporary: set[Key] = set()  # the paths that were created and then removed, with all that was in them
    for change in changes:
        key = change.entry.key
        by_key[key].append(change)
        if key.kind == "path" and change.change is Change.REMOVE and by_key[key][0].before is None:
            same_scope = (each for each in by_key if each.scope == key.scope)
            temporary.update(each for each in same_scope if f"{each.id.file}/".startswith(f"{key.identity}/"))
        else:
            temporary.discard(key)
    keys = {key for key, own in by_key.items() if len(own) > 1 and _is_same(own[0].before, own[-1].entry.attributes)}
    return keys | _cancelled_edits(changes) | temporary


def _cancelled_edits(changes: Iterable[ChangeRecord]) -> set[Key]:
    """Return the parts whose edits cancel each other, as when one task adds a line and another removes it."""
    by_file: defaultdict[tuple[str, ...], list[ChangeRecord]] = defaultdict(list)  # by scope, file and the task's host
    for change in changes:
        key = change.entry.key
        if key.kind == "part":
            by_file[key.scope, key.id.file, change.entry.claims[0].host].append(change)
    keys: set[Key] = set()
    for edits in by_file.values():
        before = Counter(dumps(each.before) for each in edits)
        if len(edits) > 1 and before == Counter(dumps(each.entry.attributes) for each in edits):
            keys.update(each.entry.key for each in edits)
    return keys


def _wiped(changes: Iterable[ChangeRecord]) -> set[Key]:
    """Return the resources whose first record does not show their state before `changes`.

    Either a directory above the resource was removed earlier, or it is a file that is removed after a prune has
    removed lines from it.
    """
    emptied: defaultdict[str, set[str]] = defaultdict(set)  # by scope
    edited: set[tuple[str, str]] = set()  # the files from which a prune has removed lines, each with its scope
    is_wiped: dict[Key, bool] = {}
    for change in changes:
        key = change.entry.key
        is_emptied_file = change.change is Change.REMOVE and (key.scope, key.identity) in edited
        is_wiped.setdefault(key, is_emptied_file or key.id.file.startswith(tuple(emptied[key.scope])))
        if change.is_removal and kind_of(key.kind).is_part:
            edited.add((key.scope, key.id.file))
        if _removes_directory(change):
            emptied[key.scope].add(f"{key.identity}/")
    return {key for key, was_wiped in is_wiped.items() if was_wiped}


def _removes_directory(change: ChangeRecord) -> bool:
    return change.change is Change.REMOVE and (change.before or {}).get("type") == "directory"


def _is_same(before: Attributes | None, after: Attributes | None) -> bool:
    if before is None or after is None:
        return before is after
    return bool(before) and all(after.get(name, value) == value for name, value in before.items())


def _is_edit(key: Key) -> bool:
    """Whether `key` is a change that cannot be found again in its file, as that of `replace`."""
    return key.kind == "part" and key.identity.partition("#")[2].startswith("edit:")
