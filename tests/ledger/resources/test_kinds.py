"""Which attributes a task manages, for each kind of resource."""

import pytest

from pyplay.ledger.resources.kinds import kind_of
from pyplay.ledger.resources.model import Change, Resource, ResourceId

PATH, MOUNT = "type content mode", "in_fstab src mounted"


@pytest.mark.parametrize(("key", "names", "module", "args", "managed"), [
    ("path:/a", PATH, "copy", {}, "type content"),
    ("path:/a", PATH, "copy", {"mode": 0}, PATH),
    ("path:/a", PATH, "copy", {"force": False}, "type"),
    ("path:/a", PATH, "get_url", {"force": False}, "type content"),
    ("path:/a", PATH, "file", {"mode": "1"}, "type mode"),
    ("part:/a#text:1", "content", "lineinfile", {}, "content"),
    ("part:/a#edit:1", "content", "replace", {}, ""),
    ("mount:/a", MOUNT, "mount", {"state": "mounted"}, MOUNT),
    ("mount:/a", MOUNT, "mount", {"state": "ephemeral"}, "mounted"),
    ("mount:/a", MOUNT, "mount", {"state": "present"}, "in_fstab src"),
    ("service:a", "state enabled", "service", {"enabled": False}, "enabled"),
    ("user:a", "uid groups", "user", {"groups": "a"}, "groups"),
    ("user:a", "uid groups", "user", {"groups": "a, b", "append": "yes"}, "groups:a groups:b"),
    ("user:a", "uid groups", "user", {"groups": ["a", "b,"], "append": True}, "groups:a groups:b"),
    ("user:a", "uid groups", "user", {"groups": ["a", 4], "append": True}, "groups"),
    ("user:a", "uid groups", "user", {"append": True}, ""),
    ("user:secret", "uid groups", "user", {"groups": "a", "append": True}, "groups"),
    ("queue:a", "size", "queue", {}, "size"),
])  # fmt: skip
def test_which_attributes_a_call_manages(key, names, module, args, managed):
    kind, identity = key.split(":", 1)
    resource = Resource(id=ResourceId(kind, identity), change=Change.NONE, secret=("groups",) * (identity == "secret"))
    assert kind_of(kind).managed(set(names.split()), resource, module, args) == set(managed.split())


@pytest.mark.parametrize(("name", "moved", "moves_back"), [("home", True, True), ("home", False, False), ("shell", True, False)])  # fmt: skip
def test_a_home_moves_back_only_if_it_was_moved(name, moved, moves_back):
    expected = {name: "/a", "move_home": True} if moves_back else {name: "/a"}
    assert kind_of("user").restoring({name: "/a"}, {name: "/a"}, {"moved": moved}) == expected
