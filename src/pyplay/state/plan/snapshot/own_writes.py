"""Tell whether a task of the apply has written a file on the controller, or somebody else has.

Each task that may write on the controller notes in a log when it runs, and which paths it names. All processes of the
apply share that log. A file that changes after such a task began is the apply's work, unless it is a *source*: one that
the project's repository tracks, or a playbook, template or variables file in the project that git does not ignore. The
user may be editing a source, so it is a task's work only if it changed while the task ran, and is named by it or new.
"""

# ruff: noqa: PTH116, PTH118, PTH120, PTH207  # paths stay as users wrote them

from __future__ import annotations

import glob
import hashlib
import json
import os
import re
import shlex
import time
from collections.abc import Generator, Iterable, Iterator, Sequence
from contextlib import contextmanager, suppress
from enum import Enum, auto
from functools import cached_property
from pathlib import Path
from typing import NamedTuple

from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.source import inputs
from pyplay.base.source.git import Repositories, top_of
from pyplay.base.source.project_roots import project_root
from pyplay.state.plan.model.codec import decode
from pyplay.state.plan.model.snapshot import CONTENT, Snapshot, records_of
from pyplay.state.plan.snapshot.observations import EXPECTS_WRITES
from pyplay.state.plan.snapshot.replay_keys import key_of

_TICK_NS = 20_000_000  # the clock of file times lags by up to one tick of the kernel
_SECOND_NS = 1_000_000_000
_MAX_WORDS = 2_000
# A word of a shell command, without a leading `$PWD/`. The first group is not empty if the word follows `cd`.
_WORD = re.compile(r"""(\bcd\s+['"]?)?(?:\$\{?PWD\}?"?/)?([^\s'"`;|&<>()=,]+)""")
_BACKGROUND = re.compile(r"(?<![&<>|])&(?=\s|$)")  # the `&` of `server &`, but not of `&&` or `2>&1`
_SOURCE_NAME = re.compile(r"\.(ya?ml|j2)$|/(group|host)_vars/")  # of a playbook, a template or a file of variables
_GALAXY_MARK = "meta/.galaxy_install_info"  # the file that ansible-galaxy writes into each role that it installs


class Author(Enum):
    """Who has changed a path during the apply."""

    APPLY = auto()
    SOMEBODY_ELSE = auto()
    UNKNOWN = auto()


class _Task(NamedTuple):
    """An entry of the log. `ended_ns` is None while the task runs. `paths` are digests, since they may be secret."""

    began_ns: int
    ended_ns: int | None
    is_command: bool
    paths: frozenset[str]


class _TaskWriter:
    """Logs one task. It is made on the controller, even for a cluster's worker."""

    def __init__(self, log: str, names: Sequence[str], directory: str, is_command: bool) -> None:  # noqa: FBT001  # see `create_on_controller`
        self._log = log
        paths = [os.path.join(directory, os.path.expanduser(name)) for name in names]  # noqa: PTH111
        paths += [match for path in paths if "*" in path for match in glob.glob(path)]
        digests = {_digest(spelling(path)) for path in paths for spelling in (os.path.normpath, os.path.realpath)}
        task_id = os.urandom(8).hex()
        self._fields = [task_id, time.time_ns(), is_command, list(digests)]
        self._append(None)

    def end(self) -> None:
        self._append(time.time_ns())

    def _append(self, ended_ns: int | None) -> None:
        with Path(self._log).open("ab", buffering=0) as file:  # one write, so processes need no lock
            file.write(json.dumps([*self._fields, ended_ns]).encode() + b"\n")


@contextmanager
def writing(
    log: str, texts: Sequence[str], directory: str, *, is_command: bool, is_detached: bool = False
) -> Generator[None]:
    """Note in `log` that the block may write on the controller, or may start a job that does if it `is_detached`.

    `texts` are the paths that it writes, relative to `directory`, or else its command lines. A command may write other
    files, too.
    """
    words = dict.fromkeys(_words(texts) if is_command else texts)
    names = [str.__str__(word) for word in words if word and word.isprintable()][:_MAX_WORDS]
    writer = inputs.view().create_on_controller(_TaskWriter, log, names, str.__str__(directory), is_command)
    try:
        yield
    finally:
        starts_background_job = is_command and any(map(_BACKGROUND.search, texts))
        if not (is_detached or starts_background_job):
            writer.end()


def _words(commands: Iterable[str]) -> Iterator[str]:
    """Yield what may be a path in `commands`. A `cd` does not name a directory, but later words may be inside it."""
    for command in commands:
        directory = ""
        for is_cd, word in _WORD.findall(command):
            if is_cd:
                directory = os.path.join(directory, word)
            else:
                yield os.path.join(directory, word)
        with suppress(ValueError):  # a path with a space is quoted, or is an argument of its own
            yield from (word for word in (command, *shlex.split(command[:10_000])) if " " in word and "/" in word)


def _digest(path: str) -> str:
    return hashlib.blake2s(os.fsencode(path), digest_size=8).hexdigest()


def _with_parents(path: str) -> list[str]:
    return [path, *map(str, Path(path).parents)]


def _ignore_git_failure(_error: AuthorError) -> None:
    """Continue, since the plan has warned. Sources are then known only by their use, and none counts as ignored."""


class OwnWrites:
    """Reads the `log` of the apply of `snapshot`. For a cluster, it is pickled."""

    def __init__(self, log: str, snapshot: Snapshot) -> None:
        self.log = log
        self._position = 0  # in the log
        self._tasks: dict[str, _Task] = {}
        self._records = snapshot.records
        directories = [os.path.realpath(each) for each in (*snapshot.projects, snapshot.directory)]
        # The project's directories themselves, and all their parents.
        self._above_project = {parent for each in directories for parent in _with_parents(each)}
        self._git = Repositories(directories[0], on_failure=_ignore_git_failure)
        roots = [str(project_root(Path(each))) for each in directories]
        locations = (*roots, *filter(None, map(top_of, directories)), *map(os.path.realpath, snapshot.roles))
        self._project_prefixes = tuple(os.path.join(location, "") for location in locations)
        self._tracked: dict[str, set[str]] = {}  # by repository: the files, and the directories that hold them

    def author_of(self, path: str, changed_ns: int | None, *, is_new: bool) -> Author:
        """Return who has changed `path` at `changed_ns`. The time is None if it is unknown, as for a deletion."""
        # The tasks that began before the change, and those of them that were still running at that time.
        earlier = running = self._read_log()
        if changed_ns is not None:
            lag = _TICK_NS if changed_ns % _SECOND_NS else 2 * _SECOND_NS  # some file systems keep only seconds
            earlier = [task for task in earlier if task.began_ns <= changed_ns + lag]
            running = [task for task in earlier if task.ended_ns is None or changed_ns <= task.ended_ns]
        if not earlier:
            return Author.SOMEBODY_ELSE
        real = os.path.realpath(path)
        if running and (is_new or self._is_named(path, real, running)):
            return Author.APPLY
        if not self._is_source(path, real):
            # If nothing can have built the file, the plan has promised its content, and other content would stop hosts.
            may_be_built = key_of(EXPECTS_WRITES) in self._records or any(task.is_command for task in earlier)
            return Author.APPLY if may_be_built or f"{CONTENT} {path}" not in self._records else Author.SOMEBODY_ELSE
        if any(task.is_command for task in running):
            return Author.APPLY if self._is_installed(real, running) else Author.UNKNOWN
        # No running task explains the change. But if a finished task may have written the file before somebody else
        # did, the plan's copy may be outdated, too.
        return Author.UNKNOWN if self._is_named(path, real, earlier) else Author.SOMEBODY_ELSE

    def _read_log(self) -> list[_Task]:
        position = self._position
        with Path(self.log).open("rb") as file:
            file.seek(position)
            lines = [line for line in file if line.endswith(b"\n")]
        for task_id, began_ns, is_command, paths, ended_ns in map(json.loads, lines):
            self._tasks[task_id] = _Task(began_ns, ended_ns, is_command, frozenset(paths))
        self._position = position + sum(map(len, lines))
        return list(self._tasks.values())

    def _is_named(self, path: str, real: str, tasks: Iterable[_Task]) -> bool:
        """Whether one of `tasks` names `path`, its `real` path, or a directory above either.

        For a command, the project's directory and its parents do not count. Otherwise `ls .` would name every file.
        """
        names = {*_with_parents(path), *_with_parents(real)}
        for_modules = set(map(_digest, names))
        for_commands = {_digest(name) for name in names if os.path.realpath(name) not in self._above_project}
        return any(not task.paths.isdisjoint(for_commands if task.is_command else for_modules) for task in tasks)

    def _is_installed(self, path: str, tasks: Sequence[_Task]) -> bool:
        """Whether `path` is in a collection, or in a role that one of `tasks` has installed as ansible-galaxy does."""
        began_ns = min(task.began_ns for task in tasks)
        for directory in _with_parents(path):
            with suppress(OSError):
                return os.stat(os.path.join(directory, _GALAXY_MARK)).st_ctime_ns >= began_ns
        return "/ansible_collections/" in path

    def _is_source(self, path: str, real: str) -> bool:
        """Whether `path` is a source, or a directory that holds one."""
        if self.is_tracked(real):
            return True
        # A YAML file that is merely copied is no source. So the name decides only if the plan does not tell the use.
        is_use_known = self._parsed and f"{CONTENT} {path}" in self._records
        is_parsed = real in self._parsed or (not is_use_known and _SOURCE_NAME.search(real))
        if not (is_parsed and real.startswith(self._project_prefixes)):
            return False
        tops = (top for top in {top_of(os.path.dirname(real)), self._git.top} if Path(real).is_relative_to(top))
        return not any(self._git.ignored_files(top, [real]) for top in tops)

    @cached_property
    def _parsed(self) -> set[str]:
        """The playbooks, templates and variables files that the plan has read, and the directories that hold them."""
        paths = (os.path.realpath(decode(record)) for _, record in records_of(self._records, inputs.PARSED))
        return {each for path in paths for each in _with_parents(path)}

    def is_tracked(self, path: str) -> bool:
        """Whether the project's repository or one of its submodules has the file `path`, or a file below it."""
        path = os.path.realpath(path)
        top = top_of(os.path.dirname(path))
        if top not in self._tracked:
            files = self._git.tracked_files(top) if self._git.is_own(top) else []
            directories = set(map(os.path.dirname, files))
            self._tracked[top] = set(files).union(*map(_with_parents, directories))
        return path in self._tracked[top]
