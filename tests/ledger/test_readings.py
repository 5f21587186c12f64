"""What an entry's reading makes `drift` expect."""

import pytest

from pyplay.ledger.model import Claim, Key, LedgerEntry
from pyplay.ledger.readings import Reading, changed_files, expected_state, unread_paths
from pyplay.ledger.store.sql import Ledger
from pyplay.state.inspection.comparing import compare
from pyplay.state.inspection.machine_state import MachineState
from pyplay.state.inspection.prober import WOULD_CHANGE, NotProbed

FILE = ["file", "digest", "root", "root", "0644"]
MODE_ONLY = [None, None, None, None, "0644"]


@pytest.mark.parametrize(
    ("recorded", "found", "recorded_now", "expected"),
    [
        pytest.param({"a": 1, "b": 1}, {"a": 2, "b": 1}, {"a": 1, "b": 1}, {"a": 2, "b": 1}, id="changed by a command"),
        pytest.param({"a": 1, "b": 1}, {"a": 2, "b": 2}, {"a": 1, "b": 3}, {"a": 2, "b": 3}, id="changed again since"),
        pytest.param({"a": 1}, None, {"a": 1}, None, id="removed by a command"),
        pytest.param({"a": 1}, {"a": 2}, None, None, id="removed since"),
        pytest.param(None, {"a": 2}, None, {"a": 2}, id="put back by a command"),
        pytest.param(None, {"a": 2}, {"a": 3}, {"a": 3}, id="made since"),
        pytest.param(None, None, None, None, id="absent"),
    ],
)
def test_a_reading_holds_until_pyplay_changes_the_attribute(recorded, found, recorded_now, expected):
    reading = Reading.between(recorded, found).text
    assert expected_state(LedgerEntry(key=Key("h", "path", "/a"), attributes=recorded_now, reading=reading)) == expected


@pytest.mark.parametrize(
    ("expected", "states", "is_changed", "is_unread"),
    [
        (FILE, {"/a": FILE}, False, False),
        (FILE, {"/a": ["file", "other", *FILE[2:]]}, True, False),
        (FILE, {"/a": None}, True, False),
        (FILE, {"/a": ["file", None, *FILE[2:]]}, False, True),
        (FILE, {}, False, True),
        (MODE_ONLY, {"/a": ["file", "", "app", "app", "0644"]}, False, False),
        (MODE_ONLY, {"/a": [*FILE[:4], "0666"]}, True, False),
        (MODE_ONLY, {"/a": None}, False, False),
    ],
)
def test_only_the_managed_aspects_of_a_member_count(expected, states, is_changed, is_unread):
    manifest = {"/a": expected}
    assert (bool(changed_files(manifest, states)), bool(unread_paths(manifest, states))) == (is_changed, is_unread)


def compared(reading, watched=(), **found):
    key, claim = Key("h", "user", "ann"), Claim(stack="s", host="h", address="a", watched=watched)
    entry = LedgerEntry(key=key, attributes={"groups": ["adm"]}, claims=(claim,), reading=reading.text)
    answer = MachineState("h", versions={key: 0}, **{name: {key: value} for name, value in found.items()})
    return compare(Ledger(None, "default", None), entry, answer)  # nothing here is in a blob


@pytest.mark.parametrize(("watched", "is_drift"), [((), False), (("groups:adm",), False), (("groups",), True)])
def test_a_group_that_was_added_by_hand_is_a_note_or_drift(watched, is_drift):
    comparison = compared(Reading(), watched, observed={"groups": ["adm", "sudo"]})
    assert (comparison.has_drifted, "sudo" in comparison.note) == (is_drift, not is_drift)


@pytest.mark.parametrize("is_unmet", [False, True])
def test_a_call_that_was_unmet_at_the_end_of_its_apply_proves_nothing(is_unmet):
    reading = Reading(is_unmet=is_unmet)
    assert compared(reading, observed={"groups": ["adm"]}, unmet=WOULD_CHANGE).has_drifted is not is_unmet
    assert compared(reading, unprobed=NotProbed("it fails")).not_probed.missed is not is_unmet
