"""Ledger errors. Like option errors, each is shown as one line with a suggested fix.

LedgerError          the database cannot be opened, read or written
├── ConflictError    a row has changed since it was read
├── DroppedError     the server has ended the connection
├── StaleError       the ledger has changed since a plan was made
└── LockedError      another process holds a lock
"""

from pyplay.base.diagnostics.errors import AuthorError

ONLY_APPLY_RECORDS = (
    "by default, a regular run is not recorded in the ledger; "
    "run `pyplay apply PLAYBOOK` or `pyplay ledger import PLAYBOOK` first"
)


class LedgerError(AuthorError):
    """The ledger cannot be used."""


class ConflictError(LedgerError):
    """Another process changed a row after it was read, so the transaction was not written."""


class DroppedError(LedgerError):
    """The server has ended the connection."""


class StaleError(LedgerError):
    """The ledger has changed since a plan was made."""

    exit_code = 6  # the same as when a host no longer matches the plan


class LockedError(LedgerError):
    """Another process holds a lock."""


def rekeyed_error(workspace: str, replacement: str) -> LedgerError:
    """Return the error for a key that has a `LedgerKey.replacement`."""
    message = f"the ledger's workspace {workspace} was rekeyed {replacement}, and no longer accepts this key"
    return LedgerError.of("ledger-key", message, help="provide the new key in PYPLAY_KEY or PYPLAY_KEY_FILE")


def abridged(names: list[str]) -> str:
    """Return the first three of `names` for a message, and how many more there are."""
    shown = ", ".join(sorted(names)[:3])
    if len(names) > 3:
        return f"{shown} and {len(names) - 3} more"
    return shown
