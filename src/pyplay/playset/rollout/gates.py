"""Decide which applications may be synced (planned and applied) or removed now, and why the others must wait.

A *member* is an application in the rollout. A *gate* is a reason why a step may not start yet. There are three:

- An earlier step is not healthy.
- An earlier step is still *soaking*, which means that it has to stay healthy for a set time.
- The step needs `pyplay playset promote`, and no operator has run it yet.

A removal waits at the gates of its step as a sync does.

The status is never stored. It is recomputed from the members after every event, so it cannot be out of date.
"""

from __future__ import annotations

from collections.abc import Collection, Sequence
from dataclasses import field

from pyplay.base.dataclass import dataclass
from pyplay.playset.rollout.state import Job, Member, Override, Phase, Rollout
from pyplay.report.shown import join_names
lazy from pyplay.playset.definition.model import Playset

_QUEUED = (Phase.WAITING, Phase.PENDING)
UNMATCHED = "no step matches its labels"
NOT_SELECTED = "not selected by --app"
OUTSIDE_WINDOWS = "outside its sync windows"


@dataclass(slots=True)
class RolloutStatus:
    """The status of a rollout at one moment. Steps are identified by index, and members by name.

    Attributes:
        steps: The members of each step. Members that match no step are listed under None.
        admitted: The members whose sync or removal may start.
        waits: For each member that is queued but not admitted, the reason.
        checks: The time of the next health check, for each member that a later step is waiting for.
        soaking: For each step that is soaking, when the soak ends.
        current: The first step that is not complete.
        promotable: The step that `pyplay playset promote` would start, if any.
        successors: For each host of a member that is to be destroyed, the member that takes it over first, if any.
    """

    steps: dict[int | None, list[Member]]
    admitted: list[Member] = field(default_factory=list[Member])
    waits: dict[str, str] = field(default_factory=dict[str, str])
    checks: dict[str, float] = field(default_factory=dict[str, float])
    soaking: dict[int, float] = field(default_factory=dict[int, float])
    current: int | None = None
    promotable: int | None = None
    successors: dict[str, str] = field(default_factory=dict[str, str])


def compute_status(
    rollout: Rollout, playset: Playset, now: float, only: Collection[str] | None = None
) -> RolloutStatus:
    """Return the rollout's status at the time `now`. If `only` is given, only those applications are admitted."""
    return _StatusBuilder(rollout, playset, now, only).run()


def format_names(members: Sequence[Member]) -> str:
    """Return the first few names, and how many more there are."""
    return join_names([member.name for member in members], 3)


class _StatusBuilder:
    def __init__(self, rollout: Rollout, playset: Playset, now: float, only: Collection[str] | None) -> None:
        self.rollout, self.playset, self.only = rollout, playset, only
        self.windows = [(window, window.covers(now)) for window in playset.windows]
        self.result = RolloutStatus({index: [] for index in (*range(len(playset.steps)), None)})
        self.leaving: list[list[Member]] = [[] for _ in self.result.steps]  # the members to destroy, by step
        for _, member in sorted(rollout.members.items()):
            step = self._step_of(member)
            self.result.steps[step].append(member)
            if member.removal == "destroy":
                self.leaving[-1 if step is None else step].append(member)
        self.leaving_hosts: dict[str, tuple[int, str]] = {  # the earliest step that has a removal on each host
            host: (index, member.name)
            for index, members in reversed(list(enumerate(self.leaving)))
            for member in members
            if member.live and member.override is not Override.SKIPPED
            for host in member.live.hosts
        }

    def _step_of(self, member: Member) -> int | None:
        """Return the member's step. For a removal, it is never earlier than the step that was last recorded."""
        step = self.playset.step_of(member.desired.labels)
        if member.removal and step is not None and member.step is not None and member.step > step:
            return member.step if member.step < len(self.playset.steps) else None
        return step

    def run(self) -> RolloutStatus:
        steps = [self._members_not_leaving(index) for index in range(len(self.playset.steps))]
        needed = [any(member.phase in _QUEUED and not member.override for member in members) for members in steps]
        removes = [any(m.phase in _QUEUED and _obeys_gates(m) for m in members) for members in self.leaving]
        gates, gate = [""], ""  # for each step, why the earlier steps hold it back
        for index, members in enumerate(steps):
            unpromoted = (
                needed[index] and self.playset.steps[index].needs_promotion and index not in self.rollout.promoted
            )
            self._admit(index, members, gate or _promotion_wait(index) * unpromoted)
            is_gate = any(needed[index + 1 :]) or any(removes[index + 1 :])
            if not gate and (gate := self._reason_incomplete(index, members, is_gate=is_gate)):
                self.result.current, self.result.promotable = index, index if unpromoted else None
            gates.append(gate)
        current = self.result.current
        if (
            self.playset.reverse_deletion
            and current is not None
            and any(map(self._wait_for_predecessor, steps[current]))
        ):
            gates = [""] * len(gates)  # that step waits for a removal, which waits for those in all later steps
        syncs, self.result.admitted = self.result.admitted, []
        self.result.successors = self._successors() if self.leaving_hosts else {}
        self._admit_removals(gates)
        self.result.admitted += syncs
        for member in self._members_not_leaving(None):
            if member.phase in _QUEUED:
                is_wanted = member.name in (self.only or ()) or member.is_rolled_back or member.requested
                self._decide(member, self._individual_wait(member) if is_wanted else UNMATCHED)
        return self.result

    def _members_not_leaving(self, index: int | None) -> list[Member]:
        return [member for member in self.result.steps[index] if not member.removal]

    def _decide(self, member: Member, wait: str) -> None:
        if wait:
            self.result.waits[member.name] = wait
        else:
            self.result.admitted.append(member)

    def _admit_removals(self, gates: Sequence[str]) -> None:
        """Admit the members whose resources are to be destroyed. Members without a step come after the last step.

        If the playset has `deletion_order: reverse`, the removals in a step wait for the removals in all later steps.
        """
        order = ""
        for index, leaving in reversed(list(enumerate(self.leaving))):
            busy = [member for member in leaving if member.job is Job.DESTROY]
            for member in (member for member in leaving if member.phase in _QUEUED):
                wait = self._individual_wait(member) or order
                if not wait and _obeys_gates(member):
                    wait = gates[index] or self._removal_gate(index, member, busy) or self._wait_for_successor(member)
                if not wait:
                    busy.append(member)
                self._decide(member, wait)
            remaining = [member for member in leaving if member.override is not Override.SKIPPED]
            if remaining and self.playset.reverse_deletion and not order:
                order = f"waiting for the removal of {format_names(remaining)}"

    def _removal_gate(self, index: int, member: Member, busy: Sequence[Member]) -> str:
        """Return why the step `index` holds back the removal of `member`, or "". `busy` are its running removals."""
        step = self.playset.steps[index] if index < len(self.playset.steps) else None
        if (step is None or step.needs_promotion or member.gated) and index not in self.rollout.promoted:
            promotable = self.result.promotable
            self.result.promotable = index if promotable is None else min(index, promotable)
            return _promotion_wait(index) if step else "it is in no step, and is waiting for `pyplay playset promote`"
        if step is None:
            return ""
        if self.playset.rolling and (blocking := list(filter(_blocks_step, self._members_not_leaving(index)))):
            return f"held by {_describe(blocking)}"
        limit = max(1, step.max_update.of(len(self.result.steps[index])))
        return f"max_update is {limit}: waiting for {format_names(busy)}" if len(busy) >= limit else ""

    def _admit(self, index: int, members: Sequence[Member], gate: str) -> None:
        """Admit as many members of a step as `max_update` allows.

        If `gate` is not empty, the members wait for that reason. Members that are being rolled back ignore the gate.
        """
        limit = max(1, self.playset.steps[index].max_update.of(len(members)))
        busy = [member for member in self.result.steps[index] if _counts_as_updating(member)]
        blocking = [member for member in members if self.playset.rolling and _blocks_step(member)]
        # Broken applications go first, so that a second bad revision does not reach any that are still healthy.
        queue = sorted(
            (member for member in members if member.phase in _QUEUED),
            key=lambda member: (not member.is_broken, member.phase is not Phase.PENDING),
        )
        for member in queue:
            wait = self._individual_wait(member)
            if not wait and not member.is_rolled_back:
                wait = gate or (f"held by {_describe(blocking)}" if blocking and not member.is_broken else "")
            if not wait and len(busy) >= limit:
                wait = f"max_update is {limit}: waiting for {format_names(busy)}"
            if not wait:
                busy.append(member)
            self._decide(member, wait)

    def _individual_wait(self, member: Member) -> str:
        """Return why `member` must wait regardless of its step, or ""."""
        if self.only is not None and member.name not in self.only:
            return NOT_SELECTED
        if not member.is_rolled_back:
            if member.override:
                return f"{member.override}, until a new revision or `pyplay playset retry`"
            if self.rollout.paused:
                return "paused, until `pyplay playset resume`"
            if self.rollout.error:
                return "the last reconcile failed"
        if not member.removal and not member.target.hosts:
            return "no host matches it; add one, or use `pyplay playset skip`"
        if wait := self._wait_for_predecessor(member):
            return wait
        windows = [(window, covers) for window, covers in self.windows if window.match.matches(member.desired.labels)]
        allowed = [covers for window, covers in windows if window.allows]
        denied = any(covers for window, covers in windows if not window.allows)
        return OUTSIDE_WINDOWS if denied or (allowed and not any(allowed)) else ""

    def _wait_for_predecessor(self, member: Member) -> str:
        """Return which removal a new application waits for, because it may take over those resources, or "".

        It does not wait for a removal in a later step, which in turn waits for the application to be healthy.
        """
        if member.live or member.removal:
            return ""
        step = self._step_of(member)
        for host in sorted(self.leaving_hosts.keys() & member.target.hosts):
            index, name = self.leaving_hosts[host]
            if step is None or index <= step:
                return f"waiting for the removal of {name} from {host}"
        return ""

    def _wait_for_successor(self, member: Member) -> str:
        """Return which application has yet to take over a host of `member`, whose removal would empty it, or ""."""
        successors = self.result.successors
        hosts = sorted(successors.keys() & member.live.hosts) if member.live else []
        return f"waiting for {successors[hosts[0]]} to take over {hosts[0]}" if hosts else ""

    def _successors(self) -> dict[str, str]:
        """For each host that has joined an existing application, that application, until it is synced there.

        This is empty while a new application waits for a removal, which must then not wait for a later step.
        """
        staying = [m for index in range(len(self.playset.steps)) for m in self._members_not_leaving(index)]
        if any(map(self._wait_for_predecessor, staying)):
            return {}
        return {
            host: member.name
            for member in staying
            if member.live and member.override is not Override.SKIPPED
            for host in member.target.hosts
            if host in self.leaving_hosts and (host not in member.live.hosts or member.synced_at is None)
        }

    def _reason_incomplete(self, index: int, members: Sequence[Member], *, is_gate: bool) -> str:
        """Return why later steps must wait for this step, or "". Also schedule the health checks that are needed.

        `is_gate` is true if a later step has members that are waiting to be synced or removed.
        """
        members = [member for member in members if member.override is not Override.SKIPPED]
        if unfinished := [member for member in members if member.phase is not Phase.HEALTHY or member.is_rolled_back]:
            return f"waiting for step {index + 1}: {_describe([*filter(_blocks_step, unfinished)] or unfinished)}"
        soak = 0 if index in self.rollout.soaked else self.playset.steps[index].soak
        if soak and members:
            end = max(member.since for member in members) + soak
            if soaking := [member for member in members if member.checked_at < end]:
                self.result.checks |= {m.name: min(end, m.not_before) if self.playset.health else end for m in soaking}
                self.result.soaking[index] = end
                return f"waiting for step {index + 1} to soak"
        stale = [member for member in members if member.checked_at < self.rollout.fresh_after]
        if stale and is_gate and self.playset.health:
            self.result.checks |= {member.name: 0.0 for member in stale}
            return f"waiting for a new health check of step {index + 1}"
        return ""


def _promotion_wait(index: int) -> str:
    return f"step {index + 1} is waiting for `pyplay playset promote`"


def _obeys_gates(member: Member) -> bool:
    """Whether the removal of `member` waits at gates. Not if an operator asked for it, or it changes no host."""
    return member.live is not None and not member.confirmed


def _counts_as_updating(member: Member) -> bool:
    """Whether `member` counts against `max_update`.

    A stalled member (one that has failed for good) does not count. It blocks its whole step instead.
    """
    if member.job in (Job.SYNC, Job.RECOVER):
        return True
    is_excluded = member.stalled or member.removal or member.override is Override.SKIPPED
    return member.phase is Phase.PROGRESSING and not is_excluded


def _blocks_step(member: Member) -> bool:
    return member.is_rolled_back or (member.stalled and member.override is not Override.SKIPPED)


def _describe(members: Sequence[Member]) -> str:
    states = dict.fromkeys(
        member.shown_override or (member.health if member.stalled else member.phase) for member in members[:3]
    )
    return f"{format_names(members)} ({', '.join(states)})"
