"""Read who has access to a host: its local users and groups, and their authorized keys.

They become *items* of the baseline. `ledger.baselines` lists their names.
"""

import base64
import glob
import hashlib
import os
import re
import stat

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Iterable

_MAX_BYTES = 1 << 20  # of a file of keys, which any user can fill
_MAX_KEYS = 1000  # of one file; the other lines form one item
_DEFAULT_KEY_FILES = (".ssh/authorized_keys", ".ssh/authorized_keys2")
_KEY_FILES_OPTION = re.compile(r"(?im)^[ \t]*AuthorizedKeysFile[ \t=]+(.*)")
_KEY_DATA = re.compile(r"(?:^|\s)(?:ssh-|ecdsa-|sk-)\S+\s+(AAAA\S+)")
_ACCOUNT_NAME = re.compile(r"[\w.@+-]{1,64}\$?")
_USER_ATTRIBUTES = ("password", "uid", "group", "comment", "home", "shell")


class Items:
    """The items that have been read.

    Attributes:
        roots: The prefixes of the names that were looked for.
        closed: The prefixes of the names that could not be read.
        times: The change times of the files that have the items, and of packages.
    """

    def __init__(self) -> None:
        self.roots: "list[str]" = []
        self.closed: "list[str]" = []
        self.times: "dict[str, float]" = {}
        self._items: "dict[str, list[str]]" = {}

    def add(self, name: str, value: str, label: str = "", origin: str = "") -> None:
        """Add an item. If it is added twice, as from two lines of a file, it has both values."""
        self._items.setdefault(name, ["", label, origin])[0] += value + "\n"

    def rows(self) -> "dict[str, list[str]]":
        """Return the digest, label and origin of each item. Values such as password hashes never leave the host."""
        return {
            name: [hashlib.sha256(os.fsencode(value)).hexdigest()[:20], label, origin]
            for name, (value, label, origin) in self._items.items()
        }


def change_time(path: str) -> float:
    """Return the change time of `path`. If it is gone, that of the nearest directory above it is an upper bound."""
    try:
        return os.lstat(path).st_ctime
    except OSError:
        parent = os.path.dirname(path)
        return 0 if parent == path else change_time(parent)


def _read(path: str, limit: int = -1) -> "str | None":
    """Return the text of a regular file, "" if there is none, or None if it cannot be read."""
    try:
        descriptor = os.open(path, os.O_RDONLY | os.O_NONBLOCK | os.O_NOCTTY)
    except OSError as error:
        return None if isinstance(error, PermissionError) else ""
    try:
        status = os.fstat(descriptor)
        if not stat.S_ISREG(status.st_mode):
            return ""
        with open(descriptor, "rb", closefd=False) as file:
            text = os.fsdecode(file.read(limit))
    except OSError:
        return None
    finally:
        os.close(descriptor)
    return text + "\n%d" % status.st_mtime_ns if 0 < limit < status.st_size else text


def _rows(text: "str | None", width: int) -> "list[list[str]]":
    """Return the lines of an account file, with `width` fields each. A damaged line must not become a name."""
    rows = []
    for line in (text or "").split("\n"):
        if line.strip() and not line.startswith("#"):
            row = line.split(":", width - 1)
            if len(row) < 2 or not _ACCOUNT_NAME.fullmatch(row[0]):
                row = ["(invalid)", line]
            rows.append(row + [""] * (width - len(row)))
    return rows


def _origin(number: str) -> str:
    """Return "system" for the ID of an account that a package may have added. That of root is not one."""
    return "system" if re.fullmatch(r"[1-9]\d{0,2}", number) else ""


def _allows_login(password: str) -> bool:
    return password != "x" and not password.startswith(("!", "*"))  # `x` refers to /etc/shadow


def add_accounts(items: Items, etc: str = "/etc") -> None:
    """Add the local users and groups. Their passwords are added only if those can be read."""
    passwd, group, shadow, gshadow = (_read(etc + name) for name in ("/passwd", "/group", "/shadow", "/gshadow"))
    if passwd is None or group is None:
        return
    items.roots += ["user:", "group:", "member:"]
    for name, *values in _rows(passwd, 7):
        items.add("user:" + name, "", origin=_origin(values[1]))
        for attribute, value in zip(_USER_ATTRIBUTES, values):
            is_root = attribute in ("uid", "group") and not value.strip("0")
            has_password = attribute == "password" and _allows_login(value)
            items.add("user:%s:%s" % (name, attribute), value, origin="access" if is_root or has_password else "")
    for file in "subuid", "subgid":
        for name, ranges in _rows(_read(etc + "/" + file), 2):
            items.add("user:%s:%s" % (name, file), ranges)
    memberships = set()
    for name, password, number, members in _rows(group, 4):
        items.add("group:" + name, password + ":" + number, origin=_origin(number))
        memberships.update((member, name) for member in members.split(",") if member)
    for membership in sorted(memberships):
        items.add("member:%s:%s" % membership, "")
    if shadow is None or gshadow is None:
        return
    items.roots += ["shadow:", "gshadow:"]
    for name, password, _last_change, ageing in _rows(shadow, 4):
        items.add("shadow:%s:password" % name, password, origin="access" if _allows_login(password) else "")
        items.add("shadow:%s:expires" % name, ageing)
    for name, password, administrators, members in _rows(gshadow, 4):
        further = [member for member in members.split(",") if member and (member, name) not in memberships]
        items.add("gshadow:" + name, ":".join([password, administrators, *further]))


def key_files_of_accounts(etc: str = "/etc") -> "list[tuple[str, str]]":
    """Return each local user with each file in which sshd may look for that user's keys.

    An account without a shell is included, since its keys can still forward ports or copy files.
    """
    patterns = list(_DEFAULT_KEY_FILES)
    for path in (etc + "/ssh/sshd_config", *sorted(glob.glob(etc + "/ssh/sshd_config.d/*.conf"))):
        patterns += " ".join(_KEY_FILES_OPTION.findall(_read(path) or "")).replace('"', "").split()
    return [
        (name, os.path.join(home, pattern.replace("%h", home).replace("%u", name).replace("%U", number)))
        for name, _, number, _, _, home, _ in _rows(_read(etc + "/passwd"), 7)
        for pattern in dict.fromkeys(patterns)
        if home.startswith("/") and pattern != "none"
    ]


def add_keys(items: Items, key_files: "Iterable[tuple[str, str]]") -> None:
    """Add the keys in `key_files`, each of which comes with its user. A file that users share counts for the first."""
    items.roots.append("key:")
    seen = set()
    for user, path in key_files:
        real_path = os.path.realpath(path)
        if real_path in seen:
            continue
        seen.add(real_path)
        prefix = "key:%s#" % real_path
        text = _read(real_path, _MAX_BYTES)
        if text is None:
            items.closed.append(prefix)
            continue
        if os.path.lexists(os.path.dirname(real_path)):
            items.times[real_path] = change_time(real_path)
        lines = [line.strip() for line in text.split("\n")]
        keys = [line for line in lines if line and not line.startswith("#")]
        for position, line in enumerate(keys):
            items.add(prefix + (_fingerprint(line) if position < _MAX_KEYS else "other"), line, user)


def _fingerprint(line: str) -> str:
    """Return the fingerprint of the key in `line`, as ssh-keygen shows it, or "other" if it has none."""
    match = _KEY_DATA.search(line)
    try:
        data = base64.b64decode(match.group(1)) if match else b""
    except ValueError:
        data = b""
    return "SHA256:" + base64.b64encode(hashlib.sha256(data).digest()).decode().rstrip("=") if data else "other"
