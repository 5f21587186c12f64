"""`playset render`, `plan`, `status` and `history`. These commands change neither hosts nor the ledger.

The docstring of `pyplay.playset` explains the terms, such as reconcile, sync and member.
"""

import os
import shutil
import sys
import time
from collections.abc import Iterator, Sequence
from typing import Any

import click
import yaml

from pyplay.base.diagnostics.errors import AuthorError
from pyplay.cli.tools.shared_options import versioned
from pyplay.playset.definition.model import Playset
from pyplay.playset.documents import (
    application_document,
    changes_document,
    history_document,
    reconcile_document,
    status_document,
    unknown_changes_document,
)
from pyplay.playset.errors import summary
from pyplay.playset.preview import Destroy, pending_work
from pyplay.playset.sync.jobs import application_directory
from pyplay.playset.text import Line, history_lines, reconcile_lines, status_lines
from pyplay.state.plan.render.plan_text import PlanText, pluralize
from pyplay.state.recording.api import check_workspace
lazy from pyplay.playset.project import Project

_NOT_REFRESHED = unknown_changes_document("--no-refresh was given")
_OPTION_NOT_GIVEN = frozenset({"no-inventory", "no-vault-password"})
"""The errors that say that `status` was not given a source. It then shows the ledger, as with `--no-refresh`."""
_COMPARE_SECONDS = 60  # how often `status --watch` reads the sources of a playset while nothing else changes


def render(project: Project) -> int:
    """Print the applications that the playset file generates."""
    names = project.request.app
    document = {
        result.playset.name: [
            application_document(application, result.playset)
            for application in result.applications.values()
            if not names or application.name in names
        ]
        for result in project.reconcile_all(ignore_ledger=True)
    }
    if project.request.as_json:
        project.print_json(document)
    else:
        text = yaml.dump(
            document,
            Dumper=getattr(yaml, "CSafeDumper", yaml.SafeDumper),
            sort_keys=False,
            default_flow_style=None,
            width=116,
        )
        project.print_lines(map(Line, text.splitlines()), wraps=False)
    return 0


def plan(project: Project, *, probe: bool, exit_code: bool = False) -> int:
    """Print what a sync would do. If `probe` is true, also plan each pending application and print its plan."""
    failed = has_work = False
    for result in project.reconcile_all():
        syncs, destroys = pending_work(project, result, probe=probe)
        failed |= any(difference.alarming for difference in result.differences) or any(
            "error" in work for work in (*syncs, *destroys)
        )
        has_work |= bool(syncs) or any(
            difference.spec is None and not difference.held for difference in result.differences
        )
        if project.request.as_json:
            project.print_json(versioned(reconcile_document(result) | {"apply": syncs, "destroy": destroys}))
            continue
        project.print_lines(reconcile_lines(reconcile_document(result)))
        project.print_lines([Line(f"  apply     {pluralize(len(syncs), 'application')} to sync")])
        project.print_lines(Line(f"    {sync['name']}: {sync['waits'] or 'would start'}") for sync in syncs)
        project.print_lines(_destroy_lines(destroys))
        for sync in syncs if probe else ():
            project.print_lines([Line(""), Line(f"Application {sync['name']}", "highlight")])
            if "plan" in sync:
                PlanText(project.console.output).write(sync["plan"])
            elif "error" in sync:
                project.print_lines([Line(f"error: {sync['error']}", "error")])
    return 1 if failed else 2 if has_work and exit_code else 0


def _destroy_lines(destroys: Sequence[Destroy]) -> Iterator[Line]:
    if destroys:
        yield Line(f"  destroy   {pluralize(len(destroys), 'application')}", "error")
    for record in destroys:
        yield Line(
            f"    {record['name']} on {', '.join(record['hosts']) or 'no host'}: {record['waits'] or 'would start'}"
        )
        for host, successor in record["taken_over"].items():
            yield Line(f"      {successor} takes over {host} first; the resources that it manages there are kept")
        if record["on_delete"]:
            own = [host for host in record["hosts"] if host not in record["taken_over"]]
            yield Line("      runs the tasks of on_delete" + f" on {', '.join(own)}" * bool(record["taken_over"]))
        yield from (Line(f"      {line}".rstrip()) for line in record.get("removals", ()))
        if "error" in record:
            yield Line(f"      error: {record['error']}", "error")


def status(project: Project, *, watch: bool, no_refresh: bool) -> int:
    """Print the status of the rollouts.

    With `--watch`, print it again after each change. On a terminal, the new status replaces the old one.
    """
    check_workspace(project.ledger)
    last_documents, compared_at, inputs = None, 0.0, None
    changes: dict[str, dict[str, Any]] = dict.fromkeys(project.stores, _NOT_REFRESHED)
    is_unreadable = False
    while True:
        # A controller that takes in a change moves the desired revisions, which outdates the comparison.
        desired = [[member.desired for member in store.read().members.values()] for store in project.stores.values()]
        now = desired, project.path.exists() and project.path.stat().st_mtime
        if not no_refresh and (now != inputs or time.monotonic() > compared_at + _COMPARE_SECONDS):
            for name in project.stores:
                try:
                    changes[name] = _changes(project, name, reread=inputs is not None)
                except AuthorError as error:
                    changes[name] = unknown_changes_document(summary(error).removeprefix(f"{name}: "))
                    is_unreadable |= error.diagnostics[0].code not in _OPTION_NOT_GIVEN
            compared_at, inputs = time.monotonic(), now
        documents = [_status(project, playset) | changes[playset.name] for playset in project.playsets]
        if documents != last_documents:
            _show_status(project, last_documents := documents, watch=watch)
        if not watch:
            return int(is_unreadable)
        time.sleep(1)


def _changes(project: Project, name: str, *, reread: bool) -> dict[str, Any]:
    """Return how the playset `name` differs from its file, repositories and inventory. Raises AuthorError."""
    if reread:
        project.reread()
    playset = next(playset for playset in project.playsets if playset.name == name)
    return changes_document(project.reconcile(playset), project.stores[name].read())


def history(project: Project) -> int:
    """Print the revisions that the applications had, and how each turned out."""
    rollouts = project.read_rollouts()
    for playset in project.playsets:
        document = history_document(rollouts[playset.name], playset, project.request.app)
        if project.request.as_json:
            project.print_json(versioned(document))
        else:
            project.print_lines(history_lines(document))
    return 0


def _status(project: Project, playset: Playset) -> dict[str, Any]:
    logs = os.path.relpath(application_directory(project.directory, playset.name, ""))
    document = status_document(project.stores[playset.name].read(), playset, time.time())
    return document | {"controller": project.controller_of(playset), "logs": logs}


def _show_status(project: Project, documents: Sequence[dict[str, Any]], *, watch: bool) -> None:
    if project.request.as_json:
        for document in documents:
            project.print_json(versioned(document))
        return
    lines = [line for document in documents for line in status_lines(document)]
    if watch and sys.stdout.isatty():
        width, height = shutil.get_terminal_size()
        if len(lines) >= height:
            lines = [line for document in documents for line in status_lines(document, brief=True)]
        lines = [Line(text[:width], colour) for text, colour in lines[: height - 1]]
        click.clear()
    project.print_lines(lines)
