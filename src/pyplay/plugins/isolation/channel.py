"""Send pickled messages and file descriptors between a pyplay process and the child that it forked for a plugin."""

import io
import os
import pickle
import socket
import struct
import time
from collections.abc import Mapping, Sequence
from typing import Any

_LENGTH = struct.Struct("<Q")
_READ_BYTES = 1 << 16
_MAX_DESCRIPTORS = 4
_NOT_SENT = ("obj", "orig_exc", "undefined")  # attributes of exceptions whose values may be impossible to pickle


class Channel:
    """One end of a socket pair. `descriptors` collects the file descriptors that arrive.

    A `deadline` is a value of `time.monotonic`; TimeoutError is raised after it.
    """

    def __init__(self, end: socket.socket) -> None:
        self.socket, self._received = end, bytearray()
        self.descriptors: list[int] = []

    def send(self, message: Any, descriptors: Sequence[int] = (), deadline: float | None = None) -> None:
        """Send `message`. Raises OSError, or a pickling error."""
        stream = io.BytesIO()
        PluginPickler(stream, pickle.HIGHEST_PROTOCOL).dump(message)
        data = _LENGTH.pack(stream.tell()) + stream.getvalue()
        self._set_timeout(deadline)
        sent = socket.send_fds(self.socket, [data[:1]], descriptors) if descriptors else 0
        self.socket.sendall(data[sent:])

    @property
    def has_data(self) -> bool:
        """Whether part of the next message is already buffered, in which case polling the socket would not show it."""
        return bool(self._received)

    def receive(self, deadline: float | None = None) -> Any:
        """Return the next message. Raises EOFError, OSError."""
        self._fill(_LENGTH.size, deadline)
        end = _LENGTH.size + _LENGTH.unpack_from(self._received)[0]
        self._fill(end, deadline)
        data = self._received[_LENGTH.size : end]
        del self._received[:end]
        return pickle.loads(data)  # noqa: S301  # from our own fork

    def _fill(self, size: int, deadline: float | None) -> None:
        while len(self._received) < size:
            self._set_timeout(deadline)
            data, descriptors, _, _ = socket.recv_fds(self.socket, _READ_BYTES, _MAX_DESCRIPTORS)
            if not data:
                raise EOFError
            self._received += data
            for fd in descriptors:
                os.set_inheritable(fd, False)  # noqa: FBT003
                self.descriptors.append(fd)

    def _set_timeout(self, deadline: float | None) -> None:
        if deadline is not None or self.socket.gettimeout() is not None:
            self.socket.settimeout(None if deadline is None else max(deadline - time.monotonic(), 1e-3))


class PluginPickler(pickle.Pickler):
    """A pickler for values that come from plugins.

    A plugin's own subclasses of str, int, float, list and Mapping are sent as the plain types, because the other
    process has not loaded those classes. pyplay's exceptions are rebuilt from their attributes, without calling their
    constructors. An exception's cause is kept only if it is a pyplay exception, too.
    """

    def reducer_override(self, obj: Any) -> Any:
        """Return how to rebuild `obj`, or NotImplemented for the usual way."""
        if not _is_pyplay_type(obj):
            if isinstance(obj, str):
                return str, (str.__str__(obj),)
            plain: Any = next((kind for kind in (int, float, list, Mapping) if isinstance(obj, kind)), None)
            plain = dict if plain is Mapping else plain
            return (plain, (plain(obj),)) if plain else NotImplemented
        if not isinstance(obj, BaseException):
            return NotImplemented
        cause = obj.__cause__ if _is_pyplay_type(obj.__cause__) else None
        state = {name: None if name in _NOT_SENT else value for name, value in obj.__dict__.items()}
        return _new_error, (obj.__class__,), {**state, "args": obj.args, "__cause__": cause}


def _is_pyplay_type(value: object) -> bool:
    return type(value).__module__.startswith("pyplay.")


def _new_error(cls: type[BaseException]) -> BaseException:
    return cls.__new__(cls)
