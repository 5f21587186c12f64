"""Recognise forms that had another meaning up to ansible-core 2.18.

Without `compat = 2.16`, an error that such a form may have caused names the setting. With it, the forms whose old
value `old_values` does not give are reported by a warning.
"""

from collections.abc import Container, Mapping
from contextvars import ContextVar
from typing import Any, Self, cast

from pyplay.base.diagnostics.model import Diagnostic, Origin, Severity
from pyplay.language.templating.omit import OMIT
from pyplay.language.templating.syntax import is_template
lazy from pyplay.language.templating.undefined import Undefined

OLD_VALUE_HINT = "if this ran on ansible-core 2.18 or older, set compat = 2.16 under [pyplay] in ansible.cfg"

TYPE_TESTS = frozenset({
    "boolean", "false", "float", "integer", "mapping", "none", "number", "sameas", "sequence", "string", "true",
})  # fmt: skip
"""The tests that were false for an undefined value."""

_LOOP_RESULT_KEYS = {"skipped": "results", "invocation": "ansible_loop_var"}
"""The keys that a registered loop and its items have lost, each with a key by which such a result is known."""


def spells_container(value: object) -> bool:
    """Whether `value` is text that 2.16 would have tried to read as a list or mapping, had a template given it."""
    return isinstance(value, str) and value[:1] + value.rstrip()[-1:] in ("[]", "{}")


def was_text(value: object) -> bool:
    """Whether 2.16 had text in place of `value`, if a template gave it."""
    return value is None or value is OMIT or type(value) in (int, float)


def may_have_worked(undefined: Undefined, omitted_keys: Container[Any]) -> bool:
    """Whether 2.16 may have had a value in place of `undefined`, or have let it pass.

    `omitted_keys` are the keys that loop items have lost because their value was `omit`.
    """
    owner, name = undefined.owner, undefined.name or ""
    if undefined.is_old_form:
        return True
    if isinstance(owner, Mapping):
        return name in omitted_keys or (name in _LOOP_RESULT_KEYS and _LOOP_RESULT_KEYS[name] in owner)
    return spells_container(owner) or (was_text(owner) and hasattr(str, name))


def other_value(message: str, advice: str, origin: Origin | None) -> Diagnostic:
    """Return the warning that a template may not give what it gave in 2.16."""
    return Diagnostic(
        "other-value", f"unlike in ansible-core 2.16, {message}", origin, help=advice, severity=Severity.WARNING
    )


class OldSigns:
    """A context that notes the signs of old forms while an argument, an environment or a loop's items are rendered.

    Attributes:
        is_stored: Whether 2.16 kept the value, and rendered it again when it was used.
        has_braces: Whether a template has run that has template syntax in a string constant or a `raw` block.
        has_omitted_member: Whether `omit` was dropped from a list.
        omitted_keys: The keys that were dropped from mappings because their value was `omit`.
    """

    def __init__(self, *, is_stored: bool) -> None:
        self.is_stored = is_stored
        self.has_braces = self.has_omitted_member = False
        self.omitted_keys: set[Any] = set()

    def __enter__(self) -> Self:
        self._token = SIGNS.set(self)
        return self

    def __exit__(self, *_: object) -> None:
        SIGNS.reset(self._token)

    def warnings(self, value: object, origin: Origin | None) -> list[Diagnostic]:
        """Return a warning for each way in which 2.16 had another value. `value` is what it rendered again, if any."""
        warnings: list[Diagnostic] = []
        if self.has_braces and _holds_template(value):
            message = "a template in the result of a template is not rendered"
            warnings.append(other_value(message, "join the parts with ~; to keep the braces, write !unsafe", origin))
        if self.has_omitted_member:
            warnings.append(other_value("omit is dropped from a list", "leave the member out with `reject`", origin))
        return warnings


SIGNS: ContextVar[OldSigns | None] = ContextVar("old_signs", default=None)


def without_omitted(members: list[Any]) -> list[Any]:
    """Return the list `members` without those that are `omit`."""
    if OMIT not in members:
        return members
    if (signs := SIGNS.get()) is not None:
        signs.has_omitted_member = True
    return [member for member in members if member is not OMIT]


def note_omitted(key: object) -> None:
    """Note that `key` is dropped from a mapping because its value is `omit`."""
    if (signs := SIGNS.get()) is not None:
        signs.omitted_keys.add(key)


def _holds_template(value: object) -> bool:
    if isinstance(value, dict | list):
        return any(map(_holds_template, cast("Any", value.values() if isinstance(value, dict) else value)))
    return is_template(value)
