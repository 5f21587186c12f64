"""Action plugins share a process between calls, and must not be able to tell."""

from __future__ import annotations

import json
import os
import time
from textwrap import dedent, indent

import pytest

pytestmark = pytest.mark.long

PLUGINS = "collections/ansible_collections/acme/shop/plugins"
HEAD = """
import fcntl, json, logging, os, random, signal, subprocess, sys, threading, time
import library
from ansible.plugins.action import ActionBase
from ansible.template import trust_as_template
from ansible_collections.acme.shop.plugins.plugin_utils import shared
sys.path.insert(0, "vendored")
SEEN = []
class ActionModule(ActionBase):
    seen = []
    def run(self, tmp=None, task_vars=None):
        args, host = self._task.args, task_vars["inventory_hostname"]
"""
SHARED = """
import functools, itertools
TABLE, FLAG, COUNTER = {"a": {"b": []}}, False, itertools.count()
class Client:
    sessions = []
CLIENT = Client()
def remember(value=None, values=[]):
    return values
@functools.cache
def token():
    return []
"""
LIBRARY = """
with open("imports", "a") as file:
    file.write(".")
CACHE = {}
class Session:
    def send(self):
        return "sent"
"""


@pytest.fixture
def play(pyplay):
    """Return a function that runs `tasks`, in which `probe` is a plugin with this `body`."""
    pyplay.environ |= {"PYTHONPATH": str(pyplay.root / "lib"), "PYPLAY_KEY": "k" * 32}

    def run(body, tasks, hosts="a,", *words, **environ):
        plugin = HEAD + indent(dedent(body), " " * 8)
        pyplay.write({
            f"{PLUGINS}/plugin_utils/shared.py": SHARED, "lib/library.py": LIBRARY,
            "action_plugins/probe.py": plugin, "action_plugins/twin.py": plugin,
            "site.yml": "- hosts: all\n  gather_facts: false\n  tasks:\n" + indent(dedent(tasks), "    "),
        })  # fmt: skip
        done = pyplay(*words, "site.yml", "-i", hosts, "-c", "local", **environ)
        assert done.code == 0, done.out + done.err
        return done

    return run


# What a call does, what the next one must not see, and whether that one runs in the same process.
DEEDS = [
    ("SEEN.append(1); self.seen.append(1)", "SEEN or self.seen", True),
    ("library.CACHE[1] = 2", "not library.CACHE", True),
    ("random.seed(1)", "random.random() == random.Random(1).random()", True),
    ("shared.token().append(1)", "shared.token()", True),
    ("logging.getLogger('x').addHandler(logging.Handler())", "logging.getLogger('x').handlers", True),
    ("task_vars['groups']['all'].clear()", "not task_vars['groups']['all']", True),
    ("os.chdir('/'); os.umask(0o777)", "os.getcwd() == '/' or os.umask(0) == 0o777", True),
    ("os.environ['LEFT'] = '1'", "'LEFT' in os.environ", False),
    ("sys.path.append('left')", "'left' in sys.path", False),
    ("shared.FLAG = True", "shared.FLAG", False),
    ("shared.TABLE['a']['b'].append(1)", "shared.TABLE['a']['b']", False),
    ("shared.Client.sessions.append(1)", "shared.Client.sessions", False),
    ("shared.CLIENT.user = 1", "vars(shared.CLIENT)", False),
    ("shared.remember().append(1)", "shared.remember()", False),
    ("next(shared.COUNTER)", "repr(shared.COUNTER) != 'count(0)'", False),
    ("ActionBase.TRANSFERS_FILES = True", "ActionBase.TRANSFERS_FILES", False),
    ("library.Session.send = lambda self: ''", "not library.Session().send()", False),
    ("library.Session.__init__ = lambda self: 1 / 0", "not library.Session()", False),
    ("json.loads = None", "json.loads is None", False),
    ("signal.alarm(99)", "signal.alarm(0)", False),
    ("threading.Timer(99, int).start()", "'Timer' in str(threading.enumerate())", False),
    ("fcntl.flock(os.open('site.yml', 0), fcntl.LOCK_EX)", "os.system('flock -n site.yml true')", False),
]


@pytest.mark.full
def test_what_a_call_leaves_behind_does_not_reach_the_next(play) -> None:
    body = """
        exec(args.get("do", ""))
        return {"pid": os.getpid(), "failed": bool(eval(args.get("unseen", "0")))}
    """
    tasks = "".join(
        f'- {{probe: {{do: "{deed}"}}, register: first}}\n'
        f'- {{name: "{deed}", probe: {{unseen: "{trace}"}}, register: second}}\n'
        f"- assert: {{that: (first.pid == second.pid) == {is_kept}}}\n"
        for deed, trace, is_kept in DEEDS
    )
    assert "it left a change of the environment" in play(body, tasks, "a,", "-v").err


def test_a_run_imports_a_library_once_for_all_plugins_and_workers(play, pyplay) -> None:
    play("return {}", "- probe:\n- twin:", "a,b,c,d")
    assert (pyplay.root / "imports").read_text() == "."


@pytest.mark.gate_cases("time.sleep(0.01)")
@pytest.mark.parametrize("wait", ["time.sleep(0.01)", "self._low_level_execute_command('sleep 0.3')", "pass"])
def test_a_call_that_waits_or_spins_holds_up_no_other_host(play, wait) -> None:
    body = f"""
        os.makedirs("arrived/" + host)
        end = time.time() + 90
        while len(os.listdir("arrived")) < len(task_vars["ansible_play_hosts"]):
            assert time.time() < end
            {wait}
    """
    play(body, "- probe:", ",".join(f"h{n}" for n in range(os.cpu_count() + 1)))


def test_a_warm_process_sees_the_variables_of_each_task(play, pyplay) -> None:
    pyplay.write({
        "host_vars/a.yml": "early: read\nlabel: '{{ colour }}-{{ size | default(0) }}'",
        "roles/late/defaults/main.yml": "size: 3",
        "roles/late/filter_plugins/shout.py": "class FilterModule:\n  filters = lambda self: {'shout': str.upper}",
        "roles/late/tasks/main.yml": "- probe: {that: label | shout == 'BLUE-3' and role_name == 'late'}",
    })  # fmt: skip
    done = play("""
        return {"failed": not self._templar.evaluate_conditional(trust_as_template(args["that"]))}
    """, """
        - set_fact: {colour: red}
        - file: {path: host_vars/a.yml, state: absent}
        - probe: {that: label == 'red-0' and early == 'read'}
        - set_fact: {colour: blue}
        - {probe: {that: label == 'blue-' ~ item}, loop: [1, 2], vars: {size: '{{ item }}'}}
        - include_role: {name: late}
        - probe: {that: label == 'blue-0'}
        - add_host: {name: new, groups: extra, port: 7}
        - probe: {that: "hostvars[groups.extra[0]].port == 7"}
    """)  # fmt: skip
    assert "ok=10" in done.out


def test_a_later_crash_spares_the_programs_of_an_earlier_call(play, pyplay) -> None:
    play("""
        if args["crash"]:
            os._exit(3)
        os.system("(for i in $(seq 900); do [ -e go ] && break; sleep 0.1; done; touch survived) >/dev/null 2>&1 &")
    """, """
        - probe: {crash: false}
        - {probe: {crash: true}, register: crashed, ignore_errors: true}
        - assert: {that: "'status 3' in crashed.msg"}
    """)  # fmt: skip
    (pyplay.root / "go").touch()
    end = time.monotonic() + 30
    while not (pyplay.root / "survived").exists():
        assert time.monotonic() < end
        time.sleep(0.05)


def test_a_process_that_was_killed_while_idle_is_replaced(play) -> None:
    play("return {'pid': os.getpid()}", """
        - {probe: , register: first}
        - shell: kill -9 {{ first.pid }}; while [ $(ls /proc/{{ first.pid }}/task | wc -l) -gt 1 ]; do :; done; sleep 0.2
        - {probe: , register: second, failed_when: second.pid == first.pid}
    """)  # fmt: skip


def test_an_import_that_crashes_or_changes_the_process_affects_only_its_plugin(play, pyplay) -> None:
    run = "from ansible.plugins.action import ActionBase\nclass ActionModule(ActionBase):\n  def run(self, **_): "
    pyplay.write({
        "lib/fatal.py": "import os; os._exit(4)", "action_plugins/doomed.py": f"import fatal\n{run}pass",
        "lib/rude.py": "import os; os.environ['RUDE'] = '1'",
        "action_plugins/loud.py": f"import os, rude\n{run}assert os.environ['RUDE']",
    })  # fmt: skip
    play("assert 'RUDE' not in os.environ", """
        - {doomed: , register: doomed, ignore_errors: true}
        - assert: {that: "'status 4' in doomed.msg"}
        - {loud: , loop: [1, 2]}
        - probe:
    """)  # fmt: skip


@pytest.mark.full
def test_an_apply_gets_the_random_values_that_the_plugin_rendered_in_the_plan(play, pyplay) -> None:
    planned = play("""
        text = self._templar.template(trust_as_template("number {{ 999999999 | random }}"))
        return self._execute_module("copy", {"content": text, "dest": args["dest"]})
    """, """
        - {probe: {dest: "{{ playbook_dir }}/{{ item }}"}, loop: [one, two]}
    """, "a,", "plan", "-o", "saved")  # fmt: skip
    applied = pyplay("apply", "saved")
    assert applied.code == 0, applied.out + applied.err
    one, two = ((pyplay.root / name).read_text() for name in ("one", "two"))
    assert (one != two, one in planned.out, two in planned.out) == (True, True, True)


def test_plugins_get_the_constants_and_private_names_that_projects_use(play, pyplay) -> None:
    pyplay.write({"collections/ansible_collections/acme/shop/meta/runtime.yml": "requires_ansible: '>=2.15'"})
    play("""
        from ansible import constants
        from ansible.utils.collection_loader._collection_finder import _get_collection_metadata
        assert _get_collection_metadata("acme.shop") == {"requires_ansible": ">=2.15"}
        assert os.path.isdir(constants.DEFAULT_LOCAL_TMP)
        assert len(constants.DEFAULT_PASSWORD_CHARS) == 67
        assert "ansible.builtin.include_role" in constants._ACTION_ALL_INCLUDES
        assert list(task_vars["hostvars"]._inventory.hosts) == ["a"]
    """, "- probe:")  # fmt: skip


def test_a_changed_module_that_was_imported_late_is_loaded_again_in_the_same_process(play, pyplay) -> None:
    pyplay.write({f"{PLUGINS}/plugin_utils/late.py": "CALLS = []"})
    play("""
        from ansible_collections.acme.shop.plugins.plugin_utils import late
        late.CALLS.append(1)
        return {"pid": os.getpid(), "failed": len(late.CALLS) > 1}
    """, """
        - {probe: , loop: [1, 2, 3], register: calls}
        - assert: {that: "calls.results | map(attribute='pid') | unique | length == 1"}
    """)  # fmt: skip


@pytest.mark.parametrize("unforked", ["", "probe"])
def test_a_change_to_task_vars_lasts_until_the_end_of_the_loop(play, unforked) -> None:
    play("task_vars['seen'].append(args['n']); return {'seen': task_vars['seen']}", """
        - set_fact: {seen: []}
        - {probe: {n: "{{ item }}"}, loop: [1, 2, 3], register: looped}
        - {probe: {n: 4}, register: after}
        - assert: {that: "looped.results[-1].seen == [1, 2, 3] and after.seen == [4]"}
    """, PYPLAY_UNFORKED_PLUGINS=unforked)  # fmt: skip


def test_a_variable_can_give_a_plugin_the_invocation_of_its_modules(play) -> None:
    play(
        "assert 'invocation' in self._execute_module('ping', {})",
        "- {probe: , vars: {ansible_inject_invocation: true}}",
    )


@pytest.fixture
def fabric(pyplay) -> None:
    """Define `fabric.devices`, a large table."""
    devices = {
        f"d{n}": {"ports": [[port] for port in range(48)], "name": "{{ inventory_hostname }}"} for n in range(60)
    }
    pyplay.write({"group_vars/all.json": json.dumps({"fabric": {"devices": devices}})})


@pytest.mark.gate_cases("t['d1']")
@pytest.mark.usefixtures("fabric")
@pytest.mark.parametrize(
    "entry",
    ["t['d1']", "t.get('d1')", "list(t.values())[1]", "dict(t)['d1']", "t.copy()['d1']", "copy.copy(t)['d1']"],
)
def test_a_change_to_a_large_table_lasts_until_the_end_of_the_loop(play, entry) -> None:
    play(f"""
        import copy
        t = task_vars['fabric']['devices']
        {entry}['ports'][0].append(args['n'])
        return {{'seen': t['d1']['ports'][0]}}
    """, """
        - {probe: {n: "{{ item }}"}, loop: [1, 2], register: looped}
        - {probe: {n: 3}, register: after}
        - assert: {that: "looped.results[-1].seen == [0, 1, 2] and after.seen == [0, 3]"}
    """)  # fmt: skip


@pytest.mark.full
@pytest.mark.usefixtures("fabric")
@pytest.mark.parametrize("environ", [{}, {"PYPLAY_COMPAT": "2.18"}])
def test_a_large_table_can_be_dumped_and_rendered(play, environ) -> None:
    play(f"""
        import pickle, pprint, yaml
        table = task_vars['fabric']['devices']
        assert (type(table) is dict) == {bool(environ)}
        with open('group_vars/all.json') as file:
            written = json.load(file)['fabric']['devices']
        assert table == written == json.loads(json.dumps(table)) == yaml.safe_load(yaml.safe_dump(table))
        assert pprint.pformat(table) == pprint.pformat(written)
        assert pickle.loads(pickle.dumps(table)) == type(table)(table) == written
        assert self._templar.template(table)['d2']['name'] == 'a'
        assert self._templar.evaluate_expression(trust_as_template('fabric.devices.d3.name | length')) == 1
    """, "- probe:", **environ)  # fmt: skip


def test_only_a_plugin_with_foreign_imports_gets_a_server_of_its_own(play, pyplay) -> None:
    plugin = """
import os
from ansible.plugins.action import ActionBase
class ActionModule(ActionBase):
    def run(self, tmp=None, task_vars=None):
        return {"server": os.getppid()}
"""
    imports = {
        "plain": "import csv, yaml",
        "shims": "from ansible.module_utils.basic import AnsibleModule",
        "library": "import library",
        "utils": "from ansible.module_utils import mine",
    }
    pyplay.write({f"action_plugins/{name}.py": line + plugin for name, line in imports.items()})
    pyplay.write({"module_utils/mine.py": ""})
    play("", """
        - {plain: , register: a}
        - {library: , register: b}
        - {utils: , register: c}
        - {shims: , register: d}
        - assert: {that: ["a.server == d.server", "[a.server, b.server, c.server] | unique | length == 3"]}
    """)  # fmt: skip
