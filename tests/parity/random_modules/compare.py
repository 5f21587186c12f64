"""Compares the records of a case."""

from __future__ import annotations

import json
import re
from collections import Counter
from operator import itemgetter
from pathlib import Path
from typing import TYPE_CHECKING, Any, NamedTuple

import yaml
from module_cases import Case, differences, kinder, shape
from random_modules.draw import modules, table

if TYPE_CHECKING:
    from random_modules.draw import Draw, Table
    from random_modules.runs import Record

DOCUMENTED = yaml.safe_load(Path(__file__).with_name("documented.yml").read_text(encoding="utf-8"))
DOCUMENTED += [entry for name in modules("local", "lab") for entry in table(name).get("documented", [])]
TRAFFIC = re.compile(r"sent [\d,]+ bytes .*? bytes/sec|speedup is [\d.,]+")
"""rsync's statistics, which depend on the time and on the order of a directory."""


class Verdict(NamedTuple):
    """The differences that nothing excuses, and the rows of the documentation that excuse the others."""

    lines: list[str]
    rows: set[str]


def _status(result: dict[str, Any]) -> str:
    return next((word for word in ("unreachable", "failed", "skipped", "changed") if result.get(word)), "ok")


def _normal(result: dict[str, Any], own: Table) -> dict[str, Any]:
    """Return a result without an empty diff, and with its unordered lists sorted."""
    result = json.loads(TRAFFIC.sub("TRAFFIC", json.dumps(result)))
    kept = {key: value for key, value in result.items() if key != "diff" or value not in ("", {}, {"prepared": ""})}
    return kept | {key: sorted(kept[key], key=itemgetter("path")) for key in own.get("unordered", []) if key in kept}


def _differences(case: Draw, core: Record, ours: Record) -> list[str]:
    own = table(case.module)
    rules = Case(case.module, own["where"], own | {"words": ["msg", *own.get("words", [])]})
    lines = [f"the state cannot be made: {record['broken']}" for record in (core, ours) if "broken" in record]
    for run in case.runs:
        actual, expected = ours[run]["result"], core[run]["result"]
        if _status(actual) == _status(expected):
            actual, expected = (shape(_normal(result, own), rules) for result in (actual, expected))
            lines += differences(kinder(actual, expected, f"_{run}_"), expected, run)
        else:
            said = f"{actual.get('msg')!r} for {expected.get('msg')!r}"
            lines.append(
                f"{run} status: {_status(actual)} for {_status(expected)} ({said}){''.join(actual.get('warnings', []))}"
            )
        mine, theirs = Counter(ours[run]["host"]), Counter(core[run]["host"])
        if mine != theirs:
            lines.append(f"{run} host: {list(mine - theirs)} for {list(theirs - mine)}")
    return lines


def verdict(case: Draw, core: Record, ours: Record) -> Verdict:
    """Return how pyplay's record differs from ansible-core's."""
    story = f"{case} ends with {[core[run]['result'].get('msg') for run in case.runs]}"
    story += " and fails" if core[case.runs[-1]]["result"].get("failed") else ""
    excuses = [each for each in DOCUMENTED if re.search(each["case"], story)]
    rows = {
        line: next((each["row"] for each in excuses if re.search(each["lines"], line)), None)
        for line in _differences(case, core, ours)
    }
    return Verdict([line for line, row in rows.items() if not row], {row for row in rows.values() if row})
