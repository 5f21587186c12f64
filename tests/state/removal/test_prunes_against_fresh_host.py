"""A project with derived files, commands and undescribed modules is edited and pruned. A fresh host is the oracle.

The pruned host equals one that the edited project has built from nothing, or the prune has named each difference.
"""

import json
import random
import shutil
import sys

import pytest
from seeds import seeds

ADD_LINE = """#!/usr/bin/python3
from ansible.module_utils.basic import AnsibleModule

module = AnsibleModule({"store": {}, "who": {}}, supports_check_mode=True)
with open(module.params["store"], "a+") as file:
    file.seek(0)
    is_new = module.params["who"] not in file.read().split()
    if is_new and not module.check_mode:
        file.write(module.params["who"] + "\\n")
module.exit_json(changed=is_new)
"""
LOOP = {"loop": "{{ people }}"}
FRAGMENTS = {"copy": {"dest": "{{ top }}/parts/{{ item }}", "content": "{{ item }}\n"}, "register": "parts", **LOOP}
FIND = {"find": {"paths": "{{ top }}/parts"}, "register": "found"}
JOIN = "cat {{ top }}/parts/* > {{ top }}/out"
FEATURES = {
    "assemble": [
        FRAGMENTS,
        {"assemble": {"src": "{{ top }}/parts", "dest": "{{ top }}/out"}, "notify": "Load {{ key }}"},
    ],
    "assemble and edit": [
        FRAGMENTS,
        {"assemble": {"src": "{{ top }}/parts", "dest": "{{ top }}/joined"}},
        {"copy": {"src": "{{ top }}/joined", "remote_src": True, "dest": "{{ top }}/out"}, "notify": "Load {{ key }}"},
    ],
    "find": [
        FRAGMENTS,
        FIND,
        {"set_fact": {"names": []}},
        {"set_fact": {"names": "{{ names + [item.path | basename] }}"}, "loop": "{{ found.files }}"},
        {"copy": {"dest": "{{ top }}/out", "content": "{{ names | sort }}"}, "notify": "Load {{ key }}"},
    ],
    "list": [
        FRAGMENTS,
        {"command": "ls {{ top }}/parts", "register": "found", "changed_when": False},
        {"copy": {"dest": "{{ top }}/out", "content": "{{ found.stdout }}"}},
    ],
    "command": [FRAGMENTS, {"shell": JOIN}],
    "command if changed": [FRAGMENTS, {"shell": JOIN, "when": "parts is changed"}],
    "link": [
        FRAGMENTS,
        {"command": "ln -s parts/{{ item }} {{ top }}/{{ item }} creates={{ top }}/{{ item }}", **LOOP},
    ],
    "key": [{"command": "touch {{ top }}/{{ item }}.key creates={{ top }}/{{ item }}.key", **LOOP}],
    "login": [
        {"shell": "cat {{ top }}/logins || true", "register": "found", "changed_when": False, "check_mode": False},
        {"shell": "echo {{ item }} >> {{ top }}/logins", "when": "item not in found.stdout_lines", **LOOP},
    ],
    "results": [
        {"stat": {"path": "{{ top }}/{{ item }}.seen"}, "register": "found", **LOOP},
        {"command": "touch {{ top }}/{{ item.item }}.seen", "loop": "{{ found.results | rejectattr('stat.exists') }}"},
    ],
    "table": [
        FRAGMENTS,
        {"command": "touch {{ top }}/{{ item.item }}.db", "loop": "{{ parts.results }}", "when": "item.changed"},
    ],
    "missing": [
        {"command": "ls {{ top }}/parts", "register": "found", "changed_when": False},
        {"command": "touch {{ top }}/parts/{{ item }}", "loop": "{{ ['x', 'y'] | difference(found.stdout_lines) }}"},
    ],
    "module": [{"add_line": {"store": "{{ top }}/store", "who": "{{ item }}"}, **LOOP}],
}
PLACES = ("play", "role", "include")
PEOPLE = ["anna", "bert", "carl"]


def draw(rng):
    """Return a project, and the project after some edits. Each feature has its own directory."""
    before = [
        {"key": f"k{number}", "kind": kind, "place": rng.choice(PLACES), "people": PEOPLE, "name": "Step"}
        for number, kind in enumerate(rng.sample(sorted(FEATURES), 5))
    ]
    edits = [{"people": ["anna", "carl"]}, {"people": ["bert"]}, {"people": PEOPLE[:2], "name": "Renamed"}]
    edits += [{"name": "Renamed"}, {}, None]
    after = [each | edit for each in before if (edit := rng.choice(edits)) is not None]
    return before, after


def write_project(pyplay, features, root, serial):
    tasks, handlers = [], []
    for feature in features:
        key = feature["key"]
        own = [{"name": f"{feature['name']} {key}"} | task for task in FEATURES[feature["kind"]]]
        own = [task | {"name": f"{task['name']}.{number}"} for number, task in enumerate(own)]
        variables = {"vars": {"top": f"{{{{ root }}}}/{key}", "key": key, "people": f"{{{{ people_{key} }}}}"}}
        pyplay.write({f"roles/{key}/tasks/main.yml": json.dumps(own)})
        tasks.append(
            {
                "play": {"block": own},
                "role": {"import_role": {"name": key}},
                "include": {"include_tasks": f"roles/{key}/tasks/main.yml"},
            }[feature["place"]]
            | variables
        )
        handlers.append({"name": f"Load {key}", "shell": f"cp {{{{ root }}}}/{key}/out {{{{ root }}}}/{key}/loaded"})
    variables = {f"people_{each['key']}": each["people"] for each in features} | {"root": str(root)}
    play = {"hosts": "all", "gather_facts": False, "vars": variables, "tasks": tasks, "handlers": handlers}
    pyplay.write({"site.yml": json.dumps([play | ({"serial": 1} if serial else {})])})


def contents(root):
    return {
        path: path.readlink() if path.is_symlink() else path.read_text()
        for path in root.rglob("*")
        if path.is_symlink() or path.is_file()
    }


@pytest.mark.gate_cases("1")
@pytest.mark.parametrize("seed", seeds(range(10), fresh=30))
def test_a_pruned_host_equals_a_fresh_one_or_each_difference_is_named(pyplay, seed):
    rng, root = random.Random(seed), pyplay.root / "host"
    (before, after), serial, is_watched = draw(rng), rng.random() < 0.4, rng.random() < 0.7
    pyplay.write(
        {
            "library/add_line.py": ADD_LINE,
            "hosts": f"web ansible_connection=local ansible_python_interpreter={sys.executable}\n",
            "ansible.cfg": f"[defaults]\ninventory = hosts\n[pyplay]\nwatched_directories = {root if is_watched else ''}\n",
        }
    )

    def build(features, *words):
        for number in range(len(before)):
            (root / f"k{number}/parts").mkdir(parents=True, exist_ok=True)
        write_project(pyplay, features, root, serial)
        return pyplay(*words, "site.yml")

    assert (done := build(after)).code == 0, done
    fresh = contents(root)
    shutil.rmtree(root)
    assert (done := build(before, "apply", "--auto-approve")).code == 0, done
    pruned = build(after, "apply", "--prune", "--auto-approve")
    now = contents(root)

    notes = [line for line in pruned.out.splitlines() if line.startswith("Not removed from")]
    differing = {path for path in fresh | now if fresh.get(path) != now.get(path)}
    for path in differing:
        assert path in now, (path, pruned)
        # A file that is not watched is named by its task.
        name = str(path) if is_watched else path.relative_to(root).parts[0]
        is_unknown_work_of_handler = path.name == "loaded" and not is_watched
        assert any(name in line for line in notes) or is_unknown_work_of_handler, (path, before, after, pruned)
    assert all(path.exists() for path in now), "a link dangles"
    if is_watched or not differing:
        assert pruned.code == (2 if differing else 0), (before, after, pruned)
    again = pyplay("apply", "site.yml", "--prune", "--auto-approve")
    assert (again.code, contents(root), "Not removed from" in again.out) == (0, now, False), again
