"""Each place of a project where a value can be empty, as a function from the value to the project's files.

`empty_values.txt` lists, for each place, the values with which ansible-core runs that project without a failure.
"""

from __future__ import annotations

import json
from pathlib import Path

from projects import play

from pyplay.language.playbook import builtin, keywords

VALUES = {"null": None, "''": "", "[]": [], "{}": {}, "false": False, "0": 0}
HOLE = "<the empty value>"
SHOW = {"debug": {"msg": "{{ item | default('no item') }} {{ v | default('no v') }}"}}
NOTIFY = {**SHOW, "changed_when": True, "notify": "h"}
ROLE = {"roles/r/tasks/main.yml": [SHOW]}
NOT_IN_CORE = {"depends_on", "id", "lifecycle", "moved", "parallel"}
REFUSED = {
    *(("loop after with_items", value) for value in VALUES if value != "null"),
    *(("vars_prompt.name", value) for value in VALUES),
    *((f"{kind}.local_action", "{}") for kind in ("task", "handler", "import_tasks")),
    ("import_role option name", "''"),
    ("entry of task.notify", "[]"),
    ("entry of task.notify", "{}"),
}
"""Mistakes that ansible-core overlooks, and pyplay reports: two loops or actions, or an empty name."""


def _names(kind):
    absent = NOT_IN_CORE | set(keywords.REPEATING if kind == keywords.BLOCK else ())
    return [name for name in keywords.keywords_of(kind) if name not in absent]


def _site(*tasks, **more):
    return {"site.yml": [play(*tasks, **more)], "t.yml": [SHOW], **ROLE}


def _keywords():
    for name in (*_names(keywords.PLAY), "user"):
        yield f"play.{name}", {"site.yml": [play(SHOW) | {name: HOLE}]}
    for name in _names(keywords.BLOCK):
        yield f"block.{name}", _site({"block": [SHOW], name: HOLE})
        yield f"apply.{name}", _site({"include_tasks": {"file": "t.yml", "apply": {name: HOLE}}})
    for name in _names(keywords.ROLE):
        yield f"role.{name}", _site(roles=[{"role": "r", name: HOLE}])
        imports = [{"import_playbook": "p.yml", name: HOLE}]
        yield f"import_playbook.{name}", {"site.yml": imports, "p.yml": [play(SHOW)]}
    for name in (*_names(keywords.TASK), "with_items"):
        yield f"task.{name}", _site({"command": "echo", name: HOLE})
        for action in ("include_tasks", "import_tasks"):
            yield f"{action}.{name}", _site({action: "t.yml", name: HOLE})
    for name in ("args", "loop", "loop_control", "name", "tags", "vars", "when", "with_items"):
        for action in ("include_role", "import_role"):
            yield f"{action}.{name}", _site({action: {"name": "r"}, name: HOLE})
    for name in _names(keywords.HANDLER):
        yield f"handler.{name}", _site(NOTIFY, handlers=[{"name": "h", "listen": "h", **SHOW, name: HOLE}])
    for name in ("list", "dict", "nested", "together", "fileglob", "first_found", "sequence", "subelements"):
        yield f"task.with_{name}", _site({**SHOW, f"with_{name}": HOLE})
    yield "loop before with_items", _site({**SHOW, "loop": HOLE, "with_items": [1]})
    yield "loop after with_items", _site({**SHOW, "with_items": [1], "loop": HOLE})
    yield "loop_control of a loop", _site({**SHOW, "loop": [1], "loop_control": HOLE})


def _options():
    for name in keywords.LOOP_CONTROL:
        if name not in NOT_IN_CORE:
            yield f"loop_control.{name}", _site({**SHOW, "loop": [1], "loop_control": {name: HOLE}})
    for name in keywords.VARS_PROMPT:
        yield f"vars_prompt.{name}", _site(SHOW, vars_prompt=[{"name": "v", "default": "d", name: HOLE}])
    for action in ("include_role", "import_role"):
        for name in builtin.ROLE_OPTIONS:
            yield f"{action} option {name}", _site({action: {"name": "r", name: HOLE}})
    for action in ("include_tasks", "import_tasks"):
        for name in ("file", "apply"):
            yield f"{action} option {name}", _site({action: {"file": "t.yml", name: HOLE}})
    for action in ("debug", "ping", "meta", "include_tasks", "import_tasks", "include_vars"):
        yield f"arguments of {action}", _site({action: HOLE})
    yield "arguments of action", _site({"action": {"module": "debug", "args": HOLE}})
    yield "module_defaults.debug", _site(SHOW, module_defaults={"debug": HOLE})


def _entries():
    for name in ("tasks", "handlers", "roles", "vars", "vars_files", "vars_prompt", "serial", "gather_subset"):
        yield f"entry of play.{name}", {"site.yml": [play(SHOW) | {name: [HOLE]}]}
    for name in ("when", "changed_when", "failed_when", "until", "tags", "notify", "collections", "environment"):
        yield f"entry of task.{name}", _site({**SHOW, name: [HOLE]})
    yield "entry of task.module_defaults", _site({**SHOW, "module_defaults": [HOLE]})
    yield "entry of play.hosts", _site(SHOW, hosts=["a", HOLE])
    yield "entry of handler.listen", _site(NOTIFY, handlers=[{"name": "h", **SHOW, "listen": [HOLE]}])
    yield "entry of block", _site({"block": [HOLE, SHOW]})
    yield "entry of playbook", {"site.yml": [HOLE, play(SHOW)]}
    yield "alternative of vars_files", _site(SHOW, vars_files=[[HOLE, "v.yml"]]) | {"v.yml": {"v": 1}}


def _files():
    with_role = _site(SHOW, roles=["r"])
    readers = {
        "playbook": ("site.yml", {}),
        "imported playbook": ("p.yml", {"site.yml": [{"import_playbook": "p.yml"}, play(SHOW)]}),
        "include_tasks": ("t.yml", _site({"include_tasks": "t.yml"}, SHOW)),
        "import_tasks": ("t.yml", _site({"import_tasks": "t.yml"}, SHOW)),
        "included handlers": ("t.yml", _site(NOTIFY, handlers=[{"name": "h", "include_tasks": "t.yml"}])),
        "vars_files": ("v.yml", _site(SHOW, vars_files=["v.yml"])),
        "include_vars": ("v.yml", _site({"include_vars": "v.yml"}, SHOW)),
        "include_vars dir": ("d/v.yml", _site({"include_vars": {"dir": "d"}}, SHOW)),
        "group_vars": ("group_vars/all.yml", _site(SHOW)),
        "host_vars": ("host_vars/a/v.yml", _site(SHOW)),
        "role defaults dir": ("roles/r/defaults/main/v.yml", with_role),
        "role argument_specs": ("roles/r/meta/argument_specs.yml", with_role),
        **{f"role {kind}": (f"roles/r/{kind}/main.yml", with_role) for kind in ("tasks", "handlers", "defaults", "vars", "meta")},
    }  # fmt: skip
    for name, (path, files) in readers.items():
        yield f"file of {name}", files | {path: HOLE}
        yield f"entry in file of {name}", files | {path: [HOLE]}
    for name in ("dependencies", "galaxy_info", "allow_duplicates", "collections", "argument_specs"):
        yield f"meta.{name}", with_role | {"roles/r/meta/main.yml": {name: HOLE}}
    for name in ("dependencies", "collections"):
        yield f"entry of meta.{name}", with_role | {"roles/r/meta/main.yml": {name: [HOLE]}}
    specs = {
        "argument_specs": HOLE,
        "argument_specs.main": {"main": HOLE},
        "argument_specs.other": {"other": HOLE},
        "argument_specs.options": {"main": {"options": HOLE}},
        "argument_specs.short_description": {"main": {"short_description": HOLE}},
        "argument_specs.option": {"main": {"options": {"v": HOLE}}},
    }
    for name, spec in specs.items():
        yield name, with_role | {"roles/r/meta/argument_specs.yml": {"argument_specs": spec}}


def _inventories():
    hosts = {"b": {"v": 1}}
    documents = {
        "file": HOLE,
        "group": {"g": HOLE, "all": {"hosts": hosts}},
        "child": {"all": {"hosts": hosts, "children": {"g": HOLE}}},
        "host": {"all": {"hosts": {"c": HOLE, **hosts}}},
        **{name: {"g": {name: HOLE}, "all": {"hosts": hosts}} for name in ("hosts", "vars", "children")},
    }
    for name, document in documents.items():
        files = {"more.yml": document, "site.yml": [play({"debug": {"var": "groups"}})]}
        yield f"inventory.{name}", files


PLACES = dict([*_keywords(), *_options(), *_entries(), *_files(), *_inventories()])


def project(place, value):
    """Return the files and the arguments of the project that has the value named `value` in `place`."""
    texts = {name: json.dumps(content) for name, content in PLACES[place].items()}
    files = {name: text.replace(json.dumps(HOLE), json.dumps(VALUES[value])) for name, text in texts.items()}
    return files, ("-i", "more.yml") if "more.yml" in files else ()


def accepted():
    """Return the names of the values that ansible-core accepts, by place."""
    lines = Path(__file__).with_suffix(".txt").read_text().splitlines()
    return {place: values.split() for place, _, values in (line.partition(":") for line in lines)}
