"""A file in a `conf.d` is renamed, and a check refuses the two files that the host has until the prune."""

from __future__ import annotations

import json
import shlex

import pytest

pytestmark = pytest.mark.long

DIRECTORY = "{{ playbook_dir }}/{{ inventory_hostname }}"
FILE = {"name": "Compress", "copy": {"dest": DIRECTORY + "/{{ file }}.conf", "content": "gzip\n"}, "notify": "Check"}
TEST = {"shell": "test $(cat *.conf | wc -l) = 1 -a ! -e broken || ! echo refused >&2", "args": {"chdir": DIRECTORY}}
CHECK = {"name": "Check", **TEST, "notify": "Reload"}
RELOAD = {"name": "Reload", "shell": "ls *.conf >loaded", "args": {"chdir": DIRECTORY}}
FLUSH = {"meta": "flush_handlers"}
LATER = {"name": "Later", "debug": {}}
HOSTS = "-i", "one,two,", "-clocal"


def play(**keywords):
    return {"hosts": "one", "gather_facts": False, "tasks": [FILE], "handlers": [CHECK, RELOAD], **keywords}


def apply(pyplay, plays, file, *options):
    role = {"roles/web/tasks/main.yml": json.dumps([FILE]), "roles/web/handlers/main.yml": json.dumps([CHECK, RELOAD])}
    plays = [each | {"vars": {"file": file}} for each in plays]
    pyplay.write({"one/.keep": "", "two/.keep": "", "site.yml": json.dumps(plays), **role})
    return pyplay("apply", "site.yml", *HOSTS, "--auto-approve", "--prune", *options)


def files(pyplay, host="one"):
    return sorted(path.stem for path in (pyplay.root / host).glob("*.conf"))


def states(pyplay):
    return {row["host"]: row["states"] for row in json.loads(pyplay("status", *HOSTS[:2], "--json").out)["rows"]}


IN_ONE_RUN = {
    "plain": [play()],
    "two hosts": [play(hosts="all")],
    "the last play": [play(tasks=[LATER], handlers=[]), play()],
    "a flush at the end": [play(tasks=[FILE, FLUSH])],
    "forced handlers": [play(force_handlers=True)],
    "free": [play(strategy="free")],
    "an included role": [play(tasks=[{"include_role": {"name": "web"}}], handlers=[])],
    "a handler that writes": [
        play(handlers=[CHECK, RELOAD, {"listen": "Check", "copy": {"dest": DIRECTORY + "/x", "content": "{{ file }}"}}])
    ],
}


@pytest.mark.full
@pytest.mark.parametrize("plays", IN_ONE_RUN.values(), ids=IN_ONE_RUN)
def test_the_last_handlers_run_again_after_the_prune(pyplay, plays):
    assert apply(pyplay, plays, "old").code == 0
    done = apply(pyplay, plays, "new")
    assert done.code == 0, done
    assert files(pyplay) == ["new"]
    assert (pyplay.root / "one/loaded").read_text() == "new.conf\n"
    assert states(pyplay)["one"] == ["ok"]
    assert "Nothing to do" in apply(pyplay, plays, "new").out


EARLIER = {
    "a task": [play(tasks=[FILE, TEST])],
    "a task, with forced handlers": [play(tasks=[FILE, TEST], force_handlers=True)],
    "a rescued task": [
        play(
            tasks=[FILE, {"block": [TEST, {"copy": {"dest": "x", "content": "{{ file }}"}}], "rescue": [LATER]}],
            handlers=[{"name": "Check", "debug": {}}],
        )
    ],
    "a flush": [play(tasks=[FILE, FLUSH, LATER])],
    "post_tasks": [play(post_tasks=[LATER])],
    "a later play": [play(), play(tasks=[LATER], handlers=[])],
    "a later play of another host": [play(), play(hosts="two", tasks=[LATER], handlers=[])],
    "create_before_destroy": [play(tasks=[FILE | {"vars": {"pyplay_lifecycle": {"create_before_destroy": True}}}])],
}


@pytest.mark.full
@pytest.mark.parametrize("plays", EARLIER.values(), ids=EARLIER)
def test_an_earlier_failure_prunes_nothing_and_names_the_command_that_goes_on(pyplay, plays):
    assert apply(pyplay, plays, "old").code == 0
    done = apply(pyplay, plays, "new")
    assert files(pyplay) == ["new", "old"]
    assert f"may be causing the failure: path {pyplay.root}/one/old.conf." in done.out, done
    [command] = [line for line in done.out.splitlines() if line.startswith("  pyplay destroy")]
    assert pyplay(*shlex.split(command)[1:], "--auto-approve").code == 0
    assert apply(pyplay, plays, "new").code == 0
    assert files(pyplay) == ["new"]


@pytest.mark.full
def test_a_later_plan_that_fails_at_the_check_names_the_command_again(pyplay):
    plays = [play(tasks=[FILE, TEST | {"check_mode": False, "changed_when": False}])]
    pyplay.write({"one/old.conf": "other\n"})
    assert apply(pyplay, plays, "old").code == 0
    said = [apply(pyplay, plays, "new").out for _ in range(3)]
    assert "No plan was made" in said[-1]
    assert all(f"--only localhost:path:{pyplay.root}/one/old.conf\n" in each for each in said), said


@pytest.mark.full
def test_other_hosts_keep_their_orphans_while_a_handler_still_fails(pyplay):
    plays = [play(hosts="all", handlers=[CHECK | {"when": "inventory_hostname == 'one'"}, RELOAD])]
    apply(pyplay, plays, "old")
    pyplay.write({"one/broken": ""})
    done = apply(pyplay, plays, "new")
    assert done.code == 2, done
    assert "Its status was 1. refused" in done.out
    assert (files(pyplay), files(pyplay, "two")) == (["new"], ["new", "old"])
    assert states(pyplay)["one"] == ["failed", "pending"]
    (pyplay.root / "one/broken").unlink()
    assert apply(pyplay, plays, "new").code == 0
    assert files(pyplay, "two") == ["new"]
    assert states(pyplay) == {"one": ["ok"], "two": ["ok"]}


@pytest.mark.full
@pytest.mark.parametrize("is_broken", [False, True])
def test_what_no_undo_brings_back_waits_for_the_handler(pyplay, is_broken):
    large = {"copy": {"dest": DIRECTORY + "/data/large", "src": "large"}}
    pyplay.write({"large": "x" * 2**21})
    apply(pyplay, [play(tasks=[{"file": {"path": DIRECTORY + "/data", "state": "directory"}}, large, FILE])], "old")
    if is_broken:
        pyplay.write({"one/broken": ""})
    done = apply(pyplay, [play()], "new")
    assert done.code == (2 if is_broken else 0), done
    assert files(pyplay) == ["new"]
    assert (pyplay.root / "one/data/large").exists() is is_broken


def test_a_failed_handler_on_a_host_without_orphans_prunes_nothing(pyplay):
    apply(pyplay, [play(hosts="two")], "old")
    pyplay.write({"one/broken": ""})
    done = apply(pyplay, [play(hosts="all", handlers=[CHECK | {"when": "inventory_hostname == 'one'"}, RELOAD])], "new")
    assert done.code == 2, done
    assert files(pyplay, "two") == ["new", "old"]


@pytest.mark.full
def test_a_saved_plan_is_pruned_and_undone(pyplay):
    apply(pyplay, [play()], "old")
    pyplay.write({"site.yml": json.dumps([play(vars={"file": "new"})])})
    pyplay("plan", "site.yml", *HOSTS, "--prune", "-onew.plan")
    assert pyplay("apply", "new.plan").code == 0
    assert files(pyplay) == ["new"]
    assert pyplay("undo", "last", *HOSTS, "--auto-approve", "--run-handlers").code == 0
    assert (pyplay.root / "one/loaded").read_text() == "old.conf\n"
