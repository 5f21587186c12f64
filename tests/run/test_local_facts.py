"""`ansible_local` is a variable whatever `inject_facts_as_vars` says, and is not deprecated. So it is in ansible-core."""

from __future__ import annotations

import os
import re
import sys
from typing import TYPE_CHECKING

import pytest
from starts import PYPLAY, run_command

if TYPE_CHECKING:
    from command_line import CommandLine

ORACLE, OLD_ORACLE = os.environ.get("PYPLAY_ORACLE"), os.environ.get("PYPLAY_OLD_ORACLE")
with_core = [
    pytest.mark.parity,
    pytest.mark.skipif(not (ORACLE and OLD_ORACLE), reason="PYPLAY_ORACLE or PYPLAY_OLD_ORACLE is not set"),
]
SITE = """
    - hosts: h1
      gather_facts: false
      tasks:
        - &show
          debug:
            msg: "@{{ [ansible_local | default('none'), hostvars.h1.ansible_local | default('none'),
                       ansible_facts.ansible_local | default('none'),
                       inject == '0' and lookup('vars', 'ansible_system', default=false)] }}@"
        - setup: {gather_subset: min, fact_path: "{{ playbook_dir }}/facts.d"}
        - *show
"""
GATHERED = "[{'db': 5433}, {'db': 5433}, {'db': 5433}, False]"


@pytest.mark.long
@pytest.mark.gate_cases(
    "by default-pyplay", "by default-compat", "without injection-pyplay", "without injection-compat"
)
@pytest.mark.parametrize(
    ("command", "compat"),
    [
        pytest.param(PYPLAY, {}, id="pyplay"),
        pytest.param(PYPLAY, {"PYPLAY_COMPAT": "2.16"}, id="compat"),
        pytest.param([f"{ORACLE}/ansible-playbook"], {}, marks=with_core, id="ansible-core"),
        pytest.param([f"{OLD_ORACLE}/ansible-playbook"], {}, marks=with_core, id="2.16"),
    ],
)
@pytest.mark.parametrize(
    ("inject", "without_facts"),
    [("", "['none', 'none', 'none', False]"), ("0", "[{}, {}, 'none', False]")],
    ids=["by default", "without injection"],
)
def test_local_facts_before_gathering_after_it_and_from_the_cache(
    pyplay: CommandLine, command: list[str], compat: dict[str, str], inject: str, without_facts: str
) -> None:
    pyplay.write({"site.yml": SITE, "facts.d/db.fact": "5433"})
    environment = {
        **pyplay.environ, **compat, **({"ANSIBLE_INJECT_FACT_VARS": inject} if inject else {}),
        "ANSIBLE_PYTHON_INTERPRETER": sys.executable,
        "ANSIBLE_CACHE_PLUGIN": "jsonfile", "ANSIBLE_CACHE_PLUGIN_CONNECTION": str(pyplay.root / "cache"),
    }  # fmt: skip
    words = [*command, "site.yml", "-i", "h1,", "-c", "local", "-e", f"inject='{inject}'"]
    runs = [run_command(words, cwd=pyplay.root, env=environment) for _ in range(2)]
    shown = [value for run in runs for value in re.findall(r'"msg": "@(.*)@"', run.stdout)]
    assert shown == [without_facts, GATHERED, GATHERED, GATHERED]
    assert not any("deprecat" in run.stderr.lower() for run in runs), runs[0].stderr
