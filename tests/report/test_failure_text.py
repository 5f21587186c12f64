"""A failure for a person says each thing once."""

from __future__ import annotations

import pytest

from pyplay.report.failure_text import FailureText, failure_text

EXITED = "The command exited with a non-zero return code. Its status was 3."


@pytest.mark.parametrize(("result", "expected"), [
    pytest.param({"msg": EXITED, "rc": 3, "changed_when_result": False}, FailureText("The command exited with status 3."), id="the status once"),
    pytest.param({"msg": "no", "rc": 3}, FailureText("no", ("  rc: 3",)), id="a status that the message lacks"),
    pytest.param({"msg": "Task failed: 'x' is undefined (/a.yml:1:2)", "_ansible_origin": "/a.yml:1:2"}, FailureText("'x' is undefined"), id="the place of the source line"),
    pytest.param({"msg": "bad (/b.j2:1:2)", "_ansible_origin": "/a.yml:1:2"}, FailureText("bad (/b.j2:1:2)"), id="another place"),
    pytest.param({"msg": "Task failed: web1 (::1): no answer", "unreachable": True}, FailureText("::1: no answer", (), "no answer"), id="the host once"),
    pytest.param({"msg": "jump (::1): no answer"}, FailureText("jump (::1): no answer"), id="another host"),
])  # fmt: skip
def test_what_is_shown_elsewhere_is_left_out(result, expected):
    assert failure_text(result, "command", "web1", private=False, verbosity=0) == expected
