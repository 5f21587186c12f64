"""A host names a pipe on the controller, or asks for includes without end. Only that host's task fails."""

from __future__ import annotations

import json
import os
import threading
from typing import TYPE_CHECKING, Any

import pytest

if TYPE_CHECKING:
    from command_line import CommandLine

NAME = "{{ said.stdout }}"
LOOKUPS = ["file", "unvault", "template", "password", "csvfile", "ini"]
TERMS = {"csvfile": "'key', file=said.stdout", "ini": "'key', file=said.stdout"}
READERS: list[dict[str, Any]] = [
    {"include_vars": NAME},
    {"include_vars": {"dir": "{{ said.stdout | dirname }}"}},
    {"include_tasks": NAME},
    {"script": NAME},
    *({module: {"src": NAME, "dest": "."}} for module in ("copy", "template", "unarchive", "patch")),
    {"copy": {"src": "{{ said.stdout | dirname }}", "dest": "out"}},
    {"template": {"src": "includes.j2", "dest": "out"}},
    {"uri": {"src": NAME, "url": "http://127.0.0.1:1", "method": "POST"}},
    *({"debug": {"msg": f"{{{{ lookup('{name}', {TERMS.get(name, 'said.stdout')}) }}}}"}} for name in LOOKUPS),
]


@pytest.mark.long
@pytest.mark.parametrize("command", ["playbook", pytest.param("plan", marks=pytest.mark.long)])
def test_no_task_waits_for_a_pipe_that_a_host_named(pyplay: CommandLine, command: str) -> None:
    pyplay.write({"pipes/.keep.yml": "", "includes.j2": "{% include 'pipes/pipe.yml' %}"})
    os.mkfifo(pipe := pyplay.root / "pipes/pipe.yml")
    say = {"set_fact": {"said": {"stdout": f"{{{{ '{pipe}' | trim }}}}"}}}
    tries = [{"block": [task], "rescue": [{"debug": {"msg": "REFUSED"}}]} for task in READERS]
    pyplay.write({"site.json": json.dumps([{"hosts": "localhost", "gather_facts": False, "tasks": [say, *tries]}])})
    done = pyplay(command, "site.json")
    assert "Traceback" not in done.err
    assert command == "plan" or done.out.count('"msg": "REFUSED"\n') == len(READERS)


@pytest.mark.long
def test_pipes_that_a_user_named_are_read(pyplay: CommandLine) -> None:
    texts = {"extra": "a: A\nnamed: by_variable", "vars": "b: B", "literal": "C", "by_variable": "D"}
    for name, text in texts.items():
        os.mkfifo(pyplay.root / name)
        threading.Thread(target=(pyplay.root / name).write_text, args=(text,), daemon=True).start()
    message = "{{ a }}{{ b }}{{ lookup('file', 'literal') }}{{ lookup('file', named) }}"
    tasks = [{"include_vars": "vars"}, {"debug": {"msg": message}}]
    pyplay.write({"site.json": json.dumps([{"hosts": "localhost", "gather_facts": False, "tasks": tasks}])})
    done = pyplay("site.json", "-i", "localhost,", "-e", "@extra")
    assert "ABCD" in done.out, done.out + done.err


@pytest.mark.long
def test_a_host_that_lists_too_many_includes_fails_alone(pyplay: CommandLine) -> None:
    tasks = [
        {"command": "seq {{ 5001 if inventory_hostname == 'evil' else 2 }}", "register": "said"},
        {"include_tasks": "empty.yml", "loop": "{{ said.stdout_lines }}"},
        {"debug": {"msg": "END {{ inventory_hostname }}"}},
    ]
    pyplay.write(
        {"site.json": json.dumps([{"hosts": "all", "gather_facts": False, "tasks": tasks}]), "empty.yml": "[]"}
    )
    done = pyplay("site.json", "-i", "evil,good", "-c", "local")
    assert "the limit is 5000" in done.out + done.err
    assert ("END good" in done.out, "END evil" in done.out) == (True, False)


def test_a_limit_from_a_pipe_is_refused_rather_than_lost(pyplay: CommandLine) -> None:
    done = pyplay.play("- debug:", "-i", "localhost,", "--limit", "@/dev/stdin", stdin="localhost")
    assert "it is a pipe" in done.err


@pytest.mark.long
@pytest.mark.gate_cases("include_vars: {dir: tree/0}")
@pytest.mark.parametrize("task", ["include_vars: {dir: tree/0}", "copy: {src: tree/0, dest: out}"])
def test_a_tree_that_links_make_almost_endless_is_not_walked_to_its_end(pyplay: CommandLine, task: str) -> None:
    for level in range(3):
        (pyplay.root / f"tree/{level}").mkdir(parents=True)
        for name in range(230 if level < 2 else 0):
            (pyplay.root / f"tree/{level}/{name}").symlink_to(f"../{level + 1}")
    assert "more than 50000 directories" in pyplay.play(f"- {task}").out
