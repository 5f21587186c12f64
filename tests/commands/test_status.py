"""`pyplay status` shows the applies that a shared ledger knows, although the user's history lacks them."""

import json

import pytest

pytestmark = pytest.mark.long
APPLY = ("apply", "site.yml", "--auto-approve")
TASKS = [
    {"copy": {"dest": "{{ playbook_dir }}/{{ inventory_hostname }}.conf", "content": "x"}, "tags": "conf"},
    {"command": "test {{ inventory_hostname }} != {{ broken | default('none') }}"},
]


@pytest.fixture
def colleague(pyplay, tmp_path_factory):
    """Run a command with the same ledger and key, but another history."""
    hosts = "web1 ansible_connection=local\nweb2 ansible_connection=local\n"
    pyplay.write({"hosts": hosts, "staging": hosts, "ansible.cfg": "[defaults]\ninventory = hosts\n"})
    pyplay.write({"site.yml": json.dumps([{"hosts": "all", "gather_facts": False, "tasks": TASKS}])})
    down = {"ansible_connection": "{{ 'ssh' if inventory_hostname == 'web2' else 'local' }}"}
    pyplay.write({"down.yml": json.dumps(down | {"ansible_host": "127.0.0.1", "ansible_port": 1})})
    pyplay.environ["PYPLAY_LEDGER_URL"] = str(tmp_path_factory.mktemp("shared") / "ledger.db")
    state = str(tmp_path_factory.mktemp("colleague"))
    return lambda *words: pyplay(*words, XDG_STATE_HOME=state)


def states(pyplay, *words):
    return [row["state"] for row in json.loads(pyplay("status", "--json", *words).out)["rows"]]


@pytest.mark.gate_cases("commands0-expected0", "commands4-expected4")
@pytest.mark.parametrize(
    ("commands", "expected"),
    [
        ([APPLY], ["ok", "ok"]),
        ([(*APPLY, "--limit", "web1")], ["ok", "never"]),
        ([(*APPLY, "--tags", "conf")], ["incomplete", "incomplete"]),
        ([APPLY, (*APPLY, "-e", "broken=web2")], ["ok", "failed"]),
        ([(*APPLY, "-e", "@down.yml")], ["ok", "unreachable"]),
        ([(*APPLY, "-e", "broken=web2"), APPLY], ["ok", "ok"]),
        ([APPLY, ("destroy", "site.yml", "--auto-approve")], ["reverted", "reverted"]),
        ([(*APPLY, "--tags", "conf"), ("undo", "last", "--auto-approve")], ["reverted", "reverted"]),
        ([(*APPLY, "-i", "staging")], ["never", "never"]),
    ],
)
def test_the_states_follow_a_colleagues_applies(pyplay, colleague, commands, expected):
    for command in commands:
        colleague(*command)
    assert states(pyplay) == states(pyplay, "site.yml") == expected


def test_every_format_shows_them_and_the_users_own_runs_count_as_before(pyplay, colleague):
    colleague(*APPLY)
    assert "2 hosts: 2 ok." in pyplay("status", "--stale", "1d").out
    assert [pyplay("status", "--exit-code", "--format", form).code for form in ("prometheus", "html")] == [0, 0]
    pyplay(*APPLY, "-e", "broken=web1")
    assert states(pyplay) == ["failed", "ok"]
    pyplay("status", "site.yml", "--limit", "web2", "--retire")
    assert states(pyplay) == ["failed", "retired"]
