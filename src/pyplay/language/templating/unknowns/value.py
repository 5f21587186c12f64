"""`Unknown`, the value of something that a plan cannot know yet.

It can be passed around and stored in variables. Any other use raises UnknownUseError.
"""

from collections.abc import Callable, Mapping
from typing import Any, NoReturn, Self, cast

from pyplay.base.diagnostics.errors import TemplateError
from pyplay.base.diagnostics.model import Diagnostic, Origin
from pyplay.language.templating.atoms import Placeholder
from pyplay.language.templating.lazy import RAW_LIST, RAW_MAP
from pyplay.language.templating.omit import OMIT
from pyplay.language.templating.undefined import Undefined
from pyplay.language.templating.unknowns.present import Flaw, Present, Unset, assume

AFTER_APPLY = "(known after apply)"


class Unknown(Placeholder):
    """A value that is known only after apply.

    Attributes:
        reason: What it represents, as a noun phrase: "the result of 'Read the version'".
        decided_by: The task that would make it known if plans were allowed to run that task.
        defined: Whether the value is certain to exist. If not, even `is defined` is unknown.
        members: The keys that the value will have, with their possibly unknown values. It is None unless the value is
            the result of a task that is certain to run.
        text: How a plan displays the value, including any known parts: "/opt/app-(known after apply)".
        present: What it would be if the host stayed as it is now, if that is known. Only previews see it.
    """

    __slots__ = ("decided_by", "defined", "members", "present", "reason", "text")

    def __init__(
        self,
        reason: str,
        decided_by: str = "",
        *,
        defined: bool = False,
        members: Mapping[str, Any] | None = None,
        text: str = AFTER_APPLY,
        present: Present | None = None,
    ) -> None:
        self.reason, self.decided_by, self.members, self.text = reason, decided_by, members, text
        self.defined = defined or members is not None
        self.present = present

    def derived(self, **shape: Any) -> Unknown:
        """Return another unknown with the same cause. `shape` may set `defined`, `members`, `text` and `present`."""
        return Unknown(self.reason, self.decided_by, **shape)

    def rendered(self, render: Callable[[Any], Any]) -> Any:
        """Return the present value in a preview that assumes it, and otherwise the unknown itself."""
        if self.present is None or not assume(self.present):
            return self
        return Undefined(name=self.reason) if self.present.value is Unset.UNSET else render(self.present.value)

    def known_parts(self) -> list[Any]:
        """Return the known members, the known parts of the text, and the present value."""
        return [self.members, *self.text.split(AFTER_APPLY), self.present and self.present.value]

    def __getitem__(self, key: Any) -> Any:
        if self.members is not None and isinstance(key, str) and key in self.members:
            return self.members[key]
        return self.derived()

    def __contains__(self, key: Any) -> bool:
        member = self[key]
        return not isinstance(member, Unknown) or member.defined or self.refuse()

    def __eq__(self, other: object) -> bool:
        return other is not OMIT and self.refuse()  # `OMIT in some_list` compares every item, and must not raise

    def refuse(self, *_: Any, **__: Any) -> NoReturn:
        """Raise UnknownUseError."""
        raise UnknownUseError(self)

    __hash__ = __ne__ = __lt__ = __le__ = __gt__ = __ge__ = __bool__ = __len__ = __iter__ = __call__ = refuse
    __str__ = __repr__ = __format__ = __fspath__ = __int__ = __float__ = __index__ = __round__ = refuse
    __add__ = __sub__ = __mul__ = __truediv__ = __floordiv__ = __mod__ = __pow__ = __neg__ = __pos__ = refuse
    __radd__ = __rsub__ = __rmul__ = __rtruediv__ = __rfloordiv__ = __rmod__ = __rpow__ = __abs__ = refuse


class UnknownUseError(TemplateError):
    """An operation needed the value of `unknown`.

    This is not a failure. The plan marks the task as *undecided*, which means that its effect cannot be predicted.
    """

    def __init__(self, unknown: Unknown) -> None:
        self.unknown = unknown
        super().__init__([Diagnostic("unknown-value", f"{unknown.reason} is known only after apply")])

    def with_origin(self, origin: Origin | None) -> Self:
        """Return the error unchanged, since it is not the user's mistake."""
        del origin
        return self

    def with_prefix(self, prefix: str) -> Self:
        """Return the error unchanged."""
        del prefix
        return self


def expected_value(value: Any) -> Any:
    """Return the present value of the unknown `value` if nothing speaks against it, and otherwise `value`."""
    while isinstance(value, Unknown) and value.present is not None and value.present.flaw is Flaw.NONE:
        value = value.present.value
    return value


def unknown_in(value: Any) -> Unknown | None:
    """Return `value` if it is unknown, or else any unknown nested in it. Return None if there is none.

    Items of lazy containers that have not been rendered yet are not rendered here.
    """
    pending, seen = [value], set[int]()
    while pending:
        current: Any = pending.pop()
        if isinstance(current, Unknown):
            return current
        if isinstance(current, str) or id(current) in seen:
            continue
        seen.add(id(current))
        if isinstance(current, dict):
            pending += RAW_MAP.values(cast("dict[Any, Any]", current))
        elif isinstance(current, list):
            pending += RAW_LIST.__iter__(cast("list[Any]", current))
        elif isinstance(current, tuple):
            pending += cast("tuple[Any, ...]", current)
    return None


def find_causing_unknown(error: BaseException | None) -> Unknown | None:
    """Return the unknown whose use caused `error`, or None if it has another cause."""
    while error is not None and not isinstance(error, UnknownUseError):
        error = error.__cause__
    return None if error is None else error.unknown
