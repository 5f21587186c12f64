"""Pairs of plays, one with a keyword and one without. Their output is reduced to short lines.

The table has an entry for each keyword. It holds the keyword's `value`, the `tasks` that show its effect, and the lines
that are expected `with` and `without` it. The keyword is tried on each object that takes it: the play, a role that
holds the tasks, a block around them, each task, and each task as a handler. An entry may have further keys:

- `objects`: the objects, for keywords that are not in pyplay's table (options of `loop_control`, older spellings)
- `hosts`: the names of the hosts, by default `[a]`; `@` becomes the play's number, so that no two plays share a host
- `more`: further keywords of the play; `after`: its `post_tasks`; `notifies`: what the first task notifies
- `alone`: each variant is a separate run (it fails, or is refused), and its exit code is added to the lines
- `banners`: task names are added to the lines
- `unordered`: the order of the lines does not matter
- `sees`: a pattern; each distinct match is added to the lines
- `arguments`, `stdin`: the arguments and input of the command
- `core`: why ansible-core's lines differ
- `same`: why leaving the keyword out changes nothing on this object
- `play`, `role`, `block`, `task`, `handler`: keys that are overridden for this object
"""

from __future__ import annotations

import json
import os
import re
import shutil
import sys
from dataclasses import dataclass
from pathlib import Path
from typing import TYPE_CHECKING, Any

import yaml
from outcome import parse
from starts import run_command

if TYPE_CHECKING:
    from collections.abc import Iterator, Mapping

PROJECT = Path(__file__).parents[1] / "language/keywords/project"
KINDS = ("play", "role", "block", "task", "handler")
GIVEN, LEFT_OUT = "with", "without"
_PLAY = re.compile(r"^PLAY \[(.*)\] \*{3,}$")
_HOSTS = {
    "u": "ansible_connection=ssh ansible_host=127.0.0.1 ansible_port=1",
    "p": "ansible_connection=ssh ansible_host=127.0.0.1",
    "s": "ansible_host=127.0.0.1 ansible_port=1",
    "n": "",
}
"""Host settings by the first letter of the name: unreachable, unreachable unless local, none; otherwise local."""


@dataclass(frozen=True)
class Variant:
    """One play, with or without `keyword` on an object of `kind`. `number` makes its names unique."""

    keyword: str
    kind: str
    variant: str
    number: int
    entry: Mapping[str, Any]

    @property
    def id(self) -> str:
        return f"{self.keyword} on {self.kind}, {self.variant}"

    @property
    def expected(self) -> list[str]:
        return list(self.entry[self.variant] or ())

    @property
    def hosts(self) -> list[str]:
        return [f"{name}{self.number}" for name in self.entry.get("hosts", ["a"])]

    def play(self) -> dict[str, Any]:
        """Return the play as data."""
        play: dict[str, Any] = {"name": f"p{self.number}", "hosts": f"g{self.number}", "gather_facts": False}
        play |= self.entry.get("more") or {}
        tasks = [dict(task) for task in self.entry.get("tasks") or ()]
        if self.kind == "play":
            play["tasks"] = tasks
            self._set(play)
        elif self.kind == "role":
            role: dict[str, Any] = {} if self.keyword == "name" else {"role": f"r{self.number}"}
            self._set(role)
            play["roles"] = [role]
        elif self.kind == "block":
            block: dict[str, Any] = {"block": tasks}
            self._set(block)
            play["tasks"] = [block]
        else:
            for task in tasks:
                self._set(task)
            if self.kind == "handler":
                notified = self.entry.get("notifies") or [task["name"] for task in tasks]
                start = {"name": "start", "debug": {}, "changed_when": True, "notify": notified, "tags": "always"}
                play["tasks"] = [start]
                play["handlers"] = [*tasks, *play.get("handlers", ())]
            else:
                play["tasks"] = tasks
        if after := self.entry.get("after"):
            play["post_tasks"] = after
        return self._numbered(play)

    def _set(self, target: dict[str, Any]) -> None:
        outer, _, inner = self.keyword.partition(".")
        if self.variant == GIVEN:
            target[outer] = {inner: self.entry["value"]} if inner else self.entry["value"]
        elif not inner:
            target.pop(outer, None)

    def _numbered(self, value: Any) -> Any:
        """Fill in `@`, and `IS_GIVEN`, with which a host waits long only for what is expected to happen."""
        text = json.dumps(value).replace("@", str(self.number))
        return yaml.safe_load(text.replace("IS_GIVEN", str(self.variant == GIVEN)))

    def write(self, directory: Path) -> None:
        """Put the play's role where it is found."""
        if self.kind == "role":
            path = directory / "roles" / f"r{self.number}" / "tasks" / "main.yml"
            path.parent.mkdir(parents=True)
            path.write_text(yaml.safe_dump(self._numbered(list(self.entry.get("tasks") or ()))))


def variants(keyword: str, entry: Mapping[str, Any], kinds: frozenset[str], number: int = 0) -> Iterator[Variant]:
    """Yield the plays that `entry` describes for the objects `kinds`, numbered from after `number`."""
    for kind in (kind for kind in KINDS if kind in kinds):
        merged = {**entry, **(entry.get(kind) or {})}
        for variant in (GIVEN, LEFT_OUT):
            number += 1
            yield Variant(keyword, kind, variant, number, merged)


def run(command: list[str], directory: Path, plays: list[Variant]) -> list[list[str]]:
    """Run `plays` in turn with `command` in `directory`, and return what each showed."""
    shutil.copytree(PROJECT, directory)
    (directory / "home").mkdir()
    inventory = []
    for play in plays:
        inventory += [
            f"{host} {_HOSTS.get(host[0], 'ansible_connection=local')}" for host in (*play.hosts, f"o{play.number}")
        ]
        inventory += [f"[g{play.number}]", *play.hosts, "[ungrouped]"]
        play.write(directory)
    (directory / "inventory.ini").write_text("\n".join(inventory) + "\n")
    (directory / "site.yml").write_text(yaml.safe_dump([play.play() for play in plays], sort_keys=False))
    entry = plays[0].entry
    argv = [*command, "-v", "-i", "inventory.ini", *map(str, entry.get("arguments", ())), "site.yml"]
    done = run_command(argv, cwd=directory, env=environment(directory), stdin=entry.get("stdin", ""))
    assert "Traceback (most recent" not in done.stdout + done.stderr, done.stderr
    parts = _parts(done.stdout)
    if entry.get("alone"):
        shown = [line for part in parts for line in lines(part, plays[0])]
        return [[*shown, f"exit {done.returncode}"]]
    assert len(parts) == len(plays), done.stdout + done.stderr
    return [lines(part, play) for part, play in zip(parts, plays, strict=True)]


def environment(directory: Path) -> dict[str, str]:
    """Return an environment without settings, in which `sudo` and `su` are the stand-ins of the project."""
    kept = {name: value for name, value in os.environ.items() if not name.startswith(("ANSIBLE_", "PYPLAY_"))}
    python = "/usr/bin/python3" if Path("/usr/bin/python3").exists() else sys.executable
    return (
        kept
        | {
            "HOME": str(directory / "home"),
            "PATH": f"{directory / 'bin'}:{os.environ['PATH']}",
            "ANSIBLE_NOCOLOR": "1",
            "ANSIBLE_PYTHON_INTERPRETER": python,
            "ANSIBLE_SSH_ARGS": "-C",  # no control socket: ssh refuses one whose path is as long as that of a test's directory
            "LC_ALL": "C.UTF-8",
        }
    )


def _parts(stdout: str) -> list[str]:
    """Return what was shown play by play; the batches of one play follow each other and are one part."""
    parts: list[str] = []
    last = None
    for line in stdout.splitlines():
        if line.startswith("PLAY RECAP"):
            break
        if match := _PLAY.match(line):
            if match[1] != last:
                parts.append("")
            last = match[1]
        if parts:
            parts[-1] += line + "\n"
    return parts


def lines(part: str, play: Variant) -> list[str]:
    """Return in short lines what a play showed: `state host (item) text`, text being what a task printed."""
    found: list[str] = []
    for banner, entries in parse(0, part).tasks:
        name = re.sub(r"\d+", "", banner).strip()
        if play.entry.get("banners") and not name.endswith(" start"):
            found.append(name)
        if name != "TASK start":
            found += [_line(entry) for entry in entries]
    if pattern := play.entry.get("sees"):
        found += dict.fromkeys(re.findall(pattern, part))
    return sorted(found) if play.entry.get("unordered") else found


def _line(entry: tuple[Any, ...]) -> str:
    if len(entry) == 1:
        return entry[0]
    state, hosts, path, bad, item, value = entry
    value = value if isinstance(value, dict) else {}
    word = "unreachable" if value.get("unreachable") else "failed" if bad or state == "failed" else state
    shown = "hidden" if "censored" in value else _printed(value) if word != "failed" else ""
    words = [word, re.sub(r"\d+", "", ",".join(hosts)), f"({item})" if item is not None else "", path and "file", shown]
    return " ".join(str(each) for each in words if each not in ("", None))


def _printed(result: dict[str, Any]) -> Any:
    return next((value for value in (result.get("msg"), result.get("stdout")) if value not in ("", None)), "")
