"""Which calls can see what the shell's start-up files have set."""

import pytest

from pyplay.transport.shipping.login import is_blind_to_shell


@pytest.mark.parametrize(
    ("module", "args", "blind"),
    [
        ("copy", {"dest": "/a/b", "content": "$x", "mode": "0644", "_ansible_diff": True}, True),
        ("copy", {"dest": "/a/b", "content": "x"}, False),
        ("copy", {"dest": "/a/b/", "mode": "0644"}, False),
        ("copy", {"dest": "/a/b", "mode": "0644", "backup": True}, False),
        ("copy", {"dest": "/a/b", "mode": "0644", "src": "/c/d", "remote_src": True}, False),
        ("file", {"path": "/a/b", "mode": 0o755, "state": "directory"}, True),
        ("file", {"path": "/a/b", "mode": "+w"}, False),
        ("file", {"path": "/a/b", "mode": None}, False),
        ("lineinfile", {"path": "/a/b", "line": "x"}, True),
        ("lineinfile", {"path": "/a/b", "line": "x", "create": True}, False),
        ("slurp", {"src": "/a/$B"}, False),
        ("slurp", {"src": "~/b"}, False),
        ("slurp", {"src": "a/b"}, False),
        ("stat", {"path": "/a/b"}, False),
    ],
)
def test_only_calls_that_spell_everything_out_are_blind(module, args, blind) -> None:
    assert is_blind_to_shell(module, args) is blind
