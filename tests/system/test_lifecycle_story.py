"""Lifecycle rules on real hosts: a release that is switched, a protected database, a file that an agent edits."""

from __future__ import annotations

from typing import Any

import pytest

pytestmark = [pytest.mark.lab, pytest.mark.full]

SITE = """
- hosts: all
  become: true
  gather_facts: false
  tasks:
    - name: Agent
      copy: {dest: /srv/agent.conf, content: "token=none\\n", mode: "0600"}
      lifecycle: {ignore_changes: [content]}
    - name: Release
      file: {path: "/srv/app/{{ version }}", state: directory}
      lifecycle: {create_before_destroy: true}
    - name: Program
      copy: {dest: "/srv/app/{{ version }}/run", content: "#!/bin/sh\\necho {{ health }}\\n", mode: "0755"}
    - name: Health
      command: /srv/app/{{ version }}/run
      changed_when: false
      lifecycle:
        postcondition: [{condition: self.stdout == 'ok', error_message: The release is not healthy.}]
    - name: Switch
      file: {path: /srv/app/current, src: "/srv/app/{{ version }}", state: link}
"""
DATABASE = """
    - name: Database
      file: {path: /srv/db, state: directory}
      lifecycle: {prevent_destroy: true}
"""


def test_lifecycle_rules_guard_a_release_on_a_real_host(lab: Any) -> None:
    def apply(variables: str, code: int, *words: str) -> str:
        done = lab.pyplay(
            "apply", "-i", lab.inventory(hosts="h1 h2"), "site.yml", "--auto-approve", "-e", variables, *words
        )
        assert done.code == code, done.out + done.err
        return done.out + done.err

    def releases() -> list[str]:
        return lab.exec("h1", "ls /srv/app; readlink /srv/app/current").split()

    for host in ("h1", "h2"):
        lab.exec(host, "rm -rf /srv/app /srv/db /srv/agent.conf")
    lab.write("site.yml", SITE + DATABASE)
    apply("version=1 health=ok", 0)
    lab.exec("h1", "echo token=abc > /srv/agent.conf")
    assert "self.stdout is 'sick'. The release is not healthy." in apply("version=2 health=sick", 2)
    assert releases() == ["1", "2", "current", "/srv/app/1"]
    assert "-/+ path /srv/app/2 (new one first)" in apply("version=2 health=ok", 0)
    assert releases() == ["2", "current", "/srv/app/2"]
    lab.write("site.yml", SITE)
    assert "/srv/db on h1 is protected by prevent_destroy" in apply("version=2 health=ok", 1, "--prune")
    assert lab.exec("h1", "cat /srv/agent.conf; ls -d /srv/db").split() == ["token=abc", "/srv/db"]
