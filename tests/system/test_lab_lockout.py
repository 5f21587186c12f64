"""Removals that take away the login with which they are made."""

import json

import pytest

pytestmark = pytest.mark.lab
HOST = "h3"
AS_ADMIN, WARNING = "-eansible_user=admin", f"Warning: this may lock you out of {HOST}."
APPLY, DESTROY = ("apply", "site.yml", "--auto-approve"), ("destroy", "site.yml", "--auto-approve")
PLAY = """
- hosts: all
  become: true
  gather_facts: false
  tasks:
    - {name: Wheel, group: {name: wheel}}
    - {name: Rule, copy: {dest: /etc/sudoers.d/admin, content: "admin ALL=(ALL) NOPASSWD: ALL\\n", mode: "0440"}}
    - {name: Line, lineinfile: {path: /etc/sudoers, line: "%wheel ALL=(ALL) NOPASSWD: ALL"}}
    - {name: User, user: {name: admin, groups: wheel, append: true}}
    - {name: Key, authorized_key: {user: admin, key: &key "{{ lookup('file', ansible_ssh_private_key_file ~ '.pub') }}"}}
    - {name: Other user, user: {name: other}}
    - {name: Other key, authorized_key: {user: other, key: *key}}
    - {name: Other rule, copy: {dest: /etc/sudoers.d/other, content: "# managed\\n\\nother ALL=(ALL) ALL\\n"}}
    - {name: Alias, copy: {dest: /etc/sudoers.d/alias, content: "User_Alias OPS = other\\n"}}
"""
STATE = "ls /etc/sudoers.d ~admin/.ssh; cat /etc/sudoers /etc/passwd /etc/group"


@pytest.fixture
def run(lab, h3_is_reset_afterwards):
    def pyplay(*words, code=0):
        done = lab.pyplay(*words, "-i", lab.inventory(hosts=HOST))
        assert done.code == code, done.out + done.err
        return done.out

    lab("reset", HOST)
    lab.write("site.yml", PLAY)
    return pyplay


def test_only_what_the_own_login_may_need_gets_a_warning(lab, run):
    def risks(*words):
        [group] = json.loads(run("plan", "site.yml", "--json", "--destroy", *words))["orphans"]["groups"]
        return {removal["task"] for removal in group["removals"] if removal.get("may_lock_out")}

    lab.exec(HOST, "useradd -m admin && cp -r ~deploy/.ssh /root/", check=True)
    run(*APPLY)
    assert risks("-eansible_user=root") == set()
    assert risks() == {"Alias"}
    assert risks(AS_ADMIN) == {"Rule", "Line", "User", "Key", "Alias"}
    preview = run("undo", "last", "--check", AS_ADMIN)
    assert WARNING in preview
    assert "-admin ALL=(ALL) NOPASSWD: ALL" in preview
    lab.write("site.yml", PLAY.replace("- {name: Rule", "#"))
    assert WARNING in run("plan", "site.yml", "--prune", AS_ADMIN)


@pytest.mark.parametrize("without", ["Rule", "Line"])
def test_a_destroy_that_ends_its_own_sudo_finishes(lab, run, without):
    lab.exec(HOST, "useradd -m admin", check=True)
    lab.write("site.yml", PLAY.replace(f"- {{name: {without}", "#"))
    before = lab.exec(HOST, STATE)
    run(*APPLY)
    assert WARNING in run(*DESTROY, AS_ADMIN)
    assert lab.exec(HOST, STATE) == before


def test_the_own_account_keeps_its_access_until_another_user_removes_it(lab, run):
    before = lab.exec(HOST, STATE)
    run(*APPLY)
    assert "rerun as another user" in run(*DESTROY, "--with-data", AS_ADMIN, code=2)
    assert "uid=0" in run("adhoc", "all", "-m", "command", "-a", "id", "--become", AS_ADMIN)
    assert lab.exec(HOST, "getent passwd other") == ""
    run(*DESTROY, "--with-data")
    assert lab.exec(HOST, STATE) == before


def test_the_own_home_gets_a_warning_and_nothing_in_it_counts_as_left(lab, run):
    run(*APPLY)
    lab.exec(HOST, "touch ~admin/.ssh/config", check=True)
    assert lab.pyplay("ledger", "forget", f"{HOST}:user:admin").code == 0
    [group] = json.loads(run("plan", "site.yml", "--json", "--destroy", "--with-data", AS_ADMIN))["orphans"]["groups"]
    removals = {removal["id"]: removal for removal in group["removals"]}
    assert removals["/home/admin"]["may_lock_out"]
    assert "remains" not in removals["/home/admin/.ssh"]
