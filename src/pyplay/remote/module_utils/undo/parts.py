"""Undo changes to *parts* of text files: lines, blocks, keys, cron jobs, kernel parameters and mounts.

An `item` describes one part to undo. `revert` lists its keys.
"""

import os
import re
from contextlib import suppress
from functools import partial

from pyplay.remote.module_utils import files, json_text, replacing
from pyplay.remote.module_utils.resources import described_parts, part
from pyplay.remote.module_utils.resources.kinds import survey_of
from pyplay.remote.module_utils.undo import crontab, edits, paths
from pyplay.remote.module_utils.undo.context import DONE, GONE, Changed, LeftInPlace, Missing, OpenPath
from pyplay.remote.module_utils.undo.packing import decode, encode, unpack

_FIRST_WORD = re.compile(r"^\s*([^\s=:]+)", re.MULTILINE)


def undo(context, item):
    """Restore the part that `item` describes, and return DONE or GONE. Raises LeftInPlace, OSError or ModuleFailed.

    For a kernel parameter or a mount, this also restores the state of the running system.
    """
    name, selector = part.split(item["id"])
    if item["kind"] == "cron" and not name.startswith("/"):
        return _undo_in_crontab(context, item, name)
    if name.startswith("~"):  # the user is gone, but the home may remain
        name = item.get("recorded_file")
        if not name or item["returns"]:
            return _without_file(item)
    elif item["id"].startswith("~"):
        home = os.path.expanduser(item["id"].partition("/")[0])
        name = os.path.join(os.path.realpath(home), os.path.relpath(name, home))
    undo_live_state = partial(survey_of(item["kind"]).undo_live_state, context, item, selector)
    with OpenPath(context, name) as file:
        if file.file_stat is None:
            return _without_file(item)
        original = file.original()
        old = context.texts.get(name, original.data)
        new = encode(former_text(decode(old), item))
        changed = not item["returns"] and undo_live_state()
        if context.check:
            _simulate(context, item, name, old, new)
        elif new != old:
            replacing.replace_content(name, new, original=original)
            context.edited = [name, files.digest_of(old), files.digest_of(new)]
    if item["returns"]:  # a mount needs its line
        changed = undo_live_state()
    if "file" in item["kept"]:
        changed = _undo_file(context, item, name, new)
    return DONE if changed or new != old else GONE


def expect_removal(context: object, item: dict) -> str:
    """In check mode, note the text that a third-party module leaves when it removes `item`, and return DONE."""
    path, name = part.split(item["id"])
    with OpenPath(context, path) as file:
        lines = decode(context.texts.get(path, file.original().data)).splitlines(True) if file.file_stat else []
    context.texts[path] = encode("".join(described_parts.without(item["kind"], name, lines)))
    return DONE


def _without_file(item: dict) -> str:
    if item["returns"]:
        raise Missing
    return GONE


def _simulate(context: object, item: dict, name: str, old: bytes, new: bytes) -> None:
    """In check mode, note and report that the text `name` changes from `old` to `new`."""
    kept = edits.undo_data(decode(old), decode(new))
    loss = "its lines are too long to back up" if new != old and not kept else ""
    kept.update(survey_of(item["kind"]).live_state(part.split(item["id"])[1]))
    before = _as_found(item, decode(old)) if item["force"] else item["applied"]
    if (before or {}).get("in_fstab") is False:
        loss = "the mount is not in any fstab file"
    context.report(item, before, item["former"], kept, loss)
    if new != old:
        context.show(old, new)
        context.texts[name] = new


def _as_found(item: dict, text: str) -> dict:
    """Return the attributes that the part has in `text`, whoever has written it."""
    select = survey_of(item["kind"]).select
    return dict(item["applied"], **(select(part.split(item["id"])[1], edits.lines_of(text)) or {}))


def _undo_file(context: object, item: dict, name: str, text: bytes) -> bool:
    """Undo what a third-party module has done to a part's file, which now holds `text`. Return whether it changes."""
    before, after = json_text.read(decode(unpack(item["kept"]["file"])))
    if before is None and text:
        return False
    context.shows_diff = False
    file = {"id": name, "former": before, "applied": after, "kept": {"written": files.digest_of(text)}}
    return paths.undo(context, dict(file, found=before)) == DONE


def _undo_in_crontab(context, item, user):
    old = context.texts[user] if user in context.texts else crontab.read(context.module, user) or b""
    new = encode(former_text(decode(old), item))
    if context.check:
        _simulate(context, item, user, old, new)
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
    if item.get("force"):
        item = dict(item, applied=_as_found(item, text))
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
    if part.split(item["id"])[1].startswith("edit:"):
        if edits.are_reverted(text, calls[0]) if calls else "file" in item["kept"]:
            return text
        if reverted is None or _may_be_set_again(text, calls, item):
            raise Changed() if calls else LeftInPlace("cannot be undone: its previous lines were not saved")
        return reverted
    lines, applied, former = edits.lines_of(text), _fingerprint(item["applied"]), _fingerprint(item["former"])
    if find(lines) == former:
        return text
    is_reverted = reverted is not None and find(edits.lines_of(reverted)) == former
    # A host's entry also has its revoked keys, which outlast the removal of the others.
    if find(lines) != applied and not (is_reverted and item["kind"] == "known_host"):
        raise Changed
    if is_reverted:
        return reverted
    if applied is None:
        return _appended(lines, calls, item)
    if former is None and item["kind"] in ("authorized_key", "known_host"):
        return _without_keys(lines, find)
    start, end = _span_of_part(lines, find)
    if former is None:
        return "".join(line + "\n" for line in lines[:start] + lines[end:])
    for saved in (edit["old"] for call in calls[:1] for edit in call if len(edit["old"]) == 1):
        for index in range(start, end):
            restored = lines[:index] + saved + lines[index + 1 :]
            if find(restored) == former:
                return "".join(line + "\n" for line in restored)
    raise LeftInPlace("cannot be undone: its previous lines were not saved")


def _without_keys(lines: list, find: object) -> str:
    """Return the text without the keys that `find` selects. A revocation stays, unless nothing else is selected."""
    selected = {line for line in lines if find([line]) is not None}
    keys = {line for line in selected if not line.lstrip().startswith("@revoked")} or selected
    return "".join(line + "\n" for line in lines if line not in keys)


def _may_be_set_again(text: str, calls: list, item: dict) -> bool:
    """Whether a third-party module's removed part may be back: its file has changed, and a line has its first word."""
    if "file" not in item["kept"] or item["applied"] is not None:
        return False
    _, after = json_text.read(decode(unpack(item["kept"]["file"])))
    removed = "\n".join(line for edit in calls[0] for line in edit["old"])
    is_edited = files.digest_of(encode(text)) != after.get("content")
    return is_edited and not set(_FIRST_WORD.findall(removed)).isdisjoint(_FIRST_WORD.findall(text))


def _appended(lines: list, calls: list, item: dict) -> str:
    """Return the text with a removed part at its end. Raises LeftInPlace if the part's place may matter."""
    saved = [line for call in calls[:1] for edit in call for line in edit["old"]]
    if not saved:
        raise LeftInPlace("cannot be undone: its previous lines were not saved")
    if item["kind"] == "part" or _find(item["kind"], item["id"], saved) != _fingerprint(item["former"]):
        raise Missing
    return "".join(line + "\n" for line in lines + saved)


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
