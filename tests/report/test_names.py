"""Which reporters the names of callbacks mean."""

from __future__ import annotations

import pytest

from pyplay.base.config.settings import Settings
from pyplay.report.assembly import ReporterFactory
from pyplay.report.display_options import OutputOptions
from pyplay.report.names import (
    ADDITIONAL_REPORTERS,
    LIVE_VIEW_REPORTERS,
    STDOUT_REPORTERS,
    has_builtin_reporter,
    select_reporters,
)
from pyplay.report.output import Output


@pytest.mark.parametrize(
    ("stdout", "enabled", "shows", "beside"),
    [
        pytest.param("default", (), "default", (), id="nothing set"),
        pytest.param("ansible.builtin.minimal", (), "minimal", (), id="full name"),
        pytest.param("ansible.posix.json", (), "json", (), id="of a collection"),
        pytest.param("community.general.yaml", (), "yaml", (), id="one that was removed there"),
        pytest.param("default", ("tree", "ansible.builtin.tree"), "default", ("tree",), id="named twice"),
        pytest.param("tree", (), "null", ("tree",), id="beside alone"),
        pytest.param("default", ("default",), "default", (), id="what is shown anyway"),
    ],
)
def test_names_short_and_full(stdout: str, enabled: tuple[str, ...], shows: str, beside: tuple[str, ...]) -> None:
    choice = select_reporters(stdout, enabled)
    old = ["deprecation"] if "tree" in beside else []
    assert (choice.stdout, choice.additional) == (shows, beside)
    assert [warning.severity.value for warning in choice.warnings] == old


@pytest.mark.parametrize("name", ["nothing", "foo.bar.json", "awx_display", "community.general.selective"])
def test_a_third_party_stdout_callback_is_left_to_the_plugins(name: str) -> None:
    choice = select_reporters(name, ())
    assert choice.stdout == "default"
    assert (name in choice.names, has_builtin_reporter(name), choice.warnings) == (True, False, ())


@pytest.mark.parametrize("name", ["ara_default", "community.general.slack", "mail", "logstash", "foo.bar.tree"])
def test_an_enabled_third_party_callback_is_left_to_the_plugins(name: str) -> None:
    choice = select_reporters("default", (name, "timer", name))
    assert choice.additional == ("timer",)
    assert (name in choice.names, has_builtin_reporter(name), choice.warnings) == (True, False, ())


def test_an_exclusive_reporter_is_not_combined_with_others() -> None:
    choice = select_reporters("default", ("json",))
    assert choice.additional == ()
    assert "stdout_callback = json" in str(choice.warnings[0].help)


@pytest.mark.parametrize("name", sorted(STDOUT_REPORTERS | ADDITIONAL_REPORTERS))
def test_every_name_can_be_made(name: str) -> None:
    output = Output(str, str)
    assert ReporterFactory(output, OutputOptions(), Settings(), lambda _: None).make(name)


def test_only_reporters_that_display_a_run_have_a_progress_line() -> None:
    assert LIVE_VIEW_REPORTERS < STDOUT_REPORTERS
