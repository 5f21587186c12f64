"""Find the tasks that may still want a recorded resource, although the plan does not list it. A prune keeps it then.

The candidates are the *open* tasks, whose evaluation proves nothing (see `open_tasks`). The task that made the resource
is a possible owner if it is open. But another task can be one, too. Say that "Copy key" wrote `/etc/app/key`, and is
then renamed to "Install key". It has `when: not key.stat.exists`, so it is skipped and names no resource. The old task
looks deleted, and its file looks like an orphan.

So an open task also counts if it has a similar module, and the literal end of its `dest`, `path` or `name` fits the
resource. A wrong guess only keeps a resource.
"""

from __future__ import annotations

import re
from collections import defaultdict
from typing import TYPE_CHECKING, NamedTuple

from pyplay.planning.remove.dispositions import FUTURE_RUN
from pyplay.planning.remove.evidence import UNDECIDED
from pyplay.playbook.action_table import traits_of
from pyplay.playbook.addresses import SEPARATOR, stable_address
from pyplay.startup.fork_safety import cached_property

if TYPE_CHECKING:
    from collections.abc import Collection

    from pyplay.ledger.model import Claim, LedgerEntry
    from pyplay.ledger.resources.model import ResourceId
    from pyplay.planning.model.steps import Step
    from pyplay.planning.record.attachments import TaskReads
    from pyplay.planning.record.read_records import ReadRecord
    from pyplay.planning.remove.coverage import PlanCoverage
    from pyplay.planning.remove.open_tasks import OpenTask

# The suffix that distinguishes the addresses of tasks with the same name. It changes when an earlier one is deleted.
_DUPLICATE_SUFFIX = re.compile(r"#\d+")
_NO_KEY = ("", "[]")  # the keys of hidden items, and of those without a name
_MAX_WORDS = 1000  # the most names of skipped or undecided loop items that are searched in each identity


class _Owner(NamedTuple):
    """A possible owner. The claim's own task sorts first. `gap` says why the task is open."""

    is_other_task: bool
    name: str
    gap: str


class PossibleOwners:
    """Finds the possible owners of the resources in `entries`, which are those of one machine or server."""

    def __init__(self, coverage: PlanCoverage, entries: Collection[LedgerEntry]) -> None:
        self._coverage, self._entries = coverage, entries
        self._owners: dict[tuple[object, ...], _Index] = {}

    def gap(self, entry: LedgerEntry, claim: Claim) -> str:
        """Return what is missing about the open task that is most likely that of `claim`, or "" if none may be."""
        if (owner := self._likeliest(entry, claim)) is None:
            return ""
        is_other, name, gap = owner
        return f"the task '{name}' may {'manage' if is_other else 'still want'} it; {gap}"

    def undecided_task(self, entry: LedgerEntry, claim: Claim) -> str | None:
        """Return the name of the open task that is most likely that of `claim`, if the plan leaves it undecided."""
        owner = self._likeliest(entry, claim)
        return owner.name if owner is not None and owner.gap == UNDECIDED else None

    def _likeliest(self, entry: LedgerEntry, claim: Claim) -> _Owner | None:
        record = self._coverage.records.of(entry, claim)
        owners = self._owners_for(claim, record)
        candidates = owners.matching(entry.key.identity)
        for owner, reads in owners.unless_item_is_gone:
            if record is None or not self._has_lost_its_item(claim, record, reads.item_keys):
                candidates.add(owner)
        if entry.key.scope != claim.machine and "name" in (attributes := entry.attributes or {}):
            candidates |= owners.matching(str(attributes["name"]))  # a cloud's id does not contain the name
        return min(candidates, default=None)

    def _has_lost_its_item(self, claim: Claim, record: ReadRecord, item_keys: Collection[str] | None) -> bool:
        """Whether none of the items that the task of `claim` has now can be the claim's item with a new resource.

        With `dest: "{{ item | site_file }}"`, a plugin chooses each name and may do so from the host's state. But that
        cannot explain why a site is missing from the list. `item_keys` are those of `TaskReads`.
        """

        def is_other_item(step: Step) -> bool:
            if step.key == claim.item and step.key not in _NO_KEY:
                return False
            if step.key not in _NO_KEY and (item_keys is None or step.key in item_keys):
                return True
            # A label may depend on state as well. But a resource that was claimed beside this one is not its successor.
            runs = [self._claim_runs.get((each.id, claim.host, step.address), FUTURE_RUN) for each in step.managed]
            return max(runs, default=FUTURE_RUN) <= record.run

        steps = self._coverage.steps_by_address(claim.host).get(claim.address, ())
        return bool(steps) and all(map(is_other_item, steps))

    @cached_property
    def _claim_runs(self) -> dict[tuple[ResourceId, str, str], str]:
        return {(entry.key.id, each.host, each.address): each.run for entry in self._entries for each in entry.claims}

    @cached_property
    def _first_runs(self) -> dict[tuple[str, str], str]:
        """By host and address, the oldest run in which a task has made one of its claims."""
        runs: dict[tuple[str, str], str] = {}
        for claim in (claim for entry in self._entries for claim in entry.claims):
            key = claim.host, stable_address(claim.address)
            runs[key] = min(runs.get(key, claim.run), claim.run)
        return runs

    def _has_lost_its_include(self, claim: Claim) -> bool:
        """Whether the task of `claim` was loaded by an include whose address no longer exists in the playbook."""
        steps = stable_address(claim.address).split(SEPARATOR)
        includes = [end for end, step in enumerate(steps[:-1], 1) if "@" in step or step.startswith("id:")]
        return bool(includes) and all(
            SEPARATOR.join(steps[:end]) not in self._coverage.loaded.addresses for end in (includes[-1], len(steps))
        )

    def _owners_for(self, claim: Claim, record: ReadRecord | None) -> _Index:
        """Return the open tasks that may be the task of `claim`, even if that has been renamed or moved since."""
        key = claim.host, stable_address(claim.address), claim.action, claim.sources, claim.run, record
        if key not in self._owners:
            owners = self._owners[key] = _Index()
            for task in self._coverage.open_tasks(record, claim.sources).of(claim.host):
                self._add_owner(owners, task, claim, record)
        return self._owners[key]

    def _add_owner(self, owners: _Index, task: OpenTask, claim: Claim, record: ReadRecord | None) -> None:
        """Add `task` to `owners` if it resembles the task of `claim`. A wrong guess only keeps a resource."""
        step = task.step
        is_own = _is_in(stable_address(claim.address), stable_address(step.address))
        if is_own and task.is_settled_inside:
            include = self._coverage.loaded.include_of(claim.address)
            _, entered = self._coverage.reached(claim.host)
            is_own = include is None or include.content not in entered
        owner = _Owner(not is_own, step.title or step.name, task.gap)
        if is_own and task.settled_loop is not None:
            owners.unless_item_is_gone.add((owner, task.settled_loop))
            return
        if (
            step.open_ended
            or is_own
            or (task.is_unread and self._has_lost_its_include(claim))
            or (claim.handler and step.handler and step.action == claim.action)
        ):
            owners.always.add(owner)
            return
        rows = traits_of(step.action), traits_of(claim.action)
        is_similar = step.action == claim.action or all(row.whole_file or row.downloads_file for row in rows)
        if not is_similar:
            return
        arguments = step.arguments or {}
        subject = arguments.get("dest") or arguments.get("path") or arguments.get("name")
        if subject and isinstance(subject, str):
            owners.by_ending["/" + subject.lstrip("/")].add(owner)
        if self._may_be_renamed(task, claim, record):
            owners.add_word(subject.rpartition("/")[2].partition("=")[0] if isinstance(subject, str) else "", owner)

    def _may_be_renamed(self, task: OpenTask, claim: Claim, record: ReadRecord | None) -> bool:
        """Whether `task` may be the task of `claim` under a new address. One that existed beside it is not."""
        coverage, old, new = self._coverage, stable_address(claim.address), stable_address(task.step.address)
        if record is not None:
            # No record has the tasks of an include that is never entered. But a task that is still in its place has
            # not moved there.
            include = task.skipped_include if old in coverage.loaded.addresses else ""
            if coverage.existed(task.step.address, record) or (include and coverage.existed(include, record)):
                return False
        if _DUPLICATE_SUFFIX.sub("", new) == _DUPLICATE_SUFFIX.sub("", old):
            return True
        had_claims = self._first_runs.get((claim.host, new), FUTURE_RUN) <= claim.run
        return not had_claims and not task.step.handler


class _Index:
    """The open tasks that may be one recorded task.

    Some count `always`, and others only for identities that have a certain ending, or contain a certain word.
    """

    def __init__(self) -> None:
        self.always: set[_Owner] = set()
        self.unless_item_is_gone: set[tuple[_Owner, TaskReads]] = set()
        self.by_ending: defaultdict[str, set[_Owner]] = defaultdict(set)
        self._by_word: defaultdict[str, set[_Owner]] = defaultdict(set)

    def add_word(self, word: str, owner: _Owner) -> None:
        """Add an owner for the identities that contain `word`. If there are too many words, add it for all."""
        fits = word in self._by_word or len(self._by_word) < _MAX_WORDS
        (self._by_word[word] if fits else self.always).add(owner)

    def matching(self, identity: str) -> set[_Owner]:
        """Return the owners for the resource with this identity."""
        endings = (identity[start:] for start, character in enumerate(identity) if character == "/")
        return self.always.union(
            *(self.by_ending.get(ending, ()) for ending in (endings if self.by_ending else ())),
            *(owners for word, owners in self._by_word.items() if word in identity),
        )


def _is_in(address: str, outer: str) -> bool:
    """Whether the task at `address` is the task at `outer`, or was included by it.

    An include is recognized even if its play or role has been renamed.
    """
    last = outer.rpartition(SEPARATOR)[2]
    moved = "@" in last and last in address.split(SEPARATOR)[:-1]  # an include's step has a digest of its arguments
    return moved or address == outer or address.startswith(outer + SEPARATOR)
