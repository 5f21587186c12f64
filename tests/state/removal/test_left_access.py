"""A prune that leaves an orphan which is not known to be harmless exits with 2, and says what to do."""

import json
import shlex
from types import SimpleNamespace

import pytest
from prunes import apply, copy, write

from pyplay.ledger.model import Claim, Key, LedgerEntry
from pyplay.ledger.resources.undo import UndoRule
from pyplay.state.removal.common.harmless import is_harmless

long = pytest.mark.long
PORT = """#!/usr/bin/python3
from ansible.module_utils.basic import AnsibleModule

AnsibleModule({"port": {}}, supports_check_mode=True).exit_json(changed=False)
"""
FILE = {"type": "file"}


@pytest.mark.parametrize(
    ("kind", "identity", "attributes", "watched", "arguments", "expected"),
    [
        ("user", "ann", {"uid": 1001}, (), {}, True),
        ("user", "ann", {"uid": 1001}, ("groups:docker",), {}, False),
        ("user", "root", {"uid": 0}, ("password",), {}, False),
        ("user", "git", {"uid": 998, "shell": "/bin/sh"}, (), {"system": True}, True),
        ("user", "shop", {"uid": 998, "shell": "/usr/sbin/nologin"}, (), {"system": True}, False),
        ("authorized_key", "~ann/.ssh/authorized_keys#SHA256:x", {}, (), {}, True),
        ("path", "/home/ann/.ssh/authorized_keys", FILE, ("content",), {}, True),
        ("path", "/etc/sudoers.d/ann", FILE, ("content",), {}, True),
        ("path", "/etc/sudoers", FILE, ("mode",), {}, False),
        ("path", "/etc/nginx/.htpasswd", FILE, ("content",), {}, True),
        ("path", "/etc/wireguard/wg0.conf", FILE, ("content",), {}, True),
        ("path", "/srv/shop", {"type": "directory"}, ("mode",), {}, False),
        ("package", "nginx", {}, (), {}, False),
        ("group", "shop", {"gid": 1001}, (), {}, False),
        ("postgresql_database", "shop", {}, (), {}, False),
        ("timezone", "timezone", {}, (), {}, False),
        ("service", "ssh", {"state": "started"}, ("state",), {}, False),
        ("service", "telnet", {"state": "started"}, ("state",), {}, True),
        ("service", "telnet", {"state": "stopped"}, ("state",), {}, False),
        ("queue", "orders", {}, (), {}, True),
        ("part", "/etc/sudoers#regexp:^ann", {}, (), {"line": "ann ALL=(ALL) ALL"}, True),
        ("part", "/etc/postgresql/pg_hba.conf#line:1a", {}, (), {}, True),
        ("part", "/etc/sudoers#edit:1a", {}, (), {}, False),
        ("sudoers_rule", "/etc/sudoers.d:ann", {}, (), {}, True),
        ("htpasswd_user", "/srv/logins#ann", {}, (), {}, True),
        ("mysql_user", "ann:localhost", {}, (), {}, True),
        ("postgresql_role", "ann", {}, (), {}, True),
        ("postgresql_role", "staff", {}, (), {"role_attr_flags": "NOLOGIN"}, False),
        ("ufw_rule", "allow:80", {}, (), {"rule": "allow"}, True),
        ("iptables", "ipv4 filter INPUT x", {}, (), {"chain": "INPUT", "jump": "ACCEPT"}, True),
        ("firewalld_rule", "default:80/tcp", {}, (), {"port": "80/tcp"}, True),
    ],
)
def test_what_fails_a_prune(kind, identity, attributes, watched, arguments, expected):
    claim = Claim(stack="s", host="web1", address="s > Web > Task", watched=watched)
    entry = LedgerEntry(key=Key("web1", kind, identity), attributes=attributes, claims=(claim,))
    ledger, rule = SimpleNamespace(arguments=lambda _: arguments), UndoRule(data=kind.endswith("database"))
    assert is_harmless(ledger, lambda *_: rule, entry) != expected


def rule(name="ann", **keywords):
    arguments = {"dest": f"{{{{ playbook_dir }}}}/t/sudoers.d/{name}", "content": f"{name} ALL=(ALL) ALL\n"}
    return {"name": "Rule", "copy": arguments, **keywords}


def play(pyplay, *tasks):
    pyplay.write({"t/sudoers.d/.keep": ""})
    write(pyplay, {"hosts": "localhost", "tasks": [copy("other"), *tasks]})


def prune(pyplay, *words):
    return pyplay("apply", "site.yml", "-clocal", "--prune", "--auto-approve", *words)


def run_advice(pyplay, done, start, *words):
    command = done.out.rpartition(f"\n{start}: pyplay ")[2].partition("\n")[0]
    followed = pyplay(*shlex.split(command), *words)
    assert followed.code == 0, followed


def leave_rule(pyplay, cause):
    """Make the rule an orphan that a prune keeps because of `cause`."""
    file = "t/sudoers.d/ann"
    play(pyplay, rule(when="wanted | default(false)"))
    if cause.startswith("existed"):
        pyplay.write({file: "ann ALL=(ALL) ALL\n"})
    elif cause == "overwritten":
        pyplay.write({file: "ann ALL=(ALL) /bin/ls\n"})
    apply(pyplay, "-e", '{"wanted": true}')
    if cause == "edited":
        pyplay.write({file: "ann ALL=(ALL) NOPASSWD: ALL\n"})
    if "doubt" not in cause:
        play(pyplay)
    return pyplay.root / file


CAUSES = ["existed", "overwritten", "edited"]


@pytest.mark.full
@long
@pytest.mark.parametrize("cause", CAUSES)
def test_every_prune_fails_until_the_suggested_command_has_removed_the_access(pyplay, cause):
    file = leave_rule(pyplay, cause)
    assert pyplay("plan", "site.yml", "-clocal", "--prune").out.count("still grant access") == 1
    for _ in range(2):
        done = prune(pyplay)
        assert (done.code, file.exists()) == (2, True), done
    apply(pyplay)
    run_advice(pyplay, done, "To remove", "--auto-approve")
    assert (prune(pyplay).code, file.exists(), (pyplay.root / "t/other").exists()) == (0, False, True)


@pytest.mark.full
@long
@pytest.mark.parametrize("cause", ["doubt", "existed and doubt"])
def test_a_rule_that_its_task_may_still_declare_fails_no_prune(pyplay, cause):
    file = leave_rule(pyplay, cause)
    assert (prune(pyplay).code, file.exists()) == (0, True)


@pytest.mark.full
@long
def test_forgetting_the_access_ends_the_failure(pyplay):
    file = leave_rule(pyplay, "overwritten")
    run_advice(pyplay, prune(pyplay), "To stop tracking")
    assert (prune(pyplay).code, file.exists()) == (0, True)


@pytest.mark.full
@long
def test_access_that_was_removed_manually_or_is_declared_again_is_not_reported(pyplay):
    file = leave_rule(pyplay, "existed")
    assert prune(pyplay).code == 2
    file.rename(file.with_name("aside"))
    assert prune(pyplay).code == 0
    file.with_name("aside").rename(file)
    play(pyplay, rule())
    assert prune(pyplay).code == 0


@pytest.mark.full
@long
def test_neither_is_access_that_a_command_of_the_same_apply_removes(pyplay):
    file = leave_rule(pyplay, "existed")
    play(pyplay, {"command": f"rm {file}"})
    done = prune(pyplay)
    assert done.code == 0, done


@pytest.mark.full
@long
def test_the_apply_counts_as_a_success_and_a_saved_plan_reports_the_access_too(pyplay):
    leave_rule(pyplay, "existed")
    assert pyplay("plan", "site.yml", "-clocal", "--prune", "-op.plan").code == 0
    assert json.loads(pyplay("show", "--json", "p.plan").out)["orphans"]["left_access"]
    assert (pyplay("apply", "p.plan").code, pyplay("status", "-ilocalhost,").code) == (2, 0)


@pytest.mark.full
@long
def test_a_task_that_is_not_selected_or_has_destroy_false_leaves_no_orphan(pyplay):
    kept = rule("bob", vars={"pyplay_lifecycle": {"destroy": False}}) | {"name": "Kept"}
    play(pyplay, rule(tags=["never", "setup"]), kept)
    apply(pyplay, "--tags=all,setup")
    play(pyplay, rule(tags=["never", "setup"]))
    done = prune(pyplay)
    assert done.code == 0, done


@pytest.mark.gate_cases("look0-not found.stat.exists-0")
@long
@pytest.mark.parametrize(
    ("look", "condition", "code"),
    [
        ({"stat": {"path": "{{ playbook_dir }}/t/sudoers.d/ann"}}, "not found.stat.exists", 0),
        ({"getent": {"database": "passwd"}}, "'root' not in ansible_facts.getent_passwd", 0),
        ({"stat": {"path": "{{ playbook_dir }}/t/sudoers.d/ann"}}, "found.stat.exists and wanted", 0),
    ],
)
def test_a_task_that_only_the_host_keeps_from_running_leaves_no_orphan(pyplay, look, condition, code):
    play(pyplay, look | {"register": "found"}, rule())
    apply(pyplay)
    play(pyplay, look | {"register": "found"}, rule(when=condition, vars={"wanted": False}))
    done = prune(pyplay)
    assert (done.code, (pyplay.root / "t/sudoers.d/ann").exists()) == (code, True), done


@pytest.mark.full
@long
def test_neither_does_a_line_whose_file_a_task_now_writes(pyplay):
    pyplay.write({"t/sudoers.d/ann": "ann ALL=(ALL) ALL\n"})
    play(pyplay, {"lineinfile": {"path": rule()["copy"]["dest"], "line": "ann ALL=(ALL) ALL"}})
    apply(pyplay)
    play(pyplay, rule())
    done = prune(pyplay)
    assert (done.code, (pyplay.root / "t/sudoers.d/ann").read_text()) == (0, "ann ALL=(ALL) ALL\n"), done


@pytest.mark.full
@long
def test_neither_does_a_limit(pyplay):
    pyplay.write({"hosts": "web1\nweb2\n", "t/sudoers.d/.keep": ""})
    write(pyplay, {"tasks": [rule("{{ item }}", loop="{{ ansible_play_hosts }}", run_once=True)]})
    apply(pyplay, "-ihosts")
    for host in "web1", "web2":
        done = prune(pyplay, "-ihosts", f"--limit={host}")
        assert done.code == 0, done


@pytest.mark.full
@long
def test_access_without_a_way_to_remove_it_gets_no_command_that_would_fail(pyplay):
    declaration = {"opening": {"kind": "firewalld_rule", "identity": ["port"]}}
    pyplay.write({"library/opening.py": PORT, "resources.yml": json.dumps({"pyplay_resources": declaration})})
    play(pyplay, {"opening": {"port": "80/tcp"}})
    apply(pyplay)
    play(pyplay)
    done = prune(pyplay)
    assert (done.code, "To remove:" in done.out, "cannot remove firewalld_rule 80/tcp" in done.out) == (2, False, True)
    run_advice(pyplay, done, "To stop tracking")
    assert prune(pyplay).code == 0
