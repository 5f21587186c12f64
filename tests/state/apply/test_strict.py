"""`apply --strict` stops before removals that the plan has not listed, and before changes on hosts that it lacks."""

from __future__ import annotations

import json
from typing import Any

import pytest

pytestmark = pytest.mark.long

HERE = "{{ playbook_dir }}"
REMOVE = {"name": "Tidy", "file": {"path": "{{ item }}", "state": "absent"}}
FIND = {"find": {"paths": HERE, "patterns": "*.log"}, "register": "found"}
TIDY = REMOVE | {"loop": "{{ found.files | map(attribute='path') | sort }}"}
COPY = {"name": "Write", "copy": {"dest": HERE + "/made.log", "content": "x"}}


def play(*tasks: dict[str, Any], hosts: str = "localhost") -> dict[str, Any]:
    return {"hosts": hosts, "gather_facts": False, "tasks": tasks}


def shell(line: str) -> dict[str, Any]:
    return {"shell": f"cd '{HERE}'; {line}", "register": "said"}


def apply(pyplay: Any, plays: list[dict[str, Any]], *options: str, code: int = 0) -> str:
    pyplay.write({"site.yml": json.dumps(plays)})
    done = pyplay("apply", "site.yml", "--auto-approve", *options)
    assert done.code == code, done.out + done.err
    return (done.out + done.err).replace(f"{pyplay.root}/", "")


@pytest.mark.parametrize("ledger", ["apply", "never"])
def test_a_loop_removes_only_what_its_preview_has_listed(pyplay: Any, ledger: str) -> None:
    pyplay.write({"a.log": "", "data": "", "ansible.cfg": f"[pyplay]\nledger = {ledger}\n"})
    shown = apply(pyplay, [play(shell("mv data b.log"), FIND, TIDY | {"ignore_errors": True})], "--strict", code=6)
    assert "the task would remove path b.log, which the plan did not list" in shown
    assert [path.name for path in pyplay.root.glob("*.log")] == ["b.log"]


def test_a_default_apply_removes_the_rest_and_names_it(pyplay: Any) -> None:
    assert "- path b.log  [Tidy]" in apply(pyplay, [play(shell("touch b.log"), FIND, TIDY)])
    assert not (pyplay.root / "b.log").exists()


def test_a_task_of_an_unknown_include_removes_nothing(pyplay: Any) -> None:
    pyplay.write({"hush": "", "tidy.yml": json.dumps([REMOVE | {"loop": [HERE + "/hush"], "no_log": True}])})
    tasks = shell("echo tidy"), {"include_tasks": "{{ said.stdout }}.yml"}
    assert "hush" not in apply(pyplay, [play(*tasks)], "--strict", code=6)
    assert (pyplay.root / "hush").exists()


@pytest.mark.parametrize("event", ["before_create", "after_create"])
@pytest.mark.parametrize(("options", "code"), [(["--strict"], 6), ([], 0)])
def test_the_action_of_such_a_task_is_checked_like_the_task(pyplay: Any, event: str, options: Any, code: int) -> None:
    scratch = {"copy": {"dest": HERE + "/scratch", "content": "x"}}
    actions = [scratch, REMOVE | {"loop": [HERE + "/scratch", HERE + "/data"]}]
    rules = {"action_trigger": {"events": event, "actions": actions, "on_failure": "continue"}}
    pyplay.write({"data": "", "write.yml": json.dumps([COPY | {"lifecycle": rules}])})
    tasks = shell("echo write"), {"include_tasks": "{{ said.stdout }}.yml"}
    shown = apply(pyplay, [play(*tasks)], *options, code=code)
    assert ("the task would remove path data, which the plan" if code else "Applied: 1 created; 4 actions.") in shown
    assert (pyplay.root / "data").exists() == bool(code)
    assert not (pyplay.root / "scratch").exists()


def test_temporary_new_and_named_paths_may_go(pyplay: Any) -> None:
    tasks = (
        {"tempfile": {"state": "directory", "path": HERE, "prefix": "scratch"}, "register": "scratch"},
        COPY,
        shell("touch named '{{ scratch.path }}/inner'; ls \"$PWD\"/*.log"),
        REMOVE | {"loop": "{{ said.stdout_lines + [scratch.path + '/inner', scratch.path] }}"},
        {"file": {"path": HERE + "/named", "state": "absent"}, "when": "said.rc == 0"},
    )
    apply(pyplay, [play(*tasks)], "--strict")
    assert not [path for name in ("scratch*", "*.log", "named") for path in pyplay.root.glob(name)]


ADD_HOST = {"name": "{{ said.stdout }}", "ansible_connection": "local"}


@pytest.mark.gate_cases("change0-adding0")
@pytest.mark.parametrize("adding", [{"add_host": ADD_HOST}, {"group_by": {"key": "{{ said.stdout }}"}}])
@pytest.mark.parametrize("change", [COPY, shell("touch made.log") | {"name": "Write", "changed_when": "true"}])
def test_an_added_host_is_changed_only_by_a_default_apply(pyplay: Any, adding: Any, change: Any) -> None:
    pyplay.write({"hosts": "one ansible_connection=local\n"})
    idle = {"ping": {}}, FIND, {"file": {"path": HERE, "state": "directory"}}, {"debug": {}}
    plays = [play(shell("echo new"), adding, hosts="one"), play(*idle, change, hosts="new") | {"gather_facts": True}]
    assert "stopped there at 'Write'" in apply(pyplay, plays, "-i", "hosts", "--strict", code=6)
    assert not (pyplay.root / "made.log").exists()
    host = "new" if "add_host" in adding else "one"
    assert f"Changed on {host}, but not shown as a change in the plan" in apply(pyplay, plays, "-i", "hosts")
    assert (pyplay.root / "made.log").exists()
