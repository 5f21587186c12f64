"""Undo, prune and destroy follow the batches of a rolling play, and restart a host only while it is drained."""

import json
import platform
import socket
import sqlite3
import sys
from contextlib import closing
from textwrap import dedent

import pytest
from command_line import LOCAL_HOSTS
from random_projects.broken_runs import SCRIPTS

pytestmark = pytest.mark.long

HOSTS = ("a", "b", "c")
APPLY = ("apply", "site.yml", "--auto-approve")
UNDO = ("undo", "last", "--auto-approve")
DRAINING = (*UNDO, "--run-pre-post-tasks")
ME = "{{ inventory_hostname }}"


def event(name, **more):
    """Return a task that logs an event, and fails if the file `fail.NAME.HOST` exists."""
    return {"name": name.title(), "shell": f"test ! -e fail.{name}.{ME} && echo {name} {ME} >>events", **more}


CONFIGURE = {
    "name": "Configure",
    "copy": {"dest": "{{ playbook_dir }}/" + ME + ".{{ item }}", "content": "{{ version }}"},
    "loop": "{{ parts }}",
    "notify": "Restart",
}
# It also logs the main files of all hosts, which shows how far the reverts have got.
RESTART = {"name": "Restart", "shell": f"test ! -e fail.restart.{ME} && echo restart {ME} $(cat ?.main) >>events"}
FLUSH = {"meta": "flush_handlers"}


def rolling(**changes):
    play = {
        "name": "Web",
        "hosts": "all",
        "gather_facts": False,
        "serial": 1,
        "vars": {"version": 1, "parts": ["main", "extra"]},
        "pre_tasks": [event("out")],
        "tasks": [CONFIGURE],
        "post_tasks": [event("in")],
        "handlers": [RESTART],
    }
    return {key: value for key, value in (play | changes).items() if value is not None}


def without_extra(**changes):
    return rolling(vars={"version": 1, "parts": ["main"]}, **changes)


class Site:
    def __init__(self, pyplay):
        self.pyplay, self.root = pyplay, pyplay.root
        inventory = "\n".join([*HOSTS, LOCAL_HOSTS])
        pyplay.write({"ansible.cfg": "[defaults]\ninventory = hosts\n", "hosts": inventory})

    def write(self, *plays):
        self.pyplay.write({"site.yml": json.dumps(plays)})

    def start(self, *plays):
        self.write(*plays)
        self.run(*APPLY)

    def run(self, *words, code=0):
        """Run a command, keep its output in `out`, and return its events."""
        (self.root / "events").write_text("")
        done = self.pyplay(*words)
        self.out = done.out + done.err
        assert done.code == code, self.out
        return ", ".join((self.root / "events").read_text().splitlines())

    def fail(self, name, host):
        (self.root / f"fail.{name}.{host}").touch()

    def repair(self):
        for path in self.root.glob("fail.*"):
            path.unlink()

    def contents(self, part="main"):
        paths = (self.root / f"{host}.{part}" for host in HOSTS)
        return "".join(path.read_text() if path.exists() else "-" for path in paths)


@pytest.fixture
def site(pyplay):
    return Site(pyplay)


@pytest.mark.full
def test_an_undo_finishes_each_batch_before_the_next_and_warns_of_the_skipped_drain(site):
    site.start(rolling(order="reverse_sorted"))
    site.run(*APPLY, "-e", "version=2")
    assert site.run(*UNDO, "--run-handlers", code=2) == "restart c 221, restart b 211, restart a 111"
    assert "The undo runs in 3 batches: c; b; a." in site.out
    assert "without its pre_tasks and post_tasks" in site.out
    assert "--run-pre-post-tasks" in site.out


@pytest.mark.full
def test_an_undo_does_not_claim_that_a_play_without_a_drain_has_one(site):
    site.start(rolling(pre_tasks=None, post_tasks=None))
    site.run(*APPLY, "-e", "version=2")
    site.run(*UNDO, "--check")  # it does not load the playbook, so it cannot know
    assert "without its pre_tasks and post_tasks, if it has any," in " ".join(site.out.split())
    site.run(*UNDO, "--run-handlers")
    assert "pre_tasks" not in site.out
    assert site.contents() == "111"


@pytest.mark.full
def test_an_undo_drains_each_batch_and_starts_where_the_apply_failed(site):
    site.start(rolling())
    site.fail("restart", "b")
    site.run(*APPLY, "-e", "version=2", code=2)
    site.repair()
    assert site.run(*DRAINING, "--check") == ""
    assert "! Out  [before the undo]\n    ! In  [after the handlers]" in site.out
    assert site.run(*DRAINING) == "out b, restart b 211, in b, out a, restart a 111, in a"


@pytest.mark.full
def test_a_host_that_was_only_drained_returns_to_service(site):
    site.start(rolling(tasks=[event("check", changed_when=False), CONFIGURE]))
    site.fail("check", "a")
    assert site.run(*APPLY, "-e", "version=2", code=2) == "out a"
    assert site.run(*DRAINING) == "out a, in a"


@pytest.mark.full
@pytest.mark.parametrize(
    ("failing", "contents", "second"),
    [
        ("out", "122", "out b, restart b 112, in b"),
        ("restart", "112", "out b, restart b 112, in b"),
        ("in", "112", "out b, in b"),
    ],
)
def test_a_failed_batch_stops_the_undo_and_a_repeat_continues_there(site, failing, contents, second):
    site.start(rolling())
    site.run(*APPLY, "-e", "version=2")
    site.fail(failing, "b")
    assert " c" not in site.run(*DRAINING, code=2)
    assert "Stopped after batch 2. Not started: c." in site.out
    assert site.contents() == contents
    site.repair()
    (site.root / "a.main").write_text("9")  # a completed host is not looked at again
    assert site.run(*DRAINING).replace("9", "1") == f"{second}, out c, restart c 111, in c"
    assert "a.main" not in site.out


@pytest.mark.full
@pytest.mark.parametrize(
    ("limits", "contents"),
    [
        ({}, "111"),
        ({"max_fail_percentage": 50}, "111"),
        ({"max_fail_percentage": 49}, "112"),
        ({"any_errors_fatal": True}, "112"),
    ],
    ids=str,
)
def test_the_failure_limits_of_the_play_decide_whether_a_batch_has_failed(site, limits, contents):
    site.start(rolling(serial=2, **limits))
    site.run(*APPLY, "-e", "version=2")
    site.fail("restart", "a")
    site.run(*UNDO, "--run-handlers", code=2)
    assert site.contents() == contents


@pytest.mark.full
@pytest.mark.parametrize(("failing", "never"), [("check", "out"), ("validate", "restart"), ("health", "in")])
def test_the_failure_limit_stops_the_other_hosts_of_a_batch_at_once(site, failing, never):
    steps = {"pre_tasks": [event("check"), event("out")], "post_tasks": [event("health"), event("in")]}
    handlers = [event("validate", listen="Restart"), RESTART]
    site.start(rolling(serial=3, max_fail_percentage=0, handlers=handlers, **steps))
    site.run(*APPLY, "-e", "version=2")
    site.fail(failing, "a")
    events = site.run(*DRAINING, code=2).split(", ")
    assert f"{failing} b" in events
    assert [each for each in events if each.startswith(f"{never} ")] == []


@pytest.mark.full
def test_the_handlers_of_an_undo_do_not_count_hosts_that_the_run_has_omitted(site):
    last = RESTART | {"when": "inventory_hostname == ansible_play_hosts[-1]"}
    site.start(rolling(serial=None, pre_tasks=None, post_tasks=None, handlers=[last]))
    site.run(*APPLY, "-e", "version=2", "--limit", "a,b")
    assert site.run(*UNDO, "--run-handlers") == "restart b 111"


@pytest.mark.full
def test_the_batches_come_from_the_ledger_and_for_an_older_run_from_the_playbook(site):
    site.start(rolling(serial=[1, 2], pre_tasks=None, post_tasks=[event("in", changed_when=False)]))
    site.fail("in", "c")
    site.run(*APPLY, "-e", "version=2", code=2)
    (site.root / "site.yml").unlink()
    site.run(*UNDO, "--check")
    assert "3 batches: c; a; b." in site.out
    (path,) = site.root.rglob("ledger*.db")
    with closing(sqlite3.connect(path)) as database, database:
        database.execute("UPDATE pyplay_documents SET body = json_remove(body, '$.rollouts') WHERE kind = 'run'")
    site.run(*UNDO, "--check")
    assert "All hosts will be rolled back at once" in site.out
    site.write(rolling(serial=2))
    site.run(*UNDO, "--check")
    assert "2 batches: c; a, b." in site.out


@pytest.mark.full
def test_plays_are_undone_in_reverse_and_a_shared_directory_goes_last(site):
    shared = {"file": {"path": "{{ playbook_dir }}/shared", "state": "directory"}}
    own = {"copy": {"dest": "{{ playbook_dir }}/shared/" + ME, "content": ""}}
    before, after = (
        {
            "name": name,
            "hosts": name,
            "gather_facts": False,
            "tasks": [{"copy": {"dest": f"{site.root}/{name}", "content": ""}}],
        }
        for name in ("db", "balancer")
    )
    site.pyplay.write({"hosts": "db\nbalancer\n[web]\na\nb\nc\n[all:vars]\nansible_connection=local\n"})
    site.start(before, rolling(hosts="web", tasks=[shared, own], pre_tasks=None, post_tasks=None), after)
    site.run(*UNDO)
    assert "5 batches: balancer; a; b; c; db." in site.out
    assert not (site.root / "shared").exists()


@pytest.mark.full
def test_a_flag_file_keeps_its_host_drained_until_the_post_tasks(site):
    flag = "{{ playbook_dir }}/" + ME + ".flag"
    restart = {"name": "Restart", "shell": f"test ! -e fail.restart.{ME} && echo restart $(ls ?.flag) >>events"}
    pre, post = {"copy": {"dest": flag, "content": "x"}}, {"file": {"path": flag, "state": "absent"}}
    site.start(rolling(pre_tasks=[pre], post_tasks=[post], handlers=[restart]))
    site.fail("restart", "b")
    site.run(*APPLY, "-e", "version=2", code=2)
    site.repair()
    assert site.run(*DRAINING) == "restart b.flag, restart a.flag"
    assert (site.contents(), site.contents("flag")) == ("111", "---")


@pytest.mark.full
def test_post_tasks_see_what_the_pre_tasks_and_other_hosts_have_set(site):
    facts = {"hosts": "all", "gather_facts": False, "tasks": [{"set_fact": {"address": "at-" + ME}}]}
    pre = {"command": "echo token-" + ME, "register": "left"}
    values = "{{ left.stdout }} {{ hostvars.c.address }} {{ ansible_play_hosts_all | length }}"
    post = {"shell": f"echo {values} >>events", "when": "written is changed"}
    site.start(facts, rolling(pre_tasks=[pre], tasks=[CONFIGURE | {"register": "written"}], post_tasks=[post]))
    site.run(*APPLY, "-e", "version=2", "--limit", "a,c")
    assert site.run(*DRAINING) == "restart a 112, token-a at-c 3, restart c 111, token-c at-c 3"


ASK = {"name": "Ask", "command": "sh -c 'echo 2'", "register": "answer", "changed_when": False}
NOTE = {"set_fact": {"major": "{{ answer.stdout }}"}}


@pytest.mark.full
@pytest.mark.parametrize(
    ("tasks", "word"),
    [
        ([ASK | {"check_mode": False}, NOTE], "{{ major }}"),
        ([ASK, NOTE, {"include_vars": "more.yml", "when": "major == '2'"}], "2"),
    ],
    ids=["the handler needs a command that only reads", "it needs no result of a command that may write"],
)
def test_a_handler_runs_after_a_version_check(site, tasks, word):
    site.pyplay.write({"more.yml": "more: 1"})
    handlers = [{"name": "Restart", "shell": f"echo {word} >>events"}]
    site.start(
        rolling(hosts="a", serial=None, pre_tasks=None, post_tasks=None, tasks=[*tasks, CONFIGURE], handlers=handlers)
    )
    site.run(*APPLY, "-e", "version=2")
    assert site.run(*UNDO, "--run-handlers") == "2"


@pytest.mark.full
def test_a_handler_gets_its_variables_from_an_include_that_a_fact_names(site):
    site.pyplay.write({f"{platform.system()}.yml": json.dumps([ASK | {"check_mode": False}, NOTE])})
    tasks = [{"include_tasks": "{{ ansible_facts.system }}.yml"}, CONFIGURE]
    handlers = [{"name": "Restart", "shell": "echo {{ major }} >>events"}]
    site.start(rolling(hosts="a", gather_facts=True, gather_subset=["min"], tasks=tasks, handlers=handlers))
    site.run(*APPLY, "-e", "version=2")
    assert site.run(*DRAINING) == "out a, 2, in a"


@pytest.mark.full
@pytest.mark.parametrize(
    ("tasks", "word", "problem"),
    [
        ([], "{{ unit }}", "'Restart' needs the variable 'unit', which is undefined."),
        ([ASK, NOTE], "{{ major }}", "'answer', which is undefined, because an undo does not run the task 'Ask'."),
    ],
    ids=["an extra variable", "a command that may write"],
)
def test_nothing_is_undone_if_a_handler_lacks_a_variable(site, tasks, word, problem):
    site.write(rolling(hosts="a", tasks=[*tasks, CONFIGURE], handlers=[{"name": "Restart", "shell": f"echo {word}"}]))
    for version in "12":
        site.run(*APPLY, "-e", f"version={version} unit=app")
    site.run(*UNDO, "--run-handlers", code=2)
    assert problem in site.out
    assert site.contents() == "2--"


@pytest.mark.full
def test_nothing_is_undone_if_the_environment_of_a_handler_lacks_a_variable(site):
    environment = {"PATH": "{{ ansible_env.PATH }}", "UNIT": "{{ unit }}"}
    handlers = [{"name": "Restart", "shell": "echo $UNIT", "environment": environment}]
    site.write(rolling(hosts="a", serial=None, pre_tasks=None, post_tasks=None, handlers=handlers))
    for version in "12":
        site.run(*APPLY, "-e", f"version={version} unit=app")
    site.run(*UNDO, "--run-handlers", code=2)
    assert ("'Restart' needs the variable 'unit'" in site.out, site.contents()) == (True, "2--")
    site.run(*UNDO, "--run-handlers", "-e", "unit=app")
    assert site.contents() == "1--"


@pytest.mark.full
def test_a_check_that_fails_on_the_broken_host_does_not_block_the_undo(site):
    ask = ASK | {"command": "grep 1 a.main", "check_mode": False}
    handlers = [{"name": "Restart", "shell": "echo {{ answer.stdout }} >>events"}]
    site.pyplay.write({"a.main": "1"})
    site.start(rolling(hosts="a", pre_tasks=None, post_tasks=None, tasks=[ask, CONFIGURE], handlers=handlers))
    site.run(*APPLY, "-e", "version=2")
    assert site.run(*UNDO, "--run-handlers") == "1"
    assert "Warning: on a, the task 'Ask', which sets variables, currently fails" in site.out


@pytest.mark.full
def test_a_prune_restarts_each_host_inside_its_drain_and_can_be_undone(site):
    handler = {"name": "Restart", "shell": "echo restart $(ls ?.extra) >>events", "when": "written is changed"}
    tasks = [CONFIGURE | {"register": "written"}]
    site.start(rolling(tasks=tasks, handlers=[handler]))
    site.write(without_extra(tasks=tasks, handlers=[handler]))
    site.run("plan", "site.yml", "--prune", "-o", "saved.plan")
    assert "handler: Restart  [runs in the host's batch]" in site.out
    expected = "out a, restart b.extra c.extra, in a, out b, restart c.extra, in b, out c, restart, in c"
    assert site.run("apply", "saved.plan") == expected
    assert "Pruned: 3 removed." in site.out
    assert "not shown" not in site.out
    undo = site.out.partition("To undo: pyplay ")[2].split()
    assert "restart" not in site.run(*APPLY, "--prune")
    assert site.run(*undo, "--auto-approve").startswith("out a, restart a.extra, in a")
    assert site.contents("extra") == "111"


@pytest.mark.full
def test_a_failed_batch_ends_the_prune(site):
    site.start(rolling())
    site.write(without_extra())
    site.fail("in", "b")
    site.run(*APPLY, "--prune", code=2)
    assert site.contents("extra") == "--1"
    assert "Nothing more was pruned" in site.out
    site.repair()
    assert site.run(*DRAINING) == "out b, restart b 111, in b, out a, restart a 111, in a"
    assert site.contents("extra") == "111"


LATER = {"name": "Later", "hosts": "all", "gather_facts": False, "tasks": [{"command": "true"}]}
EARLIER = {
    "name": "Earlier",
    "hosts": "all",
    "gather_facts": False,
    "handlers": [event("other") | {"name": "Restart"}],
}


@pytest.mark.full
@pytest.mark.parametrize(
    "plays",
    [
        lambda tasks: [EARLIER, rolling(tasks=tasks), LATER],
        lambda tasks: [rolling(pre_tasks=None, post_tasks=None, tasks=[event("out"), *tasks, FLUSH, event("in")])],
    ],
    ids=["a later play may need the orphan", "the drain is among the tasks"],
)
def test_otherwise_the_handler_waits_for_the_drain_of_the_next_apply(site, plays):
    site.start(*plays([CONFIGURE]))
    site.write(*plays([]))
    assert site.run(*APPLY, "--prune") == "out a, in a, out b, in b, out c, in c"
    assert "handler: Restart  [runs in the next apply]" in site.out
    assert site.contents() == "---"
    assert site.run(*APPLY) == ", ".join(f"out {host}, restart {host}, in {host}" for host in HOSTS)


@pytest.mark.full
def test_a_removal_that_no_undo_restores_waits_for_all_hosts(site):
    big = {"copy": {"dest": "{{ playbook_dir }}/" + ME + ".big", "content": "{{ 'x' * 1100000 }}"}}
    site.start(rolling(tasks=[CONFIGURE, big]))
    site.write(without_extra())
    site.fail("in", "c")
    site.run(*APPLY, "--prune", code=2)
    assert (site.contents("extra"), len(site.contents("big"))) == ("---", 3300000)


@pytest.mark.full
@pytest.mark.parametrize("serial", [None, 0, "100%"])
def test_a_play_without_batches_is_pruned_after_its_tasks(site, serial):
    site.start(rolling(hosts="a", serial=serial))
    site.write(without_extra(hosts="a", serial=serial))
    assert site.run(*APPLY, "--prune") == "out a, in a, restart a 1"


@pytest.mark.full
def test_a_destroy_follows_the_batches_and_stops_at_a_failure(site):
    rules = {
        "pyplay_lifecycle": {
            "action_trigger": [
                {"events": ["before_destroy"], "actions": [event("stop", args={"chdir": str(site.root)})]}
            ]
        }
    }
    site.start(rolling(order="reverse_sorted", tasks=[CONFIGURE | {"loop": ["main"], "vars": rules}]))
    site.fail("stop", "b")
    assert site.run("destroy", "site.yml", "--auto-approve", code=2) == "stop c"
    assert "The destroy runs in 3 batches: c; b; a." in site.out
    assert site.contents() == "11-"


@pytest.mark.full
def test_nothing_is_undone_if_the_play_with_the_drain_is_gone(site):
    site.start(rolling())
    site.write(rolling(name="Renamed"))
    assert site.run(*DRAINING, code=2) == ""
    assert "the play 'site.yml > Web' is not in the playbook" in site.out
    assert site.contents() == "111"


@pytest.fixture
def machines(site):
    """Give the site six hosts behind a stand-in for ssh, so that the ledger has a machine for each."""
    link = f"ansible_connection=openssh\nansible_ssh_executable={site.root}/ssh\nansible_python_interpreter={sys.executable}"
    site.pyplay.write({"ssh": dedent(SCRIPTS["ssh"]), "state/.keep": "", "hosts": f"web[1:6]\n[all:vars]\n{link}\n"})


@pytest.mark.full
@pytest.mark.usefixtures("machines")
def test_an_undo_groups_the_paths_of_its_hosts_and_keeps_their_throttle(site):
    alone = {
        "shell": f"mkdir {site.root}/busy && sleep 0.2 && rmdir {site.root}/busy && echo alone >>{site.root}/events"
    }
    rules = {"pyplay_lifecycle": {"action_trigger": [{"events": ["before_destroy"], "actions": [alone]}]}}
    task = CONFIGURE | {"loop": ["main"], "throttle": 1, "vars": rules}
    site.start(
        rolling(serial=None, pre_tasks=None, post_tasks=None, tasks=[task], handlers=[{"name": "Restart", "ping": {}}])
    )
    assert site.run(*UNDO).count("alone") == 6
    assert site.out.count(".main") == 1


@pytest.mark.full
def test_the_tasks_of_includes_are_listed_and_checked_before_an_undo(site):
    health = {"name": "Health", "command": "echo {{ expected }} {{ token }}"}
    drain = [event("out"), {"set_fact": {"token": 1}}]
    site.pyplay.write({"drain.yml": json.dumps(drain), "enable.yml": json.dumps([health])})
    sections = {"pre_tasks": [{"include_tasks": "drain.yml"}], "post_tasks": [{"include_tasks": "enable.yml"}]}
    site.write(rolling(hosts="a", **sections))
    site.run(*APPLY, "-e", "expected=1")
    assert site.run(*DRAINING, code=2) == ""
    assert "      ! Out  [before the undo]" in site.out
    assert "'Health' needs the variable 'expected'" in site.out
    assert site.run(*DRAINING, "-e", "expected=1") == "out a, restart a"


@pytest.mark.gate_cases("in its name")
@pytest.mark.parametrize(
    ("task", "handler"),
    [({"name": "Configure {{ user }}"}, "Restart"), ({"notify": "Restart webshop"}, "Restart webshop")],
    ids=["in its name", "in the name of its handler"],
)
def test_a_task_with_a_secret_keeps_its_handler(site, task, handler):
    site.pyplay.write({"password": "open", "group_vars/all.yml": "user: webshop"})
    site.pyplay.environ["ANSIBLE_VAULT_PASSWORD_FILE"] = "password"
    site.run("vault", "encrypt", "group_vars/all.yml")
    task = CONFIGURE | {"copy": CONFIGURE["copy"] | {"content": "{{ user }}"}} | task
    handlers = [event("restart") | {"name": handler}]
    site.start(rolling(hosts="a", tasks=[task], handlers=handlers))
    assert site.run(*DRAINING) == "out a, restart a, in a"
    assert "Configure webshop" not in site.out


@pytest.mark.full
def test_an_undo_names_the_unfinished_run_before_its_own(site):
    site.start(rolling())
    site.fail("out", "b")
    site.run(*APPLY, "-e", "version=2", code=2)
    site.repair()
    site.run(*APPLY, "-e", "version=2")
    site.run(*DRAINING, "--check")
    assert "The previous run did not finish, and its changes remain." in site.out


@pytest.mark.full
def test_a_host_that_fails_in_one_play_is_omitted_from_the_others(site):
    def play(name):
        configure = CONFIGURE | {"loop": [name], "notify": name}
        return rolling(name=name, hosts="a,b", serial=2, tasks=[configure], handlers=[event(name) | {"name": name}])

    site.start(play("main"), play("extra"))
    site.run(*APPLY, "-e", "version=2")
    site.fail("extra", "a")
    events = site.run(*DRAINING, code=2).split(", ")
    assert [each for each in events if each.endswith(" a")] == ["out a"]
    assert (events.count("in b"), site.contents()) == (2, "21-")
    assert "Omitted from later batches after a failure: a." in site.out
    site.repair()
    assert site.run(*DRAINING) == "out a, extra a, in a, out a, main a, in a"


@pytest.mark.full
def test_the_handler_of_another_play_runs_while_its_host_is_drained(site):
    common = {"name": "Common", "hosts": "all", "gather_facts": False, "vars": {"version": 1, "word": "common"}}
    common |= {"tasks": [CONFIGURE | {"loop": ["common"], "notify": "Load"}]}
    common |= {"handlers": [event("{{ word }}") | {"name": "Load"}]}
    site.start(common, rolling())
    site.run(*APPLY, "-e", "version=2", "--limit", "a,b")
    assert site.run(*DRAINING) == "out a, common a, restart a 121, in a, out b, common b, restart b 111, in b"


@pytest.mark.full
def test_the_status_is_clean_after_a_killed_undo_is_repeated(site):
    kill = "import json, os, sqlite3\nfor (body,) in sqlite3.connect('.pyplay/ledger.db').execute("
    kill += "'SELECT body FROM pyplay_holders').fetchall(): os.kill(json.loads(body)['pid'], 9)"
    crash = {"command": {"argv": [sys.executable, "-c", kill]}, "when": "crash | default('') == inventory_hostname"}
    site.start(rolling(pre_tasks=[event("out"), crash]))
    site.run(*APPLY, "-e", "version=2")
    assert site.pyplay(*DRAINING, "-e", "crash=b").code
    assert site.run(*DRAINING).startswith("out b")
    rows = json.loads(site.pyplay("status", "--json").out)["rows"]
    assert [row["states"] for row in rows] == [["reverted"]] * 3


@pytest.mark.full
@pytest.mark.parametrize("command", [UNDO, DRAINING, ("destroy", "site.yml", "--auto-approve")], ids=" ".join)
def test_a_host_that_is_unreachable_at_the_preview_blocks_no_other(site, command):
    link = f"ansible_ssh_executable={site.root}/ssh ansible_python_interpreter={sys.executable}"
    others = "b ansible_connection=local\nc ansible_connection=local\n"
    site.pyplay.write({"ssh": dedent(SCRIPTS["ssh"]), "state/.keep": ""})
    site.pyplay.write({"hosts": f"a ansible_connection=openssh {link}\n{others}"})
    site.start(rolling())
    with socket.socket() as closed:
        closed.bind(("127.0.0.1", 0))
        dead = f"a ansible_connection=ssh ansible_host=127.0.0.1 ansible_port={closed.getsockname()[1]}"
        site.pyplay.write({"hosts": f"{dead}\n{others}", "ssh": "#!/bin/sh\nexit 255\n"})
        site.run(*command, code=2)
    assert site.contents() == "1--"
    assert "2 batches: b; c." in site.out
    assert "Skipped because they are unreachable: a." in site.out


@pytest.mark.full
def test_a_prune_in_the_batch_skips_a_handler_by_its_condition_without_a_warning(site):
    handlers = [event("restart", when=False)]
    site.start(rolling(handlers=handlers))
    site.write(without_extra(handlers=handlers))
    site.run(*APPLY, "--prune")
    assert (site.contents("extra"), "pending" in site.out) == ("---", False), site.out


@pytest.mark.full
@pytest.mark.parametrize("later", [[], [LATER]], ids=["in the batch", "in the next apply"])
def test_a_handler_that_needs_a_pruned_file_does_not_stop_the_rollout(site, later):
    handlers = [{"name": "Compile", "listen": "Restart", "command": "cat {{ playbook_dir }}/" + ME + ".extra"}]
    handlers.append(event("restart"))
    site.start(rolling(handlers=handlers), *later)
    site.write(without_extra(handlers=handlers), *later)
    if later:
        site.run(*APPLY, "--prune")
    assert site.run(*APPLY, "--prune") == ", ".join(f"out {host}, restart {host}, in {host}" for host in HOSTS)
    assert "will not be retried" in site.out
    assert site.contents("extra") == "---"


@pytest.mark.full
def test_an_undo_starts_its_workers_once_for_all_batches(site):
    site.start(rolling(pre_tasks=[{"shell": "echo {{ lookup('pipe', 'ps -o ppid= -p $PPID') }} >>events"}]))
    site.run(*APPLY, "-e", "version=2")
    assert len({each for each in site.run(*DRAINING).split(", ") if each.isdigit()}) == 1


@pytest.mark.full
def test_an_undo_reaches_a_delegate_that_is_not_in_the_inventory(site):
    link = {"ansible_connection": "openssh", "ansible_python_interpreter": sys.executable}
    site.pyplay.environ["ANSIBLE_SSH_EXECUTABLE"] = f"{site.root}/ssh"
    site.pyplay.write({"ssh": dedent(SCRIPTS["ssh"]), "state/.keep": ""})
    site.start(rolling(hosts="a,b", tasks=[CONFIGURE | {"delegate_to": "127.0.0.9", "vars": link}]))
    site.run(*APPLY, "-e", "version=2")
    assert site.run(*DRAINING) == "out a, restart a 12, in a, out b, restart b 11, in b"


@pytest.mark.full
def test_the_handlers_of_a_prune_after_the_plays_see_the_variables_of_the_apply(site):
    tasks, handlers = [ASK, NOTE, CONFIGURE], [{"name": "Restart", "shell": "echo {{ major }} >>events"}]
    keywords = {"hosts": "a", "serial": None, "pre_tasks": None, "post_tasks": None, "handlers": handlers}
    site.start(rolling(tasks=tasks, **keywords))
    site.write(without_extra(tasks=tasks, **keywords))
    assert site.run(*APPLY, "--prune") == "2"


REFUSING_SSH = """\
#!/bin/sh
cd "${0%/*}" || exit 98
for word; do
    [ "$previous" = -E ] && log=$word
    case $word in [abc]) host=$word;; esac
    previous=$word
done
[ "$log" ] || exit 0
if [ -e strict ] && [ ! -e "$host.extra" ] && [ ! -e "$host.fixed" ]; then
    printf '%s: Permission denied (publickey).\\r\\n' "$host" >> "$log"
    exit 255
fi
printf 'Authenticated to %s ([127.0.0.1]:22) using "publickey".\\r\\n' "$host" >> "$log"
exec sh -c "exec $word"
"""
DESTROY = ("destroy", "site.yml", "--auto-approve")


def start_with_login_file(site, handler):
    """Apply a play to hosts that refuse new logins without their file `extra`, until `fixed` exists. Then drop it."""
    link = f"ansible_connection=openssh\nansible_ssh_executable={site.root}/ssh\nansible_python_interpreter={sys.executable}"
    site.pyplay.write({"ssh": REFUSING_SSH, "hosts": f"a\nb\nc\n[all:vars]\n{link}\n"})
    task = CONFIGURE | {"notify": ["Restart"] if handler else []}
    keywords = {"pre_tasks": None, "post_tasks": None, "tasks": [task], "handlers": [{"name": "Restart", **handler}]}
    keywords["handlers"] *= bool(handler)
    site.start(rolling(**keywords))
    site.write(without_extra(**keywords))
    site.pyplay.write({"strict": ""})


@pytest.mark.full
@pytest.mark.parametrize(
    ("command", "code", "contents"),
    [
        (UNDO, 2, "-11"),
        ((*UNDO, "--on-lockout", "warn"), 0, "---"),
        ((*APPLY, "--prune"), 2, "-11"),
        ((*APPLY, "--prune", "--on-lockout", "undo"), 2, "111"),
        (DESTROY, 2, "---"),
        ((*DESTROY, "--on-lockout", "warn"), 0, "---"),
        ((*DESTROY, "--on-lockout", "undo"), 2, "111"),
    ],
    ids=str,
)
def test_a_lockout_stops_the_batches_of_an_undo_or_prune(site, command, code, contents):
    start_with_login_file(site, {})
    site.run(*command, code=code)
    assert "locked you out of a" in site.out
    assert site.contents("extra") == contents


@pytest.mark.full
@pytest.mark.parametrize(("options", "code"), [((), 2), (("--on-lockout", "warn"), 0)], ids=str)
def test_an_apply_that_locks_pyplay_out_completes_and_fails_unless_that_is_intended(site, options, code):
    start_with_login_file(site, {})
    task = {"file": {"path": "{{ playbook_dir }}/" + ME + ".extra", "state": "absent"}}
    site.write(rolling(serial=None, pre_tasks=None, post_tasks=None, handlers=[], tasks=[task]))
    site.run(*APPLY, *options, code=code)
    assert ("The exit code is 2, because you are locked out of a, b, c" in site.out) == bool(code)
    assert site.contents("extra") == "---"


@pytest.mark.full
@pytest.mark.parametrize("command", [UNDO, (*UNDO, "--run-handlers"), DESTROY], ids=" ".join)
def test_a_handler_that_fixes_the_login_runs_over_the_open_connection(site, command):
    start_with_login_file(site, {"command": "touch {{ playbook_dir }}/" + ME + ".fixed"})
    for path in site.root.glob("?.fixed"):
        path.unlink()
    site.run(*command)
    assert "locked" not in site.out
    assert (site.contents("extra"), site.contents("fixed")) == ("---", "")
