"""Scan a machine's watched directories and its items: accounts, keys and packages. See `ledger.baselines`.

The host's side is in `remote.file_watch` and `remote.module_utils.baseline_items`.
"""

from __future__ import annotations

import json
import math
import posixpath
import stat
import time
import zlib
from collections.abc import Generator, Iterable, Mapping, Sequence
from contextlib import contextmanager
from itertools import starmap
from pathlib import Path
from typing import Any, NamedTuple, cast

import pyplay
from pyplay.base.config.settings import Settings
from pyplay.base.dataclass import dataclass
from pyplay.base.diagnostics.errors import PyplayError, RunnerError
from pyplay.base.shortening import shorten
from pyplay.base.source.shapes import JsonObject
from pyplay.ledger.baselines import ITEM, FileState, Manifest, source_of
from pyplay.report.shown import join_names
from pyplay.state.calls.examine import Terms, examine
from pyplay.state.calls.protocol import observing_call
from pyplay.state.inspection.watch_settings import ignored_patterns, watches_system
from pyplay.tasks.file_watch import FileWatch
from pyplay.tasks.remote import TaskRemote
lazy from pyplay.ledger.codec import RowCodec
lazy from pyplay.state.calls.direct_mode import DirectAccess, DirectCall
lazy from pyplay.tasks.actions.base import Remote
lazy from pyplay.tasks.hosts.access import HostAccess
lazy from pyplay.transport.shipping.build import BuiltModule

_MAX_REPORT = 1 << 25  # bytes, after decompression
_INVALID = "the host's list of files is invalid"
_MODULES = Path(pyplay.__file__).parent / "remote/module_utils"
_TOO_LARGE = "{} is not watched, because the watched directories have more than 20,000 entries or 40 levels"


def becomes_root(route: JsonObject) -> bool:
    """Whether `route` names root as its user. Otherwise it leads to root only if the inventory says so."""
    user = route.get("ansible_become_user", "root") if route.get("ansible_become") else route.get("ansible_user")
    return user == "root"


def scanning_route(routes: Iterable[JsonObject]) -> JsonObject | None:
    """Return the route on which to scan a machine that tasks reach on `routes`: root's, or else the login user's.

    The scan never becomes any other user, because its process would keep a later task from deleting that user.
    """
    best = max(reversed([route for route in routes if route]), key=becomes_root, default=None)
    return best if best is None or becomes_root(best) else login_route(best)


def login_route(route: JsonObject) -> JsonObject:
    """Return `route` without its change of user."""
    login = {name: value for name, value in route.items() if not name.startswith("ansible_become")}
    return {**login, "ansible_become": False}


async def call_internal(remote: Remote, name: str, args: dict[str, Any]) -> Mapping[str, Any]:
    """Return the result of the internal module `name`, which has a `report`. Raises as `Remote.module` does.

    The call is made as one of `ping`, whose code is replaced by that of the module.
    """

    def build(_carrier: BuiltModule, access: HostAccess) -> tuple[BuiltModule, None]:
        return access.builder.build_file(_MODULES / f"{name}.py"), None

    options: dict[str, Any] = {"examiner": build}
    result = await remote.module("ansible.builtin.ping", args, **options)
    if not isinstance(result.get("report"), str):
        raise RunnerError(shorten(str(result.get("msg", _INVALID)), 500))
    return result


@contextmanager
def decoding() -> Generator[None]:
    """Raise RunnerError if the block fails because a host's report does not have the expected shape."""
    try:
        yield
    except (zlib.error, ValueError, TypeError, LookupError, AttributeError, OverflowError, RecursionError) as error:
        raise RunnerError(_INVALID) from error


class Contents(NamedTuple):
    """The decoded reports of a `Scan`.

    Attributes:
        missing: The values of the setting `watched_directories` that do not exist.
        too_large: Those that exceed the limits.
        problems: A phrase for each thing that is not watched.
        times: The change times of files and packages.
        rewritten: For files that have changed since an earlier scan, their former digest and how they have changed:
            "replaced", "overwritten" or "" (see `remote.file_watch`).
    """

    manifest: Manifest
    is_root: bool
    missing: Sequence[str]
    too_large: Sequence[str]
    problems: Sequence[str]
    times: Mapping[str, float]
    rewritten: Mapping[str, tuple[str, str]]

    def of_roots(self) -> Contents:
        """Return a small copy that keeps only the watched directories themselves, without the files in them."""
        roots, closed, files = self.manifest
        manifest = Manifest(roots, closed, {root: files[root] for root in roots if root in files})
        return self._replace(manifest=manifest, times={}, rewritten={})

    def time_of(self, name: str) -> float:
        """Return the latest time at which the file or item `name` may have changed, or 0 if that is unknown."""
        path = name if name in self.times else source_of(name)
        if name.startswith("key:") and path not in self.times:  # its account is gone
            path = source_of("user:")  # the file that lists the accounts
        # A deleted file has no time, so use that of the nearest directory above it.
        while path not in self.times and path != posixpath.dirname(path):
            path = posixpath.dirname(path)
        return self.times.get(path, 0)


class Scan(NamedTuple):
    """The reports that the machine with this `identity` has made on `route`. Equal states have equal `reports`.

    `reports` has the compressed reports on files and on items. `began` is in the machine's time, and `skew` is the
    number of seconds by which its clock is ahead. `blocked` has a phrase for each file system that does not respond.
    """

    route: JsonObject
    identity: JsonObject
    reports: tuple[bytes, bytes]
    began: float
    skew: float
    blocked: tuple[str, ...] = ()

    def contents(self, codec: RowCodec) -> Contents:
        """Return the decoded reports. Raises RunnerError if they are invalid."""

        def keyed(digest: str) -> str:
            """Hash the host's `digest` again with the ledger's key. An empty one stays empty."""
            return digest and codec.short_digest(digest.encode())

        with decoding():
            file_report, item_report = self.reports
            of_files: Any = json.loads(zlib.decompressobj().decompress(file_report, _MAX_REPORT))
            of_items: Any = json.loads(zlib.decompress(item_report))
            files: dict[str, FileState] = {}
            times = {name: float(moment) for name, moment in of_items["times"].items()}
            for path, (mode, owner, group, digest, version, changed, jobs) in of_files["files"].items():
                access = stat.S_IFMT(mode), stat.S_IMODE(mode), int(owner), int(group)
                origin = str(of_items["origins"].get(path, ""))
                files[path] = FileState(*access, keyed(digest), str(version), origin, keyed(jobs))
                times[path] = float(changed)
            for name, (digest, label, origin) in of_items["items"].items():
                files[name] = FileState(ITEM, 0, 0, 0, keyed(digest), str(label), str(origin))
            # `closed` has the prefixes of the paths whose state is unknown, such as `/etc/ssl/`.
            roots, closed = (tuple(map(str, of_files[name] + of_items[name])) for name in ("roots", "closed"))
            missing, too_large = (tuple(map(str, of_files[name])) for name in ("missing", "too_large"))
            problems = [_TOO_LARGE.format(path) for path in too_large] + list(map(str, of_items["problems"]))
            rewritten = {path: (keyed(digest), str(how)) for path, (digest, how) in of_files["rewritten"].items()}
            is_root = of_files["is_root"] is True
        return Contents(Manifest(roots, closed, files), is_root, missing, too_large, problems, times, rewritten)


@dataclass(frozen=True, slots=True)
class Scanned:
    """The `answer` of a direct call, and the `scan` that was made before it."""

    scan: Scan | None
    answer: object


@dataclass(frozen=True, slots=True)
class Scanner:
    """The direct call that scans a machine on `route`. `key_files` are the only data of the ledger that it sends."""

    route: JsonObject
    directories: Sequence[str]
    ignored: Sequence[str]
    key_files: Sequence[str]

    @classmethod
    def of(cls, settings: Settings, route: JsonObject, watched: Iterable[str]) -> Scanner:
        """Return the scanner for the user's `settings`, and for the files of keys in a `Header.watched`."""
        key_files = sorted({name.removeprefix("key:") for name in watched if name.startswith("key:")})
        return cls(route, list(map(str, settings.watched_directories)), ignored_patterns(settings), key_files)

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
        args = {"directories": self.directories, "ignored": self.ignored, "key_files": self.key_files}
        sent_at = time.time()
        items = await call_internal(remote, "baseline_items", args | {"system": watches_system(self.directories)})
        with decoding():
            clock = float(items["clock"])
            blocked = tuple(starmap(_describe_blocked, items["blocked"].items()))
            of_items = zlib.compress(items["report"].encode(), 1)  # the controller holds those of all machines
        if not math.isfinite(clock):
            raise RunnerError(_INVALID)
        skew = clock - min(max(sent_at, clock), time.time())  # 0 if the host's time lies within the call
        watch = FileWatch({"directories": self.directories, "manifest": self.ignored})
        finding = await examine(cast("TaskRemote", remote).with_watch(watch), *observing_call(()), Terms(identify=True))
        if not watch.reports:
            raise RunnerError(_INVALID)
        return Scan(self.route, finding.machine, (watch.reports[0], of_items), clock, skew, blocked)


def _describe_blocked(mount_point: str, paths: Sequence[str]) -> str:
    """Return the phrase for the `paths` that are not watched, because `mount_point` does not respond."""
    names = list(dict.fromkeys(paths))
    subject = f"{join_names(names, 2)} {'is' if len(names) == 1 else 'are'}"
    return shorten(f"{subject} not watched, because the file system at {mount_point} does not respond", 500)
