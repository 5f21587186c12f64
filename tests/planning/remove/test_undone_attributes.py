"""An undo keeps the attributes that a file has got since, and brings back or names those that it had."""

import json
import os

import pytest

UNDO = ("undo", "last", "--auto-approve")
CAPABILITY = bytes.fromhex("0100000200040000000000000000000000000000")
pytestmark = pytest.mark.long


@pytest.fixture
def file(pyplay):
    pyplay.write({"file": "old"})
    (pyplay.root / "file").chmod(0o640)
    return pyplay.root / "file"


def apply(pyplay, *tasks):
    pyplay.write({"site.yml": json.dumps([{"hosts": "localhost", "gather_facts": False, "tasks": tasks}])})
    done = pyplay("apply", "site.yml", "--auto-approve")
    assert done.code == 0, done
    return done.out


@pytest.mark.sample(1)
@pytest.mark.parametrize(
    ("applied", "by_hand", "expected"),
    [
        ("0640", 0o600, (0, "old", 0o600)),
        ("0644", 0o644, (0, "old", 0o640)),
        ("0644", 0o640, (0, "old", 0o640)),
        ("0644", 0o664, (2, "new", 0o664)),
    ],
)
def test_a_later_mode_is_not_overwritten(pyplay, file, applied, by_hand, expected):
    apply(pyplay, {"copy": {"dest": str(file), "content": "new", "mode": applied}})
    file.chmod(by_hand)
    assert (pyplay(*UNDO).code, file.read_text(), file.stat().st_mode & 0o7777) == expected


@pytest.mark.skipif(os.geteuid() != 0, reason="only root can set capabilities")
def test_a_file_that_a_task_has_deleted_comes_back_with_its_extended_attributes(pyplay, file):
    os.setxattr(file, "security.capability", CAPABILITY)
    apply(pyplay, {"file": {"path": str(file), "state": "absent"}})
    assert pyplay(*UNDO).code == 0
    assert os.getxattr(file, "security.capability") == CAPABILITY


@pytest.mark.skipif(os.geteuid() != 0, reason="only root can set capabilities")
def test_capabilities_that_a_new_owner_has_ended_are_named(pyplay, file):
    os.setxattr(file, "security.capability", CAPABILITY)
    assert "its capabilities" in apply(pyplay, {"file": {"path": str(file), "owner": "daemon"}})
    undone = pyplay(*UNDO)
    assert "its capabilities" in undone.out
    assert (undone.code, file.stat().st_uid) == (2, 0)
