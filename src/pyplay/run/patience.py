"""Let a plain run use a database that it can do without, so that one that hangs costs the run less than 2 s."""

from __future__ import annotations

import importlib
import threading
from contextlib import suppress
from typing import TYPE_CHECKING, TypeVar

from pyplay.diagnostics.errors import AuthorError

if TYPE_CHECKING:
    from collections.abc import Callable

    from pyplay.run.project import Project

T = TypeVar("T")
_SECONDS = 1.5


def without_hanging(project: Project, url: str | None, work: Callable[[], T]) -> T:
    """Return what `work` returns, which uses the database at `url`. Raises AuthorError, also if that takes too long.

    A server that has not answered once is not asked again by this command. A file is always waited for.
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

    if url not in project.silent_databases:
        _load_driver()
        thread = threading.Thread(target=call, daemon=True)  # it must not hold up the exit either
        thread.start()
        thread.join(_SECONDS)
    if errors:
        raise errors[0]
    if not results:
        project.silent_databases.add(url)
        raise AuthorError.of("database", f"the database has not answered within {_SECONDS} s")
    return results[0]


def _load_driver() -> None:
    """Import psycopg, which on a busy machine would use up the server's time. The work reports if it is missing."""
    with suppress(ImportError):
        importlib.import_module("psycopg")
