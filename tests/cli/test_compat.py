"""With compat old syntax works, with a warning. Without the setting it is an error."""

from __future__ import annotations

import json
import re
from typing import TYPE_CHECKING

import pytest

from pyplay.base.config.settings import load_settings
from pyplay.language.templating.omit import OMIT_TEXT
from pyplay.tasks.contract.outcome import use_old_keys

if TYPE_CHECKING:
    from pathlib import Path

    from command_line import CommandLine

OLD = {
    "site.yml": """
        - hosts: localhost
          gather_facts: false
          vars: {word: text, empty: '', n: 3, numbers: [1]}
          tasks:
            - include: told.yml a=1
              vars: {b: 2}
            - include: "{{ item }}.yml a=3"
              with_items: [told]
              vars: {b: 4}
              environment: {X: y}
        - include: other.yml
        """,
    "told.yml": """
        - debug: {msg: "told {{ a }}{{ b }}"}
        """,
    "other.yml": """
        - hosts: localhost
          gather_facts: false
          tasks: [{debug: {msg: other}}]
        """,
}


def test_include_is_an_import_or_an_include(pyplay: CommandLine) -> None:
    pyplay.write({**OLD, "ansible.cfg": "[pyplay]\ncompat = 2.18\n"})
    done = pyplay("site.yml", "-v")
    assert done.code == 0, done.out + done.err
    for text in ("told 12", "told 34", "other"):
        assert f'"{text}"' in done.out
    for name in ("import_tasks", "include_tasks", "import_playbook"):
        assert f"'include' has been removed; treating it as '{name}'" in done.err


def test_include_is_an_error_that_names_the_setting(pyplay: CommandLine) -> None:
    pyplay.write(OLD)
    done = pyplay("site.yml")
    assert done.code == 4
    assert done.err.count("error[removed-include]") == 3
    assert "to accept the old syntax, set compat = 2.18 under [pyplay] in ansible.cfg" in done.err


@pytest.mark.parametrize(
    ("condition", "holds"),
    [
        ("word", True),
        ("empty", False),
        ("numbers", True),
        ("{{ n }} == 3", True),
        ("n == {{ n }} and '{{ word }}' == 'text'", True),
        ("{{ n }} == 4 or {{ empty }}", False),
        ("word == '{{ word }}' and word != '{{ n }}'", True),
    ],
)
def test_conditions_need_not_be_boolean(pyplay: CommandLine, condition: str, *, holds: bool) -> None:
    tasks = f"""
        - debug: {{msg: reached}}
          vars: {{word: text, empty: '', n: 3, numbers: [1]}}
          when: "{condition}"
    """
    done = pyplay.play(tasks, PYPLAY_COMPAT="2.18")
    assert done.code == 0, done.out + done.err
    assert ("reached" in done.out) is holds
    assert "warning[" in done.err
    assert "site.yml:4" in done.err


NOTE = "set compat = 2.18 under [pyplay] in ansible.cfg"
LISTED_VARS = {
    "site.yml": """
        - hosts: localhost
          gather_facts: false
          vars: [a: 1, {b: 2, a: 3}, file: more]
          vars_files: ["{{ file }}.yml"]
          roles: [{role: told, vars: [c: 4]}]
        - {import_playbook: other.yml, vars: [g: 8]}
        """,
    "more.yml": "f: 7",
    "other.yml": '- {hosts: localhost, gather_facts: false, vars: [], tasks: [debug: {msg: "other {{ g }}"}]}',
    "roles/told/tasks/main.yml": """
        - vars: [d: 5]
          block:
            - debug: {msg: "told {{ a }}{{ b }}{{ c }}{{ d }}{{ e }}{{ f }}"}
              vars: [e: 6]
        """,
}


@pytest.mark.parametrize("release", ["2.16", "2.18"])
def test_vars_may_be_a_list_of_mappings(pyplay: CommandLine, release: str) -> None:
    pyplay.write(LISTED_VARS)
    done = pyplay("site.yml", PYPLAY_COMPAT=release)
    assert done.code == 0, done.out + done.err
    assert '"told 324567"' in done.out
    assert '"other 8"' in done.out
    assert "warning[vars-list]" in done.err


def test_a_list_under_vars_is_an_error_that_names_the_setting(pyplay: CommandLine) -> None:
    pyplay.write(LISTED_VARS)
    done = pyplay("site.yml")
    assert done.code == 4
    assert done.err.count("error[vars-list]") == done.err.count(NOTE) == 6


@pytest.mark.long
@pytest.mark.parametrize("append", ["true", "'{{ true }}'"], ids=["before the run", "on the host"])
def test_append_needs_no_groups(pyplay: CommandLine, append: str) -> None:
    tasks = f"- {{user: {{name: root, append: {append}}}, check_mode: true}}"
    refused = pyplay.play(tasks)
    assert refused.code != 0
    assert NOTE in refused.out + refused.err
    done = pyplay.play(tasks, PYPLAY_COMPAT="2.18")
    assert done.code == 0, done.out + done.err
    assert "changed=0" in done.out
    assert "accepted only because of the setting compat: append=True requires option: groups" in done.err


def test_an_unknown_version_is_an_error(pyplay: CommandLine) -> None:
    done = pyplay.play("- debug:", PYPLAY_COMPAT="2.9")
    assert "PYPLAY_COMPAT must be one of 2.16, 2.18" in done.err


def _messages(output: str) -> list[str]:
    return re.findall(r'"msg": (.*?),?$', output, re.MULTILINE)


VALUES = """
    - vars: {n: 5, d: {port: 80, none: null}}
      debug: {msg: "{{ [item] | to_json }}"}
      loop: ["{{ n }}", "{{ d.port }}", "{{ d.none }}", "[{{ n }}]", "{{ [n] | to_json }}", "{{ ansible_version.minor }}"]
"""


@pytest.mark.parametrize(
    ("settings", "values"),
    [
        ({"PYPLAY_COMPAT": "2.18"}, [5, 80, None, "[5]", "[5]", 22]),
        ({"PYPLAY_COMPAT": "2.16"}, [5, "80", "", [5], "[5]", "16"]),
        ({"PYPLAY_COMPAT": "2.16", "PYPLAY_COMPATIBLE_VERSION": "2.17.1"}, [5, "80", "", [5], "[5]", "17"]),
        ({"PYPLAY_COMPAT": "2.16", "ANSIBLE_JINJA2_NATIVE": "1"}, [5, 80, None, [5], "[5]", 16]),
    ],
)
def test_only_the_older_setting_changes_values(pyplay: CommandLine, settings: dict[str, str], values: object) -> None:
    done = pyplay.play(VALUES, **settings)
    assert [json.loads(json.loads(text))[0] for text in _messages(done.out)] == values
    assert "deprecat" not in done.err


def test_what_only_later_releases_ran_still_runs(pyplay: CommandLine) -> None:
    tasks = """
        - set_fact: {n: "{{ 1 + 1 }}", half: "{{ 1 / 2 }}"}
        - vars: {partly: {good: 1, bad: "{{ missing }}"}}
          assert: {that: [n == '2', n > 1, n + 1 == 3, n - half == 1.5, n is even, half | round(1) == 0.5, partly.good == 1]}
    """
    done = pyplay.play(tasks, PYPLAY_COMPAT="2.16")
    assert done.code == 0, done.out


@pytest.mark.parametrize(
    "task",
    [
        '{debug: {msg: "{{ parsed[0] }}"}, vars: {parsed: "{{ said.stdout }}"}}',
        '{debug: {msg: "{{ stored[0] }}"}}',
        '{debug: {msg: "{{ item }}"}, loop: "{{ said.stdout }}"}',
        "{debug: {msg: \"{{ lookup('vars', 'stored') | first }}\"}}",
        """{debug: {msg: "{{ stored[0] }}"}, when: "'{{ stored[0] }}' != '42'"}""",
    ],
)
def test_a_host_cannot_have_its_text_rendered(pyplay: CommandLine, task: str) -> None:
    tasks = f"""
        - {{command: {{argv: [echo, !unsafe '["{{{{ 6 * 7 }}}}"]']}}, register: said}}
        - set_fact: {{stored: "{{{{ said.stdout }}}}"}}
        - {task}
    """
    done = pyplay.play(tasks, PYPLAY_COMPAT="2.16")
    assert _messages(done.out) == ['"{{ 6 * 7 }}"'], done.out


@pytest.mark.parametrize("condition", ["{{ said.stdout }}", "not {{ stored }}", "{% if 1 %}{{ stored }}{% endif %}"])
def test_a_host_cannot_have_its_text_evaluated(pyplay: CommandLine, condition: str) -> None:
    tasks = f"""
        - {{command: echo 1 == 1, register: said}}
        - set_fact: {{stored: "{{{{ said.stdout }}}}"}}
        - {{debug: {{msg: reached}}, when: "{condition}"}}
    """
    done = pyplay.play(tasks, PYPLAY_COMPAT="2.16")
    assert done.code == 2
    assert "data is never evaluated" in done.out


def test_a_host_cannot_omit_an_argument(pyplay: CommandLine) -> None:
    tasks = f"""
        - {{command: echo {OMIT_TEXT}, register: said}}
        - {{debug: {{msg: "{{{{ item.text }}}}"}}, loop: [text: "{{{{ said.stdout | string }}}}", text: "{{{{ omit }}}}"]}}
    """
    done = pyplay.play(tasks, PYPLAY_COMPAT="2.16")
    assert _messages(done.out) == [f'"{OMIT_TEXT}"', '"Hello world!"']


def test_the_parts_of_a_secret_that_is_read_as_a_mapping_stay_masked(pyplay: CommandLine) -> None:
    tasks = """
        - debug: {msg: "{{ login.password }}"}
          vars: {login: "{{ text | register_secret }}", text: '{"password": "swordfish-canary"}'}
    """
    done = pyplay.play(tasks, PYPLAY_COMPAT="2.16")
    assert done.code == 0, done.out
    assert "canary" not in done.out + done.err


@pytest.mark.long
def test_a_saved_plan_applies_the_old_values(pyplay: CommandLine) -> None:
    pyplay.write({
        "ansible.cfg": "[pyplay]\ncompat = 2.16\n",
        "site.yml": """
            - hosts: localhost
              gather_facts: false
              vars: {d: {b: 1}}
              tasks:
                - set_fact: {dumped: "{{ d | to_nice_json }}"}
                - {command: echo 2, register: said}
                - copy: {dest: "{{ playbook_dir }}/{{ item.name }}", content: "{{ item.text }}", mode: "{{ item.mode }}"}
                  loop:
                    - {name: a, text: "{{ dumped }}", mode: "{{ omit }}"}
                    - {name: b, text: "is {{ d | dictsort }}", mode: "0600"}
                - copy: {dest: "{{ playbook_dir }}/c", content: "{{ said.rc + 1 }}"}
                  when: "{{ said.rc }} < 1"
            """,
    })  # fmt: skip
    planned = pyplay("plan", "site.yml", "--output", "saved")
    assert planned.code == 0, planned.out + planned.err
    done = pyplay("apply", "saved")
    assert done.code == 0, done.out + done.err
    assert [(pyplay.root / name).read_text() for name in "abc"] == ['{\n    "b": 1\n}', "is [('b', 1)]", "1"]


@pytest.mark.long
@pytest.mark.gate_cases(
    "a condition that is no boolean", "an empty condition", "a number as a condition", "vaultid", "dnf5"
)
@pytest.mark.parametrize(
    "files",
    [
        pytest.param({"tasks": "{debug: null, when: \"'text'\"}"}, id="a condition that is no boolean"),
        pytest.param({"tasks": "{debug: null, when: ''}"}, id="an empty condition"),
        pytest.param({"tasks": "{debug: null, when: 1}"}, id="a number as a condition"),
        pytest.param({"tasks": "{debug: null, when: '{{ 1 }} == 1'}"}, id="a template in a condition"),
        pytest.param({"tasks": "debug: {msg: \"{{ 'a' | vault('p', vaultid='b') }}\"}"}, id="vaultid"),
        pytest.param({"name": "{{ missing }}"}, id="an undefined variable in a play's name"),
        pytest.param(
            {"tasks": "debug: {msg: \"{{ lookup('template', 't.j2') }}\"}", "t.j2": "#jinja2: nothing: 1\ntext"},
            id="an unknown option in a template's first line",
        ),
        pytest.param({"tasks": "{git: {repo: r, dest: d, gpg_whitelist: [a]}, when: missing is defined}"}, id="git"),
        pytest.param({"tasks": "{yum: {name: a, install_repoquery: true}, when: missing is defined}"}, id="yum"),
        pytest.param({"tasks": "{dnf5: {name: a, install_repoquery: true}, when: missing is defined}"}, id="dnf5"),
    ],
)
def test_each_refusal_names_the_setting_that_lifts_it(pyplay: CommandLine, files: dict[str, str]) -> None:
    play = f"- {{hosts: localhost, gather_facts: false, name: '{files.get('name', 'old')}', tasks: [{files.get('tasks', '')}]}}"
    pyplay.write({"site.yml": play, "t.j2": files.get("t.j2", "")})
    refused = pyplay("site.yml")
    assert NOTE in refused.out + refused.err
    for release in ("2.16", "2.18"):
        done = pyplay("site.yml", PYPLAY_COMPAT=release)
        assert done.code == 0, done.out + done.err
        assert NOTE not in done.out + done.err


@pytest.mark.long
def test_keepcache_reaches_the_file(pyplay: CommandLine) -> None:
    task = "- yum_repository: {name: a, description: A, baseurl: 'file:///a', keepcache: '1', reposdir: '{{ playbook_dir }}'}"
    assert NOTE in pyplay.play(task).err
    assert pyplay.play(task, PYPLAY_COMPAT="2.18").code == 0
    assert "keepcache = 1\n" in (pyplay.root / "a.repo").read_text()


def test_settings_have_their_old_names_and_defaults(tmp_path: Path) -> None:
    (tmp_path / "ansible.cfg").write_text("[defaults]\ncollections_paths = here\n")
    environ = {"HOME": str(tmp_path), "ANSIBLE_GATHER_TIMEOUT": "7"}
    new, old = (load_settings(environ | more, str(tmp_path)) for more in ({}, {"PYPLAY_COMPAT": "2.16"}))
    assert (old.collections_path, old.gather_timeout, old.warnings) == ((str(tmp_path / "here"),), 7, ())
    assert set(old.inventory_ignore_extensions) - set(new.inventory_ignore_extensions) == {".ini"}
    assert new.gather_timeout is None
    assert [NOTE in warning.notes[0] for warning in new.warnings] == [True, True]


@pytest.mark.long
def test_plugins_and_modules_import_removed_names(pyplay: CommandLine) -> None:
    pyplay.write({
        "filter_plugins/old.py": """
            from ansible.compat import selectors
            from ansible.template import JINJA2_OVERRIDE, AnsibleEnvironment, recursive_check_defined
            from ansible.utils.encrypt import passlib_or_crypt
            from ansible.utils.native_jinja import NativeJinjaText
            from ansible.utils.py3compat import environ

            def old(value):
                recursive_check_defined(value)
                hashed = passlib_or_crypt("a", "sha512_crypt", salt="saltsalt", rounds=1000)
                return NativeJinjaText([selectors.EVENT_READ, JINJA2_OVERRIDE, environ["PYPLAY_COMPAT"], hashed[:14]])

            class FilterModule:
                def filters(self):
                    return {"old": old}
            """,
        "library/old.py": """
            from ansible.module_utils.basic import *
            from ansible.module_utils.urls import CertificateError, RequestWithMethod

            try:
                literal_eval("[")
            except SyntaxError:
                name = type(get_exception()).__name__
            method = RequestWithMethod("http://localhost/", "put").get_method()
            AnsibleModule({}).exit_json(text=shlex_quote("%s %s %d" % (name, method, datetime.MINYEAR)))
            """,
    })  # fmt: skip
    done = pyplay.play(
        '- {old: null, register: r}\n- debug: {msg: "{{ r.text }}"}\n- debug: {msg: "{{ 1 | old }}"}',
        PYPLAY_COMPAT="2.16",
    )
    assert [*map(json.loads, _messages(done.out))] == [
        "'SyntaxError PUT 1'",
        "[1, '#jinja2:', '2.16', '$6$rounds=1000']",
    ], done.out + done.err


@pytest.mark.long
def test_an_action_plugin_reads_the_invocation_of_its_module(pyplay: CommandLine) -> None:
    pyplay.write({
        "action_plugins/old.py": """
            from ansible.plugins.action import ActionBase

            class ActionModule(ActionBase):
                def run(self, tmp=None, task_vars=None):
                    result = self._execute_module("ping", {"data": "sent"}, task_vars=task_vars)
                    return {**result, "seen": result["invocation"]["module_args"]["data"]}
            """
    })  # fmt: skip
    tasks = '- {old: null, register: r}\n- debug: {msg: "{{ r.seen }} {{ r.invocation is defined }}"}'
    assert _messages(pyplay.play(tasks, PYPLAY_COMPAT="2.18").out) == ['"sent False"']
    assert "only with the setting inject_invocation, or with compat" in pyplay.play(tasks).out


@pytest.mark.long
def test_a_plugin_is_called_with_an_undefined_argument(pyplay: CommandLine) -> None:
    pyplay.write({
        "filter_plugins/old.py": """
            import jinja2
            from ansible import __version__

            def lenient(value, other):
                return f"{isinstance(other, jinja2.Undefined)} in {__version__}"

            class FilterModule:
                def filters(self):
                    return {"lenient": lenient, "strict": lambda value: bytes.hex(value)}
            """
    })  # fmt: skip
    tasks = """- debug: {msg: "{{ 1 | lenient(missing) | default('no call') }}, {{ missing | strict | default('none') }}"}"""
    assert _messages(pyplay.play(tasks, PYPLAY_COMPAT="2.16").out) == ['"True in 2.16.20, none"']
    assert _messages(pyplay.play(tasks, PYPLAY_COMPAT="2.18").out) == ['"no call, none"']


def test_broken_conditions_can_still_be_refused(pyplay: CommandLine) -> None:
    done = pyplay.play("- {debug: null, when: 1 + 1}", PYPLAY_COMPAT="2.16", ANSIBLE_ALLOW_BROKEN_CONDITIONALS="0")
    assert "must have a boolean result" in done.out


@pytest.mark.long
@pytest.mark.parametrize(
    "text",
    ["[...]", "[1j]", "{(1, 2): 3}", "[len('a')]", "[0x" + "f" * 5000 + "]", "[" * 500 + "]" * 500],
    ids=range(6),
)
def test_a_hosts_text_that_spells_no_plain_data_stays_text(pyplay: CommandLine, text: str) -> None:
    tasks = f"""
        - {{command: {{argv: [echo, "{text}"]}}, register: said}}
        - debug: {{msg: "{{{{ said.stdout }}}}"}}
    """
    assert _messages(pyplay.play(tasks, PYPLAY_COMPAT="2.16").out) == [f'"{text}"']


@pytest.mark.long
def test_debug_shows_a_value_that_is_passed_as_var_without_evaluating_it(pyplay: CommandLine) -> None:
    tasks = """
        - {command: echo 6 * 7, register: said}
        - debug: {var: "{{ said.stdout }}"}
        - debug: {var: "{{ said.stdout_lines }}"}
    """
    done = pyplay.play(tasks, PYPLAY_COMPAT="2.16")
    assert done.code == 0
    assert done.out.count('"6 * 7"') == 2


@pytest.mark.parametrize(("compat", "keys"), [("2.16", ["hostvars"]), ("2.18", ["hostvars", "profile"])])
def test_the_inventory_names_no_profile_for_the_oldest_release(pyplay: CommandLine, compat: str, keys) -> None:
    done = pyplay("inventory", "-i", "one,", "--list", PYPLAY_COMPAT=compat)
    assert list(json.loads(done.out)["_meta"]) == keys


@pytest.mark.long
def test_an_old_plugins_own_templates_are_rendered_and_a_hosts_text_is_not(pyplay: CommandLine) -> None:
    pyplay.write({
        "templates/t.j2": "file {{ n }}",
        "action_plugins/render.py": """
            from ansible.plugins.action import ActionBase
            class ActionModule(ActionBase):
                def run(self, tmp=None, task_vars=None):
                    text = open(self._find_needle("templates", "t.j2")).read()
                    said = self._low_level_execute_command("printf '{%s n }}' '{'")["stdout"]
                    return {"texts": self._templar.template(["own {{ n }}", text, "host " + said])}
        """,
        "site.yml": """
            - hosts: localhost
              gather_facts: false
              vars: {n: 5}
              tasks:
                - {render: , register: r}
                - copy: {content: "{{ r.texts | map('trim') | join(', ') }}", dest: out}
        """,
    })  # fmt: skip
    done = pyplay("site.yml", PYPLAY_COMPAT="2.16")
    assert (pyplay.root / "out").read_text() == "own 5, file 5, host {{ n }}"
    assert "render.py passes a template that is not rendered" in done.err


@pytest.mark.long
def test_bytes_json_text_and_null_items_are_as_in_the_oldest_release(pyplay: CommandLine) -> None:
    pyplay.write({
        "filter_plugins/raw.py": "class FilterModule:\n def filters(self): return {'raw': str.encode}",
        "site.yml": """
            - hosts: localhost
              gather_facts: false
              tasks:
                - {debug: , with_items: ["{{ [1, 2] | to_json }}", null], register: r}
                - copy: {content: "{{ 'a' | raw }}={{ r.results | map(attribute='item') | list }}", dest: out}
        """,
    })  # fmt: skip
    assert pyplay("site.yml", PYPLAY_COMPAT="2.16").code == 0
    assert (pyplay.root / "out").read_text() == "a=['[1, 2]', None]"


def test_doctor_says_where_a_misplaced_setting_belongs(pyplay: CommandLine) -> None:
    pyplay.write({"ansible.cfg": "[defaults]\ncompat = 2.16\n"})
    assert "it belongs under [pyplay]" in pyplay("doctor").out


LATE = {"hosts": "here ansible_connection=local", "host_vars/here.yml": "{late: '{{ nope }}', deep: ['{{ nope }}']}"}


def _run_with_late_variables(pyplay: CommandLine, tasks: list[str], **environ: str) -> str:
    play = f"- {{hosts: all, gather_facts: false, ignore_errors: true, vars: {{n: 5}}, tasks: [{', '.join(tasks)}]}}"
    pyplay.write({**LATE, "site.yml": play})
    done = pyplay("-i", "hosts", "site.yml", **environ)
    assert done.code == 0, done.out + done.err
    return done.out + done.err


def test_the_errors_of_old_values_name_the_setting(pyplay: CommandLine) -> None:
    tasks = [
        'debug: {msg: "{{ hostvars }}"}',
        """debug: {msg: "{{ hostvars.here.items() | selectattr(0, 'eq', 'deep') | to_json }}"}""",
        '{debug: {msg: "{{ item.msg }}"}, loop: [msg: "{{ omit }}"]}',
        'debug: {var: "{{ [n] }}"}',
        """ping: "{{ '{}' }}" """,
    ]
    failures = re.findall(r"(?m)^(?:fatal|failed)(?!.*items failed).*", _run_with_late_variables(pyplay, tasks))
    assert ["compat = 2.16" in line for line in failures] == [True] * len(tasks)
    assert "ignored=0" in _run_with_late_variables(pyplay, tasks, PYPLAY_COMPAT="2.16")


def test_each_task_with_another_value_warns(pyplay: CommandLine) -> None:
    tasks = [
        """set_fact: {a: "{{ '{{ n }}' }}"}""",
        """{debug: {}, loop: "{{ ['{{ n }}'] }}"}""",
        """{ping: {}, environment: {A: "{{ '{{ n }}' }}"}}""",
        'debug: {msg: [1, "{{ omit }}"]}',
        'debug: {msg: "{{ hostvars.here.late | default(1) }}"}',
    ]
    same = [
        """debug: {msg: "{{ '{{ n }}' }}"}""",
        'debug: {msg: "{{ hostvars }}"}',
        """add_host: {name: b, a: "{{ '{{' }}"}""",
    ]
    output = _run_with_late_variables(pyplay, tasks + same, PYPLAY_COMPAT="2.16", ANSIBLE_VERBOSITY="1")
    assert output.count("unlike in ansible-core 2.16") == len(tasks), output


def test_an_async_job_has_numbers_for_its_state() -> None:
    result = {"ansible_job_id": "j1", "started": True, "finished": False}
    use_old_keys(result, looped=False)
    assert json.dumps(result) == '{"ansible_job_id": "j1", "started": 1, "finished": 0}'
