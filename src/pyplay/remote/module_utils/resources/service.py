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


def _attributes(manager, status):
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
        target = self.service(wanted)
        if not wanted:
            return [Target.read("service", target.identity, reads=target.reads)]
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

    def service(self, wanted):
        """Return the target for the service, using systemd or the init script as the module will."""
        if "scope" in self.args or _has_systemd():
            return self._unit(wanted)
        return self.script(self.code["initscripts"].choose, wanted)

    def _unit(self, wanted):
        module = self.module.copy_with(**dict(_DEFAULTS, **self.args))
        manager, scope = systemd.Systemd(module), module.args["scope"]
        status = manager.show()
        if not self.args.get("daemon_reload") and not self.args.get("daemon_reexec"):
            self.module.notes["status"] = status
        # Masking an alias, such as ctrl-alt-del.target, masks that name and not the unit behind it.
        unit = manager.unit if wanted.get("masked") else status.get("Id") or manager.unit
        is_alias = unit != manager.unit
        if is_alias:  # read the unit under the name that the ledger has, as a later reading will
            manager = systemd.Systemd(module.copy_with(name=unit))
        # The module may find that an alias, or the init script of a masked unit, is enabled differently from the unit.
        self.exact = scope != "global" and not is_alias and status.get("LoadState") != "masked"
        prefix = {"system": "", "global": "global/"}.get(scope, files.user_name(os.geteuid()) + "/")
        target = Target("service", prefix + unit, lambda: _attributes(manager, status), wanted)
        target.observe = lambda: _attributes(manager, manager.show())
        folder = "system" if scope == "system" else "user"
        tops = ["/etc", "/run", "/lib", "/usr/lib"] + ([] if scope == "system" else [os.path.expanduser("~/.config")])
        target.reads = ["%s/systemd/%s/%s" % (top, folder, unit) for top in tops]
        links = "/etc/systemd/%s/multi-user.target.wants/" % folder  # the whole directory: one unit may enable another
        target.writes = [links] + (target.reads[:1] if "masked" in wanted else [])
        target.reads.append(links)
        return target

    def script(self, choose, wanted):
        """Return the target for a service that has an init script. `choose(module)` finds the script."""

        def observe_script():
            try:
                script = choose(self.module)
            except ModuleFailed:
                return None
            return {"state": "started" if script.running() else "stopped", "enabled": script.enabled()}

        name = self.args["name"]
        return Target(
            "service", name + (".service" if _has_systemd() else ""), observe_script, wanted, ["/etc/init.d/" + name]
        )

    def revise_for_missing(self, _targets, result):
        """If the unit does not exist yet, predict a change for a restart or reload, since those always make one."""
        result["changed"] = result[LACKS][0] == "unit" and self.args["state"] in ("restarted", "reloaded")


class Script(Service):
    """The survey for the module `sysvinit`."""

    def service(self, wanted):
        """Return the target for the service, always using its init script."""
        return self.script(self.code["Script"], wanted)
