"""The survey for the resource kind `package` on hosts with dnf.

The identity is `NAME:ARCHITECTURE`, or `ROOT#NAME:ARCHITECTURE` if the task has an `installroot`.
"""

import os
import re
from collections import Counter
from functools import lru_cache

from pyplay.remote.module_utils.packaging import dnf
from pyplay.remote.module_utils.resources.survey import Survey
from pyplay.remote.module_utils.resources.target import Target

_SOURCES = ["/etc/yum.repos.d/", "/etc/dnf/", "/var/lib/rpm/"]
_NEVRA = re.compile(r"(.+)-([^-]+-[^-]+)\.(\w+)$")


def parse(root, nevra):
    """Return the identity and the version of a package. `root` is the identity's prefix."""
    name, version, architecture = _NEVRA.match(nevra).groups()
    return _identity(root, name, architecture), version


def installed_in(module, directory):
    """Return the NEVRAs of the packages in an installroot, which is "" for the host itself. Raises ModuleFailed."""
    if directory and not os.path.isdir(directory):  # rpm would create it
        return []
    argv = ["rpm", "--root", directory or "/", "-qa", "--qf", "%|ARCH?{%{NEVRA}}|\\n"]  # keys have no architecture
    return module.run_command(argv, check=True)[1].split()


def _identity(root, name, architecture="noarch"):
    return "%s%s:%s" % (root, name, os.uname().machine if architecture == "noarch" else architecture)


def _attributes(root, nevras):
    """Return the attributes of each identity. Of versions that stand side by side, the highest counts."""
    ordered = sorted(nevras, key=lambda nevra: [int(number) for number in re.findall(r"\d+", nevra)])
    return {identity: {"version": version} for identity, version in (parse(root, each) for each in ordered)}


class RpmDatabase(Survey):
    """Reads packages by their identities alone, to find out what an interrupted transaction has done."""

    kind = "rpm"

    @classmethod
    def observer(cls, module):
        """Read packages from one snapshot of each installroot."""

        @lru_cache(maxsize=None)
        def packages_in(directory):
            return _attributes(directory and directory + "#", installed_in(module, directory))

        return lambda identity: packages_in(identity.rpartition("#")[0]).get(identity)


class RpmPackages(Survey):
    """The survey for the modules `dnf` and `dnf5`. `noarch` counts as the host's own architecture."""

    exact = False

    def targets(self):
        """Note what the task asks for, and return no targets yet. `revise` adds them from the module's result."""
        args = self.args
        self.names = dnf.split_commas(args["name"])
        self.present = args["state"] not in ("absent", "removed") and not args["autoremove"]
        self.latest = args["state"] == "latest"
        self.has_side_effects = args["update_cache"] or args["download_only"]
        self.root = "" if args["installroot"] == "/" else self.paths.real(args["installroot"]) + "#"
        self.replaces = {}  # the identities of the packages that each new one has made obsolete
        return []

    def _packages(self, nevras):
        return _attributes(self.root, nevras)

    def revise(self, targets, result):
        """Add the named packages and their affected dependencies."""
        if self.args["list"] is not None or self.args["download_only"]:
            return
        answer = self.module.notes.get("answer") or self._answer_after_failure()
        before, new, old = (self._packages(answer[key]) for key in ("before", "installed", "removed"))
        staying = set(answer["before"]).difference(answer["removed"]).union(answer["installed"])
        counts = Counter(parse(self.root, nevra)[0] for nevra in staying)
        for identity in before:
            if counts[identity] > 1:
                before[identity]["side_by_side"] = True
        requested = set()
        for name in () if self.names == ["*"] else dnf.split_commas(self.args["name"]):  # as `pin` has left them
            named = self._packages(answer["named"].get(name, ()))
            plain = re.match(r"[\w+.-]+$", name) and (result.get("failed") or not self.present)
            requested.update(named or ([_identity(self.root, name)] if plain else []))
        sides = {identity: (before.get(identity),) * 2 for identity in requested}
        if self.present:
            expected = {} if self.module.check_mode else None
            sides.update(dict.fromkeys(requested.difference(before), (None, expected)))
            requested -= old.keys() - new.keys()  # another package replaces them
        sides.update({identity: (old[identity], None) for identity in old})
        sides.update({identity: (before.get(identity), new[identity]) for identity in new})
        self._follow_plan(sides, answer)
        for nevra, obsolete in answer["replaces"].items():
            self.replaces[parse(self.root, nevra)[0]] = sorted(self._packages(obsolete))
        for identity in sorted(sides):
            targets.append(self._package(identity, *sides[identity], implied=identity not in requested))

    def revise_for_failure(self, targets):
        """Add what a failed transaction has changed nevertheless, such as the dependencies of a refused package."""
        attempt = self.module.notes.get("attempt")
        if not attempt:
            return
        now = set(installed_in(self.module, self.root[:-1]))
        came, went = now.intersection(attempt["installed"]), set(attempt["removed"]) - now
        if came or went:
            self.module.notes["answer"] = dict(attempt, installed=came, removed=went)
            self.revise(targets, {})

    def _answer_after_failure(self):
        """Return what is known if dnf lacks one of the packages: which of the others are installed."""
        installed = installed_in(self.module, self.root[:-1])
        return {"before": installed, "installed": (), "removed": (), "named": {}, "replaces": {}}

    def _follow_plan(self, sides, answer):
        """In the dry run of an apply, describe the same transaction as a plan of pyplay 0.4 does.

        Such a plan lists other unchanged packages, and does not start from the highest of several kernels.
        """
        approved = self.module.terms.get("approved")
        if not (approved and approved["settled"] and self.module.check_mode):
            return
        planned = {entry["id"]: entry["before"] for entry in approved["resources"]}
        installed = {parse(self.root, nevra) for nevra in answer["before"]}
        for identity, (before, after) in list(sides.items()):
            start = planned.get(identity)
            if identity not in planned:
                if before == after:
                    del sides[identity]
            elif "side_by_side" in (before or ()) and "side_by_side" not in (start or ()):
                was_true = (identity, start["version"]) in installed if start else before != after
                if was_true:
                    sides[identity] = start, start if before == after else after

    revise_for_missing = revise

    def _name(self, identity):
        return identity[len(self.root) :].rpartition(":")[0]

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
        if not self.present:  # a removal may install another provider, which the task does not name
            return
        pinned = {
            self._name(key): "%s-%s" % (self._name(key), attributes["version"]) for key, attributes in values.items()
        }
        if self.names == ["*"] and self.latest:
            self.args.update(name=sorted(pinned.values()), state="present", update_only=False)
        elif set(self.names) <= set(pinned) or not (self.latest or self.args["update_only"]):
            self.args.update(name=[pinned.get(name, name) for name in self.names], state="present", update_only=False)
