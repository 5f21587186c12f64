"""Record what a plan reads on the controller, such as files and environment variables, for its apply.

`Recorder` is installed in `base/source/inputs.py`, through which all these reads go. It performs each read only once.
If a template is edited after the review, the apply still gets the text that was recorded here (see `replay`).

Credentials must not be stored, so they are read under the replay key `LIVE`, and only their names are noted.
The same holds for environment variables that are read under `NESTED`, that is, inside a lookup whose whole result is
recorded. A record's key is the kind of read, a space, and its subject, as in `stat /etc/hosts`.
"""

# ruff: noqa: PTH109  # paths stay as users wrote them

import datetime as dt
import errno
import json
import os
from collections.abc import Callable, Iterable, Mapping
from contextlib import suppress
from pathlib import Path
from typing import Any

from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.source import inputs, paths
from pyplay.base.source.inputs import PASSWORD
from pyplay.language.templating.unknowns.present import has_assumed
from pyplay.state.plan.model.codec import encode
from pyplay.state.plan.model.snapshot import (
    CLOCK,
    CONTENT,
    STAT,
    VARIABLE,
    Failure,
    FileStatus,
    LargeFile,
    Snapshot,
    file_digest,
    records_of,
)
from pyplay.state.plan.snapshot.observations import tells_time
from pyplay.state.plan.snapshot.replay_keys import CURRENT, LIVE, NESTED
from pyplay.state.plan.snapshot.view import SnapshotView

MAX_FILE = 16 << 20
MAX_TOTAL = 256 << 20
"""The size limits in bytes, per file and in total. For a file beyond them, only a digest is kept."""
CREDENTIAL = "credential"
"""The kind of record that names a file or variable from which a password was read."""

# Larger files are read once, when the plan ends. Otherwise every worker would hold and send a copy.
_MAX_EAGER_BYTES = 1 << 20


class Recorder(SnapshotView):
    """Records what is read from now on."""

    def __init__(self) -> None:
        began = dt.datetime.now().astimezone()
        self.blank = Snapshot(directory=os.getcwd(), began=began, records={}, seed=os.urandom(32).hex())
        super().__init__(self.blank)
        self._new_keys: list[str] = []  # of the records that `take_records` has not yet handed over
        self._size = 0  # the bytes of all recorded files

    def _add(self, key: str, value: Any) -> None:
        self.records.setdefault(key, value)
        self._new_keys.append(key)

    def _of_path(self, kind: str, path: str, function: Callable[[str], Any]) -> Any:
        key = f"{kind} {path}"
        if key not in self.records:
            if CURRENT.get() is LIVE:
                # Note only the name of a credential file. Returning None makes the caller read it from disk.
                self._add(f"{CREDENTIAL} {path}", None)
                return None
            try:
                value = self._read(path) if kind == CONTENT else function(path)
                self._add(key, FileStatus.of(value) if kind == STAT else value)
            except OSError as error:
                self._add(key, Failure(error.errno or errno.EIO))
        return self.records[key]

    def _read(self, path: str) -> bytes | LargeFile:
        with inputs.open_on_disk(path) as file:
            stat_result = FileStatus.of(os.stat(path))  # noqa: PTH116  # a tree has many files
            if stat_result.st_size > min(_MAX_EAGER_BYTES, MAX_TOTAL - self._size):
                return LargeFile(stat_result)
            self._size += stat_result.st_size
            return file.read()

    def _variable(self, name: str) -> str | None:
        value = os.environ.get(name)
        if CURRENT.get() in (LIVE, NESTED):
            self._add(f"{CREDENTIAL} {name}", None)
        elif f"{VARIABLE} {name}" not in self.records:
            self._add(f"{VARIABLE} {name}", value)
        return value

    def _answered(self, question: inputs.Question, key: str, value: Any) -> None:
        if has_assumed():  # the answer may depend on a variable that has another value in the apply
            return
        # Unknown values and plugins' own objects cannot be stored. The apply computes them again.
        with suppress(TypeError):
            self._add(key, encode(value))
        if tells_time(question):
            self._add(f"{CLOCK} {key}", None)

    def take_records(self) -> Mapping[str, Any] | None:
        """Return the records made since the last call, so that a worker can send them to the controller."""
        keys = self._new_keys[:]
        del self._new_keys[: len(keys)]  # threads may be adding more
        return {key: self.records[key] for key in keys}

    def add_records(self, records: Mapping[str, Any]) -> None:
        """Add the records of another process. The first record of each read wins."""
        for key, value in records.items():
            if key not in self.records:
                self._add(key, value)  # a worker passes on what a forked plugin has read

    def finish(self, projects: Iterable[str], roles: Iterable[str], secrets: Iterable[str]) -> Snapshot:
        """Return the finished snapshot. Only those `secrets` that occur in its records are included.

        Raises AuthorError if a large file has changed during planning.
        """
        self._record_large_files()
        return replace(
            self.blank,
            records=self.records,
            projects=tuple(projects),
            roles=tuple(roles),
            secrets=self._recorded_secrets(secrets),
        )

    def _record_large_files(self) -> None:
        """Read the files that `_read` has deferred. Keep the content of those that fit, and a digest of the others."""
        contents = dict(records_of(self.records, CONTENT))
        room = MAX_TOTAL - sum(len(content) for content in contents.values() if isinstance(content, bytes))
        for path, content in contents.items():
            if not isinstance(content, LargeFile):
                continue
            key = f"{CONTENT} {path}"
            if not paths.exists(path):  # a temporary file of a plugin
                del self.records[key]
                continue
            fits = content.status.st_size <= min(MAX_FILE, room)
            self.records[key] = _read_large_file(path, content, whole=fits)
            if fits:
                room -= content.status.st_size

    def _recorded_secrets(self, secrets: Iterable[str]) -> tuple[str, ...]:
        """Return those of `secrets` that occur in a recorded answer, such as a lookup's result."""
        answers = "\n".join(
            {value for key, value in self.records.items() if isinstance(value, str) and not key.startswith(PASSWORD)}
        )
        # Answers are stored as JSON, so look for a secret as JSON escapes it, without the quotes.
        return tuple(secret for secret in secrets if json.dumps(secret)[1:-1] in answers)


def _read_large_file(path: str, large: LargeFile, *, whole: bool) -> bytes | LargeFile:
    with suppress(OSError):
        record = Path(path).read_bytes() if whole else LargeFile(large.status, file_digest(path))
        if FileStatus.of(Path(path).stat()) == large.status:
            return record
    raise AuthorError.of("plan-source", f"{path} changed during planning; make a new plan")
