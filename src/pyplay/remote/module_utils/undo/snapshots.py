"""Save a path before `revert` removes or restores it, so that this can be undone like the change of a task."""

import os
from typing import Any

from pyplay.remote.module_utils import files, json_text, labels, xattrs
from pyplay.remote.module_utils.undo import ownership
from pyplay.remote.module_utils.undo.packing import MAX_BYTES, decode, pack, pack_xattrs, unpack

_TOO_LARGE = "files larger than %d MiB are not backed up" % (MAX_BYTES >> 20)


class Snapshot:
    """The open path `target` with its `attributes`, as it is before check mode simulates its change."""

    def __init__(self, target: Any, attributes: dict) -> None:
        self.target, self.context = target, target.context
        unused = "mode" if attributes["type"] == "link" else "target"
        self.before = {name: value for name, value in attributes.items() if name != unused}
        self.text = self.context.texts.get(target.path)
        self.gone_count = len(self.context.gone)

    def report(self, item: dict) -> None:
        """Report the change that has been simulated for `item`."""
        after, kept, loss = item["former"], {}, ""
        written = self.context.texts.get(self.target.path)
        if written is not self.text:
            kept["written"] = files.digest_of(written)
        if after is None or written is not self.text:
            loss = self._save_content(kept)
        if after is None and self.before["type"] != "link":
            kept.update(pack_xattrs(xattrs.read_xattrs(self.target.handle.name)))
            kept["mtime"] = str(self.target.file_stat.st_mtime_ns)
        if after is not None and self.before["type"] == "file":
            kept.update(ownership.as_found(self.target.handle.name, self.text))
        fields: Any = labels.selinux_enabled() and labels.read_context(self.target.handle.name)
        if fields:
            label = ":".join(fields)
            kept.update(label=label, new_label="" if after is None else item["kept"].get("label", label))
        self.context.report(item, self.before, after, kept, loss)

    def _save_content(self, kept: dict) -> str:
        """Add what the path holds to `kept`. Return what cannot be saved."""
        kind, name, file_stat = self.before["type"], self.target.handle.name, self.target.file_stat
        if kind == "directory":
            kept["directory"] = "empty"
            return "the directory's contents are not backed up" if len(self.context.gone) > self.gone_count + 1 else ""
        if kind != "file":
            return "" if kind == "link" else "special files are not backed up"
        kept["content"] = False
        if (file_stat.st_size if self.text is None else len(self.text)) > MAX_BYTES:
            return _TOO_LARGE
        if not os.access(name, os.R_OK):
            return "its content cannot be read for a backup"
        if self.context.saves:
            data = files.read_bytes(name) if self.text is None else self.text
            kept["content"], self.before["content"] = pack(data), files.digest_of(data)
        return "the hard link is restored as a separate copy" if file_stat.st_nlink > 1 else ""


def restore_metadata(file: Any, kept: dict) -> None:
    """Give `file`, a descriptor or the path of one, the time and extended attributes in the undo data `kept`."""
    if "mtime" in kept:  # `unarchive` compares it
        os.utime(file, ns=(int(kept["mtime"]), int(kept["mtime"])))
    values: Any = json_text.read(decode(unpack(kept["xattrs"]))) if "xattrs" in kept else {}
    for name, value in values.items():
        os.setxattr(file, name, unpack(value))
