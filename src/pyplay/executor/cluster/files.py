"""Give a worker the controller's files: ask the relay's `Bundler`, and cache its replies.

A task may change the controller's files, so a reply is *fresh* only during its round, and only for about a second.
When a stale one is needed, its whole bundle is renewed in one round trip.
"""

from __future__ import annotations

import os
import time
from collections import deque
from collections.abc import Callable, Generator, Iterator, Mapping, Sequence
from concurrent.futures import Future
from contextlib import AbstractContextManager, contextmanager, nullcontext, suppress
from contextvars import ContextVar
from itertools import dropwhile
from typing import Any, cast

import pyplay
from pyplay.base.blocking import BlockingLookup, is_repeatable, require_thread
from pyplay.base.dataclass import dataclass
from pyplay.base.fork_safety import ForkSafeLock
from pyplay.base.source import inputs
from pyplay.executor.cluster import bundles
from pyplay.executor.cluster.bundles import PIECE_BYTES, Bundle, Question, announced, hashable, plain
from pyplay.executor.cluster.calls import Peer, Pipelined, outcome_of
from pyplay.executor.cluster.environment import RunEnvironment, run_variable
from pyplay.executor.cluster.read_ahead import CODE_TOPICS
from pyplay.executor.cluster.vault import decrypt
from pyplay.language.collections.finder import full_names_in, list_plugins
from pyplay.transport.shipping.search import builtin_directory, list_modules
lazy from pyplay.executor.cluster.store import ContentStore

_FRESH_SECONDS = 1.0  # a task may wait for a file with `until`
_SECONDS_PER_REPLY = 0.002  # a large bundle stays fresh for longer, or renewing it would take all the time
_PIECES_AHEAD = 6
_INSTALLATION = (f"{os.path.dirname(pyplay.__file__)}/", f"{builtin_directory()}/")  # noqa: PTH120  # text
_LASTING = (decrypt, run_variable, os.path.expanduser, inputs.getcwd, list_modules, list_plugins, full_names_in)
"""These replies never get stale. They cannot change, or a forked worker would not ask again either."""
_POSTPONED: ContextVar[list[Question] | None] = ContextVar("postponed", default=None)


def is_installed(path: str) -> bool:
    """Whether `path` is part of pyplay on this machine."""
    return f"{path}/".startswith(_INSTALLATION)


def _is_for_code(question: Question) -> bool:
    return question[0] is announced and question[1] in CODE_TOPICS


@dataclass(slots=True, eq=False)
class _Cached:
    """A bundle, which is fresh in one `epoch` of its view, until `expiry`."""

    bundle: Bundle
    epoch: int
    expiry: float


class ControllerView(inputs.InputView):
    """The view of a cluster's worker."""

    is_remote = True

    def __init__(self, peer: Peer, store: ContentStore) -> None:
        self._peer, self._own, self._store = peer, inputs.InputView(), store
        self._cache: dict[Any, _Cached] = {}  # by circumstances and question
        self._asked: dict[bytes, Future[bytes]] = {}  # the requests that are under way
        self.decrypted: dict[str, bytes] = {}  # by path: an action plugin's copies, which must not be stored
        self._epoch, self._lock = 0, ForkSafeLock()

    def follow(self, own: inputs.InputView) -> None:
        """Record and replay answers with `own`, a copy of the controller's view."""
        self._own, self.is_live, self.began, self.seed = own, own.is_live, own.began, own.seed

    def forget(self) -> None:
        """Make the cached replies stale, because the controller's files may have changed."""
        self._epoch += 1

    def learn(self, bundle: Bundle) -> None:
        """Take a bundle that the relay has sent unasked."""
        self._keep(bundle, nullcontext, self._epoch)

    def ask(self, questions: Sequence[Question]) -> _Cached:
        """Get the replies to `questions` in one round trip."""
        epoch = self._epoch
        return self._keep(self._call(self._peer.root.answer, questions), self.circumstances(), epoch)

    @contextmanager
    def postponing(self) -> Generator[list[Question]]:
        """Yield a list for `ask`. Within the block, to need a file or a vault value adds to it, and aborts the caller.

        The exception is BlockingLookup. Other questions are still asked, since the loading of code cannot be aborted.
        """
        token = _POSTPONED.set(questions := list["Question"]())
        try:
            yield questions
        finally:
            _POSTPONED.reset(token)

    def _cached(self, question: Question) -> _Cached:
        """Return a fresh bundle with the reply to `question`."""
        circumstances, epoch = self.circumstances(), self._epoch
        cached = self._cache.get((circumstances, question))
        is_fresh = cached and cached.epoch == epoch and time.monotonic() < cached.expiry
        if cached and (is_fresh or question[0] in _LASTING or _is_for_code(question)):
            return cached
        postponed = _POSTPONED.get()
        if postponed is not None and question[0] in (announced, decrypt) and not _is_for_code(question):
            postponed.append(question)
            raise BlockingLookup
        if not cached:
            return self.ask([question])
        renewed = self._call(self._peer.root.renew, list(cached.bundle.replies), cached.bundle.fingerprint())
        return self._keep(renewed or cached.bundle, circumstances, epoch)

    def _call(self, method: Any, *args: Any) -> Any:
        """Call a method of the relay. Threads that want the same at the same time share one call."""
        request = method.request(self.circumstances(), *args)
        key = self._epoch.to_bytes(8) + request
        with self._lock:
            reply = self._asked[key] = self._asked.get(key) or self._peer.call(request)
        try:
            return outcome_of(reply.result())
        finally:
            self._asked.pop(key, None)

    def _keep(self, bundle: Bundle, circumstances: Any, epoch: int) -> _Cached:
        contents, bundle.contents = bundle.contents, []
        with suppress(OSError):  # the task that needs the file reports it
            for content in contents:
                self._store.put(content)
        expiry = time.monotonic() + _FRESH_SECONDS + _SECONDS_PER_REPLY * len(bundle.replies)
        cached = _Cached(bundle, epoch, expiry)
        self._cache.update({(circumstances, question): cached for question in bundle.replies})
        return cached

    def on_controller[T](self, function: Callable[..., T], *args: Any) -> T:
        """See `InputView`."""
        question = hashable((function, *args))
        return outcome_of(self._cached(question).bundle.replies[question])

    def read_ahead(self, topic: str, *args: Any) -> None:
        """See `InputView`."""
        if not (topic == "code" and is_installed(args[0])):
            self.on_controller(announced, topic, *plain(args))

    def create_on_controller[T](self, factory: Callable[..., T], *args: Any) -> T:
        """See `InputView`. The methods that `factory.UNAWAITED` names return at once: see `Pipelined`."""
        self.forget()
        remote = self._peer.root.create(self.circumstances(), factory, *args)
        return cast("T", Pipelined(self._peer, remote, getattr(factory, "UNAWAITED", ())))

    def query_path[T](self, function: Callable[[Any], T], path: inputs.StrPath) -> T:
        """See `InputView`."""
        name = plain(path)
        if is_installed(name):
            return function(name)
        inputs.note_path(name, is_listed=function is os.listdir)
        return self.on_controller(bundles.query_path, function, name)

    def content(self, path: inputs.StrPath, *, may_abort: bool = True) -> bytes | str:
        """See `InputView`. With `may_abort`, a caller on the event loop may be repeated in a thread."""
        name = plain(path)
        if is_installed(name):
            return name
        if name in self.decrypted:
            return self.decrypted[name]
        inputs.note_path(name)
        question = (bundles.digest_of, name)
        cached = self._cached(question)
        digest, size = outcome_of(cached.bundle.replies[question])
        if stored := self._store.find(digest):
            return stored
        # On a slow line, the other hosts would stand still. But the loading of a plugin cannot be aborted.
        if may_abort and is_repeatable() and not name.endswith(".py"):
            require_thread()
        if size > PIECE_BYTES:
            return self._store.receive(digest, self._pieces(name, size))
        for content in self._call(self._peer.root.call, bundles.read_small_files, self._missing(cached.bundle, name)):
            self._store.put(content)
        return self._store.find(digest) or self._call(self._peer.root.call, inputs.read_bytes, name)  # it has changed

    def _missing(self, bundle: Bundle, first: str) -> list[str]:
        """Return the next small files of `bundle` that the node lacks."""
        paths, room = dict[str, str](), _PIECES_AHEAD * PIECE_BYTES
        for path in dropwhile(first.__ne__, bundle.files):
            digest, size = bundle.files[path]
            if size <= min(room, PIECE_BYTES) and digest not in paths and not self._store.find(digest):
                paths[digest] = path
                room -= size
        return list(paths.values())

    def _pieces(self, name: str, size: int) -> Iterator[bytes]:
        coming: deque[Future[bytes]] = deque()
        for offset in range(0, size, PIECE_BYTES):
            request = self._peer.root.call.request(self.circumstances(), bundles.read_piece, name, offset)
            coming.append(self._peer.call(request))
            if len(coming) == _PIECES_AHEAD:
                yield outcome_of(coming.popleft().result())
        yield from (outcome_of(piece.result()) for piece in coming)

    def getcwd(self) -> str:
        """See `InputView`."""
        return self.on_controller(inputs.getcwd)

    def environ(self) -> Mapping[str, str]:
        """See `InputView`."""
        return RunEnvironment()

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

    def local_copy(self, path: str) -> str:
        """Return where this machine has the content of the controller's file `path`. No plan records that."""
        with self.live():
            content = self.content(path, may_abort=False)
        return content if isinstance(content, str) else self._store.put(content)

    def take_records(self) -> Mapping[str, Any] | None:
        """See `InputView`."""
        return self._own.take_records()
