"""The cases that are compared with ansible-core give the same results on a cluster as in the forked pool."""

from __future__ import annotations

import re
import shutil

import pytest
from starts import PYPLAY
from test_parity import CASES, command_lines, files, prepare, run, without


@pytest.mark.long
@pytest.mark.gate_cases("inventory_changes")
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


@pytest.mark.long
@pytest.mark.full
def test_workers_see_rewritten_variable_files_as_the_pool_does(cluster, pyplay):
    pyplay.write({
        "host_vars/h1.yml": "v: old", "host_vars/h2.yml": "v: old", "a.yml": "w: old",
        "site.yml": """
            - hosts: h1
              gather_facts: false
              vars_files: [a.yml]
              tasks:
                - debug: {msg: "@{{ hostvars.h2.v }}@"}
                - shell: cd {{ playbook_dir }}; sed -i s/old/new/ a.yml host_vars/*
                - debug: {msg: "@{{ w }}@"}
            - hosts: h2
              gather_facts: false
              tasks: [debug: {msg: "@{{ hostvars.h1.v }} {{ v }}@"}]
        """,
    })  # fmt: skip
    done = pyplay("site.yml", "-i", "h1,h2", "-c", "local", "--executor", cluster.url)
    assert re.findall(r'"msg": "@(.*)@"', done.out) == ["old", "new", "old new"], done.out + done.err
