"""Select ledger entries by pattern and change them, for the subcommands of `pyplay ledger`.

With these, a user corrects the ledger: `own` lets pyplay remove a pre-existing resource, and `forget` makes it stop
managing one. No host is contacted. Each edit takes the ledger's locks, so that it cannot interfere with an apply.

A pattern is matched against an entry's key, such as `web1:path:/etc/motd`.
"""

from collections.abc import Callable, Iterable, Iterator, Sequence
from fnmatch import fnmatchcase

from pyplay.base.dataclass import replace
from pyplay.language.playbook.addresses import spellings
from pyplay.ledger.errors import ONLY_APPLY_RECORDS, LedgerError
from pyplay.ledger.host_data import hosts_with_documents, rename_documents
from pyplay.ledger.kinds.intent import INTENT, all_intents, replace_intents
from pyplay.ledger.kinds.machine import MACHINE
from pyplay.ledger.kinds.renaming import Renaming
from pyplay.ledger.lock_names import scope_lock
from pyplay.ledger.model import WORKSPACE, LedgerEntry, Ownership, Transaction
from pyplay.ledger.moves import move_of
from pyplay.ledger.store import dump
from pyplay.ledger.store.moved import MovedLedger
from pyplay.ledger.store.sql import Ledger
from pyplay.state.recording.controller.opening import locks_of, record_key
lazy from pyplay.run.project import Project


def matches(entry: LedgerEntry, patterns: Sequence[str], stack: str | None = None) -> bool:
    """Whether `entry` has a key that matches one of `patterns`, and is claimed by `stack`.

    Only `*` is special in a pattern. If `patterns` is empty, every key matches. If `stack` is None, claims are ignored.
    A hidden key also matches if it is written out in full.
    """
    key = str(entry.shown)
    is_named = str(entry.key) in patterns
    if patterns and not is_named and not any(matches_pattern(key, pattern) for pattern in patterns):
        return False
    return stack is None or any(claim.stack == stack for claim in entry.last_claims)


def matches_pattern(text: str, pattern: str) -> bool:
    """Whether `text` matches `pattern`, in which only `*` is special, unless a backslash precedes it."""
    return fnmatchcase(text, pattern.replace("[", "[[]").replace("?", "[?]").replace(r"\*", "[*]"))


def matching_entries(
    ledger: Ledger, patterns: Sequence[str], stack: str | None = None, *, with_members: bool = True
) -> Iterator[LedgerEntry]:
    """Yield the entries that match `patterns` and `stack`, sorted by key. Scopes that cannot match are not read."""
    prefixes = [pattern.partition("*")[0] for pattern in patterns] or [""]
    for scope in ledger.scopes(stack):
        if any(prefix.startswith(f"{scope}:") or scope.startswith(prefix) for prefix in prefixes):
            stored = ledger.entries(scope) if with_members else ledger.entries_without_members(scope)
            entries = sorted(stored.values(), key=lambda entry: entry.shown)
            yield from (entry for entry in entries if matches(entry, patterns, stack))


def as_stored(ledger: Ledger, pattern: str) -> str:
    """Return `pattern` in the form of the ledger's keys.

    An absolute path stands for that path on any host, or else for its lines and blocks. Loop items become digests, if
    the ledger hides them.
    """
    if pattern.startswith("/"):
        forms = [pattern, f"*:path:{pattern}", f"*:part:{pattern}", f"*:part:{pattern}#*"]
    elif "data:" in pattern:  # only the key of a `data` resource has an address
        forms = spellings(pattern, ledger.codec.item_digest)
    else:
        return pattern
    return next((form for form in forms if any(matching_entries(ledger, [form]))), pattern)


def matching_intents(ledger: Ledger, patterns: Sequence[str], stack: str | None = None) -> list[LedgerEntry]:
    """Return the matching entries among the open intents.

    An intent is open while the outcome of its change is unknown.
    """
    planned = (intent.entry for intent in all_intents(ledger))
    return [entry for entry in planned if matches(entry, patterns, stack)]


def check_each_matches(entries: Sequence[LedgerEntry], patterns: Sequence[str]) -> None:
    """Raise LedgerError if any of `patterns` matches none of `entries`."""
    for pattern in patterns:
        if not any(matches(entry, [pattern]) for entry in entries):
            hint = "keys look like web1:path:/etc/motd and may contain *; run `pyplay ledger list` to see them"
            raise LedgerError.of("no-entry", f"'{pattern}' is not in the ledger", help=hint)


def _edit(
    project: Project,
    ledger: Ledger,
    patterns: Sequence[str],
    operation: str,
    change: Callable[[LedgerEntry], LedgerEntry],
) -> list[LedgerEntry]:
    """Lock the entries that `patterns` select, apply `change` to each, and return them. Raises LedgerError."""
    stack = project.request.stack
    with locks_of(project, ledger, f"ledger {operation}") as locks:
        locks.take({scope_lock(entry.key.scope) for entry in matching_entries(ledger, patterns, stack)})
        entries = list(matching_entries(ledger, patterns, stack))  # again, since they may have changed before the lock
        check_each_matches(entries, patterns)
        transaction = Transaction(durable=True)
        for entry in entries:
            edited = change(entry)
            if edited != entry:
                transaction.put.append(edited)
        ledger.write(transaction)
    return entries


def own(project: Project, ledger: Ledger, patterns: Sequence[str]) -> list[LedgerEntry]:
    """Treat the resources that `patterns` select as created by pyplay, and return their entries."""

    def owned(entry: LedgerEntry) -> LedgerEntry:
        entry = replace(entry, claims=entry.last_claims, ended=())  # one that a prune has left is an orphan again
        if entry.ownership is Ownership.OWNED:
            return entry
        return replace(entry, ownership=Ownership.OWNED, original=None, kept="")  # it has no earlier state to restore

    return _edit(project, ledger, patterns, "own", owned)


def untaint(project: Project, ledger: Ledger, patterns: Sequence[str]) -> list[LedgerEntry]:
    """Clear the taint of the entries that `patterns` select, and return those that had one."""
    entries = _edit(project, ledger, patterns, "untaint", lambda entry: replace(entry, tainted=False))
    return [entry for entry in entries if entry.tainted]


def move(project: Project, ledger: Ledger, old: str, new: str) -> None:
    """Rename `old` to `new`; see `ledger.moves`. Raises AuthorError."""
    moved = MovedLedger(ledger, [move_of(old, new)])
    with locks_of(project, ledger, "ledger mv") as locks:
        has_workspace = bool(ledger.lineage())  # a workspace gets that id with its first write
        locks.take([WORKSPACE] if has_workspace else ())
        if not moved.make_moves():
            hint = "run `pyplay ledger show '*'` to see the names"
            raise LedgerError.of("no-entry", f"'{old}' is not in the ledger", help=hint)


def check_exists(ledger: Ledger) -> None:
    """Raise LedgerError if the workspace has never been written to."""
    if not ledger.lineage():
        message = f"the ledger {ledger.database.shown} has no workspace {ledger.workspace}"
        hint = f"{ONLY_APPLY_RECORDS}\notherwise, check --workspace and the current directory"
        raise LedgerError.of("empty-ledger", message, help=hint)


def adopt_key(project: Project, ledger: Ledger) -> None:
    """Make the user's key that of the workspace. Raises LedgerError."""
    check_exists(ledger)
    with locks_of(project, ledger, "ledger adopt-key") as locks:
        locks.take([WORKSPACE])
        record_key(ledger)


def push(project: Project, ledger: Ledger, lines: Iterable[bytes], *, force: bool) -> None:
    """Lock the workspace, and replace it with a dump. Raises LedgerError."""
    with locks_of(project, ledger, "ledger push") as locks:
        locks.take([WORKSPACE])
        dump.push(ledger, lines, force=force)


def rebind(project: Project, ledger: Ledger, hosts: Sequence[str]) -> None:
    """Forget the anchors by which the ledger recognizes `hosts`: their addresses and host keys. Raises LedgerError."""
    transaction = Transaction(durable=True)
    with locks_of(project, ledger, "ledger rebind") as locks:
        locks.take(set(map(scope_lock, hosts)))
        for name in set(hosts):
            known = MACHINE.stored(ledger, name)
            if not known.value:
                hint = "run `pyplay ledger list` to see the hosts"
                raise LedgerError.of("no-entry", f"'{name}' is not in the ledger", help=hint)
            transaction.put.append(known.with_value({**known.value, "anchors": []}))
        ledger.write(transaction)


def forget(project: Project, ledger: Ledger, patterns: Sequence[str]) -> list[str]:
    """Delete the entries and intents that `patterns` select, and return their keys for display.

    A pattern such as `web1:*`, which selects all that a host can have, also deletes the host's documents. If there is
    nothing else, the result has its name. With `--stack`, only that stack's claims and documents are deleted, and an
    entry stays if other stacks still claim it.
    """
    stack = project.request.stack
    with locks_of(project, ledger, "ledger forget") as locks:
        entries = [*matching_entries(ledger, patterns, stack), *matching_intents(ledger, patterns, stack)]
        scopes = {entry.key.scope for entry in entries}
        known = scopes | hosts_with_documents(ledger, stack)
        hosts_by_pattern = {pattern: {host for host in known if _names_host(pattern, host)} for pattern in patterns}
        check_each_matches(entries, [pattern for pattern in patterns if not hosts_by_pattern[pattern]])
        hosts = set[str]().union(*hosts_by_pattern.values())
        locks.take(set(map(scope_lock, scopes | hosts)))
        transaction = Transaction(durable=True)
        for scope in scopes:
            _forget_in(ledger, scope, patterns, stack, transaction)
        ledger.write(transaction)
        if hosts:
            rename_documents(ledger, Renaming(forgotten=hosts, forgotten_in=stack))
    return [*(str(entry.shown) for entry in entries), *sorted(hosts - scopes)]


def _names_host(pattern: str, host: str) -> bool:
    """Whether `pattern` matches every key that `host` can have."""
    return pattern.endswith("*") and matches_pattern(f"{host}:", pattern)


def _forget_in(
    ledger: Ledger, scope: str, patterns: Sequence[str], stack: str | None, transaction: Transaction
) -> None:
    """Add to `transaction` what `forget` does in one scope. If nothing is left there, its machine is forgotten too."""
    entries = ledger.entries(scope)
    stored = INTENT.stored(ledger, scope)
    selected = [entry for entry in entries.values() if matches(entry, patterns, stack)]
    for entry in selected:
        of_other_stacks = tuple(claim for claim in entry.claims if claim.stack != stack)
        if stack is not None and of_other_stacks:
            transaction.put.append(replace(entry, claims=of_other_stacks))
        else:
            transaction.remove.append(entries.pop(entry.key))
    still_open = [intent for intent in stored.value if not matches(intent.entry, patterns, stack)]
    replace_intents(ledger, stored, still_open, transaction)
    if not entries and not still_open:
        transaction.remove.append(MACHINE.stored(ledger, scope).document)
