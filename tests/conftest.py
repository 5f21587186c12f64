"""Settings for all tests: how hypothesis runs, which tests are selected, and what is said of skipped ones."""

from __future__ import annotations

import gc
import os
import shutil
import signal
import sys
import tempfile
from collections import Counter
from pathlib import Path

import pytest
import seeds
import selection
import skips
from bench import Bench
from command_line import CommandLine
from hypothesis import HealthCheck, settings

# The time of an example depends on the machine. Examples are fixed, so that a commit passes always or never;
# `--hypothesis-profile=explore` draws new ones.
settings.register_profile("pyplay", deadline=None, derandomize=True, suppress_health_check=[HealthCheck.too_slow])
settings.register_profile("explore", settings.get_profile("pyplay"), derandomize=False)
settings.load_profile("pyplay")

COSTLY_SECONDS = 900
HEAVY_SECONDS = 3600


@pytest.fixture
def pyplay(tmp_path) -> CommandLine:
    return CommandLine(tmp_path)


@pytest.fixture
def bench(tmp_path) -> Bench:
    """A bench whose playbook's directory is the test's own."""
    return Bench(str(tmp_path))


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.addoption("--shard", type=selection.shard, metavar="N/COUNT", help="run one of COUNT fixed parts")
    parser.addoption("--search", action="store_true", help="run only what a search tries, in the order of PYPLAY_SEED")
    parser.addoption(
        "--passed", type=Path, help="leave out the tests of this file; add each that passes, with its time"
    )
    parser.addoption("--no-skips", action="store_true", help="fail a test that is skipped")


@pytest.hookimpl(wrapper=True)
def pytest_collection():
    """Pause the garbage collector: it would go through them again and again."""
    gc.disable()
    try:
        return (yield)
    finally:
        gc.enable()


@pytest.hookimpl(wrapper=True)
def pytest_pycollect_makeitem():
    """Carry out `gate_cases` and `full_cases`, before `-m` looks for the marker `full`."""
    cases = yield
    if cases and isinstance(cases, list):
        selection.mark_full_cases(cases)
    return cases


@pytest.hookimpl(wrapper=True)
def pytest_collection_modifyitems(config: pytest.Config, items: list[pytest.Item]):
    """Carry out the markers and our options, on the tests that `-m` and `-k` leave."""
    yield
    passed = _read_passed(config.getoption("passed"))
    chosen = items
    if shard := config.getoption("shard"):
        chosen = selection.in_shard(chosen, *shard)
    if config.getoption("search"):
        chosen = selection.searched(chosen, seeds.SEED)
    chosen = [item for item in chosen if item.nodeid not in passed or item.get_closest_marker("equipped")]
    config.hook.pytest_deselected(items=list(set(items).difference(chosen)))
    items[:] = chosen
    for item in items:
        if item.get_closest_marker("heavy"):
            item.add_marker(pytest.mark.timeout(HEAVY_SECONDS))
        elif any(map(item.get_closest_marker, selection.COSTLY)):
            item.add_marker(pytest.mark.timeout(COSTLY_SECONDS))
        if missing := [name for mark in item.iter_markers("needs") for name in mark.args if not shutil.which(name)]:
            item.add_marker(pytest.mark.skip(reason=f"not installed: {', '.join(missing)}"))


def _read_passed(path: Path | None) -> set[str]:
    """Return the ids in a file whose lines are `SECONDS ID`."""
    if path is None or not path.exists():
        return set()
    return {line.split(maxsplit=1)[1] for line in path.read_text().splitlines()}


@pytest.hookimpl(tryfirst=True)
def pytest_runtest_protocol() -> bool | None:
    """Start no test once the time of a search is up."""
    return True if seeds.is_time_up() else None


@pytest.hookimpl(wrapper=True, tryfirst=True)
def pytest_terminal_summary(terminalreporter, config: pytest.Config):
    """End with what the skipped tests need."""
    yield
    if skipped := terminalreporter.stats.get("skipped"):
        terminalreporter.write_line(skips.summary([report.longrepr[2] for report in skipped]))
    if seeds.is_time_up():
        terminalreporter.write_line("The time of the search is up. Tests that are not counted above have not run.")
    if (path := config.getoption("passed")) and not hasattr(config, "workerinput"):  # xdist's workers get here too
        _add_passed(path, terminalreporter.stats)


def _add_passed(path: Path, reports: dict[str, list[pytest.TestReport]]) -> None:
    seconds = Counter()
    for report in (*reports.get("passed", ()), *reports.get("", ())):  # the nameless ones are set-ups and tear-downs
        seconds[report.nodeid] += report.duration
    with path.open("a") as file:
        file.write("".join(f"{seconds[report.nodeid]:.2f} {report.nodeid}\n" for report in reports.get("passed", ())))


@pytest.fixture(scope="session", autouse=True)
def _own_environment():
    """Keep the programs that inherit the environment out of the user's history, and away from this run's options."""
    with tempfile.TemporaryDirectory(ignore_cleanup_errors=True) as state, pytest.MonkeyPatch.context() as patch:
        patch.setenv("XDG_STATE_HOME", state)
        for name in "PYTEST_ADDOPTS", "PYPLAY_DEADLINE", "PYTHONDONTWRITEBYTECODE":  # make removes the last one, too
            patch.delenv(name, raising=False)
        yield


@pytest.fixture(autouse=True)
def _own_recursion_limit():
    """Take back what `max_nesting` has done to the limit. A later test with hypothesis would fail over it."""
    limit = sys.getrecursionlimit()
    yield
    sys.setrecursionlimit(limit)


def pytest_configure() -> None:
    """Undo what `nohup` and `&` do to signals. Programs that the tests start would inherit it, and could not be ended."""
    for number in signal.SIGINT, signal.SIGQUIT, signal.SIGHUP:
        if signal.getsignal(number) is signal.SIG_IGN:
            signal.signal(number, signal.default_int_handler if number == signal.SIGINT else signal.SIG_DFL)


@pytest.hookimpl(wrapper=True)
def pytest_runtest_makereport(item: pytest.Item):
    """Carry out `--no-skips`. PYPLAY_REQUIRE_ALL does the same for a test that lacks what `.ci/setup` provides."""
    report = yield
    if report.skipped and not hasattr(report, "wasxfail"):
        reason = report.longrepr[2]
        if item.config.getoption("no_skips") or (os.environ.get("PYPLAY_REQUIRE_ALL") and skips.is_provided(reason)):
            report.outcome, report.longrepr = "failed", reason
    return report
