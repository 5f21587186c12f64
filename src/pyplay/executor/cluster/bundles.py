"""Answer a session's questions about the controller's machine, many at a time. `files` is the other end.

A *question* is a function that only reads, with its arguments. A *bundle* holds the replies to some questions, and
to all that the worker will ask next. The relay finds those by doing the worker's reads itself (see `read_ahead`).
"""

from __future__ import annotations

import hashlib
import os
import pickle
import time
from collections.abc import Callable, Generator, Iterable, Mapping
from contextlib import AbstractContextManager, contextmanager, suppress
from contextvars import ContextVar
from dataclasses import field
from functools import partial
from types import BuiltinFunctionType, FunctionType
from typing import Any

from pyplay.base.dataclass import dataclass
from pyplay.base.source import inputs
from pyplay.executor.cluster.calls import dumps

Question = tuple[Any, ...]

PIECE_BYTES = 1 << 18
"""A larger file travels in pieces of this size."""
_ENCLOSED_BYTES = 1 << 16  # of contents in one bundle; the worker asks for the others if its node lacks them
_SETTLED_SECONDS = 3.0  # timestamps are coarse, so a younger file may change without a trace
_digests: dict[tuple[int, ...], tuple[str, int]] = {}  # by the identity and state of the file


@dataclass(slots=True)
class Bundle:
    """The `replies` for `calls.outcome_of`, the SHA-256 and size of the `files` that were read, and some `contents`."""

    replies: dict[Question, bytes] = field(default_factory=dict[Question, bytes])
    files: dict[str, tuple[str, int]] = field(default_factory=dict[str, tuple[str, int]])
    contents: list[bytes] = field(default_factory=list[bytes])

    def fingerprint(self) -> bytes:
        """Return a digest of the outcomes."""
        return hashlib.sha256(b"".join(self.replies.values())).digest()

    def note[T](self, function: Callable[..., T], *args: Any) -> T:
        """Return `function(*args)`, and add the reply. What the function reads stays out of the bundle."""
        question, token = hashable((function, *args)), _OPEN.set(None)
        try:
            self.replies[question] = dumps((value := function(*args), None))
        except Exception as error:
            self.replies[question] = dumps((None, error))
            raise
        finally:
            _OPEN.reset(token)
        if function is digest_of:
            self.files[args[0]] = value  # pyright: ignore[reportArgumentType]  # the result of that function
        return value


_OPEN: ContextVar[Bundle | None] = ContextVar("bundle", default=None)


def hashable(question: Question) -> Question:
    """Return `question` in a form that can be a key, and is still the same after its way to the other side."""
    function, *args = question
    if all(map(_is_simple, args)):
        return question
    return _pickled, dumps((function, args))


def _is_simple(value: Any) -> bool:
    if isinstance(value, tuple):
        return all(map(_is_simple, value))  # pyright: ignore[reportUnknownArgumentType]  # any
    return value is None or isinstance(value, (str, bytes, int, FunctionType, BuiltinFunctionType))


def _pickled(question: bytes) -> Any:
    function, args = pickle.loads(question)  # noqa: S301  # see `calls`
    return function(*args)


def plain(value: Any) -> Any:
    """Return a path or marked text as `str`, also within tuples."""
    if isinstance(value, tuple):
        return tuple(map(plain, value))  # pyright: ignore[reportUnknownArgumentType]  # any
    return str.__str__(os.fsdecode(value)) if isinstance(value, (str, bytes, os.PathLike)) else value  # pyright: ignore[reportUnknownArgumentType]  # any


class NotingView(inputs.InputView):
    """A relay's `InputView`. It is the run's `own`, but adds each read to the bundle that is being made, if any.

    Paths for which `is_installed` holds are left out, because the worker has its own copy of pyplay.
    """

    def __init__(self, own: inputs.InputView, is_installed: Callable[[str], bool]) -> None:
        self._own, self._is_installed = own, is_installed
        self.is_live, self.is_remote, self.began, self.seed = own.is_live, own.is_remote, own.began, own.seed

    def query_path[T](self, function: Callable[[Any], T], path: inputs.StrPath) -> T:
        """See `InputView`."""
        if (bundle := _OPEN.get()) and not self._is_installed(plain(path)):
            return bundle.note(query_path, function, plain(path))
        return self._own.query_path(function, path)

    def content(self, path: inputs.StrPath) -> bytes | str:
        """See `InputView`."""
        if (bundle := _OPEN.get()) and not self._is_installed(plain(path)):
            bundle.note(digest_of, plain(path))
        return self._own.content(path)

    def on_controller[T](self, function: Callable[..., T], *args: Any) -> T:
        """See `InputView`."""
        return bundle.note(function, *args) if (bundle := _OPEN.get()) else function(*args)

    def read_ahead(self, topic: str, *args: Any) -> None:
        """See `InputView`. The reads follow, so the worker need not announce them."""
        self.on_controller(announced, topic, *plain(args))

    # The rest is passed on unchanged.

    def getcwd(self) -> str:
        """See `InputView`."""
        return self._own.getcwd()

    def environ(self) -> Mapping[str, str]:
        """See `InputView`."""
        return self._own.environ()

    def answer[T](self, question: inputs.Question, ask: Callable[[], T], *, varies: bool) -> T:
        """See `InputView`."""
        return self._own.answer(question, ask, varies=varies)

    def live(self) -> AbstractContextManager[object]:
        """See `InputView`."""
        return self._own.live()

    def circumstances(self) -> Callable[[], AbstractContextManager[object]]:
        """See `InputView`."""
        return self._own.circumstances()

    def continuation(self) -> Callable[[Any], AbstractContextManager[object]]:
        """See `InputView`."""
        return self._own.continuation()

    def without_files(self) -> inputs.InputView:
        """See `InputView`."""
        return self._own.without_files()

    def take_records(self) -> Mapping[str, Any] | None:
        """See `InputView`."""
        return self._own.take_records()

    def add_records(self, records: Mapping[str, Any]) -> None:
        """See `InputView`."""
        self._own.add_records(records)


@contextmanager
def noting() -> Generator[Bundle]:
    """Yield a bundle that gets all reads of the block. The `NotingView` must be installed."""
    token = _OPEN.set(bundle := Bundle())
    try:
        yield bundle
    finally:
        _OPEN.reset(token)


def _collect(reads: Iterable[Callable[[], object]]) -> Bundle:
    with noting() as bundle:
        for read in reads:
            with suppress(Exception):  # the worker meets the same error, in its task
                read()
    return bundle


class Bundler:
    """Makes the bundles for one session. `read` takes a topic and its arguments, and does the announced reads."""

    def __init__(self, read: Callable[..., None]) -> None:
        self._read, self._enclosed = read, set[str]()

    def answer(self, questions: Iterable[Question]) -> Bundle:
        """Return the replies to `questions`, and to those that they announce."""
        reads = (
            partial(self._read, *args) if function is announced else partial(inputs.on_controller, function, *args)
            for function, *args in questions
        )
        return self._enclose(_collect(reads))

    def renew(self, questions: Iterable[Question], fingerprint: bytes) -> Bundle | None:
        """Answer the `questions` of an earlier bundle again. Return None if nothing has changed."""
        bundle = _collect(partial(inputs.on_controller, *question) for question in questions)
        return None if bundle.fingerprint() == fingerprint else self._enclose(bundle)

    def _enclose(self, bundle: Bundle) -> Bundle:
        """Add those contents to `bundle` that are too small to be worth a round trip."""
        room, paths = _ENCLOSED_BYTES, list[str]()
        for path, (digest, size) in bundle.files.items():
            if size <= room and digest not in self._enclosed:
                self._enclosed.add(digest)
                paths.append(path)
                room -= size
        bundle.contents = read_small_files(paths)
        return bundle


# The questions.


def announced(*_: Any) -> None:
    """Stand for a call of `InputView.read_ahead`."""


def query_path[T](function: Callable[[Any], T], path: str) -> T:
    """See `InputView`."""
    return inputs.view().query_path(function, path)


def digest_of(path: str) -> tuple[str, int]:
    """Return the SHA-256 and the size of a file. Raises OSError."""
    with inputs.open_bytes(path) as file:
        key: tuple[int, ...] = ()
        if hasattr(file, "name") and (status := os.fstat(file.fileno())).st_ctime < time.time() - _SETTLED_SECONDS:
            key = status.st_dev, status.st_ino, status.st_ctime_ns, status.st_size
        if key in _digests:
            return _digests[key]
        digest = hashlib.sha256()
        while piece := file.read(PIECE_BYTES):
            digest.update(piece)
        if key:
            _digests[key] = digest.hexdigest(), file.tell()
        return digest.hexdigest(), file.tell()


def read_piece(path: str, offset: int) -> bytes:
    """Return one piece of a file. Raises OSError."""
    with inputs.open_bytes(path) as file:
        file.seek(offset)
        return file.read(PIECE_BYTES)


def read_small_files(paths: Iterable[str]) -> list[bytes]:
    """Return the first piece of each file that can be read."""
    contents: list[bytes] = []
    for path in paths:
        with suppress(OSError):
            contents.append(read_piece(path, 0))
    return contents
