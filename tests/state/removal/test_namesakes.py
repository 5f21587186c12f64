"""A resource is no orphan only because its server is now spelt differently."""

import pytest

MODULE = """
    import os
    from ansible.module_utils.basic import AnsibleModule

    module = AnsibleModule({"server": {}, "name": {}, "state": {"default": "present"}}, supports_check_mode=True)
    path = "ROOT/%s-%s" % (module.params["name"], module.params["server"].partition(".")[0])
    is_wanted = module.params["state"] == "present"
    changed = is_wanted != os.path.exists(path)
    if changed and not module.check_mode:
        (os.mkdir if is_wanted else os.rmdir)(path)
    module.exit_json(changed=changed, msg="created" if changed and is_wanted else "")
"""
RESOURCES = """
    pyplay_resources:
      queue: {kind: queue, identity: [name], endpoint: [server], created: {msg: created}, undo: {remove: {state: absent}}}
"""


@pytest.mark.long
@pytest.mark.gate_cases("another spelling")
@pytest.mark.parametrize(
    ("before", "after", "left"),
    [
        pytest.param("a", "a.example", ["mail-a"], id="another spelling"),
        pytest.param("localhost", "localhost.example", ["mail-localhost"], id="this machine by a name"),
        pytest.param("a", "b", ["mail-b"], id="another server"),
        pytest.param("a, b", "b", ["mail-b"], id="one of two servers is dropped"),
    ],
)
def test_a_prune_after_the_server_has_changed(pyplay, before, after, left):
    pyplay.write({"library/queue.py": MODULE.replace("ROOT", str(pyplay.root)), "resources.yml": RESOURCES})
    for servers in (before, after, after):
        task = f"{{name: Queue, queue: {{name: mail, server: '{{{{ item }}}}'}}, loop: [{servers}]}}"
        pyplay.write({"site.yml": f"- {{hosts: localhost, gather_facts: false, tasks: [{task}]}}"})
        done = pyplay("apply", "site.yml", "--prune", "--auto-approve")
        assert done.code == 0, done
        if servers == after:
            assert [path.name for path in pyplay.root.glob("mail-*")] == left, done.out
