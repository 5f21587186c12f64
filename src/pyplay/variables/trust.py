"""Distinguish user-written values from data when a task sets variables that must be trusted (`source.reads`)."""

from __future__ import annotations

from contextlib import suppress
from typing import TYPE_CHECKING, Any

from pyplay.diagnostics.errors import AuthorError
from pyplay.source.reads import is_data, restricts_data
from pyplay.source.text import Computed, SourceList, SourceMap, Trusted, mark_trusted, origin_of
from pyplay.templating.scope import MISSING
from pyplay.variables.hostvars import HostVars
from pyplay.variables.magic import HOST_MAGIC, MAGIC
from pyplay.variables.scope import VariableScope

if TYPE_CHECKING:
    from collections.abc import Callable, Iterable

    from pyplay.templating.scope import Scope
    from pyplay.templating.templar import Templar

_OURS = MAGIC.keys() | HOST_MAGIC.keys()


def resolve_tracking_data(raw: Any, templar: Templar) -> tuple[Any, bool]:
    """Return `raw` rendered, and whether rendering read untrusted data, which may come from a host."""
    untrusted_reads: list[str] = []
    value = _watched(templar, untrusted_reads.append).resolve(raw)
    return value, bool(untrusted_reads) or is_data(raw)


def reads_data(raws: Iterable[Any], templar: Templar) -> bool:
    """Whether rendering any of `raws` reads text that no user wrote. Reads before a rendering error count too."""
    untrusted_reads: list[str] = []
    for raw in raws:
        with suppress(AuthorError):
            _watched(templar, untrusted_reads.append, _is_not_written).resolve(raw)
    return bool(untrusted_reads)


def rendered_with_trust(name: str, raw: Any, templar: Templar) -> Any:
    """Render `raw`, the new value of the variable `name`. A string is trusted if rendering read no data.

    Strings that look like templates stay data. So do the contents of lists and mappings, except in variables for which
    trust matters.
    """
    value, untrusted = resolve_tracking_data(raw, templar)
    is_own = not untrusted and (type(value) is str or restricts_data(name))
    return mark_trusted(value, origin_of(raw), Computed) if is_own else value


def _is_not_written(value: object) -> bool:
    return value is not MISSING and not isinstance(value, (Trusted, SourceList, SourceMap))


def _watched(templar: Templar, tell: Callable[[str], object], test: Callable[[object], bool] = is_data) -> Templar:
    """Return a templar that calls `tell` with the name of each variable read whose value passes `test`."""
    return type(templar)(
        templar.environment,
        _WatchedScope(templar.scope, tell, test),
        search_path=templar.search_path,
        basedir=templar.basedir,
        notices=templar.notices,
    )


class _WatchedScope:
    """Reports each read of a variable that holds data, including other hosts' variables."""

    __slots__ = ("_base", "_tell", "_test")

    def __init__(self, base: Scope, tell: Callable[[str], object], test: Callable[[object], bool]) -> None:
        self._base, self._tell, self._test = base, tell, test

    def get(self, name: str, /) -> Any:
        """Return the raw value of `name`, or MISSING."""
        raw = self._base.get(name)
        if isinstance(raw, HostVars):
            return raw.seen_by(lambda templar: _watched(templar, self._tell, self._test))
        if name not in _OURS and self._test(raw) and not self._is_written_scalar(name, raw):
            self._tell(name)
        return raw

    def _is_written_scalar(self, name: str, raw: Any) -> bool:
        """Whether `raw` is a number or boolean from a user's file. Unlike strings, these carry no mark of trust."""
        base = self._base
        source = base.source_of(name) if isinstance(raw, (int, float)) and isinstance(base, VariableScope) else None
        return source is not None and source.origin is not None

    def names(self) -> Iterable[str]:
        """Return the names of all variables."""
        return self._base.names()

    def is_injected(self, name: str, /) -> bool:
        """Whether `name` is a fact that is injected as a variable by default, not by an explicit setting."""
        return self._base.is_injected(name)

    def is_fact(self, name: str, /) -> bool:
        """Whether the value of `name` is a fact."""
        return self._base.is_fact(name)

    def __getattr__(self, name: str) -> Any:
        """Delegate other attributes to the wrapped scope."""
        return getattr(self._base, name)
