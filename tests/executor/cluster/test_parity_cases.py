"""The cases that are compared with ansible-core give the same results on a cluster as in the forked pool."""

from __future__ import annotations

import shutil

import pytest
from starts import PYPLAY
from test_parity import CASES, command_lines, files, prepare, run, without


@pytest.mark.long
@pytest.mark.parametrize("case", sorted(CASES.iterdir()), ids=lambda path: path.name)
def test_a_case_gives_the_same_results(case, cluster, tmp_path):
    ignored = set((case / "ignored").read_text().split()) if (case / "ignored").exists() else set()
    seen = []
    for executor in "local", cluster.url:
        prepare(case, project := tmp_path / "project")
        outcomes = [run([*PYPLAY, "--executor", executor], project, words) for words in command_lines(case)]
        seen.append(([(without(each.tasks, ignored), each.recap, each.code) for each in outcomes], files(project)))
        shutil.rmtree(project)
    assert seen[1] == seen[0]
