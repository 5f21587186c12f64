"""A project that spreads a secret over all parts of the ledger."""

from __future__ import annotations

import json
import os
from contextlib import closing
from typing import TYPE_CHECKING

from ledger_rows import KEY, ledger_at

if TYPE_CHECKING:
    from command_line import CommandLine, Done

SITE = """
- hosts: localhost
  gather_facts: false
  vars_files: [secrets.yml]
  tasks:
    - {name: Content, copy: {dest: "{{ playbook_dir }}/../host/token", content: "{{ token }}"}}
    - {name: Template, template: {dest: "{{ playbook_dir }}/../host/conf", src: conf.j2}}
    - {name: Private, copy: {dest: "{{ playbook_dir }}/../host/private", content: "{{ token }}"}, no_log: true}
    - name: Block
      blockinfile: {path: "{{ playbook_dir }}/../host/block", block: "token {{ token }}", create: true}
    - name: Line
      lineinfile: {path: "{{ playbook_dir }}/../host/line", regexp: ^token, line: "token {{ token }}", create: true}
    - name: Items
      no_log: true
      loop: [first-item, second-item]
      block:
        - copy: {dest: "{{ playbook_dir }}/../host/{{ item }}", content: "{{ token }}"}
"""


class SecretSite:
    """The project in the directory of `pyplay`, with its ledger at `location`. Commands use the key in `key`."""

    def __init__(self, pyplay: CommandLine, location: str = "") -> None:
        self.pyplay, self.key, self.workspace = pyplay, KEY, os.urandom(6).hex()
        self.host, self.project = pyplay.root / "host", pyplay.root / "site"
        self.is_sqlite, self.location = not location, location or str(pyplay.root / "state/ledger.db")
        pyplay.write(
            {"site/site.yml": SITE, "site/conf.j2": "padding\n" * 99 + "{{ token }}\n", "site/ansible.cfg": ""}
        )
        pyplay.environ |= {"PYPLAY_LEDGER_URL": self.location, "PYPLAY_WORKSPACE": self.workspace}
        pyplay.root = self.project
        self.host.mkdir()

    def run(self, *words: str, code: int = 0) -> Done:
        done = self.pyplay(*words, PYPLAY_KEY=self.key)
        assert done.code == code, done
        return done

    def apply(self, token: str, *words: str) -> str:
        """Apply the project with the secret `token`, and return the name of the run."""
        self.pyplay.write({"secrets.yml": f"token: {token}"})
        self.run("apply", "site.yml", "--auto-approve", *words)
        return json.loads(self.run("runs", "applied", "--json").out)[-1]["id"]

    def token(self) -> str:
        return (self.host / "token").read_text()

    def opened(self, key: str = "") -> closing:
        return closing(ledger_at(self.location, self.workspace, key or self.key))
