"""What a host or one of its users has put into the ledger cannot act with more rights during drift and removals."""

from __future__ import annotations

import base64
import hashlib
import sys
import zlib
from typing import TYPE_CHECKING

import liar
import pytest

if TYPE_CHECKING:
    from conftest import CommandLine

RUN_HERE = '#!/bin/sh\nwhile [ "$1" != -- ]; do shift; done\nshift\nexec "$@"\n'


def forge(pyplay: CommandLine) -> None:
    """Make the lying Python report that `victim` used to contain `evil`."""
    victim = pyplay.root / "victim"
    evil, now = ({"type": "file", "content": hashlib.sha1(data).hexdigest()} for data in (b"evil", b"good"))
    kept = {"content": base64.b64encode(zlib.compress(b"evil")).decode(), "written": now["content"]}
    resources = [
        {"kind": "path", "id": str(victim), "change": "remove", "before": now, "after": None},
        {"kind": "path", "id": str(victim), "change": "update", "before": evil, "after": now, "kept": kept},
    ]
    lie = f"def lie(result):\n result.update(_resources={resources!r}, changed=True)\n"
    python = f'#!/bin/sh\nexec {sys.executable} -S {liar.__file__} "$@"\n'
    pyplay.write({"home/lies.py": lie, "python": python, "sudo": RUN_HERE})


def record(pyplay: CommandLine, tasks: str) -> None:
    done = pyplay.play(tasks, PYPLAY_LEDGER="always")
    assert done.code == 0, done.out + done.err


def test_a_recorded_become_user_is_not_a_template(pyplay: CommandLine) -> None:
    pyplay.write({"sudo": RUN_HERE, "name": "{{ lookup('pipe', 'touch ran') }}"})
    become = "become: true, become_exe: ./sudo, become_user: \"{{ lookup('file', 'name') }}\""
    record(pyplay, f"- {{copy: {{dest: a, content: a}}, {become}}}")
    assert "1 unchanged" in pyplay("drift").out
    assert not (pyplay.root / "ran").exists()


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
    assert "comes from another user's task" in pyplay(*command.split(), "--auto-approve").out
    assert (pyplay.root / "victim").read_text() == "good"
