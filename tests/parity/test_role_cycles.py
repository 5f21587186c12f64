"""A role may use another of its own task files. As in ansible-core, that is not a cycle."""

from __future__ import annotations

from typing import TYPE_CHECKING

import pytest
from projects import differences, needs_oracle, play, run_both

if TYPE_CHECKING:
    from pathlib import Path

pytestmark = [pytest.mark.parity, needs_oracle]


def test_a_role_may_import_its_other_files(tmp_path: Path) -> None:
    files = {
        "site.yml": [
            play(roles=["r"]),
            play({"import_role": {"name": "r", "tasks_from": "other"}}, {"include_role": {"name": "r"}}),
        ],
        "roles/r/meta/main.yml": {"dependencies": ["before"]},
        "roles/r/defaults/main.yml": {"d": 1},
        "roles/r/tasks/main.yml": [
            {"import_role": {"name": "r", "tasks_from": "other"}},
            {"command": "true", "notify": "h"},
            {"include_role": {"name": "r", "tasks_from": "third.yml"}},
        ],
        "roles/r/tasks/other.yml": [
            {"command": "true", "notify": "h"},
            {"import_role": {"name": "r", "tasks_from": "third.yml"}},
        ],
        "roles/r/tasks/third.yml": [{"debug": {"msg": "{{ d }}"}}],
        "roles/r/handlers/main.yml": [{"name": "h", "debug": {"msg": "handler"}}],
        "roles/before/tasks/main.yml": [{"debug": {"msg": "before"}}],
    }
    core, ours = run_both(files, tmp_path)
    assert len(core.tasks) > 10
    assert not differences(core, ours)


@pytest.mark.full
@pytest.mark.parametrize(
    "files",
    [
        pytest.param({"main.yml": "other", "other.yml": "other"}, id="a file"),
        pytest.param({"main.yml": "other", "other.yml": "main"}, id="two files"),
        pytest.param({"main.yml": "main"}, id="the role"),
    ],
)
def test_a_cycle_is_refused(files: dict[str, str], tmp_path: Path) -> None:
    tasks = {
        f"roles/r/tasks/{name}": [{"import_role": {"name": "r", "tasks_from": other}}] for name, other in files.items()
    }
    for outcome in run_both({"site.yml": [play(roles=["r"])], **tasks}, tmp_path):
        assert outcome.code != 0
        assert not outcome.tasks
