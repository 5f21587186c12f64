"""The spreading of `create_before_destroy`."""

from __future__ import annotations

from typing import Any

import pytest

from pyplay.ledger.resources.model import Change, Resource, ResourceId
from pyplay.state.plan.model.steps import Call, Step
from pyplay.state.removal.replacements.replacing import ReplacementError, spread


def step(path: str, change: Change = Change.NONE, **rules: Any) -> Step:
    call = Call(module="file", args={}, resources=(Resource(id=ResourceId("path", path), change=change),))
    return Step(address=path, name=path, place="here", action="file", calls=(call,), lifecycle=rules)


def spread_to(first: Step) -> list[str]:
    steps = [first, step("/other"), step("/a"), step("/a/b", create_before_destroy=True), step("/a/b/c")]
    spread_steps = spread(steps, lambda address: ["/key"] if address == "/a" else [])
    return [each.name for each in spread_steps if "spread_from" in each.lifecycle]


def test_create_before_destroy_spreads_to_all_dependencies_and_no_further() -> None:
    assert spread_to(step("/key")) == ["/key", "/a"]


@pytest.mark.parametrize("first", [step("/key", create_before_destroy=False), step("/key", Change.REPLACE)])
def test_a_dependency_that_must_be_removed_first_is_an_error_with_the_chain(first: Step) -> None:
    with pytest.raises(ReplacementError, match=r"'/a/b' \(here\) has .* needs '/a' \(here\), which needs '/key'"):
        spread_to(first)
