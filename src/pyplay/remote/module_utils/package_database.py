"""Read what dpkg or rpm has recorded: the installed packages, their files, and the times of their transactions."""

import glob
import hashlib
import os
import re
import time

from pyplay.remote.module_utils import files

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any, Iterator

_ALGORITHMS = {32: "md5", 40: "sha1", 64: "sha256", 128: "sha512"}  # by the length of a digest
_DPKG_FIELD = re.compile(r"\n(Package|Status|Version): (.*)")
_CONFFILE = re.compile(r"\n (/.*) ([0-9a-f]{32})\b")
_AUTOMATIC = re.compile(r"Package: (.*)\n(?:.+\n)*?Auto-Installed: 1")
_LOGGED_ACTION = re.compile(r"^(\S+ \S+) (?:status \S+|(\w+)) ([^\s:]+)", re.MULTILINE)
_ABSENT = ("not-installed", "config-files")


class UnreadableDatabaseError(Exception):
    """The package manager has not answered."""


class Package:
    """An installed package. Several architectures or kernels may share its name, so it has `versions`."""

    def __init__(self, changed: float, *, is_dependency: bool = False) -> None:
        self.versions: "list[str]" = []
        self.changed = changed
        self.is_dependency = is_dependency
        self.is_held = False


def _text(path: str) -> str:
    """Return the text of a file, or "" if it cannot be read."""
    try:
        data = files.read_bytes(path)
        if path.endswith(".gz"):
            import gzip  # noqa: PLC0415  # only for rotated logs

            data = gzip.decompress(data)
    except (OSError, EOFError):
        return ""
    return os.fsdecode(data)


def _modified(path: str) -> float:
    try:
        return os.stat(path).st_mtime
    except OSError:
        return 0


def has_digest(path: str, digest: str) -> "bool | None":
    """Whether the file at `path` has the `digest` that a package has for it. Returns None if that is unknown."""
    if len(digest) not in _ALGORITHMS or not os.path.isfile(path):
        return None
    try:
        return hashlib.new(_ALGORITHMS[len(digest)], files.read_bytes(path)).hexdigest() == digest
    except (OSError, ValueError):  # under FIPS, there is no MD5
        return None


class Dpkg:
    """The database of dpkg, with those of apt and ucf, below the directory `var`."""

    def __init__(self, var: str = "/var") -> None:
        self._var = var
        self.status = "\n" + _text(var + "/lib/dpkg/status")
        self.changed = _modified(var + "/lib/dpkg/status")

    def _unpacking_times(self) -> "dict[str, float]":
        """Return when each package was last unpacked or removed."""
        paths = glob.glob(self._var + "/lib/dpkg/info/*.list")
        return {os.path.basename(path)[: -len(".list")].partition(":")[0]: _modified(path) for path in paths}

    def packages(self) -> "dict[str, Package]":
        """Return the installed packages by name."""
        dependencies = set(_AUTOMATIC.findall(_text(self._var + "/lib/apt/extended_states")))
        times = self._unpacking_times()
        packages: "dict[str, Package]" = {}
        name, status = "", [""]
        for field, value in _DPKG_FIELD.findall(self.status):
            if field == "Package":
                name = value
            elif field == "Status":
                status = value.split(" ")
            elif status[-1] not in _ABSENT:
                if name not in packages:
                    packages[name] = Package(times.get(name, self.changed), is_dependency=name in dependencies)
                packages[name].versions.append(value)
                packages[name].is_held |= status[0] == "hold"
        return packages

    def configuration_digests(self) -> "list[tuple[str, str]]":
        """Return the path and the digest of each configuration file."""
        ucf_lines = (line.partition(" ") for line in _text(self._var + "/lib/ucf/hashfile").splitlines())
        return _CONFFILE.findall(self.status) + [(path.strip(), digest) for digest, _, path in ucf_lines]

    def digests(self, paths: "set[str]") -> "list[tuple[str, str]]":
        """Return a path and its digest, which may be empty, for each package that has one of `paths`."""
        pairs = [(line, "") for line in self._info_lines("list") if line in paths]
        for line in self._info_lines("md5sums"):
            digest, _, path = line.partition(" ")
            pairs.append(("/" + path.lstrip(" /"), digest))
        return [pair for pair in pairs + self.configuration_digests() if pair[0] in paths]

    def _info_lines(self, suffix: str) -> "Iterator[str]":
        for path in glob.glob(self._var + "/lib/dpkg/info/*." + suffix):
            yield from _text(path).splitlines()

    def transactions(self) -> "list[dict[str, Any]]":
        """Return each logged run of dpkg, oldest first. `state.inspection.unmanaged.PackageRun` describes the keys.

        The log has only whole seconds. The modification times of dpkg's own files narrow them down.
        """
        logs = sorted(glob.glob(self._var + "/log/dpkg.log*"), key=_modified)
        unpacking_times = self._unpacking_times()
        runs = re.split(r"(?m)^\S+ \S+ startup .*", "".join(map(_text, logs)))
        transactions = []
        scripts_began = 0.0
        for actions in filter(None, map(_LOGGED_ACTION.findall, runs)):
            try:
                began, last = (time.mktime(time.strptime(actions[i][0], "%Y-%m-%d %H:%M:%S")) for i in (0, -1))
            except ValueError:
                continue
            ended = min(last + 1, _modified(logs[-1]))
            unpacked = (unpacking_times.get(name, 0) for _, action, name in actions if action in ("install", "upgrade"))
            first_unpacked = min((moment for moment in unpacked if began <= moment <= ended), default=began)
            scripts_began = max(scripts_began, first_unpacked)
            transactions.append(
                {
                    "began": began,
                    "scripts_began": scripts_began,
                    "ended": ended,
                    "names": sorted({name for _, _, name in actions}),
                    "is_upgrade": any(action == "upgrade" for _, action, _ in actions),
                }
            )
        return transactions


class Rpm:
    """The database of rpm. The methods raise UnreadableDatabaseError."""

    changed = 0.0  # rpm does not record when it removed a package

    def __init__(self, module: "Any") -> None:
        self._module = module

    def _query(self, *words: str) -> "list[str]":
        code, out, err = self._module.run_command(["rpm", "--query", "--nodigest", "--nosignature", *words])
        if code and "--all" in words:  # otherwise it only says that no package has some file
            raise UnreadableDatabaseError(err.strip())
        return out.splitlines()

    def _rows(self) -> "Iterator[tuple[str, str, int, int]]":
        """Yield the name and version of each package, when its transaction began, and when it was installed."""
        for line in self._query("--all", "--queryformat", "%{NAME} %{EVR} %{INSTALLTID} %{INSTALLTIME}\\n"):
            name, version, began, installed = line.split(" ")
            if name == "gpg-pubkey":  # a further signing key is no upgrade
                name += "-" + version
            yield name, version, int(began if began.isdigit() else installed), int(installed)

    def packages(self) -> "dict[str, Package]":
        """Return the installed packages by name."""
        locks = _text("/etc/dnf/plugins/versionlock.list") + _text("/etc/yum/pluginconf.d/versionlock.list")
        held = {re.sub(r"^\d+:", "", line).rsplit("-", 2)[0] for line in locks.splitlines()}
        packages: "dict[str, Package]" = {}
        for name, version, _, installed in self._rows():
            package = packages.setdefault(name, Package(installed))
            package.versions.append(version)
            package.changed = max(package.changed, installed)
            package.is_held = name in held
        return packages

    def configuration_digests(self) -> "list[tuple[str, str]]":
        """Return the path and the digest of each configuration file."""
        rows = (line.rsplit(" ", 10) for line in self._query("--all", "--configfiles", "--dump"))
        return [(row[0], row[3]) for row in rows if len(row) == 11]

    def digests(self, paths: "set[str]") -> "list[tuple[str, str]]":
        """Return a path and its digest, which may be empty, for each package that has one of `paths`."""
        lines = self._query("--queryformat", "[%{FILEDIGESTS} %{FILENAMES}\\n]", "--file", *paths) if paths else ()
        return [(path, digest) for digest, _, path in (line.partition(" ") for line in lines) if path in paths]

    def transactions(self) -> "list[dict[str, Any]]":
        """Return the transactions of the installed packages, oldest first. rpm does not say which were upgrades."""
        by_start: "dict[int, dict[str, Any]]" = {}
        for name, _, began, installed in self._rows():
            transaction = by_start.setdefault(
                began, {"began": began, "scripts_began": began, "ended": began, "names": [], "is_upgrade": False}
            )
            transaction["names"].append(name)
            transaction["ended"] = max(transaction["ended"], installed + 1)
        return [by_start[began] for began in sorted(by_start)]


def open_database(module: "Any") -> "Dpkg | Rpm | None":
    """Return the host's database, if it has one of these. A Debian host may have the program rpm, too."""
    dpkg = Dpkg()
    if dpkg.status.strip():
        return dpkg
    return Rpm(module) if module.find_program("rpm") else None
