"""`--live` over SSH."""

from __future__ import annotations

import pytest


@pytest.mark.lab
@pytest.mark.full
def test_lines_come_from_a_host_under_become_and_in_their_turn(lab):
    run = lab.play(
        """
- hosts: h1
  gather_facts: false
  become: true
  become_user: deploy
  tasks:
    - raw: echo out; echo err >&2
    - command: echo {{ item }}
      loop: [1, 2, 3]
""",
        "--live",
    )
    assert {"[h1] out", "[h1] err"} < set(run.out.splitlines()), run.out + run.err
    assert "PYPLAY" not in run.out
    assert "".join(f"[h1] {n}\nchanged: [h1] => (item={n})\n" for n in (1, 2, 3)) in run.out
