"""A plan: for each host, the steps that a run would take."""

from __future__ import annotations

from dataclasses import field
from enum import StrEnum
from typing import TYPE_CHECKING, Any

from pyplay.ledger.model import CONTROLLER as CONTROLLER  # noqa: PLC0414  # steps have the same scopes
from pyplay.plan.removals.model import Orphans
from pyplay.resources.model import Change
from pyplay.startup.dataclass import dataclass

if TYPE_CHECKING:
    from collections.abc import Iterator, Mapping

    from pyplay.plan.replacements.model import Replacement
    from pyplay.resources.model import Resource, ResourceId

WHOLE_TASK = -1
"""The `item` of a step that represents a whole loop whose items are unknown."""


class Verdict(StrEnum):
    """What a step does."""

    NONE = "none"  # its resources are as wanted
    CHANGE = "change"  # it alters resources
    READ = "read"  # it only looks
    ACTION = "action"  # it runs, and manages nothing
    UNDECIDED = "undecided"  # it depends on an unknown
    CONTINGENT = "contingent"  # it runs only if something above fails
    FAILURE = "failure"


@dataclass(frozen=True, slots=True, kw_only=True)
class Call:
    """One call of a module: the arguments as they were sent, and what the host reported."""

    module: str
    args: Mapping[str, Any]
    changed: bool = False
    resources: tuple[Resource, ...] = ()
    failed: bool = False
    secret: tuple[str, ...] = ()  # the arguments that the ledger seals


@dataclass(frozen=True, slots=True, kw_only=True)
class Step:
    """One task, or one item of its loop, on one host. It does not name the host: equal hosts share their steps.

    Attributes:
        address: The task's address; `key` is what the loop's item adds to it, and `item` its position.
        name: The task's name as written. `place` is its file, line and column; `action` its module's full name.
        scope: The machine on which it runs: a delegate or `CONTROLLER`; empty for the host itself.
        arguments: The rendered arguments, with `values.Pending` for unknowns; None if they are not known.
        calls: The calls of modules that it makes.
        verdict: What it does.
        settled: Whether nothing before it can alter what its probe saw.
        reason: Why it is undecided, unsettled or a failure.
        decided_by: The task whose result would decide it, if plans were allowed to run that task.
        answer: The result that apply uses in place of asking the host again.
        diffs: How contents change, in the form of a result's `diff`.
        harmless: It is known to change nothing, whether or not it runs.
        private: It is under `no_log`.
        once: It runs on one host for all of them.
        handler: It is a handler.
        open_ended: It may bring tasks or variables that the plan does not know.
        lifecycle: Its lifecycle rules as JSON data; the ledger keeps them with its claims.
        replacement: What it replaces.
        tainted: Its resources may be broken: it changed them and then failed.
        cut_off: One of its calls got no answer, so its progress is unknown.
        detached: It leaves a job in the background.
        route: The user that it runs as, for the ledger; `secret` says that this, its address or its name holds a
            secret.
        result: Its result, if it changes nothing and the result is used; for `apply --no-refresh`.
    """

    address: str
    key: str = ""
    item: int = 0
    name: str = ""
    place: str = ""
    action: str = ""
    scope: str = ""
    arguments: Mapping[str, Any] | None = None
    calls: tuple[Call, ...] = ()
    verdict: Verdict = Verdict.NONE
    settled: bool = True
    reason: str = ""
    decided_by: str = ""
    answer: Mapping[str, Any] | None = None
    diffs: tuple[Mapping[str, Any], ...] = ()
    harmless: bool = False
    private: bool = False
    once: bool = False
    handler: bool = False
    open_ended: bool = False
    lifecycle: Mapping[str, Any] = field(default_factory=dict[str, Any])
    replacement: Replacement | None = None
    tainted: bool = False
    cut_off: bool = False
    detached: bool = False
    route: Mapping[str, Any] = field(default_factory=dict[str, Any])
    secret: bool = False
    result: Mapping[str, Any] | None = None

    @property
    def resources(self) -> Iterator[Resource]:
        """The resources of all its calls, in order."""
        return (resource for call in self.calls for resource in call.resources)

    @property
    def managed(self) -> list[Resource]:
        """The resources that it requests, excluding reads and implied resources."""
        return [each for each in self.resources if each.change is not Change.READ and not each.implied]

    def change_of(self, resource: Resource) -> Change:
        """Return what happens to one of its resources, a replacement included."""
        replacement = self.replacement
        if replacement is None or resource.id not in replacement.resources:
            return resource.change
        return replacement.change if replacement.sure or replacement.removes_first else resource.change

    @property
    def is_work(self) -> bool:
        """Whether apply changes something for it, or may."""
        return not self.harmless and self.verdict in (Verdict.CHANGE, Verdict.ACTION, Verdict.UNDECIDED)


class HostStatus(StrEnum):
    """How planning ended for a host. Apply changes only hosts that are `PLANNED`."""

    PLANNED = "planned"
    FAILED = "failed"
    UNREACHABLE = "unreachable"


@dataclass(frozen=True, slots=True, kw_only=True)
class HostPlan:
    """The steps of one host in order, and the addresses of the plays that it went through."""

    steps: tuple[Step, ...] = ()
    plays: tuple[str, ...] = ()
    status: HostStatus = HostStatus.PLANNED


@dataclass(frozen=True, slots=True)
class Versions:
    """The ledger versions in one scope: one per entry that the plan changes, and a digest over all that it names."""

    changing: Mapping[ResourceId, int]
    digest: str


@dataclass(frozen=True, slots=True, kw_only=True)
class Basis:
    """The ledger that a plan was made with, its `versions` by scope, and the `machines` that the plan met.

    `void` are the scopes whose entries may be about another machine: nothing in them is an orphan.
    `project` is the project that the apply records as a user of `stack`, if any; see `pyplay.ledger.projects`.
    """

    lineage: str
    workspace: str
    stack: str
    versions: Mapping[str, Versions]
    machines: Mapping[str, Mapping[str, Any]]
    void: tuple[str, ...] = ()
    project: str = ""


@dataclass(frozen=True, slots=True, kw_only=True)
class Plan:
    """Everything that a run would do. `undecided_plays` says, by address, why the hosts of a play are not known."""

    hosts: Mapping[str, HostPlan]
    ledger: Basis | None = None
    orphans: Orphans = field(default_factory=Orphans)
    owed: Mapping[str, Mapping[str, str]] = field(default_factory=dict[str, Any])  # handlers, by host
    undecided_plays: Mapping[str, str] = field(default_factory=dict[str, str])

    @property
    def is_complete(self) -> bool:
        """Whether every host was planned to its end."""
        return not self.orphans.has_failures and all(host.status is HostStatus.PLANNED for host in self.hosts.values())

    @property
    def replacements(self) -> Iterator[tuple[str, Step, Replacement]]:
        """The replacements of the hosts that apply works on, each with its host and step."""
        for name, host in self.hosts.items():
            if host.status is HostStatus.PLANNED:
                yield from ((name, step, step.replacement) for step in host.steps if step.replacement)

    @property
    def has_work(self) -> bool:
        """Whether apply would change something, or may."""
        planned = (host for host in self.hosts.values() if host.status is HostStatus.PLANNED)
        return (
            bool(self.undecided_plays)
            or self.orphans.has_work
            or any(step.is_work for host in planned for step in host.steps)
            or any(each.sure and each.removals for _, _, each in self.replacements)
        )
