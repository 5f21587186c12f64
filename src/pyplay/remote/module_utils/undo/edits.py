"""Edits of a text file as lists of replaced lines, which can be reverted without losing other edits.

An edit is `{"old": lines, "new": lines, "above": line, "below": line, "at": index}`. Lines have no newline; a
neighbour is None at the ends of the file. `unended` is the former last line, if that had no newline.
"""

_MOST_PAIRS = 4000000  # the most line pairs that difflib may have to compare


def between(before: str, after: str) -> list:
    """Return the edits that turn one text into the other."""
    old, new = lines_of(before), lines_of(after)
    edits = [
        {
            "old": old[first:last],
            "new": new[start:end],
            "above": _at(new, start - 1),
            "below": _at(new, end),
            "at": start,
        }
        for first, last, start, end in _differences(old, new)
    ]
    if edits and before and not before.endswith("\n"):
        edits[0]["unended"] = old[-1]
    return edits


def _differences(old: list, new: list) -> list:
    """Return (first, last, start, end) for each `old[first:last]` that became `new[start:end]`."""
    head, tail, shorter = 0, 0, min(len(old), len(new))
    while head < shorter and old[head] == new[head]:
        head += 1
    while head + tail < shorter and old[-1 - tail] == new[-1 - tail]:
        tail += 1
    old, new = old[head : len(old) - tail], new[head : len(new) - tail]
    if not 1 < len(old) * len(new) <= _MOST_PAIRS:
        return [(head, head + len(old), head, head + len(new))] if old or new else []
    import difflib  # noqa: PLC0415  # slow to load, and most edits are of one line

    codes = difflib.SequenceMatcher(None, old, new, False).get_opcodes()
    return [tuple(head + index for index in code[1:]) for code in codes if code[0] != "equal"]


def with_former_lines(before: str, after: str, is_own: object) -> str:
    """Return `after`, with the lines of one part as they were `before`: a call may change several parts."""
    lines = lines_of(after)
    start = next((index for index, line in enumerate(lines) if is_own(line)), 0)
    lines = [line for line in lines if not is_own(line)]
    lines[start:start] = filter(is_own, lines_of(before))
    return "".join(line + "\n" for line in lines)


def lines_of(text: str) -> list:
    """Return the lines of a text without their newlines."""
    lines = text.split("\n")
    return lines if lines[-1] else lines[:-1]


def _at(lines: list, index: int) -> object:
    return lines[index] if 0 <= index < len(lines) else None


def revert(text: str, edits: list) -> object:
    """Return `text` without the edits of one call; None if one of them has since been changed."""
    lines, ended = lines_of(text), not text or text.endswith("\n")
    limit = len(lines)
    for edit in reversed(edits):
        start = _place(lines, edit, limit)
        if start is None:
            return None
        lines[start : start + len(edit["new"])] = edit["old"]
        limit = start
    if edits and lines and edits[0].get("unended") == lines[-1]:
        ended = False
    return "\n".join(lines) + ("\n" if lines and ended else "")


def _place(lines: list, edit: dict, limit: int) -> object:
    """Return the position of the new lines before `limit`. Ties are broken by the neighbours, then by distance."""
    new = edit["new"]
    ranked = [
        (
            (_at(lines, start - 1) == edit["above"]) + (_at(lines, start + len(new)) == edit["below"]),
            -abs(start - edit["at"]),
            start,
        )
        for start in range(limit - len(new) + 1)
        if lines[start : start + len(new)] == new
    ]
    if not ranked:
        return None
    neighbours, _, start = max(ranked)
    return start if neighbours or (new and len(ranked) == 1) else None


def take_all_back(text: str, calls: list) -> object:
    """Return `text` without the edits of several calls, the oldest first; None if none of them is found.

    A call that only corrected drift wrote the same lines as an earlier one. So the oldest matching call is reverted
    first, and then the calls before it.
    """
    for index, edits in enumerate(calls):
        earlier = revert(text, edits)
        if earlier is not None:
            earliest = take_all_back(earlier, calls[:index])
            return earlier if earliest is None else earliest
    return None
