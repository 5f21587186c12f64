"""Signals that interrupt a run: reports are complete, and the process exits as the signal requires."""

from __future__ import annotations

import json
import signal
import subprocess
import sys
from typing import TYPE_CHECKING

import pytest
from waiting import shell_wait, wait_until

if TYPE_CHECKING:
    from collections.abc import Callable

    from command_line import CommandLine

PLAY = """
- hosts: localhost
  gather_facts: false
  tasks:
    - debug: {msg: before}
    - command: sh -c 'touch reached; exec sleep 20'
    - debug: {msg: after}
"""


def ended(
    pyplay: CommandLine, number: int, callback: str, prepare: Callable[[], object] | None = None
) -> tuple[int, str, str]:
    """Return exit status, output and errors of a run that gets a signal while its second task runs."""
    prepare = prepare or (lambda: signal.signal(signal.SIGHUP, signal.SIG_DFL))  # ignored where tests run under nohup
    pyplay.write({"site.yml": PLAY})
    environ = {**pyplay.environ, "ANSIBLE_STDOUT_CALLBACK": callback}
    argv = [sys.executable, "-m", "pyplay", "site.yml"]
    with subprocess.Popen(
        argv, cwd=pyplay.root, env=environ, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.PIPE,
        text=True, start_new_session=True, preexec_fn=prepare,  # noqa: PLW1509  # one thread
    ) as process:  # fmt: skip
        assert wait_until((pyplay.root / "reached").exists)
        process.send_signal(number)
        out, err = process.communicate(timeout=60)
    return process.returncode, out, err


@pytest.mark.long
@pytest.mark.parametrize("number", [signal.SIGTERM, signal.SIGHUP])
def test_the_recap_is_shown(pyplay: CommandLine, number: signal.Signals) -> None:
    status, out, err = ended(pyplay, number, "default")
    assert status == -number
    assert "\nPLAY RECAP *" in out
    assert f"the run was interrupted by {number.name}" in err


@pytest.mark.long
@pytest.mark.parametrize("number", [signal.SIGTERM, signal.SIGINT])
def test_a_json_document_is_complete(pyplay: CommandLine, number: signal.Signals) -> None:
    status, out, _ = ended(pyplay, number, "json", lambda: signal.signal(signal.SIGINT, signal.default_int_handler))
    assert status == (99 if number == signal.SIGINT else -number)
    assert json.loads(out)["plays"][0]["tasks"][0]["hosts"]["localhost"]["msg"] == "before"


REPEATED = """
import signal, sys, time
from pyplay.run.signals import Terminated, unwinding_on_signals
now = time.monotonic()
time.monotonic = lambda: now
with unwinding_on_signals(lambda: print("recorded")):
    try:
        signal.raise_signal(signal.SIGTERM)
    except Terminated:
        now += float(sys.argv[1])
        signal.raise_signal(signal.SIGTERM)
        print("cleaned up")
"""


@pytest.mark.parametrize(("gap", "printed"), [("0.01", ["cleaned", "up", "recorded"]), ("1", [])])
def test_only_a_later_sigterm_ends_the_process_at_once(gap: str, printed: list[str]) -> None:
    done = subprocess.run([sys.executable, "-c", REPEATED, gap], capture_output=True, text=True, check=False)
    assert (done.returncode, done.stdout.split()) == (-signal.SIGTERM, printed)


@pytest.mark.long
def test_an_ignored_signal_stays_ignored(pyplay: CommandLine) -> None:
    pyplay.write({"site.yml": PLAY.replace("exec sleep 20", shell_wait("signalled"))})
    with subprocess.Popen(
        [sys.executable, "-m", "pyplay", "site.yml"], cwd=pyplay.root, env=pyplay.environ, stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE, text=True, start_new_session=True,
        preexec_fn=lambda: signal.signal(signal.SIGHUP, signal.SIG_IGN),  # noqa: PLW1509  # one thread
    ) as process:  # fmt: skip
        assert wait_until((pyplay.root / "reached").exists)
        process.send_signal(signal.SIGHUP)
        (pyplay.root / "signalled").touch()
        out, _ = process.communicate(timeout=60)
    assert (process.returncode, '"msg": "after"' in out) == (0, True)


INTERRUPTED_WHILE_LOADING = """
import sys
class Keyboard:
    def find_spec(self, name, path=None, target=None):
        if name == "pyplay.cli.edge":
            raise KeyboardInterrupt
sys.meta_path.insert(0, Keyboard())
from pyplay.cli.main import main
main(["-i", "localhost,", "site.yml"])
"""


@pytest.mark.long
def test_an_interrupt_while_the_command_is_loaded_is_reported_in_one_line() -> None:
    command = [sys.executable, "-c", INTERRUPTED_WHILE_LOADING]
    done = subprocess.run(command, capture_output=True, text=True, check=False, stdin=subprocess.DEVNULL)
    assert (done.returncode, done.stdout, done.stderr) == (99, "", "error[interrupted]: User interrupted execution\n")


@pytest.mark.long
def test_ctrl_c_within_a_fork_hook_stops_the_run(pyplay: CommandLine) -> None:
    pyplay.write({"site.yml": "- {hosts: localhost, gather_facts: false, tasks: [command: touch reached]}"})
    driver = (
        "import os, runpy, signal\n"
        "os.register_at_fork(before=lambda: signal.raise_signal(signal.SIGINT))\n"
        "runpy.run_module('pyplay', run_name='__main__')"
    )
    done = pyplay._run([sys.executable, "-c", driver, "site.yml"], "", {})
    assert (done.code, "Traceback" in done.err, (pyplay.root / "reached").exists()) == (99, False, False), done
