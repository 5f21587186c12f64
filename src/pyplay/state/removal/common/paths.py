"""Classify paths by their location, to tell which system files are safe to delete without their exact key.

No package lists `/etc/hosts` or `/etc/fstab`, and nothing on a host tells who made a file. But a drop-in directory
exists so that files can come and go. The host also checks that no package names the file.
"""

from fnmatch import fnmatchcase
from pathlib import PurePosixPath

_SYSTEM_TREES = ("/etc", "/boot", "/var/lib", "/usr", "/bin", "/sbin", "/lib", "/lib64")
_DROP_IN_DIRECTORIES = ("*.d", "sites-*", "conf-*", "cron.*")
# These have such a name, but a boot or a login may need each file in them.
_VITAL_DIRECTORIES = ("pam.d", "rc?.d", "sshd_config.d", "interfaces.d")


def is_within(path: str, top: str) -> bool:
    """Whether `path` is `top`, or lies below it."""
    return f"{path}/".startswith(top.rstrip("/") + "/")


def is_system_path(path: str) -> bool:
    """Whether `path` is in one of the system's own trees."""
    location = PurePosixPath(path)
    return any(map(location.is_relative_to, _SYSTEM_TREES)) and not location.is_relative_to("/usr/local")


def is_drop_in(path: str, *, is_link: bool = False) -> bool:
    """Whether `path` is directly in a drop-in directory."""
    directory = PurePosixPath(path).parent
    if directory.match("systemd/system"):
        return not is_link  # a link there is an alias or a mask, such as `default.target`

    def is_among(patterns: tuple[str, ...]) -> bool:
        return any(fnmatchcase(directory.name, pattern) for pattern in patterns)

    return is_among(_DROP_IN_DIRECTORIES) and not is_among(_VITAL_DIRECTORIES)
