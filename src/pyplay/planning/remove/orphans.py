"""Gather the evidence about the claims that a plan does not renew. `evidence.judge` decides which have ended."""

from __future__ import annotations

import re
from collections import defaultdict
from pathlib import Path
from typing import TYPE_CHECKING

from pyplay.ledger.resources.model import Change, ResourceId
from pyplay.planning.model.steps import HostPlan, Plan, Step
from pyplay.planning.record.git import Git
from pyplay.planning.record.last_wanted import LastWanted
from pyplay.planning.record.protection import RULE
from pyplay.planning.record.read_records import ReadRecord, ReadRecords, task_digest
from pyplay.planning.remove.dispositions import FUTURE_RUN, PlannedResources
from pyplay.planning.remove.evidence import UNDECIDED, Evidence, Judgement, judge
from pyplay.planning.remove.trace import entered_by
from pyplay.planning.remove.uses import Uses
from pyplay.planning.remove.vanished import Comparison, Shortfall
from pyplay.playbook.action_table import traits_of
from pyplay.playbook.addresses import SEPARATOR, stable_address
from pyplay.playbook.lifecycle.rules import asks_for_replacement
from pyplay.source.booleans import read_boolean
from pyplay.startup.fork_safety import cached_property

if TYPE_CHECKING:
    from collections.abc import Collection, Iterable

    from pyplay.ledger.model import Claim, Key, LedgerEntry
    from pyplay.planning.record.attachments import TaskReads
    from pyplay.planning.remove.open_tasks import Loaded, OpenTask, OpenTasks
    from pyplay.planning.remove.remover import Remover
    from pyplay.planning.remove.trace import Trace

# The suffix that distinguishes the addresses of tasks with the same name. It changes when an earlier one is deleted.
_DUPLICATE_SUFFIX = re.compile(r"#\d+")
_MAY_BE_SAMPLE = 16  # if `Claim.along` has this many resources, it may be a sample of a longer list
_Suspect = tuple[bool, str, str]  # whether it may be another task than the claim's, its name, and its gap
_NO_KEY = ("", "[]")  # the keys of hidden items, and of those without a name
_MAX_WORDS = 1000  # the most names of skipped or undecided loop items that are searched in each identity


class PlanCoverage:
    """What a complete `plan` of `stack` has evaluated, as `trace` records it, and what it has not."""

    def __init__(self, remover: Remover, plan: Plan, stack: str, trace: Trace) -> None:
        self.plan, self.stack, self.covers, self._remover, self._trace = plan, stack, remover.covers, remover, trace
        self.records, self._git = ReadRecords(remover.ledger), Git(remover.project)
        self._shortfalls: dict[tuple[ReadRecord | None, str], Shortfall] = {}
        self._open_tasks: dict[Shortfall, OpenTasks] = {}
        self._digests: dict[str, str] = {}  # of the tasks, by address
        self._reached: dict[str, tuple[set[str], set[str]]] = {}  # by host

    @cached_property
    def loaded(self) -> Loaded:
        """The tasks that the plan has loaded."""
        from pyplay.planning.remove.open_tasks import Loaded  # noqa: PLC0415  # only if there may be orphans

        return Loaded(self._remover.project)

    @cached_property
    def replacing(self) -> set[str]:
        """The addresses of the tasks that replace their resources.

        The old resource is removed even if another task uses it, because that task runs before the removal.
        """
        return {stable_address(task.address) for task in self.loaded.tasks if asks_for_replacement(task)}

    @cached_property
    def _comparison(self) -> Comparison:
        return Comparison(self._remover.project, self._remover.ledger, self._trace, self._git)

    def open_tasks(self, record: ReadRecord | None = None, sources: str = "") -> OpenTasks:
        """Return the tasks that are open as far as a claim with this `record` and `Claim.sources` is concerned."""
        from pyplay.planning.remove.open_tasks import OpenTasks  # noqa: PLC0415  # only if there may be orphans

        remover = self._remover
        if (record, sources) not in self._shortfalls:
            self._shortfalls[record, sources] = self._comparison.shortfall(record, sources)
        if (shortfall := self._shortfalls[record, sources]) not in self._open_tasks:
            limit = "--limit leaves out some hosts" if remover.is_limited else ""
            self._open_tasks[shortfall] = OpenTasks(
                remover.project, self.plan, self._trace, self.loaded, shortfall=shortfall, limit=limit
            )
        return self._open_tasks[shortfall]

    def existed(self, address: str, record: ReadRecord) -> bool:
        """Whether the run of `record` had the task that is now at `address`."""
        if address not in self._digests:  # `OpenTasks` may have loaded more
            tasks = (task for task in self._remover.project.loader.tasks.values() if task.address not in self._digests)
            self._digests |= {task.address: task_digest(task) for task in tasks}
        return self._digests.setdefault(address, "") in record.tasks

    @cached_property
    def _last_wanted(self) -> LastWanted:
        return LastWanted(self._remover.ledger, self.stack)

    def newer_checkout(self, entry: LedgerEntry, claim: Claim) -> str:
        """Return a phrase if a checkout that is ahead of this one has renewed or wanted `claim`, and otherwise ""."""
        record, wanted = self.records.of(entry, claim), self._last_wanted.of(claim.host, claim.order)
        renewed = [(record.run, record.checkout)] if record else []
        for run, checkout in (*renewed, (wanted.name, wanted.checkout)):
            if lacking := self._git.lacks(checkout):
                return f"run {run} wanted it with {lacking}, which this checkout lacks"
        return ""

    @cached_property
    def _empty_role(self) -> str:
        """A phrase if a role looks like a git submodule that is not checked out. This needs no record."""
        empty = (role for role in self.loaded.roles if not any(Path(role.path).glob("[!.]*")))
        return next((f"the directory of the role {role.name} is empty" for role in empty), "")

    def reached(self, host: str) -> tuple[set[str], set[str]]:
        """Return the stable addresses of the tasks that `host` has evaluated, and all addresses that it has entered."""
        if host not in self._reached:
            addresses = self._trace.by_host.get(host, {})
            self._reached[host] = set(map(stable_address, addresses)), entered_by(addresses)
        return self._reached[host]

    @cached_property
    def _evaluated_once(self) -> set[str]:
        return {stable_address(each.task.address) for each in self._trace.evaluations if each.task.run_once}

    def evidence(self, entry: LedgerEntry, claim: Claim, gap: str) -> Evidence:
        """Return what the plan knows about the task of `claim`. `gap` becomes `Evidence.gap`."""
        (evaluated, entered), address = self.reached(claim.host), stable_address(claim.address)
        include = self.loaded.include_of(claim.address)
        if include is not None and include[1] not in entered:
            address = include[0]
            while address not in evaluated and (outer := self.loaded.include_of(address)):
                address = outer[0]
        plays = self.plan.hosts.get(claim.host, HostPlan()).plays
        record, task_exists = self.records.of(entry, claim), address in self.loaded.addresses
        if not task_exists and not gap:
            gap = self.open_tasks(record, claim.sources).missing_tasks or self._empty_role
        return Evidence(
            gap=gap,
            task_exists=task_exists,
            has_record=record is not None,
            is_in_play=any(address.startswith(play + SEPARATOR) for play in plays),
            is_evaluated=address in evaluated or address in self._evaluated_once,
            has_same_sources=bool(claim.sources),  # if any of them were missing, there would be a gap
        )


class ScopeView:
    """Compares the planned steps of some hosts with the ledger's entries for one machine or remote service."""

    def __init__(
        self, coverage: PlanCoverage, scope: str, hosts: Iterable[str], entries: Collection[LedgerEntry]
    ) -> None:
        self._coverage, self._entries, self.stack = coverage, entries, coverage.stack
        self._suspects: dict[tuple[object, ...], _Suspects] = {}
        self._addresses: dict[str, set[str]] = {}  # by host
        self._protected_elsewhere: dict[tuple[Key, str, str], bool] = {}
        self._hosts = tuple(hosts)
        steps = [(host, step) for host in self._hosts for step in coverage.plan.hosts[host].steps]
        self._local_steps = [step for host, step in steps if (step.scope or host) == scope]
        self._managed = [
            (host, step, resource)
            for host, step in steps
            for call in step.calls
            for resource in call.resources
            if (resource.endpoint or step.scope or host) == scope and resource.change is not Change.READ
        ]
        self._planned_claims = {(resource.id, host, step.address, step.key) for host, step, resource in self._managed}
        self._managed_ids = {resource.id for _, _, resource in self._managed}
        self._with_protect_rule = {resource.id for _, step, resource in self._managed if RULE in step.lifecycle}

    def manages(self, entry: LedgerEntry) -> bool:
        """Whether a step manages the resource of `entry`."""
        return entry.key.id in self._managed_ids

    def steps_for(self, entry: LedgerEntry) -> list[tuple[str, Step]]:
        """Return the steps that manage the resource of `entry`, each with its host."""
        return self._steps_by_resource.get(entry.key.id, [])

    @cached_property
    def _steps_by_resource(self) -> dict[ResourceId, list[tuple[str, Step]]]:
        steps: defaultdict[ResourceId, list[tuple[str, Step]]] = defaultdict(list)
        for host, step, resource in self._managed:
            steps[resource.id].append((host, step))
        return steps

    def has_ended_claims(self) -> bool:
        """Whether any claim in the scope has ended."""
        return any(self.ends(entry, claim) for entry in self._entries for claim in entry.claims)

    @cached_property
    def wanted(self) -> PlannedResources:
        """The resources that the steps manage or rely on."""
        wanted, replacing = PlannedResources(), self._coverage.replacing
        uses = Uses(self._entries)
        # A task that is skipped because a source has vanished still needs what it uses.
        claims = ((entry, claim) for entry in self._entries for claim in entry.claims if claim.stack == self.stack)
        records = dict.fromkeys(self._coverage.records.of(entry, claim) for entry, claim in claims)
        for open_tasks in dict.fromkeys(map(self._coverage.open_tasks, records)):
            for step in (task.step for host in self._hosts for task in open_tasks.stand_ins(host)):
                wanted.used.update(dict.fromkeys(uses.of(step, unknown_prefix=True), step.name))
        for step in self._local_steps:
            wanted.used.update(dict.fromkeys(uses.of(step), step.name))
        for _, step, resource in self._managed:
            wanted.resources[resource.id] = resource
            if traits_of(step.action).whole_file and read_boolean((step.arguments or {}).get("force")) is not False:
                wanted.whole.add(resource.id.identity)
        for entry in self._entries if replacing else ():
            if any(stable_address(claim.address) in replacing for claim in entry.claims):
                wanted.used.pop(entry.key.id, None)
        return wanted

    def ends(self, entry: LedgerEntry, claim: Claim) -> bool:
        """Whether `claim` has ended."""
        judgement = self.judgement(entry, claim)
        return judgement is not None and judgement.has_ended

    def judgement(self, entry: LedgerEntry, claim: Claim) -> Judgement | None:
        """Decide whether `claim` has ended. Return None if the plan renews it, or is not about it.

        A claim on a resource that only came along with others, such as a package's dependency, is reported as ended.
        `dispositions.py` then keeps the resource if one of the others stays. If only a sample of those is known, the
        claim lasts as long as its task, because hosts report such a resource only once.
        """
        coverage, name = self._coverage, entry.key.id
        if claim.stack != coverage.stack or (name, claim.host, claim.address, claim.item) in self._planned_claims:
            return None
        if claim.unreadable or not entry.is_named or entry.pending or not coverage.covers(claim):
            return None
        has_lost_rule = claim.lifecycle.get(RULE) and name not in self._with_protect_rule
        if has_lost_rule and self._is_managed_elsewhere(entry, claim):
            return None  # `prevent_destroy` stays in force after its task is deleted
        if 0 < len(claim.along) < _MAY_BE_SAMPLE:
            return Judgement(has_ended=True, reason="")
        if claim.implied and stable_address(claim.address) in self._planned_addresses(claim.host):
            return None
        judgement = judge(coverage.evidence(entry, claim, self._gap(entry, claim)))
        if judgement.has_ended and (newer := coverage.newer_checkout(entry, claim)):
            return Judgement(has_ended=False, reason=newer)
        return judgement

    def is_unwanted(self, entry: LedgerEntry, claim: Claim) -> bool:
        """Whether `claim` has ended, or is not renewed by a checkout that is too old to judge it."""
        judgement = self.judgement(entry, claim)
        return judgement is not None and (judgement.has_ended or bool(self._coverage.newer_checkout(entry, claim)))

    def is_complete(self, entry: LedgerEntry, claim: Claim) -> bool:
        """Whether the task that renews `claim` is known to ask for all that the user wants of the resource."""
        has_record = self._coverage.records.of(entry, claim) is not None
        return has_record and not self._gap(entry, claim) and not self._coverage.newer_checkout(entry, claim)

    def _gap(self, entry: LedgerEntry, claim: Claim) -> str:
        """Return what is missing about the open task that is most likely that of `claim`, or "" if none may be."""
        if (suspect := self._likeliest(entry, claim)) is None:
            return ""
        is_other, name, gap = suspect
        return f"the task '{name}' may {'manage' if is_other else 'still want'} it; {gap}"

    def undecided_task(self, entry: LedgerEntry, claim: Claim) -> str | None:
        """Return the name of the open task that is most likely that of `claim`, if the plan leaves it undecided."""
        _, name, gap = self._likeliest(entry, claim) or (False, "", "")
        return name if gap == UNDECIDED else None

    def _likeliest(self, entry: LedgerEntry, claim: Claim) -> _Suspect | None:
        record = self._coverage.records.of(entry, claim)
        suspects = self._suspects_for(claim, record)
        candidates = suspects.matching(entry.key.identity)
        for suspect, reads in suspects.unless_item_is_gone:
            if record is None or not self._has_lost_its_item(claim, record, reads.item_keys):
                candidates.add(suspect)
        if entry.key.scope != claim.machine and "name" in (attributes := entry.attributes or {}):
            candidates |= suspects.matching(str(attributes["name"]))  # a cloud's id does not contain the name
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

        steps = [step for step in self._steps(claim.host) if step.address == claim.address]
        return bool(steps) and all(map(is_other_item, steps))

    @cached_property
    def _claim_runs(self) -> dict[tuple[ResourceId, str, str], str]:
        return {(entry.key.id, each.host, each.address): each.run for entry in self._entries for each in entry.claims}

    def _is_managed_elsewhere(self, entry: LedgerEntry, claim: Claim) -> bool:
        if (key := (entry.key, claim.stack, claim.host)) not in self._protected_elsewhere:
            others = (other for other in entry.claims if (other.stack, other.host) != (claim.stack, claim.host))
            self._protected_elsewhere[key] = any(other.present and not other.lifecycle.get(RULE) for other in others)
        return entry.key.id in self.wanted.resources or self._protected_elsewhere[key]

    def _planned_addresses(self, host: str) -> set[str]:
        if host not in self._addresses:
            self._addresses[host] = {stable_address(step.address) for step in self._steps(host)}
        return self._addresses[host]

    def _steps(self, host: str) -> tuple[Step, ...]:
        return self._coverage.plan.hosts.get(host, HostPlan()).steps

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

    def _suspects_for(self, claim: Claim, record: ReadRecord | None) -> _Suspects:
        """Return the open tasks that may be the task of `claim`, even if that has been renamed or moved since."""
        key = claim.host, stable_address(claim.address), claim.action, claim.sources, claim.run, record
        if key not in self._suspects:
            suspects = self._suspects[key] = _Suspects()
            for task in self._coverage.open_tasks(record, claim.sources).of(claim.host):
                self._add_suspect(suspects, task, claim, record)
        return self._suspects[key]

    def _add_suspect(self, suspects: _Suspects, task: OpenTask, claim: Claim, record: ReadRecord | None) -> None:
        """Add `task` to `suspects` if it resembles the task of `claim`. A wrong guess only keeps a resource."""
        step = task.step
        is_own = _is_in(stable_address(claim.address), stable_address(step.address))
        if is_own and task.is_settled_inside:
            include = self._coverage.loaded.include_of(claim.address)
            is_own = include is None or include[1] not in self._coverage.reached(claim.host)[1]
        suspect = not is_own, step.title or step.name, task.gap
        if is_own and task.settled_loop is not None:
            suspects.unless_item_is_gone.add((suspect, task.settled_loop))
            return
        if (
            step.open_ended
            or is_own
            or (task.is_unread and self._has_lost_its_include(claim))
            or (claim.handler and step.handler and step.action == claim.action)
        ):
            suspects.always.add(suspect)
            return
        rows = traits_of(step.action), traits_of(claim.action)
        is_similar = step.action == claim.action or all(row.whole_file or row.downloads_file for row in rows)
        if not is_similar:
            return
        arguments = step.arguments or {}
        subject = arguments.get("dest") or arguments.get("path") or arguments.get("name")
        if subject and isinstance(subject, str):
            suspects.by_ending["/" + subject.lstrip("/")].add(suspect)
        if self._may_be_renamed(task, claim, record):
            suspects.add_word(subject.rpartition("/")[2].partition("=")[0] if isinstance(subject, str) else "", suspect)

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


class _Suspects:
    """The open tasks that may be one recorded task.

    Some are suspects `always`, and others only for identities that have a certain ending, or contain a certain word.
    """

    def __init__(self) -> None:
        self.always: set[_Suspect] = set()
        self.unless_item_is_gone: set[tuple[_Suspect, TaskReads]] = set()
        self.by_ending: defaultdict[str, set[_Suspect]] = defaultdict(set)
        self._by_word: defaultdict[str, set[_Suspect]] = defaultdict(set)

    def add_word(self, word: str, suspect: _Suspect) -> None:
        """Add a suspect for the identities that contain `word`. If there are too many words, add it for all."""
        fits = word in self._by_word or len(self._by_word) < _MAX_WORDS
        (self._by_word[word] if fits else self.always).add(suspect)

    def matching(self, identity: str) -> set[_Suspect]:
        """Return the suspects for the resource with this identity."""
        endings = (identity[start:] for start, character in enumerate(identity) if character == "/")
        return self.always.union(
            *(self.by_ending.get(ending, ()) for ending in (endings if self.by_ending else ())),
            *(suspects for word, suspects in self._by_word.items() if word in identity),
        )


def _is_in(address: str, outer: str) -> bool:
    """Whether the task at `address` is the task at `outer`, or was included by it.

    An include is recognized even if its play or role has been renamed.
    """
    last = outer.rpartition(SEPARATOR)[2]
    moved = "@" in last and last in address.split(SEPARATOR)[:-1]  # an include's step has a digest of its arguments
    return moved or address == outer or address.startswith(outer + SEPARATOR)
