"""Work out what a sync would apply and destroy, and why each application would have to wait."""

from __future__ import annotations

import operator
import time
from collections.abc import Callable, Collection, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from typing import Any, NotRequired, TypedDict, cast

from pyplay.ledger.model import Key
from pyplay.playset.rollout.gates import compute_status
from pyplay.playset.rollout.orders import Order
from pyplay.playset.rollout.state import Member, Phase
from pyplay.playset.sync.claims import planned_keys
lazy from pyplay.playset.definition.model import Playset
lazy from pyplay.playset.project import Project
lazy from pyplay.playset.reconcile import Reconciled
lazy from pyplay.state.plan.model.schema import PlanDocument


class Sync(TypedDict):
    """An application that a sync would apply. `waits` says why it would have to wait.

    A probe adds either `plan` or `error`.
    """

    name: str
    waits: str | None
    plan: NotRequired[PlanDocument]
    error: NotRequired[str]


class Destroy(TypedDict):
    """An application that a sync would destroy. `waits` says why it would have to wait.

    `taken_over` maps a host to the application that takes it over first, and `on_delete` says whether those tasks run.
    A probe adds either the lines of `removals`, or `error`.
    """

    name: str
    waits: str | None
    hosts: list[str]
    taken_over: dict[str, str]
    on_delete: bool
    removals: NotRequired[list[str]]
    error: NotRequired[str]


def pending_work(project: Project, result: Reconciled, *, probe: bool) -> tuple[list[Sync], list[Destroy]]:
    """Return the applications that a sync would apply, and those that it would destroy."""
    playset, names, now = result.playset, project.request.app, time.time()
    rollout = Order(playset, now, names).sync(result.enter(project.stores[playset.name].read(), now))
    gates = compute_status(rollout, playset, now, names or None)
    members = [member for step, group in gates.steps.items() for member in group if _would_sync(member, step, names)]
    leaving = [member for member in rollout.members.values() if _would_destroy(member, names)]
    waits = {
        member.name: f"{member.health}: {member.reason}"
        for member in (*members, *leaving)
        if member.phase is Phase.PROGRESSING
    } | gates.waits
    syncs = [Sync(name=member.name, waits=waits.get(member.name)) for member in members]
    destroys = [_destroy_of(member, playset, gates.successors, waits.get(member.name)) for member in leaving]
    if probe:
        calls = [partial(project.jobs.preview, playset, rollout, member) for member in members]
        for sync, preview in zip(syncs, _preview_all(project, playset, calls), strict=True):
            sync.update(cast("Sync", preview))
        calls = [
            partial(project.jobs.preview_destroy, playset, member.live or member.target, _heirs(destroy, syncs))
            for member, destroy in zip(leaving, destroys, strict=True)
        ]
        for destroy, preview in zip(destroys, _preview_all(project, playset, calls), strict=True):
            destroy.update(cast("Destroy", preview))
    return syncs, destroys


def _would_sync(member: Member, step: int | None, names: Collection[str]) -> bool:
    """Whether a sync would apply `member`, whose `step` is None if it matches none. `names` are those of `--app`."""
    if member.removal:
        return False
    if names:
        return member.name in names
    return step is not None and member.phase is not Phase.HEALTHY


def _would_destroy(member: Member, names: Collection[str]) -> bool:
    is_selected = not names or member.name in names
    return is_selected and member.removal == "destroy"


def _destroy_of(member: Member, playset: Playset, successors: Mapping[str, str], waits: str | None) -> Destroy:
    hosts = list(member.live.hosts) if member.live else []
    taken_over = {host: successors[host] for host in hosts if host in successors}
    on_delete = bool(playset.on_delete) and len(hosts) > len(taken_over)
    return Destroy(name=member.name, waits=waits, hosts=hosts, taken_over=taken_over, on_delete=on_delete)


def _heirs(destroy: Destroy, syncs: Sequence[Sync]) -> dict[Key, str]:
    """Return the resources of the applications for which `destroy` waits, each with its application."""
    heirs: dict[Key, str] = {}
    for sync in syncs:
        if "plan" in sync and sync["name"] in destroy["taken_over"].values():
            heirs |= dict.fromkeys(planned_keys(sync["plan"]), sync["name"])
    return heirs


def _preview_all(
    project: Project, playset: Playset, calls: Sequence[Callable[[], dict[str, Any]]]
) -> list[dict[str, Any]]:
    """Make the `calls` in parallel, and return their results in order."""
    with ThreadPoolExecutor(playset.max_parallel) as threads:
        try:
            return list(threads.map(operator.call, calls))
        except KeyboardInterrupt:
            project.jobs.cancel()
            raise
