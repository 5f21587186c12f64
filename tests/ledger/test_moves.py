"""What a move renames, and what it leaves."""

import pytest

from pyplay.base.diagnostics.errors import PlaybookError
from pyplay.ledger.model import ChangeRecord, Claim, Key, LedgerEntry, Ownership
from pyplay.ledger.moves import apply_moves, merge_entries, move_change, move_of, moves_of
from pyplay.ledger.resources.model import Change, ResourceId


@pytest.mark.parametrize(("kind", "name", "moved"), [
    ("host", "a:a", "b:b"),
    ("host", "a:ab", "a:ab"),
    ("host", "a:a/x", "a:a/x"),
    ("host", "/x", "/x"),
    ("address", "a:a > task", "b:b > task"),
    ("key", "a:a/x", "b:b/x"),
    ("key", "a:a#line", "b:b#line"),
    ("key", "/x", "/x"),
])  # fmt: skip
def test_a_name_moves_with_what_it_is_inside_of(kind, name, moved):
    moves = [move_of(f"{kind}:a:a", f"{kind}:b:b")]
    assert (apply_moves(name, kind, moves), apply_moves(name, "stack", moves)) == (moved, name)


@pytest.mark.parametrize(("old", "new"), [("host:", "host:b"), ("host:a", "host:{{ b }}"), ("play:a", "play:b"), ("host:a", "host:a"), ("host:a", "stack:b")])  # fmt: skip
def test_an_incomplete_move_is_refused(old, new):
    with pytest.raises(PlaybookError, match="cannot move"):
        move_of(old, new)


@pytest.mark.parametrize("written", [None, {}, [["from", "to"]], [{"from": "host:a", "to": "host:b", "why": "c"}]])
def test_moved_takes_only_pairs(written):
    with pytest.raises(PlaybookError, match="takes a list"):
        moves_of(written, None)


def test_every_name_in_a_change_is_moved():
    def change(name):
        path = ResourceId("path", f"/{name}/file")
        claim = Claim(stack=name, host=name, machine=name, address=name, along=(path,))
        key = Key(name, "part", f"/{name}/file#line")
        entry = LedgerEntry(key=key, needs=(path,), claims=(claim,), ended=(claim,))
        return ChangeRecord(change=Change.UPDATE, entry=entry, previous=entry)

    moves = [move_of(f"{kind}old", f"{kind}new") for kind in ("host:", "stack:", "address:", "key:path:/")]
    assert move_change(change("old"), moves) == change("new")


@pytest.mark.parametrize(("ownership", "first"), [("observed", "newer"), ("owned", "older"), ("adopted", "older")])
@pytest.mark.parametrize("is_claimed", [True, False])
def test_two_entries_of_one_resource_keep_the_first_original(ownership, first, is_claimed):
    def entry(name, **fields):
        return LedgerEntry(key=Key("h", "path", name), original={"of": name}, kept=name, secret=(name,), **fields)

    claims = (Claim(stack="s", host="h", address="a"),)
    older = entry("older", ownership=Ownership(ownership), claims=claims * is_claimed)
    merged = merge_entries(older, entry("newer", ended=claims))
    assert (merged.ownership, merged.original, merged.kept) == (ownership, {"of": first}, first)
    assert (merged.claims, merged.ended) == ((claims, ()) if is_claimed else ((), claims))
    assert (merged.key.identity, merged.secret) == ("newer", ("newer", "older"))
