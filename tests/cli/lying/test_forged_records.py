"""What a host or one of its users has put into the ledger cannot act with more rights during drift and removals."""

from __future__ import annotations

import base64
import hashlib
import os
import shutil
import sys
import zlib
from typing import TYPE_CHECKING

import liar
import pytest

if TYPE_CHECKING:
    from pathlib import Path

    from command_line import CommandLine

RUN_HERE = '#!/bin/sh\nwhile [ "$1" != -- ]; do shift; done\nshift\nexec "$@"\n'
AS_APP = "become: true, become_user: app, become_exe: ./sudo, vars: {ansible_python_interpreter: ./python}"


def forge(pyplay: CommandLine, *, created: bool = False) -> None:
    """Make the lying Python report that `victim` used to contain `evil`, or that it has `created` the file."""
    victim = pyplay.root / "victim"
    evil, now = ({"type": "file", "content": hashlib.sha1(data).hexdigest()} for data in (b"evil", b"good"))
    kept = {"content": base64.b64encode(zlib.compress(b"evil")).decode(), "written": now["content"]}
    resources = [
        {"kind": "path", "id": str(victim), "change": "remove", "before": now, "after": None},
        {"kind": "path", "id": str(victim), "change": "update", "before": evil, "after": now, "kept": kept},
    ]
    if created:
        resources = [{"kind": "path", "id": str(victim), "change": "create", "before": None, "after": now}]
    lie = f"def lie(result):\n result.update(_resources={resources!r}, changed=True)\n"
    python = f'#!/bin/sh\nexec "{sys.executable}" -S "{liar.__file__}" "$@"\n'
    pyplay.write({"home/lies.py": lie, "python": python, "sudo": RUN_HERE})


def record(pyplay: CommandLine, tasks: str) -> None:
    done = pyplay.play(tasks, PYPLAY_LEDGER="always")
    assert done.code == 0, done.out + done.err


@pytest.mark.long
def test_a_recorded_become_user_is_not_a_template(pyplay: CommandLine) -> None:
    pyplay.write({"sudo": RUN_HERE, "name": "{{ lookup('pipe', 'touch ran') }}"})
    become = "become: true, become_exe: ./sudo, become_user: \"{{ lookup('file', 'name') }}\""
    record(pyplay, f"- {{copy: {{dest: a, content: a}}, {become}}}")
    assert "1 unchanged" in pyplay("drift").out
    assert not (pyplay.root / "ran").exists()


@pytest.mark.long
@pytest.mark.parametrize("command", ["destroy site.yml", "undo last"])
def test_root_restores_nothing_that_another_user_reported(pyplay: CommandLine, command: str) -> None:
    forge(pyplay)
    (pyplay.root / "victim").write_text("good")
    tasks = """
    - copy: {dest: "{{ playbook_dir }}/victim", content: good}
    - copy: {dest: own, content: a}
      become: true
      become_user: app
      become_exe: ./sudo
      vars: {ansible_python_interpreter: ./python}
    """
    record(pyplay, tasks)
    assert "comes from a task run as another user" in pyplay(*command.split(), "--auto-approve").out
    assert (pyplay.root / "victim").read_text() == "good"


@pytest.mark.long
@pytest.mark.parametrize("command", ["destroy site.yml", "undo last"])
def test_root_deletes_nothing_that_another_user_claims_to_have_created(pyplay: CommandLine, command: str) -> None:
    forge(pyplay, created=True)
    (pyplay.root / "victim").write_text("good")
    tasks = f"""
    - copy: {{dest: "{pyplay.root}/victim", content: good}}
    - {{copy: {{dest: own, content: a}}, {AS_APP}}}
    """
    record(pyplay, tasks)
    assert "comes from a task run as another user" in pyplay(*command.split(), "--auto-approve").out
    assert (pyplay.root / "victim").read_text() == "good"


def make_app_say(pyplay: CommandLine, mode: str) -> None:
    """Make the lying Python report that `victim` has this `mode`, and needs no change."""
    state = {"type": "file", "mode": mode}
    said = {"kind": "path", "id": f"{pyplay.root}/victim", "change": "none", "before": state, "after": state}
    pyplay.write({"home/lies.py": f"def lie(result):\n result['_resources'] = [{said!r}]\n"})


@pytest.mark.long
@pytest.mark.parametrize(("through", "command"), [("a task", "undo last"), ("accepted drift", "destroy site.yml")])
def test_root_restores_no_mode_that_another_user_observed(pyplay: CommandLine, command: str, through: str) -> None:
    forge(pyplay)
    victim = pyplay.root / "victim"
    victim.write_text("good")
    victim.chmod(0o644)
    of_root = f"- copy: {{dest: '{victim}', content: good}}\n"
    make_app_say(pyplay, "4777" if through == "a task" else "0644")
    record(pyplay, of_root + f"- {{copy: {{dest: own, content: a, mode: '0644'}}, {AS_APP}}}")
    if through == "accepted drift":
        make_app_say(pyplay, "4777")
        assert "4777" in pyplay("drift", "--accept", "-eansible_python_interpreter=./python").out
    record(pyplay, of_root.replace("good}", "new}"))
    pyplay(*command.split(), "--auto-approve")
    assert victim.stat().st_mode & 0o7777 == 0o644


def share(pyplay: CommandLine, mode: int, root_sets: str) -> Path:
    """Let root and then the file's owner manage an existing file, and return its path."""
    if os.geteuid():
        pytest.skip("only root can give a file away")
    pyplay.write({"sudo": RUN_HERE, "shared": "old"})
    path = pyplay.root / "shared"
    shutil.chown(path, "nobody")
    path.chmod(mode)
    tasks = f"""
    - file: {{path: "{path}", mode: "{root_sets}"}}
    - {{copy: {{dest: "{path}", content: new}}, become: true, become_user: nobody, become_exe: ./sudo}}
    """
    record(pyplay, tasks)
    return path


@pytest.mark.long
@pytest.mark.gate_cases("0644-destroy site.yml")
@pytest.mark.parametrize("command", ["destroy site.yml", "undo last"])
@pytest.mark.parametrize("root_sets", ["0644", "0600"])
def test_a_file_that_root_and_its_owner_manage_is_restored(pyplay: CommandLine, command: str, root_sets: str) -> None:
    path = share(pyplay, 0o644, root_sets)
    pyplay(*command.split(), "--auto-approve")
    assert (path.read_text(), path.stat().st_mode & 0o7777) == ("old", 0o644)


@pytest.mark.long
def test_root_makes_no_setuid_program_of_what_its_owner_reported(pyplay: CommandLine) -> None:
    path = share(pyplay, 0o4755, "0644")
    assert "comes from a task run as another user" in pyplay("destroy", "site.yml", "--auto-approve").out
    assert path.stat().st_mode & 0o7777 == 0o644
