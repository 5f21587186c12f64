"""What plans, drift checks and removals show is what happens on the host."""

from __future__ import annotations

import json
import tarfile

import pytest


def write(pyplay, *tasks, name="site.yml"):
    pyplay.write({name: json.dumps([{"hosts": "localhost", "gather_facts": False, "tasks": tasks}])})


def apply(pyplay, *tasks, name="site.yml", words=()):
    write(pyplay, *tasks, name=name)
    done = pyplay("apply", name, "--auto-approve", *words)
    assert done.code == 0, done
    return done.out + done.err


def line(**options):
    return {"lineinfile": {"path": "config", **options}}


@pytest.mark.long
def test_a_prune_shows_the_text_of_a_line_and_the_rendered_name_of_its_task(pyplay):
    pyplay.write({"config": ""})
    apply(pyplay, line(line="allow {{ 'ann' }}") | {"name": "Allow {{ 'one' }} client"})
    shown = apply(pyplay, words=["--prune"])
    assert ("-allow ann" in shown, "[Allow one client]" in shown) == (True, True), shown


@pytest.mark.long
def test_two_playbooks_that_fight_over_a_line_are_named(pyplay):
    pyplay.write({"config": "Port 22\n"})
    apply(pyplay, line(regexp="^Port", line="Port 1"), name="other.yml")
    assert "that other.yml writes with different content" in apply(pyplay, line(regexp="^Port", line="Port 2"))
    assert "other.yml and site.yml last wrote different content" in pyplay("drift").out


@pytest.mark.long
@pytest.mark.full
def test_a_line_that_one_task_removes_and_the_next_adds_is_no_drift(pyplay):
    pyplay.write({"config": "Port 22\n"})
    apply(pyplay, line(regexp="^Port", state="absent"), line(line="Port 1"))
    assert pyplay("drift").code == 0
    shown = pyplay("plan", "site.yml").out
    assert ("1 to create, 1 to remove." in shown, "drift" in shown.replace(str(pyplay.root), "")) == (
        True,
        False,
    ), shown
    pyplay.write({"config": "Port 1\nPort 22\n"})
    assert pyplay("drift").code == 2


@pytest.mark.long
@pytest.mark.full
def test_the_files_that_only_a_replaced_archive_had_are_pruned(pyplay):
    for release, names in enumerate((("same", "retired"), ("same", "new"))):
        pyplay.write({f"{release}/app/{name}": name for name in names} | {"host/.keep": ""})
        with tarfile.open(pyplay.root / f"{release}.tar", "w") as archive:
            archive.add(pyplay.root / f"{release}/app", "app")
        apply(pyplay, {"unarchive": {"src": f"{release}.tar", "dest": f"{pyplay.root}/host"}}, words=["--prune"])
    assert sorted(path.name for path in (pyplay.root / "host/app").iterdir()) == ["new", "same"]


@pytest.mark.long
def test_a_plan_shows_the_mode_that_a_link_gives_to_a_future_target(pyplay):
    link = {"src": f"{pyplay.root}/job", "path": "link", "state": "link", "mode": "0600"}
    assert "/job (mode 0600)" in apply(pyplay, {"command": "touch job creates=job"}, {"file": link})


@pytest.mark.long
def test_an_undo_that_leaves_a_change_fails_and_the_plan_has_said_so(pyplay):
    pyplay.write({"large": "x" * 2_000_000})
    assert "cannot be undone" in apply(pyplay, {"copy": {"dest": "large", "content": "small"}})
    done = pyplay("undo", "last", "--auto-approve")
    assert (done.code, "incomplete: 1 change will not be undone" in done.out) == (2, True), done


@pytest.mark.long
def test_an_apply_does_not_count_what_is_only_reported_as_changed(pyplay):
    pyplay.write({"same": "x"})
    dry = {"copy": {"dest": "dry", "content": "x"}, "check_mode": True}
    loud = {"copy": {"dest": "same", "content": "x"}, "changed_when": True}
    assert "Applied: 1 action." in apply(pyplay, dry, loud, {"command": "true"})


@pytest.mark.long
def test_an_apply_counts_the_same_actions_as_its_plan(pyplay):
    shown = apply(pyplay, {"command": "touch a", "changed_when": False}, {"command": "touch b"})
    assert ("Plan for 1 host: 1 action." in shown, "Applied: 1 action." in shown) == (True, True), shown


@pytest.mark.long
def test_a_plain_run_warns_if_it_changes_a_recorded_stack(pyplay):
    def warns(name, content):
        write(pyplay, {"copy": {"dest": name + ".conf", "content": content}}, {"command": "true"}, name=name)
        done = pyplay(name)
        return "ledger = always" in done.out + done.err

    apply(pyplay, {"copy": {"dest": "site.yml.conf", "content": "1"}})
    assert [warns("site.yml", "1"), warns("other.yml", "2"), warns("site.yml", "2")] == [False, False, True]


@pytest.mark.long
@pytest.mark.full
def test_an_apply_that_prunes_does_not_report_no_changes(pyplay):
    apply(pyplay, {"copy": {"dest": "{{ playbook_dir }}/old", "content": "x"}})
    assert "Applied: no changes." in apply(pyplay, {"debug": {}})
    shown = pyplay("apply", "site.yml", "--prune", "--auto-approve").out
    assert "Applied: no changes by tasks. Pruning next.\n" in shown
    assert "Pruned: 1 removed." in shown
