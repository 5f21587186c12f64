"""Which work is nothing to take back, and for which steps a plan knows an undo."""

import pytest

from pyplay.ledger.resources.model import Change, Resource, ResourceId
from pyplay.state.plan.model.reversibility import tasks_with_undo
from pyplay.state.plan.model.steps import Call, HostPlan, Plan, Step, Verdict, only_changes_caches

LISTS = Resource(id=ResourceId("path", "/var/lib/apt/lists"), change=Change.READ)
FILE = {"type": "file", "content": "a"}


def removed(kind, before, **kept):
    return Resource(id=ResourceId(kind, "/x"), change=Change.REMOVE, before=before, undo_data=kept)


@pytest.mark.parametrize(
    ("module", "args", "resources", "expected"),
    [
        ("apt", {"update_cache": True, "cache_valid_time": 60}, (LISTS,), True),
        ("ansible.builtin.apt", {"update_cache": True, "name": [], "upgrade": "no"}, (LISTS,), True),
        ("apt", {"clean": True}, (LISTS,), True),
        ("apt", {"autoremove": True}, (LISTS, removed("package", {"version": "1"})), False),
        ("apt", {"autoremove": True}, (), False),  # nothing has looked at the packages
        ("apt", {"name": ["a"], "state": "absent", "purge": True}, (LISTS,), False),
        ("command", {}, (LISTS,), False),
    ],
)
def test_what_changes_only_caches(module, args, resources, expected):
    assert only_changes_caches([Call(module=module, args=args, changed=True, resources=resources)]) is expected


@pytest.mark.parametrize(
    ("fields", "resource", "expected"),
    [
        ({}, removed("path", FILE, content="packed"), True),
        ({}, removed("path", FILE, content=False), False),
        ({}, removed("path", {"type": "directory"}), False),
        ({}, removed("package", {"version": "1"}), True),
        ({}, removed("package", {"version": "1"}, unavailable=True), False),
        ({}, removed("package", {"version": "1"}, loss="its configuration"), False),
        ({"irreversible": True, "arguments": {"cmd": "nft -f rules"}}, LISTS, False),
        ({"irreversible": True, "arguments": {"name": "ssh", "state": "restarted"}}, LISTS, True),
    ],
)
def test_the_tasks_with_an_undo(fields, resource, expected):
    calls = (Call(module="m", args={}, resources=(resource,)),)
    step = Step(address="task", name="Task", place="", action="m", verdict=Verdict.CHANGE, calls=calls, **fields)
    assert (("web1", "task") in tasks_with_undo(Plan(hosts={"web1": HostPlan(steps=(step,))}))) is expected
