"""An apply prints what happened, and counts the rest."""

import json

import pytest

pytestmark = pytest.mark.long

QUIET = {"name": "Quiet", "stat": {"path": "."}}
TASKS = [
    QUIET,
    {"name": "Skipped", "command": "true", "when": False},
    {"name": "Message", "debug": {"msg": "{{ item }}"}, "loop": ["hello"]},
    {"name": "Work", "command": "true"},
    {"name": "Ignored", "command": "false", "ignore_errors": True},
]
CHANGES = ["PLAY [Busy]", "TASK [Message]", "TASK [Work]", "TASK [Ignored]"]
EVERYTHING = ["PLAY [Idle]", "TASK [Quiet]", "PLAY [Busy]", "TASK [Quiet]", "TASK [Skipped]", *CHANGES[1:]]


def banners(text):
    return [
        line[line.index(kind) :].rstrip(" *")
        for line in text.splitlines()
        for kind in ("PLAY [", "TASK [")
        if kind in line
    ]


@pytest.mark.gate_cases("options3-environ3-expected3")
@pytest.mark.parametrize(
    ("options", "environ", "expected"),
    [
        ((), {}, CHANGES),
        (("-v",), {}, EVERYTHING),
        ((), {"ANSIBLE_STDOUT_CALLBACK": "yaml"}, EVERYTHING),
        ((), {"ANSIBLE_DISPLAY_SKIPPED_HOSTS": "true"}, [CHANGES[0], "TASK [Skipped]", *CHANGES[1:]]),
    ],
)
def test_unchanged_tasks_are_only_counted_and_logged(pyplay, options, environ, expected):
    common = {"hosts": "localhost", "gather_facts": False}
    plays = [{"name": "Idle", **common, "tasks": [QUIET]}, {"name": "Busy", **common, "tasks": TASKS}]
    pyplay.write({"site.yml": json.dumps(plays)})
    done = pyplay("apply", "site.yml", "--auto-approve", *options, ANSIBLE_LOG_PATH="log", **environ)
    assert (done.code, banners(done.out)) == (0, expected)
    assert all(text in done.out for text in ("hello", "ok=5", "skipped=1"))
    assert banners((pyplay.root / "log").read_text()) == EVERYTHING


@pytest.mark.full
def test_the_recap_joins_equal_hosts_but_not_those_that_fail(pyplay):
    task = {"command": "test {{ inventory_hostname[0] }} = a"}
    pyplay.write({"site.yml": json.dumps([{"hosts": "all", "gather_facts": False, "tasks": [task]}])})

    def recap_names(*words):
        done = pyplay("apply", "-i", "a1,a2,b1,b2", "-c", "local", "site.yml", "--auto-approve", *words)
        return [line.partition(" : ok=")[0].strip() for line in done.out.splitlines() if " : ok=" in line]

    assert recap_names() == ["a1, a2", "b1", "b2"]
    assert recap_names("-v") == ["a1", "a2", "b1", "b2"]
