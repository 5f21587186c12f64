"""The diffs of many edits of one file share its text."""

import json
import pickle

import pytest

from pyplay.base.source.vault import Secret
from pyplay.state.plan.model.codec import decode, encode
from pyplay.state.plan.model.packed_diffs import packed

LINES = [f"; comment line {number} in the style of php.ini\n" for number in range(1800)]
TEXT = "".join(LINES)


@pytest.mark.parametrize("text", ["", "ä", "\n", "a\r\n", "\udc80\n", "\x0c\u2028"], ids=ascii)
def test_packed_diffs_equal_the_original(text):
    diffs = ({"before": TEXT, "after": text * 3000, "before_header": "a"}, {"prepared": "b"})
    stored = packed(diffs)
    for each in (stored, decode(encode(stored)), pickle.loads(pickle.dumps(stored))):
        assert (each, each[-1], each[:1]) == (diffs, diffs[-1], diffs[:1])


def test_a_secret_keeps_its_mark():
    assert type(packed([{"before": TEXT, "after": Secret(TEXT)}])[0]["after"]) is Secret


@pytest.mark.parametrize("transfer", [pickle, json], ids=["from a worker", "from a plan file"])
def test_fifty_edits_take_less_than_four_copies(transfer):
    lines, edits = list(LINES), []
    for number in range(50):
        before = "".join(lines)
        lines.insert(number * 37, f"key{number}=1\n")
        edits.append(packed([{"before": before, "after": "".join(lines)}]))
    if transfer is pickle:
        edits = [pickle.loads(pickle.dumps(each)) for each in edits]
    else:
        edits = decode(encode(edits))
    chunks = {id(chunk): chunk for each in edits for text in each.stored[0].values() for chunk in text.chunks}
    assert sum(map(len, chunks.values())) < 4 * len(TEXT)
