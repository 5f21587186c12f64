"""Without --diff, a plan, a drift report and a preview show only the text of files that every user can read."""

import json

import pytest
from cryptography.hazmat.primitives import serialization
from cryptography.hazmat.primitives.asymmetric import ec

pytestmark = pytest.mark.long
APPLY = ("apply", "site.yml", "--auto-approve")
FILE = "{{ playbook_dir }}/etc/app.conf"
NEW_FILE = "{{ playbook_dir }}/etc/new.conf"
COMMAND = {"name": "Ask", "shell": "echo $((1 + 1))", "register": "answer"}
COPY = {"copy": {"dest": FILE, "content": "canary-new\n"}}
EDIT = {"lineinfile": {"path": FILE, "line": "canary-new"}}
CREATE = {"copy": {"dest": NEW_FILE, "content": "canary-new\n"}}
RECURSE = {"file": {"path": "{{ playbook_dir }}/etc", "mode": "o-r", "recurse": True}}
OWN_MODULE = """#!/usr/bin/python3
# WANT_JSON
import json, sys
path = json.load(open(sys.argv[1]))["path"]
print(json.dumps({"changed": True, "diff": {"before": open(path).read(), "after": "canary-new\\n"}}))
"""


def write(pyplay, *tasks, mode=0o644, directory_mode=0o755):
    write_play(pyplay, *tasks)
    pyplay.write({"etc/app.conf": "canary-old\n", "library/own.py": OWN_MODULE})
    pyplay.write({"ansible.cfg": "[defaults]\ninventory=hosts\n", "hosts": "a ansible_connection=local"})
    (pyplay.root / "etc/app.conf").chmod(mode)
    (pyplay.root / "etc").chmod(directory_mode)


def write_play(pyplay, *tasks):
    pyplay.write({"site.yml": json.dumps([{"hosts": "all", "gather_facts": False, "tasks": tasks}])})


def output(pyplay, *words, code=0, **environ):
    done = pyplay(*words, **environ)
    assert done.code == code, done.out + done.err
    return done.out + done.err


def with_options(task, **options):
    [(module, arguments)] = task.items()
    return {module: arguments | options}


TASKS = {
    "copy": [COPY],
    "lineinfile": [EDIT],
    "blockinfile": [{"blockinfile": {"path": FILE, "block": "canary-new"}}],
    "replace": [{"replace": {"path": FILE, "regexp": "canary-old", "replace": "canary-new"}}],
    "after a command": [COMMAND, EDIT],
    "undecided": [COMMAND, EDIT | {"when": "answer.stdout == '2'"}],
    "partly unknown": [COMMAND, with_options(EDIT, line="canary-new {{ answer.stdout }}")],
    "in an unknown loop": [COMMAND, EDIT | {"loop": "{{ answer.stdout_lines }}"}],
}


@pytest.mark.gate_cases("copy")
@pytest.mark.parametrize("name", TASKS)
def test_the_text_is_shown_if_the_file_is_world_readable_or_with_diff(pyplay, name):
    write(pyplay, *TASKS[name])
    assert "canary-new" in output(pyplay, "plan", "site.yml")
    (pyplay.root / "etc/app.conf").chmod(0o640)
    assert "canary" not in output(pyplay, "plan", "site.yml", "--json") + output(pyplay, "plan", "site.yml", "-v")
    assert "canary-new" in output(pyplay, "plan", "site.yml", "--diff")


@pytest.mark.gate_cases("private before", "private after", "made by a task")
@pytest.mark.parametrize(
    ("tasks", "modes"),
    [
        pytest.param([with_options(COPY, mode="0644")], {"mode": 0o600}, id="private before"),
        pytest.param([with_options(COPY, mode="o-r")], {}, id="private after"),
        pytest.param([with_options(CREATE, mode="0600")], {}, id="new"),
        pytest.param([COPY], {"directory_mode": 0o750}, id="in a private directory"),
        pytest.param([CREATE, {"file": {"path": NEW_FILE, "mode": "0600"}}], {}, id="restricted by a later task"),
        pytest.param([CREATE, {"file": {"path": NEW_FILE, "mode": "go-rwx"}}], {}, id="by a symbolic mode"),
        pytest.param([CREATE, RECURSE], {}, id="by a recursive mode"),
        pytest.param([CREATE, RECURSE], {"mode": 0o640, "directory_mode": 0o751}, id="by one that changes nothing yet"),
        pytest.param(
            [COMMAND, with_options(CREATE, dest="{{ playbook_dir }}/etc/made/conf")],
            {},
            id="without a mode, where a command may make it",
        ),
        pytest.param([{"file": {"path": "{{ playbook_dir }}/etc", "mode": "0700"}}, COPY], {}, id="by an earlier one"),
        pytest.param([COMMAND, with_options(EDIT, path=NEW_FILE)], {}, id="made by a command"),
        pytest.param([COMMAND, with_options(COPY, dest="/{{ answer.stdout }}")], {}, id="at an unknown path"),
        pytest.param(
            [with_options(CREATE, content="", mode="0600"), with_options(EDIT, path=NEW_FILE)], {}, id="made by a task"
        ),
    ],
)
def test_a_file_is_private_unless_it_is_known_to_be_world_readable(pyplay, tasks, modes):
    write(pyplay, *tasks, **modes)
    assert "canary" not in output(pyplay, "plan", "site.yml", "--json")
    assert "canary-new" in output(pyplay, "plan", "site.yml", "--json", "--diff")


def test_a_new_file_in_a_new_directory_is_shown(pyplay):
    directory = {"file": {"path": "{{ playbook_dir }}/etc/app", "state": "directory"}}
    path = "{{ playbook_dir }}/etc/app/conf"
    write(pyplay, COMMAND, directory, with_options(CREATE, dest=path), {"file": {"path": path, "mode": "+x"}})
    assert "+canary-new" in output(pyplay, "plan", "site.yml")


@pytest.mark.parametrize(("mode", "is_shown"), [("0644", True), ("a+r", True), ("u+x", False), ("0640", False)])
def test_the_declared_mode_decides_in_a_directory_that_a_command_makes(pyplay, mode, is_shown):
    write(pyplay, COMMAND, with_options(CREATE, dest="{{ playbook_dir }}/etc/made/conf", mode=mode))
    assert ("canary-new" in output(pyplay, "plan", "site.yml")) == is_shown


def test_the_diff_of_a_third_party_module_follows_the_mode_of_its_file(pyplay):
    write(pyplay, {"own": {"path": FILE}})
    pyplay.write({"library/own.py": OWN_MODULE + "OPTIONS = {'check_mode': 'full'}\n"})
    assert "-canary-old" in output(pyplay, "plan", "site.yml")
    (pyplay.root / "etc/app.conf").chmod(0o600)
    assert "canary" not in output(pyplay, "plan", "site.yml", "--json")


@pytest.mark.parametrize("options", [(), ("--diff",)])
def test_a_saved_plan_follows_the_options_of_show(pyplay, options):
    write(pyplay, COPY, mode=0o600)
    output(pyplay, "plan", "site.yml", "-o", "saved", *options)
    assert "private file: 1 line added, 1 removed" in output(pyplay, "show", "saved")
    assert "canary" not in output(pyplay, "show", "saved", "--json") + output(
        pyplay, "show", "saved", "--format=markdown"
    )
    assert "+canary-new" in output(pyplay, "show", "saved", "--diff")


@pytest.mark.parametrize("options", [(), ("--no-refresh",)])
@pytest.mark.parametrize(("mode", "is_shown"), [(0o644, True), (0o600, False)])
def test_an_apply_that_stops_shows_the_edit_of_a_public_file_only(pyplay, options, mode, is_shown):
    write(pyplay, COPY, mode=mode)
    output(pyplay, "plan", "site.yml", "-o", "saved")
    (pyplay.root / "etc/app.conf").write_text("canary-edit\n")
    assert ("canary-edit" in output(pyplay, "apply", "saved", *options, code=6)) == is_shown


@pytest.mark.gate_cases("384-384")
@pytest.mark.parametrize(("applied", "found"), [(0o600, 0o600), (0o600, 0o644), (0o644, 0o600)])
def test_drift_counts_the_lines_of_a_private_file(pyplay, applied, found):
    write(pyplay, COPY, mode=applied)
    output(pyplay, *APPLY)
    (pyplay.root / "etc/app.conf").write_text("canary-new\ncanary-edit\n")
    (pyplay.root / "etc/app.conf").chmod(found)
    report = output(pyplay, "drift", code=2) + output(pyplay, "drift", "--json", code=2)
    assert ("canary" in report, "private file: 1 line added, 0 removed" in report) == (False, True)
    assert "+canary-edit" in output(pyplay, "drift", "--diff", code=2)


@pytest.mark.gate_cases("command1")
@pytest.mark.parametrize("command", [("plan", "site.yml", "--prune"), ("plan", "site.yml", "--destroy")])
def test_the_preview_of_a_removal_counts_the_lines_of_a_private_file(pyplay, command):
    write(pyplay, EDIT)
    output(pyplay, *APPLY)
    write_play(pyplay, {"ping": None})
    assert "-canary-new" in output(pyplay, *command)
    (pyplay.root / "etc/app.conf").chmod(0o600)
    preview = output(pyplay, *command)
    assert ("canary" in preview, "private file: 0 lines added, 1 removed" in preview) == (False, True)
    assert "-canary-new" in output(pyplay, *command, "--diff")


def private_key():
    key = ec.generate_private_key(ec.SECP384R1())
    form = serialization.Encoding.PEM, serialization.PrivateFormat.PKCS8, serialization.NoEncryption()
    return key.private_bytes(*form).decode()


@pytest.mark.full
@pytest.mark.parametrize("wrap", [str, lambda key: json.dumps({"private_key": key})], ids=["pem", "in json"])
def test_a_private_key_is_never_shown(pyplay, wrap):
    old, new, edited = private_key(), private_key(), private_key()
    undecided = with_options(CREATE, dest="{{ playbook_dir }}/key{{ answer.stdout }}", content=wrap(new))
    write(pyplay, with_options(COPY, content=f"certificate\n{wrap(new)}"), COMMAND, undecided)
    (pyplay.root / "etc/app.conf").write_text(wrap(old))
    shown = output(pyplay, "plan", "site.yml", "--diff", "-v") + output(pyplay, "plan", "site.yml", "--json")
    shown += output(pyplay, "plan", "site.yml", PYPLAY_DIFF_REVEAL="1") + output(
        pyplay, "site.yml", "--check", "--diff"
    )
    shown += output(pyplay, *APPLY, "--diff") + output(pyplay, "runs", "show", "--diff")
    (pyplay.root / "etc/app.conf").write_text(wrap(edited))
    shown += output(pyplay, "drift", "--diff", code=2) + output(pyplay, "undo", "last", "--check", "--diff", code=2)
    assert "+certificate" in shown
    assert [line for key in (old, new, edited) for line in key.splitlines()[2:-1] if line in shown] == []
