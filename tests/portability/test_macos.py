"""pyplay on a simulated Mac: no Linux-only calls, no /proc or /sys, 256 open files, and a long, linked TMPDIR."""

from __future__ import annotations

import asyncio
import fcntl
import os
import resource
import socket
import subprocess
import sys
from pathlib import Path

import pytest
from private_system import in_child, in_private_system

from pyplay.base.portable import allow_enough_open_files, path_of_descriptor, possible_descriptors
from pyplay.remote.module_utils.facts.collect import Gathering, collect
from pyplay.remote.module_utils.facts.root import Root
from pyplay.transport.connection.ssh.tcp import resolve_in_new_process

SIMULATION = Path(__file__).with_name("without_linux")
DEMO = Path(__file__).parents[2] / "examples/demo.py"
# The Runner starts as `python -I -S -Xutf8 -c PROGRAM MARKER`, which would not read sitecustomize.
HOST_PYTHON = f"""#!/bin/sh
exec "{sys.executable}" -I -S -c "__import__('sys').path.insert(0, '{SIMULATION}'); import sitecustomize; $5" "$6"
"""


def on_a_mac(project: Path, *arguments: str | Path) -> str:
    """Run Python with `arguments` in `project`, and return its output. Modules run in the simulation, too."""
    python, temporary = project.parent / "python", project.parent / ("t" * 80)
    python.write_text(HOST_PYTHON)
    python.chmod(0o755)
    temporary.mkdir(exist_ok=True)
    environment = {name: value for name, value in os.environ.items() if not name.lower().endswith("_proxy")}
    environment |= {"ANSIBLE_PYTHON_INTERPRETER": str(python), "HOME": str(project), "TMPDIR": str(temporary)}
    environment["PYTHONPATH"] = os.pathsep.join(filter(None, (str(SIMULATION), os.environ.get("PYTHONPATH"))))

    def run() -> subprocess.CompletedProcess[str]:
        resource.setrlimit(resource.RLIMIT_NOFILE, (256, resource.getrlimit(resource.RLIMIT_NOFILE)[1]))
        return subprocess.run(
            [sys.executable, *arguments],
            cwd=project, env=environment, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False,
        )  # fmt: skip

    done = in_private_system(project.parent / "empty", ("/proc", "/sys"), run)
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout + done.stderr


@pytest.mark.long
@pytest.mark.full
def test_the_demo_runs_plans_and_applies(project):
    assert "The second run changed nothing on 1 hosts" in on_a_mac(project, DEMO, "--dir", "demo", "--hosts", "1")


@pytest.mark.long
@pytest.mark.full
def test_everyday_tasks_run_on_the_mac_itself(project):
    run = ("-m", "pyplay", "-i", "localhost,", "-c", "local", "-e", f"top={project} system=Darwin", "everyday.yml")
    assert "could not be gathered" not in on_a_mac(project, *run)
    again = on_a_mac(project, *run, "--diff")
    assert "changed=0" in again, again


FORKED_WORK = """
- hosts: all
  gather_facts: false
  tasks:
    - {ping: , ignore_unreachable: true, register: builtin}
    - {ping: , ignore_unreachable: true, register: system, vars: {ansible_connection: openssh}}
    - {uri: {url: "{{ url }}"}, connection: local, ignore_errors: true, register: uri}
    - {debug: {msg: "{{ lookup('url', url) }}"}, ignore_errors: true, register: lookup}
    - {plugged: , register: plugin}
    - assert: {that: "'refused' in item.msg"}
      loop: ["{{ builtin }}", "{{ system }}", "{{ uri }}", "{{ lookup }}"]
    - assert: {that: plugin.answer == 42}
"""
PLUGIN = """
from ansible.plugins.action import ActionBase
class ActionModule(ActionBase):
    def run(self, tmp=None, task_vars=None):
        return {"answer": 42}
"""


@pytest.mark.long
@pytest.mark.needs("ssh")
def test_forked_processes_resolve_names_open_urls_and_run_plugins(project):
    (project / "site.yml").write_text(FORKED_WORK)
    (project / "action_plugins").mkdir()
    (project / "action_plugins/plugged.py").write_text(PLUGIN)
    with socket.socket() as closed:  # bound but not listening, so that connections are refused
        closed.bind(("127.0.0.1", 0))
        port = closed.getsockname()[1]
        variables = f"ansible_host=localhost ansible_port={port} url=http://127.0.0.1:{port}/"
        output = on_a_mac(project, "-m", "pyplay", "-i", "mac,", "-e", variables, "site.yml")
    assert "failed=0" in output


def test_a_new_process_resolves_names_as_this_one_does():
    expected = socket.getaddrinfo("localhost", 22, type=socket.SOCK_STREAM)
    assert asyncio.run(resolve_in_new_process("localhost", 22, socket.AF_UNSPEC)) == expected
    for name, family in (("::1", socket.AF_INET), ("a" * 70, socket.AF_UNSPEC)):  # neither asks a name server
        with pytest.raises(socket.gaierror):
            asyncio.run(resolve_in_new_process(name, 22, family))


@pytest.mark.parametrize(("before", "after"), [((256, 2000), 2000), ((256, 256), 256), ((1024, 2000), 1024)])
def test_only_an_unusually_low_limit_on_open_files_is_raised(before, after):
    def raised():
        resource.setrlimit(resource.RLIMIT_NOFILE, before)
        allow_enough_open_files()
        return resource.getrlimit(resource.RLIMIT_NOFILE)[0]

    assert in_child(raised) == after


def test_descriptors_are_found_where_only_the_standard_streams_are_listed(monkeypatch, tmp_path):
    with (tmp_path / "file").open("w") as file:
        assert file.fileno() in possible_descriptors()
        monkeypatch.setattr(os, "listdir", lambda _: ["0", "1", "2"])
        assert file.fileno() in possible_descriptors()


def test_the_path_of_a_descriptor_is_found_without_proc(monkeypatch, tmp_path):
    with (tmp_path / "file").open("w") as file:
        assert path_of_descriptor(file.fileno()) == str(tmp_path.resolve() / "file")
    assert path_of_descriptor(-1) is None
    monkeypatch.setattr(fcntl, "F_GETPATH", 50, raising=False)
    monkeypatch.setattr(fcntl, "fcntl", lambda _fd, _command, buffer: b"/private/log".ljust(len(buffer), b"\0"))
    assert path_of_descriptor(-1) == "/private/log"


def test_hardware_and_network_facts_of_a_mac(tmp_path):
    commands = {
        "sysctl -n hw.model": "Mac14,2\n",
        "sysctl -n hw.logicalcpu": "8\n",
        "sysctl -n hw.memsize": f"{16 << 30}\n",
        "vm_stat": "Mach Virtual Memory Statistics: (page size of 16384 bytes)\nPages free:  9.\nPages active:  65536.\n"
        "Pages inactive:  65536.\nPages wired down:  131072.\n",
        "ifconfig -a": "en0: flags=8863<UP,BROADCAST> mtu 1500\n\tether 02:00:00:00:00:01\n"
        "\tinet 192.0.2.7 netmask 0xffffff00 broadcast 192.0.2.255\n\tinet alias 198.51.100.9/25 flags 0\n\tmedia: autoselect\n\tstatus: active\n",
        "route -n get default": "    gateway: 192.0.2.1\n  interface: en0\n",
    }
    kernel = os.uname_result(("Darwin", "mac", "23.5.0", "", "arm64"))
    facts = collect(
        Gathering(["!all", "!min", "hardware", "network"], [], 1, "", print), Root(str(tmp_path), kernel, commands)
    )
    assert (facts["ansible_model"], facts["ansible_processor_vcpus"]) == ("Mac14,2", "8")
    assert (facts["ansible_memtotal_mb"], facts["ansible_memfree_mb"]) == (16384, 12288)
    assert facts["ansible_default_ipv4"]["address"] == "192.0.2.7"
    assert [each["netmask"] for each in facts["ansible_en0"]["ipv4"]] == ["255.255.255.0", "255.255.255.128"]
