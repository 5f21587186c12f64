"""The text of removals, made from their document (`plan.removals.document`)."""

from __future__ import annotations

import json
from collections import Counter
from typing import TYPE_CHECKING, Any

from pyplay.report.shown import printable

if TYPE_CHECKING:
    from collections.abc import Iterator, Mapping, Sequence

    from pyplay.report.output import Output

_FATES = {  # the sign, its colour, what follows the name, and the words of the totals
    "remove": ("-", "diff-", "", "to remove"),
    "restore": ("~", "changed", ", restored", "to restore"),
    "forget": (".", "skip", ", left in place and forgotten", "to forget"),
    "keep": ("=", "", ", kept", "to keep"),
    "fail": ("x", "error", ", fails", "failed"),
}
_NAMED_HOSTS = 6
_NAMED_ALONG = 10  # paths that came along with one task: an archive may have thousands


def write_removals(output: Output, document: Mapping[str, Any], heading: str = "") -> None:
    """Write a block for each set of equal hosts, then the notes. `heading` precedes the names of the hosts."""
    for group in document["groups"]:
        hosts = group["hosts"]
        folds = len(hosts) > _NAMED_HOSTS and not output.verbosity
        names = f"{', '.join(hosts[:3])} and {len(hosts) - 3} more hosts" if folds else ", ".join(hosts)
        title = output.painted(one_line(f"{heading}{names}:"), "highlight")
        output.out("\n".join((title, *removal_lines(output, group["removals"]), "", "")))
    for note in document["notes"]:
        output.line(one_line(note))


def totals_text(document: Mapping[str, Any]) -> str:
    """Return how many resources have each fate; empty if there are none."""
    return ", ".join(f"{count} {_FATES[fate][3]}" for fate, count in document["totals"].items() if count)


def removal_lines(output: Output, removals: Sequence[Mapping[str, Any]]) -> Iterator[str]:
    """Yield the lines of `removals`, with the actions around them."""
    along: Counter[str] = Counter()
    for removal in removals:
        sign, colour, words, _ = _FATES[removal["fate"]]
        yield from _actions(output, removal, "before_destroy")
        if removal["implied"] and (removal["kind"], removal["fate"]) == ("path", "remove") and not output.verbosity:
            along[removal["task"]] += 1
            if along[removal["task"]] > _NAMED_ALONG and not removal["after_destroy"]:
                continue
        subject = output.painted(one_line(f"{sign:>5} {removal['kind']} {removal['id']}{words}"), colour)
        yield f"{subject}  [{'came with: ' if removal['implied'] else ''}{one_line(removal['task'])}]"
        details = (*map(_attribute, removal["attributes"]), removal["reason"])
        yield from (" " * 8 + one_line(detail) for detail in details if detail)
        yield from _actions(output, removal, "after_destroy")
    for task, count in along.items():
        if count > _NAMED_ALONG:
            yield one_line(f"    - {count - _NAMED_ALONG} more paths; -v lists them  [came with: {task}]")


def _actions(output: Output, removal: Mapping[str, Any], event: str) -> Iterator[str]:
    return (f"{output.painted(one_line(f'    ! {name}'), 'changed')}  [{event}]" for name in removal[event])


def _attribute(attribute: Mapping[str, Any]) -> str:
    sides = [side for side in (attribute["before"], attribute["after"]) if side is not None]
    values = " -> ".join(side if side and isinstance(side, str) else json.dumps(side) for side in sides)
    return f"{attribute['name']}: {values or '(not shown)'}"


def one_line(text: str) -> str:
    """Escape text that may come from a host, so that it cannot forge further lines."""
    return printable(text.replace("\n", "\\n").replace("\r", "\\r"))
