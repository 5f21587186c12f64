"""Undo changes to *parts* of text files: lines, blocks, keys, cron jobs, kernel parameters and mounts.

An `item` describes one part to undo. `take_back` lists its keys.
"""

import os
from contextlib import suppress
from functools import partial

from pyplay.remote.module_utils import files, json_text
from pyplay.remote.module_utils.resources import part
from pyplay.remote.module_utils.resources.kinds import survey_of
from pyplay.remote.module_utils.undo import crontab, edits
from pyplay.remote.module_utils.undo.context import CHANGED, DONE, GONE, LeftInPlace, OpenPath
from pyplay.remote.module_utils.undo.packing import decode, encode, unpack


def undo(context, item):
    """Restore the part that `item` describes, and return DONE or GONE. Raises LeftInPlace, OSError or ModuleFailed.

    For a kernel parameter or a mount, this also restores the state of the running system.
    """
    name, selector = part.split(item["id"])
    if item["kind"] == "cron" and not name.startswith("/"):
        return _undo_in_crontab(context, item, name)
    if item["id"].startswith("~"):
        if name.startswith("~"):  # the user is gone
            return GONE
        home = os.path.expanduser(item["id"].partition("/")[0])
        name = os.path.join(os.path.realpath(home), os.path.relpath(name, home))
    with OpenPath(context, name) as file:
        if file.file_stat is None:
            return GONE
        original = file.original()
        old = context.texts.get(name, original.data)
        new = encode(former_text(decode(old), item))
        live_state_changed = survey_of(item["kind"]).undo_live_state(context, item, selector)
        if new != old and context.check:
            context.show(old, new)
            context.texts[name] = new
        elif new != old:
            files.replace_content(name, new, original=original)
            context.edited = [name, files.digest_of(old), files.digest_of(new)]
    return DONE if live_state_changed or new != old else GONE


def _undo_in_crontab(context, item, user):
    old = context.texts[user] if user in context.texts else crontab.read(context.module, user) or b""
    new = encode(former_text(decode(old), item))
    if new != old and context.check:
        context.show(old, new)
        context.texts[user] = new
    elif new != old:
        crontab.write(context.module, user, new)
    return GONE if new == old else DONE


def _fingerprint(attributes):
    """Return the value that identifies a part's lines, or None if it has none."""
    return (attributes or {}).get("content", (attributes or {}).get("value"))


def former_text(text, item):
    """Return `text` with the part that `item` describes restored to its previous state, and all else unchanged.

    Raises LeftInPlace if that is impossible, or if it would alter a part that another task manages.
    """
    try:
        reverted = _revert_part(text, item)
    except LeftInPlace:
        reverted = _revert_around_neighbours(text, item)
        if reverted is None:
            raise
    for kind, identity in item.get("neighbours", ()):
        before, after = (_find(kind, identity, edits.lines_of(version)) for version in (text, reverted))
        if before != after:
            raise LeftInPlace("another task manages the same lines", [identity])
    return reverted


def _find(kind, identity, lines):
    select = getattr(survey_of(kind), "select", None)
    return select and _fingerprint(select(part.split(identity)[1], lines))


def _revert_around_neighbours(text, item):
    """Restore a part as if the lines that other tasks manage were not there. Raises LeftInPlace.

    A part looks changed or ambiguous once another task writes lines that its selector finds, too: a new block may
    repeat the line that it succeeds. Returns None unless the other lines hold the part exactly as pyplay left it.
    """
    lines = edits.lines_of(text)
    taken = _lines_of_neighbours(lines, item)
    positions = [index for index in range(len(lines)) if index not in taken]
    rest = [lines[index] for index in positions]
    applied = _fingerprint(item["applied"])
    if applied is None or _find(item["kind"], item["id"], rest) != applied:
        return None
    reverted = _revert_part("".join(line + "\n" for line in rest), item)
    return edits.replace_lines(text, positions, edits.lines_of(reverted))


def _lines_of_neighbours(lines, item):
    """Return the indexes of the lines that are known to belong to other managed parts."""
    indexes = set()
    for kind, identity in item.get("neighbours", ()):
        find = partial(_find, kind, identity)
        if find(lines) is not None:
            with suppress(LeftInPlace):  # it could be any of several lines
                indexes.update(range(*_span_of_part(lines, find)))
    return indexes


def _revert_part(text, item):
    """Return `text` with one part restored. Raises LeftInPlace.

    The saved edits are reverted if that gives the part its former content. A change by hand between two of pyplay's
    changes breaks that chain. The part is then removed if it did not exist before, or else gets its saved line back.
    """

    def find(lines):
        return _find(item["kind"], item["id"], lines)

    calls = [json_text.read(decode(unpack(packed))) for packed in item["kept"].get("edits", ())]
    reverted = edits.revert_all(text, calls)
    if survey_of(item["kind"]).select is None or part.split(item["id"])[1].startswith("edit:"):
        if reverted is None:
            raise LeftInPlace(CHANGED if calls else "cannot be undone: its previous lines were not saved")
        return reverted
    lines, applied, former = edits.lines_of(text), _fingerprint(item["applied"]), _fingerprint(item["former"])
    if find(lines) == former:
        return text
    if find(lines) != applied:
        raise LeftInPlace(CHANGED)
    if reverted is not None and find(edits.lines_of(reverted)) == former:
        return reverted
    start, end = _span_of_part(lines, find)
    if former is None:
        return "".join(line + "\n" for line in lines[:start] + lines[end:])
    for saved in (edit["old"] for call in calls[:1] for edit in call if len(edit["old"]) == 1):
        for index in range(start, end):
            restored = lines[:index] + saved + lines[index + 1 :]
            if find(restored) == former:
                return "".join(line + "\n" for line in restored)
    raise LeftInPlace("cannot be undone: its previous lines were not saved")


def _span_of_part(lines, find):
    """Return the start and end of the shortest run of lines that contains the whole part. Raises LeftInPlace."""
    if sum(find([line]) is not None for line in lines) > 1:
        raise LeftInPlace("several lines in the file could be the one that pyplay wrote")
    whole = find(lines)
    end = _bisect(len(lines), lambda count: find(lines[:count]) == whole)
    start = end - _bisect(end, lambda count: find(lines[end - count : end]) == whole)
    return start, end


def _bisect(high, is_enough):
    """Return the smallest number from 0 to `high` for which `is_enough` is true."""
    low = 0
    while low < high:
        middle = (low + high) // 2
        low, high = (low, middle) if is_enough(middle) else (middle + 1, high)
    return high
