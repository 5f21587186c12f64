"""A diff does not show the secret that a new one replaces."""

from __future__ import annotations

import pytest

from pyplay.planning.render.former_secrets import FORMER, without_former_secrets
from pyplay.remote.module_utils.no_log import MASK


@pytest.mark.parametrize(
    ("before", "after", "shown"),
    [
        pytest.param("port=1|pass=old|", "port=2|pass=*|", "port=1|pass=?|", id="a setting"),
        pytest.param("db://a:old@h", "db://b:*@h", "db://?", id="with another change before it"),
        pytest.param("db://a:*@one", "db://a:*@two", "db://a:*@one", id="the secret stays"),
        pytest.param("a=1|b=old*x", "b=*", "a=1|b=?", id="another secret is a part of the old one"),
        pytest.param("BEGIN|old|key|END", "BEGIN|*|END", "BEGIN|?|?|END", id="several lines"),
        pytest.param("a=1|*", "*", "a=1|*", id="an unchanged secret hides nothing"),
    ],
)
def test_a_former_secret_is_masked_in_the_diff(before: str, after: str, shown: str) -> None:
    table = str.maketrans({"|": "\n", "*": MASK, "?": FORMER})
    diff = without_former_secrets({"before": before.translate(table), "after": after.translate(table)})
    assert diff["before"] == shown.translate(table)
