"""A change that a later task reverses, such as a drain, is counted like the other repeated tasks."""

from __future__ import annotations

import json

import pytest
import yaml

pytestmark = pytest.mark.long

WORDS = "-i", "web1,web2", "-c", "local", "site.yml"
POOL, OWN = "{{ playbook_dir }}/pool", "{{ playbook_dir }}/{{ inventory_hostname }}.state"
UP, DOWN = "{{ inventory_hostname }} up", "{{ inventory_hostname }} down"
DRAINS = {
    "replace": (
        {"replace": {"path": POOL, "regexp": UP, "replace": DOWN}},
        {"replace": {"path": POOL, "regexp": DOWN, "replace": UP}},
    ),
    "added line": (
        {"lineinfile": {"path": POOL, "line": DOWN}},
        {"lineinfile": {"path": POOL, "line": DOWN, "state": "absent"}},
    ),
    "marker file": ({"copy": {"dest": OWN, "content": "down"}}, {"file": {"path": OWN, "state": "absent"}}),
    "text": ({"copy": {"dest": POOL, "content": "down"}}, {"copy": {"dest": POOL, "content": "web1 up\nweb2 up\n"}}),
}


def write(pyplay, drain, enable, serial=1):
    play = {"hosts": "all", "gather_facts": False, "serial": serial, "throttle": 1}
    play["pre_tasks"] = [{"name": "Drain", "notify": "Reload", **drain}]
    play["post_tasks"] = [{"name": "Enable", "notify": "Reload", **enable}]
    play["handlers"] = [{"name": "Reload", "command": "true"}]
    pyplay.write({"site.yml": yaml.safe_dump([play])})


def apply(pyplay, drain, enable, serial=1):
    write(pyplay, drain, enable, serial)
    pyplay.write({"pool": "web1 up\nweb2 up\n"})
    done = pyplay("apply", *WORDS, "--auto-approve")
    assert done.code == 0, done.out + done.err


def new_tasks(pyplay):
    groups = json.loads(pyplay("plan", *WORDS, "--json").out)["groups"]
    return {
        (host, step["task"]) for group in groups for host in group["hosts"] for step in group["steps"] if step["new"]
    }


@pytest.mark.full
@pytest.mark.parametrize(("kind", "serial"), [*((kind, 1) for kind in DRAINS), ("replace", 2)])
def test_a_drain_and_its_reversal_are_counted(pyplay, kind, serial):
    apply(pyplay, *DRAINS[kind], serial)
    text = pyplay("plan", *WORDS, "--exit-code")
    assert (text.code, "Drain" in text.out, "Enable" in text.out) == (2, False, False), text.out
    assert "4 actions repeated from the last apply" in text.out
    assert text.out.endswith("Plan for 2 hosts: 8 actions.\n")
    assert pyplay("plan", *WORDS, "--skip-unchanged", "--exit-code").code == 0


@pytest.mark.full
@pytest.mark.parametrize("kind", ["replace", "added line"])
def test_the_return_of_a_host_that_was_drained_by_hand_is_new(pyplay, kind):
    apply(pyplay, *DRAINS[kind])
    pyplay.write({"pool": "web1 up\nweb2 down\n"})
    assert ("web2", "Enable") in new_tasks(pyplay)
    assert pyplay("apply", *WORDS, "--skip-unchanged", "--auto-approve").code == 0
    assert "down" not in (pyplay.root / "pool").read_text()


@pytest.mark.full
def test_a_drain_that_nothing_reverses_any_more_is_new(pyplay):
    drain, enable = DRAINS["replace"]
    apply(pyplay, drain, enable)
    write(pyplay, drain, {**enable, "when": False})
    assert ("web1", "Drain") in new_tasks(pyplay)


def test_the_repair_of_the_same_edit_is_new_each_time(pyplay):
    repair = {"copy": {"dest": POOL, "content": "right"}}
    apply(pyplay, repair, {"command": "true"})
    pyplay.write({"pool": "web1 up\nweb2 up\n"})
    assert ("web1", "Drain") in new_tasks(pyplay)
