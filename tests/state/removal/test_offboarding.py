"""Removals of logins, host keys and settings, and the errors that they show."""

import json
import os
import subprocess
import sys

import pytest
from prunes import apply, write

from pyplay.ledger.model import Claim, Key, LedgerEntry
from pyplay.remote.module_utils.examining.existence import is_missing
from pyplay.state.plan.model.removals import Disposition, Removal
from pyplay.state.removal.execute.masked_errors import masked_error

long = pytest.mark.long
SERVER = """#!/usr/bin/python3
import glob
import os
from ansible.module_utils.basic import AnsibleModule

options = {"name": {}, "role": {}, "password": {"no_log": False}, "state": {"default": "present"}}
module = AnsibleModule(options, supports_check_mode=True)
name, role, is_wanted = module.params["name"], module.params["role"], module.params["state"] == "present"
path = "ROOT/t/" + (role + "." + name if role else name)
changed = os.path.exists(path) != is_wanted
if changed and not module.check_mode:
    if is_wanted:
        open(path, "w").close()
    elif glob.glob(path + ".*"):
        module.fail_json(msg="role %s (%s) still has privileges" % (name, module.params["password"]))
    else:
        os.remove(path)
module.exit_json(changed=changed)
"""
REMOVE = {"remove": {"state": "absent"}}
DECLARATIONS = {
    "account": {"kind": "account", "identity": ["name"], "created": {"changed": "true"}, "undo": REMOVE},
    "grant": {
        "kind": "grant",
        "identity": ["name", "role"],
        "needs": {"account": "role"},
        "undo": {**REMOVE, "only_with": "account"},
    },
}
ACCOUNT = {"name": "Account", "account": {"name": "ann", "password": "Zq7canary"}}
GRANT = {"name": "Grant", "grant": {"name": "read", "role": "ann"}}


def play(pyplay, *tasks):
    write(pyplay, {"hosts": "localhost", "tasks": tasks})


def names(pyplay):
    return sorted(path.name for path in pyplay.root.glob("t/[a-z]*"))


@pytest.fixture
def server(pyplay):
    module = SERVER.replace("ROOT", str(pyplay.root))
    declarations = json.dumps({"pyplay_resources": DECLARATIONS})
    pyplay.write({"library/account.py": module, "library/grant.py": module, "resources.yml": declarations})
    return pyplay


@pytest.mark.full
@long
def test_a_rollback_names_the_data_that_a_prune_deleted(server):
    declarations = {"account": {**DECLARATIONS["account"], "undo": {**REMOVE, "data": True}}}
    server.write({"resources.yml": json.dumps({"pyplay_resources": declarations})})
    other = {"name": "Other", "account": {"name": "bob"}}
    play(server, other, ACCOUNT)
    apply(server)
    play(server, other)
    apply(server, "--prune", "--with-data")
    done = server("rollback", "--auto-approve")
    assert (done.code, names(server)) == (2, ["ann", "bob"])
    assert "the data of account ann, because the release deleted it." in done.out


@pytest.mark.full
@long
@pytest.mark.parametrize("is_grant_dropped_first", [False, True])
def test_a_grant_goes_with_its_account_and_only_then(server, is_grant_dropped_first):
    play(server, ACCOUNT, GRANT)
    apply(server)
    if is_grant_dropped_first:
        play(server, ACCOUNT)
        assert "only together with its account" in apply(server, "--prune-existing=*", code=2)
        assert names(server) == ["ann", "ann.read"]
    play(server)
    apply(server, "--prune")
    assert names(server) == []
    assert server("undo", "last", "--auto-approve").code == 0
    assert names(server) == ["ann", "ann.read"]


@pytest.mark.full
@long
@pytest.mark.parametrize("command", [("undo", "last"), ("rollback",)])
def test_a_new_grant_is_revoked_with_its_new_account_and_otherwise_named(server, command):
    other = {"name": "Other", "account": {"name": "bob"}}
    for good, code, remaining in ([other], 0, ["bob"]), ([other, ACCOUNT], 2, ["ann", "ann.read", "bob"]):
        for tasks in good, [other, ACCOUNT, GRANT]:
            play(server, *tasks)
            apply(server)
        done = server(*command, "--auto-approve")
        assert (done.code, names(server)) == (code, remaining), done
    assert "only together with its account" in done.out
    assert server(*command, "--auto-approve").code == 2


ADDING = """#!/usr/bin/python3
import os
from ansible.module_utils.basic import AnsibleModule

module = AnsibleModule({"name": {}, "flags": {"default": ""}, "limit": {}}, supports_check_mode=True)
path = "ROOT/" + module.params["name"]
old = open(path).read().split() if os.path.exists(path) else []
new = [module.params["limit"], *sorted({*old[1:], *module.params["flags"].split()})]
if new != old and not module.check_mode:
    open(path, "w").write(" ".join(new))
module.exit_json(changed=new != old)
"""


@pytest.mark.full
@long
@pytest.mark.parametrize(("flags", "code"), [({}, 0), ({"flags": "superuser"}, 2)])
def test_a_rollback_names_a_privilege_that_the_revisions_task_does_not_revoke(server, flags, code):
    declarations = {"account": {"kind": "account", "identity": ["name"], "undo": REMOVE}}
    server.write({"resources.yml": json.dumps({"pyplay_resources": declarations})})
    server.write({"library/account.py": ADDING.replace("ROOT", str(server.root))})
    for options in {"limit": "1"}, {"limit": "2", **flags}:
        settings = {"name": "Settings", "account": {"name": "ann", "flags": "login", **options}}
        play(server, settings, {"name": "Again", "account": {"name": "ann", "limit": options["limit"]}})
        apply(server)
    done = server("rollback", "--auto-approve")
    assert (done.code, (server.root / "ann").read_text().split()) == (code, ["1", "login", *flags.values()]), done
    assert ("account ann, because the release's `flags` is still in effect." in done.out) == bool(flags)
    if flags:
        assert server("rollback", "--auto-approve").code == 2


@pytest.mark.full
@long
@pytest.mark.parametrize("existed", [False, True])
def test_a_cron_file_goes_with_its_last_job_and_returns_with_it(pyplay, existed):
    def jobs(*job_names):
        cron = {"name": "{{ item }}", "cron_file": "{{ playbook_dir }}/t/{{ item[0] }}", "user": "root", "job": "true"}
        play(pyplay, {"name": "Jobs", "cron": cron, "loop": job_names})

    pyplay.write({"t/c": "# by hand\n"})
    jobs("a1", "b1", "b2", "c1")
    if existed:
        assert pyplay("site.yml", "-clocal").code == 0
    apply(pyplay)
    before = {name: (pyplay.root / "t" / name).read_text() for name in "abc"}
    jobs("b2")
    apply(pyplay, "--prune", "--prune-existing=*")
    assert names(pyplay) == ["b", "c"]
    assert (done := pyplay("rollback", "--auto-approve")).code == 0, done
    assert {name: (pyplay.root / "t" / name).read_text() for name in "abc"} == before


@pytest.mark.gate_cases("False-ann")
@long
@pytest.mark.parametrize(("no_log", "name"), [(False, "ann"), (True, "********")])
def test_the_error_of_a_removal_is_shown_without_its_secrets(server, no_log, name):
    play(server, ACCOUNT | {"no_log": no_log})
    apply(server)
    server.write({"t/ann.manual": ""})
    play(server)
    done = server("apply", "site.yml", "-clocal", "--prune", "--auto-approve")
    assert (done.code, f"role {name} (********) still has privileges" in done.out) == (2, True), done


@pytest.mark.parametrize(
    ("error", "shown"),
    [
        ("no access to Zq7canary", "no access to ********"),
        ("cannot parse 'two words'", "cannot parse '********'"),
        ("user al is busy in the local database", "user ******** is busy in the local database"),
        ("no route to https://bob:pw@db/x", "no route to https://****:****@db/x"),
    ],
)
def test_parts_of_secret_values_and_short_ones_are_masked(error, shown):
    claim = Claim(stack="s", host="web1", address="s > Task", secret=True)
    removal = Removal(entry=LedgerEntry(key=Key("web1", "role", "al")), claims=(claim,), disposition=Disposition.REMOVE)
    assert masked_error(error, removal, {"path": "/srv/Zq7canary/file", "text": "two\nwords"}, ()) == shown


@pytest.mark.parametrize(("name", "expected"), [("ann", False), ("an", True), ("bob", True)])
def test_a_web_login_is_new_if_its_file_lacks_the_name(tmp_path, name, expected):
    (tmp_path / "logins").write_text("ann:x\n#bob:x\n")
    assert is_missing("htpasswd_user", name, {}, str(tmp_path / "logins")) == expected


@pytest.mark.parametrize(("name", "expected"), [("*:-:core", False), ("*:soft:core", True), ("bob:-:core", True)])
def test_so_is_a_limit(tmp_path, name, expected):
    (tmp_path / "limits").write_text("*\t- core 0 # none\n#bob - core 0\n")
    assert is_missing("pam_limit", name, {}, str(tmp_path / "limits")) == expected


@pytest.mark.parametrize(("path", "expected"), [("/bin/vi", False), ("/bin/v", True), (None, False)])
def test_an_alternative_is_new_if_its_path_is_not_registered(tmp_path, monkeypatch, path, expected):
    (tmp_path / "update-alternatives").write_text("#!/bin/sh\necho 'editor - auto mode\n/bin/vi - priority 30'\n")
    (tmp_path / "update-alternatives").chmod(0o755)
    monkeypatch.setenv("PATH", str(tmp_path))
    assert is_missing("alternative", "", {"name": "editor", "path": path}, "") == expected


@pytest.mark.parametrize("scope", ["file", "local"])
def test_an_empty_git_setting_is_not_missing(tmp_path, scope):
    subprocess.run(["git", "init", "-q", tmp_path], check=True)
    (tmp_path / ".git/config").write_text("[own]\nempty =\nbare\n")
    arguments = {"scope": scope, "file": tmp_path / ".git/config", "repo": tmp_path}
    names = "own.empty", "own.bare", "own.new"
    found = [is_missing("git_setting", name, {**arguments, "name": name}, "") for name in names]
    assert found == [False, False, True]


@pytest.mark.full
@long
@pytest.mark.skipif(not os.environ.get("PYPLAY_ORACLE_COLLECTIONS"), reason="PYPLAY_ORACLE_COLLECTIONS is not set")
def test_a_destroy_removes_new_settings_and_keeps_those_that_were_empty(pyplay):
    config = f"[defaults]\ncollections_path = {os.environ['PYPLAY_ORACLE_COLLECTIONS']}\n"
    pyplay.write({"ansible.cfg": config, "t/git": "[own]\n\tempty =\n", "t/ini": "[own]\nempty =\n"})
    git = {"scope": "file", "file": "{{ playbook_dir }}/t/git", "name": "own.{{ item }}", "value": "1"}
    ini = {"path": "{{ playbook_dir }}/t/ini", "section": "own", "option": "{{ item }}", "value": "1"}
    loop = {"loop": ["empty", "new"]}
    play(pyplay, {"community.general.git_config": git, **loop}, {"community.general.ini_file": ini, **loop})
    apply(pyplay)
    assert pyplay("destroy", "site.yml", "--auto-approve").code == 0
    for name in "git", "ini":
        text = (pyplay.root / "t" / name).read_text()
        assert ("empty" in text, "new" in text) == (True, False)


@pytest.mark.full
@long
@pytest.mark.skipif(not os.environ.get("PYPLAY_ORACLE_COLLECTIONS"), reason="PYPLAY_ORACLE_COLLECTIONS is not set")
def test_new_limits_and_options_are_pruned_and_so_are_their_new_files(pyplay):
    def declare(*names):
        limit = {"domain": "{{ item }}", "limit_type": "-", "limit_item": "core", "value": "1"}
        ini = {"path": "{{ playbook_dir }}/t/ini", "section": "s", "option": "{{ item }}", "value": "1"}
        calls = [{"pam_limits": {"dest": f"{pyplay.root}/t/{file}", **limit}} for file in ("old", "new")]
        play(pyplay, *({"name": str(n), "loop": names, **call} for n, call in enumerate([*calls, {"ini_file": ini}])))
        apply(pyplay, "--prune")
        return {path.name: " ".join(path.read_text().split()) for path in pyplay.root.glob("t/[a-z]*")}

    pyplay.environ["ANSIBLE_COLLECTIONS_PATH"] = os.environ["PYPLAY_ORACLE_COLLECTIONS"]
    pyplay.write({"t/old": "root - core 0\n"})
    declare("a", "b")
    assert declare("b") == {"old": "root - core 0 b - core 1", "new": "b - core 1", "ini": "[s] b = 1"}
    assert declare() == {"old": "root - core 0"}


@pytest.mark.full
@long
@pytest.mark.skipif(not os.environ.get("PYPLAY_ORACLE_COLLECTIONS"), reason="PYPLAY_ORACLE_COLLECTIONS is not set")
@pytest.mark.parametrize(("no_log", "by_hand"), [(False, ""), (True, ""), (False, "eve:x\n")])
def test_a_new_file_of_web_logins_goes_with_its_last_user(pyplay, no_log, by_hand):
    def declare(*users):
        arguments = {"path": str(file), "name": "{{ item }}", "password": "Zq7canary"}
        task = {"name": "Logins", "community.general.htpasswd": arguments, "loop": users, "no_log": no_log}
        play(pyplay, task | {"vars": {"ansible_python_interpreter": sys.executable}})

    def users():
        return sorted(line.partition(":")[0] for line in file.read_text().splitlines()) if file.exists() else None

    file = pyplay.root / "t/logins"
    pyplay.environ["ANSIBLE_COLLECTIONS_PATH"] = os.environ["PYPLAY_ORACLE_COLLECTIONS"]
    declare("ann", "bob")
    apply(pyplay)
    assert (pyplay("undo", "last", "--auto-approve").code, users()) == (0, None)
    apply(pyplay)
    declare("bob", "cy")
    apply(pyplay, "--prune")
    assert (pyplay("drift").code, users()) == (0, ["bob", "cy"])
    file.write_text(file.read_text() + by_hand)
    done = pyplay("destroy", "site.yml", "--auto-approve")
    assert (done.code, users()) == (0, ["eve"] if by_hand else None), done
    done = pyplay("undo", "last", "--auto-approve")
    assert (done.code, users()) == (0, ["bob", "cy", "eve"] if by_hand else ["bob", "cy"]), done


ED25519, RSA = "db ssh-ed25519 AAAAC3Nz", "db ssh-rsa AAAAB3Nz"
OTHERS = "web ssh-ed25519 AAAAC3Ny\n@revoked db ssh-dss AAAAB3Nx\n"


@pytest.mark.full
@long
@pytest.mark.parametrize("has_existed", [False, True])
@pytest.mark.parametrize(("key", "is_hashed"), [(ED25519, False), (ED25519, True), (f"{ED25519}\n{RSA}", False)])
def test_a_known_host_is_removed_although_its_neighbours_have_changed(pyplay, has_existed, key, is_hashed):
    arguments = {"path": "{{ playbook_dir }}/t/known", "name": "db", "key": key, "hash_host": is_hashed}
    pyplay.write({"t/known": OTHERS})
    play(pyplay, {"name": "Trust", "known_hosts": arguments})
    if has_existed:
        assert pyplay("site.yml").code == 0
    apply(pyplay)
    file = pyplay.root / "t/known"
    file.write_text(file.read_text().replace("web", "www") + "new ssh-rsa AAAAB3Nw\n")
    before = file.read_text()
    play(pyplay)
    apply(pyplay, "--prune-existing=*" if has_existed else "--prune")
    assert file.read_text() == OTHERS.replace("web", "www") + "new ssh-rsa AAAAB3Nw\n"
    assert (pyplay("undo", "last", "--auto-approve").code, file.read_text()) == (0, before)
