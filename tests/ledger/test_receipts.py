"""Equal calls get equal digests in their receipts, and different calls get different ones."""

from __future__ import annotations

import json
from functools import partial
from typing import Any

import pytest
from hypothesis import example, given
from hypothesis import strategies as st

from pyplay.base.source.user_key import Key
from pyplay.ledger.codec import RowCodec
from pyplay.ledger.key import LedgerKey
from pyplay.ledger.receipts import call_digest

CODEC = RowCodec(LedgerKey(partial(Key, b"k" * 32)))
TEXTS = st.sampled_from(["", "a", "b", "1", "True", "None", "[1]", "\udc80"])
VALUES = st.recursive(
    st.none() | st.booleans() | st.integers(0, 1) | TEXTS,
    lambda members: st.lists(members, max_size=2) | st.dictionaries(TEXTS, members, max_size=2),
    max_leaves=3,
)
ARGUMENTS = st.dictionaries(TEXTS, VALUES, max_size=2)


def digest(args: dict[str, Any]) -> str:
    return call_digest(CODEC, ("web1", "site.yml > task"), "file", args)


@pytest.mark.long
@given(ARGUMENTS, ARGUMENTS)
@example({"mode": 644}, {"mode": "644"})
@example({"force": True}, {"force": "True"})
@example({"force": True}, {"force": 1})
@example({"a": "b"}, {"b": "a"})
@example({"a": "1", "b": "2"}, {"b": "2", "a": "1"})
def test_only_equal_arguments_have_equal_digests(first: dict[str, Any], second: dict[str, Any]) -> None:
    is_same = json.dumps(first, sort_keys=True) == json.dumps(second, sort_keys=True)
    assert (digest(first) == digest(second)) == is_same


def test_the_place_of_the_checkout_does_not_matter() -> None:
    here, there = ({"_source": path, "src": path, "dest": "/etc/motd"} for path in ("/a/motd", "/b/motd"))
    assert digest(here) == digest(there)
    assert digest({"src": "/a"}) != digest({"src": "/b"}), "without `_source`, `src` is a path on the host"
