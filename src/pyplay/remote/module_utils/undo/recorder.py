"""Save the data that is needed to undo a call's changes later, such as the previous content of a file.

A module call reports one *entry* for each resource that it manages. The undo data goes into that entry under the key
`kept`, and from there into the ledger, the database of applied resources. The controller's package `ledger.resources`
describes and validates its keys.

A *part* is a resource inside a text file, such as a line or a cron job (`resources.part`).
"""

import os
import stat

from pyplay.remote.module_utils import files, json_text, labels, xattrs
from pyplay.remote.module_utils.resources.path import observe
from pyplay.remote.module_utils.resources.target import is_change
from pyplay.remote.module_utils.undo import crontab, edits, ownership
from pyplay.remote.module_utils.undo.packing import MAX_BYTES, decode, encode, pack, pack_xattrs


def _read(path):
    """Return the content of a small regular file, else None. A link is not followed."""
    try:
        with open(os.open(path, os.O_RDONLY | os.O_NOFOLLOW | os.O_NONBLOCK), "rb") as stream:
            data = stream.read(MAX_BYTES + 1) if stat.S_ISREG(os.fstat(stream.fileno()).st_mode) else None
    except OSError:
        return None
    return data if data is not None and len(data) <= MAX_BYTES else None


def _may_lose_content(target):
    content = (target.before or {}).get("content")
    return content is not None and content != (target.predicted() or {}).get("content")


def _is_file(target: object) -> bool:
    return target.kind == "path" and (target.before or {}).get("type") == "file"


def _shows_no_difference(entry: dict, target: object) -> bool:
    before, after = entry["before"], entry["after"]
    return entry["change"] == "update" and set(target.unknown) <= set(after) and after.items() <= before.items()


class UndoRecorder:
    """Saves the state of the resources in `targets`, which `survey` found for the call (`resources.survey`).

    Create the recorder before the module changes anything, and call `add_to` afterwards.
    """

    def __init__(self, survey, targets):
        self.survey, self.module, self.targets = survey, survey.module, targets
        own = [target for target in targets if target.kind == survey.kind]
        self.parts = {target.identity: target for target in own} if hasattr(survey, "select") else {}
        self.old_text = self._read_parts_file() if self.parts else None
        paths = {part.writes[0] for part in self.parts.values() if part.identity.startswith(("/", "~"))}
        self.files_of_parts = {path: observe(path, content=False) for path in paths if os.path.exists(path)}
        self.contents = {
            target.identity: _read(target.identity)
            for target in targets
            if target.kind == "path" and _may_lose_content(target)
        }
        self.found = {path: ownership.as_found(path, self.old_text) for path in paths if os.path.isfile(path)}
        for target in targets:
            if _is_file(target) and not (target.read_only or target.is_as_wanted()):
                self.found[target.identity] = ownership.as_found(target.identity, self.contents.get(target.identity))
        self.empty = [target.identity for target in targets if target.wanted is None and _is_empty_directory(target)]
        labelled = [target for target in targets if target.kind == "path"] if labels.selinux_enabled() else []
        self.labels = {target.identity: labels.read_context(target.identity) for target in labelled}
        self.xattrs = {path: xattrs.read_xattrs(path) for path in self.contents}
        self.extra_state = {(target.kind, target.identity): survey.state_to_save(target) for target in own}

    def _read_parts_file(self):
        """Return the content of the file or crontab that contains the parts.

        Returns b"" if it does not exist, and None if it cannot or need not be saved.
        """
        part = next(iter(self.parts.values()))
        if part.kind == "cron" and not part.identity.startswith("/"):
            changes = part.before != part.wanted and not self.module.check_mode
            return (crontab.read(self.module, part.identity.partition("#")[0]) or b"") if changes else None
        if os.path.islink(part.writes[0]):
            return getattr(self.survey, "linked_text", None)
        return _read(part.writes[0]) if os.path.lexists(part.writes[0]) else b""

    def add_to(self, entries):
        """Add the undo data, under the key `kept`, to those `entries` that report a change."""
        for entry in entries:  # a label is no attribute, so nothing else shows that it has changed
            label = entry["change"] == "none" and entry["kind"] == "path" and self.labels.get(entry["id"])
            if label and label != labels.read_context(entry["id"]):
                entry["change"] = "update"
        changing = [entry for entry in entries if entry["change"] not in ("none", "read")]
        parts = [entry for entry in changing if entry["id"] in self.parts]
        targets = {(target.kind, target.identity): target for target in self.targets}  # as the survey has revised them
        names_nothing = all(target.implied or target.read_only for target in self.targets)
        for entry in changing:
            undo_data = dict(self.extra_state.get((entry["kind"], entry["id"]), {}))
            if entry["kind"] == "path":
                undo_data.update(self._path_data(entry))
            elif entry["kind"] == "package":
                undo_data.update(self._package_data(entry))
            elif entry["kind"] == "checkout" and entry["before"] is None:
                undo_data.update(_clone_data(entry["id"]))
            elif entry["kind"] == "archive" and entry["before"] and not self.module.check_mode:
                undo_data.update(self.survey.overwritten())
            elif entry["id"] in self.parts:
                undo_data.update(self._part_data(entry, alone=len(parts) == 1))
            target = targets[entry["kind"], entry["id"]]
            loss = target.loss or self._lost_attributes(entry)
            if loss:
                undo_data["loss"] = loss
            elif names_nothing and entry["change"] == "update":
                undo_data["loss"] = "no task declares this resource"
            elif not (undo_data or self.survey.exact) and _shows_no_difference(entry, target):
                undo_data["loss"] = "pyplay does not know what the task changes"
            undo_data.update(self.found.get(target.writes[0] if entry["id"] in self.parts else entry["id"], {}))
            if undo_data:
                entry["kept"] = undo_data

    def _lost_attributes(self, entry: dict) -> str:
        """Return the attributes that the path `entry`, or the file of the part `entry`, loses permanently."""
        if entry["kind"] == "path" and entry["change"] == "remove":
            return ", ".join(ownership.only_root_can_set(entry["before"]).values())
        if entry["kind"] == "path" and entry["before"]:
            path, before, after = entry["id"], entry["before"], entry["after"]
            is_rewritten = before.get("content") != after.get("content", before.get("content"))
        elif entry["id"] in self.parts and self.files_of_parts:
            path, before = next(iter(self.files_of_parts.items()))
            after, is_rewritten = observe(path, content=False) or {}, True
        else:
            return ""
        if is_rewritten and self.module.check_mode:
            after = dict(after, **ownership.owners_after_rewrite(path, before))
        return ownership.lost_attributes(before, after)

    def _path_data(self, entry):
        """Return the undo data of a path.

        `recursive` says that the call has changed a directory together with what it holds.
        """
        undo_data = _content_data(entry, self.contents.get(entry["id"]))
        is_new = entry["before"] is None or getattr(self.survey, "linked_text", None) is not None
        if is_new and any(entry["id"] == part.writes[0] for part in self.parts.values()):
            undo_data["written"] = files.digest_of(self.old_text or b"")  # its lines are undone with the parts
        if entry["id"] in self.empty:
            undo_data["directory"] = "empty"
        if entry["before"] and entry["after"] and entry["id"] + "/" in entry.get("writes", ()):
            undo_data["recursive"] = True
        if (entry["after"] or {}).get("type") != "file":  # a new file has kept them
            undo_data.update(pack_xattrs(self.xattrs.get(entry["id"], {})))
        label = self.labels.get(entry["id"])
        new_label = label and labels.read_context(entry["id"])
        if label != new_label:
            undo_data.update(label=":".join(label), new_label=":".join(new_label or ()))
        return undo_data

    def _package_data(self, entry):
        replaced = getattr(self.survey, "replaces", {}).get(entry["id"])
        if replaced and entry["before"] is None:
            return {"replaces": "\n".join(replaced)}
        database = getattr(self.survey, "database", None)  # dpkg's database as it was before the call
        if not database:
            return {}
        if entry["before"] is None:
            return {"configured": True} if database.selection(entry["id"]) else {}
        undo_data = {"automatic": entry["id"] in self.survey.automatic}
        if self.module.check_mode and not entry.get("implied") and database.unavailable(self.module, [entry["id"]]):
            undo_data["unavailable"] = True
        return undo_data

    def _part_data(self, entry, alone):
        now = self.module.notes.get("content") if self.module.check_mode else self._read_parts_file()
        if self.old_text is None or now is None:
            return {}
        before, after = decode(self.old_text), now if isinstance(now, str) else decode(now)
        if not alone:
            selector = entry["id"].partition("#")[2]
            before = edits.with_former_lines(before, after, lambda line: self.survey.select(selector, [line]))
        return edits.undo_data(before, after)


class FileRecorder:
    """Saves the one file that a third-party module's arguments name. `target` is that file before the module runs."""

    def __init__(self, target: object) -> None:
        self.target, self.old = target, b"" if target.before is None else _read(target.identity)
        self.found = ownership.as_found(target.identity, self.old) if _is_file(target) else {}

    def add_to(self, entries: list) -> None:
        """Add the undo data to the changing `entries`, which are the file itself or parts of it."""
        for entry in filter(is_change, entries):
            if entry["kind"] == "path" and entry["id"] == self.target.identity:
                entry["kept"] = dict(_content_data(entry, self.old), **self.found)
                if entry.get("implied"):  # it counts as empty; its lines are undone with the parts
                    entry["kept"]["written"] = files.digest_of(b"")
            elif entry["kind"] != "path":
                entry["kept"] = self._part_data()

    def _part_data(self) -> dict:
        new = _read(self.target.identity)
        if self.old is None or new is None:
            return {}
        sides = pack(encode(json_text.write([self.target.before, self.target.observe()], str)))
        undo_data = edits.undo_data(decode(self.old), decode(new))
        return dict(undo_data, file=sides, **self.found) if undo_data or new == self.old else {}


def _content_data(entry: dict, data: object) -> dict:
    """Return the undo data for the content of the path `entry`, which was `data`.

    `written` is the digest of the new content. `content` is the old content, or False if that could not be saved.
    """
    old, new = ((entry[side] or {}).get("content") for side in ("before", "after"))
    undo_data = {"written": new} if new and new != old else {}
    if old and old != new:
        undo_data["content"] = pack(data) if data is not None and files.digest_of(data) == old else False
    return undo_data


def _is_empty_directory(target: object) -> bool:
    is_directory = (target.before or {}).get("type") == "directory"
    return is_directory and os.access(target.identity, os.R_OK) and not os.listdir(target.identity)


def _clone_data(path: str) -> "dict[str, str]":
    """Return the undo data of a new checkout: the hooks that a template or a filter such as git-lfs has given it."""
    from pyplay.remote.module_utils.undo import hooks  # noqa: PLC0415  # slow to import, and rarely needed

    try:
        digests = sorted(set(hooks.fingerprints(path).values()))
    except OSError:
        return {}
    return {"hooks": " ".join(digests)} if digests else {}
