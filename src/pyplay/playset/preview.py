"""Work out what a sync would apply and destroy, and why each application would have to wait."""

from __future__ import annotations

import operator
import time
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from typing import TYPE_CHECKING, Any

from pyplay.playset.rollout.gates import compute_status
from pyplay.playset.rollout.orders import Order
from pyplay.playset.rollout.state import Phase
from pyplay.playset.sync.claims import planned_keys

if TYPE_CHECKING:
    from collections.abc import Callable, Sequence

    from pyplay.ledger.model import Key
    from pyplay.playset.definition.model import Playset
    from pyplay.playset.project import Project
    from pyplay.playset.reconcile import Reconciled

Record = dict[str, Any]


def pending_work(project: Project, result: Reconciled, *, probe: bool) -> tuple[list[Record], list[Record]]:
    """Return a record for each application that a sync would apply, and for each that it would destroy.

    A record says why the application would have to wait.
    """
    playset, names, now = result.playset, project.request.app, time.time()
    rollout = Order(playset, now, names).sync(result.enter(project.stores[playset.name].read(), now))
    gates = compute_status(rollout, playset, now, names or None)
    members = [
        member
        for index, step in gates.steps.items()
        for member in step
        if not member.removal
        and (member.name in names if names else index is not None and member.phase is not Phase.HEALTHY)
    ]
    leaving = [m for m in rollout.members.values() if m.removal == "destroy" and (not names or m.name in names)]
    waits = {
        member.name: f"{member.health}: {member.reason}"
        for member in (*members, *leaving)
        if member.phase is Phase.PROGRESSING
    } | gates.waits
    syncs: list[Record] = [{"name": member.name, "waits": waits.get(member.name)} for member in members]
    destroys: list[Record] = []
    for member in leaving:
        hosts = list(member.live.hosts) if member.live else []
        taken_over = {host: gates.successors[host] for host in hosts if host in gates.successors}
        destroys.append(
            {
                "name": member.name,
                "waits": waits.get(member.name),
                "hosts": hosts,
                "taken_over": taken_over,
                "on_delete": bool(playset.on_delete) and len(hosts) > len(taken_over),
            }
        )
    if probe:
        calls = [partial(project.jobs.preview, playset, rollout, member) for member in members]
        _preview_all(project, playset, syncs, calls)
        calls = [
            partial(project.jobs.preview_destroy, playset, member.live or member.target, _heirs(destroy, syncs))
            for member, destroy in zip(leaving, destroys, strict=True)
        ]
        _preview_all(project, playset, destroys, calls)
    return syncs, destroys


def _heirs(destroy: Record, syncs: Sequence[Record]) -> dict[Key, str]:
    """Return the resources of the applications for which `destroy` waits, each with its application."""
    successors = (sync for sync in syncs if "plan" in sync and sync["name"] in destroy["taken_over"].values())
    return {key: sync["name"] for sync in successors for key in planned_keys(sync["plan"])}


def _preview_all(
    project: Project, playset: Playset, records: Sequence[Record], calls: Sequence[Callable[[], Record]]
) -> None:
    """Add the result of each of `calls` to its record."""
    with ThreadPoolExecutor(playset.max_parallel) as threads:
        try:
            previews: list[Record] = list(threads.map(operator.call, calls))
            for record, preview in zip(records, previews, strict=True):
                record.update(preview)
        except KeyboardInterrupt:
            project.jobs.cancel()
            raise
