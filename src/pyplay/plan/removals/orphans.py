"""Find the recorded claims that a plan no longer makes. If the plan cannot tell, the claim is kept."""

from __future__ import annotations

import re
from collections import defaultdict
from functools import cached_property
from typing import TYPE_CHECKING

from pyplay.plan.approvals import lasting
from pyplay.plan.model import HostPlan, Plan, Step, Verdict
from pyplay.plan.removals.fates import Wanted
from pyplay.plan.removals.order import users_of
from pyplay.plan.removals.protection import RULE
from pyplay.playbook.action_table import TABLE, traits_of
from pyplay.playbook.addresses import SEPARATOR
from pyplay.resources.model import Change, ResourceId
from pyplay.source.booleans import read_boolean
from pyplay.source.prefixes import short_name
from pyplay.startup.dataclass import dataclass

if TYPE_CHECKING:
    from collections.abc import Callable, Collection, Iterable, Iterator

    from pyplay.ledger.model import Claim, Entry

UNREAD_INCLUDE = "(include)"
"""The action of an idle include whose tasks cannot be read without running it."""
_WRITERS = frozenset({"get_url", *(row.name for row in TABLE if row.whole_file)})
_READERS = ("path", "part", "archive", "tree", "patch", "checkout")  # other kinds also read optional settings
_NUMBER = re.compile(r"#\d+")  # among tasks of one name; it changes when an earlier one is deleted


@dataclass(frozen=True, slots=True, kw_only=True)
class PlanCoverage:
    """What a complete `plan` of `stack` has seen.

    Attributes:
        covers: Whether the host of a claim would be in the plan if a play targeted it.
        idle: Returns steps for the tasks that the plan skipped on a host, and whose claims are kept.
        addresses: The addresses of all loaded tasks.
        dormant: The addresses of tasks that are in the playbook and that a plan skips: handlers, `never`.
        handler_actions: The modules of the playbook's handlers.
        replacing: The addresses of tasks that replace their resources. The tasks that read those run before they go.
    """

    plan: Plan
    stack: str
    covers: Callable[[Claim], bool]
    idle: Callable[[str], Iterable[Step]]
    addresses: Collection[str] = ()
    dormant: Collection[str] = ()
    handler_actions: Collection[str] = ()
    replacing: Collection[str] = ()


class ScopeView:
    """The resources that the steps of `hosts` manage in `scope`, a machine or endpoint.

    `undecided` collects the tasks that prevented a decision about some claim.
    """

    def __init__(self, coverage: PlanCoverage, scope: str, hosts: Iterable[str], entries: Collection[Entry]) -> None:
        self._coverage, self._entries = coverage, entries
        self.undecided: set[str] = set()
        self._open: dict[str, list[Step]] = {}
        steps = [(host, step) for host in hosts for step in coverage.plan.hosts[host].steps]
        self._here = [step for host, step in steps if (step.scope or host) == scope]
        self._managed = [
            (host, step, resource)
            for host, step in steps
            for call in step.calls
            for resource in call.resources
            if (resource.endpoint or step.scope or host) == scope and resource.change is not Change.READ
        ]
        self._made = {(resource.id, host, step.address, step.key) for host, step, resource in self._managed}
        self._ruled = {resource.id for _, step, resource in self._managed if RULE in step.lifecycle}

    def has_ended_claims(self) -> bool:
        """Whether any claim in the scope `ends`."""
        return any(self.ends(entry, claim) for entry in self._entries for claim in entry.claims)

    @cached_property
    def wanted(self) -> Wanted:
        """What the steps manage and rely on."""
        wanted, replacing = Wanted(), self._coverage.replacing
        for step in self._here:
            wanted.used.update(dict.fromkeys(_used_by(step), step.name))
        for _, step, resource in self._managed:
            wanted.resources[resource.id] = resource
            if traits_of(step.action).whole_file and read_boolean((step.arguments or {}).get("force")) is not False:
                wanted.whole.add(resource.id.identity)
        for entry in self._entries if replacing else ():
            if any(lasting(claim.address) in replacing for claim in entry.claims):
                wanted.used.pop(entry.key.id, None)
        return wanted

    def ends(self, entry: Entry, claim: Claim) -> bool:
        """Whether no task makes `claim` any more. An implied claim may still be kept by the resources that imply it."""
        coverage, name = self._coverage, entry.key.id
        if claim.stack != coverage.stack or (name, claim.host, claim.address, claim.item) in self._made:
            return False
        if claim.unreadable or not entry.is_named or entry.pending or not coverage.covers(claim):
            return False
        if claim.lifecycle.get(RULE) and name not in self._ruled and self._is_held(entry, claim):
            return False  # the rule outlives its task
        if claim.along:
            return True
        address = lasting(claim.address)
        if claim.implied:  # no later run reports it
            return all(lasting(step.address) != address for step in self._steps(claim.host))
        if (claim.handler and claim.action in coverage.handler_actions) or any(
            _is_in(address, each) for each in coverage.dormant
        ):
            return False
        doubts = [step for step in self._open_steps(claim.host) if self._may_make(step, entry, claim)]
        self.undecided.update(step.name for step in doubts if not _is_in(address, lasting(step.address)))
        return not doubts

    def _is_held(self, entry: Entry, claim: Claim) -> bool:
        others = (each for each in entry.claims if (each.stack, each.host) != (claim.stack, claim.host))
        return entry.key.id in self.wanted.resources or any(
            each.present and not each.lifecycle.get(RULE) for each in others
        )

    def _steps(self, host: str) -> tuple[Step, ...]:
        return self._coverage.plan.hosts.get(host, HostPlan()).steps

    def _open_steps(self, host: str) -> list[Step]:
        if host not in self._open:
            self._open[host] = [*filter(_is_open, self._steps(host)), *self._coverage.idle(host)]
        return self._open[host]

    @cached_property
    def _recorded(self) -> defaultdict[str, set[str]]:
        """By host, the addresses that have claims."""
        addresses: defaultdict[str, set[str]] = defaultdict(set)
        for claim in (claim for entry in self._entries for claim in entry.claims):
            addresses[claim.host].add(lasting(claim.address))
        return addresses

    def _has_lost_its_include(self, claim: Claim) -> bool:
        """Whether the task of `claim` was in an include that the playbook no longer has under that address."""
        steps = lasting(claim.address).split(SEPARATOR)
        includes = [end for end, step in enumerate(steps[:-1], 1) if "@" in step or step.startswith("id:")]
        return bool(includes) and all(
            SEPARATOR.join(steps[:end]) not in self._coverage.addresses for end in (includes[-1], len(steps))
        )

    def _may_make(self, step: Step, entry: Entry, claim: Claim) -> bool:
        """Whether a step with unknown resources may be the task of `claim`, also under a new name."""
        if step.open_ended or _is_in(lasting(claim.address), lasting(step.address)):
            return True
        if step.action == UNREAD_INCLUDE:
            return self._has_lost_its_include(claim)
        arguments = step.arguments or {}
        subject = arguments.get("dest") or arguments.get("path") or arguments.get("name")
        alike = step.action == claim.action or {short_name(step.action), short_name(claim.action)} <= _WRITERS
        if alike and subject and isinstance(subject, str) and entry.key.identity.endswith("/" + subject.lstrip("/")):
            return True
        renumbered = _NUMBER.sub("", lasting(step.address)) == _NUMBER.sub("", lasting(claim.address))
        if not alike or (not renumbered and lasting(step.address) in self._recorded[claim.host]):
            return False
        return not isinstance(subject, str) or subject.rpartition("/")[2].partition("=")[0] in entry.key.identity


def _used_by(step: Step) -> Iterator[ResourceId]:
    """Yield what `step` relies on: the user that it runs as, its sources and links, its `chdir` and `creates`."""
    yield from users_of(step.route)
    creates = (step.arguments or {}).get("creates")
    if isinstance(directory := (step.arguments or {}).get("chdir"), str):
        yield ResourceId("path", directory.rstrip("/"))
    for resource in step.resources:
        if resource.id.kind in _READERS and (creates if resource.change is Change.READ else resource.after is not None):
            yield from (ResourceId("path", path.rstrip("/")) for path in resource.reads)


def _is_open(step: Step) -> bool:
    """Whether the plan may not know all resources of a step."""
    unknown = step.open_ended or step.verdict in (Verdict.UNDECIDED, Verdict.CONTINGENT, Verdict.FAILURE)
    return unknown or not any(step.resources)


def _is_in(address: str, outer: str) -> bool:
    """Whether `address` is `outer` or was included by it, even if its play or role has been renamed."""
    last = outer.rpartition(SEPARATOR)[2]
    moved = "@" in last and last in address.split(SEPARATOR)[:-1]  # an include's step has a digest of its arguments
    return moved or address == outer or address.startswith(outer + SEPARATOR)
