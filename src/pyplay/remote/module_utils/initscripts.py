"""Manage services on hosts without systemd: System V init scripts, OpenRC and FreeBSD's rc.d."""

import glob
import os
import re
import shlex
import time

from pyplay.remote.module_utils import phrases


class InitScript:
    """A System V script in /etc/init.d. It is run through service(8), and enabled by links in /etc/rcN.d."""

    def __init__(self, module: object) -> None:
        """Find the script; fails if there is none."""
        self.module = module
        self.name = module.args["name"]
        self.script = os.path.join("/etc/init.d", self.name)
        if not os.path.exists(self.script):
            text = phrases.NO_SERVICE % self.name + " %s does not exist" % self.script
            module.fail(text, lacks=("unit", self.name))

    def _extra_arguments(self) -> list:
        return shlex.split(self.module.args.get("arguments") or "")

    def enabled(self) -> bool:
        """Whether any runlevel starts the service."""
        return bool(self.runlevels())

    def runlevels(self) -> set:
        """Return the runlevels that start the service."""
        links = glob.glob("/etc/rc[0-9S].d/S??" + self.name) + glob.glob("/etc/rc.d/rc[0-9S].d/S??" + self.name)
        return {re.search(r"rc([0-9S])\.d/S", path).group(1) for path in links}

    def enable(self, wanted: bool) -> None:
        """Enable or disable the service, by creating or removing its links."""
        tool = self.module.find_program("update-rc.d")
        if tool:
            self.module.run_command([tool, self.name, "defaults"], check=True)
            self.module.run_command([tool, self.name, "enable" if wanted else "disable"], check=True)
            return
        tool = self.module.find_program("insserv")
        if tool:
            self.module.run_command([tool] + ([] if wanted else ["-r"]) + [self.name], check=True)
            return
        tool = self.module.find_program("chkconfig", required=True)
        self.module.run_command([tool, "--add", self.name])
        self.module.run_command([tool, self.name, "on" if wanted else "off"], check=True)

    def running(self, trusts_words: bool = False) -> bool:
        """Whether the service is running, judging by the option `pattern` or else by the script's status.

        With `trusts_words`, a script that says "is running" is believed, whatever it exits with.
        """
        pattern = self.module.args.get("pattern")
        if pattern:
            return any(pattern in line for line in process_lines())
        rc, out, err = self._call("status")
        if trusts_words and "is running" in out and out.count("\n") <= 1:
            return True
        if rc in (1, 2, 3):
            return False
        text = (out + err).lower()
        if re.search(r"not running|is stopped|stop/|is dead|dead but|not access pid|inactive|unrecognized", text):
            return False
        if rc == 4 or "usage" in text:
            return any(self.name in line for line in process_lines())
        return rc == 0

    def _call(self, verb: str) -> tuple:
        tool = self.module.find_program("service")
        argv = [tool, self.name, verb] if tool else [self.script, verb]
        return self.module.run_command(argv + self._extra_arguments())

    def act(self, verb: str) -> tuple:
        """Run the script with `verb`, such as `start`, and return (rc, stdout, stderr).

        Fails the module on an error.
        """
        rc, out, err = self._call(verb)
        if rc != 0:
            text = (err or out).strip()
            self.module.fail(phrases.SERVICE_FAILED % (verb, self.name) + " " + text, rc=rc, stdout=out, stderr=err)
        return rc, out, err

    def restart(self, pause: int) -> None:
        """Stop the service, which may fail, and start it after `pause` seconds. Not every script knows `restart`."""
        self._call("stop")
        time.sleep(pause)
        self.act("start")


class OpenRc(InitScript):
    """A service of OpenRC."""

    def enabled(self) -> bool:
        """Whether the service is in the task's runlevel."""
        return os.path.lexists("/etc/runlevels/%s/%s" % (self.module.args.get("runlevel") or "default", self.name))

    def enable(self, wanted: bool) -> None:
        """Add the service to the task's runlevel, or remove it."""
        tool = self.module.find_program("rc-update", required=True)
        level = self.module.args.get("runlevel") or "default"
        self.module.run_command([tool, "add" if wanted else "delete", self.name, level], check=True)

    def restart(self, _pause: int) -> None:
        """Restart the service, and with it those that depend on it."""
        self.act("restart")

    def _call(self, verb: str) -> tuple:
        tool = self.module.find_program("rc-service", required=True)
        return self.module.run_command([tool, self.name, verb] + self._extra_arguments())


class RcScript(InitScript):
    """A script of FreeBSD's rc.d, enabled by its variable in /etc/rc.conf. Source: rc.subr(8), sysrc(8)."""

    def __init__(self, module: object) -> None:
        """Find the script; fails if there is none."""
        self.module = module
        self.name = module.args["name"]
        if not any(os.path.exists(folder + self.name) for folder in ("/etc/rc.d/", "/usr/local/etc/rc.d/")):
            text = phrases.NO_SERVICE % self.name + " it is not in /etc/rc.d or /usr/local/etc/rc.d"
            module.fail(text, lacks=("unit", self.name))

    def _variable(self) -> tuple:
        """Return the name and value of the rc.conf variable that enables the service."""
        _, out, _ = super()._call("rcvar")
        match = re.search(r'^(\w+)="?(\w*)"?', out, re.MULTILINE)
        if not match:
            self.module.fail("the service %s has no rc variable to enable it with" % self.name, stdout=out)
        return match.groups()

    def enabled(self) -> bool:
        """Whether the service's rc.conf variable is set to yes."""
        return self._variable()[1].lower() in ("yes", "true", "on", "1")

    def enable(self, wanted: bool) -> None:
        """Set the service's rc.conf variable."""
        tool = self.module.find_program("sysrc", required=True)
        self.module.run_command([tool, "%s=%s" % (self._variable()[0], "YES" if wanted else "NO")], check=True)

    def _call(self, verb: str) -> tuple:
        return super()._call("one" + verb)  # `onestart` and the like also work if the service is disabled


def process_lines() -> list:
    """Return the command line of every process but this one."""
    lines = []
    for name in os.listdir("/proc"):
        if name.isdigit() and int(name) != os.getpid():
            try:
                with open("/proc/%s/cmdline" % name, "rb") as stream:
                    lines.append(stream.read().replace(b"\0", b" ").decode("utf-8", "replace"))
            except OSError:
                continue
    return lines


def choose(module: object) -> InitScript:
    """Return the service for this host's init system; fail for runit and s6."""
    if os.uname().sysname in ("FreeBSD", "DragonFly"):
        return RcScript(module)
    if os.path.exists("/sbin/openrc") or os.path.exists("/sbin/openrc-run"):
        return OpenRc(module)
    name = module.args["name"]
    if os.path.exists("/run/runit") and not os.path.exists("/etc/init.d/" + name):
        module.fail("this host uses runit: use community.general.runit")
    if os.path.exists("/run/s6") and not os.path.exists("/etc/init.d/" + name):
        module.fail("this host uses s6, which pyplay has no module for: use command with s6-svc")
    return InitScript(module)
