"""Look up what the plan of a rollback's revision does to each resource, and whether that reaches its goal.

A `Goal` is the state that a resource had before the bad release, such as the old content of `app.conf`. If the earlier
revision has a task that writes that content, applying the revision is enough. Otherwise the rollback must restore the
resource from the record, that is, from the ledger's undo data.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Iterable, Sequence
from typing import Any, NamedTuple

from pyplay.language.playbook.addresses import Address, stable_address
from pyplay.ledger.codec import RowCodec
from pyplay.ledger.model import Claim, Key, LedgerEntry
from pyplay.ledger.resources.kinds import kind_of
from pyplay.ledger.resources.model import Attributes, Change, Resource
from pyplay.state.plan.model.basis import planned_hosts
from pyplay.state.plan.model.reports import action_digest, key_of
from pyplay.state.plan.model.steps import Plan, Step, Verdict
from pyplay.state.plan.model.values import is_known
from pyplay.state.recording.api import Goal, digest_of
from pyplay.state.recording.worker.api import HELD, NAMED, file_of
lazy from pyplay.run.project import Project

_UNKNOWN = sentinel("_UNKNOWN")


class Use(NamedTuple):
    """A `resource` of the `step` at `position` among those of `host`."""

    host: str
    position: int
    step: Step
    resource: Resource


class RevisionPlan:
    """The steps of `plan`, by resource. Each run changes a `transient` resource and restores it, as a drain does.

    Attributes:
        uses: By resource, the steps that name it, in order. Those of held calls count.
        held: The resources that held calls would have changed.
    """

    def __init__(self, plan: Plan, transient: Collection[Key]) -> None:
        self.hosts = dict(planned_hosts(plan))
        self._transient = transient
        self.uses: dict[Key, list[Use]] = {}
        self._by_file: defaultdict[Key, list[Use]] = defaultdict(list)
        self._undecided: dict[tuple[str, str], int] = {}  # the position of each such step, by host and task
        for name, host in self.hosts.items():
            for position, step in enumerate(host.steps):
                for resource in (*step.resources, *step.outlook.preview):
                    self._add(Use(name, position, step, resource))
                if step.is_uncertain:
                    self._undecided.setdefault((name, stable_address(step.address)), position)
        self.held = {key: use for key, uses in self.uses.items() for use in uses if use.resource.cause == HELD}

    def _add(self, use: Use) -> None:
        """Note `use` if its step manages the resource by name, or would if its call were not held."""
        resource = use.resource
        # A held call is reported as a read, but with a `cause` that shows that its task names the resource.
        is_only_read = resource.change is Change.READ and resource.cause not in (HELD, NAMED)
        if resource.implied or is_only_read:
            return
        key = key_of(use.host, use.step, resource)
        self.uses.setdefault(key, []).append(use)
        if key not in self._transient:
            self._by_file[file_of(key)].append(use)

    @property
    def unchanged_resources(self) -> set[Key]:
        """The resources that need no change now."""
        unchanged = (key for key, uses in self.uses.items() if not any(use.resource.changes for use in uses))
        return set(unchanged).difference(self.held)

    def undecided_position(self, claim: Claim) -> int | None:
        """Return the position of the task of `claim`, or of the include around it, if its resources are unknown."""
        for address in Address(claim.address).lineage():
            position = self._undecided.get((claim.host, stable_address(address)))
            if position is not None:
                return position
        return None

    def uses_of(self, goal: Goal) -> Sequence[Use]:
        """Return the steps that set the resource of `goal`, even under another key."""
        key = goal.key
        in_file = self._by_file.get(file_of(key), ())
        # An archive that existed before the release is set by any tree that is written to the same directory.
        if kind_of(key.kind).saves_nothing and goal.state is not None:
            return [use for use in in_file if kind_of(use.resource.id.kind).is_tree]
        # A file whose content the release has changed is also set by the tasks that edit its lines.
        if key.kind == "path" and "content" in goal.altered and key not in self._transient:
            return in_file
        return self.uses.get(key, ())

    def reaches(self, goal: Goal) -> bool:
        """Whether the revision's tasks reach `goal`, so that its resource need not be restored from the record."""
        uses = self.uses_of(goal)
        if not uses:
            return False
        is_drain = goal.key in self._transient or any(use.step.keywords.handler for use in uses)
        # Trust the tasks in three cases in which the record is no better: a drain or a handler sets the resource; the
        # recorded state is from the middle of a run; or no attribute shows the change, as for a database password.
        if is_drain or goal.is_interim or not goal.is_visible:
            return True
        state: dict[str, Any] | None = None if uses[0].resource.before is None else dict(uses[0].resource.before)
        target = goal.state
        if target is not None:
            # A task cannot recreate a removed resource exactly: only the record has its ID or its position in a file.
            # And a package manager does not downgrade by itself.
            is_recreated = state is None or state.get("type") != target.get("type")
            if is_recreated or goal.key.kind == "package":
                return False
        for _, _, step, resource in uses:
            # The resulting state is unknown if a step may not run, is held, or sets only a line of the file.
            if step.is_uncertain or resource.change is Change.READ or resource.id != goal.key.id:
                return False
            state = _after(state, resource)
        return self.is_met(goal, state)

    def is_met(self, goal: Goal, actual: Attributes | None) -> bool:
        """Whether `actual` is the state of `goal`.

        A running service that the revision manages is accepted, even if it was stopped before the release.
        """
        if goal.key.kind == "service" and goal.key in self.uses and actual and actual.get("state") == "started":
            actual = {name: value for name, value in actual.items() if name != "state"}
        return goal.is_met_by(actual)


def _after(state: Attributes | None, resource: Resource) -> dict[str, Any] | None:
    """Return `state` after the step of `resource`.

    The step was probed on a host that lacks the changes of earlier steps, so `resource.after` lacks them too. Only the
    attributes that this step declares or changes are therefore taken from it.
    """
    before, after = resource.before or {}, resource.after
    if after is None:
        return None
    declared = resource.wanted or ()
    own = {name: value for name, value in after.items() if name in declared or before.get(name) != value}
    base = after if state is None else state
    return {**base, **own, **dict.fromkeys(resource.unknown, _UNKNOWN)}


class RevisionActions:
    """The actions, such as commands, that belong to a revision: those of its `plan`, and those that its apply `ran`."""

    def __init__(self, plan: Plan, project: Project, ran: Iterable[LedgerEntry], codec: RowCodec) -> None:
        self._digests: set[tuple[str, str]] = set()  # each with its host
        self._unknown: set[tuple[str, str]] = set()  # the hosts and addresses of the tasks with unknown arguments
        self._running: set[tuple[str, str]] = set()  # those of the tasks that are certain to run
        for name, host in planned_hosts(plan):
            for step in host.steps:
                self._digests.add((name, action_digest(step, codec)))
                if step.verdict is Verdict.ACTION:
                    self._running.add((name, stable_address(step.address)))
                if step.arguments is None or not is_known(step.arguments):
                    self._unknown.add((name, stable_address(step.address)))
        for action in ran:
            claim = action.claims[0]
            self._digests.add((claim.host, digest_of(action)))
            if digest_of(action):  # the revision's apply has recorded the arguments, so they are known after all
                self._unknown.discard((claim.host, stable_address(claim.address)))
        tasks = project.loader.tasks.values()
        self._tasks = {each for task in tasks for each in (stable_address(task.address), task.name) if each}

    def has_task(self, claim: Claim) -> bool:
        """Whether the revision has the task of `claim`, whatever its arguments."""
        return not self._tasks.isdisjoint((stable_address(claim.address), claim.name))

    def has(self, action: LedgerEntry) -> bool:
        """Whether the revision runs `action` with the same arguments, as far as that is known."""
        claim, digest = action.claims[0], digest_of(action)
        if claim.handler or not digest:
            return self.has_task(claim)
        return (claim.host, digest) in self._digests or (claim.host, stable_address(claim.address)) in self._unknown

    def repeats(self, action: LedgerEntry) -> bool:
        """Whether the revision has `action`, or runs its task with other arguments."""
        claim = action.claims[0]
        return self.has(action) or (claim.host, stable_address(claim.address)) in self._running
