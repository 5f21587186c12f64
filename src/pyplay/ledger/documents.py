"""The kinds of documents that pyplay stores, and retrying a write after a conflict."""

from __future__ import annotations

import os
import time
from contextlib import suppress
from typing import TYPE_CHECKING

from pyplay.ledger.errors import ConflictError
from pyplay.ledger.locks import now, who_am_i
from pyplay.ledger.model import Document

if TYPE_CHECKING:
    from collections.abc import Callable

    from pyplay.ledger.base import Batch, Ledger

RUN = "run"
"""By run: `stack`, `operation`, `who`, `began`; once it has ended, `ended` and how much it has `seen` and `changed`."""

MACHINE = "machine"
"""By scope: its `id` and `host_key`, and the `words` that reach it (connection variables, never a password)."""

VOID = "void"
"""By scope and machine id: the entries of a machine that was replaced by another with the same name."""

INTENT = "intent"
"""By scope: the changes that an apply was about to make and has not confirmed."""

PROJECTS = "projects"
"""By stack: the names of the projects that use it. See `pyplay.ledger.projects`."""

_ATTEMPTS = 20


def new_run(stack: str, operation: str) -> Document:
    """Return the document of a run that begins now. Names of runs sort by time."""
    seconds, fraction = divmod(time.time(), 1)
    moment = time.strftime("%Y%m%d-%H%M%S", time.gmtime(seconds))
    name = f"{moment}-{int(fraction * 0x1000):03x}{os.urandom(2).hex()}"
    return Document(RUN, name, {"stack": stack, "operation": operation, "who": who_am_i(), "began": now()})


def update(ledger: Ledger, read_and_change: Callable[[], Batch]) -> None:
    """Write the batch that `read_and_change` makes; it is called again after a conflict. Raises LedgerError."""
    for attempt in range(_ATTEMPTS):
        with suppress(ConflictError):
            ledger.write(read_and_change())
            return
        time.sleep(attempt * os.urandom(1)[0] / 25600)  # jitter
    ledger.write(read_and_change())
