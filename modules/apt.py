"""Install, upgrade and remove packages on Debian and its derivatives."""

import fnmatch
import os
import re
import time

from pyplay.remote.module_utils import file_attributes, files, phrases, process, replacing
from pyplay.remote.module_utils.packaging import apt

TRAITS = {
    "touches": {
        "independent": True,
        "reads": ("name", "pkg", "deb"),
        "database": "packages",
    },
    "named_by": ("package", "name", "pkg", "package", "deb"),
    "observed": "name package pkg state update_cache update-cache cache_valid_time install_recommends lock_timeout "
    "dpkg_options force_apt_get policy_rc_d",
    # Without a package, `state` and the options that tune an installation have no effect.
    "cache_options": "update_cache update-cache cache_valid_time update_cache_retries update_cache_retry_max_delay "
    "clean autoclean autoremove state install_recommends install-recommends default_release default-release "
    "allow_unauthenticated allow-unauthenticated lock_timeout dpkg_options force_apt_get auto_install_module_deps",
}
OPTIONS = {
    "options": {
        "name": {
            "type": "list",
            "elements": "str",
            "aliases": ["package", "pkg"],
            "doc": "Packages, as name, name:arch, name=version or name>=version; names and versions may be globs.",
        },
        "state": {
            "type": "str",
            "default": "present",
            "choices": ["absent", "build-dep", "latest", "present", "fixed"],
            "doc": "The desired state. build-dep installs build dependencies; fixed also repairs broken ones.",
        },
        "update_cache": {"type": "bool", "aliases": ["update-cache"], "doc": "Update the package lists first."},
        "cache_valid_time": {
            "type": "int",
            "default": 0,
            "doc": "Update the package lists if they are older than this many seconds; implies update_cache.",
        },
        "update_cache_retries": {"type": "int", "default": 5, "doc": "Number of attempts to update the package lists."},
        "update_cache_retry_max_delay": {"type": "int", "default": 12, "doc": "Maximum seconds between attempts."},
        "upgrade": {
            "type": "str",
            "default": "no",
            "choices": ["dist", "full", "no", "safe", "yes"],
            "doc": "Upgrade all packages; only dist and full may remove packages to do so.",
        },
        "deb": {"type": "path", "doc": "Package files to install: a URL, or paths on the host with commas between."},
        "purge": {"type": "bool", "default": False, "doc": "Remove configuration files too."},
        "autoremove": {
            "type": "bool",
            "default": False,
            "doc": "Remove dependencies that are no longer needed; with `name`, only if one of those packages changes.",
        },
        "autoclean": {
            "type": "bool",
            "default": False,
            "doc": "Delete cached package files that can no longer be downloaded.",
        },
        "clean": {"type": "bool", "default": False, "doc": "Delete all cached package files."},
        "default_release": {"type": "str", "aliases": ["default-release"], "doc": "Release to prefer (apt-get -t)."},
        "install_recommends": {
            "type": "bool",
            "aliases": ["install-recommends"],
            "doc": "Install recommended packages; defaults to the host's configuration.",
        },
        "force": {
            "type": "bool",
            "default": False,
            "doc": "Allow downgrades, changes to held packages, and unauthenticated packages.",
        },
        "allow_unauthenticated": {
            "type": "bool",
            "default": False,
            "aliases": ["allow-unauthenticated"],
            "doc": "Install packages whose origin cannot be verified.",
        },
        "allow_downgrade": {
            "type": "bool",
            "default": False,
            "aliases": ["allow-downgrade", "allow_downgrades", "allow-downgrades"],
            "doc": "Allow an older version than the one installed.",
        },
        "allow_change_held_packages": {"type": "bool", "default": False, "doc": "Change packages that are on hold."},
        "dpkg_options": {
            "type": "str",
            "default": "force-confdef,force-confold",
            "doc": "Comma-separated dpkg options, without leading dashes.",
        },
        "only_upgrade": {
            "type": "bool",
            "default": False,
            "doc": "Only upgrade; skip packages that are not installed.",
        },
        "fail_on_autoremove": {"type": "bool", "default": False, "doc": "Fail rather than remove a package."},
        "policy_rc_d": {
            "type": "int",
            "doc": "Exit status of policy-rc.d during the task; 101 keeps services from starting.",
        },
        "lock_timeout": {"type": "int", "default": 60, "doc": "Seconds to wait for another package manager to finish."},
        "force_apt_get": {"type": "bool", "default": False, "doc": "No effect: apt-get is always used."},
        "auto_install_module_deps": {
            "type": "bool",
            "default": True,
            "doc": "No effect: the module needs only apt itself.",
        },
    },
    "mutually_exclusive": [["deb", "name"]],
    "check_mode": "full",
    "diff": True,
    "resource": {"kind": "package", "identity": ["name", "deb"], "survey": "deb.DebPackages"},
    "undo": {
        "remove": True,
        "roll_back": {"name": "{bare_name}={version}", "allow_downgrade": True},
        "options": ["dpkg_options", "lock_timeout", "policy_rc_d", "install_recommends", "default_release"],
    },
    "platforms": "debian",
    "finish": True,
    "returns": {
        "cache_updated": "Whether the package lists changed. Returned when installing, or when only updating them.",
        "cache_update_time": "When the package lists were last updated, as Unix time; returned with cache_updated.",
        "stdout": "Standard output of apt-get.",
        "stderr": "Standard error of apt-get.",
    },
}


class Apt:
    """The state of one module call. Runs apt-get with the arguments that the task's options translate to."""

    def __init__(self, module):
        """Store the module."""
        self.module = module
        self.args = module.args
        self.check = module.check_mode
        self.cache = {}  # result keys about the package lists; see `record_cache_status`

    def dpkg_options(self):
        """Return the arguments that are passed to dpkg."""
        return ["--" + option.strip().lstrip("-") for option in self.args["dpkg_options"].split(",") if option.strip()]

    def options(self):
        """Return the arguments that are passed to every apt-get call."""
        args = self.args
        arguments = ["-y", "-q", "-o", "DPkg::Lock::Timeout=%d" % args["lock_timeout"]]
        for option in self.dpkg_options():
            arguments += ["-o", "Dpkg::Options::=" + option]
        allowed = (
            ("allow_unauthenticated", "--allow-unauthenticated"),
            ("allow_downgrade", "--allow-downgrades"),
            ("allow_change_held_packages", "--allow-change-held-packages"),
        )
        arguments += [argument for name, argument in allowed if args[name] or args["force"]]
        if args["default_release"]:
            arguments += ["-t", args["default_release"]]
        if args["install_recommends"] is not None:
            arguments += ["-o", "APT::Install-Recommends=%s" % ("yes" if args["install_recommends"] else "no")]
        if self.check:
            arguments.append("--simulate")
        return arguments

    def record_cache_status(self, updated):
        """Store whether the package lists changed, and when they were updated, for the result."""
        self.cache = {"cache_updated": updated, "cache_update_time": apt.cache_time()}

    def run_apt_get(self, *arguments):
        """Run apt-get and return the result. If it fails, the module fails with its output."""
        forbids_removal = self.args["fail_on_autoremove"] and not {"remove", "autoremove"}.intersection(arguments)
        argv = ["apt-get"] + self.options() + (["--no-remove"] if forbids_removal else []) + list(arguments)
        with RcPolicy(None if self.check else self.args["policy_rc_d"]):
            rc, out, err = apt.run_when_unlocked(argv, self.args["lock_timeout"])
        result = {"stdout": out, "stderr": err}
        if rc != 0:
            # The solver of apt 3 explains a conflict in indented lines below its error.
            reason = re.findall(r"(?m)^E: .*(?:\n[ \t].*)*", err)
            text = " ".join(" ".join(reason).split()) or (err.strip() or out.strip()).rpartition("\n")[2]
            if "--allow-downgrades" in err:
                text += " (allow_downgrade: true allows it)"
            self.module.fail("'%s' failed: %s" % (" ".join(argv), text), rc=rc, **dict(result, **self.cache))
        result["changed"] = not apt.NOTHING_TO_DO.search(out)
        result["diff"] = {"prepared": apt.summary(out)} if self.module.diff else {}
        return result


class RcPolicy:
    """A temporary policy-rc.d that controls whether services start during installation."""

    PATH = "/usr/sbin/policy-rc.d"

    def __init__(self, status):
        """Store the exit status for the policy script; None leaves the policy unchanged."""
        self.status = status
        self.saved = self.PATH + ".pyplay-saved"

    def __enter__(self):
        if self.status is not None:
            # The host's own policy may be a link, and must outlast a kill. A saved one is from a run that was killed.
            if os.path.lexists(self.PATH) and not os.path.lexists(self.saved):
                os.rename(self.PATH, self.saved)
            text = "#!/bin/sh\nexit %d\n" % self.status
            try:
                replacing.replace_content(self.PATH, text.encode(), file_attributes.WantedAttributes(mode=0o755))
            except BaseException:
                self.__exit__()
                raise
        return self

    def __exit__(self, *exc_info):
        if self.status is None:
            return
        if os.path.lexists(self.saved):
            os.rename(self.saved, self.PATH)
        elif os.path.lexists(self.PATH):
            os.unlink(self.PATH)


def update_cache(task):
    """Update the package lists if they are too old; return whether they changed."""
    args = task.args
    if args["cache_valid_time"]:
        return apt.cache_time() + args["cache_valid_time"] < time.time() and fetch_lists(task)
    return bool(args["update_cache"]) and fetch_lists(task)


def fetch_lists(task):
    """Update the package lists; return whether they changed."""
    args, before = task.args, apt.cache_time()
    if task.check:
        task.module.notes["refreshes"] = True  # lets a plan know that the package lists would be updated
        return True
    rc, out, err = apt.update_lists(
        args["update_cache_retries"], args["update_cache_retry_max_delay"], args["lock_timeout"]
    )
    if rc == 0:
        return apt.cache_time() != before
    text = [line for line in err.splitlines() if line[:3] in ("E: ", "W: ")]
    lacks_lock = re.search("Could not get lock|Unable to lock", err)
    phrase = phrases.APT_LOCKED if lacks_lock else phrases.APT_UPDATE_FAILED
    task.module.fail("%s: %s" % (phrase, "; ".join(text or [out.strip()])), stdout=out, stderr=err)
    return False


def expand_globs(task, texts):
    """Parse the requested package names into `apt.Spec` objects, replacing each glob by its matches."""
    specs = []
    all_names = None
    for text in texts:
        spec = apt.Spec(text)
        if not spec.globbed:
            specs.append(spec)
            continue
        if task.args["state"] == "absent":
            names = [name for name, info in apt.installed([spec.name]).items() if ":" not in name and info]
        else:
            all_names = all_names or apt.all_names()
            names = fnmatch.filter(all_names, spec.name)
        if not names and not (task.args["state"] == "absent" and fnmatch.filter(apt.all_names(), spec.name)):
            task.module.fail(phrases.NO_PACKAGES % spec.name, lacks=("package", spec.name))
        specs += [apt.Spec(spec.text.replace(spec.name, name, 1)) for name in sorted(names)]
    return specs


def install_arguments(task, specs):
    """Return the apt-get install arguments for the packages that are missing or at the wrong version.

    A virtual package is left out if an installed package already provides it.
    """
    installed = apt.installed([spec.name for spec in specs]) if specs else {}
    latest = task.args["state"] == "latest"
    pending = []
    for spec in specs:
        version, status = installed.get(spec.name, ("", ""))
        is_installed = status == "installed"
        if is_installed and not latest and spec.is_settled_by(version):
            continue
        pending.append((spec, version if is_installed else None))
    if not pending:
        return []
    available_by_name = apt.available([spec.name for spec, _ in pending], task.args["default_release"])
    if task.args["only_upgrade"]:
        pending = [(spec, version) for spec, version in pending if version or spec.name not in available_by_name]
    maybe_virtual = [spec.name for spec, _ in pending if spec.name not in available_by_name]
    maybe_virtual += [
        spec.name for spec, version in pending if version is None and not _candidate(available_by_name.get(spec.name))
    ]
    provided = apt.provided(maybe_virtual) if maybe_virtual else set()
    arguments = []
    for spec, version in pending:
        if spec.name in provided and spec.version is None:
            continue
        argument = _install_argument(task, spec, version, available_by_name.get(spec.name))
        if argument:
            arguments.append(argument)
    return arguments


def _candidate(available):
    """Return the version that apt would install, or None if there is none."""
    return available.candidate if available is not None else None


def _install_argument(task, spec, version, available):
    """Return the apt-get argument for one package, or "" if there is nothing to do.

    `version` is the installed version, or None. `available` describes the versions in the package lists. It is None if
    the lists do not contain the package.
    """
    if not _candidate(available) and not (available and available.versions):
        if version is not None and spec.version is None:
            return ""  # it is installed, and the package lists have no other version
        if not spec.version_at_least and apt.virtual(spec.name):
            return spec.text
        task.module.fail(phrases.NO_PACKAGE % spec.name, lacks=("package", spec.name))
    # Only an exact version overrides the host's preferences. apt lists the newest first.
    allowed = available.versions if spec.version and not spec.version_at_least else [available.candidate]
    wanted_version = next((item for item in allowed if item and spec.accepts(item)), None)
    if wanted_version is None and version is not None and spec.accepts(version):
        return ""
    if wanted_version is None:
        text = phrases.NO_CANDIDATE % spec.text + "; known versions: %s" % ", ".join(available.versions)
        task.module.fail(text, lacks=("package", spec.text), **task.cache)
    if version == wanted_version:
        return ""
    return "%s=%s" % (spec.name, wanted_version) if spec.version else spec.name


def mark_manual(task, specs):
    """Mark the requested packages as manually installed, so that autoremove keeps them."""
    automatic = apt.automatic()
    names = [spec.name for spec in specs if spec.name.split(":")[0] in automatic]
    if names and not task.check:
        task.module.run_command(["apt-mark", "manual"] + names, check=True)


def install(task, names):
    """Install the packages, or upgrade them for state=latest."""
    specs = expand_globs(task, names)
    arguments = install_arguments(task, specs)
    extra = ["--auto-remove"] if task.args["autoremove"] else []
    extra += ["--fix-broken"] if task.args["state"] == "fixed" else []
    result = {"changed": False}
    if arguments:
        result = task.run_apt_get(*extra + ["install"] + arguments)
        result["changed"] = True
    elif task.args["state"] == "fixed":
        task.module.warn("state=fixed repairs dependencies only while it installs a package, and none is missing")
    mark_manual(task, specs)
    return result


def remove(task, names):
    """Remove those of the packages that are installed. A version in the name must match, unless `purge` is set."""
    specs = expand_globs(task, names)
    installed = apt.installed([spec.name for spec in specs]) if specs else {}
    removed_states = ("not-installed", "") if task.args["purge"] else ("not-installed", "config-files", "")
    present = [spec for spec in specs if installed.get(spec.name, ("", ""))[1] not in removed_states]
    arguments = [spec.name for spec in present if task.args["purge"] or spec.accepts(installed[spec.name][0])]
    if not arguments:
        return {"changed": False}
    extra = (["--purge"] if task.args["purge"] else []) + (["--auto-remove"] if task.args["autoremove"] else [])
    result = task.run_apt_get(*extra + ["remove"] + arguments)
    result["changed"] = True
    return result


def read_package_file(task, path):
    """Return the control fields of a package file, or None if its version is installed."""
    if not os.path.isfile(path):
        task.module.fail("the package file %s does not exist" % path, lacks=("path", path))
    keys = ("Package", "Architecture", "Version", "Recommends", "Replaces")
    rc, out, err = process.run(["dpkg-deb", "-W", "--showformat=" + "\\t".join("${%s}" % key for key in keys), path])
    if rc != 0:
        task.module.fail("%s is not a package file: %s" % (path, err.strip()))
    fields = dict(zip(keys, out.split("\t")), path=files.absolute(path))
    name, version = fields["Package"], fields["Version"]
    full_name = task.module.notes["package"] = "%s:%s" % (name, fields["Architecture"])
    installed, status = apt.installed([name]).get(name if fields["Architecture"] == "all" else full_name, ("", ""))
    if status == "installed" and apt.compare(installed, "eq", version):
        return None
    may_downgrade = task.args["allow_downgrade"] or task.args["force"]
    if status == "installed" and not may_downgrade and apt.compare(version, "lt", installed):
        text = "A later version is already installed: %s %s is older than %s. Set allow_downgrade to install it"
        task.module.fail(text % (name, version, installed))
    return fields


def recommended(field):
    """Return the packages to install for a `Recommends` field: of each choice, the first real one that will do."""
    names = []
    for choice in filter(str.strip, field.split(",")):
        for name, operator, version in re.findall(r"([^\s|(]+)\s*(?:\(\s*([<=>]+)\s*([^\s)]+)\s*\))?", choice):
            installed, status = apt.installed([name]).get(name, ("", ""))
            if status == "installed" and (not operator or apt.compare(installed, operator, version)):
                break
            candidate = _candidate(apt.available([name]).get(name))
            if candidate and (not operator or apt.compare(candidate, operator, version)):
                names.append(name)
                break
    return names


def simulate_install(task, *arguments):
    """Return apt-get's status and output for an installation, with the packages that it would install and remove."""
    options = ["--simulate", "--no-install-recommends", "--allow-downgrades", "--allow-change-held-packages"]
    rc, out, err = process.run(["apt-get"] + task.options() + options + ["install"] + list(arguments))
    return rc, out + err, re.findall(r"^Inst (\S+)", out, re.MULTILINE), re.findall(r"^Remv (\S+)", out, re.MULTILINE)


def missing_dependencies(task, packages):
    """Return the packages that the files need, and apt-get's prediction.

    Without `force`, this fails if they cannot be had, or if a file would push out a package that it does not replace.
    """
    rc, out, added, removed = simulate_install(task, *[fields["path"] for fields in packages])
    own = {fields["Package"] for fields in packages}
    needed = [name for name in added if name.partition(":")[0] not in own]
    replaced = re.split(r"[\s,(]+", ",".join(fields["Replaces"] for fields in packages))
    lost = {name for name in removed if name.partition(":")[0] not in replaced}
    if lost and needed:
        lost.difference_update(simulate_install(task, *needed)[3])
    if rc != 0 and not task.args["force"]:
        task.module.fail("Dependency is not satisfiable: %s" % apt.summary(out).strip(), stdout=out)
    if lost and not task.args["force"]:
        task.module.fail("Conflicts with the installed package '%s': remove it first" % "', '".join(sorted(lost)))
    return needed, "" if lost else out


def install_files(task, paths):
    """Install package files with dpkg, after apt-get has installed what they need."""
    args = task.args
    packages = [fields for fields in (read_package_file(task, path) for path in paths) if fields]
    result = {"changed": bool(packages), "stdout": "", "stderr": ""}
    if not packages:
        return result
    needed, out = missing_dependencies(task, packages)
    if args["install_recommends"]:
        needed += [name for fields in packages for name in recommended(fields["Recommends"])]
    if needed:
        new = set(needed).difference(name for name, row in apt.installed(needed).items() if row[1] == "installed")
        result.update(task.run_apt_get("install", *needed), changed=True)
        if new and not task.check:
            task.module.run_command(["apt-mark", "auto"] + sorted(new), check=True)
    if not task.check:
        argv = ["dpkg"] + task.dpkg_options() + (["--force-all"] if args["force"] else []) + ["-i"]
        argv += [fields["path"] for fields in packages]
        with RcPolicy(args["policy_rc_d"]):
            rc, out, err = apt.run_when_unlocked(argv, args["lock_timeout"])
        result["stderr"] += err
        if rc != 0:
            text = "%s failed: %s" % (" ".join(argv), err.strip())
            task.module.fail(text, stdout=result["stdout"] + out, stderr=result["stderr"])
    result["stdout"] += out
    result["diff"] = {"prepared": result["stdout"]} if task.module.diff else {}
    return result


def install_deb(task, deb):
    """Install the package file at a URL, or those at paths that are separated by commas."""
    if task.args["state"] != "present":
        task.module.fail("deb only supports state=present: use name for state=%s" % task.args["state"])
    if "://" not in deb:
        return install_files(task, [deb] if os.path.exists(deb) else deb.split(","))
    from pyplay.remote.module_utils import urls  # noqa: PLC0415  # most package files are local

    try:
        with urls.Download(deb, suffix=".deb") as download:
            return install_files(task, [download.path])
    except (urls.RequestFailed, OSError) as error:
        return task.module.fail("cannot fetch %s: %s" % (deb, error))


def upgrade(task, kind):
    """Upgrade all packages."""
    arguments = ["dist-upgrade"] if kind in ("dist", "full") else ["--with-new-pkgs", "upgrade"]
    result = task.run_apt_get(*(["--auto-remove"] if task.args["autoremove"] else []) + arguments)
    result["msg"] = result["stdout"]
    if not result["changed"]:
        del result["diff"]
    return result


def check_release(task):
    """Fail if no source provides the default release. apt-get itself checks this only when installing."""
    release = task.args["default_release"]
    if release:
        rc, _, err = process.run(["apt-cache", "-o", "APT::Default-Release=%s" % release, "policy"])
        if rc != 0:
            task.module.fail("default_release: %s" % err.strip().replace("E: ", ""))


def run_action(task, updated):
    """Perform the requested action after the cache update; `updated` is whether the package lists changed."""
    args = task.args
    if args["upgrade"] != "no":
        return upgrade(task, args["upgrade"])
    if args["deb"]:
        return install_deb(task, args["deb"])
    names = [name for name in args["name"] or () if name != "*"]
    if "*" in (args["name"] or ()):
        if args["state"] != "latest":
            task.module.warn("the name * has no effect, except with state=latest")
        elif names:
            task.module.fail("the name * upgrades all packages: install others in a task of their own")
        else:
            return upgrade(task, "safe")
    if not names and args["autoclean"]:
        return clean(task, "autoclean")
    if not names and args["autoremove"]:
        return task.run_apt_get(*(["--purge"] if args["purge"] else []) + ["autoremove"])
    if args["state"] == "absent":
        return remove(task, names)
    task.record_cache_status(updated)
    if names and args["state"] == "build-dep":
        return dict(task.run_apt_get(*["build-dep"] + [name.strip() for name in names]), **task.cache)
    return dict(install(task, names), **task.cache)


def clean(task, command):
    """Delete fetched package files with apt-get's `command`, which is clean or autoclean. Return the result."""
    if command == "clean" and task.check:
        return {"stdout": "", "stderr": "", "msg": "", "changed": True, "diff": {}}
    argv = ["apt-get"] + (["--simulate"] if task.check else []) + [command]
    rc, out, err = apt.run_when_unlocked(argv, task.args["lock_timeout"])
    if rc != 0:
        task.module.fail("cannot delete cached package files: %s" % err.strip(), rc=rc, stdout=out, stderr=err)
    result = {"stdout": out, "stderr": err, "diff": {"prepared": apt.summary(out)} if task.module.diff else {}}
    return dict(result, msg=out, changed=True) if command == "clean" else dict(result, changed="Del " in out)


def warn_of_idle_options(module, has_packages):
    """Warn about what the task asks for in vain. As in ansible-core, one without packages ends after its first job."""
    args = dict(module.args, update_cache=module.args["update_cache"] or module.args["cache_valid_time"])
    jobs = [name for name in ("clean", "update_cache", "autoclean", "autoremove") if args[name]]
    for name in [name for name in jobs if name == "autoclean"] if has_packages else jobs[1:]:
        module.warn("%s has no effect in this task: give it a task of its own" % name)
    if not (has_packages or jobs or args["name"] is not None):
        module.warn("nothing to do: set name, deb, upgrade, update_cache, autoremove, clean or autoclean")


def run(module):
    """Bring the packages into the wanted state."""
    args = module.args
    if module.find_program("apt-get") is None:
        module.fail("this host has no apt-get", lacks=("program", "apt-get"))
    if args["upgrade"] != "no" and (args["name"] or args["deb"]):
        module.fail("parameters are mutually exclusive: upgrade, %s" % ("name" if args["name"] else "deb"))
    has_packages = bool(args["name"] or args["deb"] or args["upgrade"] != "no")
    warn_of_idle_options(module, has_packages)
    task = Apt(module)
    if args["clean"]:
        cleaned = clean(task, "clean")
        if cleaned.get("stderr"):  # apt-get exits with 0 if it cannot remove a file
            module.fail("apt-get clean failed: " + cleaned["stderr"], rc=0, stdout=cleaned["stdout"])
        if not has_packages:
            return cleaned
    updated = update_cache(task)
    check_release(task)
    if not has_packages and (args["update_cache"] or args["cache_valid_time"]):
        task.record_cache_status(updated)
        return dict(task.cache, changed=updated)
    try:
        return run_action(task, updated)
    except apt.BrokenLists as error:
        if task.check:
            module.fail(
                "the package lists cannot be read: %s" % error, lacks=("package", ", ".join(args["name"] or ()))
            )
    fetch_lists(task)
    return run_action(task, updated)


if __name__ == "__main__":
    from pyplay.remote.module_utils.module import main

    main(run, OPTIONS)
