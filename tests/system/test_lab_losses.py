"""An undo takes a destructive change back, or else both the plan and the undo say what is lost."""

from __future__ import annotations

from typing import Any

import pytest

pytestmark = [pytest.mark.lab, pytest.mark.full]

HOST = "h3"
PREPARE = """set -e; cd /srv; git init -qb main repo; echo a >repo/a; git -C repo add a
commit() { git -C repo -c user.name=a -c user.email=a@b commit -qm c --allow-empty; }
commit; git clone -q repo behind; commit; git clone -q repo level; echo mine | tee behind/a level/a
useradd -m ann; su ann -c 'mkdir ~/.ssh; ssh-keygen -qt ed25519 -N "" -f ~/.ssh/id_ed25519'; groupadd -U plain team
mkdir disk; echo 'tmpfs /srv/disk tmpfs rw 0 0' >>/etc/fstab; mount disk
echo precious >one; echo other >two; tar cf a.tar one; printf '[y]\\nname = y\\n\\n' >y.repo
printf '#Ansible: %s\\n* * * * * root true\\n' a b >/etc/cron.d/jobs; chmod 600 /etc/cron.d/jobs
apt-get install -y demo=1.0; systemctl stop demo"""
STATE = """find /srv /home/ann /etc/cron.d -printf '%p %m %U %n\\n' -type f -exec md5sum {} + | sort
getent passwd ann; findmnt /srv/disk"""
LOST = {
    "apt: {name: demo, state: absent, purge: true}": ("package demo", "the task purges the package's"),
    "git: {repo: /srv/repo, dest: /srv/level, force: true}": ("checkout /srv/level", "local modifications are lost"),
    "git: {repo: /srv/repo, dest: /srv/behind, force: true}": ("checkout /srv/behind", "local modifications are lost"),
    "user: {name: ann, generate_ssh_key: true, ssh_key_type: ed25519, force: true}": ("user ann", "its previous SSH"),
    "group: {name: team, state: absent}": ("group team", "its list of members is lost"),
    "mount: {path: /srv/disk, src: tmpfs, fstype: tmpfs, opts: ro, state: mounted}": (
        "#/srv/disk",
        "its previous mount options",
    ),
    "file: {path: /srv/one, modification_time: '200101010000.00'}": ("path /srv/one", "pyplay does not know"),
}
MOVE = "user: {name: ann, home: /srv/ann, move_home: true, uid: 4100, generate_ssh_key: true, ssh_key_type: ed25519}"
UNDO = ("undo", "last", "--auto-approve")


@pytest.fixture(autouse=True)
def _prepared(lab: Any) -> None:
    lab("reset", HOST)
    lab.exec(HOST, PREPARE, check=True)


def run(lab: Any, *words: str, code: int = 0) -> str:
    ended = lab.pyplay(*words, "-i", lab.inventory(hosts=HOST))
    assert ended.code == code, ended.out + ended.err
    return ended.out


def apply(lab: Any, *tasks: str, code: int = 0) -> str:
    lab.write("site.yml", f"[{{hosts: all, become: true, gather_facts: false, tasks: [{', '.join(tasks)}]}}]")
    return run(lab, "apply", "site.yml", "--auto-approve", "--prune", code=code)


def test_what_is_lost_is_named(lab: Any) -> None:
    plan = apply(lab, *LOST)
    preview, _, summary = run(lab, *UNDO, code=2).partition("Not undone on")
    for name, loss in LOST.values():
        assert f"cannot be undone: {loss}" in plan, plan
        assert f"cannot be undone: {loss}" in preview, preview
        assert name in summary


def test_upgrades(lab: Any) -> None:
    apply(lab, "apt: {name: demo=2.0}")
    assert "scripts started a service that was stopped" in run(lab, *UNDO, code=2)
    apply(lab, "apt: {name: demo=2.0}")
    run(lab, *UNDO)
    assert "cannot be undone: no task declares this resource" in apply(lab, "apt: {upgrade: dist}")
    assert f"Not undone on {HOST}: package demo" in run(lab, *UNDO, code=2)


def test_losses_that_no_attribute_shows(lab: Any) -> None:
    lab.exec(HOST, "apt-get install -y tree demo- && cp /srv/one /srv/two", check=True)
    link = "file: {path: /srv/one, src: /srv/two, state: hard, force: true}"
    assert apply(lab, link, "apt: {name: [demo, tree], state: absent, purge: true}").count("cannot be undone") == 2
    assert run(lab, *UNDO, code=2).count("cannot be undone") == 2


def test_what_can_come_back_does(lab: Any) -> None:
    before = lab.exec(HOST, STATE)
    plan = apply(
        lab,
        "file: {path: /srv/one, src: /srv/two, state: hard, force: true}",
        "yum_repository: {name: y, reposdir: /srv, state: absent}",
        "{cron: {cron_file: jobs, name: '{{ item }}', state: absent}, loop: [b, a]}",
        "mount: {path: /srv/disk, state: unmounted}",
        MOVE,
        "copy: {dest: /srv/ann/.profile, content: new}",
    )
    assert "cannot be undone" not in plan
    undone = run(lab, *UNDO)
    assert lab.exec(HOST, STATE) == before, undone


def test_a_prune_moves_a_home_back(lab: Any) -> None:
    before = lab.exec(HOST, STATE)
    apply(lab, "user: {name: ann, home: /srv/ann, move_home: true}", "copy: {dest: /srv/ann/new, content: new}")
    pruned = apply(lab, "ping: {}", code=2)  # the account existed before, and remains
    assert lab.exec(HOST, STATE) == before, pruned


def test_what_a_later_task_removes_is_no_drift(lab: Any) -> None:
    apply(
        lab,
        "{file: {path: '/srv/{{ item }}', state: directory}, loop: [work, release]}",
        "git: {repo: /srv/repo, dest: /srv/work/clone}",
        "{unarchive: {src: /srv/a.tar, dest: '/srv/{{ item }}', remote_src: true}, loop: [work, release]}",
        "{file: {path: '/srv/{{ item }}', state: absent}, loop: [work, a.tar]}",
    )
    run(lab, "drift")
    lab.exec(HOST, "touch /srv/work", check=True)
    assert "/srv/work" in lab.pyplay("drift", "-i", lab.inventory(hosts=HOST)).out
