"""A value that a task with `no_log` has produced is a secret where other tasks use it."""

from __future__ import annotations

import getpass
import hashlib
import json
import platform

import pytest

from pyplay.base.source.vault import VaultSecret, encrypt

pytestmark = pytest.mark.long

TOKEN = "kestrel-5521-one"
APPLY = ("apply", "site.yml", "--auto-approve")
PRODUCE = {"command": "cat token", "register": "token", "no_log": True, "changed_when": False, "check_mode": False}


def write(pyplay, *tasks, **keywords):
    play = {"hosts": "all", "gather_facts": False, "tasks": tasks, **keywords}
    hosts = "a ansible_connection=local\nb ansible_connection=local"
    config = "[defaults]\ninventory=hosts\nvault_password_file=pw\n"
    pyplay.write({"site.yml": json.dumps([play]), "token": TOKEN, "ansible.cfg": config, "hosts": hosts, "pw": "pw"})


def copy(content):
    return {"copy": {"dest": "{{ playbook_dir }}/{{ inventory_hostname }}.conf", "content": content}}


def output(pyplay, *words):
    done = pyplay(*words)
    assert done.code == 0, done.out + done.err
    return done.out + done.err


def test_debug_prints_the_value_only_in_a_regular_run(pyplay):
    write(pyplay, PRODUCE, copy("join={{ token.stdout }}\n"), {"debug": {"msg": "is {{ token.stdout | upper }}"}})
    regular = output(pyplay, "site.yml", "--diff")
    assert (TOKEN in regular, "+join=********" in regular, f"is {TOKEN.upper()}" in regular) == (False, True, True)
    assert TOKEN not in output(pyplay, "runs", "show", "--diff")
    assert TOKEN not in output(pyplay, *APPLY, "--diff").lower()
    assert (pyplay.root / "a.conf").read_text() == f"join={TOKEN}\n"


def test_debug_still_hides_a_vault_value_that_has_passed_through_no_log(pyplay):
    fact = {"set_fact": {"copied": "{{ password }}"}, "no_log": True}
    write(pyplay, fact, {"debug": {"msg": "{{ copied }} {{ copied | upper }}"}}, vars_files=["vault.yml"])
    pyplay.write({"vault.yml": encrypt(f"password: {TOKEN}".encode(), VaultSecret("default", b"pw"))})
    assert TOKEN not in output(pyplay, "site.yml").lower()


@pytest.mark.parametrize(
    "use", ["{{ hostvars.a.token.stdout }}", "{{ lookup('vars', 'token').stdout_lines[0] }}", "{{ through_variable }}"]
)
def test_the_value_is_masked_however_it_is_read(pyplay, use):
    check = {"assert": {"that": "through_variable | length > 3", "quiet": True}}
    write(pyplay, PRODUCE, check, copy(f"join={use}\n"), vars={"through_variable": "{{ token.stdout }}"})
    shown = output(pyplay, "site.yml", "--diff")
    assert (TOKEN in shown, shown.count("+join=********")) == (False, 2)


def test_common_values_and_those_that_only_a_condition_reads_stay_visible(pyplay):
    facts = {
        "set_fact": {
            "flag": "true",
            "count": 0,
            "site": {"port": 8080, "path": "/srv/application", "user": "www-data", "password": "short"},
        }
    }
    text = "{{ flag }} {{ count }} {{ site.port }} {{ site.path }} {{ site.user }} {{ site.password }} " + TOKEN
    write(pyplay, PRODUCE, facts | {"no_log": True}, copy(text) | {"when": "token.stdout != ''"})
    assert f"+true 0 8080 /srv/application www-data ******** {TOKEN}" in output(pyplay, "site.yml", "--diff")


FACT_MODULE = """#!/usr/bin/python3
# WANT_JSON
import json
print(json.dumps({"ansible_facts": {"join_code": "%s", "rack": "rack-0417"}}))
"""
LOAD = {"include_vars": "join.yml"}
FROM_FILE = "{{ lookup('file', 'token') }}"


@pytest.mark.gate_cases("include_vars")
@pytest.mark.parametrize(
    ("task", "variables", "use"),
    [
        pytest.param(LOAD, {"join_code": TOKEN}, "join_code", id="include_vars"),
        pytest.param(LOAD, {"join_code": FROM_FILE}, "join_code", id="a template in include_vars"),
        pytest.param(LOAD, {"site": {"codes": [FROM_FILE]}}, "site.codes[0]", id="a nested template"),
        pytest.param({"join_facts": None}, {}, "join_code", id="a fact"),
        pytest.param({"join_facts": None}, {}, "ansible_facts.join_code", id="a member of ansible_facts"),
        pytest.param({"join_facts": None}, {}, "hostvars.a.ansible_facts['join_code']", id="a fact of another host"),
        pytest.param({"add_host": {"name": "a", "join_code": FROM_FILE}}, {}, "hostvars.a.join_code", id="add_host"),
    ],
)
def test_the_value_is_masked_whichever_module_provides_it(pyplay, task, variables, use):
    write(pyplay, task | {"no_log": True, "check_mode": False}, copy(f"rack-0417 join={{{{ {use} }}}}\n"))
    pyplay.write({"join.yml": json.dumps(variables), "library/join_facts.py": FACT_MODULE % TOKEN})
    shown = output(pyplay, "site.yml", "--check", "--diff")
    assert (TOKEN in shown, shown.count("+rack-0417 join=********")) == (False, 2)
    assert TOKEN not in output(pyplay, *APPLY, "--diff")
    assert (pyplay.root / "a.conf").read_text() == f"rack-0417 join={TOKEN}\n"


def test_a_path_or_a_setting_that_is_loaded_under_no_log_stays_visible(pyplay):
    write(pyplay, LOAD | {"no_log": True}, copy("{{ home }} {{ stage }} {{ hook }} {{ db_pw }}"))
    pyplay.write({"join.yml": "{home: /srv/shop2/etc, stage: production, hook: /hooks/T04/9fQ2x, db_pw: swordfish}"})
    assert "+/srv/shop2/etc production ******** ********" in output(pyplay, "plan", "site.yml")


def test_of_the_facts_of_setup_only_those_that_users_provide_are_masked(pyplay):
    setup = {"setup": {"fact_path": "{{ playbook_dir }}/facts"}, "no_log": True}
    write(pyplay, setup, copy("{{ ansible_facts.kernel }} {{ ansible_local.app.code }}"))
    pyplay.write({"facts/app.fact": json.dumps({"code": TOKEN})})
    assert f"+{platform.release()} ********" in output(pyplay, "plan", "site.yml")


@pytest.mark.gate_cases("db1.example.com-no_log")
@pytest.mark.parametrize("source", ["no_log", "vault"])
@pytest.mark.parametrize("value", ["db1.example.com", "example.com", "databases", "Settings", "batches", "false"])
def test_names_and_the_structure_of_json_are_not_masked(pyplay, source, value):
    fact = {"set_fact": {"password": value}, "no_log": True, "when": source == "no_log"}
    write(pyplay, fact, copy("{{ password }}") | {"name": "Write the Settings"}, vars_files=["vault.yml"], serial=1)
    vault = encrypt(f"password: '{value}'".encode(), VaultSecret("default", b"pw"))
    pyplay.write({"vault.yml": vault, "hosts": "[databases]\ndb1.example.com ansible_connection=local"})
    plan = json.loads(pyplay("plan", "site.yml", "--json").out)
    [group] = plan["groups"]
    assert (group["hosts"], group["steps"][-1]["task"]) == (["db1.example.com"], "Write the Settings")
    assert plan["rollouts"][0]["batches"] == [["db1.example.com"]]
    is_name = value in ("db1.example.com", "databases")
    assert is_name or value == "false" or "+********" in group["steps"][-1]["diff"]
    run = json.loads(pyplay("site.yml", "--check", ANSIBLE_STDOUT_CALLBACK="json").out)
    assert list(run["stats"]) == ["db1.example.com"]
    assert "ok: [db1.example.com]" in output(pyplay, *APPLY) + output(pyplay, "site.yml")
    assert "Write the Settings" in output(pyplay, "runs", "changes", "--host", "db1.example.com")


@pytest.mark.gate_cases("task0-False")
@pytest.mark.parametrize(
    ("task", "is_restored"),
    [
        ({"file": {"path": "{{ playbook_dir }}/key", "state": "absent"}}, False),
        ({"lineinfile": {"path": "{{ playbook_dir }}/key", "regexp": "^k", "state": "absent"}}, False),
        ({"copy": {"dest": "{{ playbook_dir }}/key", "content": "next"}}, True),
    ],
)
def test_an_undo_restores_what_a_no_log_task_replaces_but_not_what_it_deletes(pyplay, task, is_restored):
    write(pyplay, task | {"no_log": True}, hosts="a")
    key = pyplay.root / "key"
    key.write_text(f"{TOKEN}\n")
    assert ("cannot be undone" in output(pyplay, *APPLY)) != is_restored
    assert pyplay("undo", "last", "--auto-approve").code == (0 if is_restored else 2)
    assert (key.exists() and TOKEN in key.read_text()) == is_restored


def test_an_undo_restores_the_authorized_key_that_a_no_log_task_has_replaced(pyplay):
    old, new = (f"ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAI{letter * 43} {letter}\n" for letter in "AB")
    options = {"user": getpass.getuser(), "path": "{{ playbook_dir }}/keys", "manage_dir": False, "exclusive": True}
    write(pyplay, {"ansible.posix.authorized_key": options | {"key": new}, "no_log": True}, hosts="a")
    pyplay.write({"keys": old})
    output(pyplay, *APPLY)
    assert (pyplay.root / "keys").read_text() == new
    output(pyplay, "undo", "last", "--auto-approve")
    assert (pyplay.root / "keys").read_text() == old


def test_a_variable_that_is_registered_again_is_no_secret(pyplay):
    again = {"command": "echo version-1.2.3", "register": "token"}
    write(pyplay, PRODUCE, again, copy("{{ token.stdout }}"))
    assert "+version-1.2.3" in output(pyplay, "site.yml", "--diff")


def test_the_value_may_name_a_host_or_a_connection_option(pyplay):
    option = {"set_fact": {"ansible_python_interpreter": "{{ ansible_playbook_python }}"}, "no_log": True}
    add = {"add_host": {"name": "{{ token.stdout }}", "ansible_connection": "local"}}
    write(pyplay, PRODUCE, option, add, {"ping": None, "delegate_to": "{{ token.stdout }}"})
    assert "failed=1" not in output(pyplay, "site.yml")


@pytest.mark.gate_cases("True")
@pytest.mark.parametrize("through_fact", [False, True])
def test_a_preview_with_present_values_masks_the_value_and_its_digest(pyplay, through_fact):
    line = {"path": "{{ playbook_dir }}/env", "line": "KEY={{ token.stdout }}", "create": True}
    fact = {"set_fact": {"token": {"stdout": "{{ token.stdout }}"}}, "no_log": True}
    write(
        pyplay, {"command": "true"}, PRODUCE, *[fact] * through_fact, copy("{{ token.stdout }}"), {"lineinfile": line}
    )
    digests = [hashlib.sha1(text.encode()).hexdigest()[:12] for text in (TOKEN, f"KEY={TOKEN}")]
    shown = output(pyplay, "plan", "site.yml", "--json") + output(pyplay, *APPLY, "-v")
    assert [text for text in (TOKEN, *digests) if text in shown] == []
    assert "+KEY=********" in shown


@pytest.mark.full
@pytest.mark.parametrize("ledger", ["apply", "never"])
def test_no_output_has_a_plain_digest_of_a_secret_line(pyplay, ledger):
    path = "{{ playbook_dir }}/{{ inventory_hostname }}.env"
    secret = {"lineinfile": {"path": path, "line": "KEY={{ token.stdout }}", "create": True}}
    fact = {"set_fact": {"token": {"stdout": "{{ lookup('file', 'token') }}"}}, "no_log": True}
    write(pyplay, fact, secret, {"lineinfile": {"path": f"{path}.public", "line": "PORT=1", "create": True}})
    hidden, public = (hashlib.sha1(line.encode()).hexdigest()[:12] for line in (f"KEY={TOKEN}", "PORT=1"))
    for words in (("plan", "site.yml"), APPLY, ("plan", "site.yml", "--json")):
        done = pyplay(*words, PYPLAY_LEDGER=ledger)
        assert (done.code, hidden in done.out + done.err) == (0, False), done.out
        assert public in done.out or "--json" in words
    if ledger == "apply":  # the name that older releases printed
        output(pyplay, "ledger", "forget", f"localhost:part:{pyplay.root}/a.env#line:{hidden}")
