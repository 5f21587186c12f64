"""Listing installed packages, one function for each package manager."""

import os
import re


def apt(module: object) -> list:
    """Return the packages that dpkg has installed."""
    form = "${db:Status-Status}\\t${Package}\\t${Version}\\t${Architecture}\\t${Section}\\n"
    _, out, _ = module.run_command(["dpkg-query", "-W", "-f", form], check=True)
    packages = []
    for line in out.splitlines():
        status, name, version, architecture, section = line.split("\t")
        if status == "installed":
            entry = {"name": name, "version": version, "arch": architecture, "category": section}
            packages.append(entry)
    origins = _apt_origins(module, [entry["name"] for entry in packages])
    for entry in packages:
        entry["origin"] = origins.get(entry["name"], "")
    return packages


def _apt_origins(module: object, names: list) -> dict:
    """Return, for each package, the Origin field of the release that provides its installed version.

    A package that comes from no release has no origin. Source: `policy` in apt-cache(8).
    """
    if not names or module.find_program("apt-cache") is None:
        return {}
    _, releases, _ = module.run_command(["apt-cache", "policy"])
    release_origins = dict(re.findall(r"^ *-?\d+ (.*)\n +release (?:.*,)?o=([^,\n]*)", releases, re.MULTILINE))
    origins, name, installed = {}, "", False
    _, policy, _ = module.run_command(["apt-cache", "policy"] + names)
    for line in policy.splitlines():
        if not line.startswith(" "):
            name = line.rstrip(":").partition(":")[0]
        elif not line.startswith(" " * 8):
            installed = line.startswith(" *** ")
        elif installed:
            origins.setdefault(name, release_origins.get(line.strip().partition(" ")[2], ""))
    return origins


def rpm(module: object) -> list:
    """Return the packages that rpm has installed."""
    form = "%{NAME}\\t%{VERSION}\\t%{RELEASE}\\t%{EPOCH}\\t%{ARCH}\\n"
    _, out, _ = module.run_command(["rpm", "-qa", "--qf", form], check=True)
    packages = []
    for line in out.splitlines():
        name, version, release, epoch, architecture = line.split("\t")
        number = int(epoch) if epoch.isdigit() else None
        architecture = None if architecture == "(none)" else architecture
        entry = {"name": name, "version": version, "release": release, "epoch": number, "arch": architecture}
        packages.append(entry)
    return packages


def pacman(module: object) -> list:
    """Return the packages that pacman has installed."""
    _, out, _ = module.run_command(["pacman", "-Qi"], check=True)
    packages = []
    for block in out.split("\n\n"):
        lines = re.sub(r"\n +", "  ", block).splitlines()
        fields = {name.strip(): value.strip() for name, _, value in (line.partition(" : ") for line in lines)}
        if "Name" in fields:
            entry = {"name": fields["Name"], "version": fields["Version"], "arch": fields.get("Architecture")}
            provides = [word.partition("=")[0] for word in fields.get("Provides", "None").split()]
            packages.append(dict(entry, provides=None if provides == ["None"] else provides))
    return packages


def apk(module: object) -> list:
    """Return the packages in apk's database."""
    packages = []
    with open("/lib/apk/db/installed") as stream:
        for block in stream.read().split("\n\n"):
            fields = dict(line.split(":", 1) for line in block.splitlines() if line[1:2] == ":")
            if "P" in fields:
                version, _, release = fields["V"].rpartition("-")
                packages.append({"name": fields["P"], "version": version, "release": release})
    del module
    return packages


def portage(module: object) -> list:
    """Return the packages in portage's database: /var/db/pkg/CATEGORY/NAME-VERSION."""
    del module
    packages = []
    top = "/var/db/pkg"
    for category in sorted(os.listdir(top)):
        for item in sorted(os.listdir(os.path.join(top, category))):
            match = re.match(r"(?P<name>.+?)-(?P<version>\d[^-]*)(?:-(?P<ebuild_revision>r\d+))?$", item)
            if match:
                packages.append({key: text for key, text in dict(match.groupdict(), category=category).items() if text})
    return packages


def pkg(module: object) -> list:
    """Return the packages of FreeBSD's pkg."""
    _, out, _ = module.run_command(["pkg", "query", "%n\t%v\t%o\t%q"], check=True)
    packages = []
    for line in out.splitlines():
        name, version, origin, architecture = line.split("\t")
        packages.append({"name": name, "version": version, "origin": origin, "arch": architecture})
    return packages


def pkg5(module: object) -> list:
    """Return the packages of Solaris."""
    _, out, _ = module.run_command(["pkg", "list", "-Hv"], check=True)
    packages = []
    for line in out.splitlines():
        name, _, version = line.split()[0].rpartition("@")
        packages.append({"name": name.rpartition("/")[2], "version": version.split(",")[0]})
    return packages


def pkg_info(module: object) -> list:
    """Return the packages of OpenBSD and NetBSD."""
    _, out, _ = module.run_command(["pkg_info", "-a"], check=True)
    packages = []
    for line in out.splitlines():
        name, _, version = (line.split() or [""])[0].rpartition("-")
        if name:
            packages.append({"name": name, "version": version})
    return packages


# Maps each package manager to a program whose presence shows that the manager is installed, and to the function that
# lists its packages. For `manager: auto`, they are tried in this order.
MANAGERS = {
    "apt": ("dpkg-query", apt),
    "rpm": ("rpm", rpm),
    "pacman": ("pacman", pacman),
    "apk": ("apk", apk),
    "portage": ("emerge", portage),
    "pkg": ("pkg", pkg),
    "pkg5": ("pkg", pkg5),
    "pkg_info": ("pkg_info", pkg_info),
}
_ALIASES = {"yum": "rpm", "dnf": "rpm", "dnf5": "rpm", "zypper": "rpm", "pkgng": "pkg", "openbsd_pkg": "pkg_info"}


def find(name: str) -> object:
    """Return the key in `MANAGERS` for a package manager's name or alias; None if it is unknown or for another OS."""
    name = _ALIASES.get(name, name)
    if name in ("pkg", "pkg5"):
        system = os.uname().sysname
        return name if system == {"pkg": "FreeBSD", "pkg5": "SunOS"}[name] else None
    return name if name in MANAGERS else None
