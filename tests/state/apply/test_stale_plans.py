"""A saved plan is stale once an apply has run its tasks from other inputs. It also says what it does not cover."""

import json
import shutil

import pytest
from command_line import LOCAL_HOSTS

pytestmark = pytest.mark.long

SITE = """
    - hosts: all
      gather_facts: false
      tasks:
        - {name: Deploy, shell: "echo {{ release }} >{{ inventory_hostname }}.running"}
        - {name: Check, command: "test {{ is_healthy | default('yes') }}"}
"""


@pytest.fixture
def site(pyplay):
    hosts = f"a\nb\n{LOCAL_HOSTS}"
    pyplay.write({"ansible.cfg": "[defaults]\ninventory = inventory\n", "inventory/hosts": hosts})
    pyplay.write({"site.yml": SITE, "other.yml": SITE})
    assert pyplay("apply", "site.yml", "--auto-approve", "-e", "release=1").code == 0
    assert pyplay("plan", "site.yml", "-e", "release=2", "--limit", "a", "-o", "site.plan").code == 0
    return pyplay


@pytest.mark.full
@pytest.mark.parametrize("variables", ["release=3", "release=3 is_healthy="], ids=["succeeded", "failed"])
def test_a_newer_apply_makes_a_plan_stale(site, variables):
    site("apply", "site.yml", "--auto-approve", "-e", variables)
    applied = site("apply", "site.plan")
    assert (applied.code, (site.root / "a.running").read_text()) == (6, "3\n")
    assert "applied this playbook to a" in applied.err


@pytest.mark.full
def test_other_hosts_other_playbooks_and_routine_actions_leave_a_plan_valid(site):
    assert site("apply", "site.yml", "--auto-approve", "-e", "release=1").code == 0
    assert site("apply", "site.yml", "--auto-approve", "-e", "release=3", "--limit", "b").code == 0
    assert site("apply", "other.yml", "--auto-approve", "-e", "release=3").code == 0
    assert (site("apply", "site.plan").code, (site.root / "a.running").read_text()) == (0, "2\n")


def play(*tasks):
    return json.dumps([{"hosts": "a", "gather_facts": False, "tasks": tasks}])


DEPLOY = {"name": "Deploy", "shell": "echo {{ release }} >a.running", "tags": "app"}
APPLY = ("apply", "site.yml", "--auto-approve")
TIMES = {
    "function": "{{ now().isoformat() }}",
    "variable": "{{ stamp }}",
    "program": "{{ lookup('pipe', 'date +%s%N') }}",
    "random": "{{ 999999999 | random }}",
}


@pytest.mark.full
@pytest.mark.parametrize("time", TIMES)
def test_the_time_is_no_input(site, time):
    stamp = {"set_fact": {"stamp": "{{ now().isoformat() }}"}}
    site.write({"site.yml": play(stamp, DEPLOY, {"command": "echo {{ release }} " + TIMES[time]})})
    assert site(*APPLY, "-e", "release=1").code == 0
    assert site("plan", "site.yml", "-e", "release=2", "-o", "site.plan").code == 0
    assert site(*APPLY, "-e", "release=1", "--skip-tags", "app").code == 0
    assert (site("apply", "site.plan").code, (site.root / "a.running").read_text()) == (0, "2\n")


@pytest.mark.full
def test_the_place_of_the_checkout_is_no_input(site, tmp_path_factory):
    site.write({"site.yml": play(DEPLOY, {"command": "echo {{ playbook_dir }}"})})
    assert site(*APPLY, "-e", "release=1").code == 0
    assert site("plan", "site.yml", "-e", "release=2", "-o", "site.plan").code == 0
    other = shutil.copytree(site.root, tmp_path_factory.mktemp("job") / "checkout")
    assert site(*APPLY, "-e", "release=1", cwd=other).code == 0
    shutil.copytree(other / ".pyplay", site.root / ".pyplay", dirs_exist_ok=True)
    assert site("apply", "site.plan").code == 0


@pytest.mark.full
@pytest.mark.parametrize(
    ("common", "release"),
    [("echo {{ release }} {{ now() }}", 2), ("echo new", 3)],
    ids=["same inputs", "other inputs that the common task does not use"],
)
def test_plans_with_different_tags_are_applied_in_turn(site, common, release):
    monitor = {"copy": {"dest": "monitor", "content": "{{ release }}"}, "tags": "monitor"}
    site.write({"site.yml": play(DEPLOY, monitor, {"command": common, "tags": "always"})})
    assert site("plan", "site.yml", "-e", "release=2", "--tags", "app", "-o", "app.plan").code == 0
    assert site("plan", "site.yml", "-e", f"release={release}", "--tags", "monitor", "-o", "monitor.plan").code == 0
    assert [site("apply", name).code for name in ("monitor.plan", "app.plan")] == [0, 0]


SOURCES = {
    "variables file": ("{{ number }}", "group_vars/all.yml", "number: %s"),
    "file": ("{{ lookup('file', 'VERSION') }}", "VERSION", "%s"),
    "program": ("{{ lookup('pipe', 'cat VERSION') }}", "VERSION", "%s"),
    "inventory script": ("{{ number }}", "listing", '{"all": {"vars": {"number": %s}}, "_meta": {"hostvars": {}}}'),
    "environment": ("{{ lookup('env', 'NUMBER') }}", "unused", "%s"),
}


@pytest.mark.full
@pytest.mark.parametrize("source", SOURCES)
def test_each_kind_of_input_makes_a_plan_stale(site, source):
    expression, path, text = SOURCES[source]
    site.write({"site.yml": play(DEPLOY | {"vars": {"release": expression}})})
    if path == "listing":
        site.write({"inventory/script": f"#!/bin/sh\ncat {site.root}/listing\n"})
    for number, words in enumerate([APPLY, ("plan", "site.yml", "-o", "site.plan"), APPLY], 4):
        site.write({path: text % number})
        assert site(*words, NUMBER=str(number)).code == 0
    assert (site("apply", "site.plan").code, (site.root / "a.running").read_text()) == (6, "6\n")


@pytest.mark.full
def test_a_task_that_a_newer_apply_has_renamed_makes_a_plan_stale(site):
    site.write({"site.yml": SITE.replace("name: Deploy", "name: Install")})
    assert site(*APPLY, "-e", "release=3").code == 0
    assert site("apply", "site.plan").code == 6


@pytest.mark.full
def test_an_apply_that_stops_before_its_change_leaves_a_plan_valid(site):
    edit = SITE + "        - {copy: {dest: conf, content: new}}\n"
    site.write({"site.yml": edit, "conf": "old"})
    assert site("plan", "site.yml", "-e", "release=3", "-o", "newer.plan").code == 0
    site.write({"conf": "edited"})
    assert site("apply", "newer.plan").code == 6
    assert site("apply", "site.plan").code == 0


@pytest.mark.full
def test_an_apply_names_the_hosts_that_joined_its_plays(site):
    site.write({"site.yml": SITE.replace("hosts: all", "hosts: all:!db")})
    assert site("plan", "site.yml", "-e", "release=2", "-o", "site.plan").code == 0
    script = """#!/bin/sh\necho '{"web": ["d"], "_meta": {"hostvars": {}}}'\n"""
    site.write({"inventory/more": "c\n[db]\ne\n", "inventory/cloud.sh": script, "inventory/broken": '"'})
    applied = site("apply", "site.plan")
    assert (applied.code, "added to the inventory after the plan: c, d\n" in applied.err) == (0, True), applied
    assert "broken" not in applied.err


def test_every_format_names_an_unreadable_inventory_source(site):
    site.write({"inventory/databases": 'db1 "replica\n'})
    text = site("plan", "site.yml", "-e", "release=1", "-o", "site.plan")
    markdown = site("show", "site.plan", "--format", "markdown").out
    assert (text.code, markdown.startswith("**Incomplete plan: 1 inventory source could not be read.")) == (0, True)
    for shown in (text.out, markdown.partition("<details>")[0]):
        assert "The inventory source inventory/databases could not be read" in shown
    document = json.loads(site("show", "site.plan", "--json").out)
    assert (document["complete"], document["unread_sources"]) == (False, ["inventory/databases"])
