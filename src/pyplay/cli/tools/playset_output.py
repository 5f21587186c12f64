"""`playset render`, `plan`, `status` and `rollout history`. These commands change neither hosts nor the ledger.

The docstring of this package explains the terms, such as reconcile, sync and member.
"""

from __future__ import annotations

import operator
import os
import shutil
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from typing import TYPE_CHECKING, Any

import click
import yaml

from pyplay.diagnostics.errors import AuthorError
from pyplay.planning.render.plan_text import PlanText, pluralize
from pyplay.playset.documents import (
    application_document,
    changes_document,
    history_document,
    reconcile_document,
    status_document,
    unknown_changes_document,
)
from pyplay.playset.errors import summary
from pyplay.playset.project import Project, check_names
from pyplay.playset.rollout.gates import compute_status
from pyplay.playset.rollout.orders import Order
from pyplay.playset.rollout.state import Phase
from pyplay.playset.sync.jobs import application_directory
from pyplay.playset.text import Line, history_lines, reconcile_lines, status_lines

if TYPE_CHECKING:
    from collections.abc import Callable, Iterator, Sequence

    from pyplay.playset.definition.model import Playset
    from pyplay.playset.reconcile import Reconciled

Record = dict[str, Any]
_COMPARE_SECONDS = 60  # how often `status --watch` reads the sources of a playset while nothing else changes


def reconcile_all(project: Project, *, ignore_ledger: bool = False) -> list[Reconciled]:
    """Reconcile all playsets without storing anything, and check the names of `--app`. Raises AuthorError."""
    results = [project.reconcile(playset, ignore_ledger=ignore_ledger) for playset in project.playsets]
    check_names(
        "application",
        project.params["app"],
        {difference.name for result in results for difference in result.differences},
    )
    return results


def render(project: Project) -> int:
    """Print the applications that the playset file generates."""
    names = project.params["app"]
    document = {
        result.playset.name: [
            application_document(application, result.playset)
            for application in result.applications.values()
            if not names or application.name in names
        ]
        for result in reconcile_all(project, ignore_ledger=True)
    }
    if project.params["as_json"]:
        project.print_json(document)
    else:
        text = yaml.dump(
            document,
            Dumper=getattr(yaml, "CSafeDumper", yaml.SafeDumper),
            sort_keys=False,
            default_flow_style=None,
            width=116,
        )
        project.print_lines(map(Line, text.splitlines()))
    return 0


def plan(project: Project, *, probe: bool) -> int:
    """Print what a sync would do. If `probe` is true, also plan each pending application and print its plan."""
    failed = has_work = False
    for result in reconcile_all(project):
        syncs, destroys = _pending_work(project, result, probe=probe)
        failed |= any(difference.alarming for difference in result.differences) or any(
            "error" in work for work in (*syncs, *destroys)
        )
        has_work |= bool(syncs) or any(
            difference.spec is None and not difference.held for difference in result.differences
        )
        if project.params["as_json"]:
            project.print_json(reconcile_document(result) | {"apply": syncs, "destroy": destroys})
            continue
        project.print_lines(reconcile_lines(reconcile_document(result)))
        project.print_lines([Line(f"  apply     {pluralize(len(syncs), 'application')} to sync")])
        project.print_lines(Line(f"    {sync['name']}: {sync['waits'] or 'would start'}") for sync in syncs)
        project.print_lines(_destroy_lines(destroys))
        for sync in syncs if probe else ():
            project.print_lines([Line(""), Line(f"Application {sync['name']}", "highlight")])
            if "plan" in sync:
                PlanText(project.console.output).write(sync["plan"])
            else:
                project.print_lines([Line(f"error: {sync['error']}", "error")])
    return 1 if failed else 2 if has_work and project.params.get("detailed_exitcode") else 0


def _destroy_lines(destroys: Sequence[Record]) -> Iterator[Line]:
    if destroys:
        yield Line(f"  destroy   {pluralize(len(destroys), 'application')}", "error")
    for record in destroys:
        yield Line(
            f"    {record['name']} on {', '.join(record['hosts']) or 'no host'}: {record['waits'] or 'would start'}"
        )
        for host, successor in record["taken_over"].items():
            yield Line(f"      {successor} takes over {host} first: what it manages there stays, even if listed below")
        if record["on_delete"]:
            own = [host for host in record["hosts"] if host not in record["taken_over"]]
            yield Line("      runs the tasks of on_delete" + f" on {', '.join(own)}" * bool(record["taken_over"]))
        yield from (Line(f"      {line}".rstrip()) for line in record.get("removals", ()))
        if "error" in record:
            yield Line(f"      error: {record['error']}", "error")


def _pending_work(project: Project, result: Reconciled, *, probe: bool) -> tuple[list[Record], list[Record]]:
    """Return a record for each application that a sync would apply, and for each that it would destroy.

    A record says why the application would have to wait.
    """
    playset, names, now = result.playset, project.params["app"], time.time()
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
        calls += [partial(project.jobs.preview_destroy, playset, m.live or m.target) for m in leaving]
        for record, preview in zip((*syncs, *destroys), _preview_all(project, playset, calls), strict=True):
            record.update(preview)
    return syncs, destroys


def _preview_all(project: Project, playset: Playset, calls: Sequence[Callable[[], Record]]) -> list[Record]:
    with ThreadPoolExecutor(playset.max_parallel) as threads:
        try:
            return list(threads.map(operator.call, calls))
        except KeyboardInterrupt:
            project.jobs.cancel()
            raise


def status(project: Project) -> int:
    """Print the status of the rollouts.

    With `--watch`, print it again after each change. On a terminal, the new status replaces the old one.
    """
    last_documents, compared_at, inputs = None, 0.0, None
    changes: dict[str, Record] = {}
    while True:
        # A controller that takes in a change moves the desired revisions, which outdates the comparison.
        desired = [[member.desired for member in store.read().members.values()] for store in project.stores.values()]
        now = desired, project.path.exists() and project.path.stat().st_mtime
        if now != inputs or time.monotonic() > compared_at + _COMPARE_SECONDS:
            changes = {name: _changes(project, name, reread=inputs is not None) for name in project.stores}
            compared_at, inputs = time.monotonic(), now
        documents = [_status(project, playset) | changes[playset.name] for playset in project.playsets]
        if documents != last_documents:
            _show_status(project, last_documents := documents)
        if not project.params["watch"]:
            return 0
        time.sleep(1)


def _changes(project: Project, name: str, *, reread: bool) -> Record:
    """Return how the playset `name` differs from its file, repositories and inventory, or why that is unknown."""
    if project.params["no_refresh"]:
        return unknown_changes_document("--no-refresh was given")
    try:
        if reread:
            project.reread()
        playset = next(playset for playset in project.playsets if playset.name == name)
        return changes_document(project.reconcile(playset), project.stores[name].read())
    except AuthorError as error:
        return unknown_changes_document(summary(error).removeprefix(f"{name}: "))


def history(project: Project) -> int:
    """Print the revisions that the applications had, and how each turned out."""
    rollouts = {name: store.read() for name, store in project.stores.items()}
    names = project.params["app"]
    check_names("application", names, {name for rollout in rollouts.values() for name in rollout.members})
    for playset in project.playsets:
        document = history_document(rollouts[playset.name], playset, names)
        if project.params["as_json"]:
            project.print_json(document)
        else:
            project.print_lines(history_lines(document))
    return 0


def _status(project: Project, playset: Playset) -> dict[str, Any]:
    logs = os.path.relpath(application_directory(project.directory, playset.name, ""))
    document = status_document(project.stores[playset.name].read(), playset, time.time())
    return document | {"controller": project.controller_of(playset), "logs": logs}


def _show_status(project: Project, documents: Sequence[dict[str, Any]]) -> None:
    if project.params["as_json"]:
        for document in documents:
            project.print_json(document)
        return
    lines = [line for document in documents for line in status_lines(document)]
    if project.params["watch"] and sys.stdout.isatty():
        width, height = shutil.get_terminal_size()
        if len(lines) >= height:
            lines = [line for document in documents for line in status_lines(document, brief=True)]
        lines = [Line(text[:width], colour) for text, colour in lines[: height - 1]]
        click.clear()
    project.print_lines(lines)
