"""The cases of the parity suite give the same results under the graph strategy as under linear."""

from __future__ import annotations

import shutil
import sys
from contextlib import closing
from typing import TYPE_CHECKING, Any

import pytest
from random_projects.compare import first_difference, read
from random_projects.file_tasks import file_project
from random_projects.runs import Server
from seeds import seeds
from test_parity import CASES, command_lines, files, prepare, run, without

if TYPE_CHECKING:
    from pathlib import Path


def results(case: Path, directory: Path, strategy: str) -> list[Any]:
    """Return the outcome of each command line. Only graph shows and counts the tasks that a failure leaves out."""
    prepare(case, directory)
    ignored = set((case / "ignored").read_text().split()) if (case / "ignored").exists() else set()
    outcomes: list[Any] = []
    for arguments in command_lines(case):
        outcome = run([sys.executable, "-m", "pyplay"], directory, arguments, ANSIBLE_STRATEGY=strategy)
        recap = {host: [word for word in line.split() if "skipped" not in word] for host, line in outcome.recap.items()}
        outcomes += [
            *(task for task in without(outcome.tasks, ignored) if task[1]),
            recap,
            outcome.code,
            files(directory),
        ]
    shutil.rmtree(directory)
    return outcomes


@pytest.mark.long
@pytest.mark.gate_cases("inventory_changes")
@pytest.mark.parametrize("case", sorted(CASES.iterdir()), ids=lambda path: path.name)
def test_graph_does_what_linear_does(case: Path, tmp_path: Path) -> None:
    assert results(case, tmp_path / "case", "graph") == results(case, tmp_path / "case", "linear")


@pytest.mark.full
@pytest.mark.parametrize("batch", seeds(range(5), fresh=10))
def test_random_tasks_on_few_paths_end_as_under_linear(batch: int, tmp_path: Path) -> None:
    linear, graph = (Server(sys.executable, "pyplay", tmp_path, {"ANSIBLE_STRATEGY": s}) for s in ("linear", "graph"))
    with closing(linear), closing(graph):
        for seed in 2 * batch, 2 * batch + 1:
            expected, actual = (read(*server.run(file_project(seed))) for server in (linear, graph))
            assert expected.code == 0
            assert first_difference(expected, actual) is None, f"seed {seed}"
