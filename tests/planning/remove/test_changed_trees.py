"""A later task changes the files of a checkout or an archive. That is no drift, and an undo takes both back."""

import json
import subprocess

import pytest

pytestmark = pytest.mark.long

UNDO = ("undo", "last", "--auto-approve")
APP = "{{ playbook_dir }}/host/app"
TREES = {
    "checkout": {"git": {"repo": "{{ playbook_dir }}/app", "dest": APP, "force": True}},
    "archive": {"unarchive": {"src": "app.tar", "dest": "{{ playbook_dir }}/host"}},
}
CHANGES = {
    "mode of the top": {"file": {"path": APP, "mode": "0700"}},
    "all modes": {"file": {"path": APP, "mode": "o=", "recurse": True}},
    "modes below": {"file": {"path": f"{APP}/lib", "mode": "o=", "recurse": True}},
    "mode": {"file": {"path": f"{APP}/main", "mode": "0755"}},
    "line": {"lineinfile": {"path": f"{APP}/main", "line": "new"}},
    "content": {"copy": {"dest": f"{APP}/main", "content": "new"}},
    "removal": {"file": {"path": f"{APP}/main", "state": "absent"}},
}


@pytest.fixture
def apply(pyplay):
    pyplay.write({"app/main": "old\n", "app/lib/util": "old\n"})
    commit = "git init -q; git add .; git -c user.name=a -c user.email=a@example.org commit -qm first"
    subprocess.run(["sh", "-ec", f"mkdir host; tar cf app.tar app; cd app; {commit}"], cwd=pyplay.root, check=True)

    def apply(*tasks):
        pyplay.write({"site.yml": json.dumps([{"hosts": "localhost", "gather_facts": False, "tasks": tasks}])})
        done = pyplay("apply", "site.yml", "--auto-approve")
        assert done.code == 0, done
        return done.out

    return apply


@pytest.mark.parametrize("change", CHANGES)
@pytest.mark.parametrize("tree", TREES)
def test_there_is_no_drift_and_the_undo_is_whole(pyplay, apply, tree, change):
    apply(TREES[tree], CHANGES[change])
    assert (drift := pyplay("drift")).code == 0, drift.out
    assert (undone := pyplay(*UNDO)).code == 0, undone.out
    assert [*(pyplay.root / "host").iterdir()] == []


@pytest.mark.parametrize("tree", TREES)
def test_an_edit_by_hand_is_drift_if_later_tasks_only_add_files(pyplay, apply, tree):
    added = {"lineinfile": {"path": f"{APP}/.env", "line": "a=1", "create": True}}
    apply(TREES[tree], added, {"lineinfile": {"path": f"{APP}/main", "line": "old"}})
    pyplay.write({"host/app/lib/util": "by hand"})
    assert (drift := pyplay("drift")).code == 2, drift.out


@pytest.mark.parametrize("change", ["line", "mode"])
def test_a_checkout_stays_with_an_edit_by_hand_in_the_same_file(pyplay, apply, change):
    apply(TREES["checkout"], CHANGES[change])
    main = pyplay.root / "host/app/main"
    main.write_text(main.read_text() + "by hand\n")
    assert (pyplay(*UNDO).code, main.read_text()) == (2, "old\nby hand\n")


def test_a_later_recursive_task_answers_for_the_mode_of_a_file(pyplay, apply):
    apply(TREES["checkout"], {"copy": {"dest": f"{APP}/.env", "content": "a", "mode": "0644"}}, CHANGES["all modes"])
    assert (drift := pyplay("drift")).code == 0, drift.out
    (pyplay.root / "host/app/.env").chmod(0o666)
    assert pyplay("drift").code == 2


def test_the_plan_marks_a_tree_that_is_copied_on_the_host(pyplay, apply):
    assert "cannot be undone" in apply({"copy": {"src": "{{ playbook_dir }}/app/lib", "dest": APP, "remote_src": True}})
    assert pyplay(*UNDO).code == 2
