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
        pytest.param(None, resource(None, A), OWNED, None, id="created is owned"),
        pytest.param(None, resource(A, A), OBSERVED, None, id="found as wanted is observed"),
        pytest.param(None, resource(A, B), ADOPTED, A, id="updated is adopted"),
        pytest.param(None, resource(A, None), ADOPTED, A, id="removed is adopted"),
        pytest.param(None, resource(A, A, change="update"), ADOPTED, A, id="an update that no attribute shows adopts"),
        pytest.param(entry(A, ownership=OWNED), resource(A, B), OWNED, None, id="owned stays owned after an update"),
        pytest.param(
            entry(None, ownership=OWNED), resource(None, A), OWNED, None, id="owned, gone and created again is owned"
        ),
        pytest.param(
            entry(None, ownership=OWNED),
            resource(A, A),
            OBSERVED,
            None,
            id="owned, gone and created by another is observed",
        ),
        pytest.param(
            entry(None, ownership=ADOPTED, original=B),
            resource(A, A),
            ADOPTED,
            B,
            id="adopted, gone and back stays adopted",
        ),
        pytest.param(entry(None), resource(None, A), OWNED, None, id="recorded as absent and created is owned"),
        pytest.param(
            entry(A, claim(run="new")),
            resource(None, A),
            OWNED,
            None,
            id="created by a host that reports late is owned",
        ),
        # Drift is no part of the original, and its repair adopts nothing.
        pytest.param(entry(A), resource(None, A), ADOPTED, A, id="deleted by hand and created again is adopted"),
        pytest.param(entry(A), resource(B, A), OBSERVED, None, id="repairing drift adopts nothing"),
        pytest.param(entry(None), resource(A, None), OBSERVED, None, id="removing what came by hand adopts nothing"),
        pytest.param(entry(A), resource(B, C), OBSERVED, None, id="a drifted mode is not the original"),
        pytest.param(entry(A), resource(LINK, C), OBSERVED, None, id="a drifted type is not the original"),
        pytest.param(entry(A), resource(A, C), OBSERVED, None, id="a declared mode is not the original"),
        pytest.param(entry(A, accepted=True), resource(B, C), ADOPTED, A, id="an imported mode is the original"),
        pytest.param(
            entry(A),
            resource(state("b", owner=1), state("b", owner=2)),
            ADOPTED,
            state("b", owner=1),
            id="an unmanaged attribute is taken as found",
        ),
        pytest.param(entry(B, original=A), resource(B, A), OBSERVED, A, id="returning to the original adopts nothing"),
        # What a prune has left is still ours, unless it has changed since.
        pytest.param(LEFT, resource(A, A), OWNED, None, id="left and unchanged stays owned"),
        pytest.param(LEFT, resource(B, B), OBSERVED, None, id="left and changed since is observed"),
        pytest.param(LEFT, resource(None, None), OBSERVED, None, id="left and gone since is observed"),
    ],
)
def test_ownership_and_the_original_state(recorded, change, ownership, original):
    after = reported(recorded, change)
    assert (after.ownership, after.original, after.ended) == (ownership, original, ())


LOST = Unreadable("x")


@pytest.mark.parametrize(
    ("recorded", "change", "attributes"),
    [
        pytest.param(
            state("a", owner=1),
            resource(state("b", owner=2), state("b", owner=2)),
            state("b", owner=1),
            id="an unmanaged attribute keeps its recorded value",
        ),
        pytest.param(
            state("a", owner=1),
            resource(state("a", owner=2), state("a", owner=3)),
            state("a", owner=3),
            id="a changed attribute is renewed",
        ),
        pytest.param(state("a", owner=1), resource(None, A), A, id="creating replaces all attributes"),
        pytest.param(state("a", owner=1), resource(LINK, LINK), LINK, id="another type replaces all attributes"),
        pytest.param(
            A,
            resource(A, state("a", file_content="1"), change="none"),
            A,
            id="the digest of the whole file is left out",
        ),
        pytest.param(
            state("a", owner=LOST, content=LOST),
            resource(*[state("a", owner=1, content=1)] * 2),
            state("a", owner=1, content=LOST),
            id="a lost value is read anew, but not content",
        ),
    ],
)
def test_a_report_renews_only_what_its_task_manages_or_has_changed(recorded, change, attributes):
    assert reported(entry(recorded), change).attributes == attributes


@pytest.mark.parametrize(
    ("was_tainted", "change", "taints", "is_tainted", "run"),
    [
        pytest.param(True, resource(A, A), False, True, "old", id="no change keeps the taint"),
        pytest.param(True, resource(A, B), False, False, "new", id="a change ends it"),
        pytest.param(False, resource(A, B), True, True, "new", id="a failed change taints"),
    ],
)
def test_a_change_ends_a_taint(was_tainted, change, taints, is_tainted, run):
    after = reported(entry(A, tainted=was_tainted, pending=True, accepted=True), change, tainted=taints)
    assert (after.tainted, after.run, after.pending, after.accepted) == (is_tainted, run, False, False)


@pytest.mark.parametrize(
    ("by", "change", "claims"),
    [
        pytest.param(claim(), resource(A, A), [("a", 1, "old"), ("b", 2, "old")], id="a repeated claim stays as it is"),
        pytest.param(claim(), resource(A, B), [("b", 2, "old"), ("a", 1, "new")], id="a change moves the claim last"),
        pytest.param(
            claim(name="renamed"), resource(A, A), [("b", 2, "old"), ("a", 1, "new")], id="an edited claim moves last"
        ),
        pytest.param(
            claim("c"),
            resource(A, A),
            [("a", 1, "old"), ("b", 2, "old"), ("c", 9, "new")],
            id="a new claim gets a new order",
        ),
    ],
)
def test_the_newest_claim_comes_last_and_keeps_its_order(by, change, claims):
    after = reported(entry(A, claim(order=1), claim("b", order=2)), change, by)
    assert [(each.address, each.order, each.run) for each in after.claims] == claims


@pytest.mark.parametrize(
    ("old", "new", "rules"),
    [
        pytest.param(
            {"prevent_destroy": True, "place": "p"},
            {},
            {"prevent_destroy": True, "place": "p"},
            id="prevent_destroy outlasts its deletion",
        ),
        pytest.param(
            {"prevent_destroy": True},
            {"prevent_destroy": False},
            {"prevent_destroy": False, "place": None},
            id="false lifts prevent_destroy",
        ),
        pytest.param(
            {WATCHES: [1]}, {WATCHES: None}, {WATCHES: [1]}, id="an unresolved trigger keeps the recorded one"
        ),
        pytest.param({WATCHES: [1]}, {}, {}, id="a deleted trigger ends"),
    ],
)
def test_which_rules_outlast_a_report_without_them(old, new, rules):
    assert reported(entry(A, claim(lifecycle=old)), resource(A, A), claim(lifecycle=new)).claims[0].lifecycle == rules


@pytest.mark.parametrize(
    ("old", "new", "secret"),
    [
        pytest.param(("mode",), ("content",), ("content", "mode"), id="names add up"),
        pytest.param(
            (f"{LAYOUT}2", SECRET_TEXT), (f"{LAYOUT}1",), (f"{LAYOUT}1", SECRET_TEXT), id="the newest layout is kept"
        ),
        pytest.param((), (f"{LAYOUT}1",), (), id="no layout without secret text"),
        pytest.param(
            (*map(str, range(299)), "mode"), (), (*sorted(map(str, range(299))), "mode"), id="300 names are all kept"
        ),
        pytest.param(
            (*map(str, range(300)), "mode", "content"),
            (),
            ("content", "mode"),
            id="of more names only those in use are kept",
        ),
    ],
)
def test_what_was_secret_stays_secret(old, new, secret):
    assert reported(entry(A, secret=old), resource(A, A, secret=new)).secret == secret


KEPT = {"content": "text", "written": "2", "edits": [1]}


@pytest.mark.parametrize(
    ("recorded", "found", "older", "kept"),
    [
        pytest.param(None, {"content": "1"}, {}, KEPT, id="nothing was recorded"),
        pytest.param({"content": "1"}, {"content": "1"}, {"content": "first"}, KEPT, id="no drift"),
        pytest.param({"content": "1"}, {"content": "1"}, {}, {}, id="declared content is not saved"),
        pytest.param({"content": "1"}, {"content": "x"}, {}, {}, id="nor is drifted content in its place"),
        pytest.param(
            {"live": "1"},
            {"live": "x"},
            {},
            KEPT | {"live": "1"},
            id="a drifted live value gives way to the recorded one",
        ),
        pytest.param(
            {"content": "1"},
            {"content": "x"},
            {"content": "first"},
            {"content": False, "written": "2"},
            id="drifted content is not saved",
        ),
        pytest.param({"content": "2"}, {"content": "x"}, {}, {}, id="a repair of the content saves nothing"),
        pytest.param(
            {"content": "2"},
            {"content": "x"},
            {"content": "first"},
            {"content": False, "written": "2"},
            id="a repair after saved content is noted",
        ),
        pytest.param({}, None, {}, {"content": "text", "written": "2"}, id="a deleted file loses its edits"),
    ],
)
def test_undo_data_never_bring_drift_back(recorded, found, older, kept):
    previous = entry(recorded, claim(watched=("content", "live")))
    assert undo_data_without_drift(previous, resource(found, {"content": "2"}, undo_data=KEPT), older) == kept


@pytest.mark.parametrize(
    ("address", "displaced"),
    [pytest.param("a", ["a"], id="a known task"), pytest.param("new", ["a", "b"], id="a new task")],
)
def test_an_undo_brings_back_the_earlier_claim_of_a_task_or_else_those_of_its_host(address, displaced):
    before = entry(A, claim(), claim("b"), claim("c", host="g"), claim("d", stack="t"))
    assert [each.address for each in displaced_by(before, claim(address)).claims] == displaced


def test_a_task_names_only_the_resources_that_exist_and_that_it_wants():
    existing = entry(A, claim(), claim("b", present=False), claim("c", implied=True))
    assert by_claimant([existing, entry(None, claim("d"))]) == {claim().claimant: [existing]}
