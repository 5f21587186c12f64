"""What one host has reported, or left open, costs the others little."""

from __future__ import annotations

import asyncio
from contextlib import closing
from typing import TYPE_CHECKING, Any, cast

import pytest
from ledger_rows import KEY, ledger_at, report

from pyplay.base.diagnostics.errors import HostUnreachable
from pyplay.ledger import intents
from pyplay.ledger.model import Key
from pyplay.state.recording.controller import recovery

if TYPE_CHECKING:
    from command_line import CommandLine

LEDGER = {"PYPLAY_LEDGER": "always", "PYPLAY_KEY": KEY}
REPORTER = """#!/bin/sh
# WANT_JSON, check_mode
echo '{"changed": true, "resources": [%s]}'
"""


@pytest.mark.long
def test_resources_count_towards_the_limit_even_if_the_task_is_repeated(pyplay: CommandLine) -> None:
    entries = (f'{{"kind": "path", "id": "/{n}", "change": "create", "after": {{}}}}' for n in range(100))
    pyplay.write({"library/reporter": REPORTER % ",".join(entries)})
    task = "- {reporter: {}, register: r, until: r.attempts == 9 or r is failed, retries: 20, delay: 0}"
    assert "max_host_data" in pyplay.play(task, PYPLAY_MAX_HOST_DATA="1", **LEDGER).out


@pytest.mark.long
def test_a_long_original_survives_many_changes(pyplay: CommandLine) -> None:
    original = "".join(f"{n}\n" for n in range(2000))
    pyplay.write({"whole": original, "edited": original})
    pyplay.environ |= LEDGER
    tasks = """
- {copy: {dest: whole, content: "{{ item }}"}, loop: [a, b]}
- {replace: {path: edited, regexp: "^{{ item }}", replace: x}, loop: [1, 2]}
"""
    assert pyplay.play(tasks).code == pyplay("destroy", "site.yml", "--auto-approve").code == 0
    assert (pyplay.root / "whole").read_text() == (pyplay.root / "edited").read_text() == original


@pytest.mark.long
@pytest.mark.gate_cases("other.yml-destroy site.yml")
@pytest.mark.parametrize(
    ("stack", "words"),
    [("other.yml", "destroy site.yml"), ("other.yml", "undo last"), ("site.yml", "destroy site.yml --limit localhost")],
)
def test_removals_do_not_wait_for_the_intents_of_other_hosts(pyplay: CommandLine, stack: str, words: str) -> None:
    pyplay.environ |= LEDGER
    pyplay.play("- copy: {dest: made, content: a}")
    pyplay.write(
        {
            "hosts": "slow ansible_connection=local ansible_python_interpreter=./python\nlocalhost ansible_connection=local"
        }
    )
    pyplay.write({"python": f"#!/bin/sh\ntouch {pyplay.root}/asked"})
    (pyplay.root / "python").chmod(0o755)
    with closing(ledger_at(pyplay.root / ".pyplay/ledger.db")) as ledger:
        intents.add(ledger, [report("task", None, {}, Key("slow", "path", "/a"), stack=stack)], "crashed")
    assert "1 removed" in pyplay(*words.split(), "-ihosts", "--auto-approve").out
    assert not (pyplay.root / "asked").exists()
    pyplay("destroy", f"--stack={stack}", "-ihosts", "--check")
    assert (pyplay.root / "asked").exists()


def test_a_machine_outside_the_inventory_is_given_little_time(monkeypatch: pytest.MonkeyPatch) -> None:
    class Silent:
        machine = "gone"

        async def __call__(self, _: object) -> None:
            await asyncio.Event().wait()

    monkeypatch.setattr(recovery, "_SECONDS_OUTSIDE_INVENTORY", 0.01)
    with pytest.raises(HostUnreachable):
        asyncio.run(recovery._briefly(cast("Any", Silent()), cast("Any", None)))
