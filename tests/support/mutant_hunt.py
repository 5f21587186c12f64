"""A pytest plugin that finds which mutants each test notices. `tests/mutants/run.py` starts it, once for each core.

A test first runs with all mutants on that are still alive. Most tests pass, so the whole hunt costs little more than one run
of the suite. If a test fails, but passes without mutants, those that it reaches are halved until one is left.
"""

from __future__ import annotations

import hashlib
import itertools
import os
import shutil
import time
from pathlib import Path

import pytest
from selection import COSTLY

NEAREST = tuple(f"tests/{name}" for name in ("scheduler", "language/variables", "ledger", "modules", "planning"))
TOP = Path(os.environ["MUTANTS"])
"""It has `alive/NUMBER`, `caught/NUMBER` and the switches of each process."""
PLACE = TOP / str(os.nice(0))
_has_failed = pytest.StashKey[bool]()


def _numbers(directory):
    return sorted(path.name for path in directory.iterdir())


def _is_costly(item):
    return any(map(item.get_closest_marker, COSTLY))


def _passes(item, mutants, seconds, following=None):
    """Run a test with `mutants` on. Without `following`, its fixtures end with it."""
    (PLACE / "on").mkdir(parents=True)
    for number in mutants:
        (PLACE / "on" / number).touch()
    item.add_marker(pytest.mark.timeout(seconds), append=False)
    item.stash[_has_failed] = False
    item.ihook.pytest_runtest_protocol(item=item, nextitem=following)
    shutil.rmtree(PLACE / "on")
    return not item.stash[_has_failed]


def _halve(item, suspects, seconds):
    for half in suspects[::2], suspects[1::2]:
        alive = [number for number in half if (TOP / "alive" / number).exists()]
        if not alive or _passes(item, alive, seconds):
            continue
        if alive[1:]:
            _halve(item, alive, seconds)
        elif not _passes(item, alive, seconds + 10) and _passes(item, [], seconds):  # so it was no accident
            (TOP / "caught" / alive[0]).write_text(item.nodeid)
            (TOP / "alive" / alive[0]).unlink(missing_ok=True)


def _hunt(item, following):
    if _passes(item, _numbers(TOP / "alive"), 120 if _is_costly(item) else 15, following):
        return
    (PLACE / "reached").mkdir()
    (PLACE / "reached").chmod(0o777)
    start = time.monotonic()
    is_usable = _passes(item, [], 120) or _passes(item, [], 120)  # the first may have had a spoilt fixture
    reached = _numbers((PLACE / "reached").rename(PLACE / "ended"))
    shutil.rmtree(PLACE / "ended")
    if is_usable:
        _halve(item, reached, 3 + 3 * (time.monotonic() - start))
    else:
        with (TOP / "unusable").open("a") as file:
            print(item.nodeid, file=file)


@pytest.hookimpl(tryfirst=True)
def pytest_runtestloop(session):
    """Run the cheap and near tests first. The process that comes to a file first takes it."""
    items = sorted(session.items, key=lambda item: (_is_costly(item), not item.nodeid.startswith(NEAREST)))
    for key, group in itertools.groupby(items, lambda item: (item.path, _is_costly(item))):
        try:
            (TOP / hashlib.sha256(repr(key).encode()).hexdigest()).mkdir()
        except FileExistsError:
            continue
        for item, following in itertools.pairwise([*group, None]):
            _hunt(item, following)
    (PLACE / "finished").mkdir(parents=True)
    return True


@pytest.hookimpl(wrapper=True, tryfirst=True)
def pytest_runtest_makereport(item):
    report = yield
    item.stash[_has_failed] |= report.failed
    return report
