"""`doctor` names the parts of ansible-core that a plugin uses and pyplay lacks."""

from __future__ import annotations

import pytest

PLUGINS = "collections/ansible_collections/acme/shop/plugins"


@pytest.mark.parametrize(("code", "name", "status"), [
    ("import ansible.executor.play_iterator", "ansible.executor.play_iterator", 1),
    ("from ..plugin_utils import deep", "ansible.errors.Unheard", 1),
    ("from ansible import constants as C\ndef late(): return C.UNHEARD", "ansible.constants.UNHEARD", 0),
    ("try:\n  import ansible.executor.play_iterator\nexcept ImportError:\n  pass", "", 0),
    ("from ansible import constants\nfrom ansible.errors import *\nconstants.DEFAULT_FORKS", "", 0),
])  # fmt: skip
def test_an_import_that_pyplay_lacks_is_named(pyplay, code: str, name: str, status: int) -> None:
    pyplay.write({
        f"{PLUGINS}/action/probe.py": code,
        f"{PLUGINS}/plugin_utils/deep.py": "from ansible.errors import Unheard",
        "site.yml": "- {hosts: localhost, tasks: [acme.shop.probe: ]}",
    })  # fmt: skip
    done = pyplay("doctor", "site.yml")
    assert (done.code, f"probe uses {name}" in done.out) == (status, bool(name)), done.out
