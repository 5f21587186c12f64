"""What drift and removals report is what the host shows, also for packages, services and third-party modules."""

from __future__ import annotations

import json
import os
import random
import re
from typing import NamedTuple

import pytest
from hosts import IS_DEBIAN_13
from seeds import seeds

pytestmark = [pytest.mark.lab, pytest.mark.usefixtures("h3_is_reset_afterwards"), pytest.mark.full]
HOST = "h3"
PACKAGES = ("jq", "hello", "curl", "cowsay", "nginx-light", "tree")
INSTALLED = "dpkg-query -W -f '${db:Status-Status} ${Package}\\n' | sed -n 's/^installed //p'"


def write(lab, *tasks, handlers=()):
    play = {"hosts": "all", "become": True, "gather_facts": False, "tasks": tasks, "handlers": handlers}
    (lab.directory / "site.yml").write_text(json.dumps([play]))


def run(lab, command, code=0):
    collections = os.environ.get("PYPLAY_ORACLE_COLLECTIONS", "")
    words = [*command.split(), "-i", lab.inventory(hosts=HOST)]
    done = lab.pyplay(*words, ANSIBLE_COLLECTIONS_PATH=collections)
    assert done.code == code, done.out + done.err
    return done.out


@pytest.mark.parametrize("seed", seeds(range(2), 10))
def test_after_packages_are_dropped_from_a_list_the_host_has_what_a_fresh_one_gets(lab, seed):
    dice = random.Random(seed)
    lab("reset", HOST)
    base = lab.exec(HOST, INSTALLED).split()
    names = dice.sample(PACKAGES, 5)
    padding = dice.sample(sorted(base), dice.choice((0, 20)))  # the ledger has only a sample of a long list
    lists = [names, names[: dice.randint(2, 4)], names[:1]]
    simulations = [lab.exec(HOST, f"apt-get -s install {' '.join(each)}", check=True) for each in lists]
    for listed, simulation in zip(lists, simulations, strict=True):
        write(lab, {"name": "Tools", "apt": {"name": listed + padding}})
        wanted = set(re.findall(r"(?m)^Inst (\S+)", simulation))
        assert wanted.isdisjoint(re.findall(r"- package ([^:]+)", run(lab, "plan site.yml")))
        run(lab, "apply site.yml --prune --auto-approve")
        assert set(lab.exec(HOST, INSTALLED).split()) == {*base, *wanted}
    assert "rphan" not in run(lab, "plan site.yml --prune")


def test_a_dead_service_is_drift_after_a_failed_apply_and_not_after_its_handler_is_pruned(lab):
    lab("reset", HOST)
    unit = "[Service]\nExecStartPre=grep -q good /etc/own\nExecStart=sleep infinity\n[Install]\nWantedBy=default.target"
    lab.exec(HOST, f"echo '{unit}' >/etc/systemd/system/own.service", check=True)
    configure = {"copy": {"dest": "/etc/own", "content": "{{ setting }}"}, "notify": "Restart"}
    restart = {"name": "Restart", "systemd_service": {"name": "own", "state": "restarted", "enabled": True}}
    others = [{"systemd_service": {"daemon_reload": True}}, {"systemd_service": {"name": "cron", "state": "restarted"}}]
    write(lab, configure, {"service": {"name": "own", "state": "started"}}, handlers=[restart, *others])
    run(lab, "apply site.yml --auto-approve -esetting=good")
    run(lab, "apply site.yml --auto-approve -esetting=typo", code=2)
    assert "service own.service" in run(lab, "drift", code=2)
    run(lab, "apply site.yml --auto-approve -esetting=good")

    write(lab, {"copy": {"dest": "/etc/other", "content": "x"}}, handlers=others)
    assert "service own.service." in run(lab, "apply site.yml --prune --auto-approve", code=2)  # it still runs
    lab.exec(HOST, "systemctl disable --now own", check=True)
    run(lab, "drift")


class Described(NamedTuple):
    """A module of `resources.yml`. The script `exists` tests for its resource, and `breaks` changes that by hand."""

    options: dict
    exists: str
    breaks: str
    is_revertible: bool = False


VALIDATION = "absent" if IS_DEBIAN_13 else "detect"  # the visudo of sudo-rs cannot read standard input
DESCRIBED = {
    "alternatives": Described(
        {"name": "own", "path": "/usr/bin/true", "link": "/usr/local/bin/own"},
        "test -e /usr/local/bin/own",
        "update-alternatives --remove-all own",
        is_revertible=True,
    ),
    "filesystem": Described(
        {"dev": "/srv/disk", "fstype": "ext4"}, "blkid /srv/disk", "dd if=/dev/zero of=/srv/disk bs=1M count=16"
    ),
    "git_config": Described(
        {"name": "own.key", "value": "1", "scope": "system"},
        "git config --system own.key",
        "git config --system --unset own.key",
        is_revertible=True,
    ),
    "htpasswd": Described(
        {"path": "/etc/own.users", "name": "ann", "password": "letmein1"},
        "grep ^ann: /etc/own.users",
        ": >/etc/own.users",
        is_revertible=True,
    ),
    "ini_file": Described(
        {"path": "/etc/own.ini", "section": "own", "option": "key", "value": "1"},
        "grep ^key /etc/own.ini",
        "sed -i /^key/d /etc/own.ini",
        is_revertible=True,
    ),
    "locale_gen": Described(
        {"name": "de_DE.UTF-8"},
        "locale -a | grep de_DE",
        "sed -i 's/^de/# de/' /etc/locale.gen; locale-gen",
        is_revertible=True,
    ),
    "pam_limits": Described(
        {"domain": "plain", "limit_type": "soft", "limit_item": "nofile", "value": "999"},
        "grep ^plain /etc/security/limits.conf",
        "sed -i /^plain/d /etc/security/limits.conf",
        is_revertible=True,
    ),
    "sudoers": Described(
        {"name": "own", "user": "plain", "commands": "/usr/bin/true", "validation": VALIDATION},
        "test -e /etc/sudoers.d/own",
        "rm -f /etc/sudoers.d/own",
        is_revertible=True,
    ),
}
PREPARE = "truncate -s 16M /srv/disk; echo '# de_DE.UTF-8 UTF-8' >/etc/locale.gen; echo '[own]' >/etc/own.ini"


@pytest.mark.skipif(not os.environ.get("PYPLAY_ORACLE_COLLECTIONS"), reason="PYPLAY_ORACLE_COLLECTIONS is not set")
def test_described_modules_are_watched_and_reverted_as_the_manual_says(lab):
    def existing():
        return {
            name
            for name, each in DESCRIBED.items()
            if lab.exec(HOST, f"{each.exists} >/dev/null && echo yes") == "yes\n"
        }

    lab("reset", HOST)
    lab.bring(HOST, ["locales", "python3-passlib", "e2fsprogs"])
    lab.exec(HOST, PREPARE, check=True)
    write(lab, *({"name": name, f"community.general.{name}": each.options} for name, each in DESCRIBED.items()))
    planned = json.loads(run(lab, "plan site.yml --json"))["groups"][0]["steps"]
    assert {step["task"] for step in planned if step["verdict"] != "none"} == set(DESCRIBED)
    assert run(lab, "apply site.yml --auto-approve").count("fstype: ext4") == 1
    assert existing() == set(DESCRIBED)
    run(lab, "drift")

    lab.exec(HOST, "; ".join(each.breaks for each in DESCRIBED.values()))
    drifted = json.loads(run(lab, "drift --json", code=2))["hosts"][HOST]["drifted"]
    assert {task for resource in drifted for task in resource["tasks"]} == set(DESCRIBED)

    run(lab, "apply site.yml --auto-approve")
    run(lab, "destroy site.yml --auto-approve")
    assert existing() == {name for name, each in DESCRIBED.items() if not each.is_revertible}
