"""Reverting a task that appended groups takes away those groups, and no others."""

from __future__ import annotations

import shlex

import pytest

pytestmark = [pytest.mark.lab, pytest.mark.full]

HOST = "h3"
SITE = """
- hosts: all
  become: true
  gather_facts: false
  tasks:
    - {name: Admins, user: {name: "{{ item }}", groups: "{{ granted }}", append: true}, loop: "{{ admins }}"}
"""
USERS = "late", "early", "dropped", "member"


def test_only_the_appended_groups_are_taken_back(lab):
    def pyplay(*words, granted="staff", admins=USERS):
        lab.write("vars.yml", f"granted: {granted}\nadmins: {list(admins)}\n")
        run = lab.pyplay(*words, "--auto-approve", "-e", "@vars.yml", "-i", lab.inventory(hosts=HOST))
        assert run.code == 0, run.out + run.err

    def groups():
        lines = lab.exec(HOST, f"for name in {' '.join(USERS)}; do id -Gn $name; done").splitlines()
        return {name: " ".join(sorted(others)) for name, *others in map(str.split, lines)}

    lab("reset", HOST)
    lab.write("site.yml", SITE)
    lab.exec(HOST, "useradd late; useradd early; useradd -G video dropped; useradd -G staff member", check=True)
    pyplay("apply", "site.yml")
    lab.exec(HOST, "usermod -aG users early; gpasswd -d dropped video", check=True)
    pyplay("apply", "site.yml", granted="staff,audio")
    lab.exec(HOST, "usermod -aG users late; usermod -aG users member", check=True)

    pyplay("undo", "last")
    assert groups() == {"late": "staff users", "early": "staff users", "dropped": "staff", "member": "staff users"}

    pyplay("apply", "site.yml", "--prune", admins=USERS[1:])
    assert groups()["late"] == "users"

    pyplay("destroy", "site.yml")
    assert groups() == {"late": "users", "early": "users", "dropped": "", "member": "staff users"}


GRANTS = """
- hosts: all
  become: true
  gather_facts: false
  tasks:
    - {name: Users, user: {name: "{{ item }}", groups: "{{ more }}", append: true}, loop: [found, made]}
    - {name: Admins, user: {name: "{{ item }}", groups: sudo, append: true}, loop: "{{ admins }}"}
"""


def test_a_user_who_stays_leaves_the_groups_that_no_task_asks_for(lab):
    def apply(variables, *words, code=0):
        run = lab.pyplay(
            "apply", "site.yml", "--auto-approve", "-e", variables, "-i", lab.inventory(hosts=HOST), *words
        )
        assert run.code == code, run.out + run.err
        return run.out

    def groups():
        return [sorted(line.split()[1:]) for line in lab.exec(HOST, "id -Gn found; id -Gn made").splitlines()]

    lab("reset", HOST)
    lab.write("site.yml", GRANTS)
    lab.exec(HOST, "useradd -G audio found", check=True)
    apply("{more: [audio, staff, users], admins: [found, made]}")
    lab.exec(HOST, "usermod -aG video found", check=True)
    fewer = "{more: [users], admins: []}"
    assert "will be removed from staff, sudo" in apply(fewer)
    said = apply(fewer, "--prune", code=2)
    assert "Pruned: 2 restored." in said
    assert "(exit code 2): the membership of user found in audio." in said
    assert groups() == [["audio", "users", "video"], ["users"]]
    apply(fewer, *said.rpartition("repeat this command with ")[2].splitlines()[0].split())
    assert groups() == [["users", "video"], ["users"]]
    assert "Orphans" not in apply(fewer, "--prune")
    apply("{more: [], admins: []}", "--prune")
    assert groups() == [["video"], []]


def test_a_membership_from_before_the_first_apply_fails_every_prune_until_it_is_settled(lab):
    def pyplay(command, code=0):
        words = shlex.split(command)
        run = lab.pyplay(*words, *([] if "--inventory" in words else ["-i", lab.inventory(hosts=HOST)]))
        assert run.code == code, run.out + run.err
        return run.out

    def prune(admins, code=0):
        lab.write("vars.yml", f"granted: sudo\nadmins: {admins}\n")
        return pyplay("apply site.yml --prune --auto-approve -e @vars.yml", code)

    def advice(said, start):
        return said.rpartition(f"{start}: pyplay ")[2].splitlines()[0]

    lab("reset", HOST)
    lab.write("site.yml", SITE)
    lab.exec(HOST, "for name in ann bob eve; do useradd -G sudo $name; done", check=True)
    prune(["ann", "bob", "eve"])
    prune(["bob", "eve"], code=2)
    pyplay(advice(prune(["bob", "eve"], code=2), "To remove") + " --auto-approve")
    assert lab.pyplay(*shlex.split(advice(prune(["eve"], code=2), "To stop tracking"))).code == 0
    lab.exec(HOST, "gpasswd -d eve sudo", check=True)
    assert "still grant access" not in prune([])
    assert lab.exec(HOST, "id -Gn ann; id -Gn bob") == "ann\nbob sudo\n"
