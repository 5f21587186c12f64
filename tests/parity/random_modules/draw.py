"""Draws cases, each a starting state and the options of one module, from the files of `tables/`.

`tables/NAME.yml` is a mapping:

    where: local | lab        # as for `modules/`, see `module_cases`
    like: NAME                # another table, which this one extends
    prepare: shell            # run in $F, the empty directory of fixtures, before the table's cases
    reset: shell              # run before each case in $D, the case's empty directory
    states: [[shell]]         # then one line of each list
    observe: shell            # prints the state that lies outside $D
    always: {option: values}  # options that every case has
    options: {option: values} # options that some cases have
    forms: [{states, always, options}]  # one of them is added to each case; an empty list of values withdraws an option
    cases: [[shell, options, keywords]]  # chosen: a state, the options and, if needed, keywords of the task
    once: [[shell, options, keywords]]   # the same, but run only once and for real: for what is refused or only reads
    plain: [[shell, options, keywords]]  # ordinary cases, from which `edges` starts
    left_out: {kind: places}  # statements of ansible-core that the measure leaves out, see `reach`
    documented: [entries]     # differences that the manual lists, as in `documented.yml`
    untried: {option: reason} # options that are never drawn
    unordered: [keys]         # lists of files whose order is not compared
    ignored, words: [keys]    # as for `modules/`

A table without `always` and `forms` has no random cases. Among the keywords of a case, `where` moves it, `runs` names
some of check, first and again, and `host` is another host of `edges`. The files of `modules/files` are next to the playbook.
`like` does not pass on the entries from `cases` to `documented`.

A chosen state may be a list, so that cases can share parts of it. In the lab, it can change the system for its case alone:
`aside PATH…` moves files out of the way, `program NAME BODY` installs a stand-in, and `system ID [VERSION]` names another Linux.

Booleans, choices and aliases need no entry: they come from ansible-core's documentation. The options that all modules for
files share are in `FILE_OPTIONS`. $HTTP, $HTTPS, $SOCKET and $PKI lead to the servers of `tests/support/web.py`.
"""

from __future__ import annotations

import json
import random
import subprocess
from dataclasses import dataclass, field
from functools import cache
from pathlib import Path
from typing import Any

import yaml

TABLES = Path(__file__).parent / "tables"
POSIX = {"acl", "at", "authorized_key", "mount", "patch", "seboolean", "selinux", "synchronize", "sysctl"}
RUNS = ("check", "first", "again")
NOT_INHERITED = {"cases", "once", "plain", "left_out", "documented"}
BOOLEANS = [True, True, True, False, False, "yes", "no"]
FILE_OPTIONS = {
    "mode": ["0600", "644", "0755", "2750", 0o640, "u=rw,g=r,o=", "a+x", "go-rwx", "u=rwX,g=rX,o=rX", "g=u"],
    "owner": ["daemon", "root", "1", 4242],
    "group": ["daemon", "root", "2"],
    "attributes": ["+d", "+A"],
    "seuser": ["system_u"],
    "serole": ["object_r"],
    "setype": ["etc_t"],
    "selevel": ["s0"],
}
RARE = {"seuser", "serole", "setype", "selevel", "attributes", "unsafe_writes"}
MEAN_OPTIONS = 3

Table = dict[str, Any]


@dataclass(frozen=True, slots=True)
class Draw:
    """One case: the shell lines that make the starting state, and the task's options."""

    module: str
    label: str
    state: list[str]
    options: dict[str, Any]
    keywords: dict[str, Any] = field(default_factory=dict)

    @property
    def where(self) -> str:
        return self.keywords.get("where", table(self.module)["where"])

    @property
    def runs(self) -> list[str]:
        return self.keywords.get("runs", list(RUNS))

    def __str__(self) -> str:
        text = f"{self.module}: {json.dumps(self.options, ensure_ascii=False)} after {json.dumps(self.state)}"
        return f"{text} with {json.dumps(self.keywords)}" if self.keywords else text


def modules(*places: str) -> list[str]:
    """Return the modules whose tables run in one of `places`."""
    return [path.stem for path in sorted(TABLES.glob("*.yml")) if table(path.stem)["where"] in places]


def is_random(module: str) -> bool:
    """Return whether cases can be drawn from a module's table."""
    return bool({"always", "forms"} & table(module).keys())


@cache
def table(module: str) -> Table:
    """Return the table of a module."""
    path = TABLES / f"{module}.yml"
    own = yaml.load(path.read_text(encoding="utf-8"), yaml.CSafeLoader) if path.exists() else {}
    inherited = table(own["like"]) if "like" in own else {}
    return {"where": "local"} | {key: value for key, value in inherited.items() if key not in NOT_INHERITED} | own


def full_name(module: str) -> str:
    """Return the name by which ansible-core finds a module."""
    return f"ansible.posix.{module}" if module in POSIX else module


def specifications(oracle: str, names: list[str], environment: dict[str, str]) -> dict[str, Table]:
    """Return the options that ansible-core documents, by module."""
    command = [f"{oracle}/ansible-doc", "--json", *map(full_name, names)]
    done = subprocess.run(command, capture_output=True, check=True, stdin=subprocess.DEVNULL, env=environment)
    return {name.rpartition(".")[2]: entry["doc"].get("options", {}) for name, entry in json.loads(done.stdout).items()}


def implied(module: str, specification: Table) -> dict[str, list[Any]]:
    """Return the values of the options that need no entry in the module's table."""
    values: dict[str, list[Any]] = dict(FILE_OPTIONS) if "setype" in specification else {}
    for name, option in specification.items():
        if option.get("choices"):
            values[name] = list(option["choices"])
        elif option.get("type") == "bool":
            values[name] = BOOLEANS
    return {name: each for name, each in values.items() if name not in table(module).get("untried", {})}


def draw(module: str, seed: int, specification: Table) -> Draw:
    """Return the case of a seed."""
    chance = random.Random(f"{module} {seed}")
    parts = [table(module), chance.choice(table(module).get("forms", [{}]))]
    state = [chance.choice(lines) for part in parts for lines in part.get("states", [])]
    always: dict[str, list[Any]] = {}
    optional = implied(module, specification)
    for part in parts:
        always |= part.get("always", {})
        optional |= part.get("options", {})
    weights = {name: 0.2 if name in RARE else 1 for name in sorted(optional) if optional[name] and name not in always}
    share = min(0.5, MEAN_OPTIONS / (sum(weights.values()) or 1))
    drawn = always | {name: optional[name] for name, weight in weights.items() if chance.random() < share * weight}
    options: dict[str, Any] = {}
    for name, values in drawn.items():
        aliases = specification.get(name, {}).get("aliases")
        if values:
            options[chance.choice(aliases) if aliases and chance.random() < 0.2 else name] = chance.choice(values)
    return Draw(module, f"seed {seed}", [line for line in state if line], options)


def lines_of(state: str | list[Any]) -> list[str]:
    """Return the state of a chosen case, which is a text or nested lists of them, as one list."""
    if isinstance(state, list):
        return [line for part in state for line in lines_of(part)]
    return [state] if state else []


def picked(module: str) -> list[Draw]:
    """Return the chosen cases of a module."""
    return [
        Draw(module, f"{word} {number}", lines_of(state), options, runs | dict(*keywords))
        for key, word, runs in (("cases", "case", {}), ("once", "once", {"runs": ["first"]}))
        for number, (state, options, *keywords) in enumerate(table(module).get(key, []), 1)
    ]
