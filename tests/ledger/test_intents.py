"""What becomes of an intent that a crash has left open."""

import pytest

from pyplay.ledger.intents import _differs, _matches_intent
from pyplay.ledger.model import Claim, Key, LedgerEntry

FILE = {"type": "file", "content": "1", "mode": "a"}


@pytest.mark.parametrize(
    ("planned", "actual", "edited", "expected"),
    [
        (None, None, False, True),
        (None, FILE, False, False),
        (FILE, None, False, False),
        (FILE, FILE | {"mode": "b"}, False, True),
        (FILE, FILE | {"content": "2"}, False, False),
        (FILE, FILE | {"content": "2"}, True, True),
        (FILE, FILE | {"type": "link"}, True, False),
        ({"mode": "a"}, {"mode": "a", "type": "directory"}, False, True),
        ({"mode": "a"}, {"mode": "b"}, False, False),
    ],
)
def test_whether_a_state_is_the_work_of_an_intent(planned, actual, edited, expected):
    claim = Claim(stack="s", host="h", address="a", watched=("mode",))
    intent = LedgerEntry(key=Key("h", "path", "/a"), attributes=planned, claims=(claim,))
    assert _matches_intent(intent, actual, edited=edited) is expected


@pytest.mark.parametrize(
    ("before", "after", "expected"),
    [(None, None, False), (None, {}, True), ({}, None, True), ({"a": 1}, {"b": 1}, False), ({"a": 1}, {"a": 2}, True)],
)
def test_only_a_known_attribute_shows_a_change(before, after, expected):
    assert _differs(before, after) is expected
