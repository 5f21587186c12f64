"""What a task touches on its host, and the files through which it affects other tasks.

The footprints of built-in modules are in the action table. Modules of users and collections are barriers.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from pyplay.playbook.action_table import traits_of
from pyplay.playbook.footprint import PACKAGES, Footprint

if TYPE_CHECKING:
    from pyplay.playbook.model import Task

PACKAGE_TREES = (
    "/boot", "/etc", "/opt", "/run", "/snap", "/srv/ftp", "/srv/http", "/srv/tftp", "/srv/www", "/usr", "/var/lib",
)  # fmt: skip
"""The trees that packages are assumed to read and write, besides all of /var except /var/tmp."""

NETWORK_FILES = frozenset({
    ".gitconfig", ".git-credentials", ".netrc", ".ssh", ".subversion", "/etc/gitconfig", "/etc/hosts", "/etc/pki",
    "/etc/resolv.conf", "/etc/ssh", "/etc/ssl",
})  # fmt: skip
"""The files that affect downloads. A bare name matches in any directory."""

LOGIN_FILES = frozenset({
    "/etc/environment", "/etc/group", "/etc/nsswitch.conf", "/etc/pam.d", "/etc/passwd", "/etc/security", "/etc/shadow",
    "/etc/sudoers", "/etc/sudoers.d",
})  # fmt: skip
"""The files that affect the user that later tasks run as."""

_OTHER_MANAGERS = frozenset({
    "apk", "apt_rpm", "flatpak", "gem", "homebrew", "npm", "openbsd_pkg", "opkg", "pacman", "pipx", "pkgng", "portage",
    "snap", "xbps", "yum", "zypper",
})  # fmt: skip
_OTHER_FILES = frozenset({"archive", "htpasswd", "ini_file", "xml"})
"""The usual short names of collection modules that install packages or edit a file."""


def footprint_of(task: Task) -> Footprint:
    """Return what the module of `task` touches."""
    row = traits_of(task.resolved_action)
    if row.name:
        return row.touches
    short = task.resolved_action.rpartition(".")[2]
    return Footprint(
        writes=("path", "dest") if short in _OTHER_FILES else (), database=PACKAGES * (short in _OTHER_MANAGERS)
    )
