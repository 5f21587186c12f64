"""W12: a project with the patterns of kolla-ansible and DebOps. Its plugins and its role are in `workloads/large`."""

from __future__ import annotations

import json
import shutil
from pathlib import Path

PROJECTS, ENABLED = 8, 3
"""Each of the projects writes one file for each enabled service."""


def large_project(directory: Path) -> Path:
    """Write the project below `directory`, and return its playbook."""
    root = directory / "large"
    shutil.copytree(Path(__file__).parent / "workloads" / "large", root)
    roles = [{"role": "service", "project": f"p{n}"} for n in range(PROJECTS)]
    plays = [{"hosts": f"feature_{n}_enabled", "gather_facts": False} for n in range(60)]  # no such groups exist
    files = {
        "site.yml": json.dumps([*plays, {"hosts": "all", "gather_facts": False, "roles": roles}]),
        "group_vars/all.yml": json.dumps(_variables()),
        "roles/handlers/handlers/main.yml": json.dumps([{"name": f"restart {n}", "ping": None} for n in range(200)]),
        "roles/service/templates/defaults.ini.j2": "[service]\n"
        + "".join(
            f"{{% if option{n} | int >= 0 %}}\nkey{n} = {{{{ option{n} }}}}\n{{% endif %}}\n" for n in range(100)
        ),
    }
    for name, text in files.items():
        (root / name).parent.mkdir(parents=True, exist_ok=True)
        (root / name).write_text(text)
    return root / "site.yml"


def _variables() -> dict[str, object]:
    """Return many unused variables, layers of settings that share their inputs, and a large table of services."""
    variables: dict[str, object] = {"left0": 1, "right0": 1}
    variables |= {f"unused{n}": n for n in range(1500)}
    variables |= {f"{side}{n + 1}": f"{{{{ left{n} + right{n} }}}}" for side in ("left", "right") for n in range(6)}
    variables |= {f"option{n}": f"{{{{ custom{n} | default(left2 + {n}) }}}}" for n in range(100)}
    volumes = [f"{{{{ base | default('/srv') }}}}/{n}" for n in range(20)]
    variables["services"] = {f"s{n}": {"enabled": f"{{{{ {n} < {ENABLED} }}}}", "volumes": volumes} for n in range(20)}
    return variables
