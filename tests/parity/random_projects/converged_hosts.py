"""Random plays whose tasks converge, apart from those that the variable `disturbs` switches on.

The hosts e1, e2 and `alias`, which is another name of e1, all see the project's directory. Each manages its own files
in `w`. A disturbing task changes one that a later task manages, and the last task writes down what each has reported.
"""

from __future__ import annotations

import json
from random import Random
from typing import Any

HOSTS = ("e1", "e2", "alias")
TOP = "{{ playbook_dir }}/w/{{ inventory_hostname }}"
_TASKS = 14


def converged_site(seed: int) -> dict[str, str]:
    """Return the files of the project of `seed`."""
    random = Random(seed)
    tasks: list[dict[str, Any]] = []
    for number in range(_TASKS):
        if number % 4 == 2:
            tasks.append(_disturbing(random, random.randrange(number, min(number + 4, _TASKS))))
        tasks.append({**_managing(random, number), "register": f"r{number}"})
    changes = ", ".join(f"r{number}.changed" for number in range(_TASKS))
    tasks.append({"copy": {"dest": f"{TOP}/changes", "content": f"{{{{ [{changes}] }}}}"}})
    play = {
        "hosts": list(HOSTS),
        "gather_facts": False,
        "serial": (0, 1, 0, 2)[seed % 4],
        "tasks": [{"name": f"task {number}", **task} for number, task in enumerate(tasks)],
    }
    files = {f"w/{host}/{number}": "" for host in HOSTS for number in range(_TASKS)}
    return files | {"site.yml": json.dumps([play]), "host.j2": "{{ inventory_hostname }}\n"}


def _managing(random: Random, number: int) -> dict[str, Any]:
    file = {"dest": f"{TOP}/{number}", "mode": "0640"}
    return random.choice([
        {"file": file},
        {"copy": {**file, "content": "text\n"}},
        {"template": {**file, "src": "host.j2"}},
        {"lineinfile": {**file, "line": "line"}},
        {"lineinfile": {**file, "line": "{{ item }}"}, "loop": ["a", "b", "c", "d"]},
        {"blockinfile": {**file, "block": "block"}},
    ])  # fmt: skip


def _disturbing(random: Random, number: int) -> dict[str, Any]:
    """Return a task that empties the file `number`, and changes its mode."""
    # A plan can tell that both names are the same machine, and so allows for the change.
    same_machine = "{{ {'e1': 'alias', 'alias': 'e1'}.get(inventory_hostname, inventory_hostname) }}"
    path, conditions = f"{TOP}/{number}", ["disturbs is defined"]
    if random.random() < 0.6:  # one name changes the file of the other, whose own steps show no sign of that
        path = f"{{{{ playbook_dir }}}}/w/{same_machine}/{number}"
        conditions.append(f"inventory_hostname == '{random.choice(['e1', 'alias'])}'")
    command = f": > {path}; chmod 600 {path}"
    task = random.choice([
        {"shell": command},
        {"shell": command, "changed_when": False},
        {"raw": command},
        {"copy": {"dest": path, "content": "", "mode": "0600"}},
    ])  # fmt: skip
    return task | {"when": conditions} | random.choice([{}, {"delegate_to": same_machine}])
