"""Masking only the additions to a value gives what masking all of it gives."""

import pytest

from pyplay.language.templating.secrets import SecretTexts
from pyplay.report.growing import MIN_MEMBERS, RememberingMask
from pyplay.report.masking import mask_value

MEMBERS = {
    **{f"k{n}": {"n": n} for n in range(MIN_MEMBERS + 3)},
    "stdout": "first\nsecond-line",
    "inner": ["a hunter22 b"],
    "hunter22": 1,
    "stdout_lines": ["first", "second-line"],
    "later": "swordfish",
    "more": (1, 2),
    "last": "end",
}


@pytest.mark.parametrize("grown", [dict, lambda pairs: [value for _, value in pairs]])
def test_a_growing_value_is_masked_like_any_other(grown):
    secrets = SecretTexts()
    secrets.add("hunter22")
    secrets.add("first\nsecond-line")
    mask = RememberingMask(secrets)
    for count in range(len(MEMBERS) + 1):
        if count == len(MEMBERS):
            secrets.add("swordfish")
        value = grown(list(MEMBERS.items())[:count])
        masked = mask_value(value, mask)
        assert repr(masked) == repr(mask_value(value, secrets.mask))
    assert "hunter22" not in repr(masked)
    assert "swordfish" not in repr(masked)
