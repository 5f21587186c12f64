"""The status of a project's hosts, for `pyplay status` and the Python API."""

from __future__ import annotations

import os
from typing import TYPE_CHECKING

from pyplay.diagnostics.errors import AuthorError
from pyplay.history.findings import RETIRED, Finding
from pyplay.history.identity import inventory_name
from pyplay.history.sharing import reading_shared
from pyplay.history.status import fleet_status
from pyplay.inventory.patterns import select_names
from pyplay.report.shown import one_line
from pyplay.run.remembering import remember_findings
from pyplay.source.state import state_directory

if TYPE_CHECKING:
    from pyplay.history.status import Document, StatusFilter
    from pyplay.run.console import Console
    from pyplay.run.project import Project


def status_of(project: Project, wanted: StatusFilter) -> Document:
    """Return the status of the inventory's hosts within `--limit`. No host is contacted. Raises AuthorError."""
    inventory, state = project.inventory, state_directory(os.environ)
    names = select_names(inventory, "all", limit=project.options.limit, on_warning=project.warn)
    if not names:  # an inventory that has broken must not look like a healthy fleet
        hint = "name an inventory with -i, and check --limit; `-i localhost,` is this machine"
        raise AuthorError.of("no-hosts", "there is no host to show the status of", help=hint)
    hosts = {name: project.identities.of(name) for name in names}
    with reading_shared(state, project.settings, project.warn) as (database, is_complete):
        status = fleet_status(database, hosts, wanted)
    return {"complete": is_complete, "inventory": _inventory_label(project), **status}


def _inventory_label(project: Project) -> str:
    sources = " ".join(inventory_name(source) or source for source in project.options.inventory_sources)
    return one_line(sources + ("" if project.workspace == "default" else f" ({project.workspace})"))


def retire(project: Project, console: Console, wanted: StatusFilter) -> list[Document]:
    """Take the `wanted` rows out of the status until they run again, and return them. Raises AuthorError."""
    status = status_of(project, wanted)
    if not status["complete"]:
        raise AuthorError.of(
            "retire",
            "nothing was retired, because newer runs may be missing",
            help="try again when the shared history can be read",
        )
    rows = [row for row in status["rows"] if row["playbook"]]
    if not rows:
        raise AuthorError.of("retire", "there is no such row to retire", help="`pyplay status` shows the rows")
    findings = (
        Finding(
            row["project"] or "",
            row["playbook"],
            row["host"],
            str(project.identities.of(row["host"])),
            RETIRED,
            "by hand",
            0,
        )
        for row in rows
    )
    if not remember_findings(project, console, "retire", findings, ("status", *wanted.playbooks, "--retire")):
        hint = "check the setting `history`, and that the state directory can be written"
        raise AuthorError.of("retire", "nothing was retired, because the history cannot record it", help=hint)
    return rows
