"""Which calls may be sent ahead: those whose effect shows after a crash."""

import pytest
from plan_steps import resource

from pyplay.ledger.resources.model import text_digest
from pyplay.state.apply.worker.intents import _only_writes_content
from pyplay.state.plan.model.steps import Call

OLD, NEW = {"content": "1"}, {"content": "2"}


@pytest.mark.parametrize(("resources", "args", "shows"), [
    ([resource(OLD, NEW)], {}, True),
    ([resource(None, NEW), resource({}, {}, "path /d")], {}, True),
    ([resource(None, NEW), resource(None, {}, "path /d")], {}, False),
    ([resource(OLD, NEW)], {"validate": "true %s"}, False),
    ([resource(OLD, OLD | {"mode": "1"})], {}, False),
    ([resource(OLD, {"content": text_digest("")})], {}, False),
    ([resource(OLD, None)], {}, False),
    ([resource(OLD, NEW, "part /a#line")], {}, False),
])  # fmt: skip
def test_only_a_new_known_content_shows_that_a_call_was_made(resources, args, shows):
    assert _only_writes_content(Call(module="copy", args=args, resources=tuple(resources))) == shows
