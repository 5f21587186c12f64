"""A pytest plugin that finds which mutants each test notices. `tests/mutants/run.py` starts it, once for each core.

A test first runs with all mutants on that are still alive. Most tests pass, so the whole hunt costs little more than one run
of the suite. If a test fails, but passes without mutants, those that it reaches are halved until one is left.
"""

from __future__ import annotations

import hashlib
import itertools
import math
import os
import shutil
import time
from pathlib import Path

import pytest
from selection import COSTLY

NEAREST = tuple(
    f"tests/{name}"
    for name in ("scheduler", "language/variables", "ledger", "modules", "state", "run", "history", "resume")
)
TOP = Path(os.environ["MUTANTS"])
"""It has `alive/NUMBER`, `caught/NUMBER` and the switches of each process."""
DEADLINE = float(os.environ["MUTANTS_DEADLINE"])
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


def _hunt(item, following, patience):
    """Find the mutants that `item` notices. Give up and return False if one run of it takes over `patience` seconds."""
    if _passes(item, _numbers(TOP / "alive"), 120 if _is_costly(item) else 15, following):
        return True
    (PLACE / "reached").mkdir()
    (PLACE / "reached").chmod(0o777)
    start = time.monotonic()
    is_usable = _passes(item, [], 120) or _passes(item, [], 120)  # the first may have had a spoilt fixture
    seconds, reached = time.monotonic() - start, _numbers((PLACE / "reached").rename(PLACE / "ended"))
    shutil.rmtree(PLACE / "ended")
    if seconds > patience:
        return False
    if is_usable:
        _halve(item, reached, 3 + 3 * seconds)
    else:
        with (TOP / "unusable").open("a") as file:
            print(item.nodeid, file=file)
    return True


def _hunt_file(items, patience):
    """Return the tests from the first one that is too slow to be repeated, or at which the time is up."""
    for index, (item, following) in enumerate(itertools.pairwise([*items, None])):
        if time.time() > DEADLINE or not _hunt(item, following, patience):
            return items[index:]
    return []


def _order(item):
    return _is_costly(item), next((n for n, start in enumerate(NEAREST) if item.nodeid.startswith(start)), len(NEAREST))


@pytest.hookimpl(tryfirst=True)
def pytest_runtestloop(session):
    """Run the cheap and near tests first. The process that comes to a file first takes it.

    Halving repeats a test about ten times. So a slow one waits until the end, when its mutants may have been caught.
    """
    waiting = []
    for key, group in itertools.groupby(sorted(session.items, key=_order), lambda item: (item.path, _is_costly(item))):
        try:
            (TOP / hashlib.sha256(repr(key).encode()).hexdigest()).mkdir()
        except FileExistsError:
            continue
        waiting.append(_hunt_file(list(group), patience=5))
    with (TOP / "not run").open("a") as file:
        file.writelines(f"{item.nodeid}\n" for items in waiting for item in _hunt_file(items, math.inf))
    (PLACE / "finished").mkdir(parents=True)
    return True


@pytest.hookimpl(wrapper=True, tryfirst=True)
def pytest_runtest_makereport(item):
    report = yield
    item.stash[_has_failed] |= report.failed
    return report
