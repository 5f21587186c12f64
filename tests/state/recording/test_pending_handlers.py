"""The handlers that an apply leaves pending."""

from __future__ import annotations

import pytest


@pytest.mark.long
def test_a_handler_that_includes_tasks_stays_pending_until_they_succeed(pyplay):
    playbook = """
    - hosts: localhost
      gather_facts: false
      tasks: [{copy: {dest: conf, content: c}, notify: Restart}]
      handlers: [{name: Restart, include_tasks: restart.yml}]
    """
    pyplay.write({"site.yml": playbook, "restart.yml": "[{shell: 'echo >> tries; test -f ready'}]"})
    assert pyplay("apply", "site.yml", "--auto-approve").code == 2
    pyplay.write({"ready": ""})
    assert pyplay("apply", "site.yml", "--auto-approve").code == 0
    assert (pyplay.root / "tries").read_text() == "\n\n"
    assert pyplay("plan", "site.yml", "--exit-code").code == 0
