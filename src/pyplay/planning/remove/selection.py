"""`pyplay destroy --only KEY`, which reverts single resources.

A prune keeps a resource whenever it is in doubt, so the user needs a way to say "this one may go". `removal_command`
writes the command that the prune prints for that, and `Selection` restricts the destroy to what it names.
"""

from __future__ import annotations

import shlex
from typing import TYPE_CHECKING

from pyplay.ledger.errors import LedgerError
from pyplay.ledger.model import Key, Ownership
from pyplay.planning.record.editing import matching_entries
from pyplay.startup.dataclass import replace

if TYPE_CHECKING:
    from collections.abc import Iterable, Sequence

    from pyplay.ledger.model import Claim, LedgerEntry
    from pyplay.ledger.store.sql import Ledger
    from pyplay.planning.model.removals import Removal
    from pyplay.run.request import RunRequest

_VALUE_OPTIONS = (
    "stack", "workspace", "connection", "user", "private_key", "connection_password_file", "become_password_file",
)  # fmt: skip
_REPEATED_OPTIONS = ("inventory", "module_path", "vault_id", "vault_password_file")
_FLAGS = ("ask_pass", "ask_become_pass", "ask_vault_pass", "with_data")


class Selection:
    """The resources of `stack` that have one of these `names`, or all of them if there are no names.

    A name is a whole key, never a pattern, since a file may have a `*` in its name. Raises LedgerError.
    """

    def __init__(self, ledger: Ledger, stack: str, names: Sequence[str]) -> None:
        keys = {str(entry.shown): entry.key for entry in matching_entries(ledger, names, stack)} if names else {}
        for name in names:
            if name not in keys:
                hint = "--only takes a whole key, such as web1:path:/etc/motd; `pyplay ledger list` shows them"
                raise LedgerError.of("no-entry", f"the stack {stack} has no resource '{name}'", help=hint)
        self._keys = {keys[name]: name for name in names}

    def has(self, entry: LedgerEntry, claim: Claim) -> bool:
        """Whether the resource is selected, or came along with one that is, as the files of an archive do."""
        if not self._keys or entry.key in self._keys:
            return True
        return any(Key(entry.key.scope, *name) in self._keys for name in claim.along)

    def without_heirs(self, removals: Iterable[Removal]) -> list[Removal]:
        """Return `removals`, in which a named resource that is kept does not pass to the one that needs it.

        It would otherwise go with that one, in a later command that has not named it.
        """
        return [replace(removal, heir=None) if removal.key in self._keys else removal for removal in removals]

    def not_reverted(self, removals: Iterable[Removal]) -> list[str]:
        """Return the names of the resources that keep pyplay's changes in spite of the probed `removals`."""
        reverted = {
            removal.key
            for removal in removals
            if removal.changes or removal.gone or _has_nothing_to_revert(removal.entry)
        }
        return [name for key, name in self._keys.items() if key not in reverted]


def _has_nothing_to_revert(entry: LedgerEntry) -> bool:
    return entry.attributes is None or entry.ownership is Ownership.OBSERVED


def removal_command(request: RunRequest, entries: Iterable[LedgerEntry]) -> str:
    """Return the command that removes the resources of `entries`, and finds the ledger and hosts as `request` does.

    Of `-e`, only files are repeated, because a value may be a password.
    """
    words = ["pyplay", "destroy", *request.playbooks]
    for name in _REPEATED_OPTIONS:
        for value in filter(None, getattr(request, name)):
            words += [_option(name), value]
    for name in _VALUE_OPTIONS:
        if value := getattr(request, name):
            words += [_option(name), value]
    words += [_option(name) for name in _FLAGS if getattr(request, name)]
    for value in request.extra_vars:
        if value.startswith("@"):
            words += ["-e", value]
    for entry in entries:
        words += ["--only", str(entry.shown)]
    return shlex.join(words)


def _option(field: str) -> str:
    return "--" + field.replace("_", "-")
