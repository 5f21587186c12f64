"""Find the files that change in some directories while a module call runs. This is part of the Runner.

The Runner scans the directories before and after the call. A scan reads the metadata of every entry, but only the
content that the previous scan lacks. The Runner keeps that content in memory, so it has a file's old content after a
command has overwritten the file. A scan follows no link and enters no other file system. It omits a
mount point that does not respond (see `module_utils.mounts`).

The controller's request (`tasks.file_watch`) has these keys:

- `directories`: the directories to watch.
- `diff`: whether to report the old and new `texts` of a file that `is_public_text`.
- `diff_size`: the size up to which a text file that every user can read `is_public_text`. A new file is not, nor
  is one that contains the whole content of a private file: a command may have generated or copied a secret into it.
- `begins` or `ends`: a script runs outside the Runner, so one call begins its watch and another ends it. The value
  identifies the pair.
- `manifest`: asks for a `Manifest` instead of the changes. The value lists the directories not to enter.

The report of a watch is JSON, with `resources` of the kind `path` (see `module_utils.resources.target`), the
`databases` that were written, and a `limit` if the report is incomplete.
"""

import os
import stat
import time
import zlib

from pyplay.remote.module_utils import json_text
from pyplay.remote.module_utils.mounts import Mounts
from pyplay.remote.module_utils.undo.packing import MAX_BYTES, pack

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any

MAX_ENTRIES = 20000
MAX_DEPTH = 40
MAX_HELD = 32 << 20  # bytes of content in one scan
MAX_REPORTED = 8 << 20  # bytes of content in one report
MAX_REPORT = 32 << 20  # bytes of a whole report; the controller accepts no more
_MIN_SECRET = 8  # bytes; a shorter content of a private file would be found by chance
# Timestamps are coarse. A file that changed this recently may change again without getting a new one.
_RECENT_SECONDS = 2
_SILENT_SECONDS = 60
_last_mounts: list = []  # the `Mounts` that were last tested, and when
_TYPES = {stat.S_IFREG: "file", stat.S_IFDIR: "directory", stat.S_IFLNK: "link"}
_OPEN = os.O_RDONLY | os.O_NOFOLLOW | os.O_NONBLOCK
_DATABASES = {
    "account": ("/etc/passwd", "/etc/shadow", "/etc/group", "/etc/gshadow", "/etc/master.passwd"),
    "package": (
        "/var/lib/dpkg/status",
        "/var/lib/rpm/Packages",
        "/var/lib/rpm/Packages.db",
        "/var/lib/rpm/rpmdb.sqlite",
        "/usr/lib/sysimage/rpm/rpmdb.sqlite",
        "/var/lib/pacman/local",
        "/lib/apk/db/installed",
        "/var/db/pkg/local.sqlite",
    ),
}


class TooManyEntriesError(Exception):
    """The directories have more entries, or more levels, than a scan may visit."""


class Entry:
    """A file, directory or link.

    Attributes:
        data: A file's content or a link's target, or None if it was not read.
        digest: What a `Manifest` has computed from the content, or None.
        names: A directory's members, or None if they were not read.
        is_public: Whether every user can read the file, or search the directory.
        stamp: What a later scan must find to reuse the entry. None if it changed too recently for that.
    """

    __slots__ = ("data", "digest", "is_public", "names", "stamp", "status")

    def __init__(self, status: os.stat_result, stamp: "tuple | None", *, is_public: bool) -> None:
        self.status, self.stamp, self.is_public = status, stamp, is_public
        self.data: "bytes | None" = None
        self.digest: "str | None" = None
        self.names: "list | None" = None


def _version(status: os.stat_result) -> tuple:
    return status.st_ino, status.st_size, status.st_mtime_ns


class Scan:
    """The state of the `directories`, without the members of the `skipped` ones.

    Attributes:
        roots: The real paths of the directories whose state is known, even if they are `missing`.
        too_large: The directories that have too many entries or levels.
        closed: The directories whose entries are unknown, each with a trailing slash. A mount point that does not
            respond is itself unknown, and is also listed with `/.`.
    """

    _latest: dict = {}  # noqa: RUF012  # the entries of the Runner's last scan, which are reused if they are unchanged
    _overflowing: set = set()  # noqa: RUF012  # the roots that this Runner does not try again, each with its `skipped`

    def __init__(self, directories: list, mounts: Mounts, skipped: "Any" = ()) -> None:
        self.entries, self.closed = {}, []
        self.roots, self.missing, self.too_large = [], [], []
        self.lacks_content = False
        self._known, self._skipped = Scan._latest, frozenset(skipped)
        self._mounts = mounts
        self._room = MAX_HELD
        self._recent = time.time() - _RECENT_SECONDS
        for directory in dict.fromkeys(directories):
            self._add_root(directory)
        self._known, Scan._latest = {}, self.entries

    def is_current(self, mounts: Mounts) -> bool:
        """Whether nothing has changed, which is faster to find out than what has.

        Half of /etc is links. They need no check, because replacing one changes its directory.
        """
        if self._mounts.silent or any(mounts.blocking(point) for point in mounts.doubtful if point in self.entries):
            return False
        for path, entry in self.entries.items():
            if entry.stamp is None:
                return False
            if not stat.S_ISLNK(entry.status.st_mode):
                try:
                    status = os.lstat(path)
                except OSError:
                    return False
                if status.st_ctime_ns != entry.stamp[0] or status.st_ino != entry.stamp[1]:
                    return False
        return True

    def _add_root(self, directory: str) -> None:
        if self._mounts.blocking(directory):
            return
        root = os.path.realpath(directory)
        try:
            os.lstat(root)
        except (FileNotFoundError, NotADirectoryError):
            self.missing.append(directory)
        except OSError:
            return
        earlier = dict(self.entries)
        try:
            if (root, self._skipped) not in Scan._overflowing:
                self._visit(None, "", [root], None, 0, is_public=_is_searchable_by_all(os.path.dirname(root)))
                self.roots.append(root)
                return
        except TooManyEntriesError:
            Scan._overflowing.add((root, self._skipped))
        self.entries = earlier
        self.too_large.append(directory)

    def _visit(self, parent: "Any", prefix: str, names: list, device: "Any", depth: int, *, is_public: bool) -> None:
        """Add the members `names` of the directory `parent`, whose path and properties the other arguments give."""
        if len(self.entries) + len(names) > MAX_ENTRIES or depth > MAX_DEPTH:
            raise TooManyEntriesError
        for name in names:
            path = prefix + name
            if path in self._mounts.doubtful and self._mounts.blocking(path):
                self.closed += [path + "/", path + "/."]
                continue
            try:
                status = os.lstat(name, dir_fd=parent)
            except OSError:
                continue
            stamp = status.st_ctime_ns, status.st_ino, is_public
            entry = self._known.get(path)
            if entry is None or entry.stamp != stamp:
                access = 0o001 if stat.S_ISDIR(status.st_mode) else 0o004
                is_old = status.st_ctime < self._recent
                entry = Entry(status, stamp if is_old else None, is_public=is_public and bool(status.st_mode & access))
                entry.data = self._read(parent, name, status)
            self.entries[path] = entry
            if entry.data is not None:
                self._room -= len(entry.data)
            elif stat.S_ISDIR(status.st_mode):
                is_mount = device is not None and device != status.st_dev
                if is_mount or path in self._skipped or not self._enter(parent, name, path, entry, depth):
                    self.closed.append(os.path.join(path, ""))

    def _enter(self, parent: "Any", name: str, path: str, entry: Entry, depth: int) -> bool:
        """Add the members of the directory `entry`. Return whether they can be read."""
        try:
            if entry.names is None and not os.access(name, os.X_OK, dir_fd=parent):
                return False
            directory = os.open(name, _OPEN | os.O_DIRECTORY, dir_fd=parent)
        except OSError:
            return False
        try:
            names = entry.names = os.listdir(directory) if entry.names is None else entry.names
            prefix = path.rstrip("/") + "/"
            self._visit(directory, prefix, names, entry.status.st_dev, depth + 1, is_public=entry.is_public)
        except OSError:
            return False
        finally:
            os.close(directory)
        return True

    def _read(self, parent: "Any", name: str, status: os.stat_result) -> "bytes | None":
        try:
            if stat.S_ISLNK(status.st_mode):
                return os.fsencode(os.readlink(name, dir_fd=parent))
            if not stat.S_ISREG(status.st_mode) or status.st_size > MAX_BYTES:
                return None
        except OSError:
            return None
        if status.st_size > self._room:
            self.lacks_content = True
            return None
        return _content(parent, name, status)


def _content(parent: "Any", name: str, status: os.stat_result) -> "bytes | None":
    """Return the content of a file, or None if it cannot be read or has changed since `status`."""
    try:
        with open(os.open(name, _OPEN, dir_fd=parent), "rb") as file:
            is_same_file = os.fstat(file.fileno()).st_ino == status.st_ino
            data = file.read(status.st_size + 1) if is_same_file else None
    except OSError:
        return None
    return data if data is not None and len(data) == status.st_size else None


def _is_searchable_by_all(directory: str) -> bool:
    try:
        is_searchable = bool(os.stat(directory).st_mode & 0o001)
    except OSError:
        return False
    return is_searchable and (directory == "/" or _is_searchable_by_all(os.path.dirname(directory)))


def _present_mounts() -> Mounts:
    """Return the mounts. One that was silent a moment ago counts as such, or each command would wait for it."""
    now = time.monotonic()
    if _last_mounts and _last_mounts[0].silent and now < _last_mounts[1] + _SILENT_SECONDS:
        return Mounts(tuple(_last_mounts[0].silent))
    _last_mounts[:] = Mounts(), now
    return _last_mounts[0]


def _database_versions() -> dict:
    return {name: list(map(_version_at, paths)) for name, paths in _DATABASES.items()}


def _version_at(path: str) -> "tuple | None":
    try:
        return _version(os.stat(path))
    except OSError:
        return None


def _has_same_content(old: "Entry | None", new: "Entry | None") -> bool:
    """Whether two entries have the same type and content. Content that was not read is judged by its metadata."""
    if old is None or new is None or stat.S_IFMT(old.status.st_mode) != stat.S_IFMT(new.status.st_mode):
        return False
    if old.data is not None and new.data is not None:
        return old.data == new.data
    return not stat.S_ISREG(new.status.st_mode) or _version(old.status) == _version(new.status)


def _is_same(old: "Entry | None", new: "Entry | None") -> bool:
    if old is None or new is None:
        return False
    access = [(entry.status.st_mode, entry.status.st_uid, entry.status.st_gid) for entry in (old, new)]
    return access[0] == access[1] and _has_same_content(old, new)


def _name_of(look_up: "Any", number: int) -> str:
    try:
        return look_up(number)[0]
    except KeyError:
        return str(number)


def _attributes(entry: "Entry | None") -> "dict | None":
    """Return the attributes that `module_utils.resources.path.observe` would have returned for `entry`."""
    import grp  # noqa: PLC0415  # most calls change nothing
    import hashlib  # noqa: PLC0415
    import pwd  # noqa: PLC0415

    if entry is None:
        return None
    status = entry.status
    attributes = {
        "type": _TYPES.get(stat.S_IFMT(status.st_mode), "other"),
        "owner": _name_of(pwd.getpwuid, status.st_uid),
        "group": _name_of(grp.getgrgid, status.st_gid),
    }
    if attributes["type"] == "link":
        return dict(attributes, target=os.fsdecode(entry.data or b""))
    if entry.data is not None:
        attributes["content"] = hashlib.new("sha1", entry.data).hexdigest()
    return dict(attributes, mode="0%03o" % stat.S_IMODE(status.st_mode))


def _private_contents(*scans: Scan) -> set:
    """Return the contents of the files that not every user can read."""
    entries = (entry for scan in scans for entry in scan.entries.values() if entry.data and not entry.is_public)
    contents = (entry.data.strip() for entry in entries if stat.S_ISREG(entry.status.st_mode))
    return {content for content in contents if len(content) >= _MIN_SECRET}


def _public_text(entry: "Entry | None", max_size: int, private: set) -> "str | None":
    """Return the text of `entry` if a diff may show it. A missing file is empty."""
    if entry is None:
        return ""
    data = entry.data
    if data is None or not (entry.is_public and stat.S_ISREG(entry.status.st_mode)):
        return None
    if len(data) > max_size or b"\0" in data or any(content in data for content in private):
        return None
    return data.decode("utf-8", "backslashreplace")


class Watch:
    """The watch of one call. It begins when it is created."""

    latest: tuple = (None, None)  # the state of the roots at the Runner's last scan for a watch, and that scan
    waiting: dict = {}  # noqa: RUF012  # the watches that a later call ends, by their `begins`

    def __init__(self, request: dict) -> None:
        self._request = request
        self._room = MAX_REPORTED
        self._limit = ""
        self._databases = _database_versions()
        self._before = self._scan()

    def _scan(self) -> Scan:
        directories = self._request["directories"]
        mounts = _present_mounts()
        paths = (os.path.realpath(directory) for directory in directories if not mounts.blocking(directory))
        roots = [(path, os.path.lexists(path), _is_searchable_by_all(os.path.dirname(path))) for path in paths]
        latest_roots, scan = Watch.latest
        if scan is None or roots != latest_roots or not scan.is_current(mounts):
            scan = Scan(directories, mounts)
            Watch.latest = roots, scan
        if scan.too_large or scan.lacks_content:
            self._limit = "entries" if scan.too_large else "bytes"
        return scan

    def end(self) -> bytes:
        """Return the report."""
        before, after = self._before, self._scan()
        old, new = ({}, {}) if after is before else (before.entries, after.entries)
        renewed = [path for path, entry in new.items() if old.get(path) is not entry]
        changed = [
            path for path in (*renewed, *(old.keys() - new.keys())) if not _is_same(old.get(path), new.get(path))
        ]
        in_both = tuple(os.path.join(root, "") for root in before.roots if root in after.roots)
        closed = tuple(before.closed + after.closed)
        known = sorted(path for path in changed if (path + "/").startswith(in_both) and not path.startswith(closed))
        known = [path for path in known if path + "/." not in closed]
        private = _private_contents(before, after) if known else set()
        resources = [self._resource(path, old.get(path), new.get(path), private) for path in known]
        databases = [name for name, versions in _database_versions().items() if versions != self._databases[name]]
        report = json_text.write({"resources": resources, "databases": databases, "limit": self._limit})
        if len(report) > MAX_REPORT:
            report = json_text.write({"resources": [], "databases": databases, "limit": "report"})
        return report.encode()

    def _resource(self, path: str, old: "Entry | None", new: "Entry | None", private: set) -> dict:
        before, after = _attributes(old), _attributes(new)
        change = "update" if before and after else "create" if after else "remove"
        resource: dict = {"kind": "path", "id": path, "change": change, "before": before, "after": after}
        if _has_same_content(old, new):
            return resource
        kept: dict = {"written": after["content"]} if after and "content" in after else {}
        if old is not None and stat.S_ISREG(old.status.st_mode):
            kept["content"] = old.data is not None and self._fits(len(old.data)) and pack(old.data)
        elif old is not None and stat.S_ISDIR(old.status.st_mode):
            kept["directory"] = "empty"
        texts = [_public_text(entry, self._request["diff_size"], private) for entry in (old, new)]
        is_public_text = old is not None and None not in texts
        resource.update(kept=kept, is_public_text=is_public_text)
        if self._request["diff"] and is_public_text and self._fits(sum(len(text or "") for text in texts)):
            resource["texts"] = texts
        return resource

    def _fits(self, size: int) -> bool:
        if size > self._room:
            self._limit = "bytes"
            return False
        self._room -= size
        return True


class Manifest:
    """A request for the state of all entries. It is answered when its call ends.

    The report is compressed JSON, with the lists of a `Scan`, `is_root`, and the `files`. Those map each path to its
    mode, owner, group, digest, version, change time and `_jobs_digest`. The version of a file is its size and
    modification time, and that of a link its target. `rewritten` maps the files that have changed since the Runner's
    last manifest to their former digest, and to the result of `_rewriting`.
    """

    _latest: dict = {}  # noqa: RUF012  # the entries of the Runner's last manifest

    def __init__(self, request: dict) -> None:
        self._request = request

    def end(self) -> bytes:
        """Return the report."""
        scan = Scan(self._request["directories"], _present_mounts(), self._request["manifest"])
        earlier, Manifest._latest = Manifest._latest, scan.entries
        files, rewritten = {}, {}
        for path, entry in scan.entries.items():
            if entry.digest is None:
                entry.digest = _digest(path, entry)
            status = entry.status
            version = os.fsdecode(entry.data or b"") if stat.S_ISLNK(status.st_mode) else ""
            if stat.S_ISREG(status.st_mode):
                version = "%d %d" % (status.st_size, status.st_mtime_ns)
            access = status.st_mode, status.st_uid, status.st_gid
            files[path] = (*access, entry.digest, version, status.st_ctime, _jobs_digest(entry.data))
            old = earlier.get(path, entry)
            if old.digest != entry.digest:
                rewritten[path] = old.digest, _rewriting(old, entry)
        report = {name: getattr(scan, name) for name in ("roots", "missing", "too_large", "closed")}
        report.update(files=files, rewritten=rewritten, is_root=os.geteuid() == 0)
        return zlib.compress(json_text.write(report).encode(), 1)


def _jobs_digest(data: "bytes | None") -> str:
    """Return the digest of a crontab without the three comments that `crontab` puts first, or "" for another file."""
    if data is None or not data.startswith(b"# DO NOT EDIT THIS FILE - edit the master"):
        return ""
    import hashlib  # noqa: PLC0415

    lines = data.split(b"\n")
    kept = [line for line in lines[1:3] if not line.startswith(b"# (")] + lines[3:]
    return hashlib.sha256(b"\n".join(kept)).hexdigest()[:20]


def _rewriting(old: Entry, new: Entry) -> str:
    """Return "replaced" if no word of `old` is left, "overwritten" if lines are gone from the same inode, or else "".

    Appending keeps all lines, and `sed -i` or `lineinfile` makes a new inode.
    """
    if old.data is None or new.data is None:
        return ""
    if stat.S_ISLNK(new.status.st_mode):
        return "replaced"
    if new.data.startswith(old.data) or b"\0" in old.data:
        return ""
    if set(old.data.split()).isdisjoint(new.data.split()):
        return "replaced"
    has_lost_lines = not set(old.data.splitlines()).issubset(new.data.splitlines())
    return "overwritten" if has_lost_lines and old.status.st_ino == new.status.st_ino else ""


def _digest(path: str, entry: Entry) -> str:
    """Return the digest of a file's content or a link's target, or "" if that is too large or cannot be read."""
    import hashlib  # noqa: PLC0415  # most Runners make no manifest

    status, data = entry.status, entry.data
    if data is None and stat.S_ISREG(status.st_mode) and status.st_size <= MAX_BYTES:
        data = _content(None, path, status)  # the scan may have had no room for it
    return "" if data is None else hashlib.sha256(data).hexdigest()[:20]


def begin(request: dict) -> "Watch | Manifest | None":
    """Return the watch to end when the call that has `request` ends, if any."""
    if "manifest" in request:
        return Manifest(request)
    if "ends" in request:
        return Watch.waiting.pop(request["ends"], None)
    watch = Watch(request)
    if "begins" in request:
        Watch.waiting[request["begins"]] = watch
        return None
    return watch
