"""CI runs every function, and a sample of each costly table."""

from __future__ import annotations

import shutil
import subprocess
import sys
from pathlib import Path

import pytest
from selection import function_of, sample

ROWS = [f"t.py::test_x[{number}]" for number in range(400)]


@pytest.mark.parametrize("share", [0, 0.001, 0.5, 1])
def test_a_table_keeps_a_case(share):
    assert sample("seed", dict.fromkeys(ROWS[:2], share))


def test_a_seed_chooses_its_own_share_of_the_cases():
    one, again, other = (sample(seed, dict.fromkeys(ROWS, 0.1)) for seed in ("a", "a", "b"))
    assert one == again != other
    assert 20 < len(one) < 60


def test_new_cases_do_not_change_which_others_run():
    before, after = sample("a", dict.fromkeys(ROWS[200:], 0.1)), sample("a", dict.fromkeys(ROWS, 0.1))
    assert after & set(ROWS[200:]) == before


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


@pytest.fixture
def suite(tmp_path):
    """Return a function that runs `TESTS` under our conftest.py, and returns how that has ended and what has passed."""
    here, passed = Path(__file__).parent, tmp_path / "passed"
    shutil.copy(here / "conftest.py", tmp_path)
    shutil.copy(here.parent / "pyproject.toml", tmp_path)
    (tmp_path / "test_x.py").write_text(TESTS)

    def run(*words, **variables):
        argv = [sys.executable, "-m", "pytest", "-q", f"--passed={passed}", "test_x.py", *words]
        environ = {"PYTHONPATH": f"{here}/support:{here.parent}/examples", **variables}
        done = subprocess.run(argv, cwd=tmp_path, env=environ, capture_output=True, text=True, check=False)
        return done, [line.partition("::")[2] for line in passed.read_text().splitlines()]

    return run


@pytest.mark.long
def test_a_run_is_complete_once_every_function_that_is_not_heavy_has_passed(suite):
    _, passed = suite("--sample=7", "-m", "not long")
    assert len(passed) == 42
    done, _ = suite("--complete")
    assert done.returncode == 1
    assert "NOT PASSED: test_x.py::test_costly" in done.stdout

    _, passed = suite("--sample=7")
    assert len(passed) == len(set(passed)) < 50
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
