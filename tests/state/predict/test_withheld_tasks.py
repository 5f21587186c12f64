"""A plan runs nothing that a playbook withholds from `--check`, and its apply does the work.

Each *part* of a playbook combines a guard with an action, and creates one file in `host` unless it runs with `--check`.
"""

import json
import random

import pytest
from seeds import seeds

REAL = "not ansible_check_mode"
READ = {"check_mode": False, "changed_when": False, "register": "result"}
MODULE = '#!/bin/sh\n# WANT_JSON\ntouch "$(grep -o \'host/[a-z_]*\' "$1")"; echo {}\n'
FILES = {"make": '#!/bin/sh\n[ "$DRY" = True ] || [ "$2" = True ] || touch "$1"\n', "library/make": MODULE}
ACTIONS = {
    "command": lambda line: {"command": f"sh {line}", **READ},
    "shell": lambda line: {"shell": f"sh {line}", **READ},
    "raw": lambda line: {"raw": f"sh {line}", **READ},
    "script": lambda line: {"script": line, **READ},
    "pipe": lambda line: {"set_fact": {"result": "{{ lookup('pipe', line) }}"}, "vars": {"line": f"sh {line}"}},
    "lines": lambda line: {"debug": {"msg": "{{ query('lines', line) }}"}, "vars": {"line": f"sh {line}"}},
    "module": lambda line: {"make": {"path": line.split()[1]}, **READ},
}


def parts(act, files):
    """Return the tasks of each guard. `act(name, flag)` returns a task that does nothing if `flag` is "True"."""

    def included(name):
        files[f"{name}.yml"] = files[f"roles/{name}/tasks/main.yml"] = json.dumps([act(name)])
        return name

    def command(name, **keywords):
        return {"command": f"sh make host/{name}", **READ, **keywords}

    def pipe(name):
        return f"lookup('pipe', 'sh make host/{name}')"

    return {
        "when": [act("when") | {"when": REAL}],
        "variable": [act("variable") | {"when": "not is_dry"}],
        "hostvars": [act("hostvars") | {"when": "not hostvars.localhost.ansible_check_mode"}],
        "block": [{"block": [act("block")], "when": REAL}],
        "imported": [{"import_tasks": included("imported") + ".yml", "when": REAL}],
        "included": [{"include_tasks": included("included") + ".yml", "when": REAL, "loop": [1]}],
        "role": [{"include_role": {"name": included("role")}, "when": REAL}],
        "ended_role": [{"include_role": {"name": included("ended_role"), "tasks_from": "ending"}}],
        "loop": [act("loop") | {"loop": "{{ [] if is_dry else [1] }}"}],
        "fact": [{"set_fact": {"is_real": "{{ not is_dry }}"}}, act("fact") | {"when": "is_real"}],
        "unset": [{"set_fact": {"dry": True}, "when": "is_dry"}, act("unset") | {"when": "dry is undefined"}],
        "registered": [{"debug": {}, "when": REAL, "register": "r"}, act("registered") | {"when": "r is not skipped"}],
        "unknown": [
            {"command": "echo", **READ, "register": "echoed"},
            act("unknown") | {"when": f"echoed.rc == 0 and {REAL}"},
        ],
        "handler": [{"debug": {}, "changed_when": True, "when": REAL, "notify": "handler"}],
        "argument": [act("argument", "{{ ansible_check_mode }}")],
        "args": [{"command": None, "args": {"argv": ["sh", "make", "host/args", "{{ is_dry | string }}"]}, **READ}],
        "environment": [command("environment", environment={"DRY": "{{ is_dry }}"})],
        "check_mode": [command("check_mode", check_mode="{{ is_dry }}", ignore_errors="{{ is_dry }}")],
        "inline": [{"debug": {"msg": f"{{{{ '' if is_dry else {pipe('inline')} }}}}"}}],
        "failed_when": [{"debug": {}, "failed_when": f"{REAL} and {pipe('failed_when')} == 'x'"}],
    }


ENDINGS = {
    "end_host": {"meta": "end_host", "when": "is_dry"},
    "fail": {"fail": {}, "when": "is_dry"},
    "assert": {"assert": {"that": REAL}},
}


def write(pyplay, tasks, handlers=(), files=None):
    play = {"hosts": "localhost", "gather_facts": False, "vars": {"is_dry": "{{ ansible_check_mode }}"}}
    play |= {"tasks": tasks, "handlers": handlers}
    pyplay.write({"site.yml": json.dumps([play]), "host/keep": "", **FILES, **(files or {})})


def made(pyplay):
    return {path.name for path in (pyplay.root / "host").iterdir()} - {"keep"}


@pytest.mark.gate_cases("3")
@pytest.mark.parametrize("seed", seeds(range(4), fresh=30))
def test_a_plan_leaves_the_host_as_check_mode_does(pyplay, seed):
    rng = random.Random(seed)

    def act(name, flag=""):
        kind = rng.choice([kind for kind in ACTIONS if kind != "module" or not flag])
        return ACTIONS[kind](f"make host/{name} {flag}")

    ending = [{"meta": "end_role", "when": "is_dry"}, {"import_tasks": "main.yml"}]
    files = {"roles/ended_role/tasks/ending.yml": json.dumps(ending)}
    by_guard = parts(act, files)
    tasks = [task for name in rng.sample(list(by_guard), len(by_guard)) for task in by_guard[name]]
    tasks += [{"meta": "flush_handlers"}, rng.choice(list(ENDINGS.values())), act("last")]
    write(pyplay, tasks, [act("handler") | {"name": "handler"}], files)

    checked = pyplay("site.yml", "--check")
    assert made(pyplay) == set(), checked
    planned = pyplay("plan", "site.yml", "-o", "site.plan")
    assert (planned.code, made(pyplay)) == (0, set()), planned
    applied = pyplay("apply", "site.plan")
    assert (applied.code, made(pyplay)) == (0, {*by_guard, "last"}), applied


@pytest.mark.long
def test_a_read_still_runs_if_only_the_handling_of_its_result_depends_on_check_mode(pyplay):
    ignoring = {"ignore_errors": "{{ ansible_check_mode }}"}

    def read(name, **keywords):
        return {"command": f"touch host/{name}", **READ, **keywords}

    tasks = [
        read("ignoring", **ignoring, loop=[1, 2]),
        {"block": [read("inherited", **ignoring, when="result is success")], "ignore_errors": True},
        read("failing", failed_when=f"result.rc != 0 and {REAL}", retries="{{ 1 if is_dry else 3 }}"),
        {"include_tasks": {"file": "applied.yml", "apply": ignoring}},
        {"assert": {"that": "1 == 1"}, "when": REAL},
        {"stat": {"path": "."}, "when": REAL, "register": "result"},
        read("registering_again"),
        read("using", when="result.rc == 0"),
        {"debug": {"msg": "{{ lookup('pipe', 'touch host/lookup') }}"}, **ignoring},
    ]
    write(pyplay, tasks, files={"applied.yml": json.dumps([read("applied")])})
    planned = pyplay("plan", "site.yml", "--exit-code")
    expected = {"ignoring", "inherited", "failing", "applied", "registering_again", "using", "lookup"}
    assert (planned.code, made(pyplay)) == (0, expected), planned


@pytest.mark.long
def test_a_withheld_read_is_an_action_whose_result_the_apply_provides(pyplay):
    use = {"copy": {"dest": "host/copy", "content": "{{ result.stdout }}"}, "when": REAL}
    write(pyplay, [{"command": "echo 1.4", **READ, "when": REAL}, use])
    planned = pyplay("plan", "site.yml", "-o", "site.plan")
    assert "! command echo 1.4" in planned.out
    assert "depends on ansible_check_mode, so the plan cannot run it for its result" in planned.out
    assert pyplay("apply", "site.plan", "--strict").code == 0
    assert (pyplay.root / "host/copy").read_text() == "1.4"
