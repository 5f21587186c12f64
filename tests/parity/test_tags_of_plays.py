"""Templates among the tags of a play see the play's own variables, as in ansible-core."""

from __future__ import annotations

from typing import TYPE_CHECKING

import pytest
from projects import differences, needs_oracle, play, run_both

if TYPE_CHECKING:
    from pathlib import Path

pytestmark = [pytest.mark.parity, needs_oracle]

SHOW = {"debug": {"msg": "x"}}
VARS = {"t": "{{ deeper }}", "deeper": "mine", "many": ["m1", "m2"]}
PLAYS = [
    play(SHOW, vars=VARS, tags="{{ t }}"),
    play(SHOW, {**SHOW, "tags": "{{ t }}_task"}, vars=VARS, tags=["{{ t }}", "other"]),
    play({"block": [SHOW]}, vars=VARS, tags="{{ many }}"),
    play(SHOW, vars_files=["vf.yml"], tags="{{ of_file | default('none') }}"),
    play(vars=VARS, roles=["r"], tags="{{ t }}"),
]


@pytest.mark.full_cases("-t m2", "--skip-tags mine")
@pytest.mark.parametrize(
    "arguments", ["-t mine", "-t m2", "-t of_file,mine_task", "--skip-tags mine", "-t other -e t=other"]
)
def test_templated_tags_choose_the_tasks_that_core_chooses(arguments: str, tmp_path: Path) -> None:
    files = {"site.yml": PLAYS, "vf.yml": {"of_file": "of_file"}, "roles/r/tasks/main.yml": [SHOW]}
    assert not differences(*run_both(files, tmp_path, *arguments.split()))
