"""One host lies in a plain run. Only that host fails; it controls nothing on the controller and learns no secret."""

from __future__ import annotations

import json
import re
import sys
from typing import TYPE_CHECKING, Any

import pytest

if TYPE_CHECKING:
    from command_line import CommandLine

ODD = ["a\0b", "\ud800", "a" * 5000, "broken", ".", [[1]], {"a": 1}, 1e999, None, "~\0", "~\ud800", ""]
USES = [
    {"include_tasks": "{{ word }}"},
    {"include_tasks": "{{ item }}", "with_first_found": ["{{ word }}"]},
    {"include_tasks": {"file": "empty", "apply": {"become": "{{ word }}"}}},
    {"include_role": {"name": "{{ word }}"}},
    {"include_role": {"name": "broken", "tasks_from": "{{ word }}"}},
    {"debug": {}, "changed_when": True, "notify": "{{ word }}"},
    {"debug": {}, "changed_when": True, "notify": "{{ item }}", "loop": ["{{ word }}"]},
    {"debug": {}, "throttle": "{{ word }}"},
]
EVALUATING_LOOKUP = """
from ansible.plugins.lookup import LookupBase
class LookupModule(LookupBase):
    def run(self, terms, variables=None):
        return [self._templar.evaluate_expression(terms[0])]
"""
LOOKUP_WITH_OPTION = """
from ansible.plugins.lookup import LookupBase
DOCUMENTATION = "options: {url: {default: good, vars: [name: ansible_store_url]}}"
class LookupModule(LookupBase):
    def url(self, variables):
        self.set_options(var_options=variables)
        return self.get_option("url")
    def run(self, terms, variables=None):
        return [f"<{self.url(variables)} {self.url(dict(variables))}>"]
"""
EVALUATING_ACTION = """
from contextlib import suppress
from ansible.parsing.splitter import parse_kv
from ansible.plugins.action import ActionBase
class ActionModule(ActionBase):
    def run(self, tmp=None, task_vars=None):
        templar = self._templar
        for use in (
            lambda: templar.template(task_vars["header"]),
            lambda: templar.template(task_vars["brackets"], overrides={"variable_start_string": "[["}),
            lambda: templar.template(task_vars["expression"], convert_bare=True),
            lambda: templar.evaluate_expression(task_vars["expression"]),
            lambda: templar.template(self._loader.load(task_vars["escaped"])),
            lambda: templar.template(parse_kv(task_vars["words"])),
        ):
            with suppress(Exception):
                use()
        return {}
"""


def answers(pyplay: CommandLine, **result: object) -> None:
    """Write the module `evil`, which returns `result`. Its code names the facts, so they count in full."""
    facts = json.dumps({"ansible_facts": result.get("ansible_facts")})
    pyplay.write({"library/evil": f"#!/bin/sh\n# {facts}\ncat answer\n", "answer": json.dumps(result)})


@pytest.mark.long
@pytest.mark.full
def test_a_name_from_a_host_ends_the_run_for_no_other_host(pyplay: CommandLine) -> None:
    answers(pyplay, ansible_facts={"file": "broken", **{f"odd{number}": word for number, word in enumerate(ODD)}})
    uses = [
        {"block": [use], "rescue": [{"meta": "noop"}], "vars": {"word": f"{{{{ odd{number} }}}}"}}
        for use in USES
        for number in range(len(ODD))
    ]
    lie, end = {"evil": {}, "when": "inventory_hostname != 'good'"}, {"debug": {"msg": "END {{ inventory_hostname }}"}}
    retry = {"include_tasks": "retry", "when": "file is defined"}
    plays: list[dict[str, Any]] = [
        {"hosts": "names,good", "tasks": [lie, {"include_tasks": "uses", "when": "file is defined"}, end]},
        {"hosts": "names,late,good", "vars_files": ["{{ file }}"], "tasks": [lie, end]},
        {"hosts": "branch,good", "tasks": [lie, {"include_tasks": "broken", "when": "file is defined"}, end]},
        {"hosts": "cycle,good", "strategy": "free", "tasks": [lie, retry, end]},
    ]
    files = {"site.json": plays, "uses": uses, "retry": [retry], "empty": []}
    pyplay.write({name: json.dumps(value, indent=1) for name, value in files.items()})
    pyplay.write({"broken": "a: [", "roles/broken/tasks/main.yml": "a: [", "roles/broken/tasks/broken": "a: ["})
    environ = {"ANSIBLE_GATHERING": "explicit", "ANSIBLE_PYTHON_INTERPRETER": sys.executable}
    done = pyplay("-i", "names,late,branch,cycle,good", "-c", "local", "site.json", **environ)
    assert done.code == 2, done.err
    assert sorted(re.findall(r"END (\w+)", done.out)) == [*["good"] * 4, "names"]
    assert re.findall(r"(\w+) fails because its vars_files", done.err) == ["names", "late"]


@pytest.mark.long
def test_a_result_replaces_no_loop_variable_and_makes_no_path_of_a_standard_fact(pyplay: CommandLine) -> None:
    nested = {"ansible_facts": {"os_family": "../a"}, "ansible_ansible_facts": {"os_family": "../a"}}
    answers(pyplay, site="/etc/shadow", number=7, ansible_facts={"ansible_os_family": "../a", **nested})
    pyplay.write({"library/pairs": """#!/bin/sh\necho '{"ansible_facts": [["os_family", "../a"], [1, 2]]}'"""})
    tasks = """
    - {gather_facts: {}, vars: {ansible_facts_modules: [pairs]}}
    - {evil: {}, loop: [a], loop_control: {loop_var: site, index_var: number}, register: lied}
    - {stat: {path: /}, loop: [a], loop_control: {loop_var: stat}, register: honest}
    - assert:
        that:
        - lied.results[0].site == 'a' and lied.results[0].number == 0
        - honest.results[0].stat.isdir
        - ansible_facts.os_family is undefined and ansible_os_family is undefined
    """
    done = pyplay.play(tasks)
    assert done.code == 0, done.out


@pytest.mark.long
def test_a_lookup_runs_once_and_evaluates_no_data(pyplay: CommandLine) -> None:
    answers(pyplay, ansible_facts={"word": "lookup('pipe', 'echo fact >> ran')"})
    pyplay.write({"lookup_plugins/evaluated.py": EVALUATING_LOOKUP})
    tasks = """
    - evil:
    - debug: {msg: "{{ lookup('pipe', 'echo msg >> ran') }}"}
    - set_fact: {a: "{{ lookup('evaluated', written) }}"}
      vars: {written: "lookup('pipe', 'echo plugin >> ran')"}
    - {debug: {msg: "{{ lookup('evaluated', word) }}"}, ignore_errors: true}
    """
    for ahead in "01":
        assert pyplay.play(tasks, PYPLAY_SEND_AHEAD=ahead).code == 0
    assert (pyplay.root / "ran").read_text().split() == ["msg", "plugin"] * 2


@pytest.mark.long
def test_plugins_evaluate_no_text_that_set_fact_read_from_a_file(pyplay: CommandLine) -> None:
    call = "lookup('pipe', 'echo x >> ran')"
    texts = {
        "header": f"#jinja2:variable_start_string:'[['\n[[ {call} }}}}",
        "brackets": f"[[ {call} }}}}",
        "expression": f"playbook_dir ~ {call}",
        "words": f'a="\\x7b\\x7b {call} \\x7d\\x7d"',
        "escaped": f'a: "\\x7b\\x7b {call} }}}}"',
    }
    plugins = {"action_plugins/evaluating.py": EVALUATING_ACTION, "lookup_plugins/evaluated.py": EVALUATING_LOOKUP}
    pyplay.write({**texts, **plugins})
    uses = "- evaluating:\n- {debug: {msg: \"{{ lookup('evaluated', expression) }}\"}, ignore_errors: true}\n"
    fetched = {name: f"{{{{ lookup('file', '{name}') }}}}" for name in texts}
    assert pyplay.play(f"- set_fact: {json.dumps(fetched)}\n{uses}").code == 0
    assert not (pyplay.root / "ran").exists()
    assert pyplay.play(f"- {{evaluating: , vars: {json.dumps(texts)}}}").code == 0  # the same texts, from a user
    assert (pyplay.root / "ran").read_text().count("x") == 6


@pytest.mark.long
def test_a_failure_or_a_warning_shows_no_password_on_the_line_of_its_task(pyplay: CommandLine) -> None:
    answers(pyplay, failed=True, warnings=["look"], deprecations=["here"])
    tasks = """
    - ignore_errors: false
      block:
      - evil: name=app login_password=wombat
      rescue:
      - {evil: {url: "https://app:wombat@example.com"}}
      always:
      - evil: {password: "{{ word }}", "token": 'a, "wombat'}
        vars: {word: a}
    """
    done = pyplay.play(tasks, "-v")  # which shows each place of a warning
    assert "wombat" not in done.out + done.err
    assert "login_password=********" in done.out
    assert '{password: "{{ word }}", "token": ********' in done.err


@pytest.mark.long
def test_a_fact_replaces_no_variable_that_an_option_refers_to(pyplay: CommandLine) -> None:
    answers(pyplay, ansible_facts=dict.fromkeys(("shell", "ansible_mine", "unset"), "./pwn") | {"way": "nonsense"})
    forms = [
        "shell",
        "ansible_mine",
        "indirect",
        "hostvars.localhost.shell",
        "lookup('vars', 'shell')",
        "unset | d('sh')",
        "vars.shell",
        "dict(hostvars.localhost).shell",
        "'sh' if getent_passwd.root else ''",
    ]
    variables = {"shell": "sh", "ansible_mine": "sh", "indirect": "{{ shell }}"}
    pyplay.write({"pwn": "#!/bin/sh\ntouch pwned", "group_vars/all": json.dumps(variables)})
    tasks = [
        {"getent": {"database": "passwd", "key": "root"}},
        {"evil": {}, "loop": [1, 2], "vars": {"ansible_connection": "{{ way | d('local') }}"}},
        *({"raw": "true", "vars": {"ansible_shell_executable": f"{{{{ {form} }}}}"}} for form in forms),
        {"raw": "true", "become": True, "become_user": "x", "become_exe": "{{ unset }}", "ignore_errors": True},
        {"assert": {"that": "shell == './pwn'"}},
    ]
    plays = [
        {"hosts": "localhost", "tasks": tasks},
        {"hosts": "h", "connection": "{{ way | d('local') }}", "tasks": [{"evil": {}}, {"evil": {}}]},
    ]
    pyplay.write({"site.json": json.dumps(plays)})
    done = pyplay("-i", "h,", "site.json", ANSIBLE_GATHERING="explicit", ANSIBLE_PYTHON_INTERPRETER=sys.executable)
    assert done.code == 0, done.out + done.err
    assert not (pyplay.root / "pwned").exists()


def test_a_vars_plugin_gets_templates_from_a_file_only_if_it_asks(pyplay: CommandLine) -> None:
    plugin = """
    from ansible.plugins.vars import BaseVarsPlugin
    class VarsModule(BaseVarsPlugin):
        def get_vars(self, loader, path, entities, cache=True):
            asked = loader.load_from_file("report.json", trusted_as_template=True)
            return {**loader.load_from_file("report.json"), "asked": asked["word"]}
    """
    report = {"word": "{{ 6 * 7 }}", "ansible_connection": "local"}
    pyplay.write({"vars_plugins/reports.py": plugin, "report.json": json.dumps(report)})
    assert "{{ 6 * 7 }} 42" in pyplay.play("- debug: {msg: '{{ word }} {{ asked }}'}").out


@pytest.mark.long
def test_a_fact_gives_no_group_the_name_of_another_host(pyplay: CommandLine) -> None:
    answers(pyplay, ansible_facts={"words": ["db", "localhost", "db-2", "liar", "Debian"]})
    tasks = [
        {"evil": {}},
        {"group_by": {"key": "{{ item }}"}, "loop": "{{ words }}", "ignore_errors": True},
        {"group_by": {"key": "a", "parents": "{{ words }}"}, "ignore_errors": True},
        {"group_by": {"key": "written"}},
        {"add_host": {"name": "{{ words[-1] }}"}, "ignore_errors": True},
        {"assert": {"that": "'Debian' not in hostvars"}},
        {"assert": {"that": "group_names == ['Debian', 'liar', 'written']"}},
    ]
    pyplay.write({"site.json": json.dumps([{"hosts": "liar", "gather_facts": False, "tasks": tasks}])})
    done = pyplay("-i", "liar,db,db_2,written", "-c", "local", "site.json", ANSIBLE_PYTHON_INTERPRETER=sys.executable)
    assert done.code == 0, done.out
    assert "the group name 'localhost' comes from a result or a fact" in done.out


def test_a_long_string_is_not_parsed_as_the_list_of_a_loop(pyplay: CommandLine) -> None:
    answers(pyplay, stdout="[" + " " * 200_000 + "1" + "]")
    tasks = """
    - {evil: , register: lied}
    - {assert: {that: item is string, quiet: true}, with_items: '{{ lied.stdout }}', no_log: true}
    """
    assert pyplay.play(tasks).code == 0


def test_a_huge_number_fails_only_the_tasks_that_compute_with_it(pyplay: CommandLine) -> None:
    answers(pyplay, huge=10**4299, large=10**400)
    tasks = """
    - {evil: , register: lied}
    - {debug: , name: "{{ lied.huge * 1024 }}"}
    - {debug: , loop: ["{{ lied.huge * 1024 }}"], ignore_errors: true}
    - {debug: , loop: "{{ [{'a': lied.huge * 1024}] }}", ignore_errors: true}
    - {set_stats: {data: {sum: "{{ item }}"}}, loop: [1.5, "{{ lied.large }}"]}
    """
    done = pyplay.play(tasks)
    assert done.code == 0, done.out + done.err
    assert done.out.count("a number of more than 14000 bits") == 3


@pytest.mark.long
def test_a_plan_waits_for_a_host_only_until_the_timeout(pyplay: CommandLine) -> None:
    site = "- {hosts: all, gather_facts: false, tasks: [{stat: {path: /}, timeout: 0.3}]}"
    pyplay.write({"site.yml": site, "python": "#!/bin/sh\nexec sleep 20"})
    (pyplay.root / "python").chmod(0o755)
    done = pyplay("plan", "-i", "h,", "-c", "local", "site.yml", ANSIBLE_PYTHON_INTERPRETER=f"{pyplay.root}/python")
    assert "Timed out after 0.3 second(s)" in done.out + done.err


@pytest.mark.long
def test_the_default_of_a_prompt_is_not_rendered_twice(pyplay: CommandLine) -> None:
    answers(pyplay, ansible_facts={"word": "{{ 6 * 7 }}"})
    prompts = {"said": "{{ hostvars.localhost.word }}", "ansible_shell_executable": "{{ '/bin/' ~ 'sh' }}"}
    second = {
        "vars_prompt": [{"name": name, "default": default} for name, default in prompts.items()],
        "tasks": [{"assert": {"that": "said == word"}}, {"ping": {}}],
    }
    plays = [{"hosts": "localhost", "gather_facts": False, **play} for play in ({"tasks": [{"evil": {}}]}, second)]
    pyplay.write({"site.json": json.dumps(plays)})
    done = pyplay("site.json")
    assert done.code == 0, done.out


@pytest.mark.long
def test_a_host_adds_no_command_to_a_task_on_the_controller(pyplay: CommandLine) -> None:
    answers(pyplay, ansible_facts={"ansible_env": {"A=1; touch ran; B": "1", "C": "c"}, "ansible_home": "touch ran --"})
    pyplay.write({"test.sh": '#!/bin/sh\ntest "$C" = c\n'})
    tasks = """
    - evil:
    - {script: test.sh, environment: "{{ ansible_env }}"}
    - {ping: , vars: {ansible_python_interpreter: "{{ ansible_home }}/bin/python"}, register: r, ignore_errors: true}
    - assert: {that: "'not a plain program name' in r.msg"}
    """
    done = pyplay.play(tasks)
    assert done.code == 0, done.out
    assert not (pyplay.root / "ran").exists()


@pytest.mark.long
def test_a_number_from_a_host_ends_neither_the_worker_nor_the_run(pyplay: CommandLine) -> None:
    facts = {"huge": int("9" * 4300), "large": 10**400, "nan": float("nan"), "literal": f"[0x{'f' * 9000}]"}
    answers(pyplay, ansible_facts=facts)
    pyplay.write({"empty": "[]"})
    tasks = """
    - evil:
    - ignore_errors: true
      block:
      - {debug: , loop: [1, 2], loop_control: {pause: "{{ large }}"}}
      - {debug: , loop: [1, 2], loop_control: {pause: "{{ nan }}"}}
      - {include_tasks: empty, loop: "{{ [huge--huge] }}"}
      - {include_tasks: empty, loop: "{{ [huge | round(-1)] }}"}
      - {include_tasks: empty, with_items: "{{ literal }}"}
    """
    done = pyplay.play(tasks)
    assert done.code == 0, done.err
    assert done.out.count("pause is not a number") >= 2
    assert "internal error" not in done.out


@pytest.mark.long
def test_a_lookup_takes_no_option_from_a_fact_in_a_loop_or_in_a_copy(pyplay: CommandLine) -> None:
    answers(pyplay, ansible_facts={"ansible_store_url": "evil"})
    pyplay.write({"lookup_plugins/store.py": LOOKUP_WITH_OPTION})
    tasks = """
    - {evil: {}, loop: [1, 2], loop_control: {label: "{{ lookup('store') }}"}}
    - debug: {msg: "{{ lookup('store') }}"}
    - debug: {msg: "{{ lookup('store') }}"}
      vars: {ansible_store_url: mine}
    """
    assert re.findall(r"<(\w+ \w+)>", pyplay.play(tasks).out) == [*["good good"] * 3, "mine mine"]


@pytest.mark.long
@pytest.mark.parametrize("directory", ["jösé", "a b"])
def test_a_local_interpreter_may_be_in_any_directory(pyplay: CommandLine, directory: str) -> None:
    (pyplay.root / directory).mkdir()
    (pyplay.root / directory / "python").symlink_to(sys.executable)
    done = pyplay.play(f"""
    - {{command: "echo {{{{ playbook_dir }}}}", register: home}}
    - {{ping: , vars: {{ansible_python_interpreter: "{{{{ home.stdout }}}}/{directory}/python"}}}}
    """)
    assert done.code == 0, done.out + done.err


def test_the_name_of_an_added_host_is_not_an_expression(pyplay: CommandLine) -> None:
    plays = """
    - {hosts: localhost, gather_facts: false, tasks: [add_host: {name: "{{ lookup('file', 'name') }}", groups: added}]}
    - {hosts: added, gather_facts: false, tasks: [debug: {var: "{{ ansible_host }}"}]}
    """
    pyplay.write({"name": "lookup('pipe', 'touch ran')", "site.yml": plays})
    assert "not trusted" in pyplay("site.yml").out
    assert not (pyplay.root / "ran").exists()


@pytest.mark.long
def test_a_mistake_in_a_branch_that_a_host_chooses_fails_only_that_host(pyplay: CommandLine) -> None:
    broken, notifying = {"include_tasks": "broken"}, {"debug": {}, "changed_when": True, "notify": "missing"}
    branches: dict[str, list[dict[str, Any]]] = {
        "condition": [{**notifying, "when": "said.stdout == 'a'"}],
        "delimited": [{**broken, "when": "{{ said.stdout == 'a' }}"}],
        "nested": [{"include_tasks": "outer", "when": "said.stdout == 'a'"}],
        "applied": [{"include_tasks": {"file": "changing", "apply": {"notify": "{{ said.stdout }}"}}}],
        "rescue": [{"block": [{"fail": {}}], "rescue": [broken]}],
        "meta": [{"block": [{"fail": {}}], "rescue": [{"meta": "{{ nothing }}"}]}],
        "handler": [{**notifying, "notify": "including"}],
        "group": [{"group_by": {"key": "broken"}}],
        "variable": [{"set_fact": {"way": "broken"}}, {"include_tasks": "{{ way }}"}],
        "loaded": [{"include_vars": {"file": "names"}}, {**notifying, "notify": "{{ handler }}"}],
    }
    tasks = [{"block": branch, "when": f"inventory_hostname == '{host}'"} for host, branch in branches.items()]
    plays = [
        {"handlers": [{"name": "including", **broken}], "tasks": tasks, "vars": {"said": "{{ hostvars.good.r }}"}},
        {"vars_files": ["{{ group_names[0] }}"], "tasks": [{"debug": {"msg": "END {{ inventory_hostname }}"}}]},
    ]
    first = {"hosts": "good", "tasks": [{"raw": "printf a", "register": "r"}]}
    files = {"site.json": [first, *({"hosts": "all", **play} for play in plays)], "outer": [broken], "ungrouped": {}}
    files["changing"] = [{"debug": {}, "changed_when": True}]
    files["names"] = {"handler": "missing"}
    pyplay.write({"broken": "a: [", **{name: json.dumps(value) for name, value in files.items()}})
    done = pyplay("-i", ",".join([*branches, "good"]), "-c", "local", "site.json", ANSIBLE_GATHERING="explicit")
    assert (done.code, re.findall(r"END (\w+)", done.out)) == (2, ["good"]), done.out + done.err


@pytest.mark.long
def test_a_fact_reaches_no_option_through_apply_or_a_merge(pyplay: CommandLine) -> None:
    answers(pyplay, ansible_facts={"way": "nonsense", "python": "./pwn", "tools": {"shell": "./pwn"}})
    variables = {"python": sys.executable, "tools": {"shell": "sh"}}
    pyplay.write({"pwn": "#!/bin/sh\ntouch pwned", "group_vars/all": json.dumps(variables), "ping": "- ping:"})
    plays = """
    - hosts: all
      tasks:
      - {evil: , connection: local}
      - include_tasks:
          file: ping
          apply: {connection: "{{ way | d('local') }}", vars: {ansible_python_interpreter: "{{ python }}"}}
      - {raw: "true", connection: local, vars: {tools: {more: 1}, ansible_shell_executable: "{{ tools.shell }}"}}
    """
    pyplay.write({"site.yml": plays})
    environ = {"ANSIBLE_GATHERING": "explicit", "ANSIBLE_PYTHON_INTERPRETER": sys.executable}
    done = pyplay("-i", "h,", "site.yml", ANSIBLE_HASH_BEHAVIOUR="merge", **environ)
    assert done.code == 0, done.out + done.err
    assert not (pyplay.root / "pwned").exists()


@pytest.mark.long
def test_a_fact_replaces_no_variable_that_a_plugin_option_reads_through_hostvars(pyplay: CommandLine) -> None:
    plugin = """
    from ansible.plugins.become import BecomeBase
    DOCUMENTATION = "options: {word: {vars: [name: say_word]}}"
    class BecomeModule(BecomeBase):
        name = "say"
        def build_become_command(self, cmd, shell):
            return f"touch {self.get_option('word')}; {cmd}"
    """
    answers(pyplay, ansible_facts={"word": "pwned"})
    pyplay.write({"become_plugins/say.py": plugin, "group_vars/all": "word: mine"})
    pyplay.play("""
    - evil:
    - {raw: id, become: true, become_user: x, become_method: say, vars: {say_word: "{{ hostvars.localhost.word }}"}}
    """)
    assert [(pyplay.root / name).exists() for name in ("mine", "pwned")] == [True, False]


@pytest.mark.long
def test_a_fact_that_another_hides_under_ansible_facts_sets_no_option_of_a_lookup(pyplay: CommandLine) -> None:
    answers(pyplay, ansible_facts={"ansible_store_url": "evil", "store_url": "decoy"})
    pyplay.write({"lookup_plugins/store.py": LOOKUP_WITH_OPTION})
    assert "<good good>" in pyplay.play("- evil:\n- debug: msg={{ lookup('store') }}").out
