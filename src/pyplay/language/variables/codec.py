"""Serialize values for the other processes of one run.

Serialization keeps what plain JSON would lose: whether a string is trusted (written by the user), where it was written,
vault values, `omit` and dates. Plays, roles and tasks that both processes already have are sent as ids, so the receiver
gets its own existing objects instead of copies.

The format is pickle. That is safe only because the data never leaves the processes that pyplay forked itself.
"""

import io
import pickle
from collections.abc import Callable, Iterable
from typing import Any

from pyplay.language.playbook.model import Play, Role, Task

PlaybookObject = Play | Role | Task


class UnknownReferenceError(Exception):
    """A message refers to a play, role or task that this process never received. This is a bug in pyplay."""


def known(kind: str, number: int) -> Any:
    """Represent a play, role or task in a pickle.

    Such an object is pickled as a call of this function, with the object's type and id as arguments.
    `ValueCodec.decode` replaces the function with its own lookup. So this body runs only if the data is unpickled
    without a `ValueCodec`.
    """
    raise UnknownReferenceError(f"{kind} {number}")


class ValueCodec:
    """Encodes and decodes the values that two processes exchange.

    Plays, roles and tasks that were passed to the constructor or to `learn` are encoded as ids. Both processes must
    register the same ones.
    """

    def __init__(self, plays: Iterable[Play] = (), roles: Iterable[Role] = (), tasks: Iterable[Task] = ()) -> None:
        self._objects: dict[tuple[str, int], PlaybookObject] = {}
        self._reducers: dict[type, Callable[[Any], Any]] = dict.fromkeys((Play, Role, Task), self._reduce)
        self._globals: dict[tuple[str, str], Any] = {(__name__, "known"): self._find}
        self.learn(plays)
        self.learn(roles)
        self.learn(tasks)

    def learn(self, objects: Iterable[PlaybookObject]) -> None:
        """Register `objects`, so that they are encoded as ids. The roles that they refer to are registered too."""
        for item in objects:
            key = (type(item).__name__, item.id)
            if key in self._objects:
                continue
            self._objects[key] = item
            if isinstance(item, Task):
                self.learn([item.role] if item.role else [])
            elif isinstance(item, Role):
                self.learn((*item.dependencies, *item.parents))
            else:
                self.learn(item.roles)

    def encode_as(self, kind: type, reduce: Callable[[Any], Any]) -> None:
        """From now on, pickle the instances of `kind` as `reduce` says."""
        self._reducers[kind] = reduce

    def encode(self, value: object, pickler_class: type[pickle.Pickler] = pickle.Pickler) -> bytes:
        """Return `value` as bytes."""
        buffer = io.BytesIO()
        pickler = pickler_class(buffer, pickle.HIGHEST_PROTOCOL)
        pickler.dispatch_table = self._reducers
        pickler.dump(value)
        return buffer.getvalue()

    def decode(self, data: bytes | memoryview) -> Any:
        """Return the value that `data` holds. Raises UnknownReferenceError."""
        return _Unpickler(io.BytesIO(data), self._globals).load()

    def _reduce(self, item: PlaybookObject) -> Any:
        key = (type(item).__name__, item.id)
        if self._objects.get(key) is item:
            return known, key
        return object.__reduce_ex__(item, pickle.HIGHEST_PROTOCOL)

    def _find(self, kind: str, number: int) -> PlaybookObject:
        try:
            return self._objects[kind, number]
        except KeyError:
            raise UnknownReferenceError(f"{kind} {number}") from None


class _Unpickler(pickle.Unpickler):
    """An unpickler that caches the classes and functions that it looks up.

    `replacements` is that cache. `ValueCodec` fills it in advance, so that the name `known` resolves to its own lookup.
    """

    def __init__(self, buffer: io.BytesIO, replacements: dict[tuple[str, str], Any]) -> None:
        super().__init__(buffer)
        self._cache = replacements

    def find_class(self, module: str, name: str, /) -> Any:
        """Return the global that a pickle names."""
        replacement = self._cache.get((module, name))
        if replacement is None:
            replacement = self._cache[module, name] = super().find_class(module, name)
        return replacement


_DEFAULT_CODEC = ValueCodec()


def encode(value: object) -> bytes:
    """Return `value` as bytes, including whole plays, roles and tasks instead of their ids."""
    return _DEFAULT_CODEC.encode(value)


def decode(data: bytes | memoryview) -> Any:
    """Decode `data` that `encode` produced."""
    return _DEFAULT_CODEC.decode(data)
