"""Work out the resource entries of a third-party module's call.

Such a module has no survey. It may return its own entries under `resources`. Otherwise they are inferred from a
*declaration*, which says which of the module's arguments name its resource (`pyplay.resources.declarations`).
"""

import json
import os
import re

from pyplay.remote.module_utils.resources import path
from pyplay.remote.module_utils.resources.part import identity_of
from pyplay.remote.module_utils.resources.real_paths import Paths, UnknownHomeError
from pyplay.remote.module_utils.resources.target import Target, make_entries

_ANYTHING = ["/"]


class DeclaredResources:
    """The resources of one call. Create this before the module runs, so that it can observe the earlier state.

    `terms["wish"]` says what the call's arguments ask for according to the declaration, or is None without one.
    """

    def __init__(self, terms):
        self.desired, self.paths = terms["wish"], Paths(terms["predicted"])
        self.file = None
        if self.desired and self.desired["file"]:
            try:
                real = self.paths.real(os.path.expandvars(self.desired["file"]))
                self.file = path.path_target(self.paths, real, {} if self.desired["present"] else None)
            except (OSError, UnknownHomeError):  # the module reports the error
                self.desired = None
            else:
                self.file.reads += map(self.paths.real, self.desired["paths"])

    def entries(self, result, check):
        """Return the entries for the module's `result`."""
        returned, desired = result.get("resources"), self.desired
        if isinstance(returned, list) and returned and all(map(_is_entry, returned)):
            entries = [_with_defaults(entry) for entry in returned]
        elif desired is None or result.get("skipped"):
            return []
        elif desired["kind"] == "path":
            self.file.unknown.append("content")
            entries = make_entries([self.file], result, check)
        elif result.get("failed") and not check:
            return []
        else:
            entries = self._infer_entries(result, check)
        return [dict(entry, endpoint=desired["endpoint"]) for entry in entries] if desired else entries

    def _infer_entries(self, result, check):
        desired, file = self.desired, self.file
        change = self._infer_change(result)
        after = desired["attributes"] if desired["present"] else None
        before = {"create": None, "none": after}.get(change, {})
        common = {"kind": desired["kind"], "change": change, "before": before, "after": after}
        if file is None:
            return [dict(common, id=name, reads=_ANYTHING, opaque=True) for name in desired["names"]]
        now = {} if check else file.observe() or {}
        if after is not None and "content" in now:
            common["after"] = dict(after, file_content=now["content"])
        common.update(reads=file.reads, writes=file.writes)
        file_entry = Target.read("path", file.identity, file.before).entry(file.before, check)
        return [dict(common, id=identity_of(file.identity, name)) for name in desired["names"]] + [file_entry]

    def _infer_change(self, result):
        """Return the kind of change.

        It is `create` only if that is certain, because pyplay may later remove what it created.
        """
        desired = self.desired
        if not result.get("changed") and not result.get("failed"):
            return "none"
        if not desired["present"]:
            return "remove"
        creation_signs = [
            re.search(pattern, json.dumps(result.get(key))) for key, pattern in desired["created"].items()
        ]
        new_file = self.file is not None and self.file.before is None
        return "create" if new_file or (any(creation_signs) and len(desired["names"]) == 1) else "update"


def _is_entry(value):
    """Whether `value` is a resource entry. Some modules, such as k8s_info, return unrelated data under `resources`."""
    return isinstance(value, dict) and all(isinstance(value.get(key), str) for key in ("kind", "id", "change"))


def _with_defaults(entry):
    """Fill in the fields that a module's own entry omits. The defaults assume that it may read and affect anything."""
    change = entry["change"]
    same = entry.get("after", entry.get("before", {})) if change in ("none", "read") else {}
    defaults = {"before": None if change == "create" else same, "after": None if change == "remove" else same}
    defaults.update(reads=_ANYTHING, opaque="writes" not in entry)
    return dict(defaults, **entry)
