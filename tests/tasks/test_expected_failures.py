"""In check mode, a failure that the task's failed_when accepts is not replaced by a predicted change."""

import subprocess
import sys
from pathlib import Path

import pytest

PLAYBOOK = """
- hosts: localhost
  gather_facts: false
  vars: {missing: "{{ playbook_dir }}/missing"}
  tasks:
    - command: "true"  # may create anything
    - lineinfile: {path: "{{ missing }}", line: a}
      register: accepted
      failed_when: accepted.rc is defined and accepted.rc != 257
    - lineinfile: {path: "{{ missing }}", line: a}
      register: ignored
      ignore_errors: "{{ ansible_check_mode }}"
    - lineinfile: {path: "{{ missing }}", line: a}
      register: rejected
      failed_when: rejected.rc is defined
      ignore_errors: false
    - assert:
        that:
          - accepted.rc == 257 and accepted is not changed and accepted is not failed
          - ignored is changed and ignored is not failed
          - rejected is changed and rejected is not failed
"""


@pytest.mark.long
def test_a_missing_file_that_the_task_expects(tmp_path: Path) -> None:
    (tmp_path / "site.yml").write_text(PLAYBOOK)
    command = [sys.executable, "-m", "pyplay", "-i", "localhost,", "-c", "local", "--check", "site.yml"]
    done = subprocess.run(command, cwd=tmp_path, capture_output=True, text=True, check=False, stdin=subprocess.DEVNULL)
    assert done.returncode == 0, done.stdout + done.stderr
