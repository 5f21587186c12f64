"""Traces ansible-core on the written cases of `modules/`, which `test_modules.py` compares."""

from __future__ import annotations

import json
import shutil
from typing import TYPE_CHECKING

import yaml
from module_cases import CASES, playbook, read
from random_modules.reach import read_trace
from random_modules.runs import keep, shell, stand_in

if TYPE_CHECKING:
    from random_modules.reach import Trace
    from random_modules.runs import Pair


def written_trace(pair: Pair, module: str) -> Trace:
    """Return the lines that the compared tasks of a module's written case reach; none if the case cannot run here."""
    path = CASES / f"{module}.yml"
    if not path.exists() or not all(map(shutil.which, (case := read(path)).needs)):
        return {}
    kept = pair.kept(case.sections)
    if not kept.exists():
        project = pair.new_project()
        (project / "work").mkdir()
        work, top = (
            ("/var/tmp/parity", "/var/tmp/traced") if case.where == "lab" else (project / "work", project / "top")
        )
        plays = yaml.safe_load(playbook(case, {"d": str(work), "web": pair.servers["%http"]}, project / "all.json")[0])
        for step in plays[0]["tasks"][0]["block"][len(case.sections.get("prepare", [])) :]:
            step["vars"] = step.get("vars", {}) | {"traced_case": 0, "ansible_python_interpreter": f"{top}/python"}
        plays[0]["tasks"].insert(0, stand_in(str(top)))
        plays[0]["tasks"] += [
            shell(str(top), "cat trace") | {"register": "trace"},
            {"copy": {"content": "{{ trace.stdout }}", "dest": f"{project}/trace"}, "delegate_to": "here"},
        ]
        alone = ["unshare", "--net"] if case.own_network else []
        actions = pair.play(yaml.safe_dump(plays, sort_keys=False), case.where, core=True, before=alone)
        modules = [line for line in (project / "trace").read_text().splitlines() if line.startswith("reached ")]
        keep(kept, read_trace(actions + modules))
    return json.loads(kept.read_text())
