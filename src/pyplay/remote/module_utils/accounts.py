"""Look up users and groups.

By default, lookups go through the system's name service (NSS), which may include LDAP. If the parameter `local` is
true, only the files in /etc are read.
"""

import grp
import os
import pwd


def _rows(path: str) -> list:
    """Return the fields of each line in a file such as /etc/passwd. Comments and NIS lines (`+`, `-`) are skipped."""
    try:
        with open(path, "rb") as stream:
            text = stream.read().decode("utf-8", "surrogateescape")
    except OSError:
        return []
    return [line.split(":") for line in text.splitlines() if line and not line.startswith(("#", "+", "-"))]


def find_user(name: str, local: bool = False) -> object:
    """Return a user's `pwd.struct_passwd`, or None if there is no such user."""
    if not local:
        try:
            return pwd.getpwnam(name)
        except KeyError:
            return None
    for row in _rows("/etc/passwd"):
        if row[0] == name and len(row) > 6:
            return pwd.struct_passwd((row[0], row[1], int(row[2]), int(row[3]), row[4], row[5], row[6]))
    return None


def all_groups(local: bool = False) -> list:
    """Return the `grp.struct_group` of every group."""
    if not local:
        return grp.getgrall()
    return [
        grp.struct_group((row[0], row[1], int(row[2]), [name for name in row[3].split(",") if name]))
        for row in _rows("/etc/group")
        if len(row) > 3
    ]


def find_group(name: str, local: bool = False) -> object:
    """Return a group by name or number, or None if there is none."""
    text = str(name)
    if not local:
        try:
            return grp.getgrnam(text)
        except KeyError:
            pass
        if text.isdigit():
            try:
                return grp.getgrgid(int(text))
            except KeyError:
                pass
        return None
    for group in all_groups(True):
        if group.gr_name == text or (text.isdigit() and group.gr_gid == int(text)):
            return group
    return None


def groups_of(name: str, primary: int, local: bool = False) -> list:
    """Return the names of the supplementary groups of the user `name`. `primary` is the gid of the primary group."""
    return [group.gr_name for group in all_groups(local) if name in group.gr_mem and group.gr_gid != primary]


def subordinate_ids() -> list:
    """Return the kind, user, first id and count of each range in /etc/subuid and /etc/subgid. Source: subuid(5)."""
    rows = ((kind, row) for kind in ("subuid", "subgid") for row in _rows("/etc/" + kind) if len(row) == 3)
    return [(kind, row[0], int(row[1]), int(row[2])) for kind, row in rows if row[1].isdigit() and row[2].isdigit()]


class Shadow:
    """A user's line in /etc/shadow. The password ages and the expiry date are in days, or None if they are not set."""

    login_class = None

    def __init__(self, row: list) -> None:
        """Parse the fields of the line. Source: shadow(5)."""
        row = row + [""] * (9 - len(row))
        self.locked = row[1].startswith("!")
        self.hashed = row[1].lstrip("!")
        numbers = [int(field) if field.lstrip("-").isdigit() else None for field in row[3:8]]
        self.minimum, self.maximum, self.warn, self.inactive, self.expires = numbers


class MasterPasswd(Shadow):
    """A user's line in /etc/master.passwd of BSD, which has only an expiry date and no password ages."""

    def __init__(self, row: list) -> None:
        """Parse the fields of the line. Source: FreeBSD's passwd(5)."""
        Shadow.__init__(self, ["", ""])
        self.locked = row[1].startswith("*LOCKED*")
        self.hashed = row[1][len("*LOCKED*") :] if self.locked else row[1]
        self.login_class = row[4]
        self.expires = int(row[6]) // 86400 if row[6].isdigit() and row[6] != "0" else None


def find_shadow(name: str) -> object:
    """Return a user's Shadow entry, or None if there is none or the current user may not read it."""
    for path, entry_class in (("/etc/shadow", Shadow), ("/etc/master.passwd", MasterPasswd)):
        for row in _rows(path):
            if row[0] == name:
                return entry_class(row)
    return None


def may_read_shadow() -> bool:
    """Whether the current user may read password hashes. Without them, a password change cannot be detected."""
    return os.access("/etc/shadow", os.R_OK) or os.access("/etc/master.passwd", os.R_OK)
