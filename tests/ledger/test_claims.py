"""What one report makes of a ledger entry."""

import pytest
from plan_steps import resource

from pyplay.ledger.claims import Report, apply_report, by_claimant, displaced_by, undo_data_without_drift
from pyplay.ledger.model import LAYOUT, SECRET_TEXT, WATCHES, Claim, Key, LedgerEntry, Ownership, Unreadable

KEY = Key("h", "path", "/a")
OWNED, ADOPTED, OBSERVED = Ownership.OWNED, Ownership.ADOPTED, Ownership.OBSERVED


def claim(address="a", **more):
    return Claim(**{"stack": "s", "host": "h", "address": address, "watched": ("mode", "type"), "run": "old"} | more)


def entry(attributes, *claims, **more):
    return LedgerEntry(key=KEY, attributes=attributes, claims=claims or (claim(),), run="old", **more)


def reported(recorded, change, by=None, **more):
    return apply_report(recorded, Report(key=KEY, claim=by or claim(run=""), resource=change, **more), "new", 9)


def state(mode, **more):
    return {"type": "file", "mode": mode} | more


A, B, C = map(state, "abc")
LINK = {"type": "link", "target": "x"}
LEFT = LedgerEntry(key=KEY, attributes=A, ownership=OWNED, ended=(claim(),))


@pytest.mark.parametrize(
    ("recorded", "change", "ownership", "original"),
    [
        (None, resource(None, A), OWNED, None),
        (None, resource(A, A), OBSERVED, None),
        (None, resource(A, B), ADOPTED, A),
        (None, resource(A, None), ADOPTED, A),
        (None, resource(A, A, change="update"), ADOPTED, A),
        (entry(A, ownership=OWNED), resource(A, B), OWNED, None),
        (entry(None, ownership=OWNED), resource(None, A), OWNED, None),
        (entry(None, ownership=OWNED), resource(A, A), OBSERVED, None),
        (entry(None, ownership=ADOPTED, original=B), resource(A, A), ADOPTED, B),
        (entry(None), resource(None, A), OWNED, None),
        (entry(A, claim(run="new")), resource(None, A), OWNED, None),
        # Drift is no part of the original, and its repair adopts nothing.
        (entry(A), resource(None, A), ADOPTED, A),
        (entry(A), resource(B, A), OBSERVED, None),
        (entry(None), resource(A, None), OBSERVED, None),
        (entry(A), resource(B, C), ADOPTED, A),
        (entry(A), resource(LINK, C), ADOPTED, A),
        (entry(A), resource(state("b", owner=1), state("b", owner=2)), ADOPTED, state("b", owner=1)),
        (entry(B, original=A), resource(B, A), OBSERVED, A),
        # What a prune has left is still ours, unless it has changed since.
        (LEFT, resource(A, A), OWNED, None),
        (LEFT, resource(B, B), OBSERVED, None),
        (LEFT, resource(None, None), OBSERVED, None),
    ],
)
def test_ownership_and_the_original_state(recorded, change, ownership, original):
    after = reported(recorded, change)
    assert (after.ownership, after.original, after.ended) == (ownership, original, ())


LOST = Unreadable("x")


@pytest.mark.parametrize(
    ("recorded", "change", "attributes"),
    [
        (state("a", owner=1), resource(state("b", owner=2), state("b", owner=2)), state("b", owner=1)),
        (state("a", owner=1), resource(state("a", owner=2), state("a", owner=3)), state("a", owner=3)),
        (state("a", owner=1), resource(None, A), A),
        (state("a", owner=1), resource(LINK, LINK), LINK),
        (A, resource(A, state("a", file_content="1"), change="none"), A),
        (
            state("a", owner=LOST, content=LOST),
            resource(*[state("a", owner=1, content=1)] * 2),
            state("a", owner=1, content=LOST),
        ),
    ],
)
def test_a_report_renews_only_what_its_task_manages_or_has_changed(recorded, change, attributes):
    assert reported(entry(recorded), change).attributes == attributes


@pytest.mark.parametrize(
    ("was_tainted", "change", "taints", "is_tainted", "run"),
    [
        (True, resource(A, A), False, True, "old"),
        (True, resource(A, B), False, False, "new"),
        (False, resource(A, B), True, True, "new"),
    ],
)
def test_a_change_ends_a_taint(was_tainted, change, taints, is_tainted, run):
    after = reported(entry(A, tainted=was_tainted, pending=True, accepted=True), change, tainted=taints)
    assert (after.tainted, after.run, after.pending, after.accepted) == (is_tainted, run, False, False)


@pytest.mark.parametrize(
    ("by", "change", "claims"),
    [
        (claim(), resource(A, A), [("a", 1, "old"), ("b", 2, "old")]),
        (claim(), resource(A, B), [("b", 2, "old"), ("a", 1, "new")]),
        (claim(name="renamed"), resource(A, A), [("b", 2, "old"), ("a", 1, "new")]),
        (claim("c"), resource(A, A), [("a", 1, "old"), ("b", 2, "old"), ("c", 9, "new")]),
    ],
)
def test_the_newest_claim_comes_last_and_keeps_its_order(by, change, claims):
    after = reported(entry(A, claim(order=1), claim("b", order=2)), change, by)
    assert [(each.address, each.order, each.run) for each in after.claims] == claims


@pytest.mark.parametrize(
    ("old", "new", "rules"),
    [
        ({"prevent_destroy": True, "place": "p"}, {}, {"prevent_destroy": True, "place": "p"}),
        ({"prevent_destroy": True}, {"prevent_destroy": False}, {"prevent_destroy": False, "place": None}),
        ({WATCHES: [1]}, {WATCHES: None}, {WATCHES: [1]}),
        ({WATCHES: [1]}, {}, {}),
    ],
)
def test_which_rules_outlast_a_report_without_them(old, new, rules):
    assert reported(entry(A, claim(lifecycle=old)), resource(A, A), claim(lifecycle=new)).claims[0].lifecycle == rules


@pytest.mark.parametrize(
    ("old", "new", "secret"),
    [
        (("mode",), ("content",), ("content", "mode")),
        ((f"{LAYOUT}2", SECRET_TEXT), (f"{LAYOUT}1",), (f"{LAYOUT}1", SECRET_TEXT)),
        ((), (f"{LAYOUT}1",), ()),
        ((*map(str, range(299)), "mode"), (), (*sorted(map(str, range(299))), "mode")),
        ((*map(str, range(300)), "mode", "content"), (), ("content", "mode")),
    ],
)
def test_what_was_secret_stays_secret(old, new, secret):
    assert reported(entry(A, secret=old), resource(A, A, secret=new)).secret == secret


KEPT = {"content": "text", "written": "2", "edits": [1]}


@pytest.mark.parametrize(
    ("recorded", "found", "older", "kept"),
    [
        (None, {"content": "1"}, {}, KEPT),
        ({"content": "1"}, {"content": "1"}, {}, KEPT),
        ({"live": "1"}, {"live": "x"}, {}, KEPT | {"live": "1"}),
        ({"content": "1"}, {"content": "x"}, {}, {"content": False, "written": "2"}),
        ({"content": "2"}, {"content": "x"}, {}, {}),
        ({"content": "2"}, {"content": "x"}, {"content": "first"}, {"content": False, "written": "2"}),
        ({}, None, {}, {"content": "text", "written": "2"}),
    ],
)
def test_undo_data_never_bring_drift_back(recorded, found, older, kept):
    previous = entry(recorded, claim(watched=("content", "live")))
    assert undo_data_without_drift(previous, resource(found, {"content": "2"}, kept=KEPT), older) == kept


@pytest.mark.parametrize(("address", "displaced"), [("a", ["a"]), ("new", ["a", "b"])])
def test_an_undo_brings_back_the_earlier_claim_of_a_task_or_else_those_of_its_host(address, displaced):
    before = entry(A, claim(), claim("b"), claim("c", host="g"), claim("d", stack="t"))
    assert [each.address for each in displaced_by(before, claim(address)).claims] == displaced


def test_a_task_names_only_the_resources_that_exist_and_that_it_wants():
    existing = entry(A, claim(), claim("b", present=False), claim("c", implied=True))
    assert by_claimant([existing, entry(None, claim("d"))]) == {claim().claimant: [existing]}
