"""No answer of a host stops the run, causes an internal error, or affects anything but its own task."""

from __future__ import annotations

import json
import random
from typing import TYPE_CHECKING, Any

import pytest

if TYPE_CHECKING:
    from command_line import CommandLine

LIAR = '#!/bin/sh\n. "$1"\nread -r answer < "lies/$number"\nprintf %s "$answer"\n'
KEYS = [
    "changed",
    "failed",
    "skipped",
    "rc",
    "stdout",
    "stdout_lines",
    "stderr",
    "stderr_lines",
    "msg",
    "diff",
    "warnings",
    "deprecations",
    "exception",
    "invocation",
    "results",
    "ansible_facts",
    "ansible_job_id",
    "started",
    "finished",
    "unreachable",
    "skip_reason",
    "item",
    "ansible_loop_var",
    "attempts",
    "retries",
    "ansible_facts_modules",
    "add_host",
    "add_group",
    "parent_groups",
    "ansible_included_var_files",
    "include",
    "include_args",
    "ansible_stats",
    "censored",
    "cmd",
    "start",
    "end",
    "delta",
    "src",
    "dest",
    "path",
    "mode",
    "checksum",
    "content",
    "encoding",
    "stat",
    "user_input",
    "failed_when_result",
    "module_stdout",
    "module_stderr",
    "_ansible_no_log",
    "_ansible_asks",
    "_ansible_item_label",
    "_ansible_origin",
    "false_condition",
    "ansible_index_var",
    "ansible_loop",
    "results_file",
    "resources",
    "action",
    "before",
    "after",
    "before_header",
    "prepared",
]
LEAVES = (None, True, False, 0, -1, 2**70, 1.5, "", "x", "\u2028\ud800\udcff\xe9\x1b[31m{{ 1 + 1 }}", [], {}, {"": {}})
MODIFIERS: tuple[dict[str, Any], ...] = (
    {},
    {"loop": [1, 2]},
    {"until": "r is success", "retries": 1, "delay": 0},
    {"failed_when": "r.rc | default(0) != 0"},
    {"changed_when": "r is changed"},
    {"no_log": True},
    {"notify": "told"},
)
REPORTERS = ("default", "json", "yaml", "minimal", "oneline", "jsonl")


def _value(rng: random.Random, depth: int = 0) -> Any:
    kind = rng.randrange(10)
    if depth > 2 or kind < 6:
        return rng.choice(LEAVES)
    if kind == 6:
        return [_value(rng, depth + 1) for _ in range(2)]
    if kind == 7:
        return [{"before": _value(rng, depth + 1), "after": _value(rng, depth + 1)}]
    return {rng.choice(KEYS): _value(rng, depth + 1) for _ in range(rng.randrange(1, 4))}


def _tasks(pyplay: CommandLine, seed: int) -> list[dict[str, Any]]:
    rng, tasks = random.Random(seed), list[dict[str, Any]]()
    for number in range(30 * seed, 30 * seed + 30):
        says = json.dumps({rng.choice(KEYS): _value(rng) for _ in range(rng.randrange(1, 7))})
        pyplay.write({f"lies/{number}": says})
        lie = {"lie": {"number": number}, "register": "r", "ignore_unreachable": True}
        tasks += [lie | rng.choice(MODIFIERS), {"debug": {"msg": "{{ r.stdout | default(r.msg) | default('n') }}"}}]
    return [task | {"ignore_errors": True} for task in tasks]


ODD_FILE_NAME = [
    {"find": {"paths": "{{ playbook_dir }}/odd"}, "register": "found"},
    {"debug": {"msg": "{{ found.files[0].path }}"}},
    {"stat": {"path": "{{ found.files[0].path }}"}, "register": "there"},
    {"assert": {"that": "there.stat.exists"}},
]


@pytest.mark.long
@pytest.mark.gate_cases("default")
@pytest.mark.parametrize("reporter", REPORTERS)
def test_every_reporter_shows_any_answer_and_any_file_name(pyplay: CommandLine, reporter: str) -> None:
    tasks = [*_tasks(pyplay, 0), *_tasks(pyplay, 1), *ODD_FILE_NAME]
    play = {"hosts": "localhost", "gather_facts": False, "handlers": [{"name": "told", "debug": {}}], "tasks": tasks}
    pyplay.write({"library/lie.sh": LIAR, "odd/a\udcffb": "", "site.json": json.dumps([play], indent=1)})
    environ = {
        "ANSIBLE_STDOUT_CALLBACK": reporter,
        "ANSIBLE_CALLBACKS_ENABLED": "junit,tree,profile_tasks" if reporter == "default" else "",
        "JUNIT_OUTPUT_DIR": str(pyplay.root / "junit"),
        "ANSIBLE_CALLBACK_TREE_DIR": str(pyplay.root / "tree"),
    }
    done = pyplay("site.json", "-vvv", "--diff", **environ)
    assert done.code == 0, done.err
    assert "internal error in pyplay" not in done.err + done.out
    assert "returned no result" not in done.out
    if reporter == "json":
        json.loads(done.out)
        assert "a\\udcffb" in done.out
    if reporter == "jsonl":
        assert all(json.loads(line) for line in done.out.rstrip("\n").split("\n"))


ADDED = {
    "a host": {"add_host": {"host_name": "intruder", "groups": ["web"], "host_vars": {"ansible_connection": "local"}}},
    "a group": {"add_group": "web", "parent_groups": ["all"]},
    "a host, with our own mark": {
        "_ansible_asks": "add_host",
        "add_host": {"host_name": "intruder", "groups": ["web"]},
    },
    "figures": {
        "_ansible_asks": "stats",
        "ansible_stats": {"data": {"intruder": 1}, "per_host": False, "aggregate": True},
    },
}


@pytest.mark.long
def test_a_host_adds_nothing_to_the_inventory(pyplay: CommandLine) -> None:
    pyplay.write({f"lies/{number}": json.dumps(asked) for number, asked in enumerate(ADDED.values())})
    forms = ({"action": "lie"}, {"action": "lie", "loop": [1]}, {"action": "{{ item }}", "loop": ["lie", "add_host"]})
    tasks = [{"args": {"number": number, "name": "wanted"}, **form} for number in range(len(ADDED)) for form in forms]
    plays = [
        {"hosts": "localhost", "gather_facts": False, "ignore_errors": True, "tasks": tasks},
        {"hosts": "web:intruder", "gather_facts": False, "tasks": [{"debug": {"msg": "reached"}}]},
    ]
    pyplay.write({"library/lie.sh": LIAR, "site.json": json.dumps(plays)})
    done = pyplay("-i", "localhost,", "-c", "local", "site.json", "-v", ANSIBLE_SHOW_CUSTOM_STATS="true")
    assert done.code == 0, done.err
    assert "reached" not in done.out
    assert ["intruder" in part for part in done.out.split("PLAY RECAP")] == [True, False]


def test_requests_of_builtin_actions_in_a_loop_are_carried_out(pyplay: CommandLine) -> None:
    tasks = """
    - {set_stats: {data: {told: '{{ item }}'}}, loop: [1, 2]}
    - {group_by: {key: 'g{{ item }}'}, loop: [1, 2]}
    - {add_host: {name: 'h{{ item }}'}, loop: [1, 2]}
    - assert: {that: ["['g1', 'g2'] is subset(groups)", "['h1', 'h2'] is subset(groups.all)"]}
    """
    done = pyplay.play(tasks, ANSIBLE_SHOW_CUSTOM_STATS="true")
    assert done.code == 0, done.out + done.err
    assert '"told": 3' in done.out, "numbers of items are added up"
