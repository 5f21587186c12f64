"""The line that a module writes to the host's log. tests/system/test_lab_odd_hosts.py reads a real journal."""

import pytest

from pyplay.language.templating.secrets import SecretTexts
from pyplay.remote.module_utils.host_log import describe_call

SECRET = "it's a\nsecret"


@pytest.mark.parametrize(
    ("arguments", "expected"),
    [
        ({}, "Invoked"),
        ({"path": "/a", "mode": None}, "Invoked with path=/a mode=None"),
        ({"argv": ["echo", f"-p{SECRET}"]}, "Invoked with argv=['echo', '-p********']"),
        (
            {"cmd": "git clone https://me:pw@h/r && ls a@b"},
            "Invoked with cmd=git clone https://****:****@h/r && ls a@b",
        ),
        ({"stdin": "anything"}, "Invoked with stdin=NOT_LOGGING_PARAMETER"),
        ({"line": "x" * 1995 + SECRET}, f"Invoked with line={'x' * 1995}*****..."),
    ],
)
def test_the_line_holds_no_secret(arguments, expected):
    assert describe_call(arguments, [SECRET]) == expected


def test_a_host_is_told_only_the_secrets_that_its_arguments_hold():
    secrets = SecretTexts()
    for text in ("alpha-one", "one-omega", "unrelated"):
        secrets.add(text)
    assert secrets.parts_of("a alpha-one-omega\0YWxwaGEtb25l") == ["alpha-one-omega", "YWxwaGEtb25l"]
