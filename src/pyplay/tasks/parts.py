"""The parts that a mode (plan, apply, a run with a ledger) passes to `ItemRun.run`. A regular run passes none.

Most parts are *middleware*: a coroutine function that takes `proceed` and the arguments of one stage of an item. It may
act before and after `await proceed(...)`, change the arguments or the result, or do the stage's work itself.
For example, a plan uses `around_call` to probe the host in place of changing it.
"""

from __future__ import annotations

from collections.abc import Awaitable, Callable, Mapping, Sequence
from functools import partial
from typing import Any, Concatenate, NamedTuple

from pyplay.base.dataclass import dataclass
from pyplay.base.source.shapes import ModuleOptions, Result, ResultView
from pyplay.tasks.keywords import FalseCondition, first_false
lazy from pyplay.language.templating.templar import Templar
lazy from pyplay.language.templating.unknowns.value import Unknown
lazy from pyplay.tasks.actions.base import ActionCall
lazy from pyplay.tasks.background import Background
lazy from pyplay.tasks.file_watch import FileWatch
lazy from pyplay.tasks.remote import TaskRemote

type RunItem = Callable[[], Awaitable[Result]]
type RunAttempts = Callable[[int], Awaitable[Result]]
type RunAction = Callable[[ActionCall], Awaitable[Result]]
type SendCall = Callable[[RemoteCall], Awaitable[Result]]
type CallMiddleware = Callable[[SendCall, RemoteCall], Awaitable[Result]]
type FindUnchanged = Callable[[TaskRemote, str, Sequence[ModuleOptions]], Awaitable[Mapping[int, object]]]

PREFETCHED = "prefetched"
"""The keyword that carries a call's prefetched host state.

A recursive `copy` asks the host about all its files at once (`ItemParts.find_unchanged`). The call for a file that is
already right then carries that answer, so that middleware need not ask again.
"""
RECHECK = "recheck"
"""In an apply, the keyword with a coroutine function that returns a call's finding from an early answer, or None."""


class Conditions:
    """Evaluates conditions over known values. A plan has its own, for which a condition may also be unknown."""

    def when(self, templar: Templar, conditions: Sequence[Any]) -> FalseCondition | None:
        """Return the condition that skips the item, or None if it may run. Raises AuthorError."""
        return first_false(templar, conditions, "when")

    def defers(self, templar: Templar, conditions: Sequence[Any], keyword: str, result: Result) -> bool:
        """Whether `changed_when` or `failed_when` cannot be decided yet. If so, that is noted in `result`."""
        del templar, conditions, keyword, result
        return False

    def defers_break(self, templar: Templar, conditions: Sequence[Any]) -> bool:
        """Whether `break_when` cannot be decided yet, so that the loop goes on."""
        del templar, conditions
        return False

    def prediction(self, result: ResultView) -> Unknown | None:
        """Return what templates see in place of `result`, if it is not fully known."""
        del result
        return None


KNOWN = Conditions()


class ActionOptions(NamedTuple):
    """How an action runs: the values of `check_mode`, `diff` and `async`."""

    check_mode: bool
    diff: bool
    background: Background | None


class RemoteCall(NamedTuple):
    """A module call of an action. `options` are the keyword arguments of `Remote.module`."""

    remote: TaskRemote
    name: str
    args: ModuleOptions
    options: Mapping[str, Any]

    def send(self) -> Awaitable[Result]:
        """Make the call."""
        return self.remote.module(self.name, self.args, **self.options)


@dataclass(frozen=True, slots=True, kw_only=True)
class ItemParts:
    """What a mode adds to one item. The stages nest in the order below. In each, the first middleware is outermost.

    Attributes:
        conditions: Evaluates `when`, `changed_when` and `failed_when`.
        around_item: Around everything from `when` to the final result. `proceed` may raise AuthorError.
        around_attempts: Around all attempts of an item that is not skipped. It gets the number that `retries` allows.
        action_options: Gets the options that the task asks for, before each attempt, and returns those to use.
        around_action: Around the action, once its arguments are rendered. It includes the wait for an async job.
        around_call: Around each module call of the action.
        find_unchanged: Implements `ObservedRemote.prefetch`. It returns its findings by the id of a call's arguments.
        watch: Collects the files that change on the host during the item's module calls.
    """

    conditions: Conditions = KNOWN
    around_item: Sequence[Callable[[RunItem], Awaitable[Result]]] = ()
    around_attempts: Sequence[Callable[[RunAttempts, int], Awaitable[Result]]] = ()
    action_options: Callable[[Templar, ActionOptions], ActionOptions] | None = None
    around_action: Sequence[Callable[[RunAction, ActionCall], Awaitable[Result]]] = ()
    around_call: Sequence[CallMiddleware] = ()
    find_unchanged: FindUnchanged | None = None
    watch: FileWatch | None = None


NO_PARTS = ItemParts()


def chain[**P, T](
    middleware: Sequence[Callable[Concatenate[Callable[P, T], P], T]], last: Callable[P, T]
) -> Callable[P, T]:
    """Return a function that goes through `middleware`, in order, to `last`."""
    for each in middleware[::-1]:
        last = partial(each, last)
    return last
