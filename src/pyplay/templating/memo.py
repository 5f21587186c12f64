"""Reuse the value of a variable's template for as long as everything that it read is unchanged.

Large projects derive their settings in layers: `url` reads `port`, which reads `tls`, and every task reads `url` again.
While such a template is rendered, each variable that it reads is noted with its raw value, however indirect the read.
Before the value is used again, for any task or host, those variables are looked up again in the same order. So nothing
has to be invalidated, and a scope that watches reads still sees them all.

That holds only if the value depends on nothing else. Whatever is not known to be pure, such as a lookup, the clock or a
third party's filter, calls `note_impure`. That template, and those that read it, are then rendered every time.
"""

from __future__ import annotations

from contextvars import ContextVar
from typing import TYPE_CHECKING, Any, NamedTuple

from pyplay.source.text import MarkedText
from pyplay.templating.atoms import ATOMS
from pyplay.templating.identity import IDENTITIES

if TYPE_CHECKING:
    from collections.abc import Callable

    from pyplay.templating.secrets import SecretTexts

Inputs = dict[str, Any]
INPUTS: ContextVar[Inputs | None] = ContextVar("inputs", default=None)
"""The raw values of the variables that the current template has read, by name. None if its value will not be kept."""

_IMPURE = "(impure)"  # a key of `Inputs` that is no variable's name
_MAX_ENTRIES = 20_000


def note_impure() -> None:
    """Keep the values of the templates that are being rendered from being used again."""
    if (inputs := INPUTS.get()) is not None:
        inputs[_IMPURE] = True


class _Entry(NamedTuple):
    inputs: Inputs
    value: Any
    secret_count: int  # after a new secret, rendering may derive further ones


class Memo:
    """The latest value of each template."""

    def __init__(self, secrets: SecretTexts) -> None:
        self._secrets = secrets
        self._entries: dict[str, _Entry] = {}

    def value_of(self, template: str, render: Callable[[], Any], are_current: Callable[[Inputs], bool]) -> Any:
        """Return the kept value of `template` if its inputs `are_current`, and otherwise the result of `render`."""
        entry, outer = self._entries.get(template), INPUTS.get()
        if (
            entry is not None
            and _may_share(entry.value)
            and are_current(entry.inputs)
            and entry.secret_count == len(self._secrets)
        ):
            if outer is not None:
                outer.update(entry.inputs)
            return _copy(entry.value, {})
        inputs, secret_count = Inputs(), len(self._secrets)
        token = INPUTS.set(inputs)
        try:
            value = render()
        finally:
            INPUTS.reset(token)
            if outer is not None:
                outer.update(inputs)
        if _IMPURE not in inputs and _may_share(value):
            self._keep(template, inputs, value, secret_count)
        return value

    def _keep(self, template: str, inputs: Inputs, value: Any, secret_count: int) -> None:
        try:
            entry = _Entry(inputs, _copy(value, {}), secret_count)
        except (TypeError, RecursionError):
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
