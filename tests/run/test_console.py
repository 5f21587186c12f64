"""When the output of reporters is flushed."""

from __future__ import annotations

import io
from contextlib import redirect_stdout

from pyplay.base.config.options import RunOptions
from pyplay.base.config.settings import Settings
from pyplay.language.templating.secrets import SecretTexts
from pyplay.run.console import Console
from pyplay.scheduler.announcer import Announcer
from pyplay.tasks.contract.events import PlayStart


class Stream(io.StringIO):
    """Standard output that records what was flushed."""

    seen = ""

    def flush(self) -> None:
        self.seen = self.getvalue()


def test_reporter_output_is_flushed_after_a_batch_of_events() -> None:
    with redirect_stdout(Stream()) as stream:
        reporter = Announcer(Console(Settings(), RunOptions(), SecretTexts()).reporter)
        reporter.play_started(PlayStart(name="one"))
        reporter.play_started(PlayStart(name="two"))
        assert stream.seen == ""
        reporter.caught_up()
        assert stream.seen == stream.getvalue()
        assert "PLAY [two]" in stream.seen
        reporter.run_ended({}, {})
        assert "RECAP" in stream.seen


def test_other_messages_are_flushed_at_once() -> None:
    with redirect_stdout(Stream()) as stream:
        Console(Settings(), RunOptions(), SecretTexts()).write("listed\n")
        assert stream.seen == "listed\n"
