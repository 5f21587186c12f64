"""Settings for all tests: how hypothesis runs, which tests are selected, and what is said of skipped ones."""

from __future__ import annotations

import gc
import os
import shutil
import signal
import tempfile
from collections import Counter
from functools import cache
from pathlib import Path

import pytest
import skips
from bench import Bench
from command_line import CommandLine
from hypothesis import HealthCheck, settings

# The time of an example depends on the machine. Examples are fixed, so that a commit passes always or never;
# `--hypothesis-profile=explore` draws new ones.
settings.register_profile("pyplay", deadline=None, derandomize=True, suppress_health_check=[HealthCheck.too_slow])
settings.register_profile("explore", settings.get_profile("pyplay"), derandomize=False)
settings.load_profile("pyplay")

SLOW_SECONDS = 3600


@pytest.fixture
def pyplay(tmp_path) -> CommandLine:
    return CommandLine(tmp_path)


@pytest.fixture
def bench(tmp_path) -> Bench:
    """A bench whose playbook's directory is the test's own."""
    return Bench(str(tmp_path))


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.addoption("--passed", type=Path, help="leave out the tests that this file lists, and add those that pass")
    parser.addoption("--no-skips", action="store_true", help="fail a test that is skipped")


@pytest.hookimpl(wrapper=True)
def pytest_collection():
    """Pause the garbage collector: it would go through the collected tests again and again."""
    gc.disable()
    try:
        return (yield)
    finally:
        gc.enable()


@cache
def _mentions(path: Path, text: str) -> bool:
    return text in path.read_text()


def _sampling(item: pytest.Item, table: object) -> list[tuple[object, int]]:
    """Return the groups that `item` is in, each with an n. CI runs every nth test of what the groups before have left."""
    if sample := item.get_closest_marker("sample"):
        return [(table, sample.args[0])] if sample.args else []
    if item.get_closest_marker("parity"):
        return [(item.path, 12), (item.path.parent, 2)]
    if item.get_closest_marker("lab"):
        return [(("lab", item.path), 8)]
    return [(("long", table), 8), (("long", item.path.parent), 8)] if item.get_closest_marker("long") else []


@pytest.hookimpl(tryfirst=True)
def pytest_collection_modifyitems(config: pytest.Config, items: list[pytest.Item]) -> None:
    """Carry out the markers and `--passed`."""
    counts: Counter[object] = Counter()

    def is_left_out(key: object, step: int) -> bool:
        counts[key] += 1
        return bool((counts[key] - 1) % step)

    for item in items:
        table = item.parent, item.originalname
        if (sweep := item.get_closest_marker("sweep")) and is_left_out(("sweep", table), sweep.args[0]):
            item.add_marker(pytest.mark.long)
        if not item.get_closest_marker("slow") and any(is_left_out(*each) for each in _sampling(item, table)):
            item.add_marker(pytest.mark.slow)
        for name in ("lab", "parity"):
            if item.get_closest_marker(name) and not _mentions(item.path, f"mark.{name}"):
                raise pytest.UsageError(f"{item.path} must name `pytest.mark.{name}` itself, or make would not run it")
        if item.get_closest_marker("slow"):
            item.add_marker(pytest.mark.timeout(SLOW_SECONDS))
        if missing := [name for mark in item.iter_markers("needs") for name in mark.args if not shutil.which(name)]:
            item.add_marker(pytest.mark.skip(reason=f"not installed: {', '.join(missing)}"))
    if (path := config.getoption("passed")) and path.exists():
        passed = set(path.read_text().splitlines())
        items[:] = [item for item in items if item.nodeid not in passed or item.get_closest_marker("equipped")]


@pytest.hookimpl(wrapper=True, tryfirst=True)
def pytest_terminal_summary(terminalreporter, config: pytest.Config):
    """End with what the skipped tests need."""
    yield
    if skipped := terminalreporter.stats.get("skipped"):
        terminalreporter.write_line(skips.summary([report.longrepr[2] for report in skipped]))
    if path := config.getoption("passed"):
        with path.open("a") as file:
            file.writelines(f"{report.nodeid}\n" for report in terminalreporter.stats.get("passed", ()))


@pytest.fixture(scope="session", autouse=True)
def _own_state_directory():
    """Keep the runs of tests that inherit the environment out of the user's history."""
    with tempfile.TemporaryDirectory(ignore_cleanup_errors=True) as state, pytest.MonkeyPatch.context() as patch:
        patch.setenv("XDG_STATE_HOME", state)
        yield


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
