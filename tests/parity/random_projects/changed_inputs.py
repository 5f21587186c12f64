"""Random playbooks in which a task changes an input, and a later task reads it. They run on two `pretended_hosts`."""

from __future__ import annotations

import json
from random import Random
from typing import Any

from random_projects.controller_reads import PLUGINS

Task = dict[str, Any]
_TOP = "{{ playbook_dir }}/"
_GATHER = {"setup": {"gather_subset": ["!all", "!min", "local", "date_time"], "fact_path": _TOP + "facts.d"}}
_FACT_SCRIPT = """#!/bin/sh\necho "{\\"word\\": \\"$(cut -d' ' -f2 "${0%/*}/../w/input")\\"}"\n"""
_INVENTORY_SCRIPT = """#!/bin/sh
word=$(cut -d' ' -f2 "${0%/*}/../w/input")
[ "$word" = new ] && added='"web3"'
echo "{\\"cloud\\": {\\"hosts\\": [$added]}, \\"all\\": {\\"vars\\": {\\"word\\": \\"$word\\"}}, \\"_meta\\": {\\"hostvars\\": {}}}"
"""

# For each kind of input: the file that is written, the tasks that load it, and an expression that gives "old" or "new".
KINDS: dict[str, tuple[str, list[Task], str]] = {
    "url": ("w/input", [], "lookup('url', server ~ '/w/input', use_proxy=false)[6:]"),
    "pipe": ("w/input", [], "lookup('pipe', 'cat w/input')[6:]"),
    "lines": ("w/input", [], "query('lines', 'cat w/input')[0][6:]"),
    "plugin": ("w/input", [], "lookup('text_of', playbook_dir ~ '/w/input')[6:]"),
    "fact script": ("w/input", [_GATHER], "ansible_local.app.word"),
    "now": ("w/input", [], "(now().timestamp() - began | float >= 1) | ternary('new', 'old')"),
    "strftime": ("w/input", [], "('%s' | strftime | int > began | int) | ternary('new', 'old')"),
    "date": ("w/input", [], "(lookup('pipe', 'date +%s') | int > began | int) | ternary('new', 'old')"),
    "date_time": ("w/input", [_GATHER], "(ansible_facts.date_time.epoch | int > stamp | int) | ternary('new', 'old')"),
    "vars_files": ("w/input", [], "word"),
    "host_vars": ("host_vars/web2.yml", [], "hostvars.web2.word"),
    "group_vars": ("group_vars/late.yml", [], "word"),
    "inventory": ("w/input", [{"meta": "refresh_inventory"}], "word"),
    "password": ("w/input", [], "('w/password' is exists) | ternary('new', 'old')"),
}
_OF_CLOCK = ("now", "strftime", "date", "date_time")
_ON_CONTROLLER = ("vars_files", "host_vars", "group_vars")


def changing_project(kind: str, seed: int) -> dict[str, str]:
    """Return the files of a project for one of the `KINDS`. It writes "new" to a file in `out` only if all is well."""
    random = Random(f"{kind} {seed}")
    path, loading, expression = KINDS[kind]
    files = {**PLUGINS, "facts.d/app.fact": _FACT_SCRIPT, "out/other": "", "w/other": "", "host_vars/web1.yml": ""}
    files |= {"inventory/late": "[late]\nweb2\n", "group_vars/other.yml": "", "read.j2": f"{{{{ {expression} }}}}"}
    if kind in ("fact script", "inventory", "vars_files") or random.random() < 0.6:
        files[path] = "word: old"
    if kind == "inventory":
        files["inventory/z.sh"] = _INVENTORY_SCRIPT
    if random.random() < 0.5:  # a plan that reads too early then finds nothing to do
        files["out/web2"] = "old"

    changing = _changes(random, kind, path)
    # A host's own variables are read when it gets its first task, so the reader must not have had one.
    first_hosts = "web1" if kind in ("host_vars", "group_vars") else random.choice(("web1", "web2"))
    if kind == "fact script":  # the plan cannot know that the two hosts are one machine
        first_hosts = "web2"
    reading = [*loading, *_reads(random, expression)]
    start = [
        _GATHER,
        {"set_fact": {"began": "{{ now().timestamp() }}", "stamp": "{{ ansible_facts.date_time.epoch }}"}},
    ]
    plays: list[Task] = [{"hosts": "web2", "tasks": start}] if kind in _OF_CLOCK else []
    if first_hosts == "web2" and random.random() < 0.6:
        plays.append({"hosts": "web2", "tasks": [*changing, *reading]})
    else:
        plays += [{"hosts": first_hosts, "tasks": changing}, {"hosts": "web2", "tasks": reading}]
    if kind == "inventory":
        plays.append({"hosts": "cloud", "tasks": _reads(random, expression)})
    for play in plays:
        play |= {"gather_facts": False, "vars_files": [path] if kind == "vars_files" else []}
    return files | {"site.yml": json.dumps(plays)}


def _changes(random: Random, kind: str, path: str) -> list[Task]:
    if kind in _OF_CLOCK:
        sleep = {"command": "sleep 1.1"}
        return [random.choice((sleep, sleep | {"changed_when": False}, {"pause": {"seconds": 2}}))]
    if kind == "password":
        return [{"set_fact": {"secret": "{{ lookup('password', 'w/password') }}"}}]
    shell = {"shell": f"printf 'word: new' > {_TOP}{path}"}
    task = random.choice(({"copy": {"dest": _TOP + path, "content": "word: new"}}, shell, shell | {"loop": [1, 2]}))
    if kind in _ON_CONTROLLER or (kind != "fact script" and random.random() < 0.2):
        return [task | {"delegate_to": "localhost"}]
    return [random.choice((task, shell | {"changed_when": False}))]


def _reads(random: Random, expression: str) -> list[Task]:
    dest, value = _TOP + "out/{{ inventory_hostname }}", f"{{{{ {expression} }}}}"

    def put(content: str, **keywords: Any) -> Task:
        return {"copy": {"dest": dest, "content": content}, **keywords}

    return random.choice([
        [put(value)],
        [{"template": {"src": "read.j2", "dest": dest}}],
        [{"set_fact": {"kept": value}}, put("{{ kept }}")],
        [put("new", when=f"({expression}) == 'new'")],
        [put("new"), put("old", when=f"({expression}) == 'old'")],
        [put("{{ item }}", loop=[value])],
        [{"shell": f"printf {value} > {dest}"}],
        [{"assert": {"that": f"({expression}) == 'new'"}}, put("new")],
    ])  # fmt: skip
