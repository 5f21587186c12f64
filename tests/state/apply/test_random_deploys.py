"""Whatever runs can be applied, again and again, and an undo names every difference that it leaves.

The playbooks have what a plan cannot foresee: commands that write and deny it, names from the clock or by chance, and
modules that pyplay does not know. The host is a directory. Each *part* of a playbook has a directory of its own there.
"""

import json
import random
import shutil

import pytest
from seeds import seeds

MODULE = """
import os
from ansible.module_utils.basic import AnsibleModule

spec = {"name": {}, "text": {"default": ""}, "state": {"default": "present"}}
module = AnsibleModule(spec, supports_check_mode=CHECKS)
name, is_wanted = module.params["name"], module.params["state"] == "present"
changed = os.path.exists(name) != is_wanted
if changed and not module.check_mode:
    if not is_wanted:
        module.fail_json(msg="it is in use")
    with open(name, "w") as stream:
        stream.write(module.params["text"])
module.exit_json(changed=changed, msg="created" if changed and is_wanted else "")
"""
FILES = {
    "library/unknown.py": MODULE.replace("CHECKS", "True"),
    "library/unchecked.py": MODULE.replace("CHECKS", "False"),
    "collections/ansible_collections/acme/site/plugins/modules/record.py": MODULE.replace("CHECKS", "True"),
    "library/stuck.py": MODULE.replace("CHECKS", "True"),
    "resources.yml": """
        pyplay_resources:
          stuck: {kind: lock, identity: [name], created: {msg: created}, undo: {remove: {state: absent}}}
    """,
}
MODULES = ("unknown", "unchecked", "acme.site.record")
QUIET = {"changed_when": False}


def reader(rng, path):
    """Return tasks that depend on the file `path`."""
    copy = {"dest": path + "-copy"}
    return rng.choice(
        [
            [{"lineinfile": {"path": path, "line": "ours", "create": True}}],
            [{"lineinfile": {"path": path, "regexp": "^v", "line": "value"}}],
            [{"copy": {"dest": path, "content": "ours\n"}}],
            [{"file": {"path": path, "mode": "0600"}}],
            [{"file": {"path": path, "state": "absent"}}],
            [{"copy": copy | {"src": path, "remote_src": True}}],
            [{"stat": {"path": path}, "register": "r"}, {"copy": copy | {"content": "x"}, "when": "r.stat.exists"}],
            [{"slurp": {"src": path}, "register": "r"}, {"copy": copy | {"content": "{{ r.content }}"}}],
        ]
    )


def stamped(rng, top):
    """Return tasks that fill a directory with a new name, and link to it."""
    command = {"command": rng.choice(["date +%s%N", "mktemp -u XXXXXXXX"]), "register": "r"}
    source, stamp = rng.choice(
        [
            (None, "now().strftime('%s%f')"),
            (None, "(10**12) | random"),
            (None, "lookup('pipe', 'date +%s%N')"),
            ({"setup": {"gather_subset": "min"}}, "ansible_facts.date_time.iso8601_basic"),
            (command, "r.stdout"),
            (command | QUIET, "r.stdout"),
            (command | QUIET | {"check_mode": False}, "r.stdout"),
        ]
    )
    release = top + "/{{ stamp }}"
    make = rng.choice([{"file": {"path": release, "state": "directory"}}, {"command": f"mkdir {release}"}])
    return [
        *filter(None, [source]),
        {"set_fact": {"stamp": f"{{{{ {stamp} }}}}"}},
        make | (QUIET if rng.random() < 0.3 else {}),
        {"copy": {"dest": release + "/settings", "content": "{{ value }}"}},
        {"file": {"path": release + "/shared", "src": "../keep", "state": "link"}},
        {"file": {"path": top + "/current", "src": release, "state": "link", "follow": False}},
    ]


def part(rng, kind, top):
    new, write = top + "/new{{ value }}", {"shell": f"echo {{{{ value }}}} >>{top}/log"}
    return {
        "plain": lambda: [{"copy": {"dest": rng.choice([new, top + "/log"]), "content": "{{ value }}"}}],
        "command": lambda: [write, *reader(rng, top + "/log")],
        "denial": lambda: [write | QUIET, *reader(rng, top + "/log")],
        "stamp": lambda: stamped(rng, top),
        "module": lambda: [
            {rng.choice(MODULES): {"name": new, "text": "v"}} | rng.choice([{}, QUIET]),
            *reader(rng, new),
        ],
        "stuck": lambda: [{"stuck": {"name": new}}],
    }[kind]()


def state_of(directory):
    def describe(path):
        return path.lstat().st_mode, path.readlink() if path.is_symlink() else path.is_file() and path.read_bytes()

    return {str(path.relative_to(directory)): describe(path) for path in directory.rglob("*")}


@pytest.mark.gate_cases("7")
@pytest.mark.parametrize("seed", seeds(range(8), fresh=40))
def test_each_apply_goes_through_and_an_undo_names_what_it_leaves(pyplay, seed):
    def deploy(*command):
        for value in ("v1", "v2"):
            before = {name: state_of(host / name) for name in parts}
            done = pyplay(*command, "site.yml", "-e", f"value={value}")
            assert done.code == 0, done
        return before

    rng, host = random.Random(seed), pyplay.root / "host"
    kinds = rng.choices(["plain", "command", "denial", "denial", "stamp", "stamp", "module", "stuck"], k=4)
    parts = {f"{kind}{number}": kind for number, kind in enumerate(kinds)}
    tasks = [{"name": name} | task for name, kind in parts.items() for task in part(rng, kind, f"{host}/{name}")]
    files = FILES | {"site.yml": json.dumps([{"hosts": "localhost", "gather_facts": False, "tasks": tasks}])}
    files |= {f"host/{name}/keep": "" for name in parts}

    pyplay.write(files)
    deploy()
    ran = {name: state_of(host / name) for name in parts}
    shutil.rmtree(host)
    pyplay.write(files)
    before = deploy("apply", "--auto-approve")
    for name, kind in parts.items():
        applied = state_of(host / name)
        assert len(applied) == len(ran[name]) if kind == "stamp" else applied == ran[name]

    undone = pyplay("undo", "last", "-M", "library", "--auto-approve")
    preview, _, summary = (undone.out + undone.err).partition("\nUndo: ")
    differing = {name for name in parts if state_of(host / name) != before[name]}
    assert {name for name in differing if name not in summary or name not in preview} == set(), undone
    assert "plain" not in map(parts.get, differing), undone
    assert undone.code == 2 or not {"command", "stuck"}.intersection(kinds), undone
    for name in (name for name, kind in parts.items() if kind == "stamp"):
        assert (host / name / "current/settings").read_text() == "v1", undone
