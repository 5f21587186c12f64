"""Record the edits to a text file, so that they can be reverted later without losing other people's edits.

An *edit* is a dictionary with these keys:

- `old` and `new`: the lines that were replaced and the lines that replaced them, without newlines.
- `above` and `below`: the neighbouring lines, or None at the start or end of the file.
- `at`: the index of the first new line.
- `unended`: the old last line of the file. Only the first edit has this key, and only if that line had no newline.
- `ended`: the same for a last line that had a newline, if the new text ends without one.

A purge of the ledger replaces the lines in the last four with their `hidden` form, because they may hold old secrets.
"""

from pyplay.remote.module_utils import json_text
from pyplay.remote.module_utils.undo.packing import MAX_BYTES, encode, pack

_MAX_PAIRS = 4000000  # the most line pairs that difflib may have to compare


def between(before: str, after: str) -> list:
    """Return the edits that turn one text into the other."""
    old, new = lines_of(before), lines_of(after)
    edits = [
        {
            "old": old[first:last],
            "new": new[start:end],
            "above": _line_at(new, start - 1),
            "below": _line_at(new, end),
            "at": start,
        }
        for first, last, start, end in _differences(old, new)
    ]
    if edits and before and not before.endswith("\n"):
        edits[0]["unended"] = old[-1]
    elif edits and before and after and not after.endswith("\n"):
        edits[0]["ended"] = old[-1]
    return edits


def undo_data(before: str, after: str) -> dict:
    """Return the undo data of a change from one text to the other. It is empty if the edits are too large."""
    edits = between(before, after)
    data = encode(json_text.write(edits, str))
    return {"edits": [pack(data)]} if edits and len(data) <= MAX_BYTES else {}


def _differences(old: list, new: list) -> list:
    """Return (first, last, start, end) for each `old[first:last]` that became `new[start:end]`."""
    head, tail, shorter = 0, 0, min(len(old), len(new))
    while head < shorter and old[head] == new[head]:
        head += 1
    while head + tail < shorter and old[-1 - tail] == new[-1 - tail]:
        tail += 1
    old, new = old[head : len(old) - tail], new[head : len(new) - tail]
    if not 1 < len(old) * len(new) <= _MAX_PAIRS:
        return [(head, head + len(old), head, head + len(new))] if old or new else []
    import difflib  # noqa: PLC0415  # slow to load, and most edits are of one line

    codes = difflib.SequenceMatcher(None, old, new, False).get_opcodes()
    return [tuple(head + index for index in code[1:]) for code in codes if code[0] != "equal"]


def with_former_lines(before: str, after: str, is_own: object) -> str:
    """Return the text `after`, with some of its lines restored to what they were in `before`.

    The restored lines are those for which `is_own(line)` is true. One call may change several parts of a file, such as
    several SSH keys. Comparing the returned text with `after` gives the edits of just one part.
    """
    lines = lines_of(after)
    start = next((index for index, line in enumerate(lines) if is_own(line)), 0)
    lines = [line for line in lines if not is_own(line)]
    lines[start:start] = filter(is_own, lines_of(before))
    return "".join(line + "\n" for line in lines)


def replace_lines(text: str, positions: list, new: list) -> str:
    """Return `text` with its lines at the ascending `positions` turned into `new`. The lines between them stay."""
    lines = lines_of(text)
    old = [lines[index] for index in positions]
    for first, last, start, end in reversed(_differences(old, new)):
        at = positions[first] if first < len(positions) else len(lines)
        for index in reversed(positions[first:last]):
            del lines[index]
        lines[at:at] = new[start:end]
    return "\n".join(lines) + ("\n" if lines and text.endswith("\n") else "")


def lines_of(text: str) -> list:
    """Return the lines of a text without their newlines."""
    lines = text.split("\n")
    return lines if lines[-1] else lines[:-1]


def _line_at(lines: list, index: int) -> object:
    return lines[index] if 0 <= index < len(lines) else None


def hidden(line: str) -> str:
    """Return a digest that stands for `line`. It starts with a newline, as no line does."""
    import hashlib  # noqa: PLC0415  # slow to load, and only a purged edit needs it

    return line if line.startswith("\n") else "\n" + hashlib.sha256(encode(line)).hexdigest()


def _matches(line: object, recorded: object) -> bool:
    is_hidden = isinstance(recorded, str) and recorded.startswith("\n")
    return recorded == (hidden(line) if is_hidden and line is not None else line)


def _count_neighbours(lines: list, edit: dict, start: int, end: int) -> int:
    """Return how many of the lines around `lines[start:end]` are those that the edit had."""
    return _matches(_line_at(lines, start - 1), edit["above"]) + _matches(_line_at(lines, end), edit["below"])


def revert(text: str, edits: list) -> object:
    """Revert the edits of one module call in `text`. Returns None if any of the edited lines have changed since."""
    lines, ends_with_newline = lines_of(text), not text or text.endswith("\n")
    limit = len(lines)
    for edit in reversed(edits):
        start = _locate(lines, edit, limit)
        if start is None:
            return None
        lines[start : start + len(edit["new"])] = edit["old"]
        limit = start
    if edits and lines and _matches(lines[-1], edits[0].get("unended")):
        ends_with_newline = False
    elif edits and lines and _matches(lines[-1], edits[0].get("ended")):
        ends_with_newline = True
    return "\n".join(lines) + ("\n" if lines and ends_with_newline else "")


def are_reverted(text: str, edits: list) -> bool:
    """Whether each of `edits` has its old lines between its neighbours in `text`, and nowhere its new ones."""
    lines = lines_of(text)

    def has(edit: dict, side: str) -> bool:
        spans = ((start, start + len(edit[side])) for start in range(len(lines) + 1))
        return any(
            lines[start:end] == edit[side] and _count_neighbours(lines, edit, start, end) > 1 for start, end in spans
        )

    return all(has(edit, "old") and not has(edit, "new") for edit in edits)


def _locate(lines: list, edit: dict, limit: int) -> object:
    """Return the index at which the edit's new lines are now, or None if they cannot be found.

    Only the lines before the index `limit` are searched. If the new lines occur several times, the place with matching
    neighbours wins, and after that the place closest to `edit["at"]`. A place without any matching neighbour counts
    only if it is the only place.
    """
    new = edit["new"]
    ranked = [
        (_count_neighbours(lines, edit, start, start + len(new)), -abs(start - edit["at"]), start)
        for start in range(limit - len(new) + 1)
        if lines[start : start + len(new)] == new
    ]
    if not ranked:
        return None
    neighbours, _, start = max(ranked)
    return start if neighbours or (new and len(ranked) == 1) else None


def revert_all(text: str, calls: list) -> object:
    """Revert the edits of several module calls in `text`. Returns None if no call can be reverted.

    `calls` holds the edits of each call, oldest first. A later call may only have repaired someone's manual change, by
    writing the same lines as an earlier call. Reverting that later call would bring the manual change back. So this
    function reverts the oldest call whose lines are in `text`, and then the calls before it.
    """
    for index, edits in enumerate(calls):
        earlier = revert(text, edits)
        if earlier is not None:
            earliest = revert_all(earlier, calls[:index])
            return earlier if earliest is None else earliest
    return None
