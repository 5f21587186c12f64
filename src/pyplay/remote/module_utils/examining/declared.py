"""The resources of a third-party module: returned by it, or derived from its declaration and arguments."""

import json
import os
import re

from pyplay.remote.module_utils.resources import path
from pyplay.remote.module_utils.resources.part import identity_of
from pyplay.remote.module_utils.resources.real_paths import Paths, UnknownHomeError
from pyplay.remote.module_utils.resources.target import Target, report

_ANYTHING = ["/"]


class Declared:
    """Made before the module runs. `terms["wish"]` is a `pyplay.resources.declarations.DesiredResources`, or None."""

    def __init__(self, terms):
        self.wish, self.paths = terms["wish"], Paths(terms["predicted"])
        self.file = None
        if self.wish and self.wish["file"]:
            try:
                real = self.paths.real(os.path.expandvars(self.wish["file"]))
                self.file = path.path_target(self.paths, real, {} if self.wish["present"] else None)
            except (OSError, UnknownHomeError):  # the module reports the error
                self.wish = None
            else:
                self.file.reads += map(self.paths.real, self.wish["paths"])

    def entries(self, result, check):
        """Return the entries for the module's `result`."""
        returned, wish = result.get("resources"), self.wish
        if isinstance(returned, list) and returned and all(map(_is_entry, returned)):
            entries = [_completed(entry) for entry in returned]
        elif wish is None or result.get("skipped"):
            return []
        elif wish["kind"] == "path":
            self.file.unknown.append("content")
            entries = report([self.file], result, check)
        elif result.get("failed") and not check:
            return []
        else:
            entries = self._inferred(result, check)
        return [dict(entry, endpoint=wish["endpoint"]) for entry in entries] if wish else entries

    def _inferred(self, result, check):
        wish, file = self.wish, self.file
        change = self._change(result)
        after = wish["attributes"] if wish["present"] else None
        before = {"create": None, "none": after}.get(change, {})
        common = {"kind": wish["kind"], "change": change, "before": before, "after": after}
        if file is None:
            return [dict(common, id=name, reads=_ANYTHING, opaque=True) for name in wish["names"]]
        now = {} if check else file.observe() or {}
        if after is not None and "content" in now:
            common["after"] = dict(after, file_content=now["content"])
        common.update(reads=file.reads, writes=file.writes)
        seen = Target.read("path", file.identity, file.before).entry(file.before, check)
        return [dict(common, id=identity_of(file.identity, name)) for name in wish["names"]] + [seen]

    def _change(self, result):
        """Return the change. It is `create` only if that is certain, because pyplay may remove what it created."""
        wish = self.wish
        if not result.get("changed") and not result.get("failed"):
            return "none"
        if not wish["present"]:
            return "remove"
        signs = [re.search(pattern, json.dumps(result.get(key))) for key, pattern in wish["created"].items()]
        new_file = self.file is not None and self.file.before is None
        return "create" if new_file or (any(signs) and len(wish["names"]) == 1) else "update"


def _is_entry(value):
    """Whether `value` is meant for pyplay: k8s_info and others return something else as `resources`."""
    return isinstance(value, dict) and all(isinstance(value.get(key), str) for key in ("kind", "id", "change"))


def _completed(entry):
    """Return an entry with defaults filled in. By default it may affect anything."""
    change = entry["change"]
    same = entry.get("after", entry.get("before", {})) if change in ("none", "read") else {}
    defaults = {"before": None if change == "create" else same, "after": None if change == "remove" else same}
    defaults.update(reads=_ANYTHING, opaque="writes" not in entry)
    return dict(defaults, **entry)
