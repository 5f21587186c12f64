"""`doc` shows examples and return values, and `config` shows the settings of third-party plugins."""

from __future__ import annotations

import json
from typing import TYPE_CHECKING

import pytest

if TYPE_CHECKING:
    from command_line import CommandLine

LOOKUP = '''DOCUMENTATION = """
options:
  port: {description: The port., type: int, default: 1, env: [name: SHOP_PORT], ini: [{section: shop, key: port}]}
  token: {env: [name: SHOP_TOKEN], vars: [name: shop_token]}
"""
RETURN = """
_raw: {description: [The C(orders).], type: list, contains: {total: {type: int, returned: always}}}
"""
'''


@pytest.mark.long
def test_every_builtin_module_has_an_example_that_passes_the_syntax_check(pyplay: CommandLine) -> None:
    names = [line.split()[0] for line in pyplay("doc", "-l").out.splitlines() if "." not in line.split()[0]]
    examples = {name: entry["examples"] for name, entry in json.loads(pyplay("doc", "--json", *names).out).items()}
    pyplay.write({
        "site.yml": examples.pop("import_playbook"),
        "databases.yml": "- {hosts: localhost, tasks: [import_tasks: examples.yml]}",
        "examples.yml": "\n".join(examples.values()),
        **dict.fromkeys(["backups.yml", "roles/shop/tasks/main.yml"], "- ping:"),
        **dict.fromkeys(["shop.conf", "shop.conf.j2", "migrate.sh", "rounding.patch"], ""),
    })  # fmt: skip
    done = pyplay("-i", "localhost,", "--syntax-check", "site.yml", ANSIBLE_DEPRECATION_WARNINGS="0")
    assert (done.code, done.err) == (0, "")
    assert {"EXAMPLES", "RETURN"} <= set(pyplay("doc", "ansible.posix.mount", "stat").out.splitlines())


def test_return_values_and_settings_of_a_collections_plugin(pyplay: CommandLine) -> None:
    pyplay.write(
        {"collections/ansible_collections/n/c/plugins/lookup/shop.py": LOOKUP, "ansible.cfg": "[shop]\nport=2"}
    )
    plugin = ("-t", "lookup", "n.c.shop")
    assert "RETURN\n  - _raw: list\n      The orders.\n      - total: int\n" in pyplay("doc", *plugin).out
    dump = pyplay("config", "dump", *plugin, SHOP_TOKEN="hidden").out
    assert "ansible.cfg) = 2\ntoken(env: SHOP_TOKEN) = ********\n" in dump
    assert "\nSHOP_PORT=1\n" in pyplay("config", "init", "-f", "env", *plugin).out
