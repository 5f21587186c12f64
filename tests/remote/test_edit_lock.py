"""Edits of one file run one at a time, and no other user can hold them up."""

import fcntl
import json
import os
import re
from pathlib import Path

import pytest

from pyplay.remote.module_utils import edit_lock

APPEND = """
    import time
    from ansible.module_utils.basic import AnsibleModule
    module = AnsibleModule({"path": {}, "line": {}}, add_file_common_args=True)
    before = open(module.params["path"]).read()
    time.sleep(0.01)
    with open(module.params["path"], "w") as file:
        file.write(before + module.params["line"] + "\\n")
    module.exit_json(changed=True)
"""
KEY = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIOMqqnkVzrm0SdG6UOoqKLsabgH5C9okWi0dh2l9GK{{ inventory_hostname[-2:] }}"
EDITS = {
    "lineinfile": {"path": "FILE", "line": "HOST"},
    "blockinfile": {"path": "FILE", "block": "x", "marker": "# {mark} HOST"},
    "replace": {"path": "FILE", "regexp": r"\Z", "replace": r"HOST\n"},
    "known_hosts": {"path": "FILE", "name": "HOST", "key": f"HOST {KEY}"},
    "authorized_key": {"path": "FILE", "user": "{{ lookup('pipe', 'id -un') }}", "key": f"{KEY} HOST", "manage_dir": False},
    "cron": {"cron_file": "FILE", "user": "root", "name": "HOST", "job": "true"},
    "sysctl": {"sysctl_file": "FILE", "name": "HOST", "value": "1", "reload": False},
    "mount": {"fstab": "FILE", "path": "/HOST", "src": "none", "fstype": "tmpfs", "state": "present"},
    "append": {"path": "FILE", "line": "HOST"},
}  # fmt: skip


@pytest.mark.long
@pytest.mark.full_cases("run")
@pytest.mark.parametrize("command", [(), ("apply", "--auto-approve")], ids=["run", "apply"])
def test_hosts_that_delegate_to_one_file_lose_no_edit(pyplay, command):
    edits = {name: EDITS[name] for name in ("lineinfile", "cron")} if command else EDITS
    tasks = [
        json.dumps({name: options, "delegate_to": "localhost"}).replace("FILE", f"{pyplay.root}/{name}")
        for name, options in edits.items()
    ]
    play = f"[{{hosts: all, gather_facts: false, tasks: [{', '.join(tasks)}]}}]"
    pyplay.write({"site.yml": play.replace("HOST", "{{ inventory_hostname }}"), "hosts": "node[01:20]"})
    pyplay.write({"library/append.py": APPEND} | dict.fromkeys(edits, ""))
    done = pyplay(*command, "site.yml", "-i", "hosts", "-f", "20")
    assert done.code == 0, done.out + done.err
    found = {name: len(set(re.findall(r"node\d\d", (pyplay.root / name).read_text()))) for name in edits}
    assert found == dict.fromkeys(edits, 20)


@pytest.mark.long
@pytest.mark.full
def test_delegated_edits_of_a_declared_module_are_each_recorded_and_undone(pyplay):
    file = pyplay.root / "list"
    site = f"""
        - hosts: all
          gather_facts: false
          tasks:
            - {{copy: {{dest: {file}, content: "first\\n"}}, delegate_to: localhost, run_once: true}}
            - {{append: {{path: {file}, line: "{{{{ inventory_hostname }}}}"}}, delegate_to: localhost}}
    """
    declaration = (
        "pyplay_resources: {append: {kind: member, file: path, identity: [line], undo: {remove: {state: absent}}}}"
    )
    pyplay.write({"site.yml": site, "hosts": "node[01:12]", "library/append.py": APPEND, "list": "first\n"})
    pyplay.write({"resources.yml": declaration})
    done = pyplay("apply", "--auto-approve", "site.yml", "-i", "hosts", "-f", "12")
    assert (done.code, len(file.read_text().split())) == (0, 13), done.out + done.err
    assert "reverts drift" not in pyplay("plan", "site.yml", "-i", "hosts").out
    done = pyplay("undo", re.search(r"as run ([\w-]+)", done.out)[1], "-i", "hosts", "--auto-approve")
    assert (done.code, file.read_text()) == (0, "first\n"), done.out + done.err


def test_a_lock_file_that_others_can_open_is_not_used(tmp_path):
    edit_lock.hold(tmp_path)
    ((path, *_),) = edit_lock._held.values()
    edit_lock.release_all()
    assert not Path(path).exists()
    with Path(path).open("w") as planted:
        os.fchmod(planted.fileno(), 0o666)
        fcntl.flock(planted, fcntl.LOCK_EX)
        edit_lock.hold(tmp_path)
        held = [lock[0] for lock in edit_lock._held.values()]
        edit_lock.release_all()
    Path(path).unlink()
    assert path not in held
