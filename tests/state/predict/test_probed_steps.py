"""What the plan concludes from the probe of one item."""

from contextvars import copy_context
from types import SimpleNamespace

import pytest
from plan_steps import step

from pyplay.base.blocking import AHEAD, NotAhead
from pyplay.state.predict.worker.probed_step import conclude_probe
from pyplay.state.predict.worker.reevaluation import Reach, Reevaluation


def test_an_item_that_was_started_early_has_no_effect_before_its_turn():
    draft, early = SimpleNamespace(), copy_context()
    early.run(AHEAD.set, True)  # noqa: FBT003  # the library's signature
    with pytest.raises(NotAhead):
        early.run(conclude_probe, draft, {}, {"changed": True}, SimpleNamespace(verdict=None, cause=""))
    assert vars(draft) == {}


@pytest.mark.parametrize(("planned", "answer", "is_reused"), [
    (step(verdict="change"), {"changed": True}, True),
    (step(verdict="change"), None, False),
    (step(verdict="contingent"), {"changed": True}, False),
    (step(verdict="undecided"), {"changed": True}, False),
    (step(verdict="action", harmless=True), {"changed": True}, False),
])  # fmt: skip
def test_only_the_probe_of_a_certain_step_serves_as_its_preview(planned, answer, is_reused):
    probe = SimpleNamespace(
        recorder=SimpleNamespace(item=SimpleNamespace(task=None)),
        expected_work=SimpleNamespace(changes=False, revised=()),
        unknown_content=None,
    )
    preview = Reevaluation(planned, probe, answer, Reach(is_certain=True, expected=True))._from_probe()
    assert (preview is not None and preview.changes) == is_reused
