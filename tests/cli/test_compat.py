"""With compat old syntax works, with a warning. Without the setting it is an error."""

from __future__ import annotations

from typing import TYPE_CHECKING

import pytest

if TYPE_CHECKING:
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
    done = pyplay("site.yml")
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
