"""Read the current state of resources given only their kind and identity, for example to detect drift.

A *survey* finds the resources that a module call manages, and describes each one as a `Target`. A resource's
*identity* is its unique name within its kind. `survey` explains the steps.
"""

import os

from pyplay.remote.module_utils.module import ModuleFailed
from pyplay.remote.module_utils.resources import (
    account,
    contents,
    deb,
    mount,
    part,
    path,
    schedule,
    service,
    ssh,
    sysctl,
)
from pyplay.remote.module_utils.resources.survey import Survey, UnobservableError
from pyplay.remote.module_utils.resources.target import Target


def _path(real, wishes):
    target = Target.read("path", real, path.observe(real, wishes.get("content", True)))
    if "inventory" in wishes and (target.before or {}).get("type") == "directory":
        target.contents = {"added": contents.added_to(real, wishes["inventory"])}
    return target


class Observation(Survey):
    """A survey that only reads resources, and skips any that it cannot read.

    The controller lists the resources as (kind, identity, wishes) in `module.terms["observe"]`.
    """

    def targets(self):
        """Return a read-only target for each resource."""
        requested = self.module.terms["observe"]
        observers, targets = self._observers({kind for kind, _, _ in requested}), []
        for kind, identity, wishes in requested:
            try:
                if kind == "path":
                    targets.append(_path(identity, wishes))
                # A `#` in a package's identity means dnf's installroot, which cannot be looked up with dpkg.
                elif kind in observers and not (kind == "package" and "#" in identity):
                    targets.append(Target.read(kind, identity, observers[kind](identity)))
            except (UnobservableError, ModuleFailed, OSError):
                continue
        return targets

    def _observers(self, kinds):
        observers = {
            "authorized_key": lambda identity: part.observe_with(ssh.select_key, identity),
            "cron": lambda identity: schedule.observe(self.module, identity),
            "group": account.observe_group,
            "mount": mount.observe,
            "part": part.observe,
            "service": lambda identity: service.observe(self.module, identity),
            "sysctl": sysctl.observe,
            "user": account.observe_user,
        }
        if kinds & {"package", "selection"} and os.path.exists(deb.STATUS):
            database = deb.Database()
            observers.update(package=database.package, selection=database.selection)
        return observers
