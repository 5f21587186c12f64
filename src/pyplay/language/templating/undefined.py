"""Undefined values. They can be passed around and replaced by `default`, and raise an error when they are used.

`foo.bar.baz | default('x')` works even if `foo` is undefined, because any attribute of an undefined value is that same
undefined value.

A variable, filter or lookup that fails also produces an undefined value, which carries the error. The error is raised
only if the value is used, so `a if true else broken` works. But `default` and `is defined` do not suppress such an
error.

Source: Ansible 2.19, "Undefined variables"; Jinja's StrictUndefined and ChainableUndefined.
"""

from collections.abc import Callable, Iterator
from functools import partial
from typing import Any, NoReturn

import jinja2
from jinja2.utils import missing, object_type_repr

lazy from pyplay.base.diagnostics.model import Origin


class UndefinedUse(jinja2.UndefinedError):
    """An undefined value was used. `undefined` holds that value, whose `text` and `origin` show where it arose."""

    def __init__(self, undefined: Undefined, message: str) -> None:
        self.undefined = undefined
        super().__init__(message)


class Undefined(jinja2.StrictUndefined):
    """A variable or attribute that is missing.

    The `Templar` sets `text` and `origin` to the innermost template that produced this value. `error` is set if the
    value is missing because computing it failed. `is_old_form` is set where it stops something that ansible-core 2.16
    went on with.
    """

    __slots__ = ("error", "is_old_form", "origin", "text")
    error: Exception | None
    is_old_form: bool
    origin: Origin | None
    text: str | None
    _undefined_hint: str | None
    _undefined_obj: Any
    _undefined_name: Any

    def __init__(self, hint: str | None = None, obj: Any = missing, name: Any = None, exc: object = None) -> None:
        del exc  # Jinja's sandbox passes its SecurityError here, but we always raise UndefinedUse
        self._undefined_hint = hint
        self._undefined_obj = obj
        self._undefined_name = name
        self.error = None
        self.is_old_form = False
        self.origin = None
        self.text = None

    @property
    def _undefined_exception(self) -> Callable[[str], Exception]:
        return partial(UndefinedUse, self)

    @property
    def _undefined_message(self) -> str:
        if self._undefined_hint:
            return self._undefined_hint
        if self._undefined_obj is missing:
            return f"'{self._undefined_name}' is undefined"
        kind = type_name(self._undefined_obj)
        if isinstance(self._undefined_name, str):
            return f"'{kind}' has no attribute '{self._undefined_name}'"
        return f"{kind} has no element {self._undefined_name!r}"

    @property
    def message(self) -> str:
        """A one-sentence description of the undefined value."""
        return self._undefined_message

    @property
    def name(self) -> str | None:
        """The name that is missing, or None if it has none (`undef()`, an index)."""
        return self._undefined_name if isinstance(self._undefined_name, str) else None

    @property
    def owner(self) -> Any:
        """The object that lacks the attribute or key. For an undefined variable, this is `jinja2.utils.missing`."""
        return self._undefined_obj

    def with_origin(self, text: str, origin: Origin | None) -> Undefined:
        """Record that the template `text` at `origin` produced this value; only the first call counts."""
        if self.text is None:
            self.text, self.origin = text, origin
        return self

    def fail(self) -> None:
        """Raise UndefinedUse."""
        raise UndefinedUse(self, self._undefined_message)

    def __getattr__(self, name: str) -> Undefined:
        if name[:2] == "__":
            raise AttributeError(name)
        return self

    def __getitem__(self, _key: object) -> Undefined:
        return self

    def __repr__(self) -> str:
        return "Undefined"


class MissingElse(Undefined):
    """The value of `a if b`, without `else`, when `b` is false. It is empty and falsy.

    Jinja uses its lenient undefined value here, even in a strict environment. Playbooks rely on that, as in
    `{{ "," if not loop.last }}`. The value is an error only as the whole result of a template, because a variable
    cannot hold it.
    """

    __slots__ = ()

    def __str__(self) -> str:
        return ""

    def __bool__(self) -> bool:
        return False

    def __getattr__(self, name: str) -> NoReturn:
        if name[:2] == "__":
            raise AttributeError(name)
        raise jinja2.UndefinedError(self._undefined_message)  # `default` cannot catch this, as in ansible-core

    def __getitem__(self, _key: object) -> NoReturn:
        raise jinja2.UndefinedError(self._undefined_message)

    def __len__(self) -> int:
        return 0

    def __iter__(self) -> Iterator[Any]:
        yield from ()

    def __contains__(self, _member: object) -> bool:
        return False

    def __eq__(self, other: object) -> bool:
        return isinstance(other, MissingElse)

    def __ne__(self, other: object) -> bool:
        return not isinstance(other, MissingElse)

    def __hash__(self) -> int:
        return hash(MissingElse)


def deferred_error(error: Exception) -> Undefined:
    """Return an undefined value that carries `error`, and reports it when it is used."""
    value = Undefined(str(error) or type(error).__name__)
    value.error = error
    return value


def is_failed(value: object) -> bool:
    """Whether `value` carries an error, and so must not be treated as merely missing."""
    return type(value) is Undefined and value.error is not None


def type_name(value: object) -> str:
    """Return how messages name the type of `value`, such as `dict object`, `None` or `hostvars['web1']`."""
    name_in_messages = getattr(type(value), "name_in_messages", None)
    if name_in_messages is not None:
        return name_in_messages(value)
    for base in (dict, list, str):
        if isinstance(value, base):
            return f"{base.__name__} object"
    return object_type_repr(value)
