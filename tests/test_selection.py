"""Markers and names alone decide which cases the gate, a shard of the full suite and a search run."""

from __future__ import annotations

import os
import shutil
import subprocess
import sys
from pathlib import Path
from types import SimpleNamespace

import pytest
from selection import function_of, in_shard

HERE = Path(__file__).parent

TESTS = """
import pytest
from seeds import seeds

def test_cheap(): pass

@pytest.mark.full
def test_costly(): pass

@pytest.mark.gate_cases("a")
@pytest.mark.parametrize("row", "abc")
def test_mostly_costly(row): pass

@pytest.mark.full_cases("c")
@pytest.mark.parametrize("row", "abc")
def test_mostly_cheap(row): pass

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
    passed = tmp_path / "passed"
    shutil.copy(HERE / "conftest.py", tmp_path)
    shutil.copy(HERE.parent / "pyproject.toml", tmp_path)
    (tmp_path / "test_x.py").write_text(TESTS)

    def run(*words, **variables):
        argv = [sys.executable, "-m", "pytest", "-q", f"--passed={passed}", "test_x.py", *words]
        search_path = f"{HERE}/support:{HERE.parent}/examples"
        environ = {"PATH": os.environ["PATH"], "PYTHONPATH": search_path, **variables}
        done = subprocess.run(argv, cwd=tmp_path, env=environ, capture_output=True, text=True, check=False)
        return done, [line.partition("::")[2] for line in passed.read_text().splitlines()]

    return run


def expression_of(suite_name):
    """Return the expression of markers that the Makefile has for a suite."""
    return (HERE.parent / "Makefile").read_text().partition(f"\nSUITE_{suite_name} = ")[2].partition("\n")[0]


@pytest.mark.long
@pytest.mark.full
@pytest.mark.parametrize(
    ("name", "expected"),
    [
        ("gate", "cheap mostly_costly[a] mostly_cheap[a] mostly_cheap[b] one_oracle[1]"),
        ("full", "costly mostly_costly[b] mostly_costly[c] mostly_cheap[c] slow"),
    ],
    ids=["gate", "full"],
)
def test_each_case_except_a_sweep_is_in_one_suite(suite, name, expected):
    _, passed = suite("-m", expression_of(name))
    assert [case.removeprefix("test_") for case in passed] == expected.split()


def test_each_function_is_in_one_shard_whatever_else_is_collected():
    items = [SimpleNamespace(nodeid=f"test_x.py::test_{number}[{row}]") for number in range(100) for row in "ab"]
    shards = [in_shard(items, number, 4) for number in range(1, 5)]
    assert sorted(item.nodeid for shard in shards for item in shard) == sorted(item.nodeid for item in items)
    for number, shard in enumerate(shards, 1):
        assert len(shard) > len(items) / 8
        assert in_shard(items[1::2], number, 4) == shard[1::2]


@pytest.mark.long
@pytest.mark.full
def test_a_marker_that_names_no_case_is_an_error(suite, tmp_path):
    (tmp_path / "test_x.py").write_text(TESTS.replace('gate_cases("a")', 'gate_cases("d")'))
    done, passed = suite()
    assert (done.returncode, passed) == (2, [])
    assert "test_mostly_costly: gate_cases names no case with ['d']" in done.stdout


@pytest.mark.long
def test_a_skipped_test_fails_the_full_suite(suite, tmp_path):
    (tmp_path / "test_x.py").write_text("import pytest\ndef test_x(): pytest.skip('lacks a program')\n")
    done, _ = suite("--no-skips")
    assert done.returncode == 1
    assert "lacks a program" in done.stdout


@pytest.mark.long
@pytest.mark.full
def test_a_search_takes_its_functions_in_turns_until_its_time_is_up(suite):
    done, passed = suite("--search", PYPLAY_SEED="7", PYPLAY_DEADLINE="1")
    assert (done.returncode, passed) == (0, [])
    assert "The time of the search is up" in done.stdout

    _, passed = suite("--search", PYPLAY_SEED="7")
    functions = list(map(function_of, passed))
    assert set(functions[:2]) == set(functions[2:4]) == {"test_one_oracle", "test_another"}
    assert functions[4:] == ["test_one_oracle"]
    assert "test_one_oracle[1]" not in passed
