"""Open a stored revision in a forked process, so that a prune can plan it (see `removal.orphans.experiment`).

The process has no terminal to ask or write on, and the plugins and settings that it loads end with it. It logs in to
hosts with the options and passwords of the current command.
"""

import os
import pickle
import signal
import traceback
from collections.abc import Callable, Collection
from contextlib import suppress
from pathlib import Path
from typing import Any

from pyplay.base.config.settings import load_settings
from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.fork_safety import fork
from pyplay.base.source import inputs
from pyplay.language.inventory.patterns import HostNames
from pyplay.ledger.revisions import load_revision
from pyplay.ledger.store.sql import Ledger
from pyplay.run.console import Console
from pyplay.run.opening import open_quietly
from pyplay.run.project import Project
from pyplay.run.request import Caller
from pyplay.state.plan.model.snapshot import LISTING, STAT, Failure, records_of
from pyplay.state.plan.snapshot.revision import Revision, RevisionRecorder
from pyplay.state.recording.api import open_ledger

_STATE_DIRECTORY = ".pyplay"  # the first apply creates this directory
_OPTIONS_OF_REVISION = ("playbooks", "inventory", "extra_vars", "module_path", "become", "become_user", "become_method")


def with_revision[T](
    project: Project, root: str, name: str, hosts: Collection[str], work: Callable[[Project, Console, Ledger], T]
) -> tuple[T | None, str]:
    """Call `work` with the revision `name`, as if it were checked out at `root`, limited to `hosts`.

    Return its result and "", or else None and the reason why there is no result.
    """
    reader, writer = os.pipe()
    if (pid := fork()) == 0:
        try:
            null = os.open(os.devnull, os.O_RDWR)
            for descriptor in range(3):  # stdin, stdout and stderr
                os.dup2(null, descriptor)
            try:
                result = _run_in_child(project, root, name, hosts, work)
            except Exception as error:  # noqa: BLE001  # an old revision may fail in any way
                result = None, _describe(error)
            with os.fdopen(writer, "wb") as pipe:
                pickle.dump(result, pipe)
        finally:
            os._exit(0)
    os.close(writer)
    try:
        with os.fdopen(reader, "rb") as pipe:
            return pickle.load(pipe)  # noqa: S301  # our own process has written it
    except EOFError, pickle.UnpicklingError:
        return None, "its process ended without a result"
    except BaseException:
        os.kill(pid, signal.SIGTERM)
        raise
    finally:
        os.waitpid(pid, 0)


def _describe(error: Exception) -> str:
    """Return the kind and location of `error`. Its message may quote a secret that only the revision has."""
    if isinstance(error, AuthorError):
        first = error.diagnostics[0]
        return f"it fails with error[{first.code}]" + (f" at {first.origin}" if first.origin else "")
    frame = traceback.extract_tb(error.__traceback__)[-1]
    return f"it fails with {type(error).__name__} at {frame.filename}:{frame.lineno}"


def _run_in_child[T](
    current: Project, root: str, name: str, hosts: Collection[str], work: Callable[[Project, Console, Ledger], T]
) -> tuple[T | None, str]:
    ledger = open_ledger(current)  # the parent's connection cannot be shared
    stored = load_revision(ledger, name)
    revision = stored and Revision.unpacked(stored).moved_to(root)
    if not revision:
        return None, "it is not stored, or cannot be read"
    if _is_current(revision, current.request.options()):
        return None, "it equals the current project"
    os.chdir(revision.snapshot.directory)
    options = {option: revision.options[option] for option in _OPTIONS_OF_REVISION}
    request = replace(current.request, **options, limit=HostNames(",".join(hosts)), flush_cache=False, verbose=0)
    reads = RevisionRecorder(revision.snapshot)
    reads.use_vault(current.vault)
    with reads.installed():
        settings = load_settings(inputs.environ(), inputs.getcwd()).changed(log_path=None)
        project, console = open_quietly(request, Caller(settings=settings), earlier=current)
        project.playbooks = project.load_plays()
        return work(project, console, ledger), ""


def _is_current(revision: Revision, options: dict[str, Any]) -> bool:
    """Whether the checkout and `options` are those of `revision`, with no new file where the revision looked."""
    records = revision.snapshot.all_records()
    # The snapshot lists the paths that the revision found missing, and the directories that it listed.
    absent = (path for path, status in records_of(records, STAT) if isinstance(status, Failure))
    listings = ((path, names) for path, names in records_of(records, LISTING) if not isinstance(names, Failure))
    with suppress(OSError):
        if not revision.is_checked_out(options) or list(options["inventory"]) != list(revision.options["inventory"]):
            return False
        if any(Path(path).exists() for path in absent if _STATE_DIRECTORY not in Path(path).parts):
            return False
        return all(set(os.listdir(path)) - {_STATE_DIRECTORY} <= set(names) for path, names in listings)  # noqa: PTH208
    return False
