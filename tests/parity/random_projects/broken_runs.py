"""The oracle of `pyplay resume`: break the run of a random project, resume it, and compare with the unbroken run.

    cd tests/parity && PYTHONPATH=../support python -m random_projects.broken_runs FIRST_SEED COUNT

Every task appends a line to its host's trace, or is followed by a task that does. The line has the task's name, the
position of its loop item, and a digest of some variables. The hosts are behind a stand-in for ssh, so that loop items
are sent ahead and a connection can be cut. The seed decides on the kind of break, and on the line at which it happens.
"""

# ruff: noqa: T201  # it is also a command

from __future__ import annotations

import re
import shutil
import signal
import sqlite3
import sys
import tempfile
from collections import Counter
from contextlib import closing, suppress
from itertools import count
from pathlib import Path
from random import Random
from textwrap import dedent

from command_line import CommandLine
from random_projects.generate import Project, project
from random_projects.repeats import with_repeats
from waiting import wait_until

KINDS = ("failure", "lost connection", "signal", "kill")
SCRIPTS = {
    "trace.sh": """\
        cd "${0%/*}/state" || exit 98
        append() { echo "$2" >> "trace-$1"; }
        lines=0
        if [ -e "trace-$1" ]; then while read -r _; do lines=$((lines + 1)); done < "trace-$1"; fi
        if [ -e "break-$1-$lines" ]; then mv "break-$1-$lines" broken; . ./broken; else append "$@"; fi
        echo "$2"
    """,
    "ssh": """\
        #!/bin/sh
        cd "${0%/*}/state" || exit 98
        for word; do
            [ "$previous" = -E ] && log=$word
            case $word in [abc]) host=$word;; esac
            previous=$word
        done
        [ "$log" ] || exit 0
        if [ ! -e "down-$host" ]; then
            printf 'Authenticated to %s ([127.0.0.1]:22) using "publickey".\\r\\n' "$host" >> "$log"
            sh -c "exec $word" | sh -c 'echo $$ > "link-$0"; exec cat' "$host"
            [ -e "down-$host" ] || exit 0
        fi
        printf 'Timeout, server %s not responding.\\r\\n' "$host" >> "$log"
        exit 255
    """,
    "pid.sh": """\
        #!/bin/sh
        echo $PPID > "${0%/*}/state/controller"
        echo '{"_meta": {"hostvars": {}}}'
    """,
}
_CUT = ': > "down-$1"; read -r link < "link-$1"; kill -STOP $link; (sleep 0.1; kill -9 $link) > /dev/null 2>&1 &'
_KILL = "read -r controller < controller; kill -{} $controller"
BREAKS = {
    "failure": ["exit 1"],
    "lost connection": [f'append "$@"; {_CUT}', f"{_CUT}\nexit 1"],
    "signal": [
        f'append "$@"; {_KILL.format("TERM")}; sleep 60',
        f"{_KILL.format('TERM')}; sleep 60",
        f'append "$@"; {_KILL.format("HUP")}; sleep 0.02',
    ],
    # After the pause, the log has the loop's finished items. Without it, they may be in doubt as well.
    "kill": [
        f'append "$@"; {_KILL.format("KILL")}; sleep 60',
        f'append "$@"; sleep 0.3; {_KILL.format("KILL")}; sleep 60',
        f"sleep 0.3; {_KILL.format('KILL')}; sleep 60",
    ],
}
_REPLACED = {
    "debug", "command", "shell", "copy", "template", "file", "lineinfile", "stat", "slurp", "blockinfile", "ping",
    "wait_for", "action", "local_action",
}  # fmt: skip
_FOLLOWED = {
    "set_fact",
    "include_vars",
    "add_host",
    "group_by",
    "assert",
    "fail",
    "set_stats",
    "validate_argument_spec",
}
_NOT_ON_TRACERS = {"failed_when", "until", "retries", "delay", "timeout", "ignore_errors"}
_SECTIONS = ("pre_tasks", "tasks", "post_tasks", "handlers", "block", "rescue", "always")
_VALUES = "n1 | d(0), s2 | d(0), d1 | d(0), r1.stdout | d(0), r2.changed | d(0), r3.stdout | d(0)"
_DOUBT = re.compile(r"  (.+?): .*?'(?:\w+ : )?(\w+)'(?: \((.*)\))?.*; the task would run again")


class Tracing:
    """Rewrites a project for one kind of break. `tracers` are the tasks that append to the traces, by name."""

    def __init__(self, original: Project, kind: str) -> None:
        self._numbers, self.tracers = count(), {}
        # Under any_errors_fatal, a host that is lost makes the others fail.
        self._fails = kind == "failure" or (kind == "lost connection" and "any_errors_fatal" in str(original.files))
        # If one host falls behind, the others rightly see that. A signal stops all hosts alike.
        self._is_shared = kind in ("signal", "kill") and original.ordered
        files = {path: self._value(content) for path, content in original.files.items()}
        for path, content in files.items():
            if path == "site.yml":
                files[path] = [self._sections(play) | {"ignore_errors": True} for play in content]
            elif isinstance(content, list):
                files[path] = self._tasks(content)
        files["hosts.yml"]["all"]["hosts"].pop("down", None)
        files |= {f"{name}.yml": self._tasks([{"debug": None}]) for name in ("nope", "inc_a", "inc_b", "inc_c")}
        words = " \0".join(original.arguments)
        left_out = "--check|--start-at-task \0[^\0]*" + ("|--force-handlers" if self._fails else "")
        arguments = [word.strip() for word in re.sub(left_out, "", words).split("\0")]
        self.project = Project(files, [*filter(None, arguments)])

    def _value(self, value):
        """Return `value` without the keywords and variables that the break would rightly affect."""
        if isinstance(value, list):
            return [self._value(member) for member in value]
        if isinstance(value, str) and not self._is_shared:
            value = re.sub(r"\b(ansible_)?play_hosts\b", "ansible_play_hosts_all", value)
            return re.sub(r"hostvars\['\w'\]", "hostvars[inventory_hostname]", value)
        if not isinstance(value, dict):
            return value
        dropped = {"no_log", "ignore_unreachable", "rolespec_validate", "with_flattened"}
        dropped |= set() if self._is_shared else {"run_once", "delegate_to", "delegate_facts", "public"}
        dropped |= {"force_handlers"} if self._fails else set()
        kept = {key: self._value(member) for key, member in value.items() if key not in dropped}
        return kept | ({"delegate_to": "a"} if "delegate_to" in kept else {})

    def _sections(self, holder):
        return {key: self._tasks(value) if key in _SECTIONS else value for key, value in holder.items()}

    def _tasks(self, tasks):
        return [made for task in tasks for made in self._task(task)]

    def _task(self, task):
        if "block" in task:
            return [self._block(task)]
        if task.get("meta", "noop") not in ("noop", "flush_handlers", "end_host", "reset_connection") and (
            not self._is_shared or task["meta"] == "clear_host_errors"
        ):
            return []
        if not self._is_shared and task.keys() & {"add_host", "group_by"}:
            task = {key: value for key, value in task.items() if key not in ("add_host", "group_by")} | {"debug": None}
        if task.keys() & {"include_tasks", "include_role"}:
            return [{key: value for key, value in task.items() if key != "notify"}]
        if task.keys() & _REPLACED:
            return [self._tracer(task)]
        is_handler = re.fullmatch(r"H\d", task.get("name", ""))
        return [task, self._tracer({})] if task.keys() & _FOLLOWED and not is_handler else [task]

    def _block(self, block):
        block = self._sections(block)
        if self._fails:  # a rescue or a retry would swallow the break, and `always` would run twice
            tasks = [*block["block"], *block.pop("always", ())]
            for key in ("rescue", "retries", "until", "delay"):
                block.pop(key, None)
            return block | {"block": tasks, "always": [self._tracer({"name": "cleanup"})]}
        for task in block["block"] if "rescue" in block else ():
            task.update({"ignore_errors": False} if "fail" in task else {})
        return block

    def _tracer(self, task):
        """Return a task with the keywords of `task` that appends to the trace."""
        tracer = {key: value for key, value in task.items() if key not in _REPLACED | _NOT_ON_TRACERS}
        name = task.get("name", "")
        label = name if name == "cleanup" or re.fullmatch(r"H\d", name) else f"task{next(self._numbers)}"
        if not isinstance(tracer.get("changed_when"), bool):  # the handlers of a task in doubt are notified anyway
            tracer.pop("changed_when", None)
        position, values = "0", f"{_VALUES}, looped.results | d([]) | map(attribute='stdout', default=0) | list"
        if any(key == "loop" or key.startswith("with_") for key in tracer):
            position, values = "{{ ix }}", f"{_VALUES}, item | d(0)"
            tracer["loop_control"] = tracer.get("loop_control", {}) | {"index_var": "ix", "label": "{{ ix }}"}
            tracer |= {"register": "looped"} if "register" in tracer else {}  # the next item sees a failed one's result
        line = f"{label} {position} {{{{ ([{values}] | string | hash)[:8] }}}}"
        tracer |= {"name": label, "command": {"argv": ["sh", "{{ tracer }}", "{{ inventory_hostname }}", line]}}
        self.tracers.setdefault(label, []).append(tracer)
        return tracer


class Example:
    """One project in the directory `root`, which is emptied first."""

    def __init__(self, seed: int, kind: str, root: Path, *, repeats: bool = False) -> None:
        shutil.rmtree(root, ignore_errors=True)
        (root / "state").mkdir(parents=True)
        made = with_repeats(seed) if repeats else project(seed, parallel=False)  # its log has the items' order
        self.state, self.pyplay, self.tracing = root / "state", CommandLine(root), Tracing(made, kind)
        self.pyplay.environ |= {"ANSIBLE_ERROR_ON_MISSING_HANDLER": "false", "ANSIBLE_HOST_KEY_CHECKING": "false"}
        self.pyplay.write({name: dedent(text) for name, text in SCRIPTS.items()})

    def run(self):
        root, made = self.pyplay.root, self.tracing.project
        link = {"ansible_connection": "openssh", "ansible_ssh_executable": f"{root}/ssh", "tracer": f"{root}/trace.sh"}
        made.files["link.yml"] = link | {"ansible_python_interpreter": sys.executable}
        for path, text in made.texts().items():
            (root / path).parent.mkdir(parents=True, exist_ok=True)
            (root / path).write_text(text)
        return self.pyplay("-i", "hosts.yml", "-i", f"{root}/pid.sh", "-e", "@link.yml", *made.arguments, "site.yml")

    def traces(self) -> dict[str, list[str]]:
        paths = sorted(self.state.glob("trace-*"))
        return {path.name.removeprefix("trace-"): path.read_text().splitlines() for path in paths}

    def links_have_ended(self) -> bool:
        for link in self.state.glob("link-*"):
            with suppress(OSError):
                if (pid := link.read_text().strip()) and Path(f"/proc/{pid}/cmdline").read_bytes().startswith(b"cat"):
                    return False
        return True

    def failing_tasks(self) -> set[str]:
        """Return the names of the tasks whose failures the run has ignored."""
        query = "SELECT name FROM tasks JOIN results USING (run, task) WHERE status IN ('ignored', 'rescued')"
        with closing(sqlite3.connect(self.pyplay.root / "home/.local/state/pyplay/history.db")) as history:
            return {name.rpartition(" : ")[2] for (name,) in history.execute(query)}


def check(seed: int, directory: Path, *, repeats: bool = False) -> str:
    """Try the example of `seed`, and return what it was. With `repeats`, blocks loop and retry. Raises AssertionError."""
    rng, kind = Random(seed), KINDS[seed % len(KINDS)]
    places = []
    for _ in range(30):  # many random projects fail by themselves
        example = Example(rng.randrange(10**9), kind, directory / "project", repeats=repeats)
        if example.run().code == 0:
            expected, unfit = example.traces(), {"cleanup", *example.failing_tasks()}
            places = [
                (host, number, line)
                for host in sorted(expected.keys() & set("abc"))
                for number, line in enumerate(expected[host])
                if line.split()[0] not in unfit
            ]
        if places:
            break
    assert places, f"seed {seed}: no project runs to its end"
    ((host, number, line),) = rng.choices(places, [1 if line.split()[1] == "0" else 4 for *_, line in places])
    how = rng.choice(BREAKS[kind])
    what = f"seed {seed}: {kind} on {host} at line {number} ({line}), by: {how}"
    for path in example.state.iterdir():
        path.unlink()
    (example.state / f"break-{host}-{number}").write_text(how)
    for tracer in example.tracing.tracers[line.split()[0]]:
        tracer["ignore_errors"] = False
    broken = example.run()
    if kind == "kill":  # as resume advises, let the commands of the killed run end
        assert wait_until(example.links_have_ended), what
    before = example.traces()
    if kind == "kill":
        assert broken.code == -signal.SIGKILL, f"{what}\n{broken}"
    elif broken.code == 0 or "To resume" not in broken.err:  # a late signal finds nothing left to do
        assert (kind, before) == ("signal", expected), f"{what}\n{broken}"
        return what
    for path in example.state.glob("down-*"):
        path.unlink()
    resumed = example.pyplay("resume", "--auto-approve")
    report = f"{what}\n{broken.err}\n{resumed.err}"
    assert resumed.code == 0, f"{report}\n{resumed.out}"
    after, doubts = example.traces(), _named_doubts(resumed.err)
    assert not (kind == "failure" and doubts), report
    differences = "has changed|(?:'|have) changed|was added before|different connection|no longer exists|was removed"
    assert not re.search(differences, resumed.err), report
    for name in expected.keys() | after.keys():
        lines = after.get(name, [])
        first = len(before.get(name, ()))
        problem = _difference(expected.get(name, []), lines[:first], lines[first:], doubts.get(name, set()))
        assert not problem, (
            f"{name}: {problem}\n{report}\nexpected {expected.get(name)}\n{lines[:first]}\n{lines[first:]}"
        )
    return what


def _named_doubts(text: str) -> dict[str, set[str]]:
    """Return by host the start of each line that resume has named as in doubt."""
    doubts = {}
    for hosts, name, items in _DOUBT.findall(text):
        whole = range(100 if "was killed" in text else 1)  # a kill may come before the log has the loop's items
        for host in hosts.split(", "):
            doubts.setdefault(host, set()).update(
                f"{name} {position}" for position in re.findall(r"\d+", items) or whole
            )
    return doubts


def _difference(expected: list[str], before: list[str], after: list[str], doubts: set[str]) -> str:
    """Return how the lines `before` and `after` the break differ from those `expected`, apart from the `doubts`."""
    expected, before, after = ([line for line in part if "cleanup" not in line] for part in (expected, before, after))
    if missing := Counter(expected) - Counter(before + after):
        return f"missing: {sorted(missing)}"
    if len({doubt.split()[0] for doubt in doubts}) > 1:
        return f"several tasks are in doubt: {sorted(doubts)}"
    for line, times in (Counter(before + after) - Counter(expected)).items():
        if times > 1 or line.rpartition(" ")[0] not in doubts or line not in before:
            return f"not expected, and not named: {line}"
        del before[len(before) - 1 - before[::-1].index(line)]
    # An item that failed runs after the later items of its loop.
    is_in_order = [line.split()[0] for line in before + after] == [line.split()[0] for line in expected]
    return "" if is_in_order else "the order differs"


if __name__ == "__main__":
    start, failures = int(sys.argv[1]), 0
    for each in range(start, start + int(sys.argv[2])):
        folder = Path(tempfile.mkdtemp(prefix=f"broken-run-{each}-"))
        try:
            print("ok", check(each, folder).partition(", by")[0], flush=True)
            shutil.rmtree(folder)
        except AssertionError as error:
            failures += 1
            print("FAILED in", folder, error, flush=True)
    sys.exit(bool(failures))
