"""A removal takes away the access that its task gave, and no other. A service gets its links back."""

from __future__ import annotations

import json
import os

import pytest

pytestmark = [pytest.mark.lab, pytest.mark.usefixtures("h3_is_reset_afterwards"), pytest.mark.full]

HOST = "h3"
UNIT = "[Service]\\nExecStart=/bin/sleep 999\\n[Install]\\nWantedBy=multi-user.target\\nAlias=stored.service\\nAlso=shop.timer\\n"
TIMER = "[Timer]\\nOnCalendar=yearly\\n[Install]\\nWantedBy=timers.target\\n"
LINKS = "find /etc/systemd/system -type l -printf '%p %l\\n' | sort; systemctl is-active shop"


@pytest.fixture
def run(lab):
    def run(*words, code=0):
        collections = os.environ.get("PYPLAY_ORACLE_COLLECTIONS", "")
        inventory = lab.inventory(hosts=HOST)
        done = lab.pyplay(*words, "--auto-approve", ANSIBLE_COLLECTIONS_PATH=collections, ANSIBLE_INVENTORY=inventory)
        assert done.code == code, done.out + done.err
        return done.out + done.err

    lab("reset", HOST)
    return run


@pytest.fixture
def prune(lab, run):
    def prune(*tasks, code=0):
        play = {"hosts": "all", "become": True, "gather_facts": False, "tasks": [{"ping": {}}, *tasks]}
        lab.write("site.yml", json.dumps([play]))
        return run("apply", "site.yml", "--prune", code=code)

    return prune


def sudoers(name):
    return {"name": name, "community.general.sudoers": {"name": name, "user": "plain", "commands": "ALL"}}


def test_a_prune_revokes_only_the_sudo_rules_that_pyplay_created_and_nothing_else_writes(lab, run, prune):
    def rules():
        return {"new", "old", "moved"}.intersection(lab.exec(HOST, "ls /etc/sudoers.d").split())

    lab.exec(HOST, "echo 'plain ALL=/bin/true' >/etc/sudoers.d/old", check=True)
    prune(sudoers("new"), sudoers("old"), sudoers("moved"))
    moved = {"copy": {"dest": "/etc/sudoers.d/moved", "content": "plain ALL=NOPASSWD: ALL\n", "mode": "0440"}}
    text = prune(moved, code=2)
    assert "(exit code 2): sudoers_rule /etc/sudoers.d:old.\n" in text
    assert rules() == {"old", "moved"}
    assert "lock" not in text
    run("undo", "last")
    assert rules() == {"new", "old", "moved"}


def ufw(port, **options):
    return {"name": f"Port {port}", "community.general.ufw": {"rule": "allow", "port": str(port), **options}}


def test_a_removal_deletes_only_the_ufw_rules_that_pyplay_added_and_keeps_its_own_way_in(lab, run, prune):
    def rules():
        return set(lab.exec(HOST, "ufw show added").replace("ufw ", "").splitlines()[1:])

    lab.bring(HOST, ["ufw"])
    lab.exec(
        HOST,
        """set -e; cp /usr/share/ufw/ufw.conf /usr/share/ufw/iptables/*.rules /etc/ufw; cd /usr/sbin
        for name in iptables ip6tables iptables-restore ip6tables-restore; do ln -s xtables-nft-multi $name; done
        ufw deny 81; ufw allow 82""",
        check=True,
    )
    ssh = ufw(22, state="enabled")
    prune(ssh, ufw(80, src="10.0.0.0/8"), ufw(81), ufw(82, comment="old"), ufw(83))
    everything = rules()
    staying = {"allow 22", "allow 81", "allow 82 comment 'old'", "allow 83"}
    text = prune(ssh, ufw(83, direction="in", proto="any"), code=2)
    assert "(exit code 2): ufw_rule allow:81:::any::any, ufw_rule allow:82:::any::any.\n" in text
    assert rules() == staying
    run("undo", "last")
    assert rules() == everything > staying

    # Roles reset the firewall when their list changes. The rules that they then add again are not new.
    prune({"community.general.ufw": {"state": "reset"}}, ssh, ufw(82), ufw(83), ufw(84))
    run("undo", "last", code=2)
    assert rules() == {"allow 22", "allow 82", "allow 83"}
    assert "no other rule admits pyplay's SSH connection" in run("destroy", "site.yml")
    assert rules() == {"allow 22", "allow 82"}


@pytest.mark.parametrize(
    ("directory", "prepare", "options"),
    [
        ("/lib/systemd/system", "enable shop", {"name": "stored", "enabled": False}),
        ("/lib/systemd/system", "add-wants basic.target shop", {"name": "shop", "enabled": False}),
        ("/opt", "enable /opt/shop.service", {"name": "shop", "enabled": False}),
        ("/opt", "link /opt/shop.service", {"name": "shop", "enabled": True, "state": "started"}),
        ("/lib/systemd/system", "enable shop.timer", {"name": "shop", "enabled": True}),
    ],
    ids=["by its alias", "with a link of its own", "outside the search path", "linked", "with another unit"],
)
def test_a_service_gets_the_links_that_it_had(lab, run, prune, directory, prepare, options):
    script = f"printf '{UNIT}' >{directory}/shop.service; printf '{TIMER}' >/lib/systemd/system/shop.timer"
    lab.exec(HOST, f"{script}; systemctl {prepare}", check=True)
    before = lab.exec(HOST, LINKS)
    prune({"systemd": options})
    applied = lab.exec(HOST, LINKS)
    run("undo", "last")
    assert lab.exec(HOST, LINKS) == before != applied
    if options["enabled"] or directory != "/opt":  # otherwise the task has removed the unit, which no prune reverts
        prune({"systemd": options})
        prune()
        assert lab.exec(HOST, LINKS) == before
        run("undo", "last")
        assert lab.exec(HOST, LINKS) == applied


def test_a_prune_deletes_the_links_of_a_unit_whose_file_a_task_has_deleted(lab, prune):
    path = "/etc/systemd/system/shop.service"
    lab.exec(HOST, f"printf '{UNIT}' | grep -v Also >{path}", check=True)
    before = lab.exec(HOST, LINKS)
    prune({"systemd": {"name": "shop", "enabled": True, "state": "started"}})
    prune({"file": {"path": path, "state": "absent"}})
    assert lab.exec(HOST, LINKS) == before


def test_a_service_that_does_not_stay_stopped_fails_the_undo(lab, run, prune):
    script = """cd /etc/systemd/system; printf '[Service]\\nExecStart=/bin/sleep 999\\n' >shop.service
    printf '#!/bin/sh\\n[ "$1" = stop ] || exec /usr/bin/systemctl "$@"\\n' >/usr/local/sbin/systemctl
    chmod +x /usr/local/sbin/systemctl"""
    lab.exec(HOST, script, check=True)
    prune({"systemd": {"name": "shop", "state": "started"}})
    assert "`state` is not restored" in run("undo", "last", code=2)


@pytest.mark.parametrize("system", [False, True], ids=["person", "system account"])
def test_a_new_user_skips_the_uid_of_a_home_that_an_undo_has_left(lab, run, prune, system):
    lab.exec(HOST, "mkdir /home/ann", check=True)  # so the ledger has no entry for it
    prune({"user": {"name": "ann", "system": system}})
    lab.exec(HOST, "chown ann /home/ann", check=True)
    run("undo", "last")
    prune({"user": {"name": "bob", "system": system}})
    assert lab.exec(HOST, "stat -c %U /home/ann; id -un bob").split() == ["UNKNOWN", "bob"]
    assert (int(lab.exec(HOST, "id -u bob")) < 1000) is system


@pytest.mark.parametrize("has_group_task", [False, True])
def test_a_new_group_skips_the_gid_of_a_home_that_a_prune_has_left(lab, prune, has_group_task):
    team = {"group": {"name": "team"}}  # so ann's GID is not her UID
    prune(team, {"user": {"name": "ann"}})
    prune(team)
    if has_group_task:
        prune(team, {"group": {"name": "bob"}}, {"user": {"name": "bob", "group": "bob"}})
    else:
        prune(team, {"user": {"name": "bob"}})
    assert lab.exec(HOST, "stat -c '%U %G' /home/ann /home/bob").split() == ["UNKNOWN", "UNKNOWN", "bob", "bob"]
