"""Find the tasks that may still declare a recorded resource, although the plan does not list it. A prune keeps it then.

The candidates are the tasks with a doubt (see `uncertain_tasks`), such as one that is skipped because of a registered
result.

The task that made the resource is a possible owner if it has a doubt. But another task can be one, too. For example,
"Copy key" wrote `/etc/app/key`, and is then renamed to "Install key". It has `when: not key.stat.exists`, so it is
skipped and names no resource. The old task looks deleted, and its file looks like an orphan.

So a task with a doubt also counts if it has a similar module, and the literal end of its `dest`, `path` or `name` fits
the resource. A wrong guess only keeps a resource. A `rescue` is taken to restore what other tasks write.

In an address such as `site.yml > Web > Setup@1f3a > Copy key`, `@` starts the digest of an include's arguments.
"""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Collection, Iterable, Sequence
from functools import cached_property
from typing import NamedTuple

from pyplay.base.source.shapes import ModuleOptions
from pyplay.base.state import is_before
from pyplay.language.playbook.action_table import traits_of
from pyplay.language.playbook.addresses import Address, stable_address
from pyplay.ledger.model import Claim, LedgerEntry
from pyplay.state.plan.model.words import argument_texts
from pyplay.state.removal.common.retention import FUTURE_RUN
lazy from pyplay.state.plan.model.steps import Step
lazy from pyplay.state.recording.api import ReadRecord
lazy from pyplay.state.removal.orphans.coverage import PlanCoverage
lazy from pyplay.state.removal.orphans.uncertain_tasks import TaskWithDoubt

_SERVICE_OPTIONS = ("name", "service", "unit")
_MANAGER_OPTIONS = frozenset({"daemon_reload", "daemon-reload", "daemon_reexec", "daemon-reexec", "scope", "no_block"})
_MAX_WORDS = 1000  # the most names of skipped or undecided loop items that are searched in each identity


class _Owner(NamedTuple):
    """A possible owner, with the name and the doubt of its task. The claim's own task sorts first."""

    is_other_task: bool
    name: str
    doubt: str


class PossibleOwners:
    """Finds the possible owners of the resources in `entries`, which are those of one machine or server."""

    def __init__(self, coverage: PlanCoverage, entries: Collection[LedgerEntry]) -> None:
        self._coverage = coverage
        self._entries = entries
        self._owners: dict[tuple[object, ...], _OwnerIndex] = {}  # a cache for `_owners_for`

    def doubt(self, entry: LedgerEntry, claim: Claim) -> str:
        """Return why some task may still declare the resource of `claim`, or "" if none may."""
        owner = self.likeliest(entry, claim)
        if owner is None:
            return ""
        verb = "manage" if owner.is_other_task else "still declare"
        return f"the task '{owner.name}' may {verb} this resource; {owner.doubt}"

    def likeliest(self, entry: LedgerEntry, claim: Claim) -> _Owner | None:
        """Return a possible owner of the resource, if it has any. The task of `claim` is preferred."""
        return self._first_of(self._owners_for(claim, self._coverage.records.of(entry, claim)), entry, claim)

    def given_name(self, steps: Sequence[tuple[Step, set[str]]], entry: LedgerEntry, claim: Claim) -> list[Step]:
        """Return the `steps` whose texts have the resource's identity, or all that the claim's call has given of it."""
        arguments: ModuleOptions = self._coverage.arguments_of(claim) if steps else {}
        parts = argument_texts(arguments).intersection(re.split("[:#@]", entry.key.identity))
        names = {entry.key.identity, _subject_in(arguments), *_endings(entry.key.identity)}
        return [step for step, texts in steps if names & texts or (parts and parts <= texts)]

    def is_among(self, tasks: Iterable[TaskWithDoubt], entry: LedgerEntry, claim: Claim, record: ReadRecord) -> bool:
        """Whether one of `tasks` is a possible owner of the resource. `record` has the tasks that are not new."""
        owners = _OwnerIndex()
        for task in tasks:
            self._add_owner(owners, task, claim, record)
        return self._first_of(owners, entry, claim) is not None

    def _first_of(self, owners: _OwnerIndex, entry: LedgerEntry, claim: Claim) -> _Owner | None:
        candidates = owners.matching(entry.key.identity)
        if entry.key.kind == "service":  # its task may name it by an alias, such as `mysql` for `mariadb.service`
            candidates |= owners.matching(_subject_in(self._coverage.arguments_of(claim)))
        is_at_endpoint = entry.key.scope != claim.machine  # it is on a server or in a cloud
        attributes = entry.attributes or {}
        if is_at_endpoint and "name" in attributes:
            candidates |= owners.matching(str(attributes["name"]))  # a cloud's id does not contain the name
        return min(candidates, default=None)

    @cached_property
    def _first_runs(self) -> dict[tuple[str, str], str]:
        """By host and address, the oldest run in which a task has made one of its claims."""
        runs: dict[tuple[str, str], str] = {}
        for entry in self._entries:
            for claim in entry.claims:
                key = claim.host, stable_address(claim.address)
                runs[key] = min(runs.get(key, claim.run), claim.run)
        return runs

    def _has_lost_its_include(self, claim: Claim) -> bool:
        """Whether the task of `claim` was loaded by an include whose address no longer exists in the playbook."""
        address = stable_address(claim.address)
        include = _innermost_include(address)
        addresses = self._coverage.loaded.addresses
        return include is not None and include not in addresses and address not in addresses

    def _owners_for(self, claim: Claim, record: ReadRecord | None) -> _OwnerIndex:
        """Return the tasks with a doubt that may be the task of `claim`, even if that was renamed or moved since."""
        key = claim.host, stable_address(claim.address), claim.action, claim.sources, claim.run, record
        if key not in self._owners:
            owners = self._owners[key] = _OwnerIndex()
            for task in self._coverage.tasks_with_doubts(record, claim.sources).of(claim.host):
                self._add_owner(owners, task, claim, record)
        return self._owners[key]

    def _add_owner(self, owners: _OwnerIndex, task: TaskWithDoubt, claim: Claim, record: ReadRecord | None) -> None:
        """Add `task` to `owners` if it resembles the task of `claim`. A wrong guess only keeps a resource."""
        step = task.step
        is_own = self._is_task_of(claim, task)
        if not is_own and self._is_other_rescue(step, claim, record):
            return
        owner = _Owner(is_other_task=not is_own, name=step.title or step.name, doubt=task.doubt)
        # From the strictest to the loosest case: the task counts for every resource, for those whose identity ends with
        # its `dest`, `path` or `name`, or for those whose identity only contains that.
        if is_own or self._may_own_any_resource(task, claim):
            owners.always.add(owner)
        elif _are_similar_modules(step.action, claim.action) and not _names_no_service(step):
            subject = _subject_in(step.arguments or {})
            if subject:
                owners.by_ending["/" + subject.lstrip("/")].add(owner)
            if (claim.handler and step.keywords.handler) or self._may_be_renamed(task, claim, record):
                # A looser match: `key` for `/etc/key`, `nginx` for `nginx=1.24`. An empty word fits every resource.
                basename = subject.rpartition("/")[2]
                word, _, _version = basename.partition("=")
                owners.add_word(word, owner)

    def _is_task_of(self, claim: Claim, task: TaskWithDoubt) -> bool:
        """Whether `task` is the task of `claim`, or an include that may have kept the host from it."""
        if not _is_in(stable_address(claim.address), stable_address(task.step.address)):
            return False
        if not task.may_choose_other_file:
            return True
        # The include has run, and the doubt is only about its choice of file. If it has chosen the file with the
        # claim's task, that doubt does not matter.
        include = self._coverage.loaded.include_of(claim.address)
        _, entered = self._coverage.reached(claim.host)
        return include is None or include.content not in entered

    def _is_other_rescue(self, step: Step, claim: Claim, record: ReadRecord | None) -> bool:
        """Whether `step` is in a `rescue`, and cannot be the task of `claim` under a new name."""
        loaded = self._coverage.loaded
        rescue = loaded.rescue_of(step.address)
        if not rescue or loaded.rescue_of(claim.address):
            return False
        is_old = record is not None and self._coverage.existed(rescue, record)
        return is_old or stable_address(claim.address) in loaded.addresses

    def _may_own_any_resource(self, task: TaskWithDoubt, claim: Claim) -> bool:
        """Whether `task` may have taken over from the task of `claim`, whatever the resource is called."""
        step = task.step
        if step.open_ended:  # it may bring tasks or variables that the plan does not know
            return True
        if task.is_unread and self._has_lost_its_include(claim):  # an include of unknown tasks may be the lost one
            return True
        # A handler with the same module may be the claim's handler under a new name. A service's handler is excluded,
        # since it can be matched by the name of its service.
        is_for_service = traits_of(step.action).named_by[:1] == ("service",)
        return claim.handler and step.keywords.handler and step.action == claim.action and not is_for_service

    def _may_be_renamed(self, task: TaskWithDoubt, claim: Claim, record: ReadRecord | None) -> bool:
        """Whether `task` may be the task of `claim` under a new address. It is not if the two once coexisted."""
        coverage = self._coverage
        old_address = stable_address(claim.address)
        new_address = stable_address(task.step.address)
        if record is not None:
            # A read record lacks the tasks of an include that was never entered, so ask whether the include itself
            # existed. If the old address is gone, that proves nothing: the task may have been moved into the include.
            include = task.skipped_include if old_address in coverage.loaded.addresses else ""
            if coverage.existed(task.step.address, record) or (include and coverage.existed(include, record)):
                return False
        # The addresses differ at most in a suffix such as `#2`.
        if Address(new_address).stem == Address(old_address).stem:
            return True
        # A task that had claims of its own by the time of `claim` has existed beside the claim's task.
        had_claims = not is_before(claim.run, self._first_runs.get((claim.host, new_address), FUTURE_RUN))
        return not had_claims and not task.step.keywords.handler


class _OwnerIndex:
    """The tasks with a doubt that may be the task of one claim.

    Some count `always`, and others only if the resource's identity (its path or name) has a certain ending, or
    contains a certain word.
    """

    def __init__(self) -> None:
        self.always: set[_Owner] = set()
        self.by_ending: defaultdict[str, set[_Owner]] = defaultdict(set)
        self._by_word: defaultdict[str, set[_Owner]] = defaultdict(set)

    def add_word(self, word: str, owner: _Owner) -> None:
        """Add an owner for the identities that contain `word`. If there are too many words, add it for all."""
        if word in self._by_word or len(self._by_word) < _MAX_WORDS:
            self._by_word[word].add(owner)
        else:
            self.always.add(owner)

    def matching(self, identity: str) -> set[_Owner]:
        """Return the owners for the resource with this identity."""
        owners = set(self.always)
        for ending in _endings(identity):
            owners.update(self.by_ending.get(ending, ()))
        for word, owners_of_word in self._by_word.items():
            if word in identity:
                owners |= owners_of_word
        return owners


def _endings(identity: str) -> list[str]:
    """Return the ends of a path, which a template may leave literal: `/etc/key`, then `/key`."""
    return [identity[start:] for start, character in enumerate(identity) if character == "/"]


def _are_similar_modules(first: str, second: str) -> bool:
    """Whether two modules can make the same resource, as `copy` and `template` can."""
    both_traits = traits_of(first), traits_of(second)
    return first == second or all(traits.whole_file or traits.downloads_file for traits in both_traits)


def _subject_in(arguments: ModuleOptions) -> str:
    """Return the option that names a task's resource, or "" if that is not known as text."""
    subject = next(filter(None, map(arguments.get, ("dest", "path", *_SERVICE_OPTIONS))), None)
    return subject if isinstance(subject, str) else ""


def _names_no_service(step: Step) -> bool:
    """Whether `step` only addresses the service manager itself, as a bare `daemon_reload` does."""
    arguments = step.arguments or {}
    return bool(arguments) and arguments.keys() <= _MANAGER_OPTIONS


def _innermost_include(address: str) -> str | None:
    """Return the address of the nearest include around `address`, which is recognized by its digest or its id."""
    for outer in Address(address).parent.lineage():
        step = Address(outer).steps[-1]
        if "@" in step or step.startswith("id:"):
            return outer
    return None


def _is_in(address: str, outer: str) -> bool:
    """Whether the task at `address` is the task at `outer`, or was included by it.

    An include is recognized even if its play or role has been renamed.
    """
    last_part = Address(outer).steps[-1]
    is_in_moved_include = "@" in last_part and last_part in Address(address).steps[:-1]
    return is_in_moved_include or Address(address).is_at_or_inside(outer)
