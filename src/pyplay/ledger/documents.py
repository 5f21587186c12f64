"""The kinds of document in the ledger, and `update`, which retries a write after a conflict.

A kind that names a host or a stack needs a row in `host_data.KINDS`.
"""

from __future__ import annotations

import os
import time
from contextlib import suppress
from typing import TYPE_CHECKING

from pyplay.ledger.errors import ConflictError
from pyplay.ledger.model import HOST_KIND, INTENT_KIND, REKEYED_KIND

if TYPE_CHECKING:
    from collections.abc import Callable

    from pyplay.ledger.model import Transaction
    from pyplay.ledger.store.sql import Ledger

RUN = "run"
"""One document per run. See `pyplay.ledger.kinds.run`."""

APPLIED = "applied"
"""One document per saved plan that was applied, named by its fingerprint, with the `run`, `who` and `began`."""

MACHINE = "machine"
"""One document per scope, with the machine's `id`, `host_key`, `anchors` and `bindings`. See `pyplay.ledger.machines`.

The key `words` holds the connection variables with which the machine was reached. They never include a password.
"""

VOID = "void"
"""One document per replaced machine, with its record as `machine`, and the `entries` that were set aside."""

INTENT = INTENT_KIND
"""One document per scope, with the changes that an apply was about to make and has not yet confirmed."""

PROJECTS = "projects"
"""One document per stack or playset, with the names of the projects that use it. See `pyplay.ledger.projects`."""

SOURCES = "sources"
"""One document per set of inventory sources, with their names. Its own name is the value of `Claim.sources`."""

RENEWALS = "renewals"
"""One document per stack and scope, with the read records of its claims. """

READS, TASKS = "reads", "tasks"
"""What read records share: what a run has read, and which tasks it had. Each is named by the digest of its body."""

SUPERSEDED = "superseded"
"""One document per run that has read other sources than earlier runs, with the read records that it has replaced."""

WANTED = "wanted"
"""One document per stack, which says which run last wanted each claim. """

HOST = HOST_KIND
"""One document per stack and host. See `pyplay.ledger.kinds.host_record`."""

PENDING = "owed"
"""One document per stack and host, with its pending work. It is separate because many tasks rewrite it."""

ACTION_HOSTS = "action hosts"
"""One document per stack, with the host of each action that runs on only one.

See `state.recording.controller.applied_actions`.
"""

KEY = "key"
"""One document, whose body is a digest that identifies the key of the workspace's secrets."""

REKEYED = REKEYED_KIND
"""One document per key that `ledger rekey` has introduced or replaced, named by its fingerprint. See `ledger.key`."""

SECRETS = "secrets"
"""One document, with a keyed digest of each secret that a run has known. See `pyplay.ledger.old_secrets`."""

SECRET_RUNS = "secret runs"  # noqa: S105  # a name
"""One document per machine on which a run with secrets has worked. See `pyplay.ledger.secret_runs`."""

OBSERVED = "observed"
"""One document per machine, with the files that changed while commands ran. See `pyplay.ledger.observed_files`."""

BASELINE, BASELINE_FILES = "baseline", "baseline files"
"""Two documents per machine, with the expected state of its watched directories. See `pyplay.ledger.baselines`."""

REVISION = "revision"
"""One document per stored revision, with the names of its blobs. See `pyplay.ledger.revisions`."""

MOVES = "moves"
"""One document per renaming, with its moves. Its name is a `timed_name`."""

_ATTEMPTS = 20


def update(ledger: Ledger, read_and_change: Callable[[], Transaction]) -> None:
    """Call `read_and_change` and write the transaction that it returns. After a conflict, do both again.

    Raises LedgerError.
    """
    for attempt in range(_ATTEMPTS):
        with suppress(ConflictError):
            ledger.write(read_and_change())
            return
        time.sleep(attempt * os.urandom(1)[0] / 25600)  # jitter
    ledger.write(read_and_change())
