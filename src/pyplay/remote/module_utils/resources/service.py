"""Surveys for the resource kind `service`.

Under systemd, the identity is the unit's canonical name, such as `ssh.service`. It is prefixed with `USER/` for the
scope `user`, and with `global/` for the scope `global`.
"""

import os

from pyplay.remote.module_utils import files, json_text, systemd
from pyplay.remote.module_utils.module import LACKS, ModuleFailed
from pyplay.remote.module_utils.resources.survey import Survey, UnobservableError, with_values
from pyplay.remote.module_utils.resources.target import Target

_DEFAULTS = {"scope": "system", "no_block": False, "force": False}


def _has_systemd():
    return os.path.isdir("/run/systemd/system")


def _folder_of(scope):
    return "system" if scope == "system" else "user"


def _unit_files(unit, scope):
    """Return the paths at which `unit` may be defined. The first is the one in /etc."""
    roots = ["/etc", "/run", "/lib", "/usr/lib"]
    if scope != "system":
        roots.append(os.path.expanduser("~/.config"))
    return ["%s/systemd/%s/%s" % (root, _folder_of(scope), unit) for root in roots]


def _attributes(manager, status):
    """Return the attributes of the unit that has `status`, or None if it does not exist."""
    if status.get("LoadState") == "not-found" and not status.get("UnitFileState") and not systemd.is_running(status):
        return None
    is_masked = "masked" in (status.get("LoadState"), status.get("UnitFileState"))
    return {
        "state": "started" if systemd.is_running(status) else "stopped",
        "enabled": not is_masked and systemd.is_enabled(manager),  # `status` is as of systemd's last reload
        "masked": is_masked,
    }


def observe(module, identity):
    """Return the attributes of a system-wide systemd unit. Raises UnobservableError for any other service."""
    if "/" in identity or not _has_systemd():
        raise UnobservableError
    manager = systemd.Systemd(module.copy_with(name=identity, **_DEFAULTS))
    return _attributes(manager, manager.show())


class Service(Survey):
    """The survey for the modules `service`, `systemd` and `systemd_service`.

    A task that only restarts or reloads manages no resource.
    """

    kind = "service"
    has_side_effects = True

    def targets(self):
        """Return the service."""
        args = self.args
        if not args["name"]:
            return []
        wanted = with_values(args, "enabled", "masked")
        if args["state"] in ("started", "stopped"):
            wanted["state"] = args["state"]
        target = self._target(wanted)
        if not wanted:
            return [Target.read("service", target.identity, reads=target.reads)]
        # Starting or stopping a service runs its code, whose effects on the machine no plan can foresee.
        target.opaque = args["state"] is not None
        return [target]

    @classmethod
    def observer(cls, module):
        """Read a unit by its name."""
        return lambda identity: observe(module, identity)

    def state_to_save(self, target: Target) -> dict:
        """If a system unit is enabled or disabled, return its name, those of its `Also=`, and the links to them."""
        from pyplay.remote.module_utils.undo.packing import encode, pack  # noqa: PLC0415  # only for a change

        enabled = (target.wanted or {}).get("enabled")
        if enabled in (None, (target.before or {}).get("enabled")) or "/" in target.identity or not _has_systemd():
            return {}
        _, text, _ = self.module.run_command(["systemctl", "cat", "--", target.identity])
        also = [line.partition("=")[2] for line in text.splitlines() if line.startswith("Also=")]
        units = [target.identity, *" ".join(also).split()]
        return {"links": pack(encode(json_text.write([units, systemd.links_to(units)], str)))}

    def _target(self, wanted):
        """Return the target for the service, using systemd or the init script as the module will."""
        is_systemd_module = "scope" in self.args  # the module `service` has no such option
        if is_systemd_module or _has_systemd():
            return self._unit_target(wanted)
        # Take `initscripts` from the globals of the module `service`. An import here would ship it with `systemd`, too.
        initscripts = self.code["initscripts"]
        return self._script_target(initscripts.choose, wanted)

    def _unit_target(self, wanted):
        """Return the target for a systemd unit, and note whether this survey is `exact`."""
        module = self.module.copy_with(**dict(_DEFAULTS, **self.args))
        manager = systemd.Systemd(module)
        scope = module.args["scope"]
        status = manager.show()
        if not self.args.get("daemon_reload") and not self.args.get("daemon_reexec"):
            self.module.notes["status"] = status
        # Masking an alias, such as ctrl-alt-del.target, masks that name and not the unit behind it.
        unit = manager.unit if wanted.get("masked") else status.get("Id") or manager.unit
        is_alias = unit != manager.unit
        if is_alias:  # read the unit under the name that the ledger has, as a later reading will
            manager = systemd.Systemd(module.copy_with(name=unit))

        # The module may find that an alias, or the init script of a masked unit, is enabled differently from the unit.
        # Its result cannot be predicted from the target then, so an apply first runs it in check mode.
        is_masked = status.get("LoadState") == "masked"
        self.exact = not (scope == "global" or is_alias or is_masked)
        prefix = {"system": "", "global": "global/"}.get(scope, files.user_name(os.geteuid()) + "/")
        target = Target("service", prefix + unit, lambda: _attributes(manager, status), wanted)
        target.observe = lambda: _attributes(manager, manager.show())
        unit_files = _unit_files(unit, scope)
        # All of the directory with the links counts, since one unit may enable another.
        links = "/etc/systemd/%s/multi-user.target.wants/" % _folder_of(scope)
        target.reads = [*unit_files, links]
        target.writes = [links]
        if "masked" in wanted:  # a mask is a link in /etc
            target.writes.append(unit_files[0])
        return target

    def _script_target(self, find_script, wanted):
        """Return the target for a service that has an init script. `find_script(module)` returns the script."""

        def observe_script():
            try:
                script = find_script(self.module)
            except ModuleFailed:
                return None
            return {"state": "started" if script.running() else "stopped", "enabled": script.enabled()}

        name = self.args["name"]
        identity = name + ".service" if _has_systemd() else name
        return Target("service", identity, observe_script, wanted, reads=["/etc/init.d/" + name])

    def revise_for_missing(self, _targets, result):
        """If the unit does not exist yet, predict a change for a restart or reload, since those always make one."""
        result["changed"] = result[LACKS][0] == "unit" and self.args["state"] in ("restarted", "reloaded")


class Script(Service):
    """The survey for the module `sysvinit`."""

    def _target(self, wanted):
        """Return the target for the service, always using its init script."""
        script_class = self.code["Script"]  # defined in the module `sysvinit`
        return self._script_target(script_class, wanted)
