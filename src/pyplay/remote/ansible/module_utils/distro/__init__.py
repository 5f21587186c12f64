"""A stand-in for the `distro` package, which identifies the distribution.

It reads os-release, and /etc/debian_version for Debian's point release.
"""

import os
import re
import shlex

_FILES = ("/etc/os-release", "/usr/lib/os-release")
NORMALIZED_OS_ID = {"ol": "oracle", "opensuse-leap": "opensuse"}
NORMALIZED_DISTRO_ID = {"redhat": "rhel"}
NORMALIZED_LSB_ID = {
    "enterpriseenterpriseas": "oracle",
    "enterpriseenterpriseserver": "oracle",
    "redhatenterprisecomputenode": "rhel",
    "redhatenterpriseserver": "rhel",
    "redhatenterpriseworkstation": "rhel",
}
InfoDict = VersionDict = dict


def os_release_info():
    """Return the fields of os-release, with lower-case names."""
    for path in _FILES:
        try:
            with open(path, encoding="utf-8", errors="surrogateescape") as stream:
                return _parse(stream.read())
        except OSError:
            continue
    return {}


def _parse(text):
    values = {}
    for line in text.splitlines():
        key, equals, value = line.strip().partition("=")
        if equals and not key.startswith("#"):
            try:
                values[key.lower()] = " ".join(shlex.split(value))
            except ValueError:
                values[key.lower()] = value
    if "version_codename" not in values:
        match = re.search(r"\((\D+)\)|,\s*(\D+)", values.get("version", ""))
        if match:
            values["codename"] = (match.group(1) or match.group(2)).strip()
    else:
        values["codename"] = values["version_codename"]
    return values


def os_release_attr(attribute):
    """Return one entry of os-release, or "" if it is missing."""
    return os_release_info().get(attribute, "")


def lsb_release_info():
    """Return an empty dict: the program lsb_release is never run."""
    return {}


def distro_release_info():
    """Return the name and version from the distribution's own release file."""
    try:
        with open("/etc/redhat-release", encoding="utf-8", errors="surrogateescape") as stream:
            match = re.match(r"(.*?)\s+(?:release\s+)?([\d.]+)", stream.readline())
    except OSError:
        return {}
    return {"name": match.group(1), "version_id": match.group(2)} if match else {}


def uname_info():
    """Return the id, name and release of the kernel, unless it is Linux, which names no distribution."""
    kernel = os.uname()
    if kernel.sysname == "Linux":
        return {}
    return {"id": kernel.sysname.lower(), "name": kernel.sysname, "release": kernel.release.partition("-")[0]}


def lsb_release_attr(attribute):
    """Return one entry of `lsb_release_info`, or "" if it is missing."""
    return lsb_release_info().get(attribute, "")


def distro_release_attr(attribute):
    """Return one entry of `distro_release_info`, or "" if it is missing."""
    return distro_release_info().get(attribute, "")


def uname_attr(attribute):
    """Return one entry of `uname_info`, or "" if it is missing."""
    return uname_info().get(attribute, "")


def id():  # noqa: A001  # the name that importers use
    """Return the short name: debian, rhel, fedora …; "" if it is unknown."""
    if os.uname().sysname.endswith("BSD"):
        return os.uname().sysname.lower()
    name = os_release_info().get("id", "").lower().replace(" ", "_")
    return NORMALIZED_OS_ID.get(name, name)


def name(pretty=False):
    """Return the distribution's full name. If `pretty` is true, the name includes the version."""
    info = os_release_info()
    return info.get("pretty_name", "") if pretty else info.get("name", "")


def version(pretty=False, best=False):
    """Return the distribution's version.

    If `best` is true, return the most detailed version that is available. If `pretty` is true, append the code name.
    """
    info = os_release_info()
    versions = [info.get("version_id", ""), distro_release_info().get("version_id", "")]
    if info.get("id") == "debian":
        versions.append(_debian_version())
    chosen = max(versions, key=lambda text: text.count(".")) if best else next(filter(None, versions), "")
    return "%s (%s)" % (chosen, codename()) if pretty and codename() else chosen


def _debian_version():
    try:
        with open("/etc/debian_version", encoding="utf-8") as stream:
            text = stream.read().strip()
    except OSError:
        return ""
    return text if re.match(r"[\d.]+$", text) else ""


def version_parts(best=False):
    """Return (major, minor, build) as text."""
    parts = (version(best=best).split(".") + ["", "", ""])[:3]
    return tuple(parts)


def major_version(best=False):
    """Return the first part of the version."""
    return version_parts(best)[0]


def minor_version(best=False):
    """Return the second part of the version."""
    return version_parts(best)[1]


def build_number(best=False):
    """Return the third part of the version."""
    return version_parts(best)[2]


def like():
    """Return the related distributions (ID_LIKE), separated by spaces."""
    return os_release_info().get("id_like", "")


def codename():
    """Return the distribution's code name, or "" if there is none."""
    return os_release_info().get("codename", "")


def info(pretty=False, best=False):
    """Return all distribution information."""
    major, minor, build = version_parts(best)
    return {
        "id": id(),
        "version": version(pretty, best),
        "version_parts": {"major": major, "minor": minor, "build_number": build},
        "like": like(),
        "codename": codename(),
    }


def linux_distribution(full_distribution_name=True):
    """Return (name, version, code name)."""
    return (name() if full_distribution_name else id(), version(), codename())


class LinuxDistribution:
    """Has the functions of this module as methods. It describes only the running system."""

    def __init__(self, include_lsb=None, os_release_file="", distro_release_file="", **options):
        if os_release_file or distro_release_file or options.get("root_dir"):
            raise ValueError("pyplay's distro reads only the host's own files; use the PyPI package distro")

    def __getattr__(self, attribute):
        if attribute.startswith("_") or attribute not in globals():
            raise AttributeError(attribute)
        return globals()[attribute]


def main():
    """Print the name, version and code name."""
    print("Name: %s\nVersion: %s\nCodename: %s" % (name(pretty=True), version(pretty=True), codename()))  # noqa: T201
