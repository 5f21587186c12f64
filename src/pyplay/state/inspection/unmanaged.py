"""Find how a machine differs from its baseline, with the evidence of what has caused each difference.

This runs in a worker. In the controller, `findings` and `causes` make the report from its `Evidence`.

A baseline lists files by path, and other items under names such as `user:bob:shell`. See `ledger.baselines`.
"""

from __future__ import annotations

import json
import posixpath
import stat
import time
from collections.abc import Collection, Iterable, Mapping, Sequence
from typing import Any, NamedTuple

from pyplay.ledger.baselines import FileState, Manifest, source_of
from pyplay.state.inspection.scanning import Contents, call_internal, decoding
from pyplay.state.inspection.watch_settings import matcher
lazy from pyplay.tasks.actions.base import Remote

_SUBJECT_KINDS = {"user": "user", "shadow": "user", "member": "user", "gshadow": "group"}
"""By the prefix of an item's name, the kind of account to which the item belongs."""


class Change(NamedTuple):
    """The `fields` in which the file or item `name` differs. `time` is the latest at which it may have changed."""

    name: str
    fields: Sequence[str]
    old: FileState | None
    new: FileState | None
    time: float

    @property
    def verb(self) -> str:
        """`created`, `deleted` or `changed`."""
        if self.old is None:
            return "created"
        return "deleted" if self.new is None else "changed"

    @property
    def state(self) -> FileState:
        """The new state, or else the last one."""
        state = self.new or self.old
        assert state is not None  # noqa: S101  # otherwise nothing would differ
        return state

    @property
    def subject(self) -> str:
        """The name under which the change is reported: `user:bob` for `member:bob:sudo`, and a file's own path."""
        kind, _, rest = self.name.partition(":")
        return f"{_SUBJECT_KINDS[kind]}:{rest.partition(':')[0]}" if kind in _SUBJECT_KINDS else self.name

    @property
    def old_target(self) -> str:
        """The former target if the file was a symbolic link, or "". A link's `version` holds its target."""
        if self.old is None or self.old.type != stat.S_IFLNK or not self.old.version:
            return ""
        return posixpath.join(posixpath.dirname(self.name), self.old.version)


class PackageRun(NamedTuple):
    """One run of the package manager on the packages `names`. Their scripts wrote nothing before `scripts_began`."""

    began: float
    scripts_began: float
    ended: float
    names: Collection[str]
    is_upgrade: bool


class CoreRun(NamedTuple):
    """A run of ansible-core that the machine has logged, and the `names` in the arguments of its calls."""

    began: float
    ended: float
    names: Collection[str]


class Evidence(NamedTuple):
    """The `changes` of a machine, and what the host knows about their causes.

    Attributes:
        owned: The changed paths that belong to a package.
        packaged: The changed paths that are exactly as their package installs them.
        missing: The targets of former links, if those targets no longer exist.
        times: The change time of each drifted file.
    """

    changes: Sequence[Change] = ()
    owned: Collection[str] = ()
    packaged: Collection[str] = ()
    missing: Collection[str] = ()
    times: Mapping[str, float] = {}
    package_runs: Sequence[PackageRun] = ()
    core_runs: Sequence[CoreRun] = ()


async def find_changes(
    remote: Remote, baseline: Manifest | None, now: Contents, ignored: Iterable[str], drifted_files: Sequence[str]
) -> Evidence:
    """Return how `now` differs from `baseline`, without the `ignored` patterns. Raises as `Remote.module` does."""
    is_ignored = matcher(ignored)
    files = now.manifest.files
    changes: list[Change] = []
    differences = sorted(baseline.differences(now.manifest)) if baseline else []
    for name, fields in differences:
        change = Change(name, fields, baseline and baseline.files.get(name), files.get(name), now.time_of(name))
        if not (is_ignored(change.subject) or is_ignored(source_of(name))):
            changes.append(change)
    if not (changes or drifted_files):
        return Evidence()
    args = {
        "paths": [change.name for change in changes if change.name.startswith("/")],
        "targets": [change.old_target for change in changes if change.old_target],
        "timed": drifted_files,
        "since": min((change.time for change in changes if change.time), default=time.time()),
    }
    result = await call_internal(remote, "change_evidence", args)
    with decoding():
        report: Any = json.loads(result["report"])
        owned, packaged, missing = (set(map(str, report[name])) for name in ("owned", "packaged", "missing"))
        times = {path: float(report["times"][path]) for path in drifted_files}
        package_runs = list(map(_package_run, report["transactions"]))
        core_runs = [
            CoreRun(float(run["began"]), float(run["ended"]), set(run["names"])) for run in report["core_runs"]
        ]
    return Evidence(changes, owned, packaged, missing, times, package_runs, core_runs)


def _package_run(fields: Any) -> PackageRun:
    began, scripts_began, ended = (float(fields[name]) for name in ("began", "scripts_began", "ended"))
    return PackageRun(began, scripts_began, ended, set(map(str, fields["names"])), fields["is_upgrade"] is True)
