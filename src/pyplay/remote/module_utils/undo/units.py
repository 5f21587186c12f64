"""Restore the links to a unit, and check whether a removal would delete the unit file of a managed service."""

import json
import os

from pyplay.remote.module_utils import systemd
from pyplay.remote.module_utils.undo.context import DONE, GONE, LeftInPlace
from pyplay.remote.module_utils.undo.packing import decode, unpack

_FOLDERS = (
    "/etc/systemd/system/",
    "/lib/systemd/system/",
    "/usr/lib/systemd/system/",
    "/usr/local/lib/systemd/system/",
)


def _real(path):
    return os.path.join(os.path.realpath(os.path.dirname(path)), os.path.basename(path))


def files_of(unit):
    """Return the files that define a unit: its own, the template of an instance, or an init script."""
    stem, _, suffix = unit.rpartition(".")
    names = [unit] + ([stem.partition("@")[0] + "@." + suffix] if "@" in stem else [])
    paths = [folder + name for folder in _FOLDERS for name in names] + ["/etc/init.d/" + (stem or unit)]
    return {_real(path) for path in paths if os.path.isfile(path)}


def defined_by(paths: list) -> list:
    """Return the units that have no other file than some of `paths`."""
    removed = {_real(path) for path in paths if "/systemd/" in path or "/init.d/" in path}
    names = {os.path.basename(path) + (".service" if "/init.d/" in path else "") for path in removed}
    return sorted(name for name in names if set() < files_of(name) <= removed)


def running(module: object, paths: list) -> list:
    """Return the units that have no other file than some of `paths`, and are active."""
    names = defined_by(paths)
    if not names or not os.path.isdir("/run/systemd/system"):
        return []
    return [name for name in names if module.run_command(["systemctl", "is-active", "--quiet", "--", name])[0] == 0]


def set_links(context: object, item: dict) -> str:
    """Give the unit `item["id"]` the `links` that it had. Return DONE or GONE.

    The `scope` is `all`, `definition` for only the link that is its unit file, or `dangling` to delete only the new
    links that lead nowhere.
    """
    unit, scope = item["id"], item["scope"]
    units, former = json.loads(decode(unpack(item["links"]))) if item["links"] else ([unit], {})
    now = systemd.links_to(units)
    surplus = [path for path in now if path not in former and scope != "definition"]
    surplus = [path for path in surplus if scope == "all" or not os.path.exists(path)]
    missing = [path for path in former if scope == "all" or (scope == "definition" and path == systemd.LINKS + unit)]
    missing = [path for path in missing if os.path.normpath(path).startswith(systemd.LINKS)]
    missing = [path for path in missing if not os.path.lexists(path)]
    if not (surplus or missing):
        return GONE
    if not context.check:
        for path in surplus:
            os.unlink(path)
        for path in missing:
            os.makedirs(os.path.dirname(path), 0o755, exist_ok=True)
            os.symlink(former[path], path)
        if not systemd.is_offline():
            context.module.run_command(["systemctl", "daemon-reload"])
    return DONE


def needed_by_service(item, paths):
    """Return a LeftInPlace if removing `paths` would leave a service without any unit file, else None.

    `item` describes the resource that is being removed (see `revert`). `item["neighbours"]` lists the services to
    check.
    """
    removed = {_real(path) for path in paths if "/systemd/" in path or "/init.d/" in path}
    for unit in (name for kind, name in item.get("neighbours", ()) if kind != "package"):
        defining = files_of(unit)
        if defining and defining <= removed:
            return LeftInPlace("service %s needs it" % unit, [unit])
    return None
