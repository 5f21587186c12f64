"""Accounts leave and return. A removal changes no file's owner, and an apply skips the UID of a left home."""

from __future__ import annotations

import json
import random
from typing import Any

import pytest
from seeds import seeds

pytestmark = [pytest.mark.lab, pytest.mark.usefixtures("h3_is_reset_afterwards"), pytest.mark.full]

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
umask 007; mkdir /srv/red/deep; chmod g+s /srv/red/deep; echo shared >/srv/red/deep/plan; echo "@yearly true" | crontab -
"""
FILES = "/home /srv /var/tmp/ann /var/spool/cron /etc/passwd"
STATE = f"find {FILES} -printf '%p %m %u %g\\n' | sort"
PRUNE = ("apply", "site.yml", "--prune", "--auto-approve")
UNDO = ("undo", "last", "--auto-approve")
# What 0.8.0 did after it had removed ann and her group, with the records as it wrote them.
REASSIGN = """set -e; mkdir -p /var/lib/pyplay/kept; cd /var/lib/pyplay/kept
for kind in user group; do printf '{"id": 60706, "paths": ["/home/ann", "/var/tmp/ann"]}' >$kind.ann; done
printf '{"id": 60707, "paths": ["/srv/red"]}' >group.red
chgrp -hR 60707 /srv/red; chown -hR 60706:60706 /home/ann /var/tmp/ann; chmod 4700 /home/ann/tool
"""


def owners(lab: Any) -> dict[str, str]:
    """Return the numeric owner and group of each file that an account may have."""
    lines = lab.exec(HOST, f"find {FILES} -printf '%p %U:%G\\n'").splitlines()
    return dict(line.split() for line in lines)


def changed_owners(before: dict[str, str], after: dict[str, str]) -> list[str]:
    return [path for path in before if after.get(path, before[path]) != before[path]]


@pytest.fixture
def apply(lab: Any):
    def apply(people: list[str], teams: list[str], *command: str, code: int = 0) -> str:
        lab.write("names.yml", json.dumps({"people": people, "teams": teams}))
        run = lab.pyplay(*(command or PRUNE), "-i", lab.inventory(hosts=HOST))
        assert run.code == code, run.out + run.err
        return run.out + run.err

    lab("reset", HOST)
    lab.write("site.yml", SITE)
    apply(["ann"], ["red"])
    lab.exec(HOST, f"runuser -u ann -- sh -ec '{WORK}'", check=True)
    return apply


@pytest.mark.parametrize(
    "command", [PRUNE, UNDO, ("destroy", "site.yml", "--auto-approve")], ids=["prune", "undo", "destroy"]
)
def test_a_removal_changes_no_owner_and_reports_the_home(lab: Any, apply, command: tuple[str, ...]) -> None:
    before, uid = owners(lab), lab.exec(HOST, "id -u ann").strip()
    text = apply([], [], *command, code=2 if command is UNDO else 0)  # an undo that keeps a home is incomplete
    assert not lab.exec(HOST, "getent passwd ann")
    assert changed_owners(before, owners(lab)) == []
    assert not lab.exec(HOST, "find /var/lib -path '/var/lib/pyplay*'")
    home = f"its home directory remains: /home/ann, owned by UID {uid}"
    assert f"        {home}\n" in text
    assert f"On {HOST}, user ann was removed, and {home}\n" in text


def test_a_home_that_is_deleted_is_not_reported(lab: Any, apply) -> None:
    text = apply([], [], "destroy", "site.yml", "--with-data", "--auto-approve")
    assert not lab.exec(HOST, "find /home -name ann")
    assert "its home directory remains" not in text


def test_a_newcomer_gets_another_uid_and_a_user_who_returns_the_old_one(lab: Any, apply) -> None:
    uid, gid = map(int, lab.exec(HOST, "id -u ann; id -g ann").split())
    apply([], ["red"])
    assert "warning" not in apply(["bob"], ["red"])
    assert "warning" not in apply(["bob", "ann"], ["red"])
    expected = [str(uid), str(max(uid, gid) + 1), "ann"]  # bob's own group must not get the home's GID either
    assert lab.exec(HOST, "id -u ann; id -u bob; stat -c %U /home/ann/tool").split() == expected


def test_an_apply_warns_once_about_a_home_of_somebody_else(lab: Any, apply) -> None:
    uid = lab.exec(HOST, "id -u ann").strip()
    apply([], ["red"])
    apply(["bob"], ["red"], "site.yml")  # a regular run chooses the UID as ansible-core does
    text = apply(["bob", "ann"], ["red"])
    assert f"user ann does not own its home /home/ann, which belongs to UID {uid} (bob)" in text
    assert lab.exec(HOST, "stat -c %U /home/ann /home/ann/tool").split() == ["bob", "bob"]
    assert "warning" not in apply(["bob", "ann"], ["red"])


def test_the_ledger_leads_to_a_home_in_an_unusual_location(lab: Any, apply) -> None:
    lab.write("site.yml", SITE + "    - user: {name: app, uid: 4000, home: /data/apps/one}\n")
    apply(["ann"], ["red"])
    lab.write("site.yml", SITE)
    apply(["ann"], ["red"])
    lab.write("site.yml", SITE + "    - user: {name: other, uid: 4000}\n")
    assert "user other gets UID 4000, which already owns /data/apps/one:" in apply(["ann"], ["red"])


def test_a_plan_warns_if_the_task_names_the_uid(lab: Any, apply) -> None:
    lab.exec(HOST, "mkdir /var/lib/former && chown 4000 /var/lib/former", check=True)
    lab.write("site.yml", SITE + "    - user: {name: other, uid: 4000}\n")
    assert "user other gets UID 4000, which already owns /var/lib/former:" in apply(
        ["ann"], ["red"], "plan", "site.yml"
    )


@pytest.mark.parametrize("removed_first", [False, True], ids=["removed last", "removed first"])
def test_a_replacement_changes_no_owner_and_reports_the_home(lab: Any, apply, removed_first) -> None:
    if removed_first:  # as it is if pyplay did not create the home
        lab.exec(HOST, "mkdir -p /home/old && chown 4000 /home/old", check=True)
    task = (
        "    - {name: Account, user: {name: %s, uid: %d}, vars: {pyplay_lifecycle: {create_before_destroy: false}}}\n"
    )
    lab.write("site.yml", SITE + task % ("old", 4000))
    apply(["ann"], ["red"])
    before = owners(lab)
    lab.write("site.yml", SITE + task % ("new", 4001))
    text = apply(["ann"], ["red"])
    assert ("-/+ user new" in text, "(new one first)" in text) == (True, not removed_first)
    assert "user old was removed, and its home directory remains: /home/old, owned by UID 4000" in text
    assert changed_owners(before, owners(lab)) == []


def test_an_undo_restores_the_account_without_a_warning(lab: Any, apply) -> None:
    before = lab.exec(HOST, STATE)
    apply([], [])
    assert "UID" not in apply([], [], *UNDO)
    assert lab.exec(HOST, STATE) == before


def test_an_undo_names_who_has_the_id_and_warns_once_that_account_is_gone(lab: Any, apply) -> None:
    uid, gid = lab.exec(HOST, "id -u ann; id -g ann").split()
    apply([], ["red"])
    lab.exec(HOST, f"groupadd -g {gid} bob; useradd -m -u {uid} -g bob bob", check=True)
    before = owners(lab)
    text = apply([], [], *UNDO, code=2)
    assert f"its UID is in use: user bob has UID {uid};" in text
    assert f"its GID is in use: group bob has GID {gid};" in text
    assert owners(lab) == before
    lab.exec(HOST, "userdel bob", check=True)
    assert f"user ann gets UID {uid}, which already owns /home/bob:" in apply([], [], *UNDO)


@pytest.mark.parametrize("command", [PRUNE, UNDO, ("site.yml",)], ids=["apply", "undo", "regular run"])
def test_files_that_0_8_0_reassigned_are_restored(lab: Any, apply, command: tuple[str, ...]) -> None:
    before = lab.exec(HOST, STATE)
    apply([], [])
    lab.exec(HOST, REASSIGN, check=True)
    assert "UID" not in apply(["ann"], ["red"], *command)
    assert lab.exec(HOST, STATE) == before
    assert not lab.exec(HOST, "ls /var/lib/pyplay/kept")


@pytest.mark.parametrize("number", seeds(range(1), fresh=3))
def test_in_a_random_history_no_removal_changes_an_owner_and_no_home_is_inherited(lab: Any, apply, number: int) -> None:
    chance, present = random.Random(number), {"ann"}
    for _ in range(4):
        toggled = set(chance.sample(["ann", "bob", "cyd"], chance.randint(1, 2)))
        leaving, arriving = toggled & present, toggled - present
        before = owners(lab)
        text = apply(sorted(present - leaving), ["red"])
        assert changed_owners(before, owners(lab)) == []
        assert all(
            f"user {name} was removed, and its home directory remains: /home/{name}," in text for name in leaving
        )
        present ^= toggled
        text = apply(sorted(present), ["red"], *PRUNE, "-v")  # which also shows repeated warnings
        for name in arriving:
            owned = set(lab.exec(HOST, f"find /home -mindepth 1 -maxdepth 1 -user {name}").split())
            assert owned == {f"/home/{name}"}, text
