"""Record the results of third-party filters and tests in a plan if they may read time, randomness or the system."""

from __future__ import annotations

import functools
from types import ModuleType
from typing import TYPE_CHECKING, Any

from pyplay.source import outside

if TYPE_CHECKING:
    from collections.abc import Callable

_IMPURE = frozenset({"random", "secrets", "uuid", "time", "datetime", "os", "subprocess", "socket", "urllib"})


def make_replayable(name: str, function: Callable[..., Any]) -> Callable[..., Any]:
    """Wrap `function` so that an apply gets the same results as its plan.

    Most only compute, and may be called a million times: one that uses none of the modules above is left unchanged.
    """
    used = {*map(_home, getattr(function, "__globals__", {}).values())}
    if _IMPURE.isdisjoint({*used, *getattr(getattr(function, "__code__", None), "co_names", ())}):
        return function

    @functools.wraps(function)
    def call(*args: Any, **options: Any) -> Any:
        return outside.answer(("function", name, args, options), lambda: function(*args, **options))

    return call


def _home(value: Any) -> str:
    name = value.__name__ if isinstance(value, ModuleType) else getattr(value, "__module__", "")
    return str(name).partition(".")[0]
