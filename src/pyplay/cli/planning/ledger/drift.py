"""Find drift from the applied state, and accept it."""

from __future__ import annotations

from collections import defaultdict
from typing import TYPE_CHECKING, Any

from pyplay.cli.planning.ledger.hosts import known_machines, settle_intents
from pyplay.cli.planning.ledger.opening import locks_of
from pyplay.cli.planning.visits import VisitFailure, visit_hosts
from pyplay.diagnostics.model import Diagnostic, Severity
from pyplay.inventory.patterns import select_names
from pyplay.ledger.base import Batch, Ledger
from pyplay.ledger.claims import own_attributes
from pyplay.ledger.drift import EXISTS, drifted_attributes
from pyplay.ledger.errors import LedgerError
from pyplay.ledger.locks import describe, is_dead, scope_lock
from pyplay.ledger.machines import is_unproven
from pyplay.ledger.model import Entry, Ownership, Unreadable
from pyplay.ledger.shown import attributes_of
from pyplay.plan.model import CONTROLLER
from pyplay.startup.dataclass import replace
from pyplay.workers.planning.ledger.survey import SECRET, LedgerSurvey, SurveyResult, deciding_claim

if TYPE_CHECKING:
    from collections.abc import Collection, Mapping, Sequence

    from pyplay.cli.running.session import Session
    from pyplay.workers.processes.zygote import Zygote

FORMAT_VERSION = 1


def find_drift(session: Session, ledger: Ledger, early: Zygote | None = None) -> dict[str, Any]:
    """Probe the session's hosts and return their drift as a document; `--accept` records it. Raises AuthorError."""
    stack, accepts = session.words.stack, bool(session.words.accept)
    hosts = {*select_names(session.inventory, ["all", CONTROLLER], limit=session.options.limit)}
    settle_intents(session, ledger, hosts)
    scopes, left_out = _scopes_by_machine(ledger, stack, hosts, session.inventory.hosts)
    if not scopes:
        message = f"the ledger's workspace {ledger.workspace} has no entries for these hosts"
        hint = "apply a playbook first, or check -i, --limit, --stack, --workspace and the current directory"
        raise LedgerError.of("empty-ledger", message, help=hint)
    known, machines = known_machines(ledger), dict[str, dict[str, Any]]()

    def judge(machine: str, answer: SurveyResult | VisitFailure) -> None:
        machines[machine] = _machine(ledger, scopes[machine], known.get(machine), answer, accepts=accepts)

    with locks_of(session, ledger, "drift --accept") as locks:
        names = {scope_lock(scope) for each in scopes.values() for scope in each}
        if accepts:
            locks.take(names)
        elif busy := {name: holder for name, holder in ledger.locks().items() if name in names and not is_dead(holder)}:
            hint = "its changes may show up as drift"
            session.warn(Diagnostic("ledger-locked", describe(busy), help=hint, severity=Severity.WARNING))
        visits = {machine: LedgerSurvey(ledger, machine, each, stack, hosts) for machine, each in scopes.items()}
        words = {machine: known.get(machine, {}).get("words", {}) for machine in scopes}
        for machine, answer in visit_hosts(session, visits, words=words, on_answer=judge, early=early).items():
            if machine not in machines:
                judge(machine, answer)
    return _document(machines, [] if session.options.limit else left_out, accepted=accepts)


def _scopes_by_machine(
    ledger: Ledger, stack: str | None, hosts: Collection[str], inventory: Collection[str]
) -> tuple[dict[str, list[str]], list[str]]:
    """Return the scopes of `hosts` by the machine that probes them, and the scopes that the inventory lacks."""
    scopes: defaultdict[str, list[str]] = defaultdict(list)
    left_out: list[str] = []
    for scope in ledger.scopes(stack):
        if scope in hosts:
            scopes[scope].append(scope)
        elif scope not in inventory or scope == CONTROLLER:  # also an endpoint, a delegate, or a host that has left
            entries = [each for each in ledger.entries(scope).values() if any(c.host in hosts for c in each.claims)]
            for machine in {claim.machine for entry in entries if (claim := deciding_claim(entry, stack))}:
                scopes[machine].append(scope)
            left_out += [] if entries else [scope]
    return dict(scopes), left_out


def _machine(
    ledger: Ledger,
    scopes: Sequence[str],
    known: Mapping[str, Any] | None,
    answer: SurveyResult | VisitFailure,
    *,
    accepts: bool,
) -> dict[str, Any]:
    """Return the part of the document for one machine."""
    part: dict[str, Any] = {"status": "probed", "reason": "", "unchanged": 0, "drifted": [], "not_probed": []}
    if isinstance(answer, VisitFailure):
        return part | {"status": "unreachable" if answer.unreachable else "failed", "reason": answer.reason}
    if is_unproven(known, answer.marks):
        part |= {
            "status": "replaced",
            "reason": "this name now belongs to another machine, so its entries no longer apply",
        }
        scopes = [scope for scope in scopes if scope != answer.machine]
    batch = Batch(durable=True)
    entries = (entry for scope in scopes for entry in ledger.entries(scope).values() if entry.key in answer.versions)
    for entry in sorted(entries, key=lambda entry: entry.shown):
        observed = own_attributes(answer.observed.get(entry.key))
        comparable = entry.key in answer.observed and entry.version == answer.versions[entry.key]
        names = drifted_attributes(entry, observed) if comparable else []
        if names or (comparable and entry.key in answer.unmet and not entry.accepted):
            part["drifted"].append(_drift(entry, observed, names))
            batch.put.append(_accepted(entry, observed, names))
        elif reason := _unprobed(entry, answer):
            part["not_probed"].append({**_subject(entry), "reason": reason})
        else:
            part["unchanged"] += 1
    if accepts:
        ledger.write(batch)
    answer.observed.clear()  # saves memory: all answers are held until the last one arrives
    answer.versions.clear()
    return part


def _unprobed(entry: Entry, answer: SurveyResult) -> str:
    """Return why `entry` cannot count as unchanged, empty if it can."""
    if entry.key in answer.unprobed:
        return answer.unprobed[entry.key]
    if entry.version != answer.versions[entry.key]:
        return "it has been recorded again in the meantime"
    applied, observed = entry.attributes or {}, answer.observed[entry.key] or {}
    watched = {name for claim in entry.claims for name in claim.watched if name in applied}
    if any(isinstance(applied[name], Unreadable) for name in watched):
        return SECRET
    return "its content cannot be read" if "content" in watched and "content" not in observed else ""


def _accepted(entry: Entry, observed: Mapping[str, Any] | None, names: Collection[str]) -> Entry:
    if observed is not None and entry.attributes is not None and "type" not in names:
        observed = {**entry.attributes, **{name: observed[name] for name in names}}
    elif observed is not None and entry.ownership is Ownership.OWNED:  # pyplay did not create this one
        entry = replace(entry, ownership=Ownership.OBSERVED, kept="")
    return replace(entry, attributes=observed, accepted=True)


def _subject(entry: Entry) -> dict[str, Any]:
    tasks = dict.fromkeys(claim.shown if claim.secret else claim.name for claim in entry.claims if not claim.implied)
    scope, kind, identity = entry.shown
    others = sorted({claim.host for claim in entry.claims} - {scope})
    return {"scope": scope, "kind": kind, "id": identity, "tasks": list(tasks), "for_hosts": others}


def _drift(entry: Entry, observed: Mapping[str, Any] | None, names: Sequence[str]) -> dict[str, Any]:
    if EXISTS in names:
        return {**_subject(entry), "drift": "gone" if observed is None else "appeared", "attributes": []}
    applied, now = (attributes_of(entry, each) or {} for each in (entry.attributes, observed))
    attributes = [{"name": name, "applied": applied[name], "found": now[name]} for name in names]
    return {**_subject(entry), "drift": "changed", "attributes": attributes}


def _document(machines: Mapping[str, dict[str, Any]], left_out: Sequence[str], *, accepted: bool) -> dict[str, Any]:
    parts = machines.values()
    replaced = any(part["status"] == "replaced" for name, part in machines.items() if name != CONTROLLER)
    totals = {name: sum(len(part[name]) for part in parts) for name in ("drifted", "not_probed")}
    return {
        "format_version": FORMAT_VERSION,
        "complete": all(part["status"] in ("probed", "replaced") for part in parts),
        "has_drift": replaced or bool(totals["drifted"] and not accepted),
        "accepted": accepted,
        "totals": {**totals, "unchanged": sum(part["unchanged"] for part in parts)},
        "hosts": dict(sorted(machines.items())),
        "not_in_inventory": list(left_out),
    }
