"""Call the methods of objects in the process at the other end of a session.

Arguments, results and exceptions are pickled, so each side must trust the other. `Shared(value)` travels as a reference
instead, and arrives as a `Remote`. A process has at most one session, so its `Peer` and its shared objects are global.
"""

import asyncio
import inspect
import io
import itertools
import pickle
import struct
import threading
import zlib
from collections.abc import Awaitable, Callable, Collection
from concurrent.futures import Future, InvalidStateError
from contextlib import suppress
from functools import partial
from typing import Any, ClassVar

from pyplay.base.config.settings import Settings
from pyplay.base.diagnostics.errors import HostUnreachable, RunnerError
from pyplay.base.source.vault import VaultSecrets
from pyplay.language.templating.undefined import Undefined, UndefinedUse
from pyplay.ledger.key import LedgerKey
from pyplay.ledger.store.sql import Ledger
from pyplay.plugins.isolation.channel import PluginPickler

_HEADER = struct.Struct(">BQ")  # the kind of message, and the number of a call or of an object
_CALL, _CAST, _REPLY, _FORGET = range(4)
_ROOT = 0
_MAX_UNAWAITED_BYTES = 1 << 19
_objects: dict[int, Any] = {}  # what the other side has references to
_numbers = itertools.count(_ROOT + 1)
counterparts: dict[str, Any] = {}
"""The run's `vault` and `settings`. Each side has its own, and only the controller's hold secrets."""


def counterpart(name: str) -> Any:
    """Return one of `counterparts`. They are pickled as a call of this function."""
    return counterparts[name]


def reduce_vault(vault: VaultSecrets) -> Any:
    """Return how to pickle `vault` for the other side."""
    if vault.secrets and vault == counterparts.get("vault"):
        return counterpart, ("vault",)
    return vault.__reduce_ex__(pickle.HIGHEST_PROTOCOL)


def compressed(message: bytes) -> bytes:
    """Return `message` for `expanded`. A sample shows whether to compress it, because large files seldom gain."""
    sample = message[len(message) // 2 :][:4096]
    if len(sample) > 256 and len(zlib.compress(sample, 1)) < 0.9 * len(sample):
        return b"\1" + zlib.compress(message, 1)
    return b"\0" + message


def expanded(data: bytes) -> bytes:
    """Return the message that was `compressed`."""
    return zlib.decompress(data[1:]) if data[0] else data[1:]


class Shared:
    """Marks `value` to be sent as a reference. The other side gets `copied` as plain attributes of its `Remote`."""

    def __init__(self, value: Any, **copied: Any) -> None:
        self.value, self._copied = value, copied

    def __reduce__(self) -> tuple[Any, ...]:
        number = next(_numbers)
        _objects[number] = self.value
        return Remote, (number, self._copied)


class Remote:
    """An object of the other side. Its attributes are `Method`s."""

    def __init__(self, number: int, copied: dict[str, Any]) -> None:
        vars(self).update(copied)
        self._number, self._peer = number, Peer.current

    def __getattr__(self, name: str) -> Method:
        if name.startswith("_"):
            raise AttributeError(name)
        return Method(self._peer, self, name)

    def __reduce__(self) -> tuple[Any, ...]:
        return _own_object, (self._number,)

    def __del__(self) -> None:
        if self._number != _ROOT:
            self._peer.send(_FORGET, self._number, can_wait=True)


def _own_object(number: int) -> Any:
    return _objects[number]


class Method:
    """A method of a `Remote`. If the session ends, calls raise HostUnreachable."""

    def __init__(self, peer: Peer, owner: Remote, name: str) -> None:
        self._peer, self._owner, self._name = peer, owner, name

    def __call__(self, *args: Any, **options: Any) -> Any:
        """Call it, and block until it has returned."""
        return outcome_of(self._peer.call(self.request(*args, **options)).result())

    async def later(self, *args: Any, **options: Any) -> Any:
        """Call it without blocking the event loop."""
        return outcome_of(await asyncio.wrap_future(self._peer.call(self.request(*args, **options))))

    def cast(self, *args: Any, can_wait: bool = False) -> None:
        """Call it without waiting for a result. Such calls are made in order. One that `can_wait` joins a later one."""
        self._peer.send(_CAST, 0, self.request(*args), can_wait=can_wait)

    def request(self, *args: Any, **options: Any) -> bytes:
        """Return the message for `Peer.call`."""
        return dumps((self._owner, self._name, args, options))


class Pipelined:
    """A `Remote` whose `unawaited` methods return at once. A later call raises their errors.

    The other side must run its methods in order.
    """

    def __init__(self, peer: Peer, remote: Remote, unawaited: Collection[str]) -> None:
        self._peer, self._remote, self._unawaited = peer, remote, unawaited
        self._pending: list[Future[bytes]] = []
        self._pending_bytes = 0

    def __getattr__(self, name: str) -> Callable[..., Any]:
        return partial(self._call, name)

    def _call(self, name: str, *args: Any, **options: Any) -> Any:
        request = getattr(self._remote, name).request(*args, **options)
        self._pending_bytes += len(request)
        if name in self._unawaited and self._pending_bytes < _MAX_UNAWAITED_BYTES:
            self._pending.append(self._peer.call(request, can_wait=True))
            return None
        reply, earlier = self._peer.call(request).result(), self._pending
        self._pending, self._pending_bytes = [], 0
        for each in earlier:
            outcome_of(each.result())
        return outcome_of(reply)


class Peer:
    """The other side, which may call the methods of `root`. `Peer.root` is its root.

    `send` sends it a message. `calls` and `casts` get a function, and have it run without blocking. `casts` keeps their
    order. A method may return an awaitable if it is run on an event loop.
    """

    current: ClassVar[Peer]

    def __init__(
        self, send: Callable[..., None], root: object, *, calls: Callable[..., object], casts: Callable[..., object]
    ) -> None:
        Peer.current, _objects[_ROOT] = self, root
        self._send, self._calls, self._casts = send, calls, casts
        self._waiting: dict[int, Future[bytes]] = {}
        self._running: set[asyncio.Future[None]] = set()
        self._lock = threading.Lock()
        self._failure = b""
        self.root: Any = Remote(_ROOT, {})

    def send(self, kind: int, number: int, data: bytes = b"", *, can_wait: bool = False) -> None:
        """Send one message."""
        self._send(_HEADER.pack(kind, number) + data, can_wait=can_wait)

    def call(self, request: bytes, *, can_wait: bool = False) -> Future[bytes]:
        """Send a request, and return its future reply for `outcome_of`."""
        number, reply = next(_numbers), Future[bytes]()
        with self._lock:
            if self._failure:
                reply.set_result(self._failure)
            else:
                self._waiting[number] = reply
                self.send(_CALL, number, request, can_wait=can_wait)
        return reply

    def take(self, message: bytes) -> None:
        """Handle a message from the other side."""
        (kind, number), data = _HEADER.unpack_from(message), message[_HEADER.size :]
        if kind == _REPLY:
            with self._lock, suppress(KeyError, InvalidStateError):  # its caller may have been cancelled
                self._waiting.pop(number).set_result(data)
        elif kind == _CALL:
            self._calls(self._answer, number, data)
        elif kind == _CAST:
            self._casts(_perform, data)
        else:
            self._casts(_objects.pop, number)

    def fail(self, reason: str) -> None:
        """End all calls, now and in future, because the session has ended."""
        with self._lock:
            self._failure = dumps((None, HostUnreachable("cluster", "cluster", reason or "the run has ended")))
            while self._waiting:
                with suppress(InvalidStateError):
                    self._waiting.popitem()[1].set_result(self._failure)

    def _answer(self, number: int, request: bytes) -> None:
        try:
            value = _perform(request)
        except Exception as error:  # noqa: BLE001  # raised again in the caller
            self._reply(number, None, error)
            return
        if inspect.isawaitable(value):
            self._running.add(running := asyncio.ensure_future(self._answer_later(number, value)))
            running.add_done_callback(self._running.discard)
        else:
            self._reply(number, value, None)

    async def _answer_later(self, number: int, value: Awaitable[Any]) -> None:
        try:
            self._reply(number, await value, None)
        except (Exception, asyncio.CancelledError) as error:  # noqa: BLE001  # raised again in the caller
            self._reply(number, None, error if isinstance(error, Exception) else RunnerError("it was cancelled"))

    def _reply(self, number: int, value: Any, error: Exception | None) -> None:
        try:
            reply = dumps((value, error))
        except Exception as problem:  # noqa: BLE001  # values come from plugins and may be anything
            reply = dumps((None, RunnerError(str(error or f"a value cannot be sent through the cluster: {problem}"))))
        self.send(_REPLY, number, reply)


def _perform(request: bytes) -> Any:
    owner, name, args, options = pickle.loads(request)  # noqa: S301  # see the module's docstring
    return getattr(owner, name)(*args, **options)


def outcome_of(reply: bytes) -> Any:
    """Return the value in a reply, or raise its exception."""
    value, error = pickle.loads(reply)  # noqa: S301  # see the module's docstring
    if error is not None:
        raise error
    return value


def dumps(value: Any) -> bytes:
    """Return `value` pickled for the other side. A ledger, its key and the `counterparts` stay here."""
    stream = io.BytesIO()
    CallPickler(stream, pickle.HIGHEST_PROTOCOL).dump(value)
    return stream.getvalue()


class CallPickler(PluginPickler):
    """Sends references to what stays on the controller, such as the ledger."""

    def reducer_override(self, obj: Any) -> Any:
        """Return how to rebuild `obj` on the other side."""
        if isinstance(obj, Ledger):
            return Shared(obj, codec=obj.codec, workspace=obj.workspace).__reduce__()
        if isinstance(obj, LedgerKey):
            return Shared(obj).__reduce__()
        if isinstance(obj, VaultSecrets):
            return reduce_vault(obj)
        if isinstance(obj, Settings) and obj is counterparts.get("settings"):
            return counterpart, ("settings",)
        if isinstance(obj, Undefined):
            return Undefined, (obj.message,)
        if isinstance(obj, UndefinedUse):
            return UndefinedUse, (obj.undefined, str(obj))
        return super().reducer_override(obj)
