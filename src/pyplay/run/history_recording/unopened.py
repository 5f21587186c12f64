"""A stand-in for a project that cannot be opened, so that the history can still record its run."""

import os
from pathlib import Path

from pyplay.base.config.settings import SETTINGS, Settings
from pyplay.base.config.settings_load import read_settings
from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.state import state_directory
from pyplay.history.database import database_path
from pyplay.language.inventory.model import Inventory
from pyplay.run.console import Console
from pyplay.run.opening import open_quietly
from pyplay.run.project import Project
from pyplay.run.request import Caller, RunRequest

_ALSO_NEEDED = ("ledger_url", "inventory", "workspace")


def open_for_history(request: RunRequest) -> tuple[Project, Console]:
    """Return a project that has `request` and the settings of the history, but no hosts. Raises AuthorError."""
    # Opening it with `request` would read the files that have just failed, and ask for passwords again.
    project, console = open_quietly(RunRequest(), Caller(settings=_history_settings()))
    project.request, project.inventory = request, Inventory()
    return project, console


def _history_settings() -> Settings:
    """Return the settings of the history alone, since any other one may be what is broken."""
    table = [row for row in SETTINGS if row.name.startswith("history") or row.name in _ALSO_NEEDED]
    directory = str(Path.cwd())
    try:
        return Settings(**read_settings(table, os.environ, directory, whole=False).values)
    except AuthorError:
        settings = Settings(**read_settings(table, os.environ, directory, whole=False, with_file=False).values)
    # What the file asks for is unknown. So start no history, keep no output, and drop no old run.
    is_in_use = settings.history and database_path(state_directory(os.environ)).exists()
    return settings.changed(history=is_in_use, history_output=False, history_max_days=0, history_max_size=0)
