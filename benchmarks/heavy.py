"""Time one heavy, ordinary input for each built-in module, filter and lookup, beside ansible-core and plain programs.

The inputs are in heavy.yml. Each tool runs nearly all in one playbook, and start-up is not counted. Around each
input, the playbook copies every process's CPU time from /proc, which counts in steps of 10 ms.
The exit status is 1 if an input fails, or if the tools' results differ.
"""

from __future__ import annotations

import argparse
import functools
import http.server
import json
import os
import re
import shlex
import subprocess
import sys
import tempfile
import threading
from collections import defaultdict
from dataclasses import dataclass
from fnmatch import fnmatch
from pathlib import Path
from typing import Any

import yaml

HERE = Path(__file__).resolve().parent
LAB = str(HERE.parent / "lab/lab")
TABLE = yaml.safe_load((HERE / "heavy.yml").read_text())
TICK = 1 / os.sysconf("SC_CLK_TCK")
FILES = "find . -printf '%p %y %m %u %l\\n' | sort; find . -type f | sort | xargs -r cksum"
FAILED = "failed"


@dataclass(frozen=True)
class Input:
    """A row of heavy.yml, which explains the fields."""

    name: str
    tasks: tuple[dict[str, Any], ...] = ()
    value: str = "r.changed"
    before: str = ":"
    state: str = FILES
    plain: str = ""
    hosts: str = "one"
    alone: bool = False
    skip: str = ""


@dataclass(frozen=True)
class Outcome:
    """What an input cost in seconds, and what came of it."""

    cpu: float
    wall: float
    result: str = ""


def read_input(name: str, row: str | dict[str, Any]) -> Input:
    """Return the input that a row of the table describes."""
    fields: dict[str, Any] = {"expression": row} if isinstance(row, str) else dict(row)
    if expression := fields.pop("expression", None):
        fields |= {"tasks": [{"set_fact": {"digest": f"{{{{ ({expression}) | string | md5 }}}}"}}], "value": "digest"}
    if "args" in fields:
        task = {name.split(".")[1]: fields.pop("args"), "register": "r"}
        fields["tasks"] = [task] * fields.pop("times", 1)
    return Input(name, **fields)


def variables(size: int) -> dict[str, Any]:
    """Return the data that the inputs work on."""
    users = [{"name": f"user{n}", "uid": n, "teams": [f"team{n % 50}", "all"]} for n in range(size)]
    return {
        "n": size,
        "few": list(range(max(2, size // 500))),
        "numbers": list(range(1, 4 * size)),
        "paths": [f"/srv/app {n % 100}/releases/../file{n}.conf" for n in range(4 * size)],
        "users": users,
        "by_name": {user["name"]: user for user in users},
    }


def cpu_below(snapshot: Path, roots: list[int]) -> float:
    """Return the CPU time of the processes `roots` and all their descendants, dead or alive. Source: proc(5)."""
    children, ticks = defaultdict(list), {}
    for pid, rest in re.findall(r"(?m)^(\d+) \(.*\) (.*)$", snapshot.read_text(errors="replace")):
        fields = rest.split()
        children[int(fields[1])].append(int(pid))
        ticks[int(pid)] = sum(map(int, fields[11:15]))
    total, pending = 0, list(roots)
    while pending:
        pid = pending.pop()
        total += ticks[pid]
        pending += children[pid]
    return total * TICK


class Bench:
    """A directory with the inputs' files, and the lab host, if there is one."""

    def __init__(self, directory: Path, size: int, host: str | None) -> None:
        self.directory, self.size, self.host = directory, size, host
        handler = functools.partial(QuietHandler, directory=str(directory))
        server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), handler)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        data = variables(size)
        places = {"w": str(directory), "out": f"{directory}/out", "url": f"http://127.0.0.1:{server.server_port}"}
        (directory / "variables.json").write_text(json.dumps(data | places))
        (directory / "users.json").write_text(json.dumps(data["by_name"]))
        (directory / "users.yml").write_text(yaml.safe_dump(data["by_name"]))
        (directory / "ansible.cfg").write_text("[connection]\npipelining = true\n")
        local = "ansible_connection=local ansible_python_interpreter=/usr/bin/python3"
        (directory / "hosts.ini").write_text(f"one {local}\n[three]\nlocal[1:3] {local}\n[idle]\nidle[1:200]\n")
        subprocess.run(["bash", "-ec", f"N={size}\n{TABLE['files']}"], cwd=directory, check=True)

    def shell(self, item: Input, script: str) -> str:
        """Return the command line that runs `script` in the directory `out` on the input's host."""
        out = shlex.quote(f"{self.directory}/out")
        prefix = [LAB, "exec", str(self.host), "--"] if item.hosts == "lab" else []
        return shlex.join([*prefix, "bash", "-ec", f"N={self.size}; mkdir -p {out}; cd {out}\n{script}"])

    def prepare(self, item: Input) -> str:
        """Return the command line that sets the scene for an input."""
        return self.shell(item, f"find . -mindepth 1 -delete\n{item.before}")

    def reset_host(self, inputs: list[Input]) -> list[int]:
        """Give the lab host a fresh disk if `inputs` use it, and return the number of its first process."""
        if not self.host or all(item.hosts != "lab" for item in inputs):
            return []
        subprocess.run([LAB, "reset", self.host], check=True, stdout=subprocess.DEVNULL)
        status = subprocess.check_output([LAB, "status"], text=True)
        return [int(re.findall(rf"(?m)^{self.host} +\S+ +up +\D*(\d+)", status)[0])]

    def play(self, item: Input, marks: Path) -> dict[str, Any]:
        """Return the play that runs an input between two snapshots, and prints its result."""
        stem = marks / item.name
        snapshot = f"cat /proc/[0-9]*/stat 2>/dev/null >{shlex.quote(str(stem))}"
        Path(f"{stem}.before").write_text(f"{self.prepare(item)} || exit\n{snapshot}.start || true")
        Path(f"{stem}.after").write_text(f"{snapshot}.end\n{self.shell(item, item.state)}")
        before, after = (f"lookup('pipe', 'sh {marks.name}/{item.name}.{side}')" for side in ("before", "after"))
        result = [f"RESULT {item.name} {{{{ {after} | md5 }}}}", f"{{{{ ({item.value}) | string | md5 }}}}"]
        steps = [
            {"debug": {"msg": f"{{{{ {before} | length }}}}"}, "run_once": True},
            *item.tasks,
            {"debug": {"msg": result}, "run_once": True, "register": "r"},  # which drops the large result
        ]
        return {
            "name": item.name,
            "hosts": self.host if item.hosts == "lab" else item.hosts,
            "gather_facts": False,
            "vars": {"ansible_user": "root"} if item.hosts == "lab" else {},
            "tasks": [{"block": steps, "rescue": [{"debug": {"msg": FAILED}}]}],
        }

    def run(self, tool: str, command: list[str], inputs: list[Input], collections: str) -> dict[str, Outcome]:
        """Run the inputs in one playbook. The cost of taking the snapshots is subtracted."""
        marks = self.directory / tool
        marks.mkdir()
        starts = [Input(f"start.{hosts}", ({"ping": {}},), "0", hosts=hosts) for hosts in {i.hosts for i in inputs}]
        empty = [Input(f"empty.{number}", value="0") for number in range(5)]
        half = (len(inputs) + 1) // 2  # the first tasks of ansible-core cost more than later ones
        plays = [self.play(item, marks) for item in starts + inputs[:half] + empty + inputs[half:]]
        (self.directory / f"{tool}.yml").write_text(json.dumps(plays, indent=1))
        command = [*command, f"{tool}.yml", "-i", "hosts.ini", "-e", "@variables.json"]
        if self.host:
            command += ["-i", os.environ.get("LAB_DIR", "/var/tmp/lab") + "/inventory.ini"]
        environment = os.environ | {"ANSIBLE_CONFIG": "ansible.cfg", "ANSIBLE_COLLECTIONS_PATH": collections}
        roots, log = self.reset_host(inputs), self.directory / f"{tool}.log"
        with log.open("w") as output:
            streams = {"stdin": subprocess.DEVNULL, "stdout": output, "stderr": output}
            process = subprocess.Popen(command, cwd=self.directory, env=environment, **streams)
        if process.wait():
            raise SystemExit(f"{tool} ended with {process.returncode}:\n{log.read_text()[-3000:]}")
        results = dict(re.findall(r'"RESULT (\S+) (\w+",\s+"\w+)"', log.read_text()))

        def outcome(item: Input, cpu: float = 0, wall: float = 0) -> Outcome:
            if item.name not in results:
                return Outcome(0, 0, FAILED)
            start, end = marks / f"{item.name}.start", marks / f"{item.name}.end"
            pids = [process.pid, *(roots if item.hosts == "lab" else [])]
            used, elapsed = cpu_below(end, pids) - cpu_below(start, pids), end.stat().st_mtime - start.stat().st_mtime
            return Outcome(used - cpu, elapsed - wall, results[item.name])

        cpu = sum(outcome(item).cpu for item in empty) / len(empty)
        wall = min(outcome(item).wall for item in empty)
        return {item.name: outcome(item, cpu, wall) for item in inputs}

    def run_plain(self, item: Input) -> Outcome:
        """Run the programs that do an input's work."""
        timed = self.shell(item, f"TIMEFORMAT='%U %S %R'; LC_NUMERIC=C; time {{\n{item.plain}\n}}")
        command = ["sh", "-c", f"{self.prepare(item)} && {timed}"]
        done = subprocess.run(command, input=b"", capture_output=True, check=False)
        if done.returncode:
            raise SystemExit(f"the plain programs of {item.name} failed:\n{done.stderr.decode()}")
        user, system, wall = map(float, done.stderr.split()[-3:])
        return Outcome(user + system, wall)


class QuietHandler(http.server.SimpleHTTPRequestHandler):
    def log_message(self, *_: Any) -> None:
        pass


def verdict(ours: Outcome, core: Outcome) -> str:
    """Return whether the tools agree, in words."""
    if FAILED in (ours.result, core.result):
        return f"**{'pyplay' if ours.result == FAILED else 'ansible-core'} failed**"
    return "same" if ours.result == core.result else "**differ**"


def print_table(ours: dict[str, Outcome], core: dict[str, Outcome], plain: dict[str, Outcome], clock: str) -> None:
    """Print the figures as Markdown, the worst ratio first."""

    def seconds(outcome: Outcome) -> float:
        return max(getattr(outcome, clock), TICK)

    print(f"| input, {clock} seconds | pyplay | ansible-core | plain | pyplay : core | pyplay : plain | results |")
    print("|---|--:|--:|--:|--:|--:|---|")
    for name in sorted(ours, key=lambda name: seconds(core[name]) / seconds(ours[name])):
        own, rival, floor = seconds(ours[name]), seconds(core[name]), name in plain and seconds(plain[name])
        cells = [
            f"{figure:.2f}" if figure else "" for figure in (own, rival, floor, own / rival, floor and own / floor)
        ]
        print(f"| `{name}` | {' | '.join(cells)} | {verdict(ours[name], core[name])} |")
    print()


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("names", nargs="*", default=["*"], help="such as copy, filter.unique, lookup or headline")
    parser.add_argument("--ansible", type=Path, required=True, help="the bin directory of ansible-core")
    parser.add_argument("--collections", type=Path, required=True, help="where ansible-core finds ansible.posix")
    parser.add_argument("--host", help="a lab host for the modules that change a system; its disk is discarded")
    parser.add_argument("--size", type=int, default=5000, help="files in the tree; the other inputs grow with it")
    parser.add_argument("--wall", action="store_true", help="add a table of elapsed times")
    parser.add_argument("--keep", type=Path, help="work in this new directory, and keep the playbooks and logs")
    return parser.parse_args()


def main() -> int:
    options = parse_arguments()
    chosen = [
        read_input(name, row)
        for name, row in TABLE["inputs"].items()
        if any(fnmatch(f".{name}.", f"*.{pattern}.*") for pattern in options.names)
    ]
    if not chosen:
        raise SystemExit("heavy.yml has no such input")
    inputs = [item for item in chosen if not item.skip and (options.host or item.hosts != "lab")]
    with tempfile.TemporaryDirectory() as temporary:
        directory = (options.keep or Path(temporary, "heavy")).resolve()
        directory.mkdir()
        bench = Bench(directory, options.size, options.host)
        pyplay = [str(Path(sys.executable).with_name("pyplay")), "playbook"]
        ansible = [str(options.ansible.resolve() / "ansible-playbook")]
        groups = [[item for item in inputs if not item.alone], *([item] for item in inputs if item.alone)]
        ours, core = {}, {}
        for number, group in enumerate(filter(None, groups)):
            ours |= bench.run(f"pyplay-{number}", pyplay, group, temporary)
            core |= bench.run(f"core-{number}", ansible, group, str(options.collections.resolve()))
        bench.reset_host(inputs)
        plain = {item.name: bench.run_plain(item) for item in inputs if item.plain}
    for clock in ("cpu", "wall") if options.wall else ("cpu",):
        print_table(ours, core, plain, clock)
    left_out = defaultdict(list)
    for item in chosen:
        if item not in inputs:
            left_out[item.skip or "changes the system, so it needs --host"].append(f"`{item.name}`")
    for reason, names in left_out.items():
        print(f"- Not measured ({reason}): {', '.join(names)}")
    return int(any(verdict(ours[name], core[name]) != "same" for name in ours))


if __name__ == "__main__":
    sys.exit(main())
