"""Manage systemd units through systemctl. This is the implementation of the service modules on systemd hosts."""

import os
import re

from pyplay.remote.module_utils import phrases

_UNITS = ("service", "socket", "device", "mount", "automount", "swap", "target", "path", "timer", "slice", "scope")
LINKS = "/etc/systemd/system/"


def parse_properties(text):
    """Parse the output of systemctl show; a value in braces may span several lines."""
    properties, key, parts = {}, None, []
    for line in text.splitlines():
        if key is not None:
            parts.append(line)
            if line.rstrip().endswith("}"):
                properties[key], key = "\n".join(parts), None
            continue
        name, equals, value = line.partition("=")
        if not equals:
            continue
        if name.startswith("Exec") and value.lstrip().startswith("{") and not value.rstrip().endswith("}"):
            key, parts = name, [value]
        else:
            properties[name] = value.strip()
    return properties


def is_offline():
    """Whether systemctl works on files only, as it does in a chroot. Source: SYSTEMD_OFFLINE in systemd(1)."""
    try:
        return os.environ.get("SYSTEMD_OFFLINE") == "1" or not os.path.samefile("/", "/proc/1/root/.")
    except OSError:
        return False


class Systemd:
    """Runs systemctl with the options of one module call."""

    def __init__(self, module):
        """Find systemctl; fails if systemd is missing."""
        self.module = module
        args = module.args
        self.base = [module.find_program("systemctl", required=True)]
        environment = {}
        if args["scope"] != "system":
            self.base.append("--" + args["scope"])
            if "XDG_RUNTIME_DIR" not in os.environ:
                environment["XDG_RUNTIME_DIR"] = "/run/user/%d" % os.geteuid()
        if args["no_block"]:
            self.base.append("--no-block")
        if args["force"]:
            self.base.append("--force")
        self.environment = environment
        name = args["name"]
        if name and name.rpartition(".")[2] not in _UNITS:
            name += ".service"
        self.unit = name

    def query(self, *arguments):
        """Run systemctl and return (rc, stdout, stderr)."""
        return self.module.run_command(self.base + list(arguments), environment=self.environment)

    def act(self, verb, *names):
        """Run a systemctl command that changes something, and fail the module on an error.

        Does nothing in check mode.
        """
        if self.module.check_mode:
            return
        rc, out, err = self.query(verb, *names)
        what = phrases.SERVICE_FAILED % (verb, self.module.args["name"]) if names else "systemctl %s failed:" % verb
        if rc != 0:
            report = self.module.warn if not names and is_offline() else self.module.fail
            report("%s %s" % (what, (err or out).strip()))

    def show(self):
        """Return the unit's properties, or fail the module if systemd cannot be queried.

        The result is {} if there is no systemd instance to ask: in a chroot, or if the option `scope` is `global`.
        """
        if "@." in self.unit:
            return self._show_template()
        rc, out, err = self.query("show", self.unit)
        if rc != 0 and "Failed to parse bus message" in err:  # an old systemctl stops at a property that is new to it
            return dict(parse_properties(out), ActiveState=self.query("is-active", self.unit)[1].strip())
        if rc != 0 and self.module.args["scope"] != "global":
            is_down = "System has not been booted with systemd" in err or _NO_BUS.search(err)
            text = "systemd is not running here" if is_down else "cannot ask systemd about " + self.unit
            command = " ".join(self.base)
            self.module.fail("%s: %s" % (text, err.strip()), cmd=command, rc=rc, stdout=out, stderr=err)
        return parse_properties(out)

    def exists(self, properties):
        """Whether the unit has a file, or is an init script that systemd may not have read yet."""
        if os.path.exists("/etc/init.d/" + self.module.args["name"]) or properties.get("UnitFileState"):
            return True
        if "LoadState" in properties:
            return properties["LoadState"] != "not-found"
        return self.query("is-enabled", self.unit)[1].strip() not in ("", "not-found")

    def _show_template(self):
        """Return the few known properties of a template unit such as `getty@.service`, which `show` rejects."""
        _, out, _ = self.query("list-unit-files", self.unit)
        line = _TEMPLATE.search(out)
        return {"LoadState": "not-found"} if line is None else {"UnitFileState": line.group(2)}


_NO_BUS = re.compile(r"Failed to connect to (\w+ scope )?bus")
_TEMPLATE = re.compile(r"^(\S+@\.\w+)\s+(\S+)", re.MULTILINE)


def is_enabled(systemd):
    """Whether the unit has the links in /etc that start it at boot, or is an enabled init script.

    A unit may have no links of its own, but refer to other units with `Also=` or `Alias=`. systemctl then lists the
    links of those units below the state.
    """
    rc, out, _ = systemd.query("is-enabled", "-l", systemd.unit)
    lines = out.splitlines()
    states = [line.strip() for line in lines if line.strip() and not line.startswith(" ")]
    state = states[-1] if states else ""
    if state in ("indirect", "alias"):
        return any(line.startswith(" ") for line in lines)
    name = systemd.module.args["name"]
    is_script = systemd.module.args["scope"] == "system" and os.path.exists("/etc/init.d/" + name)
    if rc == 1 and state != "disabled" and is_script:
        import glob  # noqa: PLC0415  # only for an init script that is masked, or that systemd does not know

        return bool(glob.glob("/etc/rc?.d/S??" + name))
    return rc == 0 and state != "enabled-runtime"


def links_to(units: list) -> dict:
    """Return the target of each link that enables, renames or adds one of the system's `units`. A mask is none."""
    paths = [os.path.join(top, name) for top, _, names in os.walk(LINKS) for name in names]
    links = {path: os.readlink(path) for path in paths if os.path.islink(path)}
    return {
        path: target
        for path, target in links.items()
        if target != os.devnull and (os.path.basename(path) in units or os.path.basename(target) in units)
    }


def mask(systemd, wanted):
    """Mask the unit if `wanted` is true, or unmask it. Returns whether that changes something."""
    if (systemd.query("is-enabled", systemd.unit)[1].strip() == "masked") == wanted:  # not masked-runtime
        return False
    systemd.act("mask" if wanted else "unmask", systemd.unit)
    return True


def enable(systemd, wanted):
    """Enable the unit if `wanted` is true, or disable it. Returns whether that changes something."""
    if is_enabled(systemd) == wanted:
        return False
    systemd.act("enable" if wanted else "disable", systemd.unit)
    return True


def is_running(properties):
    """Whether a unit with these properties runs, or is about to."""
    active = properties.get("ActiveState")
    return active in ("active", "reloading") or (
        active == "activating" and properties.get("SubState") != "auto-restart"
    )


def set_state(systemd, properties, state):
    """Start, stop, reload or restart the unit as `state` requires, and return whether that changes something."""
    active = properties.get("ActiveState")
    if active is None and is_offline():
        systemd.module.warn("systemd is offline, as in a chroot, so %s is not %s" % (systemd.unit, state))
        return False
    if active is None:
        systemd.module.fail("Service is in unknown state: systemd cannot run " + systemd.unit, status=properties)
    running = is_running(properties) or active == "activating"
    if state == "started" and running and not is_running(properties):
        systemd.module.warn("%s has exited, and systemd is waiting to restart it" % systemd.unit)
    if state == "started":
        verb = "" if running else "start"
    elif state == "stopped":
        verb = "stop" if running or active == "deactivating" else ""
    elif state == "reloaded":
        verb = "reload" if running else "start"
    else:
        verb = "restart" if running else "start"
    if verb:
        systemd.act(verb, systemd.unit)
    return bool(verb)


def run(module):
    """Bring the unit into the wanted state."""
    args = module.args
    systemd = Systemd(module)
    if args["daemon_reload"]:
        systemd.act("daemon-reload")
    if args["daemon_reexec"]:
        systemd.act("daemon-reexec")
    if not systemd.unit:
        return {"changed": False, "name": args["name"], "status": {}}
    result = {"name": args["name"], "changed": False, "status": {}}
    if any(letter in systemd.unit for letter in "*?["):
        module.fail("%s is a pattern, but this module manages a single unit" % systemd.unit)
    properties = module.notes.get("status") or systemd.show()
    result["status"] = properties
    exists = systemd.exists(properties)
    if properties.get("LoadState") in ("error", "bad-setting") and (args["enabled"] or args["state"] == "started"):
        module.fail("Error loading unit file '%s': %s" % (args["name"], properties.get("LoadError")))
    if args["state"] == "stopped" and not args["enabled"] and properties.get("ActiveState") == "active":
        exists = True  # it outlived its unit file
    if args["masked"] is not None and mask(systemd, args["masked"]):
        result["changed"] = True  # as in ansible-core, a missing unit is masked before the task fails for it
    if (args["state"] or args["enabled"] is not None) and not exists:
        text = phrases.NO_SERVICE % args["name"] + " host has no unit %s" % systemd.unit
        module.fail(text, lacks=("unit", systemd.unit))
    if args["enabled"] is not None:
        result["changed"] = enable(systemd, args["enabled"]) or result["changed"]
        result["enabled"] = args["enabled"]
    if args["state"] is not None:
        result["changed"] = set_state(systemd, properties, args["state"]) or result["changed"]
        result["state"] = "started" if args["state"] in ("restarted", "reloaded") else args["state"]
    return result
