"""A third-party module removes only what its task has created, and what commands have created is named and stays private."""

from __future__ import annotations

import json

import pytest

pytestmark = pytest.mark.long

MODULE = """#!/usr/bin/python3
import os
from ansible.module_utils.basic import AnsibleModule

options = {"name": {}, "socket": {}, "comment": {}, "everywhere": {}, "state": {"default": "present"}}
module = AnsibleModule(options, supports_check_mode=True)
is_wanted, socket = module.params["state"] == "present", module.params["socket"] or os.environ["SOCKET"]
names = [name for name in module.params["name"].split(",") if os.path.exists(socket + "/" + name) != is_wanted]
for name in () if module.check_mode else names:
    open(socket + "/" + name, "w").close() if is_wanted else os.remove(socket + "/" + name)
module.exit_json(changed=bool(names), added=names)
"""
DECLARATION = {
    "kind": "thing",
    "identity": ["name"],
    "lists": ["name"],
    "place": ["socket", "SOCKET"],
    "harmless": ["comment"],
    "created": {"added": '"{name}"'},
    "undo": {"remove": {"state": "absent"}, "if_unchanged": True},
}


@pytest.fixture
def run(pyplay):
    def run(*words, code=0):
        done = pyplay(*words, "--auto-approve")
        assert done.code == code, done.out + done.err
        return done.out + done.err

    for name in "one", "two", "etc":
        (pyplay.root / name).mkdir()
    pyplay.environ["PYPLAY_WATCHED_DIRECTORIES"] = str(pyplay.root / "etc")
    pyplay.write(
        {"library/thing.py": MODULE, "resources.yml": f"pyplay_resources:\n  thing: {json.dumps(DECLARATION)}"}
    )
    return run


@pytest.fixture
def prune(pyplay, run):
    def prune(*tasks, handlers=(), code=0):
        play = {"hosts": "localhost", "gather_facts": False, "tasks": [{"ping": {}}, *tasks], "handlers": handlers}
        pyplay.write({"site.yml": json.dumps([play]).replace("ROOT", str(pyplay.root))})
        return run("apply", "site.yml", "--prune", code=code)

    return prune


def thing(server, name="shop", task="", **options):
    return {"name": task or server, "thing": {"name": name, "socket": f"ROOT/{server}", **options}}


def things(pyplay):
    return sorted(f"{server}/{path.name}" for server in ("one", "two") for path in (pyplay.root / server).iterdir())


@pytest.mark.full
@pytest.mark.parametrize("by_environment", [False, True])
def test_a_removal_goes_to_the_server_on_which_the_resource_was_created(pyplay, run, prune, by_environment):
    (pyplay.root / "one/shop").touch()
    tasks = [thing("one"), thing("two", comment="new")]
    for task in tasks if by_environment else ():
        task["environment"] = {"SOCKET": task["thing"].pop("socket")}
    prune(*tasks)
    prune()
    assert things(pyplay) == ["one/shop"]
    run("undo", "last")
    assert things(pyplay) == ["one/shop", "two/shop"]


@pytest.mark.full
def test_a_task_that_has_moved_to_another_server_removes_nothing_there(pyplay, prune):
    (pyplay.root / "one/shop").touch()
    prune(thing("two", task="Shop"))
    prune(thing("one", task="Shop"))
    assert "may have had another value for one of socket, SOCKET" in prune(code=2)
    assert things(pyplay) == ["one/shop", "two/shop"]


@pytest.mark.full
def test_an_option_that_is_not_known_keeps_the_resource_unless_it_is_forced(pyplay, run, prune):
    assert "cannot be undone" in prune(thing("one", everywhere="yes"))
    assert "with the option everywhere" in prune(code=2)
    assert things(pyplay) == ["one/shop"]
    run("destroy", "site.yml", "--force", "--only", "localhost:thing:shop")
    assert things(pyplay) == []


@pytest.mark.full
def test_each_item_of_a_list_is_removed_by_itself_if_the_task_has_created_it(pyplay, prune):
    (pyplay.root / "one/a").touch()
    prune(thing("one", "a,b,c,d"))
    prune(thing("one", "a,b"))
    assert things(pyplay) == ["one/a", "one/b"]
    prune(code=2)
    assert things(pyplay) == ["one/a"]


@pytest.mark.gate_cases("destroy")
@pytest.mark.parametrize("command", [("destroy", "site.yml"), ("undo", "last"), ()], ids=["destroy", "undo", "prune"])
def test_a_file_that_a_command_has_written_gets_no_wider_mode(pyplay, run, prune, command):
    paths = ["etc/key", "one/key", "two/key", "etc/old", "two/old", "etc/untouched"]
    for path in paths[3:]:
        (pyplay.root / path).touch()
        (pyplay.root / path).chmod(0o644)
    prune(
        {"name": "Watched", "shell": "umask 022; echo key | tee ROOT/etc/key >ROOT/etc/old"},
        {"name": "Named", "shell": {"cmd": "umask 022; echo key >ROOT/one/key", "creates": "ROOT/one/key"}},
        {"name": "Unseen", "shell": "umask 022; cd ROOT/two; echo key | tee key >old"},
        {"file": {"path": "ROOT/{{ item }}", "mode": "0600"}, "loop": paths},
    )
    text = run(*command, code=2 * ("undo" in command)) if command else prune(code=2)
    assert [(pyplay.root / path).stat().st_mode & 0o777 for path in paths] == [0o600] * 5 + [0o644], text


@pytest.mark.parametrize("destroys", [False, True])
def test_the_file_of_a_commands_creates_is_named_even_if_it_existed_before(pyplay, run, prune, destroys):
    (pyplay.root / "one/gone").touch()
    tasks = [
        {"name": name, "command": {"cmd": f"touch {name}", "chdir": "ROOT/one", "creates": name}}
        for name in ("gone", "stays", "skipped")
    ]
    prune(*tasks)
    said = run("destroy", "site.yml") if destroys else prune(tasks[1], tasks[2] | {"when": False}, code=2)
    named = {line.rpartition("/")[2] for line in said.splitlines() if "Not removed" in line}
    assert sorted(named) == (["gone.", "skipped.", "stays."] if destroys else ["gone."])


@pytest.mark.full
def test_a_prune_names_once_what_removed_commands_and_their_handlers_have_created(prune):
    def command(name, **keywords):
        return {"name": name, "shell": {"cmd": f"touch ROOT/etc/{name}", "creates": f"ROOT/etc/{name}"}, **keywords}

    def copy(name, handler):
        return {"name": name, "copy": {"dest": f"ROOT/one/{name}", "content": ""}, "notify": handler}

    handlers = [command("lone"), command("shared")]
    prune(command("gone"), command("stays"), copy("a", ["lone", "shared"]), copy("b", "shared"), handlers=handlers)
    rest = command("stays", when=False), copy("b", "shared")
    said = prune(*rest, handlers=handlers, code=2)
    named = {line.rpartition("/")[2] for line in said.splitlines() if "Not removed" in line}
    assert sorted(named) == ["gone.", "lone."]
    assert "Not removed" not in prune(*rest, handlers=handlers)


@pytest.mark.parametrize(
    ("no_log", "text"), [(False, "/one/Zq7.db remains"), (True, ".db file beside that of the task 'Login' remains")]
)
def test_a_removal_names_a_table_that_was_compiled_before_the_first_apply(pyplay, run, prune, no_log, text):
    (pyplay.root / "one/Zq7.db").touch()
    task = {"name": "Login", "copy": {"dest": "ROOT/one/{{ file }}", "content": ""}, "vars": {"file": "Zq7"}}
    prune(task | {"notify": "Compile", "no_log": no_log}, handlers=[{"name": "Compile", "command": "true"}])
    said = run("destroy", "site.yml")
    assert (text in said, "Zq7" in said) == (True, not no_log), said
