"""Which arguments of a call the ledger stores encrypted."""

from types import SimpleNamespace

import pytest

from pyplay.state.calls.secrecy import Secrecy
from pyplay.state.plan.model.steps import Call

NO_SECRETS = SimpleNamespace(mask=lambda text: text)


@pytest.mark.parametrize(("written", "rendered", "is_encrypted"), [
    ("a", "a", False),
    ("{{ x }}", "a", True),
    (["a", 1], ["a", 1], False),
    (["a", "{{ x }}"], ["a", "b"], True),
    ({"key": "a"}, {"key": "a"}, False),
    ({"key": "{{ x }}"}, {"key": "a"}, True),
    ([{"key": ["{{ x }}"]}], [{"key": ["a"]}], True),
])  # fmt: skip
def test_a_template_at_any_depth_makes_an_option_secret(written, rendered, is_encrypted):
    call = Call(module="m", args={"settings": rendered}, changed=False)
    marked = Secrecy({"settings": written}, NO_SECRETS, private=False).mark_secrets(call, (), None)
    assert marked.secret == (("settings",) if is_encrypted else ())
