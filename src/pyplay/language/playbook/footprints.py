"""Look up a task's *footprint*, which describes what its module reads and writes.

The footprints of built-in modules are in their files, in `TRAITS`. The effects of modules from users and collections
are unknown, so their tasks keep their position relative to all other tasks.

This module also lists the files that affect tasks indirectly, such as /etc/resolv.conf for a download.
"""

from collections.abc import Callable

from pyplay.language.playbook.action_table import traits_of
from pyplay.language.playbook.footprint import PACKAGES, Footprint
lazy from pyplay.language.playbook.model import Task

PACKAGE_TREES = (
    "/boot", "/etc", "/opt", "/run", "/snap", "/srv/ftp", "/srv/http", "/srv/tftp", "/srv/www", "/usr", "/var/lib",
)  # fmt: skip
"""The directories that installing a package is assumed to read and write.

`uses.py` also treats the rest of /var this way, except /var/tmp.
"""

NETWORK_FILES = frozenset({
    ".gitconfig", ".git-credentials", ".netrc", ".ssh", ".subversion", "/etc/gitconfig", "/etc/hosts", "/etc/pki",
    "/etc/resolv.conf", "/etc/ssh", "/etc/ssl",
})  # fmt: skip
"""The files that affect downloads. A bare name matches in any directory."""

LOGIN_FILES = frozenset({
    "/etc/environment", "/etc/group", "/etc/nsswitch.conf", "/etc/pam.d", "/etc/passwd", "/etc/security", "/etc/shadow",
    "/etc/sudoers", "/etc/sudoers.d",
})  # fmt: skip
"""The files that affect how later tasks log in or become another user."""

_PACKAGE_MODULES = frozenset({
    "apk", "apt_rpm", "flatpak", "gem", "homebrew", "npm", "openbsd_pkg", "opkg", "pacman", "pipx", "pkgng", "portage",
    "snap", "xbps", "yum", "zypper",
})  # fmt: skip
_FILE_MODULES = frozenset({"archive", "htpasswd", "ini_file", "xml"})
"""The usual short names of collection modules that install packages or edit a file."""


def footprint_of(task: Task) -> Footprint:
    """Return what the module of `task` touches."""
    row = traits_of(task.resolved_action)
    if row.name:
        return row.touches
    short = task.resolved_action.rpartition(".")[2]
    return Footprint(
        writes=("path", "dest") if short in _FILE_MODULES else (), database=PACKAGES * (short in _PACKAGE_MODULES)
    )


def database_of(task: Task, finishes: Callable[[Task], bool]) -> str:
    """Return the shared store that `task` must have to itself, or "".

    `finishes` returns whether a task's module is marked `finish`, which means that it must not be interrupted. Such a
    module may need the package database.
    """
    footprint = footprint_of(task)
    if footprint.database:
        return footprint.database
    return PACKAGES if not footprint.independent and finishes(task) else ""
