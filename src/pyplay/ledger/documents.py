"""`update` repeats a write of documents or entries if another process has changed them meanwhile."""

import os
import time
from collections.abc import Callable
from contextlib import suppress

from pyplay.ledger.errors import ConflictError
lazy from pyplay.ledger.model import Transaction
lazy from pyplay.ledger.store.sql import Ledger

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
