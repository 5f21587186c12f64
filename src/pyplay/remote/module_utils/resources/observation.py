"""Observing resources using only kind and identity, without the arguments that made them."""

import os

from pyplay.remote.module_utils.module import ModuleFailed
from pyplay.remote.module_utils.resources import account, deb, mount, part, path, schedule, service, ssh, sysctl
from pyplay.remote.module_utils.resources.survey import Survey, UnobservableError
from pyplay.remote.module_utils.resources.target import Target


class Observation(Survey):
    """Reports each resource that the terms list as `observe`, if it can be observed."""

    def targets(self):
        """Return the resources as reads."""
        asked = self.module.terms["observe"]
        observers, targets = self._observers({kind for kind, _ in asked}), []
        for kind, identity in asked:
            try:
                if kind in observers and not (kind == "package" and "#" in identity):  # dpkg knows no installroot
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
            "path": path.observe,
            "service": lambda identity: service.observe(self.module, identity),
            "sysctl": sysctl.observe,
            "user": account.observe_user,
        }
        if kinds & {"package", "selection"} and os.path.exists(deb.STATUS):
            database = deb.Database()
            observers.update(package=database.package, selection=database.selection)
        return observers
