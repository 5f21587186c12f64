"""Evaluate conditions: `when`, `changed_when`, `failed_when`, `until`, `that` and the like.

A condition is an expression without `{{ }}`, a boolean, or a list of these, all of which must be true. An expression
must evaluate to a boolean. Some older forms are also accepted:

- With `allow_broken_conditionals`, any other result is tested for truth, with a warning.
- `when: "{{ a > 1 }}"` works, with a deprecation warning.
- `when: "{{ check }}"` evaluates the expression that the user stored in the variable `check`.
- With `compat = 2.18`, `when: "{{ a }} > 1"` is read as `(a) > 1`, with a warning.
- With `compat = 2.16`, the text of `a` becomes part of the expression, if the user wrote it.

Source: Ansible 2.19, "Broken conditionals"; observed in ansible-core 2.21.
"""

from __future__ import annotations

import re
from collections.abc import Iterable
from typing import Any, NamedTuple, cast

from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.deprecated import deprecated
from pyplay.base.diagnostics.errors import TemplateError
from pyplay.base.diagnostics.model import Diagnostic, Origin, Severity
from pyplay.base.shortening import shorten
from pyplay.base.source.splitter import is_one_template
from pyplay.base.source.text import Trusted, may_be_evaluated, origin_of
from pyplay.language.templating import errors
from pyplay.language.templating.atoms import Placeholder
from pyplay.language.templating.omit import OMIT
from pyplay.language.templating.secrecy.hidden import IS_UNSHOWN
from pyplay.language.templating.syntax import has_template
from pyplay.language.templating.undefined import Undefined, UndefinedUse
from pyplay.language.templating.values import text_of
from pyplay.language.templating.vault_values import Undecryptable
from pyplay.language.templating.views import VIEW, View
from pyplay.remote.module_utils.core_version import COMPAT_NOTE
lazy from pyplay.language.templating.rendering import Renderer

_OLD = (COMPAT_NOTE,)
_STRING = r"""'(?:[^'\\]|\\.)*'|"(?:[^"\\]|\\.)*\""""
_EMBEDDED = re.compile(_STRING + r"|\{\{(.*?)\}\}")
# Only `compat = 2.16` needs these, so they are not compiled at the start.
_TEMPLATE = r"(?s)(\{\{.*?\}\}+)"
_STRING_OR_GAP = _STRING + r"|\0"
_CONSTANT = r"\s*(?:-?[0-9]{1,30}(?:\.[0-9]{1,30})?|[Tt]rue|[Ff]alse|[Nn]one)?\s*"


class ConditionResult(NamedTuple):
    """Whether all conditions hold. If they do not, `condition` is the first false one, as the user wrote it."""

    holds: bool
    condition: Any = None


def check(templar: Renderer, value: Any) -> ConditionResult:
    """Evaluate `value`, one condition or a list of them, and stop at the first false one.

    Raises TemplateError for an invalid or non-boolean condition, and UndefinedError for an undefined variable.
    """
    if value is None or value is True:
        return ConditionResult(holds=True)
    conditions = cast("list[Any]", value) if isinstance(value, (list, tuple)) else [value]
    view = VIEW.get()
    before = VIEW.set(View.FRESH if view is View.STORED else view)
    was_unshown = IS_UNSHOWN.set(True)
    try:
        for condition in conditions:
            if not holds(templar, condition):
                return ConditionResult(holds=False, condition=condition)
    finally:
        IS_UNSHOWN.reset(was_unshown)
        VIEW.reset(before)
    return ConditionResult(holds=True)


def holds(templar: Renderer, condition: Any) -> bool:
    """Whether a single condition is true. Raises the same errors as `check`."""
    if condition is None or isinstance(condition, bool):
        return condition is not False
    if not isinstance(condition, str):
        return _evaluate_non_string(templar, condition)
    text = condition.strip()
    if not text:
        return _evaluate_empty(templar, condition)
    if not may_be_evaluated(condition):
        raise _untrusted(text, None)
    origin = origin_of(condition)
    try:
        result = _evaluate(templar, condition, text)
        if isinstance(result, (Undefined, Undecryptable)):
            result.fail()
        return _to_boolean(templar, result, condition, origin)
    except UndefinedUse as error:
        raise errors.undefined_error(error.undefined, templar, origin) from error
    except TemplateError as error:
        if templar.environment.settings.accepts_legacy_syntax or not has_template(text):
            raise
        raise TemplateError(with_compat_note(text, error.diagnostics)) from error


def with_compat_note(condition: str, diagnostics: Iterable[Diagnostic]) -> list[Diagnostic]:
    """Return the errors of `condition`. A syntax error names `compat` if there is a template inside the expression."""
    is_old = not is_one_template(condition) and any(match[1] for match in _EMBEDDED.finditer(condition))
    return [replace(each, notes=_OLD) if is_old and each.code == "template-syntax" else each for each in diagnostics]


def _untrusted(text: str, origin: Origin | None) -> TemplateError:
    return TemplateError.of(
        "untrusted-condition",
        f"the condition '{_shorten(text)}' is an untrusted template or expression: data is never evaluated",
        origin,
        help="write the expression itself, without {{ }} or {% %} around its parts",
    )


def _evaluate_spliced(templar: Renderer, text: str, origin: Origin | None) -> Any:
    """Put the values of the templates in `text` into it, and evaluate the result, as ansible-core 2.16 did.

    Only text that the user wrote, numbers and constants become code. Other values are passed as variables.
    """
    is_statement = text.startswith(("{{", "{%")) and "{%" in text
    pieces = ["", text, ""] if is_statement else re.split(_TEMPLATE, text)
    if len(pieces) == 1:
        return templar.expression(Trusted(text, origin), is_condition=True)
    _warn_broken(templar, f"the condition '{_shorten(text)}' has templates", origin, "remove the {{ }}")
    values = [templar.render(Trusted(piece, origin)) for piece in pieces[1::2]]
    variables: dict[str, Any] = {}

    def quoted(string: str, value: Any) -> str:
        name = f"__value_{len(variables)}__"
        variables[name] = value if isinstance(value, Placeholder) else text_of(value)
        return f"{string[0]} ~ {name} ~ {string[0]}"

    def splice(match: re.Match[str]) -> str:
        if match[0] != "\0":
            string, count = re.subn("\0", lambda _: quoted(match[0], values.pop(0)), match[0])
            return f"({string})" if count else string
        value = values.pop(0)
        if isinstance(value, (Undefined, Undecryptable)):
            value.fail()
        if not isinstance(value, str | int | float | None):
            variables[name := f"__value_{len(variables)}__"] = value
            return name
        if not (may_be_evaluated(value) or re.fullmatch(_CONSTANT, text_of(value))):
            raise _untrusted(text, origin)
        return text_of(value)

    spliced = re.sub(_STRING_OR_GAP, splice, "\0".join(pieces[::2])).strip()
    return bool(spliced) and templar.with_vars(variables).expression(Trusted(spliced, origin), is_condition=True)


def _evaluate(templar: Renderer, condition: Trusted, text: str) -> Any:
    if templar.environment.settings.gives_old_values and has_template(text):
        return _evaluate_spliced(templar, text, origin_of(condition))
    if templar.environment.settings.accepts_legacy_syntax and "{{" in text and not is_one_template(text):
        rewritten = _EMBEDDED.sub(lambda match: f"({match[1].strip()})" if match[1] else match[0], text)
        if rewritten != text:
            message = f"the condition '{_shorten(text)}' has templates inside an expression"
            _warn_broken(templar, message, origin_of(condition), f"write `{_shorten(rewritten)}`")
            return templar.expression(Trusted(rewritten, origin_of(condition)), is_condition=True)
    if not (text.startswith(("{{", "{%")) and text.endswith(("}}", "%}"))):
        return templar.expression(condition, is_condition=True)
    result = templar.render(condition)
    if may_be_evaluated(result):  # a variable that holds an expression written by the user
        return templar.expression(result, is_condition=True)
    if isinstance(result, bool):
        templar.notices.append(deprecated("delimited-condition", {"text": _shorten(text)}, origin_of(condition)))
    return result


def _to_boolean(templar: Renderer, result: Any, condition: Any, origin: Origin | None) -> bool:
    if isinstance(result, (bool, Placeholder)):
        return bool(result)  # raises for a value that is unknown while planning
    if result is OMIT:
        raise TemplateError.of("omitted-condition", f"the condition '{_shorten(condition)}' evaluates to omit", origin)
    kind = _describe_type(result)
    if isinstance(result, str) and is_one_template(str(condition).strip()):
        kind += ", an untrusted template or expression"
    message = f"the condition '{_shorten(condition)}' evaluates to {kind}; conditions must have a boolean result"
    if not templar.environment.allows_broken_conditionals:
        raise TemplateError.of(
            "condition-not-boolean", message, origin, label=f"{kind} here", help=_hint(result, condition), notes=_OLD
        )
    _warn_broken(templar, message, origin, _hint(result, condition))
    return bool(result)


def _describe_type(value: Any) -> str:
    if value is None:
        return "None"
    for kind, description in (
        (str, "text"),
        (int, "an integer"),
        (float, "a number"),
        (dict, "a mapping"),
        (list, "a list"),
    ):
        if isinstance(value, kind):
            return description
    return f"a {type(value).__name__}"


def _hint(result: Any, condition: Any) -> str:
    text = str(condition).strip()
    if text.startswith(("{{", "{%")):
        return "write a boolean expression without delimiters"
    text = f"({text})" if " " in text else text
    if isinstance(result, str):
        return (
            f"write `{text} | bool` for a string such as yes or no, or `{text} | length > 0` to test that it is not "
            "empty"
        )
    if result is None:
        return f"write `{text} is not none`"
    if isinstance(result, (int, float)):
        return f"write `{text} != 0` or `{text} | bool`"
    return f"write `{text} | length > 0`"


def _evaluate_non_string(templar: Renderer, condition: Any) -> bool:
    if isinstance(condition, Undefined):  # an element of a list that a template has made
        raise errors.undefined_error(condition, templar)
    if isinstance(condition, Placeholder):
        return bool(condition)  # raises, because it is unknown while planning
    message = f"a condition must be an expression or a boolean, not {_describe_type(condition)}"
    hint = "write a boolean expression"
    if not templar.environment.allows_broken_conditionals:
        raise TemplateError.of("not-a-condition", message, origin_of(condition), help=hint, notes=_OLD)
    _warn_broken(templar, message, origin_of(condition), hint)
    return bool(condition)


def _evaluate_empty(templar: Renderer, condition: str) -> bool:
    message, hint = "the condition is empty", "remove it, or add an expression"
    if not templar.environment.allows_broken_conditionals:
        raise TemplateError.of("empty-condition", message, origin_of(condition), help=hint, notes=_OLD)
    _warn_broken(templar, message, origin_of(condition), hint)
    return True


def _warn_broken(templar: Renderer, message: str, origin: Origin | None, hint: str) -> None:
    templar.notices.append(Diagnostic("broken-condition", message, origin, help=hint, severity=Severity.WARNING))


def _shorten(condition: Any) -> str:
    return shorten(" ".join(str(condition).split()), 80)
