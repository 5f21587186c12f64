"""Carry out one request of `dnf` with the Python API of dnf 4.

Only the system's Python has that API. This file is therefore a program for that Python: it is sent to hosts as source,
and imports nothing of pyplay's. `dnf.ask` describes requests and answers.
Source: https://dnf.readthedocs.io/en/latest/api.html
"""
# pyright: reportMissingImports=false, reportPossiblyUnboundVariable=false

import json
import os
import re
import sys
from contextlib import suppress
from typing import Any

if __name__ == "__main__":
    import dnf.module.module_base
    import libdnf.transaction

NOT_UPDATED = "Packages providing %s not installed due to update_only specified"


class RequestError(Exception):
    """The request has failed. The arguments are the `error` and the `details` of the answer."""


def is_glob(spec: str) -> bool:
    """Whether a name has wildcards. It then asks for all its matches, whatever is installed."""
    return bool(re.search(r"[*?\[]", spec))


def is_file(spec: str) -> bool:
    """Whether a name is the path or URL of a package."""
    return "://" in spec or spec.endswith(".rpm")


def configure(base: Any, request: dict) -> None:
    """Read dnf's settings, and override those that the task has options for."""
    conf = base.conf
    if conf.releasever is None:  # libdnf takes only strings as the values of variables
        conf.substitutions["releasever"] = ""
    conf.read(request["conf_file"])
    conf.assumeyes = conf.exit_on_lock = True
    conf.installroot = request["installroot"]
    for name in ("cachedir", "logdir", "persistdir"):
        conf.prepend_installroot(name)
    conf.substitutions.update_from_etc(conf.installroot)
    if request["releasever"]:
        conf.releasever = request["releasever"]
    conf.gpgcheck = conf.localpkg_gpgcheck = not request["disable_gpg_check"]
    conf.sslverify = request["sslverify"]
    conf.install_weak_deps = request["install_weak_deps"]
    conf.clean_requirements_on_remove = request["autoremove"]
    conf.exclude = [*conf.exclude, *request["exclude"]]
    if request["disable_excludes"]:
        conf.disable_excludes = [*conf.disable_excludes, request["disable_excludes"]]
    if request["best"] is not None:
        conf.best = request["best"]
    if request["skip_broken"]:
        conf.strict = False
    if request["cacheonly"]:
        conf.cacheonly = True
    if request["download_only"]:
        conf.downloadonly = conf.keepcache = True
        if request["download_dir"]:
            conf.destdir = request["download_dir"]


def load(base: Any, request: dict) -> None:
    """Load plugins, repositories and the installed packages."""
    base.setup_loggers()
    base.init_plugins(request["disable_plugin"], request["enable_plugin"])
    base.pre_configure_plugins()
    base.read_all_repos()
    for pattern in request["disablerepo"]:
        base.repos.get_matching(pattern).disable()
    for pattern in request["enablerepo"]:
        base.repos.get_matching(pattern).enable()
    for repository in base.repos.iter_enabled():
        if request["disable_gpg_check"]:
            repository.gpgcheck = repository.repo_gpgcheck = False
        if base.conf.destdir:
            repository.pkgdir = base.conf.destdir
    base.configure_plugins()
    if request["update_cache"]:
        base.update_cache()
    base.fill_sack(load_system_repo="auto")
    advisories = [kind for kind in ("bugfix", "security") if request[kind]]
    if advisories:
        base.add_security_filters("eq", types=advisories)


def listing(base: Any, what: str) -> list:
    """Return the rows for the option `list`."""
    if what == "repos":
        return [repository.id for repository in base.repos.iter_enabled()]
    if what in ("installed", "available", "upgrades"):
        packages = getattr(base.sack.query(), what)()
    else:
        packages = dnf.subject.Subject(what).get_best_query(base.sack)
    return [[each.name, str(each.epoch), each.version, each.release, each.arch, each.reponame] for each in packages]


class Goal:
    """Tells dnf what a task asks for. `meant` maps each of the task's names to the packages that it may stand for."""

    def __init__(self, base: Any, request: dict) -> None:
        self.base, self.request, self.strict = base, request, base.conf.strict
        self.absent, self.latest = request["state"] == "absent", request["state"] == "latest"
        self.update_only = request["update_only"]
        self.modules = dnf.module.module_base.ModuleBase(base)
        self.notes, self.failures, self.meant = [], [], {}

    def add_all(self, names: list) -> None:
        """Add the names. dnf wants files first, and streams decide which packages the other names can match."""
        if names == ["*"] and self.latest:
            self.base.upgrade_all()
            return
        paths = [name for name in names if is_file(name)]
        groups = [name for name in names if name.startswith("@")]
        for path, package in [(path, self._read_file(path)) for path in paths]:
            self._add_file(path, package)
        if groups:
            self.base.read_comps(arch_filter=True)
        for name in groups:
            self._add_group_or_module(name)
        for name in names:
            if name not in paths + groups:
                (self._remove if self.absent else self._install)(name)
        if self.absent and self.request["autoremove"]:
            self.base.autoremove()
        if self.failures:
            raise RequestError("missing", self.failures)

    def _named(self, names: list) -> Any:
        return self.base.sack.query().filter(name=names)

    def _with_successors(self, packages: Any) -> list:
        """Return all versions of `packages`, and the packages that replace them."""
        wanted = {(package.name, arch) for package in packages for arch in (package.arch, "noarch")}
        versions = [each for each in self._named([name for name, _ in wanted]) if (each.name, each.arch) in wanted]
        return [*versions, *self.base.sack.query().filter(obsoletes=versions)] if versions else []

    def _read_file(self, path: str) -> Any:
        conf = self.base.conf
        conf.sslverify = self.request["validate_certs"]
        try:
            return self.base.add_remote_rpms([path])[0]
        except (OSError, RuntimeError) as error:
            raise RequestError("file", [path, str(error)]) from error
        finally:
            conf.sslverify = self.request["sslverify"]

    def _add_file(self, path: str, package: Any) -> None:
        if self.absent:
            raise RequestError("other", ["%s is a file; to remove its package, name %s" % (path, package.name)])
        self.meant[path] = self._with_successors([package])
        installed = self._named([package.name]).installed().filter(arch=package.arch)
        if self.update_only:  # ansible-core then uses no file, not even a newer one
            self.notes.append(NOT_UPDATED % path)
            return
        if self.request["allow_downgrade"] or not any(each.evr_gt(package) for each in installed):
            self.base.package_install(package, strict=self.strict)
        self.notes.append("Installed %s" % path)

    def _add_group_or_module(self, name: str) -> None:
        spec, comps = name[1:].strip(), self.base.comps
        streams, parsed = self.modules.get_modules(spec)
        group, environment = comps.group_by_pattern(spec), comps.environment_by_pattern(spec)
        if not (streams or group or environment):
            raise RequestError("group", ["No group %s available." % spec])
        members = []
        if streams:
            self._add_module(spec, parsed)
            members += [each for stream in streams for profile in stream.getProfiles() for each in profile.getContent()]
        if group:
            self._add_group("group", group.id)
        if environment:
            self._add_group("environment", environment.id)
        for each in ([group] if group else []) + (environment.mandatory_groups if environment else []):
            for kind in [*self.base.conf.group_package_types]:
                members += [package.name for package in getattr(each, kind + "_packages")]
        self.meant[name] = self._with_successors(self._named(members))

    def _add_group(self, kind: str, identifier: str) -> None:
        """Add a `group` or an `environment`. dnf raises CompsError if it is not installed."""
        with suppress(dnf.exceptions.CompsError):
            if self.absent or self.latest:
                getattr(self.base, kind + ("_remove" if self.absent else "_upgrade"))(identifier)
                return
        if not self.absent and not (self.latest and self.update_only and kind == "group"):  # as in ansible-core
            getattr(self.base, kind + "_install")(identifier, dnf.const.GROUP_PACKAGE_TYPES)

    def _add_module(self, spec: str, parsed: Any) -> None:
        # dnf has no public way to ask which stream is enabled.
        stream = self.base._moduleContainer.getEnabledStream(parsed.name)  # noqa: SLF001
        is_enabled = stream and parsed.stream in (None, "", stream)
        try:
            if self.absent:
                if is_enabled:
                    self.modules.remove([spec])
                self.modules.disable([spec])
                self.modules.reset([spec])
            elif self.latest and is_enabled:
                self.modules.upgrade([spec])
            else:
                self.modules.install([spec])
        except dnf.exceptions.MarkingErrors as error:
            self.failures.append("%s %s" % (spec, error))

    def _install(self, spec: str) -> None:
        matches = dnf.subject.Subject(spec).get_best_query(self.base.sack)
        self.meant[spec] = self._with_successors(matches)
        try:
            if matches.installed():
                if self.latest or self.update_only:
                    self.base.upgrade(spec)
                if self.update_only or not is_glob(spec):
                    return
            elif self.update_only:
                self.notes.append(NOT_UPDATED % spec)
                return
            if self.request["allow_downgrade"] or is_glob(spec) or not self._is_outdated(spec, matches):
                self.base.install(spec, strict=self.strict)
        except dnf.exceptions.MarkingError:
            (self.failures if self.strict else self.notes).append("No package %s available." % spec)

    def _is_outdated(self, spec: str, matches: Any) -> bool:
        """Whether `spec` names a version of a package, and a newer one is installed."""
        parsed = dnf.subject.Subject(spec).get_best_solution(self.base.sack)["nevra"]
        if not matches or not parsed or parsed.has_just_name():
            return False
        installed = self._named([parsed.name]).installed()
        return bool(installed) and min(installed).evr_gt(max(matches))

    def _remove(self, spec: str) -> None:
        self.meant[spec] = list(dnf.subject.Subject(spec).get_best_query(self.base.sack).installed())
        try:
            self.base.remove(spec)
        except dnf.exceptions.MarkingError as error:
            self.notes.append("%s: %s" % (error.value, spec))


def check_signature(base: Any, package: Any) -> None:
    """Import the repository's key if that is needed. Raises RequestError: a transaction checks nothing by itself."""
    status, reason = base.package_signature_check(package)
    if status == 1:
        try:
            base.package_import_key(package)
        except dnf.exceptions.Error as error:
            raise RequestError("signature", [str(package), str(error)]) from error
    elif status:
        raise RequestError("signature", [str(package), reason])


def predecessors(base: Any, new: list, old: set) -> dict:
    """Return the `old` packages that each of the `new` ones makes obsolete."""
    coming, replaces = base.sack.query().filter(pkg=new), {}
    for package in old:
        for successor in coming.filter(obsoletes=[package]):
            replaces.setdefault(str(successor), []).append(str(package))
    return replaces


def transact(base: Any) -> list:
    """Run the transaction, and return what has failed. dnf raises nothing if a package's script refuses."""
    progress, messages = dnf.callback.TransactionProgress(), []
    progress.error = messages.append
    base.do_transaction(progress)
    failed = [str(item) for item in base.transaction if item.state == libdnf.transaction.TransactionItemState_ERROR]
    return ["the transaction failed for %s." % ", ".join(sorted(failed)), *messages] if failed else []


def change(base: Any, request: dict) -> dict:
    """Resolve the request, and carry out its transaction unless this is check mode."""
    before = base.sack.query(flags=dnf.query.hawkey.IGNORE_EXCLUDES).installed().run()
    goal = Goal(base, request)
    goal.add_all(request["name"])
    changed = bool(base.resolve(allow_erasing=goal.absent or request["allowerasing"]))
    new, old = sorted(base.transaction.install_set), base.transaction.remove_set
    relevant = {*before, *new}
    answer = {
        "changed": changed,  # also if dnf only records another reason for a package
        "before": [str(package) for package in before],
        "installed": [str(package) for package in new],
        "removed": [str(package) for package in old],
        "explicit": [str(package) for package in old if getattr(package, "reason", None) == "user"],
        "named": {name: [str(each) for each in meant if each in relevant] for name, meant in goal.meant.items()},
        "replaces": predecessors(base, new, old),
        "notes": goal.notes,
    }
    if changed and not request["check"]:
        if base.conf.destdir:
            os.makedirs(base.conf.destdir, exist_ok=True)
        base.download_packages(new)
        for package in new:
            check_signature(base, package)
        failures = [] if request["download_only"] else transact(base)
        if failures:
            return {"error": "other", "details": failures, "attempt": answer}
    return answer


def answer_to(request: dict) -> dict:
    """Return the answer to a request, also if it fails."""
    try:
        with dnf.Base() as base:
            configure(base, request)
            load(base, request)
            return {"rows": listing(base, request["list"])} if request["list"] else change(base, request)
    except RequestError as error:
        return {"error": error.args[0], "details": error.args[1]}
    except dnf.exceptions.ProcessLockError as error:
        return {"error": "lock", "details": [str(error)]}
    except dnf.exceptions.DepsolveError as error:
        return {"error": "solver", "details": [str(error)]}
    except (dnf.exceptions.Error, OSError) as error:
        return {"error": "other", "details": [str(error)]}


if __name__ == "__main__":
    with os.fdopen(os.dup(1), "w") as output:
        os.dup2(2, 1)  # plugins and the scripts of packages print, too
        json.dump(answer_to(json.load(sys.stdin)), output)
