"""The survey for the resource kind `package` on hosts with dnf.

The identity is `NAME:ARCHITECTURE`, or `ROOT#NAME:ARCHITECTURE` if the task has an `installroot`.
"""

import os
import re

from pyplay.remote.module_utils.packaging import dnf
from pyplay.remote.module_utils.resources.survey import Survey
from pyplay.remote.module_utils.resources.target import Target

_SOURCES = ["/etc/yum.repos.d/", "/etc/dnf/", "/var/lib/rpm/"]
_NEVRA = re.compile(r"(.+)-([^-]+-[^-]+)\.(\w+)$")


class Packages(Survey):
    """The survey for the modules `dnf` and `dnf5`. `noarch` counts as the host's own architecture."""

    exact = False

    def targets(self):
        """Note what the task asks for, and return no targets yet. `revise` adds them from the module's result."""
        args = self.args
        self.names = [
            part.strip() for name in args["name"] for part in name.split(",") if part.strip() not in ("", "*")
        ]
        self.present, self.latest = args["state"] not in ("absent", "removed"), args["state"] == "latest"
        self.has_side_effects = args["update_cache"] or args["download_only"]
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
        manager, already_installed, requested = dnf.Dnf(self.module, "", five=False), {}, set()
        for name in self.names:
            installed = self._packages(manager.installed(name))
            already_installed.update(installed)
            altered = [key for key in {**old, **new} if re.match(self._name_pattern(key), os.path.basename(name))]
            plain = re.match(r"[\w+.-]+$", name) and (result.get("failed") or not self.present)
            requested.update(installed or altered or ([self._identity(name)] if plain else []))
        for identity in sorted(requested.union(new, old)):
            if identity in new or identity in old:
                sides = old.get(identity), new.get(identity)
            else:
                sides = already_installed.get(identity), already_installed.get(identity, {} if self.present else None)
            targets.append(self._package(identity, *sides, implied=identity not in requested))

    revise_for_missing = revise

    def _name(self, identity):
        return identity[len(self.root) :].rpartition(":")[0]

    def _name_pattern(self, identity):
        return re.escape(self._name(identity)) + r"($|-\d|[ .<>=])"

    def _package(self, identity, before, after, implied):
        needs_solver = self.latest or before != after
        options = {
            "reads": _SOURCES if needs_solver else (),
            "writes": _SOURCES[-1:],
            "opaque": True,
            "implied": implied,
        }
        target = Target.between("package", identity, before, after, **options)
        target.unknown.append("version")
        if after and needs_solver:
            target.set_moving("version", after["version"], local=not self.latest)
        return target

    def pin(self, values):
        """Replace plain package names in the arguments with the approved versions.

        `*` is replaced with the list of all approved packages.
        """
        pinned = {
            self._name(key): "%s-%s" % (self._name(key), attributes["version"]) for key, attributes in values.items()
        }
        if self.args["name"] == ["*"]:
            self.args.update(name=sorted(pinned.values()), state="present")
        elif set(self.names) <= set(pinned) or not (self.latest or self.args["update_only"]):
            self.args.update(name=[pinned.get(name, name) for name in self.names], state="present", update_only=False)
