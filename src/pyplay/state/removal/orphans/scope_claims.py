"""Decide which claims in one scope have ended, by comparing them with a plan.

If the plan has the same task with the same resource, the claim lasts, and nothing is to be decided. For any other
claim, this module asks `possible_owners` whether a skipped task may still declare the resource, and `coverage` what has
become of its own task. `evidence.ruling_on` then decides.

It also collects what the plan still manages or uses in the scope, since an orphan stays while something needs it.
"""

import posixpath
import re
from collections import defaultdict
from collections.abc import Callable, Collection, Iterable, Iterator
from fnmatch import fnmatchcase
from functools import cache, cached_property

from pyplay.base.source.booleans import read_boolean
from pyplay.language.playbook.action_table import traits_of
from pyplay.language.playbook.addresses import stable_address
from pyplay.ledger.model import Claim, Key, LedgerEntry
from pyplay.ledger.resources.kinds import kind_of
from pyplay.ledger.resources.model import Change, ResourceId
from pyplay.state.plan.model.steps import Step
from pyplay.state.recording.worker.api import RULE as PREVENT_DESTROY
from pyplay.state.removal.common.needs import needs_of, users_of
from pyplay.state.removal.common.retention import PlannedResources, stable_task_of
from pyplay.state.removal.orphans.evidence import Evidence, Ruling, ruling_on
from pyplay.state.removal.orphans.possible_owners import PossibleOwners
lazy from pyplay.state.removal.orphans.coverage import PlanCoverage
lazy from pyplay.state.removal.orphans.experiment import Experiment

_MAY_BE_SAMPLE = 16  # if `Claim.along` has this many resources, it may be a sample of a longer list
_EXPANDED_ON_HOST = re.compile(r"^~[^/]*|\$\w+|\$\{\w+\}")  # a leading `~` or `~bob`, `$HOME` or `${HOME}`
_MAX_LINKS = 8  # links that are followed in one path; they may form a cycle


class ScopeClaims:
    """Compares the planned steps of `hosts` with the ledger's `entries` for one machine or endpoint."""

    def __init__(
        self,
        coverage: PlanCoverage,
        scope: str,
        hosts: Iterable[str],
        entries: Collection[LedgerEntry],
        experiment: Callable[[], Experiment],
    ) -> None:
        self._experiment = experiment
        self._coverage = coverage
        self._entries = entries
        self.stack = coverage.stack
        self.owners = PossibleOwners(coverage, entries)
        self._planned_addresses = cache(lambda host: set(map(stable_address, coverage.steps_by_address(host))))
        self._claimed_by_others: dict[tuple[Key, str, str], bool] = {}  # by resource, stack and host
        self._settled: dict[tuple[Key, int], bool] = {}  # by resource and `Claim.order`
        self._hosts = tuple(hosts)
        steps = [(host, step) for host in self._hosts for step in coverage.plan.hosts[host].steps]
        # The steps whose calls run on this machine.
        self._local_steps = [step for host, step in steps if (step.scope or host) == scope]
        # Each resource of this scope that the plan manages, with its host and step.
        self._managed = [
            (host, step, resource)
            for host, step in steps
            for call in step.calls
            for resource in call.resources
            if (resource.endpoint or step.scope or host) == scope and resource.change is not Change.READ
        ]
        # The claims that an apply of the plan would make.
        self._planned_claims = {(resource.id, host, step.address, step.key) for host, step, resource in self._managed}
        self._steps_by_resource: defaultdict[ResourceId, list[tuple[str, Step]]] = defaultdict(list)
        for host, step, resource in self._managed:
            self._steps_by_resource[resource.id].append((host, step))

    def manages(self, entry: LedgerEntry) -> bool:
        """Whether a step manages the resource of `entry`."""
        return entry.key.id in self._steps_by_resource

    def steps_for(self, entry: LedgerEntry) -> list[tuple[str, Step]]:
        """Return the steps that manage the resource of `entry`, each with its host."""
        return self._steps_by_resource.get(entry.key.id, [])

    def is_taken_over(self, claim: Claim) -> bool:
        """Whether a new task manages a resource that the task of `claim` has managed, as after a rename."""
        return (claim.host, stable_address(claim.address)) in self._taken_over

    @cached_property
    def _taken_over(self) -> set[tuple[str, str]]:
        tasks: set[tuple[str, str]] = set()
        for entry in self._entries:
            recorded = {(claim.host, stable_address(claim.address)) for claim in entry.claims if not claim.implied}
            current = {(host, stable_address(step.address)) for host, step in self.steps_for(entry)}
            if current - recorded:
                tasks |= recorded - current
        return tasks

    @cached_property
    def planned(self) -> PlannedResources:
        """The resources that the steps manage or rely on."""
        planned = PlannedResources(used=self._used_resources())
        for _, step, resource in self._managed:
            planned.resources[resource.id] = resource
            # With `force: false`, `copy` and `template` leave the content of an existing file alone.
            if traits_of(step.action).whole_file and read_boolean((step.arguments or {}).get("force")) is not False:
                planned.whole.add(resource.id.identity)
        return planned

    def _used_resources(self) -> dict[ResourceId, str]:
        """Return what tasks rely on without managing it, such as a `chdir` directory, each with a task's name."""
        replacing = self._coverage.replacing
        uses = _UsedResources(self._entries)
        used = self._used_by_skipped_tasks(uses)
        for step in self._local_steps:
            used |= dict.fromkeys(uses.of(step), step.name)
        for entry in self._entries:  # being used does not save a resource that its own task replaces
            if replacing and any(stable_address(claim.address) in replacing for claim in entry.claims):
                used.pop(entry.key.id, None)
        return used

    def _used_by_skipped_tasks(self, uses: _UsedResources) -> dict[ResourceId, str]:
        """Return the resources that skipped tasks rely on, if a missing input such as a forgotten `-e` skips them.

        An input is missing if a read record has it and the plan does not, so each record may point to other tasks.
        """
        claims = ((entry, claim) for entry in self._entries for claim in entry.claims if claim.stack == self.stack)
        records = (self._coverage.records.of(entry, claim) for entry, claim in claims if not claim.is_of_member)
        distinct_records = dict.fromkeys(records)
        used: dict[ResourceId, str] = {}
        for doubted in dict.fromkeys(map(self._coverage.tasks_with_doubts, distinct_records)):
            for host in self._hosts:
                for task in doubted.from_task_text(host):
                    # Its arguments were not rendered: of `{{ base }}/app`, only the end `/app` is known.
                    used |= dict.fromkeys(uses.of(task.step, unknown_prefix=True), task.step.name)
        return used

    def ends(self, entry: LedgerEntry, claim: Claim) -> bool:
        """Whether `claim` has ended."""
        ruling = self.ruling(entry, claim)
        return ruling is not None and ruling.has_ended

    def ruling(self, entry: LedgerEntry, claim: Claim) -> Ruling | None:
        """Decide whether `claim` has ended. Return None if the plan makes it again, or is not about it.

        A task that installs nginx also gets an implied claim on its dependency nginx-common, whose `along` lists
        nginx. No plan makes that claim again, since a host reports a dependency only while installing it. So it counts
        as ended, and `retention` keeps nginx-common as long as a package of that list stays. A long list may be
        incomplete, so the claim then lasts as long as its task names all its packages.
        """
        coverage = self._coverage
        name = entry.key.id
        is_in_plan = (name, claim.host, claim.address, claim.item) in self._planned_claims
        if is_in_plan or claim.stack != coverage.stack:
            return None
        # The claim or the resource's name cannot be decrypted, a background job may still be changing the resource
        # (`pending`), or the claim's host is not part of this plan.
        if claim.unreadable or not entry.is_named or entry.pending or not coverage.covers(claim):
            return None
        # The recorded task had `prevent_destroy`, and no planned task states that rule for the resource.
        has_lost_rule = claim.lifecycle.get(PREVENT_DESTROY) and not any(
            PREVENT_DESTROY in step.lifecycle for _, step in self.steps_for(entry)
        )
        if has_lost_rule and self._is_managed_elsewhere(entry, claim):
            return None  # the resource stays anyway, and dropping this claim would silently lift its protection
        # An implied claim whose `along` is complete, as explained above.
        if 0 < len(claim.along) < _MAY_BE_SAMPLE:
            return Ruling(has_ended=True, reason="")
        # Its `along` may be incomplete, but its task no longer names all its packages.
        if claim.along and name.kind == "package" and stable_task_of(claim) in self._tasks_with_dropped_packages:
            return Ruling(has_ended=True, reason="")
        # Any other implied claim lasts while the plan has its task.
        if claim.implied and stable_address(claim.address) in self._planned_addresses(claim.host):
            return None
        ruling = ruling_on(self._evidence(entry, claim))
        # The task only looks deleted if a colleague has added it in a commit that this git checkout lacks.
        if ruling.has_ended and (newer := coverage.newer_checkout(entry, claim)):
            return Ruling(has_ended=False, reason=newer)
        return ruling

    @cached_property
    def _tasks_with_dropped_packages(self) -> set[tuple[str, str, str]]:
        packages = (entry for entry in self._entries if entry.key.kind == "package" and not self.manages(entry))
        named = ((entry, claim) for entry in packages for claim in entry.claims if not claim.along)
        return {stable_task_of(claim) for entry, claim in named if not claim.implied and self.ends(entry, claim)}

    def _evidence(self, entry: LedgerEntry, claim: Claim) -> Evidence:
        coverage = self._coverage
        doubt = self.owners.doubt(entry, claim)
        if self.manages(entry):  # the resource stays, whatever becomes of this claim
            return coverage.evidence(entry, claim, doubt)
        if doubt and not claim.implied and self._is_settled(entry, claim):
            doubt = ""
        # A task may still manage the same bucket or database, through another URL of its server.
        evidence = coverage.evidence(entry, claim, doubt or coverage.other_address(entry, claim))
        # With a read record, `possible_owners` follows a task into its renamed play. Without one, the task would
        # look deleted.
        if not evidence.has_record and coverage.is_in_renamed_play(claim):
            return evidence._replace(task_exists=True)
        return evidence

    def _is_settled(self, entry: LedgerEntry, claim: Claim) -> bool:
        """Whether an experiment removes the doubt about `claim`. This may plan an earlier revision on the hosts."""
        key = entry.key, claim.order
        if key not in self._settled:
            self._settled[key] = self._experiment().settles(self.owners, entry, claim, set())
        return self._settled[key]

    def is_undeclared(self, entry: LedgerEntry, claim: Claim) -> bool:
        """Whether `claim` has ended, or lasts only because a newer git checkout has declared its resource."""
        ruling = self.ruling(entry, claim)
        return ruling is not None and (ruling.has_ended or bool(self._coverage.newer_checkout(entry, claim)))

    def is_complete(self, entry: LedgerEntry, claim: Claim, groups: set[str]) -> bool:
        """Whether the task of `claim`, which the plan still has, surely no longer declares the user's `groups`."""
        coverage = self._coverage
        if coverage.records.of(entry, claim) is None or coverage.newer_checkout(entry, claim):
            return False
        return not self.owners.doubt(entry, claim) or self._experiment().settles(self.owners, entry, claim, groups)

    def _is_managed_elsewhere(self, entry: LedgerEntry, claim: Claim) -> bool:
        """Whether the plan, or a task of another playbook or host, manages the resource besides `claim`."""
        key = entry.key, claim.stack, claim.host
        if key not in self._claimed_by_others:
            # A claim that has `prevent_destroy` itself does not count, since it keeps the protection in force.
            others = (other for other in entry.claims if (other.stack, other.host) != (claim.stack, claim.host))
            without_rule = (other for other in others if not other.lifecycle.get(PREVENT_DESTROY))
            self._claimed_by_others[key] = any(other.present for other in without_rule)
        return entry.key.id in self.planned.resources or self._claimed_by_others[key]


class _UsedResources:
    """Works out which recorded paths a step relies on.

    For example, the task which made `/srv/app` is deleted, but a `command` task still has `chdir: /srv/app`. No task
    manages the directory any more, yet pruning it would break the next run. So a prune keeps what is found here.

    `entries` are the ledger's entries for one machine. The paths in `chdir` and `creates` are read from the step's
    arguments, because the plan may not have run the step in check mode. Anything in a path that only the host could
    resolve, such as `~`, matches any text.
    """

    def __init__(self, entries: Iterable[LedgerEntry]) -> None:
        paths = [entry for entry in entries if kind_of(entry.key.kind).is_container]
        self._paths = [entry.key.identity for entry in paths]
        targets = {entry.key.identity: (entry.attributes or {}).get("target") for entry in paths}
        self._links = {path: target for path, target in targets.items() if isinstance(target, str)}

    def of(self, step: Step, *, unknown_prefix: bool = False) -> Iterator[ResourceId]:
        """Yield the user that `step` runs as, its sources and links, and the paths in its `chdir` and `creates`.

        The directories and checkouts that contain those paths are included. Set `unknown_prefix` if a path's start is
        unknown; `/app` then also matches `/srv/app`.
        """
        yield from users_of(step.route)
        patterns = _patterns(step, unknown_prefix=unknown_prefix)
        matched = [path for pattern in patterns for path in self._matches(pattern)]
        for path in (*_sources(step), *matched):
            resource = ResourceId("path", path)
            yield from (resource, ResourceId("checkout", path), *sorted(needs_of(resource, ())))

    def _matches(self, pattern: str) -> Iterator[str]:
        """Yield `pattern` and the recorded paths that it matches, before and after following each recorded link."""
        for _ in range(_MAX_LINKS):
            yield pattern
            if any(character in pattern for character in "*?["):
                yield from (path for path in self._paths if fnmatchcase(path, pattern))
            path_and_parents = (pattern[:end] for end, character in enumerate(f"{pattern}/") if character == "/")
            link = next((path for path in path_and_parents if path in self._links), None)
            if link is None:
                return
            target = posixpath.join(posixpath.dirname(link), self._links[link])
            pattern = posixpath.normpath(target + pattern.removeprefix(link))


def _sources(step: Step) -> Iterator[str]:
    """Yield the paths on the host that the resources of `step` are made from, or that its `creates` looks for."""
    creates = (step.arguments or {}).get("creates")
    for resource in step.resources:
        # A resource relies on its `reads` if it exists after the step. A mere read counts only for `creates`.
        is_needed = creates if resource.change is Change.READ else resource.after is not None
        if kind_of(resource.id.kind).needs_its_reads and is_needed:
            yield from (path.rstrip("/") for path in resource.reads)


def _patterns(step: Step, *, unknown_prefix: bool) -> Iterator[str]:
    """Yield shell patterns for the `chdir` and `creates` of `step`.

    `chdir: ~/app` with `creates: build` gives `*/app` and `*/app/build`.
    """
    directory = "*"  # where a relative path starts: anywhere, until `chdir` has been read
    for option in ("chdir", "creates"):
        value = (step.arguments or {}).get(option)
        if not isinstance(value, str):
            continue
        text = _EXPANDED_ON_HOST.sub("*", value)
        is_anchored = text.startswith(("/", "*/"))
        pattern = posixpath.normpath(text if is_anchored else f"{directory}/{text}")
        if pattern.strip("*/."):  # one without any name in it could match every path
            directory = f"*{pattern}" if unknown_prefix else pattern
            yield directory
            yield pattern
