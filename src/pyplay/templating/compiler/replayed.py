"""Make a plan record the results of third-party filters and tests, so that the apply gets the same results.

This is needed only for functions that may read the time, random numbers or the system.
"""

from __future__ import annotations

import functools
from types import ModuleType
from typing import TYPE_CHECKING, Any

from pyplay.source import inputs

if TYPE_CHECKING:
    from collections.abc import Callable

_IMPURE_MODULES = frozenset({"random", "secrets", "uuid", "time", "datetime", "os", "subprocess", "socket", "urllib"})


def make_replayable(name: str, function: Callable[..., Any]) -> Callable[..., Any]:
    """Wrap `function` so that an apply gets the same results as its plan.

    Most functions are pure, and some are called a million times, so recording them all would be too costly. A function
    is therefore returned unchanged if neither it nor its module refers to any of `_IMPURE_MODULES`.
    """
    own = getattr(function, "__wrapped__", function)  # the plugin's function, inside the loader's wrapper
    used = {*map(_top_level_module, getattr(own, "__globals__", {}).values())}
    if _IMPURE_MODULES.isdisjoint({*used, *getattr(getattr(own, "__code__", None), "co_names", ())}):
        return function

    @functools.wraps(function)
    def call(*args: Any, **options: Any) -> Any:
        return inputs.answer(("function", name, args, options), lambda: function(*args, **options))

    return call


def _top_level_module(value: Any) -> str:
    name = value.__name__ if isinstance(value, ModuleType) else getattr(value, "__module__", "")
    return str(name).partition(".")[0]
