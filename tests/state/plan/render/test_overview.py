"""A plan begins with the order of its hosts, and with what differs from the last apply."""

import json
from itertools import takewhile

import pytest

pytestmark = pytest.mark.long

DRAIN = {"name": "Drain", "command": "echo out {{ item }}", "delegate_to": "{{ item }}", "loop": "{{ groups.lbs }}"}
JOIN = {"name": "Join", "command": "echo in", "when": "joins | default(true) | bool", "tags": "pool"}
CONFIGURE = {
    "name": "Configure",
    "copy": {"dest": "{{ inventory_hostname }}.conf", "content": "{{ version | default(1) }}"},
    "register": "conf",
    "notify": "Restart",
    "tags": "conf",
}
RESTART = {"name": "Restart", "command": "echo restart"}
LOOK = {"stat": {"path": "{{ inventory_hostname }}.ready"}, "register": "ready"}
BOOTSTRAP = {
    "name": "Bootstrap",
    "command": "echo bootstrap",
    "when": "not ready.stat.exists and inventory_hostname == groups.web[0]",
}
MARK = {"name": "Mark", "copy": {"dest": "{{ inventory_hostname }}.ready", "content": ""}}


class Site:
    def __init__(self, pyplay):
        self.pyplay = pyplay
        pyplay.write({"ansible.cfg": "[defaults]\ninventory = hosts\n"})
        self.hosts("a", "b", "c")

    def hosts(self, *web, lbs="lb"):
        lines = ["[web]", *web, "[lbs]", lbs, "[all:vars]", "ansible_connection=local\n"]
        self.pyplay.write({"hosts": "\n".join(lines)})

    def write(self, *tasks, **keywords):
        play = {"name": "Web", "hosts": "web", "gather_facts": False, "tasks": tasks, "handlers": [RESTART]}
        self.pyplay.write({"site.yml": json.dumps([play | keywords])})

    def apply(self, *words):
        done = self.pyplay("apply", "site.yml", "--auto-approve", *words)
        assert done.code == 0, done

    def plan(self, *words):
        done = self.pyplay("plan", "site.yml", *words)
        assert done.code == 0, done
        return done.out

    def changes(self, *words):
        lines = self.plan(*words).partition("Changed since the last apply:\n")[2].splitlines()
        return [line.strip() for line in takewhile(lambda line: line.startswith("  "), lines)]

    def new_tasks(self, *words):
        groups = json.loads(self.plan("--json", *words))["groups"]
        return {step["task"] for group in groups for step in group["steps"] if step["new"]}


@pytest.fixture
def site(pyplay):
    return Site(pyplay)


@pytest.mark.full
def test_every_format_has_the_batches_and_their_change(site):
    site.write(CONFIGURE, serial=1)
    site.apply()
    first_line = "The play 'Web' runs in 3 batches: a; b; c. It stops if any host fails.\n"
    text = site.plan("-e", "version=2")
    assert (text.startswith(first_line), "Restart, on localhost; one host at a time]" in text) == (True, True), text
    assert "batches" not in site.plan()

    site.write(CONFIGURE, serial=[1, 2], max_fail_percentage=50)
    text = site.plan("-e", "version=2", "-o", "site.plan")
    lines = [
        "Changed since the last apply:",
        "  The play 'Web' now runs in batches of 1, then 2 hosts. It last ran on one host at a time.",
        "  The play 'Web' now stops if more than 50% of a batch's hosts fail. Previously, it stopped if any host fails.",
        "The play 'Web' runs in 2 batches: a; b, c. It stops if more than 50% of a batch's hosts fail.",
    ]
    assert (text.splitlines()[:4], "; up to 2 hosts at once]" in text) == (lines, True)
    assert "\n".join(lines) in site.pyplay("show", "site.plan", "--format", "markdown").out.partition("<details>")[0]
    (rollout,) = json.loads(site.pyplay("show", "site.plan", "--json").out)["rollouts"]
    assert (rollout["batches"], rollout["serial"]) == ([["a"], ["b", "c"]], ["1", "2"])
    assert rollout["previous"] == {"serial": ["1"], "max_fail_percentage": None, "any_errors_fatal": False}

    site.write(CONFIGURE)
    text = site.plan("-e", "version=2")
    assert ("now runs on all hosts at once" in text, "; all 3 hosts at once]" in text) == (True, True), text


def test_a_limit_does_not_change_a_percentage_and_a_throttle_counts(site):
    site.write(CONFIGURE, serial="67%", handlers=[RESTART | {"throttle": 1}])
    assert "; one host at a time]" in site.plan()
    site.apply()
    assert site.changes("--limit", "a,b") == []


@pytest.mark.full
def test_an_action_that_no_longer_runs_is_named(site):
    site.write(DRAIN, CONFIGURE, {"command": "echo first"}, {"command": "echo second"}, JOIN)
    site.apply()
    site.apply("--tags", "conf")
    assert site.changes("-e", "joins=no", "--limit", "a,b") == ["'Join' no longer runs on a, b."]
    site.hosts("a", "b", "c", lbs="")
    assert site.changes() == ["'Drain' no longer runs on lb, for a, b, c."]
    site.hosts("a", "b", "c")
    site.write(DRAIN | {"name": "Renamed"}, CONFIGURE, {"command": "echo second"})
    assert site.changes() == ["'command' no longer runs on a, b, c.", "'Join' no longer runs on a, b, c."]
    assert json.loads(site.plan("--json"))["dropped_actions"][1] == {
        "task": "Join",
        "delegate": "",
        "hosts": ["a", "b", "c"],
    }
    site.apply()
    assert site.changes() == []


@pytest.mark.full
def test_tags_limits_and_finished_work_cause_no_noise(site):
    site.pyplay.write({"setup.yml": json.dumps([{"name": "Included", "command": "echo included"}])})
    site.write(
        LOOK,
        {"set_fact": {"is_first_run": True}, "when": "not ready.stat.exists"},
        BOOTSTRAP,
        {"name": "Derived", "command": "echo derived", "when": "is_first_run | default(false)"},
        {"include_tasks": "setup.yml", "when": "not ready.stat.exists"},
        {
            "name": "Create",
            "command": "touch {{ inventory_hostname }}.db",
            "args": {"creates": "{{ inventory_hostname }}.db"},
        },
        {"block": [{"command": "test -e {{ inventory_hostname }}.ready"}], "rescue": [{"command": "echo rescue"}]},
        MARK,
        CONFIGURE,
        {"name": "Reload", "command": "echo reload", "when": "conf is changed"},
        {"name": "Migrate", "command": "echo migrate", "run_once": True},
        {"name": "Announce", "command": "echo announce", "when": "inventory_hostname == ansible_play_hosts[0]"},
        JOIN,
    )
    site.apply()
    for words in ((), ("--tags", "conf"), ("--skip-tags", "pool"), ("--limit", "b,c")):
        assert site.changes(*words) == [], words
    site.apply("--limit", "b")
    assert site.changes() == []


@pytest.mark.full
def test_an_action_that_moves_is_named_even_after_a_converged_apply(site):
    create = {
        "name": "Create",
        "command": "touch {{ inventory_hostname }}.db",
        "args": {"creates": "{{ inventory_hostname }}.db"},
    }
    site.hosts("a")
    site.write(LOOK, BOOTSTRAP, create, MARK)
    site.apply()
    site.apply()
    site.hosts("a", "new")
    assert site.changes() == []
    site.hosts("new", "a")
    assert site.changes() == ["'Bootstrap' now runs on new. It last ran on a."]


@pytest.mark.full
def test_only_an_action_that_runs_on_a_converged_host_is_collapsed(site):
    site.pyplay.write({"restart.yml": json.dumps([{"name": "Included", "command": "echo included"}])})
    site.hosts("a")
    unmark = {"name": "Unmark", "file": {"path": "a.ready", "state": "absent"}, "when": "again is defined"}
    ask = {"name": "Ask", "stat": {"path": "hosts"}, "register": "inventory"}
    routine = {"name": "Routine", "command": "echo routine", "when": "inventory.stat.exists"}
    restart = {"include_tasks": "restart.yml", "when": "conf is changed"}
    site.write(ask, CONFIGURE, restart, unmark, LOOK, BOOTSTRAP, MARK, routine)
    site.apply()
    (site.pyplay.root / "a.ready").unlink()
    assert {"Bootstrap", "Routine"} <= site.new_tasks()
    site.apply("-e", "version=2 again=yes")
    new = site.new_tasks("-e", "version=3 again=yes")
    assert new & {"Included", "Bootstrap", "Routine"} == {"Included", "Bootstrap"}
