"""What a failed `assert` says about the values that it compared."""

from __future__ import annotations

import pytest

from pyplay.base.config.options import RunOptions
from pyplay.base.source.text import Trusted

VARIABLES = {"n": 3, "on": False, "word": "hunter2", "d": {"in": 1.5, "k": [1]}, "nothing": None}


def compared(bench, condition, **options):
    bench.variables |= VARIABLES
    bench.options = RunOptions(explains_failures=True, **options)
    return bench.run(f"assert:\n  that: |\n    {condition}").result["_ansible_compared"]


@pytest.mark.parametrize(
    ("condition", "lines"),
    [
        ("n > 5", ["n is 3"]),
        ("{{ n * 2 == d.in }}", ["n * 2 is 6", "d.in is 1.5"]),
        ("on or (n < 0 and (nothing is not none))", ["on is false", "n is 3", "nothing is none"]),
        ("(n + 1) * (n - 1) < 0", ["(n + 1) * (n - 1) is 8"]),
        ("word == 'a and b'", ["word is a string of 7 characters"]),
        ("n in d.k or word in d", ["n is 3", "d.k is a list of 1 item", "word is a string of 7 characters", "d is a mapping with 2 keys"]),
        ("d.k | select('>', 4) | list | length > 0", ["d.k | select('>', 4) | list | length is 0"]),
        ("missing is defined and missing > 1", ["missing is undefined"]),
        ("10 is divisibleby(n)", ["n is 3"]),
        ("n != 3 and 1 / 0 * n > 1", ["n is 3"]),
        ("n | random > 7", []),
    ],
)  # fmt: skip
def test_a_failed_assert_shows_the_compared_values(bench, condition, lines):
    assert compared(bench, condition) == lines


def test_strings_show_with_v_unless_they_are_secret(bench):
    assert compared(bench, "word == ''", verbosity=1) == ["word is 'hunter2'"]
    bench.environment.secrets.add("hunter2")
    bench.environment.secrets.add_short("n", 3)
    lines = compared(bench, "word == '' or word | length < n + 1 or on", verbosity=1)
    assert lines == ["word is secret", "word | length is secret", "n + 1 is secret", "on is false"]


def test_no_lookup_runs_again_for_the_explanation(bench, tmp_path):
    bench.variables["late"] = Trusted(f"{{{{ lookup('pipe', 'echo x >> {tmp_path}/ran') }}}}")
    assert compared(bench, "late == 'y' or n > 5") == ["n is 3"]
    assert (tmp_path / "ran").read_text() == "x\n"
