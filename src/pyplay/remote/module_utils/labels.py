"""Read SELinux labels from their extended attribute, so that the host does not need libselinux's Python bindings."""

import os

TYPE_CHECKING = False  # `typing` is slow to import
if TYPE_CHECKING:
    from typing import Any

XATTR = "security.selinux"
PROC_FD = "/proc/self/fd/"  # a path in this directory refers to the open file itself, even if that is a symlink
POLICY_CONTEXT = ("_default",) * 4
"""As a wanted context: the one that the SELinux policy has for the path."""


def selinux_enabled() -> bool:
    """Whether the kernel enforces or logs SELinux labels."""
    return os.path.exists("/sys/fs/selinux/enforce")


def is_on(path: str, file_systems: list) -> bool:
    """Whether the type of the file system that holds `path` contains one of these names, as nfs4 contains `nfs`."""
    place, kind, longest = os.path.realpath(path) + "/", "", -1
    with open("/proc/mounts", encoding="utf-8", errors="surrogateescape") as mounts:
        for _, mount, name in (line.split()[:3] for line in mounts):
            top = mount.replace("\\040", " ").rstrip("/") + "/"
            if place.startswith(top) and len(top) >= longest:
                kind, longest = name, len(top)
    return any(name in kind for name in file_systems)


def read_context(path: str) -> "Any":
    """Return the parts of a file's SELinux context (user, role, type, level), or None if it has none."""
    try:
        text = (
            os.getxattr(path, XATTR, follow_symlinks=path.startswith(PROC_FD)).rstrip(b"\0").decode("utf-8", "replace")
        )
    except (AttributeError, OSError):  # Python offers extended attributes only on Linux
        return None
    return text.split(":", 3)


def default_context(path: str) -> "Any":
    """Return the parts of the context that the policy has for `path`, or None if there is none."""
    from pyplay.remote.module_utils import process  # noqa: PLC0415  # only with SELinux

    program = process.find("matchpathcon")
    if program is None:
        return None
    parent, name = os.path.split(path.rstrip("/") or "/")  # the parent may be one of our own file descriptors
    rc, out, _ = process.run([program, "-n", "-N", os.path.join(os.path.realpath(parent), name)])
    parts = out.strip().split(":", 3)
    return parts if rc == 0 and len(parts) > 2 else None
