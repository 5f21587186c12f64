"""A replacement stays due until an apply has made it, whatever runs in between."""

from __future__ import annotations

import json
from typing import Any

import pytest

pytestmark = pytest.mark.long

APPLY, PLAN, PLAIN = "apply --auto-approve site.yml", "plan site.yml", "site.yml"


def file(name: str, content: str = "x", **rules: Any) -> dict[str, Any]:
    args = {"dest": "{{ playbook_dir }}/" + name, "content": content, "mode": "0644"}
    return {"name": name, "tags": name, "copy": args} | ({"lifecycle": rules} if rules else {})


def write(pyplay: Any, *tasks: dict[str, Any], ledger: str = "apply") -> None:
    play = {"hosts": "localhost", "gather_facts": False, "tasks": tasks}
    pyplay.write({"site.yml": json.dumps([play]), "ansible.cfg": f"[pyplay]\nledger = {ledger}\n"})


def run(pyplay: Any, line: str, version: int, code: int = 0) -> str:
    done = pyplay(*line.split(), "-e", f"v={version}")
    assert done.code == code, done.out + done.err
    return (done.out + done.err).replace(f"{pyplay.root}/", "")


@pytest.mark.full
@pytest.mark.parametrize(
    ("ledger", "between"),
    [
        ("apply", [f"{APPLY} --tags schema"]),
        ("apply", [f"{APPLY} --target schema"]),
        ("apply", [PLAIN]),
        ("apply", [PLAIN, f"{APPLY} --tags schema"]),
        ("always", [PLAIN, PLAIN]),
    ],
)
def test_a_trigger_outlasts_a_run_that_does_not_replace(pyplay: Any, ledger: str, between: list[str]) -> None:
    spared = file("spared", replace_triggered_by=[{"task": "schema", "attribute": "mode"}])
    write(pyplay, file("schema", "{{ v }}"), file("cache", replace_triggered_by="schema"), spared, ledger=ledger)
    run(pyplay, APPLY, 1)
    for line in between:
        run(pyplay, line, 2)
    assert "-/+ path cache" in run(pyplay, PLAN, 2)
    assert "Applied: 1 replaced." in run(pyplay, APPLY, 2)
    assert "Nothing to do" in run(pyplay, PLAN, 2)


@pytest.mark.full
def test_a_partial_apply_passes_a_replacement_on_to_the_next_watcher(pyplay: Any) -> None:
    value = {"name": "a", "pyplay.builtin.data": {"input": "{{ v }}"}}
    write(pyplay, value, file("b", replace_triggered_by="a"), file("c", replace_triggered_by="b"))
    run(pyplay, APPLY, 1)
    run(pyplay, f"{APPLY} --skip-tags c", 2)
    shown = run(pyplay, APPLY, 2)
    assert "-/+ path c" in shown
    assert "Applied: 1 replaced." in shown


@pytest.mark.full
def test_a_new_item_or_the_edit_of_another_task_triggers_nothing(pyplay: Any) -> None:
    seeds = file("{{ item }}", "x\n") | {"name": "a", "tags": "a", "loop": "{{ range(v | int) | list }}"}
    seeds["copy"]["force"] = False
    edit = {"lineinfile": {"path": "{{ playbook_dir }}/0", "line": "{{ v }}"}, "tags": "a"}
    write(pyplay, seeds, file("b", replace_triggered_by="a"), edit)
    run(pyplay, APPLY, 1)
    run(pyplay, f"{APPLY} --tags a", 2)
    run(pyplay, PLAIN, 3)
    assert "-/+" not in run(pyplay, PLAN, 3)


def test_a_watcher_is_pruned_by_the_apply_that_changes_what_it_watched(pyplay: Any) -> None:
    write(pyplay, file("a", "{{ v }}"), file("b", replace_triggered_by="a"))
    run(pyplay, APPLY, 1)
    write(pyplay, file("a", "{{ v }}"))
    run(pyplay, f"{APPLY} --prune", 2)
    assert not (pyplay.root / "b").exists()


@pytest.mark.full
@pytest.mark.parametrize("between", [PLAIN, f"{APPLY} --tags touch"])
def test_a_taint_outlasts_a_run_that_only_adjusts_the_resource(pyplay: Any, between: str) -> None:
    made = file("cache", postcondition={"condition": "v != '1'", "error_message": "Broken."})
    del made["copy"]["mode"]
    write(
        pyplay, made, {"file": {"path": "{{ playbook_dir }}/cache", "mode": "0700"}, "tags": "touch"}, ledger="always"
    )
    run(pyplay, PLAIN, 1, code=2)
    run(pyplay, between, 2)
    assert "the resource is tainted" in run(pyplay, APPLY, 2)
    assert "Nothing to do" in run(pyplay, PLAN, 2)


@pytest.mark.full
def test_the_trigger_of_a_plain_run_outlasts_a_failed_apply(pyplay: Any) -> None:
    write(pyplay, file("a", "{{ v != '1' }}."), {"command": "test {{ v }} != 3"}, file("b", replace_triggered_by="a"))
    run(pyplay, APPLY, 1)
    run(pyplay, PLAIN, 2)
    run(pyplay, APPLY, 3, code=2)
    assert "Applied: 1 replaced" in run(pyplay, APPLY, 4)
    assert "replaced" not in run(pyplay, APPLY, 4).partition("Applied")[2]


@pytest.mark.full
def test_a_new_path_in_a_partial_apply_taints_a_watcher_with_an_encrypted_claim(pyplay: Any) -> None:
    watcher = file("b", replace_triggered_by="a") | {"name": "Cache https://ann:sesame@example.com", "no_log": True}
    write(pyplay, file("a{{ v }}") | {"name": "a", "tags": "a"}, watcher)
    run(pyplay, APPLY, 1)
    run(pyplay, f"{APPLY} --tags a", 2)
    assert "Applied: 1 replaced" in run(pyplay, APPLY, 2)
