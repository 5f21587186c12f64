"""Work out which resources a call of a third-party module manages.

The result is a list of *entries*, each with the state of one resource before and after the call. Built-in modules have
code that reads this state, but third-party modules do not. A third-party module may return its own entries under the
key `resources`. Otherwise the entries are inferred from a *declaration*, which says which of the module's arguments
name its resource (`ledger.resources.declarations`).
"""

import json
import os
import re

from pyplay.remote.module_utils import edit_lock, files
from pyplay.remote.module_utils.examining import existence, ufw
from pyplay.remote.module_utils.resources import described_parts, path
from pyplay.remote.module_utils.resources.part import identity_of
from pyplay.remote.module_utils.resources.real_paths import Paths, UnknownHomeError
from pyplay.remote.module_utils.resources.target import Target, make_entries

_ANYTHING = ["/"]


class DeclaredResources:
    """The resources of one call. Create this object before the module runs, so that it sees the earlier state.

    `terms` holds the controller's instructions for the call. `terms["wish"]` is the desired state, which the controller
    derived from the declaration and the call's arguments. It is None if the module has no declaration. `args` are those
    arguments.
    """

    def __init__(self, terms, args, check):
        self.desired, self.paths = terms["wish"], Paths(terms["predicted"])
        self.file = self.access_rules = None
        whole_file = self.desired and self.desired["whole_file"]
        self.is_new = bool(whole_file) and os.path.isabs(whole_file) and not os.path.lexists(whole_file)
        self.ufw = ufw.Rules() if self.desired and self.desired["kind"] == "ufw_rule" else None
        if self.desired and self.desired["file"]:
            try:
                real = self.paths.real(os.path.expandvars(self.desired["file"]), follow=not self.desired["link"])
                if not check:
                    edit_lock.hold(real)  # or another call's edit could be taken for this one's
                self.file = path.path_target(self.paths, real, {} if self.desired["present"] else None)
            except (OSError, UnknownHomeError):  # the module reports the error
                self.desired = None
            else:
                self.is_new = self.file.before is None
                if self.desired["kind"] == "postgresql_access_rule" and not check:
                    self.access_rules = _count_rules(real)
                self.file.reads += map(self.paths.real, self.desired["paths"])
        if self.desired and self.desired["present"] and not self.is_new:
            file = self.file.identity if self.file else ""
            self.is_new = existence.is_missing(self.desired["kind"], self.desired["names"][0], args, file)

    def entries(self, result, check):
        """Return the entries for the module's `result`."""
        returned, desired = result.get("resources"), self.desired
        if check and desired and desired["kind"] == "locale" and not (result.get("failed") or result.get("skipped")):
            # The check mode of `locale_gen` reports no change, whatever the host has.
            installed = _installed_locales()
            has_each = [_normal_locale(name) in installed for name in desired["names"]]
            result["changed"] = all(has_each) != desired["present"]
        if isinstance(returned, list) and returned and all(map(_is_entry, returned)):
            entries = [_with_defaults(entry) for entry in returned]
        elif desired is None or result.get("skipped"):
            return []
        elif desired["kind"] == "path":
            self.file.unknown.append("target" if desired["link"] else "content")
            self.file.opaque = desired["link"]  # a module that switches a link may do more, such as delete old targets
            entries = make_entries([self.file], result, check)
        elif result.get("failed") and not check:
            return []
        else:
            entries = self._infer_entries(result, check)
        return [dict(entry, endpoint=desired["endpoint"]) for entry in entries] if desired else entries

    def _infer_entries(self, result, check):
        """Return an entry for each resource that the declaration names. If they are in a file, add an entry for it."""
        desired, file = self.desired, self.file
        now = {} if check or file is None else file.observe() or {}
        changes = [self._infer_change(name, result, check) for name in desired["names"]]
        if self.access_rules is not None and _count_rules(file.identity) - self.access_rules < changes.count("create"):
            # Releases of `postgresql_pg_hba` such as 3.9 say that they add a rule even if it exists.
            changes = ["update" if change == "create" else change for change in changes]
        entries = []
        for name, change in zip(desired["names"], changes):
            after = desired["attributes"] if desired["present"] else None
            before = {"create": None, "none": after}.get(change, {})
            entry = {"kind": desired["kind"], "id": name, "change": change, "before": before, "after": after}
            entry.update(needs=desired["needs"], reads=_ANYTHING, opaque=file is None)
            if file is not None:
                entry.update(id=identity_of(file.identity, name), reads=file.reads, writes=file.writes)
            if after is not None and "content" in now:
                entry["after"] = dict(after, file_content=now["content"])
            if change != "none" and "content" in now and "content" in (file.before or ()):
                entry["edit"] = [file.before["content"], now["content"]]
            if self.ufw and check and change == "remove" and self.ufw.ends_login(result):
                entry["kept"] = {"admits_login": True}
            entries.append(entry)
        if file and desired["kind"] in described_parts.KINDS and file.before is None and "create" in changes:
            # The file goes with its last part. It is not known what text other modules leave behind.
            file.implied, file.wanted, file.unknown = True, {"type": "file"}, ["content"]
            entries.insert(0, file.entry(file.predicted() if check else now, check))
        elif file is not None:
            entries.append(Target.read("path", file.identity, file.before).entry(file.before, check))
        return entries

    def _infer_change(self, name, result, check):
        """Return the change of the resource `name`: `none`, `create`, `update` or `remove`.

        pyplay may later remove a resource that it created, so `create` is returned only if the resource is certainly
        new.
        """
        desired = self.desired
        if not result.get("changed") and not result.get("failed"):
            return "none"
        if not desired["present"]:
            return "remove"
        signs = desired["created"].get(name, {})
        is_new = self.is_new or any(re.search(signs[key], json.dumps(result.get(key))) for key in signs)
        return "create" if is_new or (self.ufw and self.ufw.has_gained(result, check)) else "update"


def _count_rules(file: str) -> int:
    """Return the number of lines in `file` that are neither empty nor comments."""
    return len(re.findall(rb"(?m)^[ \t]*[^#\s]", files.read_bytes(file))) if os.access(file, os.R_OK) else 0


def _installed_locales() -> set:
    import subprocess  # noqa: PLC0415  # few tasks manage locales

    listed = subprocess.run(["locale", "-a"], stdout=subprocess.PIPE, check=False).stdout  # as the module
    return set(map(_normal_locale, listed.decode("utf-8", "replace").split()))


def _normal_locale(name: str) -> str:
    """Return a spelling that is the same for `de_DE.UTF-8` and `de_DE.utf8`."""
    return name.lower().replace("-", "")


def _is_entry(value):
    """Whether `value` is a resource entry. Some modules, such as k8s_info, return unrelated data under `resources`."""
    return isinstance(value, dict) and all(isinstance(value.get(key), str) for key in ("kind", "id", "change"))


def _with_defaults(entry):
    """Fill in the fields that a module omitted from its entry. By default, the call may read and affect anything."""
    change = entry["change"]
    same = entry.get("after", entry.get("before", {})) if change in ("none", "read") else {}
    defaults = {"before": None if change == "create" else same, "after": None if change == "remove" else same}
    defaults.update(reads=_ANYTHING, opaque="writes" not in entry)
    return dict(defaults, **entry)
