"""The tables of `runs` and `status` fit a terminal."""

from __future__ import annotations

import pytest

from pyplay.history.text import fitted_table, list_lines

ROWS = [("HOST", "WHO", "NOTES"), ("web1", "ada", "pending: some-handler"), ("web2", "bob", "ok")]


@pytest.mark.parametrize(("width", "expected"), [
    pytest.param(None, ["HOST  WHO  NOTES", "web1  ada  pending: some-handler", "web2  bob  ok"], id="a pipe"),
    pytest.param(30, ["HOST  WHO  NOTES", "web1  ada\n    pending: some-handler", "web2  bob  ok"], id="a note below"),
    pytest.param(15, ["HOST  NOTES", "web1\n    pending:\n    some-handler", "web2  ok"], id="a column less"),
])  # fmt: skip
def test_a_table_is_broken_only_between_words(width, expected):
    assert list(fitted_table(ROWS, width, ["WHO"], room=5)) == expected


@pytest.mark.parametrize(("directories", "shown"), [
    pytest.param(["/srv/shop", "/srv/shop"], ["0", "0"], id="one directory is not named"),
    pytest.param(["/srv/shop", "/srv/blog"], ["shop", "blog"], id="several are"),
    pytest.param(["/a/ops", "/b/ops"], ["/a/ops", "/b/ops"], id="namesakes have their paths"),
])  # fmt: skip
def test_runs_name_their_directories(directories, shown):
    run = {"id": "1", "began": "2026-01-01T00:00:00", "outcome": "ok", "seconds": 1, "hosts": 1, "command": "pyplay"}
    runs = [run | {"totals": {"changed": 0}, "check_mode": False, "directory": each} for each in directories]
    _, *lines = list_lines(runs, lambda text, _: text)
    assert [line.split()[-2] for line in lines] == shown


@pytest.mark.parametrize("width", [100, None], ids=["a terminal", "a pipe"])
def test_usual_runs_fit_a_hundred_columns_with_one_line_each(width):
    run = {
        "id": "20260101-000000-cd4cb49", "began": "2026-01-01T00:00:00", "outcome": "failed", "seconds": 100,
        "hosts": 500, "totals": {"changed": 1200}, "check_mode": False, "directory": "/ops",
        "command": "pyplay apply site.yml -i production.ini",
    }  # fmt: skip
    _, line = list_lines([run], lambda text, _: text, width)
    assert "2026-01-01" in line or "2025-12-31" in line
    assert line.endswith(f"1200     {run['command']}")
    assert len(line) <= 100
