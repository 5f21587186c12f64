"""Runs cases through ansible-core and through pyplay: in check mode, then twice for real, with a look at the host after each."""

from __future__ import annotations

import hashlib
import json
import os
import re
import shlex
import shutil
import subprocess
import sys
import time
from dataclasses import dataclass
from itertools import groupby
from pathlib import Path
from typing import TYPE_CHECKING, Any

from module_cases import CASES, MADE, PYTHON
from random_modules.draw import Draw, full_name, table
from random_modules.edges import address_of, inventory_with_delegates
from random_modules.reach import read_trace
from random_projects.runs import CHEAPER_CORE

if TYPE_CHECKING:
    from collections.abc import Iterator, Sequence

HERE = Path(__file__).parent
FORMAT = 1
"""Part of the key of each kept record. Raise it when records change."""
BATCH = 40
PLACES = ("local", "lab") if os.environ.get("PYPLAY_LAB") else ("local",)
LAB_TOP = "/var/tmp/random-modules"
END = "end-of-look"
AGE = "find . -exec touch -h -d @1000000000 {} +"
LOOK = r"""
find . -name .git -prune -o -type d -printf '%p: directory %m %u:%g\n' -o -printf '%p: %y %m %u:%g links=%n time=%Ts %l\n'
find . -name .git -prune -o -type f -size -2000c -printf '%p: size=%s\n' -exec grep -anH '' {} + | cat -v
find . -name .git -prune -o -type f -size +1999c -exec cksum {} +
find . -name .git -prune -o \( -type f -o -type d \) -exec lsattr -d {} + 2>/dev/null | grep '^[^ ]*[dA]'
"""
FUNCTIONS = r"""
aside() { for p; do [ ! -e $p ] && [ ! -h $p ] || mv -T $p $p.aside; echo $p >> $D/../aside; done; }
program() {
  [ -e /usr/local/sbin/$1 ] || aside /usr/local/sbin/$1
  printf '#!/bin/sh\n%s\n' "$2" > /usr/local/sbin/$1; chmod +x /usr/local/sbin/$1
}
system() { aside /etc/os-release; printf 'ID=%s\nNAME=%s\nVERSION_ID=%s\n' $1 $1 ${2-3} > /etc/os-release; }
[ ! -e $D/../aside ] || { for p in $(tac $D/../aside); do rm -rf $p; mv -T $p.aside $p 2>/dev/null; done; rm $D/../aside; }
"""
"""What states in the lab may call, see `draw`. The last line takes back what the previous case has done with it."""
XATTR = f"""
xattr() {{ {PYTHON} -ISc 'import os, sys; os.setxattr(*sys.argv[1:3], bytes.fromhex(sys.argv[3]))' "$@" 2>/dev/null || true; }}
"""
XATTRS = f"""
find . ! -type l -exec {PYTHON} -ISc 'import os, sys
for path in sys.argv[1:]:
    for name in os.listxattr(path): print("%s: %s=%s" % (path, name, os.getxattr(path, name).hex()))' {{}} +
"""
UNMOUNT = r"""
cd /; cut -d' ' -f2 /proc/self/mounts | grep ^$D | tac | while read -r m; do umount -l "$(printf %b "$m")"; done
"""
"""These three are for cases with `surroundings`, which have the keyword `target`."""
OWN_KEYWORDS = ("where", "runs", "host", "target")

Record = dict[str, Any]
"""For each run, the task's `result` and the lines of the `host`'s state. ansible-core's also has the `trace`."""


class PlaybookFailedError(Exception):
    """A playbook of cases failed as a whole, although it ignores the failures of their tasks."""

    def __init__(self, code: int, output: str) -> None:
        super().__init__(f"exit code {code}\n{output}")
        self.code = code


def environment() -> dict[str, str]:
    """Return the environment for both implementations."""
    kept = {name: value for name, value in os.environ.items() if not name.startswith(("ANSIBLE_", "PYPLAY_", "PIP_"))}
    collections = os.environ.get("PYPLAY_ORACLE_COLLECTIONS")
    return (
        kept | {"LC_ALL": "C.UTF-8", "TZ": "UTC"} | ({"ANSIBLE_COLLECTIONS_PATH": collections} if collections else {})
    )


def shell(directory: str, *lines: str) -> dict[str, Any]:
    """Return a task that runs lines in a directory."""
    script = "\n".join([f"exec 2>&1 </dev/null; umask 022; mkdir -p {directory} && cd {directory} || exit", *lines])
    return {"raw": "{% raw %}sh -c " + shlex.quote(script) + "{% endraw %}"}


def stand_in(top: str, names: Sequence[str] = ("traced_python.py", "warm_python.py")) -> dict[str, Any]:
    """Return a task that empties `top` and writes the interpreter `python` there, from files of this directory."""
    parts = [(HERE / name).read_text() for name in names]
    text = "\n".join([f"#!{PYTHON} -IS", *parts, "main()"])
    return shell(
        top, "rm -rf ./*", f"printf %s {shlex.quote(text)} > python; chmod +x python; : > trace; chmod 666 trace"
    )


def keep(path: Path, value: object) -> None:
    """Write a file of the cache, which other processes may be reading."""
    partial = path.with_suffix(f".{os.getpid()}")
    partial.write_text(json.dumps(value))
    partial.replace(path)


def batches(cases: list[Draw]) -> Iterator[list[Draw]]:
    """Yield the cases that can run here, in groups that share a playbook."""
    for place in PLACES:
        there = [case for case in cases if case.where == place]
        yield from (there[start : start + BATCH] for start in range(0, len(there), BATCH))


def _have_surroundings(cases: list[Draw]) -> bool:
    return any("target" in case.keywords for case in cases)


def _tasks(cases: list[Draw]) -> list[dict[str, Any]]:
    tasks: list[dict[str, Any]] = []
    looking: list[str] = []  # the last look at a case shares its task with the next start: tasks are expensive
    fresh = "cd / && { rm -rf $D || { chattr -R -ia $D; rm -rf $D; }; } 2>/dev/null; mkdir -p $D && cd $D || exit"
    functions = [FUNCTIONS] if cases[0].where == "lab" else []
    functions += [XATTR, UNMOUNT] if _have_surroundings(cases) else []
    for number, case in enumerate(cases):
        looking += functions
        own = table(case.module)
        if not number or cases[number - 1].module != case.module:  # no table sees what another has left
            looking += ["(", table(cases[number - 1].module).get("reset", ""), "true)"] if number else []
            looking += ["rm -rf $F; mkdir $F; (cd $F; set -e", own.get("prepare", ""), "); [ $? = 0 ] || exit 1"]
        start = shell("$D", *looking, fresh, own.get("reset", ""), "set -e", *case.state, "cd $D", AGE + " || true")
        tasks.append(start | {"register": f"start_{number}", "ignore_errors": True})
        keywords = {"diff": True, "ignore_errors": True, "ignore_unreachable": True, "timeout": 120}
        keywords |= {name: value for name, value in case.keywords.items() if name not in OWN_KEYWORDS}
        keywords["vars"] = case.keywords.get("vars", {}) | {"traced_case": number}
        for run in case.runs:
            task = {full_name(case.module): case.options, "register": f"result_{run}_{number}"}
            tasks.append(task | {"check_mode": run == "check"} | keywords | {"host": case.keywords.get("host", "host")})
            look = LOOK + XATTRS if "target" in case.keywords else LOOK
            looking = ["(", own.get("observe", ""), "cd $D", look, "cat $D/../trace; : > $D/../trace", f"); echo {END}"]
            if run != case.runs[-1]:
                tasks.append(shell("$D", *looking) | {"register": f"host_{run}_{number}"})
    tasks.append(shell("$D", *looking, *functions) | {"register": f"start_{len(cases)}"})
    return [*tasks, shell("$D", table(cases[-1].module).get("reset", ""), "chattr -R -ia $D", "true")]


def _playbook(cases: list[Draw], top: str, results: Path, *, core: bool, traced: bool) -> list[dict[str, Any]]:
    tasks = [stand_in(top) if core else stand_in(top, ["traced_runner.py"]), *_tasks(cases)]
    interpreter = {"ansible_python_interpreter": f"{top}/python"} if core or traced else {}
    login = {"ansible_user": "root", "ansible_become": False} if top == LAB_TOP else {}
    plays: list[dict[str, Any]] = []
    registered: list[str] = []
    for host, group in groupby(tasks, lambda task: task.pop("host", "host")):
        block = {"block": list(group), "vars": interpreter | (login if host == "host" else {})}
        plays.append({"hosts": host, "gather_facts": False, "tasks": [block]})
        source = "" if host == "host" else f"hostvars['{host}']."
        registered += [f"'{name}': {source}{name}" for task in block["block"] if (name := task.get("register"))]
    content = "{{ {" + ", ".join(registered) + "} | to_json }}"
    plays[-1]["tasks"].append({"copy": {"content": content, "dest": str(results)}, "delegate_to": "here"})
    return plays


def _recent(found: re.Match[str]) -> str:
    return "time=now" if abs(int(found[1]) - time.time()) < 7200 else found[0]


def _record(case: Draw, number: int, values: dict[str, Any], actions: list[str]) -> Record:
    start = values[f"start_{number}"]
    record: Record = {"broken": start.get("stdout", "")[-500:]} if start.get("failed") else {}
    traced = [line for line in actions if line.startswith(f"{number} ")]
    for run in case.runs:
        look = values[f"start_{number + 1}" if run == case.runs[-1] else f"host_{run}_{number}"]
        lines = look["stdout"].partition(END)[0].splitlines()
        traced += [line for line in lines if line.startswith("reached modules/")]
        host = sorted(line for line in lines if not line.startswith("reached modules/"))
        record[run] = {"result": values[f"result_{run}_{number}"], "host": host}
    return _with_plain_name(record, case.keywords.get("target", "t")) | {"trace": read_trace(traced)}


def _with_plain_name(record: Record, name: str) -> Record:
    """Return a record in which the target is called `t` again, so that the excuses of the tables apply."""
    if name == "t":
        return record
    shown = subprocess.run(["cat", "-v"], input=name, encoding="utf-8", capture_output=True, check=True).stdout
    return json.loads(json.dumps(record).replace(json.dumps(name)[1:-1], "t").replace(json.dumps(shown)[1:-1], "t"))


@dataclass(frozen=True, slots=True)
class Pair:
    """Both implementations, which work in `directory` in turn. `cache` keeps ansible-core's records between runs."""

    directory: Path
    oracle: str
    servers: dict[str, str]
    """The placeholders of `web.web`."""
    hosts: tuple[str, str] = ("h1", "h2")
    cache: Path | None = None
    python: str = sys.executable
    """The Python whose pyplay runs."""

    def kept(self, key: object) -> Path:
        """Return the file of the cache for a key."""
        cache = self.cache or self.directory / "cache"
        cache.mkdir(parents=True, exist_ok=True)
        return cache / hashlib.sha256(json.dumps([FORMAT, key]).encode()).hexdigest()

    def path_of(self, case: Draw) -> Path:
        """Return the file that keeps ansible-core's record of a case."""
        scripts = [table(case.module).get(name) for name in ("prepare", "reset", "observe")]
        return self.kept([str(case), case.where, scripts])

    def core_records(self, cases: list[Draw]) -> list[Record]:
        """Return ansible-core's record of each case. All cases must run in the same place."""
        paths = [self.path_of(case) for case in cases]
        missing = {path: case for path, case in zip(paths, cases, strict=True) if not path.exists()}
        new = dict(zip(missing, self._run(list(missing.values()), core=True), strict=True)) if missing else {}
        for path, record in new.items():
            if "broken" not in record:
                keep(path, record)
        return [new.get(path) or json.loads(path.read_text()) for path in paths]

    def our_records(self, cases: list[Draw], *, traced: bool = False) -> list[Record]:
        """Return pyplay's record of each case. All cases must run in the same place."""
        return self._run(cases, core=False, traced=traced)

    def new_project(self) -> Path:
        """Return a fresh directory for the next `play`."""
        project = self.directory / "project"
        shutil.rmtree(project, ignore_errors=True)
        shutil.copytree(CASES / "files", project / "files")
        self.directory.chmod(0o755)  # for cases that become another user
        return project

    def play(self, playbook: str, where: str, *, core: bool, before: Sequence[str] = ()) -> list[str]:
        """Run a playbook; return the trace of ansible-core's action plugins. `before` starts the command line."""
        project, home, trace = self.directory / "project", self.directory / "home", self.directory / "actions"
        home.mkdir(exist_ok=True)
        trace.write_text("")
        (project / "site.yml").write_text(playbook, encoding="utf-8")
        (project / "inventory.ini").write_text(inventory_with_delegates(where, self.hosts[not core]))
        command = [f"{self.oracle}/ansible-playbook"] if core else [self.python, "-m", "pyplay"]
        for_core = CHEAPER_CORE | {
            "ANSIBLE_SSH_CONTROL_PATH_DIR": str(self.directory),
            "ANSIBLE_SSH_ARGS": "-o ControlMaster=auto -o ControlPersist=5s",
            "PYTHONPATH": str(HERE / "core_site"),
            "ACTION_TRACE": str(trace),
        }
        done = subprocess.run(
            [*before, *command, "-i", "inventory.ini", "site.yml"],
            cwd=project,
            env=environment() | {"HOME": str(home)} | (for_core if core else {}),
            stdin=subprocess.DEVNULL,
            capture_output=True,
            check=False,
            umask=0o022,
        )
        if done.returncode:
            raise PlaybookFailedError(
                done.returncode, (done.stdout[-3000:] + done.stderr[-3000:]).decode(errors="replace")
            )
        return trace.read_text().splitlines()

    def _run(self, cases: list[Draw], *, core: bool, traced: bool = False) -> list[Record]:
        where, host, project = cases[0].where, self.hosts[not core], self.new_project()
        top = LAB_TOP if where == "lab" else f"{project}/host"
        places = {"$D": f"{top}/case", "$F": f"{top}/fixtures"}
        places["$ADDRESS"] = address_of(host) if where == "lab" else "127.0.0.2"
        places |= {name.replace("%", "$").upper(): value for name, value in self.servers.items()}
        playbook = _playbook(cases, top, project / "results.json", core=core, traced=traced)
        text = re.sub(
            r"\$[A-Z]+\b", lambda found: places.get(found[0], found[0]), json.dumps(playbook, ensure_ascii=False)
        )
        own_mounts = ["unshare", "--mount"] if _have_surroundings(cases) else []
        actions = self.play(text, where, core=core, before=own_mounts)
        text = (project / "results.json").read_text()
        for name, value in places.items():
            text = text.replace(value.rpartition("//")[2], name)
        text = re.sub(rf"\b{host}\b", "HOST", text.replace(str(self.directory), "$TOP"))
        values = json.loads(re.sub(r"time=(\d+)", _recent, MADE.sub("MADE", text)))
        return [_record(case, number, values, actions) for number, case in enumerate(cases)]
