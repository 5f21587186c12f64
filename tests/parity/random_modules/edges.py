"""The cases that every module gets: each option null and empty, and the task delegated.

They start from the table's `plain` cases, or else from its other cases. An empty option may mean a file of the system, so
they run in the lab unless a plain case says `where: local`.
"""

from __future__ import annotations

import re
from dataclasses import replace
from typing import TYPE_CHECKING

from module_cases import PYTHON, inventory
from random_modules.draw import Draw, draw, is_random, lines_of, picked, table

if TYPE_CHECKING:
    from random_modules.draw import Table

BARE = "198.18.0.250"
"""A host without variables. Like `full`, it has an address in the lab that nothing answers: its tasks are delegated."""
EMPTY = {"list": [], "dict": {}}
SEEDS = range(1, 200)


def address_of(host: str) -> str:
    """Return the address of a lab host."""
    return re.findall(r"ansible_host=(\S+)", inventory("lab", host))[0]


def inventory_with_delegates(where: str, host: str) -> str:
    """Return the inventory of a case, with hosts and delegates that have all of address, port and user, or none.

    The delegates `named` and $ADDRESS are the same machine as `host`.
    """
    usual = inventory(where, host)
    if where == "lab":
        address, common = address_of(host), re.findall(r"^ansible_ssh_.*", usual, re.MULTILINE)
    else:
        address, common = "127.0.0.2", ["ansible_connection=local"]
    lines = [
        "[sides]",
        BARE,
        "full ansible_host=198.18.0.251 ansible_port=2201 ansible_user=app",
        address,
        f"named ansible_host={address} ansible_port=22 ansible_user=root",
        "[sides:vars]",
        f"ansible_python_interpreter={PYTHON}",
        *common,
    ]
    return usual + "\n".join(lines) + "\n"


def _bases(module: str, specification: Table) -> list[Draw]:
    own = table(module)
    bases = [Draw(module, "", lines_of(state), *rest) for state, *rest in own.get("plain", [])]
    if not bases:
        drawn = [draw(module, seed, specification) for seed in SEEDS if is_random(module)]
        bases = sorted(drawn, key=lambda case: len(case.options)) or picked(module)
    return [replace(case, keywords={"where": "lab"} | case.keywords | {"runs": ["first"]}) for case in bases]


def edges(module: str, specification: Table) -> list[Draw]:
    """Return the cases with a null or an empty option, and the delegated ones."""
    bases = _bases(module, specification)
    if not bases:
        return []
    cases: list[Draw] = []
    for name in sorted(specification.keys() - table(module).get("untried", {}).keys() - {"free_form"}):
        names = {name, *specification[name].get("aliases", ())}
        base = next((case for case in bases if names & case.options.keys()), bases[0])
        others = {key: value for key, value in base.options.items() if key not in names}
        for word, value in (("null", None), ("empty", EMPTY.get(specification[name].get("type"), ""))):
            cases.append(replace(base, label=f"{word} {name}", options=others | {name: value}))
    for host in (BARE, "full"):
        for delegate in ("$ADDRESS", "named"):
            keywords = bases[0].keywords | {"host": host, "delegate_to": delegate, "remote_user": "root"}
            cases.append(replace(bases[0], label="delegated", keywords=keywords))
    return cases
