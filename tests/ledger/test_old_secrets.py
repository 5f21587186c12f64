"""A diff hides a secret that an earlier apply has known, wherever a command has put it."""

import pytest


@pytest.mark.long
def test_a_plan_hides_a_secret_that_has_left_the_vault(pyplay):
    play = "- hosts: localhost\n  gather_facts: false\n"
    site = play + "  vars_files: [secrets.yml]\n  tasks: [shell: 'echo token={{ token }} >{{ playbook_dir }}/conf']"
    pyplay.write({"site.yml": site, "secrets.yml": "token: the-old-token", "password": "a-password"})
    assert pyplay("vault", "encrypt", "--vault-password-file=password", "secrets.yml").code == 0
    assert pyplay("apply", "site.yml", "--vault-password-file=password", "--auto-approve").code == 0
    (pyplay.root / "secrets.yml").unlink()
    pyplay.write({"site.yml": play + "  tasks: [copy: {dest: '{{ playbook_dir }}/conf', content: login=key}]"})
    planned = pyplay("plan", "site.yml").out
    assert "+login=key" in planned
    assert "the-old-token" not in planned
    assert not any(b"the-old-token" in path.read_bytes() for path in pyplay.root.glob(".pyplay/ledger*"))
