"""Remove exactly the packages that pyplay installed.

This uses dpkg and rpm, which refuse to remove a package that others depend on. apt-get and dnf would remove those other
packages as well.

An `item` describes one package to remove. `take_back` lists its keys.
"""

import os
import re

from pyplay.remote.module_utils import files
from pyplay.remote.module_utils.packaging import apt
from pyplay.remote.module_utils.resources import deb
from pyplay.remote.module_utils.undo import units
from pyplay.remote.module_utils.undo.context import DONE, GONE, LeftInPlace

_GENERATED = re.compile(r"^# Automatically added by .*?^# End automatically added section", re.MULTILINE | re.DOTALL)
_NEEDED = re.compile(r"^\s+(\S+).* is needed by \(installed\) (\S+)-[^-]+-[^-]+\.(\w+)$", re.MULTILINE)


def undo(context, items):
    """Remove the packages in `items`, and return an outcome for each.

    They are removed all at once, because they may depend on each other. An outcome is DONE, GONE or a LeftInPlace. For
    a package that was removed but not purged, it is a message that says why.
    """
    manager = Dpkg(context) if items[0]["module"] == "apt" else Rpm(context, items)
    to_remove = {item["id"]: item for item in items if manager.has(item["id"])}
    outcomes = {
        name: LeftInPlace("it has since been installed explicitly") for name in manager.manually_installed(to_remove)
    }
    for name, item in to_remove.items():
        objection = item.get("neighbours") and units.needed_by_service(item, manager.files(name))
        if objection:
            outcomes[name] = objection
    while True:
        to_remove = {name: item for name, item in to_remove.items() if name not in outcomes}
        needed = manager.needed(set(to_remove)) if to_remove else {}
        if not needed:
            break
        for name, users in needed.items():
            outcomes[name] = LeftInPlace("the package %s needs it" % min(users), sorted(users))
    if to_remove:
        outcomes.update(manager.remove(to_remove))
    context.gone.update(to_remove if context.check else ())
    return [outcomes.get(item["id"], GONE) for item in items]


def _names(text, separator):
    return {re.split(r"[ (:]", item.strip())[0] for item in text.split(separator) if item.strip()}


class Dpkg:
    """The packages of a Debian system."""

    def __init__(self, context):
        self.context, self.provides, self.depends, self.names = context, {}, {}, {}
        database = deb.Database()
        form = "${db:Status-Status}\\t${Package}:${Architecture}\\t${Provides}\\t${Pre-Depends},${Depends}\\n"
        for line in self._query("-W", "-f", form).splitlines():
            status, name, provides, depends = line.split("\t")
            identity = database.identity(name)
            if status not in ("not-installed", "config-files") and identity not in context.gone:
                self.names[identity], self.provides[identity] = name, _names(name + "," + provides, ",")
                self.depends[identity] = [_names(choices, "|") for choices in depends.split(",")]

    def _query(self, *arguments):
        return self.context.module.run_command(["dpkg-query", *arguments], check=True)[1]

    def has(self, identity):
        """Whether a package is installed."""
        return identity in self.names

    def files(self, identity):
        """Return the paths that a package has installed."""
        return self._query("-L", self.names[identity]).splitlines()

    @staticmethod
    def manually_installed(to_remove):
        """Return the packages that pyplay installed as dependencies, but that have since been marked as manual."""
        automatic = apt.automatic()
        return [name for name, item in to_remove.items() if item["implied"] and name.partition(":")[0] not in automatic]

    def needed(self, to_remove):
        """Return the packages in `to_remove` that others depend on, each with its dependents."""
        staying = set(self.names) - to_remove
        remaining = {name for package in staying for name in self.provides[package]}
        unmet = [(user, choices) for user in staying for choices in self.depends[user] if not choices & remaining]
        users = {name: {user for user, choices in unmet if choices & self.provides[name]} for name in to_remove}
        return {name: dependents for name, dependents in users.items() if dependents}

    def remove(self, to_remove):
        """Remove packages, purging them if that deletes no other data. Return the outcomes."""
        outcomes = {name: self._reason_not_to_purge(item) or DONE for name, item in to_remove.items()}
        purged = [name for name in to_remove if outcomes[name] == DONE]
        for option, names in (("--remove", sorted(to_remove)), ("--purge", purged)):
            if names and not self.context.check:
                argv = ["dpkg", option, "--"] + [self.names[name] for name in names]
                rc, _, err = apt.run_when_unlocked(argv, 60)
                if rc:
                    self.context.module.fail("dpkg %s failed: %s" % (option, " ".join(err.split())))
        return outcomes

    def _reason_not_to_purge(self, item):
        """Return why a package's configuration must be kept, or None if it can be purged."""
        name = self.names[item["id"]]
        if item["kept"].get("configured"):
            return "its configuration is kept: it existed before"
        if item["with_data"]:
            return None
        for path, digest in re.findall(
            r"^ (/.*) ([0-9a-f]{32})", self._query("-W", "-f", "${Conffiles}", name), re.MULTILINE
        ):
            data = self.context.texts.get(path)
            if os.path.isfile(path) and digest != (files.md5_or_none(path) if data is None else files.md5_of(data)):
                return "its configuration is kept: %s was edited (--with-data purges it)" % path
        script = self.context.module.run_command(["dpkg-query", "--control-show", name, "postrm"])[1]
        if "purge" in _GENERATED.sub("", script):
            return "its configuration is kept: a purge may delete data (--with-data purges it)"
        return None


class Rpm:
    """The packages of a system with rpm. All `items` must have the same installroot."""

    def __init__(self, context, items):
        self.context, self.root = context, items[0]["id"].rpartition("#")[0]
        versions = {item["id"]: item["applied"].get("version", "").rpartition(":")[2] for item in items}
        installed = {}
        for identity, version, name in self._query("-a"):
            installed.setdefault(identity, {})[version] = name
        self.names = {
            identity: name
            for identity, by_version in installed.items()
            for version, name in by_version.items()
            if len(by_version) == 1 or version == versions.get(identity)  # kernels are installed side by side
        }

    def _run(self, *arguments, check=False):
        return self.context.module.run_command(["rpm", "--root", self.root or "/", *arguments], check=check)

    def _identity(self, name, architecture):
        own = os.uname().machine if architecture == "noarch" else architecture
        return "%s%s:%s" % (self.root and self.root + "#", name, own)

    def _query(self, *arguments):
        out = self._run("-q", "--qf", "%{NAME}\\t%{VERSION}-%{RELEASE}\\t%{ARCH}\\n", *arguments)[1]
        rows = [tuple(line.split("\t")) for line in out.splitlines() if "\t" in line]
        return [(self._identity(row[0], row[2]), row[1], "%s-%s.%s" % row) for row in rows]

    def has(self, identity):
        """Whether a package is installed."""
        return identity in self.names

    def files(self, identity):
        """Return the paths that a package has installed."""
        return [self.root + path for path in self._run("-ql", self.names[identity])[1].splitlines()]

    @staticmethod
    def manually_installed(_to_remove):
        """Return [], because rpm does not record why a package was installed."""
        return []

    def needed(self, to_remove):
        """Return the packages in `to_remove` that others depend on, each with its dependents."""
        names = [self.names[package] for package in to_remove | self.context.gone if package in self.names]
        users = {}
        for capability, name, architecture in _NEEDED.findall(self._run("-e", "--test", *names)[2]):
            for identity, _, _ in self._query("--whatprovides", capability):
                users.setdefault(identity, set()).add(self._identity(name, architecture))
        return {identity: dependents for identity, dependents in users.items() if identity in to_remove}

    def remove(self, to_remove):
        """Remove packages, and return the outcomes. rpm saves configuration files that were edited."""
        if not self.context.check:
            self._run("-e", *(self.names[name] for name in to_remove), check=True)
        return dict.fromkeys(to_remove, DONE)
