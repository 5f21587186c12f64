"""Choosing entries by pattern, and changing them by hand."""

from __future__ import annotations

from fnmatch import fnmatchcase
from typing import TYPE_CHECKING

from pyplay.cli.planning.ledger.opening import locks_of
from pyplay.ledger import intents
from pyplay.ledger.base import Batch, Ledger
from pyplay.ledger.documents import INTENT, MACHINE
from pyplay.ledger.errors import LedgerError
from pyplay.ledger.locks import scope_lock
from pyplay.startup.dataclass import replace

if TYPE_CHECKING:
    from collections.abc import Callable, Iterator, Sequence

    from pyplay.cli.running.session import Session
    from pyplay.ledger.model import Entry


def matches(entry: Entry, patterns: Sequence[str], stack: str | None = None) -> bool:
    """Whether `stack` claims `entry`, and one of `patterns` matches its key. Only `*` is special in them."""
    key = str(entry.shown)
    fits = not patterns or any(fnmatchcase(key, each.replace("[", "[[]").replace("?", "[?]")) for each in patterns)
    return fits and (stack is None or any(claim.stack == stack for claim in entry.claims))


def chosen(ledger: Ledger, patterns: Sequence[str], stack: str | None = None) -> Iterator[Entry]:
    """Yield the entries that match, ordered by key. Only scopes that can match are read."""
    starts = [each.partition("*")[0] for each in patterns] or [""]
    for scope in ledger.scopes(stack):
        if any(start.startswith(f"{scope}:") or scope.startswith(start) for start in starts):
            entries = sorted(ledger.entries(scope).values(), key=lambda entry: entry.shown)
            yield from (entry for entry in entries if matches(entry, patterns, stack))


def unconfirmed(ledger: Ledger, patterns: Sequence[str], stack: str | None = None) -> list[Entry]:
    """Return the entries of the open intents that match."""
    planned = (intent.entry for document in ledger.documents(INTENT) for intent in intents.read(ledger, document))
    return [entry for entry in planned if matches(entry, patterns, stack)]


def check_each_matches(entries: Sequence[Entry], patterns: Sequence[str]) -> None:
    """Raise LedgerError for a pattern that fits none of `entries`."""
    for pattern in patterns:
        if not any(matches(entry, [pattern]) for entry in entries):
            hint = "keys look like web1:path:/etc/motd and may contain *; run `pyplay ledger list` to see them"
            raise LedgerError.of("no-entry", f"'{pattern}' is not in the ledger", help=hint)


def edit(session: Session, ledger: Ledger, operation: str, change: Callable[[Entry], Entry]) -> list[Entry]:
    """Change the entries that the command names, under their locks, and return them. Raises LedgerError."""
    patterns, stack = session.words.keys, session.words.stack
    with locks_of(session, ledger, f"ledger {operation}") as locks:
        locks.take({scope_lock(entry.key.scope) for entry in chosen(ledger, patterns, stack)})
        entries = list(chosen(ledger, patterns, stack))
        check_each_matches(entries, patterns)
        ledger.write(Batch(put=[new for entry in entries if (new := change(entry)) != entry], durable=True))
    return entries


def forget(session: Session, ledger: Ledger) -> list[Entry]:
    """Drop the entries and intents that the command names; with `--stack`, only that stack's claims on them."""
    patterns, stack = session.words.keys, session.words.stack
    with locks_of(session, ledger, "ledger forget") as locks:
        named = [*chosen(ledger, patterns, stack), *unconfirmed(ledger, patterns, stack)]
        check_each_matches(named, patterns)
        scopes, batch = {entry.key.scope for entry in named}, Batch(durable=True)
        locks.take(set(map(scope_lock, scopes)))
        for scope in scopes:
            _forget_in(ledger, scope, patterns, stack, batch)
        ledger.write(batch)
    return named


def _forget_in(ledger: Ledger, scope: str, patterns: Sequence[str], stack: str | None, batch: Batch) -> None:
    entries, document = ledger.entries(scope), ledger.document(INTENT, scope)
    for entry in [each for each in entries.values() if matches(each, patterns, stack)]:
        if others := tuple(claim for claim in entry.claims if stack not in (None, claim.stack)):
            batch.put.append(replace(entry, claims=others))
        else:
            batch.remove.append(entries.pop(entry.key))
    still_open = [each for each in intents.read(ledger, document) if not matches(each.entry, patterns, stack)]
    intents.store(ledger, document, still_open, batch)
    if not entries and not still_open:
        batch.remove.append(ledger.document(MACHINE, scope))
