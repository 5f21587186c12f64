"""What a task's `environment` does to its module. Source: observed with ansible-core 2.22."""

import json
import sys

import pytest


def output(pyplay, line, environment, *words):
    task = {"shell": f"{line} >out", "environment": environment}
    pyplay.write({"site.yml": json.dumps([{"hosts": "localhost", "gather_facts": False, "tasks": [task]}])})
    done = pyplay("site.yml", *words)
    assert done.code == 0, done.out + done.err
    return (pyplay.root / "out").read_text().strip()


@pytest.mark.long
@pytest.mark.parametrize("interpreter", ["python3", "/usr/bin/env python3", "{root}/my bin/python3"])
def test_it_chooses_the_interpreter(pyplay, interpreter):
    pyplay.write({"my bin/python3": f'#!/bin/sh\nCHOSEN=$PYENV_VERSION exec "{sys.executable}" "$@"\n'})
    (pyplay.root / "my bin/python3").chmod(0o755)
    environment = {"PATH": f"{pyplay.root}/my bin:/usr/bin:/bin", "PYENV_VERSION": "it's mine"}
    setting = json.dumps({"ansible_python_interpreter": interpreter.format(root=pyplay.root)})
    assert output(pyplay, 'echo "$CHOSEN"', environment, "-e", setting) == "it's mine"


@pytest.mark.long
@pytest.mark.parametrize("choice", ["${WHICH:-old}", "${WHICH:?}"])
def test_a_wrapper_sees_all_its_variables(pyplay, choice):
    root = pyplay.root
    pyplay.write({"bin/wrapper": f'#!/bin/sh\nSEEN=$WHICH exec "{root}/{choice}" "$@"\n'})
    (root / "bin/wrapper").chmod(0o755)
    for name in ("old", "new"):
        (root / name).symlink_to(sys.executable)
    tasks = [
        {"setup": {"gather_subset": ["!all", "!min", "python", "env"]}, "environment": {"WHICH": "new"}},
        {
            "assert": {
                "that": ["ansible_facts.python.executable | basename == 'new'", "ansible_facts.env.SEEN == 'new'"]
            }
        },
    ]
    pyplay.write({"site.yml": json.dumps([{"hosts": "localhost", "gather_facts": False, "tasks": tasks}])})
    done = pyplay("site.yml", "-e", json.dumps({"ansible_python_interpreter": f"{root}/bin/wrapper"}))
    assert done.code == 0, done.out + done.err


@pytest.mark.long
def test_a_locale_that_is_not_installed_is_replaced(pyplay):
    assert output(pyplay, "printf é | wc -m", {"LC_ALL": "xx_XX.UTF-8"}) == "1"


@pytest.mark.long
def test_null_is_written_out(pyplay):
    assert output(pyplay, "echo $VALUE", {"VALUE": None}) == "None"


@pytest.mark.long
@pytest.mark.parametrize("action", ["shell", "raw"])
def test_the_next_task_gets_the_python_that_a_shim_now_chooses(pyplay, action):
    root = pyplay.root
    pyplay.write(
        {"shims/python3": f'#!/bin/sh\nexec "{root}/$(cat "{root}/data/version")" "$@"\n', "data/version": "old"}
    )
    (root / "shims/python3").chmod(0o755)
    for name in ("old", "new"):
        (root / name).symlink_to(sys.executable)
    tasks = [
        {"ping": None},
        {action: f'echo new >"{root}/data/version"', "changed_when": False},
        {"setup": {"gather_subset": ["!all", "!min", "python"]}},
        {"assert": {"that": "ansible_facts.python.executable | basename == 'new'"}},
    ]
    pyplay.write({"site.yml": json.dumps([{"hosts": "localhost", "gather_facts": False, "tasks": tasks}])})
    done = pyplay("site.yml", "-e", json.dumps({"ansible_python_interpreter": f"{root}/shims/python3"}))
    assert done.code == 0, done.out + done.err


@pytest.mark.long
def test_the_next_task_gets_the_environment_that_a_wrapper_now_sets(pyplay):
    root = pyplay.root
    pyplay.write({"bin/wrapper": f'#!/bin/sh\n. "{root}/data/env"; exec "{sys.executable}" "$@"\n', "data/env": ""})
    (root / "bin/wrapper").chmod(0o755)
    tasks = [{"shell": "echo export VALUE=new >data/env"}, {"shell": 'test "$VALUE" = new'}]
    pyplay.write({"site.yml": json.dumps([{"hosts": "localhost", "gather_facts": False, "tasks": tasks}])})
    done = pyplay("site.yml", "-e", json.dumps({"ansible_python_interpreter": f"{root}/bin/wrapper"}))
    assert done.code == 0, done.out + done.err
