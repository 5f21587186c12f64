"""Plans and applies contact hosts before their tasks are reached. Only the number of round trips differs."""

import json

import pytest
from tapped_hosts import tapped_hosts

pytestmark = pytest.mark.long

IN_TURN = {"PYPLAY_SEND_AHEAD": "0"}
TOP = "{{ playbook_dir }}/{{ inventory_hostname }}"


@pytest.fixture
def hosts(tmp_path_factory):
    with tapped_hosts(tmp_path_factory.mktemp("hosts"), 3) as hosts:
        yield hosts


@pytest.fixture
def command(pyplay, hosts):
    """Runs a command on `site.yml`, after which `hosts` has only its calls."""

    def run(*words, code=0, **environ):
        hosts.take_calls()
        approval = ["--auto-approve"] if words[0] == "apply" else []
        done = pyplay(*words, *approval, *hosts.inventory, "site.yml", **environ)
        assert done.code == code, done.out + done.err
        return done

    return run


def write_site(pyplay, tasks, hosts="e1", **keywords):
    play = {"hosts": hosts, "gather_facts": False, "tasks": tasks, **keywords}
    pyplay.write({"site.yml": json.dumps([play]), "host.j2": "{{ inventory_hostname }}\n"})


def file(name, **keywords):
    return {"name": f"Write {name}", "copy": {"dest": f"{TOP}.{name}", "content": "text"}, **keywords}


def plan_of(done):
    return json.loads(done.out)["groups"], done.err


@pytest.mark.full
def test_unchanged_tasks_share_a_round_trip(pyplay, hosts, command):
    tasks = [
        {"file": {"path": f"{TOP}.dir", "state": "directory"}},
        {"template": {"dest": f"{TOP}.dir/", "src": "host.j2"}, "register": "template"},
        {"copy": {"dest": f"{TOP}.raw", "src": "host.j2"}, "register": "copy"},
        {"lineinfile": {"path": f"{TOP}.{{{{ item }}}}", "line": "x", "create": True}, "loop": [1, 2, 3, 4]},
        {"debug": {"msg": "{{ [template, copy] }}"}},
        *map(file, "abcde"),
    ]
    write_site(pyplay, tasks)
    command("apply")

    plan = command("plan", "--json")
    assert hosts.take_calls() == (1, 11, 0)  # the first answer says which machine this is
    assert plan_of(plan) == plan_of(command("plan", "--json", **IN_TURN))
    assert hosts.take_calls() == (12, 0, 0)

    applied = command("apply", "-v")
    with_reading_ahead = hosts.take_calls()
    in_turn = command("apply", "-v", **IN_TURN)
    assert with_reading_ahead == (hosts.take_calls().in_turn - 11 - 12, 11, 12)
    assert applied.out.partition("PLAY RECAP")[0] == in_turn.out.partition("PLAY RECAP")[0]

    command("--diff")
    assert hosts.take_calls() == (12, 0, 0)


@pytest.mark.full
def test_a_wrong_guess_leaves_no_trace(pyplay, hosts, command):
    write_site(pyplay, [*map(file, ["first", "second", "dropped", "skipped", "edited", "drifted", "same"])])
    command("apply")
    for name in ("dropped", "skipped"):
        (pyplay.root / f"e1.{name}").unlink()
    pyplay.write({"e1.drifted": "by hand"})
    edited = file("edited")
    edited["copy"]["content"] = "new"
    write_site(
        pyplay, [file("first"), file("second"), file("skipped", when=False), edited, file("drifted"), file("same")]
    )

    plan = command("plan", "--json")
    assert hosts.take_calls() == (3 + 2, 6, 0)  # two calls look for drift that the skipped task leaves in place
    assert plan_of(plan) == plan_of(command("plan", "--json", **IN_TURN))
    assert sorted(path.suffix for path in pyplay.root.glob("e1.*")) == [
        ".drifted",
        ".edited",
        ".first",
        ".same",
        ".second",
    ]


EDIT = "echo edited > {{ playbook_dir }}/e1.last"
ON_OTHER_HOST = {"when": ["disturbs is defined", "inventory_hostname == 'e2'"]}


@pytest.mark.full
@pytest.mark.parametrize(
    "disturbance",
    [
        {"shell": EDIT, "changed_when": False, **ON_OTHER_HOST},
        {"shell": EDIT, "delegate_to": "localhost", **ON_OTHER_HOST},
        {"copy": {"dest": "{{ playbook_dir }}/e1.last", "content": "edited"}, **ON_OTHER_HOST},
    ],
    ids=["command", "local task", "change"],
)
def test_an_answer_is_discarded_after_the_work_of_another_host(pyplay, hosts, command, disturbance):
    """The plan of e1 has only unchanged steps. The hosts have different workers, if there are two cores."""
    write_site(pyplay, [file("first"), file("second"), disturbance, file("last")], hosts="e1,e2")
    command("apply")
    done = pyplay("apply", "--auto-approve", *hosts.inventory, "site.yml", "-e", "disturbs=yes")
    assert hosts.take_calls().early_rechecks > 0
    is_repaired = (pyplay.root / "e1.last").read_text() == "text"
    assert (done.code, is_repaired) in [(0, True), (6, False)], done.out + done.err


def test_a_plan_reads_again_after_a_lookup_that_runs_a_program(pyplay, command):
    lookup = {"debug": {"msg": "{{ lookup('pipe', 'echo edited > e1.last') }}"}, "when": "disturbs is defined"}
    write_site(pyplay, [file("first"), file("second"), lookup, file("last")])
    command("apply")
    assert json.loads(command("plan", "--json", "-e", "disturbs=yes").out)["totals"]["update"] == 1


@pytest.mark.full
@pytest.mark.parametrize(
    "wait",
    [{"wait_for": {"path": "/"}}, {"pause": {"seconds": 0}}, {"stat": {"path": "/"}, "until": True}],
    ids=["wait_for", "pause", "until"],
)
def test_a_host_is_read_again_after_a_wait(pyplay, hosts, command, wait):
    write_site(pyplay, [file("first"), {**wait, "when": "inventory_hostname == 'e2'"}, file("last")], hosts="e2,e1")
    command("apply")
    command("apply")
    assert hosts.take_calls().early_rechecks >= 5  # e1 is asked twice for its last file


@pytest.mark.full
def test_a_rollback_reads_ahead(pyplay, hosts, command):
    unchanged = [*map(file, "abcdefghijkl")]

    def release_and_roll_back(good, **environ):
        for content in (good, "bad"):
            write_site(pyplay, [*unchanged, {"copy": {"dest": f"{TOP}.release", "content": content}}])
            command("apply", **environ)  # a rollback has the environment of its revision
        hosts.take_calls()
        done = pyplay("rollback", "--auto-approve", **environ)
        assert (done.code, (pyplay.root / "e1.release").read_text()) == (0, good), done.out + done.err
        return hosts.take_calls()

    early, in_turn = release_and_roll_back("one"), release_and_roll_back("two", **IN_TURN)
    # In turn, each task is planned, probed and run. The plan's first answer says which machine this is.
    assert early == (in_turn.in_turn - 3 * len(unchanged) + 1, len(unchanged), len(unchanged))


def test_recorded_arguments_do_not_go_to_another_machine(pyplay, hosts, command):
    write_site(pyplay, [*map(file, "abc")])
    command("apply")
    command("plan", "-e", f"ansible_port={hosts.fleet.hosts[1].port}")
    assert hosts.take_calls() == (3, 0, 0)


def logins(hosts):
    return [host.logins for host in hosts.fleet.hosts]


STOP = {"fail": {}}  # the plan ends with the first batch, so that any other login is an early one
AWAIT_LOGIN = {
    "shell": "until [ -e {{ playbook_dir }}/logged-in ]; do sleep 0.05; done",
    "check_mode": False,
    "changed_when": False,
}


def test_a_plan_logs_in_to_as_many_hosts_as_forks(pyplay, hosts, command):
    drain = {"command": "true", "delegate_to": "localhost"}
    pyplay.write({"python": f'#!/bin/sh\ntouch {pyplay.root}/logged-in; exec python3 "$@"\n'})
    pyplay.write({"host_vars/e2.yml": f"ansible_python_interpreter: {pyplay.root}/python"})
    write_site(pyplay, [drain, {"ping": {}}, AWAIT_LOGIN, STOP], hosts="e1,e2,e3", serial=1)
    command("plan", "--forks", "2", code=1)
    assert logins(hosts) == [1, 1, 0]


def test_a_refused_early_login_is_reported_in_its_turn_and_not_repeated(pyplay, hosts, command):
    hosts.fleet.hosts[1].trusted.clear()
    write_site(pyplay, [file("a"), file("b")], hosts="e1,e2,e3", serial=[1, 2])
    plan = command("plan", "--json", code=1)
    early = logins(hosts)
    assert plan_of(plan) == plan_of(command("plan", "--json", code=1, **IN_TURN))
    assert logins(hosts) == [2 * count for count in early]


@pytest.mark.parametrize(
    "tasks",
    [
        [file("a", when="inventory_hostname == 'e1'")],
        [{"meta": "end_host", "when": "inventory_hostname != 'e1'"}, file("a")],
        [{"set_fact": {"ansible_connection": "{{ 'ssh' if inventory_hostname == 'e1' else 'local' }}"}}, file("a")],
    ],
    ids=["when", "end_host", "set_fact"],
)
def test_a_plan_does_not_log_in_to_a_host_that_it_may_not_visit(pyplay, hosts, command, tasks):
    write_site(pyplay, tasks, hosts="e1,e2", serial=1)
    command("plan")
    assert logins(hosts) == [1, 0, 0]
