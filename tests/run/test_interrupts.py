"""What happens to running commands when a run is interrupted or killed, and what the recap says about them."""

from __future__ import annotations

import json
import os
import signal
import subprocess
import sys
from typing import TYPE_CHECKING

import pytest
from waiting import shell_wait, wait_until

if TYPE_CHECKING:
    from command_line import CommandLine

WAIT = (
    f"touch {{{{ inventory_hostname }}}}.began; {shell_wait('go')}; seq 99999 && touch {{{{ inventory_hostname }}}}.end"
)
SITE = f"""
- hosts: all:!later
  gather_facts: false
  strategy: free
  tasks:
    - name: loop
      shell: "{{{{ item }}}}"
      loop: ["true", "{WAIT}"]
      when: inventory_hostname == 'plain'
    - name: stubborn
      shell: "(trap '' TERM; {WAIT}) & wait"
      when: inventory_hostname == 'stubborn'
    - name: raw
      raw: "{WAIT}"
      when: inventory_hostname == 'raw'
    - shell: touch next
- hosts: later
  tasks: []
"""


def start(pyplay: CommandLine, *hosts: str, callback: str = "default") -> subprocess.Popen[str]:
    pyplay.write({"site.yml": SITE})
    process = subprocess.Popen(
        [sys.executable, "-m", "pyplay", "site.yml", "-c", "local", "-i", ",".join((*hosts, "later"))],
        cwd=pyplay.root, env={**pyplay.environ, "ANSIBLE_STDOUT_CALLBACK": callback}, stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True, start_new_session=True,
    )  # fmt: skip
    assert wait_until(lambda: all((pyplay.root / f"{host}.began").exists() for host in hosts))
    return process


@pytest.mark.long
def test_the_recap_says_what_became_of_each_command(pyplay: CommandLine) -> None:
    with start(pyplay, "plain", "stubborn", "raw") as process:
        os.killpg(process.pid, signal.SIGTERM)
        out, err = process.communicate(timeout=60)
    (pyplay.root / "go").touch()
    recap = [" ".join(line.split()) for line in out.partition("PLAY RECAP")[2].splitlines()[1:] if line]
    assert [line.partition(" unreachable")[0] for line in recap[:4]] == [
        "later : ok=0 changed=0",
        "plain : ok=0 changed=1",
        "raw : ok=0 changed=0",
        "stubborn : ok=0 changed=0",
    ]
    assert recap[4:] == [
        "cancelled (changed): [plain] loop",
        "may still be running: [raw] raw",
        "still running: [stubborn] stubborn",
    ]
    assert "a command may still be running on raw, stubborn" in err
    assert not (pyplay.root / "plain.end").exists()


@pytest.mark.long
def test_json_lists_the_interrupted_tasks(pyplay: CommandLine) -> None:
    with start(pyplay, "plain", callback="json") as process:
        process.terminate()
        out, _ = process.communicate(timeout=60)
    assert json.loads(out)["interrupted"] == [{"changed": True, "host": "plain", "state": "cancelled", "task": "loop"}]


@pytest.mark.long
def test_commands_run_to_their_end_after_the_controller_is_killed(pyplay: CommandLine) -> None:
    with start(pyplay, "plain", "raw") as process:
        process.kill()
        process.wait()
        (pyplay.root / "go").touch()
        process.communicate(timeout=60)  # returns once the workers have exited
    assert wait_until(lambda: (pyplay.root / "plain.end").exists() and (pyplay.root / "raw.end").exists())
    assert not (pyplay.root / "next").exists()
