"""An apply reads an input again if its own tasks may have changed it, and otherwise uses what was reviewed."""

import json
import shutil
import time
from functools import partial
from http.server import SimpleHTTPRequestHandler, ThreadingHTTPServer

import pytest
from pretended_hosts import pretend_hosts
from random_projects.applies import APPLY, recap_of
from random_projects.changed_inputs import KINDS, changing_project
from seeds import seeds
from waiting import wait_until
from web import serving

pytestmark = pytest.mark.long

TOP = "{{ playbook_dir }}/"
RENEW = {"name": "Renew", "shell": f"printf new > {TOP}token"}
IDLE = {"name": "Idle", "command": "true"}


def store(expression, **keywords):
    return {"name": "Store", "copy": {"dest": TOP + "stored", "content": f"{{{{ {expression} }}}}"}, **keywords}


STORE_TOKEN = store("lookup('pipe', 'cat token')")


@pytest.fixture
def server(pyplay):
    """The URL of the project's directory."""
    handler = partial(SimpleHTTPRequestHandler, directory=pyplay.root)
    with ThreadingHTTPServer(("127.0.0.1", 0), handler) as web, serving(web):
        yield f"http://127.0.0.1:{web.server_port}"


def write(pyplay, tasks, files=(), *, hosts=1, **keywords):
    pretend_hosts(pyplay, hosts)
    play = {"hosts": "all", "gather_facts": False, "tasks": tasks, **keywords}
    pyplay.write({"site.yml": json.dumps([play]), "token": "old", **dict(files)})


def succeed(pyplay, *command):
    done = pyplay(*command)
    assert done.code == 0, done.out + done.err
    return done.out + done.err


def text_of(pyplay, name="stored"):
    return (pyplay.root / name).read_text()


@pytest.mark.full
@pytest.mark.parametrize("seed", seeds(range(3), fresh=6))
@pytest.mark.parametrize("kind", KINDS)
def test_a_task_reads_the_input_that_an_earlier_one_has_changed(pyplay, server, kind, seed):
    def outcome(*command):
        shutil.rmtree(pyplay.root)
        pretend_hosts(pyplay, 2)
        pyplay.write(changing_project(kind, seed))
        output = succeed(pyplay, *command, "site.yml", "-i", "hosts", "-i", "inventory", "-e", f"server={server}")
        return {path.name: path.read_text() for path in (pyplay.root / "out").iterdir()}, recap_of(output)

    ran = outcome()
    assert ran[0]["web2"] == "new"
    assert outcome(*APPLY) == ran


def test_the_summary_names_a_change_with_a_new_result(pyplay):
    write(pyplay, [RENEW, STORE_TOKEN])
    assert "stored  [Store]" in succeed(pyplay, *APPLY, "site.yml").partition("not shown as a change in the plan")[2]


def test_an_item_reads_what_an_earlier_item_has_changed(pyplay):
    append = {"shell": "printf {{ lookup('pipe', 'cat token') }}{{ item }} > " + TOP + "token", "loop": [1, 2]}
    write(pyplay, [append])
    succeed(pyplay, *APPLY, "site.yml")
    assert text_of(pyplay, "token") == "old12"


@pytest.mark.parametrize("reader", [STORE_TOKEN, store("'x'", when="lookup('pipe', 'cat token') == 'old'")])
def test_strict_stops_at_a_new_result(pyplay, reader):
    write(pyplay, [RENEW, reader])
    done = pyplay(*APPLY, "site.yml", "--strict")
    assert (done.code, (pyplay.root / "stored").exists()) == (6, False)
    assert "the lookup 'pipe' returns another result than in the plan" in done.out + done.err


@pytest.mark.gate_cases("<lambda>0-options0")
@pytest.mark.parametrize("options", [(), ("--strict",)])
@pytest.mark.parametrize("disturb", [lambda path: path.write_text("unreviewed"), lambda path: path.unlink()])
def test_a_lookup_that_the_apply_has_not_changed_keeps_its_reviewed_result(pyplay, disturb, options):
    write(pyplay, [IDLE, STORE_TOKEN])
    succeed(pyplay, "plan", "site.yml", "-o", "x.plan")
    disturb(pyplay.root / "token")
    assert "not shown" not in succeed(pyplay, "apply", "x.plan", *options)
    assert text_of(pyplay) == "old"


def test_a_lookup_fails_if_the_apply_has_removed_its_source(pyplay):
    write(pyplay, [{"shell": f"rm {TOP}token"}, STORE_TOKEN])
    assert (pyplay(*APPLY, "site.yml").code, (pyplay.root / "stored").exists()) == (2, False)


def test_a_secret_store_is_not_asked_again(pyplay):
    plugin = """
        from ansible.plugins.lookup import LookupBase

        class LookupModule(LookupBase):
            def run(self, terms, variables=None, **options):
                with open("calls", "a") as calls:
                    calls.write(".")
                return ["s3cret-value"]
    """
    write(pyplay, [IDLE, store("lookup('my_vault')")], {"lookup_plugins/my_vault.py": plugin})
    succeed(pyplay, *APPLY, "site.yml")
    assert (text_of(pyplay), text_of(pyplay, "calls")) == ("s3cret-value", ".")


def test_a_converged_apply_makes_no_lookup(pyplay):
    tasks = [store("'x'"), {"debug": {"msg": "{{ lookup('pipe', 'printf . >> calls') }}"}}]
    write(pyplay, tasks, {"stored": "x"})
    succeed(pyplay, *APPLY, "site.yml")
    assert text_of(pyplay, "calls") == "."


def test_a_lookup_that_no_task_precedes_fails_the_plan(pyplay):
    write(pyplay, [store("lookup('pipe', 'cat missing')"), IDLE])
    assert pyplay("plan", "site.yml").code == 1


@pytest.mark.full
def test_a_download_from_a_host_that_is_not_set_up_yet_is_undecided(pyplay, server):
    plays = [
        {"hosts": "web1", "gather_facts": False, "tasks": [{"copy": {"dest": TOP + "served", "content": "new"}}]},
        {
            "hosts": "web2",
            "gather_facts": False,
            "tasks": [{"get_url": {"url": f"{server}/served", "dest": TOP + "stored", "use_proxy": False}}],
        },
    ]
    write(pyplay, [], {"site.yml": json.dumps(plays)}, hosts=2)
    succeed(pyplay, *APPLY, "site.yml")
    assert text_of(pyplay) == "new"


@pytest.mark.gate_cases("now().isoformat()-options0")
@pytest.mark.parametrize("options", [(), ("--strict",)])
@pytest.mark.parametrize(
    "stamp", ["now().isoformat()", "ansible_facts.date_time.iso8601_micro", "lookup('pipe', 'date +%s%N')"]
)
def test_a_release_that_is_named_after_the_time_applies(pyplay, stamp, options):
    tasks = [
        IDLE,
        {"setup": {"gather_subset": ["!all", "!min", "date_time"]}},
        {"set_fact": {"release": f"{TOP}releases/{{{{ {stamp} }}}}"}},
        {"file": {"path": "{{ release }}", "state": "directory"}},
        {"template": {"src": "stamp.j2", "dest": "{{ release }}/stamp"}},
        {"file": {"path": TOP + "current", "src": "{{ release }}", "state": "link"}},
    ]
    write(pyplay, tasks, {"stamp.j2": f"made {{{{ {stamp} }}}}"})
    succeed(pyplay, *APPLY, "site.yml", *options)
    assert text_of(pyplay, "current/stamp").startswith("made ")


@pytest.mark.full
def test_a_replacement_happens_although_its_task_reads_the_clock(pyplay):
    write(pyplay, [IDLE, store("now().isoformat()")])
    succeed(pyplay, *APPLY, "site.yml")
    assert "1 replaced" in succeed(pyplay, *APPLY, "site.yml", "--replace", "Store")


@pytest.mark.full
@pytest.mark.parametrize("files", [{}, {"secrets/db": "without-a-salt\n"}])
def test_a_plan_writes_no_password_file(pyplay, files):
    write(pyplay, [store("lookup('password', 'secrets/db encrypt=sha512_crypt')")], files)
    succeed(pyplay, "plan", "site.yml", "-o", "x.plan")
    assert {str(path.relative_to(pyplay.root)): path.read_text() for path in pyplay.root.glob("secrets/*")} == files
    succeed(pyplay, "apply", "x.plan", "--strict")
    assert f"${text_of(pyplay, 'secrets/db').split('salt=')[1].strip()}$" in text_of(pyplay)
    assert "Nothing to do" in succeed(pyplay, "plan", "site.yml")


@pytest.mark.full
def test_a_new_password_is_planned_once_for_all_hosts(pyplay):
    line = {"path": TOP + "env-{{ inventory_hostname }}", "regexp": "^PW=", "line": "PW={{ lookup('password', 'db') }}"}
    files = {f"env-web{number}": "PW=old\n" for number in (1, 2, 3)}
    write(pyplay, [{"lineinfile": line}, store("lookup('password', 'db')") | {"run_once": True}], files, hosts=3)
    planned = succeed(pyplay, "plan", "site.yml", "-o", "x.plan", "--diff")
    assert "1 to create, 3 to update" in planned
    applied = succeed(pyplay, "apply", "x.plan", "--strict", "--diff")
    password = text_of(pyplay)
    assert {text_of(pyplay, name) for name in files} == {"PW=" + text_of(pyplay, "db")} == {f"PW={password}\n"}
    assert password not in planned + applied


@pytest.mark.full
@pytest.mark.parametrize(("command", "is_kept"), [("true", True), ("rm db", False)])
def test_a_stored_password_is_replaced_only_if_the_apply_deletes_it(pyplay, command, is_kept):
    write(
        pyplay,
        [{"command": command, "delegate_to": "localhost"}, store("lookup('password', 'db')")],
        {"db": "stored-password\n"},
    )
    succeed(pyplay, "plan", "site.yml", "-o", "x.plan")
    if is_kept:
        (pyplay.root / "db").unlink()  # as in another job
    succeed(pyplay, "apply", "x.plan")
    assert (text_of(pyplay) == "stored-password") == is_kept


@pytest.mark.full
@pytest.mark.parametrize("later", ["ansible_facts.date_time.epoch", "lookup('pipe', 'date +%s')"])
def test_facts_and_later_reads_have_one_clock(pyplay, later):
    gather = {"setup": {"gather_subset": ["!all", "!min", "date_time"]}}
    first = {"set_fact": {"first": "{{ ansible_facts.date_time.epoch }}"}}
    write(pyplay, [gather, first, IDLE, *[gather] * ("facts" in later), store(f"first ~ ' ' ~ {later}")])
    succeed(pyplay, "plan", "site.yml", "-o", "x.plan")
    planned_by = int(time.time())
    wait_until(lambda: int(time.time()) > planned_by)
    succeed(pyplay, "apply", "x.plan")
    assert min(map(int, text_of(pyplay).split())) > planned_by


@pytest.mark.full
def test_a_fact_that_has_differed_before_the_first_change_stops_the_apply(pyplay):
    gather = {"setup": {"gather_subset": ["!all", "!min", "env"]}}
    change = {"copy": {"dest": TOP + "motd", "content": "hello"}}
    write(pyplay, [gather, change, gather, store("ansible_facts.env.ROLE")])
    assert pyplay("plan", "site.yml", "-o", "x.plan", ROLE="replica").code == 0
    assert (pyplay("apply", "x.plan", ROLE="primary").code, (pyplay.root / "stored").exists()) == (6, False)


def test_strict_continues_if_a_new_result_makes_no_difference(pyplay):
    write(pyplay, [RENEW, store("lookup('pipe', 'cat token') | length")])
    succeed(pyplay, *APPLY, "site.yml", "--strict")
    assert text_of(pyplay) == "3"


@pytest.mark.full
def test_a_refresh_keeps_the_hosts_of_a_source_that_the_apply_cannot_read(pyplay):
    script = """#!/bin/sh\ntest -e credentials && echo '{"pool": ["b1", "b2"], "_meta": {"hostvars": {}}}'\n"""
    tasks = [IDLE, {"meta": "refresh_inventory"}, store("groups.pool | default([]) | join(',')")]
    write(pyplay, tasks, {"cloud": script, "credentials": ""})
    succeed(pyplay, "plan", "site.yml", "-i", "hosts", "-i", "cloud", "-l", "web1", "-o", "x.plan")
    (pyplay.root / "credentials").unlink()
    done = pyplay("apply", "x.plan")
    assert (done.code, text_of(pyplay), "warning[saved-result]" in done.err) == (0, "b1,b2", True)


def test_a_plan_makes_no_temporary_file(pyplay):
    always = {"check_mode": False, "changed_when": False}
    tasks = [
        {"tempfile": {"path": TOP + "stage"}, "register": "staged", **always},
        {"copy": {"dest": "{{ staged.path }}", "content": "key\n"}, "changed_when": False},
        {"copy": {"src": "{{ staged.path }}", "dest": TOP + "stored", "remote_src": True}},
    ]
    write(pyplay, tasks, {"stage/other": "", "stored": "key\n"})
    assert "-key" not in succeed(pyplay, "plan", "site.yml", "--diff")
    assert [path.name for path in (pyplay.root / "stage").iterdir()] == ["other"]


@pytest.mark.parametrize(
    ("present", "total"), [("release 1.4\n", "1 known after apply"), ("other 1.4\n", "1 to update")]
)
def test_a_file_with_unknown_text_is_an_update_only_if_its_known_text_differs(pyplay, present, total):
    version = {"command": "expr 1.4", "register": "version", "changed_when": False}
    note = {"copy": {"dest": TOP + "stored", "content": "release {{ version.stdout }}\n"}}
    write(pyplay, [version, note], {"stored": present})
    assert f"Plan for 1 host: {total}." in succeed(pyplay, "plan", "site.yml")


@pytest.mark.gate_cases("certain-fetch-True", "certain-fetch-False", "undecided-wait_for-False")
@pytest.mark.parametrize("is_done", [True, False])
@pytest.mark.parametrize(
    "task",
    [{"fetch": {"src": TOP + "token", "dest": "stored", "flat": True}}, {"wait_for": {"path": TOP + "stored"}}],
    ids=["fetch", "wait_for"],
)
@pytest.mark.parametrize("keywords", [{}, {"when": "idle is changed"}], ids=["certain", "undecided"])
def test_a_fetch_or_wait_that_is_done_already_is_not_listed(pyplay, task, keywords, is_done):
    tasks = [IDLE | {"register": "idle"}, {"name": "Subject", **task, **keywords}]
    write(pyplay, tasks, {"stored": "old"} if is_done else {})
    assert ("[Subject]" in succeed(pyplay, "plan", "site.yml")) is not is_done


def rolling(pyplay, tasks):
    pool = TOP + "{{ inventory_hostname }}.pool"
    look = {"name": "Look", "stat": {"path": TOP + "ready"}, "register": "ready"}
    drain, restore = ({"name": f"Pool {word}", "shell": f"printf {word} > {pool}"} for word in ("out", "in"))
    write(pyplay, tasks, {"web1.pool": "in"}, hosts=2, serial=1, pre_tasks=[look, drain], post_tasks=[restore])
    succeed(pyplay, "plan", "site.yml", "-o", "x.plan")
    pyplay.write({"ready": ""})
    return pyplay("apply", "x.plan")


@pytest.mark.full
@pytest.mark.parametrize(
    "task",
    [
        store("'x'", when="not ready.stat.exists"),
        store("'x'", when="ready.stat.exists"),
        store("ready.stat.exists | string"),
        store("item | string", loop="{{ [ready.stat.exists] }}"),
        {"name": "Store", "set_fact": {"is_ready": "{{ ready.stat.exists }}"}},
    ],
)
def test_a_host_that_would_stop_later_is_not_drained(pyplay, task):
    done = rolling(pyplay, [IDLE, task])
    assert (done.code, text_of(pyplay, "web1.pool")) == (6, "in")
    assert "the later task 'Store' would not run as planned" in done.out + done.err


@pytest.mark.full
@pytest.mark.parametrize(
    "before",
    [
        {"stat": {"path": TOP + "missing"}, "register": "ready"},
        {"set_fact": {"is_forced": True}},
        {"meta": "end_host"},
    ],
)
def test_a_difference_that_earlier_tasks_will_undo_stops_no_host(pyplay, before):
    done = rolling(pyplay, [before, store("'x'", when="is_forced | default(false) or not ready.stat.exists")])
    assert done.code == 0, done.out + done.err


def test_the_controller_reads_again_for_the_hosts_of_a_play(pyplay):
    plays = [
        {"hosts": "web1", "gather_facts": False, "tasks": [RENEW]},
        {"hosts": "{{ 'web1' if lookup('pipe', 'cat token') == 'old' else 'nobody' }}", "tasks": [store("'x'")]},
    ]
    write(pyplay, [], {"site.yml": json.dumps(plays)})
    succeed(pyplay, *APPLY, "site.yml")
    assert not (pyplay.root / "stored").exists()


@pytest.mark.parametrize(("first", "code"), [({"wait_for_connection": {}}, 0), ({"ping": {}}, 4)])
def test_a_host_that_the_playbook_starts_and_waits_for_is_set_up(pyplay, first, code):
    plays = [
        {"hosts": "localhost", "gather_facts": False, "tasks": [{"command": f"rm {TOP}down.web1"}]},
        {"hosts": "web1", "gather_facts": False, "tasks": [first, store("'x'")]},
    ]
    write(pyplay, [], {"site.yml": json.dumps(plays), "down.web1": ""})
    assert (pyplay(*APPLY, "site.yml").code, (pyplay.root / "stored").exists()) == (code, code == 0)
