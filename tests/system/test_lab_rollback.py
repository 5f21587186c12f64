"""A rollback on a real host: a package's version, an account, and a drop-in that keeps a service from starting."""

import os
from pathlib import Path

import pytest

pytestmark = [pytest.mark.lab, pytest.mark.full]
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


@pytest.mark.parametrize("first", ["start", "stop"])
def test_a_service_that_keeps_crashing_does_not_stop_the_rollback(lab, first) -> None:
    def apply(text: str, more: str) -> None:
        configure = f"- {{name: Configure, copy: {{dest: /etc/demo.conf, content: {text}}}, notify: Restart}}"
        flip = f"    - {{debug: {{msg: \"{{{{ lookup('pipe', 'sh {lab.directory}/flip') }}}}\"}}}}\n  handlers:"
        lab.write("site.yml", SITE.replace("# more", configure + more).replace("  handlers:", flip))
        assert lab.pyplay("apply", "-i", lab.inventory(hosts="h3"), "site.yml", "--auto-approve").code == 0

    lab("reset", "h3")
    lab.write("flip", "")
    apply("one", "")
    apply("two", "\n    - {copy: {dest: /etc/demo.more, content: x}}" if first == "stop" else "")
    # The lookup changes the service's state at the end of the plan, and only then.
    lab.exec("h3", f"systemctl {first} demo", check=True)
    other = "stop" if first == "start" else "start"
    lab.write("flip", f": >{lab.directory}/flip; {os.environ['PYPLAY_LAB']} exec h3 -- systemctl {other} demo")
    run = lab.pyplay("rollback", "--auto-approve")
    assert (run.code, lab.exec("h3", "cat /etc/demo.conf; systemctl is-active demo")) == (0, "oneactive\n"), run.out


def test_a_rollback_does_not_change_the_machine_that_a_host_has_left(lab) -> None:
    lab.write("site.yml", "- {hosts: all, gather_facts: false, tasks: [copy: {dest: /tmp/moved, content: 'v{{ v }}'}]}")
    for version, machine in enumerate(("h1", "h2")):
        lab.write("moving.ini", Path(lab.inventory(hosts=machine)).read_text().replace(f"{machine} ", "web1 "))
        run = lab.pyplay("apply", "-i", "moving.ini", "site.yml", "--auto-approve", "-e", f"v={version}")
        assert run.code == 0, run.out + run.err
    lab.exec("h1", "printf reused >/tmp/moved", check=True)
    run = lab.pyplay("rollback", "--auto-approve")
    assert run.code == 0, run.out + run.err
    assert "v0" in str(lab.exec("h2", "cat /tmp/moved; rm /tmp/moved"))
    assert "reused" in str(lab.exec("h1", "cat /tmp/moved; rm /tmp/moved"))
