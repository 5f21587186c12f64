"""Print the removals of `--prune`, `destroy` and `undo` as text. The input comes from `removals_document`.

A removal's *disposition* says whether the resource is removed, restored, forgotten by the ledger or kept, or whether
the removal fails. A resource is *implied* if a task affected it without naming it, such as a file from an archive.

The user approves from this text, so an entry also gives its reason, and for a kept resource any command that removes
it.
"""

from __future__ import annotations

import json
from collections import Counter
from typing import TYPE_CHECKING, Any

from pyplay.report.shown import one_line, printable

if TYPE_CHECKING:
    from collections.abc import Iterator, Mapping, Sequence

    from pyplay.report.output import Output
    from pyplay.source.shapes import JsonObject

_DISPOSITIONS = {  # each with its sign, its colour, the text after the resource's name, and its label in the totals
    "remove": ("-", "diff-", "", "to remove"),
    "restore": ("~", "changed", ", restored", "to restore"),
    "forget": (".", "skip", ", left in place and forgotten", "to forget"),
    "keep": ("=", "", ", kept", "to keep"),
    "fail": ("x", "error", ", fails", "failed"),
}
_UNPROBED_DISPOSITIONS = _DISPOSITIONS | {  # only the host knows whether a removal is safe
    "remove": ("-", "diff-", ", may be removed", "may be removed"),
    "restore": ("~", "changed", ", may be restored", "may be restored"),
}
_UNPROBED_NOTE = "An orphan stays if it was edited or holds other files. A plan with --prune checks this on the hosts."
_HANDLERS = (  # the key under which a removal lists them, their sign, their colour, and a note
    ("handlers", "!", "changed", "runs after the removals"),
    ("handlers_not_run", ".", "warn", "is not run; the change may not take effect without it"),
)
_MAX_NAMED_HOSTS = 6
_MAX_IMPLIED_PATHS = 10  # per task; unpacking one archive may create thousands of paths


def write_removals(output: Output, document: JsonObject, heading: str = "", *, is_probed: bool = True) -> None:
    """Write one block for each set of hosts with identical removals, then the notes.

    `heading` is printed before the host names of each block. `is_probed` says whether the hosts have tried the removals
    in check mode. If they have not, the text promises no removal.
    """
    for group in document["groups"]:
        title = output.painted(one_line(f"{heading}{host_names(output, group['hosts'])}:"), "highlight")
        output.out("\n".join((title, *removal_lines(output, group["removals"], is_probed=is_probed), "", "")))
    if not is_probed and (document["totals"]["remove"] or document["totals"]["restore"]):
        output.line(_UNPROBED_NOTE + "\n")
    for note in document["notes"]:
        output.line(one_line(note))


def host_names(output: Output, hosts: Sequence[str]) -> str:
    """Return the names of `hosts`. Without -v, a long list is abridged."""
    if len(hosts) <= _MAX_NAMED_HOSTS or output.verbosity:
        return ", ".join(hosts)
    return f"{', '.join(hosts[:3])} and {len(hosts) - 3} more hosts"


def totals_text(document: JsonObject, *, is_probed: bool = True) -> str:
    """Return the totals, such as `2 to remove, 1 to restore`, or "" if there are no removals."""
    dispositions = _DISPOSITIONS if is_probed else _UNPROBED_DISPOSITIONS
    labels = {name: label for name, (_, _, _, label) in dispositions.items()}
    return ", ".join(f"{count} {labels[name]}" for name, count in document["totals"].items() if count)


def removal_lines(output: Output, removals: Sequence[Mapping[str, Any]], *, is_probed: bool = True) -> Iterator[str]:
    """Yield the lines for `removals`, including their `before_destroy` and `after_destroy` actions."""
    implied_counts: Counter[str] = Counter()
    for removal in removals:
        sign, colour, suffix, _ = (_DISPOSITIONS if is_probed else _UNPROBED_DISPOSITIONS)[removal["fate"]]
        yield from _action_lines(output, removal, "before_destroy")
        if removal["implied"] and (removal["kind"], removal["fate"]) == ("path", "remove") and not output.verbosity:
            implied_counts[removal["task"]] += 1
            if implied_counts[removal["task"]] > _MAX_IMPLIED_PATHS and not removal["after_destroy"]:
                continue
        subject = output.painted(one_line(f"{sign:>5} {removal['kind']} {removal['id']}{suffix}"), colour)
        yield f"{subject}  [{'came with: ' if removal['implied'] else ''}{one_line(removal['task'])}]"
        attributes = (each for each in removal["attributes"] if each["name"] != "content" or not removal.get("diff"))
        details = (*map(_format_attribute, attributes), removal["reason"], removal.get("evidence"))
        yield from (" " * 8 + one_line(detail) for detail in details if detail)
        if "command" in removal:
            yield " " * 8 + one_line(f"remove it with: {removal['command']}")
        yield from diff_lines(output, removal.get("diff", ""))
        yield from _action_lines(output, removal, "after_destroy")
    for task, count in implied_counts.items():
        if count > _MAX_IMPLIED_PATHS:
            yield one_line(f"    - {count - _MAX_IMPLIED_PATHS} more paths; -v lists them  [came with: {task}]")
    for key, sign, colour, note in _HANDLERS:
        for name in dict.fromkeys(name for removal in removals for name in removal.get(key, ())):
            yield f"{output.painted(one_line(f'{sign:>5} handler: {name}'), colour)}  [{note}]"


def diff_lines(output: Output, text: str, resources: int = 1) -> Iterator[str]:
    """Yield the lines of a unified diff, indented to stand below the lines of so many `resources`."""
    lines = text.rstrip("\n").split("\n") if text.strip() else []
    if (
        resources <= 1
        and sum(line.startswith("--- before") for line in lines) == 1
        and lines[0].startswith("--- before")
    ):
        lines = lines[2:]  # drop the diff's header: the resource's line already names the file
    for line in lines:
        yield " " * 8 + output.painted(printable(line), f"diff{line[0]}" if line[:1] in ("+", "-", "@") else "")


def _action_lines(output: Output, removal: JsonObject, event: str) -> Iterator[str]:
    return (f"{output.painted(one_line(f'    ! {name}'), 'changed')}  [{event}]" for name in removal[event])


def _format_attribute(attribute: JsonObject) -> str:
    sides = [side for side in (attribute["before"], attribute["after"]) if side is not None]
    values = " -> ".join(side if side and isinstance(side, str) else json.dumps(side) for side in sides)
    return f"{attribute['name']}: {values or '(not shown)'}"
