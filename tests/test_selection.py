"""CI runs every function, and a sample of each costly table."""

from __future__ import annotations

import os
import shutil
import subprocess
import sys
from collections import Counter
from pathlib import Path

import pytest
from baseline import baseline_commit, has_baseline, last_release
from selection import COMMITS_PER_TURN, function_of, is_due

HERE = Path(__file__).parent


@pytest.mark.parametrize("landing", [20, 64, 128, 199, 200])
@pytest.mark.parametrize("step", [2, 32])
def test_each_case_has_its_turn_however_many_commits_land_at_once(landing, step):
    turns = {commits // COMMITS_PER_TURN for commits in range(1000, 1000 + step * COMMITS_PER_TURN, landing)}
    for number in range(100):
        assert sum(is_due(f"{number:x}", step, turn) for turn in turns) == 1


def test_the_baseline_is_not_older_than_the_last_release():
    root = HERE.parent
    if not has_baseline(root):
        pytest.skip("git lacks the baseline")
    subprocess.run(
        ["git", "merge-base", "--is-ancestor", last_release(root), baseline_commit(root)], cwd=root, check=True
    )


TESTS = """
import pytest
from seeds import seeds

@pytest.mark.parametrize("row", range(40))
def test_cheap(row): pass

@pytest.mark.long
@pytest.mark.parametrize("row", [*range(40), pytest.param("server", marks=pytest.mark.heavy)])
def test_costly(row): pass

@pytest.mark.heavy
def test_slow(): pass

@pytest.mark.parametrize("seed", seeds([1], fresh=3))
def test_one_oracle(seed): pass

@pytest.mark.sweep
@pytest.mark.parametrize("row", range(2))
def test_another(row): pass
"""


def commit_baseline(directory, files):
    git = f"git init -q && git add {files} && git -c user.name=a -c user.email=a@b commit -qm a && git tag v1"
    subprocess.run(git, shell=True, cwd=directory, env={"PATH": os.environ["PATH"]}, check=True)


@pytest.fixture
def suite(tmp_path):
    """Return a function that runs `TESTS` under our conftest.py, and returns how that has ended and what has passed."""
    passed, support = tmp_path / "passed", tmp_path / "support"
    shutil.copy(HERE / "conftest.py", tmp_path)
    shutil.copy(HERE.parent / "pyproject.toml", tmp_path)
    (tmp_path / "test_x.py").write_text(TESTS)
    support.mkdir()
    for name in "selection.py", "case_digests.py", "baseline.py":
        shutil.copy(HERE / "support" / name, support)
    (tmp_path / "tests").mkdir()
    (tmp_path / "tests/baseline.txt").write_text("v1\n")

    def run(*words, **variables):
        argv = [sys.executable, "-m", "pytest", "-q", f"--passed={passed}", "test_x.py", *words]
        search_path = f"{support}:{HERE}/support:{HERE.parent}/examples"
        environ = {"PATH": os.environ["PATH"], "PYTHONPATH": search_path, **variables}
        done = subprocess.run(argv, cwd=tmp_path, env=environ, capture_output=True, text=True, check=False)
        return done, [line.partition("::")[2] for line in passed.read_text().splitlines()]

    return run


@pytest.mark.long
@pytest.mark.needs("git")
def test_a_run_is_complete_once_every_function_that_is_not_heavy_has_passed(suite, tmp_path):
    commit_baseline(tmp_path, "pyproject.toml")  # so all cases are new
    _, passed = suite("--sample=7", "-m", "not long")
    assert len(passed) == 42
    done, _ = suite("--complete")
    assert done.returncode == 1
    assert "NOT PASSED: test_x.py::test_costly" in done.stdout

    _, passed = suite("--sample=7")
    assert len(passed) == len(set(passed)) == 83
    assert {"test_slow", "test_costly[server]"}.isdisjoint(passed)
    done, _ = suite("--complete")
    assert done.returncode == 0
    assert "left to test-all: test_x.py::test_slow" in done.stdout


@pytest.mark.long
def test_a_search_takes_its_functions_in_turns_until_its_time_is_up(suite):
    done, passed = suite("--search", PYPLAY_SEED="7", PYPLAY_DEADLINE="1")
    assert (done.returncode, passed) == (0, [])
    assert "The time of the search is up" in done.stdout

    _, passed = suite("--search", PYPLAY_SEED="7")
    functions = list(map(function_of, passed))
    assert set(functions[:2]) == set(functions[2:4]) == {"test_one_oracle", "test_another"}
    assert functions[4:] == ["test_one_oracle"]
    assert "test_one_oracle[1]" not in passed


@pytest.mark.long
@pytest.mark.parametrize("marker", ["sample", "sample(0)", "sample('4')"])
def test_a_wrong_sample_marker_fails_its_test(suite, tmp_path, marker):
    (tmp_path / "test_x.py").write_text(f"import pytest\n@pytest.mark.{marker}\ndef test_x(): pass\n")
    done, _ = suite("--sample=7")
    assert done.returncode == 1
    assert "takes one whole number" in done.stdout


TABLES = """
import os, sys
from pathlib import Path
import pytest

pytestmark = pytest.mark.long
DATA = Path(__file__).with_name("data")
NAMED = {f"n{number}": {"text": "old"} for number in range(9)}

@pytest.mark.parametrize("row", [{"n": number, "in": {"a", "b", "c"}} for number in range(9)])
def test_values(row): pass

@pytest.mark.parametrize("name", NAMED)
def test_named(name): pass

@pytest.mark.parametrize("path", sorted(DATA.iterdir()), ids=lambda path: path.name)
def test_paths(path): pass

@pytest.mark.parametrize("stem", sorted(path.stem for path in DATA.iterdir()))
def test_stems(stem): pass

@pytest.mark.parametrize("row", [
    lambda: "first",
    lambda: "second",
    [object(), sys.executable, __file__],
], ids="abc")
def test_code(row): pass
"""


@pytest.mark.long
@pytest.mark.needs("git")
def test_new_and_changed_cases_run_until_the_baseline_has_them(suite, tmp_path):
    tests, data = tmp_path / "tests/test_y.py", tmp_path / "tests/data"
    data.mkdir()
    tests.write_text(TABLES)
    for number in range(9):
        (data / f"d{number}.yml").write_text("old")
    assert "Git lacks the baseline" in suite("--sample=0", tests)[0].stdout
    (tmp_path / "passed").write_text("")
    commit_baseline(tmp_path, "tests pyproject.toml")

    def sample():
        done, _ = suite("--sample=0", "--collect-only", tests)
        return {line.partition("::test_")[2] for line in done.stdout.splitlines() if "test_y.py::" in line}

    before = sample()
    counts = Counter(map(function_of, before))
    assert len(counts) == 5
    assert max(counts.values()) <= 2

    edited = TABLES.replace('"second"', '"third"').replace('[{"n"', '[{"new": 1}, {"new": 2}] + [{"n"')
    tests.write_text(edited + 'NAMED["n5"]["text"] = "new"\n')
    (data / "d7.yml").write_text("new")
    changed = {"values[row0]", "values[row1]", "named[n5]", "paths[d7.yml]", "stems[d7]", "code[b]"}
    after = sample()
    assert changed.isdisjoint(before - {"values[row0]"})
    assert changed <= after
    assert len(after - changed) <= len(before)
