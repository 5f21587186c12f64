"""Plans and applies of `synchronize`, to a host behind an engine and to the controller itself."""

from __future__ import annotations

import json
import os

import pytest

pytestmark = [pytest.mark.long, pytest.mark.needs("rsync")]

TOP = "{{ playbook_dir }}"
COMMAND = {"command": "true"}
BUILD = {"shell": "rm -rf dist; mkdir dist; echo > dist/{{ version }}", "delegate_to": "localhost"}
# With this in the place of `docker`, the host is no local one, although it has the controller's files.
ENGINE = '#!/bin/sh\nwhile [ "$1" != box ]; do shift; done\nshift\nexec "$@"\n'


def ship(**options):
    args = {"src": "dist/", "dest": f"{TOP}/site/", "delete": True, **options}
    return {"name": "Ship", "ansible.posix.synchronize": args}


@pytest.fixture
def run(pyplay):
    pyplay.write({"bin/docker": ENGINE, "site/old": "", "ansible.cfg": "[defaults]\ninventory = hosts"})
    pyplay.write({"hosts": "box ansible_python_interpreter=/usr/bin/python3"})
    (pyplay.root / "bin/docker").chmod(0o755)

    def run_line(line, code=0):
        done = pyplay(*line.split(), PATH=f"{pyplay.root}/bin:{os.environ['PATH']}")
        assert done.code == code, done.out + done.err
        return done.out + done.err

    return run_line


def write(pyplay, *tasks, connection="docker"):
    play = {"hosts": "box", "gather_facts": False, "connection": connection, "tasks": tasks}
    pyplay.write({"site.yml": json.dumps([play])})


def shipped(pyplay):
    return sorted(path.name for path in (pyplay.root / "site").iterdir())


@pytest.mark.gate_cases("site/late-docker-before0")
@pytest.mark.parametrize(("connection", "before"), [("docker", []), ("docker", [COMMAND]), ("local", [])])
@pytest.mark.parametrize("late", ["site/late", "dist/late", "dist/page"])
def test_an_apply_stops_at_what_its_plan_has_not_listed(pyplay, run, connection, before, late):
    write(pyplay, *before, ship(), connection=connection)
    pyplay.write({"dist/page": "one"})
    assert "old\n" in run("plan site.yml -o x.plan")
    pyplay.write({late: "two"})
    run("apply x.plan", 6)
    assert "old" in shipped(pyplay)
    assert "not shown" not in run("apply site.yml --auto-approve --strict")
    assert "old" not in shipped(pyplay)


def test_a_quiet_transfer_is_listed_and_made(pyplay, run):
    write(pyplay, ship(quiet=True))
    pyplay.write({"dist/page": ""})
    assert "*deleting   old" in run("apply site.yml --auto-approve")
    assert shipped(pyplay) == ["page"]


@pytest.mark.full
def test_deleting_what_the_apply_has_made_is_named_or_stops_a_strict_one(pyplay, run):
    write(pyplay, {"command": f"touch {TOP}/site/{{{{ version }}}}"}, ship())
    pyplay.write({"dist/page": ""})
    assert f"- path {pyplay.root}/site/one  [Ship]" in run("apply site.yml --auto-approve -e version=one")
    assert "'Ship' would also delete: two" in run("apply site.yml --auto-approve --strict -e version=two", 6)


@pytest.mark.full
@pytest.mark.parametrize("connection", ["docker", "local"])
def test_what_the_apply_builds_is_shipped(pyplay, run, connection):
    write(pyplay, BUILD, ship(), connection=connection)
    for old, new in ("old", "one"), ("one", "two"):
        plan, _, applied = run(f"apply site.yml --auto-approve -e version={new}").partition("PLAY [")
        assert "delete: true" in plan
        assert f"- path {pyplay.root}/site/{old}  [Ship]" in applied
        assert shipped(pyplay) == [new]


def test_a_build_does_not_excuse_a_file_that_the_host_got_after_the_plan(pyplay, run):
    write(pyplay, BUILD, ship())
    pyplay.write({"dist/page": ""})
    run("plan site.yml -o x.plan -e version=one")
    pyplay.write({"site/late": ""})
    assert "would also delete: late" in run("apply x.plan", 6)


def test_deletions_are_listed_at_the_new_target_of_a_link(pyplay, run):
    write(pyplay, {"file": {"src": "site", "dest": f"{TOP}/current", "state": "link"}}, ship(dest=f"{TOP}/current"))
    pyplay.write({"dist/page": "", "other/page": ""})
    (pyplay.root / "current").symlink_to("other")
    assert "*deleting   old" in run("apply site.yml --auto-approve --strict")


def test_a_build_excuses_no_deletion_in_a_strict_apply(pyplay, run):
    write(pyplay, BUILD, ship())
    assert "'Ship' would also delete: old" in run("apply site.yml --auto-approve --strict -e version=one", 6)
    assert shipped(pyplay) == ["old"]
    run("apply site.yml --auto-approve --strict -e version=one")
    assert shipped(pyplay) == ["one"]


@pytest.mark.full
def test_drift_counts_a_tree_from_the_controller_as_not_probed(pyplay, run):
    def not_probed():
        report = json.loads(run("drift --json"))["hosts"]["box"]
        return [(each["id"], each["tasks"], each["missed"]) for each in report["not_probed"]]

    other = {"copy": {"dest": f"{TOP}/other", "content": "x"}, "tags": "other"}
    write(pyplay, ship(), other)
    pyplay.write({"dist/page": "one"})
    for options in ("", "", "--tags other"):
        run(f"apply site.yml --auto-approve {options}")
        assert not_probed() == [(f"{pyplay.root}/site/", ["Ship"], False)]
    assert "1 not checked" in run("drift")
    write(pyplay, ship() | {"no_log": True}, other)
    run("apply site.yml --auto-approve")
    assert not_probed() == [("(secret)", ["(secret)"], False)]
    write(pyplay, other)
    run("apply site.yml --auto-approve")
    assert not_probed() == []
