"""Serialize values between the processes of one run: trust, origins, vault values, `omit` and dates survive.

Plays, roles and tasks that the other side knows are referenced by their ids, so that they stay the same objects there.
The bytes are pickles: they travel between processes that pyplay forked itself, and nowhere else.
"""

from __future__ import annotations

import io
import pickle
from typing import TYPE_CHECKING, Any

from pyplay.playbook.model import Play, Role, Task

if TYPE_CHECKING:
    from collections.abc import Callable, Iterable

SharedTasks = Play | Role | Task


class UnknownReferenceError(Exception):
    """The other side named a play, role or task that was never sent here: a bug in pyplay."""


def known(kind: str, number: int) -> Any:
    """Represent a play, role or task by its id in a pickle. The decoder replaces this function with its own lookup."""
    raise UnknownReferenceError(f"{kind} {number}")


class Codec:
    """Encodes and decodes values for two processes. Both know the plays, roles and tasks passed to `learn`."""

    def __init__(self, plays: Iterable[Play] = (), roles: Iterable[Role] = (), tasks: Iterable[Task] = ()) -> None:
        self._known: dict[tuple[str, int], SharedTasks] = {}
        self._table: dict[type, Callable[[Any], Any]] = dict.fromkeys((Play, Role, Task), self._reduce)
        self._globals: dict[tuple[str, str], Any] = {(__name__, "known"): self._find}
        self.learn(plays)
        self.learn(roles)
        self.learn(tasks)

    def learn(self, things: Iterable[SharedTasks]) -> None:
        """Register `things` as known by id on both sides, along with each task's role and each role's related roles."""
        for thing in things:
            key = (type(thing).__name__, thing.id)
            if key in self._known:
                continue
            self._known[key] = thing
            if isinstance(thing, Task):
                self.learn([thing.role] if thing.role else [])
            elif isinstance(thing, Role):
                self.learn((*thing.dependencies, *thing.parents))
            else:
                self.learn(thing.roles)

    def encode(self, value: Any) -> bytes:
        """Return `value` as bytes."""
        buffer = io.BytesIO()
        pickler = pickle.Pickler(buffer, pickle.HIGHEST_PROTOCOL)
        pickler.dispatch_table = self._table
        pickler.dump(value)
        return buffer.getvalue()

    def decode(self, data: bytes | memoryview) -> Any:
        """Return the value that `data` holds. Raises UnknownReferenceError."""
        return _Unpickler(io.BytesIO(data), self._globals).load()

    def _reduce(self, thing: SharedTasks) -> Any:
        key = (type(thing).__name__, thing.id)
        if self._known.get(key) is thing:
            return known, key
        return object.__reduce_ex__(thing, pickle.HIGHEST_PROTOCOL)

    def _find(self, kind: str, number: int) -> SharedTasks:
        try:
            return self._known[kind, number]
        except KeyError:
            raise UnknownReferenceError(f"{kind} {number}") from None


class _Unpickler(pickle.Unpickler):
    """Caches the lookup of globals. `replacements` is the cache, seeded with the function that resolves references."""

    def __init__(self, buffer: io.BytesIO, replacements: dict[tuple[str, str], Any]) -> None:
        super().__init__(buffer)
        self._classes = replacements

    def find_class(self, module: str, name: str, /) -> Any:
        """Return the global that a pickle names."""
        replacement = self._classes.get((module, name))
        if replacement is None:
            replacement = self._classes[module, name] = super().find_class(module, name)
        return replacement


_PLAIN = Codec()


def encode(value: Any) -> bytes:
    """Return `value` as bytes, with plays, roles and tasks in full."""
    return _PLAIN.encode(value)


def decode(data: bytes | memoryview) -> Any:
    """Decode `data` that `encode` produced."""
    return _PLAIN.decode(data)
