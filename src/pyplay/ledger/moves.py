"""Moves: renaming a host, stack, task address or resource in the ledger.

Users request moves with a play's `moved` keyword or with `pyplay ledger mv`. Everything here is a pure function.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from typing import NamedTuple

from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.errors import PlaybookError
from pyplay.base.diagnostics.model import Origin
from pyplay.base.source.shapes import is_list, is_map
from pyplay.ledger.model import ChangeRecord, Claim, Key, LedgerEntry, Ownership
from pyplay.ledger.resources.model import ResourceId

_SYNTAX_HINT = "write host:NAME, stack:NAME, address:ADDRESS or key:KIND:IDENTITY, with the same prefix on both sides"


class Move(NamedTuple):
    """A rename from `old` to `new`. `kind` is what is renamed: "host", "stack", "address" or "key"."""

    kind: str
    old: str
    new: str


def move_of(old: object, new: object, origin: Origin | None = None) -> Move:
    """Parse a move from two names such as `host:web1` and `host:web2`. Raises PlaybookError."""
    kind, _, source = str.__str__(str(old)).partition(":")
    new_kind, _, target = str.__str__(str(new)).partition(":")
    is_complete = _is_valid_name(source, kind) and _is_valid_name(target, kind)
    if kind != new_kind or kind not in ("host", "stack", "address", "key") or not is_complete:
        raise PlaybookError.of("bad-move", f"cannot move '{old}' to '{new}'", origin, help=_SYNTAX_HINT)
    move = Move(kind, source, target)
    if source == target or apply_moves(target, kind, [move]) != target:
        raise PlaybookError.of("bad-move", f"cannot move '{old}' into itself", origin, help="move its contents instead")
    return move


def _is_valid_name(name: str, kind: str) -> bool:
    if not name or name.startswith("{{"):  # `moved` is not rendered
        return False
    return kind != "key" or ":" in name  # a key is written KIND:IDENTITY


def moves_of(raw: object, origin: Origin | None) -> list[Move]:
    """Return the moves of a play's `moved`. Raises PlaybookError."""
    if not is_list(raw) or not all(is_map(item) and set(item) == {"from", "to"} for item in raw):
        hint = "write `moved: [{from: 'host:old', to: 'host:new'}]`"
        raise PlaybookError.of("bad-move", "`moved` takes a list of mappings with `from` and `to`", origin, help=hint)
    return [move_of(item["from"], item["to"], getattr(item["from"], "origin", origin)) for item in raw]


def check_order(moves: Sequence[Move], origin: Origin | None) -> None:
    """Raise PlaybookError if applying `moves` a second time would rename something again."""
    for position, move in enumerate(moves):
        if apply_moves(move.new, move.kind, moves[:position]) != move.new:
            message = f"cannot move '{move.old}' to '{move.new}': an earlier entry renames the {move.kind} '{move.new}'"
            hint = "list a chain of moves oldest first; to swap two names, use `pyplay ledger mv`"
            raise PlaybookError.of("bad-move", message, origin, help=hint)


def apply_moves(name: str, kind: str, moves: Iterable[Move]) -> str:
    """Return `name` after applying those `moves` that are of the given `kind`.

    Names inside a moved address, directory or file move with it. For example, moving `path:/a` to `path:/b` also turns
    `path:/a/x` into `path:/b/x`.
    """
    separators = {"address": (" > ",), "key": ("/", "#")}.get(kind, ())
    for move in moves:
        if move.kind == kind and name.startswith(move.old):
            rest = name.removeprefix(move.old)
            if not rest or rest.startswith(separators):
                name = move.new + rest
    return name


def move_entry(entry: LedgerEntry, moves: Sequence[Move]) -> LedgerEntry:
    """Return `entry` with the new names. Its version is unchanged."""
    key = Key(apply_moves(entry.key.scope, "host", moves), *_move_id(entry.key.id, moves))
    claims = _distinct(_move_claim(claim, moves) for claim in entry.claims)
    ended = tuple(_move_claim(claim, moves) for claim in entry.ended)
    needs = tuple(_move_id(need, moves) for need in entry.needs)
    return replace(entry, key=key, needs=needs, claims=claims, ended=ended)


def move_change(record: ChangeRecord, moves: Sequence[Move]) -> ChangeRecord:
    """Return the record of a change with the new names."""
    previous = record.previous and move_entry(record.previous, moves)
    return replace(record, entry=move_entry(record.entry, moves), previous=previous)


def merge_entries(older: LedgerEntry, newer: LedgerEntry) -> LedgerEntry:
    """Merge the two entries of a resource that was recorded under both its old and its new name."""
    # The entry that has seen the first change knows the original state.
    first = newer if older.ownership is Ownership.OBSERVED else older
    return replace(
        newer,
        ownership=first.ownership,
        original=first.original,
        kept=first.kept,
        claims=_distinct((*older.claims, *newer.claims)),
        ended=() if older.claims else newer.ended,
        secret=tuple(sorted({*older.secret, *newer.secret})),
    )


def _move_id(resource: ResourceId, moves: Sequence[Move]) -> ResourceId:
    if resource.kind == "part":  # it moves with its file
        resource = ResourceId("part", _move_id(ResourceId("path", resource.identity), moves).identity)
    return ResourceId(*apply_moves(":".join(resource), "key", moves).split(":", 1))


def _move_claim(claim: Claim, moves: Sequence[Move]) -> Claim:
    return replace(
        claim,
        stack=apply_moves(claim.stack, "stack", moves),
        host=apply_moves(claim.host, "host", moves),
        machine=apply_moves(claim.machine, "host", moves),
        address=apply_moves(claim.address, "address", moves),
        along=tuple(_move_id(item, moves) for item in claim.along),
    )


def _distinct(claims: Iterable[Claim]) -> tuple[Claim, ...]:
    return tuple({claim.claimant: claim for claim in claims}.values())
