"""Surveys for the resource kinds `authorized_key` and `known_host`.

Their identities are `FILE#FINGERPRINT` and `FILE#HOST TYPE`, where TYPE is the key type.
"""

import base64
import hashlib
import os
from functools import partial

from pyplay.remote.module_utils import accounts, files, host_key_lines, replacing
from pyplay.remote.module_utils.resources import part
from pyplay.remote.module_utils.resources.path import path_target, want_attributes, with_parents
from pyplay.remote.module_utils.resources.survey import local_paths


def _fingerprint(line):
    """Return the fingerprint of the key in `line`, as ssh-keygen shows it. Returns None if the line holds no key."""
    fields = [] if line.lstrip().startswith("#") else line.split()
    keys = [data for kind, data in zip(fields, fields[1:]) if kind.startswith(("ssh-", "ecdsa-", "sk-"))]
    if not keys:
        return None
    text = next((key for key in keys if key.startswith("AAAA")), keys[0])
    try:
        data = base64.b64decode(text)
    except ValueError:
        data = text.encode("utf-8", "surrogateescape")
    return "SHA256:" + base64.b64encode(hashlib.sha256(data).digest()).decode().rstrip("=")


def _select_key(fingerprint, lines):
    """Return the attributes of the key with this fingerprint."""
    return part.content_of([line for line in lines if _fingerprint(line) == fingerprint])


class AuthorizedKeys(part.PartSurvey):
    """The survey for the module `authorized_key`.

    In identities, the default file is written `~USER/.ssh/authorized_keys`, because the user may not exist yet.
    """

    kind = "authorized_key"
    select = staticmethod(_select_key)
    exact = False

    def targets(self):
        """Return the task's keys, and any keys that the option `exclusive` removes.

        The file and its directory are included if the module may change them.
        """
        args, entry = self.args, accounts.find_user(self.args["user"])
        default_path = os.path.join(entry.pw_dir if entry else "/home/" + args["user"], ".ssh/authorized_keys")
        real = self.paths.real(args["path"] or default_path, args["follow"])
        shown = (
            "~%s/.ssh/authorized_keys" % args["user"] if real == self.paths.real(default_path, args["follow"]) else real
        )
        parsed = self.code["requested_keys"](self.module)
        requested = sorted({_fingerprint(key.line()) for key in parsed})
        keys = [self.part(real, fingerprint, shown) for fingerprint in requested]
        if args["exclusive"] and self.present:
            for other in sorted(
                set(map(_fingerprint, replacing.Original(real).text().splitlines())) - {None, *requested}
            ):
                keys.append(self.part(real, other, shown))
                keys[-1].wanted, keys[-1].implied = None, True
        for key in keys:
            key.need("user", args["user"], entry is not None)
            key.reads += local_paths(args["key"]) + ([] if entry else ["/etc/passwd"])
        if entry is None or not self.present or not keys:
            return keys
        if not args["manage_dir"]:
            return self.with_file(keys, creates=True, makes_parents=True)
        directory = path_target(self.paths, os.path.dirname(real), {"type": "directory"}, implied=True)
        lines = files.lines_of(replacing.Original(real).text())
        if self.code["edit"](lines, parsed, args) != lines:
            want_attributes(directory, {"owner": args["user"], "group": files.group_name(entry.pw_gid), "mode": "0700"})
        keys[0].reads.append(directory.identity)
        return with_parents(self.paths, directory) + self.with_file(keys, creates=True)

    @classmethod
    def observer(cls, _module):
        """Read a key from its file."""
        return lambda identity: part.observe_with(cls.select, identity)


def _select_host(selector: str, lines: list, server: str = "") -> "dict | None":
    """Return the attributes of a host's keys. If the selector names a key type, only keys of that type count.

    `server` is the host's name as a task has spelled it, which matters only for a hashed line.
    """
    name, _, kind = selector.partition(" ")
    rows = filter(None, map(host_key_lines.parse, lines))
    own = [row for row in rows if host_key_lines.matches_host(row[1], server or name) and kind in ("", row[2])]
    return part.content_of([" ".join((row[0], name, row[3])) for row in own])


class KnownHost(part.PartSurvey):
    """The survey for the module `known_hosts`."""

    kind = "known_host"
    select = staticmethod(_select_host)
    exact = False

    def targets(self):
        """Return the host's key, and the file if that is new or replaces a link."""
        self.select = partial(_select_host, server=self.args["name"])
        kinds = {row[2] for row in map(host_key_lines.parse, (self.args["key"] or "").split("\n")) if row}
        selector = self.args["name"].lower() + (" " + kinds.pop() if len(kinds) == 1 else "")
        real = self.paths.real(self.args["path"], follow=False)
        if self.paths.type(real) == "link":
            original = replacing.Original(real)
            lines = files.lines_of(original.text())
            if self.code["edit"](self.module, lines) != lines:
                self.linked_text = original.data or b""
                return [path_target(self.paths, real, {"type": "file"}, implied=True), self.part(real, selector)]
        target = self.part(self.paths.real(self.args["path"]), selector)
        return self.with_file([target], creates=self.present, makes_parents=True)

    def revise(self, targets, result):
        """Add the attributes that the key will have.

        If the option `hash_host` is set, the line gets a random salt, so the file's digest cannot be predicted.
        """
        self.module.notes["content"] = result["diff"]["after"]
        super().revise(targets, result)
        if self.args["hash_host"]:
            targets[-1].derived.pop("file_content", None)
