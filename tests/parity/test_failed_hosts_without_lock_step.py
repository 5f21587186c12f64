"""Failed hosts under strategies without lock-step: who is seen, who continues, and what warns, as in ansible-core.

The other hosts wait until the run's log shows the last result of the failing one. Only then has the controller taken
that result, so what they see does not depend on who is faster.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

import pytest
from projects import differences, needs_oracle, run_both
from test_failed_hosts import THREE, show

if TYPE_CHECKING:
    from pathlib import Path

pytestmark = [pytest.mark.parity, needs_oracle, pytest.mark.full]

ON_B: dict[str, Any] = {"when": "inventory_hostname == 'b'"}
FAIL = {"name": "fails", "fail": {"msg": "x"}, **ON_B}
SAY = {"name": "say", "file": {"path": "{{ playbook_dir }}/said", "state": "touch"}, **ON_B}
LOGGED = {"path": "{{ playbook_dir }}/run.log", "search_regex": r"changed: \[b\]", "timeout": 60}
WAIT = {"name": "wait", "wait_for": LOGGED, "when": "inventory_hostname != 'b'"}
FLOWS: dict[str, list[Any]] = {
    "failed": [{"block": [FAIL], "always": [SAY]}, WAIT, show("after")],
    "rescued": [{"block": [FAIL], "rescue": [SAY]}, WAIT, show("after")],
    "cleared": [{"block": [FAIL], "always": [{"meta": "clear_host_errors", **ON_B}, SAY]}, WAIT, show("after")],
}


def by_host(outcome: Any) -> Any:
    """Return the outcome with its lines grouped by host, since the tasks of several hosts interleave."""
    lines = [(entry, name) for name, entries in outcome.tasks for entry in entries]
    outcome.tasks = sorted(lines, key=lambda line: (str(line[0][1:2]), str(line)))
    return outcome


@pytest.mark.parametrize("strategy", ["free", "host_pinned"])
@pytest.mark.parametrize("flow", FLOWS.values(), ids=FLOWS.keys())
def test_the_same_hosts_continue_as_in_core(flow: list[Any], strategy: str, tmp_path: Path) -> None:
    first = {"hosts": "all", "gather_facts": False, "strategy": strategy, "tasks": flow}
    second = {"hosts": "all", "gather_facts": False, "tasks": [show("second")]}
    files = {"inventory.ini": THREE, "site.yml": [first, second], "ansible.cfg": "[defaults]\nlog_path = run.log\n"}
    assert not differences(*map(by_host, run_both(files, tmp_path)))
