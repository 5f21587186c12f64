"""A rollback on a real host: a package's version, an account, and a drop-in that keeps a service from starting."""

import pytest

pytestmark = pytest.mark.lab
SITE = """
- hosts: all
  become: true
  gather_facts: false
  serial: 1
  tasks:
    - {name: Install, apt: {name: "{{ package | default('demo') }}"}}
    - {name: Directory, file: {path: /etc/systemd/system/demo.service.d, state: directory}}
    # more
    - {name: Start, systemd: {name: demo, state: started}}
  handlers:
    - {name: Restart, systemd: {name: demo, state: restarted, daemon_reload: true}}
"""
MORE = """- {name: Account, user: {name: tuner, create_home: false}}
    - name: Tune
      copy: {dest: /etc/systemd/system/demo.service.d/tune.conf, content: "[Service]\\nExecStartPre=/bin/false\\n"}
      notify: Restart"""
STATE = "demo; systemctl is-active demo; ls /etc/systemd/system/demo.service.d; getent passwd tuner"


def test_a_rollback_restores_the_version_and_removes_what_was_added(lab) -> None:
    def pyplay(*words: str, code: int = 0) -> None:
        run = lab.pyplay(*words, "--auto-approve")
        assert run.code == code, run.out + run.err

    lab("reset", "h3")
    lab.exec("h3", "apt-get install -y demo=1.0", check=True)
    apply = "apply", "-i", lab.inventory(hosts="h3"), "site.yml"
    lab.write("site.yml", SITE)
    pyplay(*apply)
    before = lab.exec("h3", STATE)
    lab.write("site.yml", SITE.replace("# more", MORE))
    pyplay(*apply, "-e", "package=demo=2.0", code=2)
    assert lab.exec("h3", STATE) != before
    pyplay("rollback")
    assert lab.exec("h3", STATE) == before
