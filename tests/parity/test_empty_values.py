"""Projects with an empty value that ansible-core accepts run as they do there."""

from __future__ import annotations

import pytest
from empty_values import project
from projects import differences, needs_oracle, run_both

pytestmark = [pytest.mark.parity, needs_oracle, pytest.mark.full]

CASES = [
    ("task.loop", "null"),
    ("import_tasks.loop", "null"),
    ("loop before with_items", "null"),
    ("task.debugger", "false"),
    ("play.name", "''"),
    ("arguments of action", "[]"),
    ("file of import_tasks", "''"),
    ("file of role handlers", "{}"),
    ("file of role meta", "[]"),
    ("file of role defaults", "[]"),
    ("meta.dependencies", "{}"),
    ("argument_specs.main", "{}"),
    ("file of group_vars", "[]"),
    ("inventory.host", "[]"),
    ("inventory.vars", "''"),
]


@pytest.mark.parametrize(("place", "value"), CASES)
def test_an_empty_value_means_what_it_means_to_core(tmp_path, place, value):
    files, arguments = project(place, value)
    core, ours = run_both(files, tmp_path, *arguments)
    assert (core.code, differences(core, ours)) == (0, [])
