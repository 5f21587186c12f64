"""`pyplay destroy --only KEY`, which reverts single resources.

A prune keeps a resource whenever it is in doubt, so the user needs a way to say "this one may go". `removal_command`
writes the command that the prune prints for that, and `Selection` restricts the destroy to what it names.

A resource that a prune or destroy does not remove is *left*: its entry stays, with its claims set aside as ended. It is
looked at again only if the user names it, or allows its data to go.
"""

from __future__ import annotations

import shlex
from typing import TYPE_CHECKING

from pyplay.base.dataclass import replace
from pyplay.ledger.errors import LedgerError
from pyplay.ledger.model import Key, Ownership
from pyplay.planning.edit.editing import matching_entries
from pyplay.planning.remove.common.dispositions import describe
from pyplay.report.shown import join_names

if TYPE_CHECKING:
    from collections.abc import Callable, Collection, Iterable, Iterator, Sequence

    from pyplay.ledger.model import Claim, LedgerEntry
    from pyplay.ledger.resources.model import ResourceId
    from pyplay.ledger.store.sql import Ledger
    from pyplay.planning.model.removals import Orphans, Removal
    from pyplay.run.request import RunRequest

_LEDGER_OPTIONS = ("vault_id", "vault_password_file", "ask_vault_pass", "workspace")
_HOST_OPTIONS = (
    "inventory", "module_path", "connection", "user", "private_key", "connection_password_file", "become_password_file",
    "ask_pass", "ask_become_pass", "extra_vars",
)  # fmt: skip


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

    @property
    def named(self) -> Collection[Key]:
        """The resources that the user has named."""
        return self._keys.keys()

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

    def not_reverted(self, removals: Iterable[Removal], *, force: bool) -> list[str]:
        """Return the names of the resources that keep pyplay's changes in spite of the probed `removals`."""
        reverted = {
            removal.key
            for removal in removals
            if removal.changes or removal.gone or _has_nothing_to_revert(removal.entry, force=force)
        }
        return [name for key, name in self._keys.items() if key not in reverted]


def _has_nothing_to_revert(entry: LedgerEntry, *, force: bool) -> bool:
    return entry.attributes is None or (entry.ownership is Ownership.OBSERVED and not force)


def reopened(entries: Iterable[LedgerEntry], is_asked_for: Callable[[LedgerEntry, Claim], bool]) -> list[LedgerEntry]:
    """Return `entries`, in which the left ones that the user asks for have their claims again."""
    return [
        replace(entry, claims=entry.ended, ended=()) if entry.ended and is_asked_for(entry, entry.ended[0]) else entry
        for entry in entries
    ]


def count_left(entries: Collection[LedgerEntry], stack: str, managed: Collection[ResourceId] = ()) -> int:
    """Return how many of one scope's `entries` `stack` has left, apart from those that are `managed` again."""
    left = [entry for entry in entries if entry.attributes is not None and any(c.stack == stack for c in entry.ended)]
    in_use = {*managed, *(entry.key.id for entry in entries if entry.claims)} if left else set["ResourceId"]()
    return sum(in_use.isdisjoint((entry.key.id, *entry.ended[0].along)) for entry in left)


def left_note(count: int) -> tuple[str, ...]:
    """Return the note on so many left resources, if there are any."""
    subject = "1 resource without a task remains" if count == 1 else f"{count} resources without a task remain"
    return (f"{subject} on the hosts, marked (left) in `pyplay ledger list`.",) if count else ()


def with_commands(orphans: Orphans, request: RunRequest, stack: str) -> Orphans:
    """Return `orphans` with the beginnings of the commands that remove and forget a resource of `stack`."""
    forget = shlex.join(("pyplay", "ledger", "forget", "--stack", stack, *_options(request, _LEDGER_OPTIONS)))
    destroy = removal_command(replace(request, with_data=False), ())
    return replace(orphans, destroy_command=destroy, forget_command=forget)


def removal_command(request: RunRequest, entries: Iterable[LedgerEntry]) -> str:
    """Return the command that removes the resources of `entries`, and finds the ledger and hosts as `request` does."""
    options = _options(request, (*_HOST_OPTIONS, *_LEDGER_OPTIONS, "stack", "with_data"))
    selection = (word for entry in entries for word in ("--only", str(entry.shown)))
    return shlex.join(("pyplay", "destroy", *request.playbooks, *options, *selection))


def suspects_note(request: RunRequest, orphans: Sequence[LedgerEntry]) -> tuple[str, ...]:
    """Return the lines that name the `orphans` of hosts that fail, and the command that removes them."""
    if not orphans:
        return ()
    names = join_names(list(dict.fromkeys(map(describe, orphans))))
    return (
        f"These orphans are still there, and may cause the failure: {names}.",
        "If they do, remove them with this command, and apply again:",
        f"  {removal_command(request, orphans)}",
    )


def undo_command(request: RunRequest, run: str) -> str:
    """Return the command that undoes `run`, which `request` has made, and runs its handlers."""
    options = _options(request, (*_HOST_OPTIONS, *_LEDGER_OPTIONS))
    return shlex.join(("pyplay", "undo", run, *request.playbooks, "--run-handlers", *options))


def _options(request: RunRequest, names: Iterable[str]) -> Iterator[str]:
    """Yield the words that repeat options of `request`. Of `-e`, only files are, because a value may be a password."""
    for name in names:
        option, given = "--" + name.replace("_", "-"), getattr(request, name)
        if name == "extra_vars":
            option, given = "-e", [value for value in given if value.startswith("@")]
        if given is True:
            yield option
        elif given:
            for value in filter(None, [given] if isinstance(given, str) else given):
                yield from (option, value)
