"""Describe reconciles and rollouts as JSON documents. `text.py` formats these documents for the terminal.

A *reconcile* decides which applications a playset should have, and a *rollout* deploys them step by step. A *member* is
the state of one application in a rollout.
"""

from collections.abc import Collection
from typing import Any

from pyplay.playset.definition.model import Playset
from pyplay.playset.generators.generate import kind_of
from pyplay.playset.rollout.gates import RolloutStatus, compute_status
from pyplay.playset.rollout.state import Health, Member, Phase, Rollout
from pyplay.playset.rollout.verdict import verdict
from pyplay.playset.sync.events import timestamp
from pyplay.playset.values import for_display
lazy from pyplay.playset.application import Application
lazy from pyplay.playset.reconcile import Reconciled


def application_document(application: Application, playset: Playset) -> dict[str, Any]:
    """Return the document that describes one rendered application."""
    step = playset.step_of(application.labels)
    return {
        "name": application.name,
        "step": None if step is None else step + 1,
        "revision": application.revision,
        **({"commit": application.commit} if application.commit else {}),
        **{key: for_display(value) for key, value in application.spec.items() if value and key != "health"},
        **({} if application.spec.get("pass_parameters", True) else {"pass_parameters": False}),
        "host_names": list(application.hosts),
    }


def reconcile_document(reconciled: Reconciled) -> dict[str, Any]:
    """Return the results of the stages generate, render and compare."""
    playset = reconciled.playset
    unmatched = [name for name, app in reconciled.applications.items() if playset.step_of(app.labels) is None]
    return {
        "playset": playset.name,
        "generate": [
            {"kind": kind_of(generator), "sets": count}
            for generator, count in zip(playset.generators, reconciled.counts, strict=True)
        ],
        "render": {"applications": sum(reconciled.counts), "in_no_step": unmatched},
        "compare": [
            {"name": change.name, "action": change.action, "fields": change.fields, "held": change.held}
            | ({"old_name": change.old_name} if change.old_name else {})
            for change in reconciled.differences
        ],
    }


def status_document(rollout: Rollout, playset: Playset, now: float) -> dict[str, Any]:
    """Return the status of a rollout as a tree of playset, steps, applications and hosts."""
    rollout_status = compute_status(rollout, playset, now)
    status, reason = verdict(rollout, rollout_status)
    steps = [
        {
            "step": None if index is None else index + 1,
            "soak_until": timestamp(rollout_status.soaking[index]) if index in rollout_status.soaking else None,
            "applications": [_member(member, rollout_status, paused=rollout.paused) for member in members],
        }
        for index, members in rollout_status.steps.items()
        if members or index is not None
    ]
    return {
        "playset": playset.name,
        "status": status if rollout.generation or rollout.error or rollout.alarms else Health.MISSING,
        "reason": reason,
        "paused": rollout.paused,
        "conflicts": {name: why for name, why in rollout.alarms.items() if name not in rollout.members},
        "steps": steps,
    }


def changes_document(reconciled: Reconciled, rollout: Rollout) -> dict[str, Any]:
    """Return what a reconcile found in the playset file, the repositories and the inventory that `rollout` lacks."""
    leaving = {name for name, member in rollout.members.items() if member.removal}
    changes = [
        {"name": change.name, "action": change.action, "fields": change.fields, "old_name": change.old_name or None}
        | {"commit": (app.commit or None) if (app := reconciled.applications.get(change.name)) else None}
        for change in reconciled.differences
        if change.is_pending and not (change.spec is None and change.name in leaving)
    ]
    return {"sync": "OutOfSync" if changes else "Synced", "changes": changes, "sync_error": None}


def unknown_changes_document(reason: str) -> dict[str, Any]:
    """Return the counterpart of `changes_document` if there was no reconcile."""
    return {"sync": "Unknown", "changes": [], "sync_error": reason}


def history_document(rollout: Rollout, playset: Playset, names: Collection[str]) -> dict[str, Any]:
    """Return the history of the applications `names`, or of all if it is empty. The newest entry is last."""
    entries = [
        (e, name) for name, m in sorted(rollout.members.items()) if not names or name in names for e in m.history
    ]
    history = [
        {
            "time": timestamp(entry.time),
            "application": name,
            "revision": entry.revision,
            "commit": entry.commit or None,
            "health": entry.health,
            "reason": entry.reason,
            "rollback": entry.rollback,
            "syncs": entry.syncs,
        }
        for entry, name in sorted(entries, key=lambda pair: pair[0].time)
    ]
    return {"playset": playset.name, "history": history}


def _member(member: Member, rollout_status: RolloutStatus, *, paused: bool) -> dict[str, Any]:
    wait = rollout_status.waits.get(member.name)
    live_revision, live_commit = member.deployed
    return {
        "name": member.name,
        "phase": Phase.WAITING if wait else member.phase,
        "health": Health.SUSPENDED if paused and wait else member.health,
        "reason": wait or member.reason,
        "since": timestamp(member.since),
        "revision": member.target.revision,
        "commit": member.target.commit or None,
        "live_revision": live_revision or None,
        "live_commit": live_commit or None,
        "override": member.shown_override,
        "rolled_back": member.has_returned,
        "orphans": list(member.orphans) if member.is_rolled_back else [],
        "removal": member.removal or None,
        "held": member.held or None,
        "hosts": {host: member.hosts.get(host) for host in member.target.hosts},
    }
