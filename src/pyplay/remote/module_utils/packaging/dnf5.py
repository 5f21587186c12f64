"""Carry out one request of `dnf` with the program dnf5, whose Python bindings hosts usually lack.

`dnf.ask` describes requests and answers. Every argument and message is from the source of dnf5 5.4: `dnf5/main.cpp`,
`dnf5/commands`, `libdnf5/conf/config_main.cpp` and `libdnf5-cli/output/transaction_table.cpp`.
"""

import re
from typing import Any, NamedTuple

from pyplay.remote.module_utils.packaging.dnf4 import NOT_UPDATED, RequestError, is_file, is_glob

_FORMAT = "--queryformat=%{name}|%{epoch}|%{version}|%{release}|%{arch}|%{repoid}|%{reason}\n"
_TABLE_ROW = re.compile(r" +(replacing )?(\S+) +(\w+) +(?:(\d+):)?(\S+)-(\S+) +\S+ +[\d.]+ +\w*B *$")
_NO_MATCH = re.compile(r"^No match for argument: (.+)$", re.MULTILINE)
_LOCKED = re.compile(r"Failed to obtain rpm transaction lock|transaction lock .*\(Resource temporarily unavailable\)")
_UNTRUSTED = re.compile(r'PGP check for package "(.+?)" .* has failed: (.*)')
_LISTS = {
    "disable_plugin": "--disable-plugin",
    "enable_plugin": "--enable-plugin",
    "disablerepo": "--disable-repo",
    "enablerepo": "--enable-repo",
    "exclude": "--exclude",
}


class Package(NamedTuple):
    """One version of a package. In a transaction, `reason` is its heading, or the package that replaces it."""

    name: str
    epoch: str
    version: str
    release: str
    arch: str
    repository: str
    reason: str

    def __str__(self) -> str:
        epoch = "" if self.epoch in (None, "0") else self.epoch + ":"
        return "%s-%s%s-%s.%s" % (self.name, epoch, self.version, self.release, self.arch)


def read_table(text: str) -> tuple:
    """Return the packages that come and those that go, from the table that dnf5 prints before a transaction."""
    new, old, heading = [], [], ""
    for line in text.splitlines():
        row = _TABLE_ROW.match(line)
        if not line.startswith(" "):
            heading = line.strip()
        elif row and heading.startswith(("Installing", "Upgrading", "Downgrading", "Removing")):
            is_replaced, name, arch, epoch, version, release = row.groups()
            goes = is_replaced or heading.startswith("Removing")
            reason = str(new[-1]) if is_replaced and new else heading
            (old if goes else new).append(Package(name, epoch, version, release, arch, "", reason))
    return new, old


def common_arguments(request: dict) -> list:
    """Return the arguments that all commands take. A setting is valid for all of them, unlike the flag of its name."""
    settings = {}
    if not request["disable_gpg_check"]:
        settings.update(gpgcheck=1, localpkg_gpgcheck=1)
    if not request["install_weak_deps"]:
        settings["install_weak_deps"] = 0
    if not request["sslverify"] or (not request["validate_certs"] and any("://" in name for name in request["name"])):
        settings["sslverify"] = 0
    if request["best"] is not None:
        settings["best"] = int(request["best"])
    if request["skip_broken"]:
        settings.update(skip_broken=1, skip_unavailable=1)
    if request["disable_excludes"]:
        settings["disable_excludes"] = "*" if request["disable_excludes"] == "all" else request["disable_excludes"]
    if request["download_only"] and request["download_dir"]:
        settings["destdir"] = request["download_dir"]
    if request["state"] == "absent":
        settings["clean_requirements_on_remove"] = int(request["autoremove"])
    argv = ["--setopt=%s=%s" % setting for setting in settings.items()]
    if request["installroot"] != "/":
        argv.append("--installroot=" + request["installroot"])
    for option, flag in (("conf_file", "--config="), ("releasever", "--releasever=")):
        argv += [flag + request[option]] if request[option] else []
    for option, flag in (("disable_gpg_check", "--no-gpgchecks"), ("cacheonly", "--cacheonly")):
        argv += [flag] if request[option] else []
    return argv + ["%s=%s" % (flag, item) for option, flag in _LISTS.items() for item in request[option]]


class Dnf5:
    """The commands for one request."""

    def __init__(self, module: Any, program: str, request: dict) -> None:
        self.module, self.request = module, request
        self.argv = [program, *common_arguments(request)]
        self.notes, self.new, self.old = [], [], []
        self.output = ""  # of the latest command

    def answer(self) -> dict:
        """Return the answer to the request, also if it fails."""
        try:
            if self.request["update_cache"]:
                self._call("-y", "--refresh", "makecache")
            return {"rows": self._listing(self.request["list"])} if self.request["list"] else self._change()
        except RequestError as error:
            return {"error": error.args[0], "details": error.args[1]}

    def _call(self, *arguments: str) -> str:
        rc, out, err = self.module.run_command([*self.argv, *arguments])
        self.output = out
        missing = ["No package %s available." % name for name in _NO_MATCH.findall(out + "\n" + err)]
        if rc == 0 or ("--assumeno" in arguments and "Operation aborted by the user" in err):
            self.notes += missing
            return out
        if missing:
            raise RequestError("missing", missing)
        untrusted = _UNTRUSTED.search(err)
        if untrusted:
            raise RequestError("signature", list(untrusted.groups()))
        _, is_unsolved, problems = err.partition("Failed to resolve the transaction:")
        kind = "solver" if is_unsolved else "lock" if _LOCKED.search(err) else "other"
        raise RequestError(kind, [(problems or err or out).strip()])

    def _query(self, *arguments: str) -> list:
        rows = [line.split("|") for line in self._call("-y", "repoquery", _FORMAT, *arguments).splitlines()]
        return [Package(*row) for row in rows if len(row) == len(Package._fields)]

    def _listing(self, what: str) -> list:
        if what == "repos":
            return [line.split()[0] for line in self._call("repo", "list").splitlines()[1:] if line.strip()]
        if what in ("installed", "available", "upgrades"):
            return [package[:-1] for package in self._query("--" + what)]
        return [package[:-1] for package in self._query("--installed", what) + self._query(what)]

    def _matches(self, spec: str, before: list) -> list:
        """Return the packages that `spec` means: those of that name or, if there is none, those that provide it."""
        if spec.startswith("@"):  # dnf5 records that a package came with a group, but prints not with which
            return [package for package in before if package.reason == "Group"]
        if is_file(spec):
            try:
                return self._query(spec)
            except RequestError as error:
                raise RequestError("file", [spec, *error.args[1]]) from error
        for argument in (spec, "--whatprovides=" + spec):
            matches = self._query("--installed", argument)
            if not matches or is_glob(spec):
                matches += self._query(argument)
            if matches:
                return matches
        return []

    def _change(self) -> dict:
        request, before = self.request, self._query("--installed")
        upgrades_all = request["name"] == ["*"] and request["state"] == "latest"
        meant = {} if upgrades_all else {spec: self._matches(spec, before) for spec in request["name"]}
        try:
            if upgrades_all:
                self._transact("upgrade", [])
            else:
                (self._remove if request["state"] == "absent" else self._install)(meant, before)
        except RequestError as error:
            return {"error": error.args[0], "details": error.args[1], "attempt": self._summary(meant, before)}
        return self._summary(meant, before)

    def _summary(self, meant: dict, before: list) -> dict:
        members = [package for package in self.new if "group/module" in package.reason]
        identify = str if self.request["state"] == "absent" else _slot
        named = {}
        for spec, matches in meant.items():
            wanted = set(map(identify, matches + members if spec.startswith("@") else matches))
            named[spec] = [str(package) for package in before + self.new if identify(package) in wanted]
        return {
            "changed": bool(self.new or self.old),
            "before": [str(package) for package in before],
            "installed": [str(package) for package in self.new],
            "removed": [str(package) for package in self.old],
            "explicit": [str(package) for package in before if package.reason == "User"],
            "named": named,
            "replaces": {new: [str(old) for old in self.old if old.reason == new] for new in map(str, self.new)},
            "notes": self.notes,
        }

    def _install(self, meant: dict, before: list) -> None:
        request, install, upgrade = self.request, [], []
        installed, slots = set(map(str, before)), set(map(_slot, before))
        for spec, matches in meant.items():
            is_installed = not spec.startswith("@") and not installed.isdisjoint(map(str, matches))
            has_a_version = not spec.startswith("@") and not slots.isdisjoint(map(_slot, matches))
            if is_installed and (request["update_only"] or request["state"] == "latest"):
                upgrade.append(spec)
            elif request["update_only"]:
                self.notes.append(NOT_UPDATED % spec)
            if request["update_only"] or (is_installed and not is_glob(spec)):
                continue
            if request["allow_downgrade"] or not has_a_version or not self._downgrades(spec, matches):
                install.append(spec)
        for command, specs in (("install", install), ("upgrade", upgrade)):
            if specs:
                self._transact(command, specs)

    def _downgrades(self, spec: str, matches: list) -> bool:
        new, _ = read_table(self._call("--assumeno", "install", "--allowerasing", spec))
        return any(package.reason == "Downgrading:" and _slot(package) in map(_slot, matches) for package in new)

    def _remove(self, meant: dict, before: list) -> None:
        specs = []
        for spec, matches in meant.items():
            installed = [str(package) for package in matches if package in before]
            if not installed:
                self.notes.append("No match for argument: %s" % spec)
            elif spec.startswith("@") or self._query("--installed", spec):
                specs.append(spec)  # a query ignores case, but `remove` does not
            else:
                specs += installed  # `remove` does not look at what packages provide
        if specs:
            self._transact("remove", specs)
        if self.request["autoremove"]:
            self._transact("autoremove", [])

    def _transact(self, command: str, specs: list) -> None:
        request, flags = self.request, []
        if command in ("install", "upgrade"):
            flags += ["--allowerasing"] if request["allowerasing"] else []
            flags += ["--downloadonly"] if request["download_only"] else []
        if command == "upgrade":
            flags += ["--" + kind for kind in ("bugfix", "security") if request[kind]]
        is_dry = request["check"] or (request["download_only"] and request["state"] == "absent")
        try:
            self._call("--assumeno" if is_dry else "-y", command, *flags, *specs)
        finally:
            new, old = read_table(self.output)
            self.new += new
            self.old += old


def _slot(package: Package) -> tuple:
    """Return what the versions of one package have in common."""
    return package.name, package.arch
