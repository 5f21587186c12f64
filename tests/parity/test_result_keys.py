"""Which keys results have: as registered, as shown by `-v`, and in the document of the callback `json`.

Each kind of task and outcome is compared with ansible-core by keys, types and flags, not by texts.
"""

from __future__ import annotations

import json
import sys
from typing import TYPE_CHECKING, Any

import projects
import pytest
from outcome import RESULT
from projects import LOCAL, needs_oracle, play, write
from starts import run_command

if TYPE_CHECKING:
    from pathlib import Path

pytestmark = [pytest.mark.parity, needs_oracle]

HERE = "{{ playbook_dir }}/w"
KINDS: dict[str, tuple[str, Any, Any]] = {
    "command": ("command", {"cmd": "echo hi"}, {"cmd": "false"}),
    "no such command": ("shell", {"cmd": "echo hi", "creates": "/etc"}, {"cmd": "echo hi", "chdir": "/nope"}),
    "template": ("template", {"src": "t.j2", "dest": f"{HERE}/t"}, {"src": "t.j2", "dest": "/nope/t"}),
    "directory": ("file", {"path": HERE, "state": "directory"}, {"path": f"{HERE}/nope", "state": "file"}),
    "link": ("file", {"path": f"{HERE}/l", "src": "t", "state": "link"}, {"path": HERE, "src": "t", "state": "link"}),
    "assemble": ("assemble", {"src": "{{ playbook_dir }}/parts", "dest": f"{HERE}/a"}, {"src": "/nope", "dest": "/x"}),
    "lineinfile": ("lineinfile", {"path": f"{HERE}/t", "line": "1"}, {"path": f"{HERE}/nope", "line": "x"}),
    "stat": ("stat", {"path": "/etc/hostname"}, {"no": 1}),
    "debug": ("debug", {"msg": "hi"}, None),
    "job": ("async_status", {"jid": "1.1", "mode": "cleanup"}, {"jid": "1.1"}),
    "known_hosts": ("known_hosts", {"path": f"{HERE}/k", "name": "h", "state": "absent"}, {"name": "h"}),
    "fetch": ("fetch", {"src": "/etc/hostname", "dest": f"{HERE}/f/"}, {"src": "/nope", "dest": f"{HERE}/f/"}),
    "assert": ("assert", {"that": "true", "quiet": True}, {"that": ["1 == 2"]}),
    "gathering": ("setup", {"gather_subset": ["!all", "!min"], "filter": "none"}, {"no": 1}),
}
NEEDS = {"link": ["template"], "lineinfile": ["template"]}
"""The kinds that must run first, since they make the file."""
LOST = {
    "vars": {"ansible_connection": "ssh", "ansible_host": "127.0.0.1", "ansible_port": 1, "ansible_ssh_timeout": 3},
    "ignore_unreachable": True,
}
WAYS: dict[str, tuple[bool, dict[str, Any]]] = {
    "first": (True, {}),
    "again": (True, {}),
    "failed": (False, {}),
    "skipped": (True, {"when": False}),
    "check": (True, {"check_mode": True}),
    "diff": (True, {"diff": True}),
    "lost": (True, LOST),
    "loop": (True, {"loop": [1, 2]}),
    "loop failed": (False, {"loop": [1, 2]}),
    "loop skipped": (True, {"loop": [1, 2], "when": False}),
    "loop mixed": (True, {"loop": [1, 2], "when": "item == 1"}),
    "loop lost": (True, {"loop": [1, 2], **LOST}),
    "loop told": (True, {"loop": [1], "loop_control": {"extended": True, "index_var": "i", "label": "L"}}),
    "until": (True, {"until": "true", "retries": 1, "delay": 0}),
    "failed_when": (True, {"failed_when": True}),
    "failed_when twice": (False, {"failed_when": True}),
    "changed_when": (True, {"changed_when": "nope"}),
}
FILES = {"templates/t.j2": "1\n", "parts/1": "1\n", "parts/2": "2\n", "w/.keep": "", "inventory.ini": LOCAL}
KINDER = {"of assemble diff", "known_hosts check", "of known_hosts check"}
"""Results with keys that ansible-core's do not have, on purpose: see the documentation."""
OWN = {"invocation", "ansible_facts", "warnings", "ansible_parsed"}
"""Keys that are not compared: facts, a marker that ansible-core leaks, and keys that other tests cover."""


def shape(value: Any) -> Any:
    """Return `value` with the names of types in place of values."""
    if isinstance(value, dict):
        return {key: shape(item) for key, item in value.items() if key not in OWN}
    if isinstance(value, list):
        return [shape(item) for item in value if isinstance(item, dict)]
    return value if isinstance(value, bool) or value is None else type(value).__name__


def tasks_of(kinds: dict[str, tuple[str, Any, Any]], *, private: bool) -> list[dict[str, Any]]:
    """Return a task for each kind and way, then tasks that show what they registered."""
    tasks: list[dict[str, Any]] = []
    for kind, (module, good, bad) in kinds.items():
        for way, (well, keywords) in WAYS.items():
            if bad is None and not well:
                continue
            name = f"{kind} {way}"
            register = projects.slug(name)
            common = {"name": name, "register": register, "ignore_errors": True, "no_log": private}
            tasks.append({module: good if well else bad, **common, **keywords})
    return tasks + [{"name": f"of {task['name']}", "debug": {"msg": f"{{{{ {task['register']} }}}}"}} for task in tasks]


def run(command: str, directory: Path, tasks: list[dict[str, Any]], callback: str) -> str:
    write(directory, {**FILES, "home/.keep": "", "site.yml": [play(*tasks)]})
    environment = {"PATH": "/usr/local/bin:/usr/bin:/bin:/usr/sbin:/sbin", "HOME": str(directory / "home")}
    environment |= {"ANSIBLE_NOCOLOR": "1", "ANSIBLE_STDOUT_CALLBACK": callback, "LC_ALL": "C.UTF-8"}
    environment |= {"ANSIBLE_PYTHON_INTERPRETER": "/usr/bin/python3", "ANSIBLE_HOST_KEY_CHECKING": "0"}
    arguments = ["-v"] if callback == "default" else []
    argv = [*command.split(), "-i", "inventory.ini", *arguments, "site.yml"]
    done = run_command(argv, cwd=directory, env=environment, timeout=500)
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout


def shown(text: str) -> dict[str, list[Any]]:
    """Return by task the state, the item and the shape of what each line shows."""
    told: dict[str, list[Any]] = {}
    name, lines = "", iter(text.splitlines())
    for line in lines:
        if line.startswith("TASK ["):
            name = line[6 : line.rindex("]")]
        elif match := RESULT.match(line.replace("a -> localhost", "a")):
            value = match["json"]
            while value and not _whole(value):
                value += "\n" + next(lines)
            told.setdefault(name, []).append(
                (match["state"], match["bad"], match["item"], shape(json.loads(value or "null")))
            )
    return told


def _whole(text: str) -> bool:
    try:
        json.loads(text)
    except ValueError:
        return False
    return True


def documented(text: str) -> dict[str, Any]:
    """Return by task the shape of the record in the document."""
    tasks = json.loads(text)["plays"][0]["tasks"]
    records = {task["task"]["name"]: dict(task["hosts"]["a"]) for task in tasks}
    for record in records.values():
        for item in record.get("results") or ():
            item.pop("_ansible_verbose_always", None)  # of items, ours is not kept
    return {name: shape(record) for name, record in records.items()}


@pytest.mark.full
@pytest.mark.parametrize(
    ("kind", "output"),
    [*((kind, "open") for kind in KINDS), *((kind, "no_log") for kind in ("command", "directory", "debug"))],
)
def test_results_have_the_keys_of_core(kind: str, output: str, tmp_path: Path) -> None:
    kinds = {name: KINDS[name] for name in (*NEEDS.get(kind, ()), kind)}
    tasks = tasks_of(kinds, private=output == "no_log")
    core, ours = (
        shown(run(command, tmp_path / name, tasks, "default"))
        for name, command in (("core", f"{projects.ORACLE}/ansible-playbook"), ("ours", f"{sys.executable} -m pyplay"))
    )
    assert set(core) == {task["name"] for task in tasks}
    differing = [name for name, lines in core.items() if ours.get(name) != lines and name not in KINDER]
    assert {name: ours.get(name) for name in differing} == {name: core[name] for name in differing}


def test_the_json_document_has_the_keys_of_core(tmp_path: Path) -> None:
    """The callback of `ansible.posix` is ours where the collection is not installed: it is compared with what it writes."""
    expected = {
        "command failed": {"action", "changed", "exception", "failed", "msg", "rc", "cmd", "stdout"},
        "command skipped": {"action", "changed", "false_condition", "skip_reason", "skipped"},
        "command lost": {"action", "changed", "exception", "msg", "unreachable"},
        "command loop": {"action", "changed", "msg", "results"},
        "command loop lost": {"action", "changed", "msg", "results", "unreachable"},
    }
    hidden = {"_ansible_no_log", "action", "censored", "changed"}
    private = {
        "command failed": hidden | {"exception", "failed"},
        "command skipped": hidden | {"skipped"},
        "command lost": hidden | {"exception"},
        "command until": hidden | {"attempts"},
        "command loop": hidden | {"results"},
        "command loop failed": hidden | {"results", "failed"},
        "command loop skipped": hidden | {"results", "skipped"},
    }
    kinds = {"command": KINDS["command"]}
    for name, keys, tasks in (
        ("open", expected, tasks_of(kinds, private=False)),
        ("private", private, tasks_of(kinds, private=True)),
    ):
        records = documented(run(f"{sys.executable} -m pyplay", tmp_path / name, tasks, "json"))
        for task, wanted in keys.items():
            found = set(records[task])
            assert found == wanted if name == "private" else found >= wanted, (task, found)
        assert [set(item) for item in records["command loop failed"]["results"]] == [
            (hidden - {"action"}) | {"exception"}
            if name == "private"
            else set(records["command loop failed"]["results"][0])
        ] * 2
        assert not {"failed", "skipped"} & set(records["command loop mixed"]["results"][1])
    assert "_ansible_item_label" in records["command loop"]["results"][0] or name == "private"
