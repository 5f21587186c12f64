"""Every kind of plugin with every misbehaviour. It misbehaves for the host `bad`; the playbook checks the rest."""

from __future__ import annotations

import json
import re
import signal
import sys
from textwrap import dedent
from typing import TYPE_CHECKING

import pytest

if TYPE_CHECKING:
    from command_line import CommandLine

SURVIVED = {
    "changes the directory": "os.chdir('/'); os.umask(0o777)",
    "changes the environment": "os.environ['DIRTY'] = 'yes'",
    "patches modules": "base64.b64encode = json.loads = None; sys.modules['string'] = 1",
    "keeps state in a library": "base64.SEEN = True; Base.SEEN = True",
    "takes signals": "signal.signal(signal.SIGCHLD, print); signal.signal(signal.SIGTERM, signal.SIG_IGN)",
    "forks": "(child := os.fork()) and os.waitpid(child, 0)",
    "prints": "print('noise'); os.system('echo noise')",
    "loads many things": "sys.modules.update((f'many{n}', type(sys)('many')) for n in range(10_000))",
    "leaves a thread": "threading.Thread(target=time.sleep, args=(99,)).start()",
}
FATAL = {
    "raises": ("1 / 0", "ZeroDivisionError"),
    "exits": ("sys.exit(3)", "exit(3)"),
    "exits hard": ("os._exit(3)", "status 3"),
    "closes all files": ("os.closerange(0, 999)", "probe"),
    "crashes": ("resource.setrlimit(resource.RLIMIT_CORE, (0, 0)); ctypes.string_at(0)", "Segmentation fault"),
    "is killed": ("os.kill(os.getpid(), 9)", "Killed"),
    "hangs": ("time.sleep(99)", "10 s"),
    "hangs in C code": ("signal.pthread_sigmask(signal.SIG_BLOCK, [14]); re.match('(a*)*b', 'a' * 99)", "10 s"),
}
HEAD = """
import base64, ctypes, json, os, re, resource, signal, sys, threading, time
from ansible.plugins.{module} as Base
DOCUMENTATION = "{{name: probe, options: {{who: {{vars: [{{name: inventory_hostname}}]}}}}}}"
def act(host):
    if host.endswith("bad"):
        {deed}
    elif {per_host}:
        assert not (hasattr(base64, "SEEN") or hasattr(Base, "SEEN") or "DIRTY" in os.environ)
        assert "many1" not in sys.modules or Base.__name__ == "ActionBase"  # the calls of an action share imports
"""
PLUGINS = {
    "action": ("action import ActionBase", "probe: ", """
        class ActionModule(Base):
            def run(self, tmp=None, task_vars=None):
                self._execute_module("ping", {})
                act(task_vars["inventory_hostname"])
                return self._execute_module("ping", {})
    """),
    "become": ("become import BecomeBase", "raw: 'true', become: true, become_user: other, become_method: probe", """
        class BecomeModule(Base):
            def build_become_command(self, cmd, shell):
                act(self.get_option("who"))
                return cmd
    """),
    "connection": ("connection.local import Connection", "raw: 'true', vars: {ansible_connection: probe}", """
        class Connection(Base):
            def _connect(self):
                self._connected = True
                act(self.get_option("who"))
    """),
    "callback": ("callback import CallbackBase", "raw: 'true'", """
        class CallbackModule(Base):
            def v2_runner_on_start(self, host, task):
                act(host.name if task.name == "first" else "")
    """),
    "vars": ("vars import BaseVarsPlugin", "raw: 'true'", """
        class VarsModule(Base):
            def get_vars(self, loader, path, entities):
                return act(entities[0].name)
    """),
    "cache": ("cache import BaseCacheModule", "set_fact: {kept: 1, cacheable: true}", """
        class CacheModule(Base):
            def get(self, key): raise KeyError(key)
            def set(self, key, value): act(key)
    """),
}  # fmt: skip
PER_HOST = ("action", "become", "connection")
PLAYBOOK = """
- hosts: all
  gather_facts: false
  tasks:
    - {name: first, %(use)s, ignore_errors: true, timeout: "{{ %(seconds)d if inventory_hostname == 'bad' else 0 }}"}
    - {name: again, %(use)s, when: inventory_hostname != 'bad'}
    - raw: echo "$(pwd) $(umask) $DIRTY."
      register: shell
    - name: "witness {{ 'a' | b64encode }}{{ lookup('env', 'DIRTY') }}"
      assert:
        that:
          - shell.stdout | trim == playbook_dir + ' 0022 .'
          - ('a' | b64encode, lookup('env', 'DIRTY'), '1' | from_json) == ('YQ==', '', 1)
"""


def run(pyplay: CommandLine, kind: str, deed: str):
    module, use, body = PLUGINS[kind]
    hangs = "sleep(99)" in deed or "'a' * 99" in deed
    pyplay.write({
        f"{kind}_plugins/probe.py": HEAD.format(module=module, deed=deed, per_host=kind in PER_HOST) + dedent(body),
        "site.yml": PLAYBOOK % {"use": use, "seconds": 10 * hangs},
    })  # fmt: skip
    environ = {"ANSIBLE_STDOUT_CALLBACK": "json", "PYPLAY_PLUGIN_TIMEOUT": "10" if hangs or "Thread" in deed else "60"}
    environ |= {"ANSIBLE_CACHE_PLUGIN": "probe"} if kind == "cache" else {}
    one_worker = "import os, runpy; os.umask(0o22); os.sched_setaffinity(0, [min(os.sched_getaffinity(0))]); "
    command = [sys.executable, "-c", one_worker + "runpy.run_module('pyplay', run_name='__main__')"]
    return pyplay._run([*command, "site.yml", "-i", "bad,good", "-c", "local"], "", environ)


def first_results(done) -> dict:
    assert (done.code, "Traceback" in done.err) == (0, False), done.out + done.err
    tasks = json.loads(done.out)["plays"][0]["tasks"]
    assert tasks[-1]["task"]["name"] == "witness YQ=="
    assert not tasks[0]["hosts"]["good"].get("failed")
    return tasks[0]["hosts"]


@pytest.mark.long
@pytest.mark.gate_cases("much at once-action")
@pytest.mark.parametrize("kind", PLUGINS)
@pytest.mark.parametrize("deed", [
    pytest.param("; ".join(list(SURVIVED.values())[:-1]), id="much at once"),
    *(pytest.param(deed, id=name) for name, deed in SURVIVED.items()),
])  # fmt: skip
def test_other_hosts_are_not_affected(pyplay: CommandLine, kind: str, deed: str) -> None:
    done = run(pyplay, kind, deed)
    assert not first_results(done)["bad"].get("failed")
    assert "plugin-failed" not in done.err


@pytest.mark.long
@pytest.mark.gate_cases("raises-action")
@pytest.mark.parametrize("kind", PLUGINS)
@pytest.mark.parametrize(("deed", "text"), [
    pytest.param(*row, id=name) for name, row in FATAL.items()
])  # fmt: skip
def test_only_the_work_of_the_plugin_is_lost(pyplay: CommandLine, kind: str, deed: str, text: str) -> None:
    done = run(pyplay, kind, deed)
    if kind == "vars":  # without its variables the run would do something else
        assert (done.code, done.out, text in done.err, "probe.py" in done.err) == (1, "", True, True), done.err
    elif kind in PER_HOST:
        result = first_results(done)["bad"]
        assert (result["failed"], text in result["msg"]) == (True, True), result
    else:
        assert not first_results(done)["bad"].get("failed")
        assert sum(line.startswith("warning[plugin") and text in line for line in done.err.splitlines()) == 1, done.err


@pytest.mark.long
def test_an_interrupted_run_does_not_wait_for_a_callback_that_hangs(pyplay: CommandLine) -> None:
    done = run(pyplay, "callback", "os.kill(os.getppid(), signal.SIGTERM); time.sleep(999)")
    assert (done.code, "exited before" in done.err) == (-signal.SIGTERM, True), done.err


def test_a_callback_ends_as_a_python_program_does(pyplay: CommandLine) -> None:
    pyplay.write({"callback_plugins/late.py": """
        import atexit, threading
        from ansible.plugins.callback import CallbackBase
        never_closed = open("log", "w")
        atexit.register(never_closed.write, " handler")
        class CallbackModule(CallbackBase):
            def v2_playbook_on_stats(self, stats):
                threading.Timer(0.1, never_closed.write, ["thread"]).start()
    """})  # fmt: skip
    pyplay.play("- debug:")
    assert (pyplay.root / "log").read_text() == "thread handler"


@pytest.mark.long
def test_a_run_without_plugins_imports_nothing_for_them(pyplay: CommandLine) -> None:
    done = pyplay.play("- ping:\n- debug: msg={{ 1 | string }}", PYTHONVERBOSE="1")
    imported = set(re.findall(r"(?m)^import 'pyplay\.(\S+)'", done.err))
    support = r"plugins\.(tasks|callbacks|isolation|loading\.(?!collection_plugins)|api\.(?!standard|layered))"
    assert "executor.worker" in imported
    assert list(filter(re.compile(support).match, imported)) == []
