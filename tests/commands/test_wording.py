"""The last lines of plan, apply and undo say what has happened, and what to do next."""

from __future__ import annotations

import base64
import json
import re
import subprocess

import pytest

APPLY, UNDO = ("apply", "site.yml", "--auto-approve"), ("undo", "last", "--auto-approve")
COPY = {"name": "Write", "copy": {"dest": "./made", "content": "{{ v | default(1) }}"}}

pytestmark = pytest.mark.long


def write(pyplay, *tasks, hosts="localhost"):
    handlers = [{"name": "Reload", "command": "true"}]
    pyplay.write(
        {"site.yml": json.dumps([{"hosts": hosts, "gather_facts": False, "tasks": tasks, "handlers": handlers}])}
    )


def test_an_apply_marks_the_failed_task_and_names_equal_hosts_together(pyplay):
    block = [{"name": "Try", "command": "false"}, {"name": "After", "command": "true"}]
    write(pyplay, {"block": block, "rescue": [{"debug": {}}]}, hosts="all")
    assert "Not applied on a, b: Try (failed), After\n" in pyplay(*APPLY, "-i", "a,b", "-c", "local").out


def test_an_apply_keeps_its_plan_out_of_json(pyplay):
    write(pyplay, COPY)
    done = pyplay(*APPLY, ANSIBLE_STDOUT_CALLBACK="json")
    assert (json.loads(done.out)["stats"]["localhost"]["changed"], "Plan for" in done.err) == (1, True)


def test_a_plan_names_the_place_of_a_failure_once(pyplay):
    write(pyplay, {"debug": {"msg": "{{ nope }}"}})
    shown = pyplay("plan", "site.yml").out
    assert (shown.count("site.yml:"), "Task failed" in shown) == (1, False), shown


def test_a_plan_under_another_key_says_so(pyplay):
    write(pyplay, COPY)
    pyplay(*APPLY)
    key = base64.b64encode(b"k" * 32).decode()
    shown, saved = (pyplay("plan", "site.yml", *words, PYPLAY_KEY=key) for words in ((), ("-o", "saved")))
    assert (shown.code, "warning[ledger-key]" in shown.err) == (0, True), shown
    assert (saved.code, (pyplay.root / "saved").exists()) == (0, True)
    assert "Plan again with the ledger's key" in saved.out + saved.err


def test_an_undo_names_a_later_plain_run_and_the_status_what_it_has_left(pyplay):
    write(pyplay, COPY)
    pyplay(*APPLY)
    assert "later run" not in pyplay("undo", "last", "--check").out
    pyplay("site.yml", "-e", "v=2")
    plain = json.loads(pyplay("runs", "show", "--json").out)["id"]
    assert f"The later run {plain} also changed localhost." in pyplay(*UNDO).out
    assert (
        f"undo did not revert path {pyplay.root}/made (the resource was modified after"
        in pyplay("status", "-i", "localhost,").out
    )


def test_an_undo_that_only_runs_handlers_does_not_say_it_has_done_nothing(pyplay):
    write(pyplay, COPY | {"notify": "Reload"})
    pyplay(*APPLY)
    name = pyplay("runs", "applied").out.split()[0]
    pyplay(*UNDO)
    assert pyplay("undo", name, "--auto-approve", "--run-handlers").out.endswith(
        "Ran the handler Reload on localhost.\n"
    )


def test_the_totals_of_a_destroy_count_what_has_failed(pyplay):
    lifecycle = {"action_trigger": [{"events": ["before_destroy"], "actions": [{"command": "false"}]}]}
    write(pyplay, COPY | {"lifecycle": lifecycle})
    pyplay(*APPLY)
    assert pyplay("destroy", "site.yml", "--auto-approve").out.endswith("Done: nothing. Failed or not attempted: 1.\n")


def test_the_totals_of_an_undo_do_not_call_restored_what_is_not_undone(pyplay):
    pyplay.write({"tree/file": ""})
    write(pyplay, {"file": {"path": "./tree", "mode": "0700", "recurse": True, "state": "directory"}})
    pyplay(*APPLY)
    assert pyplay(*UNDO).out.endswith("/tree.\nDone: 1 partly undone.\n")


def test_an_undo_without_the_inventory_does_not_say_there_is_nothing_to_do(pyplay):
    write(pyplay, COPY, hosts="all")
    pyplay(*APPLY, "-i", "a,", "-c", "local")
    done = pyplay(*UNDO)
    assert (done.code, done.out.splitlines()[-1]) == (
        2,
        "Undo: not possible, because the hosts are not in the inventory.",
    )


@pytest.mark.parametrize("words", [("plan", "site.yml", "--exit-code"), APPLY])
def test_no_hosts_for_lack_of_the_inventory_is_no_success(pyplay, words):
    write(pyplay, COPY, hosts="all")
    done = pyplay(*words, "-i", "absent.ini")
    assert done.code == 1
    assert "absent.ini could not be read" in done.err
    assert pyplay(*words).code == 0


def test_resume_takes_the_end_of_an_id_as_runs_does(pyplay):
    write(pyplay, COPY, {"command": "test -e ready"})
    pyplay("site.yml")
    run = json.loads(pyplay("runs", "show", "--json").out)["id"]
    pyplay.write({"ready": ""})
    assert pyplay("resume", run[-6:], "--auto-approve").code == 0


@pytest.mark.needs("git")
def test_the_advice_of_a_failed_pull_works(pyplay):
    play = {"hosts": "localhost", "gather_facts": False, "tasks": [{"ping": {}}, {"command": "test -e ready"}]}
    pyplay.write({"origin/local.yml": json.dumps([play])})
    commit = "git init -q && git add . && git -c user.name=a -c user.email=a@example.com commit -qm first"
    subprocess.run(["sh", "-c", commit], cwd=pyplay.root / "origin", check=True)
    words = "pull", "-U", str(pyplay.root / "origin"), "-d", str(pyplay.root / "checkout")
    advice = re.search(r"To resume: pyplay (.*)", pyplay(*words).err)[1]
    pyplay.write({"checkout/ready": ""})
    assert pyplay(*advice.split(), "--auto-approve").code == 0
    pyplay.write({"checkout/local.yml": "[]"})
    assert "--clean to discard" in pyplay(*words).err
    assert pyplay(*words, "--clean").code == 0
