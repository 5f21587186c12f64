"""An undo keeps the attributes that a file has got since, and brings back or names those that it had."""

import json
import os
import tempfile
from pathlib import Path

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


@pytest.mark.gate_cases("0640-384-expected0")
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
    assert "its file capabilities" in apply(pyplay, {"file": {"path": str(file), "owner": "daemon"}})
    undone = pyplay(*UNDO)
    assert "its file capabilities" in undone.out
    assert (undone.code, file.stat().st_uid) == (2, 0)


@pytest.mark.gate_cases("0-change0-True")
@pytest.mark.skipif(os.geteuid() != 0, reason="only root can give a file away")
@pytest.mark.parametrize(
    ("owner", "change", "is_lost"),
    [(0, {"owner": "daemon"}, True), (1, {"mode": "0755"}, True), (0, {"mode": "0755"}, False)],
)
def test_the_plan_marks_the_set_id_bits_that_an_undo_will_not_restore(pyplay, file, owner, change, is_lost):
    os.chown(file, owner, 0)
    file.chmod(0o4755)
    assert ("cannot be undone" in apply(pyplay, {"file": {"path": str(file), **change}})) == is_lost
    assert (pyplay(*UNDO).code, file.stat().st_mode & 0o7777) == ((2, 0o755) if is_lost else (0, 0o4755))


@pytest.mark.full
@pytest.mark.skipif(os.geteuid() != 0, reason="only root can become another user")
@pytest.mark.parametrize("owner", [0, 1])
@pytest.mark.parametrize(
    ("module", "options"),
    [
        ("lineinfile", {"line": "new"}),
        ("lineinfile", {"line": "new", "regexp": "^(old|new)"}),
        ("lineinfile", {"line": "old", "state": "absent"}),
        ("blockinfile", {"block": "new"}),
        ("replace", {"regexp": "old", "replace": "new"}),
        ("copy", {"content": "new"}),
        ("file", {"state": "absent"}),
    ],
)
def test_the_owner_that_an_edit_without_root_loses_is_named(pyplay, module, options, owner):
    daemon = {"become": True, "become_user": "daemon", "become_method": "su", "become_flags": "-s /bin/sh"}
    inventory = "localhost ansible_connection=local ansible_python_interpreter=/usr/bin/python3"
    pyplay.write({"hosts": inventory, "ansible.cfg": "[defaults]\ninventory = hosts"})
    with tempfile.TemporaryDirectory() as directory:
        file = Path(directory, "file")
        file.write_text("first\nold\n")
        file.chmod(0o666)
        os.chown(file, owner, 1)
        os.chown(directory, 1, 1)
        applied = apply(pyplay, {module: {"dest": str(file), **options}, **daemon})
        undone = pyplay(*UNDO)
        assert (undone.code, file.read_text(), file.stat().st_uid) == (0 if owner else 2, "first\nold\n", 1), undone
    for said in applied, undone.out:
        assert ("cannot be undone: only root can restore its owner root" in said) == (owner == 0)
