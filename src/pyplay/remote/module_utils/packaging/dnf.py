"""The implementation of the modules `dnf` and `dnf5`, which runs the dnf program.

This avoids dnf's Python bindings, so that it works under every Python interpreter. Where possible it queries rpm
directly, which is a hundred times faster than loading the repositories.

A package is identified by its NEVRA: `name-[epoch:]version-release.arch`.
"""

import os
import re
import time

from pyplay.remote.module_utils import phrases

_SECTION = re.compile(r"^(Installing|Upgrading|Removing|Downgrading|Reinstalling)\b.*:\s*$")
_LOCKED = re.compile(r"exit_on_lock|is holding the lock|existing lock|[Tt]ransaction lock|Waiting for process with pid")
_ROW = "%{name}|%{epoch}|%{version}|%{release}|%{arch}|%{repoid}"
_GLOB = re.compile(r"[*?\[]")
_UNKNOWN = "No package %s available."
_NO_MATCH = re.compile(
    r"^(?:No match for argument: (.+?)|No packages to .* for argument: (.+?)|Unable to find a match: (.+?))\s*$"
)


def is_dnf5(program: str) -> bool:
    """Whether a program called dnf is dnf5."""
    return os.path.basename(os.path.realpath(program)).startswith("dnf5")


class Transaction:
    """The transaction that dnf plans, with packages as name-version-release.arch."""

    def __init__(self) -> None:
        """Start empty."""
        self.installed = []
        self.removed = []
        self.downgraded = []
        self.replaced = []  # (name, arch) of the packages whose installed version is replaced

    def __bool__(self) -> bool:
        return bool(self.installed or self.removed)


def read_table(text: str) -> Transaction:
    """Parse the table of packages that dnf prints before a transaction. A row with a long name spans several lines."""
    transaction, section, fields = Transaction(), "", []
    for line in text.splitlines():
        head = _SECTION.match(line)
        if head:
            section, fields = head.group(1), []
        elif line.startswith("Transaction Summary") or not line.strip():
            section = ""
        elif section and line.startswith(" "):
            parts = line.split()
            if parts[0] == "replacing":
                transaction.removed.append(_nevra(*parts[1:4]) if len(parts) > 3 else _nevra_from_dnf4(*parts[1:3]))
                continue
            fields += parts
            if len(fields) >= 5:
                _add(transaction, section, fields)
                fields = []
    return transaction


def _nevra_from_dnf4(name: str, version: str) -> str:
    """Convert dnf 4's `name.arch version` to a NEVRA."""
    base, _, arch = name.rpartition(".")
    return _nevra(base, arch, version)


def _nevra(name: str, arch: str, version: str) -> str:
    return "%s-%s.%s" % (name, re.sub(r"^0:", "", version), arch)


def _add(transaction: Transaction, section: str, fields: list) -> None:
    name, arch, version = fields[:3]
    text = _nevra(name, arch, version)
    if section == "Removing":
        transaction.removed.append(text)
        return
    transaction.installed.append(text)
    if section == "Downgrading":
        transaction.downgraded.append(name)
    if section in ("Upgrading", "Downgrading", "Reinstalling"):
        transaction.replaced.append((name, arch))


class Dnf:
    """Runs dnf with the task's options. `five` is true for dnf5."""

    def __init__(self, module: object, program: str, five: bool, clock: object = time) -> None:
        """Store the dnf module and the program's path."""
        self.module = module
        self.args = module.args
        self.program = program
        self.five = five
        self.clock = clock
        self.root = ["--root", self.args["installroot"]] if self.args["installroot"] != "/" else []

    def options(self) -> list:
        """Return the arguments common to every command."""
        args, five = self.args, self.five
        argv = ["--setopt=%s" % item for item in self._settings()]
        for flag, name in (
            ("--releasever", "releasever"),
            ("--setopt=disable_excludes" if five else "--disableexcludes", "disable_excludes"),
        ):
            if args[name]:
                argv.append("%s=%s" % (flag, args[name]))
        if args["installroot"] != "/":
            argv.append("--installroot=%s" % args["installroot"])
        if args["conf_file"]:
            argv += ["--config=%s" % args["conf_file"]]
        for flag, name in (
            ("--disableplugin" if not five else "--disable-plugin", "disable_plugin"),
            ("--enableplugin" if not five else "--enable-plugin", "enable_plugin"),
            ("--disablerepo" if not five else "--disable-repo", "disablerepo"),
            ("--enablerepo" if not five else "--enable-repo", "enablerepo"),
            ("--exclude", "exclude"),
        ):
            argv += ["%s=%s" % (flag, item) for item in args[name]]
        if args["cacheonly"]:
            argv.append("--cacheonly")
        if args["update_cache"]:
            argv.append("--refresh")
        return argv

    def _settings(self) -> list:
        args = self.args
        settings = [] if self.five else ["exit_on_lock=1"]
        check = "0" if args["disable_gpg_check"] else "1"
        settings += [("pkg_gpgcheck" if self.five else "gpgcheck") + "=" + check, "localpkg_gpgcheck=" + check]
        if args["disable_gpg_check"]:  # a repository's own setting overrides the general one
            settings.append("*.%s=0" % ("pkg_gpgcheck" if self.five else "gpgcheck"))
        if not args["install_weak_deps"]:
            settings.append("install_weak_deps=0")
        if not args["sslverify"] or (not args["validate_certs"] and any("://" in name for name in args["name"])):
            settings.append("sslverify=0")
        return settings

    def solver_options(self, removes: bool) -> list:
        """Return the arguments that control dependency solving."""
        args, argv = self.args, []
        if args["allowerasing"] and not removes:
            argv.append("--allowerasing")
        best = args["best"] if args["best"] is not None else None if args["nobest"] is None else not args["nobest"]
        if best is not None and not removes:
            argv.append("--best" if best else "--no-best" if self.five else "--nobest")
        if args["skip_broken"] and not removes:
            argv += ["--skip-broken", "--skip-unavailable"] if self.five else ["--skip-broken", "--setopt=strict=0"]
        if removes and not args["autoremove"]:
            argv.append("--no-autoremove" if self.five else "--noautoremove")
        if args["download_only"] and not removes:
            argv.append("--downloadonly")
            if args["download_dir"]:
                argv.append(("--destdir=" if self.five else "--downloaddir=") + args["download_dir"])
        return argv

    def call(self, argv: list) -> tuple:
        """Run dnf and return (rc, stdout, stderr). While another dnf holds the lock, retry for up to `lock_timeout`."""
        deadline = self.clock.monotonic() + self.args["lock_timeout"]
        while True:
            rc, out, err = self.module.run_command([self.program] + self.options() + argv)
            if rc == 0 or not (rc == 200 or _LOCKED.search(err)) or self.clock.monotonic() >= deadline:
                return rc, out, err
            self.clock.sleep(1)

    def rpm(self, argv: list) -> tuple:
        """Run rpm on the same root; return (rc, stdout)."""
        return self.module.run_command(["rpm"] + self.root + argv)[:2]

    def installed(self, name: str) -> list:
        """Return the NEVRAs of the installed packages that match `name`.

        It may also be a glob, a path or a capability.
        """
        form = ["--qf", "%{NEVRA}\\n"]
        if _GLOB.search(name):
            return self.rpm(["-qa", name] + form)[1].split()
        for argv in (["-q", name], ["-q", "--whatprovides", name]):
            if argv[1] == name and re.search(r"\s|[/(]", name):
                continue
            rc, out = self.rpm(argv + form)
            if rc == 0:
                return out.split()
        return []

    def is_incomplete_glob(self, name: str) -> bool:
        """Whether `name` is a glob that matches an available package of which no version is installed."""
        if not _GLOB.search(name):
            return False
        rc, out, err = self.call(["-q", "repoquery", "--qf", "%{name}" + ("\n" if self.five else ""), name])
        if rc != 0:
            fail_with_error(self.module, rc, out, err)
        return not set(out.split()) <= set(self.rpm(["-qa", "--qf", "%{NAME}\\n"])[1].split())

    def all_installed(self) -> set:
        """Return all installed packages, except the GPG keys that rpm lists with them."""
        names = self.rpm(["-qa", "--qf", "%{NEVRA}\\n"])[1].split()
        return {name for name in names if not name.startswith("gpg-pubkey-")}

    def plan(self, argv: list) -> tuple:
        """Do a dry run of a command; return (Transaction, rc, stdout, stderr)."""
        rc, out, err = self.call(["--assumeno"] + argv)
        return read_table(out), rc, out, err


def no_match_messages(out: str, err: str) -> list:
    """Return a message for each argument for which dnf found no package."""
    messages = []
    for line in (out + err).splitlines():
        text = line.replace("Error: ", "").strip()
        match = _NO_MATCH.match(text)
        if match:
            name = match.group(1) or match.group(2) or match.group(3)
            sentence = _UNKNOWN % name
            if sentence not in messages and not (match.group(3) and messages):
                messages.append(sentence)
        elif text.startswith("All matches were filtered out"):
            messages.append(text)
    return messages


def old_versions(dnf: Dnf, transaction: Transaction) -> list:
    """Return the installed packages that the transaction replaces with other versions."""
    outdated = []
    for name, arch in transaction.replaced:
        outdated += dnf.rpm(["-q", "%s.%s" % (name, arch), "--qf", "%{NEVRA}\\n"])[1].split()
    return [text for text in outdated if text not in transaction.removed]


class Outcome:
    """The changes that one task's commands made, or would make."""

    def __init__(self) -> None:
        """Start empty."""
        self.notes = []
        self.installed = []
        self.removed = []
        self.downloaded = []

    def results(self) -> list:
        """Return the lines for the module's result."""
        done = [("Installed", self.installed), ("Downloaded", self.downloaded), ("Removed", self.removed)]
        return self.notes + ["%s: %s" % (verb, name) for verb, names in done for name in sorted(set(names))]


def run_transaction(dnf: Dnf, argv: list, outcome: Outcome, removes: bool = False) -> None:
    """Run one dnf command, or simulate it in check mode, and add its changes to `outcome`. Raises ModuleFailed."""
    module = dnf.module
    requested = argv[1:] if argv[0] == "install" else []
    argv = argv[:1] + dnf.solver_options(removes) + argv[1:]
    downloads = module.args["download_only"] and not removes
    before = set() if module.check_mode or downloads else dnf.all_installed()
    rc, out, err = dnf.call(["--assumeno" if module.check_mode else "-y"] + argv)
    transaction = read_table(out)
    unknown = no_match_messages(out, err)
    if rc != 0 and "There are no enabled repositories" in err:
        unknown += [_UNKNOWN % name for name in requested]
    outcome.notes += unknown
    if rc != 0 and not (module.check_mode and transaction):
        if unknown and not removes:
            text = "%s: %s" % (phrases.DNF_NO_PACKAGE, " ".join(unknown))
            module.fail(text, lacks=("package", unknown[0]), failures=unknown, rc=1, results=[])
        fail_with_error(module, rc, out, err)
    if downloads:
        outcome.downloaded += transaction.installed
    elif module.check_mode:
        outcome.installed += transaction.installed
        outcome.removed += transaction.removed + old_versions(dnf, transaction)
    else:
        after = dnf.all_installed()
        outcome.installed += after - before
        outcome.removed += before - after


def fail_with_error(module: object, rc: int, out: str, err: str) -> None:
    """Raise ModuleFailed with dnf's error."""
    if "enabled checking of packages via GPG keys" in out + err:
        text = "the packages are unsigned, or signed with an unknown key (disable_gpg_check installs them anyway)"
        module.fail(text, rc=rc, results=[], stdout=out, stderr=err)
    lines = [line for line in err.splitlines() if line.strip() and "Operation aborted" not in line]
    start = next((index for index, line in enumerate(lines) if line.startswith("Error")), 0)
    module.fail("\n".join(lines[start:]).strip() or out.strip(), rc=rc, results=[], stdout=out, stderr=err)


def ensure_present(dnf: Dnf, names: list, outcome: Outcome) -> None:
    """Install the packages in `names`. If the option `state` is `latest`, also update them."""
    args = dnf.args
    latest = args["state"] == "latest"
    install, upgrade = [], []
    for name in names:
        if name == "*" and latest:
            upgrade.append(name)
        elif name.startswith("@") or "://" in name:
            install.append(name)
        elif name.endswith(".rpm"):
            _queue_file(dnf, name, install, outcome)
        elif dnf.installed(name):
            if latest:
                upgrade.append(name)
            if not args["update_only"] and dnf.is_incomplete_glob(name):
                install.append(name)
        elif args["update_only"]:
            outcome.notes.append("Packages providing %s not installed due to update_only specified" % name)
        elif not _is_forbidden_downgrade(dnf, name):
            install.append(name)
    if install:
        run_transaction(dnf, ["install"] + install, outcome)
    if upgrade:
        flags = ["--" + kind for kind in ("bugfix", "security") if args[kind]]
        run_transaction(dnf, ["upgrade"] + flags + [name for name in upgrade if name != "*"], outcome)


def _queue_file(dnf: Dnf, path: str, install: list, outcome: Outcome) -> None:
    """Add a package file to `install`, unless exactly that package is already installed."""
    rc, out, err = dnf.module.run_command(["rpm", "-qp", "--nosignature", "--qf", "%{NEVRA} %{NAME}", path])
    if rc != 0:
        text = "cannot read the package %s: %s" % (path, err.strip())
        dnf.module.fail(text, lacks=("path", path), rc=1, results=[])
    nevra, name = out.split()
    if nevra in dnf.installed(name):
        outcome.notes.append("Installed %s" % path)
    else:
        install.append(path)


def _is_forbidden_downgrade(dnf: Dnf, name: str) -> bool:
    """Whether installing `name` would replace a newer version although `allow_downgrade` is not set."""
    match = re.match(r"(.+?)-\d[^\s<>=]*$", name)
    if dnf.args["allow_downgrade"] or match is None or not dnf.installed(match.group(1)):
        return False
    return match.group(1) in dnf.plan(["install", name])[0].downgraded


def ensure_absent(dnf: Dnf, names: list, outcome: Outcome) -> None:
    """Remove packages."""
    installed_names = []
    for name in names:
        if name.startswith("@") or dnf.installed(name):
            installed_names.append(name)
        else:
            outcome.notes.append("No match for argument: %s" % name)
    if installed_names:
        run_transaction(dnf, ["remove"] + installed_names, outcome, removes=True)


def list_packages(dnf: Dnf, what: str) -> list:
    """Return the packages or repositories that the option `list` asks for. Raises ModuleFailed."""
    if what in ("repos", "repositories"):
        _, out, _ = dnf.call(["-q", "repolist", "--enabled"])
        names = [line.split()[0] for line in out.splitlines()[1:] if line.strip()]
        return [{"repoid": name, "state": "enabled"} for name in names]
    form = _ROW + ("\n" if dnf.five else "")
    rows = []
    if what not in ("available", "updates", "upgrades"):
        glob = [] if what == "installed" else [what]
        query = "%{NAME}|%|EPOCH?{%{EPOCH}}:{0}||%{VERSION}|%{RELEASE}|%{ARCH}|@System\\n"
        rows += dnf.rpm(["-qa", "--qf", query] + glob)[1].splitlines()
    if what != "installed":
        flag = {"available": ["--available"], "updates": ["--upgrades"], "upgrades": ["--upgrades"]}.get(what, [what])
        rc, out, err = dnf.call(["-q", "repoquery"] + flag + ["--qf", form])
        if rc != 0:
            fail_with_error(dnf.module, rc, out, err)
        rows += out.splitlines()
    entries = []
    for row in rows:
        if row.count("|") == 5:
            name, epoch, version, release, arch, repo = row.split("|")
            text = "%s:%s-%s-%s.%s" % (epoch, name, version, release, arch)
            state = "installed" if repo == "@System" else "available"
            entry = {"name": name, "epoch": epoch, "version": version, "release": release, "arch": arch, "repo": repo}
            entries.append(dict(entry, nevra=text, envra=text, yumstate=state))
    return sorted(entries, key=lambda entry: entry["yumstate"] != "installed")


def run(module: object, dnf: Dnf) -> dict:
    """Run the module and return its result."""
    args = module.args
    if args["installroot"] != "/" and not os.path.isdir(args["installroot"]):
        module.fail("installroot %s is not a directory" % args["installroot"], rc=1, results=[])
    if args["list"] is not None:
        return {"changed": False, "msg": "", "results": list_packages(dnf, args["list"])}
    names = [
        part.strip() for name in args["name"] for part in ([name] if re.search(r"[<>=(]", name) else name.split(","))
    ]
    names = [name for name in names if name]
    state = {"installed": "present", "removed": "absent"}.get(args["state"], args["state"])
    if args["autoremove"] and state not in (None, "absent"):
        module.fail("autoremove needs state=absent, or no state", rc=1, results=[])
    state = state or ("absent" if args["autoremove"] else "present")
    if args["update_cache"] and not names and not args["autoremove"]:
        rc, out, err = dnf.call(["makecache"])
        if rc != 0:
            fail_with_error(module, rc, out, err)
        return {"changed": False, "msg": "Cache updated", "rc": 0, "results": []}
    outcome = Outcome()
    if state == "absent":
        ensure_absent(dnf, names, outcome)
        if args["autoremove"] and not names:
            run_transaction(dnf, ["autoremove"], outcome, removes=True)
    elif names:
        ensure_present(dnf, names, outcome)
    results = outcome.results()
    changed = len(results) > len(outcome.notes)
    msg = "" if changed else "Nothing to do"
    if changed and module.check_mode:
        msg = phrases.DNF_CHECK_MODE
    result = {"changed": changed, "msg": msg, "rc": 0, "results": results}
    if module.diff and changed:
        result["diff"] = {"prepared": "\n".join(results[len(outcome.notes) :])}
    return result
