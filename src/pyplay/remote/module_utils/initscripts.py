"""Manage services on hosts without systemd: System V init scripts, OpenRC, Upstart and FreeBSD's rc.d."""

import glob
import os
import re
import shlex
import time

from pyplay.remote.module_utils import phrases, replacing

_NOT_RUNNING = (1, 2, 3, 4, 69)  # exit statuses of `status`. Source: LSB "Init Script Actions", and sysexits(3).
_MANUAL = re.compile(r"(?m)^manual[ \t]*$\n?")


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

        Many scripts exit with 0 whatever they say, so a status of one line counts. With `trusts_words`, it even counts
        before the exit status, and the process list decides if neither tells.
        """
        pattern = self.module.args.get("pattern")
        if pattern:
            return any(pattern in line for line in process_lines())
        rc, out, _ = self._call("status")
        text = out.lower().replace(self.name.lower(), "") if out.count("\n") <= 1 else ""
        if re.search(r"stop|not .*run|is dead|dead but|not access pid", text):
            return False
        if rc in _NOT_RUNNING:
            return trusts_words and "is running" in text
        if rc == 0 or re.search("run|start", text):
            return True
        return trusts_words and any(self.name in line for line in process_lines())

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

    def act(self, verb: str) -> tuple:
        """Run the script with `verb`. A crashed service counts as started, so it is reset before a start."""
        if verb == "start" and "crashed" in self._call("status")[2]:
            self._call("zap")
        return super().act(verb)

    def restart(self, _pause: int) -> None:
        """Restart the service, and with it those that depend on it."""
        self.act("restart")

    def _call(self, verb: str) -> tuple:
        tool = self.module.find_program("rc-service", required=True)
        return self.module.run_command([tool, self.name, verb] + self._extra_arguments())


class Upstart(InitScript):
    """A job of Upstart, disabled by the line `manual` in its override file. Source: init(5) of Upstart."""

    def __init__(self, module: object) -> None:
        """Read the override file."""
        self.module = module
        self.name = module.args["name"]
        self.path = "/etc/init/%s.override" % self.name
        self.override = replacing.Original(self.path)

    def enabled(self) -> bool:
        """Whether the job starts by itself."""
        if _MANUAL.search(replacing.Original("/etc/init/%s.conf" % self.name).text()):
            self.module.fail("the job %s is manual in its own file: move that line to %s" % (self.name, self.path))
        return not _MANUAL.search(self.override.text())

    def enable(self, wanted: bool) -> None:
        """Edit the override file."""
        text = self.override.text()
        text = _MANUAL.sub("", text) if wanted else (text and text + "\n") + "manual\n"
        replacing.replace_content(self.path, text.encode("utf-8", "surrogateescape"), original=self.override)

    def _call(self, verb: str) -> tuple:
        return self.module.run_command([self.module.find_program("initctl"), verb, self.name] + self._extra_arguments())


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

    def restart(self, _pause: int) -> None:
        """Restart the service. Its script may first check the configuration, and then leaves it running."""
        self.act("restart")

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
    if os.path.exists("/etc/init/%s.conf" % name) and module.find_program("initctl"):
        return Upstart(module)
    if os.path.exists("/run/runit") and not os.path.exists("/etc/init.d/" + name):
        module.fail("this host uses runit: use community.general.runit")
    if os.path.exists("/run/s6") and not os.path.exists("/etc/init.d/" + name):
        module.fail("this host uses s6, which pyplay has no module for: use command with s6-svc")
    return InitScript(module)
