"""Format the JSON documents from `documents.py` as text. The caller must escape control characters in the lines."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Iterator, Mapping, Sequence
from typing import Any, NamedTuple

from pyplay.playset.compare import Action
from pyplay.playset.rollout.state import DRIFT_UNKNOWN, Override
from pyplay.playset.sync.events import Event, timestamp
from pyplay.report.shown import join_names
from pyplay.state.plan.render.plan_text import pluralize

Document = Mapping[str, Any]

_COLOURS = {
    **dict.fromkeys(("healthy", "complete", "completed", "create"), "ok"),
    **dict.fromkeys(("progressing", "update", "rename", "held", "forget"), "changed"),
    **dict.fromkeys(("degraded", "unknown", "failed", "error", "destroy", "conflict"), "error"),
}
_SIGNS = {
    Action.CREATE: "+",
    Action.UPDATE: "~",
    Action.RENAME: "~",
    Action.FORGET: "-",
    Action.DESTROY: "-",
    Action.CONFLICT: "x",
}
_MEANINGS = {
    Action.FORGET: "forget it, and leave its hosts alone",
    Action.DESTROY: "destroy its resources on the hosts",
}


class Line(NamedTuple):
    """A line of output, and the name of its colour."""

    text: str
    colour: str = ""


def _line(text: str, state: str) -> Line:
    return Line(text.rstrip(), _COLOURS.get(state.lower(), ""))


def event_line(event: Event) -> Line:
    """Return an event as one line."""
    return _line(
        f"{timestamp(event.time)[11:]} {event.event:<11} {event.application or event.playset}: {event.reason}",
        event.event,
    )


def reconcile_lines(document: Document) -> Iterator[Line]:
    """Yield a line for each stage, and one for each application that differs."""
    generated = ", ".join(f"{pluralize(item['sets'], 'set')} from {item['kind']}" for item in document["generate"])
    yield Line(f"Playset {document['playset']}")
    yield Line(f"  generate  {generated}")
    yield Line(f"  render    {pluralize(document['render']['applications'], 'application')}")
    if unmatched := document["render"]["in_no_step"]:
        yield Line(f"    not in any step, so not synced: {', '.join(unmatched)}", "warn")
    counts = Counter(
        "held back" if item["held"] else "unchanged" if item["action"] is Action.NONE else f"to {item['action']}"
        for item in document["compare"]
    )
    yield Line(f"  compare   {', '.join(f'{count} {word}' for word, count in counts.items()) or 'nothing'}")
    yield from (difference_line(**item) for item in document["compare"] if item["action"] is not Action.NONE)


def difference_line(name: str, action: Action, fields: Sequence[str] = (), held: str = "", old_name: str = "") -> Line:
    """Return the line that shows the action for one application, and whether it is held back."""
    detail = _MEANINGS.get(action) or join_names(fields)
    if old_name:
        detail = f"renamed from {old_name}, keeps its resources" + f"; {detail}" * bool(detail)
    text = f"    {_SIGNS[action]} {name}" + f": {detail}" * bool(detail) + f" (held back: {held})" * bool(held)
    return _line(text, action)


def status_lines(document: Document, *, brief: bool = False) -> Iterator[Line]:
    """Yield the status of a playset as a tree. If `brief` is true, list only the applications in progress."""
    paused = " (paused)" * document["paused"]
    yield _line(f"{document['playset']}  {document['status']}{paused}: {document['reason']}", document["status"])
    yield Line(f"  controller: {document['controller'] or 'none is running'}; logs: {document['logs']}")
    yield from _change_lines(document, brief=brief)
    yield from (Line(f"  conflict: {name}: {reason}", "error") for name, reason in document["conflicts"].items())
    width = max((len(item["name"]) for step in document["steps"] for item in step["applications"]), default=0)
    for step in document["steps"]:
        phases = Counter(item["phase"] for item in step["applications"])
        counts = ", ".join(f"{count} {phase.lower()}" for phase, count in phases.items()) or "no applications"
        title = f"step {step['step']}" if step["step"] else "in no step"
        yield Line(f"  {title}: {counts}" + f"; soaking until {step['soak_until']}" * bool(step["soak_until"]))
        for application in step["applications"]:
            if not brief or application["phase"] == "Progressing":
                yield from _application_lines(application, width)


def _change_lines(document: Document, *, brief: bool) -> Iterator[Line]:
    if document["sync_error"]:
        yield Line(f"  not compared with its sources: {document['sync_error']}", "warn")
    elif changes := document["changes"]:
        advice = "the controller needs SIGHUP after an edit" if document["controller"] else "run `pyplay playset sync`"
        yield Line(f"  out of sync: {pluralize(len(changes), 'application')}; {advice}", "warn")
    for change in () if brief else document["changes"]:
        text, colour = difference_line(change["name"], change["action"], change["fields"], "", change["old_name"] or "")
        yield Line(text + (f" (commit {change['commit'][:8]})" if change["commit"] else ""), colour)


def history_lines(document: Document) -> Iterator[Line]:
    """Yield a line for each revision that an application had, and how it turned out."""
    entries = document["history"]
    yield Line(f"Playset {document['playset']}" + ": nothing was synced yet" * (not entries))
    width = max((len(entry["application"]) for entry in entries), default=0)
    for entry in entries:
        notes = ["rollback"] * entry["rollback"] + [f"{entry['syncs']} syncs"] * (entry["syncs"] > 1)
        outcome = ", ".join((entry["health"], *notes)) + f": {entry['reason']}" * (entry["health"] != "Healthy")
        revision = _revision(entry["revision"], entry["commit"])
        yield _line(f"  {entry['time']}  {entry['application']:<{width}}  {revision}  {outcome}", entry["health"])


def orphans_text(name: str, orphans: Sequence[str]) -> str:
    """Return a sentence that names what the rollback of the application `name` left on its hosts."""
    command = f"pyplay playset rollback --prune --app {name}"
    return f"the rollback left {join_names(orphans, 20)}; to revert that too, run `{command}`"


def _revision(revision: str | None, commit: str | None) -> str:
    return (revision or "none")[:8] + (f" (commit {commit[:8]})" if commit else "")


def _application_lines(application: Document, width: int) -> Iterator[Line]:
    live = _revision(application["live_revision"], application["live_commit"])
    target = _revision(application["revision"], application["commit"])
    revisions = live if live == target else f"{live} -> {target}"
    phase, health = application["phase"], application["health"]
    state = phase if phase == health else f"{phase}, {health}"
    override = f" ({application['override']})" * bool(application["override"])
    if application["override"] == Override.ROLLED_BACK and not application["rolled_back"]:
        override = " (rollback not done)"
    text = f"    {application['name']:<{width}}  {state}{override}  {revisions}  since {application['since']}"
    yield _line(text, health if phase == "Progressing" else phase)
    reason = application["reason"]
    notes = (reason if phase != "Healthy" or reason.startswith(DRIFT_UNKNOWN) else None, application["held"])
    yield from (Line(f"      {note}") for note in notes if note)
    if application["orphans"]:
        yield Line(f"      {orphans_text(application['name'], application['orphans'])}", "warn")
    hosts: defaultdict[str, list[str]] = defaultdict(list)
    for host, status in application["hosts"].items():
        hosts[status or "hosts"].append(host)
    yield from (_line(f"      {status}: {join_names(names)}", status) for status, names in hosts.items())
