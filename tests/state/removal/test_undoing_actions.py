"""What an undo does about changes that it cannot take back, and what the status says afterwards."""

import json
import os
import signal
import subprocess
import sys

import pytest
from waiting import wait_until

pytestmark = pytest.mark.long
APPLY, UNDO = ("apply", "site.yml", "--auto-approve"), ("undo", "last", "--auto-approve")


def write_play(pyplay, tasks, **play):
    play |= {"hosts": "localhost", "gather_facts": False, "vars": {"at": "{{ playbook_dir }}/host"}, "tasks": tasks}
    pyplay.write({"site.yml": json.dumps([play]), "host/keep": ""})


def test_a_command_is_named_and_keeps_what_it_was_built_on(pyplay):
    write_play(
        pyplay,
        [
            {"copy": {"dest": "{{ at }}/certificate", "content": "a"}},
            {"copy": {"dest": "{{ at }}/other", "content": "b"}},
            {"name": "Switch", "command": "ln -s {{ at }}/certificate {{ at }}/live"},
        ],
    )
    assert "These tasks cannot be undone: Switch." in pyplay(*APPLY).out
    undone = pyplay(*UNDO)
    assert undone.code == 2
    assert "the task 'Switch'" in undone.out.partition("Not undone on localhost")[2]
    assert {path.name for path in (pyplay.root / "host").iterdir()} == {"keep", "certificate", "live"}


def test_a_command_that_reports_no_change_is_only_mentioned(pyplay):
    tasks = [{"copy": {"dest": "{{ at }}/new", "content": "a"}}]
    tasks += [{"name": "Test", "command": "sh {{ at }}/keep", "changed_when": False}]
    tasks += [{"name": "Read", "command": "cat {{ at }}/new", "changed_when": False}]
    tasks += [{"name": "Version", "command": "bash --version", "changed_when": False}]
    write_play(pyplay, tasks)
    assert pyplay(*APPLY).code == 0
    undone = pyplay(*UNDO)
    assert (undone.code, (pyplay.root / "host/new").exists()) == (0, False)
    assert "Possibly not undone on localhost: the task 'Test'.\n" in undone.out


def test_an_incomplete_undo_is_a_problem_in_the_status(pyplay):
    write_play(pyplay, [{"copy": {"dest": "{{ at }}/keep", "content": "broken"}}])
    assert pyplay(*APPLY).code == 0
    pyplay.write({"host/keep": "broken, and edited"})
    assert [pyplay(*UNDO).code, pyplay("status", "--exit-code", "-i", "localhost,").code] == [2, 2]


@pytest.mark.full
@pytest.mark.parametrize("how", [signal.SIGINT, signal.SIGKILL])
def test_an_undo_names_the_command_that_was_cut_off(pyplay, how):
    tasks = [{"copy": {"dest": "{{ at }}/new", "content": "a"}}]
    tasks += [{"name": "Migrate", "shell": "touch {{ at }}/begun; while [ -e {{ at }}/begun ]; do sleep 0.05; done"}]
    write_play(pyplay, tasks)
    argv = [sys.executable, "-m", "pyplay", *APPLY]
    with subprocess.Popen(argv, cwd=pyplay.root, env=pyplay.environ, start_new_session=True) as apply:
        assert wait_until((pyplay.root / "host/begun").exists)
        os.killpg(apply.pid, how)
    (pyplay.root / "host/begun").unlink()
    assert pyplay(*UNDO).out.count("which of these tasks ran. None is undone: Migrate.") == 2


@pytest.mark.full
def test_a_plan_lists_the_handler_that_an_undo_has_left_pending(pyplay):
    tasks = [{"copy": {"dest": "{{ at }}/conf", "content": "{{ v }}"}, "notify": "Restart"}, {"command": "true"}]
    tasks += [{"copy": {"dest": "{{ at }}/other", "content": "x"}, "notify": "Restart"}]
    write_play(pyplay, tasks, handlers=[{"name": "Restart", "command": "true"}])
    assert [pyplay(*APPLY, "-ev=1").code, pyplay(*APPLY, "-ev=2").code, pyplay(*UNDO).code] == [0, 0, 2]
    assert "Restart" in pyplay("plan", "site.yml", "-ev=1").out.partition("! runs")[0]


@pytest.mark.parametrize(
    "loss", [{"file": {"path": "{{ at }}/old", "state": "absent"}}, {"shell": "echo new >{{ at }}/old/data"}]
)
def test_the_last_copy_of_a_lost_file_stays(pyplay, loss):
    write_play(pyplay, [{"copy": {"src": "{{ at }}/old/data", "dest": "{{ at }}/saved", "remote_src": True}}, loss])
    pyplay.write({"host/old/data": "precious"})
    assert [pyplay(*APPLY).code, pyplay(*UNDO).code] == [0, 2]
    assert (pyplay.root / "host/saved").read_text() == "precious"


@pytest.mark.full
def test_an_incomplete_undo_is_finished_by_the_same_command(pyplay):
    write_play(pyplay, [{"copy": {"dest": "{{ at }}/conf", "content": "a"}}])
    assert pyplay(*APPLY).code == 0
    pyplay.write({"host/conf": "edited"})
    assert [pyplay(*UNDO).code, pyplay(*UNDO).code] == [2, 2]
    pyplay.write({"host/conf": "a"})
    assert [pyplay(*UNDO).code, pyplay(*UNDO).code] == [0, 5]
    assert not (pyplay.root / "host/conf").exists()


def test_the_last_run_is_not_undone_in_the_name_of_another_playbook(pyplay):
    write_play(pyplay, [{"copy": {"dest": "{{ at }}/{{ file }}", "content": "a"}}])
    pyplay.write({"other.yml": (pyplay.root / "site.yml").read_text()})
    assert [pyplay(*APPLY, "-efile=a").code, pyplay("apply", "other.yml", "--auto-approve", "-efile=b").code] == [0, 0]
    assert (pyplay(*UNDO, "site.yml").code, (pyplay.root / "host/b").exists()) == (5, True)
    assert (pyplay(*UNDO, "other.yml").code, (pyplay.root / "host/b").exists()) == (0, False)


def deploy_twice(pyplay, *cleanup):
    tasks = [{"file": {"path": "{{ at }}/{{ release }}", "state": "directory"}}]
    tasks += [{"copy": {"dest": "{{ at }}/{{ release }}/page", "content": "{{ release }}"}}]
    tasks += [{"file": {"path": "{{ at }}/current", "src": "{{ release }}", "state": "link"}}]
    write_play(pyplay, [*tasks, *cleanup])
    assert [pyplay(*APPLY, f"-erelease={name}").code for name in "ab"] == [0, 0]


def test_a_link_is_switched_back_before_its_target_goes(pyplay):
    deploy_twice(pyplay)
    undone = pyplay(*UNDO)
    assert undone.out.index("host/current") < undone.out.index("host/b/page")
    assert (undone.code, (pyplay.root / "host/current/page").read_text()) == (0, "a")


@pytest.mark.full
@pytest.mark.parametrize("cleanup", [{"file": "path={{ at }}/a state=absent"}, {"command": "rm -r {{ at }}/a"}])
def test_a_link_is_not_switched_back_to_a_lost_release(pyplay, cleanup):
    deploy_twice(pyplay, cleanup | {"when": "release == 'b'"})
    assert (pyplay(*UNDO).code, (pyplay.root / "host/current/page").read_text()) == (2, "b")


@pytest.mark.full
def test_a_link_waits_for_a_release_that_was_moved_by_hand(pyplay):
    deploy_twice(pyplay)
    moved = (pyplay.root / "host/a").rename(pyplay.root / "moved")
    assert (pyplay(*UNDO).code, (pyplay.root / "host/current/page").read_text()) == (2, "b")
    moved.rename(pyplay.root / "host/a")
    assert (pyplay(*UNDO).code, (pyplay.root / "host/current/page").read_text()) == (0, "a")


@pytest.mark.full
@pytest.mark.parametrize("command", [("destroy", *APPLY[1:]), (*APPLY, "--prune")], ids=["destroy", "prune"])
def test_an_adopted_link_waits_for_its_former_target(pyplay, command):
    pyplay.write({"host/first/page": "first"})
    link = pyplay.root / "host/current"
    link.symlink_to("first")
    deploy_twice(pyplay)
    write_play(pyplay, [])
    moved = (pyplay.root / "host/first").rename(pyplay.root / "moved")
    refused = pyplay(*command)
    assert "host/first is missing" in refused.out
    assert (refused.code, (link / "page").read_text()) == (2, "b")
    assert "failed" in pyplay("status", "-i", "localhost,").out
    moved.rename(pyplay.root / "host/first")
    assert (pyplay(*command).code, (link / "page").read_text()) == (0, "first")
    assert sorted(path.name for path in link.parent.iterdir()) == ["current", "first", "keep"]


def test_a_link_that_stays_keeps_the_files_that_depend_on_it(pyplay):
    tasks = [{"file": {"path": "{{ at }}/new", "state": "directory"}}]
    tasks += [{"name": "Link", "file": {"path": "{{ at }}/current", "src": "new", "state": "link"}}]
    tasks += [{"copy": {"dest": "{{ at }}/new/page", "content": "new"}, "depends_on": "Link"}]
    write_play(pyplay, tasks)
    (pyplay.root / "host/current").symlink_to("lost")
    assert [pyplay(*APPLY).code, pyplay("destroy", *APPLY[1:]).code] == [0, 2]
    assert (pyplay.root / "host/current/page").read_text() == "new"


@pytest.mark.full
def test_a_link_is_switched_back_to_a_release_that_returns(pyplay):
    cleanup = {"file": "path={{ at }}/{{ item }} state=absent", "loop": ["a/page", "a"], "when": "release == 'b'"}
    deploy_twice(pyplay, cleanup)
    assert (pyplay(*UNDO).code, (pyplay.root / "host/current/page").read_text()) == (0, "a")


@pytest.mark.parametrize("then", [{"file": "path={{ at }}/old state=absent"}, {"copy": "dest={{ at }}/old content=c"}])
def test_an_edit_is_reverted_after_its_file_is_back(pyplay, then):
    write_play(pyplay, [{"lineinfile": {"path": "{{ at }}/old", "line": "b"}}, then])
    pyplay.write({"host/old": "a\n"})
    assert [pyplay(*APPLY).code, pyplay(*UNDO).code] == [0, 0]
    assert (pyplay.root / "host/old").read_text() == "a\n"
