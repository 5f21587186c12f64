"""As in ansible-core, `warnings` and `deprecations` are lists or absent, whatever a module returns."""

from __future__ import annotations

import json
from typing import TYPE_CHECKING, Any

import pytest
from projects import needs_oracle, play, run_both

if TYPE_CHECKING:
    from pathlib import Path

pytestmark = [pytest.mark.parity, needs_oracle]

SAYS = """#!/usr/bin/python3
# WANT_JSON
import json, sys
print(json.dumps({"changed": False, **json.load(open(sys.argv[1]))["result"]}))
"""
NOTICE = {"msg": "m", "version": "9.9"}
VALUES: list[Any] = ["text", None, ["a"], [], ["a", 1, {"x": 1}], {"msg": "m"}, 1, True, 0, [["a"]]]
RESULTS = [{"warnings": value} for value in VALUES] + [{"deprecations": value} for value in (None, [], [NOTICE], 1)]
SHAPE = (
    "{% if r.KEY is not defined %}none{% elif r.KEY is string or r.KEY is not sequence %}other{% else %}list{% endif %}"
)


def test_warnings_and_deprecations_are_lists_as_in_core(tmp_path: Path) -> None:
    tasks: list[Any] = []
    for result in RESULTS:
        tasks.append({"name": json.dumps(result), "says": {"result": result}, "register": "r"})
        shapes = [SHAPE.replace("KEY", key) for key in ("warnings", "deprecations")]
        tasks.append({"name": f"of {json.dumps(result)}", "debug": {"msg": shapes}})
    core, ours = run_both({"library/says.py": SAYS, "site.yml": [play(*tasks)]}, tmp_path)
    shown = [[task for task in outcome.tasks if "TASK of " in task[0]] for outcome in (core, ours)]
    assert shown[0] == shown[1]
    assert len(shown[0]) == len(RESULTS)
    assert "other" not in str([task[1] for task in shown[0]])
