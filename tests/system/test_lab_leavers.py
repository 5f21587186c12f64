"""Accounts leave and return. What they leave behind never passes to the account that gets their id."""

from __future__ import annotations

import json
import random
from typing import Any

import pytest
from seeds import seeds

pytestmark = [pytest.mark.lab, pytest.mark.usefixtures("h3_is_reset_afterwards")]

HOST = "h3"
SITE = """
- hosts: all
  become: true
  gather_facts: false
  vars_files: [names.yml]
  tasks:
    - {group: {name: "{{ item }}"}, loop: "{{ teams }}"}
    - {user: {name: "{{ item }}", groups: "{{ teams }}"}, loop: "{{ people }}"}
    - file: {path: "/home/{{ item }}/.ssh", state: directory, owner: "{{ item }}", group: "{{ item }}", mode: "700"}
      loop: "{{ people }}"
    - {file: {path: "/srv/{{ item }}", state: directory, group: "{{ item }}", mode: "2770"}, loop: "{{ teams }}"}
"""
WORK = """umask 077; echo home >~/.ssh/token; cp /bin/true ~/tool; chmod 4700 ~/tool; ln -s /etc/passwd ~/link
mkdir /var/tmp/ann; echo draft >/var/tmp/ann/draft
umask 007; mkdir /srv/red/deep; echo shared >/srv/red/deep/plan; echo "@yearly true" | crontab -
"""
STATE = "find /home/ann /srv/red /var/tmp/ann /var/spool/cron /etc/passwd -printf '%p %m %u %g\\n' | sort"


@pytest.fixture
def apply(lab: Any):
    def apply(people: list[str], teams: list[str], *command: str) -> str:
        lab.write("names.yml", json.dumps({"people": people, "teams": teams}))
        command = command or ("apply", "site.yml", "--prune", "--auto-approve")
        run = lab.pyplay(*command, "-i", lab.inventory(hosts=HOST))
        assert run.code == 0, run.out + run.err
        return run.out

    lab("reset", HOST)
    lab.write("site.yml", SITE)
    apply(["ann"], ["red"])
    lab.exec(HOST, f"runuser -u ann -- sh -ec '{WORK}'", check=True)
    return apply


def test_a_newcomer_gets_nothing_and_a_leaver_who_returns_gets_all(lab: Any, apply) -> None:
    before, ids = lab.exec(HOST, STATE), lab.exec(HOST, "id -u ann; id -G ann")
    assert "its files in homes, /tmp and managed directories go to an id that no account gets" in apply([], [])
    apply(["bob"], ["blue"])
    assert lab.exec(HOST, "id -u bob; id -G bob") == ids
    assert not lab.exec(HOST, "runuser -u bob -- cat /home/ann/.ssh/token /srv/red/deep/plan")
    assert not lab.exec(
        HOST, "find /home/ann /srv/red /var/tmp/ann /var/spool/cron -user bob -o -group bob -o -group blue"
    )
    apply(["bob", "ann"], ["blue", "red"])
    assert lab.exec(HOST, STATE) == before
    assert not lab.exec(HOST, "ls /var/lib/pyplay/kept")
    assert "No drift" in apply([], [], "drift")


@pytest.mark.parametrize("command", [("undo", "last", "--auto-approve"), ("site.yml",)], ids=["undo", "plain run"])
def test_the_files_also_return_without_an_apply(lab: Any, apply, command: tuple[str, ...]) -> None:
    before = lab.exec(HOST, STATE)
    apply([], [])
    apply(["ann"], ["red"], *command)
    assert lab.exec(HOST, STATE) == before


def test_files_that_other_hosts_may_share_keep_their_id_and_the_plan_says_so(lab: Any, apply) -> None:
    lab.exec(HOST, "cp -a /home/ann /tmp; mount -t ramfs none /home/ann; cp -aT /tmp/ann /home/ann", check=True)
    uid = lab.exec(HOST, "id -u ann")
    assert "its files on a shared file system keep its id" in apply([], ["red"])
    assert lab.exec(HOST, "stat -c %u /home/ann/tool") == uid


@pytest.mark.parametrize("number", seeds(range(1), fresh=3))
def test_in_a_random_history_everybody_owns_just_their_own_files(lab: Any, apply, number: int) -> None:
    chance, known, present = random.Random(number), {"ann"}, {"ann"}
    for _ in range(4):
        present ^= set(chance.sample(["ann", "bob", "cyd"], chance.randint(1, 2)))
        apply(sorted(present), ["red"])
        known |= present
        for name in known:
            owners = set(lab.exec(HOST, f"find /home/{name} -printf '%u %g '").split())
            if name in present:
                assert owners == {name}
            else:
                assert all(60_000 < int(owner) < 65_534 for owner in owners), owners
