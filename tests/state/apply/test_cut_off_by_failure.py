"""A failure cuts off tasks whose variables the plan has counted on. The clean-up runs as in a plain run."""

import json

import pytest

pytestmark = pytest.mark.long

RELEASE = "{{ playbook_dir }}/release"
SET = {"set_fact": {"active": True}}
CUT_OFF = {
    "fact": SET,
    "nested": {"block": [SET]},
    "registered": {"stat": {"path": "/"}, "register": "active"},
    "included": {"include_tasks": "set.yml"},
    "variables": {"include_vars": "active.yml"},
    "role": {"include_role": {"name": "set"}},
}
CLEAN_UP = {"file": {"path": RELEASE, "state": "absent"}, "when": "active is undefined"}


def apply(pyplay, cut_off, sections, *options, later=(), strategy="linear"):
    block = [{"file": {"path": RELEASE, "state": "directory"}}, {"command": "false"}, CUT_OFF[cut_off]]
    play = {"hosts": "localhost", "gather_facts": False, "tasks": [{"block": block, **sections}, *later]}
    pyplay.write({"site.yml": json.dumps([play | {"strategy": strategy}]), "set.yml": json.dumps([SET])})
    pyplay.write({"active.yml": "active: true", "roles/set/tasks/main.yml": json.dumps([SET])})
    return pyplay("apply", "site.yml", "--auto-approve", *options)


@pytest.mark.gate_cases("fact-rescue-0", "role-always-2")
@pytest.mark.parametrize(("section", "code"), [("rescue", 0), ("always", 2)])
@pytest.mark.parametrize("cut_off", CUT_OFF)
def test_the_clean_up_runs_and_is_named(pyplay, cut_off, section, code):
    done = apply(pyplay, cut_off, {section: [CLEAN_UP]})
    assert (done.code, (pyplay.root / "release").exists()) == (code, False), done.out
    assert "not shown as a change in the plan" in done.out


@pytest.mark.parametrize("strategy", ["linear", "free", "graph"])
def test_so_does_one_after_the_block(pyplay, strategy):
    done = apply(pyplay, "fact", {"rescue": [{"debug": {}}]}, later=[CLEAN_UP], strategy=strategy)
    assert (done.code, (pyplay.root / "release").exists()) == (0, False), done.out


def test_a_strict_apply_stops_before_it(pyplay):
    done = apply(pyplay, "fact", {"rescue": [CLEAN_UP]}, "--strict")
    assert (done.code, (pyplay.root / "release").exists()) == (6, True), done.out
