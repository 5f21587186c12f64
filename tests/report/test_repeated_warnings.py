"""A kind of warning is shown once, with a count of its other places."""

from __future__ import annotations

import pytest

from pyplay.base.diagnostics.model import Diagnostic, Origin, Severity
from pyplay.base.diagnostics.repeated_warnings import RepeatedWarnings
from pyplay.report.output import Output
from pyplay.report.warner import Warner


@pytest.mark.parametrize(
    ("messages", "has_place", "shown"),
    [
        (["the name 'a' is taken", "the name 'b' is taken", "the name 'a' is taken"], True, 1),
        (["the condition 'x | search('a')' is a list", "the condition 'y' is a list"], True, 1),
        (["it isn't a", "it isn't b", "the disk is full"], True, 3),
        (["the name 'a' is taken", "the name 'b' is taken"], False, 2),
    ],
)
def test_warnings_are_of_one_kind_if_only_their_places_and_quoted_words_differ(messages, has_place, shown):
    written, logged = [], []
    repeats = RepeatedWarnings(logged.append)
    repeats.is_counting = True
    warner = Warner(Output(written.append, written.append, repeats=repeats))
    for line, message in enumerate(messages, 1):
        origin = Origin("site.yml", line) if has_place else None
        warner.warn(Diagnostic("task-warning", message, origin, severity=Severity.WARNING))
    assert (len(written), len(logged)) == (shown, len(messages) - shown)
    assert len(repeats.take_counts()) == bool(logged)


@pytest.mark.long
def test_a_run_counts_them_but_its_log_and_a_verbose_run_have_each(pyplay):
    tasks = "".join(f"- {{debug: {{msg: '{{{{ play_hosts }}}} {number}'}}}}\n" for number in range(3))
    done = pyplay.play(tasks, ANSIBLE_LOG_PATH="log")
    assert done.err.count("is deprecated") == 1
    assert done.err.endswith("deprecation[play-hosts]: the same in 2 more places; -v names them\n")
    assert (pyplay.root / "log").read_text().count("is deprecated") == 3
    assert pyplay.play(tasks, "-v").err.count("is deprecated") == 3
