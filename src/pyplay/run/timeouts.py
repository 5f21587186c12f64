"""Let a regular run use a database that it can do without, so that one that hangs costs the run less than 2 s."""

import importlib
import threading
import time
from collections.abc import Callable
from contextlib import suppress

from pyplay.base.diagnostics.errors import AuthorError
lazy from pyplay.run.project import Project

_SECONDS = 1.8


def without_hanging[T](project: Project, url: str | None, work: Callable[[], T], most: float = _SECONDS) -> T:
    """Return what `work` returns, which uses the database at `url`. Raises AuthorError, also if that takes too long.

    All of a command's requests to one server share the time, and this one gets at `most` that many seconds of it. The
    work goes on after that. A file is always waited for.
    """
    if not url or "://" not in url:
        return work()
    results: list[T] = []
    errors: list[Exception] = []

    def call() -> None:
        try:
            results.append(work())
        except Exception as error:  # noqa: BLE001  # raised again in the caller's thread
            errors.append(error)

    waited = project.database_waits.get(url, 0)
    if waited < _SECONDS:
        _load_driver()
        thread = threading.Thread(target=call, daemon=True)  # it must not hold up the exit either
        thread.start()
        began = time.monotonic()
        thread.join(min(most, _SECONDS - waited))
        project.database_waits[url] = waited + time.monotonic() - began
    if errors:
        raise errors[0]
    if not results:
        raise AuthorError.of("database", f"the database did not respond within {_SECONDS} s")
    return results[0]


def _load_driver() -> None:
    """Import psycopg, which on a busy machine would use up the server's time. The work reports if it is missing."""
    with suppress(ImportError):
        importlib.import_module("psycopg")
