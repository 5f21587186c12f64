"""What surrounds a task when it starts: its end, its files, its limits and its log. The lab has the odd hosts."""

import json
import os
import signal
import subprocess
import sys
from contextlib import suppress

import pytest
from hosts import builder, drive, runner, write_module

from pyplay.remote.module_utils.labels import is_on
from pyplay.transport.shipping.result import parse_result

MODULE = "#!/usr/bin/python\nfrom ansible.module_utils.basic import AnsibleModule\n"


def is_alive(pid):
    with suppress(ProcessLookupError):
        state = subprocess.run(["ps", "-o", "stat=", "-p", str(pid)], capture_output=True, text=True, check=False)
        os.kill(pid, signal.SIGKILL)
        return not state.stdout.strip().startswith("Z")
    return False


def call(name, args, library=(), **options):
    async def go():
        async with runner() as client:
            return parse_result(await client.call(builder(*library).build(name), args, **options))

    return drive(go())


@pytest.mark.parametrize("task", ["raw: sleep 600 & echo $!; printf e >&2", "script: start.sh"])
@pytest.mark.needs("ps")
def test_a_task_ends_with_its_process_and_the_server_goes_on(bench, tmp_path, task):
    (tmp_path / "start.sh").write_text("#!/bin/sh\nsleep 600 & echo $!; printf e >&2\n")
    bench.variables["ansible_remote_tmp"] = str(tmp_path / "tmp")
    result = bench.run(task).result
    assert (result["rc"], result["stderr"], is_alive(int(result["stdout"]))) == (0, "e", True)


def test_the_executable_of_raw_is_a_command_line(bench):
    result = bench.run(f"raw: import os; print(os.getenv('A'))\nargs: {{executable: \"A=b '{sys.executable}' -I\"}}")
    assert result.result["stdout"] == "b\n"


def test_modules_start_under_the_configured_shell(bench):
    bench.variables["ansible_shell_executable"] = "env A=b /bin/sh"
    assert bench.run("command: printenv A").result["stdout"] == "b"


def test_a_syntax_error_in_raw_is_a_status(bench):
    assert bench.run("raw: if then").result["rc"] == 2


def test_a_script_runs_from_remote_tmp_and_leaves_nothing(bench, tmp_path):
    (tmp_path / "where.sh").write_text("#!/bin/sh\necho $0; exit 3\n")
    bench.variables["ansible_remote_tmp"] = f"{tmp_path}/a b/$PLACE"
    result = bench.run("script: where.sh\nenvironment: {PLACE: here}").result
    assert (result["rc"], result["stdout"].startswith(f"{tmp_path}/a b/here/pyplay-")) == (3, True)
    assert not list((tmp_path / "a b/here").iterdir())


@pytest.mark.parametrize(
    "source",
    [
        pytest.param(MODULE + "import sys; sys.exit(AnsibleModule({}).tmpdir)", id="a Python module that crashes"),
        pytest.param("#!/bin/sh\necho $0 >&2; exit 1", id="a program"),
    ],
)
@pytest.mark.parametrize("remote_tmp", ["tmp", "file/tmp"])
def test_a_module_keeps_its_files_in_remote_tmp_or_else_in_system_tmpdirs(tmp_path, source, remote_tmp):
    write_module(tmp_path, "failing.py", source)
    (tmp_path / "file").touch()
    (tmp_path / "system").mkdir()
    places = {"_ansible_remote_tmp": str(tmp_path / remote_tmp), "_ansible_system_tmpdirs": [str(tmp_path / "system")]}
    used = tmp_path / ("tmp" if remote_tmp == "tmp" else "system")
    assert call("failing", places, [tmp_path])["module_stderr"].startswith(f"{used}/")
    assert not list(used.iterdir())


@pytest.mark.parametrize("terminal", [True, False])
def test_a_command_can_get_a_terminal_at_which_nobody_types(terminal):
    line = "test -t 0 && head -c 100000 /dev/zero > /dev/tty && cat - /dev/tty && echo had one"
    assert call("shell", {"_raw_params": line}, terminal=terminal)["stdout"] == ("had one" if terminal else "")


@pytest.mark.parametrize("name", ["shell", "program"])
@pytest.mark.needs("ps")
def test_the_end_of_a_terminal_does_not_end_a_server(tmp_path, name):
    line = """sleep 600 >/dev/null 2>&1 & echo '{"stdout": '$!'}'"""
    write_module(tmp_path, "program", f"#!/bin/sh\n{line}")
    stdout = call(name, {"_raw_params": line}, [tmp_path], terminal=True)["stdout"]
    assert is_alive(json.loads(stdout)["stdout"] if name == "shell" else stdout)


def test_a_task_leaves_a_directory_that_is_gone(bench, tmp_path):
    (tmp_path / "gone").mkdir()
    bench.basedir = str(tmp_path / "gone")
    _, after = bench.run_all(f"- command: rmdir '{tmp_path}/gone'\n- command: pwd -P")
    assert os.path.isdir(after.result["stdout"])  # noqa: PTH112


@pytest.mark.long
def test_local_tasks_have_the_limits_and_signals_of_the_user(tmp_path):
    probe = "ulimit -n; umask; sh -c 'kill -INT $$; echo ignored' || echo ended"
    tasks = [
        {name: probe, "register": "r", "failed_when": "r.stdout.split() != ['200', '0027', 'ended']"}
        for name in ("raw", "shell")
    ]
    (tmp_path / "site.yml").write_text(json.dumps([{"hosts": "localhost", "gather_facts": False, "tasks": tasks}]))
    start = ["sh", "-c", 'ulimit -Sn 200; umask 027; exec "$0" -m pyplay site.yml', sys.executable]
    done = subprocess.run(start, cwd=tmp_path, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout


def test_fetch_stores_a_file_from_a_home_under_its_real_path(bench, tmp_path):
    (tmp_path / "key.pub").write_text("key")
    result = bench.run(f"fetch: {{src: ~/key.pub, dest: got}}\nenvironment: {{HOME: '{tmp_path}'}}").result
    assert (result["file"], result["dest"]) == (f"{tmp_path}/key.pub", f"{tmp_path}/got/h1{tmp_path}/key.pub")


HOOKS = """
import json
from ansible.module_utils import basic
steps = []
class Own(AnsibleModule):
    def _load_params(self):
        super()._load_params()
        self.params["size"] = "2"
    def _check(self): raise AssertionError("the subclass's own method")
    _load = _environment = _check
    def _record_module_result(self, result):
        super()._record_module_result(dict(result, steps=steps))
for name in ("_check_locale", "_set_internal_properties", "_log_invocation", "_set_cwd"):
    setattr(Own, name, lambda self, name=name: steps.append(name) or getattr(AnsibleModule, name)(self))
module = Own({"size": {"type": "int"}})
basic._ANSIBLE_ARGS = json.dumps({"ANSIBLE_MODULE_ARGS": {"state": "read"}}).encode()
module.exit_json(size=module.params["size"], other=AnsibleModule({"state": {}}).params)
"""


@pytest.mark.long
def test_ansible_module_runs_the_hooks_of_its_subclasses(tmp_path):
    write_module(tmp_path, "hooks.py", MODULE + HOOKS)
    result = call("hooks", {}, [tmp_path])
    assert result["steps"] == ["_check_locale", "_set_internal_properties", "_log_invocation", "_set_cwd"]
    assert (result["size"], result["other"]) == (2, {"state": "read"})


def test_file_systems_without_selinux_contexts_are_recognized():
    if not os.path.ismount("/proc"):
        pytest.skip("needs /proc")
    assert (is_on("/proc/self", ["nfs", "proc"]), is_on("/proc/self", ["nfs"]), is_on("/", ["proc"])) == (
        True,
        False,
        False,
    )
