"""Which tasks the undo of a lockout can revert, according to the plan."""

from types import SimpleNamespace

import pytest
from plan_steps import resource, step

from pyplay.base.config.settings import Settings
from pyplay.state.lockout.login_guard import LoginGuard

CREATES = step(resource(None, {}))
COMMAND = step(verdict="action", action="ansible.builtin.command", irreversible=True)
LOSES = step(resource({}, None, undo_data={"loss": "its contents"}))


@pytest.mark.parametrize(("steps", "is_known"), [
    ([CREATES], True),
    ([COMMAND], False),
    ([LOSES], False),
    ([CREATES, LOSES], False),
    ([], False),
])  # fmt: skip
def test_a_task_has_an_undo_only_if_all_its_items_have_one(steps, is_known):
    project = SimpleNamespace(request=SimpleNamespace(on_lockout="undo"), settings=Settings())
    guard = LoginGuard(project, None, "apply", auto_approve=True)
    guard.plan = SimpleNamespace(hosts={"h": SimpleNamespace(steps=steps)})
    assert guard.has_planned_undo("h", "a") == is_known
    assert not guard.has_planned_undo("another host", "a")
