"""Query and control APT by running dpkg-query, apt-cache and apt-get.

This avoids python3-apt for two reasons. The programs work under every Python interpreter, and asking dpkg what is
installed is twenty times faster than opening python3-apt's cache.
"""

import fnmatch
import os
import re
import time

from pyplay.remote.module_utils import process

LISTS = "/var/lib/apt/lists"
STAMP = "/var/lib/apt/periodic/update-success-stamp"
NOTHING_TO_DO = re.compile(r"^0 upgraded, 0 newly installed, (?:0 downgraded, )?0 to remove", re.MULTILINE)
_LOCKED = re.compile(r"Could not get lock|locked by another process")  # without permission, it cannot "open" the lock
_FETCHED = re.compile(r"^(?:Hit|Get|Ign|Err):|Failed to fetch", re.MULTILINE)
ENVIRONMENT = {
    "DEBIAN_FRONTEND": "noninteractive",
    "DEBIAN_PRIORITY": "critical",
    "APT_LISTCHANGES_FRONTEND": "none",
    "NEEDRESTART_MODE": "l",
}


class Spec:
    """A package as a task specifies it: `name[:arch]`, optionally with a version pattern or a minimum version."""

    __slots__ = ("name", "text", "version", "version_at_least")

    def __init__(self, text: str) -> None:
        """Parse `name`, `name=1.2*` or `name>=1.2`."""
        self.text = text.strip()
        self.version = None
        self.version_at_least = False
        if ">=" in self.text:
            self.name, self.version = (part.strip() for part in self.text.split(">=", 1))
            self.version_at_least = True
        elif "=" in self.text:
            self.name, self.version = (part.strip() for part in self.text.split("=", 1))
        else:
            self.name = self.text

    @property
    def globbed(self) -> bool:
        """Whether the name contains wildcards."""
        return bool(re.search(r"[*?\[]", self.name))

    def accepts(self, version: str) -> bool:
        """Whether `version` satisfies this specification."""
        if self.version is None:
            return True
        if self.version_at_least:
            return compare(version, "ge", self.version)
        return fnmatch.fnmatchcase(version, self.version)

    def is_settled_by(self, version: str) -> bool:
        """Whether the installed `version` will do, whatever is available. A pattern asks for its newest match."""
        return self.accepts(version) if self.version_at_least else self.version in (None, version)


def compare(one: str, operator: str, other: str) -> bool:
    """Compare versions as dpkg does; `operator` is lt, le, eq, ne, ge or gt."""
    return process.run(["dpkg", "--compare-versions", one, operator, other])[0] == 0


def _native_names(names: list) -> dict:
    """Map each `name:arch` in `names` to its bare name, if the architecture is the host's own or `all`."""
    qualified = [name.partition(":") for name in names if ":" in name]
    native = process.run(["dpkg", "--print-architecture"])[1].strip() if qualified else ""
    return {"%s:%s" % (name, arch): name for name, _, arch in qualified if arch in (native, "all")}


def installed(names: list) -> dict:
    """Return (version, dpkg status) for each package in `names` that is in dpkg's database.

    The result has each package under both `name` and `name:arch`. `names` may contain globs.
    """
    form = "${Package}\\t${Architecture}\\t${Version}\\t${db:Status-Status}\\n"
    for_all = {name: bare + ":all" for name, bare in _native_names(names).items()}  # apt counts `all` as native
    _, out, _ = process.run(["dpkg-query", "-W", "-f", form, "--"] + list(names) + list(for_all.values()))
    by_name = {}
    for line in out.splitlines():
        name, architecture, version, status = line.split("\t")
        by_name["%s:%s" % (name, architecture)] = (version, status)
        if by_name.get(name, ("", ""))[1] != "installed":
            by_name[name] = (version, status)
    return _with_aliases(by_name, for_all)


def _with_aliases(by_name: dict, aliases: dict) -> dict:
    return {**by_name, **{alias: by_name[name] for alias, name in aliases.items() if name in by_name}}


def provided(names: list) -> set:
    """Return the virtual packages in `names` that some installed package provides."""
    _, out, _ = process.run(["dpkg-query", "-W", "-f", "${db:Status-Status}\\t${Provides}\\n"])
    virtual = set()
    for line in out.splitlines():
        status, _, provides = line.partition("\t")
        if status == "installed" and provides:
            virtual.update(item.split("(")[0].strip().split(":")[0] for item in provides.split(","))
    return {name for name in names if name in virtual}


class BrokenLists(Exception):
    """The package lists are missing or cannot be read, so they must be fetched again."""


class Available:
    """The available versions of one package."""

    __slots__ = ("candidate", "versions")

    def __init__(self) -> None:
        """Start empty."""
        self.candidate = None
        self.versions = []


def available(names: list, release: object = None) -> dict:
    """Return {name: Available} for the packages in `names` that are not virtual. `release` acts like `apt-get -t`.

    Raises BrokenLists.
    """
    options = ["-o", "APT::Default-Release=%s" % release] if release else []
    rc, out, err = process.run(["apt-cache"] + options + ["policy"] + list(names))
    if (rc != 0 and LISTS in err) or not (out or os.path.isdir(LISTS)):
        raise BrokenLists(err.strip() or LISTS + " is missing")
    by_name = {}
    current = None
    for line in out.splitlines():
        if line and not line.startswith(" "):
            current = by_name.setdefault(line.rstrip(":"), Available())
        elif current is not None:
            candidate = re.match(r"  Candidate: (\S+)", line)
            version = re.match(r"(?: \*\*\*|    ) (\S+) -?\d+$", line)
            if candidate and candidate.group(1) != "(none)":
                current.candidate = candidate.group(1)
            elif version:
                current.versions.append(version.group(1))
    return _with_aliases(by_name, _native_names(names))  # apt-cache prints native names without architecture


def virtual(name: str) -> bool:
    """Whether some available package provides `name`."""
    _, out, _ = process.run(["apt-cache", "showpkg", name])
    _, _, providers = out.partition("Reverse Provides:")
    return bool(providers.strip())


def all_names() -> list:
    """Return the names of all packages in the package lists."""
    return process.run(["apt-cache", "pkgnames"])[1].split()


def automatic() -> set:
    """Return the names of packages that were installed only because others need them."""
    return {name.partition(":")[0] for name in automatic_with_architecture()}


def automatic_with_architecture() -> set:
    """Like `automatic`, with names in the form `NAME:ARCHITECTURE`."""
    names, name = set(), ""
    try:
        with open("/var/lib/apt/extended_states") as stream:
            for line in stream:
                if line.startswith("Package: "):
                    name = line[9:].strip()
                elif line.startswith("Architecture: "):
                    name += ":" + line[14:].strip()
                elif line.startswith("Auto-Installed: 1"):
                    names.add(name)
    except OSError:
        pass
    return names


def cache_time() -> int:
    """Return when the package lists were last brought up to date, in seconds since 1970; 0 if never."""
    for path in (STAMP, LISTS):
        try:
            return int(os.stat(path).st_mtime)
        except OSError:
            continue
    return 0


def run_when_unlocked(argv: list, timeout: float) -> tuple:
    """Run an APT program and return (rc, stdout, stderr).

    While another process holds APT's lock, retry for up to `timeout` seconds.
    """
    deadline = time.monotonic() + timeout
    while True:
        rc, out, err = process.run(argv, environment=ENVIRONMENT)
        if rc == 0 or not _LOCKED.search(err) or time.monotonic() > deadline:
            return rc, out, err
        time.sleep(1)


def update_lists(attempts: int, max_delay: float, lock_timeout: float) -> tuple:
    """Run `apt-get update` and return (rc, stdout, stderr). Only a failure that involves a server is retried."""
    import random  # noqa: PLC0415  # most tasks update nothing

    argv = ["apt-get", "-q", "-o", "APT::Update::Error-Mode=any", "update"]
    rc, out, err = run_when_unlocked(argv, lock_timeout)
    for retry in range(attempts - 1):
        if rc == 0 or not _FETCHED.search(out + err):
            break
        time.sleep(min(2**retry, max_delay) + random.random())  # with jitter
        rc, out, err = run_when_unlocked(argv, lock_timeout)
    return rc, out, err


def summary(out: str) -> str:
    """Return the part of apt-get's output that lists its planned actions, for the diff."""
    lines = []
    for line in out.rpartition("Reading state information...\n")[2].splitlines():
        lines.append(line)
        if re.match(r"\d+ upgraded", line):
            break
    return "\n".join(lines)
