"""A filter can write TOML through `ansible.plugins.inventory.toml`."""

from __future__ import annotations

import tomllib

FILTER = """
from ansible.plugins.inventory.toml import toml_dumps

class FilterModule:
    def filters(self):
        return {"as_toml": toml_dumps}
"""
PLAY = """
- hosts: localhost
  gather_facts: false
  vars:
    config: {name: shop, ports: ["{{ 79 + 1 }}"], tls: {cert: "{{ 'shop' }}.pem"}}
  tasks:
    - copy: {dest: "{{ target }}", content: "{{ config | as_toml }}"}
"""


def test_templated_members_are_written_with_their_values(pyplay, tmp_path):
    pyplay.write({"filter_plugins/as_toml.py": FILTER, "site.yml": PLAY})
    target = tmp_path / "shop.toml"
    done = pyplay("site.yml", "-e", f"target={target}")
    assert done.code == 0, done.out
    assert tomllib.loads(target.read_text()) == {"name": "shop", "ports": [80], "tls": {"cert": "shop.pem"}}
