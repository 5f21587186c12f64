"""Read the variables that pyplay itself uses. `source.reads` lists them, and says who may set each."""

from __future__ import annotations

from functools import partial
from typing import TYPE_CHECKING, Any

from pyplay.playbook.action_table import is_builtin_fact
from pyplay.source import outside
from pyplay.source.reads import SetBy, check_user_written, is_credential, who_may_set
from pyplay.source.text import SourceList, SourceMap, origin_of
from pyplay.templating.omit import OMIT
from pyplay.templating.scope import MISSING
from pyplay.templating.syntax import is_template

if TYPE_CHECKING:
    from collections.abc import Iterator

    from pyplay.templating.templar import Templar


def read_option(templar: Templar, name: str) -> Any:
    """Return the rendered value of the variable `name`, or None if it is not defined, null or rendered to `omit`.

    Raises OptionsError if it must be user-written but is data. Templating errors propagate.
    """
    raw = templar.scope.get(name)
    if raw is MISSING or raw is None:
        return None
    check_user_written(name, raw, origin_of(raw))
    templar = for_option(templar, raw, strict=who_may_set(name) is SetBy.USERS)
    if is_credential(name):
        with outside.view().live():
            value = templar.resolve(raw)
    else:
        value = templar.resolve(raw)
    return None if value is OMIT else value


def for_option(templar: Templar, raw: Any, *, strict: bool) -> Templar:
    """Return the templar for the option `raw`. In it, no fact takes the place of a variable that a user has set.

    Otherwise, given `ProxyCommand=ssh {{ gate }}`, a host could control the command by returning a fact named `gate`.
    If `strict`, a fact does not stand in for an unset variable either, unless a built-in module returns it.
    """
    return _guarded(templar, strict=strict) if is_template(raw) or isinstance(raw, (SourceList, SourceMap)) else templar


def _guarded(templar: Templar, *, strict: bool) -> Templar:
    scope: Any = _OptionScope(templar.scope, strict=strict)
    return type(templar)(
        templar.environment,
        scope,
        search_path=templar.search_path,
        basedir=templar.basedir,
        notices=templar.notices,
        subdir=templar.subdir,
    )


class _OptionScope:
    """The scope of `for_option`."""

    __slots__ = ("_base", "_strict")

    def __init__(self, base: Any, *, strict: bool) -> None:
        self._base, self._strict = base, strict

    def get(self, name: str, /) -> Any:
        value = self._base.get(name)
        if name == "hostvars" and hasattr(value, "seen_by"):
            return value.seen_by(partial(_guarded, strict=self._strict))
        own = _without_facts(self._base, name, value)
        return value if own is MISSING and (not self._strict or is_builtin_fact(name)) else own

    def names(self) -> Iterator[str]:
        return (name for name in self._base.names() if self.get(name) is not MISSING)

    def __getattr__(self, name: str) -> Any:
        return getattr(self._base, name)


def _without_facts(scope: Any, name: str, value: Any) -> Any:
    """Return the value that `name` would have without facts. `value` is its current value in `scope`."""
    while hasattr(scope, "parts"):  # overlays have the loop's variables, and the facts of earlier items and attempts
        extra, scope = scope.parts
        if name in extra:
            is_item = name in (extra.get("ansible_loop_var"), extra.get("ansible_index_var"))
            if is_item or name.removeprefix("ansible_") not in extra.get("ansible_facts", ()):
                return value
            value = scope.get(name)
    return scope.find_without_facts(name) if scope.is_fact(name) else value
