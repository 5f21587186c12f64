"""A zone that the controller cannot reach, whose worker and host see none of the controller's files."""

from __future__ import annotations

import os
import shutil
import sys
from pathlib import Path

import pytest
from clusters import far_zone, play

pytestmark = pytest.mark.long

ACTION = """
    import os, tempfile
    from ansible.plugins.action import ActionBase

    class ActionModule(ActionBase):
        def run(self, tmp=None, task_vars=None):
            with open("word") as word, tempfile.NamedTemporaryFile("w", dir=".") as file:
                print(word.read(), task_vars["item"], task_vars["colour"], file=file, flush=True)
                task = self._task.copy()
                task.args = {"src": os.path.abspath(file.name), "dest": task.args["dest"]}
                copy = self._shared_loader_obj.action_loader.get(
                    "ansible.builtin.copy", task=task, connection=self._connection, play_context=self._play_context,
                    loader=self._loader, templar=self._templar, shared_loader_obj=self._shared_loader_obj,
                )
                return copy.run(task_vars=task_vars)
"""


@pytest.fixture(scope="module")
def far(cluster, tmp_path_factory):
    with far_zone(cluster, tmp_path_factory.getbasetemp()) as inventory:
        yield inventory


@pytest.fixture
def home(far, request):
    """An empty directory on the host, which its tasks know as `home`."""
    (path := far.parent / "hosts/demo1" / request.node.name[5:25]).mkdir()
    return path


@pytest.fixture
def run(pyplay, cluster, far, home):
    """Runs a command that must exit with `code`. Only one that `names_cluster` is told of the cluster."""
    pyplay.environ |= {"ANSIBLE_INVENTORY": str(far), "ANSIBLE_PYTHON_INTERPRETER": sys.executable}
    pyplay.write({"group_vars/all.yml": f"home: {home}"})

    def command(*words, code=0, names_cluster=False):
        done = pyplay(*words, *("--executor", cluster.url) * names_cluster)
        assert done.code == code, done.out + done.err
        return done.out + done.err

    return command


def names_in(directory):
    return sorted(path.name for path in directory.iterdir())


def copy(name):
    return {"name": name, "copy": {"content": name, "dest": "{{ home }}/" + name}}


@pytest.mark.full
def test_an_action_plugin_is_planned_and_applied_and_later_commands_take_that_way(run, pyplay, home):
    task = {"own": {"dest": "{{ home }}/made"}, "loop": ["item"], "vars": {"colour": "red"}}
    pyplay.write({"site.yml": play(task), "action_plugins/own.py": ACTION, "word": "word"})
    run("adhoc", "demo1", "-m", "ping", code=4)
    run("plan", "site.yml", "-o", "plan", names_cluster=True)
    assert not (home / "made").exists()
    assert "the final state check failed" not in run("apply", "plan")
    assert (home / "made").read_text() == "word item red\n"
    assert "using the cluster of the last run" in run("drift")
    assert run("undo", "last", "--auto-approve").count("using the cluster of the last run") == 1
    assert not (home / "made").exists()


@pytest.mark.full
def test_resume_prune_and_destroy_take_the_way_of_the_run(run, pyplay, home):
    tasks = [copy("kept"), {"command": "test -e {{ home }}/go", "changed_when": False}, copy("pruned")]
    pyplay.write({"site.yml": play(*tasks)})
    run("site.yml", code=2, names_cluster=True)
    (home / "go").touch()
    run("resume", "--auto-approve")
    assert names_in(home) == ["go", "kept", "pruned"]
    for name in "kept", "pruned":
        (home / name).unlink()
    run("apply", "site.yml", "--auto-approve", names_cluster=True)
    pyplay.write({"site.yml": play(tasks[0])})
    run("plan", "site.yml", "--prune", "-o", "plan", names_cluster=True)
    assert "the final state check failed" not in run("apply", "plan")
    assert names_in(home) == ["go", "kept"]
    run("destroy", "site.yml", "--auto-approve")
    assert names_in(home) == ["go"]


@pytest.mark.full
def test_the_files_of_a_command_are_observed_and_restored_through_the_worker(run, pyplay, home):
    (home / "app.conf").write_text("port=80\n")
    pyplay.environ["PYPLAY_WATCHED_DIRECTORIES"] = str(home)
    pyplay.write({"site.yml": play({"name": "Edit", "command": "sed -i s/80/8080/ {{ home }}/app.conf"})})
    assert f"changed {home}/app.conf" in run("apply", "site.yml", "--auto-approve", names_cluster=True)
    run("undo", "last", "--restore-files", "Edit", "--auto-approve")
    assert (home / "app.conf").read_text() == "port=80\n"


@pytest.mark.full
def test_a_removal_notifies_its_handler_in_the_zone_of_a_host_whose_inventory_names_none(run, pyplay, far, home):
    handlers = [{"name": "tell", "shell": "echo x >> {{ home }}/told"}]
    pyplay.write({"site.yml": play(copy("file") | {"notify": "tell"}, handlers=handlers)})
    pyplay.write({"bare.ini": far.read_text().replace("pyplay_zone=far", "")})
    pyplay.environ["ANSIBLE_INVENTORY"] = "bare.ini"
    run("apply", "site.yml", "--auto-approve", "-e", "pyplay_zone=far", names_cluster=True)
    run("undo", "last", "--auto-approve", "--run-handlers")
    assert {path.name: path.read_text() for path in home.iterdir()} == {"told": "x\nx\n"}


@pytest.mark.full
@pytest.mark.needs("rsync")
def test_synchronize_goes_through_the_worker(run, pyplay, home):
    failing = {"synchronize": {"src": "tree/", "dest": "{{ home }}/no/such/place/"}, "register": "r"}
    tasks = [
        {"synchronize": {"src": "tree/", "dest": "{{ home }}/a tree/"}, "loop": [1, 2], "register": "pushed"},
        {"synchronize": {"src": "{{ home }}/a tree/", "dest": "back/", "mode": "pull"}},
        failing | {"failed_when": "not (r.rc and 'mkdir' in r.msg)"},
        {"assert": {"that": "pushed.results | map(attribute='changed') == [true, false]"}},
    ]
    pyplay.write({"site.yml": play(*tasks), "tree/deep/small": "small"})
    (pyplay.root / "tree/large").write_bytes(large := os.urandom(1 << 20))
    run("site.yml", names_cluster=True)
    assert (home / "a tree/large").read_bytes() == (pyplay.root / "back/large").read_bytes() == large


@pytest.mark.full
@pytest.mark.needs("rsync")
def test_an_apply_sends_only_what_the_plan_of_a_synchronize_has_listed(run, pyplay, home):
    pyplay.write({"site.yml": play({"synchronize": {"src": "tree/", "dest": "{{ home }}/"}}), "tree/a": "planned"})
    run("plan", "site.yml", "-o", "plan", names_cluster=True)
    pyplay.write({"tree/a": "edited!"})
    assert "modified since the plan" in run("apply", "plan", code=6)
    assert names_in(home) == []
    run("apply", "site.yml", "--auto-approve", names_cluster=True)
    assert (home / "a").read_text() == "edited!"


def test_a_become_plugin_serves_the_workers_connection(run, pyplay, home):
    project = Path(__file__).parents[2] / "plugins/tasks/project"
    shutil.copytree(project / "become_plugins", pyplay.root / "become_plugins")
    variables = {"ask_program": str(shutil.copy(project / "bin/ask", home)), "ansible_become_password": "sesame"}
    task = {"command": "printenv BECAME", "register": "r", "failed_when": "r.stdout != 'anna'"}
    pyplay.write({"site.yml": play(task, become=True, become_method="ask", become_user="anna", vars=variables)})
    run("site.yml", names_cluster=True)
    assert "Incorrect ask password" in run("site.yml", "-e", "ansible_ask_pass=other", code=2, names_cluster=True)
