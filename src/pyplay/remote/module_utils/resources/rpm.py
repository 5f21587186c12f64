"""The kind `package` where dnf manages it. The identity is `NAME:ARCHITECTURE`, after `ROOT#` with an installroot."""

import os
import re

from pyplay.remote.module_utils.packaging import dnf
from pyplay.remote.module_utils.resources.survey import Survey
from pyplay.remote.module_utils.resources.target import Target

_SOURCES = ["/etc/yum.repos.d/", "/etc/dnf/", "/var/lib/rpm/"]
_NEVRA = re.compile(r"(.+)-([^-]+-[^-]+)\.(\w+)$")


class Packages(Survey):
    """The modules dnf and dnf5. `noarch` counts as the host's own architecture."""

    exact = False

    def targets(self):
        """Record the requested packages; the rest comes from the module's result."""
        args = self.args
        self.names = [
            part.strip() for name in args["name"] for part in name.split(",") if part.strip() not in ("", "*")
        ]
        self.present, self.latest = args["state"] not in ("absent", "removed"), args["state"] == "latest"
        self.acts = args["update_cache"] or args["download_only"]
        self.root = "" if args["installroot"] == "/" else self.paths.real(args["installroot"]) + "#"
        return []

    def _identity(self, name, architecture="noarch"):
        return "%s%s:%s" % (self.root, name, os.uname().machine if architecture == "noarch" else architecture)

    def _packages(self, nevras):
        parts = [match.groups() for match in map(_NEVRA.match, sorted(nevras)) if match]
        return {self._identity(name, architecture): {"version": version} for name, version, architecture in parts}

    def revise(self, targets, result):
        """Add the named packages and their affected dependencies."""
        if self.args["list"] is not None or self.args["download_only"]:
            return
        lines = [line.partition(": ") for line in result.get("results", ())]
        new, old = (
            self._packages(text for word, _, text in lines if word == verb) for verb in ("Installed", "Removed")
        )
        manager, there, asked = dnf.Dnf(self.module, "", five=False), {}, set()
        for name in self.names:
            installed = self._packages(manager.installed(name))
            there.update(installed)
            altered = [key for key in {**old, **new} if re.match(self._spellings(key), os.path.basename(name))]
            plain = re.match(r"[\w+.-]+$", name) and (result.get("failed") or not self.present)
            asked.update(installed or altered or ([self._identity(name)] if plain else []))
        for identity in sorted(asked.union(new, old)):
            if identity in new or identity in old:
                sides = old.get(identity), new.get(identity)
            else:
                sides = there.get(identity), there.get(identity, {} if self.present else None)
            targets.append(self._package(identity, *sides, implied=identity not in asked))

    lacking = revise

    def _name(self, identity):
        return identity[len(self.root) :].rpartition(":")[0]

    def _spellings(self, identity):
        return re.escape(self._name(identity)) + r"($|-\d|[ .<>=])"

    def _package(self, identity, before, after, implied):
        solves = self.latest or before != after
        how = {"reads": _SOURCES if solves else (), "writes": _SOURCES[-1:], "opaque": True, "implied": implied}
        target = Target.between("package", identity, before, after, **how)
        target.unknown.append("version")
        if after and solves:
            target.move("version", after["version"], local=not self.latest)
        return target

    def pin(self, values):
        """Ask for the approved versions of the packages that are named plainly, or of all for `*`."""
        pinned = {self._name(key): "%s-%s" % (self._name(key), each["version"]) for key, each in values.items()}
        if self.args["name"] == ["*"]:
            self.args.update(name=sorted(pinned.values()), state="present")
        elif set(self.names) <= set(pinned) or not (self.latest or self.args["update_only"]):
            self.args.update(name=[pinned.get(name, name) for name in self.names], state="present", update_only=False)
