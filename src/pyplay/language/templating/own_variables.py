"""Read the variables that control pyplay itself, such as `ansible_ssh_args`, so that a host cannot influence them.

`base.source.reads` lists these variables, and who may set each.
"""

from collections.abc import Iterator
from contextvars import ContextVar
from functools import partial
from typing import Any

from pyplay.base.source import inputs
from pyplay.base.source.reads import SetBy, check_user_written, is_credential, who_may_set
from pyplay.base.source.text import SourceList, SourceMap, origin_of
from pyplay.language.playbook.action_table import is_builtin_fact
from pyplay.language.templating.omit import OMIT
from pyplay.language.templating.scope import MISSING, Scope, ScopeWrapper, Stage, unwrapped
from pyplay.language.templating.syntax import is_template
lazy from pyplay.language.templating.templar import Templar

IS_FOR_OPTION: ContextVar[bool] = ContextVar("is_for_option", default=False)
"""Whether `read_option` is rendering a value."""


def read_option(templar: Templar, name: str) -> Any:
    """Return the rendered value of the variable `name`, or None if it is undefined, null or rendered to `omit`.

    Raises OptionsError if the variable accepts only values that the user wrote, but its value came from elsewhere, such
    as a host. Template errors propagate.
    """
    raw = templar.scope.get(name)
    if raw is MISSING or raw is None:
        return None
    check_user_written(name, raw, origin_of(raw))
    templar = for_option(templar.at(Stage.UNCONNECTED), raw, strict=who_may_set(name) is SetBy.USERS)
    token = IS_FOR_OPTION.set(True)
    try:
        if is_credential(name):
            with inputs.view().live():  # a plan must not record what is read to obtain a credential
                value = templar.resolve(raw)
        else:
            value = templar.resolve(raw)
    finally:
        IS_FOR_OPTION.reset(token)
    return None if value is OMIT else value


def for_option(templar: Templar, raw: object, *, strict: bool) -> Templar:
    """Return a templar for rendering the option value `raw`, in which facts do not override the user's variables.

    Otherwise, given `ProxyCommand=ssh {{ bastion }}`, a host could control the command by returning a fact named
    `bastion`.

    If `strict` is true, only the standard facts of built-in modules are visible. Any other fact is hidden, even if the
    user has no variable of that name.
    """
    return (
        _with_option_scope(templar, strict=strict)
        if is_template(raw) or isinstance(raw, (SourceList, SourceMap))
        else templar
    )


def for_variable(templar: Templar, name: str, raw: object) -> Templar:
    """Return the templar for `raw`, the value of the variable `name`. If that is an option, `for_option` applies."""
    set_by = who_may_set(name)
    return templar if set_by in (None, SetBy.HOSTS) else for_option(templar, raw, strict=set_by is SetBy.USERS)


def _with_option_scope(templar: Templar, *, strict: bool) -> Templar:
    return templar.with_scope(_OptionScope(templar.scope, strict=strict))


class _OptionScope(ScopeWrapper):
    """A scope that prefers user variables to facts. See `for_option`."""

    __slots__ = ("_strict",)

    def __init__(self, base: Scope, *, strict: bool) -> None:
        super().__init__(base)
        self._strict = strict

    def get(self, name: str, /) -> Any:
        value = self.base.get(name)
        if name == "hostvars" and hasattr(value, "seen_by"):  # apply the same rule to other hosts' variables
            return value.seen_by(partial(_with_option_scope, strict=self._strict))
        user_value = _without_facts(self.base, name, value)
        return value if user_value is MISSING and (not self._strict or is_builtin_fact(name)) else user_value

    def names(self) -> Iterator[str]:
        return (name for name in self.base.names() if self.get(name) is not MISSING)


def _without_facts(scope: Any, name: str, value: Any) -> Any:
    """Return the value that `name` would have without facts. `value` is its current value in `scope`."""
    # Look through the scopes that are laid over the host's own (`OverlayScope`). They hold the loop variables, and the
    # facts that earlier loop items and retries returned.
    while hasattr(scope := unwrapped(scope), "parts"):
        overlay, (extra, scope) = scope, scope.parts
        if name in extra:
            if not overlay.is_fact(name):
                return value
            value = scope.get(name)
    return scope.find_without_facts(name) if scope.is_fact(name) else value
