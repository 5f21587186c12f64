"""Give each varying read a key, so that an apply gets the same value that the plan got at the same point.

If the plan has shown a cron job at the minute `{{ 60 | random }}`, the apply must write that same minute.

The caller identifies such a read by a tuple, its `question`: the kind of read and its arguments, such as a lookup's
name and terms. The key of the recorded value combines four things:

- that tuple
- the replay key: one attempt at a task or loop item on a host
- the templates that are being rendered
- how often the same three have occurred so far

Each new replay key restarts the count. A worker may start a task early and then discard the attempt, and this must not
use up recorded values. Nor must a rendering that starts again in a thread, since that may happen in the plan but not
in the apply. A retry with `until` continues the count, and so gets a new value.
"""

import hashlib
import json
from collections.abc import Callable, Generator
from contextlib import contextmanager
from contextvars import ContextVar
from functools import partial
from typing import Any, cast

from jinja2 import Undefined

from pyplay.base.blocking import undo_if_aborted
from pyplay.language.templating.atoms import Placeholder
lazy from pyplay.base.source.inputs import Question
lazy from pyplay.language.templating.rendering import RenderState


def _described(value: object) -> object:
    """Return what stands in a key for an argument that JSON cannot hold, so that another value gets another key."""
    if isinstance(value, (set, frozenset)):
        return sorted(map(_dumps, cast("set[object]", value)))
    # A date or an IP address has a text of its own. The default text has a memory address, which differs in the apply.
    has_text = type(value).__str__ is not object.__str__ and not isinstance(value, (Placeholder, Undefined))
    return str(value) if has_text else type(value).__name__


_dumps = json.JSONEncoder(default=_described, skipkeys=True).encode


class ReplayKey:
    """One attempt at the task or item that `name` identifies. `state` tracks the templates being rendered.

    A replay key is also a context manager. `with key:` is a faster form of `with during(key):`, but
    cannot be nested for the same replay key.
    """

    __slots__ = ("_before", "_counts", "_state", "name")

    def __init__(
        self, name: tuple[Any, ...] = (), state: RenderState | None = None, counts: dict[str, int] | None = None
    ) -> None:
        self.name = name
        self._state = state
        self._counts = counts or {}

    def __enter__(self) -> None:
        self._before = CURRENT.get()
        CURRENT.set(self)

    def __exit__(self, *_: object) -> None:
        CURRENT.set(self._before)

    def continuation(self) -> Callable[[RenderState], ReplayKey]:
        """Return a picklable function that makes a copy of this key for the render state of another process."""
        return partial(type(self), self.name, counts=dict(self._counts))

    def next_key(self, question: Question) -> str:
        """Return the key for the value of the read `question`. Each repetition gets another one."""
        templates = [label for _, _, label in self._state.stack] if self._state else []
        key = key_of((*question, self.name, templates))
        count = self._counts.get(key, 0) + 1
        self._counts[key] = count

        def undo_count() -> None:
            self._counts[key] -= 1

        undo_if_aborted(undo_count)
        return f"{key} {count}"


class ReplayOnly(ReplayKey):
    """A replay key for rendering a template only as a trial. A read that has no record raises UnrecordedQuestion."""

    __slots__ = ()


class UnrecordedQuestion(BaseException):
    """A trial rendering needs a value that the plan lacks. As a BaseException, it passes `errors='ignore'`."""


NESTED = ReplayKey()
"""The replay key in effect while a lookup or the like is computed. Varying reads inside it are not recorded."""
LIVE = ReplayKey()
"""The replay key in effect while credentials are read. Reads go to the real system, and no values are recorded."""
CURRENT: ContextVar[ReplayKey | None] = ContextVar("occasion", default=None)


@contextmanager
def during(replay_key: ReplayKey | None) -> Generator[None]:
    """Make the reads of this asyncio task or thread under `replay_key`."""
    before = CURRENT.get()
    CURRENT.set(replay_key)
    try:
        yield
    finally:
        CURRENT.set(before)  # not `reset`: a coroutine that is dropped may be closed in another context


def key_of(question: Question) -> str:
    """Return the key for the value of the read `question`."""
    kind = question[0]
    digest = hashlib.blake2s(_dumps(question).encode(), digest_size=16).hexdigest()
    return f"{kind} {digest}"
