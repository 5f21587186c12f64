"""Reuse the value of a variable's template for as long as everything that it read is unchanged.

Large projects derive their settings in layers: `url` reads `port`, which reads `tls`, and every task reads `url` again.
While such a template is rendered, each variable that it reads is noted with its raw value, however indirect the read.
Before the value is used again, for any task or host, those variables are looked up again in the same order. So nothing
has to be invalidated, and a scope that watches reads still sees them all.

That holds only if the value depends on nothing else. Whatever is not known to be pure, such as a lookup, the clock or a
third party's filter, calls `note_impure`. That template, and those that read it, are then rendered every time.

What a template reads through `hostvars` cannot be looked up again by name. Its value is therefore used again only while
the same outermost template is being rendered.
"""

from __future__ import annotations

from collections.abc import Callable
from contextvars import ContextVar
from typing import Any, NamedTuple

from pyplay.base.source.text import MarkedText
from pyplay.language.templating.atoms import ATOMS
from pyplay.language.templating.identity import IDENTITIES
lazy from pyplay.language.templating.rendering import RenderState
lazy from pyplay.language.templating.scope import Scope
lazy from pyplay.language.templating.secrets import SecretTexts

RawValues = dict[str, Any]  # by the variable's name

_MAX_ENTRIES = 20_000


class Inputs:
    """What a template has read while it is rendered in `scope`. `variables` holds only those of that scope."""

    __slots__ = ("is_impure", "reads_other_hosts", "scope", "variables")

    def __init__(self, scope: Scope) -> None:
        self.scope = scope
        self.variables: RawValues = {}
        self.is_impure = self.reads_other_hosts = False

    def add(self, scope: Scope, variables: RawValues) -> None:
        """Note that the template has read these `variables` of `scope`."""
        if scope is self.scope:
            self.variables.update(variables)
        else:
            self.reads_other_hosts = True


INPUTS: ContextVar[Inputs | None] = ContextVar("inputs", default=None)
"""The inputs of the current template. None if its value will not be kept."""


def note_impure() -> None:
    """Keep the values of the templates that are being rendered from being used again."""
    if (inputs := INPUTS.get()) is not None:
        inputs.is_impure = True


def note_hostvars() -> None:
    """Note that the templates that are being rendered read `hostvars`."""
    if (inputs := INPUTS.get()) is not None:
        inputs.reads_other_hosts = True


class _Entry(NamedTuple):
    variables: RawValues
    value: Any
    secret_count: int  # after a new secret, rendering may derive further ones
    reads_other_hosts: bool
    rendering: object  # see `RenderState`


class Memo:
    """The latest value of each template."""

    def __init__(self, secrets: SecretTexts, state: RenderState) -> None:
        self._secrets, self._state = secrets, state
        self._entries: dict[str, _Entry] = {}

    def value_of(
        self, template: str, scope: Scope, render: Callable[[], Any], are_current: Callable[[RawValues], bool]
    ) -> Any:
        """Return the kept value of `template` if its variables `are_current`, and otherwise the result of `render`."""
        entry, outer = self._entries.get(template), INPUTS.get()
        if (
            entry is not None
            and (not entry.reads_other_hosts or entry.rendering is self._state.rendering)
            and _may_share(entry.value)
            and are_current(entry.variables)
            and entry.secret_count == len(self._secrets)
        ):
            if outer is not None:
                outer.add(scope, entry.variables)
                outer.reads_other_hosts |= entry.reads_other_hosts
            return _copy(entry.value, {})
        inputs, secret_count, rendering = Inputs(scope), len(self._secrets), self._state.rendering
        token = INPUTS.set(inputs)
        try:
            value = render()
        finally:
            INPUTS.reset(token)
            if outer is not None:
                outer.add(scope, inputs.variables)
                outer.reads_other_hosts |= inputs.reads_other_hosts
                outer.is_impure |= inputs.is_impure
        if not inputs.is_impure and _may_share(value):
            self._keep(template, inputs, value, secret_count, rendering)
        return value

    def _keep(self, template: str, inputs: Inputs, value: Any, secret_count: int, rendering: object) -> None:
        try:
            entry = _Entry(inputs.variables, _copy(value, {}), secret_count, inputs.reads_other_hosts, rendering)
        except TypeError, RecursionError:
            return
        if len(self._entries) >= _MAX_ENTRIES:
            self._entries.clear()
        self._entries[template] = entry


def _may_share(value: Any) -> bool:
    """Whether a copy of `value` is as good as the value. For `to_yaml`, it matters which containers are one object."""
    return value.__class__ not in (dict, list) or IDENTITIES.get() is None


def _copy(value: Any, copies: dict[int, Any]) -> Any:
    """Return a deep copy, since a template may change what it gets. Raises TypeError unless `value` is plain data.

    A container that renders on access is not plain data: it belongs to the host and task that it was made for.
    """
    kind = value.__class__
    if kind in ATOMS or isinstance(value, MarkedText):
        return value
    if id(value) not in copies:
        if kind is dict:
            copies[id(value)] = {key: _copy(member, copies) for key, member in value.items()}
        elif kind is list:
            copies[id(value)] = [_copy(member, copies) for member in value]
        else:
            raise TypeError(kind)
    return copies[id(value)]
