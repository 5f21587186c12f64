"""`doctor` finds what would keep a plugin from running as intended."""

from __future__ import annotations

import pytest

PLUGINS = "collections/ansible_collections/acme/shop/plugins"
CLASS = "class ActionModule: pass"


@pytest.mark.parametrize(("code", "name", "status"), [
    ("import ansible.executor.play_iterator", "ansible.executor.play_iterator", 1),
    ("from ansible.plugins.connection import NetworkConnectionBase", "ansible.plugins.connection.NetworkConnectionBase", 1),
    ("from ..plugin_utils import deep", "ansible.errors.Unheard", 1),
    ("from ansible import constants as C\ndef late(): return C.UNHEARD", "ansible.constants.UNHEARD", 0),
    ("try:\n  import ansible.executor.play_iterator\nexcept ImportError:\n  pass", "", 0),
    ("from ansible import constants\nfrom ansible.errors import *\nconstants.DEFAULT_FORKS", "", 0),
])  # fmt: skip
def test_an_import_that_pyplay_lacks_is_named(pyplay, code: str, name: str, status: int) -> None:
    pyplay.write({
        f"{PLUGINS}/action/probe.py": f"{code}\n{CLASS}",
        f"{PLUGINS}/plugin_utils/deep.py": "from ansible.errors import Unheard",
        "site.yml": "- {hosts: localhost, tasks: [acme.shop.probe: ]}",
    })  # fmt: skip
    done = pyplay("doctor", "site.yml")
    assert (done.code, f"probe uses {name}" in done.out) == (status, bool(name)), done.out


@pytest.mark.parametrize(("module", "name"), [
    ("ansible.plugins.connection", "NetworkConnectionBase"), ("ansible.executor.task_executor", "start_connection"),
])  # fmt: skip
def test_a_name_for_persistent_connections_loads_and_is_refused_when_called(pyplay, module, name):
    code = f"""from {module} import {name}
class FilterModule:
    def filters(self):
        return {{"same": str, "connect": {name}}}
"""
    pyplay.write({"filter_plugins/own.py": code})
    for filter_name, expected in ("same", 0), ("connect", 2):
        pyplay.write(
            {"site.yml": f"- {{hosts: localhost, gather_facts: false, tasks: [debug: {{var: 1 | {filter_name}}}]}}"}
        )
        done = pyplay("site.yml")
        assert done.code == expected, done.out + done.err
    assert "set pyplay_ansible" in done.out


@pytest.mark.parametrize(
    ("code", "is_valid"), [("print 'hello'", False), ("continue", False), ("\N{BOM}print('hello')", True)]
)
def test_a_plugin_that_python_cannot_parse_is_an_error(pyplay, code, is_valid):
    pyplay.write({"action_plugins/probe.py": f"{code}\n{CLASS}", "site.yml": "- {hosts: localhost, tasks: [probe: ]}"})
    done = pyplay("doctor", "site.yml")
    assert (done.code, "(probe.py, line 1)" in done.out) == ((0, False) if is_valid else (1, True)), done.out


def test_a_condition_on_the_second_line_of_a_requirement_counts(pyplay):
    documentation = "requirements:\n  - needed_lib\n  - L(backports.lzma) (Python\n    2) if using xz.\nnotes: if"
    code = "try:\n import needed_lib\n from backports import lzma\nexcept ImportError:\n pass"
    pyplay.write({
        f"{PLUGINS}/modules/pack.py": f'DOCUMENTATION = """\n{documentation}\n"""\n{code}',
        "site.yml": "- {hosts: localhost, tasks: [acme.shop.pack: ]}",
    })  # fmt: skip
    out = pyplay("doctor", "site.yml").out
    assert ("needed_lib" in out, "backports" in out) == (True, False), out


def test_a_mistyped_name_among_the_forked_plugins_is_pointed_out(pyplay):
    pyplay.write({
        "action_plugins/probe.py": CLASS,
        "site.yml": "- {hosts: localhost, tasks: [probe: ]}",
        "ansible.cfg": "[pyplay]\nforked_plugins = all, probe, porbe",
    })  # fmt: skip
    out = pyplay("doctor", "site.yml").out
    assert out.count("uses an action plugin named") == 1
    assert "named 'porbe'" in out
    assert "did you mean 'probe'?" in out
