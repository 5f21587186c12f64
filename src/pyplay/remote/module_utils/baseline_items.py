"""An internal module that reports what a baseline has besides the state of files. See `state.inspection.scanning`.

The keys in `key_files` are always read. With `system`, so are the accounts, their keys, and the packages.

The result has the host's `clock`, and a `report` in JSON. That has the attributes of `access_items.Items`, the
`problems`, and the `origins` of the packages' configuration files. The result's `blocked` has the files of keys and
the watched paths that were not read, by the mount point that does not respond.
"""

import os
import pwd
import time
from contextlib import suppress

from pyplay.remote.module_utils import json_text
from pyplay.remote.module_utils.access_items import Items, add_accounts, add_keys, key_files_of_accounts
from pyplay.remote.module_utils.module import Module
from pyplay.remote.module_utils.mounts import Mounts
from pyplay.remote.module_utils.package_database import UnreadableDatabaseError, has_digest, open_database

TYPE_CHECKING = False
if TYPE_CHECKING:
    from pyplay.remote.module_utils.package_database import Dpkg, Rpm

_PATHS = {"type": "list", "elements": "str", "required": True}
OPTIONS = {
    "options": {
        "directories": _PATHS,
        "ignored": _PATHS,
        "key_files": _PATHS,
        "system": {"type": "bool", "required": True},
    },
    "check_mode": "full",
}


def _with_user(path: str, mounts: Mounts) -> "tuple[str, str]":
    """Return the user and the full path of a file of keys. `path` may start with `~USER`."""
    if path.startswith("~"):
        return path[1:].partition("/")[0], os.path.expanduser(path)
    with suppress(OSError, KeyError):
        if not mounts.blocking(path):
            return pwd.getpwuid(os.stat(path).st_uid).pw_name, path
    return "its user", path


def _add_packages(items: Items, database: "Dpkg | Rpm") -> None:
    for name, package in database.packages().items():
        version = ", ".join(sorted(set(package.versions)))
        items.add("package:" + name, version, version, "dependency" if package.is_dependency else "")
        items.times["package:" + name] = package.changed
        if package.is_held:
            items.add("hold:" + name, "")
    items.times["package:"] = items.times["hold:"] = database.changed
    items.roots += ["package:", "hold:"]


def _origins(database: "Dpkg | Rpm", prefixes: "tuple[str, ...]", mounts: Mounts) -> "dict[str, str]":
    """Return for the configuration files below `prefixes` whether they are the `package`'s, or have `local` edits."""
    origins: "dict[str, str]" = {}
    for path, digest in database.configuration_digests():
        if (path + "/").startswith(prefixes) and origins.get(path) != "package" and not mounts.blocking(path):
            is_equal = has_digest(path, digest)
            if is_equal is not None:
                origins[path] = "package" if is_equal else "local"
    return origins


def run(module: Module) -> dict:
    """Return the result."""
    args, items, clock = module.args, Items(), time.time()
    mounts = Mounts()
    blocked: "dict[str, list[str]]" = {}

    def responds(path: str) -> bool:
        point = mounts.blocking(path)
        if point:
            blocked.setdefault(point, []).append(path)
        return not point

    named = (_with_user(path, mounts) for path in args["key_files"])
    key_files = [(user, path) for user, path in named if path.startswith("/")]
    if args["system"]:
        add_accounts(items)
        key_files = key_files_of_accounts() + key_files
    if args["system"] or args["key_files"]:
        add_keys(items, [(user, path) for user, path in key_files if responds(path)])
        items.closed += ["key:" + point + end for point in blocked for end in "/#"]
    prefixes = tuple(os.path.join(os.path.realpath(each), "") for each in filter(responds, args["directories"]))
    for point in mounts.doubtful:
        if point.startswith(prefixes) and point not in args["ignored"]:
            responds(point)
    origins, problems = {}, []
    database = open_database(module)
    try:
        if database and args["system"]:
            _add_packages(items, database)
        if database:
            origins = _origins(database, prefixes, mounts)
    except UnreadableDatabaseError as error:
        problems.append("the packages cannot be read: %s" % error)
    report = {"roots": items.roots, "closed": items.closed, "times": items.times, "items": items.rows()}
    text = json_text.write(dict(report, origins=origins, problems=problems))
    return {"changed": False, "clock": clock, "report": text, "blocked": blocked}


if __name__ == "__main__":
    from pyplay.remote.module_utils.module import main

    main(run, OPTIONS)
