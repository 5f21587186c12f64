"""What the end of an apply takes for the apply's own work."""

from types import SimpleNamespace

import pytest
from ledger_rows import FILE, report

from pyplay.base.config.settings import Settings
from pyplay.state.recording.controller.refresh import Refresh


@pytest.mark.parametrize(("before_removal", "own"), [("written", "edited"), ("a command's", "written")])
def test_a_removal_continues_only_the_content_that_a_task_has_written(before_removal, own):
    refresh = Refresh(SimpleNamespace(settings=Settings()), None, "site.yml")
    refresh._add_report(report("task", None, {"type": "file", "content": "written"}))
    refresh.follow_edits([(FILE.scope, FILE.identity, before_removal, "edited")])
    assert refresh._own[FILE.scope].contents == {FILE.identity: own}
