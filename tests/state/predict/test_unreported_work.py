"""A plan lists the tasks that will have work, also where no module reports it."""

from __future__ import annotations

import json
from types import SimpleNamespace

import pytest

from pyplay.language.playbook.model import TaskKind
from pyplay.state.plan.model.forecast import Forecast
from pyplay.state.plan.model.steps import Verdict
from pyplay.state.predict.worker.probes import classify

TOP = "{{ playbook_dir }}"
PACK = """\
from ansible.module_utils.basic import AnsibleModule

AnsibleModule({"src": {}, "dest": {}}, supports_check_mode=True).exit_json(changed=False)
"""


@pytest.mark.long
@pytest.mark.parametrize(
    "makers",
    [
        [{"user": {"name": "pyplay-new", "home": f"{TOP}/made"}}],
        [{"copy": {"dest": f"{TOP}/a", "content": ""}}, {"pack": {"src": f"{TOP}/a", "dest": f"{TOP}/made/.bashrc"}}],
    ],
)
def test_the_removal_of_what_a_listed_task_may_leave_is_listed(pyplay, makers):
    removals = [{"name": name, "file": {"path": f"{TOP}/{name}/.bashrc", "state": "absent"}} for name in ("made", "b")]
    site = [{"hosts": "localhost", "gather_facts": False, "tasks": [*makers, *removals]}]
    pyplay.write({"site.yml": json.dumps(site), "library/pack.py": PACK})
    shown = pyplay("plan", "site.yml").out
    assert ("[made]" in shown, "[b]" in shown) == (True, False), shown


@pytest.mark.parametrize(("is_handler", "verdict"), [(True, Verdict.ACTION), (False, Verdict.NONE)])
def test_a_notified_reload_of_systemd_is_an_action(is_handler, verdict):
    task = SimpleNamespace(resolved_action="ansible.builtin.systemd", kind=TaskKind.HANDLER if is_handler else None)
    classification = classify(
        task,
        {"daemon_reload": True},
        {"changed": False},
        (),
        Forecast(),
        read_only=False,
        unsure=False,
        earlier_work="",
    )
    assert classification.verdict is verdict
