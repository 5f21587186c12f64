"""Set the host's name."""

import os
import socket

from pyplay.remote.module_utils import replacing
from pyplay.remote.module_utils.facts import distribution
from pyplay.remote.module_utils.facts.root import Root, assignments

TRAITS = {
    "facts": {"names": ("ansible_domain", "ansible_fqdn", "ansible_hostname", "ansible_nodename")},
    "makes": (),
    "fence": True,
}
OPTIONS = {
    "options": {
        "name": {"type": "str", "required": True, "doc": "The new host name."},
        "use": {
            "type": "str",
            "choices": [
                "alpine",
                "debian",
                "freebsd",
                "generic",
                "macos",
                "macosx",
                "darwin",
                "openbsd",
                "openrc",
                "redhat",
                "sles",
                "solaris",
                "systemd",
            ],
            "doc": "The method for setting the name; detected if unset.",
        },
    },
    "check_mode": "full",
    "diff": True,
    "resource": {"kind": "hostname", "identity": [], "survey": "setting.Hostname"},
    "undo": {"restore": ["name"]},
    "platforms": "posix",
    "returns": {"name": "The new host name.", "ansible_facts": "The facts that depend on the host name."},
}


class HostnameFile:
    """Stores the persistent name in a file that holds nothing else. Also the base class of the other backends."""

    path = "/etc/hostname"

    def __init__(self, module):
        """Store the module. As in ansible-core, a Linux without systemd gets its new name at the next boot."""
        self.module = module
        self.only_stores = os.uname().sysname == "Linux" and not isinstance(self, (Systemd, Scutil))

    def read(self):
        """Return the persistent name, or "" if there is none."""
        for line in Root().lines(self.path):
            if line.strip() and not line.startswith("#"):
                return line.strip()
        return ""

    def write(self, name):
        """Set the persistent name."""
        replacing.replace_content(self.path, (name + "\n").encode(), original=self.original())

    def original(self):
        """Return the current file as `replacing.Original`."""
        try:
            return replacing.Original(self.path)
        except OSError as error:
            return self.module.fail("cannot read %s: %s" % (self.path, error.strerror or error))

    def current(self):
        """Return the name that the host has now, as far as the task is about it."""
        return self.read() if self.only_stores else os.uname().nodename

    def set_current(self, name):
        """Set the current host name."""
        socket.sethostname(name)


class Systemd(HostnameFile):
    """Sets the name through hostnamectl."""

    def write(self, name):
        """Set the static and the pretty name."""
        self._set("--pretty", "--static", name)  # given both, hostnamectl derives a valid static name

    def set_current(self, name):
        """Set the current host name."""
        self._set("--transient", name)

    def _set(self, *arguments):
        program = self.module.find_program("hostnamectl", required=True)
        self.module.run_command([program, *arguments[:-1], "set-hostname", arguments[-1]], check=True)


class SettingInFile(HostnameFile):
    """Stores the persistent name as NAME=value in a file that also holds other settings."""

    def __init__(self, module, path, key, quote=""):
        """Initialize with the file, the setting's name, and the quote character to put around its value."""
        HostnameFile.__init__(self, module)
        self.path = path
        self.key = key
        self.quote = quote

    def read(self):
        """Return the persistent name, or "" if there is none."""
        return assignments(Root().text(self.path, "")).get(self.key, "")

    def write(self, name):
        """Set the persistent name."""
        line = "%s=%s%s%s" % (self.key, self.quote, name, self.quote)
        original = self.original()
        lines = original.text().splitlines()
        indexes = [index for index, text in enumerate(lines) if text.strip().startswith(self.key + "=")]
        for index in indexes:
            lines[index] = line
        if not indexes:
            lines.append(line)
        replacing.replace_content(
            self.path, ("\n".join(lines) + "\n").encode("utf-8", "surrogateescape"), original=original
        )


class OpenBsd(HostnameFile):
    """Stores the persistent name in /etc/myname."""

    path = "/etc/myname"


class Sles(HostnameFile):
    """Stores the persistent name in /etc/HOSTNAME."""

    path = "/etc/HOSTNAME"


class Scutil(HostnameFile):
    """Sets the three names that macOS has for a host, through scutil."""

    def read(self):
        """Return the persistent name, or "" if there is none."""
        rc, out, _ = self.module.run_command(["scutil", "--get", "HostName"])
        return out.strip() if rc == 0 else ""

    def write(self, name):
        """Set the persistent name."""
        local = name.split(".")[0].replace("_", "-")
        for kind, value in (("HostName", name), ("ComputerName", name), ("LocalHostName", local)):
            self.module.run_command(["scutil", "--set", kind, value], check=True)

    def set_current(self, name):
        """Do nothing, because `write` changes the current name as well."""


def choose_backend(module):
    """Return the backend that reads and sets this host's name. The `use` option overrides the detection."""
    use = module.args["use"]
    if use in (None, "debian") and os.path.isdir("/run/systemd/system") and module.find_program("hostnamectl"):
        use = "systemd"
    elif use is None:
        system = os.uname().sysname
        family = distribution.collect(Root())["os_family"]
        if system != "Linux":
            use = {"FreeBSD": "freebsd", "OpenBSD": "openbsd", "Darwin": "macos", "SunOS": "solaris"}.get(
                system, "generic"
            )
        else:
            use = {"RedHat": "redhat", "Alpine": "alpine", "Gentoo": "openrc", "Suse": "sles"}.get(family, "debian")
    if use == "redhat":
        old = "/etc/sysconfig/network"
        return (
            SettingInFile(module, old, "HOSTNAME")
            if assignments(Root().text(old, "")).get("HOSTNAME")
            else HostnameFile(module)
        )
    if use == "openrc":
        return SettingInFile(module, "/etc/conf.d/hostname", "hostname", '"')
    if use == "freebsd":
        return SettingInFile(module, "/etc/rc.conf", "hostname", '"')
    if use == "solaris":
        module.fail("cannot set a permanent host name on Solaris")
    classes = {
        "systemd": Systemd,
        "openbsd": OpenBsd,
        "sles": Sles,
        "macos": Scutil,
        "macosx": Scutil,
        "darwin": Scutil,
    }
    return classes.get(use, HostnameFile)(module)


def run(module):
    """Set the host's name."""
    name = module.args["name"]
    if len(name) > 64 or not name or any(letter.isspace() or letter == "/" for letter in name):
        module.fail("%r is not a valid host name" % name)
    backend = choose_backend(module)
    persistent, current = backend.read(), backend.current()
    changed = name != persistent or name != current
    if changed and not module.check_mode:
        try:
            if persistent != name:
                backend.write(name)
            if current != name and not backend.only_stores:
                backend.set_current(name)
        except OSError as error:
            module.fail("cannot set the host name: %s" % (error.strerror or error))
    result = {"changed": changed, "name": name}
    if changed:
        result["diff"] = {
            "before": "hostname = %s\n" % (persistent if current == name else current),
            "after": "hostname = %s\n" % name,
        }
    fqdn = socket.getfqdn()
    result["ansible_facts"] = {
        "ansible_hostname": name.split(".")[0],
        "ansible_nodename": name,
        "ansible_fqdn": fqdn,
        "ansible_domain": fqdn.partition(".")[2],
    }
    return result


if __name__ == "__main__":
    from pyplay.remote.module_utils.module import main

    main(run, OPTIONS)
