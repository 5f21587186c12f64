"""Tell whether a task of the apply has written a file on the controller, or somebody else has.

Each task that may write on the controller notes in a log when it runs, and which paths it names. All processes of the
apply share that log. A project file is a task's work if it changed while the task ran, and the task names the file, or
the file is new or ignored by git. A slow build alone proves nothing, since its user may be editing the project.
"""

# ruff: noqa: PTH110, PTH116, PTH118, PTH120, PTH207  # paths stay as users wrote them

from __future__ import annotations

import glob
import hashlib
import json
import os
import re
import shlex
import time
from contextlib import contextmanager, suppress
from enum import Enum, auto
from pathlib import Path
from typing import TYPE_CHECKING, NamedTuple

from pyplay.base.source import inputs
from pyplay.base.source.git import git_output
from pyplay.base.source.project_roots import project_root

if TYPE_CHECKING:
    from collections.abc import Generator, Iterable, Iterator, Sequence

    from pyplay.state.plan.model.snapshot import Snapshot

_TICK_NS = 20_000_000  # the clock of file times lags by up to one tick of the kernel
_SECOND_NS = 1_000_000_000
_MAX_WORDS = 2_000
# A word of a shell command, without a leading `$PWD/`. The first group is not empty if the word follows `cd`.
_WORD = re.compile(r"""(\bcd\s+['"]?)?(?:\$\{?PWD\}?"?/)?([^\s'"`;|&<>()=,]+)""")
_BACKGROUND = re.compile(r"(?<![&<>|])&(?=\s|$)")  # the `&` of `server &`, but not of `&&` or `2>&1`
_SOURCE = re.compile(r"\.(ya?ml|j2)$|/(group|host)_vars/")  # the path of a playbook, a template or a file of variables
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


class OwnWrites:
    """Reads the `log` of the apply of `snapshot`."""

    def __init__(self, log: str, snapshot: Snapshot) -> None:
        self.log = log
        self._position = 0  # in the log
        self._tasks: dict[str, _Task] = {}
        self._directories = [os.path.realpath(each) for each in (*snapshot.projects, snapshot.directory)]
        # The project's directories themselves, and all their parents.
        self._above_project = {parent for each in self._directories for parent in _with_parents(each)}
        roots = [str(project_root(Path(each))) for each in self._directories]
        repositories = [each for each in self._above_project if os.path.exists(os.path.join(each, ".git"))]
        self._has_git = bool(repositories)
        directories = (*roots, *repositories, *map(os.path.realpath, snapshot.roles))
        self._project_prefixes = tuple(os.path.join(directory, "") for directory in directories)
        self._ignored: dict[str, bool] = {}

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
        is_project_file = real.startswith(self._project_prefixes) or _SOURCE.search(real)
        if not is_project_file:  # such as a certificate that a command renews
            return Author.APPLY
        if any(task.is_command for task in running):
            return Author.APPLY if self._is_installed(real, running) or self._is_ignored(real) else Author.UNKNOWN
        # No running task explains the change. But if a finished task may have written the file before somebody else
        # did, the plan's copy may be outdated, too.
        is_build_product = any(task.is_command for task in earlier) and self._is_ignored(real)
        return Author.UNKNOWN if is_build_product or self._is_named(path, real, earlier) else Author.SOMEBODY_ELSE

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

    def _is_ignored(self, path: str) -> bool:
        """Whether git ignores `path`, which suggests that it is a build product and not a source."""
        if path in self._above_project:
            return False
        if path not in self._ignored:  # the parent comes first, so one git call covers a whole build directory
            self._ignored[path] = self._is_ignored(os.path.dirname(path)) or self._git_succeeds(
                "check-ignore", "--", path
            )
        return self._ignored[path]

    def is_tracked(self, path: str) -> bool:
        """Whether the project's repository has the file `path`."""
        return not self._is_ignored(path) and self._git_succeeds("ls-files", "--error-unmatch", "--", path)

    def _git_succeeds(self, *words: str) -> bool:
        return self._has_git and git_output(self._directories[0], *words) is not None
