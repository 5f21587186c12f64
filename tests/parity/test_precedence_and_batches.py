"""Kinds of differences that random projects revealed. Each has a table of projects, compared with ansible-core."""

from __future__ import annotations

from itertools import combinations
from typing import TYPE_CHECKING, Any

import pytest
from projects import differences, needs_oracle, play, run_both

if TYPE_CHECKING:
    from pathlib import Path

pytestmark = [pytest.mark.parity, needs_oracle]

SPOTS = (
    "entry outer", "vars outer", "defaults outer", "params outer", "entry mid", "vars mid", "defaults mid", "params mid",
    "entry inner", "vars inner", "defaults inner",
)  # fmt: skip
THREE = "[all]\na\nb\nc\n[all:vars]\nansible_connection=local\n"


def test_which_of_two_layers_of_roles_and_their_dependencies_wins(tmp_path: Path) -> None:
    """A play's role depends on one that depends on a third; `w` is set in two of the places where it can be."""
    files: dict[str, Any] = {"site.yml": []}
    for number, pair in enumerate(combinations(SPOTS, 2)):
        names = {role: f"{role}{number}" for role in ("outer", "mid", "inner")}
        entries = {role: _entry(role, name, pair) for role, name in names.items()}
        for role, name in names.items():
            files[f"roles/{name}/tasks/main.yml"] = [
                {"name": f"{pair} {role}", "debug": {"msg": "{{ w | default('-') }}"}}
            ]
            for kind in ("vars", "defaults"):
                if f"{kind} {role}" in pair:
                    files[f"roles/{name}/{kind}/main.yml"] = {"w": f"{kind} {role}"}
        files[f"roles/{names['outer']}/meta/main.yml"] = {"dependencies": [entries["mid"]]}
        files[f"roles/{names['mid']}/meta/main.yml"] = {"dependencies": [entries["inner"]]}
        files["site.yml"].append({"hosts": "a", "gather_facts": False, "roles": [entries["outer"]]})
    assert not differences(*run_both(files, tmp_path))


def _entry(role: str, name: str, pair: tuple[str, str]) -> dict[str, Any]:
    entry: dict[str, Any] = {"role": name}
    if f"entry {role}" in pair:
        entry["vars"] = {"w": f"entry {role}"}
    if f"params {role}" in pair:
        entry["w"] = f"params {role}"
    return entry


def test_conditions_of_dependencies_come_before_those_around_the_import(tmp_path: Path) -> None:
    files = {
        "roles/deepest/tasks/main.yml": [{"block": [{"debug": None, "when": "9 == 1"}], "when": "9 == 2"}],
        "roles/deep/meta/main.yml": {"dependencies": [{"role": "deepest", "when": "8 == 1"}]},
        "roles/deep/tasks/main.yml": [{"debug": None}],
        "roles/top/meta/main.yml": {"dependencies": [{"role": "deep", "when": "7 == 1"}]},
        "roles/top/tasks/main.yml": [{"debug": None}],
        "site.yml": [
            {"hosts": "a", "gather_facts": False, "roles": [{"role": "top", "when": "6 == 1"}]},
            play({"import_role": {"name": "top"}, "when": "5 == 1"}),
            play({"include_role": {"name": "top", "apply": {"when": "4 == 1"}}}),
            play({"block": [{"import_role": {"name": "top"}, "when": "3 == 1"}], "when": "2 == 1"}),
        ],
    }
    assert not differences(*run_both(files, tmp_path, "-v"))


@pytest.mark.gate_cases("a,b-keywords0-b", "a,b-keywords4-b", "a,b-keywords9-b")
@pytest.mark.parametrize(
    ("hosts", "keywords", "failing"),
    [
        ("a,b", {}, "b"), ("a", {}, ""), ("all", {}, "bc"), ("all", {"serial": 1}, ""), ("a,b", {"serial": 1}, "b"), ("all", {"serial": 2}, "b"),
        ("all", {"serial": [2, 1]}, "c"), ("a,b", {"max_fail_percentage": 40}, "b"), ("all", {"max_fail_percentage": 40}, "b"),
        ("a,b", {"any_errors_fatal": True}, "b"),
    ],
)  # fmt: skip
def test_a_host_that_failed_in_an_earlier_play_still_counts_in_a_batch(
    tmp_path: Path, hosts: str, keywords: dict[str, Any], failing: str
) -> None:
    fails = {"fail": {"msg": "x"}, "when": f"inventory_hostname in '{failing}'" if failing else False}
    shows = {"debug": {"msg": "{{ ansible_play_batch }} {{ ansible_play_hosts }} {{ ansible_play_hosts_all }}"}}
    plays = [
        {"hosts": "all", "gather_facts": False, "tasks": [{"fail": {"msg": "x"}, "when": "inventory_hostname == 'a'"}]},
        {"hosts": hosts, "gather_facts": False, **keywords, "tasks": [fails, shows]},
        {"hosts": "all", "gather_facts": False, "tasks": [{"debug": None}]},
    ]
    assert not differences(*run_both({"inventory.ini": THREE, "site.yml": plays}, tmp_path))


def test_when_keywords_and_arguments_are_read(tmp_path: Path) -> None:
    says = {"debug": {"msg": "hi"}}
    retried = {"retries": 2, "delay": 0}
    tasks: list[Any] = [
        {**says, "delegate_to": "localhost", "when": "ansible_delegated_vars is defined"},
        {**says, "delegate_to": "localhost", "when": "ansible_delegated_vars is undefined"},
        {**says, "delegate_to": "localhost", "when": "nope.x"},
        {**says, "delegate_to": "localhost", "when": "nope.x", "loop": [1, 2]},
        {**says, "delegate_to": "{{ omit }}"},
        {**says, "notify": "{{ nope }}"},
        {**says, "notify": "{{ nope }}", "when": False},
        {**says, "notify": "{{ nope }}", "loop": [1, 2]},
        {**says, "notify": "{{ 'h' if r is defined else 'g' }}", "changed_when": True, "register": "r"},
        {**says, "environment": {"X": "{{ nope }}"}},
        {**says, "environment": "{{ nope }}", "when": False},
        {"set_fact": {"x": 1}, "environment": [{"X": "{{ nope }}"}]},
        {**says, "changed_when": "nope.x", "register": "r"},
        {**says, "failed_when": "nope.x"},
        {"debug": {"var": "r.msg"}},
        {"set_fact": {"x": 2}},
        {"set_fact": {"x": "{{ x + x }}"}, "until": "x > 6", **retried},
        {"set_fact": {"x": "{{ x + x }}"}, "until": "x > 6", **retried, "loop": [1, 2]},
        {"command": "echo {{ seen is defined }}", "until": "false", "register": "seen", **retried},
        {"debug": {"var": "x"}, "until": "false", **retried},
        {"debug": {"var": "x"}, "until": "true", "loop": [1]},
        {
            "debug": {"var": "x"},
            "changed_when": False,
            "failed_when": False,
            "loop": [1],
            "loop_control": {"extended": True, "index_var": "i"},
        },
        {"set_fact": {"y": 1}, "loop": [1], "loop_control": {"extended": True}},
        {"debug": {"msg": "{{ query('subelements', [{'n': 1, 'l': [1, 2]}], 'l') | map('string') | list }}"}},
    ]
    handlers = [{"name": name, "debug": {"msg": name}} for name in ("g", "h")]
    files = {"site.yml": [play(*({**task, "ignore_errors": True} for task in tasks), handlers=handlers)]}
    core, ours = run_both(files, tmp_path, "-v")
    for outcome in (core, ours):
        for _, entries in outcome.tasks:
            entries[:] = [_without_faults(entry) for entry in entries]
    assert not differences(core, ours)


def _without_faults(entry: Any) -> Any:
    """Return a result without the messages about its conditions, which differ between the implementations."""
    return tuple(
        {k: v for k, v in part.items() if not (k.endswith("when_result") and isinstance(v, str))}
        if isinstance(part, dict)
        else part
        for part in entry
    )


@pytest.mark.gate_cases("inventory-keywords0", "reverse_sorted-keywords0", "reverse_inventory-keywords2")
@pytest.mark.parametrize("keywords", [{}, {"serial": 1}, {"serial": [2, 1], "hosts": "c:a:b"}])
@pytest.mark.parametrize("order", ["inventory", "sorted", "reverse_sorted", "reverse_inventory"])
def test_order_applies_to_batches_and_not_to_the_hosts_of_a_play(
    tmp_path: Path, order: str, keywords: dict[str, Any]
) -> None:
    names = ("ansible_play_hosts", "ansible_play_batch", "ansible_play_hosts_all", "play_hosts")
    tasks: list[Any] = [
        {"debug": {"msg": [f"{{{{ {name} }}}}" for name in names]}},
        {"fail": {"msg": "x"}, "when": "inventory_hostname == 'b'"},
    ]
    plays = [{"hosts": "all", "gather_facts": False, "order": order, **keywords, "tasks": [*tasks, tasks[0]]}]
    assert not differences(*run_both({"inventory.ini": THREE, "site.yml": plays}, tmp_path))


def test_a_delegate_outside_the_inventory_sees_the_variables_of_all(tmp_path: Path) -> None:
    inventory = "[all]\na\n[all:vars]\nansible_connection=local\nx=1\n"
    tasks: list[Any] = [
        {"command": "echo {{ x }}", "delegate_to": name, "register": "r", "vars": {"x": 2}}
        for name in ("elsewhere", "10.1.1.1")
    ] + [{"debug": {"msg": "{{ r.stdout }} {{ hostvars.elsewhere is defined }} {{ groups.all }}"}}]
    files = {
        "inventory.ini": inventory,
        "group_vars/all.yml": {"ansible_python_interpreter": "/usr/bin/python3"},
        "site.yml": [play(*tasks)],
    }
    assert not differences(*run_both(files, tmp_path, "-v"))
