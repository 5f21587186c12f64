"""A prune and an undo notify the handlers of what they change. A destroy only names them."""

from __future__ import annotations

import json

import pytest


def write(pyplay, sites, handlers, notify=("Reload", "Tell")):
    tasks = [
        {"set_fact": {"log": "{{ playbook_dir }}/log"}},
        {"copy": {"dest": "sites/{{ item }}", "content": ""}, "loop": sites, "notify": notify, "register": "made"},
    ]
    play = {"hosts": "localhost", "gather_facts": False, "tasks": tasks, "handlers": handlers}
    pyplay.write({"sites/.keep": "", "site.yml": json.dumps([play])})


RELOAD = {"name": "Reload the server", "listen": "Reload", "shell": "test ! -e broken && echo $(ls sites) >>{{ log }}"}
TELL = {"name": "Tell", "debug": {}}
APPLY = "apply", "site.yml", "--auto-approve", "--prune"
UNDO = "undo", "last", "--auto-approve"
STATUS = "status", "-i", "localhost,", "--exit-code"


@pytest.mark.long
@pytest.mark.full
def test_handlers_run_once_after_the_removals_and_missing_ones_are_named(pyplay):
    write(pyplay, ["a", "b", "c"], [RELOAD, TELL])
    pyplay(*APPLY)
    write(pyplay, ["a"], [RELOAD], ["Reload"])
    done = pyplay(*APPLY)
    assert "! handler: Reload  [runs afterwards]" in done.out, done
    assert "= handler: Tell  [not run" in done.out
    assert "Ran the handler Reload the server on localhost." in done.out
    pyplay(*APPLY)
    assert "= handler: Reload  [not run" in pyplay("destroy", "site.yml", "--auto-approve").out
    assert (pyplay.root / "log").read_text() == "a b c\na\n"


@pytest.mark.long
@pytest.mark.full
def test_a_handler_that_fails_after_a_prune_stays_pending(pyplay):
    write(pyplay, ["a", "b"], [RELOAD, TELL])
    pyplay(*APPLY)
    write(pyplay, ["a"], [RELOAD | {"when": "made is changed"}, TELL])
    pyplay.write({"broken": ""})
    done = pyplay(*APPLY)
    assert (done.code, "The handler Reload the server failed on localhost" in done.out) == (2, True), done
    (row,) = json.loads(pyplay(*STATUS, "--json").out)["rows"]
    assert (row["states"], row["pending_handlers"]) == (["failed", "pending"], ["Reload the server", "Tell"])
    (pyplay.root / "broken").unlink()
    assert (pyplay(*APPLY).code, pyplay(*STATUS).code) == (0, 0)
    assert (pyplay.root / "log").read_text() == "a b\na\n"


@pytest.mark.long
@pytest.mark.full
def test_a_handler_that_its_condition_skips_says_so(pyplay):
    for sites in ["a", "b"], ["a"]:
        write(pyplay, sites, [TELL | {"when": "log is not defined"}], ["Tell"])
        done = pyplay(*APPLY)
    assert "Skipped the handler Tell on localhost, because of its `when`." in done.out


@pytest.mark.long
@pytest.mark.full
def test_a_removal_counts_as_a_change_in_the_registered_result_of_its_task(pyplay):
    names = ["sites", "emptied", "included", "untouched"]
    handlers = [TELL | {"name": name, "listen": "Tell", "when": f"{name} is changed"} for name in names]

    def task(name, items):
        return {"copy": {"dest": name + "{{ item }}", "content": ""}, "loop": items, "register": name, "notify": "Tell"}

    for dropped in ["b"], []:
        tasks = [task("sites", ["a", *dropped]), task("emptied", dropped), task("untouched", ["a"])]
        tasks.append({"include_tasks": "inner.yml"})
        play = {"hosts": "localhost", "gather_facts": False, "tasks": tasks, "handlers": handlers}
        pyplay.write({"site.yml": json.dumps([play]), "inner.yml": json.dumps([task("included", ["a", *dropped])])})
        done = pyplay(*APPLY)
    assert [name for name in names if f"Ran the handler {name} " in done.out] == ["sites", "emptied", "included"], done


@pytest.mark.long
@pytest.mark.full
def test_a_pending_handler_whose_variable_is_gone_names_the_way_out(pyplay):
    handlers = [TELL | {"when": "made is changed"}]
    write(pyplay, ["a"], handlers, ["Tell"])
    pyplay(*APPLY)
    play = {"hosts": "localhost", "gather_facts": False, "tasks": [{"debug": {}}]}
    pyplay.write({"site.yml": json.dumps([play | {"handlers": handlers}])})
    assert pyplay(*APPLY).code == 2
    done = pyplay(*APPLY)
    assert done.err.count("the handler 'Tell' from an earlier run failed") == 1, done
    assert "to discard it instead, delete it" in done.err
    pyplay.write({"site.yml": json.dumps([play])})
    assert pyplay(*APPLY).code == 0
    assert pyplay(*STATUS).code == 0


@pytest.mark.long
def test_a_destroy_takes_pending_handlers_out_of_the_status(pyplay):
    write(pyplay, ["a"], [RELOAD, TELL])
    pyplay.write({"broken": ""})
    assert pyplay(*APPLY).code == 2
    assert pyplay("destroy", "site.yml", "--auto-approve").code == 0
    assert "1 host: 1 reverted." in pyplay(*STATUS).out


@pytest.mark.long
@pytest.mark.full
@pytest.mark.parametrize("at_once", [True, False])
def test_the_handlers_of_an_undo_run_at_once_or_in_the_next_apply(pyplay, at_once):
    handlers = [RELOAD | {"when": "made is changed"}, TELL]
    for sites in (["a", "b"], ["a", "c"]):
        write(pyplay, sites, handlers)
        pyplay(*APPLY)
    pyplay.write({"log": ""})
    done = pyplay("undo", "last", "--auto-approve", *["--run-handlers"] * at_once)
    assert (done.code, (pyplay.root / "log").read_text()) == (0, "a b\n" * at_once), done
    write(pyplay, ["a", "b"], handlers)
    pyplay(*APPLY)
    assert (pyplay.root / "log").read_text() == "a b\n"


def status_of(pyplay):
    (row,) = json.loads(pyplay(*STATUS, "--json").out)["rows"]
    return row["states"], row["cause"] and row["cause"]["task"]


@pytest.mark.long
@pytest.mark.full
@pytest.mark.parametrize("first", [(), ("--run-handlers",)], ids=["left", "failed"])
def test_a_repeated_undo_runs_the_handlers_that_are_still_pending(pyplay, first):
    for sites in (["a", "b"], ["a", "c"]):
        write(pyplay, sites, [TELL, RELOAD | {"when": "made is changed"}])
        pyplay(*APPLY)
    pyplay.write({"log": "", "broken": ""})
    pyplay(*UNDO, *first)
    (pyplay.root / "broken").unlink()
    assert "left handlers pending on localhost; they will run with --run-handlers" in pyplay(*UNDO).out
    assert pyplay(*STATUS).code == 2
    done = pyplay(*UNDO, "--run-handlers")
    assert (done.code, (pyplay.root / "log").read_text()) == (0, "a b\n"), done
    assert ("Ran the handler Tell" in done.out) == (not first)
    assert status_of(pyplay) == (["reverted"], None)
    assert pyplay(*UNDO, "--run-handlers").code == 5


@pytest.mark.long
@pytest.mark.full
@pytest.mark.parametrize(("task", "cause"), [({"fail": {}}, None), ({"command": "touch it"}, "Revert: Last")])
def test_the_handlers_of_a_repeated_undo_end_no_other_alarm(pyplay, task, cause):
    tasks = [
        {"copy": {"dest": "./site", "content": ""}, "notify": "Check"},
        {"stat": {"path": "site"}, "register": "r"},
    ]
    tasks.append(task | {"name": "Last", "when": "r.stat.exists"})
    handlers = [{"name": "Check", "command": "test ! -e broken"}]
    play = {"hosts": "localhost", "gather_facts": False, "tasks": tasks, "handlers": handlers}
    pyplay.write({"site.yml": json.dumps([play])})
    pyplay(*APPLY)
    pyplay.write({"broken": ""})
    pyplay(*UNDO, "--run-handlers")
    assert status_of(pyplay) == (["failed", "pending"], "Check")
    (pyplay.root / "broken").unlink()
    pyplay(*UNDO, "--run-handlers")
    states, failed_task = status_of(pyplay)
    assert ("failed" in states, "pending" in states, failed_task) == (bool(cause), False, cause)


@pytest.mark.long
@pytest.mark.full
def test_the_handlers_of_a_single_removal_run_in_the_next_apply(pyplay):
    write(pyplay, ["a", "b"], [RELOAD, TELL])
    pyplay(*APPLY)
    write(pyplay, ["a"], [RELOAD, TELL])
    pyplay("destroy", "site.yml", "--auto-approve", f"--only=localhost:path:{pyplay.root}/sites/b")
    pyplay(*APPLY)
    assert (pyplay.root / "log").read_text() == "a b\na\n"


def compiling(pyplay, task, rules):
    tasks, handler = [task | {"loop": rules, "notify": "Compile"}], {"name": "Compile", "command": "cp rules rules.db"}
    play = {"hosts": "localhost", "gather_facts": False, "tasks": tasks, "handlers": [handler]}
    pyplay.write({"site.yml": json.dumps([play])})
    return pyplay(*APPLY)


@pytest.mark.long
@pytest.mark.full
def test_an_emptied_file_goes_after_the_handlers_of_its_lines(pyplay):
    task = {"lineinfile": {"path": "rules", "line": "{{ item }}", "create": True}}
    assert [compiling(pyplay, task, rules).code for rules in (["a", "b"], ["b"], [], [])] == [0] * 4
    assert {path.name: path.read_text() for path in pyplay.root.glob("rules*")} == {"rules.db": ""}


@pytest.mark.long
@pytest.mark.full
def test_a_handler_that_needs_a_pruned_file_fails_only_once(pyplay):
    task = {"copy": {"dest": "./rules", "content": "{{ item }}"}}
    first, pruning, later = (compiling(pyplay, task, rules) for rules in (["a"], [], []))
    assert (first.code, pruning.code, later.code) == (0, 2, 0)
    assert "will not be retried" in pruning.err
