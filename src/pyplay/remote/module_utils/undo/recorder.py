"""The undo data that a call saves. `pyplay.resources.kept` lists the keys."""

import os
import stat

from pyplay.remote.module_utils import files, json_text
from pyplay.remote.module_utils.undo import crontab, edits
from pyplay.remote.module_utils.undo.packing import MOST_BYTES, decode, encode, pack


def _read(path):
    """Return the content of a small regular file, else None. A link is not followed."""
    try:
        with open(os.open(path, os.O_RDONLY | os.O_NOFOLLOW | os.O_NONBLOCK), "rb") as stream:
            data = stream.read(MOST_BYTES + 1) if stat.S_ISREG(os.fstat(stream.fileno()).st_mode) else None
    except OSError:
        return None
    return data if data is not None and len(data) <= MOST_BYTES else None


def _may_lose_content(target):
    content = (target.before or {}).get("content")
    return content is not None and content != (target.predicted() or {}).get("content")


class Keeper:
    """Saves the state of a survey's `targets` before the module runs."""

    def __init__(self, survey, targets):
        self.survey, self.module = survey, survey.module
        self.parts = {each.identity: each for each in targets if each.kind == getattr(survey, "kind", None)}
        self.former = self._text() if self.parts else None
        self.contents = {
            each.identity: _read(each.identity) for each in targets if each.kind == "path" and _may_lose_content(each)
        }
        self.early = {(each.kind, each.identity): _outside_attributes(each) for each in targets}

    def _text(self):
        """Return the content that the parts are in: empty if there is none, or None if it is not kept."""
        part = next(iter(self.parts.values()))
        if part.kind == "cron" and not part.identity.startswith("/"):
            changes = part.before != part.wanted and not self.module.check_mode
            return (crontab.read(self.module, part.identity.partition("#")[0]) or b"") if changes else None
        return _read(part.writes[0]) if os.path.lexists(part.writes[0]) else b""

    def add_to(self, entries):
        """Add the undo data, as `kept`, to the `entries` that change."""
        changing = [entry for entry in entries if entry["change"] not in ("none", "read")]
        parts = [entry for entry in changing if entry["id"] in self.parts]
        for entry in changing:
            kept = dict(self.early.get((entry["kind"], entry["id"]), {}))
            if entry["kind"] == "path":
                kept.update(self._of_path(entry))
            elif entry["kind"] == "package":
                kept.update(self._of_package(entry))
            elif entry["id"] in self.parts:
                kept.update(self._of_part(entry, alone=len(parts) == 1))
            if kept:
                entry["kept"] = kept

    def _of_path(self, entry):
        old, new = ((entry[side] or {}).get("content") for side in ("before", "after"))
        if entry["before"] is None and any(entry["id"] == part.writes[0] for part in self.parts.values()):
            new = files.digest_of(b"")  # its lines belong to the parts
        kept = {"written": new} if new and new != old else {}
        if old and old != new:
            data = self.contents.get(entry["id"])
            kept["content"] = pack(data) if data is not None and files.digest_of(data) == old else False
        return kept

    def _of_package(self, entry):
        database = getattr(self.survey, "database", None)  # dpkg's, as it was before the call
        return {"configured": True} if entry["before"] is None and database and database.selection(entry["id"]) else {}

    def _of_part(self, entry, alone):
        now = self.module.notes.get("content") if self.module.check_mode else self._text()
        if self.former is None or now is None:
            return {}
        before, after = decode(self.former), now if isinstance(now, str) else decode(now)
        if not alone:
            selector = entry["id"].partition("#")[2]
            before = edits.with_former_lines(before, after, lambda line: self.survey.select(selector, [line]))
        made = edits.between(before, after)
        data = encode(json_text.write(made, str))
        return {"edits": [pack(data)]} if made and len(data) <= MOST_BYTES else {}


def _outside_attributes(target):
    """Return what a change may alter although no attribute of the resource shows it."""
    if target.kind == "sysctl":
        live = _read("/proc/sys/" + target.identity.partition("#")[2].translate(str.maketrans("./", "/.")))
        return {} if live is None else {"live": " ".join(decode(live).split())}
    if target.kind == "checkout" and target.before is None and os.path.isdir(target.identity):
        return {"directory": "used" if os.listdir(target.identity) else "empty"}
    return {}
