"""Removals that take away the login with which they are made."""

import json
import re

import pytest

pytestmark = [pytest.mark.lab, pytest.mark.full]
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


@pytest.mark.parametrize(("without", "options"), [("Rule", ()), ("Line", ("--on-lockout=warn",))])
def test_a_destroy_that_ends_its_own_sudo_finishes_and_fails_unless_that_is_intended(lab, run, without, options):
    lab.exec(HOST, "useradd -m admin", check=True)
    lab.write("site.yml", PLAY.replace(f"- {{name: {without}", "#"))
    before = lab.exec(HOST, STATE)
    run(*APPLY)
    assert WARNING in run(*DESTROY, AS_ADMIN, *options, code=0 if options else 2)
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


@pytest.mark.parametrize(
    "command", [(*APPLY, "--prune"), ("undo", "last", "--auto-approve"), ("rollback", "--auto-approve")]
)
def test_any_removal_that_ends_the_login_fails(lab, run, command):
    def release(tasks):
        lab.write("site.yml", f"- {{hosts: all, gather_facts: false, tasks: [{{ping: }}, {tasks}]}}")

    lab.exec(HOST, "useradd -m admin && cp -r ~deploy/.ssh ~admin && chown -R admin: ~admin", check=True)
    release("")
    run(*APPLY, AS_ADMIN)
    release("{copy: {dest: ~/.ssh/authorized_keys2, src: ~/.ssh/authorized_keys, remote_src: true, mode: '0600'}}")
    run(*APPLY, AS_ADMIN)
    lab.exec(HOST, "rm ~admin/.ssh/authorized_keys", check=True)
    release("")
    done = lab.pyplay(*command, *(() if "rollback" in command else (AS_ADMIN, "-i", lab.inventory(hosts=HOST))))
    assert (done.code, "locked you out" in done.err, lab.exec(HOST, "ls ~admin/.ssh")) == (2, True, ""), done


ROLE = """
- {name: Tools, apt: {name: [sudo, cron, python3, demo]}}
- {name: Users, user: {name: "{{ item }}"}, loop: [admin, other]}
- name: Rules
  copy: {dest: "/etc/sudoers.d/{{ item }}", content: "{{ item }} ALL=(ALL) NOPASSWD: ALL\\n", mode: "0440"}
  loop: [admin, other]
- name: Keys
  authorized_key: {user: admin, key: "{{ item }}"}
  loop:
    - "{{ lookup('file', ansible_ssh_private_key_file ~ '.pub') }}"
    - ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIMv8uK9wdgt89kRxFilrpArPRISy4Vell/LoOZUyhMJk colleague
- {name: Services, service: {name: "{{ item }}", state: started}, loop: [cron, systemd-journald, ssh, demo]}
- name: Files
  copy: {dest: "{{ item }}", src: "{{ item }}", remote_src: true}
  loop: [/etc/hosts, /etc/pam.d/common-auth, /etc/profile.d/own.sh, /etc/profile.d/generated.sh]
- {name: Hosts, lineinfile: {path: /etc/hosts, line: 192.0.2.1 old}}
"""
LEFT = """ls /etc/pam.d/common-auth /etc/profile.d/own.sh /etc/profile.d/generated.sh /etc/sudoers.d/admin /etc/sudoers.d/other
grep -o 'old$' /etc/hosts; grep -o colleague ~admin/.ssh/authorized_keys; id -un other
for unit in cron systemd-journald ssh demo; do systemctl -q is-active $unit && echo $unit; done
for program in sudo crontab python3 demo; do test -e /usr/bin/$program && echo bin/$program; done; true"""


def test_a_role_or_pattern_spares_what_the_system_and_the_login_need(lab, run):
    def removed_by(*names):
        before = set(lab.exec(HOST, f"({LEFT}) 2>/dev/null").split())
        run(*APPLY, AS_ADMIN, *(f"--prune-existing={name}" for name in names), code=2)  # admin's access remains
        return before - set(lab.exec(HOST, f"({LEFT}) 2>/dev/null").split())

    script = "echo ': /etc/profile.d/generated.sh' >>/var/lib/dpkg/info/cron.postinst"
    lab.exec(HOST, f"touch /etc/profile.d/own.sh /etc/profile.d/generated.sh; {script}", check=True)
    lab.write("roles/base/tasks/main.yml", ROLE)
    lab.write("site.yml", "- {hosts: all, become: true, gather_facts: false, roles: [base], tasks: [ping: ]}")
    run("site.yml")
    run(*APPLY, AS_ADMIN)
    lab.write("site.yml", "- {hosts: all, become: true, gather_facts: false, tasks: [ping: ]}")
    plan = run("plan", "site.yml", "--prune", "-v", AS_ADMIN)
    assert set(re.findall(r"to remove: (.*)", plan)) == {"--prune-existing base", "--prune-existing 'base : Hosts'"}
    [advised] = re.findall(r"first apply: (.*) \(role base\)", plan)
    assert re.findall("cron|journald|sudoers.d/admin|generated|user admin", advised) == []

    assert removed_by("base") == {"/etc/profile.d/own.sh", "/etc/sudoers.d/other", "colleague", "other", "demo"}
    patterns = "*:package:su*", "*:package:cr*", "*:package:python*", "*:package:de*", "*:path:/etc/*", "*:service:s*"
    assert removed_by(*patterns) == {"bin/demo"}
    assert removed_by("*") == {"old"}
    exact = "/etc/profile.d/generated.sh", "*:service:cron.service"
    assert removed_by(*exact) == {"/etc/profile.d/generated.sh", "cron"}
