"""`hash_behaviour = merge`: which variables are merged, and which replace each other, as in ansible-core."""

from __future__ import annotations

import json
import os
import subprocess
import sys
from typing import TYPE_CHECKING, Any

import pytest
from projects import ORACLE, differences, needs_oracle, play, run_both, write

if TYPE_CHECKING:
    from pathlib import Path

pytestmark = [pytest.mark.parity, needs_oracle]

MERGE = "[defaults]\nhash_behaviour = merge\n"
SHOW = {"debug": {"var": "m"}}
HOST_LINES = "a ansible_connection=local m=\"{'line1': 1}\"\na m=\"{'line2': 1}\"\n"
GROUPS = "[child]\na\n[par:children]\nchild\n[all:vars]\nm={'all': 1, 'n': {'all': 1}, 'l': [1]}\n"
INI = f"{HOST_LINES}{GROUPS}[child:vars]\nm={{'child': 1, 'l': [2]}}\nm={{'twice': 1}}\n[par:vars]\nm={{'par': 1, 'n': {{'p': 1}}}}\n"


def values(where: str) -> dict[str, Any]:
    return {"m": {where: 1, "who": where, "n": {where: 1}}}


def with_vars(task: dict[str, Any], where: str) -> dict[str, Any]:
    return {**task, "vars": values(where)}


INVENTORY = {
    "ansible.cfg": MERGE,
    "i1/a.ini": INI,
    "i1/b.yml": {"all": {"hosts": {"a": values("second")}}, "child": {"vars": values("second_group")}},
    **{f"i1/group_vars/{group}/{part}.yml": values(group + part) for group in ("all", "par", "child") for part in "12"},
    "i1/host_vars/a.yml": values("hv"),
    "i2/c.yml": {"all": {"hosts": {"a": values("third")}, "vars": values("third_all")}},
    **{f"group_vars/{group}.yml": values(f"pb_{group}") for group in ("all", "child")},
    "host_vars/a.yml": values("pb_hv"),
}
FILES = {
    "ansible.cfg": MERGE,
    "inventory.ini": INI,
    "group_vars/child.yml": values("gv"),
    "vf1.yml": values("vf1"),
    "vf2.yml": [values("vf2"), values("vf3")],
    "iv1.yml": values("iv1"),
    "iv2.yml": values("iv2"),
    "text.yml": {"m": {"n": "text"}},
    "outer.yml": [SHOW, with_vars(SHOW, "inner_task"), with_vars({"include_tasks": "inner.yml"}, "include2")],
    "inner.yml": [SHOW, with_vars({"block": [SHOW]}, "inner_block")],
    **{f"roles/{role}/{kind}/main.yml": values(f"{role}_{kind}") for role in "rd" for kind in ("defaults", "vars")},
    "roles/r/meta/main.yml": {"dependencies": [with_vars({"role": "d"}, "dependency")]},
    **{f"roles/{role}/tasks/main.yml": [SHOW] for role in "rd"},
}
TASKS: dict[str, list[Any]] = {
    "layers": [SHOW],
    "task": [with_vars(SHOW, "task"), {**SHOW, "vars": {"m": "text"}}, {**SHOW, "vars": {"m": {"n": []}}}],
    "blocks": [with_vars({"block": [with_vars({"block": [SHOW, with_vars(SHOW, "task")]}, "in")]}, "out")],
    "includes": [with_vars({"block": [with_vars({"include_tasks": "outer.yml"}, "include")]}, "block")],
    "imports": [with_vars({"block": [with_vars({"import_tasks": "outer.yml"}, "import")]}, "block")],
    "include_role": [with_vars({"include_role": {"name": "r"}}, "include"), SHOW],
    "set_fact": [{"set_fact": values("one")}, {"set_fact": values("two")}, SHOW],
    "register": [  # `ansible_parsed` is a listed difference
        {"command": "true", "register": "m"}, {"debug": {"msg": "{{ m.keys() | reject('eq', 'ansible_parsed') | sort }}"}},
    ],
    "include_vars": [
        {"include_vars": "iv1.yml"}, SHOW, {"include_vars": "iv2.yml"}, SHOW, {"set_fact": values("fact")},
        {"include_vars": {"file": "iv1.yml", "name": "m"}}, SHOW, {"include_vars": "text.yml"}, SHOW,
    ],
    "add_host": [{"add_host": {"name": "a", **values("x")}}, SHOW, {"add_host": {"name": "a", **values("y")}}, SHOW],
    "hostvars": [{"set_fact": values("fact")}, {"debug": {"msg": "{{ hostvars.a.m }}"}}],
    "templates": [{**SHOW, "vars": {"m": "{{ {'lazy': 1} }}"}}, {"set_fact": {"m": "{{ {'a': 1} }}"}}, SHOW],
}  # fmt: skip


@pytest.mark.gate_cases("layers", "set_fact", "templates")
@pytest.mark.parametrize("tasks", TASKS.values(), ids=TASKS.keys())
def test_variables_of_a_play_merge_as_in_core(tasks: list[Any], tmp_path: Path) -> None:
    site = [
        play(*tasks, vars=values("play"), vars_files=["vf1.yml", "vf2.yml"], roles=[with_vars({"role": "r"}, "entry")])
    ]
    extra = [word for name in ("e1", "e2") for word in ("-e", json.dumps({"m": {name: 1, "n": {name: 1}}}))]
    assert not differences(*run_both({**FILES, "site.yml": site}, tmp_path, *extra))


@pytest.mark.full
@pytest.mark.parametrize("form", [("--host", "a"), ("--list",), ("--list", "--export")], ids=" ".join)
def test_variables_of_an_inventory_merge_as_in_core(form: tuple[str, ...], tmp_path: Path) -> None:
    write(tmp_path, INVENTORY)
    environment = {k: v for k, v in os.environ.items() if not k.startswith(("ANSIBLE_", "PYPLAY_"))}
    arguments = ["-i", "i1", "-i", "i2", "--playbook-dir", ".", *form, "-e", json.dumps(values("extra"))]
    shown = [
        json.loads(subprocess.run([*command, *arguments], cwd=tmp_path, env=environment, capture_output=True, check=True).stdout)
        for command in ([f"{ORACLE}/ansible-inventory"], [sys.executable, "-m", "pyplay", "inventory"])
    ]  # fmt: skip
    assert shown[0] == shown[1]
    assert "line1" in str(shown[0])
