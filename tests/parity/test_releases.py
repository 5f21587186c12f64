"""The comparison of two releases finds what differs. `make test-release` runs it on real releases."""

import shlex
import shutil
import sys

import pytest
from random_modules.draw import Draw
from random_modules.runs import Pair
from random_projects.generate import Project
from releases.compare import INTENDED, Releases
from releases.install import ROOT, WORKING_TREE, Release, last_release, numbers

LOCAL = {"ansible_connection": "local", "ansible_python_interpreter": sys.executable}


@pytest.fixture
def releases(tmp_path):
    """The working tree twice. Tasks see the variable RELEASE only under the new one."""
    python = tmp_path / "python"
    python.write_text(f'#!/bin/sh\nRELEASE=new exec {shlex.quote(sys.executable)} "$@"\n')
    python.chmod(0o755)
    return Releases(tmp_path, WORKING_TREE, Release(str(python), ROOT))


@pytest.mark.long
@pytest.mark.skipif(not shutil.which("lsattr"), reason="the cases need GNU find and lsattr")
def test_only_the_module_case_that_differs_is_reported(releases, tmp_path):
    cases = [
        Draw("copy", "case", [], {"dest": "$D/t", "content": content}, {"runs": ["first"]})
        for content in ("same", "<{{ lookup('env', 'RELEASE') }}>")
    ]
    same, other = releases.modules(Pair(tmp_path, "", {}), cases)
    assert (same.lines, same.differs) == ([], False)
    assert "first host: ['./t: size=5', './t:1:<new>'] for ['./t: size=2', './t:1:<>']" in other.lines


@pytest.mark.long
@pytest.mark.full
def test_a_run_an_apply_and_the_next_plan_are_compared(releases):
    tasks = [
        {"file": {"path": "{{ playbook_dir }}/out", "state": "directory"}},
        {"copy": {"dest": "{{ playbook_dir }}/out/f", "content": "<{{ lookup('env', 'RELEASE') }}>"}},
        {"name": "last", "fail": {}, "when": "lookup('env', 'RELEASE') == 'new' and fails"},
    ]

    def project(*, fails):
        play = {"hosts": "a", "gather_facts": False, "vars": {"fails": fails}, "tasks": tasks}
        return Project({"hosts.yml": {"all": {"hosts": {"a": LOCAL}}}, "site.yml": [play]})

    (ran,) = releases.runs({"example": project(fails=True)})
    assert "run.exit code: 2 for 0" in ran.lines
    assert "run.status.a[2]: 'TASK [last] fatal' for 'TASK [last] skipping'" in ran.lines
    assert any(line.startswith("run.files.out/f: ") for line in ran.lines)
    applied = "\n".join(releases.apply("example", project(fails=False)).lines)
    assert "apply.files.out/f: " in applied
    assert "only the new plan has the exit code 2" in applied
    assert "update " in applied


def test_the_changelog_has_the_last_release_and_each_one_with_intended_differences():
    changelog = (ROOT / "CHANGELOG.md").read_text(encoding="utf-8")
    newest = next(line for line in changelog.splitlines() if line.startswith("## ") and "commit" in line)
    assert newest.endswith(f" {last_release()})")
    for version, entries in INTENDED.items():
        assert f"\n## {version} " in changelog
        assert numbers(version) <= WORKING_TREE.version
        assert all(entry["reason"] and entry["case"] for entry in entries)
