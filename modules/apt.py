"""Install, upgrade and remove packages on Debian and its derivatives."""

import fnmatch
import os
import random
import time

from pyplay.remote.module_utils import files, phrases, process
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
            "doc": "The desired state. build-dep installs build dependencies; fixed repairs broken dependencies.",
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
        "deb": {"type": "path", "doc": "The package file to install: a path on the host, or a URL."},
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
    "resource": {"kind": "package", "identity": ["name", "deb"], "survey": "deb.Packages"},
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

    def options(self):
        """Return the arguments that are passed to every apt-get call."""
        args = self.args
        arguments = ["-y", "-q", "-o", "DPkg::Lock::Timeout=%d" % args["lock_timeout"]]
        for option in args["dpkg_options"].split(","):
            if option.strip():
                arguments += ["-o", "Dpkg::Options::=--%s" % option.strip().lstrip("-")]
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
            reason = [line for line in err.splitlines() if line.startswith("E: ")]
            text = " ".join(reason) if reason else (err.strip() or out.strip()).rpartition("\n")[2]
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
                files.replace_content(self.PATH, text.encode(), files.WantedAttributes(mode=0o755))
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
    if not (args["update_cache"] or (args["update_cache"] is None and args["cache_valid_time"])):
        return False
    before = apt.cache_time()
    if args["cache_valid_time"] and before + args["cache_valid_time"] >= time.time():
        return False
    if task.check:
        task.module.notes["refreshes"] = True  # lets a plan know that the package lists would be updated
        return True
    delay = 1.0
    for attempt in range(max(args["update_cache_retries"], 1)):
        if attempt:
            time.sleep(min(delay, args["update_cache_retry_max_delay"]) + random.random())  # with jitter
            delay *= 2
        argv = ["apt-get", "-q", "-o", "APT::Update::Error-Mode=any", "update"]
        rc, out, err = apt.run_when_unlocked(argv, args["lock_timeout"])
        if rc == 0:
            return apt.cache_time() != before
    text = [line for line in err.splitlines() if line[:3] in ("E: ", "W: ")]
    phrase = phrases.APT_LOCKED if apt.is_locked(err) else phrases.APT_UPDATE_FAILED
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
        if spec.version is None and apt.virtual(spec.name):
            return spec.name
        task.module.fail(phrases.NO_PACKAGE % spec.name, lacks=("package", spec.name))
    if spec.version is None:
        return "" if version == available.candidate else spec.name
    if spec.version_at_least and available.candidate and spec.accepts(available.candidate):
        wanted_version = available.candidate
    else:
        matching_versions = [item for item in available.versions if spec.accepts(item)]
        if not matching_versions:
            versions = ", ".join(available.versions)
            text = phrases.NO_CANDIDATE % spec.text + "; available versions: %s" % versions
            task.module.fail(text, lacks=("package", spec.text), **task.cache)
        wanted_version = matching_versions[0]  # apt lists the newest first
    return "" if version == wanted_version else "%s=%s" % (spec.name, wanted_version)


def mark_manual(task, specs):
    """Mark the requested packages as manually installed, so that autoremove keeps them."""
    automatic = apt.automatic()
    names = [spec.name for spec in specs if spec.name.split(":")[0] in automatic]
    if names and not task.check:
        task.module.run_command(["apt-mark", "manual"] + names)


def install(task, names):
    """Install the packages, or upgrade them for state=latest."""
    specs = expand_globs(task, names)
    arguments = install_arguments(task, specs)
    extra = ["--auto-remove"] if task.args["autoremove"] else []
    is_repair = task.args["state"] == "fixed"
    result = {"changed": False}
    if arguments:
        result = task.run_apt_get(*extra + (["--fix-broken"] if is_repair else []) + ["install"] + arguments)
        result["changed"] = True
    elif is_repair:
        result = repair(task)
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


def install_file(task, path):
    """Install a package file with its dependencies."""
    if "://" in path:
        from pyplay.remote.module_utils import urls  # noqa: PLC0415  # most package files are local

        try:
            with urls.Download(path, suffix=".deb") as download:
                return install_file(task, download.path)
        except (urls.RequestFailed, OSError) as error:
            task.module.fail("cannot fetch %s: %s" % (path, error))
    if not os.path.isfile(path):
        task.module.fail("the package file %s does not exist" % path, lacks=("path", path))
    rc, out, err = process.run(["dpkg-deb", "-W", "--showformat=${Package}\\t${Architecture}\\t${Version}", path])
    if rc != 0:
        task.module.fail("%s is not a package file: %s" % (path, err.strip()))
    name, architecture, version = out.split("\t")
    task.module.notes["package"] = "%s:%s" % (name, architecture)
    installed, status = apt.installed([name]).get(
        name if architecture == "all" else "%s:%s" % (name, architecture), ("", "")
    )
    if status == "installed":
        if apt.compare(installed, "eq", version):
            return {"changed": False, "stdout": "", "stderr": ""}
        if apt.compare(version, "lt", installed) and not (task.args["allow_downgrade"] or task.args["force"]):
            task.module.fail(
                "%s %s is older than the installed version %s: set allow_downgrade to install it"
                % (name, version, installed)
            )
    result = task.run_apt_get("install", os.path.abspath(path))
    result["changed"] = True
    return result


def upgrade(task, kind):
    """Upgrade all packages."""
    arguments = ["dist-upgrade"] if kind in ("dist", "full") else ["--with-new-pkgs", "upgrade"]
    result = task.run_apt_get(*(["--auto-remove"] if task.args["autoremove"] else []) + arguments)
    result["msg"] = result["stdout"]
    if not result["changed"]:
        del result["diff"]
    return result


def repair(task):
    """Install the missing dependencies of broken packages."""
    result = task.run_apt_get("--fix-broken", "install")
    return result if result["changed"] else {"changed": False}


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
        return install_file(task, args["deb"])
    if args["state"] == "fixed" and not args["name"]:
        task.record_cache_status(updated)
        return dict(repair(task), **task.cache)
    names = args["name"] or []
    if names == ["*"] and args["state"] == "latest":
        return upgrade(task, "safe")
    if names:
        if args["state"] == "absent":
            return remove(task, names)
        task.record_cache_status(updated)
        if args["state"] == "build-dep":
            result = task.run_apt_get(*["build-dep"] + [name.strip() for name in names])
        else:
            result = install(task, names)
        return dict(result, **task.cache)
    if args["autoremove"]:
        return task.run_apt_get(*(["--purge"] if args["purge"] else []) + ["autoremove"])
    return {"changed": False}


def clean(task):
    """Delete fetched package files; return apt-get's output."""
    if task.args["clean"] and task.check:
        return {"stdout": "", "stderr": "", "msg": "", "changed": True, "diff": {}}
    argv = ["apt-get"] + (["--simulate"] if task.check else []) + ["clean" if task.args["clean"] else "autoclean"]
    rc, out, err = apt.run_when_unlocked(argv, task.args["lock_timeout"])
    if rc != 0:
        task.module.fail("cannot delete cached package files: %s" % err.strip(), stdout=out, stderr=err)
    if task.args["clean"]:
        return {"stdout": out, "stderr": err, "msg": out, "changed": True, "diff": {}}
    return {"stdout": out, "stderr": err, "changed": "Del " in out, "diff": {}}


def run(module):
    """Bring the packages into the wanted state."""
    args = module.args
    if module.find_program("apt-get") is None:
        module.fail("this host has no apt-get", lacks=("program", "apt-get"))
    requests = [args["name"] is not None, args["deb"], args["upgrade"] != "no", args["autoremove"], args["clean"]]
    requests += [args["autoclean"], args["update_cache"], args["cache_valid_time"], args["state"] == "fixed"]
    if not any(requests):
        module.warn("nothing to do: set name, deb, upgrade, update_cache, autoremove, clean or autoclean")
    if args["upgrade"] != "no" and (args["name"] or args["deb"]):
        module.fail("parameters are mutually exclusive: upgrade, %s" % ("name" if args["name"] else "deb"))
    if (args["update_cache"] or args["cache_valid_time"]) and not (
        args["name"] or args["deb"] or args["upgrade"] != "no"
    ):  # as in ansible-core, such a task ends after the update
        for option in ("autoremove", "autoclean"):
            if args[option]:
                module.warn("%s has no effect in a task that only updates the cache: give it its own task" % option)
                args[option] = False
    task = Apt(module)
    cleaned = clean(task) if args["clean"] or args["autoclean"] else {}
    updated = update_cache(task)
    check_release(task)
    if args["name"] or args["deb"] or args["upgrade"] != "no" or args["autoremove"] or args["state"] == "fixed":
        return run_action(task, updated)
    if cleaned:
        return dict(cleaned, changed=updated or cleaned["changed"])
    task.record_cache_status(updated)
    return dict(task.cache, changed=updated)


if __name__ == "__main__":
    from pyplay.remote.module_utils.module import main

    main(run, OPTIONS)
