"""Rows come back as they went in, show no secret, and survive a reader with another key."""

import json
import pickle
from dataclasses import replace
from functools import partial

import pytest

from pyplay.base import user_key
from pyplay.ledger.codec import RowCodec, dumps, portable_arguments
from pyplay.ledger.key import LedgerKey
from pyplay.ledger.model import IDENTITY, LAYOUT, ON_DESTROY, SELECTOR, WATCHES, ChangeRecord, Claim, Key, LedgerEntry
from pyplay.ledger.resources.model import Change, ResourceId

OURS, OTHER = (RowCodec(LedgerKey(partial(user_key.Key, word * 40))) for word in (b"a", b"b"))
SECRET = "hunter2"
NEEDS = (ResourceId("path", f"/{SECRET}"),)
CLAIM = Claim(stack="s", host="h", address="a", watched=("mode",), notify=("restart",), present=False)
HIDDEN = replace(CLAIM, secret=True, address=SECRET, item=SECRET, route={"user": SECRET}, along=NEEDS)
FIELDS = {
    "flags": {"tainted": True, "pending": True, "accepted": True, "kept": "k", "run": "r", "claims": (CLAIM,)},
    "attribute": {"attributes": {"a": SECRET, "b": 1}, "original": {"a": SECRET}, "secret": ("a",)},
    "absent": {"secret": ("a",)},
    "identity": {"key": Key("h", "path", f"/{SECRET}#a"), "needs": NEEDS, "secret": (IDENTITY,)},
    "selector": {"key": Key("h", "part", f"/a#{SECRET}"), "secret": (SELECTOR,)},
    "layout": {"secret": (LAYOUT + SECRET, "a")},
    "claim": {"claims": (HIDDEN, replace(HIDDEN, lifecycle={WATCHES: [[SECRET, "", ""]]}))},
    "ended": {"ended": (HIDDEN,)},
    "actions": {"claims": (replace(CLAIM, lifecycle={ON_DESTROY: [SECRET], "prevent_destroy": True}),)},
}


def entry_with(case):
    return LedgerEntry(**{"key": Key("h", "path", "/a"), **FIELDS[case]})


def stored(codec, entry):
    name, body = codec.entry(entry)
    return entry.key._replace(identity=name), json.loads(dumps(body))


@pytest.mark.parametrize("case", FIELDS)
@pytest.mark.parametrize("is_removal", [True, False])
def test_a_change_comes_back_and_shows_no_secret(case, is_removal):
    entry = entry_with(case)
    fields = {"previous": entry, "is_removal": True} if is_removal else {}
    record = ChangeRecord(change=Change.REMOVE, entry=entry, before=entry.attributes, kept="k", **fields)
    text = dumps(OURS.change(record))
    assert SECRET not in text
    named = replace(entry, alias=OURS.entry(entry)[0] if entry.is_hidden else "")
    assert OURS.read_change(json.loads(text)) == replace(record, entry=named, previous=record.previous and named)


@pytest.mark.parametrize("case", [case for case in FIELDS if case != "layout"])
def test_a_reader_with_another_key_writes_back_what_it_cannot_read(case):
    row = stored(OURS, entry_with(case))
    unread = OTHER.read_entry(*row)
    assert SECRET not in repr(unread)
    assert unread.is_readable == (case not in ("attribute", "identity", "selector"))
    assert OURS.read_entry(*stored(OTHER, unread)) == OURS.read_entry(*row)


def test_what_a_secret_row_still_tells():
    assert [OURS.entry(entry_with(case))[0].partition("(")[0] for case in ("identity", "selector")] == ["", "/a#"]
    assert [claim.get("lifecycle") for claim in OURS.entry(entry_with("claim"))[1]["claims"]] == [None, {WATCHES: []}]
    assert OTHER.read_entry(*stored(OURS, entry_with("layout"))).secret == ("a",)


def test_only_the_digests_of_secrets_depend_on_the_key():
    arguments = {"name": "a", "password": SECRET}
    digest, blob = OURS.arguments(arguments, ["password"])
    assert SECRET.encode() not in blob
    assert OURS.read_arguments(blob) == (arguments, ["password"])
    assert digest == OURS.arguments_digest(arguments, ["password"]) != OTHER.arguments_digest(arguments, ["password"])
    assert OURS.arguments_digest(arguments, []) == OTHER.arguments_digest(arguments, [])
    assert OURS.entry(entry_with("identity"))[0] != OTHER.entry(entry_with("identity"))[0]
    assert pickle.loads(pickle.dumps(OURS)).short_digest(b"a") == OURS.short_digest(b"a")
    assert len({OURS.short_digest(b"a"), OURS.short_digest(b"b"), OTHER.short_digest(b"a")}) == 3


@pytest.mark.parametrize("in_clear", [b"", b"a line"])
def test_without_the_key_only_the_clear_line_of_a_blob_is_left(in_clear):
    _, blob = OURS.content(b"the content", in_clear)
    assert [codec.read_content(blob) for codec in (OURS, OTHER)] == [b"the content", in_clear or None]
    assert [codec.can_decrypt(blob) for codec in (OURS, OTHER)] == [True, False]


def test_only_the_source_of_a_transfer_is_a_local_path():
    assert portable_arguments({"src": "a", "_diff_limit": 1}) == {"src": "a"}
    assert portable_arguments({"src": "a", "_source": "b", "dest": "c"}) == {"dest": "c"}
