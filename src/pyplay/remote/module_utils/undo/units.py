"""Check whether a removal would delete the unit file of a service that a task still manages."""

import os

from pyplay.remote.module_utils.undo.context import LeftInPlace

_FOLDERS = (
    "/etc/systemd/system/",
    "/lib/systemd/system/",
    "/usr/lib/systemd/system/",
    "/usr/local/lib/systemd/system/",
)


def _real(path):
    return os.path.join(os.path.realpath(os.path.dirname(path)), os.path.basename(path))


def _files_of(unit):
    """Return the files that define a unit: its own, the template of an instance, or an init script."""
    stem, _, suffix = unit.rpartition(".")
    names = [unit] + ([stem.partition("@")[0] + "@." + suffix] if "@" in stem else [])
    paths = [folder + name for folder in _FOLDERS for name in names] + ["/etc/init.d/" + (stem or unit)]
    return {_real(path) for path in paths if os.path.isfile(path)}


def defined_by(paths: list) -> list:
    """Return the units that have no other file than some of `paths`."""
    removed = {_real(path) for path in paths if "/systemd/" in path or "/init.d/" in path}
    names = {os.path.basename(path) + (".service" if "/init.d/" in path else "") for path in removed}
    return sorted(name for name in names if set() < _files_of(name) <= removed)


def running(module: object, paths: list) -> list:
    """Return the units that have no other file than some of `paths`, and are active."""
    names = defined_by(paths)
    if not names or not os.path.isdir("/run/systemd/system"):
        return []
    return [name for name in names if module.run_command(["systemctl", "is-active", "--quiet", "--", name])[0] == 0]


def needed_by_service(item, paths):
    """Return a LeftInPlace if removing `paths` would leave a service without any unit file, else None.

    `item` describes the resource that is being removed (see `revert`). `item["neighbours"]` lists the services to
    check.
    """
    removed = {_real(path) for path in paths if "/systemd/" in path or "/init.d/" in path}
    for unit in (name for kind, name in item.get("neighbours", ()) if kind != "package"):
        defining = _files_of(unit)
        if defining and defining <= removed:
            return LeftInPlace("service %s needs it" % unit, [unit])
    return None
