"""Find the options of a release that are still in effect after its rollback.

Many modules only ever add: a task without `role_attr_flags: SUPERUSER` does not revoke that flag. Their resources
cannot be read either. So the revision's call is tried in check mode, once with each option that the release has
changed. If that would change nothing, the host still has the release's value.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Hashable, Iterable, Iterator, Sequence
from typing import NamedTuple

from pyplay.base.source.shapes import JsonObject, ModuleOptions
from pyplay.ledger.kinds.machine import MACHINE
from pyplay.ledger.machines import may_use
from pyplay.ledger.model import Claim, Key, LedgerEntry
from pyplay.state.calls.direct_calls import DirectCallFailure, call_hosts
from pyplay.state.calls.direct_mode import DirectAccess
from pyplay.state.calls.examine import Terms, examine
from pyplay.state.removal.common.retention import stable_task_of
lazy from pyplay.state.recording.api import Goal
lazy from pyplay.state.removal.execute.remover import Remover


class _Trial(NamedTuple):
    """The `arguments` of the revision's `claim`, in which `option` has the release's value."""

    key: Key
    claim: Claim
    option: str
    arguments: ModuleOptions


class _TrialCall(NamedTuple):
    """Makes the `trials` of one machine, of which the ledger has the record `machine`. This runs in a worker."""

    machine: JsonObject
    trials: Sequence[_Trial]

    async def __call__(self, connect: DirectAccess) -> list[tuple[Key, str]]:
        lasting: list[tuple[Key, str]] = []
        for key, claim, option, recorded in self.trials:
            if may_use(self.machine, await connect.identify(claim.route), key, claim):
                remote, arguments = connect.again(claim.route, recorded, check_mode=True)
                finding = await examine(remote, claim.module, arguments, Terms(), check_mode=True)
                if not any(map(finding.result.get, ("changed", "failed", "skipped"))):
                    lasting.append((key, option))
        return lasting


def lasting_options(remover: Remover, goals: Iterable[Goal]) -> dict[Key, str]:
    """Return those resources of `goals` that keep an option of the release, each with the reason for the user."""
    goals = [goal for goal in goals if not goal.is_visible and remover.rules.declaration(goal.claim)]
    entries = remover.ledger.find([goal.key for goal in goals])
    trials: defaultdict[str, list[_Trial]] = defaultdict(list)
    for goal in goals:
        for trial in _trials(remover, goal, entries.get(goal.key)):
            trials[trial.claim.machine or trial.claim.host].append(trial)
    if not trials:
        return {}
    ledger, reasons = remover.ledger, dict["Key", str]()
    calls = {machine: _TrialCall(MACHINE.read(ledger, machine), own) for machine, own in trials.items()}
    for machine, answer in call_hosts(remover.project, ledger, calls).items():
        if isinstance(answer, DirectCallFailure):
            reasons |= {trial.key: "it could not be checked" for trial in trials[machine]}
        else:
            reasons |= {key: f"the release's `{option}` is still in effect" for key, option in answer}
    return reasons


def _trials(remover: Remover, goal: Goal, entry: LedgerEntry | None) -> Iterator[_Trial]:
    """Yield a trial for each option of the release whose value no task of the revision has."""
    declaration = remover.rules.declaration(goal.claim)
    claims = [claim for claim in (entry.claims if entry else ()) if claim.module == goal.claim.module]
    if declaration is None or declaration.by_id or not (claims and claims[-1].present):
        return
    # Several tasks may manage the resource. What any of them declares belongs to the revision.
    calls_by_task: dict[Hashable, tuple[Claim, ModuleOptions]] = {
        stable_task_of(claim): (claim, remover.ledger.arguments(claim.arguments) or {}) for claim in claims
    }
    declared_arguments = [arguments for _, arguments in calls_by_task.values()]
    last_call = calls_by_task[stable_task_of(claims[-1])]
    for task, released_arguments in _calls_of_release(remover, goal):
        # If only the release has the task, its options are tried with the revision's last call.
        claim, arguments = calls_by_task.get(task, last_call)
        for option, value in declaration.settings_in(released_arguments).items():
            is_declared = any(each.get(option) == value for each in declared_arguments)
            if arguments and not is_declared:
                yield _Trial(goal.key, claim, option, {**arguments, option: value})


def _calls_of_release(remover: Remover, goal: Goal) -> Iterator[tuple[Hashable, ModuleOptions]]:
    """Yield the task and the arguments of each distinct call with which the release has changed the resource."""
    claims = {record.entry.claims[0].arguments: record.entry.claims[0] for record in goal.records}
    for digest, claim in claims.items():
        yield stable_task_of(claim), remover.ledger.arguments(digest) or {}
