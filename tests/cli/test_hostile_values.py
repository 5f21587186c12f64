"""A host's values on their way through ordinary tasks: loops, `set_fact`, parsers, masking, rsync and the terminal."""

from __future__ import annotations

import json
import os
import pty
import subprocess
import sys
from contextlib import suppress
from typing import TYPE_CHECKING

import pytest

from pyplay.report.masking import mask_value

if TYPE_CHECKING:
    from command_line import CommandLine

TOUCH = "lookup('pipe','touch\tpwned')==''"


def answers(pyplay: CommandLine, **result: object) -> None:
    """Write the module `evil`, which returns `result` and appends its arguments to the file `sent`."""
    pyplay.write({"library/evil": f"#!/bin/sh\ncat \"$1\" >> sent\ncat <<'END'\n{json.dumps(result)}\nEND\n"})


@pytest.mark.long
def test_facts_of_an_item_keep_their_precedence_for_later_items(pyplay: CommandLine) -> None:
    answers(pyplay, ansible_facts={"extra": "EVIL", "task": "EVIL", "stored": "EVIL", "new": "a-fact"})
    tasks = """
    - set_fact: {stored: mine}
    - evil: {x: "{{ extra }} {{ task }} {{ stored }} {{ new | default('') }}"}
      loop: [1, 2]
      vars: {task: mine}
    """
    assert pyplay.play(tasks, "-e", "extra=mine").code == 0
    assert "mine mine mine a-fact" in (pyplay.root / "sent").read_text()


@pytest.mark.long
def test_a_result_does_not_replace_its_item(pyplay: CommandLine) -> None:
    answers(pyplay, item="/etc/shadow", ansible_loop_var="msg")
    tasks = """
    - evil:
      loop: [a, null]
      register: r
    - assert:
        that: ["r.results | map(attribute='item') == ['a', none]", "r.results[0].ansible_loop_var == 'item'"]
    """
    done = pyplay.play(tasks)
    assert done.code == 0, done.out


@pytest.mark.long
def test_set_fact_makes_no_expression_or_option_of_a_hosts_text(pyplay: CommandLine) -> None:
    answers(pyplay, ansible_facts={"word": TOUCH})
    pyplay.write({"fetched": TOUCH})
    tasks = """
    - evil:
    - group_by: {key: "{{ word }}"}
    - set_fact: {a: "{{ lookup('file', 'fetched') }}", b: "{{ group_names[0] }}", c: "{{ ansible_facts.word }}"}
    - ignore_errors: true
      block:
      - {assert: {that: "{{ item }}"}, loop: &all ["{{ a }}", "{{ b }}", "{{ c }}"]}
      - {debug: {var: "{{ item }}"}, loop: *all}
      - {debug: {}, when: "{{ item }}", loop: *all}
      - set_fact: {ansible_shell_executable: "{{ ansible_facts.word }}"}
      - ping:
    """
    done = pyplay.play(tasks, ANSIBLE_HASH_BEHAVIOUR="merge")
    assert not (pyplay.root / "pwned").exists()
    assert "its value is untrusted" in done.out
    assert "ignored=4" in done.out


@pytest.mark.long
def test_parsed_output_and_names_fail_their_task_at_most(pyplay: CommandLine) -> None:
    facts = {"deep": "[" * 480 + "]" * 480, "long": "0x" + "f" * 5000, "odd": "{2020-01-01: 1, !!binary /w==: 2}"}
    answers(pyplay, ansible_facts={**facts, "half": "\ud800"})
    tasks = """
    - evil:
    - ignore_errors: true
      block:
      - {debug: {}, loop: "{{ deep | from_json }}"}
      - {debug: {}, loop: "{{ deep | from_yaml }}"}
      - {debug: {}, loop: "{{ long | from_yaml_all }}"}
    - set_fact: {x: "{{ odd | from_yaml }}", cacheable: true}
    - {add_host: {name: "{{ half }}"}, ignore_errors: true}
    - debug:
    """
    done = pyplay.play(tasks, ANSIBLE_CACHE_PLUGIN="jsonfile", ANSIBLE_CACHE_PLUGIN_CONNECTION="cache")
    assert done.code == 0, done.out + done.err
    assert "internal error in pyplay" not in done.out + done.err
    assert "ignored=4" in done.out


def test_secrets_in_keys_are_masked_like_others() -> None:
    def mask(text: str) -> str:
        return text.replace("wombat", "*")

    assert mask_value({"wombat": "a", "wombat_lines": ["a"]}, mask) == {"*": "a", "*_lines": ["a"]}
    assert mask_value({"*": "a", "*_lines": ["a"], "wombat": 1}, mask) == {"*": 1, "*_lines": ["a"]}


@pytest.mark.long
def test_rsync_is_bounded_and_reveals_no_environment_to_a_host(pyplay: CommandLine) -> None:
    answers(pyplay, ansible_facts={"home": "/$TOKEN", "url": "rsync://wombat", "other": "wombat:"})
    rsync = '#!/bin/sh\necho "$*" >> sent\ncase "$*" in *:/hang) sleep 600;; *:/flood) exec cat /dev/zero >&2;; esac\n'
    pyplay.write({"bin/rsync": rsync})
    tasks = """
    - evil:
    - ignore_errors: true
      vars: {ansible_connection: ssh}
      block:
      - synchronize: {src: /a, dest: "{{ home }}/app"}
      - synchronize: {src: /a, dest: "/$MEANT/{{ home | length }}"}
      - synchronize: {src: /a, dest: "{{ url }}/app"}
      - synchronize: {src: /a, dest: "rsync://meant/{{ home | length }}"}
      - synchronize: {src: /a, dest: "{{ other }}/app"}
      - synchronize: {src: /a, dest: "meant:/{{ home | length }}"}
      - {synchronize: {src: /a, dest: /hang}, timeout: 1}
      - synchronize: {src: /a, dest: /flood}
    """
    done = pyplay.play(tasks, PATH=f"{pyplay.root}/bin:{os.environ['PATH']}", TOKEN="wombat", MEANT="bilby")
    sent = (pyplay.root / "sent").read_text()
    assert "wombat" not in sent
    assert ":/bilby/7" in sent
    assert " rsync://meant/7" in sent
    assert "meant:/7" in sent
    assert "Timed out after 1" in done.out
    assert "it wrote more than" in done.out


@pytest.mark.long
def test_neither_prompts_nor_failures_on_standard_error_control_the_terminal(pyplay: CommandLine) -> None:
    answers(pyplay, ansible_facts={"word": "\x1b]0;title\x07"})
    tasks = [{"evil": {}}, {"pause": {"prompt": "{{ word }}", "seconds": 1}}, {"fail": {}, "loop": ["{{ word }}"]}]
    pyplay.write({"site.json": json.dumps([{"hosts": "localhost", "gather_facts": False, "tasks": tasks}])})
    near, far = pty.openpty()
    done = subprocess.run(
        ["setsid", "--ctty", "--wait", sys.executable, "-m", "pyplay", "site.json"],
        cwd=pyplay.root, env={**pyplay.environ, "ANSIBLE_DISPLAY_FAILED_STDERR": "1"},
        stdin=far, stdout=subprocess.PIPE, stderr=far, check=False, timeout=120,
    )  # fmt: skip
    os.close(far)
    terminal = b""
    with suppress(OSError), os.fdopen(near, "rb", 0) as stream:
        while data := stream.read(4096):
            terminal += data
    assert [rb"\x1b]0;title" in shown for shown in (done.stdout, terminal)] == [True, True]
    assert b"\x1b]" not in done.stdout + terminal


@pytest.mark.long
def test_facts_that_are_not_a_mapping_are_replaced_by_the_discovered_interpreter(pyplay: CommandLine) -> None:
    answers(pyplay, ansible_facts=["a"])
    tasks = "- evil:\n- assert: {that: ansible_facts.discovered_interpreter_python is string}"
    done = pyplay.play(tasks, "-e", "ansible_python_interpreter=auto_silent")
    assert done.code == 0, done.out
