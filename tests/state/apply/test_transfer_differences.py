"""When a dry run of rsync differs from the planned one."""

import pytest

from pyplay.state.apply.worker.transfers import (
    ALL_TRANSFERS,
    BUILT_TRANSFERS,
    is_repeatable_push,
    transfer_differences,
)
from pyplay.state.plan.model.steps import Call, Step, Transfer


def transfer(sent=None, deleted=(), *, source="/s", **final):
    return Transfer(source=source, dest="/d", sent=sent or {}, deleted=tuple(deleted), **final)


NOW = transfer({"same": "1", "edited": "2", "new": "1", "directory/": "", ".pyplay/run": "1"}, ["listed", "extra"])
EDITED, DELETES, SENDS = "send files modified since the plan: edited", "also delete: extra", "also send: new"


@pytest.mark.parametrize(
    ("final", "is_exact", "findings"),
    [
        ({}, False, []),
        ({}, True, [DELETES]),
        ({"is_source_final": True}, False, [EDITED]),
        ({"is_source_final": True}, True, [EDITED, DELETES, SENDS]),
        ({"is_source_final": True, "is_dest_final": True}, False, [EDITED, DELETES, SENDS]),
    ],
)
def test_only_what_no_task_can_have_caused_is_a_difference(final, is_exact, findings):
    step = Step(address="a", name="T", transfer=transfer({"same": "1", "edited": "1"}, ["listed"], **final))
    assert transfer_differences(step, NOW, is_exact=is_exact) == [f"'T' would {each}" for each in findings]


@pytest.mark.parametrize(
    ("names", "private", "end"),
    [("0123456789", False, "8, 9"), ("0123456789a", False, "9 and 1 more"), ("a", True, ")")],
)
def test_a_step_without_a_list_names_few_deletions(names, private, end):
    (line,) = transfer_differences(Step(address="a", private=private), transfer(deleted=names), is_exact=True)
    assert line.endswith(end)


@pytest.mark.parametrize(
    ("step", "left_out", "expected"),
    [
        ({"transfer": transfer()}, [], True),
        ({}, [], False),
        ({"transfer": transfer(source="")}, [], False),
        ({"transfer": transfer(), "calls": (Call(module="m", args={}),)}, [], False),
        ({"transfer": transfer()}, [BUILT_TRANSFERS], False),
        ({"transfer": transfer(is_source_final=True)}, [BUILT_TRANSFERS], True),
        ({"transfer": transfer(is_source_final=True)}, [ALL_TRANSFERS], False),
    ],
)
def test_which_pushes_are_tried_before_the_first_task(step, left_out, expected):
    assert is_repeatable_push(Step(address="a", **step), left_out) is expected
