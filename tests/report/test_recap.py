"""The recap on a terminal."""

import pytest

from pyplay.report.output import Output
from pyplay.report.recap import fitted_recap_lines, recap_line
from pyplay.tasks.contract.events import HostStats

STATS = HostStats(ok=123, changed=4, unreachable=0, failed=0, skipped=56, rescued=0, ignored=0)
WORDS = ["ok=123", "changed=4", "unreachable=0", "failed=0", "skipped=56", "rescued=0", "ignored=0"]


@pytest.mark.parametrize(("host", "line_count"), [("web1", 1), ("web1.example.org", 2), ("w" * 75, 4)])
def test_no_word_is_broken_at_80_columns(host, line_count):
    lines = [*fitted_recap_lines({host: STATS}, Output(print, print, width=79))]
    assert (len(lines), max(map(len, lines)) <= 80) == (line_count, True)
    assert " ".join(lines).split() == [host, ":", *WORDS]


def test_a_wide_terminal_gets_the_usual_lines():
    output = Output(print, print, width=129)
    assert [*fitted_recap_lines({"web1": STATS}, output)] == [recap_line("web1", STATS, output)]
