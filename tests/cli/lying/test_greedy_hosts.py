"""A host takes too much of the controller's memory or time. Only that host fails."""

from __future__ import annotations

import json
import os
from typing import TYPE_CHECKING, Any

import pytest

from pyplay.transport.shipping.quota import VALUE_COST, cost_of

if TYPE_CHECKING:
    from command_line import CommandLine

EVIL = "inventory_hostname == 'evil'"
LINES = f"seq {{{{ 5000 if {EVIL} else 1 }}}}"  # about a third of a MiB, once parsed
BACKTRACKS = "said.stdout is match('(a+)+$')"


def run(pyplay: CommandLine, tasks: list[dict[str, Any]], **environ: str) -> str:
    """Run `tasks` on two hosts, check that only one needs its rescue, and return the output."""
    block = {"block": tasks, "rescue": [{"command": "true"}, {"debug": {"msg": "RESCUED {{ inventory_hostname }}"}}]}
    pyplay.write({"site.json": json.dumps([{"hosts": "all", "gather_facts": False, "tasks": [block]}])})
    done = pyplay("site.json", "-i", "evil,good", "-c", "local", **environ)
    assert ("RESCUED evil" in done.out, "RESCUED good" in done.out) == (True, False), done.out + done.err
    return done.out


@pytest.mark.long
@pytest.mark.parametrize(
    "tasks",
    [
        pytest.param([{"command": LINES, "register": f"r{number}"} for number in range(4)], id="tasks"),
        pytest.param([{"command": LINES, "loop": [1, 2, 3, 4]}], id="items", marks=pytest.mark.long),
        pytest.param(
            [{"raw": LINES, "register": f"r{number}"} for number in range(4)], id="raw", marks=pytest.mark.long
        ),
        pytest.param(
            [{"command": LINES, "register": "said"}, {"debug": {}, "loop": "{{ said.stdout_lines }}"}],
            id="items without a module",
            marks=pytest.mark.long,
        ),
    ],
)
def test_results_may_not_add_up_without_limit(pyplay: CommandLine, tasks: list[dict[str, Any]]) -> None:
    assert "max_host_data allows 1 MiB at a time" in run(pyplay, tasks, PYPLAY_MAX_HOST_DATA="1")


@pytest.mark.long
def test_a_limit_that_is_set_counts_output_once(pyplay: CommandLine) -> None:
    pyplay.write({"big": "\U0001f600" + "x" * 1_000_000})
    done = pyplay.play("- {command: cat big, register: said}", PYPLAY_MAX_HOST_DATA="1")
    assert done.code == 0, done


@pytest.mark.long
@pytest.mark.full
def test_the_default_takes_a_file_of_100_megabytes(pyplay: CommandLine) -> None:
    pyplay.write({"big": "x" * 100_000_000})
    done = pyplay.play("- {slurp: {src: big}, register: r}\n- assert: {that: r.content | length == 133333336}")
    assert done.code == 0, done


@pytest.mark.long
@pytest.mark.parametrize("keywords", ["", "register: said", "register: {said: _task.result}"])
def test_results_that_no_variable_holds_do_not_count(pyplay: CommandLine, keywords: str) -> None:
    done = pyplay.play(f"- {{command: seq 6000, {keywords}}}\n" * 8, PYPLAY_MAX_HOST_DATA="1")
    assert done.code == 0, done


@pytest.mark.long
def test_an_endless_series_of_results_is_stopped(pyplay: CommandLine) -> None:
    tasks = [{"command": LINES, "register": "said"}] * 30
    assert "max_host_data allows 8 MiB in a whole run" in run(pyplay, tasks, PYPLAY_MAX_HOST_DATA="1")


@pytest.mark.long
def test_the_output_of_rsync_counts_too(pyplay: CommandLine) -> None:
    pyplay.write({"bin/rsync": '#!/bin/sh\ncase "$*" in *evil:*) seq 20000;; esac\n'})
    task = {"synchronize": {"src": "/a", "dest": "/b"}, "connection": "ssh"}
    out = run(pyplay, [task], PYPLAY_MAX_HOST_DATA="1", PATH=f"{pyplay.root}/bin:{os.environ['PATH']}")
    assert "max_host_data allows 1 MiB at a time" in out


@pytest.mark.long
@pytest.mark.full
def test_endless_output_through_a_connection_plugin_fails_the_task(pyplay: CommandLine) -> None:
    pyplay.write({"connection_plugins/mine.py": "from ansible.plugins.connection.local import Connection\n"})
    task = {"raw": f"{{{{ 'cat /dev/zero' if {EVIL} else 'true' }}}}", "connection": "mine", "timeout": 60}
    assert "the connection plugin 'mine' was stopped because it took more than 1024 MiB" in run(pyplay, [task])


@pytest.mark.long
def test_the_attempts_that_until_throws_away_do_not_add_up(pyplay: CommandLine) -> None:
    task = {"command": "seq 5000", "register": "said", "until": "said.attempts == 8", "retries": 9, "delay": 0}
    pyplay.write({"site.json": json.dumps([{"hosts": "all", "gather_facts": False, "tasks": [task]}])})
    assert "failed=0" in pyplay("site.json", "-i", "a,", "-c", "local", PYPLAY_MAX_HOST_DATA="1").out


def test_quotes_in_output_do_not_count_as_values() -> None:
    output = json.dumps({"stdout": '"a" "b"\n"c"'}).encode()
    assert cost_of(output) == len(output) + 2 * VALUE_COST


@pytest.mark.long
@pytest.mark.gate_cases("when", "failed_when")
@pytest.mark.parametrize(
    "task",
    [
        pytest.param({"debug": {}, "when": BACKTRACKS}, id="when"),
        pytest.param({"command": "true", "failed_when": f"not {BACKTRACKS}"}, id="failed_when"),
        pytest.param({"template": {"src": "slow.j2", "dest": "out"}}, id="template"),
        pytest.param({"debug": {"msg": "{{ lookup('template', 'slow.j2') }}"}}, id="lookup"),
        pytest.param({"meta": "end_host", "when": f"not {BACKTRACKS}"}, id="in the controller"),
    ],
)
def test_a_template_may_not_compute_without_limit(pyplay: CommandLine, task: dict[str, Any]) -> None:
    pyplay.write({"slow.j2": f"{{{{ {BACKTRACKS} }}}}"})
    say = {"command": f"echo {'a' * 60}{{{{ '!' if {EVIL} else '' }}}}", "register": "said"}
    assert "was stopped after computing for 0.5 s" in run(pyplay, [say, task], PYPLAY_TEMPLATE_TIMEOUT="0.5")
