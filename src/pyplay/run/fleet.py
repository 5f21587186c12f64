"""The status of a project's hosts, for `pyplay status` and the Python API."""

from __future__ import annotations

import os
from typing import TYPE_CHECKING

from pyplay.diagnostics.errors import AuthorError
from pyplay.history.database import reading
from pyplay.history.origin import address_of
from pyplay.history.sharing import synchronize
from pyplay.history.status import fleet_status
from pyplay.inventory.patterns import select_names
from pyplay.source.state import state_directory

if TYPE_CHECKING:
    from pyplay.history.status import Document, StatusFilter
    from pyplay.run.project import Project


def status_of(project: Project, wanted: StatusFilter) -> Document:
    """Return the status of the inventory's hosts within `--limit`. No host is contacted. Raises AuthorError."""
    inventory, state = project.inventory, state_directory(os.environ)
    names = select_names(inventory, "all", limit=project.options.limit, on_warning=project.warn)
    if not names:  # an inventory that has broken must not look like a healthy fleet
        hint = "name an inventory with -i, and check --limit; `-i localhost,` is this machine"
        raise AuthorError.of("no-hosts", "there is no host to show the status of", help=hint)
    is_complete = synchronize(state, project.settings, project.warn)
    with reading(state) as database:
        status = fleet_status(database, {name: address_of(inventory, name) for name in names}, wanted)
    return {"complete": is_complete, **status}
