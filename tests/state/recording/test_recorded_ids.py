"""Which task keeps which cloud resource, with a cloud that is a JSON file."""

from __future__ import annotations

import json

import pytest

READ = """\
from ansible.module_utils.basic import AnsibleModule
import json
module = AnsibleModule({"cloud": {}, "name": {}, "id": {}, "state": {}}, supports_check_mode=True)
args = module.params
with open(args["cloud"]) as file:
    names = json.load(file)
found = [id for id, name in names.items() if name and (id == args["id"] if args["id"] else name == args["name"])]
"""
FILES = {
    "cloud.json": "{}",
    "library/server_info.py": READ + 'module.exit_json(servers=[{"id": id, "name": names[id]} for id in found])',
    "library/server.py": READ
    + """\
id, name = found[0] if found else "s%d" % len(names), None if args["state"] else args["name"]
if not module.check_mode:
    with open(args["cloud"], "w") as file:
        json.dump(dict(names, **{id: name}), file)
module.exit_json(changed=names.get(id) != name, id=id if found or not module.check_mode else None)
""",
    "resources.yml": """\
        pyplay_resources:
          server:
            kind: server
            undo: {remove: {state: absent}}
            by_id: {scope: acme, result: id, select: {id: "{id}"}, read: server_info, read_args: {id: "{id}"},
                    connection: [cloud], found: servers, id: id, fields: {name: name}}
        """,
}


@pytest.mark.long
@pytest.mark.gate_cases("a new name is an update")
@pytest.mark.parametrize(
    ("tasks", "expected"),
    [
        pytest.param([("One", "b")], ["b"], id="a new name is an update"),
        pytest.param([("Two", "a")], ["a"], id="a renamed task keeps its server"),
        pytest.param([("Two", "b")], [None, "b"], id="both renamed"),
        pytest.param([("One", "b"), ("One", "a")], ["a", "b"], id="a namesake does not take over by position"),
        pytest.param([("One", "b"), ("Two", "a")], ["b", "a"], id="the former name is free for a later task"),
        pytest.param([("Two", "a"), ("One", "b")], ["a", "b"], id="an earlier task takes over by name"),
    ],
)
def test_after_task_one_has_made_server_a(pyplay, tasks, expected):
    pyplay.write(FILES)
    cloud = pyplay.root / "cloud.json"
    for pairs in ([("One", "a")], tasks):
        written = [{"name": title, "server": {"cloud": str(cloud), "name": name}} for title, name in pairs]
        pyplay.write({"site.yml": json.dumps([{"hosts": "localhost", "gather_facts": False, "tasks": written}])})
        done = pyplay("apply", "site.yml", "--auto-approve", "--prune")
        assert done.code == 0, done.out + done.err
    assert list(json.loads(cloud.read_text()).values()) == expected
