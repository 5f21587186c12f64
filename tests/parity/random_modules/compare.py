"""Compares the records of a case."""

from __future__ import annotations

import json
import re
from collections import Counter
from operator import itemgetter
from pathlib import Path
from typing import TYPE_CHECKING, Any, NamedTuple

import yaml
from agreed import Comparison, rules
from module_cases import Case, differences, kinder, shape
from random_modules import excuses, surroundings
from random_modules.draw import modules, table

if TYPE_CHECKING:
    from collections.abc import Callable

    from random_modules.draw import Draw, Table
    from random_modules.excuses import Excuse
    from random_modules.runs import Pair, Record

SHARED = yaml.safe_load(Path(__file__).with_name("documented.yml").read_text(encoding="utf-8"))
DOCUMENTED = SHARED + [entry for name in modules("local", "lab") for entry in table(name).get("documented", [])]
DOCUMENTED += surroundings.TABLE["documented"]
TRAFFIC = re.compile(r"sent [\d,]+ bytes .*? bytes/sec|speedup is [\d.,]+")
"""rsync's statistics, which depend on the time and on the order of a directory."""


class Verdict(NamedTuple):
    """The differences that nothing excuses, and whether there is any difference."""

    lines: list[str]
    differs: bool


def _status(result: dict[str, Any]) -> str:
    return next((word for word in ("unreachable", "failed", "skipped", "changed") if result.get(word)), "ok")


def _normal(result: dict[str, Any], own: Table) -> dict[str, Any]:
    """Return the shape of a result, without an empty diff, and with its unordered lists sorted."""
    result = json.loads(TRAFFIC.sub("TRAFFIC", json.dumps(result)))
    kept = {key: value for key, value in result.items() if key != "diff" or value not in ("", {}, {"prepared": ""})}
    kept |= {key: sorted(kept[key], key=itemgetter("path")) for key in own.get("unordered", []) if key in kept}
    return shape(kept, Case("", own["where"], own | {"words": ["msg", *own.get("words", [])]}))


def _differences(case: Draw, core: Record, ours: Record) -> list[str]:
    own = table(case.module)
    lines = [f"the state cannot be made: {record['broken']}" for record in (core, ours) if "broken" in record]
    for run in case.runs:
        actual, expected = ours[run]["result"], core[run]["result"]
        if _status(actual) == _status(expected):
            actual, expected = _normal(actual, own), _normal(expected, own)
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


def verdict(
    case: Draw, expected: Record, actual: Record, oracle: Callable[[Draw], Record], listed: list[Excuse] = DOCUMENTED
) -> Verdict:
    """Return how pyplay's record differs from the oracle's. `oracle` gives the record of another case, for an excuse."""
    if not _differences(case, expected, actual):
        return Verdict([], differs=False)
    own = excuses.applicable(listed, case, expected, actual)
    # All in one pass: a second one could delete what the first has uncovered, such as a doubled CR.
    ignored = "|".join(excuse["apart_from"] for excuse in own if "apart_from" in excuse)
    theirs, mine = excuses.without(expected, ignored), excuses.without(actual, ignored)
    lines = _differences(case, excuses.with_excused_hosts(own, case, theirs, mine, oracle), mine)
    lines = [line for line in lines if not any(excuses.excuses_line(excuse, line) for excuse in own)]
    for excuse in own:
        if lines and "like" in excuse and (other := excuses.equivalent(case, excuse)) != case:
            # The excuse's other keys also hold for the equivalent case.
            rest = {key: value for key, value in excuse.items() if key != "like"} | {"case": ""}
            others = [each for each in listed if each is not excuse]
            if not verdict(other, oracle(other), actual, oracle, [rest, *others]).lines:
                lines = []
    return Verdict(lines, differs=True)


def _comparisons(pair: Pair, case: Draw, ours: Record) -> dict[str, Comparison]:
    """Return the two ways in which pyplay's record can have agreed. Only the second depends on the excuses."""
    own = table(case.module)
    ends = [(_status(ours[run]["result"]), _normal(ours[run]["result"], own), ours[run]["host"]) for run in case.runs]
    facts = pair.path_of(case).name, ours.get("broken"), ends, rules(_differences, differences, kinder)
    listed = SHARED, own.get("documented"), [ours[run]["result"].get("warnings") for run in case.runs]
    listed += (rules(verdict, excuses),)
    listed += (surroundings.TABLE["documented"],) if "target" in case.keywords else ()
    return {"agree": Comparison(pair.oracle, facts), "documented": Comparison(pair.oracle, facts, listed)}


def judge(pair: Pair, cases: list[Draw]) -> list[tuple[str, list[str]]]:
    """Return `agree`, `documented` or `differ` for each case, with the differences. All must run in the same place."""
    records = pair.our_records(cases)
    ways = [_comparisons(pair, case, ours) for case, ours in zip(cases, records, strict=True)]
    words = [next((word for word, way in each.items() if way.has_agreed), None) for each in ways]
    judged = {number: (word, []) for number, word in enumerate(words) if word}
    unknown = [number for number, word in enumerate(words) if not word]
    for number, core in zip(unknown, pair.core_records([cases[number] for number in unknown]), strict=True):
        lines, differs = verdict(cases[number], core, records[number], lambda other: pair.core_records([other])[0])
        word = "differ" if lines else "documented" if differs else "agree"
        judged[number] = word, lines
        if not lines:
            ways[number][word].agrees()
    return [judged[number] for number in range(len(cases))]
