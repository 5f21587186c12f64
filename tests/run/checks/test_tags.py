"""A tag on the command line that matches no task gets a warning."""

from __future__ import annotations

import re

import pytest

PLAIN = "{debug: {}, tags: [conf, 7]}"
INCLUDE = "{include_tasks: inner.yml, tags: outer}"


@pytest.mark.long
@pytest.mark.parametrize(("task", "words", "expected"), [
    pytest.param(PLAIN, "--tags cnof,conf --skip-tags x", ["--tags cnof", "--skip-tags x"], id="typos"),
    pytest.param(PLAIN, "--tags conf,7,play,role", [], id="tags of a task, a play and a role"),
    pytest.param(PLAIN, "--tags all,always,never,tagged --skip-tags untagged", [], id="special tags"),
    pytest.param(PLAIN, "--skip-tags molecule-notest,notest", [], id="what Molecule always skips"),
    pytest.param("{debug: {}, tags: '{{ \"x\" }}'}", "--tags x", [], id="a template"),
    pytest.param(INCLUDE, "--tags outer,inner", [], id="a tag in an include"),
    pytest.param(INCLUDE, "--skip-tags inner", [], id="a skipped tag in an include"),
    pytest.param(INCLUDE, "--tags role --skip-tags inner", [], id="a skipped tag in an include that is not entered"),
    pytest.param(INCLUDE, "--tags inner", ["--tags inner"], id="an include that is not entered runs nothing"),
])  # fmt: skip
def test_a_tag_that_matches_no_task_is_warned_of(pyplay, task, words, expected):
    pyplay.write({
        "site.yml": f"[{{hosts: localhost, gather_facts: false, tags: play, roles: [{{role: r, tags: role}}], tasks: [{task}]}}]",
        "roles/r/tasks/main.yml": "[{debug: {}}]",
        "inner.yml": "[{debug: {}, tags: inner}]",
    })  # fmt: skip
    done = pyplay("site.yml", *words.split())
    assert (done.code, re.findall(r"warning\[unused-tag\]: (.*) matches no task", done.err)) == (0, expected), done
