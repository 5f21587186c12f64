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
from functools import cached_property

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
        self._claimed_by_others: dict[tuple[Key, str, str], bool] = {}  # by resource, stack and host
        self._evidence: dict[tuple[Key, tuple[str, ...]], Evidence] = {}  # by resource and claimant
        self._hosts = tuple(hosts)
        steps = [(host, step) for host in self._hosts for step in coverage.plan.hosts[host].steps]
        self._planned_tasks = {(host, stable_address(step.address)) for host, step in steps}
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

    @cached_property
    def taken_over(self) -> set[tuple[str, str]]:
        """The hosts and stable addresses of the tasks whose resource a new task manages, as after a rename."""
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
        if (entry.key.id, claim.host, claim.address, claim.item) in self._planned_claims or claim.stack != self.stack:
            return None
        is_readable = entry.is_named and not claim.unreadable
        is_dependency = bool(claim.along) and entry.key.kind == "package"
        has_lost_package = is_dependency and stable_task_of(claim) in self._tasks_with_dropped_packages
        evidence = Evidence(
            is_decidable=is_readable and not entry.pending and self._coverage.covers(claim),
            protects=self._is_only_protection(entry, claim),
            is_still_made=self._is_still_made(entry, claim),
            came_along=0 < len(claim.along) < _MAY_BE_SAMPLE or has_lost_package,
            only_restores=self._only_restores(entry, claim),
        )
        ruling = ruling_on(evidence)
        if ruling is None or ruling.has_ended:
            return ruling
        key = entry.key, claim.claimant
        if key not in self._evidence:  # the rest of the evidence is slow to get, and may plan an earlier revision
            newer_checkout = self._coverage.newer_checkout(entry, claim)
            self._evidence[key] = self._about_task(entry, claim)._replace(newer_checkout=newer_checkout)
        return ruling_on(self._evidence[key])

    def _is_still_made(self, entry: LedgerEntry, claim: Claim) -> bool:
        """Whether the plan has the task of an implied claim, or all that the claim's call manages under other names."""
        if claim.implied:
            return (claim.host, stable_address(claim.address)) in self._planned_tasks
        names = () if self.manages(entry) else self._coverage.described_names(entry, claim)
        return bool(names) and all(ResourceId(entry.key.kind, name) in self._steps_by_resource for name in names)

    def _only_restores(self, entry: LedgerEntry, claim: Claim) -> bool:
        """Whether `claim` is of a `rescue`, and tasks outside one have declared its resource, but no longer do."""
        if claim.implied or not self._coverage.loaded.rescue_of(claim.address):
            return False
        declaring = (other for other in entry.claims if other.present and not (other.implied or other.along))
        others = [other for other in declaring if not self._coverage.loaded.rescue_of(other.address)]
        return bool(others) and all(self.ends(entry, other) for other in others)

    @cached_property
    def _tasks_with_dropped_packages(self) -> set[tuple[str, str, str]]:
        packages = (entry for entry in self._entries if entry.key.kind == "package" and not self.manages(entry))
        named = ((entry, claim) for entry in packages for claim in entry.claims if not claim.along)
        return {stable_task_of(claim) for entry, claim in named if not claim.implied and self.ends(entry, claim)}

    def _about_task(self, entry: LedgerEntry, claim: Claim) -> Evidence:
        coverage = self._coverage
        doubt = self.owners.doubt(entry, claim)
        if self.manages(entry):  # the resource stays, whatever becomes of this claim
            return coverage.evidence(entry, claim, doubt)
        if doubt and not claim.implied and self._experiment().settles(self.owners, entry, claim, set()):
            doubt = ""
        doubt = doubt or coverage.other_address(entry, claim) or self.new_module(entry, claim)
        evidence = coverage.evidence(entry, claim, doubt)
        # With a read record, `possible_owners` follows a task into its renamed play. Without one, the task would
        # look deleted.
        if not evidence.has_record and coverage.is_in_renamed_play(claim):
            return evidence._replace(task_exists=True)
        return evidence

    def new_module(self, entry: LedgerEntry, claim: Claim) -> str:
        """Return a doubt if a third-party module with unknown resources is newly given the resource's name."""
        coverage, record = self._coverage, self._coverage.records.of(entry, claim)
        tasks = () if claim.implied else coverage.tasks_with_doubts(record, claim.sources).third_party(claim.host)
        for step in self.owners.given_name(tasks, entry, claim):
            is_old = record is not None and coverage.existed(step.address, record)
            # An old task may have a new item, or be switched on. Only the earlier revision's plan can show that.
            is_planned = step.address in coverage.steps_by_address(claim.host)
            if is_planned and (earlier := self._experiment().earlier(entry, claim)):
                is_old = step.action in {old.action for old in self.owners.given_name(earlier.calls, entry, claim)}
            if not is_old:
                return (
                    f"the task '{step.name}' may manage this resource; it now passes its name to a third-party module"
                )
        return ""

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

    def _is_only_protection(self, entry: LedgerEntry, claim: Claim) -> bool:
        """Whether `claim` has `prevent_destroy`, and the plan or another playbook or host has the resource without."""
        in_plan = (PREVENT_DESTROY in step.lifecycle for _, step in self.steps_for(entry))
        if not claim.lifecycle.get(PREVENT_DESTROY) or any(in_plan):
            return False
        key = entry.key, claim.stack, claim.host
        if key not in self._claimed_by_others:
            # A claim that has `prevent_destroy` itself does not count, since it keeps the protection in force.
            others = (other for other in entry.claims if (other.stack, other.host) != (claim.stack, claim.host))
            without_rule = (other for other in others if not other.lifecycle.get(PREVENT_DESTROY))
            self._claimed_by_others[key] = any(other.present for other in without_rule)
        return self.manages(entry) or self._claimed_by_others[key]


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
