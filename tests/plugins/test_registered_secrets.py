"""Secrets that roles, templates, modules and plugins register, and the other additions of ansible-core 2.22."""

from __future__ import annotations

import json
import re
from pathlib import Path

import pytest
import yaml

HELPERS = [
    "a _", ["cabd", "cb", "a", "ad", "cabz", "cabz"], False, "OrderedSet(['c', 'a', 'b'])", True, False, False, True,
    True, ["https://****:****@h:1/x?y", "ftp://****@h", "http://h/a@b"],
    [True, False, True, False, False, True, True, False, True, True, True, False],
]  # fmt: skip
"""What the project's module gets from `module_utils` under ansible-core 2.22.0."""


@pytest.mark.long
def test_registered_secrets_keep_their_value_and_are_masked(pyplay) -> None:
    pyplay.write(yaml.safe_load(Path(__file__).with_name("secrets_project.yml").read_text()))
    done = pyplay("site.yml", "-v")
    assert (done.code, re.findall(r"from-\w+", done.out + done.err)) == (0, []), done.out + done.err
    assert [json.loads(text) for text in re.findall(r'^    "msg": (".*")$', done.out, re.MULTILINE)] == [
        '******** [{"key": "********", "name": "shown"}]',
        f"{json.dumps(HELPERS)} ******** 11 ******** ******** ********",
        r"******** x $REDACTED$ y _ 12345 a\.b\*c\+d\?e\(f\)\[g\]\{h\}\|i\^j\$k\\l-m /",
        "abc",
    ]
    assert "Secret must not be empty" in done.out
    assert ("Secret must be a string" in done.err, "fewer than 4 characters" in done.err) == (True, True)


@pytest.mark.long
def test_a_module_that_crashes_shows_no_secret_option(pyplay) -> None:
    module = """
        from ansible.module_utils.basic import AnsibleModule
        raise ValueError("bad token " + AnsibleModule({"token": {"no_log": True}}).params["token"])
    """
    pyplay.write({"library/crash.py": module})
    done = pyplay.play("""- crash: {token: "{{ lookup('env', 'TOKEN') }}"}""", "-v", TOKEN="hunter22")
    assert (done.code, "bad token ***" in done.out, "hunter22" in done.out + done.err) == (2, True, False), done


def test_a_mistyped_inventory_line_shows_no_password(pyplay) -> None:
    pyplay.write({"hosts": "[web]\na\n[web:vars]\nansible_ssh_pass: hunter22\n"})
    shown = pyplay("inventory", "-i", "hosts", "--list").err
    assert ("expected key=value" in shown, "hunter22" in shown) == (True, False), shown
