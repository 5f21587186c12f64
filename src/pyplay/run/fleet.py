"""The status of a project's hosts, for `pyplay status` and the Python API."""

import os
import sqlite3
from collections.abc import Iterable, Iterator, Sequence
from functools import partial

from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.diagnostics.model import Diagnostic, Severity
from pyplay.base.state import state_directory
from pyplay.history.findings import EXPECTS, RETIRED, Finding
from pyplay.history.identity import inventory_name
from pyplay.history.row_states import Document
from pyplay.history.selections import selections
from pyplay.history.sharing import reading_shared
from pyplay.history.status import StatusFilter, fleet_status, has_workspace, unknown_playbooks
from pyplay.language.inventory.patterns import select_names
from pyplay.report.shown import one_line
from pyplay.run.history_recording.command import record_findings
lazy from pyplay.run.console import Console
lazy from pyplay.run.project import Project


def status_of(project: Project, wanted: StatusFilter, applies: Sequence[Document] = ()) -> Document:
    """Return the status of the inventory's hosts within `--limit`. No host is contacted. Raises AuthorError.

    `applies` are the findings of a shared ledger.
    """
    inventory, state = project.inventory, state_directory(os.environ)
    names = select_names(inventory, "all", limit=project.options.limit, on_warning=project.warn)
    if not names:  # an inventory that has broken must not look like a healthy fleet
        hint = "specify an inventory with -i, and check --limit; for this machine, use `-i localhost,`"
        raise AuthorError.of("no-hosts", "cannot show the status: no hosts were selected", help=hint)
    unlisted = ["localhost"] if "localhost" not in inventory.hosts and _admits_localhost(project) else []
    hosts = {name: project.identities.of(name) for name in (*names, *unlisted)}
    select = partial(selections, inventory=inventory, inventory_digest=project.identities.of_inventory)
    with reading_shared(state, project.settings, project.warn) as (database, is_up_to_date):
        status = fleet_status(database, hosts, wanted, select, unlisted, applies=applies)
        for pattern, hint in unknown_playbooks(database, wanted.playbooks).items():
            message = f"{pattern} is neither a file nor a playbook in the history"
            project.warn(Diagnostic("status", message, severity=Severity.WARNING, help=hint))
        gaps = dict(_gaps(project, database, is_shared=status.pop("shared")))
    for gap, hint in gaps.items():
        project.warn(Diagnostic("status", f"the status is incomplete: {gap}", severity=Severity.WARNING, help=hint))
    return {"complete": is_up_to_date and not gaps, "inventory": _inventory_label(project), **status}


def drifted_hosts(project: Project, names: Iterable[str]) -> set[str]:
    """Return those of the hosts `names` whose status has drift. Raises AuthorError."""
    hosts = {name: project.identities.of(name) for name in names}
    with reading_shared(state_directory(os.environ), project.settings, project.warn) as (database, _):
        return {row["host"] for row in fleet_status(database, hosts, StatusFilter(states=["drift"]))["rows"]}


def _admits_localhost(project: Project) -> bool:
    return bool(select_names(project.inventory, "localhost", limit=project.options.limit))


def _gaps(project: Project, database: sqlite3.Connection, *, is_shared: bool) -> Iterator[tuple[str, str]]:
    """Yield each reason why hosts or runs may be missing, with a hint."""
    if not all(project.inventory.parsed.values()):
        yield "an inventory source could not be read", "fix or remove that inventory source"
    if is_shared and not project.settings.history_url:
        hint = "run this command in the project's directory, or set ANSIBLE_CONFIG"
        yield "these runs belong to a shared history, but `history_url` is not set", hint
    if project.request.workspace and not has_workspace(database, project.workspace):
        yield f"no run has used the workspace {project.workspace}", "`pyplay ledger workspaces` lists the workspaces"


def _inventory_label(project: Project) -> str:
    sources = " ".join(inventory_name(source) or source for source in project.options.inventory_sources)
    return one_line(sources + ("" if project.workspace == "default" else f" ({project.workspace})"))


def retire(project: Project, console: Console, wanted: StatusFilter, applies: Sequence[Document]) -> list[Document]:
    """Take the `wanted` rows out of the status until they run again, and return them. Raises AuthorError."""
    status = status_of(project, wanted, applies)
    if not status["complete"]:
        raise AuthorError.of(
            "retire",
            "nothing was retired, because newer runs may be missing",
            help="try again when the status is complete",
        )
    rows = [row for row in status["rows"] if (row["playbook"] or not wanted.playbooks) and not row["retired"]]
    if not rows:
        raise AuthorError.of(
            "retire", "no row of the status matches, so nothing was retired", help="`pyplay status` shows the rows"
        )
    findings = [
        Finding(
            row["project"] or "",
            row["playbook"] or "",
            row["host"],
            str(project.identities.of(row["host"])),
            RETIRED,
            "by hand",
            0,
        )
        for row in rows
    ]
    if not (project.options.limit or wanted.states):  # nor are these playbooks expected on the hosts that come later
        playbooks = {(finding.project, finding.playbook) for finding in findings}
        findings += [Finding(*name, "", project.identities.of_inventory, EXPECTS, "", 0) for name in playbooks]
    if not record_findings(project, console, "retire", findings, ("status", *wanted.playbooks, "--retire")):
        hint = "check the setting `history`, and that the state directory can be written"
        raise AuthorError.of("retire", "nothing was retired, because the history cannot record it", help=hint)
    return rows
