"""Identify where a value is read, so that an apply gets the value that the plan got at the same place.

A place is a host, a task, an item and the templates being rendered. Identical questions at one place are numbered. Each
attempt at a task or item restarts the count, so discarded look-ahead work consumes no answer. An `until` retry
continues the count, and so gets a new answer.
"""

from __future__ import annotations

import hashlib
import json
from contextlib import contextmanager
from contextvars import ContextVar
from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    from collections.abc import Generator

    from pyplay.source.outside import Question
    from pyplay.templating.rendering import RenderState


def _type_name(value: object) -> str:
    return type(value).__name__


_dumps = json.JSONEncoder(default=_type_name, skipkeys=True).encode


class Occasion:
    """One attempt at the task or item that `name` identifies; `state` knows which templates are being rendered.

    A new occasion is also a context manager, which does what `during` does in less time.
    """

    __slots__ = ("_before", "_counts", "_name", "_state")

    def __init__(self, name: tuple[Any, ...] = (), state: RenderState | None = None) -> None:
        self._name, self._state = name, state
        self._counts: dict[str, int] = {}

    def __enter__(self) -> None:
        self._before = CURRENT.get()
        CURRENT.set(self)

    def __exit__(self, *_: object) -> None:
        CURRENT.set(self._before)

    def next_key(self, question: Question) -> str:
        """Return the key of the next answer to `question`."""
        templates = [label for _, _, label in self._state.stack] if self._state else []
        key = key_of((*question, self._name, templates))
        count = self._counts[key] = self._counts.get(key, 0) + 1
        return f"{key} {count}"


NESTED = Occasion()
"""The occasion while an answer is computed: its inputs are not recorded separately."""
LIVE = Occasion()
"""The occasion while credentials are read: nothing is recorded."""
CURRENT: ContextVar[Occasion | None] = ContextVar("occasion", default=None)


@contextmanager
def during(occasion: Occasion | None) -> Generator[None]:
    """Attribute the questions of this asyncio task or thread to `occasion`."""
    before = CURRENT.get()
    CURRENT.set(occasion)
    try:
        yield
    finally:
        CURRENT.set(before)  # not `reset`: a coroutine that is dropped may be closed in another context


def key_of(question: Question) -> str:
    """Return the key of the answer to `question`."""
    return f"{question[0]} {hashlib.blake2s(_dumps(question).encode(), digest_size=16).hexdigest()}"
