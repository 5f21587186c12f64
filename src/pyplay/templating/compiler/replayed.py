"""Make a plan record each call of a third-party filter or test, so that the apply gets the same results.

Nothing tells whether such a function is pure: its random numbers or its clock may be in any module that it imports.
"""

from __future__ import annotations

import functools
from collections import OrderedDict
from collections.abc import Iterator
from typing import TYPE_CHECKING, Any, cast

from pyplay.source import inputs
from pyplay.source.shapes import is_map
from pyplay.templating.atoms import ATOMS

if TYPE_CHECKING:
    from collections.abc import Callable, Iterable

PLUGIN_CALL = "function"
"""The kind of question under which a plan stores these results."""
_DATA_MODULES = ("builtins", "pyplay.source.", "pyplay.templating.", "ansible.parsing.", "ansible.utils.")


class _Unstorable:
    """Hides a result from the plan, which would store a named tuple, for example, without its names."""

    def __init__(self, value: Any) -> None:
        self.value = value


def make_replayable(name: str, function: Callable[..., Any]) -> Callable[..., Any]:
    """Wrap `function` so that an apply gets the same results as its plan, as far as those are plain data."""

    def compute(*args: Any, **options: Any) -> Any:
        result = function(*args, **options)
        if isinstance(result, Iterator):
            result = list(cast("Iterator[Any]", result))
        return result if _is_data(result) else _Unstorable(result)

    @functools.wraps(function)
    def call(*args: Any, **options: Any) -> Any:
        result = inputs.answer((PLUGIN_CALL, name, args, options), lambda: compute(*args, **options))
        return result.value if isinstance(result, _Unstorable) else result

    return call


def _is_data(value: Any) -> bool:
    """Whether `value` holds no object of a plugin's own class, whose methods and attributes a template may use."""
    kind: type = value.__class__
    if kind in ATOMS:
        return True
    if kind is not OrderedDict and not kind.__module__.startswith(_DATA_MODULES):
        return False
    if is_map(value):
        return all(map(_is_data, value.values()))
    return not isinstance(value, (list, tuple)) or all(map(_is_data, cast("Iterable[Any]", value)))
