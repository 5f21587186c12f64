"""The lines of a file that were edited since the plan."""

from __future__ import annotations

from typing import Any

import pytest

from pyplay.language.templating.secrets import SecretTexts
from pyplay.state.plan.model.steps import Step
from pyplay.state.plan.render.contradictions import edited_lines


@pytest.mark.parametrize(
    ("planned", "actual", "shown"),
    [
        ([{"before": "a", "after": "b"}], [{"before": "c", "after": "b"}, {"before": {}}], ["-a", "+c"]),
        ([], {"before": "c", "after": "b"}, ["-b", "+c"]),
        ([], {"before": "top\nsecret", "after": ""}, ["+(also hidden)"] * 2),
        ([], {"before": "x\n" * 100_000, "after": ""}, [*["+x"] * 17, "… (a new plan shows the rest)"]),
        *(([], hostile, []) for hostile in (None, "text", [1], {"before": 1, "after": "b"})),
    ],
)
def test_the_edited_lines_are_shown(planned: Any, actual: Any, shown: list[str]) -> None:
    secrets = SecretTexts()
    secrets.add("top\nsecret")
    lines = edited_lines(Step(address="a", action="copy", diffs=tuple(planned)), actual, secrets)
    assert [line.strip() for line in lines[3:]] == shown
