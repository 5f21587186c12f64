"""What a host may say about the contents of a directory."""

import pytest

from pyplay.ledger.resources.contents import COUNTS, validate_contents

ONES = dict.fromkeys(COUNTS, 1) | {"complete": True}


@pytest.mark.parametrize(
    ("reported", "kept"),
    [
        ("text", None),
        ({"added": ["a", 1, "b" * 300]}, {"added": ["a", "b" * 200]}),
        ({"names": "YWJj"}, None),
        (ONES, None),
        (ONES | {"names": "YWJj", "versions": "YQ=="}, ONES | {"names": "YWJj", "versions": "YQ=="}),
        (ONES | {"names": "YWJj", "versions": "no base64"}, ONES | {"names": "YWJj"}),
        (ONES | {"names": "no base64"}, None),
        (ONES | {"since": 1.5}, ONES | {"since": 1.5}),
        (ONES | {"since": float("inf")}, None),
        (dict.fromkeys(COUNTS, -1) | {"since": 1.5}, None),
    ],
)
def test_only_a_well_formed_report_is_kept(reported, kept):
    assert validate_contents(reported) == kept
