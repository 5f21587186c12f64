"""Loops that run their items at once, as a user runs them."""

import json
import re
import signal

import pytest
from stopping_site import Site, play
from waiting import shell_wait, wait_until

pytestmark = pytest.mark.long
RUN, APPLY = ("site.yml",), ("apply", "site.yml", "--auto-approve")
MEET = "touch met.{{ item }}; " + shell_wait("met.1", "met.2", "met.3")
MODULE = """
    import os, time
    from ansible.module_utils.basic import AnsibleModule
    module = AnsibleModule({"name": {}, "folder": {}})
    open(f"{module.params['folder']}/met.{module.params['name']}", "w").close()
    while not all(os.path.exists(f"{module.params['folder']}/met.{name}") for name in "123"):
        time.sleep(0.02)
    module.exit_json(changed=True, stdout=module.params["name"])
"""
ACTION = """
    from ansible.plugins.action import ActionBase
    class ActionModule(ActionBase):
        def run(self, tmp=None, task_vars=None):
            dict(task_vars)
            return self._execute_module(module_name="own.tools.meet", task_vars=task_vars)
"""


@pytest.fixture
def run(pyplay):
    """Run `tasks` on the local host a. Commands start in the project's directory."""

    def run(*tasks, words=RUN, **keywords):
        defaults = {"shell": {"chdir": str(pyplay.root)}}
        site = {"hosts": "a", "gather_facts": False, "module_defaults": defaults, "tasks": tasks, **keywords}
        pyplay.write({"site.yml": json.dumps([site])})
        return pyplay(*words, "-i", "a,b", "-c", "local")

    return run


def at_once(count=3, items=(1, 2, 3), **task):
    return {"loop": items, "loop_control": {"parallel": count}, "timeout": 120, **task}


def shown_items(done):
    return re.findall(r"(?m)^(\w+): \[a.*?\(item=(\w+)\)", done.out)


def test_conditions_retries_and_handlers_work_for_each_item_and_results_keep_their_order(pyplay, run):
    last_first = "test {{ item }} = 3 || { " + shell_wait("tried.3") + "; }"
    script = f"{MEET}; {last_first}; echo >> tried.{{{{ item }}}}; wc -l < tried.{{{{ item }}}}"
    conditions = {"when": "item != 0", "until": "out.stdout | int == item", "failed_when": "item == 9", "delay": 0}
    loop = at_once(items=[1, 0, 2, 3], shell=script, register="out", notify="H", **conditions)
    check = {"assert": {"that": "out.results | map(attribute='attempts', default=0) | join == '1023'"}}
    done = run(loop, check, handlers=[{"name": "H", "shell": "echo H >> handled"}])
    assert done.code == 0, done
    assert shown_items(done) == [("changed", "1"), ("skipping", "0"), ("changed", "2"), ("changed", "3")]
    assert (pyplay.root / "handled").read_text() == "H\n"


def most_at_once(pyplay):
    signs = (pyplay.root / "log").read_text().split()
    return max(signs[:end].count("+") - signs[:end].count("-") for end in range(len(signs)))


@pytest.mark.parametrize("words", [(), ("-e", "pyplay_parallel=6")], ids=["alone", "under an extra variable"])
def test_no_more_items_run_than_allowed_and_a_slow_one_holds_up_no_other(pyplay, run, words):
    slow = "test {{ item }} != 0 || { " + shell_wait("ended.5") + "; }"
    script = f"echo + >> log; {slow}; sleep 0.05; echo - >> log; touch ended.{{{{ item }}}}"
    task = {"shell": script, "loop": [*range(6)], "timeout": 120, "vars": {"pyplay_parallel": 2}}
    assert run(task, words=(*RUN, *words)).code == 0
    assert most_at_once(pyplay) == 2


SIGNS = "echo + >> {{ playbook_dir }}/log; sleep 0.3; echo - >> {{ playbook_dir }}/log"
CHECKED_COPY = {"content": "x", "dest": "{{ playbook_dir }}/out{{ item }}", "validate": f"sh -c '{SIGNS}' %s"}


@pytest.mark.parametrize(
    ("task", "is_parallel"),
    [
        pytest.param({"copy": CHECKED_COPY}, True, id="a module whose effects are known"),
        pytest.param({"copy": CHECKED_COPY, "throttle": 1}, False, id="throttle"),
        pytest.param({"copy": CHECKED_COPY, "vars": {"pyplay_parallel": 1}}, False, id="a limit of its own"),
        pytest.param({"shell": SIGNS}, False, id="a command"),
        pytest.param({"signs": {}}, False, id="a third-party module"),
    ],
)
def test_an_inherited_variable_applies_only_where_it_is_safe(pyplay, run, task, is_parallel):
    module = f"#!/bin/sh\n{SIGNS}; echo {{}}".replace("{{ playbook_dir }}", str(pyplay.root))
    pyplay.write({"library/signs": module})
    assert run({**task, "loop": [1, 2, 3]}, words=(*RUN, "-e", "pyplay_parallel=3")).code == 0
    assert (most_at_once(pyplay) > 1) == is_parallel


@pytest.mark.parametrize("action", ["meet", "through_action"])
def test_modules_and_actions_of_collections_run_at_once_on_delegates(pyplay, run, action):
    plugins = "collections/ansible_collections/own/tools/plugins"
    pyplay.write({f"{plugins}/modules/meet.py": MODULE, f"{plugins}/action/through_action.py": ACTION})
    call = {f"own.tools.{action}": {"name": "{{ item }}", "folder": str(pyplay.root)}}
    loop = at_once(**call, delegate_to="{{ 'ab'[item % 2] }}", register="out")
    done = run(loop, {"assert": {"that": "out.results | map(attribute='stdout') | join == '123'"}})
    assert done.code == 0, done


@pytest.mark.full
def test_an_apply_leaves_what_the_plain_loop_leaves(pyplay, run):
    root, names = pyplay.root, ["c", "a", "d", "b"]
    tasks = [
        {"file": {"path": f"{root}/made/deep/{{{{ item }}}}", "state": "directory"}, "loop": names},
        {"copy": {"dest": f"{root}/made/deep/{{{{ item }}}}/file", "content": "{{ item }}"}, "loop": names},
        {"lineinfile": {"path": f"{root}/made/list", "line": "{{ item }}", "create": True}, "loop": names},
    ]
    parallel = ("-e", "pyplay_parallel=4")
    plain_plan = run(*tasks, words=("plan", "site.yml"))
    assert run(*tasks, words=("plan", "site.yml", *parallel)).out == plain_plan.out
    assert run(*tasks, words=(*APPLY, *parallel)).code == 0
    assert (root / "made/list").read_text().split() == names
    assert pyplay("drift", "-i", "a,b", "-c", "local").code == 0
    assert run(*tasks, words=("destroy", "site.yml", "--auto-approve")).code == 0
    assert not (root / "made").exists()


def test_an_item_that_contradicts_the_plan_stops_those_that_have_not_begun(pyplay, run):
    loop = at_once(2, [1, 2, 3, 4], lineinfile={"path": f"{pyplay.root}/list", "line": "{{ item }}"})
    pyplay.write({"list": "0\n"})
    assert run(loop, words=("plan", "site.yml", "-o", "saved")).code == 0
    pyplay.write({"list": "0\n1\n"})
    done = pyplay("apply", "saved")
    assert done.code != 0
    assert (pyplay.root / "list").read_text() == "0\n1\n"


def test_the_first_item_reports_the_interpreter_and_waiting_for_a_turn_is_no_timeout(pyplay, run):
    del pyplay.environ["ANSIBLE_PYTHON_INTERPRETER"]
    first_last = "test {{ item }} = 2 || { " + shell_wait("two") + "; sleep 0.2; }; touch two"
    check = {"assert": {"that": ["'ansible_facts' in out.results[0]", "'ansible_facts' not in out.results[1]"]}}
    in_turn = at_once(6, [*range(6)], shell={"cmd": "sleep 1", "creates": "never"}, timeout=5)
    done = run(at_once(items=[1, 2], shell=first_last, register="out"), check, in_turn)
    assert done.code == 0, done


@pytest.mark.parametrize(
    "task",
    [
        {"shell": "echo {{ last }}{{ item }} | tee -a log"},
        {"shell": "echo {{ item }} | tee -a log", "when": "last != '2'"},
        {"template": {"src": "last.j2", "dest": "{{ playbook_dir }}/log{{ item }}"}},
    ],
)
def test_a_read_of_the_result_through_a_variable_is_refused_or_runs_in_turn(pyplay, run, task):
    pyplay.write({"last.j2": "{{ out.item | default('') }}"})
    task = {**task, "loop": [1, 2, 3], "register": "out"}
    variables = {"last": "{{ out.stdout | default('') }}"}

    def written():
        texts = {path: path.read_text() for path in pyplay.root.glob("log*")}
        for path in texts:
            path.unlink()
        return texts

    done = run({**task, "vars": {"pyplay_parallel": 3}}, vars=variables)
    assert (done.code, written()) == (2, {})
    assert "each item reads 'out'" in done.out + done.err
    plain = run(task, vars=variables).code, written()
    assert (run(task, vars={**variables, "pyplay_parallel": 3}).code, written()) == plain


def test_loops_that_only_inherit_the_variable_run_in_turn_where_they_must(run):
    done = run(
        {"set_fact": {"total": "{{ total | default(0) + item }}"}, "loop": [1, 2, 3]},
        {"shell": "true", "loop": ["x", "y"], "loop_control": {"break_when": "true"}},
        {"assert": {"that": "total == 6"}},
        vars={"pyplay_parallel": 3},
    )
    assert (done.code, shown_items(done)[3:]) == (0, [("changed", "x")])


def test_a_variable_that_is_no_count_fails_the_task(run):
    done = run({"shell": "true", "loop": [1, 2]}, vars={"pyplay_parallel": "many"})
    assert done.code == 2
    assert "a whole number above 0" in done.out + done.err


def test_an_interrupt_starts_no_further_item_and_resume_repeats_none_that_has_ended(pyplay):
    site = Site(pyplay)
    hold = "case {{ item }} in 1|4) touch at.{{ item }}; " + shell_wait("go") + ";; esac"
    script = f"echo a {{{{ item }}}} >> log; test {{{{ item }}}} != 4 || touch waiting; {hold}"
    loop = at_once(2, [1, 2, 3, 4, 5, 6], name="loop", shell={"cmd": script, "chdir": str(site.root)}, register="out")
    site.write(play(loop, {"assert": {"that": "out.results | map(attribute='item') | join == '123456'"}}))
    with site.waiting("-l", "a") as process:
        assert wait_until((site.root / "at.1").exists)
        process.send_signal(signal.SIGINT)
        process.communicate()
    assert sorted(site.log()["a"]) == ["1", "2", "3", "4"]
    (site.root / "go").touch()
    assert site.resume("--auto-approve").code == 0
    assert sorted(site.log()["a"]) == ["1", "4", "5", "6"]
