"""`register` as a mapping."""

from __future__ import annotations

from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from command_line import CommandLine

TASKS = """
- command: echo {{ item }}
  loop: [x, y]
  register: {last: _task.result.stdout, every: "_task.loop_result.results | map(attribute='stdout') | list"}
  changed_when: last == 'x'
- assert:
    that:
      - last == 'y'
      - every == ['x', 'y']
- command: 'false'
  register: {rc: _task.result.rc}
  failed_when: rc > 1
- debug: {var: rc}
- command: echo
  register: {nothing: _task.result.nope}
  ignore_errors: true
- assert: {that: [nothing is undefined]}
"""


def test_values_are_made_of_the_result(pyplay: CommandLine) -> None:
    done = pyplay.play(TASKS)
    assert done.code == 0, done.out
    assert "changed: [localhost] => (item=x)" in done.out
    assert "ok: [localhost] => (item=y)" in done.out
    assert '"rc": 1' in done.out
    assert done.out.count("...ignoring") == 1


def test_values_read_the_variables_of_the_last_item(pyplay: CommandLine) -> None:
    done = pyplay.play("""
        - debug:
          loop: [a, b, c]
          loop_control: {loop_var: letter, index_var: number, extended: true, break_when: letter == 'b'}
          register: {found: "[letter, number, ansible_loop.nextitem] | join"}
        - debug: {var: found}
    """)
    assert '"found": "b1c"' in done.out, done.out
