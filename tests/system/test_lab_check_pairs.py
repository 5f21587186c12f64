"""On a bare host, check mode fails only where the real run fails, even if one task needs what another creates.

Each maker is run with every task that uses what it makes, first in check mode, then really. Without a maker those tasks must fail, or check mode would miss a misspelt name.
"""

from __future__ import annotations

import json
import os
import shlex
import subprocess
from typing import TYPE_CHECKING, Any

import pytest
import yaml

if TYPE_CHECKING:
    from collections.abc import Iterator

    from conftest import Lab

HOST = "h1"
KEY = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIEiLVIzMFrGHk4RCLtyzC2QmG6RZ5TzUpDaBkFjz7qZB a@b"
UNIT = "[Service]\nExecStart=/bin/sleep 1000\n[Install]\nWantedBy=multi-user.target\n"

pytestmark = [
    pytest.mark.lab,
    pytest.mark.skipif(not os.environ.get("PYPLAY_LAB"), reason="PYPLAY_LAB names no lab"),
    pytest.mark.full,
]

MADE: dict[str, tuple[list[dict[str, Any]], list[dict[str, Any]], str]] = {
    "group": (
        [
            {"group": {"name": "made"}},
            {"user": {"name": "made", "create_home": False}},
            {"command": "groupadd made"},
            {"script": "make.sh groupadd made"},
            {"raw": "groupadd made"},
        ],
        [
            {"user": {"name": "games", "groups": ["made"], "append": True}},
            {"user": {"name": "other", "group": "made"}},
            {"user": {"name": "other", "groups": ["made", "games"]}},
            {"file": {"path": "/etc/hostname", "group": "made"}},
            {"file": {"path": "/etc/new.d", "state": "directory", "group": "made"}},
            {"copy": {"dest": "/etc/hostname", "content": "other\n", "group": "made"}},
            {"copy": {"dest": "/etc/new", "content": "text\n", "group": "made"}},
            {"lineinfile": {"path": "/etc/hosts", "line": "# by a group", "group": "made"}},
            {"getent": {"database": "group", "key": "made"}},
            {
                "acl": {
                    "path": "/etc/hostname",
                    "entity": "made",
                    "etype": "group",
                    "permissions": "r",
                    "state": "present",
                }
            },
            {"cron": {"name": "job", "job": "true", "cron_file": "made", "user": "root"}},
        ],
        "userdel other; userdel made; groupdel made; rm -rf /etc/new /etc/new.d /etc/cron.d/made; sed -i /by.a.group/d /etc/hosts",
    ),
    "user": (
        [
            {"user": {"name": "made"}},
            {"command": "useradd -m made"},
            {"shell": "useradd -m made"},
        ],
        [
            {"file": {"path": "/etc/hostname", "owner": "made"}},
            {"file": {"path": "/home/made/sub", "state": "directory", "owner": "made", "group": "made"}},
            {"copy": {"dest": "/home/made/text", "content": "text\n", "owner": "made"}},
            {"template": {"src": "plain.j2", "dest": "/home/made/plain", "owner": "made"}},
            {"lineinfile": {"path": "/home/made/line", "line": "a", "create": True, "owner": "made"}},
            {"blockinfile": {"path": "/home/made/.profile", "block": "umask 027", "owner": "made"}},
            {"authorized_key": {"user": "made", "key": KEY}},
            {"cron": {"name": "job", "job": "true", "user": "made"}},
            {
                "known_hosts": {
                    "path": "/home/made/.ssh/known_hosts",
                    "name": "h.example",
                    "key": f"h.example {KEY[:-4]}",
                }
            },
            {
                "user": {
                    "name": "made",
                    "groups": ["games"],
                    "append": True,
                    "generate_ssh_key": True,
                    "ssh_key_type": "ed25519",
                }
            },
            {"command": "id", "become_user": "made"},
            {"file": {"path": "/tmp/of-made", "state": "touch"}, "become_user": "made"},
            {"git": {"repo": "/root/empty.git", "dest": "/home/made/clone"}},
            {
                "acl": {
                    "path": "/etc/hostname",
                    "entity": "made",
                    "etype": "user",
                    "permissions": "r",
                    "state": "present",
                }
            },
            {"getent": {"database": "passwd", "key": "made"}},
            {"slurp": {"src": "/home/made/.profile"}},
            {"stat": {"path": "/home/made/.profile"}},
            {"find": {"paths": "/home/made"}},
            {"replace": {"path": "/home/made/.profile", "regexp": "mesg", "replace": "mesg"}},
        ],
        "crontab -r -u made; userdel -r made; groupdel made; rm -f /tmp/of-made; chown root /etc/hostname",
    ),
    "package": (
        [
            {"apt": {"name": "demo", "update_cache": True}},
            {"package": {"name": "demo"}},
            {"command": "apt-get install -y demo"},
        ],
        [
            {"service": {"name": "demo", "state": "started", "enabled": True}},
            {"systemd_service": {"name": "demo", "state": "restarted", "daemon_reload": True}},
            {"systemd": {"name": "demo.service", "state": "reloaded"}},
            {"systemd": {"name": "demo", "masked": False, "enabled": True}},
            {"lineinfile": {"path": "/etc/demo.conf", "line": "more = 1"}},
            {"blockinfile": {"path": "/etc/demo.conf", "block": "block = 1"}},
            {"replace": {"path": "/etc/demo.conf", "regexp": "more = 1", "replace": "more = 2"}},
            {"file": {"path": "/etc/demo.conf", "mode": "0600"}},
            {"file": {"src": "/etc/demo.conf", "dest": "/etc/demo.link", "state": "link"}},
            {"file": {"src": "/etc/demo.conf", "dest": "/etc/demo.hard", "state": "hard"}},
            {"copy": {"remote_src": True, "src": "/etc/demo.conf", "dest": "/etc/demo.copy"}},
            {"slurp": {"src": "/etc/demo.conf"}},
            {"fetch": {"src": "/etc/demo.conf", "dest": "fetched/"}},
            {"command": "demo"},
            {"dpkg_selections": {"name": "demo", "selection": "hold"}},
            {"dpkg_selections": {"name": "demo", "selection": "install"}},
            {
                "acl": {
                    "path": "/etc/demo.conf",
                    "entity": "games",
                    "etype": "user",
                    "permissions": "r",
                    "state": "present",
                }
            },
            {"stat": {"path": "/etc/demo.conf"}},
        ],
        "systemctl stop demo; apt-get purge -y demo; rm -f /etc/demo.*",
    ),
    "unit": (
        [
            {"copy": {"dest": "/etc/systemd/system/made.service", "content": UNIT}},
            {"template": {"dest": "/etc/systemd/system/made.service", "src": "unit.j2"}},
            {"lineinfile": {"path": "/etc/systemd/system/made.service", "create": True, "line": UNIT.strip()}},
            {"copy": {"dest": "/etc/systemd/system/", "src": "made.service"}},
            {"shell": "cp /root/unit /etc/systemd/system/made.service"},
        ],
        [
            {"systemd": {"name": "made", "state": "started", "daemon_reload": True}},
            {"service": {"name": "made", "enabled": True}},
            {"systemd_service": {"name": "made.service", "state": "restarted"}},
            {"file": {"path": "/etc/systemd/system/made.service", "mode": "0640"}},
            {"systemd": {"name": "made", "state": "stopped"}},
        ],
        "systemctl disable --now made; rm -f /etc/systemd/system/made.service; systemctl daemon-reload",
    ),
    "directory": (
        [
            {"file": {"path": "/opt/made/sub", "state": "directory"}},
            {"copy": {"src": "tree/", "dest": "/opt/made/"}},
            {"command": "mkdir -p /opt/made/sub"},
            {"unarchive": {"src": "/root/tree.tar", "dest": "/opt", "remote_src": True}},
        ],
        [
            {"copy": {"dest": "/opt/made/a", "content": "a"}},
            {"template": {"dest": "/opt/made/b", "src": "plain.j2"}},
            {"lineinfile": {"path": "/opt/made/c", "create": True, "line": "c"}},
            {"assemble": {"remote_src": True, "src": "/opt/made/", "dest": "/opt/made/sub/whole"}},
            {"file": {"path": "/opt/made/d", "state": "touch"}},
            {"file": {"path": "/opt/made/e", "state": "link", "src": "a"}},
            {"file": {"path": "/opt/made", "mode": "0750", "recurse": True}},
            {"unarchive": {"src": "/root/tree.tar", "dest": "/opt/made", "remote_src": True}},
            {"unarchive": {"src": "tree.tar", "dest": "/opt/made"}},
            {"git": {"repo": "/root/empty.git", "dest": "/opt/made/clone"}},
            {"command": {"cmd": "ls", "chdir": "/opt/made/sub"}},
            {"shell": {"cmd": "ls", "chdir": "/opt/made/sub"}},
            {"command": {"cmd": "touch once", "chdir": "/opt/made/sub", "creates": "once"}},
            {"find": {"paths": "/opt/made"}},
            {"cron": {"name": "job", "job": "true", "cron_file": "made", "user": "root"}},
            {"acl": {"path": "/opt/made", "entity": "games", "etype": "user", "permissions": "rx", "state": "present"}},
            {"mount": {"path": "/opt/made/m", "src": "tmpfs", "fstype": "tmpfs", "state": "present"}},
            {"copy": {"remote_src": True, "src": "/opt/made/", "dest": "/opt/copied"}},
            {"get_url": {"url": "file:///etc/hostname", "dest": "/opt/made/hostname"}},
            {"authorized_key": {"user": "games", "path": "/opt/made/keys", "manage_dir": False, "key": KEY}},
            {"tempfile": {"path": "/opt/made"}},
            {"slurp": {"src": "/opt/made/a"}},
        ],
        "rm -rf /opt/made /opt/copied /etc/cron.d/made; sed -i /opt.made/d /etc/fstab",
    ),
    "repository": (
        [
            {"copy": {"dest": "/etc/apt/sources.list.d/lab.list", "content": "{{ source }}\n"}},
            {"apt_repository": {"repo": "{{ source }}", "filename": "lab"}},
            {"command": "cp /root/lab.list /etc/apt/sources.list.d/lab.list"},
        ],
        [
            {"apt": {"name": "cowsay", "update_cache": True}},
            {"package": {"name": "tree"}},
        ],
        "apt-get purge -y cowsay tree; rm -f /etc/apt/sources.list.d/lab.list; apt-get update",
    ),
}

PREPARE = """
mkdir -p /root/tree/made/sub; tar -C /root/tree -cf /root/tree.tar made; cp /root/tree.tar /root/given.tar
git init -q --bare /root/empty.git; printf '%s' "$UNIT" > /root/unit
git -c user.name=a -c user.email=a@b clone -q /root/empty.git /root/clone 2>/dev/null && cd /root/clone && {
git -c user.name=a -c user.email=a@b commit -q --allow-empty -m first; git push -q origin HEAD; }
grep -h '^deb' /etc/apt/sources.list > /root/lab.list; rm -rf /var/lib/apt/lists/*
: > /etc/apt/sources.list; test "$KIND" = repository || cp /root/lab.list /etc/apt/sources.list
apt-get update; chmod a+rx /root; git config --system --replace-all safe.directory '*'
"""
UNDO = (
    "cp /root/lab.list /etc/apt/sources.list; apt-get update; rm -rf /root/tree* /root/empty.git /root/clone /root/unit"
)


def named(tasks: list[dict[str, Any]], word: str) -> list[dict[str, Any]]:
    return [{"name": f"{word} {number}", **task, "ignore_errors": True} for number, task in enumerate(tasks)]


def results(lab: Lab, tasks: list[dict[str, Any]], *words: str) -> dict[str, dict[str, Any]]:
    """Run tasks on the host and return their results by their names."""
    facts = {"source": "deb [trusted=yes] file:/opt/repo ./"}
    play = {"hosts": HOST, "become": True, "gather_facts": False, "vars": facts, "tasks": tasks}
    inventory = lab.inventory(hosts=HOST, extra="ansible_python_interpreter=/usr/bin/python3")
    run = lab.play(yaml.safe_dump([play]), *words, inventory=inventory, ANSIBLE_STDOUT_CALLBACK="json")
    plays = json.loads(run.out[run.out.index("{") :])["plays"]
    return {
        task["task"]["name"]: task["hosts"][HOST] for play in plays for task in play["tasks"] if HOST in task["hosts"]
    }


def failures(results: dict[str, dict[str, Any]]) -> dict[str, str]:
    return {name: result["msg"] for name, result in results.items() if result.get("failed")}


@pytest.fixture
def host(lab: Lab, request: pytest.FixtureRequest) -> Iterator[Lab]:
    """The lab with the host prepared, and the files that tasks name beside the playbook."""
    lab.write("make.sh", '#!/bin/sh\n"$@"\n')
    lab.write("templates/plain.j2", "text\n")
    lab.write("templates/unit.j2", UNIT)
    lab.write("files/made.service", UNIT)
    lab.write("files/tree/sub/text", "text\n")
    lab.exec(HOST, f"UNIT={shlex.quote(UNIT)} KIND={request.getfixturevalue('kind')}\n{PREPARE}")
    (lab.directory / "files" / "tree.tar").write_bytes(
        subprocess.run(
            [lab.command, "exec", HOST, "--", "cat", "/root/tree.tar"], capture_output=True, check=True
        ).stdout
    )
    yield lab
    lab.exec(HOST, UNDO)


@pytest.mark.parametrize("kind", MADE)
def test_check_mode_fails_only_where_the_run_fails(host: Lab, kind: str) -> None:
    makers, uses, undo = MADE[kind]
    host.exec(HOST, undo)
    told: list[str] = []
    for maker in makers:
        tasks = [*named([maker], "make"), *named(uses, "use")]
        try:
            checked = failures(results(host, tasks, "--check"))
            done = failures(results(host, tasks))
        finally:
            host.exec(HOST, undo)
        assert "make 0" not in done, done
        told += [
            f"{maker}: {tasks[1:][int(n.split()[1])]}: {m}"
            for n, m in checked.items()
            if n not in done and n != "make 0"
        ]
        told += [f"{maker}: {n}: {m}" for n, m in checked.items() if n == "make 0"]
    assert not told, "\n".join(told)


@pytest.mark.parametrize(("kind", "numbers", "warned"), [("group", (0, 3), (1, 2)), ("unit", range(5), ())])
def test_names_that_nothing_makes_fail_in_check_mode(host: Lab, kind: str, numbers, warned) -> None:
    """A predicted change to another resource does not excuse the missing one. A new user gets ansible-core's status."""
    _, uses, undo = MADE[kind]
    host.exec(HOST, undo)
    others: list[dict[str, Any]] = [
        {"group": {"name": "unlike"}},
        {"user": {"name": "unlike"}},
        {"file": {"path": "/srv/unlike", "state": "directory"}},
    ]
    checked = results(host, [*named(others, "other"), *named(uses, "use")], "--check")
    assert failures(checked).keys() >= {f"use {number}" for number in numbers}
    for number in warned:
        assert "a real run would fail" in str(checked[f"use {number}"].get("warnings"))
