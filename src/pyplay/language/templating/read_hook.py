"""The hook through which each lookup passes, and each filter or test that is not pure.

It tells those who watch reads, by the function's declared `Effects`:

- look-ahead, which evaluates nothing early that an earlier item may change;
- `memo`, which keeps no value that depends on more than variables;
- `base.source.read_log`, for which an undeclared read is the host's state, so that `--prune` can only keep too much;
- a plan, which records the result for its apply, or leaves it unknown.

For reads of variables, see `variables.read_watch`.
"""

from __future__ import annotations

import functools
from collections import OrderedDict
from collections.abc import Callable, Iterable, Iterator
from typing import Any, NamedTuple, cast

from pyplay.base.blocking import BlockingLookup, refuse_ahead
from pyplay.base.source import inputs, read_log
from pyplay.base.source.shapes import is_map
from pyplay.language.templating.atoms import ATOMS
from pyplay.language.templating.effects import Effects, Reads, effects_of
from pyplay.language.templating.memo import note_impure

_SAFE_AHEAD = (Reads.NOTHING, Reads.ENVIRONMENT, Reads.SALT, Reads.RANDOM)
PLUGIN_CALL = "function"
"""The kind of question under which a plan stores the results of filters and tests."""
_DATA_MODULES = ("builtins", "pyplay.base.source.", "pyplay.language.templating.", "ansible.parsing.", "ansible.utils.")


class Call(NamedTuple):
    """One call of a "lookup", "filter" or "test". `arguments` holds the positional ones, and then the options."""

    kind: str
    name: str
    effects: Effects
    arguments: tuple[Any, Any]

    @property
    def question(self) -> inputs.Question:
        """What identifies the call in a plan's records."""
        return ("lookup" if self.kind == "lookup" else PLUGIN_CALL, self.name, *self.arguments)


Reader = Callable[[Call, Callable[[], Any]], Any]
"""Returns the result of a call, given the function that computes it."""


def read_plainly(call: Call, compute: Callable[[], Any]) -> Any:
    """Return `compute()`, or what a plan has recorded for `call`. If `compute` raises, a plan records nothing."""
    return inputs.answer(call.question, compute) if call.effects.is_direct else compute()


def read(call: Call, compute: Callable[[], Any], reader: Reader) -> Any:
    """Report `call`, and return its result."""
    effects = call.effects
    if effects.acts or effects.reads not in _SAFE_AHEAD:
        refuse_ahead()
    has_read = effects.reads is not Reads.NOTHING
    try:
        return reader(call, compute)
    except BlockingLookup:  # the call is left to a thread
        has_read = False
        raise
    finally:
        if has_read:
            note_impure()
            if not effects.logs_reads:
                read_log.note(read_log.STATE, f"the {call.kind} `{call.name}` may read the host's state")


def report_clock() -> None:
    """Report that a template gets the time from something other than a filter."""
    refuse_ahead()
    note_impure()
    read_log.note(read_log.STATE, "it reads the clock")


class _Unstorable:
    """Hides a result from the plan, which would store a named tuple, for example, without its names."""

    def __init__(self, value: Any) -> None:
        self.value = value


def hooked(kind: str, name: str, function: Callable[..., Any], reader: Reader) -> Callable[..., Any]:
    """Return the filter or test `function`, with its calls passing through `read` unless it is pure."""
    effects = effects_of(name, function)
    is_recorded = effects.is_direct and not inputs.view().is_live
    if effects.reads is Reads.NOTHING and not is_recorded:
        return function

    def compute(*args: Any, **options: Any) -> Any:
        result = function(*args, **options)
        if isinstance(result, Iterator):
            result = list(cast("Iterator[Any]", result))
        return _Unstorable(result) if is_recorded and not _is_data(result) else result

    @functools.wraps(function)
    def call(*args: Any, **options: Any) -> Any:
        result = read(Call(kind, name, effects, (args, options)), functools.partial(compute, *args, **options), reader)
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
