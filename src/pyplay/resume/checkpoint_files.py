"""Name, find and delete the checkpoint files in the user's state directory.

A file is named `RUN.PROJECT.COMMAND`. PROJECT is a digest of the working directory, and COMMAND is a digest of the
extra variables and of what selects hosts and tasks. So nothing has to be decrypted to find a checkpoint, or to
see that it is obsolete.
"""

# ruff: noqa: PTH108, PTH109, PTH116, PTH208  # pathlib is slow to import

import os
import re
import time
from contextlib import suppress
lazy from pathlib import Path

from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.state import state_directory
from pyplay.history.pending_work import name_digest
lazy from pyplay.base.user_key import find_key
lazy from pyplay.history.journal import is_open
lazy from pyplay.run.project import Project

KEPT_DAYS = 7
_NAME = r"[0-9a-f-]+(\.[0-9a-f]{16}){2}"


def directory() -> str:
    """Return the directory of the checkpoints, whether or not it exists."""
    return f"{state_directory(os.environ)}/checkpoints"


def names() -> list[str]:
    """Return the names of the files, oldest first. The log of a run that is still running is left out."""
    try:
        return sorted(name for name in os.listdir(directory()) if re.fullmatch(_NAME, name) and not _is_running(name))
    except OSError:
        return []


def _is_running(name: str) -> bool:

    return is_open(Path(directory(), name))


def unexpired() -> list[str]:
    """Return those of `names` that have not expired."""
    return [name for name in names() if not _has_expired(name)]


def _has_expired(name: str) -> bool:
    try:
        return time.time() - os.stat(f"{directory()}/{name}").st_mtime > KEPT_DAYS * 86400
    except OSError:
        return True


def project_part() -> str:
    """Return the part of a name that stands for the working directory. Raises OSError."""
    return f".{name_digest(os.getcwd())}."


def name_for(run_id: str, project: Project) -> str:
    """Return the name for a run of `project` in the working directory. Raises OSError."""
    request, settings = project.request, project.settings
    inventory = request.inventory or (project.options.inventory_sources if "inventory" in settings.origins else ())
    paths = [[*map(os.path.normpath, group)] for group in (request.playbooks, inventory)]
    tags = [*(request.tags or settings.tags_run)], [*(request.skip_tags or settings.tags_skip)]
    selection = (paths, request.limit, *tags, request.start_at_task)
    if request.extra_vars:
        selection += (_keyed_digest(repr([*request.extra_vars])),)
    return run_id + project_part() + name_digest(repr(selection))


def tidy(succeeded: Project | None = None) -> None:
    """Delete the checkpoints that have expired, and those of the command that has just `succeeded`."""
    for name in names():
        with suppress(OSError):
            if _has_expired(name) or (succeeded is not None and name.endswith(name_for("", succeeded))):
                os.unlink(f"{directory()}/{name}")


def _keyed_digest(text: str) -> str:
    """Return a digest from which a secret in `text` cannot be guessed. Without a key, there are no checkpoints."""
    try:
        key = find_key(os.environ)
    except AuthorError:
        return ""
    return key.derive("checkpoint name").digest(text.encode("utf-8", "surrogatepass")) if key else ""
