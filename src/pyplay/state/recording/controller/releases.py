"""Choose the runs that a rollback reverts, and the revision that it applies on each host.

A *release* is an apply that had a new revision or changed a resource, together with its canaries and the failed
attempts before it. Any other earlier apply stays, even if it was partial.

A rollback is never a release. Once it has reverted some runs on a host, it and those runs cancel each other there: the
next rollback ignores them all, and goes further back. If it could not revert everything, they cancel each other only
once another apply follows, so that repeating the rollback tries the same release again.

A canary is an apply of the same revision to only some hosts. A run's `selection` has options such as `--tags`.
"""

from __future__ import annotations

import shlex
from collections import defaultdict
from collections.abc import Collection, Iterable, Mapping, Sequence
from typing import Any, NamedTuple

from pyplay.base.state import is_before
from pyplay.language.playbook.addresses import stable_address
from pyplay.ledger.kinds.intent import all_intents
from pyplay.ledger.kinds.run import RunRecord
from pyplay.ledger.model import CONTROLLER, LedgerEntry
from pyplay.ledger.revisions import has_revision
from pyplay.state.recording.controller.net_changes import NetChanges
from pyplay.state.recording.controller.revisions import runs_by_stack
from pyplay.state.recording.controller.rollout_recorder import unfinished_of
lazy from pyplay.ledger.store.sql import Ledger


class _Attempt(NamedTuple):
    """A `run`, and those of its `hosts` on which it has not been rolled back.

    `is_new` is true if one of them had another revision before, or none.
    """

    run: RunRecord
    hosts: set[str]
    is_new: bool = False

    @property
    def has_failed(self) -> bool:
        """Whether the run has failed, or was undone. That is recorded only for a run with a revision."""
        return bool(self.run.revision) and (self.run.undone or not self.run.succeeded)

    @property
    def completed(self) -> set[str]:
        """The hosts on which it has applied its revision in full."""
        return set() if self.has_failed else self.hosts.difference(self.run.incomplete)


class Subject:
    """The runs that a rollback reverts, among the `runs` of one stack.

    Attributes:
        taken: By the name of each run to revert, its hosts. A run that an earlier rollback has cancelled has none.
        release: The newest apply of the release, unless a run is `named`.
        named: The run that the user has named as the target, if any.
        selection: The options that select the tasks of the rollback, such as `tags`.
    """

    def __init__(
        self,
        ledger: Ledger,
        runs: Sequence[RunRecord],
        taken: Mapping[str, set[str]],
        earlier: Sequence[_Attempt],
        *,
        release: RunRecord | None = None,
        named: RunRecord | None = None,
    ) -> None:
        self._ledger = ledger
        self.runs = runs
        self.taken = taken
        self.release = release
        self.named = named
        self.taken_runs = [run for run in runs if taken.get(run.name)]
        self.selection = _common_selection(self.taken_runs or filter(None, [named]))
        # The runs whose revisions the rollback may apply, in order of preference.
        self._candidates = [each for each in reversed(earlier) if each.run.revision and not taken.get(each.run.name)]
        if named:
            self._candidates.insert(0, _Attempt(named, _hosts_of(named)))
        self._changes_by_run: dict[str, NetChanges] = {}

    @property
    def hosts(self) -> set[str]:
        """The hosts that are rolled back."""
        named_hosts = _hosts_of(self.named) if self.named else set[str]()
        return named_hosts.union(*self.taken.values())

    @property
    def unrecorded_hosts(self) -> set[str]:
        """The hosts of the runs whose records have expired."""
        return {host for run in self.taken_runs if run.trimmed for host in self.taken[run.name]}

    def changes(self, hosts: Collection[str]) -> NetChanges:
        """Return the changes to revert on `hosts`."""
        return NetChanges(self._ledger, {run: own.intersection(hosts) for run, own in self.taken.items()})

    def changes_of(self, run: RunRecord) -> NetChanges:
        """Return all that `run` has changed."""
        if run.name not in self._changes_by_run:
            self._changes_by_run[run.name] = NetChanges(self._ledger, {run.name: _hosts_of(run)})
        return self._changes_by_run[run.name]

    def targets(self, changes: NetChanges) -> dict[str, RunRecord]:
        """Return, by host, the apply whose revision the rollback uses. A host without a successful apply is omitted.

        That is the last successful apply which has run the tasks that made `changes`. If there is none, as when all
        earlier applies had other `--tags`, it is the last successful one.
        """
        runs_with_tasks: defaultdict[str, set[str]] = defaultdict(set)  # by host, runs that ran one of those tasks
        for goal in changes.goals.values():
            if previous := goal.records[0].previous:
                runs_with_tasks[goal.claim.host].update((previous.run, *(claim.run for claim in previous.claims)))
        actions = _digests_by_task(changes.actions)

        def has_run_tasks(run: RunRecord, host: str) -> bool:
            if _covers(run.selection, self.selection) or run.name in runs_with_tasks[host]:
                return True
            own = _digests_by_task(each for each in self.changes_of(run).actions if each.claims[0].host == host)
            # `run` also counts if it has run the task of one of the reverted `actions`, with other arguments.
            return any(actions.get(task, digests) != digests for task, digests in own.items())

        targets: dict[str, RunRecord] = {}
        completed = [(each.run, each.hosts if each.run is self.named else each.completed) for each in self._candidates]
        for host in self.hosts:
            good = [run for run, hosts in completed if host in hosts]
            if good:
                targets[host] = next((run for run in good if has_run_tasks(run, host)), good[0])
        return targets

    def affected_hosts(self, changes: NetChanges, targets: Mapping[str, RunRecord]) -> set[str]:
        """Return the hosts on which the runs have changed a resource, run a new action, or stopped halfway."""
        hosts = changes.changed_hosts
        target_runs = {run.name: run for run in targets.values()}
        known = {  # by target run: the host and digest of each of its actions
            name: {(each.claims[0].host, digest_of(each)) for each in self.changes_of(run).actions}
            for name, run in target_runs.items()
        }
        # An action counts unless the target's run had the same one, with the same arguments.
        for action in changes.actions:
            host, digest = action.claims[0].host, digest_of(action)
            if not (digest and host in targets and (host, digest) in known[targets[host].name]):
                hosts.add(host)
        # A rolling play that has stopped halfway may have left its hosts drained.
        started = {record.entry.last_claims[0].host for record in changes.records}
        for run in self.taken_runs:
            for unfinished in unfinished_of(self._ledger, run).values():
                hosts.update(started.intersection(unfinished))
        # An open intent is a change whose outcome is unknown.
        entries = (intent.entry for intent in all_intents(self._ledger))
        hosts.update(each.claims[0].host for each in entries if each.run in self.taken)
        return (hosts | self.unrecorded_hosts) & self.hosts

    def members(self, target: RunRecord) -> set[str]:
        """Return the hosts that belong to the plays when the revision of `target` runs."""
        return self.hosts.union(*(_hosts_of(run) for run in self.runs if run.revision == target.revision))


def digest_of(action: LedgerEntry) -> str:
    """Return the digest of the module and arguments of `action`, or "" if its record has none."""
    return str((action.attributes or {}).get("digest", ""))


def _digests_by_task(actions: Iterable[LedgerEntry]) -> dict[tuple[str, str], set[str]]:
    digests: defaultdict[tuple[str, str], set[str]] = defaultdict(set)
    for action in actions:
        digests[action.claims[0].host, stable_address(action.claims[0].address)].add(digest_of(action))
    return dict(digests)


def newest_release(ledger: Ledger, runs: Sequence[RunRecord]) -> Subject | None:
    """Return the newest release among the `runs` of a stack, if there is one. The newest apply counts if it failed."""
    attempts = _attempts(runs)
    applies = [each for each in attempts if each.run.operation == "apply" and each.hosts and not each.run.rolls_back_to]
    newest = next((each for each in reversed(applies) if _is_release(ledger, each, is_last=each is applies[-1])), None)
    if newest is None:
        return None
    earlier = attempts[: attempts.index(newest)]
    taken = _runs_of_release(newest, earlier)
    # Add the later applies on the same hosts, and the runs that are cancelled already.
    reached = set[str]().union(*taken.values())
    for each in attempts:
        is_later = is_before(newest.run.name, each.run.name) and each.run.operation == "apply"
        if is_later or not each.hosts:
            taken[each.run.name] = each.hosts & reached
    return Subject(ledger, runs, taken, earlier, release=newest.run)


def _runs_of_release(newest: _Attempt, earlier: Sequence[_Attempt]) -> dict[str, set[str]]:
    """Return the names of `newest` and of its `earlier` failed attempts and canaries, each with its hosts.

    An earlier run is omitted on a host where a successful apply has run all of its tasks since.
    """
    # A first installation has no canaries: the earlier applies were for other hosts.
    is_update = any(not _managed_hosts(newest.hosts).isdisjoint(each.completed) for each in earlier)
    hosts = _managed_hosts(newest.hosts)
    taken = {newest.run.name: newest.hosts}
    # By host, the selections of the successful applies that are not part of the release.
    staying: defaultdict[str, list[Mapping[str, Any]]] = defaultdict(list)
    for each in reversed(earlier):
        run = each.run
        own = {host for host in each.hosts if not any(_covers(later, run.selection) for later in staying[host])}
        is_related = _covers(run.selection, newest.run.selection) or _covers(newest.run.selection, run.selection)
        is_failed_attempt = each.has_failed and is_related and not hosts.isdisjoint(own)
        if own and (is_failed_attempt or (is_update and _is_canary(each, newest))):
            taken[run.name] = own
            hosts = hosts | _managed_hosts(own)
        else:
            for host in each.completed:
                staying[host].append(run.selection)
    return taken


def runs_after(ledger: Ledger, runs: Sequence[RunRecord], named: RunRecord) -> Subject:
    """Return the runs that follow `named`. Those that are about other hosts, as of another environment, stay."""
    later = _attempts([run for run in runs if is_before(named.name, run.name)])
    hosts = _managed_hosts(set[str]().union(*(_hosts_of(run) for run in runs if run.revision == named.revision)))
    while True:  # add all hosts of each later run that shares one with `hosts`
        related = [_managed_hosts(each.hosts) for each in later if hosts & _managed_hosts(each.hosts)]
        if all(map(hosts.issuperset, related)):
            break
        hosts = hosts.union(*related)
    taken = {each.run.name: each.hosts for each in later if not each.hosts or hosts & _managed_hosts(each.hosts)}
    return Subject(
        ledger, runs, taken, _attempts([run for run in runs if is_before(run.name, named.name)]), named=named
    )


def _cancelled_hosts(runs: Sequence[RunRecord]) -> defaultdict[str, set[str]]:
    """Return, by run, the hosts on which a rollback and the runs that it reverted cancel each other."""
    names = {run.name for run in runs}
    cancelled: defaultdict[str, set[str]] = defaultdict(set)
    last_apply = max((run.name for run in runs if run.operation == "apply" and not run.rolls_back_to), default="")
    for run in reversed(runs):
        if run.has_remainder and run.name > last_apply:  # an incomplete rollback, which no apply has followed
            continue
        reverted, returned = run.takes_back, set(run.returned)  # the runs that a rollback reverted, and on which hosts
        if run.rolls_back_to and reverted is None:  # pyplay 0.10 recorded neither field
            reverted = [name for name in names if run.rolls_back_to < name < run.name]
            returned = set(run.seen).difference(run.incomplete) if run.rolls_back_to in names else set[str]()
        if reverted is not None and names.issuperset(reverted):
            returned -= cancelled[run.name]  # on these hosts, a later rollback has cancelled this one
            for name in (*reverted, run.name):
                cancelled[name] |= returned
            if not run.incomplete and run.succeeded:
                cancelled[run.name] |= _hosts_of(run)
    return cancelled


def _attempts(runs: Sequence[RunRecord]) -> list[_Attempt]:
    """Return each of `runs` with the hosts on which no rollback has cancelled it."""
    cancelled = _cancelled_hosts(runs)
    attempts: list[_Attempt] = []
    revisions: dict[str, str] = {}  # by host
    for run in runs:
        attempt = _Attempt(run, _hosts_of(run) - cancelled[run.name])
        is_new = any(revisions.get(host) != run.revision for host in attempt.completed or attempt.hosts)
        attempts.append(attempt._replace(is_new=is_new))
        if run.operation == "apply":
            revisions |= dict.fromkeys(attempt.completed, run.revision)
    return attempts


def _is_release(ledger: Ledger, attempt: _Attempt, *, is_last: bool) -> bool:
    """Whether `attempt` had a new revision, changed a resource, or is the last apply and has failed."""
    if attempt.is_new or (is_last and attempt.has_failed):
        return True
    return attempt.run.may_have_changed and bool(NetChanges(ledger, {attempt.run.name: attempt.hosts}).changed_hosts)


def _is_canary(attempt: _Attempt, release: _Attempt) -> bool:
    """Whether `attempt` tried `release` on only some of its hosts.

    A release may repeat the previous revision, as when its tasks deploy the head of a branch. An apply that first
    brought that revision to a host is then an earlier release, and not a canary.
    """
    if (attempt.run.revision, attempt.run.selection) != (release.run.revision, release.run.selection):
        return False
    if release.is_new:
        return not attempt.completed >= release.hosts
    return attempt.hosts < release.hosts and not attempt.is_new


def _hosts_of(run: RunRecord) -> set[str]:
    """Return the hosts on which `run` has run a task, and those of its plan that it has not completed."""
    return {*run.seen, *run.incomplete}


def _managed_hosts(hosts: set[str]) -> set[str]:
    """Return `hosts` without the controller, which all deployments share, unless it is the only one."""
    return hosts - {CONTROLLER} or hosts


def _covers(wider: Mapping[str, Any], narrower: Mapping[str, Any]) -> bool:
    """Whether the options `wider`, such as `--tags`, are known to select all tasks that `narrower` selects."""
    has_only_tags = list(wider) == list(narrower) == ["tags"]
    return wider in ({}, narrower) or (has_only_tags and set(wider["tags"]).issuperset(narrower["tags"]))


def _common_selection(runs: Iterable[RunRecord]) -> Mapping[str, Any]:
    """Return a selection that has the tasks of all `runs`."""
    selections = [run.selection for run in runs]
    if all(list(each) == ["tags"] for each in selections):
        return {"tags": sorted({tag for each in selections for tag in each["tags"]})}
    return selections[0] if all(each == selections[0] for each in selections) else {}


def rollback_command(ledger: Ledger, stack: str, run: str, workspace: str | None) -> str:
    """Return the command that rolls back the release of `run`, or "" if the ledger has no revision for that."""
    runs = [each for each in runs_by_stack(ledger).get(stack, ()) if not is_before(run, each.name)]
    subject = newest_release(ledger, runs)
    if subject is None:
        return ""
    revisions = {each.revision for each in subject.targets(subject.changes(())).values()}
    if not any(has_revision(ledger, name) for name in revisions):
        return ""
    names = [each.name for each in subject.taken_runs]
    before = (each for each in reversed(runs) if is_before(each.name, names[0]) and each.revision and each.succeeded)
    named = next((each for each in before if not _managed_hosts(_hosts_of(each)).isdisjoint(subject.hosts)), None)
    words = ["pyplay", "rollback"]
    # Name the target if that reverts the same runs, because such a command stays right after later applies. It would
    # revert more if a successful apply lies between the release's attempts.
    if named and [each.name for each in runs_after(ledger, runs, named).taken_runs] == names:
        words.append(named.name)
    if workspace:
        words += ["--workspace", workspace]
    return shlex.join(words)
