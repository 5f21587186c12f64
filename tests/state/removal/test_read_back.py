"""A removal by a third-party module is reported only if the module's answers show that the resource is gone."""

from __future__ import annotations

import json

import pytest

MODULE = """#!/usr/bin/python3
import os
from ansible.module_utils.basic import AnsibleModule

module = AnsibleModule({"name": {}, "state": {"default": "present"}}, supports_check_mode=True)
path, is_wanted = module.params["name"], module.params["state"] == "present"
changed = os.path.exists(path) != is_wanted
if module.check_mode:
    module.exit_json(changed=changed and FAULT != "blind")
if changed and is_wanted:
    open(path, "w").close()
elif changed and FAULT != "idle":
    os.remove(path)
module.exit_json(changed=changed)
"""
DECLARATION = {
    "kind": "thing",
    "identity": ["name"],
    "created": {"changed": "true"},
    "undo": {"remove": {"state": "absent"}},
}


@pytest.mark.parametrize(
    ("fault", "code", "message"),
    [
        ("", 0, "2 removed"),
        ("blind", 2, "does not report whether the resource exists"),
        ("idle", 2, "the resource still exists"),
    ],
)
def test_an_undo_says_what_the_host_shows(pyplay, fault, code, message):
    thing = pyplay.root / "thing"
    tasks = [{"copy": {"dest": f"{pyplay.root}/other", "content": "x"}}, {"thing": {"name": str(thing)}}]
    pyplay.write(
        {
            "library/thing.py": MODULE.replace("FAULT", repr(fault)),
            "resources.yml": f"pyplay_resources:\n  thing: {json.dumps(DECLARATION)}",
            "site.yml": json.dumps([{"hosts": "localhost", "gather_facts": False, "tasks": tasks}]),
        }
    )
    assert (pyplay("apply", "site.yml", "--auto-approve").code, thing.exists()) == (0, True)
    done = pyplay("undo", "last", "--auto-approve")
    assert (done.code, thing.exists()) == (code, bool(fault)), done.out + done.err
    assert message in done.out + done.err
