"""Decides which differences between two records of a case are excused.

An excuse applies to the cases that match its `case`, a regular expression. That is searched in
"MODULE: OPTIONS after STATE ends with THE ORACLE'S MESSAGES", which " and fails" may follow.
Its other keys state what pyplay's record must be. Any other difference is still reported.

    like: [pattern, replacement]  # it equals the oracle's for another case: this one, with the pattern replaced in its JSON
    apart_from: pattern           # it equals the oracle's, once this is deleted from each text of both
    unchanged: true               # in a run that changes nothing, the host is as it was before the task
    leaves: pattern               # the host must end with a line like this, or the excuse does not apply
    has: pattern                  # the host may have such lines, which the oracle's lacks
    lacks: pattern                # the host may lack such lines of the oracle's
    lines: pattern                # such differences in status and result, as they are printed: "pyplay's for the oracle's"

`leaves`, `has` and `lacks` must match a whole line of the host's state. `lines` never excuses a difference in that state.
"""

from __future__ import annotations

import json
import re
from collections import Counter
from dataclasses import replace
from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    from collections.abc import Callable

    from random_modules.draw import Draw
    from random_modules.runs import Record

Excuse = dict[str, Any]


def applicable(excuses: list[Excuse], case: Draw, expected: Record, actual: Record) -> list[Excuse]:
    """Return the excuses that describe a case, and whose `leaves` holds."""
    story = f"{case} ends with {[expected[run]['result'].get('msg') for run in case.runs]}"
    story += " and fails" if expected[case.runs[-1]]["result"].get("failed") else ""
    host = actual[case.runs[-1]]["host"]
    return [
        excuse
        for excuse in excuses
        if re.search(excuse["case"], story)
        and ("leaves" not in excuse or any(_matches(excuse, "leaves", line) for line in host))
    ]


def equivalent(case: Draw, excuse: Excuse) -> Draw:
    """Return the case that `like` names."""
    state, options = json.loads(re.sub(*excuse["like"], json.dumps([case.state, case.options], ensure_ascii=False)))
    return replace(case, state=state, options=options)


def without(value: Any, pattern: str) -> Any:
    """Return a record with `pattern` deleted from each text."""
    if isinstance(value, dict):
        return {key: without(member, pattern) for key, member in value.items()}
    if isinstance(value, list):
        return [without(member, pattern) for member in value]
    return re.sub(pattern, "", value) if isinstance(value, str) else value


def with_excused_hosts(
    excuses: list[Excuse], case: Draw, expected: Record, actual: Record, oracle: Callable[[Draw], Record]
) -> Record:
    """Return `expected`, with the differences in the host's state that are excused."""

    def is_excused(line: str, *keys: str) -> bool:
        return any(_matches(excuse, key, line) for excuse in excuses for key in keys)

    def is_unchanged(run: str) -> bool:
        if actual[run]["result"].get("changed") and run != "check":
            return False
        skipped = replace(case, keywords=case.keywords | {"when": False, "runs": ["first"]})
        return actual[run]["host"] == oracle(skipped)["first"]["host"]

    excused = dict(expected)
    for run in case.runs:
        mine, theirs = Counter(actual[run]["host"]), Counter(expected[run]["host"])
        extra = Counter(line for line in (mine - theirs).elements() if is_excused(line, "has", "leaves"))
        missing = Counter(line for line in (theirs - mine).elements() if is_excused(line, "lacks"))
        host = theirs + extra - missing
        if host != mine and any("unchanged" in excuse for excuse in excuses) and is_unchanged(run):
            host = mine
        excused[run] = expected[run] | {"host": sorted(host.elements())}
    return excused


def excuses_line(excuse: Excuse, line: str) -> bool:
    """Return whether `lines` covers a difference."""
    is_about_result = re.match(r"\w+( status: |\.)", line)
    return bool(is_about_result and "lines" in excuse and re.search(excuse["lines"], line))


def _matches(excuse: Excuse, key: str, line: str) -> bool:
    return key in excuse and re.fullmatch(excuse[key], line) is not None
