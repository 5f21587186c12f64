"""Give a worker the controller's files and environment.

The worker asks for each thing when a task needs it. Contents are kept under their SHA-256, in a directory that all
processes of the node share, so a node gets each content once. To save round trips, a round brings along what
the worker would ask about the task's `src`.
"""

from __future__ import annotations

import builtins
import errno
import fcntl
import hashlib
import inspect
import os
import shutil
import time
from collections.abc import Mapping, MutableMapping
from contextlib import nullcontext, suppress
from typing import TYPE_CHECKING, Any, TypeVar

import pyplay
from pyplay.executor.cluster.calls import Peer, dumps, outcome_of
from pyplay.playbook.action_table import traits_of
from pyplay.playbook.places import search_path, subdirectory
from pyplay.shipping.search import builtin_directory
from pyplay.source import inputs
from pyplay.source.blocking import require_thread
from pyplay.templating.file_variables import describe_file
from pyplay.templating.lookups.search import candidates
from pyplay.templating.syntax import is_template

if TYPE_CHECKING:
    from collections.abc import Callable, Iterator
    from contextlib import AbstractContextManager
    from pathlib import Path

    from pyplay.playbook.model import Play, Task

T = TypeVar("T")

_PIECE_BYTES = 1 << 20
_SMALL_BYTES = 1 << 16  # a file up to this size comes with its round
_FRESH_SECONDS = 1.0  # a task may wait for a file with `until`
_digests: dict[tuple[int, ...], tuple[str, int]] = {}  # on the controller, by the identity and state of the file
_SETTLED_SECONDS = 3.0  # timestamps are coarse, so a younger file may change without a trace


class ControllerView(inputs.InputView):
    """The view of a cluster's worker. `store` is the node's directory of contents."""

    is_remote = True

    def __init__(self, peer: Peer, store: Path) -> None:
        self._peer, self._own, self._store = peer, inputs.InputView(), store
        self._installation = (f"{os.path.dirname(pyplay.__file__)}/", f"{builtin_directory()}/")  # noqa: PTH120  # text
        self._small_files: dict[str, bytes] = {}  # by SHA-256
        self.setup_replies: dict[bytes, bytes] = {}  # see `NotingView`
        self.forget()

    def follow(self, own: inputs.InputView) -> None:
        """Record and replay answers with `own`, a copy of the controller's view."""
        self._own, self.is_live, self.began = own, own.is_live, own.began

    def forget(self) -> None:
        """Drop the cached replies, because the controller's files may have changed."""
        self._replies: dict[bytes, bytes] = {}
        self._expiry = time.monotonic() + _FRESH_SECONDS

    def expect(self, replies: dict[bytes, bytes], small_files: dict[str, bytes]) -> None:
        """Forget the cached replies, and take those of `SourceForecast` instead."""
        self._small_files |= small_files
        self._replies, self._expiry = replies, time.monotonic() + _FRESH_SECONDS

    def on_controller(self, function: Callable[..., T], *args: Any) -> T:
        """See `InputView`. The hosts of a round mostly ask the same, so the reply is cached."""
        if time.monotonic() > self._expiry:
            self.forget()
        question, replies = (self.circumstances(), function, *args), self._replies
        if (key := dumps(question)) not in replies:
            replies[key] = self.setup_replies.get(key) or self._ask(question)
        return outcome_of(replies[key])

    def _ask(self, question: tuple[Any, ...]) -> bytes:
        return self._peer.call(self._peer.root.call.request(*question)).result()

    def create_on_controller(self, factory: Callable[..., T], *args: Any) -> T:
        """See `InputView`."""
        self.forget()
        return self._peer.root.create(self.circumstances(), factory, *args)

    def query_path(self, function: Callable[[Any], T], path: inputs.StrPath) -> T:
        """See `InputView`."""
        name = _plain(path)
        return function(name) if self._is_installed(name) else self.on_controller(_query_path, function, name)

    def content(self, path: inputs.StrPath) -> bytes | str:
        """See `InputView`."""
        name = _plain(path)
        if self._is_installed(name):
            return name
        digest, size = self.on_controller(_digest, name)
        if digest in self._small_files:
            return self._small_files[digest]
        if not (stored := self._store / digest).exists():
            if size > _PIECE_BYTES:
                require_thread()
            self._download(name, stored)
        return str(stored)

    def _download(self, name: str, stored: Path) -> None:
        with (partial := stored.with_suffix(".part")).open("ab", buffering=0) as file:
            fcntl.flock(file, fcntl.LOCK_EX)
            if stored.exists():  # another process or thread has fetched it meanwhile
                partial.unlink(missing_ok=True)
                return
            file.truncate(0)
            source, digest = self.create_on_controller(inputs.open_bytes, name), hashlib.sha256()
            try:
                while piece := source.read(_PIECE_BYTES):
                    digest.update(piece)
                    if shutil.disk_usage(self._store).free < len(piece) or file.write(piece) < len(piece):
                        file.truncate(0)
                        raise OSError(errno.ENOSPC, f"a worker has no room in {self._store}; set PYPLAY_WORKER_FILES")
            finally:
                source.close()
            if digest.hexdigest() != stored.name:
                raise OSError(errno.ESTALE, "it changed while it was sent to a worker", name)
            partial.rename(stored)

    def _is_installed(self, name: str) -> bool:
        return f"{name}/".startswith(self._installation)

    def getcwd(self) -> str:
        """See `InputView`."""
        return self.on_controller(inputs.getcwd)

    def environ(self) -> Mapping[str, str]:
        """See `InputView`."""
        return _Environment()

    def answer(self, question: inputs.Question, ask: Callable[[], T], *, varies: bool) -> T:
        """See `InputView`."""
        return self._own.answer(question, ask, varies=varies)

    def live(self) -> AbstractContextManager[object]:
        """See `InputView`."""
        return self._own.live()

    def circumstances(self) -> Callable[[], AbstractContextManager[object]]:
        """See `InputView`."""
        return self._own.circumstances()

    def take_records(self) -> Mapping[str, Any] | None:
        """See `InputView`."""
        return self._own.take_records()


class _Environment(Mapping[str, str]):
    """The controller's environment. Only the variables that are read travel."""

    def __getitem__(self, name: str) -> str:
        value = inputs.on_controller(_variable, str.__str__(name))
        if value is None:
            raise KeyError(name)
        return value

    def __iter__(self) -> Iterator[str]:
        return iter(inputs.on_controller(_variable_names))

    def __len__(self) -> int:
        return len(inputs.on_controller(_variable_names))


class PluginEnviron(MutableMapping[str, str]):
    """A session's `os.environ`. Filter and test plugins read the controller's environment in it, and all else `own`."""

    def __init__(self, own: MutableMapping[str, str]) -> None:
        self._own = own
        self._changed: set[str] = set()

    def __getitem__(self, name: str) -> str:
        if name in self._changed or not _is_called_by_plugin():
            return self._own[name]
        if (value := inputs.on_controller(os.getenv, str.__str__(name))) is None:
            raise KeyError(name)
        return value

    def __setitem__(self, name: str, value: str) -> None:
        self._changed.add(name)
        self._own[name] = value

    def __delitem__(self, name: str) -> None:
        self._changed.add(name)
        self._own.pop(name, None)

    def __iter__(self) -> Iterator[str]:
        if not _is_called_by_plugin():
            return iter(self._own)
        return filter(self.__contains__, {*inputs.on_controller(_real_variable_names), *self._changed})

    def __len__(self) -> int:
        return sum(1 for _ in self)

    def copy(self) -> dict[str, str]:
        """See `os.environ`."""
        return dict(self)

    def __or__(self, other: Mapping[str, str]) -> dict[str, str]:
        return {**self, **other}


def _is_called_by_plugin() -> bool:
    """Whether a plugin's code is on the stack. It has builtins of its own (see `plugins.loading.importer`)."""
    frame = inspect.currentframe()
    while frame and (frame.f_builtins is builtins.__dict__ or "__file__" not in frame.f_globals):
        frame = frame.f_back
    return frame is not None


def _plain(path: inputs.StrPath) -> str:
    return str.__str__(os.fsdecode(path))


# The rest runs on the controller.


def _noted(replies: dict[bytes, bytes], question: tuple[Any, ...], answer: Callable[[], T]) -> T:
    """Return `answer()`, and add it to `replies` as a `ControllerView` would have cached it. Raises OSError."""
    key = dumps((nullcontext, *question))
    try:
        replies[key] = dumps((value := answer(), None))
    except OSError as error:
        replies[key] = dumps((None, error))
        raise
    return value


class NotingView(inputs.InputView):
    """Notes the `replies` about paths while a relay is set up. Its session would ask the same, one by one."""

    def __init__(self) -> None:
        self.replies: dict[bytes, bytes] = {}

    def query_path(self, function: Callable[[Any], T], path: inputs.StrPath) -> T:
        """See `InputView`."""
        return _noted(self.replies, (_query_path, function, _plain(path)), lambda: function(path))


class SourceForecast:
    """Answers in advance what one session would ask about the file that a task names as `src`."""

    def __init__(self) -> None:
        self._sent: set[str] = set()

    def of(self, play: Play, task: Task) -> tuple[dict[bytes, bytes], dict[str, bytes]]:
        """Return the arguments of `ControllerView.expect`. They are empty unless the task is sure to read the file."""
        replies, small_files = dict[bytes, bytes](), dict[str, bytes]()

        def ask(function: Callable[..., T], *args: Any) -> T:
            return _noted(replies, (function, *args), lambda: function(*args))

        src = task.args.get("src") if traits_of(task.resolved_action).name in ("copy", "template") else None
        is_read = isinstance(src, str) and not (is_template(src) or task.when or "remote_src" in task.args)
        if not (is_read and inputs.view().is_live):
            return replies, small_files
        for path in candidates(search_path(play, task), play.basedir, subdirectory(task), _plain(str(src))):
            with suppress(OSError, ValueError):
                ask(describe_file, status := ask(_query_path, os.stat, _plain(path)))
                if status.st_size <= _SMALL_BYTES and (digest := ask(_digest, _plain(path))[0]) not in self._sent:
                    self._sent.add(digest)
                    content = inputs.read_bytes(path)
                    small_files[hashlib.sha256(content).hexdigest()] = content
            if inputs.exists(path):
                break
        return replies, small_files


def _query_path(function: Callable[[Any], T], path: str) -> T:
    return inputs.view().query_path(function, path)


def _variable(name: str) -> str | None:
    return inputs.environ().get(name)


def _variable_names() -> list[str]:
    return list(inputs.environ())


def _real_variable_names() -> list[str]:
    return list(os.environ)


def _digest(path: str) -> tuple[str, int]:
    """Return the SHA-256 and the size of a file. Raises OSError."""
    with inputs.open_bytes(path) as file:
        key: tuple[int, ...] = ()
        if hasattr(file, "name") and (status := os.fstat(file.fileno())).st_ctime < time.time() - _SETTLED_SECONDS:
            key = status.st_dev, status.st_ino, status.st_ctime_ns, status.st_size
        if key in _digests:
            return _digests[key]
        digest = hashlib.sha256()
        while piece := file.read(_PIECE_BYTES):
            digest.update(piece)
        if key:
            _digests[key] = digest.hexdigest(), file.tell()
        return digest.hexdigest(), file.tell()
