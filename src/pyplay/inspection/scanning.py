"""Have a machine report the state of its watched directories. See `ledger.baselines` and `remote.file_watch`."""

from __future__ import annotations

import json
import stat
import zlib
from typing import TYPE_CHECKING, Any, NamedTuple, cast

from pyplay.base.config.settings import WATCHED_BY_DEFAULT
from pyplay.base.dataclass import dataclass
from pyplay.base.diagnostics.errors import PyplayError, RunnerError
from pyplay.calls.examine import Terms, examine
from pyplay.calls.protocol import observing_call
from pyplay.ledger.baselines import FileState, Manifest
from pyplay.tasks.file_watch import FileWatch

if TYPE_CHECKING:
    from collections.abc import Iterable, Iterator, Sequence

    from pyplay.base.config.settings import Settings
    from pyplay.base.source.shapes import JsonObject
    from pyplay.calls.direct_mode import DirectAccess, DirectCall
    from pyplay.ledger.codec import RowCodec
    from pyplay.tasks.actions.base import Remote
    from pyplay.tasks.remote import TaskRemote

_MAX_REPORT = 1 << 25  # bytes, after decompression
_INVALID = "the host's list of files is invalid"
_IGNORED = (
    # backups
    "/etc/passwd-",
    "/etc/shadow-",
    "/etc/group-",
    "/etc/gshadow-",
    "/etc/subuid-",
    "/etc/subgid-",
    "/etc/lvm/archive",
    "/etc/lvm/backup",
    "/etc/.git",
    "/etc/.etckeeper",
    "*~",
    "*/.*.swp",
    "*.dpkg-*",
    "*.ucf-*",
    "*.rpmnew",
    "*.rpmsave",
    # caches and state
    "/etc/ld.so.cache",
    "/etc/.pwd.lock",
    "/etc/.updated",
    "/etc/adjtime",
    "/etc/blkid.tab*",
    "/etc/lvm/cache",
    "/etc/udev/hwdb.bin",
    "/var/spool/cron/atjobs",
    "/var/spool/cron/atspool",
)


def ignored_patterns(settings: Settings) -> Sequence[str]:
    """Return the patterns of the paths whose changes are not listed. A directory's pattern covers its members."""
    return [pattern.rstrip("/") for pattern in (*_IGNORED, *settings.drift_ignore)]


def becomes_root(route: JsonObject) -> bool:
    """Whether `route` asks for root. Otherwise only the inventory can make it lead there."""
    user = route.get("ansible_become_user", "root") if route.get("ansible_become") else route.get("ansible_user")
    return user == "root"


def scanning_route(routes: Iterable[JsonObject]) -> JsonObject | None:
    """Return the route on which to scan a machine that tasks reach on `routes`: root's, or else the login user's.

    A process of another user would keep a later task from deleting that user.
    """
    best = max(reversed([route for route in routes if route]), key=becomes_root, default=None)
    if best is None or becomes_root(best):
        return best
    login = {name: value for name, value in best.items() if not name.startswith("ansible_become")}
    return {**login, "ansible_become": False}


class Contents(NamedTuple):
    """What a `Scan` says. `missing` and `too_large` have values of the setting `watched_directories`."""

    manifest: Manifest
    is_root: bool
    missing: Sequence[str]
    too_large: Sequence[str]

    def problems(self) -> Iterator[str]:
        """Yield a phrase for each directory that is not watched."""
        for path in self.too_large:
            yield f"{path} is not watched, because the watched directories have more than 20,000 entries or 40 levels"

    def warnings(self) -> Iterator[str]:
        """Yield a phrase for each path that the user wants watched, but that does not exist."""
        yield from (
            f"the watched path {path} does not exist" for path in self.missing if path not in WATCHED_BY_DEFAULT
        )


class Scan(NamedTuple):
    """The `report` that the machine with this `identity` has made on `route`. Equal states have equal reports."""

    route: JsonObject
    identity: JsonObject
    report: bytes

    def contents(self, codec: RowCodec) -> Contents:
        """Return the decoded report. Raises RunnerError if it is invalid."""
        try:
            report: Any = json.loads(zlib.decompressobj().decompress(self.report, _MAX_REPORT))
            roots, closed, missing, too_large = (
                tuple(map(str, report[name])) for name in ("roots", "closed", "missing", "too_large")
            )
            files = {path: _file_state(codec, fields) for path, fields in report["files"].items()}
            return Contents(Manifest(roots, closed, files), report["is_root"] is True, missing, too_large)
        except (zlib.error, ValueError, TypeError, LookupError, AttributeError, OverflowError, RecursionError) as error:
            raise RunnerError(_INVALID) from error


def _file_state(codec: RowCodec, fields: Any) -> FileState:
    mode, owner, group, digest, version = fields
    content = digest and codec.short_digest(digest.encode())
    return FileState(stat.S_IFMT(mode), stat.S_IMODE(mode), int(owner), int(group), content, str(version))


@dataclass(frozen=True, slots=True)
class Scanned:
    """The `answer` of a direct call, and the `scan` that was made before it."""

    scan: Scan | None
    answer: object


@dataclass(frozen=True, slots=True)
class Scanner:
    """The direct call that scans a machine on `route`. It sends nothing from the ledger."""

    route: JsonObject
    directories: Sequence[str]
    ignored: Sequence[str]

    @classmethod
    def of(cls, settings: Settings, route: JsonObject) -> Scanner:
        """Return the scanner for the user's `settings`."""
        return cls(route, list(map(str, settings.watched_directories)), list(map(str, ignored_patterns(settings))))

    async def __call__(self, connect: DirectAccess) -> Scan | None:
        """Return the scan, or None if it fails. The machine may not be ready for this route yet."""
        try:
            return await self.scan(connect.probing(self.route))
        except PyplayError:
            return None

    async def before(self, call: DirectCall, connect: DirectAccess) -> Scanned:
        """Make the scan, and then `call`."""
        return Scanned(await self(connect), await call(connect))

    async def scan(self, remote: Remote) -> Scan:
        """Return the scan of the machine of `remote`. Raises as `Remote.module` does."""
        watch = FileWatch({"directories": self.directories, "manifest": self.ignored})
        finding = await examine(cast("TaskRemote", remote).with_watch(watch), *observing_call(()), Terms(identify=True))
        if not watch.reports:
            raise RunnerError(_INVALID)
        return Scan(self.route, finding.machine, watch.reports[0])
