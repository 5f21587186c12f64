"""The unchanged files of a tree are read in batches, and are planned, checked and recorded like any others."""

import json
import sys
from contextlib import closing

import pytest
from ledger_rows import KEY, ledger_at

NAMES = [f"d{number % 4}/f{number}" for number in range(24)]
CALL_START = b'{"ANSIBLE_MODULE_ARGS": {"'  # the bare name also occurs in the code that a host gets
COPY = {"copy": {"src": "tree/", "dest": "there", "mode": "0644"}}


@pytest.fixture
def project(pyplay):
    """A project whose tree is on the host already. The file `sent` gets all that the host is sent."""
    pyplay.write({f"{top}/{name}": name for top in ("tree", "there") for name in NAMES})
    for name in NAMES:
        (pyplay.root / "there" / name).chmod(0o644)
    pyplay.write({"python": f'#!/bin/sh\ntee -a "$(dirname "$0")/sent" | "{sys.executable}" "$@"\n'})
    (pyplay.root / "python").chmod(0o755)
    pyplay.environ["PYPLAY_KEY"] = KEY
    return pyplay


def write_site(project, *tasks):
    variables = {"ansible_python_interpreter": "{{ playbook_dir }}/python"}
    project.write(
        {"site.yml": json.dumps([{"hosts": "localhost", "gather_facts": False, "vars": variables, "tasks": tasks}])}
    )


def calls_sent(project):
    count = (project.root / "sent").read_bytes().count(CALL_START)
    (project.root / "sent").unlink()
    return count


def planned(project):
    step = json.loads(project("plan", "site.yml", "--json", "-o", "x.plan").out)["groups"][0]["steps"][-1]
    return {each["id"].partition("/there/")[2]: each["change"] for each in step["resources"]}


@pytest.mark.long
def test_only_the_files_that_change_get_a_call_of_their_own(project):
    write_site(project, COPY)
    project.write({"there/d1/f1": "old", "tree/d2/new": "new"})
    (project.root / "there/d3/f3").chmod(0o600)
    changes = {"d1/f1": "update", "d2/new": "create", "d3/f3": "update"}
    assert planned(project) == dict.fromkeys(["", "d0", "d1", "d2", "d3", *NAMES], "none") | changes
    assert calls_sent(project) == 3 + len(changes)  # the top, its directories, and its files
    assert "Applied: 1 created, 2 updated." in project("apply", "x.plan").out
    assert calls_sent(project) == 6 + len(changes)  # and the first comparison, and two for the last reading
    with closing(ledger_at(project.root / ".pyplay/ledger.db")) as ledger:
        assert len(ledger.entries("localhost")) == 5 + len(NAMES) + 1
    assert "Applied: no changes." in project("apply", "site.yml", "--auto-approve").out
    calls_sent(project)
    assert "30 unchanged" in project("plan", "site.yml", "--no-refresh").out
    assert not (project.root / "sent").exists()
    project.write({"there/d0/f8": "edited"})
    assert "d0/f8" in project("drift").out


@pytest.mark.parametrize(
    ("options", "changed"),
    [
        ({}, {"d1/f1", "d2/f2", "d3/f3"}),
        ({"mode": "u+x"}, set(NAMES) - {"d3/f3"}),
        ({"mode": "preserve"}, {"d1/f1", "d2/f2", "d3/f3"}),
        ({"force": False}, set()),
    ],
)
@pytest.mark.long
@pytest.mark.gate_cases("options0-changed0", "options3-changed3")
def test_a_file_counts_as_unchanged_only_if_a_run_leaves_it_alone(project, options, changed):
    write_site(project, {"copy": COPY["copy"] | options})
    there = project.root / "there"
    for name in NAMES:
        (project.root / "tree" / name).chmod(0o644)
    project.write({"there/d1/f1": "old"})
    (there / "d2/f2").unlink()
    (there / "d2/f2").symlink_to(project.root / "tree/d2/f2")
    (there / "d3/f3").chmod(0o744)
    assert {name for name, change in planned(project).items() if change != "none"} == changed
    before = {name: (there / name).lstat()[:2] for name in NAMES}  # mode and inode
    assert project("site.yml").code == 0
    assert {name for name in NAMES if (there / name).lstat()[:2] != before[name]} == changed


@pytest.mark.parametrize("change", ["echo other > there/d2/f6", "chmod 600 there/d2/f6", "rm there/d2/f6"])
@pytest.mark.long
@pytest.mark.gate_cases("echo other > there/d2/f6")
def test_a_file_that_changes_after_the_plan_stops_a_strict_apply(project, change):
    write_site(project, {"shell": change, "changed_when": False}, COPY)
    applied = project("apply", "site.yml", "--auto-approve", "--strict")
    assert (applied.code, "d2/f6" in applied.out) == (6, True), applied


@pytest.mark.long
def test_the_only_diff_below_several_files_names_its_file(project):
    write_site(project, COPY)
    project.write({"there/d1/f1": "old"})
    assert "--- before" not in project("plan", "site.yml").out
    (project.root / "there/d3/f3").chmod(0o664)
    assert "--- before: there/d1/f1" in project("plan", "site.yml").out


@pytest.mark.long
@pytest.mark.full
def test_a_copy_that_stops_has_recorded_all_that_it_changed(project):
    write_site(project, {"shell": "echo other > there/d1/f5", "changed_when": False}, COPY)
    project.write({f"tree/{name}": "new" for name in NAMES})
    assert project("apply", "site.yml", "--auto-approve", "--strict").code == 6
    assert (project.root / "there/d0/f0").read_text() == "new"
    assert project("undo", "last", "--auto-approve").code == 0
    texts = {name: (project.root / "there" / name).read_text() for name in NAMES}
    assert texts == {name: name for name in NAMES} | {"d1/f5": "other\n"}


@pytest.mark.long
@pytest.mark.parametrize(
    "task",
    [
        {"copy": {"src": "{{ playbook_dir }}/tree/", "dest": "{{ playbook_dir }}/there", "remote_src": True}},
        {"file": {"path": "there", "mode": "0700", "recurse": True}},
    ],
)
def test_an_undo_admits_that_it_leaves_a_recursive_change(project, task):
    write_site(project, task)
    project.write({"tree/d0/f0": "new"})
    assert project("apply", "site.yml", "--auto-approve").code == 0
    undone = project("undo", "last", "--auto-approve")
    assert (
        undone.code,
        "cannot be undone: recursive changes to the directory's contents are not recorded" in undone.out,
    ) == (2, True), undone


@pytest.mark.long
def test_files_that_an_earlier_task_removes_are_planned_again(project):
    write_site(
        project,
        {"file": {"path": f"{project.root}/there/d1", "state": "absent"}},
        {"copy": {**COPY["copy"], "dest": f"{project.root}/there"}},
    )
    created = {name for name, change in planned(project).items() if change != "none"}
    assert created == {"d1", *NAMES[1::4]}
    assert project("apply", "x.plan").code == 0
    assert (project.root / "there/d1/f5").read_text() == "d1/f5"


@pytest.mark.long
def test_a_run_records_the_unchanged_files_once(project):
    write_site(project, COPY)
    for _ in range(2):
        assert "changed=0" in project("site.yml", PYPLAY_LEDGER="always").out
        assert calls_sent(project) == 3
        with closing(ledger_at(project.root / ".pyplay/ledger.db")) as ledger:
            assert [entry.version for entry in ledger.entries("localhost").values()] == [1] * (5 + len(NAMES))


@pytest.mark.long
@pytest.mark.full
def test_a_large_tree_is_destroyed_in_batches_between_which_an_interrupt_can_stop_it(project):
    project.write({f"large/f{number}": "" for number in range(250)})
    write_site(project, {"copy": {"src": "large/", "dest": "copied"}})
    # The wrapper would be asked for its Python again after each of the files.
    assert (
        project("apply", "site.yml", "--auto-approve", "-e", f"ansible_python_interpreter='{sys.executable}'").code == 0
    )
    python = f"ansible_python_interpreter={project.root}/python"
    assert project("destroy", "site.yml", "--auto-approve", "-e", python).code == 0
    calls = (project.root / "sent").read_bytes().split(CALL_START)
    counts = [count for call in calls if (count := call.count(b'"former": null'))]
    assert counts == [251, 100, 100, 100, 100, 51, 51]  # the probe is first, and each batch is saved before it goes
    assert not (project.root / "copied").exists()
