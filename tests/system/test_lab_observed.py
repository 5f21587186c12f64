"""What an apply shows of the changes that commands and collection modules make in `/etc`, and what an undo restores."""

from __future__ import annotations

import json
import os

import pytest

pytestmark = [pytest.mark.lab, pytest.mark.full]
HOSTS = ("h1", "h2", "h3")
SNAPSHOT = "cd /etc; find . -printf '%p %y %m %u %g %l\\n' | sort; find . -type f -exec sha1sum {} + | sort"


@pytest.fixture
def hosts(lab):
    lab("reset", *HOSTS)
    yield
    lab("reset", *HOSTS)


def write(lab, *tasks, **play):
    play = {"hosts": "all", "become": True, "gather_facts": False, "tasks": tasks, **play}
    (lab.directory / "site.yml").write_text(json.dumps([play]))


def run(lab, *words, code=0):
    collections = os.environ.get("PYPLAY_ORACLE_COLLECTIONS", "")
    done = lab.pyplay(*words, ANSIBLE_COLLECTIONS_PATH=collections, ANSIBLE_INVENTORY=lab.inventory())
    assert done.code == code, done.out + done.err
    return done.out


@pytest.mark.usefixtures("hosts")
def test_links_edits_sudo_rules_and_secrets_are_shown_and_restored_batch_by_batch(lab):
    before = {host: lab.exec(host, SNAPSHOT) for host in HOSTS}
    lab.write("motd.sh", "#!/bin/sh\necho welcome >/etc/motd.shop\n")
    write(
        lab,
        {"name": "Enable", "command": "systemctl add-wants timers.target cron.service"},
        {"name": "Edit", "command": "sed -i 's/^UMASK.*/&7/; $a # shop' /etc/login.defs", "changed_when": False},
        {"name": "Greet", "script": "motd.sh"},
        {"name": "Token", "shell": "od -An -N16 -tx8 /dev/urandom | tr -d ' ' >/etc/token", "no_log": True},
        {"name": "Key", "shell": "umask 077; od -An -N16 -tx8 /dev/urandom | tr -d ' ' >/etc/key"},
        {"name": "Rule", "community.general.sudoers": {"name": "shop", "user": "plain", "commands": "/bin/true"}},
        serial=1,
    )
    out = run(lab, "apply", "site.yml", "--auto-approve", "--diff")
    assert out.count("  created /etc/systemd/system/timers.target.wants/cron.service -> /") == len(HOSTS)
    assert out.count("\n+# shop\n") == out.count("  created /etc/token\n") == len(HOSTS)
    assert (out.count("  created /etc/motd.shop\n"), out.count("+welcome")) == (len(HOSTS), 0)
    assert "h1, h2, h3 during tasks that reported no change:\n  Edit: /etc/login.defs\n" in out
    secrets = [word for host in HOSTS for word in lab.exec(host, "cat /etc/token /etc/key").split()]
    assert "Edit" in run(lab, "runs", "changes", "--host", "h2", "--path", "/etc/login.defs")

    lab.exec("h2", "echo edited >/etc/motd.shop", check=True)
    assert "unmanaged /etc/motd.shop: content changed  [written by Greet]" in run(lab, "drift")
    out += run(lab, "runs", "show", "--diff") + run(lab, "undo", "last", "--auto-approve", "--diff", code=2)
    assert [lab.exec(host, "ls /etc/sudoers.d/shop /etc/token") for host in HOSTS] == ["/etc/token\n"] * len(HOSTS)

    restore = ("undo", "last", "--auto-approve", "--diff", "--restore-files", "*")
    out += run(lab, *restore, code=2)
    assert lab.exec("h1", "cat /etc/motd.shop") == "welcome\n"
    lab.exec("h2", "echo welcome >/etc/motd.shop", check=True)
    restored = run(lab, *restore)
    assert "batch 3 of 3" in restored.lower()
    assert {host: lab.exec(host, SNAPSHOT) for host in HOSTS} == before
    assert not [secret for secret in secrets if secret in out + restored]
    assert run(lab, "drift", "--strict").startswith("No drift on 3 hosts")


@pytest.mark.usefixtures("hosts")
def test_drift_lists_hot_fixes_and_counts_the_files_of_packages(lab):
    lab.exec("h1", "apt-get install -y demo=1.0", check=True)
    write(lab, {"name": "Shop", "copy": {"dest": "/etc/cron.d/shop", "content": "# shop\n"}}, hosts="h1")
    run(lab, "apply", "site.yml", "--auto-approve")
    lab.exec("h1", "apt-get install -y demo=2.0", check=True)
    assert ": demo 1.0 -> 2.0; 1 file changed; -v lists them\n\nNo drift" in run(lab, "drift", "--strict")

    fixes = "echo '* * * * * true' | crontab -; echo >>/root/.ssh/authorized_keys; touch /etc/cron.d/stray"
    lab.exec("h1", f"{fixes}; echo >>/etc/demo.conf; touch /etc/ld.so.cache~", check=True)
    access = "useradd -G sudo bob; echo plain:other | chpasswd; echo ssh-rsa AAAA >>~deploy/.ssh/authorized_keys"
    lab.exec("h1", f"{access}; apt-get install -y cowsay; apt-mark hold demo; echo >/etc/resolv.conf.1", check=True)
    write(
        lab,
        {"name": "Shop", "copy": {"dest": "/etc/cron.d/shop", "content": "\n"}},
        {"user": {"name": "shop"}},
        hosts="h1",
    )
    run(lab, "apply", "site.yml", "--auto-approve")
    changes = json.loads(run(lab, "drift", "--strict", "--json", code=2))["hosts"]["h1"]["unmanaged"]
    assert [each["summary"] for each in changes if each["kind"] != "file"] == [
        "demo held",
        "key added for deploy in /home/deploy/.ssh/authorized_keys",
        "cowsay installed",
        "user bob added; added to group sudo",
        "user plain changed: password",
    ]
    assert [(each["path"], each["beside"]) for each in changes if each["kind"] == "file"] == [
        ("/etc/cron.d/stray", "Shop"),
        ("/etc/demo.conf", None),
        ("/root/.ssh/authorized_keys", None),
        ("/var/spool/cron/crontabs/root", None),
    ]


@pytest.mark.usefixtures("h3_is_reset_afterwards")
def test_the_files_of_a_task_that_changed_accounts_or_packages_are_not_restored(lab):
    lab("reset", "h3")
    install = "DEBIAN_FRONTEND=noninteractive apt-get install -y demo"
    write(lab, {"name": "account", "command": "useradd zed"}, {"name": "package", "shell": install}, hosts="h3")
    assert "  created /etc/demo.conf\n" in run(lab, "apply", "site.yml", "--auto-approve")
    applied = lab.exec("h3", SNAPSHOT)
    for name in "account", "package":
        assert f"the {name} database" in run(lab, "undo", "last", "--auto-approve", "--restore-files", name, code=2)
    assert lab.exec("h3", SNAPSHOT) == applied


@pytest.mark.usefixtures("hosts")
def test_a_playbook_without_root_causes_no_unmanaged_change_and_accepts_none(lab):
    write(lab, {"copy": {"dest": "/etc/shop", "content": "x"}}, hosts="h1")
    run(lab, "apply", "site.yml", "--auto-approve")
    lab.exec("h1", "echo >>/etc/sudoers; echo '* * * * * true' | crontab -", check=True)
    write(lab, {"cron": {"name": "mine", "job": "true"}}, hosts="h1", become=False)
    for command in "apply", "destroy":
        run(lab, command, "site.yml", "--stack", "user", "--auto-approve")
        changes = json.loads(run(lab, "drift", "--json"))["hosts"]["h1"]["unmanaged"]
        assert sorted(each["path"] for each in changes) == ["/etc/sudoers", "/var/spool/cron/crontabs/root"]
        if command == "apply":  # without sudo, it still checks the playbook that never calls it
            lab.exec("h1", "mv /usr/bin/sudo /usr/bin/sudo.away", check=True)
            assert "not fully checked" not in run(lab, "drift", "--stack", "user")
            lab.exec("h1", "mv /usr/bin/sudo.away /usr/bin/sudo", check=True)
