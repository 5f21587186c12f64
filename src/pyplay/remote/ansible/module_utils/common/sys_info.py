"""Identify the host's operating system and distribution."""

import platform

from .. import distro
from ._utils import get_all_subclasses

__all__ = ["get_all_subclasses", "get_distribution", "get_distribution_codename", "get_distribution_cpe_name",
           "get_distribution_version", "get_platform_subclass"]  # fmt: skip

_NAMES = {"Amzn": "Amazon", "Rhel": "Redhat"}


def get_distribution():
    """Return the capitalized name of the distribution, such as Debian, Redhat or Freebsd.

    An unknown Linux distribution is called OtherLinux.
    """
    system = platform.system()
    name = distro.id().capitalize()
    if system == "Linux":
        return _NAMES.get(name, name) or "OtherLinux"
    return {"Freebsd": "Freebsd", "Sunos": "SunOS"}.get(name, name or system)


def get_distribution_version():
    """Return the distribution's version as a string. On CentOS and Debian, it includes the minor version."""
    best = distro.id() in ("centos", "debian")
    version = distro.version(best=False)
    if not best:
        return version
    longer = distro.version(best=True)
    return ".".join(longer.split(".")[:2]) if longer.startswith(version) and longer else version


def get_distribution_codename():
    """Return the code name of the distribution, or None if it has none."""
    if platform.system() != "Linux":
        return None
    release = distro.os_release_info()
    name = release.get("version_codename") or release.get("ubuntu_codename") or distro.codename()
    return name or None


def get_distribution_cpe_name():
    """Return the CPE_NAME in os-release, or None if there is none."""
    return distro.os_release_info().get("cpe_name") or None


def get_platform_subclass(cls):
    """Return the subclass of `cls` that matches this host's distribution.

    If there is none, return the subclass that matches the operating system. If that is missing too, return `cls`.
    """
    system, name = platform.system(), get_distribution()
    chosen = None
    if name is not None:
        for child in get_all_subclasses(cls):
            if child.distribution is not None and child.distribution == name and child.platform == system:
                chosen = child
    if chosen is None:
        for child in get_all_subclasses(cls):
            if child.platform == system and child.distribution is None:
                chosen = child
    return chosen or cls
