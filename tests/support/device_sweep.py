"""Plan the documented examples of one network collection against a recording stand-in.

usage: device_sweep.py DIRECTORY CONNECTION NETWORK_OS EVERY [PATTERN]

It takes every EVERY-th module that matches PATTERN, and writes `report.json` into DIRECTORY.
PATTERN may begin with another collection than that of NETWORK_OS.
The examples name outside addresses, so it refuses to run unless loopback is the only interface.
`tests/plugins/network/test_sweep.py` starts it that way.
"""

from __future__ import annotations

import ast
import fcntl
import json
import os
import re
import socket
import struct
import subprocess
import sys
from collections import Counter
from contextlib import suppress
from pathlib import Path

import yaml
from devices import COLLECTIONS, Rack
from vendors import vendor_device

_TASKS_PER_PLAN = 400
_EXAMPLES = re.compile(r"""(?ms)^EXAMPLES = (r?("{3}|'{3}).*?\2)""")
_TEMPLATE = re.compile(r"(?s)\{\{.*?\}\}|\{%.*?%\}|\{#|<your?_own_value>")
_ADDRESSES = ("host", "hostname", "server_url", "remote_scp_server")
_LOCAL_PATHS = ("output_path", "backup_options", "local_file_directory")
_CRASH = re.compile(r"Task failed: (?:Module failed: |\w+Error: )?(.*?)(?: \(\S+\))?$", re.DOTALL)
_CAUGHT_CRASH = re.compile(r"object (has no|is not)|^'[^']*'$|out of range|returned no result|unexpected keyword")
_SIOCSIFFLAGS, _IFF_UP = 0x8914, 1


class Project:
    """What a `Rack` needs of the fixture `pyplay`."""

    def __init__(self, root):
        self.root = root
        self.environ = {name: os.environ[name] for name in ("PATH", "PYTHONPATH") if name in os.environ}
        self.environ |= {"HOME": str(root), "LANG": "C.UTF-8", "ANSIBLE_HOST_KEY_CHECKING": "false"}

    def write(self, files):
        for name, text in files.items():
            (self.root / name).write_text(text)

    def run(self, tasks, *command, **environ):
        self.write({"site.yml": json.dumps([{"hosts": "all", "gather_facts": False, "tasks": tasks}])})
        options = {"cwd": self.root, "env": self.environ | environ, "stdin": subprocess.DEVNULL}
        return subprocess.run([*command, "site.yml"], capture_output=True, text=True, check=False, **options)


def examples_of(file):
    """Return the different arguments with which the examples in `file` call its module."""
    found = _EXAMPLES.search(file.read_text())
    text, calls = ast.literal_eval(found[1]) if found else "", []
    try:
        calls += _calls(list(yaml.load_all(text, yaml.CSafeLoader)), file.stem)
    except yaml.YAMLError:  # some have a device's output between their tasks
        for piece in re.split(r"(?m)^(?=[^\s#])", text):
            with suppress(yaml.YAMLError):
                calls += _calls(yaml.load(piece, yaml.CSafeLoader), file.stem)
    return [json.loads(call) for call in dict.fromkeys(json.dumps(_literal(call), default=str) for call in calls)]


def _calls(value, module):
    for key, member in (
        value.items() if isinstance(value, dict) else enumerate(value if isinstance(value, list) else ())
    ):
        if str(key).rpartition(".")[2] == module and isinstance(member or {}, dict):
            yield member or {}
        else:
            yield from _calls(member, module)


def _literal(value):
    if isinstance(value, dict):
        return {str(_literal(key)): _literal(member) for key, member in value.items()}
    if isinstance(value, list):
        return list(map(_literal, value))
    return _TEMPLATE.sub("1", value) if isinstance(value, str) else value


def pinned(args, port):
    """Return `args` with the stand-in in place of any other server, and without waits or paths of this machine."""
    ours = dict.fromkeys(_ADDRESSES, "127.0.0.1") | {"port": port, "use_ssl": False, "use_proxy": False}
    args = {key: ours.get(key, value) for key, value in args.items() if key not in _LOCAL_PATHS}
    return args | {"retries": 1, "interval": 0} if "wait_for" in args else args


def plan(project, tasks):
    """Return the planned step of each of `tasks`, by its name."""
    # An example's password may be part of a module's name, and would be masked there. None is Greek.
    by_label = {"".join(chr(0x3B1 + int(digit)) for digit in str(number)): task for number, task in enumerate(tasks)}
    labelled = [task | {"name": label} for label, task in by_label.items()]
    done = project.run(labelled, sys.executable, "-m", "pyplay", "plan", "--json")
    assert done.stdout, done.stderr
    (group,) = json.loads(done.stdout)["groups"]
    assert group["status"] == "planned", group
    unchanged = {task["name"]: {"verdict": "none"} for task in tasks}
    return unchanged | {by_label[step["task"]]["name"]: step for step in group["steps"]}


def crash_of(step):
    """Return the message of the exception with which the module of `step` has crashed, or None."""
    message = step.get("reason", "").rpartition("currently: ")[2]
    if crash := _CRASH.match(message):
        return crash[1]
    return message if _CAUGHT_CRASH.search(message) else None


def differing_crashes(project, crashes):
    """Run the task of each of `crashes` under ansible-core. Return those that do not fail with the same message."""
    differing, program = {}, f"{os.environ['PYPLAY_ORACLE']}/ansible-playbook"
    tasks = [task | {"register": f"r{number}"} for number, task in enumerate(crashes.values())]
    results = "{{ [" + ", ".join(task["register"] for task in tasks) + "] | to_json }}"
    keep = {"copy": {"content": results, "dest": f"{project.root}/core.json"}, "delegate_to": "localhost"}
    done = project.run([*tasks, keep], program)
    assert done.returncode == 0, done.stdout + done.stderr
    for (message, task), result in zip(
        crashes.items(), json.loads((project.root / "core.json").read_text()), strict=True
    ):
        theirs = f"{result.get('msg')} {result.get('module_stderr', '')}"
        if not (result.get("failed") and all(part in theirs for part in message.split("********"))):
            differing[task["name"]] = {"pyplay": message, "ansible-core": theirs}
    return differing


def sweep(root, connection, network_os, every, pattern):
    collection, _, pattern = pattern.rpartition(".")
    collection, project = collection or network_os.rpartition(".")[0], Project(root)
    modules = Path(COLLECTIONS, "ansible_collections", *collection.split("."), "plugins/modules")
    # pyplay refuses the connection grpc, and its modules.
    files = sorted(file for file in modules.glob(f"{pattern}.py") if not file.name.startswith("grpc_"))[::every]
    with Rack(project) as rack, vendor_device(rack, connection, network_os) as device:
        port = rack.hosts[device.name]["ansible_port"]
        tasks = [
            {"name": f"{file.stem} {number}", f"{collection}.{file.stem}": pinned(args, port), "ignore_errors": True}
            for file in files
            for number, args in enumerate(examples_of(file))
        ]
        steps = {}
        for start in range(0, len(tasks), _TASKS_PER_PLAN):
            steps |= plan(project, tasks[start : start + _TASKS_PER_PLAN])
        (root / "steps.json").write_text(json.dumps(steps))
        crashed = [(crash, task) for task in tasks if (crash := crash_of(steps[task["name"]])) is not None]
        report = {
            "modules": len({task["name"].split()[0] for task in tasks}),
            "examples": len(tasks),
            "verdicts": Counter(step["verdict"] for step in steps.values()),
            "requests": len(device.heard),
            "writes": list(device.writes),
            "crashes": len(crashed),
        }
        # ansible-core is slow, so it gets one example for each message.
        return report | {"differing_crashes": differing_crashes(project, dict(crashed)) if crashed else {}}


def main(directory, connection, network_os, every, pattern="[a-z]*"):
    if [name for _, name in socket.if_nameindex()] != ["lo"]:
        sys.exit("run this in a network namespace that has only loopback: unshare --map-root-user --net")
    with socket.socket() as control:
        fcntl.ioctl(control, _SIOCSIFFLAGS, struct.pack("16sH22x", b"lo", _IFF_UP))
    report = sweep(Path(directory), connection, network_os, int(every), pattern)
    Path(directory, "report.json").write_text(json.dumps(report, indent=1))


if __name__ == "__main__":
    main(*sys.argv[1:])
