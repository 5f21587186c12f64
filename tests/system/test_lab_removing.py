"""A role's whole life on a real host: apply, drift, prune, destroy."""

from __future__ import annotations

import json
import shutil
from pathlib import Path

import pytest

pytestmark = [pytest.mark.lab, pytest.mark.full]
STORY = Path(__file__).parents[1] / "state/removal/story"
REACHING = ("ansible_host", "ansible_user", "ansible_ssh_private_key_file", "ansible_ssh_common_args")
TREES = "find /etc /srv /home /usr/bin /usr/lib/systemd/system /var/spool ! -name '*-' ! -name ld.so.cache"
STATE = f"""{TREES} ! -name authorized_keys -printf '%p %y %m %u %g %l\\n'
{TREES} -type f ! -path '/usr/bin/*' -exec md5sum {{}} +
dpkg-query -W; systemctl is-active cron demo; cat /proc/sys/net/ipv4/ip_default_ttl"""


def test_after_apply_and_destroy_the_host_is_as_before(lab) -> None:
    def pyplay(command: str, *words: str) -> str:
        run = lab.pyplay(command, "-i", lab.inventory(hosts="h3"), "site.yml", *words)
        assert run.code == 0, run.out + run.err
        return run.out

    lab("reset", "h3")
    shutil.copytree(STORY, lab.directory, dirs_exist_ok=True)
    before = set(lab.exec("h3", STATE).splitlines())
    pyplay("apply", "--auto-approve")
    assert "Nothing to do" in pyplay("plan")

    lab.exec("h3", "echo by hand >/etc/issue; echo theirs >/srv/uploads/theirs", check=True)
    tasks = lab.directory / "roles/app/tasks/main.yml"
    tasks.write_text(tasks.read_text().partition("- name: Cron")[0])
    pruned = pyplay("apply", "--prune", "--auto-approve")
    assert pruned.startswith("Orphans on h3:\n    - cron app#job:backup")
    assert "drift" in pruned
    assert "Pruned: 1 removed." in pruned

    assert "it is not empty: theirs" in pyplay("destroy", "--with-data", "--auto-approve")
    lab.exec("h3", "rm /srv/uploads/theirs && rmdir /srv/uploads", check=True)
    assert set(lab.exec("h3", STATE).splitlines()) == before


def test_apt_removes_packages_and_keeps_a_held_one(lab) -> None:
    def pyplay(command: str) -> str:
        run = lab.pyplay(command, "-i", lab.inventory(hosts="h3"), "site.yml", "--auto-approve")
        assert run.code == 0, run.out + run.err
        return run.out

    lab("reset", "h3")
    lab.write("site.yml", "- {hosts: all, become: true, gather_facts: false, tasks: [apt: {name: [jq, tree]}]}")
    pyplay("apply")
    lab.exec("h3", "apt-mark hold jq", check=True)
    assert "apt refuses to remove it: E: Held packages" in pyplay("destroy")
    assert lab.exec("h3", "jq -n 1; command -v tree; grep -c '^Remove: tree' /var/log/apt/history.log") == "1\n1\n"


@pytest.mark.parametrize(("by_hand", "code"), [("true", 0), ("touch /usr/share/doc/hello/mine", 2)])
def test_an_undo_is_whole_if_a_changed_tree_goes_with_its_package(lab, by_hand, code) -> None:
    lab("reset", "h3")
    tasks = "[apt: {name: hello}, file: {path: /usr/share/doc/hello, owner: plain, recurse: true}]"
    lab.write("site.yml", f"- {{hosts: all, become: true, gather_facts: false, tasks: {tasks}}}")
    options = "-i", lab.inventory(hosts="h3"), "--auto-approve"
    assert lab.pyplay("apply", "site.yml", *options).code == 0
    lab.exec("h3", by_hand, check=True)
    undone = lab.pyplay("undo", "last", *options)
    assert (undone.code, bool(lab.exec("h3", "find /usr/share/doc -name hello"))) == (code, bool(code)), undone.out


def test_a_resource_wanted_under_another_name_of_the_machine_stays(lab) -> None:
    def pyplay(hosts: str, *words: str) -> str:
        twin = {"name": "twin", **{name: f"{{{{ {name} }}}}" for name in REACHING}}
        copy = {"copy": {"dest": "/tmp/twice", "content": "x"}}
        plays = [{"hosts": "h3", "tasks": [{"add_host": twin}]}, {"hosts": hosts, "tasks": [copy]}]
        (lab.directory / "site.yml").write_text(json.dumps([play | {"gather_facts": False} for play in plays]))
        run = lab.pyplay(*words, "-i", lab.inventory(hosts="h3"), "site.yml", "--auto-approve")
        assert run.code == 0, run.out + run.err
        return run.out

    lab.exec("h3", "rm -f /tmp/twice", check=True)
    pyplay("h3", "apply")
    assert "to remove" not in pyplay("twin", "apply", "--prune")
    pyplay("twin", "apply", "--stack=other")
    assert "the stack other also manages it on twin" in pyplay("h3", "destroy")


SITES = """
- hosts: all
  become: true
  gather_facts: false
  tasks:
    - apt: {name: [nginx-light, curl], update_cache: true}
    - service: {name: nginx, state: started}
    - copy:
        dest: /etc/nginx/conf.d/{{ item }}.conf
        content: "server { listen 80; server_name {{ item }}; return 200 'site {{ item }}'; }"
      loop: "{{ sites.split(',') }}"
      notify: Restart nginx
  handlers:
    - {name: Restart nginx, service: {name: nginx, state: restarted}}
"""


def test_a_pruned_virtual_host_is_no_longer_served(lab) -> None:
    def served_after(sites: str) -> list[str]:
        run = lab.pyplay(
            "apply", "-i", lab.inventory(hosts="h3"), "site.yml", "--auto-approve", "--prune", f"-esites={sites}"
        )
        assert run.code == 0, run.out + run.err
        return [
            name for name in ("shop", "blog") if f"site {name}" in lab.exec("h3", f"curl -sH 'Host: {name}' 127.0.0.1")
        ]

    lab("reset", "h3")
    lab.write("site.yml", SITES)
    assert served_after("shop,blog") == ["shop", "blog"]
    assert served_after("shop") == ["shop"]


def test_existing_resources_go_by_name_but_not_those_of_packages(lab) -> None:
    def pyplay(*words: str, code: int = 0) -> str:
        run = lab.pyplay(*words, "-i", lab.inventory(hosts="h3"), "--auto-approve")
        assert run.code == code, run.out + run.err
        return run.out

    def write_play(*tasks: dict) -> None:
        named = [{"name": "Old", **task} for task in tasks]
        lab.write("site.yml", json.dumps([{"hosts": "all", "become": True, "gather_facts": False, "tasks": named}]))

    lab("reset", "h3")
    lab.exec("h3", "apt-get -y install tree hello; for f in issue.net own; do printf x >/etc/$f; done", check=True)
    issue = lab.exec("h3", "cat /etc/issue")
    copies = ({"copy": {"dest": f"/etc/{name}", "content": "x"}} for name in ("issue", "issue.net", "own"))
    write_play({"apt": {"name": ["tree", "hello"]}}, *copies)
    pyplay("apply", "site.yml")
    write_play()
    names = "/etc/issue", "/etc/issue.net", "/etc/own", "*:package:hello"
    said = pyplay("apply", "site.yml", *(f"--prune-existing={name}" for name in names), code=2)
    assert "it belongs to the package base-files" in said
    state = "cat /etc/issue /etc/issue.net; ls /etc/own /usr/bin/hello /usr/bin/tree 2>/dev/null; true"
    assert lab.exec("h3", state) == f"{issue}x/usr/bin/tree\n"
    assert lab.pyplay("ledger", "own", "*:/etc/issue.net").code == 0
    assert "it belongs to the package base-files" in pyplay("apply", "site.yml", "--prune", code=2)


def test_a_host_that_has_left_the_inventory_is_reached_at_its_recorded_address(lab) -> None:
    lab("reset", "h3")
    lab.write(
        "site.yml", "- {hosts: all, become: true, gather_facts: false, tasks: [copy: {dest: /etc/a, content: x}]}"
    )
    assert lab.pyplay("apply", "site.yml", "-i", lab.inventory(hosts="h3"), "--auto-approve").code == 0
    run = lab.pyplay("destroy", "site.yml", "-i", "other,", "--only=h3:*", "--auto-approve")
    assert (run.code, lab.exec("h3", "test -e /etc/a || echo gone")) == (0, "gone\n"), run.out + run.err


MAILER = """set -e; mkdir -p /srv/repo/m/DEBIAN; cd /srv/repo
printf 'Package: mailer\\nVersion: 1\\nArchitecture: all\\nMaintainer: m\\nDescription: m\\n' >m/DEBIAN/control
printf '#!/bin/sh\\ntest -e /etc/table || echo default >/etc/table\\n' >m/DEBIAN/postinst; chmod 755 m/DEBIAN/postinst
dpkg-deb -b m m.deb
{ cat m/DEBIAN/control; echo Filename: ./m.deb; stat -c 'Size: %s' m.deb; echo SHA256: $(sha256sum <m.deb | cut -c-64); } >Packages
echo 'deb [trusted=yes] file:/srv/repo ./' >/etc/apt/sources.list.d/m.list
apt-get update; apt-get -y install mailer; printf ours >/etc/table"""


def test_an_undo_restores_a_file_that_the_script_of_its_package_creates(lab) -> None:
    lab("reset", "h3")
    lab.exec("h3", MAILER, check=True)
    tasks = "{apt: {name: mailer}}, {copy: {dest: /etc/table, content: ours}}"
    lab.write("site.yml", f"- {{hosts: all, become: true, gather_facts: false, tasks: [{tasks}]}}")
    destroy = "destroy", "site.yml", "--prune-existing=/etc/table", "--prune-existing=*:package:mailer"
    for words, table in ((("apply", "site.yml"), "ours"), (destroy, ""), (("undo", "last"), "ours")):
        run = lab.pyplay(*words, "-i", lab.inventory(hosts="h3"), "--auto-approve")
        assert (run.code, lab.exec("h3", "cat /etc/table 2>/dev/null; true")) == (0, table), run.out + run.err


def test_a_file_that_a_package_generates_stays_while_its_service_is_managed(lab) -> None:
    def table_after(tasks: str, *options: str, code: int = 0) -> str:
        lab.write("site.yml", f"- {{hosts: all, become: true, gather_facts: false, tasks: [{tasks}]}}")
        run = lab.pyplay("apply", "site.yml", "-i", lab.inventory(hosts="h3"), "--auto-approve", *options)
        assert run.code == code, run.out + run.err
        return lab.exec("h3", "cat /etc/table 2>/dev/null; true")

    lab("reset", "h3")
    unit = "m/lib/systemd/system/mailer.service"
    with_unit = f"install -D /dev/null {unit}; printf '[Service]\\nExecStart=/bin/sleep 999\\n' >{unit}; dpkg-deb"
    lab.exec("h3", MAILER.replace("dpkg-deb", with_unit) + "; systemctl start mailer", check=True)
    service = "{name: Mail service, service: {name: mailer, state: started}}"
    table_after(service + ", {name: Mail table, copy: {dest: /etc/table, content: ours}}")
    assert table_after(service, "--prune-existing=/etc/table", code=2) == "ours"
    assert table_after("", "--prune-existing=/etc/table", code=2) == ""  # the service is left running


def test_an_existing_user_goes_with_its_own_group_unless_a_file_needs_that(lab) -> None:
    def pyplay(*words: str) -> str:
        run = lab.pyplay(*words, "-i", lab.inventory(hosts="h3"), "--auto-approve")
        assert run.code == 0, run.out + run.err
        return lab.exec("h3", "grep -hE '^(ann|bob):' /etc/passwd /etc/group; true")

    def write_play(tasks: str) -> None:
        file = "{copy: {dest: /etc/shared, content: x, group: bob}}"
        lab.write("site.yml", f"- {{hosts: all, become: true, gather_facts: false, tasks: [{file}, {tasks}]}}")

    lab("reset", "h3")
    lab.exec("h3", "useradd ann && useradd bob", check=True)
    write_play("{name: Users, user: {name: '{{ item }}', create_home: false}, loop: [ann, bob]}")
    before = sorted(pyplay("apply", "site.yml").splitlines())
    write_play("")
    for _ in range(2):  # after the undo, the ledger has the group
        assert [line[:6] for line in pyplay("apply", "site.yml", "--prune-existing=Users").splitlines()] == ["bob:x:"]
        assert sorted(pyplay("undo", "last").splitlines()) == before
