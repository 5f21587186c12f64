"""A removal gives a file more readers only together with the content that they could read before."""

import os

import pytest
from prunes import apply, write

from pyplay.remote.module_utils.readability import adds_readers

FILE = "{{ playbook_dir }}/t/app.conf"
PUBLIC, SECRET = "port=80\npassword=none\n", "port=80\npassword=Xq81mZp4\n"
PROTECT = {"name": "Protect", "file": {"path": FILE, "mode": "0600"}}
COMMANDS = {
    "prune": ("apply", "site.yml", "-clocal", "--prune"),
    "destroy": ("destroy", "site.yml"),
    "undo": ("undo", "last"),
    "rollback": ("rollback",),
}


def text(content, **options):
    return {"name": "Text", "copy": {"dest": FILE, "content": content, **options}}


def line(setting, **options):
    name = setting.partition("=")[0]
    return {"name": name, "lineinfile": {"path": FILE, "regexp": f"^{name}=", "line": setting, **options}}


@pytest.fixture
def file(pyplay):
    pyplay.write({"t/app.conf": PUBLIC})
    (pyplay.root / "t/app.conf").chmod(0o644)
    return pyplay.root / "t/app.conf"


def release(pyplay, *tasks):
    write(pyplay, {"hosts": "localhost", "tasks": [{"ping": {}}, *tasks]})
    apply(pyplay)


def revert(pyplay, command):
    if command == "prune":
        write(pyplay, {"hosts": "localhost", "tasks": [{"ping": {}}]})
    return pyplay(*COMMANDS[command], "--auto-approve")


def state(file):
    return file.read_text(), file.stat().st_mode & 0o777


@pytest.mark.parametrize(
    ("new", "old", "expected"),
    [
        ("root root 0644", "root root 0600", True),
        ("root root 0600", "root root 0644", False),
        ("ann staff 0666", "root root 0644", False),
        ("root adm 0640", "root adm 0600", True),
        ("root staff 0640", "root adm 0640", True),
        ("root staff 0600", "root adm 0640", False),
        ("root adm 0770", "root adm 0440", False),
        ("ann root 0600", "root root 0600", True),
        ("root root 0600", "ann root 0600", False),
    ],
)
def test_who_counts_as_a_new_reader(new, old, expected):
    new, old = (dict(zip(("owner", "group", "mode"), each.split(), strict=True)) for each in (new, old))
    assert adds_readers(new, old) == expected


OWN_SECRETS = {
    "one task": ([text(PUBLIC)], [text(SECRET, mode="0600")]),
    "the mode follows": ([text(PUBLIC)], [text(SECRET), PROTECT]),
    "the mode comes first": ([text(PUBLIC)], [PROTECT, text(SECRET)]),
    "a line with a mode": ([line("password=none")], [line("password=Xq81mZp4", mode="0600")]),
    "a line and a mode": ([line("password=none")], [line("password=Xq81mZp4"), PROTECT]),
}


@pytest.mark.long
@pytest.mark.full
@pytest.mark.parametrize("command", COMMANDS)
@pytest.mark.parametrize("case", OWN_SECRETS)
def test_the_mode_returns_only_with_the_playbooks_earlier_text(pyplay, file, case, command):
    for tasks in OWN_SECRETS[case]:
        release(pyplay, *tasks)
    done = revert(pyplay, command)
    expected = (PUBLIC, 0o644) if command in ("undo", "rollback") else (SECRET, 0o600)
    assert (done.code, state(file)) == (2 if command == "prune" else 0, expected), done


@pytest.mark.long
@pytest.mark.full
def test_the_mode_may_come_a_release_after_the_secret(pyplay, file):
    for tasks in [text(PUBLIC)], [text(SECRET)], [text(SECRET, mode="0600")]:
        release(pyplay, *tasks)
    assert "mode=0644 would let more users read" in revert(pyplay, "prune").out
    assert state(file) == (SECRET, 0o600)


NEW_TASKS = {
    "a mode": [PROTECT],
    "a text": [text(SECRET, mode="0600")],
    "lines and a mode": [line("token=1"), PROTECT, line("password=Xq81mZp4")],
    "a command and a mode": [{"command": "true", "changed_when": False}, line("token=1"), PROTECT],
}


@pytest.mark.long
@pytest.mark.full
@pytest.mark.parametrize("command", COMMANDS)
@pytest.mark.parametrize("case", NEW_TASKS)
def test_the_mode_returns_if_the_content_does(pyplay, file, case, command):
    release(pyplay)
    release(pyplay, *NEW_TASKS[case])
    done = revert(pyplay, command)
    assert (done.code, state(file)) == (0, (PUBLIC, 0o644)), done


@pytest.mark.long
@pytest.mark.gate_cases("prune")
@pytest.mark.parametrize("command", COMMANDS)
def test_a_secret_that_was_added_by_hand_stays_private(pyplay, file, command):
    release(pyplay)
    release(pyplay, PROTECT)
    file.write_text(SECRET)
    done = revert(pyplay, command)
    assert (done.code, state(file)) == (2 if command in ("undo", "rollback") else 0, (SECRET, 0o600)), done


@pytest.mark.long
@pytest.mark.full
def test_a_restored_secret_gets_its_own_mode(pyplay, file):
    file.write_text(SECRET)
    file.chmod(0o600)
    for mode in "0600", "0644":
        release(pyplay, text(PUBLIC, mode=mode))
    assert (revert(pyplay, "prune").code, state(file)) == (0, (SECRET, 0o600))


@pytest.mark.long
@pytest.mark.full
@pytest.mark.parametrize("is_edited", [False, True])
def test_the_undo_of_a_prune_follows_the_same_rule(pyplay, file, is_edited):
    file.chmod(0o600)
    release(pyplay, {"file": {"path": FILE, "mode": "0644"}})
    assert (revert(pyplay, "prune").code, state(file)) == (0, (PUBLIC, 0o600))
    if is_edited:
        file.write_text(SECRET)
    expected = (2, (SECRET, 0o600)) if is_edited else (0, (PUBLIC, 0o644))
    assert (revert(pyplay, "undo").code, state(file)) == expected


@pytest.mark.long
@pytest.mark.full
@pytest.mark.skipif(os.geteuid() != 0, reason="only root can give a file away")
@pytest.mark.parametrize("content", [PUBLIC, SECRET])
def test_the_former_owner_is_a_reader_too(pyplay, file, content):
    os.chown(file, 65534, 0)
    file.chmod(0o600)
    release(pyplay, text(PUBLIC))
    release(pyplay, text(content, owner="root"))
    assert revert(pyplay, "destroy").code == 0
    assert file.stat().st_uid == (65534 if content == PUBLIC else 0)
