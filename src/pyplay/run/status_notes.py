"""What a command tells the status besides its hosts' results: errors, host patterns, renames and drift."""

import json
import os
from collections import Counter, defaultdict
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from typing import Any

from pyplay.base.diagnostics.errors import AuthorError
from pyplay.history.findings import (
    DRIFT,
    DRIFTED,
    ERROR,
    EXPECTS,
    IN_LOOP,
    MOVED,
    PROBE,
    SELECTS,
    STACK,
    UNMANAGED,
    Finding,
)
from pyplay.history.identity import source_identity
from pyplay.history.origin import digest, playbook_identity
from pyplay.history.rows import MOVE_SEPARATOR, Playbook
from pyplay.language.inventory.patterns import names_within
from pyplay.report.shown import one_line
from pyplay.run.stack_names import playbooks_of_stack, renamed_playbooks
lazy from pyplay.ledger.moves import Move
lazy from pyplay.run.project import Project


def of_unread_sources(
    project: Project, playbook: Playbook, sources: Iterable[str], result: str = "error"
) -> Iterator[Finding]:
    """Yield that `playbook` could not start for the hosts of these inventory `sources`, whichever those are."""
    for source in sources:
        identity = source_identity(source, project.workspace, project.options.inventory_sources)
        yield Finding(*playbook, "", str(identity), ERROR, result, 1)


def of_unknown_plays(project: Project, playbook: Playbook, known: Collection[str]) -> Iterator[Finding]:
    """Yield an error for the hosts that plays which never began might have selected, apart from the `known` ones."""
    hosts = _possible_hosts(project)
    for host in hosts:
        if host not in known:
            yield Finding(*playbook, host, str(project.identities.of(host)), ERROR, "error", 1)
    if not hosts:
        sources = project.request.inventory or project.options.inventory_sources or [""]
        yield from of_unread_sources(project, playbook, sources)


def of_patterns(project: Project, playbook: Playbook, patterns: Sequence[str] | None) -> Iterator[Finding]:
    """Yield the host `patterns` of `playbook`, or with None, that no patterns tell its hosts."""
    for aspect in (SELECTS,) if project.options.limit else (SELECTS, EXPECTS):
        yield Finding(*playbook, "", project.identities.of_inventory, aspect, json.dumps(patterns), 0)


def of_stack(project: Project) -> Iterator[Finding]:
    """Yield that the rows of `--stack` belong to the command's playbooks."""
    if stack := project.request.stack:
        for path in project.request.playbooks:
            yield Finding(*playbook_identity(path), "", digest(stack), STACK, stack, 0)


def _possible_hosts(project: Project) -> list[str]:
    """Return the hosts within `--limit`, or none if they are unknown."""
    if not (project.playbooks or all(map(os.path.isfile, project.request.playbooks))):
        return []  # a mistyped name is worth no inventory
    project.send_warnings_to(lambda _: None)  # the inventory's would distract from the error
    try:
        return [*names_within(project.inventory, project.options.limit or "all")]
    except AuthorError:  # the inventory is broken, too
        return []


def of_moves(project: Project, moves: Iterable[Move]) -> Iterator[Finding]:
    """Yield the renames of hosts and playbooks among `moves`."""
    for position, move in enumerate(moves):
        if move.kind == "host":
            identity = project.identities.of(move.new) if project.playbooks else source_identity("", project.workspace)
            yield Finding("", "", move.old, str(identity), MOVED, move.new, position)
        for old, new in renamed_playbooks(project, move):
            yield Finding(*old, "", "", MOVED, MOVE_SEPARATOR.join(new), position)


def of_drift(
    project: Project,
    document: Mapping[str, Any],
    hosts: Sequence[str],
    owners: Mapping[str, Sequence[str]],
    stacks: Sequence[str] = (),
) -> Iterator[Finding]:
    """Yield the drift of each host and playbook.

    `document` is what `drift --json` prints for `hosts`, and `owners` has the projects of each stack.
    `stacks` were checked; by default, those that the document names.
    """
    reports = document["hosts"]
    drifted, tasks = Counter[tuple[str, str]](), defaultdict[tuple[str, str], dict[str, str]](dict)
    for machine, report in reports.items():
        for resource in () if document["accepted"] else report["drifted"]:
            # Hosts may have their resources on another machine, such as the controller.
            drifted.update((stack, host) for stack in resource["stacks"] for host in {machine, *resource["for_hosts"]})
            if task := resource["managed_by"]:
                tasks[task["stack"], task["host"]][DRIFTED + one_line(task["address"])] = (
                    IN_LOOP if task["in_loop"] else ""
                )
    missed = {
        (stack, host)
        for machine, report in reports.items()
        for resource in report.get("not_probed", ())
        if resource["missed"]
        for stack in resource["stacks"]
        for host in (machine, *resource["for_hosts"])
    }
    checked = {*reports, *(hosts if document["complete"] else ())}
    for host in checked:
        report = reports.get(host) or reports.get("localhost", {})  # a local connection leads to the controller
        if "unmanaged" in report and (report["unmanaged"] or not report["unwatched"]):
            count = 0 if document["accepted"] else len(report["unmanaged"])
            yield Finding("", "", host, str(project.identities.of(host)), UNMANAGED, "ok", count)
    for stack in stacks or sorted({stack for report in reports.values() for stack in report["stacks"]}):
        playbooks = playbooks_of_stack(project, stack, owners.get(stack, ()))
        for host in checked.union(host for name, host in (*drifted, *missed) if name == stack):
            status = reports[host]["status"] if host in reports else "probed"
            count, result = drifted[stack, host], "ok" if status == "probed" else status
            identity = str(project.identities.of(host))
            probe = "failed" if result == "ok" and (stack, host) in missed else result
            is_unread = probe in ("unreachable", "failed")
            yield from (Finding(*playbook, host, identity, PROBE, probe, is_unread) for playbook in playbooks)
            if count or result in ("ok", "replaced"):  # a host that was not checked keeps the drift that is known
                yield from (Finding(*playbook, host, identity, DRIFT, result, count) for playbook in playbooks)
            for aspect, note in tasks[stack, host].items():
                yield from (Finding(*playbook, host, identity, aspect, note, 1) for playbook in playbooks)
