"""Remove exactly the packages that pyplay installed.

apt-get and dnf remove them, so that their protections, hooks and records apply. Both would also remove whatever depends
on a package, so each removal is simulated first, and is made only if it affects nothing else.

An `item` describes one package to remove. `revert` lists its keys.
"""

import hashlib
import os
import re

from pyplay.remote.module_utils import files, phrases
from pyplay.remote.module_utils.module import ModuleFailed
from pyplay.remote.module_utils.packaging import apt, dnf
from pyplay.remote.module_utils.resources import deb, rpm
from pyplay.remote.module_utils.undo import shipped, units
from pyplay.remote.module_utils.undo.context import DONE, GONE, LeftInPlace

_GENERATED = re.compile(r"^# Automatically added by .*?^# End automatically added section", re.MULTILINE | re.DOTALL)
_HOW_TO_PURGE = "purge with --with-data now, or `dpkg --purge` later"
_CONFIGURATION = re.compile(r"^\w*c\w* ([0-9a-f]+) (/.*)$", re.MULTILINE)  # flags, digest and path
_NEEDED = re.compile(r"^\s+(\S+).* is needed by \(installed\) (\S+)$", re.MULTILINE)


def undo(context, items):
    """Remove the packages in `items`, and return an outcome for each.

    They are removed all at once, because they may depend on each other. An outcome is DONE, GONE or an exception. For
    a package that was removed but not purged, it is a message that says why.
    """
    manager = Dpkg(context) if items[0]["module"] == "apt" else Rpm(context, items)
    to_remove = {item["id"]: item for item in items if manager.has(item["id"])}
    outcomes = {}
    for name, item in to_remove.items():
        objection = item.get("neighbours") and units.needed_by_service(item, manager.files(name))
        if item.get("is_inexact") and not objection:
            objection = shipped.needed_by_system(context.module, name, manager.files(name))
        if objection:
            outcomes[name] = objection
    outcomes.update(_still_wanted(manager, to_remove))
    while True:
        to_remove = {name: item for name, item in to_remove.items() if name not in outcomes}
        objections = _objections(manager, to_remove) if to_remove else {}
        if not objections:
            break
        outcomes.update(objections)
    if to_remove:
        outcomes.update(manager.remove(to_remove))
        if context.check:
            _report(manager, to_remove, outcomes)
    context.gone.update(to_remove if context.check else ())
    return [outcomes.get(item["id"], GONE) for item in items]


def restore_mark(context: object, item: dict) -> str:
    """Give a reinstalled package the mark that apt had for it, which decides what an autoremove takes."""
    is_automatic = item["id"] in deb.DpkgDatabase().automatic()
    if is_automatic != item["kept"]["automatic"]:
        context.module.run_command(["apt-mark", "manual" if is_automatic else "auto", item["id"]], check=True)
    return DONE


def _report(manager: object, to_remove: dict, outcomes: dict) -> None:
    """Report what is lost with each package, and the services and files that go with it."""
    context = manager.context
    unavailable = () if context.saves else manager.unavailable(list(to_remove))  # an undo tries anyway
    for name, item in to_remove.items():
        version = manager.version(name)
        loss = "version %s is not in any repository" % version if name in unavailable else manager.purged(item)
        context.report(item, {"version": version}, None, manager.undo_data(name), loss)
        if not context.saves:
            paths = manager.files(name)
            context.reports[name]["units"] = units.defined_by(paths)
            context.purged.update(paths if outcomes[name] == DONE else ())


def _still_wanted(manager: object, to_remove: dict) -> dict:
    """Return a LeftInPlace for each dependency in `to_remove` that a managed package requires or recommends."""
    lists = {id(item["neighbours"]): item["neighbours"] for item in to_remove.values() if item.get("neighbours")}
    managed = sorted({name for pairs in lists.values() for kind, name in pairs if kind == "package"})
    if not managed:
        return {}
    provides, wants = manager.relations()
    remaining = {name for package in provides if package not in to_remove for name in provides[package]}
    candidates = sorted(name for name, item in to_remove.items() if item["implied"])
    objections = {}
    for root in managed:
        pending = [root]
        while pending:
            unmet = {name for choices in wants.get(pending.pop(), ()) if not choices & remaining for name in choices}
            for name in candidates:
                if name not in objections and unmet & provides[name]:
                    objections[name] = LeftInPlace("the package %s needs it" % root, [root])
                    pending.append(name)
    return objections


def _objections(manager, to_remove):
    """Return a LeftInPlace for some packages that must stay, or nothing if all in `to_remove` can go together."""
    needed = manager.needed(set(to_remove))
    if needed:
        return {
            name: LeftInPlace("the package %s needs it" % min(users), sorted(users)) for name, users in needed.items()
        }
    try:
        explicit = _simulate(manager, to_remove, to_remove)
    except LeftInPlace as refusal:
        return _refusals(manager, sorted(to_remove), to_remove, refusal)
    adopted = [name for name, item in to_remove.items() if item["implied"] and name in explicit]
    return dict.fromkeys(adopted, LeftInPlace("it has since been installed explicitly"))


def _simulate(manager, names, to_remove):
    """Return the `names` that were installed explicitly. Raises LeftInPlace unless only `to_remove` is affected."""
    affected, explicit = manager.simulate(names)
    others = sorted(affected.difference(to_remove, manager.context.gone))
    if others:
        raise LeftInPlace("its removal would affect the package %s" % others[0], others)
    return explicit


def _refusals(manager, names, to_remove, refusal):
    """Return the `names` that cause the `refusal` of them all, each with its own reason."""
    causes, middle = {}, len(names) // 2
    for half in (names[:middle], names[middle:]) if middle else ():
        try:
            _simulate(manager, half, to_remove)
        except LeftInPlace as error:
            causes.update(_refusals(manager, half, to_remove, error))
    return causes or dict.fromkeys(names, refusal)


def _names(text, separator):
    return {re.split(r"[ (:]", item.strip())[0] for item in text.split(separator) if item.strip()}


class Dpkg:
    """The packages of a Debian system."""

    def __init__(self, context):
        self.context, self.provides, self.depends, self.names = context, {}, {}, {}
        self.database, self.gone, self.recommends = deb.DpkgDatabase(), [], {}
        self.automatic = self.database.automatic()
        form = "${db:Status-Status}\\t${Package}:${Architecture}\\t${Provides}\\t${Pre-Depends},${Depends}\\t"
        for line in self._query("-W", "-f", form + "${Recommends}\\n").splitlines():
            status, name, provides, depends, recommends = line.split("\t")
            identity = self.database.identity(name)
            if identity in context.gone:
                self.gone.append(identity)
            elif status not in ("not-installed", "config-files"):
                self.names[identity], self.provides[identity] = name, _names(name + "," + provides, ",")
                self.depends[identity] = [_names(choices, "|") for choices in depends.split(",")]
                self.recommends[identity] = [_names(choices, "|") for choices in recommends.split(",")]

    def relations(self) -> tuple:
        """Return by package the names that it provides, and the sets of alternatives that it requires or recommends."""
        return self.provides, {name: self.depends[name] + self.recommends[name] for name in self.names}

    def _query(self, *arguments):
        return self.context.module.run_command(["dpkg-query", *arguments], check=True)[1]

    def has(self, identity):
        """Whether a package is installed."""
        return identity in self.names

    def files(self, identity):
        """Return the paths that a package has installed."""
        return self._query("-L", self.names[identity]).splitlines()

    def version(self, identity: str) -> str:
        """Return the installed version of a package."""
        return self.database.known(identity.partition(":")[0] + "\n")[identity]["Version"]

    def undo_data(self, identity: str) -> dict:
        """Return what a package needs to be reinstalled as it is, besides its version."""
        return {"automatic": identity in self.automatic}

    def unavailable(self, identities: list) -> list:
        """Return the packages whose installed version is in no repository."""
        return self.database.unavailable(self.context.module, identities)

    def purged(self, item: dict) -> str:
        """Return what a purge deletes that installing the package does not restore, or ""."""
        is_forced = item["with_data"] and not self._reason_not_to_purge(item)
        return (
            "its configuration and data are lost"
            if is_forced and self._reason_not_to_purge(dict(item, with_data=False))
            else ""
        )

    @staticmethod
    def _apt_get(*arguments):
        settings = ["-o", "APT::Get::AutomaticRemove=false", "-o", "APT::Get::Purge=false"]
        return apt.run_when_unlocked(["apt-get", "--yes", *settings, *arguments], 60)

    def simulate(self, identities):
        """Return the packages that a removal affects, and those of them that are marked as manual.

        Raises LeftInPlace if the removal is refused.
        """
        if any(name.startswith("linux-image-%s:" % os.uname().release) for name in identities):
            raise LeftInPlace("it is the running kernel")  # its package asks about that only on a terminal
        rc, out, err = self._apt_get("--simulate", "remove", "--", *identities, *self.gone)
        if rc:
            raise LeftInPlace("apt refuses to remove it", quote=" ".join(err.split()))
        affected = set(map(self.database.identity, re.findall(r"^(?:Remv|Purg|Inst) (\S+)", out, re.MULTILINE)))
        return affected, affected - self.automatic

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
        if not self.context.check:
            self._check("apt-get remove", self._apt_get("remove", "--", *to_remove))
            if purged:  # apt no longer knows a removed package that is in no repository and has left no files
                argv = ["dpkg", "--purge", "--"] + [self.names[name] for name in purged]
                self._check("dpkg --purge", apt.run_when_unlocked(argv, 60))
            database = deb.DpkgDatabase()
            outcomes.update(
                {name: LeftInPlace("it is still installed") for name in to_remove if database.package(name)}
            )
        return outcomes

    def _check(self, command, outcome):
        rc, _, err = outcome
        if rc:
            self.context.module.fail("%s failed: %s" % (command, " ".join(err.split())))

    def _reason_not_to_purge(self, item):
        """Return why a package's configuration must be kept, or None if it can be purged."""
        name = self.names[item["id"]]
        if item["kept"].get("configured"):
            return "its configuration is not removed, because it predates the installation"
        if item["with_data"]:
            return None
        for path, digest in re.findall(
            r"^ (/.*) ([0-9a-f]{32})", self._query("-W", "-f", "${Conffiles}", name), re.MULTILINE
        ):
            data = self.context.texts.get(path)
            if os.path.isfile(path) and digest != (files.md5_or_none(path) if data is None else files.md5_of(data)):
                return "its configuration is not removed: %s was edited (%s)" % (path, _HOW_TO_PURGE)
        script = self.context.module.run_command(["dpkg-query", "--control-show", name, "postrm"])[1]
        if "purge" in _GENERATED.sub("", script):
            return "its configuration is not removed: a purge may delete data (%s)" % _HOW_TO_PURGE
        return None


class Rpm:
    """The packages of a system with dnf. All `items` must have the same installroot and options."""

    def __init__(self, context, items):
        self.context, self.root = context, items[0]["id"].rpartition("#")[0]
        self.options = dict(items[0].get("options") or {}, installroot=self.root or "/")
        if items[0]["module"] == "dnf5":
            self.options["use_backend"] = "dnf5"
        if not os.path.exists(self.options.get("conf_file", "")):
            self.options["conf_file"] = None
        self.versions = {}
        for nevra in rpm.installed_in(context.module, self.root):
            self.versions.setdefault(self._identity(nevra), []).append(nevra)

    def _run(self, *arguments):
        return self.context.module.run_command(["rpm", "--root", self.root or "/", *arguments])

    def _identity(self, nevra):
        return rpm.parse(self.root and self.root + "#", nevra)[0]

    def _query(self, *arguments):
        rc, out, _ = self._run("-q", "--qf", "%|ARCH?{%{NEVRA}}|\\n", *arguments)  # keys have no architecture
        return [] if rc else out.split()

    def _nevras(self, identities):
        return [nevra for identity in identities for nevra in self.versions.get(identity, ())]

    def has(self, identity):
        """Whether a package is installed."""
        return identity in self.versions

    def files(self, identity):
        """Return the paths that a package has installed."""
        return [self.root + path for path in self._run("-ql", *self.versions[identity])[1].splitlines()]

    def version(self, identity: str) -> str:
        """Return the installed version of a package."""
        return rpm.parse("", self.versions[identity][0])[1]

    @staticmethod
    def undo_data(_identity: str) -> dict:
        """Return nothing: a package is reinstalled by its version alone."""
        return {}

    def unavailable(self, identities: list) -> list:
        """Return the packages whose installed version is in no repository that can be read."""
        try:
            offered = dnf.available(self.context.module, self.options)
        except ModuleFailed:
            return identities
        return [identity for identity in identities if self.versions[identity][0] not in offered]

    def purged(self, item: dict) -> str:
        """Return the edits of configuration files, which installing the package does not restore, or ""."""
        form = "[%{FILEFLAGS:fflags} %{FILEDIGESTS} %{FILENAMES}\\n]"
        rows = _CONFIGURATION.findall(self._run("-q", "--qf", form, *self.versions[item["id"]])[1])
        saved = [self.root + path + ".rpmsave" for digest, path in rows if self._is_edited(self.root + path, digest)]
        return "its modified configuration is not restored; rpm saves it as %s" % ", ".join(saved) if saved else ""

    def _is_edited(self, path: str, digest: str) -> bool:
        """Whether a file differs from its package's, once the earlier items have been reverted."""
        if not os.path.isfile(path):
            return False
        data = self.context.texts.get(path)
        data = files.read_bytes(path) if data is None else data
        bits = len(digest) * 4
        if bits == 128:
            return digest != files.md5_of(data)
        return digest != hashlib.new("sha1" if bits == 160 else "sha%d" % bits, data).hexdigest()

    def relations(self) -> tuple:
        """Return by package the names that it provides, and the sets of alternatives that it requires or recommends."""
        form = "%|ARCH?{%{NEVRA}\\t[%{PROVIDENAME} ]\\t[%{REQUIRENAME} ][%{RECOMMENDNAME} ]\\n}|"
        provides, wants = {name: set() for name in self.versions}, {}
        for line in self._run("-qa", "--qf", form)[1].splitlines():
            nevra, provided, wanted = line.split("\t")
            provides[self._identity(nevra)] = set(provided.split())
            wants[self._identity(nevra)] = [{name.strip("()") if name[0] == "(" else name} for name in wanted.split()]
        return provides, wants

    def needed(self, to_remove):
        """Return the packages in `to_remove` that others depend on, each with its dependents."""
        users = {}
        for capability, user in _NEEDED.findall(
            self._run("-e", "--test", *self._nevras(to_remove | self.context.gone))[2]
        ):
            for provider in self._query("--whatprovides", capability):
                users.setdefault(self._identity(provider), set()).add(self._identity(user))
        return {identity: dependents for identity, dependents in users.items() if identity in to_remove}

    def simulate(self, identities):
        """Return the packages that a removal affects, and those that a user has installed by name.

        Raises LeftInPlace if the removal is refused.
        """
        if any(len(self.versions[identity]) > 1 for identity in identities):
            raise LeftInPlace("several versions are installed side by side")
        try:
            answer = dnf.remove(
                self.context.module, self._nevras({*identities, *self.context.gone}), self.options, True
            )
        except ModuleFailed as error:
            _, is_refused, reason = str(error).partition(phrases.DNF_UNSOLVED)
            if is_refused:
                raise LeftInPlace("dnf refuses to remove it", quote=" ".join(reason.split())) from None
            raise
        affected = set(map(self._identity, answer["removed"] + answer["installed"]))
        if not affected.issuperset(identities):
            raise LeftInPlace("it is excluded in the dnf configuration")
        return affected, set(map(self._identity, answer["explicit"]))

    def remove(self, to_remove):
        """Remove packages, and return the outcomes. rpm saves configuration files that were edited."""
        if not self.context.check:
            try:
                dnf.remove(self.context.module, self._nevras(to_remove), self.options, False)
            except ModuleFailed as error:  # rpm goes on with the others if the script of one package refuses
                staying = set(map(self._identity, rpm.installed_in(self.context.module, self.root)))
                return {identity: error if identity in staying else DONE for identity in to_remove}
        return dict.fromkeys(to_remove, DONE)
