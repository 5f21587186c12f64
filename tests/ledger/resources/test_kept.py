"""What a host may send as undo data, how they are merged, and which may be stored without encryption."""

import pytest

from pyplay.ledger.model import Transaction
from pyplay.ledger.resources.kept import (
    is_original_lost,
    merge_undo_data,
    validate_undo_data,
    with_references,
    with_texts,
    without_secrets,
)


@pytest.mark.parametrize(
    ("secret", "stored"),
    [
        ((), {"written": "w", "live": "l", "altered": {"mode": "1"}, "lost": ["content"]}),
        (("mode",), {"written": "w", "altered": {}, "lost": ["content", "live"]}),
        (("content",), {"altered": {"mode": "1"}, "lost": ["content", "live", "written"]}),
    ],
)
def test_what_may_hold_a_secret_is_named_as_lost(secret, stored):
    assert without_secrets({"content": "c", "written": "w", "live": "l", "altered": {"mode": "1"}}, secret) == stored


@pytest.mark.parametrize(("reported", "kept"), [
    (None, {}),
    ({"users": ["root"], "place": "p", "live": 1, "content": False}, {"content": False}),
    ({"written": "a" * 40, "loss": "a" * 201, "moved": "a"}, {"written": "a" * 40}),
    ({"content": "@another host's", "edits": ["a", "@b"]}, {}),
    ({"edits": "a"}, {}),
    ({"edits": ["a"] * 101}, {"edits": ["a"] * 100}),
])  # fmt: skip
def test_a_host_may_send_only_known_items(reported, kept):
    assert validate_undo_data(reported) == kept


@pytest.mark.parametrize(("older", "newer", "merged"), [
    ({"content": "1", "written": "2"}, {"content": "2", "written": "3"}, {"content": "1", "written": "3"}),
    ({"written": "1"}, {"content": "1", "written": "2"}, {"written": "2"}),
    ({"label": "1", "new_label": "2"}, {"content": "c", "label": "2", "new_label": "3"}, {"content": "c", "label": "1", "new_label": "3"}),
    ({"altered": {"a": 1, "b": 1}}, {"altered": {"b": 2}}, {"altered": {"a": 1, "b": 2}}),
    ({"users": ["b"], "first_user": "b"}, {"users": ["a"], "first_user": "a"}, {"users": ["a", "b"], "first_user": "b"}),
    ({"edits": ["b", "a"]}, {"edits": ["a", "c"]}, {"edits": ["b", "a", "c"]}),
    ({"edits": ["a"]}, {}, {"edits": ["a"]}),
    ({}, {"edits": ["a"]}, {"edits": ["a"]}),
])  # fmt: skip
def test_merged_undo_data_lead_back_to_before_the_older_change(older, newer, merged):
    assert merge_undo_data(older, newer) == merged


@pytest.mark.parametrize(("stored", "is_lost"), [(None, True), (b"{}", False), (b'{"lost": ["live"]}', False), (b'{"lost": ["edits"]}', True)])  # fmt: skip
def test_whether_the_original_text_is_lost(stored, is_lost):
    assert is_original_lost(stored) == is_lost


def test_long_texts_are_stored_apart_and_missed_if_they_are_gone(local):
    kept, transaction = {"content": "c" * 257, "edits": ["a" * 256, "b" * 257]}, Transaction()
    short = with_references(local.codec, kept, transaction)
    assert (len(transaction.blobs), short["edits"][0]) == (2, "a" * 256)
    with pytest.raises(LookupError):
        with_texts(local, short)
    local.write(transaction)
    assert with_texts(local, short) == kept
