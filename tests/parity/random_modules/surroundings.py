"""Puts a drawn case into drawn surroundings: the volume, the attributes and name of its target, its directory, its user.

The target is the file or directory `t`, as the tables call it. `surroundings.yml` has the shell lines.
"""

from __future__ import annotations

import json
import random
import re
import shlex
from dataclasses import replace
from pathlib import Path
from typing import Any

import yaml
from random_modules.draw import Draw, Table, draw, lines_of

TABLE = yaml.safe_load(Path(__file__).with_suffix(".yml").read_text(encoding="utf-8"))
WRITERS: list[str] = TABLE["modules"]
SHARE = 0.4
"""How often each of the `layers` is not left plain."""


def _with_archive(case: Draw, chance: random.Random) -> Draw:
    """Return a case of `unarchive` with an archive that a real program has just written."""
    archives = TABLE["archives"]
    options = {name: case.options[name] for name in archives["options"] if name in case.options}
    options |= {"src": "$F/drawn", "dest": "$D/t", "remote_src": chance.random() < 0.7}
    made = [archives["tree"], chance.choice(archives["contents"]), archives["age"], chance.choice(archives["programs"])]
    return replace(case, state=[*made, "cd $D", *case.state], options=options)


def chosen(module: str) -> list[Draw]:
    """Return the chosen cases of a module. Each runs once, unless its keywords say otherwise."""
    return [
        Draw(
            module,
            f"surroundings case {number}",
            lines_of(state),
            options,
            {"runs": ["first"], "target": "t"} | dict(*keywords),
        )
        for number, (state, options, *keywords) in enumerate(TABLE["chosen"].get(module, []), 1)
    ]


def surrounded(module: str, seed: int, specification: Table) -> Draw:
    """Return the case of a seed, in the surroundings of that seed."""
    case, chance = draw(module, seed, specification), random.Random(f"around {module} {seed}")
    if module == "unarchive" and chance.random() < 0.7:
        case = _with_archive(case, chance)
    drawn = {name: chance.choice(lines) if chance.random() < SHARE else "" for name, lines in TABLE["layers"].items()}
    fixed_name = TABLE["targets"].get(module)
    name = "t" if fixed_name else drawn["name"] or "t"
    keywords: dict[str, Any] = {"target": name}
    if drawn["user"]:
        keywords |= {"become": True, "become_user": "nobody"}
    state = [drawn["volume"], *case.state, "cd $D", drawn["user"], re.sub(r"\bt\b", fixed_name or "t", drawn["target"])]
    state += [f"t=./{shlex.quote(fixed_name or name)}"]
    state += ['if [ -e t ] || [ -h t ]; then mv t "$t"; fi'] if name != "t" else []
    state += [drawn["directory"], drawn["mounts"]]
    options = re.sub(r"\$D/t\b", lambda _: "$D/" + json.dumps(name)[1:-1], json.dumps(case.options))
    return Draw(module, f"surroundings {seed}", [line for line in state if line], json.loads(options), keywords)
