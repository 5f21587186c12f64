"""Find out whether a rendered value depends on untrusted data.

A value is *trusted* if the user wrote it. Any other value, such as a fact or a task result, is called *data*. A host
can control data, so variables such as `ansible_ssh_executable` accept only trusted values (see `base.source.reads`).

The functions here render a *raw* (unrendered) value while watching which variables it reads. That lets `set_fact`
produce a trusted value from trusted inputs.
"""

from collections.abc import Callable, Iterable
from contextlib import suppress
from typing import Any

from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.source.reads import is_data, restricts_data
from pyplay.base.source.text import Computed, SourceList, SourceMap, Trusted, mark_trusted, origin_of
from pyplay.language.templating.accumulation import accumulation_of
from pyplay.language.templating.scope import MISSING, Scope, unwrapped
from pyplay.language.templating.templar import Templar
from pyplay.language.variables.hostvars import HostVars
from pyplay.language.variables.magic import HOST_MAGIC, MAGIC
from pyplay.language.variables.precedence import INCLUDE_VARS, SET_FACTS
from pyplay.language.variables.read_watch import ALL_NAMES, watched
from pyplay.language.variables.scope import VariableScope

_MAGIC_NAMES = MAGIC.keys() | HOST_MAGIC.keys()
_TASK_LAYER_NAMES = (SET_FACTS.name, INCLUDE_VARS.name)


def resolve_tracking_data(raw: Any, templar: Templar) -> tuple[Any, bool]:
    """Return `raw` rendered, and whether rendering read untrusted data, which may come from a host."""
    value, has_read_data = run_tracking_data(lambda watching: watching.resolve(raw), templar)
    return value, has_read_data or is_data(raw)


def run_tracking_data(render: Callable[[Templar], Any], templar: Templar) -> tuple[Any, bool]:
    """Call `render` with a copy of `templar`. Return its result, and whether it read untrusted data."""
    untrusted_reads: list[str] = []
    return render(_watching_templar(templar, untrusted_reads.append)), bool(untrusted_reads)


def reads_data(raw_values: Iterable[object], templar: Templar) -> bool:
    """Whether rendering any of `raw_values` reads an untrusted value.

    If rendering fails, the variables that were read up to that point still count.
    """
    return bool(_names_read(raw_values, templar, _is_untrusted))


def reads_task_variable(raw_values: Iterable[object], templar: Templar) -> bool:
    """Whether rendering any of `raw_values` reads a variable that `set_fact` or `include_vars` has set.

    Even if the user wrote its value, a fact may have selected the task or the file.
    """
    scope = templar.scope
    names = _names_read(raw_values, templar, lambda value: value is not MISSING)
    sources = map(scope.source_of, names) if isinstance(scope, VariableScope) else ()
    return any(source is not None and source.layer in _TASK_LAYER_NAMES for source in sources)


def _names_read(raw_values: Iterable[Any], templar: Templar, test: Callable[[object], bool]) -> list[str]:
    names: list[str] = []
    for raw in raw_values:
        with suppress(AuthorError):
            _watching_templar(templar, names.append, test).resolve(raw)
    return names


def render_with_trust(name: str, raw: Any, templar: Templar) -> Any:
    """Render `raw`, the new value of the variable `name`. Mark the result as trusted if rendering read no data.

    A string that looks like a template is never marked. Strings inside lists and mappings are marked only if `name` is
    a variable that restricts untrusted values (see `restricts_data`).
    """
    accumulation = accumulation_of(name, raw, templar.environment) if type(templar) is Templar else None
    if accumulation is not None and not restricts_data(name) and accumulation.applies_to(templar.scope):
        return accumulation.resolve(raw, templar)
    value, untrusted = resolve_tracking_data(raw, templar)
    is_trusted = not untrusted and (type(value) is str or restricts_data(name))
    return mark_trusted(value, origin_of(raw), Computed) if is_trusted else value


def _is_untrusted(value: object) -> bool:
    """Whether `value` lacks a mark of trust. Unlike `is_data`, this also holds for numbers and empty values."""
    return value is not MISSING and not isinstance(value, (Trusted, SourceList, SourceMap))


def _watching_templar(
    templar: Templar, on_read: Callable[[str], object], test: Callable[[object], bool] = is_data
) -> Templar:
    """Return a copy of `templar` that calls `on_read(name)` whenever it reads a variable whose value passes `test`."""

    def listen(scope: Scope, name: str, raw: Any) -> None:
        if name == ALL_NAMES or name in _MAGIC_NAMES or type(raw) is HostVars:
            return
        if test(raw) and not _is_trusted_scalar(scope, name, raw):
            on_read(name)

    return watched(templar, listen)


def _is_trusted_scalar(scope: Scope, name: str, raw: Any) -> bool:
    """Whether `raw` is a number or boolean from a user's file. Unlike strings, these carry no mark of trust."""
    base = unwrapped(scope)
    source = base.source_of(name) if isinstance(raw, (int, float)) and isinstance(base, VariableScope) else None
    return source is not None and source.origin is not None
