"""A host that an apply stops does not harm the others, and the apply's own work on one host does not stop another."""

import json

import pytest
from random_projects.dependent_hosts import CONFIGURE, PROJECT, READ, RESTART, STATE, pool

pytestmark = pytest.mark.long

COUNT = {"name": "Count", "shell": "echo $((2 * 2))", "register": "cores", "changed_when": False}
BACKENDS = {"name": "Backends", "template": {"src": "lb.j2", "dest": "{{ w }}/lb.conf"}}
WHO_LEADS = {"name": "Who leads", "command": "cat {{ w }}/leader"} | READ
HAND_OVER = {"name": "Hand over", "shell": "echo {{ successor }} >{{ w }}/leader", "when": "read.stdout == me"}


def play(hosts, *tasks, **keywords):
    return {"hosts": hosts, "gather_facts": False, "tasks": tasks, "handlers": [RESTART], **keywords}


def plan(pyplay, *plays, files=None):
    pyplay.write(PROJECT | STATE | {"site.yml": json.dumps(plays)} | (files or {}))
    planned = pyplay("plan", "site.yml", "-o", "site.plan")
    assert planned.code == 0, planned
    return planned.out


def read(pyplay, name):
    return (pyplay.root / "w" / name).read_text()


def servers(test):
    return f"{{% for name in groups.web if hostvars[name].{test} %}}\nserver {{{{ name }}}}\n{{% endfor %}}\n"


@pytest.mark.full
def test_a_stopped_host_keeps_its_facts(pyplay):
    web = play("web", CONFIGURE, gather_facts=True, gather_subset=["!all", "!min", "platform"])
    template = "threads {{ cores.stdout }}\n" + servers("ansible_facts.machine is defined")
    plan(pyplay, web, play("lb", COUNT, BACKENDS), files={"lb.j2": template})
    pyplay.write({"w/web2.conf": "edited\n"})
    assert pyplay("apply", "site.plan").code == 6
    assert read(pyplay, "lb.conf") == "threads 4\nserver web1\nserver web2\nserver web3\n"


@pytest.mark.full
@pytest.mark.parametrize(
    "reader",
    [
        pytest.param(BACKENDS | {"when": "cores.rc == 0"}, id="an undecided template"),
        pytest.param({"shell": "echo >{{ w }}/lb.conf", "when": "hostvars.web2.ready is defined"}, id="a condition"),
        pytest.param({"set_fact": {"all_ready": "{{ hostvars.web2.ready | default(false) }}"}}, id="a variable"),
    ],
)
def test_a_host_stops_if_it_reads_what_a_stopped_host_has_not_set(pyplay, reader):
    web = play("web", CONFIGURE, {"set_fact": {"ready": True}})
    plan(pyplay, web, play("lb", COUNT, reader), files={"lb.j2": servers("ready is defined")})
    pyplay.write({"w/web2.conf": "edited\n"})
    applied = pyplay("apply", "site.plan")
    assert "the task reads `ready` of web2, but the apply stopped" in applied.out, applied
    assert (applied.code, read(pyplay, "lb.conf"), read(pyplay, "web3.conf")) == (6, "old\n", "new\n")


@pytest.mark.full
def test_a_host_continues_if_it_reads_only_the_inventory_of_a_stopped_host(pyplay):
    web = play("web", CONFIGURE, {"set_fact": {"ready": True}})
    plan(pyplay, web, play("lb", BACKENDS), files={"lb.j2": servers("is_retired is undefined")})
    pyplay.write({"w/web2.conf": "edited\n"})
    assert pyplay("apply", "site.plan").code == 6
    assert read(pyplay, "lb.conf") == "server web1\nserver web2\nserver web3\n"


@pytest.mark.full
def test_an_undecided_task_does_not_get_a_shorter_list_of_hosts(pyplay):
    peers = {"template": {"src": "lb.j2", "dest": "{{ w }}/{{ me }}.peers"}, "when": "cores.rc == 0"}
    plan(pyplay, play("web", CONFIGURE, COUNT, peers), files={"lb.j2": "{{ ansible_play_hosts | join(',') }}\n"})
    pyplay.write({"w/web2.conf": "edited\n"})
    applied = pyplay("apply", "site.plan")
    assert (applied.code, list(pyplay.root.glob("w/*.peers"))) == (6, []), applied


@pytest.mark.full
@pytest.mark.parametrize(
    ("task", "template"),
    [
        pytest.param(BACKENDS, "threads {{ cores.stdout }}\nSERVERS", id="a value"),
        pytest.param(BACKENDS, "{% if cores.stdout %}\nthreads 4\n{% endif %}\nSERVERS", id="a block"),
        pytest.param({"copy": {"dest": "{{ w }}/lb.conf", "content": "{{ cores.rc }}\nSERVERS"}}, "", id="content"),
    ],
)
def test_the_known_text_of_a_file_is_shown_and_enforced(pyplay, task, template):
    def filled(text):
        return text.replace("SERVERS", servers("ansible_facts.machine is defined"))

    web = play("web", gather_facts=True, gather_subset=["!all", "!min", "platform"])
    task = json.loads(json.dumps(task).replace("SERVERS", json.dumps(filled("SERVERS"))[1:-1]))
    assert "+server web2\n" in plan(pyplay, web, play("lb", COUNT, task), files={"lb.j2": filled(template)})
    pyplay.write({"down.web2": ""})
    applied = pyplay("apply", "site.plan")
    assert (applied.code, read(pyplay, "lb.conf")) == (6, "old\n"), applied


@pytest.mark.full
@pytest.mark.parametrize("strategy", ["linear", "free", "graph"])
def test_a_stopped_host_runs_its_always_tasks_and_no_rescue(pyplay, strategy):
    look = {"stat": {"path": "{{ w }}/{{ me }}.lock"}, "register": "lock"}
    configure = CONFIGURE | {"when": "not lock.stat.exists"}
    rescue = [{"shell": "touch {{ w }}/rescued"}]
    inner = {"block": [look, configure], "rescue": rescue, "always": [{"shell": "touch {{ w }}/{{ me }}.cleaned"}]}
    outer = {"block": [pool("out"), inner], "rescue": rescue, "always": [pool("in")]}
    later = {"shell": "touch {{ w }}/{{ me }}.later"}
    plan(pyplay, play("web1", outer, later, strategy=strategy), play("web1", {"meta": "clear_host_errors"}, later))
    pyplay.write({"w/web1.lock": ""})
    applied = pyplay("apply", "site.plan")
    assert (applied.code, read(pyplay, "web1.pool"), read(pyplay, "web1.conf")) == (6, "in\n", "old\n"), applied
    names = {path.name for path in (pyplay.root / "w").iterdir()}
    assert names & {"rescued", "web1.cleaned", "web1.later", "web1.service"} == {"web1.cleaned"}


@pytest.mark.full
def test_a_second_stop_in_the_always_tasks_is_reported(pyplay):
    def guarded(name):
        look = {"stat": {"path": "{{ w }}/" + name}, "register": name}
        return [look, {"fail": None, "when": f"{name}.stat.exists"}]

    plan(pyplay, play("web1", {"block": guarded("first"), "always": guarded("second")}))
    pyplay.write({"w/first": "", "w/second": ""})
    applied = pyplay("apply", "site.plan")
    assert (applied.code, "On web1, the apply also stopped in the `always` section" in applied.out) == (6, True), (
        applied
    )


def rolling_restart():
    block = {"block": [pool("out"), WHO_LEADS, HAND_OVER], "always": [pool("in")]}
    return play("web1:web2", block, serial=1, vars={"successor": "{{ 'web2' if me == 'web1' else 'web3' }}"})


@pytest.mark.full
def test_a_leader_that_the_apply_has_moved_stops_only_a_strict_apply(pyplay):
    plan(pyplay, rolling_restart())
    assert (pyplay("apply", "site.plan").code, read(pyplay, "leader")) == (0, "web3\n")
    plan(pyplay, rolling_restart())
    strict = pyplay("apply", "site.plan", "--strict")
    assert (strict.code, read(pyplay, "leader"), read(pyplay, "web2.pool")) == (6, "web2\n", "in\n"), strict
    assert "Apply without --strict" in strict.out


@pytest.mark.full
def test_a_leader_that_moved_before_the_apply_is_an_outside_change(pyplay):
    plan(pyplay, rolling_restart(), files={"w/leader": "web3\n"})
    pyplay.write({"w/leader": "web2\n"})
    applied = pyplay("apply", "site.plan")
    assert (applied.code, read(pyplay, "leader"), read(pyplay, "web2.pool")) == (6, "web2\n", "in\n"), applied


@pytest.mark.full
def test_work_on_an_earlier_host_does_not_excuse_an_edited_file(pyplay):
    edit = {"shell": "echo edited >{{ w }}/web2.conf", "when": "me == 'web1'"}
    plan(pyplay, play("web", CONFIGURE, edit, serial=1))
    applied = pyplay("apply", "site.plan")
    assert (applied.code, read(pyplay, "web2.conf")) == (6, "edited\n"), applied


@pytest.mark.full_cases("raw")
@pytest.mark.parametrize("task", [CONFIGURE, {"raw": "true"}], ids=["module", "raw"])
def test_a_host_that_returned_is_not_reported_as_unreachable(pyplay, task):
    plan(pyplay, play("web1", task, ignore_unreachable=True), files={"down.web1": ""})
    assert pyplay("apply", "site.plan").code == 0
    plan(pyplay, play("web1", task, ignore_unreachable=True))
    (pyplay.root / "down.web1").unlink()
    applied = pyplay("apply", "site.plan")
    assert (applied.code, "unreachable in the plan, but is now reachable" in applied.out) == (6, True), applied
