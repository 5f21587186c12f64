"""Which of the states that a plan has seen must still hold, and how a difference is named."""

import pytest
from plan_steps import resource, step

from pyplay.state.apply.worker.observations import (
    Observation,
    may_write_anywhere,
    observations_of,
    planned_contents_of,
)
from pyplay.state.plan.model.steps import HostPlan

FILE, DIRECTORY = {"type": "file"}, {"type": "directory"}
FORCED = {"force_destroy": True}


def looked(name="path /a", **state):
    return resource(state, state, name, change="read")


@pytest.mark.parametrize(
    ("planned", "no_refresh", "counts"),
    [
        (step(resource(None, FILE)), True, True),
        (step(resource(FILE, FILE)), False, True),
        (step(resource(FILE, FILE)), True, False),
        (step(resource(FILE, FILE), settled=False), True, True),
        (step(resource(FILE, FILE), verdict="failure"), False, False),
        (step(looked(exists=True)), False, True),
        (step(looked(exists=True, mode="1")), False, False),
        (step(looked("path /a*", exists=True)), False, False),
        (step(resource(change="read")), False, False),
        (step(resource(FILE, None)), False, True),
        (step(resource(FILE, None), lifecycle=FORCED), False, False),
        (step(resource(None, FILE), lifecycle=FORCED), False, True),
        (step(resource({}, None, "user a"), lifecycle=FORCED), False, True),
    ],
)
def test_which_observations_count(planned, no_refresh, counts):
    assert bool(list(observations_of(HostPlan(steps=(planned,)), no_refresh=no_refresh))) is counts


LINE, EDITED = {"content": "1", "file_content": "1"}, {"content": "1", "file_content": "2"}


@pytest.mark.parametrize(
    ("seen", "now", "terms", "line"),
    [
        (resource(None, FILE), None, "", None),
        (resource(None, FILE), FILE, "", "created since the plan"),
        (resource(FILE, FILE), None, "", "removed since the plan"),
        (resource(FILE, FILE), FILE, "exact", None),
        (resource(FILE, FILE), DIRECTORY, "exact", "type was file in the plan, but is now directory"),
        (resource(FILE, FILE, secret=("type",)), DIRECTORY, "", "type has changed since the plan"),
        (resource(FILE, FILE), FILE | {"mode": "1"}, "", None),
        (resource(FILE, FILE), FILE | {"mode": "1"}, "exact", "changed since the plan"),
        (resource(LINE, LINE), EDITED, "", None),
        (resource(LINE, LINE), EDITED, "settled", None),
        (resource(LINE, LINE), LINE | {"content": "2"}, "settled", "content has changed since the plan"),
        (looked(exists=True), FILE, "", None),
        (looked(exists=False), FILE, "", "created since the plan"),
        (resource(None, FILE), {"side_by_side": 1}, "", None),
        (resource({"side_by_side": 1}, None), {"side_by_side": 2}, "", "side_by_side was 1 in the plan, but is now 2"),
    ],
)
def test_how_the_present_state_differs(seen, now, terms, line):
    planned = step(seen, settled=terms == "settled")
    lines = Observation(planned, planned.calls[0], seen).differences(now, exact=terms == "exact")
    assert lines == ([f"path /a: {line}"] if line else [])


@pytest.mark.parametrize(
    ("removed", "inventory"),
    [
        (resource(FILE, None, writes=("/a/",)), None),
        (resource(DIRECTORY, None, contents={"files": 1}), {"files": 1}),
        (resource(DIRECTORY, None, writes=("/a/",)), {"since": 5}),
        (resource(DIRECTORY, None, writes=("/a",)), None),
    ],
)
def test_what_a_directory_may_hold_when_it_is_removed(removed, inventory):
    assert planned_contents_of(removed, 5) == inventory


@pytest.mark.parametrize(
    ("planned", "expected"),
    [
        (step(resource(None, FILE), resource({}, {}, "service a")), False),
        (step(resource(None, {}, "service a")), True),
        (step(verdict="undecided"), True),
        (step(action="ansible.builtin.shell"), True),
    ],
)
def test_which_steps_may_write_files_that_the_plan_does_not_list(planned, expected):
    assert may_write_anywhere(planned) is expected
