"""The check before a run refuses nothing that the code of ansible-core's modules and actions accepts."""

from __future__ import annotations

import json
import os
import subprocess
from pathlib import Path
from typing import Any

import pytest
from loading import plain_loader
from module_cases import CASES
from projects import ORACLE, needs_oracle
from random_modules.draw import POSIX, full_name
from random_modules.runs import environment

from pyplay.base.config.settings import Settings
from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.model import Severity
from pyplay.run.checks.options import option_diagnostics
from pyplay.tasks.actions.tables import OptionTables
from pyplay.transport.shipping.search import ModuleSearch

FAILS_LATER = {
    ("ansible.posix.at", "missing-option", "count"),
    ("ansible.posix.at", "missing-option", "units"),
    ("ansible.posix.selinux", "missing-option", "policy"),
    ("copy", "missing-option", "src"),
    ("cron", "missing-option", "job"),
    ("git", "missing-option", "dest"),
    ("iptables", "missing-option", "match_set_flags"),
    ("known_hosts", "missing-option", "key"),
    ("lineinfile", "missing-option", "line"),
    ("shell", "unknown-option", "expand_argument_vars"),
    ("template", "unknown-option", "state"),
}
"""What passes ansible-core's validator, but then fails in its action, its module or the program."""
LISTED = {("copy", "unknown-option", "raw")}
"""What the manual lists as a difference."""


def refusals(root: Path, found: dict[str, Any]) -> set[tuple[str, str, str]]:
    """Return the module, code and option of each error about what `accepted_arguments` has found."""
    (root / "site.yml").write_text(json.dumps([{"hosts": "all", "tasks": [{name: {}} for name in found]}]))
    loader, tables = plain_loader(Settings()), OptionTables(ModuleSearch(Settings(), [str(root)]))
    loader.load_playbook(str(root / "site.yml"))
    errors: set[tuple[str, str, str]] = set()
    for task in (task for task in loader.tasks.values() if task.action in found):
        table, accepted = tables.of(task), found[task.action]
        assert table is not None
        faults = [
            fault for args in accepted["arguments"] for fault in option_diagnostics(replace(task, args=args), table)
        ]
        names = option_diagnostics(replace(task, args=dict.fromkeys(accepted["names"], "a")), table)
        faults += [fault for fault in names if fault.code == "unknown-option"]
        errors |= {(task.action, fault.code, fault.key) for fault in faults if fault.severity is Severity.ERROR}
    return errors


@pytest.mark.parity
@pytest.mark.full
@needs_oracle
def test_what_ansible_core_accepts_passes_the_check(tmp_path: Path) -> None:
    has_posix = os.environ.get("PYPLAY_ORACLE_COLLECTIONS")
    names = [full_name(path.stem) for path in CASES.glob("*.yml") if has_posix or path.stem not in POSIX]
    command = [f"{ORACLE}/python", "-P", Path(__file__).with_name("accepted_arguments.py"), *names]
    done = subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, env=environment(), check=True)
    assert refusals(tmp_path, json.loads(done.stdout)) == {each for each in FAILS_LATER | LISTED if each[0] in names}
