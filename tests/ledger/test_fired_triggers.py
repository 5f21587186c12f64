"""Which changes taint a resource whose task has `replace_triggered_by`, but has not run."""

from dataclasses import replace

import pytest
from ledger_rows import FILE, report, with_claim

from pyplay.ledger.model import WATCHES, Key
from pyplay.ledger.writer import Writer

A, B = {"content": "A", "mode": "1"}, {"content": "B", "mode": "1"}
WATCHER, OTHER = Key("web1", "path", "/watcher"), Key("web1", "path", "/other")
FIRST, CHANGE = report("a", None, A), report("a", A, B)


def watcher(before=None, after=A, item="", attribute="", **fields):
    return with_claim(report("w", before, after, WATCHER), lifecycle={WATCHES: [["a", item, attribute]]}, **fields)


def tainted_by(ledger, earlier, now, decided=()):
    Writer(ledger, "earlier").write(earlier)
    writer = Writer(ledger, "now")
    writer.write(now)
    return [(entry.key, entry.tainted) for entry in writer.triggers.tainting_transaction(decided).put]


@pytest.mark.parametrize(("earlier", "now", "fires"), [
    pytest.param([FIRST], [CHANGE], True, id="a change"),
    pytest.param([FIRST], [report("a", A, None)], True, id="a removal"),
    pytest.param([FIRST], [FIRST], True, id="made again"),
    pytest.param([FIRST], [report("a", A, A)], False, id="no change"),
    pytest.param([FIRST], [report("b", A, B)], False, id="another task"),
    pytest.param([FIRST], [report("a", A, B, stack="other.yml")], False, id="another stack"),
    pytest.param([FIRST], [with_claim(CHANGE, implied=True)], False, id="an implied resource"),
    pytest.param([FIRST], [replace(report("a", A, A), replaces=True)], True, id="a replacement"),
    pytest.param([], [replace(FIRST, replaces=True)], True, id="a replacement without an entry"),
    pytest.param([], [CHANGE], True, id="the first change of what existed"),
    pytest.param([], [FIRST], False, id="the first resource"),
    pytest.param([report("b", None, A)], [FIRST], False, id="the first resource, which another task had"),
    pytest.param([report("a", None, A, OTHER)], [FIRST], True, id="a further resource"),
    pytest.param([with_claim(report("a", None, A, OTHER), implied=True)], [FIRST], False, id="the first named one"),
    pytest.param([FIRST], [report("a", B, B)], True, id="a run without the ledger has changed it"),
    pytest.param([FIRST, report("b", A, A)], [report("a", B, B)], False, id="another task may have changed it"),
    pytest.param([FIRST, report("a", A, A, host="web2")], [report("a", B, B)], True, id="the task ran for two hosts"),
    pytest.param([report("a", None, A, host="web2")], [report("a", B, B)], False, id="it is new on this host"),
])  # fmt: skip
def test_what_fires_a_trigger(local, earlier, now, fires):
    assert tainted_by(local, [*earlier, watcher()], now) == [(WATCHER, True)] * fires


@pytest.mark.parametrize(("watched", "change", "fires"), [
    ({"attribute": "content"}, CHANGE, True),
    ({"attribute": "mode"}, CHANGE, False),
    ({"attribute": "mode"}, report("a", A, None), True),
    ({"attribute": "mode"}, FIRST, True),
    ({"item": "[1]"}, with_claim(CHANGE, item="[1]"), True),
    ({"item": "[1]"}, with_claim(CHANGE, item="[2]"), False),
    ({}, with_claim(CHANGE, item="[2]"), True),
])  # fmt: skip
def test_a_trigger_may_name_an_item_or_an_attribute(local, watched, change, fires):
    assert bool(tainted_by(local, [FIRST, watcher(**watched)], [change])) == fires


@pytest.mark.parametrize(("earlier", "now", "decided"), [
    ([watcher()], [], [WATCHER]),
    ([], [watcher()], []),
    ([watcher()], [replace(watcher(A), replaces=True)], []),
    ([watcher(A, None)], [], []),
    ([watcher(implied=True)], [], []),
    ([replace(watcher(), tainted=True)], [], []),
])  # fmt: skip
def test_a_watcher_that_needs_no_replacing_is_left_alone(local, earlier, now, decided):
    assert tainted_by(local, [FIRST, *earlier], [CHANGE, *now], decided) == []
    assert local.entries("web1")[FILE].attributes == B
